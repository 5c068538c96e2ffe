// Divides the height of a heat map among the regions. Rows should stay where they are while the load changes, so the
// load only decides whether a table is idle or busy.
//
// 1. Group neighbouring regions into runs that are all idle or all busy.
// 2. Give each idle run one thin row.
// 3. Share the remaining height equally among the busy regions. If there is room for each, a region may be cut into
//    several rows (region-cuts.ts). Otherwise neighbours share a row, if possible only within a table.

import { maxOf, pushAll } from '#base/collections'
import type { Catalogue } from '../tables/catalogue'
import type { HeatGroup, HeatKeyRange, HeatMap, HeatRow } from './common/heat-map'
import type { KeySample } from './heat-history'
import { edgeLabel, keysWithin, overlappingIndexes, tableNameOfPart, type AxisPart } from './key-axis'
import { heightsOfCuts, type RegionCut } from './region-cuts'

/** The ratio of tables to rows up to which a row never spans two tables. */
const MAX_TABLES_PER_ROW = 0.5

/** The factor by which a table's load must be below the busiest table's to count as idle. */
const IDLE_FACTOR = 50
/** The share of the height for the row of one idle table, which is enough for its name. `ALL_IDLE_SHARE` limits their sum. */
const IDLE_ROW_SHARE = 1 / 25
const ALL_IDLE_SHARE = 1 / 5

/** The rows of a map, and the parts of the key axis that they consist of. */
export interface RowLayout {
  readonly rows: readonly HeatRow[]
  readonly groups: readonly HeatGroup[]
  readonly parts: readonly AxisPart[]
  readonly rowOfPart: readonly number[]
}

/** A function that divides a region into rows that fit a given height. */
export type CutRegion = (region: AxisPart, height: number) => readonly RegionCut[]

/** Returns the part of a sample whose keys are in a range. */
export function sampleWithin({ keys, weights }: KeySample, range: HeatKeyRange): KeySample {
  const indexRange = keysWithin(keys, range)
  return { keys: keys.slice(...indexRange), weights: weights.slice(...indexRange) }
}

/**
 * Gives each idle table one thin row, and all other regions the same height, so that the rows stay where they are.
 *
 * @param counts the load of each region
 */
export function layOutRows(
  regions: readonly AxisPart[],
  counts: ArrayLike<number>,
  maxRows: number,
  cutRegion: CutRegion,
  names: Catalogue,
): RowLayout {
  const rows: HeatRow[] = []
  const parts: AxisPart[] = []
  const rowOfPart: number[] = []
  const addRow = (members: readonly AxisPart[], height: number, rowCut?: RegionCut) => {
    const { start, region } = members[0] as AxisPart
    const { end } = members.at(-1) as AxisPart
    for (const member of members) {
      parts.push(member)
      rowOfPart.push(rows.length)
    }
    const label = edgeLabel({ start: rowCut?.shown ?? start, end, region }, 'start', names)
    const isHotKey = rowCut?.kind === 'hot-key'
    rows.push({ start, end, height, label, isHotKey, regionId: region.entry.id, regionCount: members.length })
  }
  const addBusy = (region: AxisPart, height: number) => {
    const cuts = cutRegion(region, height)
    const heights = heightsOfCuts(cuts, height)
    for (const [index, each] of cuts.entries()) {
      addRow([{ ...region, start: each.start, end: cuts[index + 1]?.start ?? region.end }], heights[index] ?? 1, each)
    }
  }
  const runs = runsOf(regions, counts, maxRows * ALL_IDLE_SHARE)
  const idleCount = runs.filter(({ isIdle }) => isIdle).length
  const idleHeight = Math.max(1, Math.floor(maxRows * Math.min(IDLE_ROW_SHARE, ALL_IDLE_SHARE / idleCount)))
  const busyHeight = maxRows - idleCount * idleHeight
  const busyCount = runs.reduce((sum, { isIdle, members }) => (isIdle ? sum : sum + members.length), 0)
  // Each run needs a row, even if its share is smaller.
  const sharedRows = busyHeight - (runs.length - idleCount)
  for (const { isIdle, members } of runs) {
    if (isIdle) addRow(members, idleHeight)
    else if (busyCount <= busyHeight) for (const region of members) addBusy(region, Math.floor(busyHeight / busyCount))
    else
      for (const rowRegions of groupIntoRows(members, 1 + Math.floor((sharedRows * members.length) / busyCount)))
        addRow(rowRegions, 1)
  }
  return { rows, parts, rowOfPart, groups: groupsOf(parts, rowOfPart) }
}

/** Neighbouring regions that are all idle and share a row, or are all busy. */
interface Run {
  readonly isIdle: boolean
  readonly members: AxisPart[]
}

