import { noBytes } from '#base/bytes/bytes'
import type { Entry, EntryId } from '../core/model/entry'
import type { HardState } from '../core/model/storage'
import {
  encodeRecord,
  RECORD_HEADER_BYTES,
  recordBytes,
  RecordType,
  writeUint64,
  type RecordTypeNumber,
} from './log-record'
import {
  encodeReplicaHeader,
  encodeSegmentHeader,
  REPLICA_HEADER_BYTES,
  segmentName,
  type ReplicaHeader,
  type Segment,
  type SegmentPart,
} from './segment'

const entryRecordTypes = {
  command: RecordType.entryNormal,
  membership: RecordType.entryMembership,
} as const

const INITIAL_BUFFER_BYTES = 4096
const MAX_SPARE_BUFFER_BYTES = 4 * 1024 * 1024
/** The replica number in records that concern no single replica. */
const NO_REPLICA = 0

/** Encodes changes of a store's log as records, in memory only; {@link take} returns them. */
export class SegmentEncoder {
  #segment: Segment
  #parts: SegmentPart[] = []
  #spareBuffer: Uint8Array | undefined

  constructor(segment: Segment) {
    this.#segment = segment
  }

  get segment(): Segment {
    return this.#segment
  }

  /** Returns the data that was encoded since the last call, in the order in which it must be written. */
  take(): SegmentPart[] {
    const parts = this.#parts
    this.#parts = []
    return parts
  }

  /** Takes back a buffer whose data has been written, for reuse. */
  recycle(buffer: Uint8Array): void {
    if (buffer.length <= MAX_SPARE_BUFFER_BYTES) this.#spareBuffer = buffer
  }

  /** Encodes an entry, and returns the offset of its record in the segment. */
  addEntry(replicaNumber: number, entry: Entry): number {
    return this.#addRecord(entryRecordTypes[entry.type], replicaNumber, entry.term, entry.index, entry.data)
  }

  /** Encodes a replica's term, vote and commit index. */
  addHardState(replicaNumber: number, { term, vote, commit }: HardState): void {
    const payload = new Uint8Array(8)
    writeUint64(payload, 0, vote)
    this.#addRecord(RecordType.hardState, replicaNumber, term, commit, payload)
  }

  /** Encodes the compaction of a replica's log up to `mark`. */
  addCompaction(replicaNumber: number, mark: EntryId): void {
    this.#addRecord(RecordType.prefixCut, replicaNumber, mark.term, mark.index, noBytes)
  }

  /** Encodes the complete state of a replica, which replaces its earlier records. Returns the offset of each entry's record. */
  addReplicaState(replicaNumber: number, header: ReplicaHeader, entries: readonly Entry[]): readonly number[] {
    const bytes = entries.reduce((sum, { data }) => sum + recordBytes(data.length), REPLICA_HEADER_BYTES)
    const payload = new Uint8Array(bytes)
    encodeReplicaHeader(header, payload)
    const { sequence, durableBytes: durableOffset } = this.#segment
    const offsets: number[] = []
    let position = REPLICA_HEADER_BYTES
    for (const { type, term, index, data } of entries) {
      const fields = { type: entryRecordTypes[type], term, index, durableOffset, identity: replicaNumber, sequence }
      // Nested entries have the same format as all others, so that they can be read in the same way.
      encodeRecord(payload, position, fields, data, 0)
      offsets.push(position)
      position += recordBytes(data.length)
    }
    const offset = this.#addRecord(RecordType.replica, replicaNumber, 0, 0, payload) + RECORD_HEADER_BYTES
    return offsets.map((entryOffset) => offset + entryOffset)
  }

  /** Encodes the removal of a replica. */
  addRemoval(replicaNumber: number): void {
    this.#addRecord(RecordType.removed, replicaNumber, 0, 0, noBytes)
  }

  /** Encodes a marker that no replica needs the segments before `sequence`. */
  addFirstNeededSegment(sequence: number): void {
    this.#addRecord(RecordType.segmentsCut, NO_REPLICA, 0, sequence, noBytes)
  }

  /** Encodes a trailer. Like any later record, it proves that earlier data was durable. */
  addTrailer(): void {
    this.#addRecord(RecordType.trailer, NO_REPLICA, 0, 0, noBytes)
  }

  /** Ends the current segment with a trailer, and begins the next. `reusedBytes` is the length of a reused file, or 0. */
  beginSegment(reusedBytes: number): void {
    const previousSegment = this.#segment
    this.addTrailer()
    this.#currentPart().isLast = true
    this.#segment = newSegment(previousSegment.sequence + 1, reusedBytes)
    this.addHeader(previousSegment.checksum)
  }

  /** Encodes the first record of the current segment, which continues the chain of checksums. */
  addHeader(previousChecksum: number): void {
    const { sequence, reusedBytes } = this.#segment
    this.#segment.checksum = previousChecksum
    const payload = encodeSegmentHeader({ sequence, previousChecksum, reusedBytes })
    this.#addRecord(RecordType.segmentHeader, NO_REPLICA, 0, sequence, payload)
  }

  #addRecord(type: RecordTypeNumber, identity: number, term: number, index: number, payload: Uint8Array): number {
    const segment = this.#segment
    const length = recordBytes(payload.length)
    const part = this.#currentPart()
    if (part.length + length > part.buffer.length) growBuffer(part, length)
    const sequence = segment.encodedBytes === 0 ? 0 : segment.sequence
    const fields = { type, term, index, durableOffset: segment.durableBytes, identity, sequence }
    segment.checksum = encodeRecord(part.buffer, part.length, fields, payload, segment.checksum) // @stage log.record
    part.length += length
    const offset = segment.encodedBytes
    segment.encodedBytes += length
    return offset
  }

  #currentPart(): SegmentPart {
    const lastPart = this.#parts.at(-1)
    if (lastPart?.segment === this.#segment) return lastPart
    const buffer = this.#spareBuffer ?? new Uint8Array(INITIAL_BUFFER_BYTES)
    this.#spareBuffer = undefined
    const part: SegmentPart = {
      segment: this.#segment,
      offset: this.#segment.encodedBytes,
      buffer,
      length: 0,
      isLast: false,
    }
    this.#parts.push(part)
    return part
  }
}

/** Creates the state of an empty segment that has no file yet. */
export function newSegment(sequence: number, reusedBytes = 0): Segment {
  const sizes = { reusedBytes, encodedBytes: 0, writtenBytes: 0, durableBytes: 0, preallocatedBytes: 0 }
  return { sequence, name: segmentName(sequence), ...sizes, checksum: 0, file: undefined }
}

function growBuffer(part: SegmentPart, extraBytes: number): void {
  const newBuffer = new Uint8Array(Math.max(part.buffer.length * 2, part.length + extraBytes))
  newBuffer.set(part.buffer.subarray(0, part.length))
  part.buffer = newBuffer
}
