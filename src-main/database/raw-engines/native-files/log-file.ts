// LevelDB and RocksDB write their logs and their MANIFEST in the same format (doc/log_format.md of LevelDB): blocks of
// 32 KiB, with records that consist of a checksum (u32), a length (u16), a type (u8) and the payload.

import { joinBytes } from '#base/bytes/bytes'
import { crc32c, findFlippedByte, isOneByteAway } from '#base/bytes/crc32c'

/** The size of a block of the log. No record crosses a block boundary. */
export const LOG_BLOCK_BYTES = 32 * 1024
const HEADER_BYTES = 7
const TYPE_OFFSET = 6
/** The record type of a whole write. The types 2, 3 and 4 mark the first, a middle and the last part of one. */
const FULL_TYPE = 1
const FIRST_TYPE = 2
const LAST_TYPE = 4
/** A log that RocksDB reuses has the types 5 to 8 instead, and the low 32 bits of its number after each type. */
const REUSED_TYPE_OFFSET = 4
const REUSED_HEADER_BYTES = 11
/** The most bytes whose checksums are tried in one file, in the search for records after damage. */
const MAX_SEARCHED_BYTES = 256 * 1024 * 1024
/** Each position of that search takes as long as the checksum of this many bytes. */
const SEARCH_STEP_BYTES = 32
/** The unit that a disk writes atomically. */
const SECTOR_BYTES = 512
/** The number of trailing zeros which shows that a file got its length, but not its content. */
const MIN_UNWRITTEN_BYTES = 32

/** The readable beginning of a log file. */
export interface LogFileScan {
  /** The offset after the last record before any invalid bytes. */
  readonly intactBytes: number
  /** The payload of each complete write, in its parts. */
  readonly writes: ReadonlyArray<readonly Uint8Array[]>
  /**
   * The kind of the remaining bytes. Any crash can leave a `torn` write. A `hole` has empty sectors before intact
   * records, which a power loss can cause. No crash explains `damaged` bytes.
   */
  readonly tail: 'none' | 'torn' | 'hole' | 'damaged'
}

/** Converts a CRC-32C to the form in which LevelDB and RocksDB store it. */
export const maskedCrc = (crc: number): number => (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0

function unmaskedCrc(masked: number): number {
  const rotated = (masked - 0xa282ead8) >>> 0
  return ((rotated >>> 17) | (rotated << 15)) >>> 0
}

/** Checks all records of a write-ahead log or a MANIFEST. */
export function scanLogFile(file: Uint8Array): LogFileScan {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.length)
  const writes: Uint8Array[][] = []
  let parts: Uint8Array[] = []
  for (let at = 0; at < bytes.length;) {
    if (!isIntact(bytes, at)) return { intactBytes: at, writes, tail: classifyTail(bytes, at) }
    const type = bytes[at + TYPE_OFFSET]
    const end = recordEnd(bytes, at)
    if (type === FULL_TYPE || type === FIRST_TYPE) parts = []
    parts.push(bytes.subarray(at + HEADER_BYTES, end))
    if (type === FULL_TYPE || type === LAST_TYPE) writes.push(parts)
    at = blockEnd(at) - end < HEADER_BYTES ? blockEnd(at) : end
  }
  return { intactBytes: bytes.length, writes, tail: 'none' }
}

/** A complete write of a log, or the offset of bytes that are none. A `torn` write ends the file, as after a crash. */
export type LogItem =
  | { readonly kind: 'write'; readonly offset: number; readonly payload: Uint8Array }
  | { readonly kind: 'damaged' | 'torn'; readonly offset: number }

/**
 * Returns all writes of a log that can be read, including those after damaged bytes.
 * @param logNumber the number in the file's name, which separates the records of a reused log from its earlier content
 */
