<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { heatFinding } from '#tools/inspection/heat-map/common/heat-finding'
import { UNKNOWN_HEAT, type HeatMap } from '#tools/inspection/heat-map/common/heat-map'
import { useHeatSummaryMessages } from './use-summary-messages'

/** The sentence above the heat map, which says where the load goes. */
const { map, isZoomed = false } = defineProps<{
  map: HeatMap
  /** Whether the map has only a part of the keys. */
  isZoomed?: boolean
}>()

const { t } = useI18n()
const messages = useHeatSummaryMessages()

const hasFinding = computed(() => heatFinding(map.judged.totals).kind !== 'too-little')
const isIncomplete = computed(() => {
  const { cells, columns, judged } = map
  return cells.some((cell, at) => cell === UNKNOWN_HEAT && (columns[at % columns.length]?.toMs ?? 0) > judged.fromMs)
})
</script>

<template>
  <section>
    <h2 class="headline breaks">{{ messages.describeFinding(map, isZoomed) }}</h2>
    <p class="quiet small">
      {{ hasFinding ? messages.describePeriod(map) : '' }}
      {{ isIncomplete ? t('heatSummary.incomplete') : '' }}
    </p>
  </section>
</template>

<style scoped>
/* An empty line keeps its height, so that the map does not jump. */
p {
  min-height: 1lh;
  margin-top: var(--space-1);
}
</style>
