<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '#base/collections'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { formatMetricShort } from './format-metric'
import type { MetricChart } from './metric-charts'
import { useMetricsWindow } from './metrics-window'
import TimeChart from './TimeChart.vue'

/** One of the four charts of the whole cluster. */
const { chart } = defineProps<{
  chart: MetricChart
  hasLabels: boolean
  /** The figure for the whole period. It replaces the latest value, so that it agrees with the headline. */
  summary?: { readonly value: string; readonly note: string } | undefined
}>()

const { t, locale } = useI18n()
const { samples, at, cursorAtMs } = useMetricsWindow()
/** The number of samples over which a rate is averaged, because single short samples are noisy. */
const SMOOTHING_SAMPLES = 8
const LONG_SAMPLE_MS = 10_000

/** The value that the card shows. If several stores have one, it is the largest. */
const valueText = computed(() => {
  const isLongSample = (samples.value[at.value]?.intervalMs ?? 0) >= LONG_SAMPLE_MS
  const count = cursorAtMs.value === undefined && chart.unit === 'perSecond' && !isLongSample ? SMOOTHING_SAMPLES : 1
  const values = chart.lines.flatMap(({ values: ofLine }) => {
    const latest = ofLine.slice(Math.max(0, at.value + 1 - count), at.value + 1).filter((each) => each !== undefined)
    return latest.length === 0 ? [] : latest.reduce((total, sampleValue) => total + sampleValue, 0) / latest.length
  })
  const largestValue = values.length === 0 ? undefined : maxOf(values)
  return formatMetricShort(
    largestValue !== undefined && largestValue >= 10 ? Math.round(largestValue) : largestValue,
    chart.unit,
    locale.value,
  )
})
</script>

<template>
  <section class="column canvas shrinkable">
    <header class="row nowrap">
      <h3 class="heavy">{{ t(`metrics.figure.${chart.id}`) }}</h3>
      <span v-if="chart.id === 'response'" class="note small quiet one-line">{{ t('metrics.slowest') }}</span>
      <template v-if="chart.id === 'behind'">
        <StoreBadge v-for="line in chart.lines" :key="line.id" :store-id="line.storeId ?? 0" is-past />
      </template>
      <strong class="at-end heavy numbers">
        {{ summary?.value ?? valueText
        }}<small class="small quiet">{{
          summary?.note ?? t(`metrics.unit.${chart.unit}`, valueText === '1' ? 1 : 2)
        }}</small>
      </strong>
    </header>
    <div class="room grow-down"><TimeChart :chart :has-labels /></div>
  </section>
</template>

<style scoped>
section {
  padding: 14px 16px 8px;
}

header {
  gap: 6px;
  margin-bottom: var(--space-1);
}

h3 {
  margin-right: 2px;
}

.note,
small {
  font-weight: 500;
}

strong {
  font-size: 19px;
  letter-spacing: -0.01em;
  line-height: 24px;
}

small {
  margin-left: 4px;
  letter-spacing: 0;
}
</style>
