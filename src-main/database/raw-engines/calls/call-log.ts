import type { Clock, Disk, DiskFile } from '../../../base/env'
import { makeDurableDirectory, parentPath } from '../../../base/env'
import { SerialQueue } from '../../../base/queues'
import type { CallText } from './call-text'
import type { EngineCall } from './watched-engine'

const WRITE_EVERY_MS = 1_000
const CHUNK_BYTES = 256 * 1024
const MAX_FILE_BYTES = 64 * 1024 * 1024

export interface CallLogOptions {
  readonly disk: Disk
  readonly clock: Clock
  /** The path of the log without its ending: `/traces/store-1` becomes `store-1.ops`, then `store-1-2.ops`. */
  readonly path: string
  readonly text: CallText
  readonly onFailure: (thrown: unknown) => void
}

/** Writes the calls of an engine to files that `dingo-sandbox engine replay` reads. */
export class CallLog {
  readonly #options: CallLogOptions
  readonly #writes = new SerialQueue()
  /** Lines are encoded at once: kept as strings, they would burden the garbage collector. */
  #chunk = Buffer.allocUnsafe(CHUNK_BYTES)
  #used = 0
  #isTimerSet = false
  #file: DiskFile | undefined
  #fileBytes = 0
  #files = 0

  constructor(options: CallLogOptions) {
    this.#options = options
  }

  add(call: EngineCall): void {
    const line = `${this.#options.text.line(call)}\n`
    const mostBytes = 3 * line.length
    if (this.#used + mostBytes > this.#chunk.length) this.#writeSoon(Math.max(CHUNK_BYTES, mostBytes))
    this.#used += this.#chunk.write(line, this.#used)
    if (!this.#isTimerSet) {
      this.#isTimerSet = true
      this.#options.clock.setTimer(WRITE_EVERY_MS, () => {
        this.#isTimerSet = false
        this.#writeSoon()
      })
    }
  }

  async close(): Promise<void> {
    this.#writeSoon()
    await this.#writes.run(async () => this.#file?.close())
  }

  #writeSoon(nextBytes = CHUNK_BYTES): void {
    const bytes = this.#chunk.subarray(0, this.#used)
    this.#chunk = Buffer.allocUnsafe(nextBytes)
    this.#used = 0
    if (bytes.length === 0) return
    // A failed recording does not stop the cluster.
    this.#writes.run(() => this.#write(bytes)).catch(this.#options.onFailure)
  }

  async #write(bytes: Uint8Array): Promise<void> {
    if (this.#file === undefined || this.#fileBytes + bytes.length > MAX_FILE_BYTES) await this.#nextFile()
    await this.#file?.write(this.#fileBytes, bytes)
    this.#fileBytes += bytes.length
  }

  async #nextFile(): Promise<void> {
    const { disk, path, text } = this.#options
    await this.#file?.close()
    this.#files += 1
    const name = `${path}${this.#files === 1 ? '' : `-${String(this.#files)}`}.ops`
    await makeDurableDirectory(disk, parentPath(name))
    this.#file = await disk.open(name, { mode: 'open-or-create' })
    await this.#file.truncate(0)
    const head = new TextEncoder().encode(text.head)
    await this.#file.write(0, head)
    this.#fileBytes = head.length
  }
}
