import { defineStore } from 'pinia'
import { ref } from 'vue'

/**
 * Counts the clusters that the page has shown, and says whether the last one has closed. The session store sets both, and
 * they are a part of each query's key.
 */
export const useClusterGeneration = defineStore('clusterGeneration', () => ({
  generation: ref(0),
  hasClosed: ref(false),
}))
