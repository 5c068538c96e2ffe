import { compareBytes, copyBytes, noBytes, type KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { rangeContains } from '#database/model/key-range'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { rawEngineLimits } from '../limits'
import {
  frameChecksum,
  frameHeaderBytes,
  frameKinds,
  rangeStreamMagic,
  rangeStreamVersion,
  type RangeStreamHeader,
  type RangeStreamTotals,
} from './format'

/** A decoded frame of a range stream. */
export type RangeStreamPart =
  | ({ readonly kind: 'header' } & RangeStreamHeader)
  | { readonly kind: 'entries'; readonly columnFamily: string; readonly entries: readonly KeyValue[] }
  | ({ readonly kind: 'footer' } & RangeStreamTotals)

/** The maximum length of a frame's payload, enough for the largest entry or a page of entries. */
const maxPayloadBytes = 2 * (rawEngineLimits.maxKeyBytes + rawEngineLimits.maxValueBytes)

/**
 * Yields the frames of an exported range, and verifies checksums, order, bounds, totals and the end. Entries are views
 * of the source's chunks.
 * @throws SandboxError ENGINE_CORRUPTION if it is damaged or truncated; INVALID_ARGUMENT for an unknown version
 */
export async function* decodeRangeStream(source: AsyncIterable<Uint8Array>): AsyncGenerator<RangeStreamPart, void> {
  const queue = new ByteQueue(source)
  const validator = new EntryValidator()
  try {
    let header: RangeStreamHeader | undefined
    for (;;) {
      const { kind, payload } = await readFrame(queue)
      if (header === undefined) {
        if (kind !== frameKinds.header) throw corruptionError(text('damageReasons.range.noHeader'))
        header = decodeHeaderPayload(payload)
        yield { kind: 'header', ...header }
      } else if (kind === frameKinds.entries) {
        const part = decodeEntries(payload, header)
        validator.add(part.familyIndex, part.entries, header)
        yield { kind: 'entries', columnFamily: part.columnFamily, entries: part.entries }
      } else if (kind === frameKinds.footer) {
        const totals = decodeFooter(payload)
        if (totals.entries !== validator.entries || totals.bytes !== validator.bytes) {
          throw corruptionError(
            text('damageReasons.range.entryCount', { found: validator.entries, expected: totals.entries }),
          )
        }
        if ((await queue.take(1)) !== undefined) throw corruptionError(text('damageReasons.range.dataAfterEnd'))
        yield { kind: 'footer', ...totals }
        return
      } else {
        throw corruptionError(text('damageReasons.range.frameKind', { kind }))
      }
    }
  } finally {
    await queue.close()
  }
}

/**
 * Decodes the bytes of {@link import('./format').encodeHeaderPayload}.
 * @throws SandboxError the errors of {@link decodeRangeStream}
 */
export function decodeHeaderPayload(payload: Uint8Array): RangeStreamHeader {
  const reader = new PayloadReader(payload)
  if (compareBytes(reader.bytes(rangeStreamMagic.length), rangeStreamMagic) !== 0) {
    throw corruptionError(text('damageReasons.range.notARange'))
  }
  const version = reader.uint(2)
  if (version !== rangeStreamVersion) {
    throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.rangeVersion', { version, rangeStreamVersion }), {
      details: { version, expected: rangeStreamVersion },
    })
  }
  const boundFlags = reader.uint(1)
  const start = boundFlags & 1 ? copyBytes(reader.bytes(reader.uint(4))) : undefined
  const end = boundFlags & 2 ? copyBytes(reader.bytes(reader.uint(4))) : undefined
  const columnFamilies: string[] = []
  for (let remainingCount = reader.uint(2); remainingCount > 0; remainingCount--) {
    columnFamilies.push(new TextDecoder().decode(reader.bytes(reader.uint(1))))
  }
  if (!reader.atEnd) throw corruptionError(text('damageReasons.range.longHeader'))
  return { range: { start, end }, columnFamilies }
}

/** Checks that entries are grouped by column family, sorted and inside the range, and counts them. */
class EntryValidator {
  entries = 0
  bytes = 0
  #familyIndex = 0
  #lastKey: Uint8Array | undefined

