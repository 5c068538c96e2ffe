import { EventList, NO_EVENT } from './event-list'
import { hashState } from './hash'
import type { ModelValue, SequentialModel } from './model'
import type { ClientOperation } from './operation'
import { OperationSet } from './operation-set'
import { VisitedConfigurations } from './visited-configurations'

export type SearchLimit = 'time' | 'memory'

export type SearchResult<Input, Output> = {
  /** A valid order of the operations, or else the longest valid beginning that was found. */
  readonly order: ReadonlyArray<ClientOperation<Input, Output>>
} & (
  | { readonly verdict: 'linearizable' }
  | { readonly verdict: 'not-linearizable'; readonly blocked: ClientOperation<Input, Output> }
  | { readonly verdict: 'unknown'; readonly limit: SearchLimit }
)

/** Called regularly. Returns the limit that is reached, if any. */
export type LimitCheck = (memoryBytes: number) => SearchLimit | undefined

/** The limits are checked only this often, because reading the clock is slow. */
const STEPS_BETWEEN_CHECKS = 1024

/** The order in which operations are tried. Open operations come last: placing fewer of them keeps more options. */
const Rank = { reader: 0, writer: 1, open: 2 } as const

/** More of them rarely exclude anything, but take time. */
const READS_AHEAD = 4

/**
 * The algorithm of Wing and Gong with Lowe's cache, like Porcupine: one of the operations called before the first
 * return must take effect next; try each, backtrack on failure, and never enter a configuration twice. Skips branches
 * that another one covers: those that postpone a possible read, those where an open operation changes nothing, and
 * those where the next operation hides its effect.
 */
export class PartitionSearch<State extends ModelValue, Input, Output extends ModelValue> {
  private readonly model: SequentialModel<State, Input, Output>
  /** All operations, the open operations first, as {@link OperationSet} requires. */
  private readonly operations: ReadonlyArray<ClientOperation<Input, Output>>
  private readonly ranks: readonly number[]
  private readonly events: EventList
  private readonly placed: OperationSet
  private readonly visited: VisitedConfigurations<State>
  /** The operations that are ordered so far. The state before each is kept too, for going back. */
  private readonly order: number[] = []
  private readonly statesBefore: State[] = []
  private state: State
  /** The best dead end so far. */
  private furthest: readonly number[] = []
  private furthestReturn = NO_EVENT
  private furthestRemaining = 0

  constructor(model: SequentialModel<State, Input, Output>, operations: ReadonlyArray<ClientOperation<Input, Output>>) {
    const inOrderOfCalls = [...operations].sort((left, right) => left.calledAt - right.calledAt)
    const open = inOrderOfCalls.filter(({ outcome }) => outcome === 'unknown')
    const completed = inOrderOfCalls.filter(({ outcome }) => outcome === 'known')
    this.model = model
    this.operations = [...open, ...completed]
    this.ranks = this.operations.map((operation) => {
      if (operation.outcome === 'unknown') return Rank.open
      return model.readsOnly?.(operation.input, operation.output) === true ? Rank.reader : Rank.writer
    })
    this.events = new EventList(this.operations)
    this.placed = new OperationSet(open.length, completed.length)
    this.visited = new VisitedConfigurations<State>(hashState)
    this.state = model.initialState
  }

  /** Runs the search. Call it only once. */
  run(limitMet: LimitCheck): SearchResult<Input, Output> {
    let event = this.events.first()
    let rank: number = Rank.reader
    // Open operations may remain unplaced.
    for (let step = 1; this.events.completedCount > 0; step += 1) {
      if (step % STEPS_BETWEEN_CHECKS === 0) {
        const limit = limitMet(this.visited.sizeBytes)
        if (limit !== undefined) {
          this.noteDeadEnd(this.firstReturn())
          return { verdict: 'unknown', order: this.furthest.map(this.operation), limit }
        }
      }
      const number = this.events.operationOf(event)
      if (!this.events.isReturn(event)) {
        const isPlaced = this.ranks[number] === rank && this.tryToPlace(number)
        event = isPlaced ? this.events.first() : this.events.after(event)
        if (isPlaced) rank = Rank.reader
        continue
      }
      if (rank < Rank.open) {
        rank += 1
        event = this.events.first()
        continue
      }
      // This operation had to take effect before its return, and all candidates have been tried.
      this.noteDeadEnd(event)
      const choice = this.backToChoice()
      if (choice === undefined) {
        return { verdict: 'not-linearizable', order: this.furthest.map(this.operation), blocked: this.blocked() }
      }
      rank = this.ranks[choice] ?? Rank.open
      event = this.events.after(this.events.callOf(choice))
    }
    return { verdict: 'linearizable', order: this.order.map(this.operation) }
  }