export function* salvageLogFile(file: Uint8Array, logNumber: number): Generator<LogItem> {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.length)
  // The first record may be damaged, incomplete, or from the earlier use of a log that has no write yet.
  const isReused =
    bytes.length >= REUSED_HEADER_BYTES &&
    !isIntact(bytes, 0) &&
    ((numberAt(bytes, 0) === logNumber && (bytes[TYPE_OFFSET] ?? 0) > LAST_TYPE) ||
      hasReusedRecord(bytes, 0, (number) => number <= logNumber))
  const headerBytes = isReused ? REUSED_HEADER_BYTES : HEADER_BYTES
  const looksOwn = (at: number): boolean =>
    isReused ? numberAt(bytes, at) === logNumber && looksComplete(bytes, at, true) : looksComplete(bytes, at)
  let searchedBytes = 0
  let write: { readonly offset: number; readonly parts: Uint8Array[] } | undefined
  let invalidAt: number | undefined
  for (let at = 0; at + headerBytes <= bytes.length;) {
    const end = at + headerBytes + bytes.readUInt16LE(at + 4)
    if (!looksOwn(at) || !checksumMatches(bytes, at, end)) {
      invalidAt ??= at
      searchedBytes += SEARCH_STEP_BYTES + (looksOwn(at) ? end - at : 0)
      at = searchedBytes < MAX_SEARCHED_BYTES ? at + 1 : blockEnd(at)
      continue
    }
    const type = (bytes[at + TYPE_OFFSET] as number) - (isReused ? REUSED_TYPE_OFFSET : 0)
    const isFirst = type === FULL_TYPE || type === FIRST_TYPE
    const lostAt = invalidAt ?? (isFirst ? write?.offset : undefined)
    if (lostAt !== undefined) yield { kind: 'damaged', offset: lostAt }
    if (lostAt !== undefined || isFirst) write = isFirst ? { offset: at, parts: [] } : undefined
    invalidAt = undefined
    write?.parts.push(file.subarray(at + headerBytes, end))
    if (write !== undefined && (type === FULL_TYPE || type === LAST_TYPE)) {
      const { offset, parts } = write
      yield { kind: 'write', offset, payload: parts.length === 1 ? (parts[0] as Uint8Array) : joinBytes(parts) }
      write = undefined
    }
    at = blockEnd(at) - end < headerBytes ? blockEnd(at) : end
  }
  // Zeros are space that was never written.
  if (invalidAt === undefined || isZero(bytes.subarray(invalidAt))) {
    if (write !== undefined) yield { kind: 'torn', offset: write.offset }
    return
  }
  const kind = isReused ? classifyReusedTail(bytes, invalidAt, logNumber) : classifyCut(bytes, invalidAt, HEADER_BYTES)
  if (kind !== 'none') yield { kind, offset: invalidAt }
  else if (write !== undefined) yield { kind: 'torn', offset: write.offset }
}

/** Decides whether an invalid last record is invalid only because the file ends inside it. */
function classifyCut(bytes: Buffer, at: number, headerBytes: number): 'torn' | 'damaged' {
  const end = at + headerBytes + bytes.readUInt16LE(at + 4)
  const hasOnlyWrongLength = checksumMatches(bytes, at, bytes.length)
  return end > bytes.length && end <= blockEnd(at) && !hasOnlyWrongLength ? 'torn' : 'damaged'
}

/** Classifies the bytes after the last record of a reused log, where an incomplete write continues with earlier content. */
function classifyReusedTail(bytes: Buffer, at: number, logNumber: number): 'none' | 'torn' | 'damaged' {
  const isOwn = numberAt(bytes, at) === logNumber
  // Earlier content rarely has a number like ours, and must not pass the next check by chance.
  if (!isOwn && !differsInOneByte(numberAt(bytes, at), logNumber)) return 'none'
  if (hasOneChangedByte(bytes, at)) return 'damaged'
  if (!isOwn) return 'none'
  const hasEarlierContent = hasReusedRecord(bytes, at, (number) => number < logNumber)
  return hasEarlierContent ? 'torn' : classifyCut(bytes, at, REUSED_HEADER_BYTES)
}

/** Whether an intact record of a reused log, with a fitting number, begins within two blocks from an offset. */
function hasReusedRecord(bytes: Buffer, from: number, fits: (logNumber: number) => boolean): boolean {
  const searchEnd = Math.min(blockEnd(from) + LOG_BLOCK_BYTES, bytes.length - REUSED_HEADER_BYTES)
  for (let at = from; at <= searchEnd; at += 1) {
    if (looksComplete(bytes, at, true) && fits(numberAt(bytes, at)) && checksumMatches(bytes, at, reusedEnd(bytes, at)))
      return true
  }
  return false
}

