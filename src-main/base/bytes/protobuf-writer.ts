import { text } from '#locales/base/text'
import { SandboxError } from '../errors/sandbox-error'

const VARINT = 0
const LENGTH_DELIMITED = 2
const TWO_TO_32 = 2 ** 32

/** Returns the size in bytes of a varint from 0 to 2^53 - 1. */
export function varintSize(value: number): number {
  let size = 1
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) size += 1
  return size
}

/** Returns the size in bytes of a varint from 0 to 2^64 - 1. */
export function varint64Size(value: bigint): number {
  const high = Number(value >> 28n)
  return high === 0 ? varintSize(Number(value)) : 4 + varintSize(high)
}

/** Returns the size in bytes of a field's tag. */
export const tagSize = (field: number): number => varintSize(field << 3)

/** Returns the size in bytes of a number field with its tag, or 0 for the value 0, which is left out. */
export function numberFieldSize(value: number, field = 1): number {
  return value === 0 ? 0 : tagSize(field) + varintSize(value)
}

/** Returns the size in bytes of a packed list, without its tag and length. */
export function packedSize(values: readonly number[]): number {
  let size = 0
  for (const value of values) size += varintSize(value)
  return size
}

/** Returns the encoded size of a field with `length` bytes of content, including its tag and length. */
export function bytesFieldSize(length: number, field = 1): number {
  return tagSize(field) + varintSize(length) + length
}

/**
 * Writes Protocol Buffers into an array of exactly the right size. The caller computes the sizes first, so that each payload
 * is copied once.
 */
export class ProtobufWriter {
  readonly bytes: Uint8Array
  /** The offset of the next byte. The caller may write there itself, and then advance the offset. */
  position = 0

  constructor(bytes: Uint8Array) {
    this.bytes = bytes
  }

  /** Writes a varint from 0 to 2^53 - 1, without a tag. */
  varint(value: number): void {
    let rest = value
    while (rest >= 0x80) {
      // Bit operations work on 32 bits only.
      this.bytes[this.position++] = (rest & 0x7f) | 0x80
      rest = rest < TWO_TO_32 ? rest >>> 7 : Math.floor(rest / 0x80)
    }
    this.bytes[this.position++] = rest
  }

  /** Writes a number field from 0 to 2^64 - 1, unless it is zero. */
  bigint(field: number, value: bigint): void {
    if (value !== 0n) this.optionalBigint(field, value)
  }

  /** Writes a number field from 0 to 2^64 - 1 even if it is zero, for fields in which zero differs from no value. */
  optionalBigint(field: number, value: bigint): void {
    this.varint((field << 3) | VARINT)
    this.varint64(value)
  }

  /** Writes a varint from 0 to 2^64 - 1, without a tag. */
  varint64(value: bigint): void {
    const high = Number(value >> 28n)
    if (high === 0) {
      this.varint(Number(value))
      return
    }
    const low = Number(value & 0xfffffffn)
    for (let shift = 0; shift < 28; shift += 7) this.bytes[this.position++] = ((low >>> shift) & 0x7f) | 0x80
    this.varint(high)
  }

  /**
   * Writes a number field, unless it is zero.
   * @throws SandboxError INVALID_ARGUMENT unless it is a whole number from 0 to 2^53 - 1.
   */
  number(field: number, value: number): void {
    if (value === 0) return
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.messageNumber', { value }), {
        details: { field, value },
      })
    }
    this.varint((field << 3) | VARINT)
    this.varint(value)
  }

  /** Writes a boolean field, unless it is false. */
  boolean(field: number, value: boolean): void {
    if (value) this.number(field, 1)
  }

  /** Writes a packed list of numbers from 0 to 2^53 - 1, unless it is empty. */
  packed(field: number, values: readonly number[]): void {
    if (values.length === 0) return
    this.begin(field, packedSize(values))
    for (const value of values) this.varint(value)
  }

  /** Writes the tag and the length of a length-delimited field. The caller then writes its `length` bytes. */
  begin(field: number, length: number): void {
    this.varint((field << 3) | LENGTH_DELIMITED)
    this.varint(length)
  }

  /** Writes a bytes field, even if it is empty. */
  data(field: number, data: Uint8Array): void {
    this.begin(field, data.length)
    this.bytes.set(data, this.position)
    this.position += data.length
  }
}
