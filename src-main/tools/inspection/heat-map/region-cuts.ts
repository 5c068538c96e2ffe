// Cuts one region of a heat map into rows, from a sample of the keys that were requested.
//
// 1. Find the hot keys. Each gets a thin row of its own.
// 2. Give each key of the sample a share of the height, as `RegionCuts` describes.
// 3. Keep the previous rows if the hot keys are the same, no row is crowded, and at most half of the rows are unused.
//    Otherwise the picture would jump with each new sample.
// 4. If not, walk through the keys in order, and begin a row whenever their shares have filled one. The parts of the
//    region before and after the keys' common prefix become margins.

import { LRUCache } from 'lru-cache'
import { lowerBound } from '#base/collections'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { withoutChecksum, type HeatKeyRange } from './common/heat-map'
import type { KeySample } from './heat-history'

/**
 * The maximum number of ordinary rows per region. With more, the cells of a light load have so few requests that an
 * even load looks speckled.
 */
const MAX_ROWS_PER_REGION = 8
const MAX_HOT_KEYS = 3
/** The minimum share of its region's load for a hot key. It also needs `HOT_MEDIAN_FACTOR` times the load of a typical key. */
const HOT_SHARE = 0.2
const HOT_MEDIAN_FACTOR = 5
const MIN_HOT_COUNT = 10
/** The multiple of its fair share of the keys above which a row is crowded, and the rows are laid out again. */
const MAX_CROWDING = 1.8
const MAX_CACHED_REGIONS = 2_000

/** The start of a row within a region. */
export interface RegionCut {
  readonly start: string
  /** The key that names the row. */
  readonly shown: string
  readonly kind: 'keys' | 'hot-key' | 'margin'
}

/**
 * Divides regions into rows, and keeps the rows while they fit.
 *
 * A key's height does not depend on its load, or every load would look even. Half of a region's height is shared equally by the
 * distinct keys of the sample, so appended keys form a diagonal. The other half is shared equally by their first letters, so a
 * busy range, which has most keys of the sample, remains a band.
 */
export class RegionCuts {
  readonly #cache = new LRUCache<string, readonly RegionCut[]>({ max: MAX_CACHED_REGIONS })

  /**
   * Returns the rows of a region, which are the previous ones if they still fit.
   * @param view names the measure and the time span, each of which has its own rows
   * @param sample the keys in `range`
   * @param height the maximum number of rows, at least 1
   */
  divide(view: string, range: HeatKeyRange, sample: KeySample, height: number): readonly RegionCut[] {
    const singleRow: RegionCut = { start: range.start, shown: range.start, kind: 'keys' }
    if (sample.keys.length === 0 || height < 5) return [singleRow]
    const cacheKey = `${view} ${range.start} ${range.end}`
    const kept = this.#cache.get(cacheKey) ?? []
    const wereHot = kept.filter(({ kind }) => kind === 'hot-key').map(({ start }) => start)
    const hotKeys = findHotKeys(sample, wereHot, Math.min(MAX_HOT_KEYS, Math.floor((height - 3) / 2)))
    const count = Math.max(1, Math.min(MAX_ROWS_PER_REGION, height - 2 - 2 * hotKeys.length))
    const shares = heightSharesOf(sample.keys)
    const isKept = kept.length <= height && hotKeys.join() === wereHot.join() && fits(kept, sample.keys, shares, count)
    if (isKept) return kept
    const cuts = cutsOf(range, sample.keys, shares, count, hotKeys)
    this.#cache.set(cacheKey, cuts)
    return cuts
  }
}

/** Returns the hot keys in key order. A hot key stays hot down to half the load, so that its row does not flicker. */
function findHotKeys({ keys, weights }: KeySample, wereHot: readonly string[], maxCount: number): string[] {
  const total = weights.reduce((sum, weight) => sum + weight, 0)
  const median = keys.length <= 2 ? 0 : ([...weights].sort((left, right) => left - right)[keys.length >> 1] ?? 0)
  const threshold = Math.max(MIN_HOT_COUNT, HOT_SHARE * total, HOT_MEDIAN_FACTOR * median)
  const isHot = (key: string, at: number) => (weights[at] ?? 0) >= (wereHot.includes(key) ? threshold / 2 : threshold)
  return keys.filter(isHot).slice(0, maxCount)
}

