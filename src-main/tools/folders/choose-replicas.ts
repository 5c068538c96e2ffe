// Decides from which folder the rows of each key come.
// 1. Of the replicas of a region, take the one with the newest epoch, and then with the highest saved applied index.
//    DingoDB saves only every tenth index, so the longer log decides a tie.
// 2. Give out the keys from the newest epoch to the oldest. A store that has missed a split or merge then keeps only the
//    keys that no newer replica has.
// 3. The keys that remain of the coordinators' regions and of the tables' partitions are in no folder.

import { compareBytes, endOfPrefix } from '#base/bytes/bytes'
import { groupBy, lowerBound } from '#base/collections'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import { isEmptyRange, rangesOverlap, subtractRange, type KeyRange } from '#database/model/key-range'
import { partitionIdOf } from '#database/model/keys/store-key'
import type { Region } from '#database/model/region'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { StoreRegionState } from '#proto/dingodb/common_pb'
import type { Region as ReplicaRecord } from '#proto/dingodb/store_internal_pb'
import type { NodeFolder } from './node-folder'
import type { StoreRecords } from './stored-records'

/** The folder of a store, with its records. */
export interface StoreFolder {
  readonly id: number
  readonly folder: NodeFolder
  readonly records: StoreRecords
}

/** A replica in the folder of a store. */
export interface FolderReplica {
  readonly store: StoreFolder
  readonly record: ReplicaRecord
  readonly region: Region
  /** The last index of its log, if that was read. */
  readonly lastIndex?: number | undefined
}

/** Keys whose rows all come from one replica, or from none. */
export type KeyPart = { readonly range: KeyRange; readonly region: Region | undefined } & (
  | { readonly replica: FolderReplica }
  | { readonly replica?: undefined; readonly reason: Text }
)

/** The states in which a replica has the rows of its range. A region that a split has only prepared is STANDBY. */
const statesWithRows: ReadonlySet<StoreRegionState> = new Set([
  StoreRegionState.NORMAL,
  StoreRegionState.STANDBY,
  StoreRegionState.SPLITTING,
  StoreRegionState.MERGING,
])

/** Whether a replica is in use, and has keys. */
export const hasKeys = ({ record, region }: FolderReplica): boolean =>
  statesWithRows.has(record.state) && region.range.start.length > 0 && !isEmptyRange(region.range)

/** Returns why the folder does not have the rows of a replica, or undefined if it has them. */
function whyUnreadable({ store: { folder, records }, record, region }: FolderReplica): Text | undefined {
  if (region.addedEngine !== undefined) return text('folders.why.addedEngine', { name: region.addedEngine })
  if (region.storeEngine === 'STORE_ENG_MEMORY') return text('folders.why.inMemory')
  if (folder.own === undefined && region.rawEngine !== 'RAW_ENG_ROCKSDB') return text('folders.why.otherRawEngine')
  if (folder.own === undefined && record.definition?.indexParameter?.indexType) {
    if (region.vectorIndex !== undefined || record.definition.indexParameter.documentIndexParameter !== undefined)
      return text('folders.why.indexNode')
  }
  const isPartial = records.partialRanges.some((range) => rangesOverlap(range, encodeRange(region.range)))
  return isPartial || record.sandbox?.isJoining === true ? text('folders.why.partial') : undefined
}

/** Returns the applied index that the store has saved for a replica. */
export const appliedIndexOf = ({ store, record }: FolderReplica): number =>
  Number(store.records.applied.get(record.id)?.appliedIndex ?? 0n)

/** Sorts replicas with the newest first. */
export const byNewest = (left: FolderReplica, right: FolderReplica): number =>
  right.region.epoch.version - left.region.epoch.version ||
  right.region.epoch.confVersion - left.region.epoch.confVersion ||
  appliedIndexOf(right) - appliedIndexOf(left) ||
  (right.lastIndex ?? 0) - (left.lastIndex ?? 0) ||
  left.store.id - right.store.id

/** Gives a part those of its keys that no other one has. `parts` stays in the order of keys. */
export function addPart(parts: KeyPart[], part: KeyPart): void {
  let rest = [part.range]
  let position = lowerBound(parts, ({ range }) => compareBytes(range.end, part.range.start) <= 0)
  for (let taken = parts[position]; taken && rangesOverlap(taken.range, part.range); taken = parts[++position]) {
    const { range: takenRange } = taken
    rest = [...rest.slice(0, -1), ...rest.slice(-1).flatMap((range) => subtractRange(range, takenRange))]
  }
  for (const range of rest.filter((each) => !isEmptyRange(each))) {
    const before = lowerBound(parts, (other) => compareBytes(other.range.start, range.start) < 0)
    parts.splice(before, 0, { ...part, range })
  }
}

/**
 * Divides all known keys into parts, in their order.
 * @param listedRegions the regions of the coordinator's folder, if there is one
 */
export function chooseReplicas(replicas: readonly FolderReplica[], listedRegions: readonly Region[]): KeyPart[] {
  const parts: KeyPart[] = []
  const add = (part: KeyPart) => addPart(parts, part)
  const candidates = replicas.filter(hasKeys).sort(byNewest)
  const readable = candidates.filter((replica) => whyUnreadable(replica) === undefined)
  // An older replica of the same region comes last. It can still have keys that a split has given to another region.
  for (const replica of readable) add({ range: replica.region.range, region: replica.region, replica })
  for (const replica of candidates)
    add({
      range: replica.region.range,
      region: replica.region,
      reason: whyUnreadable(replica) ?? text('folders.why.absent'),
    })
  const reason = text('folders.why.absent')
  for (const region of listedRegions) add({ range: region.range, region, reason })
  // After a split, other stores can have more regions of a partition, and only a coordinator knows them.
  const split = candidates.filter(({ region }) => listedRegions.length === 0 && region.epoch.version > 1)
  for (const [partitionId, [first]] of groupBy(split, ({ region }) => partitionIdOf(region.range.start))) {
    const start = first?.region.range.start.subarray(0, PARTITION_PREFIX_LENGTH)
    const end = start && endOfPrefix(start)
    if (start && end && partitionId === first?.region.partitionId)
      add({ range: { start, end }, region: undefined, reason })
  }
  return parts
}
