import type { ClusterNodeState, DelayedLink, DisconnectedLink, SlowDisk } from '#database/cluster/cluster-events'
import type { ReplicaMoment, RowText } from '../inspection/regions/live-region'
import type { LogEntrySummary } from '../inspection/regions/log-entry'
import type { MessageKind } from '../simulation/cluster/message-kind'

// The recording of a run: enough to draw any position without simulating the run again. `at` is always an event: the
// state holds from there until the next recorded one.

/** A replica after a change. Entries up to `savedIndex` would survive a power cut, even if it claims more. */
export interface RecordedReplica extends ReplicaMoment {
  readonly at: number
  /** Whether the store has deleted the replica. */
  readonly isGone: boolean
  /** The last entry reported as saved. Set only if a planted bug reports more than is on disk. */
  readonly claimedIndex?: number | undefined
  /** The row of the last request, or the first row of a batch, as the store's raw engine has it. */
  readonly row?: RowText | undefined
}

/** A Raft message between two stores. Heartbeats are not recorded. */
export interface RecordedMessage {
  readonly kind: MessageKind
  readonly from: number
  readonly to: number
  /** The index of the first entry; for `saved`, of the last entry that the sender has on disk. */
  readonly index: number
  /** The first entry in an `entries` message. Logs can have other entries at this index. */
  readonly entry?: LogEntrySummary | undefined
  /** The index of the last entry, set only if the message carries several. */
  readonly lastIndex?: number | undefined
  readonly term: number
  /** Whether the message refuses a vote or rejects entries. */
  readonly isRefusal: boolean
  readonly sentAt: number
  /** The event at which the message arrived, or undefined if it was lost or is still in flight at the end. */
  arrivedAt: number | undefined
}

/** The replica states and Raft messages of one region over a whole branch. */
export interface RegionRecording {
  readonly regionId: number
  readonly replicas: readonly RecordedReplica[]
  readonly messages: readonly RecordedMessage[]
  readonly onlyCopy?: RecordedRegion['onlyCopy']
}

/** A disk whose operations never end, or end with errors. */
export interface BrokenDisk {
  readonly nodeId: number
  readonly fault: 'hang' | 'fail'
}

/** All nodes, links and disks after a change. */
export interface RecordedCluster {
  readonly at: number
  /** The nodes, with names such as `store-1`. */
  readonly nodes: ReadonlyArray<{ readonly nodeId: number; readonly name: string; readonly state: ClusterNodeState }>
  readonly cutLinks: readonly DisconnectedLink[]
  readonly delayedLinks: readonly DelayedLink[]
  readonly slowDisks: readonly SlowDisk[]
  readonly brokenDisks: readonly BrokenDisk[]
}

export interface RecordedRegion {
  readonly regionId: number
  readonly tableName: string
  /** The store and the Engine of a region without Raft, which has no states or messages to record. */
  readonly onlyCopy?: { readonly storeId: number; readonly engine: string } | undefined
}
