import { noBytes } from '#base/bytes/bytes'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import { getOrInsert, lowerBound } from '#base/collections'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { isEmptyRange } from '#database/model/key-range'
import { keyViewOf, type TableNames } from '../keys/key-view'
import { factsInKeyOrder, type ClusterFacts, type RegionFacts } from '../regions/region-facts'
import { regionKeys } from '../regions/region-keys'
import type { Catalogue } from '../tables/catalogue'
import { withoutChecksum, type HeatKeyRange } from './common/heat-map'

/** A segment of the heat map's key axis: a current region, or a part of one. */
export interface AxisPart extends HeatKeyRange {
  readonly region: RegionFacts
}

const axisCache = new WeakMap<ClusterFacts, Promise<readonly AxisPart[]>>()

/** Returns the regions that have keys, in key order and without overlaps. The result is cached for each set of facts. */
export function regionAxis(known: ClusterFacts, clock: Pick<Clock, 'atEndOfTurn'>): Promise<readonly AxisPart[]> {
  return getOrInsert(axisCache, known, () => buildAxis(known, clock))
}

async function buildAxis(clusterFacts: ClusterFacts, clock: Pick<Clock, 'atEndOfTurn'>): Promise<readonly AxisPart[]> {
  const parts: AxisPart[] = []
  await forEachInSlices(await factsInKeyOrder(clusterFacts, clock), clock, (region) => {
    const { range, state } = region.entry
    if (isEmptyRange(range) || state.startsWith('REGION_DELET')) return
    // During a split or merge, the map can have two regions with the same keys.
    const start = bytesToHex(range.start)
    const end = bytesToHex(range.end)
    const lastEnd = parts.at(-1)?.end ?? ''
    if (end > lastEnd) parts.push({ start: start > lastEnd ? start : lastEnd, end, region })
  })
  return parts
}

/** Returns the index range `[from, to)` of the parts that overlap a key range. */
export const overlappingIndexes = (
  parts: readonly HeatKeyRange[],
  { start, end }: HeatKeyRange,
): readonly [number, number] => [
  lowerBound(parts, (part) => part.end <= start),
  lowerBound(parts, (part) => part.start < end),
]

/** Returns the index range `[from, to)` of the sorted keys that are in a key range. */
export const keysWithin = (keys: readonly string[], { start, end }: HeatKeyRange): readonly [number, number] => [
  lowerBound(keys, (key) => key < start),
  lowerBound(keys, (key) => key < end),
]

/** Returns the parts of the axis within a key range, with the first and the last one clipped to it. */
export function partsWithin(axis: readonly AxisPart[], keys: HeatKeyRange | undefined): readonly AxisPart[] {
  if (keys === undefined) return axis
  const { start, end } = keys
  return axis.slice(...overlappingIndexes(axis, keys)).map((part) => {
    if (part.start >= start && part.end <= end) return part
    return { ...part, start: part.start < start ? start : part.start, end: part.end > end ? end : part.end }
  })
}

/** Formats a hex key for users, without its table. The result is empty for a partition boundary that has no key. */
export function keyLabel(key: string, names: TableNames): string {
  const start = withoutChecksum(key)
  const { parts } = keyViewOf(hexToBytes(start) ?? noBytes, names)
  const label = parts.find(({ kind }) => kind === 'user' || kind === 'unknown')?.text ?? ''
  return start === key || label.endsWith('…') ? label : `${label}…`
}

/** Labels a part's start or end. Stored keys lack the boundaries between partitions, so those come from the table. */
export function edgeLabel(part: AxisPart | undefined, edge: 'start' | 'end', names: Catalogue): string {
  if (part === undefined) return ''
  const { entry } = part.region
  const label = keyLabel(part[edge], names)
  if (label !== '' || entry.vectorIndex !== undefined) return label
  const keys = regionKeys(entry, names.table(entry.tableId))
  return keys !== undefined && 'from' in keys ? keys[edge === 'start' ? 'from' : 'to'] : ''
}

export const tableNameOfPart = (part: AxisPart | undefined): string => part?.region.ownTableName ?? ''
