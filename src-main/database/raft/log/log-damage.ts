import { SandboxError, type ErrorDetails } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { decodeRecordHeader, recordBytes } from './log-record'
import type { SegmentHeader } from './segment'

/** The unit that a disk writes atomically. */
const SECTOR_BYTES = 512

/** Returns the error for durable bytes that have changed. */
export function logDamagedError(path: string, offset: number, reason: Text, details: ErrorDetails = {}): SandboxError {
  return new SandboxError('RAFT_LOG_DAMAGED', text('dataErrors.logDamaged', { path, offset, reason }), {
    advice: text('advice.rebuild'),
    details: { path, offset, ...details },
  })
}

/** The fields of a segment's header that distinguish its records from old data in a reused file. */
export type SegmentIdentity = Pick<SegmentHeader, 'sequence' | 'reusedBytes'>

/**
 * Whether the invalid bytes at `offset` can be a torn write, which was never acknowledged. They cannot if a later
 * record says that they were durable, or if a later record is intact and no sector in between is empty: a crash leaves
 * whole sectors unwritten, it does not change single bytes. In a reused file, unwritten sectors contain old data, so
 * only the first rule applies.
 * @param segment undefined if the first record is unreadable; then records of any segment count
 */
export function canBeTornTail(bytes: Uint8Array, offset: number, segment: SegmentIdentity | undefined): boolean {
  let nextIntactOffset: number | undefined
  // Skip the whole record: a replica's record contains nested ones, which were written together with it.
  const ownHeader = decodeRecordHeader(bytes, offset, segment?.sequence)
  const searchFrom = ownHeader === undefined ? alignUp(offset + 1, 8) : offset + recordBytes(ownHeader.payloadLength)
  for (let position = searchFrom; position < bytes.length; position += 8) {
    const header = decodeRecordHeader(bytes, position, segment?.sequence)
    if (header === undefined) continue
    if (header.durableOffset > offset) return false
    nextIntactOffset ??= position
  }
  if (nextIntactOffset === undefined || (segment !== undefined && offset < segment.reusedBytes)) return true
  return hasEmptySector(bytes, offset, nextIntactOffset)
}

/** Returns the end of the torn write after the last valid record, which ends at `end`. Without one, it returns `end`. */
export function endOfTornTail(bytes: Uint8Array, end: number, { sequence, reusedBytes }: SegmentIdentity): number {
  const dataEnd = Math.max(endOfRecords(bytes), end)
  if (dataEnd > reusedBytes) return dataEnd
  // In a reused file, only record headers distinguish the torn write from old data.
  let tornEnd = end
  for (let position = end; position < dataEnd; position += 8) {
    const header = decodeRecordHeader(bytes, position, sequence)
    if (header !== undefined) tornEnd = Math.min(position + recordBytes(header.payloadLength), dataEnd)
  }
  return tornEnd
}

/** Returns the length of `bytes` without trailing zeros, rounded up to a record boundary. */
function endOfRecords(bytes: Uint8Array): number {
  let end = bytes.length
  while (end > 0 && bytes[end - 1] === 0) end -= 1
  return Math.min(alignUp(end, 8), bytes.length)
}

function hasEmptySector(bytes: Uint8Array, start: number, end: number): boolean {
  for (let sectorStart = start - (start % SECTOR_BYTES); sectorStart < end; sectorStart += SECTOR_BYTES) {
    // The bytes before `start` belong to an earlier record, so they need not be zero.
    if (isZero(bytes, Math.max(sectorStart, start), Math.min(sectorStart + SECTOR_BYTES, bytes.length))) return true
  }
  return false
}

function isZero(bytes: Uint8Array, start: number, end: number): boolean {
  for (let position = start; position < end; position += 1) if (bytes[position] !== 0) return false
  return true
}

function alignUp(value: number, alignment: number): number {
  return Math.ceil(value / alignment) * alignment
}
