import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import type { HotKey, HotRegion, HeatTotals } from './heat-map'

/** The minimum number of requests from which a load is classified. */
const MIN_REQUESTS = 100
/** The minimum number of requests per busy region, so that a few requests over thousands of regions do not look hot by chance. */
const MIN_REQUESTS_PER_REGION = 10
const HOT_KEY_SHARE = 0.3
/** The share of the load from which it counts as appending. It is above half, which each of two hash partitions gets. */
const APPENDING_SHARE = 0.6
/**
 * The multiple of the average load from which regions count as hot. With two regions, neither can reach it, so a large
 * share is enough, too.
 */
const HOT_FACTOR = 2
const HOT_REGION_SHARE = 0.8
/** The multiple of the average that no region exceeds in an even load. `MIN_EVEN_FACTOR` is the lower bound. */
const MAX_EVEN_FACTOR = 1.3
const MIN_EVEN_FACTOR = 0.5
/**
 * The share of a busy region's load from which a finding names another region, too. Otherwise noise would make the two
 * alternate.
 */
const AS_BUSY_SHARE = 0.8

/** The classification of how a load is distributed. Shares are from 0 to 1. */
export type HeatFinding =
  | { readonly kind: 'too-little' }
  | { readonly kind: 'even' }
  | { readonly kind: 'hot-key'; readonly share: number; readonly key: HotKey }
  | {
      /** The pattern of the load. `uneven` is neither even nor hot, and `single` means that there is only one region. */
      readonly kind: 'append' | 'hot-regions' | 'uneven' | 'single'
      readonly share: number
      /** How many regions get `share`. */
      readonly count: number
      /** The regions that get `share`; empty if the totals do not list them all. */
      readonly regions: readonly HotRegion[]
    }

const totalLoadOf = (regions: readonly HotRegion[]): number => regions.reduce((sum, { count }) => sum + count, 0)

/** Classifies a load by the totals of its heat map, and claims no more than they prove. */
export function heatFinding(totals: HeatTotals): HeatFinding {
  const { count, regionCount, regionsWithHalf, regions, keys } = totals
  const [busiestRegion] = regions
  if (busiestRegion === undefined || count < Math.max(MIN_REQUESTS, 2 * regionsWithHalf * MIN_REQUESTS_PER_REGION)) {
    return { kind: 'too-little' }
  }
  const summarize = (regionGroup: readonly HotRegion[]) => ({
    share: totalLoadOf(regionGroup) / count,
    count: regionGroup.length,
    regions: regionGroup,
  })

  const [key] = keys
  if (key !== undefined && key.count >= count * HOT_KEY_SHARE) {
    return { kind: 'hot-key', share: Math.min(1, key.count / count), key }
  }
  // Appends fill one region after the other.
  const appending = regions.filter((region) => region.isAppending && partitionOf(region) === partitionOf(busiestRegion))
  if (totalLoadOf(appending) >= count * APPENDING_SHARE) return { kind: 'append', ...summarize(appending) }
  if (regionCount === 1) return { kind: 'single', ...summarize([busiestRegion]) }

  const unlistedHalf = { share: 0.5, count: regionsWithHalf, regions: [] }
  const half = regionsWithHalf <= regions.length ? summarize(regions.slice(0, regionsWithHalf)) : unlistedHalf
  /** Returns the regions that are at least about as busy as `last`, or undefined if the totals may not list them all. */
  const asBusyAs = (last: HotRegion | undefined) => {
    const regionGroup = regions.filter((region) => last !== undefined && region.count >= last.count * AS_BUSY_SHARE)
    const isComplete = regionGroup.length < regions.length || regionGroup.length === totals.activeRegionCount
    return regionGroup.length > 0 && isComplete ? summarize(regionGroup) : undefined
  }
  const isHot = half.share >= (HOT_FACTOR * half.count) / regionCount || busiestRegion.count >= count * HOT_REGION_SHARE
  if (isHot) return { kind: 'hot-regions', ...(asBusyAs(half.regions.at(-1)) ?? half) }
  const average = count / regionCount
  if (busiestRegion.count <= MAX_EVEN_FACTOR * average && totals.leastCount >= MIN_EVEN_FACTOR * average) {
    return { kind: 'even' }
  }
  return { kind: 'uneven', ...(asBusyAs(busiestRegion) ?? half) }
}

const partitionOf = ({ start }: HotRegion): string => start.slice(0, 2 * USER_KEY_OFFSET)

/**
 * Returns the labels of the outer boundaries of adjacent regions in one table, or undefined for other regions. A label
 * is empty at an end of the table.
 */
export function contiguousRangeOf(
  regions: readonly HotRegion[],
): { readonly from: string; readonly to: string } | undefined {
  const [firstRegion, ...rest] = [...regions].sort((left, right) => (left.start < right.start ? -1 : 1))
  if (firstRegion === undefined) return undefined
  let last = firstRegion
  for (const nextRegion of rest) {
    // Partitions have a gap between their keys in the store, but not in the table.
    const follows = last.end === nextRegion.start || (last.endLabel !== '' && last.endLabel === nextRegion.startLabel)
    if (!follows || nextRegion.tableId !== firstRegion.tableId) return undefined
    last = nextRegion
  }
  return { from: firstRegion.startLabel, to: last.endLabel }
}
