import { compareBytes } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { partitionIdOf } from '#database/model/keys/store-key'
import type { MeasuredSize } from '#database/model/mapped-region'
import type { ClusterMaps } from '../cluster-reader'
import { factsInKeyOrder, clusterFactsOf, type RegionFacts } from '../regions/region-facts'
import { lacksKeys } from '../regions/region-map'
import { regionTile, type RegionTile } from '../regions/region-row'
import type { Catalogue } from '../tables/catalogue'
import { keyViewOf, type KeyView } from './key-view'

/** More regions would take too long to send to the renderer. */
const MAX_SEGMENTS = 500

/** The selection of regions for a key line. It only matters in a cluster with more than 500 regions. */
export interface KeyLineOptions {
  /** The table or index whose regions are shown. Default: all regions. */
  readonly tableId?: number | undefined
  /** The region with which the line begins. */
  readonly regionId?: number | undefined
  /** A key of the region with which the line begins. */
  readonly from?: Uint8Array | undefined
}

/** The regions of a table or of the cluster in key order, without merged ones. Keys in gaps belong to no region. */
export interface KeyLine {
  /** The table whose regions are shown, or undefined for the whole cluster. */
  readonly tableId: number | undefined
  /** The regions on the line, at most 500. */
  readonly segments: KeySegment[]
  /** The number of all regions of the table or the cluster, including those that `segments` leaves out. */
  readonly regionCount: number
  /** The estimated number of keys, by the id of each table or index whose regions have all reported. */
  readonly keyCounts: Map<number, number>
}

/** A region on the key line. */
export interface KeySegment extends RegionTile, MeasuredSize {
  /** The start of the region's range `[startKey, endKey)`. Both keys include their bytes and parts. */
  readonly startKey: KeyView
  readonly endKey: KeyView
}

/** Lists the selected regions in key order, and adds up the estimated key count of each table. */
export async function buildKeyLine(
  maps: ClusterMaps,
  options: KeyLineOptions,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<KeyLine> {
  const tableId = maps.regions.length > MAX_SEGMENTS ? options.tableId : undefined
  const regions: RegionFacts[] = []
  const keyCounts = new Map<number, number>()
  const uncountedTableIds = new Set<number>()
  let firstIndex = 0
  await forEachInSlices(await factsInKeyOrder(await clusterFactsOf(maps, clock), clock), clock, (region) => {
    const { entry, stats } = region
    if (lacksKeys(entry)) return
    const { start } = entry.range
    const regionTableId = maps.names.tableOfPartition(partitionIdOf(start) ?? 0)?.tableId ?? entry.tableId
    if (stats?.keyCount === undefined) uncountedTableIds.add(regionTableId)
    else keyCounts.set(regionTableId, (keyCounts.get(regionTableId) ?? 0) + stats.keyCount)
    if (tableId !== undefined && tableId !== regionTableId) return
    const startsAtOrBeforeKey = options.from !== undefined && compareBytes(start, options.from) <= 0
    if (startsAtOrBeforeKey || entry.id === options.regionId) firstIndex = regions.length
    regions.push(region)
  })
  for (const id of uncountedTableIds) keyCounts.delete(id)
  firstIndex = Math.max(0, Math.min(firstIndex, regions.length - MAX_SEGMENTS))
  const segments: KeySegment[] = []
  for (const region of regions.slice(firstIndex, firstIndex + MAX_SEGMENTS)) {
    segments.push(segmentOf(region, maps.names, segments.at(-1)?.endKey))
  }
  return {
    tableId,
    segments,
    regionCount: regions.length,
    keyCounts,
  }
}

/** Reuses the previous region's end key as the start key, so that it is sent only once. */
function segmentOf(facts: RegionFacts, names: Catalogue, previousEnd: KeyView | undefined): KeySegment {
  const { start, end } = facts.entry.range
  return {
    ...regionTile(facts, names),
    startKey:
      previousEnd !== undefined && compareBytes(previousEnd.bytes, start) === 0 ? previousEnd : keyViewOf(start, names),
    endKey: keyViewOf(end, names),
    sizeBytes: facts.stats?.sizeBytes,
    keyCount: facts.stats?.keyCount,
  }
}