/**
 * Groups regions into idle and busy runs. Neighbouring idle tables share a run if there are more than `maxIdleRuns`; if
 * that is not enough, no table counts as idle.
 */
function runsOf(regions: readonly AxisPart[], counts: ArrayLike<number>, maxIdleRuns: number): Run[] {
  const tables = groupByTable(regions)
  let regionIndex = 0
  const loads = tables.map((table) => table.reduce((sum) => sum + (counts[regionIndex++] ?? 0), 0))
  const minBusyLoad = maxOf(loads, 0) / IDLE_FACTOR
  const joinsIdle = loads.filter((load) => load < minBusyLoad).length > maxIdleRuns
  const runs: Run[] = []
  for (const [tableIndex, members] of tables.entries()) {
    const isIdle = (loads[tableIndex] ?? 0) < minBusyLoad
    const lastRun = runs.at(-1)
    if (lastRun?.isIdle === isIdle && (joinsIdle || !isIdle)) pushAll(lastRun.members, members)
    else runs.push({ isIdle, members })
  }
  return runs.filter(({ isIdle }) => isIdle).length > maxIdleRuns ? [{ isIdle: false, members: [...regions] }] : runs
}

function groupByTable(regions: readonly AxisPart[]): AxisPart[][] {
  const tables: AxisPart[][] = []
  for (const region of regions) {
    const lastTable = tables.at(-1)
    if (lastTable !== undefined && tableNameOfPart(lastTable[0]) === tableNameOfPart(region)) lastTable.push(region)
    else tables.push([region])
  }
  return tables
}

/** Groups neighbouring regions into a limited number of rows, if possible without mixing tables. */
function groupIntoRows(regions: readonly AxisPart[], maxRows: number): AxisPart[][] {
  const tables = groupByTable(regions)
  const runs = tables.length <= maxRows * MAX_TABLES_PER_ROW ? tables : [regions]
  const rowCountFor = (size: number) => runs.reduce((sum, { length }) => sum + Math.ceil(length / size), 0)
  let size = Math.ceil(regions.length / maxRows)
  while (rowCountFor(size) > maxRows) size = Math.ceil(size * 1.05)
  return runs.flatMap((run) =>
    Array.from({ length: Math.ceil(run.length / size) }, (_, index) => run.slice(index * size, (index + 1) * size)),
  )
}

/** Groups the rows by table, for the labels beside the map. Tables that share a row share a group. */
function groupsOf(parts: readonly AxisPart[], rowOfPart: readonly number[]): HeatGroup[] {
  const groups: Array<{ -readonly [Field in keyof HeatGroup]: HeatGroup[Field] }> = []
  for (const [index, part] of parts.entries()) {
    const tableName = tableNameOfPart(part)
    const row = rowOfPart[index] ?? 0
    const lastGroup = groups.at(-1)
    const isNewRow = row !== rowOfPart[index - 1]
    if (lastGroup === undefined || (isNewRow && tableName !== lastGroup.tableName)) {
      groups.push({ tableName, tableCount: 1, firstRow: row, rowCount: 1 })
    } else if (isNewRow) lastGroup.rowCount += 1
    else if (tableName !== tableNameOfPart(parts[index - 1])) lastGroup.tableCount += 1
  }
  return groups
}

/** Returns the key ranges for zooming out and for panning up and down from a window, in whole regions. */
export function keysAround(axis: readonly AxisPart[], keys: HeatKeyRange | undefined): HeatMap['around'] {
  if (keys === undefined) return { wider: undefined, above: undefined, below: undefined }
  const [first, end] = overlappingIndexes(axis, keys)
  const rangeOfParts = (from: number, to: number): HeatKeyRange | undefined => {
    const top = axis[Math.max(0, from)]
    const bottom = axis[Math.min(axis.length, to) - 1]
    return top && bottom && from < to ? { start: top.start, end: bottom.end } : undefined
  }
  const whole = rangeOfParts(first, end)
  const step = Math.max(1, Math.ceil((end - first) / 2))
  const cutsThroughRegion = whole !== undefined && (whole.start < keys.start || keys.end < whole.end)
  const stepsUp = Math.min(step, first)
  const stepsDown = Math.min(step, axis.length - end)
  const coversWholeAxis = first - step <= 0 && end + step >= axis.length
  return {
    wider: cutsThroughRegion ? whole : coversWholeAxis ? undefined : rangeOfParts(first - step, end + step),
    above: stepsUp > 0 ? rangeOfParts(first - stepsUp, end - stepsUp) : undefined,
    below: stepsDown > 0 ? rangeOfParts(first + stepsDown, end + stepsDown) : undefined,
  }
}
