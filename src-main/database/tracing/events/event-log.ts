// Merges the events of all nodes into one order. Each run of a node has a queue, whose first event is appended once its
// causes are in the log. An event that the program announces waits until the next event of every node knows of it, which
// makes it a consistent cut (Chandy and Lamport, 1985). See docs/contributing/event-log.md.

import { pushAll } from '#base/collections'
import { Emitter } from '#base/emitter'
import type { Clock, Timer } from '#base/env'
import { EventSource, type CausedEvent, type Causes, type EventId } from './event-source'

/** The events that every log has. */
export type LogEvent =
  /** It has no content. A node answers an announcement with it. */
  | { readonly kind: 'mark' }
  /** The node's events from the sequence number `from` up to that of this event are causes of others, but did not arrive. */
  | { readonly kind: 'missing'; readonly from: number }
  /** This run of the node has ended, and all its events that have arrived are in the log. */
  | { readonly kind: 'closed' }

/** The way of one run's events into the log. Calls must keep the order in which things happened on the node. */
export interface EventChannel<Body> {
  receive(events: ReadonlyArray<CausedEvent<Body | LogEvent>>): void
  /** Says whether the node can answer announcements. It cannot while it is paused, or before its first event. */
  setAnswering(isAnswering: boolean): void
  close(): void
}

/** How long the log waits for a node that hangs. */
export const MAX_WAIT_MS = 10_000

interface WaitingEvent<Body> {
  readonly event: CausedEvent<Body | LogEvent>
  readonly arrivedAtMs: number
}

interface Queue<Body> extends Omit<EventId, 'sequence'> {
  readonly waiting: Array<WaitingEvent<Body>>
  /** The sequence number of the program's last event before the channel opened. */
  readonly openedAfter: number
  /** The events up to this sequence number are in the log, or are missing. */
  passedSequence: number
  /** Whether the node is still starting, or hangs. Announcements do not wait for it until its next event arrives. */
  isSilent: boolean
  isPaused: boolean
  isClosed: boolean
}

export interface EventLogOptions {
  readonly clock: Clock
  /** The identity of the program's own events. */
  readonly program: Omit<EventId, 'sequence'> & { readonly key: number }
  /** Asks all nodes to report a `mark` with these causes. */
  readonly askForMarks: (causes: Causes) => void
}

/** Passes on the events of all nodes and of the program, each after its causes. */
export class EventLog<Body extends object> {
  /** The source of the program's events. Use {@link announce} for those that follow from no message. */
  readonly program: EventSource<Body | LogEvent>
  readonly #events = new Emitter<CausedEvent<Body | LogEvent>>()
  /** Fires for each event when it is appended. */
  readonly onEvent = this.#events.event
  readonly #options: EventLogOptions
  readonly #queues = new Set<Queue<Body>>()
  /** The last run of each node that has ended. Other nodes may name its events long afterwards. */
  readonly #endedQueues = new Map<number, Queue<Body>>()
  readonly #announcements = new WeakMap<object, () => void>()
  #programSequence = 0
  #isAppending = false
  #timer: Timer | undefined

  constructor(options: EventLogOptions) {
    this.#options = options
    const channel = this.openChannel({ ...options.program, sequence: 0 })
    const send: typeof channel.receive = (events) => {
      this.#programSequence += events.length
      channel.receive(events)
    }
    this.program = new EventSource({ ...options.program, clock: options.clock, send })
  }

  /** Opens the channel for the events that follow `after`, whose sequence number is 0 for a node that starts. */
  openChannel({ nodeId, incarnation, sequence: passedSequence }: EventId): EventChannel<Body> {
    const flags = { isSilent: true, isPaused: false, isClosed: false }
    const queue: Queue<Body> = {
      nodeId,
      incarnation,
      passedSequence,
      openedAfter: this.#programSequence,
      waiting: [],
      ...flags,
    }
    this.#queues.add(queue)
    return {
      receive: (events) => {
        if (queue.isClosed) return
        const arrivedAtMs = this.#options.clock.monotonicMs()
        pushAll(
          queue.waiting,
          events.map((event) => ({ event, arrivedAtMs })),
        )
        queue.isSilent = false
        this.#appendReadyEvents()
      },
      setAnswering: (isAnswering) => {
        queue.isSilent = false
        queue.isPaused = !isAnswering
        this.#appendReadyEvents()
      },
      close: () => {
        queue.isClosed = true
        this.#appendReadyEvents()
      },
    }
  }

  /**
   * Logs an event of the program after everything that the nodes have done so far, and before what they do from now on.
   * Call it before the event takes effect. `onAppended` runs at the event's position.
   */
  announce(body: Body | LogEvent, onAppended: () => void = () => undefined): void {
    this.#announcements.set(body, onAppended)
    this.program.reportNow(body)
    this.#options.askForMarks(this.program.causes())
  }

