// The types of the linearizability check that the package exports. docs/reference/library.md describes them for users.

/**
 * A deterministic state machine that says how your system answers if it gets one call at a time. States and results are
 * data: primitives, bytes, dates, arrays, plain objects, Maps and Sets.
 */
export interface Model<State = unknown, Input = unknown> {
  /** The state in which each partition begins. */
  readonly initialState: State
  /** Returns the state after a call, and the call's only correct result. Without `output`, any is correct. It must not change `state`. */
  execute(state: State, input: Input): { readonly next: State; readonly output?: unknown }
  /** Returns the partition of a call, such as its key. Partitions must be independent, because each is checked alone. */
  partitionOf?(input: Input): string
  /** Returns whether this result proves that the call has changed nothing, in any state. It speeds up the search. */
  readsOnly?(input: Input, output: unknown): boolean
  /** Returns whether a read may still get this result after some of these writes. It speeds up the search; if in doubt, return true. */
  mayAnswer?(state: State, output: unknown, writes: readonly Input[]): boolean
}

/** The calls of a test, in the order in which they began and ended. */
export interface History<Input> {
  /**
   * Runs `work`, records it as the call `input`, and passes on its result or error. After any error, and while `work` runs,
   * the outcome is unknown: the call may take effect at any later moment, or never.
   */
  record<Result>(input: Input, work: () => Result | PromiseLike<Result>, options?: RecordOptions): Promise<Result>
  /**
   * Checks that each call can take effect at one moment between its start and its end, so that the model gives its result.
   * @returns the number of calls, and how many of them have an unknown outcome
   * @throws SandboxError HISTORY_NOT_LINEARIZABLE, with a chart; HISTORY_NOT_CHECKED if the search gives up, or no call has
   * a result; INVALID_ARGUMENT for a wrong model, input or result
   */
  check(options?: CheckOptions): { readonly calls: number; readonly unknown: number }
}

/** The options of {@link History.record}. */
export interface RecordOptions {
  /** Returns whether an error proves that all of `work` had no effect, and never will. The history then forgets the call. */
  readonly hadNoEffect?: ((thrown: unknown) => boolean) | undefined
}

/** The options of {@link History.check}. */
export interface CheckOptions {
  /** The memory at which the search gives up. It is calculated, so the verdict repeats. Default: 256 MiB. */
  readonly memoryBytes?: number | undefined
}

/** A call of `models.keyValue`. Null means that the key has no value. */
export type KeyValueCall = { readonly key: string } & (
  | { readonly kind: 'get' | 'delete' }
  | { readonly kind: 'put'; readonly value: string }
  | { readonly kind: 'compare-and-set'; readonly expected: string | null; readonly replacement: string | null }
)

/** A call of `models.register`. */
export type RegisterCall =
  | { readonly kind: 'read' }
  | { readonly kind: 'write'; readonly value: number }
  | { readonly kind: 'compare-and-set'; readonly expected: number; readonly replacement: number }

/** A call of `models.appendMap`. */
export type AppendMapCall = { readonly key: string } & (
  | { readonly kind: 'get' }
  | { readonly kind: 'put' | 'append'; readonly value: string }
)

/** A call of `models.counter`. */
export type CounterCall = { readonly kind: 'get' } | { readonly kind: 'add'; readonly amount: number }

/** The ready models. They compare the results of `get`, `read` and `compare-and-set`, and accept any other. */
export interface Models {
  /** A table of keys and values, which begins empty. */
  readonly keyValue: Model<string | null, KeyValueCall>
  /** One number, which is null before the first write. */
  readonly register: Model<number | null, RegisterCall>
  /** Texts by key, which begin as `''`. One `get` reveals the order of all appends before it. */
  readonly appendMap: Model<string, AppendMapCall>
  /** A sum, which begins at 0. */
  readonly counter: Model<number, CounterCall>
}
