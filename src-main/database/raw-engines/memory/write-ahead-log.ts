import { crc32c } from '#base/bytes/crc32c'
import type { Disk, DiskFile } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { FrameReader, FrameWriter } from '../process/frames'
import { readOperation, writeOperation } from '../process/operation-fields'
import type { RawWriteOperation } from '../raw-write-batch'

/** A record is a frame (see frames.ts) with the number of the batch, followed by its CRC-32C as u32. */
const RECORD_FRAME_TYPE = 1
const CHECKSUM_BYTES = 4

interface LogFile {
  readonly file: DiskFile
  end: number
  isFull: boolean
}

interface LogRecord {
  readonly batchNumber: number
  /** The number of the last batch that was durable when this one was written. */
  readonly syncedBatchNumber: number
  readonly operations: readonly RawWriteOperation[]
  /** The file offset after the record. */
  readonly end: number
}

/**
 * The write-ahead log (WAL) of an in-memory engine: the consecutively numbered batches since the last image. Calls must
 * not overlap.
 */
export class WriteAheadLog {
  readonly #disk: Disk
  readonly #directory: string
  /** The open log files, oldest first. */
  #files: LogFile[] = []
  #lastBatchNumber = 0
  #syncedBatchNumber = 0

  constructor(disk: Disk, directory: string) {
    this.#disk = disk
    this.#directory = directory
  }

  /**
   * Yields the batches after `last`, in order. It ends at an unsynced batch that a power loss has torn.
   * @throws SandboxError ENGINE_CORRUPTION if a synced batch is missing
   */
  static async *read(disk: Disk, directory: string, last: number): AsyncGenerator<readonly RawWriteOperation[], void> {
    let nextBatchNumber = last + 1
    const fileNumbers = await listFileNumbers(disk, directory)
    for (const [position, firstBatchNumber] of fileNumbers.entries()) {
      const path = pathOf(directory, firstBatchNumber)
      // A failed write can leave a batch in this file whose number is used again in the next file. The later batch wins.
      const nextFileNumber = fileNumbers[position + 1] ?? Infinity
      const bytes = Buffer.from(await disk.readFile(path))
      for (let offset = 0; offset < bytes.length;) {
        const record = recordAt(bytes, offset)
        offset = record?.end ?? offset + 1
        if (record === undefined || record.batchNumber < nextBatchNumber || record.batchNumber >= nextFileNumber)
          continue
        if (record.batchNumber === nextBatchNumber) {
          nextBatchNumber += 1
          yield record.operations
        } else if (record.syncedBatchNumber >= nextBatchNumber) {
          throw new SandboxError(
            'ENGINE_CORRUPTION',
            text('dataErrors.dataDamaged', { what: text('damageReasons.record.batchMissing', { path }) }),
          )
        }
      }
    }
  }

  /** Durably removes the log files of earlier processes, because their numbers are used again. */
  static async removeAll(disk: Disk, directory: string): Promise<void> {
    const fileNumbers = await listFileNumbers(disk, directory)
    for (const number of fileNumbers) await disk.remove(pathOf(directory, number))
    if (fileNumbers.length > 0) await disk.syncDirectory(directory)
  }

  /** Writes a batch to the log. It is durable only after {@link sync}. */
  async append(batchNumber: number, operations: readonly RawWriteOperation[]): Promise<void> {
    const fields = new FrameWriter().number(this.#syncedBatchNumber).number(operations.length)
    for (const operation of operations) writeOperation(fields, operation)
    const frame = fields.finish(batchNumber, RECORD_FRAME_TYPE)
    const checksum = new DataView(new ArrayBuffer(CHECKSUM_BYTES))
    checksum.setUint32(0, crc32c(frame), true)
    const logFile = await this.#currentFile(batchNumber)
    await logFile.file.writeMany(logFile.end, [frame, new Uint8Array(checksum.buffer)])
    logFile.end += frame.length + CHECKSUM_BYTES
    this.#lastBatchNumber = batchNumber
  }

  async sync(): Promise<void> {
    const lastBatchNumber = this.#lastBatchNumber
    for (const { file } of this.#files) await file.sync()
    await this.#disk.syncDirectory(this.#directory)
    this.#syncedBatchNumber = lastBatchNumber
  }

  /** Sends later batches to a new file. Once an image covers the old files, call the returned function to remove them. */
  rotate(): () => Promise<void> {
    // An empty file stays in use, because it is already named after the next batch.
    const oldFiles = this.#files.filter(({ end }) => end > 0)
    for (const logFile of oldFiles) logFile.isFull = true
    return async () => {
      this.#files = this.#files.filter((logFile) => !oldFiles.includes(logFile))
      for (const { file } of oldFiles) {
        await file.close()
        await this.#disk.remove(file.path)
      }
    }
  }

  async close(): Promise<void> {
    for (const { file } of this.#files) await file.close()
  }

  async #currentFile(batchNumber: number): Promise<LogFile> {
    const lastFile = this.#files.at(-1)
    if (lastFile !== undefined && !lastFile.isFull) return lastFile
    const file = await this.#disk.open(pathOf(this.#directory, batchNumber), { mode: 'open-or-create' })
    const newFile = { file, end: 0, isFull: false }
    this.#files.push(newFile)
    return newFile
  }
}

const pathOf = (directory: string, firstBatchNumber: number) => `${directory}/log-${firstBatchNumber}`

/** Returns the number of the first batch of each file, ascending. */
async function listFileNumbers(disk: Disk, directory: string): Promise<readonly number[]> {
  const matches = (await disk.list(directory)).map(({ name }) => /^log-(\d+)$/.exec(name)?.[1])
  return matches.flatMap((number) => (number === undefined ? [] : [Number(number)])).sort((a, b) => a - b)
}

/** Decodes the record at an offset, or returns undefined if there is no intact one. */
function recordAt(bytes: Buffer, start: number): LogRecord | undefined {
  // Check the type before the checksum, because the search for records after a torn one tries each offset.
  if (start + 9 > bytes.length || bytes[start + 8] !== RECORD_FRAME_TYPE) return undefined
  const end = start + 4 + bytes.readUInt32LE(start)
  if (end + CHECKSUM_BYTES > bytes.length) return undefined
  const frame = bytes.subarray(start, end)
  if (crc32c(frame) !== bytes.readUInt32LE(end)) return undefined
  const fields = new FrameReader(frame)
  const syncedBatchNumber = fields.number()
  const operations = fields.list(() => readOperation(fields))
  return { batchNumber: fields.id, syncedBatchNumber, operations, end: end + CHECKSUM_BYTES }
}
