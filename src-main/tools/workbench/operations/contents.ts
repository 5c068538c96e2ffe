// Chooses the bytes of a list's keys and values. An engine may compress them, hash them, share equal ones, or keep only
// their beginnings, and each of these goes wrong with other contents. Each list uses a random subset of the kinds.

import { concatBytes } from '#base/bytes/bytes'
import type { Random } from '#base/env'
import { pseudoRandomText } from '#database/raw-engines/operations/bulk-operations'
import { drawSize, drawSwarm, drawWeighted } from './swarm'

const bytesOf = (characters: string) => [...characters].map((character) => character.charCodeAt(0))

/** The sets of bytes from which short keys are made. */
const alphabets = [
  // Both ends of the byte order, and the limits of signed bytes.
  bytesOf('\0\x01ab\x7f\x80\xff'),
  // Nearly equal as text: in their case, as decimal numbers, as separators, or as invalid UTF-8.
  bytesOf('aA1,\0\x01\x0b\x80\xff'),
  bytesOf('ab /.:_\n\\'),
]
/** The bytes that a value can repeat. 0xff and 0x00 are not text, and may be mistaken for a terminator. */
const repeatedBytes = bytesOf('abcdefghijklmnopqrstuvwxyz\xff\0')
const valueWeights = { repeated: 3, random: 3, text: 1, equal: 2, 'nearly-equal': 1, 'shared-prefix': 1 }
/** The number of recent values that a later one may repeat. */
const REMEMBERED_VALUES = 8
const MAX_PREFIX_BYTES = 256
/** The length up to which a repeated value may be longer than the one that was asked for. */
const CHEAP_BYTES = 4_096

/** The contents of one list. */
export interface Contents {
  /** The bytes from which short keys are made. */
  readonly alphabet: readonly number[]
  /** Puts the prefix that the list's keys share before a key, if there is one and the key has room. */
  withPrefix(key: Uint8Array): Uint8Array
  /** Returns a key or value that differs from a long one in a single byte, or in its length. */
  nearlyEqualTo(bytes: Uint8Array): Uint8Array
  /** Draws a value of this length, or one like an earlier value with at most `maxLength` bytes. Do not change it. */
  drawValue(length: number, maxLength: number): Uint8Array
}

/** Draws the kinds of contents of one list. */
export function drawContents(random: Random, maxKeyBytes: number): Contents {
  const kinds = drawSwarm(random, valueWeights)
  const alphabet = random.chance(0.5) ? (alphabets[0] as number[]) : random.pick(alphabets)
  const prefixBytes = random.chance(0.25)
    ? drawSize(random, 1, Math.min(MAX_PREFIX_BYTES, Math.max(1, maxKeyBytes >> 2)))
    : 0
  const prefix = new Uint8Array(prefixBytes).fill(random.pick(alphabet))
  const recent: Uint8Array[] = []
  let longest = 0
  let count = 0

  const nearlyEqualTo = (bytes: Uint8Array) => {
    if (random.chance(0.3)) return bytes.subarray(0, -1)
    const at = random.pick([0, bytes.length >> 1, bytes.length - 1, bytes.length - 1])
    return bytes.with(at, (bytes[at] as number) ^ random.pick([0x01, 0x20, 0x80]))
  }
  const draw = (length: number, maxLength: number): Uint8Array => {
    const kind = drawWeighted(random, kinds)
    const limit = Math.min(maxLength, Math.max(length, CHEAP_BYTES))
    // A new greatest length may be the one that crosses a threshold.
    const models = length > longest ? [] : recent.filter((value) => value.length > 1 && value.length <= limit)
    if (kind === 'equal' && models.length > 0) return random.pick(models)
    if (kind === 'nearly-equal' && models.length > 0) return nearlyEqualTo(random.pick(models))
    if (kind === 'text') return pseudoRandomText(length, random.integer(0, 999_999))
    if (kind === 'shared-prefix') return pseudoRandomText(length).with(-1, count)
    if (kind === 'random' || (kind !== 'repeated' && random.chance(0.5))) return random.bytes(length)
    return new Uint8Array(length).fill(repeatedBytes[count % repeatedBytes.length] as number)
  }
  return {
    alphabet,
    withPrefix: (key) => (prefixBytes === 0 || prefixBytes + key.length > maxKeyBytes ? key : concatBytes(prefix, key)),
    nearlyEqualTo,
    drawValue(length, maxLength) {
      count += 1
      const value = length === 0 ? new Uint8Array(0) : draw(length, maxLength)
      longest = Math.max(longest, length)
      recent[count % REMEMBERED_VALUES] = value
      return value
    },
  }
}
