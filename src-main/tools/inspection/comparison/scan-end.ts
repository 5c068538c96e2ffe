// A scan of DingoDB that meets a damaged block of an SST file ends there without an error, and one that begins in the block finds
// nothing. One that begins after the block works. So a scan that continues to a later row has met no such block, and a row that only
// a later start finds is the proof of one. Both use the newest rows, and neither depends on the rows staying as they are.

import { compareBytes, keyAfter, largerKey, noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ScanGap } from '#database/client/cluster-snapshot'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { scanAllNamespaces } from '../keys/scan-pairs'

/** Most scans for a later row need only the first. */
const PAGE_KEYS = 100
const MAX_PROBES = 32

/**
 * Scans the gaps of one read in one region again, and stays at the first one beyond which it finds no row. Its methods throw the
 * errors of a scan.
 */
export class ScanEnd {
  readonly #client: ClusterClient
  readonly #regionEnd: Uint8Array
  readonly #signal: AbortSignal | undefined
  #gap: ScanGap | undefined
  /** The key after the last row that a scan from the gap's start has reached without a break. */
  #next: Uint8Array = noBytes
  #hasOtherRows = false

  constructor(client: ClusterClient, region: KeyRange, signal: AbortSignal | undefined) {
    this.#client = client
    this.#regionEnd = region.end
    this.#signal = signal
  }

  /** The start of the gap that no row has followed, or undefined if the scan has passed them all. */
  get key(): Uint8Array | undefined {
    return this.#gap?.start
  }

  /** Whether another store than that of the read has returned rows within a gap. They are new, or the first store lacks them. */
  get hasOtherRows(): boolean {
    return this.#hasOtherRows
  }

  /** Scans from each gap to the next row. @param gaps in key order, and within the region */
  async pass(gaps: readonly ScanGap[]): Promise<void> {
    for (const gap of gaps) {
      // One page can pass many gaps, but it tells nothing about the rows in them.
      const isSameStore = gap.leader === this.#client.lastLeaderOf(gap.start)
      this.#next = isSameStore ? largerKey(this.#next, gap.start) : gap.start
      this.#gap = gap
      if (compareBytes(gap.end, this.#regionEnd) >= 0 || !(await this.reaches(gap.end))) return
    }
    this.#gap = undefined
  }

  /** Returns whether a scan from here gets to a row at or after the key. It reads the keys up to that row. */
  async reaches(key: Uint8Array): Promise<boolean> {
    const gap = this.#gap
    const hasPassed = () => compareBytes(key, this.#next) < 0
    if (gap === undefined || hasPassed()) return true
    for await (const page of this.#scanKeys({ start: this.#next, end: this.#regionEnd }, Infinity)) {
      const isInGap = page[0] !== undefined && rangeContains(gap, page[0].key)
      this.#hasOtherRows ||= isInGap && gap.leader !== this.#client.lastLeaderOf(gap.start)
      this.#next = keyAfter(page.at(-1)?.key ?? noBytes)
      if (hasPassed()) return true
    }
    return false
  }

  /**
   * Looks for a row that a scan from here does not get to, by starting at up to 32 later keys. It usually finds one
   * if twice as many rows follow the damaged block as it has. Together, the probes read each key at most once.
   */
  async findHiddenRow(): Promise<Uint8Array | undefined> {
    if (this.#gap === undefined) return undefined
    const starts = [...laterKeys(this.#gap), this.#gap.end]
      .filter((key) => compareBytes(key, this.#next) > 0 && compareBytes(key, this.#regionEnd) < 0)
      .sort(compareBytes)
    for (const [position, start] of starts.entries()) {
      const row = await this.#firstKey({ start, end: starts[position + 1] ?? this.#regionEnd })
      if (row === undefined || (await this.reaches(row))) continue
      // It may have been deleted meanwhile. Hot rows come and go, so the scan must miss it twice.
      const exists = async () => (await this.#firstKey({ start: row, end: keyAfter(row) })) !== undefined
      if ((await exists()) && !(await this.reaches(row)) && (await exists())) return row
    }
    return undefined
  }

  async #firstKey(range: KeyRange): Promise<Uint8Array | undefined> {
    for await (const [pair] of this.#scanKeys(range, 1)) return pair?.key
    return undefined
  }

  #scanKeys(range: KeyRange, limit: number): ReturnType<typeof scanAllNamespaces> {
    return scanAllNamespaces(this.#client, range, { keysOnly: true, limit, pageSize: PAGE_KEYS, signal: this.#signal })
  }
}

/**
 * Returns keys after the start of a gap, each about twice as far from it as the one before. They count upwards from the bytes in
 * which the last row differs from earlier ones: a near row shows the last column of the key, and a far one often the first.
 */
export function laterKeys({ start, earlierKeys = [] }: Omit<ScanGap, 'end'>): Uint8Array[] {
  // After a row, the gap's start is that row's key and a zero byte.
  const lastAt = start.length - (earlierKeys.length === 0 ? 1 : 2)
  const changedAts = earlierKeys.map((earlier) =>
    Math.min(
      lastAt,
      start.findIndex((byte, at) => byte !== earlier[at]),
    ),
  )
  const keys = new Map<string, Uint8Array>()
  for (const changedAt of changedAts.length === 0 ? [lastAt] : changedAts.toReversed()) {
    const wanted = Math.min(MAX_PROBES, keys.size + MAX_PROBES / Math.max(1, changedAts.length))
    for (let at = changedAt; at >= USER_KEY_OFFSET && keys.size < wanted; at--) {
      for (let step = 1; step < alphabetAt(start, at).size && keys.size < wanted; step *= 2) {
        const key = countUp(start, at, step)
        keys.set(bytesToHex(key), key)
      }
    }
  }
  return [...keys.values()]
}

/** Adds to a byte of a key, and carries to the bytes before it, as in a number. */
function countUp(key: Uint8Array, at: number, step: number): Uint8Array {
  const sum = key.slice()
  for (let place = at, carry = step; carry > 0 && place >= 0; place--) {
    const { first, size } = alphabetAt(key, place)
    const digit = (key[place] ?? 0) - first + carry
    sum[place] = first + (digit % size)
    carry = Math.floor(digit / size)
  }
  return sum
}

const ALPHABETS = [
  { first: '0'.charCodeAt(0), size: 10 },
  { first: 'A'.charCodeAt(0), size: 26 },
  { first: 'a'.charCodeAt(0), size: 26 },
]

/** Guesses the values that other keys have at a byte. Integers have zeros before their low bytes, and texts have none. */
function alphabetAt(key: Uint8Array, at: number): { readonly first: number; readonly size: number } {
  const byte = key[at] ?? 0
  const isText = !key.subarray(Math.max(USER_KEY_OFFSET, at - 3), at).includes(0)
  // DingoDB's codec puts this byte after every eight bytes of a text.
  if (isText && byte === 0xff) return { first: byte, size: 1 }
  return ALPHABETS.find(({ first, size }) => isText && byte >= first && byte < first + size) ?? { first: 0, size: 256 }
}
