import type { HistoryEvent } from '#app/session/cluster-history'
import type { ClusterNodeState, DelayedLink, DisconnectedLink, SlowDisk } from '#database/cluster/cluster-events'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { LessonProgress } from '#tools/lessons/lesson'
import { hasEnded, type RequestMoment } from './request-moment'

/** The event that a moment is about. */
export type MomentEvent =
  /** An event of the Raft group. For a new leader, `leaderlessMs` is how long the region had none. */
  | { readonly kind: 'raft'; readonly replica: ReplicaMoment; readonly leaderlessMs: number | undefined }
  /** A fault or repair of nodes, links or disks, mostly caused by the user. */
  | { readonly kind: 'fault'; readonly event: HistoryEvent }
  /** The shown request waits for its next step. */
  | { readonly kind: 'step' }
  /** The shown request has ended. */
  | { readonly kind: 'result' }

/** A snapshot of a region, its stores and the user's request, taken when something happened. */
export interface Moment {
  /** An id that increases with each moment. */
  readonly id: number
  /** The wall time of the moment. */
  readonly atMs: number
  /** The event that caused the moment, or undefined if nothing has happened for a while. */
  readonly trigger: MomentEvent | undefined
  /** The last report of each store, even if the store is down. */
  readonly replicas: ReadonlyMap<number, ReplicaMoment>
  readonly nodes: ReadonlyMap<number, ClusterNodeState>
  readonly cutLinks: readonly DisconnectedLink[]
  readonly delayedLinks: readonly DelayedLink[]
  readonly slowDisks: readonly SlowDisk[]
  /** The request that the screen shows. */
  readonly request: RequestMoment | undefined
  readonly lesson: LessonProgress | undefined
  /** The wall time at which the region lost its leader, if it still has none. */
  readonly leaderlessSinceMs: number | undefined
}

/** The state that a moment captures, without its id, time and event. */
export type MomentState = Omit<Moment, 'id' | 'atMs' | 'trigger'>

/** A heartbeat that a follower has received. */
export interface ShownHeartbeat {
  readonly from: number
  /** The number of heartbeats that the follower has received so far. */
  readonly count: number
}

/** Whether two reports of a replica differ only by a heartbeat. */
export function isOnlyHeartbeat(before: ReplicaMoment, after: ReplicaMoment): boolean {
  const { atMs, silentMs, heartbeats } = after
  return JSON.stringify({ ...before, atMs, silentMs, heartbeats, event: undefined }) === JSON.stringify(after)
}

/** Returns the wall time of the first vote or fault after a moment. The page learns of these late, but with their exact times. */
export const endOfMoment = (moments: readonly Moment[], momentId: number): number =>
  moments.find(({ id, trigger }) => id > momentId && (trigger?.kind === 'raft' || trigger?.kind === 'fault'))?.atMs ??
  Infinity

/** Whether something else has happened since the request of this moment ended. */
export const isAfterRequest = (moment: Moment | undefined): boolean =>
  hasEnded(moment?.request) && moment?.trigger?.kind !== 'result'

/** Whether a replica times out or starts a pre-vote although another leader still reaches a majority. */
export function isLedByOther({ storeId, term, event, role }: ReplicaMoment, state: MomentState): boolean {
  if (event?.kind !== 'election-timeout' && role !== 'pre-candidate') return false
  const storeIds = [...state.replicas.keys()]
  const runs = (id: number) => (state.nodes.get(id) ?? 'running') === 'running'
  const isCut = (nodeId: number, replica: number) =>
    state.cutLinks.some(({ from, to }) => (from === nodeId && to === replica) || (from === replica && to === nodeId))
  return [...state.replicas.values()].some((other) => {
    if (other.role !== 'leader' || other.storeId === storeId || other.term < term || !runs(other.storeId)) return false
    return storeIds.filter((id) => runs(id) && !isCut(other.storeId, id)).length * 2 > storeIds.length
  })
}

/** Whether a replica's event deserves its own moment. The other events merely follow from these. */
export function isNotableEvent({ storeId, event }: ReplicaMoment): boolean {
  switch (event?.kind) {
    case undefined:
    case 'vote-received':
      return false
    case 'vote-granted':
      return event.candidate !== storeId
    case 'election-lost':
      return !event.isPreVote
    default:
      return true
  }
}

/** The order for events of the same millisecond: causes come first. */
const CAUSAL_ORDER: ReadonlyArray<NonNullable<ReplicaMoment['event']>['kind']> = [
  'election-timeout',
  'asked-to-lead',
  'votes-requested',
  'vote-granted',
  'vote-refused',
  'vote-received',
  'election-lost',
  'elected',
  'entries-replaced',
]

/** Compares two reports by millisecond, then by term, then with causes before their effects. */
export function compareCausally(left: ReplicaMoment, right: ReplicaMoment): number {
  const placeOf = ({ event }: ReplicaMoment) => CAUSAL_ORDER.indexOf(event?.kind ?? 'entries-replaced')
  return Math.floor(left.atMs) - Math.floor(right.atMs) || left.term - right.term || placeOf(left) - placeOf(right)
}
