import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { lowerBound, getOrInsert } from '#base/collections'
import { checkBoundary, limitsOfStores } from '#database/engine/cluster-limits'
import { isEmptyRange, type KeyRange } from '#database/model/key-range'
import type { RegionEntry } from '#database/model/region'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import { regions, stores, type MetaView } from '../meta/meta-table'

/** The first byte of every key: executor raw, executor transactional, client raw, client transactional. */
const NAMESPACES: ReadonlySet<number> = new Set(['r', 't', 'w', 'x'].map((letter) => letter.charCodeAt(0)))
const MIN_KEY_BYTES = 8

/**
 * Checks the range of a new region: format, namespace, and overlaps with other regions (CheckRegionPrefix). Regions that are
 * being deleted do not count: a store that still has one delays the creation.
 *
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function requireFreeRange(view: MetaView, range: KeyRange | undefined): KeyRange {
  const validRange = requireValidRange(view, range)
  const [overlappingRegion] = regionsInRange(view, validRange.start, validRange.end, 1)
  if (overlappingRegion === undefined) return validRange
  const start = bytesToHex(validRange.start)
  const end = bytesToHex(validRange.end)
  const message = text('tableErrors.overlappingRange', {
    start: text.key(start),
    end: text.key(end),
    region: overlappingRegion.id,
  })
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, message, { advice: text('advice.freeRange') })
}

function requireValidRange(view: MetaView, range: KeyRange | undefined): KeyRange {
  const illegalArgument = (message: Text) => dingoError(Errno.EILLEGAL_PARAMTETERS, message)
  if (range === undefined) throw illegalArgument(text('coordinatorRequests.noRange'))
  const { start, end } = range
  if (start.length < MIN_KEY_BYTES || end.length < MIN_KEY_BYTES) {
    throw illegalArgument(text('coordinatorRequests.shortRangeKeys', { min: MIN_KEY_BYTES }))
  }
  for (const key of [start, end]) checkBoundary(key, limitsOfStores(view.list(stores)))
  if (start[0] !== end[0] || !NAMESPACES.has(start[0] ?? 0)) {
    throw illegalArgument(text('coordinatorRequests.rangeNamespace'))
  }
  if (isEmptyRange(range)) throw illegalArgument(text('coordinatorRequests.emptyRange'))
  return range
}

/** A cache of the non-empty regions that are not being deleted, sorted by start key. They never overlap. */
const sortedRegionsCache = new WeakMap<readonly RegionEntry[], readonly RegionEntry[]>()

function regionsByStart(view: MetaView): readonly RegionEntry[] {
  const allRegions = view.list(regions)
  return getOrInsert(sortedRegionsCache, allRegions, () =>
    allRegions
      .filter(({ state }) => state !== 'REGION_DELETING')
      .filter(({ range }) => !isEmptyRange(range))
      .sort((left, right) => compareBytes(left.range.start, right.range.start)),
  )
}

/**
 * Returns the regions that overlap `[key, end)` in key order, except those that are being deleted.
 * @param end undefined for only the region that contains `key`, or null for no end
 * @param limit the maximum number of regions, or 0 for all
 */
export function regionsInRange(
  view: MetaView,
  key: Uint8Array,
  end: Uint8Array | null | undefined,
  limit: number,
): readonly RegionEntry[] {
  if (end && isEmptyRange({ start: key, end })) return []
  const sortedRegions = regionsByStart(view)
  // The last region that starts at or before the key may hold it.
  const firstPositionAfterKey = lowerBound(sortedRegions, (region) => compareBytes(region.range.start, key) <= 0)
  const overlappingRegions: RegionEntry[] = []
  for (let position = Math.max(0, firstPositionAfterKey - 1); position < sortedRegions.length; position += 1) {
    const region = sortedRegions[position]
    if (region === undefined || (limit > 0 && overlappingRegions.length >= limit)) break
    const start = region.range.start
    if (end === undefined ? compareBytes(start, key) > 0 : end !== null && compareBytes(start, end) >= 0) break
    const endsBeforeKey = compareBytes(region.range.end, key) <= 0
    if (!endsBeforeKey) overlappingRegions.push(region)
  }
  return overlappingRegions
}
