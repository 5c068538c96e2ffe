import { compareBytes, noBytes } from '../shared/bytes'
import { isEmptyRange } from '../shared/model/key-range'
import { partitionIdOf } from '../shared/store-key'
import type { Clock } from '../env'
import { inSlices } from '../env/in-slices'
import { RegionState } from '../rpc/generated/dingodb/common_pb'
import { keyRangeOf } from '../rpc/messages/region'
import type { Catalogue } from './catalogue'
import type { ClusterMaps } from './cluster-reader'
import type { KeyView } from './key-view'
import { keyViewOf } from './key-view'
import { enumName } from '../rpc/messages/enums'
import type { MeasuredSize, RegionFacts } from './region-facts'
import { factsInKeyOrder, factsOfMaps, startKeyOf } from './region-facts'
import type { RegionKeys } from './region-keys'
import { regionKeys } from './region-keys'

/** More would take long to send to a page. */
const MOST_SEGMENTS = 500
const SEGMENTS_AT_ONCE = 100

/** Which regions a page needs. Only matters in a cluster with more than 500. */
export interface KeyLineChoice {
  /** Selects the regions of one table or index. Default: all regions. */
  readonly tableId?: number | undefined
  /** The line begins with this region. */
  readonly regionId?: number | undefined
  /** The line begins with the region of this key. */
  readonly from?: Uint8Array | undefined
}

/** The regions of a table or of the cluster in key order, without merged ones. Keys in gaps belong to no region. */
export interface KeyLine {
  /** Wall time at which the region map was read. */
  readonly takenAtMs: number
  /** Undefined if the regions are those of the whole cluster. */
  readonly tableId: number | undefined
  /** At most 500. */
  readonly segments: KeySegment[]
  /** The number of all regions of the table or the cluster, including those that `segments` leaves out. */
  readonly regionCount: number
  /** The estimated number of keys, by the id of each table or index whose regions have all reported. */
  readonly keyCounts: Map<number, number>
}

/** A region on the key line. */
export interface KeySegment extends MeasuredSize {
  readonly regionId: number
  readonly name: string
  /** The region has the keys in `[startKey, endKey)`. */
  readonly startKey: KeyView
  readonly endKey: KeyView
  /** The same range in terms of the table's own keys. */
  readonly keys: RegionKeys
  /** Undefined if the region belongs to no table. */
  readonly tableId: number | undefined
  readonly tableName: string | undefined
  /** Undefined unless the leader's store and a majority of the voters run. */
  readonly leaderStoreId: number | undefined
  /** The stores that have a replica, voters first. */
  readonly storeIds: number[]
  /** The coordinators' `RegionState`, such as `REGION_NORMAL`. */
  readonly state: string
}

export async function keyLine(
  maps: ClusterMaps,
  choice: KeyLineChoice,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<KeyLine> {
  const tableId = maps.regions.length > MOST_SEGMENTS ? choice.tableId : undefined
  const regions: RegionFacts[] = []
  const keyCounts = new Map<number, number>()
  const uncounted = new Set<number>()
  let first = 0
  await inSlices(await factsInKeyOrder(await factsOfMaps(maps, clock), clock), clock, (region) => {
    const range = region.region.definition?.range
    if (range !== undefined && isEmptyRange(keyRangeOf(range))) return
    const start = startKeyOf(region)
    const ownId = maps.names.tableOfPartition(partitionIdOf(start) ?? 0)?.tableId ?? region.tableId
    if (region.keyCount === undefined) uncounted.add(ownId)
    else keyCounts.set(ownId, (keyCounts.get(ownId) ?? 0) + region.keyCount)
    if (tableId !== undefined && tableId !== ownId) return
    const isBefore = choice.from !== undefined && compareBytes(start, choice.from) <= 0
    if (isBefore || region.regionId === choice.regionId) first = regions.length
    regions.push(region)
  })
  for (const id of uncounted) keyCounts.delete(id)
  first = Math.max(0, Math.min(first, regions.length - MOST_SEGMENTS))
  const segments: KeySegment[] = []
  await inSlices(
    regions.slice(first, first + MOST_SEGMENTS),
    clock,
    (region) => segments.push(segmentOf(region, maps.names, segments.at(-1)?.endKey)),
    SEGMENTS_AT_ONCE,
  )
  return {
    takenAtMs: maps.takenAtMs,
    tableId,
    segments,
    regionCount: regions.length,
    keyCounts,
  }
}

/** @param before the last region's end; the same object is sent only once */
function segmentOf(
  { region, tableId, ...facts }: RegionFacts,
  names: Catalogue,
  before: KeyView | undefined,
): KeySegment {
  const { startKey = noBytes, endKey = noBytes } = region.definition?.range ?? {}
  return {
    regionId: facts.regionId,
    name: facts.name,
    startKey: before !== undefined && compareBytes(before.bytes, startKey) === 0 ? before : keyViewOf(startKey, names),
    endKey: keyViewOf(endKey, names),
    keys: regionKeys(region.definition, names.table(tableId)),
    tableId: tableId === 0 ? undefined : tableId,
    tableName: facts.tableName,
    leaderStoreId: facts.leaderStoreId,
    storeIds: facts.storeIds,
    sizeBytes: facts.sizeBytes,
    keyCount: facts.keyCount,
    state: enumName(RegionState, region.state),
  }
}
