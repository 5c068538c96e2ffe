/** A state or an answer of a model. It is primitive, so `===` compares it. */
export type ModelValue = string | number | boolean | null

/** A deterministic state machine that shows how a correct store answers if it gets one request at a time. */
export interface SequentialModel<State extends ModelValue, Input, Output extends ModelValue> {
  /** Each partition begins in this state. */
  readonly initialState: State
  /** Returns the only correct answer to a request, and the state after it. */
  execute(state: State, input: Input): { readonly output: Output; readonly next: State }
  /**
   * Returns the partition of an operation, such as its key. Partitions must be independent; checking them separately is
   * much faster.
   */
  partitionOf?(input: Input): string
  /** Whether this answer proves that the state did not change. Speeds up the search. */
  readsOnly?(input: Input, output: Output): boolean
  /**
   * Whether a read may still get this answer after some of these writes, in any order. True if in doubt. Speeds up the
   * search.
   */
  mayAnswer?(state: State, output: Output, writes: readonly Input[]): boolean
}
