import type { ClusterClient } from '#database/client/cluster-client'
import { LOGICAL_BITS, TIMESTAMP_EPOCH_MS, timestampWallMs } from '#database/model/keys/timestamp'
import type { MappedRegion } from '#database/model/mapped-region'
import { text } from '#locales/tools/text'
import { failureCoverage, failureReason, ignoreCallFailure, type Coverage } from '../coverage'
import type { TableNames } from '../keys/key-view'
import { findLocks, LockReader, readHolders, type LockHolder } from './locks'

/** The time after which a safe point that has not moved counts as stuck. */
export const SAFE_POINT_STUCK_MS = 3_600_000
/** The interval at which DingoDB's SQL layer advances the safe point. */
const SAFE_POINT_INTERVAL_MS = 600_000
/** The age from which a lock counts as old. No transaction should take this long. */
export const OLD_LOCK_AGE_MS = 10 * 60_000
const MAX_LOCKS = 1_000
/** The age from which a lock that has not expired is reported. It is between our client's TTL and an outage of 30 s. */
export const BLOCKING_LOCK_AGE_MS = 25_000
/** A few such locks prove the problem. More could crowd out the old ones. */
const MAX_BLOCKING_LOCKS = 100
const MAX_REQUESTED_SEARCH_MS = 60_000

/** A transaction that has held locks for too long. */
export interface OldLockHolder extends LockHolder {
  /** Whether the GC safe point has been stuck just before this transaction's start for an hour or more. */
  readonly holdsSafePoint: boolean
  /** Whether it is younger than ten minutes, and only reported because its locks have not expired. */
  readonly isRecent: boolean
}

/**
 * Finds the transactions that have held locks for more than ten minutes, or for 25 s if these have not expired,
 * oldest first. Resolves no lock.
 * @param isRequested whether the user has asked for it. It then scans for up to a minute, otherwise up to 1,000 regions.
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function readOldLocks(
  client: ClusterClient,
  regions: readonly MappedRegion[],
  tableNames: TableNames,
  isRequested: boolean,
): Promise<{ readonly holders: readonly OldLockHolder[]; readonly coverage: Coverage }> {
  const reader = new LockReader(client, regions)
  if (reader.regions.length === 0) return { holders: [], coverage: 'complete' }
  try {
    const nowMs = await client.transactionalReads.currentTimeMs()
    const cutoffTs = BigInt(nowMs - OLD_LOCK_AGE_MS) << LOGICAL_BITS
    const startMs = client.clock.monotonicMs()
    // A lock with a timestamp from the future blocks its row, too.
    const isNew = (ts: bigint) =>
      Math.abs(nowMs + client.clock.monotonicMs() - startMs - Number(ts >> LOGICAL_BITS)) < BLOCKING_LOCK_AGE_MS
    let blockingCount = 0
    const endMs = startMs + MAX_REQUESTED_SEARCH_MS
    const hasTimeLeft = isRequested ? () => client.clock.monotonicMs() < endMs : undefined
    const { found, hasMore, failures } = await findLocks(
      reader,
      reader.regions,
      MAX_LOCKS,
      ({ lockTs, lockTtl }) =>
        lockTs < cutoffTs || (!isNew(lockTs) && lockTtl >= nowMs && ++blockingCount <= MAX_BLOCKING_LOCKS),
      hasTimeLeft,
    )
    const holders = await readHolders(client, reader, found, undefined, tableNames)
    // Without the safe point, the locks are still reported.
    const gcState = holders.length === 0 ? undefined : await client.inspection.safePoint().catch(ignoreCallFailure)
    const safePoints = gcState?.gcStop === false ? [gcState.safePoint, gcState.resolveLockSafePoint] : []
    const oldHolders = holders.map((holder) => {
      const { startTs, startedAtMs } = holder
      const isOldEnough = nowMs + TIMESTAMP_EPOCH_MS - startedAtMs > SAFE_POINT_STUCK_MS
      const waits = (point: bigint) => point <= startTs && startedAtMs - timestampWallMs(point) < SAFE_POINT_INTERVAL_MS
      return { ...holder, isRecent: startTs >= cutoffTs, holdsSafePoint: isOldEnough && safePoints.some(waits) }
    })
    if (failures[0] !== undefined) return { holders: oldHolders, coverage: failureReason(failures[0].error) }
    return { holders: oldHolders, coverage: hasMore ? text('overview.checks.tooManyLocks', {}) : 'complete' }
  } catch (thrown) {
    return { holders: [], coverage: failureCoverage(thrown) }
  }
}
