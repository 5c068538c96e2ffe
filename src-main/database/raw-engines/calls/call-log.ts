import { noBytes } from '#base/bytes/bytes'
import { makeDurableDirectory, parentPath, type Clock, type Disk, type DiskFile } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { formatCallFileOrigin, isWriteLine, parseCallFileOrigin } from '../operations/call-file'
import type { EngineCall } from '../raw-engine'
import type { CallFormatter } from './call-formatter'

const FLUSH_INTERVAL_MS = 1_000
const BUFFER_BYTES = 256 * 1024
const MAX_FILE_BYTES = 64 * 1024 * 1024
const FILES_OF_BOUNDED_LOG = 8
const MAX_HEADER_BYTES = 4096

/** A file of a {@link CallLog}. Numbers count from 1, and the size is in bytes. */
export interface CallLogFile {
  readonly number: number
  size: number
}

interface OpenCallFile {
  readonly file: CallLogFile
  readonly handle: DiskFile
}

export interface CallLogOptions {
  readonly disk: Disk
  readonly clock: Clock
  /** The path of the log without its extension: `/traces/store-1` becomes `store-1.ops`, then `store-1-2.ops`. */
  readonly path: string
  readonly formatter: CallFormatter
  readonly clusterId: number
  /** Whether the engine has started without data. Earlier files are then deleted. */
  readonly isEngineNew: boolean
  /** The total size above which the oldest files are deleted. Default: no limit. */
  readonly maxBytes?: number | undefined
  readonly onFailure: (thrown: unknown) => void
}

/** Writes the calls of an engine to files that `dingo-sandbox engine replay` reads. Each start of a node begins a new file. */
export class CallLog {
  readonly #options: CallLogOptions
  readonly #diskQueue = new SerialQueue()
  /** The buffer of unwritten lines. They are encoded at once, because strings would burden the garbage collector. */
  #buffer = Buffer.allocUnsafe(BUFFER_BYTES)
  #bufferedBytes = 0
  #isFlushScheduled = false
  #engineWriteCount = 0
  #engineWritesBeforeBuffer = 0
  readonly #startedAtMs: number
  readonly #files: CallLogFile[] = []
  #currentFile: OpenCallFile | undefined
  #failure: SandboxError | undefined

  constructor(options: CallLogOptions) {
    this.#options = options
    this.#startedAtMs = options.clock.wallTimeMs()
  }