/** Whether a record of a reused log would be intact with another value in one byte, which proves that it was complete. */
function hasOneChangedByte(bytes: Buffer, at: number): boolean {
  const storedCrc = bytes.readUInt32LE(at)
  const start = at + TYPE_OFFSET
  const end = reusedEnd(bytes, at)
  // The checksum of each other length, one byte after the other.
  for (
    let crc = crc32c(bytes, 0, start, at + REUSED_HEADER_BYTES), next = at + REUSED_HEADER_BYTES;
    next < Math.min(bytes.length, blockEnd(at));
  ) {
    crc = crc32c(bytes, crc, next, ++next)
    if (maskedCrc(crc) === storedCrc && next !== end) return true
  }
  if (end > Math.min(bytes.length, blockEnd(at))) return false
  const content = bytes.subarray(start, end)
  return differsInOneByte(maskedCrc(crc32c(content)), storedCrc) || isOneByteAway(content, unmaskedCrc(storedCrc))
}

const blockEnd = (offset: number): number => offset - (offset % LOG_BLOCK_BYTES) + LOG_BLOCK_BYTES
const recordEnd = (bytes: Buffer, at: number): number => at + HEADER_BYTES + bytes.readUInt16LE(at + 4)
const reusedEnd = (bytes: Buffer, at: number): number => recordEnd(bytes, at) + REUSED_HEADER_BYTES - HEADER_BYTES
const numberAt = (bytes: Buffer, at: number): number => bytes.readUInt32LE(at + HEADER_BYTES)
const differsInOneByte = (left: number, right: number): boolean =>
  left !== right && [0, 8, 16, 24].some((bit) => ((left ^ right) & ~(0xff << bit)) === 0)
const isZero = (bytes: Uint8Array): boolean =>
  !bytes[0] && Buffer.compare(bytes.subarray(1), bytes.subarray(0, -1)) === 0

const checksumMatches = (bytes: Buffer, recordStart: number, end: number): boolean =>
  maskedCrc(crc32c(bytes, 0, recordStart + TYPE_OFFSET, end)) === bytes.readUInt32LE(recordStart)

function looksComplete(bytes: Buffer, at: number, isReused = false): boolean {
  const type = (bytes[at + TYPE_OFFSET] ?? 0) - (isReused ? REUSED_TYPE_OFFSET : 0)
  if (type < FULL_TYPE || type > LAST_TYPE) return false
  return (isReused ? reusedEnd : recordEnd)(bytes, at) <= Math.min(bytes.length, blockEnd(at))
}

const isIntact = (bytes: Buffer, recordStart: number): boolean =>
  looksComplete(bytes, recordStart) && checksumMatches(bytes, recordStart, recordEnd(bytes, recordStart))

/**
 * Whether a single flipped bit explains a record's wrong checksum. Empty sectors alone do not prove a torn write,
 * because a value can consist of zeros.
 */
function hasFlippedBit(bytes: Buffer, at: number): boolean {
  if (!looksComplete(bytes, at)) return false
  const start = at + TYPE_OFFSET
  const storedCrc = bytes.readUInt32LE(at)
  const offset = findFlippedByte(bytes.subarray(start, recordEnd(bytes, at)), (crc) => maskedCrc(crc) === storedCrc)
  if (offset === undefined) return false
  const flippedOffset = start + offset
  // If the sector is empty from that byte on, a torn write explains the missing bit as well.
  return !isZero(bytes.subarray(flippedOffset, flippedOffset - (flippedOffset % SECTOR_BYTES) + SECTOR_BYTES))
}

/** Decides whether a crash can explain the first invalid record and the bytes after it. */
function classifyTail(bytes: Buffer, at: number): LogFileScan['tail'] {
  if (at + HEADER_BYTES > bytes.length) return 'torn'
  // If the checksum fits the rest of the file, the record was fully written and only its length is wrong.
  if (checksumMatches(bytes, at, bytes.length)) return 'damaged'
  if (hasFlippedBit(bytes, at)) return 'damaged'
  const end = recordEnd(bytes, at)
  let hasEmptySector = false
  for (let sector = at - (at % SECTOR_BYTES); sector < Math.min(end, bytes.length); sector += SECTOR_BYTES) {
    hasEmptySector ||= isZero(bytes.subarray(Math.max(sector, at), sector + SECTOR_BYTES))
  }
  for (let laterOffset = at + 1; laterOffset < bytes.length; laterOffset += 1) {
    if (isIntact(bytes, laterOffset)) return hasEmptySector ? 'hole' : 'damaged'
  }
  if (hasEmptySector || isZero(bytes.subarray(Math.min(end - 1, bytes.length - MIN_UNWRITTEN_BYTES)))) return 'torn'
  return looksComplete(bytes, at) || end === bytes.length ? 'damaged' : 'torn'
}
