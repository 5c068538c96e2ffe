import type { Clock, Timer } from '../../env'
import { markCovered } from '../../shared/coverage-points'

export interface TickerGroups {
  /** See {@link RawNode.tick} for the number. */
  tick(tickNumber: number): void
  /** Skips ticks while this node could not read messages. */
  drop(count: number): void
  /** At least 1. Read right after a tick. */
  ticksUntilUrgent(): number
}

/**
 * Ticks all groups with one timer. It only fires for heartbeats and urgent ticks; groups catch up on the others.
 *
 * If it fires late by more than a tick, the event loop is busy, and messages wait, too. Until it is on time again,
 * each firing counts as one tick. Otherwise followers would campaign against healthy leaders.
 */
export class Ticker {
  readonly #clock: Clock
  readonly #tickMs: number
  readonly #heartbeatTicks: number
  readonly #groups: TickerGroups
  #tickNumber = 0
  /** The monotonic time of the next tick. */
  #dueMs: number
  #wakeUpTick = 0
  #timer: Timer | undefined
  #isBusy = false

  constructor(clock: Clock, tickMs: number, heartbeatTicks: number, groups: TickerGroups) {
    this.#clock = clock
    this.#tickMs = tickMs
    this.#heartbeatTicks = heartbeatTicks
    this.#groups = groups
    this.#dueMs = clock.monotonicMs() + tickMs
    this.#schedule()
  }

  /** Call before handling anything that arrived. */
  catchUp(): void {
    if (this.#wakeUpTick - this.#tickNumber <= 1) return
    const nowMs = this.#clock.monotonicMs()
    // The timer's own tick shows whether it is late.
    while (this.#tickNumber < this.#wakeUpTick - 1 && this.#dueMs <= nowMs) {
      if (this.#isBusy) this.#drop(1)
      else this.#tick()
    }
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  #schedule(): void {
    const untilHeartbeat = this.#heartbeatTicks - (this.#tickNumber % this.#heartbeatTicks)
    const ticks = untilHeartbeat === 1 ? 1 : Math.min(untilHeartbeat, this.#groups.ticksUntilUrgent())
    this.#wakeUpTick = this.#tickNumber + ticks
    const wakesAtMs = this.#dueMs + (ticks - 1) * this.#tickMs
    this.#timer = this.#clock.setTimer(Math.max(0, wakesAtMs - this.#clock.monotonicMs()), () => {
      this.#isBusy = this.#clock.monotonicMs() - wakesAtMs > this.#tickMs
      if (this.#isBusy) {
        markCovered('a node was stopped for a while')
        this.#drop(this.#wakeUpTick - 1 - this.#tickNumber)
      }
      while (this.#tickNumber < this.#wakeUpTick) this.#tick()
      // A suspended process could not hear from a leader, so missed ticks do not count.
      const nowMs = this.#clock.monotonicMs()
      if (this.#dueMs <= nowMs) this.#dueMs = nowMs + this.#tickMs
      this.#schedule()
    })
  }

  #drop(count: number): void {
    this.#tickNumber += count
    this.#dueMs += count * this.#tickMs
    if (count > 0) this.#groups.drop(count)
  }

  #tick(): void {
    this.#tickNumber += 1
    this.#dueMs += this.#tickMs
    this.#groups.tick(this.#tickNumber)
  }
}

export interface TickedNode {
  /** Processes all ticks up to this number. */
  tick(tickNumber: number): void
  /** At least 1. Read right after a tick. */
  readonly ticksUntilUrgent: number
  readonly sendsHeartbeats: boolean
}

export interface NodeTicks {
  readonly tickNumber: number
  /** Ticks that nodes must not count. */
  readonly droppedTicks: number
  /** Ticks the node at the next tick, because `ticksUntilUrgent` may have changed. */
  wake(): void
}

/**
 * Ticks each node only when something may be due. Nodes catch up on skipped ticks before anything else, so their
 * behaviour is the same. An idle node costs one comparison per tick.
 */
export class TickSchedule {
  readonly #heartbeatTicks: number
  readonly #nodes: TickedNode[] = []
  /** Indexed like `#nodes`. */
  readonly #dueAtTick: number[] = []
  readonly #places: TickPosition[] = []
  #tickNumber = 0
  #droppedTicks = 0

  /** @param heartbeatTicks leaders send heartbeats at its multiples */
  constructor(heartbeatTicks: number) {
    this.#heartbeatTicks = heartbeatTicks
  }

  get tickNumber(): number {
    return this.#tickNumber
  }

  get droppedTicks(): number {
    return this.#droppedTicks
  }

