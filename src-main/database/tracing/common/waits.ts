/**
 * The things for which a request can wait in a store, in the order of a write:
 *
 * - `leader`: the client cannot reach a leader, or a new one still applies the entries of its predecessors.
 * - `lock`: another transaction has locked a key.
 * - `timestamp`: the store fetches timestamps from the coordinators.
 * - `log`: the store syncs its own Raft log.
 * - `majority`: the followers have not yet saved the entry, or confirmed the leader for a read.
 * - `engine`: the raw engine reads or writes, or an added Engine works.
 * - `thread`: the store's thread does other work.
 */
export const waitKinds = ['leader', 'lock', 'timestamp', 'log', 'majority', 'engine', 'thread'] as const
export type WaitKind = (typeof waitKinds)[number]

/** The ms that a request has spent in each wait. They add up to its duration. */
export type Waits = Record<WaitKind, number>

/**
 * How a request has ended. `locked` and `conflict` are answers of a transaction's request that has met another
 * transaction. `refused` is any other refusal of a transaction, such as a commit without its lock. `abandoned` was
 * served after its client had stopped waiting.
 */
export const requestOutcomes = ['served', 'failed', 'locked', 'conflict', 'refused', 'abandoned'] as const
export type RequestOutcome = (typeof requestOutcomes)[number]
