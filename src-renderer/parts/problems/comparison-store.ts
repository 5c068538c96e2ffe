import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { useApiClient } from '#renderer/services/connection/api-client'
import { LatestRequest } from '#renderer/services/connection/latest-request'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { DifferenceKind } from '#tools/inspection/comparison/common/region-differences'
import type { ComparisonView } from '#tools/inspection/comparison/comparison-view'
import type { Coverage } from '#tools/inspection/health/common/checks'
import type { ClusterOverview } from '#tools/inspection/health/overview'

/** The number of regions up to which an automatic comparison queries all stores. More would burden the network. */
const MAX_AUTO_COMPARED_REGIONS = 10_000
const AUTOMATIC_INTERVAL_MS = 5 * 60_000
/** The first delay after a comparison in which a call has failed. It doubles with each further one. */
const MIN_RETRY_MS = 15_000

/** Stores the differences between the reports of coordinators and stores. It compares remote clusters automatically. */
export const useComparisonStore = defineStore('comparison', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const comparison = shallowRef<ComparisonView>()
  /** Whether the comparison was automatic, and so has not looked for vectors that an index lacks. */
  const lacksCounts = shallowRef(false)
  const latestRequest = new LatestRequest()
  const { error, isLoading: isRunning } = latestRequest
  const kindsByRegion = computed(() => {
    const kindsById = new Map<number, Set<DifferenceKind>>()
    for (const { regionId, kind } of comparison.value?.differences ?? []) {
      if (regionId !== undefined) kindsById.set(regionId, (kindsById.get(regionId) ?? new Set()).add(kind))
    }
    return kindsById
  })

  /** The wall time of the overview for which the last automatic comparison began. */
  let lastAutoStartMs = -Infinity
  let hasVectorCounts = false
  let retryMs = MIN_RETRY_MS

  function hasFailedCalls(): boolean {
    const { coverage, versions } = comparison.value ?? {}
    const parts = [...Object.values<Coverage>(coverage ?? {}), versions?.coverage]
    return (
      error.value !== undefined ||
      parts.some((part) => typeof part === 'object' && part.id === 'overview.checks.failed')
    )
  }

  /** Runs a comparison, unless one is running. The last result stays until the new one arrives, and after an error. */
  async function compare(options: { readonly onlyMap: boolean; readonly withCounts?: true }): Promise<void> {
    if (isRunning.value) return
    await latestRequest.load(client.inspection.compare.query(options), (response) => {
      comparison.value = response
      hasVectorCounts = options.withCounts === true
      lacksCounts.value = options.withCounts === undefined && response.uncountedIndexes !== undefined
    })
  }

  /** Runs a full comparison at the user's request. Only such a comparison makes the stores count their vectors. */
  const run = () => compare({ onlyMap: false, withCounts: true })

  /**
   * Compares automatically if the last comparison is old. In a large cluster, it queries no store and never replaces a
   * full comparison.
   */
  async function compareIfStale({ regionCount, takenAtMs, outage }: ClusterOverview): Promise<void> {
    // Without the coordinators, there is nothing to compare the stores with.
    if (outage !== undefined) return
    const isLarge = regionCount > MAX_AUTO_COMPARED_REGIONS
    const isRetry = !isRunning.value && hasFailedCalls()
    const intervalMs = Math.min(isRetry ? retryMs : Infinity, AUTOMATIC_INTERVAL_MS)
    if (takenAtMs - lastAutoStartMs < intervalMs || (isLarge && comparison.value?.onlyMap === false)) return
    // Keep a result with incomplete indexes, because an automatic comparison would not find them again.
    if (hasVectorCounts && comparison.value?.groups.some(({ kind }) => kind === 'index-incomplete') === true) return
    lastAutoStartMs = takenAtMs
    retryMs = isRetry ? 2 * intervalMs : MIN_RETRY_MS
    await compare({ onlyMap: isLarge })
  }

  /** Removes a transaction from the comparison, after the user has ended it. */
  function forgetTransaction(startTs: bigint): void {
    const last = comparison.value
    if (last === undefined) return
    comparison.value = { ...last, oldLocks: last.oldLocks.filter((holder) => holder.startTs !== startTs) }
  }

  function clear(): void {
    lastAutoStartMs = -Infinity
    latestRequest.reset()
    comparison.value = undefined
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  watch(() => session.remote?.state === 'stores-alone', clear, { flush: 'sync' })
  // Each new overview may start a comparison. One arrives every 5 to 10 s, but only while the window is visible.
  watch(
    () => session.remote && overview.overview,
    (remoteOverview) => remoteOverview && void compareIfStale(remoteOverview),
    { immediate: true },
  )
  return { comparison, lacksCounts, error, isRunning, kindsByRegion, run, forgetTransaction }
})
