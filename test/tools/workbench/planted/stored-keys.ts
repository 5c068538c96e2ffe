import { concatBytes, copyBytes, endOfPrefix, type KeyValue } from '#base/bytes/bytes'
import type { KeyBounds } from '#database/model/key-range'
import type { PlantedDefect } from './defects'

/** All column families are in one sorted map: their names, which contain no zero byte, are prefixes of the keys. */
export class StoredKeys {
  readonly #prefixes = new Map<string, Uint8Array>()
  readonly #has: (defect: PlantedDefect) => boolean

  constructor(has: (defect: PlantedDefect) => boolean) {
    this.#has = has
  }

  setPrefix(columnFamily: string, prefix: Uint8Array): void {
    this.#prefixes.set(columnFamily, prefix)
  }

  stored(columnFamily: string, key: Uint8Array): Uint8Array {
    return concatBytes(this.#prefix(columnFamily), this.#ordered(key))
  }

  /** As the caller knows it. */
  original(columnFamily: string, key: Uint8Array): Uint8Array {
    return this.#ordered(copyBytes(key.subarray(this.#prefix(columnFamily).length)))
  }

  range(columnFamily: string, { start, end }: KeyBounds): KeyBounds {
    const prefix = this.#prefix(columnFamily)
    return {
      start: start === undefined ? prefix : this.stored(columnFamily, start),
      end: end === undefined ? endOfPrefix(prefix) : this.stored(columnFamily, end),
    }
  }

  /** As a file would return them. */
  encoded(changes: readonly KeyValue[]): readonly KeyValue[] {
    if (this.#has('the length of a value has 24 bits')) {
      return changes.map(({ key, value }) =>
        value.length < 2 ** 24 ? { key, value } : { key, value: value.subarray(2 ** 24) },
      )
    }
    if (!this.#has('the length of a key has 16 bits')) return changes
    return changes.map(({ key, value }) => ({ key: key.subarray(0, key.length % 65_536), value }))
  }

  #prefix(columnFamily: string): Uint8Array {
    let prefix = this.#prefixes.get(columnFamily)
    if (prefix === undefined) {
      const separator = this.#has('column families and keys collide') ? '' : '\0'
      this.#prefixes.set(columnFamily, (prefix = new TextEncoder().encode(columnFamily + separator)))
    }
    return prefix
  }

  /** Moves the negative bytes before the others. */
  #ordered(key: Uint8Array): Uint8Array {
    return this.#has('keys are ordered by signed bytes') ? key.map((byte) => byte ^ 0x80) : key
  }
}
