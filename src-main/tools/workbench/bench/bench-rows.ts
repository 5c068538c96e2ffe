import type { KeyValue } from '#base/bytes/bytes'
import { mixBits } from '#base/bytes/murmur-hash'
import { SeededRandom } from '#base/env'

/** The sizes of `db_bench`. */
export const KEY_BYTES = 16
const VALUE_BYTES = 100
export const ROW_BYTES = KEY_BYTES + VALUE_BYTES

const POOL_BYTES = 1024 * 1024
const encoder = new TextEncoder()
const digits = (number: number): Uint8Array => encoder.encode(String(number).padStart(KEY_BYTES, '0'))

/** Returns the key of a row. Keys are even numbers, so that the missing keys are between them. */
export const keyOf = (row: number): Uint8Array => digits(2 * row)
/** Returns a key that is never written. Only a filter can exclude it without a read. */
export const missingKeyOf = (row: number): Uint8Array => digits(2 * row + 1)

/** The rows that a correct engine would have. It keeps only a version for each row, from which the value follows. */
export class BenchRows {
  /** The version of each row, or 0 if the row does not exist. */
  readonly #versions: Uint32Array
  /** The random letters from which values are cut, as in `db_bench`. Engines that store text need not escape them. */
  readonly #pool = new SeededRandom(1).bytes(POOL_BYTES + VALUE_BYTES).map((byte) => 0x61 + (byte % 26))
  #lastVersion = 0

  constructor(capacity: number) {
    this.#versions = new Uint32Array(capacity)
  }

  /** Gives a row a new value, and returns the pair to write. */
  put(row: number): KeyValue {
    this.#lastVersion += 1
    this.#versions[row] = this.#lastVersion
    return this.pairOf(row)
  }

  /** Deletes a row, and returns its key. */
  delete(row: number): Uint8Array {
    this.#versions[row] = 0
    return keyOf(row)
  }

  /** Returns the current pair of an existing row. */
  pairOf(row: number): KeyValue {
    const start = (mixBits(this.#versions[row] ?? 0) >>> 0) % POOL_BYTES
    return { key: keyOf(row), value: this.#pool.slice(start, start + VALUE_BYTES) }
  }

  /** Returns the numbers of the existing rows, in ascending order. */
  existing(): readonly number[] {
    return [...this.#versions.keys()].filter((row) => this.#versions[row] !== 0)
  }
}
