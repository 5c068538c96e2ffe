import { LRUCache } from 'lru-cache'
import { Emitter } from '#base/emitter'
import type { Env } from '#base/env'
import { assert } from '#base/errors/assert'
import type { ApiEvent, EventBatch, Topic } from './topics'

export interface EventHubOptions {
  /** The number of events kept for pages that reconnect. Default: 8192. */
  readonly capacity?: number
  /** How long the hub collects events for one batch. Default: 40. */
  readonly batchIntervalMs?: number
  /** The maximum number of events in a batch. Default: 500. */
  readonly batchSize?: number
}

export interface SubscribeOptions {
  readonly topics: readonly Topic[]
  /** The last cursor that the subscriber has seen, or undefined to receive only new events. */
  readonly after: string | undefined
  readonly signal: AbortSignal
}

/** A batch with the cursor from which a page can continue after it. */
export interface CursoredBatch extends EventBatch {
  readonly cursor: string
}

const MAX_LIVE_EVENTS = 200
const MAX_SUBJECTS = 100 + MAX_LIVE_EVENTS

/** Returns the subject under which an event replaces earlier ones, or undefined if it replaces none. */
function subjectOf(event: ApiEvent): string | undefined {
  switch (event.topic) {
    case 'session':
    case 'overview':
    case 'timeline':
    case 'tracing':
    case 'lesson':
    case 'workbench':
    case 'callRecording':
    case 'lab':
      return event.topic
    case 'engineCalls':
      // These events are large and frequent, so only the newest of each node is kept.
      return `engineCalls ${event.data.nodeId}`
    case 'tableJob':
      return `tableJob ${event.data.jobId}`
    case 'live':
      // These events are large and frequent. A page notices a gap, and reads the log itself.
      return `live ${event.data.after % MAX_LIVE_EVENTS}`
    default:
      return undefined
  }
}

/** Whether the user is waiting for the event, so that it must not be delayed to fill a batch. */
const isUrgent = ({ topic, data }: ApiEvent) =>
  topic === 'tracing' || (topic === 'live' && data.entries.some(({ kind }) => kind === 'request'))

/**
 * Distributes events to the subscribed pages in batches, and buffers them for pages that reconnect. A cursor contains
 * the id of this hub, so a page that outlives the program gets `missed` instead of unrelated events.
 */
export class EventHub {
  readonly #clock: Env['clock']
  readonly #hubId: string
  readonly #ring: EventRing<ApiEvent>
  readonly #batchIntervalMs: number
  readonly #batchSize: number
  /** The sequence number of the newest event about each subject. */
  readonly #newestBySubject = new LRUCache<string, number>({ max: MAX_SUBJECTS })
  readonly #idleWaiters = new Set<() => void>()
  /** The wake-up callbacks of subscribers that wait between two batches. An urgent event ends the wait early. */
  readonly #batchWaiters = new Set<() => void>()
  #lastUrgentSequence = 0
  readonly #subscriberCounts = new Map<Topic, number>()
  readonly #subscriptionChanged = new Emitter<{ readonly topic: Topic; readonly hasSubscribers: boolean }>()
  /** Fires when a topic gets its first subscriber or loses its last. */
  readonly onSubscriptionChange = this.#subscriptionChanged.event

  constructor(env: Pick<Env, 'clock' | 'random'>, options: EventHubOptions = {}) {
    this.#clock = env.clock
    this.#hubId = env.random.fork('event-hub').uint32().toString(36)
    this.#ring = new EventRing(options.capacity ?? 8192)
    this.#batchIntervalMs = options.batchIntervalMs ?? 40
    this.#batchSize = options.batchSize ?? 500
  }

  /** The position of the newest event. Read it before reading any state, so that no change in between is lost. */
  get cursor(): string {
    return this.#cursorAt(this.#ring.last)
  }

