import { compareBytes, noBytes } from '../../shared/bytes'
import type { RawWriteOperation } from '../raw-write-batch'

/** The measured memory that a row needs besides its key and value. */
const ROW_OVERHEAD_BYTES = 512

interface CachedRow {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

/**
 * Caches recently read values, because a trip to the thread pool costs far more than the read. Writing a key evicts it,
 * and a read that started before or during a write is not cached.
 */
export class RowCache {
  readonly #maxBytes: number
  /** Oldest first. */
  readonly #rows = new Map<string, CachedRow>()
  #bytes = 0
  #writesInFlight = 0
  #writes = 0

  /** @param maxBytes 0 turns the cache off */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Returns a copy of the cached value; undefined if the key is not cached. */
  find(columnFamily: string, key: Uint8Array): Uint8Array | undefined {
    if (this.#rows.size === 0) return undefined
    return this.#rows.get(nameOf(columnFamily, key))?.value.slice()
  }

  /** @returns a token for {@link endRead}; undefined if the result must not be cached */
  beginRead(): number | undefined {
    return this.#writesInFlight > 0 || this.#maxBytes === 0 ? undefined : this.#writes
  }

  /** Does nothing if a write has started since {@link beginRead}. */
  endRead(begun: number | undefined, columnFamily: string, key: Uint8Array, value: Uint8Array): void {
    if (begun !== this.#writes) return
    const bytes = rowBytes(key, value)
    // It would evict hundreds of others.
    if (bytes > this.#maxBytes / 64) return
    const name = nameOf(columnFamily, key)
    if (this.#rows.has(name)) return
    this.#rows.set(name, { key: new Uint8Array(key), value: new Uint8Array(value) })
    this.#bytes += bytes
    while (this.#bytes > this.#maxBytes) this.#forgetOldest()
  }

  /** Runs a write, after evicting the keys that it changes. */
  async during(operations: readonly RawWriteOperation[], write: () => Promise<void>): Promise<void> {
    this.#writes += 1
    this.#writesInFlight += 1
    if (this.#rows.size > 0) for (const operation of operations) this.#forgetChanged(operation)
    try {
      await write()
    } finally {
      this.#writesInFlight -= 1
    }
  }

  #forgetChanged(operation: RawWriteOperation): void {
    if (operation.kind !== 'delete-range') this.#forget(nameOf(operation.columnFamily, operation.key))
    else {
      const { start, end } = operation.range
      const prefix = nameOf(operation.columnFamily, noBytes)
      for (const [name, { key }] of this.#rows) {
        if (!name.startsWith(prefix)) continue
        const isBelow = start !== undefined && compareBytes(key, start) < 0
        const isAbove = end !== undefined && compareBytes(key, end) >= 0
        if (!isBelow && !isAbove) this.#forget(name)
      }
    }
  }

  #forgetOldest(): void {
    const oldest = this.#rows.keys().next()
    if (oldest.done !== true) this.#forget(oldest.value)
  }

  #forget(name: string): void {
    const row = this.#rows.get(name)
    if (row === undefined) return
    this.#rows.delete(name)
    this.#bytes -= rowBytes(row.key, row.value)
  }
}

function rowBytes(key: Uint8Array, value: Uint8Array): number {
  return 2 * key.length + value.length + ROW_OVERHEAD_BYTES
}

/** Names of families contain no zero characters. */
function nameOf(columnFamily: string, key: Uint8Array): string {
  return `${columnFamily}\0${Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('latin1')}`
}
