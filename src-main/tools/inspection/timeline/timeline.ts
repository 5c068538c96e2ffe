import { Emitter } from '#base/emitter'
import { HOUR_MS, limitEvents, summarizeHour, type LastHour, type WatchedPeriod } from './common/last-hour'
import { isPolled, type NewEvent, type TimelineEvent } from './common/timeline-event'

const MAX_POLLED_CHANGES = 5_000

/**
 * The one list of events of one cluster. Its sources add and replace events, and then call {@link commit}. The list keeps
 * the order in which the events were recorded, even if the clock is set back.
 */
export class Timeline {
  /** Aborts when the cluster begins to close. The sources then stop, and no more changes are reported. */
  readonly signal: AbortSignal
  readonly #changeEmitter = new Emitter<void>()
  /** Fires after each {@link commit}. */
  readonly onChange = this.#changeEmitter.event
  #events: TimelineEvent[] = []
  #lastId = 0
  #watched: WatchedPeriod | undefined

  /** Creates an empty timeline, or one with the last hour of a saved cluster. */
  constructor(signal: AbortSignal, savedHour?: LastHour) {
    this.signal = signal
    for (const event of savedHour?.events ?? []) this.add(event)
    if (savedHour !== undefined) this.#watched = { sinceMs: savedHour.sinceMs, untilMs: savedHour.untilMs }
  }

  /** The events, oldest first. */
  get events(): readonly TimelineEvent[] {
    return this.#events
  }

  /** The period of the polls, or undefined if the cluster is not polled. */
  get watched(): WatchedPeriod | undefined {
    return this.#watched
  }

  /** Returns the last hour, or undefined if the cluster is not polled. */
  lastHour(): LastHour | undefined {
    return this.#watched && { ...this.#watched, events: summarizeHour(this.#events.filter(isPolled)) }
  }

  /** Adds an event at a position, by default at the end, and returns it with its id. */
  add<Event extends NewEvent>(fields: Event, position = this.#events.length): Event & TimelineEvent {
    const event = { ...fields, id: (this.#lastId += 1) }
    this.#events.splice(position, 0, event)
    return event
  }

  /** Replaces the event with the same id, unless that has been dropped. */
  replace(event: TimelineEvent): void {
    const position = this.#events.findLastIndex(({ id }) => id === event.id)
    if (position !== -1) this.#events[position] = event
  }

  remove(eventId: number): void {
    this.#events = this.#events.filter(({ id }) => id !== eventId)
  }

  /** Extends the period of the polls. Call it before an event gets that time, because an hour with later events cannot be read again. */
  extendTo(polledAtMs: number): void {
    const { sinceMs = polledAtMs, untilMs = polledAtMs } = this.#watched ?? {}
    this.#watched = { sinceMs, untilMs: Math.max(untilMs, polledAtMs) }
  }

  /**
   * Drops the events that are too old or too many, and reports the change.
   * @param polledAtMs the wall time of the poll that has caused the change, if any
   */
  commit(polledAtMs?: number): void {
    if (this.signal.aborted) return
    if (polledAtMs !== undefined) this.extendTo(polledAtMs)
    const oldestMs = (this.#watched?.untilMs ?? 0) - HOUR_MS
    const isRecent = ({ period }: TimelineEvent) =>
      period === undefined || period.isLasting || (period.toMs ?? period.lastMs) > oldestMs
    this.#events = limitEvents(this.#events.filter(isRecent), MAX_POLLED_CHANGES)
    this.#changeEmitter.fire()
  }
}
