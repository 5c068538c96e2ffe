// A vector clock (Fidge and Mattern, 1988). Each source remembers the last event of every source that it has heard of,
// and passes that on with its messages. An event lists only what has changed since the previous one of its source.

import type { Clock } from '#base/env'

/** The identity of an event. */
export interface EventId {
  readonly nodeId: number
  /** The run of the node. It grows with each start, also of the program, because nodes on other machines outlive that. */
  readonly incarnation: number
  /** The event's place in that run, from 1. */
  readonly sequence: number
}

/** Something that has happened on a node, or in the program. */
export interface CausedEvent<Body> {
  readonly id: EventId
  /** The events of other sources that happened before this one. So did all earlier events of those sources and of its own. */
  readonly causes: readonly EventId[]
  /** The wall time on the event's node, with fractions of a millisecond. */
  readonly atMs: number
  readonly body: Body
}

/** The causes of a message, as they travel: the log's key, the sender's logical time, and then the three numbers of each {@link EventId}. */
export type Causes = readonly number[]

/** The most sources that a clock keeps. Causes come from the network, so there must be a limit. */
const MAX_SOURCES = 256
/** How far another node's logical time may be ahead before it is ignored. */
const MAX_LEAD_US = 3_600_000_000
const MAX_BATCH_EVENTS = 256

export interface EventSourceOptions<Body> extends Omit<EventId, 'sequence'> {
  readonly clock: Pick<Clock, 'wallTimeMs' | 'monotonicMs' | 'atEndOfTurn'>
  /** The secret number that all sources of a log share. Causes without it are ignored, so that no client can forge them. */
  readonly key: number
  /** Passes events on to the log. They must arrive in this order. */
  readonly send: (events: ReadonlyArray<CausedEvent<Body>>) => void
}

/** The part of an {@link EventSource} through which one kind of events is reported. */
export type EventReporter<Body> = Pick<EventSource<Body>, 'report' | 'reportNow' | 'wallTimeMs' | 'nextLogicalTime'>

/** Numbers the events of one run of a node, gives them their causes, and sends them to the log. */
export class EventSource<Body> {
  /** See {@link EventSourceOptions.key}. A program that traces the nodes of another one learns it from them. */
  key: number
  readonly #options: EventSourceOptions<Body>
  /** The wall time at monotonic time 0. */
  readonly #wallOriginMs: number
  readonly #lastEvents = new Map<number, EventId>()
  readonly #newCauses = new Map<number, EventId>()
  #unsentEvents: Array<CausedEvent<Body>> = []
  #sequence = 0
  #logicalTimeUs = 0
  #version = 0
  #isClosed = false

  constructor(options: EventSourceOptions<Body>) {
    this.#options = options
    this.key = options.key
    this.#wallOriginMs = options.clock.wallTimeMs() - options.clock.monotonicMs()
  }

  /** The wall time, with fractions of a millisecond. */
  get wallTimeMs(): number {
    return this.#wallOriginMs + this.#options.clock.monotonicMs()
  }

  /** A number that changes whenever this source has an event, or hears of one. */
  get version(): number {
    return this.#version
  }

  /** Returns a Lamport timestamp, which is higher than that of any cause. It stays close to the wall time in µs. */
  nextLogicalTime(): number {
    return (this.#logicalTimeUs = Math.max(this.#logicalTimeUs + 1, Math.floor(this.wallTimeMs * 1000)))
  }

  /** Reports an event. It is sent at the end of this turn of the event loop, or before the next message names it. */
  report(body: Body): void {
    this.#add(body)
    if (this.#unsentEvents.length >= MAX_BATCH_EVENTS) this.#flush()
    else if (this.#unsentEvents.length === 1) this.#options.clock.atEndOfTurn(() => this.#flush())
  }

  /** Reports an event, and sends it at once. */
  reportNow(body: Body): void {
    this.#add(body)
    this.#flush()
  }

  /** Returns the causes for an outgoing message. The events that they name are sent first, in case the node is killed. */
  causes(): Causes {
    this.#flush()
    const numbers = [this.key, this.#logicalTimeUs]
    for (const { nodeId, incarnation, sequence } of this.#lastEvents.values())
      numbers.push(nodeId, incarnation, sequence)
    return numbers
  }

  /**
   * Takes the causes of an incoming message, which then precede all later events of this source.
   * @returns false if they belong to another log, or are forged
   */
  observe(causes: Causes): boolean {
    const [key, timeUs = 0] = causes
    if (key !== this.key) return false
    if (timeUs > this.#logicalTimeUs && timeUs < this.wallTimeMs * 1000 + MAX_LEAD_US) this.#logicalTimeUs = timeUs
    for (let at = 2; at + 2 < causes.length; at += 3) {
      const id = { nodeId: causes[at] ?? 0, incarnation: causes[at + 1] ?? 0, sequence: causes[at + 2] ?? 0 }
      if (!this.#isNew(id)) continue
      this.#lastEvents.set(id.nodeId, id)
      this.#newCauses.set(id.nodeId, id)
      this.#version += 1
    }
    return true
  }

  /** Sends the waiting events, and ignores later ones, as a killed process would have none. */
  close(): void {
    this.#flush()
    this.#isClosed = true
  }

  #isNew({ nodeId, incarnation, sequence }: EventId): boolean {
    if (nodeId === this.#options.nodeId) return false
    const known = this.#lastEvents.get(nodeId)
    if (known === undefined) return this.#lastEvents.size < MAX_SOURCES
    return incarnation === known.incarnation ? sequence > known.sequence : incarnation > known.incarnation
  }

  #add(body: Body): void {
    if (this.#isClosed) return
    const { nodeId, incarnation } = this.#options
    const id = { nodeId, incarnation, sequence: (this.#sequence += 1) }
    this.#unsentEvents.push({ id, causes: [...this.#newCauses.values()], atMs: this.wallTimeMs, body })
    this.#newCauses.clear()
    this.#lastEvents.set(nodeId, id)
    this.#version += 1
  }

  #flush(): void {
    const events = this.#unsentEvents
    if (events.length === 0) return
    this.#unsentEvents = []
    this.#options.send(events)
  }
}
