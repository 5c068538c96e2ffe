import { compareBytes, endOfPrefix, largerKey, noBytes, smallerKey } from '#base/bytes/bytes'

/** The keys in `[start, end)`, in byte order. The range is empty unless `start` is less than `end`. */
export interface KeyRange {
  readonly start: Uint8Array
  readonly end: Uint8Array
}

/** A range that may be open: without `start` it begins at the first key, without `end` it ends after the last. */
export interface KeyBounds {
  readonly start?: Uint8Array | undefined
  readonly end?: Uint8Array | undefined
}

/** Returns the range of all keys that begin with `prefix`. */
export function prefixRange(prefix: Uint8Array): KeyBounds {
  return { start: prefix.length === 0 ? undefined : prefix, end: endOfPrefix(prefix) }
}

export const isSameRange = (one: KeyRange, other: KeyRange): boolean =>
  compareBytes(one.start, other.start) === 0 && compareBytes(one.end, other.end) === 0

export function isEmptyRange({ start, end }: KeyRange): boolean {
  return compareBytes(start, end) >= 0
}

/** The range of a replica without keys, one that is joining or was merged. As in DingoDB, it ends before it starts. */
export const PLACEHOLDER_RANGE: KeyRange = { start: new Uint8Array(9).fill(0xff), end: noBytes }

/** Whether a range ends before it starts, like {@link PLACEHOLDER_RANGE}. */
export const isPlaceholderRange = ({ start, end }: KeyRange): boolean => compareBytes(start, end) > 0

export function rangeContains({ start, end }: KeyBounds, key: Uint8Array): boolean {
  if (start !== undefined && compareBytes(key, start) < 0) return false
  return end === undefined || compareBytes(key, end) < 0
}

/** Whether every key of `inner` is a key of `outer`. */
export function rangeCovers(outer: KeyBounds, inner: KeyBounds): boolean {
  if (outer.start !== undefined && (inner.start === undefined || compareBytes(inner.start, outer.start) < 0))
    return false
  return outer.end === undefined || (inner.end !== undefined && compareBytes(inner.end, outer.end) <= 0)
}

/** Whether two non-empty ranges share a key. */
export function rangesOverlap(left: KeyBounds, right: KeyBounds): boolean {
  return startsBeforeEnd(left, right) && startsBeforeEnd(right, left)
}

const startsBeforeEnd = ({ start }: KeyBounds, { end }: KeyBounds): boolean =>
  start === undefined || end === undefined || compareBytes(start, end) < 0

/** Returns the keys that both ranges have, or undefined if they share none. */
export function intersectRanges(left: KeyRange, right: KeyRange): KeyRange | undefined {
  const intersection = { start: largerKey(left.start, right.start), end: smallerKey(left.end, right.end) }
  return isEmptyRange(intersection) ? undefined : intersection
}

/** The maximum length of a key in bytes, with namespace and partition id. Stores refuse longer keys. */
export const MAX_KEY_LENGTH = 58_239
/**
 * The length in bytes up to which a store's sample keeps a key whole. A checksum of 4 bytes replaces the rest of a
 * longer key, so that such keys still differ.
 */
export const MAX_SAMPLED_KEY_LENGTH = 96

/** The maximum number of value bytes with which a store describes a log entry. It is enough for a row's first columns. */
export const MAX_LOGGED_VALUE_BYTES = 256

/** Returns the parts of `range` before and after `taken`. */
export function subtractRange(range: KeyRange, taken: KeyRange): KeyRange[] {
  return [
    { start: range.start, end: smallerKey(range.end, taken.start) },
    { start: largerKey(range.start, taken.end), end: range.end },
  ].filter((part) => !isEmptyRange(part))
}
