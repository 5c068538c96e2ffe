<script setup lang="ts">
import { computed } from 'vue'
import { useLiveStore } from '../../../services/live-store'
import { useLiveView } from '../live-view'
import { useLiveWords } from '../live-words'

/** The parts of one store at the shown moment. */
const live = useLiveStore()
const { storeId } = useLiveView()
const { nameOf } = useLiveWords()
const nodeId = computed(() => storeId.value ?? live.shown?.request?.stage?.nodeId)
</script>

<template>
  <section class="inside grow">
    <h3 v-if="nodeId !== undefined">{{ nameOf(nodeId) }}</h3>
  </section>
</template>
