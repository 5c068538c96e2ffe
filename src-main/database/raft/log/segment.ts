import type { DiskFile } from '#base/env'
import type { EntryId } from '../core/model/entry'
import type { HardState } from '../core/model/storage'
import { readUint64, writeUint64 } from './log-record'

/** One file of the log. Only the log's writer changes it. */
export interface Segment {
  /** The segment's number, which increases by 1 with each new segment. */
  readonly sequence: number
  readonly name: string
  /** The length of the old data in a reused file, or 0; see `SpareSegment`. */
  readonly reusedBytes: number
  /** The length of all encoded records, whether they are written or not. */
  encodedBytes: number
  /** The number of bytes that were passed to the operating system. */
  writtenBytes: number
  durableBytes: number
  /** The end of the preallocated space; see `Preallocator`. It has no meaning below `writtenBytes`. */
  preallocatedBytes: number
  /** Whether the file may be longer on disk than the system reports, because the sync of its truncation has failed. */
  mayBeLonger?: boolean
  /** The rolling checksum of the last encoded record. */
  checksum: number
  /** The open file, or undefined while it is closed. */
  file: DiskFile | undefined
}

/** A buffer of encoded records that are waiting to be written to one segment. */
export interface SegmentPart {
  readonly segment: Segment
  /** The position of the first record in the segment, in bytes. */
  readonly offset: number
  buffer: Uint8Array
  length: number
  /** Whether this part ends with the last record of its segment. */
  isLast: boolean
}

/** The length to which sequence numbers are padded, so that names sort like numbers. */
const SEQUENCE_DIGITS = 16

export const segmentName = (sequence: number): string => `log_${String(sequence).padStart(SEQUENCE_DIGITS, '0')}`

/** The name of the obsolete segment file that is kept for reuse; see `SpareSegment`. */
export const SPARE_SEGMENT_NAME = 'log_spare'

/** Returns the name of the file that keeps damaged bytes for manual inspection. The program never reads it. */
export function damagedBytesName(name: string, offset: number): string {
  return `${name}.damaged-at-${offset}`
}

/** Returns the sequence number in a segment's file name, or undefined for any other file. */
export function parseSegmentName(name: string): number | undefined {
  const sequence = Number(/^log_(\d{16})$/.exec(name)?.[1])
  return Number.isSafeInteger(sequence) ? sequence : undefined
}

/** The payload of a segment's first record. */
export interface SegmentHeader {
  readonly sequence: number
  /** The checksum of the previous segment's last record. */
  readonly previousChecksum: number
  /** The length of the old data in a reused file. Invalid bytes up to there are not damage. */
  readonly reusedBytes: number
}

const HEADER_FIELD_COUNT = 3
export const SEGMENT_HEADER_BYTES = HEADER_FIELD_COUNT * 8

export function encodeSegmentHeader({ sequence, previousChecksum, reusedBytes }: SegmentHeader): Uint8Array {
  return encodeUint64s([sequence, previousChecksum, reusedBytes])
}

/** Decodes the payload of a segment's first record, or returns undefined if it is invalid. */
export function decodeSegmentHeader(payload: Uint8Array): SegmentHeader | undefined {
  const fields = payload.length === SEGMENT_HEADER_BYTES ? decodeUint64s(payload, HEADER_FIELD_COUNT) : undefined
  if (fields === undefined) return undefined
  const [sequence, previousChecksum, reusedBytes] = fields as [number, number, number]
  return { sequence, previousChecksum, reusedBytes }
}

/** The beginning of a `replica` record. The entries follow, each encoded as a record. */
export interface ReplicaHeader {
  readonly regionId: number
  readonly mark: EntryId
  readonly hardState: HardState
}

const REPLICA_FIELD_COUNT = 6
export const REPLICA_HEADER_BYTES = REPLICA_FIELD_COUNT * 8

/** Writes the header at the start of `target`. */
export function encodeReplicaHeader({ regionId, mark, hardState }: ReplicaHeader, target: Uint8Array): void {
  const { term, vote, commit } = hardState
  target.set(encodeUint64s([regionId, mark.index, mark.term, term, vote, commit]))
}

/** Decodes the start of a `replica` record's payload, or returns undefined if it is invalid. */
export function decodeReplicaHeader(payload: Uint8Array): ReplicaHeader | undefined {
  const fields = decodeUint64s(payload, REPLICA_FIELD_COUNT)
  if (fields === undefined) return undefined
  const [regionId, index, markTerm, term, vote, commit] = fields as [number, number, number, number, number, number]
  return { regionId, mark: { index, term: markTerm }, hardState: { term, vote, commit } }
}

/** Encodes numbers as consecutive little-endian 64-bit integers. */
function encodeUint64s(fields: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(fields.length * 8)
  for (const [position, field] of fields.entries()) writeUint64(bytes, position * 8, field)
  return bytes
}

/** Decodes `count` 64-bit integers. Returns undefined if the bytes are too short or a number is not a safe integer. */
function decodeUint64s(bytes: Uint8Array, count: number): readonly number[] | undefined {
  if (bytes.length < count * 8) return undefined
  const fields = Array.from({ length: count }, (_, position) => readUint64(bytes, position * 8))
  return fields.every((field) => Number.isSafeInteger(field)) ? fields : undefined
}
