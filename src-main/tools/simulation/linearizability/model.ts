export const unknownOutput: unique symbol = Symbol('unknown output')

/** A correct system cannot give this answer. */
export const illegal: unique symbol = Symbol('illegal')

/**
 * The sequential specification of a system. States are immutable: a step without a change should return the same
 * object.
 */
export interface SequentialModel<State, Input, Output> {
  /**
   * Returns the partition of an operation, such as its key. Partitions must be independent; checking them separately is
   * much faster.
   */
  partitionOf?(input: Input): string
  /** Returns the initial state of a partition. */
  init(): State
  /** {@link illegal} if the answer is impossible. With {@link unknownOutput} every answer is possible. */
  step(state: State, input: Input, output: Output | typeof unknownOutput): State | typeof illegal
  /** Whether this answer proves that the state did not change. Speeds up the search. */
  readsOnly?(input: Input, output: Output): boolean
  /**
   * Whether a read may still get this answer after some of these writes, in any order. True if in doubt. Speeds up the
   * search.
   */
  mayAnswer?(state: State, output: Output, writes: readonly Input[]): boolean
  equal(left: State, right: State): boolean
  /** Hashes a state to a 32-bit integer. */
  hash(state: State): number
  /** A state as a text for users. */
  describeState(state: State): string
  /** An operation and its result as a text for users. */
  describeOperation(input: Input, output: Output | typeof unknownOutput): string
}
