import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { useApiClient } from '#renderer/services/connection/api-client'
import { LatestRequest } from '#renderer/services/connection/latest-request'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { DifferenceKind } from '#tools/inspection/comparison/common/region-differences'
import type { ComparisonView } from '#tools/inspection/comparison/comparison-view'

/** Stores the differences between the reports of coordinators and stores, from the comparison that the verdict uses. */
export const useComparisonStore = defineStore('comparison', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const comparison = shallowRef<ComparisonView>()
  /** The last comparison that has left nothing out. An automatic one is partial if the cluster is large or has vectors. */
  const fullComparison = shallowRef<ComparisonView>()
  const lastRequest = new LatestRequest()
  const runRequest = new LatestRequest()
  const isRunning = runRequest.isLoading
  const error = computed(() => runRequest.error.value ?? lastRequest.error.value)
  const kindsByRegion = computed(() => {
    const kindsById = new Map<number, Set<DifferenceKind>>()
    for (const { regionId, kind } of comparison.value?.differences ?? []) {
      if (regionId !== undefined) kindsById.set(regionId, (kindsById.get(regionId) ?? new Set()).add(kind))
    }
    return kindsById
  })

  function receive(view: ComparisonView | undefined): void {
    comparison.value = view
    if (view !== undefined && view.coverage.indexes !== 'skipped') fullComparison.value = view
  }

  /** Runs a full comparison, unless one is running. The last result stays until the new one arrives, and after an error. */
  async function run(): Promise<void> {
    if (isRunning.value) return
    lastRequest.reset()
    await runRequest.load(client.inspection.compare.query(), receive)
  }

  function follow(comparisonId: number | undefined): void {
    lastRequest.reset()
    if (comparisonId === undefined) receive(undefined)
    else void lastRequest.load(client.inspection.lastComparison.query(), receive)
  }

  function clear(): void {
    runRequest.reset()
    follow(undefined)
    fullComparison.value = undefined
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  watch(() => session.remote?.state === 'stores-alone', clear, { flush: 'sync' })
  watch(() => overview.overview?.comparisonId, follow, { immediate: true })
  return { comparison, fullComparison, error, isRunning, kindsByRegion, run }
})
