import { measureRange } from '#database/engine/mvcc/measure-range'
import { isPlaceholderRange } from '#database/model/key-range'
import type { Replica } from '#database/model/replica'
import { storageContext, type Storage } from '#database/store/storage'

const MAX_READ_BYTES = 1024 * 1024
const MAX_COUNTED_REGIONS = 64
/** Cached counts must expire, because rows can expire without a write. */
const CACHE_TTL_MS = 10_000

/** A number of rows. If counting has stopped at a limit, it is not complete, and there may be more. */
export interface EngineRows {
  readonly rows: number
  readonly isComplete: boolean
}

/** The last count of each replica. Pages poll once a second, and most regions do not change in between. */
const rowCountCache = new WeakMap<Replica, EngineRows & { readonly version: string }>()

/**
 * Counts the rows that the replicas of one engine have applied. It reads about 1 MiB of at most 64 regions.
 *
 * @throws SandboxError of the raw engine, or of an added Engine
 */
export async function countEngineRows(
  storage: Storage,
  replicas: readonly Replica[],
  nowMs: number,
): Promise<EngineRows> {
  const replicasWithKeys = replicas.filter(({ range }) => !isPlaceholderRange(range))
  const maxBytes = MAX_READ_BYTES / Math.min(replicasWithKeys.length, MAX_COUNTED_REGIONS)
  const total = { rows: 0, isComplete: replicasWithKeys.length <= MAX_COUNTED_REGIONS }
  for (const replica of replicasWithKeys.slice(0, MAX_COUNTED_REGIONS)) {
    const { appliedIndex } = storage.statusOf(replica) ?? {}
    const version = [appliedIndex, replica.epoch.version, replica.state, Math.floor(nowMs / CACHE_TTL_MS)].join()
    let replicaRows = rowCountCache.get(replica)
    // The index of an added Engine grows only when its write returns, which can be several stages after the rows changed.
    if (replicaRows?.version !== version || replica.addedEngine !== undefined) {
      const { keyCount, endKey } = await measureReplica(storage, replica, maxBytes, nowMs)
      replicaRows = { version, rows: keyCount, isComplete: endKey === undefined }
      rowCountCache.set(replica, replicaRows)
    }
    total.rows += replicaRows.rows
    total.isComplete &&= replicaRows.isComplete
  }
  return total
}

/** Measures a replica in its raw engine. An added Engine is asked instead, because it may keep its rows elsewhere. */
export async function measureReplica(storage: Storage, replica: Replica, maxBytes: number, nowMs: number) {
  const { range, addedEngine } = replica
  if (addedEngine === undefined) return measureRange(storage.rawEngineOf(replica), range, { maxBytes, nowMs })
  const reader = await storage.engineOf(replica).newReader(storageContext(replica, 'local'))
  return reader.measure(range, { maxBytes })
}
