import { maxOf, minOf } from '#base/collections'
import type { RaftLogEntryView } from '#tools/inspection/regions/raft-log'

/** The last reported Raft state and log bounds of a replica. */
export interface ReplicaWithLog {
  readonly storeId: number
  /** The store's name, such as `S1`. */
  readonly name: string
  readonly role: 'leader' | 'candidate' | 'follower' | 'learner' | 'stopped'
  readonly term: number
  readonly firstIndex: number
  readonly lastIndex: number
  /** The highest index that this replica knows to be committed. */
  readonly committedIndex: number
  /** The wall time of a silent replica's last response, in ms (0 if none), or undefined while it responds. */
  readonly silentSinceMs: number | undefined
}

/**
 * The state of a log entry on one replica.
 * - `pending`: not committed yet.
 * - `undecided`: in the folder of a stopped store, which does not say whether it was committed.
 * - `replaced`: never committed, and the leader has another entry or none in its place.
 * - `missing`: not in this log yet.
 * - `snapshot`: compacted, because a snapshot contains its change.
 * - `unknown`: not loaded.
 */
export type EntryState = 'committed' | 'pending' | 'undecided' | 'replaced' | 'missing' | 'snapshot' | 'unknown'

export interface SelectedEntry {
  readonly storeId: number
  readonly index: number
}

/** The log indexes `[first, last]`. */
export interface IndexRange {
  readonly first: number
  readonly last: number
}

/** A lookup of a store's log entry. It returns undefined if the entry is not loaded or does not exist. */
export type FindEntry = (storeId: number, index: number) => RaftLogEntryView | undefined

/** The logs of a region's replicas, compared with that of the leader. */
export interface LogComparison {
  readonly replicas: readonly ReplicaWithLog[]
  /** The responding leader with the highest term. */
  readonly leader: ReplicaWithLog | undefined
  /** The highest commit index that any replica knows. */
  readonly committedIndex: number
  /** A replica that has all committed entries: the leader, if there is one. */
  readonly reference: ReplicaWithLog | undefined
  readonly stateOf: (replica: ReplicaWithLog, index: number) => EntryState
  /** Returns the indexes of a replica's entries that conflict with the leader's log and will be replaced. */
  readonly replacedIndexesOf: (replica: ReplicaWithLog) => readonly number[]
  /** Returns the replicas that have the entry with this index and term. */
  readonly holdersOf: (index: number, term: number) => readonly ReplicaWithLog[]
  /** Returns the index up to which the replica has the entries of the leader. */
  readonly matchingIndexOf: (replica: ReplicaWithLog) => number
}

/** The maximum number of uncommitted entries per replica that are checked for conflicts. */
export const MAX_CHECKED_UNCOMMITTED = 200
/** The number of columns reserved before the first entry for the note about the snapshot. */
const SNAPSHOT_COLUMNS = 3

/** Compares the logs of a region's replicas, of which there must be at least one, with the leader's log. */
export function compareLogs(replicas: readonly ReplicaWithLog[], entryAt: FindEntry): LogComparison {
  const answering = replicas.filter(({ silentSinceMs }) => silentSinceMs === undefined)
  // A leader that was cut off may not know of its successor.
  const leader = answering.filter(({ role }) => role === 'leader').sort((one, other) => other.term - one.term)[0]
  const committedIndex = maxOf(
    replicas.map((replica) => replica.committedIndex),
    0,
  )
  const reference = leader ?? replicas.find((replica) => replica.committedIndex === committedIndex)

  function stateOf(replica: ReplicaWithLog, index: number): EntryState {
    if (replica.lastIndex === 0) return 'unknown'
    if (index < replica.firstIndex) return 'snapshot'
    if (index > replica.lastIndex) return 'missing'
    if (index <= replica.committedIndex) return 'committed'
    const notCommitted = replica.role === 'stopped' ? 'undecided' : 'pending'
    if (reference === undefined || reference === replica) return notCommitted
    const entry = entryAt(replica.storeId, index)
    if (entry === undefined) return 'unknown'
    if (leader === undefined && index > committedIndex) return notCommitted
    if (index > reference.lastIndex) return entry.term < reference.term ? 'replaced' : 'pending'
    const referenceEntry = entryAt(reference.storeId, index)
    if (referenceEntry === undefined) return 'unknown'
    if (referenceEntry.term !== entry.term) return 'replaced'
    return index <= committedIndex ? 'committed' : 'pending'
  }

  function replacedIndexesOf(replica: ReplicaWithLog): readonly number[] {
    const lastCheckedIndex = Math.min(replica.lastIndex, replica.committedIndex + MAX_CHECKED_UNCOMMITTED)
    const indexes: number[] = []
    for (let index = replica.committedIndex + 1; index <= lastCheckedIndex; index++) {
      if (stateOf(replica, index) === 'replaced') indexes.push(index)
    }
    return indexes
  }

  function holdersOf(index: number, term: number): readonly ReplicaWithLog[] {
    return replicas.filter(({ storeId }) => entryAt(storeId, index)?.term === term)
  }

  function matchingIndexOf(replica: ReplicaWithLog): number {
    const [firstReplaced = Infinity] = replacedIndexesOf(replica)
    return Math.min(replica.lastIndex, firstReplaced - 1)
  }

  return { replicas, leader, committedIndex, reference, stateOf, replacedIndexesOf, holdersOf, matchingIndexOf }
}

/** Returns the index range that covers all logs, or undefined if they are all empty. */
export function indexRangeOf(replicas: readonly ReplicaWithLog[]): IndexRange | undefined {
  const nonEmptyReplicas = replicas.filter(({ firstIndex, lastIndex }) => lastIndex >= Math.max(1, firstIndex))
  if (nonEmptyReplicas.length === 0) return undefined
  const first = Math.max(1, minOf(nonEmptyReplicas.map(({ firstIndex }) => firstIndex)))
  // A new region's log begins at entry 2, so only a later start needs room for the snapshot's cell.
  return {
    first: first > 2 ? Math.max(1, first - SNAPSHOT_COLUMNS) : first,
    last: maxOf(nonEmptyReplicas.map(({ lastIndex }) => lastIndex)),
  }
}

/** A run of consecutive entries with the same term in the leader's log. */
export interface TermBand extends IndexRange {
  readonly term: number
}

/** Groups the entries in view into runs of the same term, preferring the reference replica's log. */
export function termBands({ reference, replicas }: LogComparison, view: IndexRange, entryAt: FindEntry): TermBand[] {
  const bands: TermBand[] = []
  const order = reference === undefined ? replicas : [reference, ...replicas.filter((each) => each !== reference)]
  for (let index = view.first; index <= view.last; index++) {
    const term = order.map(({ storeId }) => entryAt(storeId, index)?.term).find((each) => each !== undefined)
    const lastBand = bands.at(-1)
    if (term === undefined) continue
    if (lastBand?.term === term && lastBand.last === index - 1) bands[bands.length - 1] = { ...lastBand, last: index }
    else bands.push({ first: index, last: index, term })
  }
  return bands
}
