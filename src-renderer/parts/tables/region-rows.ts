// The listed rows of regions. Reading can begin at any key, so a region can have several gaps of unread keys.

import { compareBytes, largerKey, noBytes } from '#base/bytes/bytes'
import { lowerBound } from '#base/collections'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { rangeContains, rangesOverlap, type KeyBounds } from '#database/model/key-range'
import type { ReadCheck } from '#tools/inspection/comparison/check-read'
import type { PairView } from '#tools/inspection/keys/pair-page'

/** A key range within one region. */
export interface RegionRange {
  readonly regionId: number
  readonly range: KeyBounds
}

/** The keys `[start, end)`. Without an end, they are all keys from `start` on. */
export interface KeySpan {
  readonly start: Uint8Array
  readonly end?: Uint8Array | undefined
}

/** The listed rows of one region. */
export interface RegionRows extends RegionRange {
  /** The rows, in key order. */
  readonly rows: readonly PairView[]
  /** The keys that are not read yet, in order. */
  readonly gaps: readonly KeySpan[]
  /** The error that prevents reading the remaining rows. */
  readonly error: SerializedSandboxError | undefined
  /** What DingoDB does not guarantee for the last page of these rows. */
  readonly check?: ReadCheck | undefined
  /** The number of rows that a filter has read here, including those that do not match. */
  readonly rowsRead?: number
  /** The number of rows that a filter has left out, because a tested value cannot be decoded. */
  readonly undecidedRows?: number
}

/** Whether all rows of a region are listed. */
export const isRead = ({ gaps }: RegionRows): boolean => gaps.length === 0

/** Returns the keys of a region. */
export const spanOf = ({ range }: RegionRange): KeySpan => ({ start: range.start ?? noBytes, end: range.end })

/** Returns a region of which nothing is read. */
export const unread = ({ regionId, range }: RegionRange): RegionRows => ({
  regionId,
  range,
  rows: [],
  gaps: [spanOf({ regionId, range })],
  error: undefined,
})

/** Returns the keys of `spans` that are not in `removed`. */
export const without = (spans: readonly KeySpan[], removed: KeySpan): KeySpan[] =>
  spans.flatMap((span) => {
    if (!rangesOverlap(span, removed)) return [span]
    const before = compareBytes(span.start, removed.start) < 0 ? [{ start: span.start, end: removed.start }] : []
    const hasRest = removed.end !== undefined && rangeContains(span, removed.end)
    return hasRest ? [...before, { start: removed.end, end: span.end }] : before
  })

/** Returns the keys of a region that a list has read, even if it had other regions then. */
export function readSpansIn(list: readonly RegionRows[], region: RegionRange): KeySpan[] {
  const own = spanOf(region)
  const overlapping = list.filter(({ range }) => rangesOverlap(range, own))
  return overlapping.flatMap((old) => {
    const { start, end } = spanOf(old)
    const endsFirst = end !== undefined && rangeContains(own, end)
    return old.gaps.reduce(without, [{ start: largerKey(start, own.start), end: endsFirst ? end : own.end }])
  })
}

/** Returns the number of rows before a key. An undefined key is after all rows. */
export const countBefore = (rows: readonly PairView[], key: Uint8Array | undefined): number =>
  key === undefined ? rows.length : lowerBound(rows, (row) => compareBytes(row.key.bytes, key) < 0)

/** Returns a region in which these keys are read. `rows` are all rows with these keys, and may reach into other regions. */
export function withRows(region: RegionRows, span: KeySpan, rows: readonly PairView[]): RegionRows {
  const own = rows.filter(({ key }) => rangeContains(span, key.bytes) && rangeContains(region.range, key.bytes))
  const before = region.rows.slice(0, countBefore(region.rows, span.start))
  const after = region.rows.slice(countBefore(region.rows, span.end))
  return { ...region, rows: before.concat(own, after), gaps: without(region.gaps, span) }
}
