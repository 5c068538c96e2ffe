import { compareBytes } from '#base/bytes/bytes'
import { haveSameItems } from '#base/collections'
import { isSqlCatalogueKey } from '#database/model/keys/store-key'
import { storeIdsOf, type RegionEntry } from '#database/model/region'
import {
  findFirstEligible,
  nothingToDo,
  type ClusterLoad,
  type Decision,
  type Obstacle,
  type RegionLoad,
} from './decision'
import { limitsOf, type SchedulingLimits } from './scheduling-settings'

/** The fraction of the split limits that a merged region may reach. A larger one would soon be split again. */
const MAX_MERGED_FRACTION = 0.2

/** A region that should be split. Its leader finds the key. */
export interface SplitCandidate extends Decision {
  readonly regionId: number
  /** The number of bytes after which to split. If this and `afterKeys` are both 0, the region is split in the middle. */
  readonly afterBytes: number
  readonly afterKeys: number
}

/**
 * Finds the region that exceeds its limit the most. As in DingoDB, the policy chooses the limit and the key.
 *
 * @param isIndivisible whether a region's data belongs to a single key
 */
export function findOversized(
  { regions }: ClusterLoad,
  limits: SchedulingLimits,
  isIndivisible: (regionId: number) => boolean = () => false,
): SplitCandidate | Decision {
  const { splitPolicy } = limits
  const isByKeys = splitPolicy === 'KEYS'
  const fullnessOf = (load: RegionLoad) => {
    const { regionMaxSize, splitKeysNumber } = limitsOf(load, limits)
    const { bytes = 0, keys = 0 } = load.size ?? {}
    return isByKeys ? keys / splitKeysNumber : bytes / regionMaxSize
  }
  const large = regions
    .filter((load) => fullnessOf(load) >= 1 && !isSqlCatalogueKey(load.region.range.start))
    .sort((left, right) => fullnessOf(right) - fullnessOf(left))
  const { found, rejections } = findFirstEligible(large, (load) =>
    isIndivisible(load.region.id) ? 'no-split-key' : loadIfHealthy(load),
  )
  if (found === undefined) return large.length === 0 ? nothingToDo : { reason: 'no-region-ready', rejections }
  const { regionMaxSize, splitKeysNumber } = limitsOf(found, limits)
  return {
    regionId: found.region.id,
    reason: isByKeys ? 'too-many-keys' : 'too-large',
    figures: {
      regionSize: found.size?.bytes ?? 0,
      regionKeys: found.size?.keys ?? 0,
      ...(isByKeys ? { splitKeysNumber } : { regionMaxSize }),
    },
    rejections,
    afterBytes: splitPolicy === 'SIZE' ? Math.ceil(regionMaxSize / 2) : 0,
    afterKeys: isByKeys ? Math.ceil(splitKeysNumber / 2) : 0,
  }
}

/** Proposes to merge a small region into its neighbour. It only undoes a scheduler's splits, never those of users. */
export function mergeSmall({ regions }: ClusterLoad, limits: SchedulingLimits): Decision {
  const regionsByKey = regions
    .filter(({ wasSplit }) => wasSplit)
    .sort((left, right) => compareBytes(left.region.range.start, right.region.range.start))
  const targetBySource = new Map<RegionLoad, RegionLoad>()
  for (const [position, source] of regionsByKey.entries()) {
    const { regionMaxSize, splitKeysNumber, mergeMaxSize, mergeMaxKeys } = limitsOf(source, limits)
    const target = [regionsByKey[position - 1], regionsByKey[position + 1]].find((next) => {
      if (next?.size === undefined || source.size === undefined || !areMergeableNeighbours(source, next)) return false
      const fitsTogether =
        source.size.bytes + next.size.bytes <= MAX_MERGED_FRACTION * regionMaxSize &&
        source.size.keys + next.size.keys <= MAX_MERGED_FRACTION * splitKeysNumber
      return fitsTogether && source.size.bytes <= mergeMaxSize && source.size.keys <= mergeMaxKeys
    })
    if (target !== undefined) targetBySource.set(source, target)
  }
  const { found, rejections } = findFirstEligible([...targetBySource.keys()], (source) => {
    const target = targetBySource.get(source) ?? source
    if (target.obstacle !== undefined) return target.obstacle
    if (!source.isHealthy || !target.isHealthy) return 'replica-not-ready'
    const { mergeRestMs } = limitsOf(source, limits)
    return Math.min(source.sinceResizeMs, target.sinceResizeMs) < mergeRestMs ? 'changed-recently' : { source, target }
  })
  if (found === undefined) return targetBySource.size === 0 ? nothingToDo : { reason: 'no-region-ready', rejections }
  const { mergeMaxSize, mergeMaxKeys } = limitsOf(found.source, limits)
  return {
    reason: 'neighbours-small',
    change: { kind: 'merge', regionId: found.source.region.id, targetRegionId: found.target.region.id },
    figures: {
      regionSize: found.source.size?.bytes ?? 0,
      regionKeys: found.source.size?.keys ?? 0,
      targetSize: found.target.size?.bytes ?? 0,
      targetKeys: found.target.size?.keys ?? 0,
      mergeMaxSize,
      mergeMaxKeys,
    },
    rejections,
  }
}

const loadIfHealthy = (load: RegionLoad): RegionLoad | Obstacle => (load.isHealthy ? load : 'replica-not-ready')

/** Two regions can be merged only if they are in the same group. */
const mergeGroupOf = ({ type, tableId, indexId, partitionId, storeEngine, rawEngine }: RegionEntry): string =>
  [type, tableId, indexId, partitionId, storeEngine, rawEngine].join()

function areMergeableNeighbours(left: RegionLoad, right: RegionLoad): boolean {
  const touches = (first: RegionLoad, second: RegionLoad) =>
    compareBytes(first.region.range.end, second.region.range.start) === 0 && second.startsAtSplit
  return (
    mergeGroupOf(left.region) === mergeGroupOf(right.region) &&
    (touches(left, right) || touches(right, left)) &&
    haveSameItems(storeIdsOf(left.region), storeIdsOf(right.region))
  )
}
