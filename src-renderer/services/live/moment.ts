import type { ReplicaMoment, RowMoment } from '#tools/inspection/regions/live-region'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import type { LessonProgress } from '#tools/lessons/lesson'
import { hasEnded, type RequestMoment } from './request-moment'
import type { Scene } from './scene'

/** The event that a moment is about. */
export type MomentEvent =
  /** An event of the Raft group. `leaderlessSinceMs` is that of the scene before it. A won election has two moments, and
   * `isBeforeReplication` marks the first, in which only the new leader has its first entry. */
  | {
      readonly kind: 'raft'
      readonly replica: ReplicaMoment
      readonly leaderlessSinceMs: number | undefined
      readonly isBeforeReplication?: boolean
    }
  /** A fault or repair of nodes, links or disks, mostly caused by the user. */
  | { readonly kind: 'fault'; readonly event: TimelineEvent }
  /** The shown request has taken a step. */
  | { readonly kind: 'step' }
  /** The shown request has ended. */
  | { readonly kind: 'result' }

/** A snapshot of a region, its stores and the user's request, taken when something happened. */
export interface Moment extends Scene {
  /** The position in the log at which the moment began. */
  readonly id: number
  /** The position of the last entry that has changed the moment. */
  readonly upTo: number
  /** The wall time of the moment. */
  readonly atMs: number
  /** The event that caused the moment, or undefined if nothing has happened for a while. */
  readonly trigger: MomentEvent | undefined
  /** The watched row in the raw engine of each store. */
  readonly rows: ReadonlyMap<number, RowMoment>
  /** The request that the screen shows. */
  readonly request: RequestMoment | undefined
  readonly lesson: LessonProgress | undefined
}

/** The state that a moment captures, without its positions, time and event. */
export type MomentState = Omit<Moment, 'id' | 'upTo' | 'atMs' | 'trigger'>

/** Whether two reports of a replica differ only by a heartbeat. */
export function isOnlyHeartbeat(before: ReplicaMoment | undefined, after: ReplicaMoment): boolean {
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
