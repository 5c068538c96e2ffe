import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { DifferenceKind } from '#tools/inspection/comparison/common/region-differences'
import type { ComparisonResult } from '#tools/inspection/comparison/read-comparison'

/** Stores the differences between the reports of coordinators and stores, from the comparison that the verdict uses. */
export const useComparisonStore = defineStore('comparison', () => {
  const session = useSessionStore()
  const overview = useOverviewStore()
  const comparison = shallowRef<ComparisonResult>()
  /** The last comparison that has left nothing out. An automatic one is partial if the cluster is large or has vectors. */
  const fullComparison = shallowRef<ComparisonResult>()
  const last = useApiQuery('inspection.lastComparison', { isManual: true, onData: receive })
  const requested = useApiQuery('inspection.compare', { isManual: true, onData: receive })
  const isRunning = requested.isLoading
  const error = computed(() => requested.error.value ?? last.error.value)
  const kindsByRegion = computed(() => {
    const kindsById = new Map<number, Set<DifferenceKind>>()
    for (const { regionId, kind } of comparison.value?.differences ?? []) {
      if (regionId !== undefined) kindsById.set(regionId, (kindsById.get(regionId) ?? new Set()).add(kind))
    }
    return kindsById
  })

  function receive(view: ComparisonResult | undefined): void {
    comparison.value = view
    if (view !== undefined && view.coverage.indexes !== 'skipped') fullComparison.value = view
  }

  /** Runs a full comparison, unless one is running. The last result stays until the new one arrives, and after an error. */
  async function run(): Promise<void> {
    if (isRunning.value) return
    last.data.value = undefined
    await requested.load()
  }

  function follow(comparisonId: number | undefined): void {
    last.data.value = undefined
    if (comparisonId === undefined) receive(undefined)
    else void last.load()
  }

  function clear(): void {
    requested.data.value = undefined
    follow(undefined)
    fullComparison.value = undefined
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  watch(() => session.remote?.state === 'stores-alone', clear, { flush: 'sync' })
  watch(() => overview.overview?.comparisonId, follow, { immediate: true })
  return { comparison, fullComparison, error, isRunning, kindsByRegion, run }
})
