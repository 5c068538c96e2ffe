import type { CoveragePoint } from '#base/coverage-points'

/**
 * Places that a search of 45 seeds reaches several times. If it never reaches one of them, the load or the faults have changed, and it finds
 * less than before.
 */
export const usualPlaces: readonly CoveragePoint[] = [
  'a log is cut after its data was flushed',
  'a log uses an old file again',
  'a leader without a lease asks its followers before a read',
  'a voter keeps its promise to the leader, and ignores a candidate',
  'a client does not learn whether it has written',
  'a leader searches for the last entry that a follower shares',
  'a region has changed since a client looked it up',
  'a store gets a missing replica again',
  'a client meets a region that is being merged',
  'a leader does not learn whether its entry was committed',
  'a restart restores the data from a snapshot',
  'a leader has cut the entries that a member needs',
  'a restart continues a command of the coordinators',
  'a region has changed before a write reaches it',
  'timestamps that a store has reserved are too old',
  'a store restores a replica that was on its lost disk',
  'a member that lost its disk begins in a later term',
  'a machine has slept, or its wall clock was set forward',
  'a new leader continues above the timestamps of the last one',
  'the lock of a client that is gone expires',
  'a leader cannot say whether it has written',
  'a transaction gives way to a newer one',
  'a node was stopped for a while',
  'a leader reads old entries from its disk',
  'a store has a replica that it should not have',
  'a leader steps down because no majority answers',
  'a new group begins again after a store has lost its disk',
  'a group leaves the joint configuration of two changes',
  'a command follows the leader to another store',
  'a client does not learn whether its transaction is committed',
  'a member that lost its disk ignores an election',
  'a coordinator returns after it has lost its disk',
  'a follower replaces entries of an earlier leader',
  'a leader hands over before it leaves its group',
  'a transfer of the leadership takes too long',
  'an asynchronous commit is ended before its last lock',
  'a command of the coordinators arrives twice',
  'a replica is not added after all',
  'a scan continues after a region has changed or moved',
  'a lock comes after the end of its transaction',
  'the locks of an asynchronous commit decide about it',
  'a write to the log ends in a later term',
  'a receiver of a snapshot is silent',
  'old files of a log are removed',
  'a failed write stops all replicas of a store',
  'a transaction is ended before its first lock',
  'a lock is set twice',
]

/** With faults, of all seeds together. */
export const EVENTS_FOR_USUAL_PLACES = 900_000
