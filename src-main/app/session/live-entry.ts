import type { ClusterNodeState, DelayedLink, DisconnectedLink, SlowDisk } from '#database/cluster/cluster-events'
import type { RequestProgress } from '#database/tracing/tracing-views'
import type { ReplicaMoment, RowMoment } from '#tools/inspection/regions/live-region'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import type { LessonProgress } from '#tools/lessons/lesson'

/** The state of the nodes, links and disks. */
export interface ClusterScene {
  readonly nodes: ReadonlyArray<{ readonly nodeId: number; readonly state: ClusterNodeState }>
  readonly cutLinks: readonly DisconnectedLink[]
  readonly delayedLinks: readonly DelayedLink[]
  readonly slowDisks: readonly SlowDisk[]
}

/** A change that a page draws. */
export type LiveChange =
  /** The last states of the replicas that have changed without a Raft event. They take effect together. */
  | { readonly kind: 'replicas'; readonly replicas: readonly ReplicaMoment[] }
  | { readonly kind: 'raft'; readonly replica: ReplicaMoment }
  | { readonly kind: 'row'; readonly row: RowMoment }
  /** A node, a link or a disk has changed. A `fault` with the id of an earlier one adds links to it. */
  | {
      readonly kind: 'cluster'
      readonly cluster: ClusterScene
      readonly fault?: TimelineEvent | undefined
      /** The regions that were watched at the time of the fault. */
      readonly regionIds?: readonly number[]
    }
  /** It has only the stages that are new or have changed. `isReopened` says that the user returns to a finished request. */
  | { readonly kind: 'request'; readonly request: RequestProgress; readonly isReopened?: boolean }
  | { readonly kind: 'lesson'; readonly lesson: LessonProgress | undefined }
  /** The state of this region's replicas, or of this store's, is not known from here on. */
  | { readonly kind: 'unknown'; readonly regionId?: number; readonly storeId?: number }
  /** The votes and faults up to this position are no longer news. */
  | { readonly kind: 'quiet'; readonly upTo: number }

/** A change with its place in the log, from 1, and its wall time. */
export type LiveEntry = LiveChange & { readonly position: number; readonly atMs: number }

/** The entries that follow the position `after`. If that is 0, they begin with the state of everything. */
export interface LiveEntries {
  /** The id of the log, which differs for each cluster that is opened. */
  readonly logId: string
  readonly after: number
  readonly entries: readonly LiveEntry[]
}
