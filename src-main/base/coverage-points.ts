import { assert } from './errors/assert'

/**
 * The rare code paths, such as races and repairs after faults. A search in the Lab counts how often it reaches each,
 * because it cannot find defects in paths that it never reaches.
 */
export const coveragePoints = [
  // raft
  'a member learns in an election that an entry is committed',
  'a candidate waits for a change of members in its log',
  'a voter keeps its promise to the leader, and ignores a candidate',
  'a leader steps down because no majority answers',
  'a node gives way because its disk hangs',
  'a leader hands over to a follower that is better connected',
  'a leader searches for the last entry that a follower shares',
  'a snapshot does not arrive',
  'a member gets entries again after a snapshot',
  'a leader has cut the entries that a member needs',
  'a write to the log ends in a later term',
  'a group leaves the joint configuration of two changes',
  'a leader without a lease asks its followers before a read',
  'a transfer of the leadership takes too long',
  'a machine has slept, or its wall clock was set forward',
  'a node was stopped for a while',
  'a restart restores the data from a snapshot',
  'a member that lost its disk begins in a later term',
  'a member from a restored folder rejoins its group',
  'a member that lost its disk ignores an election',
  'a log is cut after its data was flushed',
  'the receiver of a snapshot has lost a part of it',
  'a receiver of a snapshot is silent',
  'a follower replaces entries of an earlier leader',
  'a leader reads old entries from its disk',
  'a file of the log disappears while it is read',
  'a log uses an old file again',
  'a power loss has interrupted a write to the log',
  'old files of a log are removed',
  'a failed write stops all replicas of a store',
  'a replica is removed once the disk has space again',
  // engine
  'replicas compare their rows',
  'a replica misses a consistency check',
  'a crash has interrupted the restore of a snapshot',
  'a replica refuses a snapshot from before a split or merge',
  'a replica gets a merge with a snapshot',
  'a frozen replica already has the data of a snapshot',
  'a region has changed before a split or merge reaches it',
  'a replica splits after its new region was deleted or got a snapshot',
  'a region has changed before a write reaches it',
  'the leader changes before a transaction is in its log',
  'the leader changes while a write waits for its timestamp',
  'a leader hands over before it leaves its group',
  'a voter does not take over the leadership',
  'a leader does not learn whether its entry was committed',
  'a key disappears while it is read',
  // transactions
  'a reader has passed a lock before its commit',
  'the lock of a client that is gone expires',
  'a transaction is ended before its first lock',
  'an asynchronous commit is ended before its last lock',
  'the locks of an asynchronous commit decide about it',
  'a lock comes after the end of its transaction',
  'a lock is set twice',
  'a transaction cannot commit early, because a reader has passed it',
  'a client does not learn whether its transaction is committed',
  'a transaction gives way to a newer one',
  // store
  'a command of the coordinators arrives twice',
  'a restart continues a command of the coordinators',
  'a new group begins again after a store has lost its disk',
  'a store restores a replica that was on its lost disk',
  'a lost replica waits for a merge',
  'a store may have lost a replica of an unreported split',
  'a store deletes a replica that it does not have',
  'a restart repeats a split or merge',
  'timestamps that a store has reserved are too old',
  // coordinator
  'a new leader continues above the timestamps of the last one',
  'a coordinator returns after it has lost its disk',
  'a store gets a missing replica again',
  'a split has reached only a minority',
  'a merge ends without a replica that was lost',
  'a merge is taken back',
  'a merged replica must stay until its neighbour has merged, too',
  'a store has a replica that it should not have',
  'a store refuses a command for good',
  'a command follows the leader to another store',
  'a replica is not added after all',
  // client
  'a region has changed since a client looked it up',
  'a client meets a region that is being merged',
  'a leader cannot say whether it has written',
  'a client does not learn whether it has written',
  'a scan continues after a region has changed or moved',
] as const
export type CoveragePoint = (typeof coveragePoints)[number]

let activeCounts: Map<string, number> | undefined

/** Records that the code has reached a coverage point. It logs nothing, and does nothing unless {@link countCovered} runs. */
export function markCovered(point: CoveragePoint): void {
  if (activeCounts !== undefined) activeCounts.set(point, (activeCounts.get(point) ?? 0) + 1)
}

/**
 * Runs the work, and returns its result with how often this thread has reached each coverage point meanwhile.
 * @throws the errors of the work
 */
export async function countCovered<Result>(
  work: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly reached: ReadonlyMap<string, number> }> {
  assert(activeCounts === undefined, 'one run at a time counts the places that it reaches')
  const runCounts = new Map<string, number>()
  activeCounts = runCounts
  try {
    return { result: await work(), reached: runCounts }
  } finally {
    activeCounts = undefined
  }
}
