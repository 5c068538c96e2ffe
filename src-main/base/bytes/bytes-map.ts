import { areSameBytes } from './bytes'
import { bytesToHex } from './hex'

/** Returns the 32-bit FNV-1a hash of the first `length` bytes. */
export function fnvHash(bytes: Uint8Array, length = bytes.length): number {
  let hash = 0x811c9dc5 | 0
  for (let at = 0; at < length; at += 1) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193)
  return hash
}

interface Entry<Value> {
  /** The hash of the key, or its hex if another key had that hash. */
  readonly slot: number | string
  readonly key: Uint8Array
  value: Value
}

/** V8 keeps integers of up to 31 bits without allocating them. */
const slotOf = (key: Uint8Array): number => fnvHash(key) >> 1

/**
 * A map whose keys are compared by their bytes, and must not change. It keeps the order of insertion. Hashing a key
 * takes a fraction of the time of converting it to a string, which counts in batches of thousands of keys.
 */
export class BytesMap<Value> {
  readonly #entries = new Map<Entry<Value>['slot'], Entry<Value>>()
  #hasCollisions = false

  get size(): number {
    return this.#entries.size
  }

  get(key: Uint8Array): Value | undefined {
    return this.#find(key)?.value
  }

  has(key: Uint8Array): boolean {
    return this.#find(key) !== undefined
  }

  set(key: Uint8Array, value: Value): void {
    this.#findOrAdd(key, value).value = value
  }

  /** Adds a key unless the map has it, and returns the value that the key then has. */
  setIfAbsent(key: Uint8Array, value: Value): Value {
    return this.#findOrAdd(key, value).value
  }

  delete(key: Uint8Array): void {
    const entry = this.#find(key)
    if (entry !== undefined) this.#entries.delete(entry.slot)
  }

  /** Returns a list of the values. */
  values(): Value[] {
    const values: Value[] = []
    for (const { value } of this.#entries.values()) values.push(value)
    return values
  }

  #find(key: Uint8Array, hash = slotOf(key)): Entry<Value> | undefined {
    const entry = this.#entries.get(hash)
    if (entry !== undefined && (entry.key === key || areSameBytes(entry.key, key))) return entry
    return this.#hasCollisions ? this.#entries.get(bytesToHex(key)) : undefined
  }

  #findOrAdd(key: Uint8Array, value: Value): Entry<Value> {
    const hash = slotOf(key)
    const found = this.#find(key, hash)
    if (found !== undefined) return found
    const entry = { slot: this.#entries.has(hash) ? bytesToHex(key) : hash, key, value }
    this.#hasCollisions ||= entry.slot !== hash
    this.#entries.set(entry.slot, entry)
    return entry
  }
}
