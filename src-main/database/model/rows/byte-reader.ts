import { decodeMemcomparable, encodedLengthAt } from '../keys/memcomparable'
import { fixedWidths, type ValueKind } from './row-columns'
import { decodeUtf8, type StoredValue } from './stored-value'

/** The scratch buffer for decoding floats from their order-preserving form. */
const scratch = new DataView(new ArrayBuffer(8))

/** Reads big-endian values from an encoded row in sequence. Every method throws RangeError if the bytes end too early. */
export class ByteReader {
  readonly bytes: Uint8Array
  readonly end: number
  offset: number
  readonly #view: DataView

  constructor(bytes: Uint8Array, offset = 0, end = bytes.length) {
    this.bytes = bytes
    this.offset = offset
    this.end = end
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, end)
  }

  uint8(): number {
    return this.#view.getUint8(this.#advance(1))
  }

  uint16(): number {
    return this.#view.getUint16(this.#advance(2))
  }

  uint32(): number {
    return this.#view.getUint32(this.#advance(4))
  }

  /** Reads `length` bytes as a view, without copying them. */
  take(length: number): Uint8Array {
    const start = this.#advance(length)
    return this.bytes.subarray(start, this.offset)
  }

  /** Reads a column as it is stored in a row's value. Returns undefined if the bytes do not fit the type. */
  value(kind: ValueKind): StoredValue | undefined {
    const width = fixedWidths[kind]
    if (width === undefined) return fromBytes(this.take(this.uint32()), kind)
    const offset = this.#advance(width)
    switch (kind) {
      case 'boolean':
        return this.#view.getUint8(offset) !== 0
      case 'int':
        return this.#view.getInt32(offset)
      case 'float':
        return this.#view.getFloat32(offset)
      case 'double':
        return this.#view.getFloat64(offset)
      default:
        return this.#view.getBigInt64(offset)
    }
  }

  /** Reads a column in the order-preserving form of a row's key. Returns undefined if the bytes do not fit the type. */
  keyValue(kind: ValueKind): StoredValue | undefined {
    const width = fixedWidths[kind]
    if (width === undefined) {
      const plainBytes = this.keyBytes()
      return plainBytes && fromBytes(plainBytes, kind)
    }
    const offset = this.#advance(width)
    switch (kind) {
      case 'boolean':
        return this.#view.getUint8(offset) !== 0
      case 'int':
        return this.#view.getInt32(offset) ^ -0x80000000
      case 'float': {
        const bits = this.#view.getUint32(offset)
        scratch.setUint32(0, bits >= 0x80000000 ? bits ^ 0x80000000 : ~bits)
        return scratch.getFloat32(0)
      }
      case 'double': {
        const bits = this.#view.getBigUint64(offset)
        scratch.setBigUint64(0, bits >= SIGN_BIT_64 ? bits ^ SIGN_BIT_64 : ~bits)
        return scratch.getFloat64(0)
      }
      default:
        return BigInt.asIntN(64, this.#view.getBigUint64(offset) ^ SIGN_BIT_64)
    }
  }

  /** Reads a memcomparable byte string from a key. Returns undefined if it is damaged. */
  keyBytes(): Uint8Array | undefined {
    return decodeMemcomparable(this.take(encodedLengthAt(this.bytes, this.offset)))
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