  /** Buffers a call, which is written within about a second. */
  add(call: EngineCall): void {
    const line = `${this.#options.formatter.formatCall(call)}\n`
    const maxLineBytes = 3 * line.length
    if (this.#bufferedBytes + maxLineBytes > this.#buffer.length)
      this.#flushBuffer(Math.max(BUFFER_BYTES, maxLineBytes))
    this.#bufferedBytes += this.#buffer.write(line, this.#bufferedBytes)
    if (isWriteLine(line)) this.#engineWriteCount += 1
    if (!this.#isFlushScheduled) {
      this.#isFlushScheduled = true
      this.#options.clock.setTimer(FLUSH_INTERVAL_MS, () => {
        this.#isFlushScheduled = false
        this.#flushBuffer()
      })
    }
  }

  /**
   * Writes the calls so far, and lists the files, oldest first.
   * @throws SandboxError DISK_* if calls could not be written
   */
  files(): Promise<readonly CallLogFile[]> {
    this.#flushBuffer()
    return this.#diskQueue.run(async () => {
      if (this.#failure !== undefined) throw this.#failure
      return this.#files.map((file) => ({ ...file }))
    })
  }

  /**
   * Reads a part of a file. Returns no bytes if the file has been deleted.
   * @throws SandboxError DISK_*
   */
  read(fileNumber: number, offset: number, length: number): Promise<Uint8Array> {
    return this.#diskQueue.run(() => this.#readFile(fileNumber, offset, length))
  }

  async close(): Promise<void> {
    this.#flushBuffer()
    await this.#diskQueue.run(async () => this.#currentFile?.handle.close())
  }

  #flushBuffer(nextBufferBytes = BUFFER_BYTES): void {
    const bytes = this.#buffer.subarray(0, this.#bufferedBytes)
    const writesBefore = this.#engineWritesBeforeBuffer
    this.#buffer = Buffer.allocUnsafe(nextBufferBytes)
    this.#bufferedBytes = 0
    this.#engineWritesBeforeBuffer = this.#engineWriteCount
    if (bytes.length === 0) return
    void this.#diskQueue.run(async () => {
      try {
        // Recording stops at the first failure, because a replay with a gap would blame the wrong call.
        if (this.#failure === undefined) await this.#appendToFile(bytes, writesBefore)
      } catch (thrown) {
        this.#failure = SandboxError.from(thrown)
        this.#options.onFailure(thrown)
      }
    })
  }

  /** Appends lines, rotates a full file, and deletes the oldest files while the log exceeds `maxBytes`. */
  async #appendToFile(bytes: Uint8Array, writesBefore: number): Promise<void> {
    const { disk, maxBytes = Infinity } = this.#options
    const maxFileBytes = Math.min(MAX_FILE_BYTES, maxBytes / FILES_OF_BOUNDED_LOG)
    if (this.#currentFile === undefined || this.#currentFile.file.size + bytes.length > maxFileBytes) {
      this.#currentFile = await this.#openNextFile(writesBefore)
    }
    const { handle, file } = this.#currentFile
    await handle.write(file.size, bytes)
    file.size += bytes.length
    while (this.#files.length > 1 && this.#files.reduce((sum, { size }) => sum + size, 0) > maxBytes) {
      for (const oldestFile of this.#files.splice(0, 1)) await disk.remove(this.#pathOf(oldestFile.number))
    }
  }

  async #openNextFile(writesBefore: number): Promise<OpenCallFile> {
    const { disk, formatter, clusterId, isEngineNew } = this.#options
    const begins = this.#currentFile !== undefined ? 'continued' : isEngineNew ? 'empty' : 'reopened'
    await (this.#currentFile === undefined ? this.#adoptExistingFiles() : this.#currentFile.handle.close())
    const origin = formatCallFileOrigin({ clusterId, startedAtMs: this.#startedAtMs, begins, writesBefore })
    const header = new TextEncoder().encode(formatter.head + origin)
    const file = { number: (this.#files.at(-1)?.number ?? 0) + 1, size: header.length }
    await disk.replaceFile(this.#pathOf(file.number), header)
    this.#files.push(file)
    return { file, handle: await disk.open(this.#pathOf(file.number), { mode: 'open' }) }
  }

  /** Keeps the files of the node's earlier starts, unless the engine is new or they belong to another cluster. */
  async #adoptExistingFiles(): Promise<void> {
    const { disk, path, clusterId, isEngineNew } = this.#options
    const directory = parentPath(path)
    await makeDurableDirectory(disk, directory)
    const fileNumbers = (await disk.list(directory)).flatMap(({ name }) =>
      [1, Number(/-([2-9]|\d{2,})\.ops$/.exec(name)?.[1])].filter((number) =>
        this.#pathOf(number).endsWith(`/${name}`),
      ),
    )
    for (const number of fileNumbers.sort((one, other) => one - other)) {
      const origin = parseCallFileOrigin(new TextDecoder().decode(await this.#readFile(number, 0, MAX_HEADER_BYTES)))
      if (origin === undefined) continue
      if (isEngineNew || origin.clusterId !== clusterId) await disk.remove(this.#pathOf(number))
      else this.#files.push({ number, size: (await disk.status(this.#pathOf(number)))?.size ?? 0 })
    }
  }

  async #readFile(fileNumber: number, offset: number, length: number): Promise<Uint8Array> {
    const { disk } = this.#options
    if ((await disk.status(this.#pathOf(fileNumber))) === undefined) return noBytes
    const file = await disk.open(this.#pathOf(fileNumber), { mode: 'open', readOnly: true })
    try {
      return await file.read(offset, length)
    } finally {
      await file.close()
    }
  }

  #pathOf(fileNumber: number): string {
    return `${this.#options.path}${fileNumber === 1 ? '' : `-${fileNumber}`}.ops`
  }
}
