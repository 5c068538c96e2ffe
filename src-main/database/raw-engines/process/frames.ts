import { text } from '#locales/database/text'
import { engineMalfunction } from '../native-errors'
// A frame of the engine protocol has the length of the rest (u32), the id of the call (u32), the method or status (u8),
// and its fields. Numbers are little-endian, and bytes and texts begin with their length (u32). See
// docs/reference/engine-protocol.md.

const HEADER_BYTES = 9
const encoder = new TextEncoder()

/** Collects the fields of a frame. */
export class FrameWriter {
  #buffer = Buffer.allocUnsafe(256)
  #length = HEADER_BYTES

  byte(value: number): this {
    this.#reserve(1)
    this.#length = this.#buffer.writeUInt8(value, this.#length)
    return this
  }

  number(value: number): this {
    this.#reserve(4)
    this.#length = this.#buffer.writeUInt32LE(value, this.#length)
    return this
  }

  bytes(value: Uint8Array): this {
    this.number(value.length).#reserve(value.length)
    this.#buffer.set(value, this.#length)
    this.#length += value.length
    return this
  }

  text(value: string): this {
    return this.bytes(encoder.encode(value))
  }

  /** Fills in the header, and returns the complete frame. */
  finish(id: number, method: number): Uint8Array {
    this.#buffer.writeUInt32LE(this.#length - 4, 0)
    this.#buffer.writeUInt32LE(id, 4)
    this.#buffer.writeUInt8(method, 8)
    return this.#buffer.subarray(0, this.#length)
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#buffer.length) return
    const largerBuffer = Buffer.allocUnsafe(Math.max(this.#length + bytes, 2 * this.#buffer.length))
    largerBuffer.set(this.#buffer.subarray(0, this.#length))
    this.#buffer = largerBuffer
  }
}

/** Reads the fields of a frame in order. Reading past its end throws SandboxError ENGINE_IO. */
export class FrameReader {
  readonly #frame: Buffer
  #position = HEADER_BYTES

  constructor(frame: Buffer) {
    this.#frame = frame
  }

  get id(): number {
    return this.#frame.readUInt32LE(4)
  }

  get status(): number {
    return this.#frame.readUInt8(8)
  }

  byte(): number {
    return this.#frame.readUInt8(this.#advance(1))
  }

  number(): number {
    return this.#frame.readUInt32LE(this.#advance(4))
  }

  /** Reads a u64. It loses precision above 2^53. */
  longNumber(): number {
    return Number(this.#frame.readBigUInt64LE(this.#advance(8)))
  }

  bytes(): Uint8Array {
    const length = this.number()
    const start = this.#advance(length)
    return new Uint8Array(this.#frame.subarray(start, start + length))
  }

  text(): string {
    return new TextDecoder().decode(this.bytes())
  }

  /** Reads a count, and then that many items. */
  list<Item>(readItem: () => Item): Item[] {
    const items: Item[] = []
    for (let remainingCount = this.number(); remainingCount > 0; remainingCount -= 1) items.push(readItem())
    return items
  }

  /** Advances by `length` bytes, and returns the position before them. */
  #advance(length: number): number {
    const start = this.#position
    this.#position += length
    if (this.#position > this.#frame.length) throw engineMalfunction(text('engineErrors.missingFields'))
    return start
  }
}

/** Divides a stream into frames. */
export class FrameSplitter {
  readonly #isHeaderValid: (id: number, status: number) => boolean
  #chunks: Buffer[] = []
  #bufferedBytes = 0
  /** The length of the current frame, once its header has arrived. */
  #frameBytes: number | undefined

  constructor(isHeaderValid: (id: number, status: number) => boolean) {
    this.#isHeaderValid = isHeaderValid
  }

  /** Whether any bytes have arrived that are not part of a complete frame. */
  get hasPendingBytes(): boolean {
    return this.#bufferedBytes > 0
  }

  /** Returns the bytes that do not form a frame, up to the next frame. */
  strayBytes(): Buffer {
    const buffer = Buffer.concat(this.#chunks)
    for (let at = 1; at + HEADER_BYTES <= buffer.length; at += 1) {
      if (this.#isHeaderValid(buffer.readUInt32LE(at + 4), buffer.readUInt8(at + 8))) return buffer.subarray(0, at)
    }
    return buffer
  }

  /** Adds a chunk, and returns the frames that it completes, or undefined if the stream has {@link strayBytes}. */
  push(chunk: Buffer): readonly FrameReader[] | undefined {
    this.#chunks.push(chunk)
    this.#bufferedBytes += chunk.length
    const frames: FrameReader[] = []
    while (this.#bufferedBytes >= (this.#frameBytes ?? HEADER_BYTES)) {
      const [firstChunk = chunk] = this.#chunks
      const buffer = this.#chunks.length === 1 ? firstChunk : Buffer.concat(this.#chunks)
      this.#chunks = [buffer]
      if (this.#frameBytes === undefined) {
        this.#frameBytes = 4 + buffer.readUInt32LE(0)
        if (this.#frameBytes < HEADER_BYTES || !this.#isHeaderValid(buffer.readUInt32LE(4), buffer.readUInt8(8))) {
          return undefined
        }
        continue
      }
      frames.push(new FrameReader(buffer.subarray(0, this.#frameBytes)))
      const rest = buffer.subarray(this.#frameBytes)
      this.#chunks = rest.length === 0 ? [] : [rest]
      this.#bufferedBytes = rest.length
      this.#frameBytes = undefined
    }
    return frames
  }
}
