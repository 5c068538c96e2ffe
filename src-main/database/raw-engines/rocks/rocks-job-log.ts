// The binding has no EventListener. But RocksDB describes its flushes and compactions as JSON in the file LOG, which it
// begins again each time it opens (db/flush_job.cc, db/compaction/compaction_job.cc, db/event_helpers.cc).

import * as z from 'zod/mini'
import { Emitter } from '#base/emitter'
import type { Disk } from '#base/env'
import { SerialQueue } from '#base/queues'
import type { EngineJob } from '#database/model/raw-engine-work'
import type { WrittenBytes } from '../raw-engine-properties'

const READ_BYTES = 256 * 1024
const NEWLINE = 0x0a
/** The event of a move names neither its files nor their column family. These lines precede it. */
const movePattern = /\[([\w.-]+)\] Moving #(\d+) to level-\d+ \d+ bytes/

const count = z.number()
const common = { job: count, time_micros: count }
const eventSchema = z.discriminatedUnion('event', [
  z.object({ ...common, event: z.literal('flush_started'), flush_reason: z.string(), total_num_input_entries: count }),
  // It lists its input under names such as `files_L0`.
  z.looseObject({
    ...common,
    event: z.literal('compaction_started'),
    cf_name: z.string(),
    compaction_reason: z.string(),
  }),
  z.object({
    ...common,
    event: z.literal('table_file_creation'),
    cf_name: z.string(),
    file_number: count,
    file_size: count,
    table_properties: z.object({ num_entries: count }),
  }),
  z.object({
    ...common,
    event: z.literal('compaction_finished'),
    output_level: count,
    num_input_records: count,
    num_output_records: count,
  }),
  z.object({ ...common, event: z.literal('trivial_move'), destination_level: count }),
])

const emptyJob: EngineJob = {
  kind: 'flush',
  columnFamily: '',
  isManual: false,
  endedAtMs: 0,
  inputFiles: [],
  outputFiles: [],
  outputLevel: 0,
  outputBytes: 0,
  inputEntries: 0,
  outputEntries: 0,
}

/** Follows the flushes and compactions of one open RocksDB. It skips what it does not recognize. */
export class RocksJobLog {
  readonly #disk: Disk
  readonly #path: string
  readonly #jobEmitter = new Emitter<EngineJob>()
  readonly onJob = this.#jobEmitter.event
  readonly #reads = new SerialQueue()
  readonly #runningJobs = new Map<number, EngineJob>()
  readonly #writtenByFamily = new Map<string, WrittenBytes>()
  #move: EngineJob | undefined
  #offset = 0

  constructor(disk: Disk, directory: string) {
    this.#disk = disk
    this.#path = `${directory}/LOG`
  }

  /** Reports the jobs that have ended since the last read. Without a listener, it reads nothing. Never rejects. */
  async poll(): Promise<void> {
    if (this.#jobEmitter.hasListeners) await this.written()
  }

  /** Returns the bytes of the table files written since the opening, by column family; undefined if the log is unreadable. */
  written(): Promise<ReadonlyMap<string, WrittenBytes> | undefined> {
    return this.#reads
      .run(() => this.#readNewLines())
      .then(
        () => this.#writtenByFamily,
        () => undefined,
      )
  }

  /** Waits for the reads in flight. */
  close(): Promise<void> {
    return this.#reads.run(() => Promise.resolve())
  }

  async #readNewLines(): Promise<void> {
    if ((await this.#disk.status(this.#path))?.size === this.#offset) return
    const file = await this.#disk.open(this.#path, { mode: 'open', readOnly: true })
    try {
      for (;;) {
        const bytes = await file.read(this.#offset, READ_BYTES)
        // RocksDB may be in the middle of a line. It cuts its lines at 64 KiB, so a full read has a newline.
        const length = bytes.lastIndexOf(NEWLINE) + 1
        this.#offset += length
        for (const line of new TextDecoder().decode(bytes.subarray(0, length)).split('\n')) this.#onLine(line)
        if (length === 0 || bytes.length < READ_BYTES) return
      }
    } finally {
      await file.close()
    }
  }

  #onLine(line: string): void {
    const [, columnFamily, number] = movePattern.exec(line) ?? []
    if (columnFamily !== undefined) {
      const files = [...(this.#move?.inputFiles ?? []), Number(number)]
      this.#move = { ...emptyJob, kind: 'move', columnFamily, inputFiles: files, outputFiles: files }
    }
    const event = parseEvent(line)
    if (event !== undefined) this.#onEvent(event)
  }

  #onEvent(event: z.infer<typeof eventSchema>): void {
    const job = this.#runningJobs.get(event.job)
    const endedAtMs = Math.floor(event.time_micros / 1000)
    this.#runningJobs.delete(event.job)
    switch (event.event) {
      case 'flush_started': {
        const isManual = event.flush_reason.startsWith('Manual')
        this.#runningJobs.set(event.job, { ...emptyJob, isManual, inputEntries: event.total_num_input_entries })
        return
      }
      case 'compaction_started': {
        const inputFiles = Object.entries(event)
          .flatMap(([name, files]) => (name.startsWith('files_L') && Array.isArray(files) ? files.map(Number) : []))
          .sort((left, right) => left - right)
        const { cf_name: columnFamily, compaction_reason: reason } = event
        const isManual = reason.startsWith('Manual')
        this.#runningJobs.set(event.job, { ...emptyJob, kind: 'compaction', columnFamily, isManual, inputFiles })
        return
      }
      case 'table_file_creation': {
        // The files of a recovery belong to no job.
        if (job === undefined) return
        const withFile = {
          ...job,
          columnFamily: event.cf_name,
          outputFiles: event.file_size === 0 ? job.outputFiles : [...job.outputFiles, event.file_number],
          outputBytes: job.outputBytes + event.file_size,
          outputEntries: job.outputEntries + event.table_properties.num_entries,
        }
        // A flush writes one file. Its `flush_finished` can stay in RocksDB's buffer until the next job.
        if (job.kind === 'flush') this.#report({ ...withFile, endedAtMs })
        else this.#runningJobs.set(event.job, withFile)
        return
      }
      case 'compaction_finished': {
        const { output_level: outputLevel, num_input_records: inputEntries, num_output_records: outputEntries } = event
        if (job !== undefined) this.#report({ ...job, endedAtMs, outputLevel, inputEntries, outputEntries })
        return
      }
      case 'trivial_move':
        if (this.#move !== undefined) this.#report({ ...this.#move, endedAtMs, outputLevel: event.destination_level })
        this.#move = undefined
    }
  }

  #report(job: EngineJob): void {
    const written = this.#writtenByFamily.get(job.columnFamily) ?? { flushedBytes: 0, compactedBytes: 0 }
    const field = job.kind === 'flush' ? 'flushedBytes' : 'compactedBytes'
    this.#writtenByFamily.set(job.columnFamily, { ...written, [field]: written[field] + job.outputBytes })
    this.#jobEmitter.fire(job)
  }
}

function parseEvent(line: string): z.infer<typeof eventSchema> | undefined {
  const [, json] = line.split('EVENT_LOG_v1 ')
  try {
    return json === undefined ? undefined : eventSchema.safeParse(JSON.parse(json)).data
  } catch {
    // RocksDB cuts long lines.
    return undefined
  }
}
