import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'
import { useApiQuery } from '../connection/queries'

/** The sample count at which the list is replaced by the server's history, which downsamples older samples. */
const MAX_SAMPLES = 1_000

/** The cluster's recent metric samples, oldest first. */
export const useMetricsStore = defineStore('metrics', () => {
  const samples = shallowRef<readonly MetricsSample[]>([])
  /** Whether a visible screen draws the samples, in which case the server sends four per second. */
  const isDrawn = ref(false)
  const history = useApiQuery('inspection.metrics', { isManual: true, outlastsCluster: true, onData: receiveHistory })

  function receive(sample: MetricsSample): void {
    const lastSample = samples.value.at(-1)
    if (lastSample !== undefined && sample.atMs <= lastSample.atMs) return
    samples.value = [...samples.value.slice(-(MAX_SAMPLES - 1)), sample]
    if (samples.value.length === MAX_SAMPLES) void history.refresh()
  }

  /** Replaces the samples with the server's history, and keeps those that are newer. */
  function receiveHistory(olderSamples: readonly MetricsSample[]): void {
    const streamedSamples = samples.value
    samples.value = olderSamples
    for (const sample of streamedSamples) receive(sample)
  }

  /** Drops the samples, and ignores any response still in flight for the closed cluster. */
  function clear(): void {
    history.data.value = undefined
    samples.value = []
  }

  return { samples, error: history.error, isDrawn, receive, load: history.load, clear }
})
