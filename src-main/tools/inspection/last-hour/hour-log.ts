import {
  HOUR_MS,
  isFailure,
  limitEvents,
  type ChangeKind,
  type HourEvent,
  type HourFinding,
  type LastHour,
} from './common/last-hour'
import type { FoundFailure } from './find-failures'

/** The time within which similar changes add up to one event, such as balancing moves. */
const MERGE_WINDOW_MS = 60_000
/** The longest span of one merged change. Steady balancing would otherwise be one event without a useful time. */
const MAX_CHANGE_SPAN_MS = 5 * 60_000
/** Each past state of the cluster can take several hundred KiB. */
const MAX_PAST_STATES = 20

/**
 * The source of a failure. Sources are read at different times: the region map is cached, and nodes and regions are not
 * read while the coordinators are unreachable.
 */
export type FailureSource = 'connection' | 'nodes' | 'regions'

type Entry<PastState> = { -readonly [Field in keyof HourEvent]: HourEvent[Field] } & {
  failure?: { readonly source: FailureSource; readonly key: string; weight: number }
  past?: PastState | undefined
}

/** Turns findings into the events of the last hour. All times are wall times in ms. */
export class HourLog<Past> {
  readonly #sinceMs: number
  #untilMs: number
  #entries: Array<Entry<Past>> = []
  #lastId = 0
  /** The time at which each source was last read. A gap clears it. */
  readonly #lastReadMsBySource = new Map<FailureSource, number>()
  #gapEndMs = Number.NEGATIVE_INFINITY

  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs
    this.#untilMs = sinceMs
  }

  get view(): LastHour {
    const events = this.#entries.map(({ failure: _, past, ...event }) => ({ ...event, hasPast: past !== undefined }))
    return { sinceMs: this.#sinceMs, untilMs: this.#untilMs, events }
  }

  /** The id of the newest event, or 0 before the first. */
  get lastId(): number {
    return this.#lastId
  }

  /** Returns the state of the cluster at an event's worst moment, if it is still kept. */
  pastOf(eventId: number): Past | undefined {
    return this.#entries.find(({ id }) => id === eventId)?.past
  }

  /**
   * Records the current failures of a source, and ends those that are no longer found. The callback captures the
   * cluster's state, and is called if a failure is new or worse than before.
   */
  recordFailures(source: FailureSource, findings: readonly FoundFailure[], readAtMs: number, past?: () => Past): void {
    const afterMs = this.#lastReadMsBySource.get(source)
    // The clock of this machine can be set back.
    const atMs = Math.max(readAtMs, afterMs ?? this.#sinceMs, this.#gapEndMs)
    this.#lastReadMsBySource.set(source, atMs)
    const lastingEntries = new Map<string, Entry<Past>>()
    for (const entry of this.#entries) {
      if (entry.isLasting && entry.failure?.source === source) lastingEntries.set(entry.failure.key, entry)
    }
    for (const { key, weight, ...finding } of findings) {
      const entry = lastingEntries.get(key)
      lastingEntries.delete(key)
      if (entry?.failure === undefined) {
        this.#addEntry(finding, afterMs, atMs, { isLasting: true, failure: { source, key, weight }, past: past?.() })
        continue
      }
      if (entry.count !== finding.count) entry.hasVaried = true
      if (weight > entry.failure.weight) {
        entry.failure.weight = weight
        Object.assign(entry, finding, { past: past?.() })
      }
      entry.lastMs = atMs
    }
    for (const entry of lastingEntries.values()) Object.assign(entry, { toMs: atMs, isLasting: false })
    this.#prune(atMs)
  }

  /** Records changes that happened between `afterMs` and `atMs`, merging them with similar recent ones. */
  recordChanges(findings: ReadonlyArray<HourFinding<ChangeKind>>, afterMs: number, atMs: number): void {
    // Never merge across a failure: earlier changes may be its cause, and later ones its effect.
    const lastFailureMs = this.#entries.findLast(isFailure)?.fromMs ?? 0
    for (const finding of findings) {
      const last = this.#entries.findLast(({ kind, subject }) => kind === finding.kind && subject === finding.subject)
      const canMerge =
        last !== undefined &&
        last.fromMs >= Math.max(lastFailureMs, this.#gapEndMs, atMs - MAX_CHANGE_SPAN_MS) &&
        atMs - last.lastMs < MERGE_WINDOW_MS
      if (canMerge) Object.assign(last, { count: last.count + finding.count, lastMs: Math.max(last.lastMs, atMs) })
      else this.#addEntry(finding, Math.min(afterMs, atMs), atMs)
    }
    this.#prune(atMs)
  }

  /** Records that the cluster went unobserved until `endMs`. Closes all failures, which may have ended meanwhile. */
  recordGap(endMs: number): void {
    for (const entry of this.#entries) Object.assign(entry, { isLasting: false, failure: undefined })
    const fromMs = this.#untilMs
    this.#addEntry({ kind: 'gap', subject: '', count: 1 }, fromMs, fromMs, { lastMs: endMs, toMs: endMs })
    this.#lastReadMsBySource.clear()
    this.#gapEndMs = endMs
    this.#prune(endMs)
  }

  #addEntry(finding: HourFinding, afterMs: number | undefined, atMs: number, more: Partial<Entry<Past>> = {}): void {
    this.#lastId += 1
    this.#entries.push({
      ...finding,
      id: this.#lastId,
      afterMs,
      fromMs: atMs,
      lastMs: atMs,
      toMs: undefined,
      isLasting: false,
      hasVaried: false,
      hasPast: false,
      ...more,
    })
  }

  #prune(nowMs: number): void {
    this.#untilMs = Math.max(this.#untilMs, nowMs)
    const isKept = ({ isLasting, lastMs, toMs = lastMs }: HourEvent) => isLasting || toMs > this.#untilMs - HOUR_MS
    this.#entries = limitEvents(this.#entries.filter(isKept))
    const pastStates = new Set(this.#entries.flatMap(({ past }) => (past === undefined ? [] : [past])))
    const droppedStates = new Set<Past | undefined>([...pastStates].slice(0, -MAX_PAST_STATES))
    for (const entry of this.#entries) if (droppedStates.has(entry.past)) entry.past = undefined
  }
}
