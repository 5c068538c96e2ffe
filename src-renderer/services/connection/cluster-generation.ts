import { defineStore } from 'pinia'
import { ref } from 'vue'

/** Counts the clusters that the page has shown. The session store raises it, and it is a part of each query's key. */
export const useClusterGeneration = defineStore('clusterGeneration', () => ({ generation: ref(0) }))
