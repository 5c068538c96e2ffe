import { decodeMemcomparable, encodedLengthAt } from '../keys/memcomparable'
import { fixedWidths, type ValueKind } from './row-columns'
import { decodeUtf8, type StoredValue } from './stored-value'

/** The scratch buffer for numbers that 32-bit operations cannot build. A DataView for each row would take longer than decoding it. */
const scratch = new DataView(new ArrayBuffer(8))

/** Reads big-endian values from an encoded row in sequence. Every method throws RangeError if the bytes end too early. */
export class ByteReader {
  readonly bytes: Uint8Array
  readonly end: number
  offset: number

  constructor(bytes: Uint8Array, offset = 0, end = bytes.length) {
    this.bytes = bytes
    this.offset = offset
    this.end = end
  }

  uint8(): number {
    return this.bytes[this.#advance(1)] as number
  }

  uint16(): number {
    return (this.uint8() << 8) | this.uint8()
  }

  uint32(): number {
    return this.#int32() >>> 0
  }

  /** Reads `length` bytes as a view, without copying them. */
  take(length: number): Uint8Array {
    const start = this.#advance(length)
    return this.bytes.subarray(start, this.offset)
  }

  /** Reads a column as it is stored in a row's value. Returns undefined if the bytes do not fit the type. */
  value(kind: ValueKind): StoredValue | undefined {
    switch (kind) {
      case 'text':
      case 'bytes':
      case 'decimal':
        return fromBytes(this.take(this.uint32()), kind)
      case 'boolean':
        return this.uint8() !== 0
      default:
        return this.#number(kind, 0, 0)
    }
  }

  /** Reads a column in the order-preserving form of a row's key. Returns undefined if the bytes do not fit the type. */
  keyValue(kind: ValueKind): StoredValue | undefined {
    if (kind === 'boolean') return this.value(kind)
    if (fixedWidths[kind] === undefined) {
      const plainBytes = this.keyBytes()
      return plainBytes && fromBytes(plainBytes, kind)
    }
    // A key has the sign bit flipped, so that negative numbers sort first. A negative float has all bits flipped.
    const isNegativeFloat = (kind === 'float' || kind === 'double') && (this.bytes[this.offset] ?? 0) < 0x80
    return isNegativeFloat ? this.#number(kind, -1, -1) : this.#number(kind, 1 << 31, 0)
  }

  /** Reads a memcomparable byte string from a key. Returns undefined if it is damaged. */
  keyBytes(): Uint8Array | undefined {
    return decodeMemcomparable(this.take(encodedLengthAt(this.bytes, this.offset)))
  }

  /** Reads a number, after flipping these bits of its first and its second 32 bits. */
  #number(kind: ValueKind, firstMask: number, secondMask: number): number | bigint {
    const first = this.#int32() ^ firstMask
    if (kind === 'int') return first
    scratch.setInt32(0, first)
    if (kind === 'float') return scratch.getFloat32(0)
    scratch.setInt32(4, this.#int32() ^ secondMask)
    return kind === 'double' ? scratch.getFloat64(0) : scratch.getBigInt64(0)
  }

  #int32(): number {
    const { bytes } = this
    const at = this.#advance(4)
    return (
      ((bytes[at] as number) << 24) |
      ((bytes[at + 1] as number) << 16) |
      ((bytes[at + 2] as number) << 8) |
      (bytes[at + 3] as number)
    )
  }

  #advance(length: number): number {
    const start = this.offset
    if (start + length > this.end) throw new RangeError('The bytes end too early.')
    this.offset = start + length
    return start
  }
}

/** The sign bit of a 64-bit number. Keys flip it so that negative numbers sort first. */
export const SIGN_BIT_64 = 1n << 63n

const fromBytes = (bytes: Uint8Array, kind: ValueKind): StoredValue | undefined =>
  kind === 'decimal' ? decodeUtf8(bytes) : bytes
