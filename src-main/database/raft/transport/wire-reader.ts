import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'

const VARINT = 0
const FIXED64 = 1
const LENGTH_DELIMITED = 2
const FIXED32 = 5

/** Reads the protobuf wire format without copying. Every method throws SandboxError INVALID_ARGUMENT for malformed data. */
export class WireReader {
  readonly #bytes: Uint8Array
  #position: number
  #end: number
  #wireType = VARINT

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
    this.#position = 0
    this.#end = bytes.length
  }

  /** Reads the next tag and returns its field number, or 0 at the end of the message. */
  field(): number {
    if (this.#position >= this.#end) return 0
    const tag = this.#readVarint()
    this.#wireType = tag % 8
    const field = Math.floor(tag / 8)
    if (field === 0) throw malformedDataError(text('damageReasons.peer.fieldZero'))
    return field
  }

  /** Reads a number from 0 to 2^53 - 1. */
  number(): number {
    this.#expectWireType(VARINT)
    return this.#readVarint()
  }

  boolean(): boolean {
    return this.number() !== 0
  }

  /** Reads a field of bytes, as a view of the input. */
  data(): Uint8Array {
    this.#expectWireType(LENGTH_DELIMITED)
    const length = this.#readVarint()
    const start = this.#position
    this.#advance(length)
    return this.#bytes.subarray(start, start + length)
  }

  /** Reads a nested message with `read`, which gets this same reader, limited to that message. */
  message<T>(read: (reader: this) => T): T {
    this.#expectWireType(LENGTH_DELIMITED)
    const length = this.#readVarint()
    const end = this.#position + length
    if (end > this.#end) throw malformedDataError(text('damageReasons.peer.endsInField'))
    const outerEnd = this.#end
    this.#end = end
    const value = read(this)
    this.#end = outerEnd
    return value
  }

  /** Reads a repeated field of numbers, whether it is packed or not. */
  numbers(target: number[]): void {
    if (this.#wireType === VARINT) {
      target.push(this.#readVarint())
      return
    }
    this.message(() => {
      while (this.#position < this.#end) target.push(this.#readVarint())
    })
  }

  /** Skips the value of an unknown field. */
  skip(): void {
    switch (this.#wireType) {
      case VARINT:
        // The varint is not decoded, because a later protocol version may send numbers above 2^53 - 1.
        while ((this.#readByte() & 0x80) !== 0);
        return
      case FIXED64:
        this.#advance(8)
        return
      case LENGTH_DELIMITED:
        this.#advance(this.#readVarint())
        return
      case FIXED32:
        this.#advance(4)
        return
      default:
        throw malformedDataError(text('damageReasons.peer.wireType', { wireType: this.#wireType }))
    }
  }

  #readVarint(): number {
    let value = 0
    for (let scale = 1; ; scale *= 0x80) {
      const byte = this.#readByte()
      value += (byte & 0x7f) * scale
      if (!Number.isSafeInteger(value)) throw malformedDataError(text('damageReasons.peer.largeNumber'))
      if (byte < 0x80) return value
      if (scale > 2 ** 56) throw malformedDataError(text('damageReasons.peer.longNumber'))
    }
  }

  #readByte(): number {
    if (this.#position >= this.#end) throw malformedDataError(text('damageReasons.peer.endsInField'))
    const byte = this.#bytes[this.#position] ?? 0
    this.#position += 1
    return byte
  }

  #advance(length: number): void {
    if (length > this.#end - this.#position) throw malformedDataError(text('damageReasons.peer.endsInField'))
    this.#position += length
  }

  #expectWireType(wireType: number): void {
    if (this.#wireType !== wireType) {
      throw malformedDataError(text('damageReasons.peer.otherWireType', { found: this.#wireType, wireType }))
    }
  }
}

/** Returns the error for invalid data from another node. */
export function malformedDataError(reason: Text): SandboxError {
  return new SandboxError('INVALID_ARGUMENT', text('nodeErrors.invalidPeerData', { reason }))
}
