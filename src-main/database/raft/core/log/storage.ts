import type { NodeId } from '../model/node-id'
import type { ConfState } from '../model/conf-state'
import type { Entry } from '../model/entry'
import type { Snapshot } from '../model/snapshot'

/** Must survive a crash. Store term and vote before sending what depends on them; the commit index may be older. */
export interface HardState {
  readonly term: number
  /** The candidate that this node voted for in this term, 0 if none. */
  readonly vote: NodeId
  readonly commit: number
}

export const EMPTY_HARD_STATE: HardState = Object.freeze({ term: 0, vote: 0, commit: 0 })

export function isEmptyHardState(state: HardState): boolean {
  return state.term === 0 && state.vote === 0 && state.commit === 0
}

/** Why entries are missing: a snapshot replaced them, or the log is shorter. */
export type LogGap = 'compacted' | 'unavailable'

/**
 * The stored log as the core reads it. The core never writes: each Ready or MsgStorageAppend describes the writes. All
 * calls must return at once, from memory. Errors pass through the core unchanged, and the node must then be stopped.
 *
 * Invariant: firstIndex() <= lastIndex() + 1, and the term at firstIndex() - 1 is known.
 */
export interface RaftStorage {
  /** The state from the node's last run; called once, at the start. */
  initialState(): { readonly hardState: HardState; readonly confState: ConfState }
  /** The first index that can still be read; one after the last compaction. */
  firstIndex(): number
  lastIndex(): number
  /** The term of an entry, also of the one just before firstIndex(). */
  term(index: number): number | LogGap
  /**
   * The entries from `low` up to but not including `high`, at least one if there is one, and no more than fit into
   * `maxBytes`. The core does not change the list, and neither may the storage afterwards.
   */
  entries(low: number, high: number, maxBytes: number): readonly Entry[] | LogGap
  /**
   * The newest snapshot, for a member that needs removed entries; undefined if there is none yet, and then the core
   * asks again later.
   */
  snapshot(): Snapshot | undefined
}
