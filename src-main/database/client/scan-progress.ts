import { MAX_REGIONS, tooManyEntries } from '#base/budget'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { KeyRange } from '../model/key-range'
import { dingoError } from '../rpc/errors/dingo-error'
import type { RegionRoute } from './regions/region-route'

const MAX_STALLED_PAGES = 1_000
/** A correct store returns far fewer empty pages in a row, because it examines many old versions for each page. */
const MAX_EMPTY_PAGES = 10_000
/** The longest key that a scan accepts. It is above the limit of any store. */
const MAX_KEY_BYTES = 64 * 1024

/** One response of a store to a scan. */
export interface ScannedPage {
  /** The announced address of the store. */
  readonly address: string
  readonly route: Pick<RegionRoute, 'id'>
  readonly range: KeyRange
  readonly items: ReadonlyArray<{ readonly key: Uint8Array }>
  readonly hasMore: boolean
  /** The last key that the store has examined. Default: that of the last item. */
  readonly lastKey?: Uint8Array | undefined
}

/**
 * Checks the pages of one scan, so that it neither repeats rows nor runs forever without any. Many empty pages are fine
 * while their last key advances, because the store may be skipping old versions.
 */
export class ScanProgress {
  /** The number of consecutive pages without progress. */
  #stalledPages = 0
  /** The number of empty pages since the last row. */
  #emptyPages = 0
  #emptyRegions = 0
  #lastRange: KeyRange | undefined

  /** Adds the range of the last page to the ranges that must have regions: a scan must not end because its region is gone. */
  requiredRanges(otherRanges: readonly KeyRange[] = []): readonly KeyRange[] {
    return this.#lastRange === undefined ? otherRanges : [this.#lastRange, ...otherRanges]
  }

  /**
   * Validates a page, and returns the first key of the next request. Call it before using the page's items.
   * @throws SandboxError DINGODB_ERROR if keys repeat, are out of order or leave the range, or if the store makes no
   * progress; CLIENT_TOO_LARGE after too many empty regions
   */
  advance(page: ScannedPage): Uint8Array {
    const { range, items, hasMore, lastKey = items.at(-1)?.key } = page
    checkKeys(page)
    this.#lastRange = range
    if (items.length > 0) this.#stalledPages = this.#emptyPages = this.#emptyRegions = 0
    if (!hasMore) {
      this.#stalledPages = 0
      if (++this.#emptyRegions > MAX_REGIONS) throw tooManyEntries('regions', MAX_REGIONS)
      return range.end
    }
    if (lastKey !== undefined && compareBytes(lastKey, items.at(-1)?.key ?? range.start) < 0) {
      throw defectiveStoreError(page, 'keysOutOfOrder')
    }
    if (items.length === 0) {
      // A last key that only extends the start key is no progress: `keyAfter` would append one byte per page forever.
      this.#stalledPages = lastKey === undefined || hasPrefix(lastKey, range.start) ? this.#stalledPages + 1 : 0
      if (this.#stalledPages > MAX_STALLED_PAGES || ++this.#emptyPages > MAX_EMPTY_PAGES) {
        throw defectiveStoreError(page, 'keysNotReturned')
      }
    }
    return lastKey === undefined ? range.start : keyAfter(lastKey)
  }
}

function checkKeys(page: ScannedPage): void {
  const { start, end } = page.range
  let before: Uint8Array | undefined
  for (const { key } of page.items) {
    const isAscending = before === undefined ? compareBytes(key, start) >= 0 : compareBytes(key, before) > 0
    if (!isAscending) throw defectiveStoreError(page, 'keysOutOfOrder', key)
    if (key.length > MAX_KEY_BYTES) throw defectiveStoreError(page, 'keysNotAsked')
    before = key
  }
  // The next region would return keys beyond the end a second time.
  if (before !== undefined && compareBytes(before, end) >= 0) throw defectiveStoreError(page, 'keysNotAsked', before)
}

const hasPrefix = (key: Uint8Array, prefix: Uint8Array): boolean =>
  compareBytes(key.subarray(0, prefix.length), prefix) === 0

const defectiveStoreError = (
  { address, route, range }: ScannedPage,
  problem: 'keysOutOfOrder' | 'keysNotAsked' | 'keysNotReturned',
  misplacedKey?: Uint8Array,
) =>
  dingoError(
    Errno.EINTERNAL,
    [
      text(`requestErrors.${problem}`, { key: text.key(range.start) }),
      text('requestErrors.defectiveStore', { address, region: route.id }),
    ],
    {
      details: {
        address,
        regionId: route.id,
        ...(misplacedKey && { misplacedKey: bytesToHex(misplacedKey.subarray(0, MAX_KEY_BYTES)) }),
      },
    },
  )
