import { crc32c, crc32cCombiner } from '#base/bytes/crc32c'

/*
 * A record of a log segment, little-endian, aligned to 8 bytes:
 *
 *   0  u32  payload length in bytes
 *   4  u8   record type
 *   5  u8   zero
 *   6  u16  magic
 *   8  u64  term
 *  16  u64  index
 *  24  u64  durable offset: the segment was known to be durable up to here when the record was encoded
 *  32  u32  identity: the number of the replica that it belongs to; 0 for none
 *  36  u32  payload checksum: CRC-32C of the payload
 *  40  u32  header checksum: CRC-32C of bytes 0..40, seeded with the segment's number (0 in its first record)
 *  44  u32  rolling checksum: CRC-32C of bytes 0..40, seeded with the rolling checksum of the previous record
 *  48       payload, then zeros up to a multiple of 8
 *
 * The rolling checksum detects missing and replaced records. It excludes the header checksum, because data followed by
 * its own CRC always has the same CRC. The header checksum makes records after a damaged one readable: their durable
 * offset shows whether the damaged bytes were durable (refuse the log) or not (cut them off). Seeding it with the
 * segment's number invalidates old records in a reused file.
 */

/** The types of log records. The numbers are stored in files, so never change them. */
export const RecordType = {
  /** The first record of a segment; see segment.ts. */
  segmentHeader: 1,
  /** An entry with a command, which is the payload. */
  entryNormal: 2,
  /** An entry with a membership, which is the payload. */
  entryMembership: 4,
  /** The hard state: the term in `term`, the vote in the payload (u64), and the commit index in `index`. */
  hardState: 5,
  /** A compaction: a snapshot covers the entries up to `index`, whose term is `term`. */
  prefixCut: 7,
  /** The last record of a segment that was closed properly. */
  trailer: 8,
  /** The complete state of a replica, which replaces its earlier records; see segment.ts. */
  replica: 9,
  /** The removal of a replica from the store. */
  removed: 10,
  /** A marker that the segments before the number in `index` are obsolete. */
  segmentsCut: 11,
} as const

export type RecordTypeNumber = (typeof RecordType)[keyof typeof RecordType]

export function recordTypeName(type: number): string {
  for (const [name, number] of Object.entries(RecordType)) if (number === type) return name
  return `unknown(${type})`
}

export const RECORD_HEADER_BYTES = 48
/** The maximum length of a payload. A larger length in a header means damage. */
export const MAX_PAYLOAD_BYTES = 1 << 30

const MAGIC = 0x4c52
const IDENTITY_OFFSET = 32
const PAYLOAD_CHECKSUM_OFFSET = 36
const HEADER_CHECKSUM_OFFSET = 40
const ROLLING_CHECKSUM_OFFSET = 44
/** Derives the rolling checksum from the previous one and the header checksum, which covers the same bytes. */
const joinRollingChecksum = crc32cCombiner(HEADER_CHECKSUM_OFFSET)
/** The number of sequence numbers that are tried when a record's segment is unknown: 2 TiB of full segments. */
const MAX_SEQUENCES = 65_536
/** The cache of {@link sequenceChecksumDeltas}. It is filled on demand, because only damaged logs need it. */
const cachedChecksumDeltas = new Set<number>()
const TWO_TO_32 = 0x1_0000_0000

/** The decoded header of a record. The comment at the top of this file explains the fields. */
export interface RecordHeader {
  readonly payloadLength: number
  readonly type: number
  readonly term: number
  readonly index: number
  readonly durableOffset: number
  readonly identity: number
  readonly payloadChecksum: number
  readonly rollingChecksum: number
}

/** Returns the length of a record on disk, including header and padding. */
export function recordBytes(payloadLength: number): number {
  return RECORD_HEADER_BYTES + ((payloadLength + 7) & ~7)
}

/** Writes a non-negative safe integer as a little-endian 64-bit number. */
export function writeUint64(bytes: Uint8Array, offset: number, value: number): void {
  writeUint32(bytes, offset, value >>> 0)
  writeUint32(bytes, offset + 4, Math.floor(value / TWO_TO_32))
}

/** Reads an unsigned 64-bit number. The result is not exact above the safe integers. */
export function readUint64(bytes: Uint8Array, offset: number): number {
  const low = readUint32(bytes, offset)
  const high = readUint32(bytes, offset + 4)
  // V8 stores the result of this multiplication as a double, even 0. Terms and indexes that are doubles slow down the Raft core.
  return high === 0 ? low : low + high * TWO_TO_32
}

function writeUint32(bytes: Uint8Array, offset: number, value: number): void {
  bytes[offset] = value
  bytes[offset + 1] = value >>> 8
  bytes[offset + 2] = value >>> 16
  bytes[offset + 3] = value >>> 24
}

function readUint32(bytes: Uint8Array, offset: number): number {
  const low = (bytes[offset] as number) | ((bytes[offset + 1] as number) << 8) | ((bytes[offset + 2] as number) << 16)
  return (low | ((bytes[offset + 3] as number) << 24)) >>> 0
}

