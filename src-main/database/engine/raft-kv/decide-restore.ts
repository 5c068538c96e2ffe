import { markCovered } from '#base/coverage-points'
import { assert } from '#base/errors/assert'
import { type KeyRange, subtractRange } from '#database/model/key-range'
import type { Replica } from '#database/model/replica'
import { tombstoneChange } from '../apply/decide-change'
import type { RegionEvent } from '../region-change'
import type { ReplicaChange, ReplicaRecords } from '../replica-records'
import type { SnapshotPreamble } from './snapshot-stream'

/**
 * The changes to the store's replica records when a snapshot is restored. A snapshot can skip splits and merges, so the
 * records change in two steps, before and after its data.
 */
export interface RestorePlan {
  /** The changes to write before the data, because the ingest must fill exactly the region's range. */
  readonly beforeData: readonly ReplicaChange[]
  /** The key ranges that the region has lost. They are deleted together with `beforeData`. */
  readonly deletedRanges: readonly KeyRange[]
  /**
   * The change to write after the data. Until then, a new member must not mistake itself for a founder, and no other
   * region may take the keys of a frozen one.
   */
  readonly afterData: ReplicaChange
  readonly event: RegionEvent
}

/**
 * Reserves the range of an incoming snapshot. Returns false if the snapshot predates the replica's last split or merge,
 * or overlaps a replica that is not frozen and must first shrink or be removed.
 */
export function reserveForSnapshot(
  { range, epoch }: SnapshotPreamble,
  replica: Replica,
  records: ReplicaRecords,
): boolean {
  const overlappingReplicas = records.regionsIn(range, replica.id)
  if (epoch.version < replica.epoch.version || overlappingReplicas.some(({ frozen }) => frozen === undefined)) {
    markCovered('a replica refuses a snapshot from before a split or merge')
    return false
  }
  records.reserve(replica.id, range)
  return true
}

/** Decides what an accepted snapshot changes, apart from the data. */
export function decideRestore(preamble: SnapshotPreamble, replica: Replica, records: ReplicaRecords): RestorePlan {
  const { id } = replica
  const { range, members, epoch, lastChangeJobId, frozen } = preamble
  const mergeSources = records.regionsIn(range, id)
  const sourceIds = mergeSources.map((source) => source.id)
  assert(
    mergeSources.every((source) => source.frozen !== undefined),
    'a snapshot takes only keys of frozen regions',
    { regionId: id, other: sourceIds[0] ?? 0 },
  )
  if (sourceIds.length > 0) markCovered('a replica gets a merge with a snapshot')
  // A freeze raises the version, so a frozen region keeps the previous one until its data is restored.
  const version = frozen === undefined ? epoch.version : epoch.version - 1
  const ownChange: ReplicaChange = {
    id,
    range,
    epoch: { confVersion: epoch.confVersion, version: Math.max(version, replica.epoch.version) },
    members,
    // An earlier freeze has ended.
    ...(replica.frozen !== undefined && { state: 'NORMAL' }),
  }
  return {
    beforeData: [ownChange, ...sourceIds.map((sourceId) => tombstoneChange(sourceId, lastChangeJobId))],
    deletedRanges: subtractRange(replica.range, range),
    afterData:
      frozen === undefined
        ? { id, lastChangeJobId, state: 'NORMAL' }
        : { id, lastChangeJobId, epoch, state: 'MERGING', frozen },
    event:
      sourceIds.length === 0
        ? { kind: 'changed', regionId: id }
        : { kind: 'merged', regionId: id, sourceIds, isRestored: true },
  }
}
