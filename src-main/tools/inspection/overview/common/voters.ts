import type { CommandParameter } from '#locales/text'

/**
 * The part that a replica can take in an election:
 * - `voting`: its Raft node runs
 * - `silent`: its store does not answer
 * - `stopped`: its store has the data, but its Raft node does not run
 * - `empty`: its store has no such replica, or one that must get data from a leader before it may vote
 * - `unknown`: its store answers, but has not described the replica
 */
export type VoterState = 'voting' | 'silent' | 'stopped' | 'empty' | 'unknown'

/** A store that should have a voting replica of a region without a leader. */
export interface Voter {
  readonly storeId: number
  readonly state: VoterState
}

/** The command lines that save the rows of a table which has lost a majority, in the order of their steps. */
export interface RescueCommands extends Readonly<
  Record<'copy' | 'export' | 'import' | 'drop', readonly CommandParameter[]>
> {
  /** The name of the table. */
  readonly table: string
  /** Whether no voter has the region, so that the commands find its rows only if another region has them now. */
  readonly needsSuccessor: boolean
}

const VOTING_STATES: readonly string[] = ['STATE_LEADER', 'STATE_TRANSFERRING', 'STATE_CANDIDATE', 'STATE_FOLLOWER']

/** Judges a replica that exists by its `RaftNodeState`, which is undefined if it has no Raft node. */
export function voterStateOf(raftState: string | undefined): VoterState {
  if (raftState === 'STATE_UNINITIALIZED') return 'empty'
  return VOTING_STATES.includes(raftState ?? '') ? 'voting' : 'stopped'
}
