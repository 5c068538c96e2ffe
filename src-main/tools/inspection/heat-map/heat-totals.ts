import { lowerBound } from '#base/collections'
import type { ClusterMaps } from '../cluster-reader'
import { listedTableIdOf } from '../regions/region-map'
import type { HotKey, HotRegion, HeatKeyRange, HeatTotals } from './common/heat-map'
import type { KeySample } from './heat-history'
import { sampleWithin } from './heat-rows'
import { edgeLabel, keyLabel, tableNameOfPart, type AxisPart } from './key-axis'

const MAX_BUSY_REGIONS = 20
const MAX_BUSY_KEYS = 5
const MAX_TABLES = 3
/** The number of recent columns that decide whether a load is appending. */
const APPENDING_COLUMNS = 8
const MIN_APPENDING_STEPS = 3

/** The load within the shown window of a heat map. */
export interface WindowLoad {
  readonly regions: readonly AxisPart[]
  /** The load of each region. */
  readonly counts: Float64Array
  /** The sample of keys for the whole window. */
  readonly sample: KeySample
  /** The sample of keys for each column, oldest first. */
  readonly samples: readonly KeySample[]
}

/** Computes the totals by region and key, from which the sentence above the map is derived. */
export function heatTotals(load: WindowLoad, maps: ClusterMaps): HeatTotals {
  const { regions, counts } = load
  const activeRegions = regions.flatMap((part, at) => ((counts[at] ?? 0) > 0 ? { part, count: counts[at] ?? 0 } : []))
  activeRegions.sort((left, right) => right.count - left.count)
  const total = activeRegions.reduce((sum, { count }) => sum + count, 0)
  let sum = 0
  let regionsWithHalf = 0
  for (const { count } of activeRegions) {
    if (sum < total / 2) regionsWithHalf += 1
    sum += count
  }
  const tables = new Set(activeRegions.slice(0, regionsWithHalf).map(({ part }) => tableNameOfPart(part)))
  return {
    count: Math.round(total),
    regionCount: regions.length,
    activeRegionCount: activeRegions.length,
    regionsWithHalf,
    tablesWithHalf: tables.size > MAX_TABLES || tables.has('') ? [] : [...tables].sort(),
    leastCount: Math.round(activeRegions[regions.length - 1]?.count ?? 0),
    regions: activeRegions.slice(0, MAX_BUSY_REGIONS).map(({ part, count }) => busyRegion(part, count, load, maps)),
    keys: busyKeys(load, maps),
  }
}

function busyRegion(part: AxisPart, count: number, load: WindowLoad, { names }: ClusterMaps): HotRegion {
  const { start, end, region } = part
  return {
    start,
    end,
    regionId: region.entry.id,
    tableId: listedTableIdOf(region.entry) || undefined,
    tableName: tableNameOfPart(part),
    startLabel: edgeLabel(part, 'start', names),
    endLabel: edgeLabel(part, 'end', names),
    count: Math.round(count),
    isAppending: isAppending(load.samples, part),
  }
}

/** Whether most keys of each column are larger than all of the previous one. */
function isAppending(samples: readonly KeySample[], range: HeatKeyRange): boolean {
  const keysByColumn = samples.map((sample) => sampleWithin(sample, range).keys).filter(({ length }) => length > 0)
  const newest = keysByColumn.slice(-APPENDING_COLUMNS)
  const steps = newest.slice(1).map((keys, index) => (keys[keys.length >> 1] ?? '') > (newest[index]?.at(-1) ?? ''))
  return steps.length >= MIN_APPENDING_STEPS && steps.every(Boolean)
}

function busyKeys({ regions, sample }: WindowLoad, { names }: ClusterMaps): HotKey[] {
  const busiestKeys: Array<{ readonly key: string; readonly count: number; readonly part: AxisPart }> = []
  for (const [index, key] of sample.keys.entries()) {
    const count = sample.weights[index] ?? 0
    if (count <= (busiestKeys[MAX_BUSY_KEYS - 1]?.count ?? 0)) continue
    const part = regions[lowerBound(regions, ({ end }) => end <= key)]
    if (part === undefined || part.start > key) continue
    busiestKeys.push({ key, count, part })
    busiestKeys.sort((left, right) => right.count - left.count).splice(MAX_BUSY_KEYS)
  }
  return busiestKeys.map(({ key, count, part }) => ({
    key,
    label: keyLabel(key, names),
    tableName: tableNameOfPart(part),
    regionId: part.region.entry.id,
    count: Math.round(count),
  }))
}
