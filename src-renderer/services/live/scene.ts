import type { LiveChange } from '#app/session/live-entry'
import type { ClusterNodeState, DelayedLink, DisconnectedLink, SlowDisk } from '#database/cluster/cluster-events'
import type { VoteRefusal } from '#database/raft/core/model/event'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'

/** `own` is the candidate's vote for itself; `equal` and `older` compare the voter's log with the candidate's. */
export type BallotReason = 'own' | 'equal' | 'older' | VoteRefusal | 'awaits-leader'

/**
 * Returns the reason to show for a refused vote. A store that has just started or entered a new term knows no leader. It
 * refuses as if it did, because it may have granted one a lease.
 */
export const voteRefusalOf = (reason: VoteRefusal, { leaderId }: ReplicaMoment): VoteRefusal | 'awaits-leader' =>
  reason === 'has-leader' && leaderId === 0 ? 'awaits-leader' : reason

/** One store's response to a request for its vote. */
export interface Ballot {
  readonly isGranted: boolean
  readonly reason: BallotReason
}

/** One round of an election: a candidate's request for votes, and the responses so far. */
export interface VoteRound {
  /** The term that the candidate wants to lead. */
  readonly term: number
  /** The candidate's state right after it asked for votes. */
  readonly candidate: ReplicaMoment
  /** Whether this is a pre-vote, in which the candidate only asks if it could win. */
  readonly isPreVote: boolean
  /** The response of each store, by its id. */
  readonly ballots: ReadonlyMap<number, Ballot>
  readonly isWon?: boolean
}

/** A region and its network at one position of a log, on Live or in the Lab. */
export interface Scene {
  /** The last report of each store, even if the store is down. */
  readonly replicas: ReadonlyMap<number, ReplicaMoment>
  readonly nodes: ReadonlyMap<number, ClusterNodeState>
  readonly cutLinks: readonly DisconnectedLink[]
  readonly delayedLinks: readonly DelayedLink[]
  readonly slowDisks: readonly SlowDisk[]
  /** The wall time at which the region lost its leader, if it still has none. */
  readonly leaderlessSinceMs: number | undefined
  /** The last round of each candidate, because several can campaign at once. */
  readonly rounds: ReadonlyMap<number, VoteRound>
  /** The round that the last event of an election belongs to. It is undefined until the candidate asks for votes. */
  readonly vote: VoteRound | undefined
}

export const EMPTY_SCENE: Scene = {
  replicas: new Map(),
  nodes: new Map(),
  cutLinks: [],
  delayedLinks: [],
  slowDisks: [],
  leaderlessSinceMs: undefined,
  rounds: new Map(),
  vote: undefined,
}

/** A change of one region or of its network, with its wall time. */
export type SceneChange = Extract<LiveChange, { kind: 'replicas' | 'raft' | 'cluster' | 'unknown' }> & {
  readonly atMs: number
}

/** Returns the scene after one more change. */
export function sceneAfter(scene: Scene, change: SceneChange): Scene {
  switch (change.kind) {
    case 'replicas':
      return change.replicas.reduce(withReplica, scene)
    case 'raft':
      return withVote(withReplica(scene, change.replica), change.replica)
    case 'cluster': {
      const nodes = new Map(change.cluster.nodes.map(({ nodeId, state }) => [nodeId, state]))
      const hasLostLeader = ['killed', 'stopped', 'failed'].includes(nodes.get(leaderIn(scene)?.storeId ?? 0) ?? '')
      const leaderlessSinceMs = scene.leaderlessSinceMs ?? (hasLostLeader ? change.atMs : undefined)
      return { ...scene, ...change.cluster, nodes, leaderlessSinceMs }
    }
    case 'unknown': {
      // A store that is down does not change, even while its region is not watched.
      const isKnown = (id: number) =>
        change.storeId === undefined
          ? !isRunningIn(scene, id) && scene.nodes.get(id) !== 'paused'
          : id !== change.storeId
      const replicas = new Map([...scene.replicas].filter(([storeId]) => isKnown(storeId)))
      return {
        ...scene,
        replicas,
        leaderlessSinceMs: change.storeId === undefined ? undefined : scene.leaderlessSinceMs,
      }
    }
  }
}

/** Whether a store runs in a scene. A store with an unknown state counts as running. */
export const isRunningIn = ({ nodes }: Pick<Scene, 'nodes'>, storeId: number): boolean =>
  (nodes.get(storeId) ?? 'running') === 'running'

/** Returns the stores of the region as its most advanced replica knows them, or undefined if none has reported. */
export function membersIn({ replicas }: Pick<Scene, 'replicas'>): readonly number[] | undefined {
  return [...replicas.values()].sort((one, other) => other.appliedIndex - one.appliedIndex)[0]?.memberIds
}

