// Split and merge: how keys pass from one region to another while clients write them.
//
// Two regions must never serve the same key, or each could accept a different value. But the replicas, the coordinators
// and the clients cannot all learn of a new range at the same moment.
//
// So the change is an entry in the region's own log, and each replica makes it between the same two writes. It raises
// the VERSION in the region's epoch. Every write carries the version that its sender knew, and is refused if the
// region has another. So the coordinators and clients may learn of the change late. No data moves: both regions share
// the store's raw engine, and only their records change.
//
// A split needs one entry. The new region, the CHILD, starts a Raft group of its own on the same stores.
//
// A merge involves two logs, with no order between them. If the TARGET simply took the range of the SOURCE, a store
// whose source lags would miss its last writes. So an entry first FREEZES the source, which then refuses all requests.
// The coordinators wait until every store has made the freeze durable; a majority is not enough, because each replica
// of the target takes the data on its own store. Only then does the target get its entry (plan-merge.ts).
//
// EXAMPLE
//
// Region 1001 is split at m, and the child is merged back. "v2" is version 2.
//
//   log of   entry                  region 1001    region 1002
//   1001     put ada, for v1        [a, z) v1
//   1001     split at m, for v1     [m, z) v2      [a, m) v2            the child has ada
//   1001     put bob, for v1        [m, z) v2      [a, m) v2            refused; the client looks bob up again
//   1002     put bob, for v2        [m, z) v2      [a, m) v2
//   1002     freeze, for v2         [m, z) v2      [a, m) v3, MERGING   requests for ada and bob must wait
//   1001     merge 1002, for v2     [a, z) v4      TOMBSTONE            1001 has ada and bob
//
// The target skips v3, so that its route is newer than any that a client may have for ada. If the split gets into the
// log twice, the second entry is refused like the put of bob.
//
// If a store has not reported the freeze after ten seconds, the coordinators give up, and 1002 gets an entry that
// UNFREEZES it. That raises the version even if the freeze has not arrived yet, so a late freeze is refused.
//
// INVARIANTS
//
// 1. A version of a region has one range, and is never used again.
//    Asserted in changed-replica.ts: "the range of a region changes only with its version".
//    Asserted in changed-replica.ts: "the epoch of a region never goes back".
// 2. The regions after a change cover exactly the keys of those before it. A store writes both records in one batch,
//    and the coordinators change both in one entry of their log.
//    Asserted in apply-region-change.ts: "a change of regions leaves no gap and no overlap".
// 3. The target takes over only from a source that has applied all its writes on this store.
//    Asserted in decide-change.ts: "a replica that merges has the frozen source beside it".
// 4. The newest timestamp and the safe point go with the keys: a child inherits them, and a target takes the greater
//    ones (`maxBounds`). Otherwise the next put of bob could be hidden by the previous one.
// 5. A change is durable before the child votes, or the source's log is deleted (`RegionChangeFinisher`).
//
// SOURCES
//
// DingoDB has SplitHandler, PrepareMergeHandler and CommitMergeHandler in src/handler/raft_apply_handler.cc. Its merge
// does not wait for all stores, but carries the source's last entries in the target's log. Ours follows CockroachDB's
// (its technical note "Range merges"), which is simpler. The price is that one stopped store prevents a merge.

import { compareBytes } from '#base/bytes/bytes'
import { maxBigInt } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import { assert } from '#base/errors/assert'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { Epoch } from '#database/model/epoch'
import { PLACEHOLDER_RANGE, type KeyRange } from '#database/model/key-range'
import type { Members } from '#database/model/peer'
import type { Replica, VersionBounds } from '#database/model/replica'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { MergeChange, RegionChange, RegionEvent, SplitChange } from '../region-change'
import type { ReplicaRecords, ReplicaChange } from '../replica-records'
import { regionRefusalOf, epochMismatchError } from './apply-commands'

/** The effects of a split or merge entry on the replicas of this store. */
export interface DecidedChange {
  readonly changes: readonly ReplicaChange[]
  readonly event: RegionEvent
  /** The region's bounds after the change. */
  readonly bounds: VersionBounds
  /** The id of the region that a split creates here. It starts with these bounds, and without an applied entry. */
  readonly childId?: number
  /** The range whose data must be deleted, because no replica on this store owns it any more. */
  readonly deletedRange?: KeyRange
}

interface ChangeContext {
  readonly region: Replica
  readonly records: ReplicaRecords
  readonly bounds: VersionBounds
  readonly members: Members
  readonly index: number
}

/**
 * Returns the changes that a split or merge entry makes, or the error that refuses it. Each such change raises the
 * `version` of the region's epoch. All replicas decide alike, because only the entry and the region's own state count.
 * @param epoch the epoch for which the change was planned
 */
export function decideChange(change: RegionChange, epoch: Epoch, context: ChangeContext): DecidedChange | SandboxError {
  const { region, bounds, index } = context
  const { id: regionId } = region
  const { jobId } = change
  const isOwnFreeze = change.kind === 'unfreeze' && region.frozen !== undefined && region.lastChangeJobId === jobId
  const refusal = isOwnFreeze ? undefined : regionRefusalOf(epoch, region)
  if (refusal !== undefined) return refusal
  if (!isOwnFreeze && epoch.confVersion !== region.epoch.confVersion) return epochMismatchError(epoch, region)
  // Clients may know the keys of a merged source by its version, so the new one must be greater than that, too.
  const newestVersion = Math.max(region.epoch.version, change.kind === 'merge' ? change.sourceEpoch.version : 0)
  const nextEpoch: Epoch = { confVersion: region.epoch.confVersion, version: newestVersion + 1 }
  const epochChange = { id: regionId, epoch: nextEpoch, lastChangeJobId: jobId }
  const event: RegionEvent = { kind: 'changed', regionId }
  switch (change.kind) {
    case 'split':
      return decideSplit(change, nextEpoch, context)
    case 'freeze': {
      const frozen = { ...onlyVersionBounds(bounds), logIndex: index }
      return { changes: [{ ...epochChange, state: 'MERGING', frozen }], event, bounds } // @stage region.freeze
    }
    case 'unfreeze':
      return { changes: [{ ...epochChange, state: 'NORMAL' }], event, bounds } // @stage region.unfreeze
    case 'merge':
      return decideMerge(change, nextEpoch, context)
  }
}

