import { Budget, MEBIBYTE } from '#base/budget'
import { minOf } from '#base/collections'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { formatLocation } from '#database/client/regions/region-route'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { DebugType, type DebugResponse_GCMetrics } from '#proto/dingodb/debug_pb'
import type { ClusterReader } from '../cluster-reader'
import { ignoreCallFailure } from '../coverage'

const CALL_TIMEOUT_MS = 5_000
const MAX_CALLS_IN_FLIGHT = 8

/** How far a DingoDB store has got with deleting old versions, since it started. */
export type GarbageProgress = { readonly storeId: number } & (
  | ({ readonly state: 'reported' } & GarbageRuns)
  /** DingoDB 4.0.0 and older answer without figures. */
  | { readonly state: 'unsupported' }
  | { readonly state: 'unread'; readonly error: SerializedSandboxError }
)

export interface GarbageRuns {
  /** The number of finished passes over the regions that the store leads. */
  readonly runCount: number
  /** The wall time at which the last pass ended, or undefined before the first. */
  readonly lastRunAtMs: number | undefined
  readonly scannedCount: number
  readonly deletedCount: number
  /** The number of regions that have had a pass. */
  readonly regionCount: number
  /** The oldest safe point that any of them used in its last pass, as a wall time. */
  readonly collectedUpToMs: number | undefined
}

/**
 * Asks each store for the figures that DingoDB's `GetGCMetrics` prints (engine/gc_task_tracker.cc). It is a copy from memory.
 * @throws the errors of {@link ClusterReader.mapsOrLast}; SandboxError CANCELLED
 */
export async function readGarbageProgress(reader: ClusterReader, signal?: AbortSignal): Promise<GarbageProgress[]> {
  const { maps } = await reader.mapsOrLast()
  const calls = new Semaphore(MAX_CALLS_IN_FLIGHT)
  return Promise.all(
    maps.stores.map(async ({ id: storeId, serverLocation }): Promise<GarbageProgress> => {
      const budget = new Budget('node', { bytes: 16 * MEBIBYTE, entries: 1_000_000 })
      try {
        const node = reader.client.inspection.node(formatLocation(serverLocation))
        const options = { timeoutMs: CALL_TIMEOUT_MS, budget, signal }
        const { gcMetrics } = await calls.run(() => node.debug(DebugType.GC_METRICS, [], options))
        return gcMetrics === undefined
          ? { storeId, state: 'unsupported' }
          : { storeId, state: 'reported', ...runsOf(gcMetrics) }
      } catch (thrown) {
        ignoreCallFailure(thrown)
        return { storeId, state: 'unread', error: SandboxError.from(thrown).serialize() }
      }
    }),
  )
}

function runsOf(metrics: DebugResponse_GCMetrics): GarbageRuns {
  const lastRuns = metrics.regionHistories.flatMap(({ lastHistory }) => lastHistory ?? [])
  const safePointsMs = lastRuns.flatMap(({ safePointTs }) => (safePointTs > 0n ? timestampWallMs(safePointTs) : []))
  return {
    runCount: Number(metrics.runCount),
    lastRunAtMs: Number(metrics.lastEndTimeMs) || undefined,
    scannedCount: Number(metrics.totalIterCount),
    deletedCount: Number(metrics.totalDeleteCount),
    regionCount: lastRuns.length,
    collectedUpToMs: safePointsMs.length === 0 ? undefined : minOf(safePointsMs),
  }
}
