import { isPolled, newEvent, periodAt, type EventPeriod, type PolledEvent } from './common/timeline-event'
import type { Failure, Poll } from './find-failures'
import type { Timeline } from './timeline'

/** Each past state of the cluster can take several hundred KiB. */
const MAX_PAST_STATES = 20

/**
 * The source of a failure. Sources are read at different times: the region map is cached, and nodes and regions are not
 * read while the coordinators are unreachable.
 */
export type FailureSource = 'connection' | 'coordinators' | 'nodes' | 'regions'

interface LastingFailure {
  readonly source: FailureSource
  readonly eventId: number
  /** The highest weight so far. */
  readonly weight: number
  readonly isOver: Failure['isOver']
}

/** Turns the failures of successive polls into events with a beginning and an end. All times are wall times in ms. */
export class FailureTracker<Past> {
  readonly #timeline: Timeline
  readonly #lasting = new Map<string, LastingFailure>()
  /** The state of the cluster at the worst moment of each event, oldest first. */
  readonly #pastStates = new Map<number, Past>()
  /** The time at which each source was last read. A gap clears it. */
  readonly #lastReadMs = new Map<FailureSource, number>()

  constructor(timeline: Timeline) {
    this.#timeline = timeline
  }

  /** Returns the state of the cluster at an event's worst moment, if it is still kept. */
  pastOf(eventId: number): Past | undefined {
    return this.#pastStates.get(eventId)
  }

  /**
   * Records the failures that a source has now. Its other failures last, unless `poll` proves that they are over.
   * @param capture returns the cluster's state; called if a failure is new or worse than before
   */
  record(
    source: FailureSource,
    failures: readonly Failure[],
    readAtMs: number,
    poll?: Poll,
    capture?: () => Past,
  ): void {
    const afterMs = this.#lastReadMs.get(source)
    // The clock of this machine can be set back.
    const atMs = Math.max(readAtMs, afterMs ?? this.#timeline.watched?.untilMs ?? 0)
    this.#lastReadMs.set(source, atMs)
    const events = this.#eventsById()
    const found = new Set<string>()
    for (const { kind, identity = kind, weight = 0, isOver, ...subject } of failures) {
      if (found.has(identity)) continue
      found.add(identity)
      const lasting = this.#lasting.get(identity)
      const finding = newEvent(kind, atMs, subject)
      const earlier = events.get(lasting?.eventId)
      const event = earlier ?? this.#timeline.add({ ...finding, period: periodAt(afterMs, atMs) })
      const isWorse = earlier === undefined || weight > (lasting?.weight ?? 0)
      if (isWorse && capture !== undefined) this.#pastStates.set(event.id, capture())
      this.#lasting.set(identity, {
        source,
        eventId: event.id,
        weight: isWorse ? weight : (lasting?.weight ?? 0),
        isOver,
      })
      this.#update(isWorse ? { ...event, ...finding, atMs: event.atMs, period: event.period } : event, {
        lastMs: atMs,
        isLasting: true,
        hasVaried: event.period.hasVaried || event.count !== finding.count,
        hasPast: this.#pastStates.has(event.id),
      })
    }
    for (const [identity, lasting] of this.#lasting) {
      if (lasting.source !== source || found.has(identity) || poll === undefined || !lasting.isOver(poll)) continue
      this.#lasting.delete(identity)
      this.#update(events.get(lasting.eventId), { toMs: atMs, isLasting: false })
    }
    this.#dropPastStates()
  }

  /** Records that the cluster went unobserved until `endMs`. The end of each lasting failure stays unknown. */
  recordGap(endMs: number): void {
    const events = this.#eventsById()
    for (const { eventId } of this.#lasting.values()) this.#update(events.get(eventId), { isLasting: false })
    this.#lasting.clear()
    this.#lastReadMs.clear()
    const fromMs = Math.min(endMs, this.#timeline.watched?.untilMs ?? endMs)
    this.#timeline.add(newEvent('gap', fromMs, { period: { ...periodAt(fromMs, endMs), toMs: endMs } }))
  }

  #eventsById(): ReadonlyMap<number | undefined, PolledEvent> {
    return new Map(this.#timeline.events.filter(isPolled).map((event) => [event.id, event]))
  }

  #update(event: PolledEvent | undefined, change: Partial<EventPeriod>): void {
    if (event !== undefined) this.#timeline.replace({ ...event, period: { ...event.period, ...change } })
  }

  #dropPastStates(): void {
    const events = this.#eventsById()
    const keptStates = new Set([...new Set(this.#pastStates.values())].slice(-MAX_PAST_STATES))
    for (const [eventId, state] of this.#pastStates) {
      if (events.has(eventId) && keptStates.has(state)) continue
      this.#pastStates.delete(eventId)
      this.#update(events.get(eventId), { hasPast: false })
    }
  }
}
