<script setup lang="ts">
// The chart of one metric, with a legend of its values at the cursor.

import { useI18n } from 'vue-i18n'
import { formatMetric } from './format-metric'
import type { MetricChart } from './metric-charts'
import { useMetricsWindow } from './metrics-window'
import { seriesLabel } from './series-label'
import TimeChart from './TimeChart.vue'

defineProps<{ chart: MetricChart }>()

const { t, locale } = useI18n()
const { at } = useMetricsWindow()
</script>

<template>
  <div class="shrinkable">
    <h3 class="small">
      {{ t(`metrics.figure.${chart.id}`) }} <span class="quiet regular">{{ t(`metrics.unit.${chart.unit}`, 2) }}</span>
    </h3>
    <ul class="flex wrap small">
      <li v-for="line in chart.lines" :key="line.id" class="inline-row gap-1">
        <svg viewBox="0 0 16 8" width="16" height="8" aria-hidden="true">
          <path d="M0 4h16" :style="{ stroke: line.color }" :stroke-dasharray="line.dash.join(' ')" />
        </svg>
        <span>{{ seriesLabel(t, line) }}</span>
        <span class="value mono">{{ formatMetric(line.values[at], chart.unit, locale) }}</span>
      </li>
    </ul>
    <div class="chart"><TimeChart :chart /></div>
  </div>
</template>

<style scoped>
.chart {
  height: 140px;
}

ul {
  gap: 0 var(--space-3);
}

path {
  fill: none;
  stroke-width: 2;
}

/* Room for the longest value, so that nothing moves. */
.value {
  min-width: 9ch;
}
</style>