/** Returns the common prefix of sorted hex keys, in whole bytes. */
function sharedPrefix(keys: readonly string[]): string {
  const first = keys[0] ?? ''
  const last = keys.at(-1) ?? ''
  let length = 0
  while (length < first.length && last.startsWith(first.slice(length, length + 2), length)) length += 2
  return first.slice(0, length)
}

/** Returns each key's share of the region's height. */
function heightSharesOf(keys: readonly string[]): number[] {
  const prefixLength = sharedPrefix(keys).length
  const letters = keys.map((key) => key.slice(prefixLength, prefixLength + 2))
  const sizes = new Map<string, number>()
  for (const letter of letters) sizes.set(letter, (sizes.get(letter) ?? 0) + 1)
  return letters.map((letter) => 0.5 / keys.length + 0.5 / (sizes.size * (sizes.get(letter) ?? 1)))
}

function fits(cuts: readonly RegionCut[], keys: readonly string[], shares: readonly number[], count: number): boolean {
  const rows = cuts.map(({ kind }) => ({ kind, room: 0, keys: 0 }))
  for (const [index, key] of keys.entries()) {
    const row = rows[lowerBound(cuts, ({ start }) => start <= key) - 1]
    if (row === undefined) return false
    row.room += shares[index] ?? 0
    row.keys += 1
  }
  const isCrowded = rows.some((row) => row.keys > 1 && row.room > MAX_CROWDING / count)
  const unusedRows = rows.filter((row) => row.kind === 'keys' && row.keys === 0)
  return !isCrowded && 2 * unusedRows.length <= rows.length
}

/** Lays out a region's rows: about `rowCount` of equal share, one for each hot key, and the margins. */
function cutsOf(
  range: HeatKeyRange,
  keys: readonly string[],
  shares: readonly number[],
  rowCount: number,
  hotKeys: readonly string[],
): RegionCut[] {
  const prefix = withoutChecksum(sharedPrefix(keys))
  // Keys with a common prefix are only part of a region that reaches further.
  const hasMargin = (edge: string) => prefix.length > 2 * USER_KEY_OFFSET && !edge.startsWith(prefix)
  const cuts: RegionCut[] = []
  const cut = (start: string, kind: RegionCut['kind'], labelKey = start) => {
    if (cuts.at(-1)?.start === start) cuts.pop()
    if (start < range.end) cuts.push({ start, shown: labelKey, kind })
  }
  const hasTopMargin = hasMargin(range.start) || hotKeys[0] === keys[0]
  cut(range.start, hasTopMargin ? 'margin' : 'keys')
  let position = 0
  let lastRow = hasTopMargin ? -1 : undefined
  for (const [index, key] of keys.entries()) {
    const heightShare = shares[index] ?? 0
    const row = Math.floor((position + heightShare / 2) * rowCount)
    const next = keys[index + 1]
    position += heightShare
    if (hotKeys.includes(key)) {
      cut(key, 'hot-key')
      cut(`${key}00`, next === undefined ? 'margin' : 'keys', next ?? key)
      lastRow = undefined
      continue
    }
    const isOrdered = withoutChecksum(key) !== withoutChecksum(keys[index - 1] ?? '')
    if (lastRow !== undefined && row > lastRow && isOrdered) cut(key, 'keys')
    lastRow = row
    // Begin the margin after all keys with this prefix, so that appended keys stay out of it.
    if (next === undefined && hasMargin(range.end)) cut(`${prefix}ff` > key ? `${prefix}ff` : `${key}00`, 'margin', key)
  }
  return cuts
}

/** Returns the height of each row, as integers that add up to `height`. A hot key gets a thin line. */
export function heightsOfCuts(cuts: readonly RegionCut[], height: number): number[] {
  const ordinaryRowCount = cuts.filter(({ kind }) => kind !== 'hot-key').length
  const spare = height - cuts.length
  let done = 0
  return cuts.map(({ kind }) => {
    if (kind === 'hot-key') return ordinaryRowCount === 0 ? height : 1
    done += 1
    return 1 + Math.round((spare * done) / ordinaryRowCount) - Math.round((spare * (done - 1)) / ordinaryRowCount)
  })
}
