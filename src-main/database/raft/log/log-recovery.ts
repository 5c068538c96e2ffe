// Recovery must distinguish a write that a crash interrupted, which was never acknowledged and can be dropped, from
// damage to durable data, which must stop the log from opening. log-record.ts has the format.
//
// 1. Take the last run of segments with consecutive numbers. Older ones were being removed.
// 2. Replay their records in order. Each must match its checksum and continue the chain of checksums.
// 3. Accept invalid bytes only at the end of the last segment, and only if an interrupted write can explain them.
// 4. Unless the log was closed normally, move those bytes to a file of their own, and write again what no record
//    proves to be durable.
// 5. Check that no segment is missing that the replayed records need.
//
// Damage to the last synced batch after a crash looks like an interrupted write, and in a reused file so does damage to
// the last two. The other members of the group still have these entries.

import { markCovered } from '#base/coverage-points'
import type { DirectoryEntry, Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { canBeTornTail, logDamagedError, endOfTornTail } from './log-damage'
import { RecordType, continuesChain, decodeRecordHeader, isPayloadIntact, payloadOf, recordBytes } from './log-record'
import { LogReplay } from './replica-log-state'
import {
  damagedBytesName,
  decodeSegmentHeader,
  parseSegmentName,
  segmentName,
  SPARE_SEGMENT_NAME,
  type Segment,
  type SegmentHeader,
} from './segment'
import { newSegment } from './segment-encoder'

/** The state of a store's log after recovery. */
export interface RecoveredLog {
  readonly replay: LogReplay
  /** The segments, sorted by their sequence numbers. The last one can be continued. */
  readonly segments: readonly Segment[]
  /** The segments whose removal a crash interrupted. They were not read, so they may be damaged. */
  readonly obsolete: readonly Segment[]
  /** The torn write that was removed from the end, if any, and the file that keeps its bytes. */
  readonly tornWrite:
    | { readonly segment: string; readonly offset: number; readonly bytes: number; readonly keptAs: string }
    | undefined
  /** Whether a record proves that the directory is durable. */
  readonly hasDurableData: boolean
}

/**
 * Replays a log's segments after a start. It removes a torn write at the end and saves its bytes, finishes interrupted
 * operations, and refuses all other damage.
 * @throws SandboxError RAFT_LOG_DAMAGED naming file and offset, DISK_*
 */
export async function recoverLog(disk: Disk, directory: string): Promise<RecoveredLog> {
  const directoryEntries = await listIfExists(disk, directory)
  const names = directoryEntries.filter(({ kind }) => kind === 'file').map(({ name }) => name)
  // New records in the spare file were never acknowledged: that happens only after it is renamed.
  if (names.includes(SPARE_SEGMENT_NAME)) await disk.remove(`${directory}/${SPARE_SEGMENT_NAME}`)
  return await new LogRecovery(directory, disk).run(names, (name) => disk.readFile(`${directory}/${name}`))
}

/**
 * Replays a log as {@link recoverLog} does, but changes no file.
 * @param names the names of the files in the directory, in ascending order
 * @throws SandboxError RAFT_LOG_DAMAGED naming file and offset, and the errors of `readFile`
 */
export async function replayLog(directory: string, names: readonly string[], readFile: ReadFile): Promise<LogReplay> {
  return (await new LogRecovery(directory, undefined).run(names, readFile)).replay
}

type ReadFile = (name: string) => Promise<Uint8Array>

class LogRecovery {
  /** The disk on which interrupted writes are repaired, or undefined if they stay. */
  readonly #disk: Disk | undefined
  readonly #directory: string
  readonly #replay = new LogReplay()
  readonly #segments: Segment[] = []
  #tornWrite: RecoveredLog['tornWrite']
  #hasDurableData = false

  constructor(directory: string, disk: Disk | undefined) {
    this.#disk = disk
    this.#directory = directory
  }

  async run(names: readonly string[], readFile: ReadFile): Promise<RecoveredLog> {
    const sequences = names.map(parseSegmentName).filter((sequence) => sequence !== undefined)
    // Segments are removed in order, but a crash can restore some of them.
    const start = sequences.findLastIndex((sequence, position) => sequence - 1 !== sequences[position - 1])
    const neededSequences = sequences.slice(Math.max(0, start))
    for (const sequence of neededSequences) {
      const name = segmentName(sequence)
      const bytes = await readFile(name)
      const isLast = sequence === neededSequences.at(-1)
      if (!isLast || !(await this.#removeIfUnfinished(name, bytes))) await this.#readSegment(sequence, bytes, isLast)
    }
    this.#checkNoSegmentMissing(neededSequences[0])
    return {
      replay: this.#replay,
      segments: this.#segments,
      obsolete: sequences.slice(0, Math.max(0, start)).map((sequence) => newSegment(sequence)),
      tornWrite: this.#tornWrite,
      hasDurableData: this.#hasDurableData,
    }
  }

  #checkNoSegmentMissing(firstSequence: number | undefined): void {
    const { firstNeeded, incomplete } = this.#replay
    if (firstSequence === undefined || (firstSequence <= firstNeeded && incomplete === undefined)) return
    const missing = segmentName(firstSequence > firstNeeded ? firstNeeded : firstSequence - 1)
    throw logDamagedError(
      this.#pathOf(segmentName(firstSequence)),
      0,
      text('damageReasons.log.segmentMissing', { missing }),
    )
  }

  /**
   * Removes the last segment if a crash interrupted its creation, and returns whether it did. The segment before it is
   * durable and can be continued.
   */
  async #removeIfUnfinished(name: string, bytes: Uint8Array): Promise<boolean> {
    const path = this.#pathOf(name)
    const header = decodeRecordHeader(bytes, 0, 0)
    if (header !== undefined && isPayloadIntact(bytes, 0, header)) return false
    if (!canBeTornTail(bytes, 0, undefined)) throw logDamagedError(path, 0, text('damageReasons.log.firstRecord'))
    await this.#quarantine(name, 0, bytes)
    await this.#disk?.remove(path)
    await this.#disk?.syncDirectory(this.#directory)
    return true
  }

  async #readSegment(sequence: number, bytes: Uint8Array, isLast: boolean): Promise<void> {
    const path = this.#pathOf(segmentName(sequence))
    const segmentHeader = this.#readSegmentHeader(path, bytes, sequence)
    const previousSegment = this.#segments.at(-1)
    if (previousSegment !== undefined && previousSegment.checksum !== segmentHeader.previousChecksum) {
      throw logDamagedError(path, 0, text('damageReasons.log.notContinued', { previous: previousSegment.name }))
    }
    const { end, checksum, trailer, provenDurable } = this.#replayRecords(path, bytes, segmentHeader)
    this.#hasDurableData ||= provenDurable > 0
    // An interrupted write may have replaced a part of the trailer.
    const tail = trailer === undefined ? segmentHeader : { ...segmentHeader, reusedBytes: Number.POSITIVE_INFINITY }
    if (end < bytes.length && !(isLast && canBeTornTail(bytes, trailer?.offset ?? end, tail))) {
      throw logDamagedError(path, end, text('damageReasons.log.noRecord'))
    }
    if (trailer === undefined && !isLast) throw logDamagedError(path, end, text('damageReasons.log.noClosingRecord'))
    const sizes = { encodedBytes: end, writtenBytes: end, durableBytes: end, preallocatedBytes: end }
    const segment = { ...newSegment(sequence, segmentHeader.reusedBytes), ...sizes, checksum }
    this.#segments.push(segment)
    if (!isLast) return
    if (trailer?.offset === provenDurable && end === bytes.length) resumeBeforeTrailer(segment, trailer)
    else await this.#repairLastSegment(segment, bytes, provenDurable)
  }

  #readSegmentHeader(path: string, bytes: Uint8Array, sequence: number): SegmentHeader {
    const header = decodeRecordHeader(bytes, 0, 0)
    const isIntact = header !== undefined && isPayloadIntact(bytes, 0, header)
    const segmentHeader = isIntact ? decodeSegmentHeader(payloadOf(bytes, 0, header)) : undefined
    if (segmentHeader === undefined) throw logDamagedError(path, 0, text('damageReasons.log.firstRecord'))
    if (segmentHeader.sequence !== sequence)
      throw logDamagedError(path, 0, text('damageReasons.log.otherSegment', { sequence: segmentHeader.sequence }))
    return segmentHeader
  }

  /** Replays a segment's records up to the first invalid one. Returns where they end, and how far they prove durability. */
  #replayRecords(path: string, bytes: Uint8Array, { sequence, previousChecksum }: SegmentHeader) {
    let at = 0
    let checksum = previousChecksum
    let trailer: Trailer | undefined
    let provenDurable = 0
    for (;;) {
      const header = decodeRecordHeader(bytes, at, at === 0 ? 0 : sequence)
      if (header === undefined || !isPayloadIntact(bytes, at, header) || !continuesChain(bytes, at, header, checksum)) {
        return { end: at, checksum, trailer, provenDurable }
      }
      const problem = this.#replay.apply(header, payloadOf(bytes, at, header), sequence, at)
      if (problem !== undefined) throw logDamagedError(path, at, problem)
      trailer = header.type === RecordType.trailer ? { offset: at, checksumBefore: checksum } : undefined
      provenDurable = header.durableOffset
      checksum = header.rollingChecksum
      at += recordBytes(header.payloadLength)
    }
  }

  /**
   * Removes an interrupted write, and rewrites all data that no record proves to be durable. A sync is not enough:
   * after a failed one, the system may still show data that it has dropped.
   */
  async #repairLastSegment(segment: Segment, bytes: Uint8Array, provenDurableOffset: number): Promise<void> {
    if (this.#disk === undefined) return
    const end = segment.encodedBytes
    const path = this.#pathOf(segment.name)
    // Trailing zeros were preallocated, so there is nothing to save.
    const tornBytes = bytes.subarray(end, endOfTornTail(bytes, end, segment))
    if (tornBytes.length > 0) {
      markCovered('a power loss has interrupted a write to the log')
      const keptAs = await this.#quarantine(segment.name, end, tornBytes)
      this.#tornWrite = { segment: segment.name, offset: end, bytes: tornBytes.length, keptAs }
    }
    // Without a record that proves durability, even the file's name may not be durable, so replace the whole file.
    if (provenDurableOffset === 0) await this.#disk.replaceFile(path, bytes.subarray(0, end))
    const file = await this.#disk.open(path, { mode: 'open' })
    try {
      if (provenDurableOffset > 0) {
        // After a failed sync, the system may report a length that is not on disk.
        await file.truncate(end)
        await file.write(provenDurableOffset, bytes.subarray(provenDurableOffset, end))
        await file.sync()
        await this.#disk.syncDirectory(this.#directory)
      }
      segment.file = file
    } catch (error) {
      await file.close()
      throw error
    }
  }

  /** Saves invalid bytes in a file of their own for inspection, and returns its name. */
  async #quarantine(name: string, offset: number, bytes: Uint8Array): Promise<string> {
    const fileName = damagedBytesName(name, offset)
    try {
      if (bytes.length > 0) await this.#disk?.replaceFile(this.#pathOf(fileName), bytes)
    } catch (thrown) {
      // The bytes are kept only for inspection. After a write that failed on a full disk, the log must open without them.
      if (!SandboxError.is(thrown, 'DISK_FULL')) throw thrown
    }
    return fileName
  }

  #pathOf(name: string): string {
    return `${this.#directory}/${name}`
  }
}

/** The position of the record that closes a segment, and the rolling checksum before it. */
interface Trailer {
  readonly offset: number
  readonly checksumBefore: number
}

/**
 * Prepares a cleanly closed segment for appending, without writing anything. The next record overwrites the trailer,
 * because no later record proves that the trailer is durable.
 */
function resumeBeforeTrailer(segment: Segment, { offset, checksumBefore }: Trailer): void {
  segment.encodedBytes = offset
  segment.writtenBytes = offset
  segment.durableBytes = offset
  segment.preallocatedBytes = offset
  // The file on disk may be longer than it appears: it looks the same if the shutdown's last sync failed.
  segment.mayBeLonger = true
  segment.checksum = checksumBefore
}

async function listIfExists(disk: Disk, directory: string): Promise<readonly DirectoryEntry[]> {
  try {
    return await disk.list(directory)
  } catch (error) {
    if (SandboxError.is(error, 'DISK_NOT_FOUND')) return []
    throw error
  }
}
