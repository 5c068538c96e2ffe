import { compareBytes } from '#base/bytes/bytes'
import { fnvHash } from '#base/bytes/bytes-map'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { defaultColumnFamily } from '#database/raw-engines/column-family'
import type { RawReader } from '#database/raw-engines/raw-engine'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { isTransactional, transactionFamilies } from '../transactions/transaction-records'
import { encodeKey, encodeRange, TIMESTAMP_BYTES } from './version-codec'

/** The size of the filter (4 MiB). The false positive rate is 1 in 1,600 with a million keys, and 1 in 20 with five million. */
const FILTER_BITS = 2 ** 25
const HASHES_PER_KEY = 3

const RAW_FAMILIES = [defaultColumnFamily]
/** `data` is left out, because each of its values has a lock or a commit record. */
const TRACKED_FAMILIES = [defaultColumnFamily, transactionFamilies.write, transactionFamilies.lock]

/**
 * A Bloom filter of the keys that have a version, a lock or a commit record. It proves that a key is new, which
 * otherwise takes an iterator for each key. The filter must see every write from its creation on, including writes in
 * flight at that time.
 */
export class KeyFilter {
  readonly #bits = new Uint8Array(FILTER_BITS / 8)
  /** The ranges whose stored keys are all in the filter. */
  readonly #scannedRanges: KeyRange[] = []
  #isScanning = false
  #isDiscarded = false

  /** Adds the keys that a batch puts. */
  add(operations: readonly RawWriteOperation[]): void {
    for (const operation of operations) {
      if (operation.kind === 'put' && TRACKED_FAMILIES.includes(operation.columnFamily)) this.#addVersion(operation.key)
    }
  }

  /** Returns a predicate that is true only for keys with nothing stored, or undefined until the range has been scanned. */
  newKeyPredicate({ start, end }: KeyRange): ((key: Uint8Array) => boolean) | undefined {
    const scannedRange = this.#scannedRanges.find(
      (range) => compareBytes(range.start, start) <= 0 && compareBytes(range.end, end) >= 0,
    )
    return scannedRange && ((key) => rangeContains(scannedRange, key) && !this.#mayContain(encodeKey(key)))
  }

  /** Adds the stored keys of a range. Does nothing during another scan, and never rejects. */
  async scan(reader: RawReader, range: KeyRange): Promise<void> {
    if (this.#isScanning) return
    this.#isScanning = true
    try {
      for (const columnFamily of isTransactional(range) ? TRACKED_FAMILIES : RAW_FAMILIES) {
        for await (const { key } of reader.iterate({ columnFamily, range: encodeRange(range), keysOnly: true })) {
          if (this.#isDiscarded) return
          this.#addVersion(key)
        }
      }
      this.#scannedRanges.push(range)
    } catch {
      // The keys of the range are still looked up in the raw engine, which reports its errors itself.
    } finally {
      this.#isScanning = false
    }
  }

  /** Marks the filter as no longer used, which ends a running scan. */
  discard(): void {
    this.#isDiscarded = true
  }

  #addVersion(storedKey: Uint8Array): void {
    let hash = fnvHash(storedKey, storedKey.length - TIMESTAMP_BYTES)
    for (let hashIndex = 0; hashIndex < HASHES_PER_KEY; hashIndex += 1) {
      hash = rehash(hash)
      const byteIndex = (hash & (FILTER_BITS - 1)) >>> 3
      this.#bits[byteIndex] = (this.#bits[byteIndex] as number) | (1 << (hash & 7))
    }
  }

  #mayContain(encodedKey: Uint8Array): boolean {
    let hash = fnvHash(encodedKey)
    for (let hashIndex = 0; hashIndex < HASHES_PER_KEY; hashIndex += 1) {
      hash = rehash(hash)
      if (((this.#bits[(hash & (FILTER_BITS - 1)) >>> 3] as number) & (1 << (hash & 7))) === 0) return false
    }
    return true
  }
}

/** Derives another hash, whose low bits depend on all bits. */
function rehash(hash: number): number {
  const product = Math.imul(hash ^ (hash >>> 16), 0x9e3779b1)
  return product ^ (product >>> 15)
}
