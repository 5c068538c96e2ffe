import { SandboxError } from '#base/errors/sandbox-error'
import { checkHistory, type LinearizabilityResult, type PartitionResult } from '#tools/simulation/linearizability/check'
import type { SequentialModel } from '#tools/simulation/linearizability/model'
import type { ClientOperation } from '#tools/simulation/linearizability/operation'
import type { Model } from './history-types'
import { showValue, stateKey } from './history-values'

/** A recorded call. The output of its operation is the text of `result`. */
export interface Call {
  readonly input: unknown
  readonly label: string
  result?: unknown
}

export type Operation = ClientOperation<Call, string>
type FailedPartition = PartitionResult<Call, string> & { readonly verdict: 'not-linearizable' }

/** A partition that no order explains, reduced to the results that contradict each other. */
export interface Violation extends Pick<FailedPartition, 'partition' | 'operations' | 'blocked'> {
  /** The result that the model gives for `blocked`, in the order that gets furthest. */
  readonly expected: string
  /** The calls whose results no order explains together. */
  readonly needed: ReadonlySet<Call>
  /** The calls that have changed a state in the search. */
  readonly writes: ReadonlySet<Call>
  /** The calls after which the earlier ones do not matter in that order, such as a put, or a push to an empty queue. */
  readonly resets: ReadonlySet<Call>
}

/** Limits the calls of the model while a violation is shrunk, to about a second. */
const MAX_SHRINK_STEPS = 1_000_000
const SHRINK_MEMORY_BYTES = 4 * 1024 * 1024
/** The estimated memory use of a state, apart from its contents. */
const BYTES_PER_STATE = 100

/** Creates the error for a search that has reached its memory limit. */
export const searchGaveUp = (): SandboxError =>
  new SandboxError(
    'HISTORY_NOT_CHECKED',
    'The search for an order gave up at its memory limit, so the history may be wrong. ' +
      'Run fewer calls at once, write each value only once, give the model partitionOf(), or raise memoryBytes.',
  )

/** Runs the checker with a user's model. The checker needs primitive states, so each distinct state gets a number. */
export class HistorySearch {
  readonly #model: Model
  readonly #memoryBytes: number
  readonly #states: Array<{ readonly value: unknown; readonly key: string }> = []
  readonly #numbers = new Map<string, number>()
  readonly #writes = new Set<Call>()
  #stateBytes = 0
  #steps = 0

  constructor(model: Model, memoryBytes: number) {
    this.#model = model
    this.#memoryBytes = memoryBytes
  }

  /**
   * Searches for an order of each partition.
   * @param needed the calls whose results are compared; by default all
   * @throws SandboxError HISTORY_NOT_CHECKED if the states exceed the memory limit; INVALID_ARGUMENT for a wrong model
   */
  check(operations: readonly Operation[], needed?: ReadonlySet<Call>): LinearizabilityResult<Call, string> {
    const model = this.#model
    const outputs = new Map(operations.map((each) => [each.input, each.outcome === 'known' ? each.output : '']))
    const results = new Map(operations.map(({ input }) => [outputs.get(input), input.result]))
    const isCompared = (call: Call) => needed?.has(call) ?? true
    const isRead = (call: Call) => model.readsOnly?.(call.input, call.result) === true
    const numbered: SequentialModel<number, Call, string> = {
      initialState: this.#numberOf(model.initialState),
      partitionOf: ({ input }) => String(model.partitionOf?.(input) ?? ''),
      readsOnly: isRead,
      execute: (state, call) => {
        const { next, output } = this.#execute(state, call)
        return { next, output: (isCompared(call) ? output : undefined) ?? outputs.get(call) ?? '' }
      },
      ...(model.mayAnswer && {
        mayAnswer: (state, output, writes) => {
          const inputs = writes.map(({ input }) => input)
          return model.mayAnswer?.(this.#states[state]?.value, results.get(output), inputs) !== false
        },
      }),
    }
    // A read says nothing without its result.
    const kept = operations.filter(({ input, outcome }) => outcome === 'unknown' || isCompared(input) || !isRead(input))
    return checkHistory(numbered, kept, { memoryBytes: needed ? SHRINK_MEMORY_BYTES : this.#memoryBytes })
  }

  /** Ignores as many results as the violation survives. No write is removed, because that could create another violation. */
  shrink(failed: FailedPartition): Violation {
    const { partition, operations } = failed
    let smallest = failed
    let needed = operations.flatMap(({ input, outcome }) => (outcome === 'known' ? [input] : []))
    const lastStep = this.#steps + MAX_SHRINK_STEPS
    for (let size = needed.length; size > 1;) {
      size = Math.ceil(size / 2)
      // Later results go first, so that the earliest violation remains.
      for (let end = needed.length; end > 0 && this.#steps < lastStep; end -= size) {
        const fewer = [...needed.slice(0, Math.max(0, end - size)), ...needed.slice(end)]
        const result = this.#checkFewer(operations, fewer)
        if (result?.verdict !== 'not-linearizable') continue
        smallest = result
        needed = fewer
      }
    }
    // The first order also explains the results that are now ignored.
    const { blocked, linearization } = smallest.blocked === failed.blocked ? failed : smallest
    const initialState = this.#numberOf(this.#model.initialState)
    const resets = new Set<Call>()
    let state = initialState
    for (const { input } of linearization) {
      state = this.#execute(state, input).next
      if (state === this.#execute(initialState, input).next) resets.add(input)
    }
    const { output: expected = '' } = this.#execute(state, blocked.input)
    return { partition, operations, blocked, expected, needed: new Set(needed), writes: this.#writes, resets }
  }

  #checkFewer(operations: readonly Operation[], needed: readonly Call[]): PartitionResult<Call, string> | undefined {
    // The limit of the states must not hide a violation that is already known.
    this.#stateBytes = -Infinity
    return this.check(operations, new Set(needed)).partitions[0]
  }

  #execute(number: number, call: Call): { readonly next: number; readonly output: string | undefined } {
    const { value, key } = this.#states[number] ?? { value: undefined, key: '' }
    const step = this.#model.execute(value, call.input) as Partial<ReturnType<Model['execute']>> | undefined
    const wrongModel = (what: string) => new SandboxError('INVALID_ARGUMENT', `For ${call.label}, execute() ${what}`)
    // A misspelled `output` would accept every result.
    const names = Object.keys(step ?? {})
    if (!names.includes('next') || names.length !== (names.includes('output') ? 2 : 1))
      throw wrongModel('must return { next, output } or { next }.')
    if (typeof value === 'object' && stateKey(value) !== key)
      throw wrongModel('has changed its state, which the search uses again. Return a copy as next.')
    // A large state takes longer.
    this.#steps += 1 + (key.length >> 5)
    const next = step?.next === value ? number : this.#numberOf(step?.next)
    if (next !== number) this.#writes.add(call)
    return { next, output: names.includes('output') ? showValue(step?.output) : undefined }
  }

  #numberOf(value: unknown): number {
    const key = stateKey(value)
    const known = this.#numbers.get(key)
    if (known !== undefined) return known
    this.#stateBytes += BYTES_PER_STATE + 4 * key.length
    if (this.#stateBytes > this.#memoryBytes) throw searchGaveUp()
    this.#numbers.set(key, this.#states.length)
    return this.#states.push({ value, key }) - 1
  }
}
