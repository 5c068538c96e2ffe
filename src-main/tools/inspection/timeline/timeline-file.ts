import * as z from 'zod/mini'
import type { Clock, Disk, Timer } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { isValidWallTime } from '#database/model/keys/timestamp'
import { readSentences, text } from '#locales/tools/timeline-text'
import { eventKinds, newEvent, type NewEvent } from './common/timeline-event'
import { LogRecorder } from './log-recorder'
import { Timeline } from './timeline'

/** The time for which changes are collected before they are written. A crash of the program loses them. */
const WRITE_DELAY_MS = 1_000

const id = z.int().check(z.minimum(0))
const sentences = z.optional(z.transform((value) => readSentences(value)))
const fileSchema = z.object({
  events: z.array(
    z.object({
      kind: z.enum(eventKinds),
      by: z.enum(['user', 'cluster']),
      atMs: z.number().check(z.refine(isValidWallTime)),
      nodeIds: z.array(id),
      regionIds: z.array(id),
      count: id,
      terms: z.optional(z.record(z.string(), id)),
      links: z.optional(z.array(z.object({ from: id, to: id, delayMs: z.number(), isCut: z.boolean() }))),
      warning: z.optional(z.object({ message: z.string(), text: sentences, advice: sentences })),
      stalledMs: z.optional(id),
      engineJob: z.optional(
        z.object({
          kind: z.enum(['flush', 'compaction', 'move']),
          columnFamily: z.string(),
          isManual: z.boolean(),
          endedAtMs: id,
          inputFiles: z.array(id),
          outputFiles: z.array(id),
          outputLevel: id,
          outputBytes: id,
          inputEntries: id,
          outputEntries: id,
        }),
      ),
    }),
  ),
})

export interface TimelineFileOptions {
  readonly clock: Clock
  readonly disk: Pick<Disk, 'readFile' | 'replaceFile' | 'rename'>
  /** The path of the file, in Disk's notation. */
  readonly path: string
  /** Receives the error if the file cannot be read, and the first error of a write. The cluster works without the file. */
  readonly warn: (error: SandboxError) => void
}

/** The file in which a workspace keeps its timeline. It has no jobs, because the coordinators in that workspace keep them. */
export class TimelineFile {
  readonly #options: TimelineFileOptions
  readonly #earlierEvents: readonly NewEvent[]
  readonly #writes = new SerialQueue()
  #timeline: Timeline | undefined
  #timer: Timer | undefined
  #unsubscribe: (() => void) | undefined
  #hasWarned = false

  /** Reads the file, which may be missing. One that cannot be read is kept as `.damaged`. Call it before the nodes start. Never rejects. */
  static async open(options: TimelineFileOptions): Promise<TimelineFile> {
    const { clock, disk, path, warn } = options
    try {
      const bytes = await disk.readFile(path).catch(ignoreNotFound)
      if (bytes === undefined) return new TimelineFile(options, [])
      const { events } = fileSchema.parse(JSON.parse(new TextDecoder().decode(bytes)))
      return new TimelineFile(options, [...events, newEvent('reopened', Math.floor(clock.wallTimeMs()))])
    } catch (cause) {
      warn(new SandboxError('DISK_IO', text('timeline.unreadFile', { path }), { cause }))
      // A disk that refuses this refuses the next write, too.
      await disk.rename(path, `${path}.damaged`).catch(() => undefined)
      return new TimelineFile(options, [])
    }
  }

  private constructor(options: TimelineFileOptions, earlierEvents: readonly NewEvent[]) {
    this.#options = options
    this.#earlierEvents = earlierEvents
  }

  /** Fills an empty timeline with the events of the file, and from then on writes its changes. */
  attach(timeline: Timeline): void {
    for (const event of this.#earlierEvents) timeline.add(event)
    this.#timeline = timeline
    this.#unsubscribe = timeline.onChange(() => {
      this.#timer ??= this.#options.clock.setTimer(WRITE_DELAY_MS, () => void this.#writes.run(() => this.#write()))
    })
  }

  /** Writes the last changes. Await it before the workspace is unlocked. Never rejects. */
  close(): Promise<void> {
    this.#unsubscribe?.()
    return this.#writes.run(() => this.#write())
  }

  async #write(): Promise<void> {
    if (this.#timer === undefined || this.#timeline === undefined) return
    const { disk, path, warn } = this.#options
    this.#timer.cancel()
    this.#timer = undefined
    const events = this.#timeline.events.flatMap(({ id: _, ...event }) => (event.job === undefined ? event : []))
    try {
      await disk.replaceFile(path, new TextEncoder().encode(`${JSON.stringify({ events })}\n`))
    } catch (thrown) {
      // The session itself reports a workspace that has been deleted.
      if (!this.#hasWarned && !SandboxError.is(thrown, 'DISK_NOT_FOUND')) warn(SandboxError.from(thrown))
      this.#hasWarned = true
    }
  }
}

/** Adds the events of a cluster that no window shows to the file of its workspace, until the returned file is closed. */
export async function recordTimeline(
  log: Pick<ClusterHost['log'], 'onEvent'>,
  options: TimelineFileOptions,
): Promise<TimelineFile> {
  const file = await TimelineFile.open(options)
  const timeline = new Timeline(new AbortController().signal)
  file.attach(timeline)
  const recorder = new LogRecorder(timeline)
  log.onEvent((event) => recorder.record(event))
  return file
}
