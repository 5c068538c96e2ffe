import type { KeyRange } from './key-range'
import { membersOf, type Members } from './peer'
import type { Region } from './region'

/**
 * The copy of a region on one store. The fields of {@link Region} are as this replica has applied them, so they can be older or
 * newer than the coordinators'. A store has one object per replica and changes it in place: after an `await`, its fields may
 * have changed.
 */
export interface Replica extends Region {
  readonly state: ReplicaStateName
  /** The replica's previous states, oldest first. */
  readonly earlierStates: readonly ReplicaStateName[]
  /** The version of the saved record: 0 at first, and one more at each change of `state`. It is unrelated to `epoch`. */
  readonly recordEpoch: number
  /** Distinguishes a re-added replica from earlier ones on this store; 0 for the first. See `memberIdOf`. */
  readonly incarnation: number
  /** Whether the replica is joining a running group, and has not yet received its keys and members. */
  readonly isJoining: boolean
  /**
   * The minimum term after data loss, set only for a replica that was lost with its disk. It may have voted in lower
   * terms, and has forgotten for whom. The value is 0 if the group had never been used, so that this replica may found
   * it.
   */
  readonly lostBeforeTerm: number | undefined
  /** The point at which the region was frozen for a merge. While it is set, the replica applies no commands. */
  readonly frozen: Freeze | undefined
  /** The last job that changed the region's range, state or peers; 0 if there was none. */
  readonly lastChangeJobId: number
  /** The region from which this replica was split off; 0 if the coordinators had it created. */
  readonly parentId: number
  /** Whether an operator has forbidden splits, merges and changes of peers. */
  readonly isChangeDisabled: boolean
  /** The store that leads the region, or 0 if the replica knows no leader. */
  readonly leaderStoreId: number
}

/** The state of a replica (`StoreRegionState` in DingoDB). An ORPHAN has left its group. Only DingoDB uses STANDBY and SPLITTING. */
export type ReplicaStateName =
  | 'NEW'
  | 'NORMAL'
  | 'STANDBY'
  | 'SPLITTING'
  | 'MERGING'
  | 'DELETING'
  | 'DELETED'
  | 'ORPHAN'
  | 'TOMBSTONE'

/**
 * The allowed state changes. DingoDB has the same table (meta/store_meta_manager.cc, UpdateState), without the deletion of
 * MERGING regions, but silently ignores other changes.
 */
export const replicaStateTransitions: Readonly<Record<ReplicaStateName, readonly ReplicaStateName[]>> = {
  NEW: ['NORMAL', 'STANDBY'],
  NORMAL: ['STANDBY', 'SPLITTING', 'MERGING', 'DELETING', 'ORPHAN', 'TOMBSTONE'],
  STANDBY: ['NORMAL', 'TOMBSTONE', 'ORPHAN', 'DELETING'],
  SPLITTING: ['NORMAL', 'TOMBSTONE'],
  MERGING: ['NORMAL', 'TOMBSTONE', 'DELETING'],
  DELETING: ['DELETED', 'TOMBSTONE'],
  DELETED: ['TOMBSTONE'],
  ORPHAN: ['TOMBSTONE'],
  TOMBSTONE: [],
}

/** The states in which a replica serves no requests and may be removed. */
export const removableStates: ReadonlySet<ReplicaStateName> = new Set(['NEW', 'DELETED', 'ORPHAN', 'TOMBSTONE'])

/** The bounds on the timestamps of all versions in a region. */
export interface VersionBounds {
  /** The greatest timestamp of an applied write, or 0 if there was none. */
  readonly maxAppliedTs: bigint
  /** The greatest timestamp of a tombstone or of a value with a TTL, or 0 if there was none. */
  readonly maxEndingTs: bigint
  /** The timestamp up to which old versions are removed, so that earlier reads are refused; 0 if none was removed. */
  readonly safePoint: bigint
  /**
   * The timestamp of the last range deletion; before that, in a region without Raft, that of the first write. A read below
   * it may miss rows that its keys had then. With transactions, it counts the range deletions, which have no timestamp there.
   */
  readonly historyStartTs?: bigint | undefined
}

/** The change of `historyStartTs` for the keys of one region, when it merges with a region that has a greater one. */
export interface HistoryRaise {
  readonly range: KeyRange
  readonly fromTs: bigint
  readonly toTs: bigint
}

/** The point at which a region stopped so that its neighbour can merge it. It is the same on every replica. */
export interface Freeze extends VersionBounds {
  /** The index of the log entry that froze the region. */
  readonly logIndex: number
}

/** Creates a replica of a region in the state NEW, with defaults for all other fields. */
export const newReplica = (region: Region): Replica => ({
  ...region,
  state: 'NEW',
  earlierStates: [],
  recordEpoch: 0,
  incarnation: 0,
  isJoining: false,
  lostBeforeTerm: undefined,
  frozen: undefined,
  lastChangeJobId: 0,
  parentId: 0,
  isChangeDisabled: false,
  leaderStoreId: 0,
})

/**
 * Returns the initial members of the group, or undefined for a replica that joins a running one. They matter only until
 * the replica has applied an entry, so later changes do no harm.
 */
export const foundingMembers = (replica: Replica): Members | undefined =>
  replica.isJoining ? undefined : membersOf(replica)

/**
 * Whether the replica applies commands. All replicas must agree on that, but stores create and delete theirs at different
 * times, so NEW and DELETING count.
 */
export const appliesCommands = ({ state }: Pick<Replica, 'state'>): boolean =>
  state === 'NORMAL' || state === 'NEW' || state === 'SPLITTING' || state === 'DELETING'
