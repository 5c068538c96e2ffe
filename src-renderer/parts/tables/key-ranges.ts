import { compareBytes } from '#base/bytes/bytes'
import { rangesOverlap, type KeyBounds } from '#database/model/key-range'
import type { KeySegment } from '#tools/inspection/keys/key-line'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { RegionRange } from './region-rows'

/** Returns a key as the user of its table writes it, or the whole key if it belongs to no table. */
export const keyName = ({ parts, text }: KeyView): string => parts.find(({ kind }) => kind === 'user')?.text || text

/** Whether only transactions write the key, as its namespace byte shows. */
export const isTransactionalKeyView = ({ parts }: KeyView): boolean =>
  parts[0]?.kind === 'namespace' && (parts[0].text === 't' || parts[0].text === 'x')

/** Whether DingoDB's SQL layer writes the key. */
export const isSqlKey = ({ parts }: KeyView): boolean => parts[0]?.kind === 'namespace' && parts[0].text === 't'

/** Returns the id of the table or index that owns a region, if any. An index has regions of its own. */
export const tableIdOf = ({ startKey, tableId }: KeySegment): number | undefined => startKey.tableId ?? tableId

/** Returns the key range of a region, in which an empty key becomes an open bound. */
export function boundsOf({ startKey, endKey }: KeySegment): KeyBounds {
  return {
    start: startKey.bytes.length === 0 ? undefined : startKey.bytes,
    end: endKey.bytes.length === 0 ? undefined : endKey.bytes,
  }
}

/** Splits key ranges at the boundaries of regions. The ranges may be in any order, but must not overlap. */
export function rangesInRegions(segments: readonly KeySegment[], ranges: readonly KeyBounds[]): RegionRange[] {
  const sortedRanges = [...ranges].sort(compareStart)
  return segments.flatMap((segment) => {
    const regionRange = boundsOf(segment)
    return sortedRanges
      .filter((range) => rangesOverlap(range, regionRange))
      .map((range) => ({ regionId: segment.regionId, range: intersect(regionRange, range) }))
  })
}

/** Returns the keys that are in both lists of ranges. */
export const commonRanges = (ranges: readonly KeyBounds[], others: readonly KeyBounds[]): KeyBounds[] =>
  ranges.flatMap((range) =>
    others.filter((other) => rangesOverlap(range, other)).map((other) => intersect(range, other)),
  )

/** Returns the lowest start of the ranges, or undefined if one has an open start. */
export const lowestStart = (ranges: readonly KeyBounds[]): Uint8Array | undefined =>
  [...ranges].sort(compareStart)[0]?.start

const compareStart = ({ start: one }: KeyBounds, { start: other }: KeyBounds) =>
  one === undefined ? -1 : other === undefined ? 1 : compareBytes(one, other)

function intersect(one: KeyBounds, other: KeyBounds): KeyBounds {
  const start = compareStart(one, other) < 0 ? other.start : one.start
  const endsFirst = other.end === undefined || (one.end !== undefined && compareBytes(one.end, other.end) < 0)
  return { start, end: endsFirst ? one.end : other.end }
}