/** The header fields that the caller of {@link encodeRecord} provides. */
export interface RecordFields {
  readonly type: RecordTypeNumber
  readonly term: number
  readonly index: number
  readonly durableOffset: number
  readonly identity: number
  /** The segment's sequence number, which seeds the header checksum. It is 0 for the first record, which contains that number. */
  readonly sequence: number
}

/** Writes a record into `target`, and returns the rolling checksum for the next record. */
export function encodeRecord(
  target: Uint8Array,
  offset: number,
  fields: RecordFields,
  payload: Uint8Array,
  previousChecksum: number,
): number {
  writeUint32(target, offset, payload.length)
  target[offset + 4] = fields.type
  target[offset + 5] = 0
  target[offset + 6] = MAGIC & 0xff
  target[offset + 7] = MAGIC >>> 8
  writeUint64(target, offset + 8, fields.term)
  writeUint64(target, offset + 16, fields.index)
  writeUint64(target, offset + 24, fields.durableOffset)
  writeUint32(target, offset + IDENTITY_OFFSET, fields.identity)
  const payloadOffset = offset + RECORD_HEADER_BYTES
  const payloadEnd = payloadOffset + payload.length
  target.set(payload, payloadOffset)
  for (let padding = payloadEnd; padding < offset + recordBytes(payload.length); padding += 1) target[padding] = 0
  writeUint32(target, offset + PAYLOAD_CHECKSUM_OFFSET, crc32c(target, 0, payloadOffset, payloadEnd))
  const headerChecksum = crc32c(target, fields.sequence >>> 0, offset, offset + HEADER_CHECKSUM_OFFSET)
  writeUint32(target, offset + HEADER_CHECKSUM_OFFSET, headerChecksum)
  const rollingChecksum = joinRollingChecksum(previousChecksum, headerChecksum)
  writeUint32(target, offset + ROLLING_CHECKSUM_OFFSET, rollingChecksum)
  return rollingChecksum
}

/**
 * Decodes the header of a record, or returns undefined if it is invalid. It checks neither the payload nor the chain of
 * records.
 * @param sequence see {@link RecordFields}; undefined accepts any segment
 */
export function decodeRecordHeader(
  bytes: Uint8Array,
  offset: number,
  sequence: number | undefined,
): RecordHeader | undefined {
  if (offset + RECORD_HEADER_BYTES > bytes.length) return undefined
  if (bytes[offset + 6] !== (MAGIC & 0xff) || bytes[offset + 7] !== MAGIC >>> 8) return undefined
  const checksum = crc32c(bytes, (sequence ?? 0) >>> 0, offset, offset + HEADER_CHECKSUM_OFFSET)
  const checksumDelta = (readUint32(bytes, offset + HEADER_CHECKSUM_OFFSET) ^ checksum) >>> 0
  if (sequence === undefined ? !sequenceChecksumDeltas().has(checksumDelta) : checksumDelta !== 0) return undefined
  const payloadLength = readUint32(bytes, offset)
  const term = readUint64(bytes, offset + 8)
  const index = readUint64(bytes, offset + 16)
  if (payloadLength > MAX_PAYLOAD_BYTES || !Number.isSafeInteger(term) || !Number.isSafeInteger(index)) return undefined
  return {
    payloadLength,
    type: bytes[offset + 4] as number,
    term,
    index,
    durableOffset: readUint64(bytes, offset + 24),
    identity: readUint32(bytes, offset + IDENTITY_OFFSET),
    payloadChecksum: readUint32(bytes, offset + PAYLOAD_CHECKSUM_OFFSET),
    rollingChecksum: readUint32(bytes, offset + ROLLING_CHECKSUM_OFFSET),
  }
}

/** Whether the record's payload is complete and matches its checksum. */
export function isPayloadIntact(bytes: Uint8Array, offset: number, header: RecordHeader): boolean {
  if (offset + recordBytes(header.payloadLength) > bytes.length) return false
  const payloadOffset = offset + RECORD_HEADER_BYTES
  return crc32c(bytes, 0, payloadOffset, payloadOffset + header.payloadLength) === header.payloadChecksum
}

/** Whether the record follows the one with this rolling checksum. */
export function continuesChain(bytes: Uint8Array, at: number, header: RecordHeader, previousChecksum: number): boolean {
  return (
    joinRollingChecksum(previousChecksum, readUint32(bytes, at + HEADER_CHECKSUM_OFFSET)) === header.rollingChecksum
  )
}

/** Returns the values by which the possible sequence numbers change a header checksum (XOR). */
function sequenceChecksumDeltas(): ReadonlySet<number> {
  if (cachedChecksumDeltas.size === 0) {
    for (let sequence = 0; sequence < MAX_SEQUENCES; sequence += 1) {
      cachedChecksumDeltas.add(joinRollingChecksum(sequence, 0))
    }
  }
  return cachedChecksumDeltas
}

/** Returns a view of a record's payload. */
export function payloadOf(bytes: Uint8Array, offset: number, header: RecordHeader): Uint8Array {
  return bytes.subarray(offset + RECORD_HEADER_BYTES, offset + RECORD_HEADER_BYTES + header.payloadLength)
}