  /** Without dropped ones. */
  get countedTicks(): number {
    return this.#tickNumber - this.#droppedTicks
  }

  /** Whether leaders have sent heartbeats at this tick. */
  get isHeartbeatDue(): boolean {
    return this.#tickNumber % this.#heartbeatTicks === 0
  }

  drop(count: number): void {
    this.#tickNumber += count
    this.#droppedTicks += count
  }

  newPlace(): TickPosition {
    return new TickPosition(this)
  }

  add(place: TickPosition, node: TickedNode): void {
    place.position = this.#nodes.length
    this.#nodes.push(node)
    this.#dueAtTick.push(0)
    this.#places.push(place)
  }

  remove(node: TickedNode): void {
    const removed = this.#nodes.indexOf(node)
    if (removed < 0) return
    const [place] = this.#places.slice(removed, removed + 1)
    if (place !== undefined) place.position = -1
    for (const column of [this.#nodes, this.#dueAtTick, this.#places]) column.splice(removed, 1)
    for (const [position, place] of this.#places.entries()) place.position = position
  }

  wake(position: number): void {
    if (position >= 0) this.#dueAtTick[position] = 0
  }

  tick(tickNumber: number): void {
    this.#tickNumber = tickNumber
    const untilHeartbeat = this.#heartbeatTicks - (tickNumber % this.#heartbeatTicks)
    for (let position = 0; position < this.#nodes.length; position += 1) {
      if ((this.#dueAtTick[position] ?? 0) > tickNumber) continue
      const node = this.#nodes[position]
      if (node === undefined) continue
      node.tick(tickNumber)
      const { sendsHeartbeats, ticksUntilUrgent } = node
      this.#dueAtTick[position] =
        tickNumber + (sendsHeartbeats ? Math.min(untilHeartbeat, ticksUntilUrgent) : ticksUntilUrgent)
    }
  }

  /** At least 1; Infinity without nodes. */
  get ticksUntilDue(): number {
    let due = Infinity
    for (const dueAtTick of this.#dueAtTick) due = Math.min(due, dueAtTick)
    return Math.max(1, due - this.#tickNumber)
  }
}

/** A node's position in a {@link TickSchedule}. */
export class TickPosition implements NodeTicks {
  readonly #schedule: TickSchedule
  /** -1 while the node is not ticked. Set by the schedule. */
  position = -1

  constructor(schedule: TickSchedule) {
    this.#schedule = schedule
  }

  get tickNumber(): number {
    return this.#schedule.tickNumber
  }

  get droppedTicks(): number {
    return this.#schedule.droppedTicks
  }

  wake(): void {
    this.#schedule.wake(this.position)
  }
}

/** Counts the ticks of a node. One that is ticked only when something is due catches up on those in between. */
export class TickCounter {
  readonly #ticks: NodeTicks | undefined
  readonly #process: (tickNumber: number | undefined) => void
  #tickNumber = 0
  #droppedTicks = 0

  /** @param ticks undefined for a node that is ticked at every tick */
  constructor(ticks: NodeTicks | undefined, process: (tickNumber: number | undefined) => void) {
    this.#ticks = ticks
    this.#process = process
  }

  /** Earlier ticks do not count for this node. */
  begin(): void {
    this.#tickNumber = this.#ticks?.tickNumber ?? 0
    this.#droppedTicks = this.#ticks?.droppedTicks ?? 0
  }

  /** Advances by one tick, or up to a tick number. */
  advance(tickNumber: number | undefined): void {
    if (tickNumber === undefined) {
      this.#process(undefined)
      return
    }
    const droppedTicks = this.#ticks?.droppedTicks ?? 0
    this.#tickNumber = Math.min(tickNumber, this.#tickNumber + droppedTicks - this.#droppedTicks)
    this.#droppedTicks = droppedTicks
    while (this.#tickNumber < tickNumber) {
      this.#tickNumber += 1
      this.#process(this.#tickNumber)
    }
  }

  get areOverdue(): boolean {
    return this.#ticks !== undefined && this.#ticks.tickNumber !== this.#tickNumber
  }

  /** Returns the number of overdue ticks instead of processing them. */
  skip(): number {
    const { tickNumber = 0, droppedTicks = 0 } = this.#ticks ?? {}
    const overdue = tickNumber - droppedTicks - (this.#tickNumber - this.#droppedTicks)
    this.begin()
    return overdue
  }

  /** Call before anything that depends on time. */
  catchUp(): void {
    if (this.#ticks !== undefined) this.advance(this.#ticks.tickNumber)
  }
}
