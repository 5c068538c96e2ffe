// Each record of a write-ahead log is a batch: its first sequence number (u64), the count of its writes (u32), and
// the writes, each after a tag (db/write_batch.cc of LevelDB and of RocksDB). DingoDB never closes its database,
// so its logs are often full. An object for each write would take several times their size.

import { BinaryReader } from '@bufbuild/protobuf/wire'
import { compareBytes, keyAfter, noBytes } from '#base/bytes/bytes'
import { runOfDeletions, type RangeDeletion, type Run, type RunPart } from './merge-runs'
import { EntryType, type TableEntry } from './table-file'

const HEADER_BYTES = 12
const ENTRIES_PER_PART = 500
/** The length of what {@link LoggedWrites} keeps before each key: the lengths of key and value, the sequence, and the type. */
const PREFIX_BYTES = 17
const MIN_BUFFER_BYTES = 4096
const Tag = { logData: 3, noop: 13 }
/** The types of the writes whose tag is followed by the id of a column family. The others have their type as the tag. */
const typesInFamily: ReadonlyMap<number, number> = new Map([
  [4, EntryType.deletion],
  [5, EntryType.value],
  [8, EntryType.singleDeletion],
  [14, EntryType.rangeDeletion],
])
const knownTypes: ReadonlySet<number> = new Set(typesInFamily.values())

/** The writes of one record of a write-ahead log. */
export interface WriteBatch {
  /** The sequence number of the first write. */
  readonly sequence: number
  readonly writes: ReadonlyArray<TableEntry & { readonly familyId: number }>
}

/** Decodes a batch without copying it. Returns undefined if it is malformed, or has unknown writes such as merges. */
export function decodeWriteBatch(payload: Uint8Array): WriteBatch | undefined {
  const reader = new BinaryReader(payload)
  const writes: Array<WriteBatch['writes'][number]> = []
  try {
    const sequence = Number(reader.fixed64())
    const count = reader.fixed32()
    for (reader.pos = HEADER_BYTES; reader.pos < reader.len;) {
      const tag = reader.uint32()
      if (tag === Tag.logData) reader.bytes()
      if (tag === Tag.logData || tag === Tag.noop) continue
      const type = typesInFamily.get(tag) ?? tag
      if (!knownTypes.has(type)) return undefined
      const familyId = typesInFamily.has(tag) ? reader.uint32() : 0
      const key = reader.bytes()
      const value = type === EntryType.value || type === EntryType.rangeDeletion ? reader.bytes() : noBytes
      writes.push({ key, value, sequence: sequence + writes.length, type, familyId })
    }
    return writes.length === count ? { sequence, writes } : undefined
  } catch {
    // A length leads beyond the end.
    return undefined
  }
}

/** The writes of one column family that are only in logs. They are packed into buffers, and sorted at the first read. */
export class LoggedWrites {
  readonly #buffers: Buffer[] = []
  #usedBytes = 0
  /** The place of each write: the number of its buffer times 2^32, and its offset. */
  readonly #places: number[] = []
  readonly #deletions: RangeDeletion[] = []
  #runs: readonly Run[] | undefined

  /** Copies a write. */
  add({ key, value, sequence, type }: TableEntry): void {
    if (type === EntryType.rangeDeletion) {
      this.#deletions.push({ start: new Uint8Array(key), end: new Uint8Array(value), sequence })
      return
    }
    const length = PREFIX_BYTES + key.length + value.length
    let buffer = this.#buffers.at(-1)
    if (buffer === undefined || this.#usedBytes + length > buffer.length) {
      buffer = Buffer.alloc(Math.max(length, MIN_BUFFER_BYTES << Math.min(this.#buffers.length, 10)))
      this.#buffers.push(buffer)
      this.#usedBytes = 0
    }
    const at = this.#usedBytes
    this.#places.push((this.#buffers.length - 1) * 2 ** 32 + at)
    buffer.writeUInt32LE(key.length, at)
    buffer.writeUInt32LE(value.length, at + 4)
    buffer.writeDoubleLE(sequence, at + 8)
    buffer[at + 16] = type
    buffer.set(key, at + PREFIX_BYTES)
    buffer.set(value, at + PREFIX_BYTES + key.length)
    this.#usedBytes += length
  }

  /** The writes in parts, as a table has them in blocks, and the range deletions. */
  get runs(): readonly Run[] {
    if (this.#runs !== undefined) return this.#runs
    // The sort is stable, so the newest write of a key comes first.
    const places = this.#places.reverse().sort((left, right) => compareBytes(this.#keyAt(left), this.#keyAt(right)))
    const parts: RunPart[] = []
    for (let from = 0; from < places.length; from += ENTRIES_PER_PART) {
      const to = Math.min(from + ENTRIES_PER_PART, places.length)
      const range = { start: parts.at(-1)?.range.end ?? noBytes, end: keyAfter(this.#keyAt(places[to - 1] as number)) }
      const read = () => Promise.resolve({ entries: places.slice(from, to).map((place) => this.#entryAt(place)) })
      parts.push({ range, read })
    }
    return (this.#runs = [parts, runOfDeletions(this.#deletions)])
  }

  #keyAt(place: number): Uint8Array {
    const buffer = this.#buffers[Math.floor(place / 2 ** 32)] as Buffer
    return new Uint8Array(buffer.buffer, (place >>> 0) + PREFIX_BYTES, buffer.readUInt32LE(place >>> 0))
  }

  #entryAt(place: number): TableEntry {
    const buffer = this.#buffers[Math.floor(place / 2 ** 32)] as Buffer
    const at = place >>> 0
    const key = this.#keyAt(place)
    const value = new Uint8Array(buffer.buffer, key.byteOffset + key.length, buffer.readUInt32LE(at + 4))
    return { key, value, sequence: buffer.readDoubleLE(at + 8), type: buffer[at + 16] as number }
  }
}
