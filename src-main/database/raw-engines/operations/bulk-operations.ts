import { mixBits } from '#base/bytes/murmur-hash'
import type { RawWriteOperation } from '../raw-write-batch'

// The bulk operations `put-many` and `delete-many` describe thousands of writes in one line of text. Saved files must
// mean the same in all versions, so never change the generated values.

/** The keys for the numbers in `[from, to)`, `step` apart. Each key is the number's decimal text, such as `'4711'`. */
interface NumberedKeys {
  readonly columnFamily: string
  readonly from: number
  readonly to: number
  readonly step: number
  /** The number of keys that are written together. */
  readonly batch: number
  /** Whether each batch must survive a power loss. Default: false. */
  readonly sync?: boolean
}

/** An operation that puts many numbered keys with generated values. */
export interface PutMany extends NumberedKeys {
  readonly kind: 'put-many'
  /** The minimum length of each value. `maxBytes` is the maximum. */
  readonly minBytes: number
  readonly maxBytes: number
  readonly seed: number
}

/** An operation that deletes many numbered keys. */
export interface DeleteMany extends NumberedKeys {
  readonly kind: 'delete-many'
}

export const keyOfNumber = (number: number): Uint8Array => new TextEncoder().encode(String(number))

/** Returns the number that a key spells, or undefined if it is not a number. */
export function numberOfKey(key: Uint8Array): number | undefined {
  const keyText = new TextDecoder('latin1').decode(key)
  return /^\d{1,9}$/.test(keyText) ? Number(keyText) : undefined
}

/** Returns the number of keys of a bulk operation. */
export const countKeys = ({ from, to, step }: Pick<NumberedKeys, 'from' | 'to' | 'step'>): number =>
  Math.ceil(Math.max(0, to - from) / step)

/** Yields the changes of each batch of a bulk operation. The values share memory, so do not change them. */
export function* batchesOf(operation: PutMany | DeleteMany): Generator<readonly RawWriteOperation[], void> {
  const { columnFamily, from, to, step, batch } = operation
  let changes: RawWriteOperation[] = []
  for (let number = from; number < to; number += step) {
    const key = keyOfNumber(number)
    changes.push(
      operation.kind === 'delete-many'
        ? { kind: 'delete', columnFamily, key }
        : { kind: 'put', columnFamily, key, value: generateValue(number, operation) },
    )
    if (changes.length < batch && number + step < to) continue
    yield changes
    changes = []
  }
}

/** The length of the pattern. It is a prime, so that the parts of a long value differ wherever an engine divides it. */
const PATTERN_BYTES = 1_000_003
let pattern: Uint8Array | undefined

/** Returns the pattern from which values are taken: letters and digits in a pseudo-random order. */
function valuePattern(): Uint8Array {
  if (pattern !== undefined) return pattern
  const alphabet = new TextEncoder().encode('abcdefghijklmnopqrstuvwxyz012345')
  pattern = new Uint8Array(PATTERN_BYTES)
  let state = 1
  for (let index = 0; index < PATTERN_BYTES; index += 1) {
    // Marsaglia's xorshift (2003).
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    pattern[index] = alphabet[state >>> 27] as number
  }
  return pattern
}

function generateValue(number: number, { minBytes, maxBytes, seed }: PutMany): Uint8Array {
  const hash = mixBits(number + mixBits(seed))
  return pseudoRandomText(minBytes + (hash % (maxBytes - minBytes + 1)), mixBits(hash) % PATTERN_BYTES)
}

/**
 * Returns pseudo-random text that does not repeat itself soon. It shares memory, so do not change it.
 * @param start an offset below a million; different offsets give different texts
 */
export function pseudoRandomText(length: number, start = 0): Uint8Array {
  const bytes = valuePattern()
  if (start + length <= PATTERN_BYTES) return bytes.subarray(start, start + length)
  const value = new Uint8Array(length)
  for (let offset = 0, patternOffset = start; offset < length; patternOffset = 0) {
    const part = bytes.subarray(patternOffset, patternOffset + length - offset)
    value.set(part, offset)
    offset += part.length
  }
  return value
}