  /** Buffers an event and wakes the subscribers. */
  publish(event: ApiEvent): void {
    this.#ring.push(event)
    this.#dropReplacedEvent(event)
    for (const wake of [...this.#idleWaiters]) wake()
    if (!isUrgent(event)) return
    this.#lastUrgentSequence = this.#ring.last
    for (const wake of [...this.#batchWaiters]) wake()
  }

  /** Whether the topic has a subscriber. Publishers use this to avoid collecting expensive data. */
  hasSubscribers(topic: Topic): boolean {
    return (this.#subscriberCounts.get(topic) ?? 0) > 0
  }

  /**
   * Yields batches of events until the signal aborts. The first event after a quiet period is sent at once. Further
   * ones are batched, because a message costs far more than an event.
   */
  async *subscribe({ topics, after, signal }: SubscribeOptions): AsyncGenerator<CursoredBatch, void, void> {
    if (signal.aborted) return
    const wantedTopics = new Set<Topic>(topics)
    for (const topic of wantedTopics) this.#countSubscriber(topic, 1)
    // A `finally` block would not do: without a reader, the generator is never resumed.
    signal.addEventListener(
      'abort',
      () => {
        for (const topic of wantedTopics) this.#countSubscriber(topic, -1)
      },
      { once: true },
    )
    const startPosition = this.#positionOf(after)
    let position = startPosition ?? this.#ring.last
    let missed = startPosition === undefined
    let notBeforeMs = -Infinity

    while (!signal.aborted) {
      if (position === this.#ring.last && !missed) {
        await this.#wait(this.#idleWaiters, signal)
        continue
      }
      const waitMs = notBeforeMs - this.#clock.monotonicMs()
      if (waitMs > 0 && this.#lastUrgentSequence <= position) {
        await this.#wait(this.#batchWaiters, signal, waitMs)
        if (signal.aborted) return
      }
      // The page has fallen behind, and the ring has overwritten events that it has not read.
      if (position + 1 < this.#ring.oldest) {
        missed = true
        position = this.#ring.oldest - 1
      }
      const events: ApiEvent[] = []
      while (position < this.#ring.last && events.length < this.#batchSize) {
        position += 1
        const event = this.#ring.at(position)
        if (event !== undefined && wantedTopics.has(event.topic)) events.push(event)
      }
      if (events.length === 0 && !missed) continue
      notBeforeMs = this.#clock.monotonicMs() + this.#batchIntervalMs
      yield { events, missed, cursor: this.#cursorAt(position) }
      missed = false
    }
  }

  /** Drops the previous event about the same subject, because overviews and jobs can be large. */
  #dropReplacedEvent(event: ApiEvent): void {
    const subject = subjectOf(event)
    if (subject === undefined) return
    this.#ring.forget(this.#newestBySubject.get(subject) ?? 0)
    this.#newestBySubject.set(subject, this.#ring.last)
  }

  #countSubscriber(topic: Topic, delta: 1 | -1): void {
    const previousCount = this.#subscriberCounts.get(topic) ?? 0
    this.#subscriberCounts.set(topic, previousCount + delta)
    if (previousCount > 0 && previousCount + delta > 0) return
    this.#subscriptionChanged.fire({ topic, hasSubscribers: delta > 0 })
  }

  /** Returns the sequence number of a cursor, or undefined if it is invalid or the events after it are gone. */
  #positionOf(cursor: string | undefined): number | undefined {
    if (cursor === undefined) return this.#ring.last
    const [, hubId, digits] = /^([0-9a-z]+)\.(\d{1,15})$/.exec(cursor) ?? []
    const position = Number(digits)
    if (hubId !== this.#hubId || position > this.#ring.last || position + 1 < this.#ring.oldest) return undefined
    return position
  }

  #cursorAt(position: number): string {
    return `${this.#hubId}.${position}`
  }

  /** Resolves when woken, when the signal aborts, or after `delayMs`. */
  #wait(waiters: Set<() => void>, signal: AbortSignal, delayMs?: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        timer?.cancel()
        waiters.delete(wake)
        signal.removeEventListener('abort', wake)
        resolve()
      }
      const timer = delayMs === undefined ? undefined : this.#clock.setTimer(delayMs, wake)
      waiters.add(wake)
      signal.addEventListener('abort', wake)
    })
  }
}

/** A ring buffer that keeps the last `capacity` items. Sequence numbers start at 1. */
export class EventRing<T> {
  readonly #slots: Array<T | undefined> = []
  readonly #capacity: number
  #last = 0

  constructor(capacity: number) {
    assert(Number.isSafeInteger(capacity) && capacity > 0, 'a ring holds at least one item', { capacity })
    this.#capacity = capacity
  }

  /** The newest sequence number, or 0 if the ring is empty. */
  get last(): number {
    return this.#last
  }

  /** The oldest sequence number in the ring, or `last + 1` if the ring is empty. */
  get oldest(): number {
    return Math.max(1, this.#last - this.#slots.length + 1)
  }

  push(item: T): void {
    this.#slots[this.#last % this.#capacity] = item
    this.#last += 1
  }

  /** Drops an item early. Does nothing if it is gone already. */
  forget(sequence: number): void {
    if (sequence >= this.oldest && sequence <= this.#last) this.#slots[(sequence - 1) % this.#capacity] = undefined
  }

  /** Returns the item with this sequence number, or undefined if it was forgotten. */
  at(sequence: number): T | undefined {
    assert(sequence >= this.oldest && sequence <= this.#last, 'the item is kept', { sequence })
    return this.#slots[(sequence - 1) % this.#capacity]
  }
}
