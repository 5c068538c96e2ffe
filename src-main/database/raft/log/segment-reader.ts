import type { Disk, DiskFile } from '#base/env'
import { text } from '#locales/database/text'
import type { Entry, EntryType } from '../core/model/entry'
import { logDamagedError } from './log-damage'
import type { LogPositions } from './log-positions'
import { RecordType, decodeRecordHeader, isPayloadIntact, payloadOf } from './log-record'
import type { Segment } from './segment'

const entryTypeByRecordType: Readonly<Record<number, EntryType | undefined>> = {
  [RecordType.entryNormal]: 'command',
  [RecordType.entryMembership]: 'membership',
}

/** The maximum size of one read, unless a single record is longer. */
const MAX_READ_BYTES = 4 * 1024 * 1024
/** The largest gap of other regions' records across which two entries are still read together. */
const MAX_SKIPPED_BYTES = 64 * 1024

/** A request for the entries `[low, high)` of one replica. */
export interface EntryReadRequest {
  readonly low: number
  readonly high: number
  readonly maxBytes: number
  readonly positions: LogPositions
  /** The replica's number in the log. */
  readonly identity: number
}

interface PlannedEntry {
  readonly term: number
  /** The offset of the record from the beginning of the read. */
  readonly bufferOffset: number
}

/**
 * Reads as many of the wanted entries as a single disk read allows, but at least one.
 * @throws SandboxError RAFT_LOG_DAMAGED, DISK_*
 */
export async function readStoredEntries(
  disk: Disk,
  directory: string,
  segment: Segment,
  request: EntryReadRequest,
): Promise<readonly Entry[]> {
  const { offset, length, planned, isSparse } = planRead(segment, request)
  const path = `${directory}/${segment.name}`
  const bytes = await readBytes(disk, path, segment.file, offset, length)
  return planned.map(({ term, bufferOffset }, position) => {
    const header = decodeRecordHeader(bytes, bufferOffset, segment.sequence)
    const index = request.low + position
    const type = header === undefined ? undefined : entryTypeByRecordType[header.type]
    const isExpected = header?.index === index && header.term === term && header.identity === request.identity
    if (header === undefined || type === undefined || !isExpected || !isPayloadIntact(bytes, bufferOffset, header)) {
      throw logDamagedError(path, offset + bufferOffset, text('damageReasons.log.entryMissing', { index, term }), {
        index,
        term,
      })
    }
    const data = payloadOf(bytes, bufferOffset, header)
    // After a sparse read, a view would keep the records of other regions in memory.
    return { term, index, type, data: isSparse ? data.slice() : data }
  })
}

/** Selects the entries that one disk read covers. `isSparse` means that most of its bytes belong to other records. */
function planRead({ sequence, writtenBytes }: Segment, { low, high, maxBytes, positions }: EntryReadRequest) {
  const { offset } = positions.position(low)
  const planned: PlannedEntry[] = []
  let length = 0
  let entryBytes = 0
  for (let index = low; index < high; index += 1) {
    const position = positions.position(index)
    const bufferOffset = position.offset - offset
    const isNear = position.segment === sequence && bufferOffset >= length && bufferOffset - length <= MAX_SKIPPED_BYTES
    const isWritten = position.offset + position.length <= writtenBytes
    const fits = entryBytes + position.length <= maxBytes && bufferOffset + position.length <= MAX_READ_BYTES
    if (planned.length > 0 && !(isNear && isWritten && fits)) break
    planned.push({ term: position.term, bufferOffset })
    length = bufferOffset + position.length
    entryBytes += position.length
  }
  return { offset, length, planned, isSparse: length > 2 * entryBytes }
}

async function readBytes(
  disk: Disk,
  path: string,
  openFile: DiskFile | undefined,
  offset: number,
  length: number,
): Promise<Uint8Array> {
  if (openFile !== undefined) return await openFile.read(offset, length)
  const file = await disk.open(path, { mode: 'open', readOnly: true })
  try {
    return await file.read(offset, length)
  } finally {
    await file.close()
  }
}