/**
 * Decides the effects of a membership entry, which raises the `confVersion` of the region's epoch. `jobId` is 0 if the
 * group made the change by itself.
 */
export function decidePeerChange(
  { id, epoch, lastChangeJobId }: Replica,
  members: Members,
  jobId: number,
): ReplicaChange {
  const nextEpoch: Epoch = { confVersion: epoch.confVersion + 1, version: epoch.version } // @stage region.peersChanged
  return { id, members, epoch: nextEpoch, lastChangeJobId: Math.max(lastChangeJobId, jobId) }
}

function decideSplit(
  { jobId, childId, key }: SplitChange,
  epoch: Epoch,
  { region, records, bounds, members }: ChangeContext,
): DecidedChange | SandboxError {
  const { id: regionId, range } = region
  if (compareBytes(range.start, key) >= 0 || compareBytes(key, range.end) >= 0) {
    const message = text('regionErrors.splitKey', { region: regionId, key: text.key(key) })
    return dingoError(Errno.EKEY_INVALID, message, { details: { regionId } })
  }
  const childRange = { start: range.start, end: key }
  const parent: ReplicaChange = { id: regionId, lastChangeJobId: jobId, epoch, range: { start: key, end: range.end } } // @stage region.split
  const isHere = records.isUnknown(childId)
  const event: RegionEvent = { kind: 'split', regionId, childId, isHere }
  // The child was deleted here, or already waits for a snapshot from its group.
  if (!isHere) {
    markCovered('a replica splits after its new region was deleted or got a snapshot')
    return { changes: [parent], event, bounds, deletedRange: childRange }
  }
  const child: ReplicaChange = {
    id: childId,
    parentId: regionId,
    lastChangeJobId: jobId,
    epoch: { confVersion: 1, version: epoch.version },
    range: childRange,
    members,
    state: 'NORMAL',
  }
  return { changes: [parent, child], event, bounds, childId }
}

function decideMerge(
  { jobId, sourceId, sourceRange, source }: MergeChange,
  epoch: Epoch,
  { region, records, bounds }: ChangeContext,
): DecidedChange | SandboxError {
  const { id: regionId, range } = region
  const isBefore = compareBytes(sourceRange.end, range.start) === 0
  if (!isBefore && compareBytes(range.end, sourceRange.start) !== 0) {
    const regions = { source: sourceId, target: regionId }
    const message = text('regionErrors.notMerged', { ...regions, reason: text('regionErrors.notNeighbours') })
    return dingoError(Errno.EREGION_NOT_NEIGHBOR, message, { details: { regionId, sourceId } })
  }
  const union = isBefore ? { start: sourceRange.start, end: range.end } : { start: range.start, end: sourceRange.end }
  const [localSource, otherRegion] = records.regionsIn(sourceRange, regionId)
  const isFrozenSource = localSource?.id === sourceId && localSource.frozen?.logIndex === source.logIndex
  // A replica without the source's keys would silently lack them from now on.
  assert(isFrozenSource && otherRegion === undefined, 'a replica that merges has the frozen source beside it', {
    regionId,
    sourceId,
  })
  const target: ReplicaChange = { id: regionId, lastChangeJobId: jobId, epoch, range: union } // @stage region.merge
  const targetTs = bounds.historyStartTs ?? 0n
  const sourceTs = source.historyStartTs ?? 0n
  const historyRaise =
    targetTs < sourceTs
      ? { range, fromTs: targetTs, toTs: sourceTs }
      : { range: sourceRange, fromTs: sourceTs, toTs: targetTs }
  return {
    changes: [target, tombstoneChange(sourceId, jobId)],
    event: { kind: 'merged', regionId, sourceIds: [sourceId], ...(targetTs !== sourceTs && { historyRaise }) },
    bounds: maxBounds(bounds, source),
  }
}

/** Returns the change for a region whose keys another one has taken. */
export const tombstoneChange = (id: number, jobId: number): ReplicaChange => ({
  id,
  lastChangeJobId: jobId,
  state: 'TOMBSTONE',
  range: PLACEHOLDER_RANGE,
})

/** Returns only the version bounds of a record, without its other fields. */
export const onlyVersionBounds = ({
  maxAppliedTs,
  maxEndingTs,
  safePoint,
  historyStartTs,
}: VersionBounds): VersionBounds => ({
  maxAppliedTs,
  maxEndingTs,
  safePoint,
  historyStartTs,
})

const maxBounds = (left: VersionBounds, right: VersionBounds): VersionBounds => ({
  maxAppliedTs: maxBigInt(left.maxAppliedTs, right.maxAppliedTs),
  maxEndingTs: maxBigInt(left.maxEndingTs, right.maxEndingTs),
  safePoint: maxBigInt(left.safePoint, right.safePoint),
  historyStartTs: maxBigInt(left.historyStartTs ?? 0n, right.historyStartTs ?? 0n) || undefined,
})