  /** The operation whose return ended the best attempt. */
  blocked(): ClientOperation<Input, Output> {
    return this.operation(this.events.operationOf(this.furthestReturn))
  }

  private readonly operation = (number: number) => this.operations[number] as ClientOperation<Input, Output>

  /** Places an operation next if the model allows it and the configuration is new. */
  private tryToPlace(number: number): boolean {
    const operation = this.operation(number)
    const next = this.stateAfter(this.state, operation)
    if (next === undefined) return false
    // The same as an open operation that never took effect.
    if (operation.outcome === 'unknown' && next === this.state) return false
    if (this.hidesEffectBefore(operation, next)) return false
    if (this.contradictsNextRead(number, next)) return false
    this.placed.toggle(number)
    if (!this.visited.add(this.placed, next)) {
      this.placed.toggle(number)
      return false
    }
    this.order.push(number)
    this.statesBefore.push(this.state)
    this.state = next
    this.events.remove(number)
    return true
  }

  /** Returns undefined if the client got another answer than the model gives. */
  private stateAfter(state: State, operation: ClientOperation<Input, Output>): State | undefined {
    const { output, next } = this.model.execute(state, operation.input)
    return operation.outcome === 'unknown' || operation.output === output ? next : undefined
  }

  /** Whether one of the next reads to return can no longer get its answer, in any order of the operations before it. */
  private contradictsNextRead(placing: number, next: State): boolean {
    if (this.model.mayAnswer === undefined || this.ranks[placing] === Rank.reader) return false
    const writes: Input[] = []
    let reads = 0
    for (let event = this.events.first(); event !== NO_EVENT; event = this.events.after(event)) {
      const number = this.events.operationOf(event)
      if (number === placing) continue
      const operation = this.operation(number)
      if (this.ranks[number] !== Rank.reader) {
        if (!this.events.isReturn(event)) writes.push(operation.input)
      } else if (this.events.isReturn(event) && operation.outcome === 'known') {
        if (!this.model.mayAnswer(next, operation.output, writes)) return true
        reads += 1
        if (reads === READS_AHEAD) return false
      }
    }
    return false
  }

  /** Whether the last placed operation is open and makes no difference after this one. */
  private hidesEffectBefore(operation: ClientOperation<Input, Output>, next: State): boolean {
    const last = this.order.length - 1
    const previous = this.order[last]
    if (previous === undefined || this.operation(previous).outcome === 'known') return false
    return this.stateAfter(this.statesBefore[last] as State, operation) === next
  }

  /**
   * Undoes placements up to the last one with alternatives. Reads have none, because placing them is never worse.
   *
   * @returns the operation, or undefined if none is left
   */
  private backToChoice(): number | undefined {
    for (let number = this.order.pop(); number !== undefined; number = this.order.pop()) {
      this.state = this.statesBefore.pop() as State
      this.placed.toggle(number)
      this.events.restore(number)
      if (this.ranks[number] !== Rank.reader) return number
    }
    return undefined
  }

  private firstReturn(): number {
    let event = this.events.first()
    while (!this.events.isReturn(event)) event = this.events.after(event)
    return event
  }

  /** Remembers the current order if it is the best so far. */
  private noteDeadEnd(returnEvent: number): void {
    const remaining = this.events.completedCount
    if (returnEvent < this.furthestReturn) return
    if (returnEvent === this.furthestReturn && remaining >= this.furthestRemaining) return
    this.furthest = [...this.order]
    this.furthestReturn = returnEvent
    this.furthestRemaining = remaining
  }
}

/**
 * Searches for an order. Looking ahead to the next reads finds the verdict much faster, but hides which operation is
 * blocked, so a second search finds that. If a limit ends it, the result is the best found until then.
 */
export function searchPartition<State extends ModelValue, Input, Output extends ModelValue>(
  model: SequentialModel<State, Input, Output>,
  operations: ReadonlyArray<ClientOperation<Input, Output>>,
  limitMet: LimitCheck,
): SearchResult<Input, Output> {
  const { mayAnswer, ...plain } = model
  const found = new PartitionSearch(model, operations).run(limitMet)
  if (found.verdict !== 'not-linearizable' || mayAnswer === undefined) return found
  const search = new PartitionSearch(plain, operations)
  const explained = search.run(limitMet)
  if (explained.verdict === 'not-linearizable') return explained
  return { verdict: 'not-linearizable', order: explained.order, blocked: search.blocked() }
}
