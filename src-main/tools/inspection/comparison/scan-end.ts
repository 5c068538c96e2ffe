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
/** The probes that count upwards from a byte in which neighbouring rows differ, and from one in which distant rows do. */
const CLOSE_PROBES = 16
const DISTANT_PROBES = 8

/**
 * Scans the gaps of one read in one region again, and stays at the first one beyond which it finds no row. Its methods throw the
 * errors of a scan.
 */
export class ScanEnd {
  readonly #client: ClusterClient
  readonly #region: KeyRange
  readonly #signal: AbortSignal | undefined
  #gap: ScanGap | undefined
  /** The key after the last row that a scan from the gap's start has reached without a break. */
  #next: Uint8Array = noBytes
  #hasOtherRows = false

  constructor(client: ClusterClient, region: KeyRange, signal: AbortSignal | undefined) {
    this.#client = client
    this.#region = region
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
      // One page can pass many gaps, but it does not show which gaps have rows.
      const isSameStore = gap.leader === this.#client.lastLeaderOf(gap.start)
      this.#next = isSameStore ? largerKey(this.#next, gap.start) : gap.start
      this.#gap = gap
      if (compareBytes(gap.end, this.#region.end) >= 0 || !(await this.reaches(gap.end))) return
    }
    this.#gap = undefined
  }

  /** Returns whether a scan from here gets to a row at or after the key. It reads the keys up to that row. */
  async reaches(key: Uint8Array): Promise<boolean> {
    const gap = this.#gap
    const hasPassed = () => compareBytes(key, this.#next) < 0
    if (gap === undefined || hasPassed()) return true
    for await (const page of this.#scanKeys({ start: this.#next, end: this.#region.end }, Infinity)) {
      const isInGap = page[0] !== undefined && rangeContains(gap, page[0].key)
      this.#hasOtherRows ||= isInGap && gap.leader !== this.#client.lastLeaderOf(gap.start)
      this.#next = keyAfter(page.at(-1)?.key ?? noBytes)
      if (hasPassed()) return true
    }
    return false
  }

  /**
   * Looks for a row that a scan from here does not get to, by starting at up to 48 later keys. It usually finds one
   * if twice as many rows follow the damaged block as it has. Together, the probes read each key at most once.
   */
  async findHiddenRow(): Promise<Uint8Array | undefined> {
    if (this.#gap === undefined) return undefined
    const { start: gapStart, end: gapEnd } = this.#gap
    const firstKeys: Uint8Array[] = []
    for await (const page of this.#scanKeys({ start: this.#region.start, end: gapStart }, PAGE_KEYS))
      for (const { key } of page) firstKeys.push(key)
    const starts = [...laterKeys(this.#gap, firstKeys), gapEnd]
      .filter((key) => compareBytes(key, this.#next) > 0 && compareBytes(key, this.#region.end) < 0)
      .sort(compareBytes)
    for (const [position, start] of starts.entries()) {
      const row = await this.#firstKey({ start, end: starts[position + 1] ?? this.#region.end })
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
 * which rows differ: neighbours show the last column of the key, and distant rows the first.
 * @param firstKeys the first keys of the region, which stand in for the rows before the gap if the read has had none
 */
export function laterKeys(
  { start, earlierKeys = [] }: Omit<ScanGap, 'end'>,
  firstKeys: readonly Uint8Array[],
): Uint8Array[] {
  const [near, far] = earlierKeys
  // After a row, the gap's start is that row's key and a zero byte.
  const lastAt = start.length - (near === undefined ? 1 : 2)
  const changedAt = (key: Uint8Array | undefined, other: Uint8Array | undefined) => {
    const at = key === undefined || other === undefined ? -1 : key.findIndex((byte, place) => byte !== other[place])
    return at < 0 ? undefined : Math.min(at, lastAt)
  }
  const keys = new Map<string, Uint8Array>()
  const countUpFrom = (firstAt: number | undefined, probes: number) => {
    const wanted = keys.size + probes
    for (let at = firstAt ?? 0; at >= USER_KEY_OFFSET && keys.size < wanted; at--) {
      for (let step = 1; step < alphabetAt(start, at).size && keys.size < wanted; step *= 2) {
        const key = countUp(start, at, step)
        keys.set(bytesToHex(key), key)
      }
    }
  }
  countUpFrom(changedAt(start, far) ?? changedAt(firstKeys[firstKeys.length >> 1], firstKeys.at(-1)), CLOSE_PROBES)
  countUpFrom(changedAt(start, near) ?? lastAt, CLOSE_PROBES)
  countUpFrom(changedAt(start, firstKeys[0]), DISTANT_PROBES)
  // In a table with columns, the first byte only says that the first column is not NULL.
  countUpFrom(Math.min(USER_KEY_OFFSET + (start[USER_KEY_OFFSET] === 1 ? 1 : 0), lastAt), DISTANT_PROBES)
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
  const from = Math.max(USER_KEY_OFFSET, at - 3)
  const isBinary = (each: number) => (each > 1 && each < 0x20) || (each > 0x80 && each < 0xff)
  const isText = !key.subarray(from, at).includes(0) && !key.subarray(from, at + 4).some(isBinary)
  // DingoDB's codec puts this byte after every eight bytes of a text.
  if (isText && byte === 0xff) return { first: byte, size: 1 }
  return ALPHABETS.find(({ first, size }) => isText && byte >= first && byte < first + size) ?? { first: 0, size: 256 }
}