/** Returns the running leader with the highest term. A partitioned store may still believe that it leads an older one. */
export function leaderIn(
  scene: Pick<Scene, 'replicas' | 'nodes'> & { readonly storeIds?: readonly number[] },
): ReplicaMoment | undefined {
  return [...scene.replicas.values()]
    .filter(
      ({ role, storeId }) =>
        role === 'leader' && isRunningIn(scene, storeId) && (scene.storeIds?.includes(storeId) ?? true),
    )
    .sort((left, right) => right.term - left.term)
    .at(0)
}

/** Whether a replica times out or starts a pre-vote although another leader still reaches a majority. */
export function isLedByOther({ storeId, term, event, role }: ReplicaMoment, state: Scene): boolean {
  if (event?.kind !== 'election-timeout' && role !== 'pre-candidate') return false
  return [...state.replicas.values()].some(
    (other) =>
      other.role === 'leader' && other.storeId !== storeId && other.term >= term && reachesMajority(other, state),
  )
}

/** Whether a replica runs, and has links to enough running voters to lead. */
export function reachesMajority({ storeId, voterIds }: ReplicaMoment, state: Scene): boolean {
  const isCut = (otherId: number) =>
    state.cutLinks.some(({ from, to }) => (from === storeId && to === otherId) || (from === otherId && to === storeId))
  const storeIds = voterIds ?? [...state.replicas.keys()]
  const reachedIds = storeIds.filter((id) => isRunningIn(state, id) && !isCut(id))
  return isRunningIn(state, storeId) && reachedIds.length * 2 > storeIds.length
}

function withReplica(scene: Scene, replica: ReplicaMoment): Scene {
  const replicas = new Map(scene.replicas).set(replica.storeId, replica)
  return { ...scene, replicas, leaderlessSinceMs: leaderlessSince(scene, replica) }
}

function leaderlessSince(before: Scene, replica: ReplicaMoment): number | undefined {
  const { storeId, atMs, silentMs, role, event, leaderId } = replica
  const sinceMs = before.leaderlessSinceMs
  if (event?.kind === 'stepped-down') return sinceMs ?? (leaderIn(before)?.storeId === storeId ? atMs : undefined)
  // Only a store's first timeout shows when it last heard from the leader.
  if (event?.kind === 'election-timeout' && leaderId !== 0 && !isLedByOther(replica, before)) {
    // A leader that was cut off has been silent since before it was killed.
    const wasCut = before.cutLinks.some(({ from, to }) => from === leaderId && to === storeId)
    return wasCut ? Math.min(sinceMs ?? atMs, atMs - silentMs) : (sinceMs ?? atMs - silentMs)
  }
  return role === 'leader' ? undefined : sinceMs
}

function withVote(scene: Scene, replica: ReplicaMoment): Scene {
  const { storeId, event } = replica
  const withRound = (vote: VoteRound) => ({
    ...scene,
    vote,
    rounds: new Map(scene.rounds).set(vote.candidate.storeId, vote),
  })
  switch (event?.kind) {
    case 'election-timeout':
    case 'asked-to-lead':
      return { ...scene, vote: undefined }
    case 'votes-requested': {
      const ballots = new Map<number, Ballot>([[storeId, { isGranted: true, reason: 'own' }]])
      return withRound({ term: event.term, isPreVote: event.isPreVote, candidate: replica, ballots })
    }
    case 'vote-granted':
    case 'vote-refused': {
      const round = scene.rounds.get(event.candidate)
      // A request can arrive after its candidate has begun the next round.
      if (round?.term !== event.term || round.isPreVote !== event.isPreVote) return { ...scene, vote: undefined }
      const logComparison = haveSameLastEntry(replica, round.candidate) ? 'equal' : 'older'
      const isGranted = event.kind === 'vote-granted'
      const ballot = { isGranted, reason: isGranted ? logComparison : voteRefusalOf(event.reason, replica) } as const
      return withRound({ ...round, ballots: new Map(round.ballots).set(storeId, ballot) })
    }
    case 'election-lost':
    case 'elected': {
      const round = scene.rounds.get(storeId)
      return round === undefined
        ? { ...scene, vote: undefined }
        : withRound({ ...round, isWon: event.kind === 'elected' })
    }
    default:
      return scene
  }
}

/** Whether two logs end at the same index and, as far as it is known, in the same term. */
function haveSameLastEntry(replica: ReplicaMoment, other: ReplicaMoment): boolean {
  const [term, otherTerm] = [replica, other].map(
    ({ entries, lastIndex }) => entries.find(({ index }) => index === lastIndex)?.term,
  )
  return replica.lastIndex === other.lastIndex && (term === undefined || otherTerm === undefined || term === otherTerm)
}
