import type { OperationResult, ReadOperation } from '#database/raw-engines/operations/operation'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { contentKey, contentOf, formatDifference, type EngineContent } from './content'
import { readFromTree, ModelEngine, type ModelState } from './model'
import { isSameAnswer } from './same-answer'

interface PossibleState {
  readonly state: ModelState
  /** The failed writes that took effect, one bit for each. */
  readonly taken: number
  key?: string
}

/**
 * Tracks the states that an engine may be in after a sequence of batches. After a power loss, it must contain a prefix
 * of whole batches. A failed write may or may not have taken effect.
 */
export class WriteHistory {
  /** The possible states after 0, 1, 2, … writes. */
  readonly #statesByWriteCount: PossibleState[][]
  #failureCount = 0

  constructor(states: ReadonlyArray<readonly PossibleState[]> = [[{ state: new Map(), taken: 0 }]]) {
    this.#statesByWriteCount = states.map((each) => [...each])
  }

  /** The number of writes. */
  get length(): number {
    return this.#statesByWriteCount.length - 1
  }

  get failures(): number {
    return this.#failureCount
  }

  /** Records a batch. Call this before the engine receives it. */
  write(changes: readonly RawWriteOperation[]): void {
    this.#statesByWriteCount.push(
      this.#currentStates().map(({ state, taken }) => ({ state: applyChanges(state, changes), taken })),
    )
  }

  /** Records that the engine has reported an error for the last write. */
  markLastFailed(): void {
    const bit = 1 << this.#failureCount
    this.#failureCount += 1
    const statesWithWrite = this.#statesByWriteCount.pop() ?? []
    this.#statesByWriteCount.push([
      ...this.#currentStates(),
      ...statesWithWrite.map(({ state, taken }) => ({ state, taken: taken | bit })),
    ])
  }

  /** Returns the history of an engine that has kept only the first `writeCount` writes. */
  prefix(writeCount: number): WriteHistory {
    const history = new WriteHistory(this.#statesByWriteCount.slice(0, writeCount + 1))
    history.#failureCount = this.#failureCount
    return history
  }

  /**
   * Returns the length of the longest prefix of writes that results in this content, or undefined if none does.
   * @param minWrites the number of writes that must have survived
   * @param maxWrites the number of writes that can have survived, by default all
   */
  matchingPrefixLength(content: EngineContent, minWrites: number, maxWrites = this.length): number | undefined {
    const key = contentKey(content)
    for (let writeCount = maxWrites; writeCount >= minWrites; writeCount -= 1) {
      if (this.#statesByWriteCount[writeCount]?.some((each) => keyOf(each) === key) === true) return writeCount
    }
    return undefined
  }

  /** Returns the content after the first `writeCount` writes, by default after all. */
  content(writeCount = this.length): EngineContent {
    return contentOf(this.#statesByWriteCount[writeCount]?.[0]?.state ?? new Map())
  }

  /** Whether the engine had to hold any key during its first writes. Empty batches and deletes need not reach its files. */
  hadData(writeCount: number): boolean {
    const hasKeys = (content: EngineContent) => [...content.values()].some((entries) => entries.length > 0)
    return this.#statesByWriteCount.slice(0, writeCount + 1).some((_, index) => hasKeys(this.content(index)))
  }

  /** Explains what is wrong with a content for which {@link matchingPrefixLength} has found no prefix. */
  explain(content: EngineContent, minWrites: number): { title: Text } & ReturnType<typeof formatDifference> {
    const survivingWrites = this.matchingPrefixLength(content, 0, minWrites - 1)
    const expectedContent = this.content(survivingWrites === undefined ? this.length : minWrites)
    const title = survivingWrites === undefined ? text('engines.neverExisted') : text('engines.lostDurable')
    return { title, ...formatDifference(expectedContent, content) }
  }

  /**
   * Returns whether an answer about the current state is possible, and drops the states that it rules out. A failed
   * write can still take effect later, but cannot disappear once it was seen.
   */
  accepts(operation: ReadOperation, answer: OperationResult): boolean {
    const currentStates = this.#currentStates()
    const matchingStates = currentStates.filter((each) => isSameAnswer(readFromState(each, operation), answer))
    const isLeft = ({ taken }: PossibleState) => matchingStates.some((each) => (taken & each.taken) === each.taken)
    if (matchingStates.length > 0) this.#statesByWriteCount[this.length] = currentStates.filter(isLeft)
    return matchingStates.length > 0
  }

  /** Returns the answer to a read, assuming that the failed writes have not taken effect. */
  answer(operation: ReadOperation): OperationResult {
    const [firstState] = this.#currentStates()
    return firstState && readFromState(firstState, operation)
  }

  #currentStates(): readonly PossibleState[] {
    return this.#statesByWriteCount.at(-1) ?? []
  }
}

function applyChanges(state: ModelState, changes: readonly RawWriteOperation[]): ModelState {
  const model = new ModelEngine(state)
  model.apply(changes)
  return model.state()
}

const readFromState = ({ state }: PossibleState, operation: ReadOperation): OperationResult =>
  readFromTree(state.get(operation.columnFamily), operation)

const keyOf = (each: PossibleState): string => (each.key ??= contentKey(contentOf(each.state)))