  /** Resolves when the log has everything that the nodes have done so far. */
  catchUp(): Promise<void> {
    return new Promise((resolve) => this.announce({ kind: 'mark' }, resolve))
  }

  #appendReadyEvents(): void {
    // A listener may report an event, which this loop then finds.
    if (this.#isAppending) return
    this.#isAppending = true
    try {
      for (let queue = this.#nextReadyQueue(); queue !== undefined; queue = this.#nextReadyQueue())
        this.#appendNext(queue)
    } finally {
      this.#isAppending = false
    }
    this.#limitWaiting()
  }

  /** Among events that do not depend on each other, any order is right, and that of their times is the most natural. */
  #nextReadyQueue(): Queue<Body> | undefined {
    const [programQueue] = this.#queues
    let earliest: { readonly queue: Queue<Body>; readonly atMs: number } | undefined
    for (const queue of this.#queues) {
      const event = queue.waiting[0]?.event
      // A run that has lost all its events must not end before it has started.
      if (event === undefined && queue.isClosed && queue.openedAfter <= (programQueue?.passedSequence ?? 0))
        return queue
      if (event === undefined || event.atMs >= (earliest?.atMs ?? Infinity)) continue
      if (this.#awaitedBy(event).length === 0) earliest = { queue, atMs: event.atMs }
    }
    return earliest?.queue
  }

  /** Returns the queues that must advance before this event. Causes on nodes without a channel cannot be awaited. */
  #awaitedBy({ id, causes, body }: CausedEvent<Body | LogEvent>): ReadonlyArray<Queue<Body>> {
    const isAnnounced = this.#announcements.has(body)
    return [...this.#queues].filter((queue) => {
      if (isSameRun(queue, id)) return false
      if (lastCauseIn(queue, causes) > queue.passedSequence) return true
      if (!isAnnounced || queue.openedAfter >= id.sequence) return false
      const next = queue.waiting[0]?.event
      return next ? lastCauseIn(id, next.causes) < id.sequence : !queue.isSilent && !queue.isPaused
    })
  }

  #appendNext(queue: Queue<Body>): void {
    const event = queue.waiting.shift()?.event
    if (event === undefined) {
      this.#queues.delete(queue)
      this.#endedQueues.set(queue.nodeId, queue)
      this.#appendNote(queue, { kind: 'closed' })
      return
    }
    for (const endedQueue of this.#endedQueues.values()) this.#skipCauses(endedQueue, event.causes)
    queue.passedSequence = Math.max(queue.passedSequence, event.id.sequence)
    this.#events.fire(event)
    this.#announcements.get(event.body)?.()
  }

  /** Says which of these causes are missing in a queue, and no longer waits for them. */
  #skipCauses(queue: Queue<Body>, causes: readonly EventId[]): void {
    const from = queue.passedSequence + 1
    queue.passedSequence = Math.max(queue.passedSequence, lastCauseIn(queue, causes))
    if (queue.passedSequence >= from) this.#appendNote(queue, { kind: 'missing', from })
  }

  #appendNote({ nodeId, incarnation, passedSequence: sequence }: Queue<Body>, body: LogEvent): void {
    this.#events.fire({ id: { nodeId, incarnation, sequence }, causes: [], atMs: this.program.wallTimeMs, body })
  }

  #limitWaiting(): void {
    const { clock } = this.#options
    const [oldest] = [...this.#queues]
      .flatMap(({ waiting }) => waiting[0] ?? [])
      .sort((one, other) => one.arrivedAtMs - other.arrivedAtMs)
    this.#timer?.cancel()
    if (oldest === undefined) return
    this.#timer = clock.setTimer(Math.max(0, oldest.arrivedAtMs + MAX_WAIT_MS - clock.monotonicMs()), () => {
      this.#giveUp(oldest.event, [])
      this.#appendReadyEvents()
    })
  }

  /** Stops waiting for the silent nodes that hold up an event, directly or through the events before it. */
  #giveUp(event: CausedEvent<Body | LogEvent>, visited: Array<Queue<Body>>): void {
    for (const queue of this.#awaitedBy(event)) {
      const next = queue.waiting[0]?.event
      // Only wrong causes can lead back to a queue.
      if (next !== undefined && !visited.includes(queue)) return this.#giveUp(next, [...visited, queue])
      queue.isSilent = true
      this.#skipCauses(queue, event.causes)
      if (next !== undefined) return this.#appendNext(queue)
    }
  }
}

const isSameRun = (one: Omit<EventId, 'sequence'>, other: Omit<EventId, 'sequence'>): boolean =>
  one.nodeId === other.nodeId && one.incarnation === other.incarnation

/** Returns the sequence number of the cause in this run of a node, or 0 if there is none. */
const lastCauseIn = (run: Omit<EventId, 'sequence'>, causes: readonly EventId[]): number =>
  causes.find((cause) => isSameRun(cause, run))?.sequence ?? 0
