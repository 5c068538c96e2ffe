import type { NodeId } from './node-id'

/** The membership as stored in snapshots, with sorted ids. */
export interface ConfState {
  /** The voters, in a joint change those of the new configuration. */
  readonly voters: readonly NodeId[]
  /** In a joint change the voters of the old configuration, otherwise empty. */
  readonly votersOutgoing: readonly NodeId[]
  readonly learners: readonly NodeId[]
  /** Outgoing voters that become learners when the joint change ends. */
  readonly learnersNext: readonly NodeId[]
  /** Whether the leader ends the joint change automatically after applying its first entry. */
  readonly autoLeave: boolean
}

/** The membership of a node that does not know its group yet. */
export const NO_MEMBERS: ConfState = Object.freeze({
  voters: Object.freeze([]),
  votersOutgoing: Object.freeze([]),
  learners: Object.freeze([]),
  learnersNext: Object.freeze([]),
  autoLeave: false,
})
