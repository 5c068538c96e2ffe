<script setup lang="ts">
// A card with a group of metrics as charts.

import Card from '#renderer/ui/Card.vue'
import type { MetricChart } from './metric-charts'
import MetricPanel from './MetricPanel.vue'
import { useMetricsWindow } from './metrics-window'

defineProps<{ title: string; note: string; charts: readonly MetricChart[] }>()

const { range } = useMetricsWindow()
</script>

<template>
  <Card class="group" :title :note>
    <p class="range mono small quiet">{{ range }}</p>
    <div class="figures stack">
      <MetricPanel v-for="chart in charts" :key="chart.id" :chart />
    </div>
  </Card>
</template>

<style scoped>
/* Lay out groups only when they scroll into view. */
.group {
  content-visibility: auto;
  contain-intrinsic-size: auto 240px;
}

.range {
  padding: var(--space-2) var(--space-4);
}

.figures {
  grid-template-columns: repeat(auto-fit, minmax(300px, 1fr));
  gap: var(--space-3) var(--space-6);
  padding: 0 var(--space-4) var(--space-3);
}
</style>