  add(familyIndex: number, entries: readonly KeyValue[], header: RangeStreamHeader): void {
    if (familyIndex < this.#familyIndex) throw corruptionError(text('damageReasons.range.familyOrder'))
    if (familyIndex > this.#familyIndex) this.#lastKey = undefined
    this.#familyIndex = familyIndex
    for (const { key, value } of entries) {
      if (this.#lastKey !== undefined && compareBytes(this.#lastKey, key) >= 0)
        throw corruptionError(text('damageReasons.range.keyOrder'))
      if (!rangeContains(header.range, key)) throw corruptionError(text('damageReasons.range.keyOutside'))
      this.#lastKey = key
      this.bytes += key.length + value.length
    }
    this.entries += entries.length
  }
}

async function readFrame(queue: ByteQueue): Promise<{ kind: number; payload: Uint8Array }> {
  const frameHeader = await queue.take(frameHeaderBytes)
  if (frameHeader === undefined) throw corruptionError(text('damageReasons.range.truncated'))
  const view = new DataView(frameHeader.buffer, frameHeader.byteOffset, frameHeader.byteLength)
  const length = view.getUint32(1, true)
  if (length > maxPayloadBytes) throw corruptionError(text('damageReasons.range.frameLength'))
  const payload = await queue.take(length)
  if (payload === undefined) throw corruptionError(text('damageReasons.range.truncated'))
  if (view.getUint32(5, true) !== frameChecksum(frameHeader, payload))
    throw corruptionError(text('damageReasons.range.checksum'))
  return { kind: view.getUint8(0), payload }
}

function decodeEntries(
  payload: Uint8Array,
  header: RangeStreamHeader,
): { familyIndex: number; columnFamily: string; entries: readonly KeyValue[] } {
  const reader = new PayloadReader(payload)
  const familyIndex = reader.uint(2)
  const columnFamily = header.columnFamilies[familyIndex]
  if (columnFamily === undefined) throw corruptionError(text('damageReasons.range.noFamily', { familyIndex }))
  const entries: KeyValue[] = []
  while (!reader.atEnd) {
    const keyLength = reader.uint(4)
    const valueLength = reader.uint(4)
    if (keyLength === 0 || keyLength > rawEngineLimits.maxKeyBytes || valueLength > rawEngineLimits.maxValueBytes) {
      throw corruptionError(text('damageReasons.range.entryLength'))
    }
    entries.push({ key: reader.bytes(keyLength), value: reader.bytes(valueLength) })
  }
  return { familyIndex, columnFamily, entries }
}

function decodeFooter(payload: Uint8Array): RangeStreamTotals {
  if (payload.length !== 16) throw corruptionError(text('damageReasons.range.footerLength'))
  const view = new DataView(payload.buffer, payload.byteOffset)
  return { entries: Number(view.getBigUint64(0, true)), bytes: Number(view.getBigUint64(8, true)) }
}

function corruptionError(reason: Text): SandboxError {
  return new SandboxError('ENGINE_CORRUPTION', text('dataErrors.dataDamaged', { what: reason }))
}

/** Reads the fields of a payload, and never reads past its end. */
class PayloadReader {
  readonly #payload: Buffer
  #position = 0

  constructor({ buffer, byteOffset, length }: Uint8Array) {
    this.#payload = Buffer.from(buffer, byteOffset, length)
  }

  get atEnd(): boolean {
    return this.#position === this.#payload.length
  }

  uint(length: 1 | 2 | 4): number {
    return this.#payload.readUIntLE(this.#advance(length), length)
  }

  bytes(length: number): Uint8Array {
    const start = this.#advance(length)
    return new Uint8Array(this.#payload.buffer, this.#payload.byteOffset + start, length)
  }

  #advance(length: number): number {
    const start = this.#position
    if (start + length > this.#payload.length) throw corruptionError(text('damageReasons.range.shortFrame'))
    this.#position += length
    return start
  }
}

/** Reads exact numbers of bytes from a stream of chunks of any length. */
class ByteQueue {
  readonly #chunks: AsyncIterator<Uint8Array>
  #unreadBytes: Uint8Array = noBytes

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#chunks = source[Symbol.asyncIterator]()
  }

  /** Returns the next `length` bytes, without a copy if one chunk has them all. Returns undefined if the source ends earlier. */
  async take(length: number): Promise<Uint8Array | undefined> {
    const chunks = this.#unreadBytes.length === 0 ? [] : [this.#unreadBytes]
    for (let availableBytes = this.#unreadBytes.length; availableBytes < length;) {
      const { done, value } = await this.#chunks.next()
      if (done === true) return undefined
      chunks.push(value)
      availableBytes += value.length
    }
    const bytes = chunks.length === 1 ? (chunks[0] as Uint8Array) : Buffer.concat(chunks)
    this.#unreadBytes = bytes.subarray(length)
    // Return a plain array, because the source may yield Buffers.
    return new Uint8Array(bytes.buffer, bytes.byteOffset, length)
  }

  /** Ends the source if it has not ended. */
  async close(): Promise<void> {
    await this.#chunks.return?.()
  }
}
