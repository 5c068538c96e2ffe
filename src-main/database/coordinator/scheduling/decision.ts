import { peerOn, type RegionEntry } from '#database/model/region'

/** The load of a store, as far as the coordinators know. Counts include replicas that are being created. */
export interface StoreLoad {
  readonly id: number
  readonly isOnline: boolean
  /** The time since the store's last heartbeat. */
  readonly silentMs: number
  /** Whether the store is leaving the cluster, so that its replicas move away. */
  readonly isLeaving: boolean
  readonly replicas: number
  readonly leaders: number
}

/** The reason why a region cannot be changed now. */
export type Obstacle =
  | 'being-changed'
  | 'no-leader'
  | 'not-normal'
  /** The region's engine keeps a single replica, which cannot move. */
  | 'not-replicated'
  /** The coordinators have just refused to change it. */
  | 'refused-recently'
  /** A replica is offline, or has not been reported as ready. */
  | 'replica-not-ready'
  | 'changed-recently'
  /** The region is large, but all its data belongs to a single key. */
  | 'no-split-key'
  /** No store can take another replica. */
  | 'no-other-store'

/** The facts about a region that the schedulers need beyond its entry. */
export interface RegionLoad {
  readonly region: RegionEntry
  /** The store that leads the region; 0 if it is unknown. */
  readonly leaderId: number
  /** The first obstacle to any change. */
  readonly obstacle: Obstacle | undefined
  /** Whether all replicas are online and ready. */
  readonly isHealthy: boolean
  /** The time since the last move of a replica or transfer of the leader; Infinity if there is no record of one. */
  readonly sinceMoveMs: number
  /** The time since the last split or merge, or Infinity if there is no record of one. */
  readonly sinceResizeMs: number
  /** The size of the region, or undefined if its current range has not been measured. */
  readonly size: { readonly bytes: number; readonly keys: number } | undefined
  /** Whether the region belongs to the example table. */
  readonly isExample: boolean
  /** Whether the region took part in a scheduler's split. */
  readonly wasSplit: boolean
  /** Whether a scheduler chose the region's start key as a split key. */
  readonly startsAtSplit: boolean
}

export interface ClusterLoad {
  readonly stores: readonly StoreLoad[]
  readonly regions: readonly RegionLoad[]
}

/** A change that a scheduler proposes. `move` moves a replica and `transfer` the leadership, between two store ids. */
export type ScheduledChange =
  | { readonly kind: 'split'; readonly regionId: number; readonly key: Uint8Array }
  | { readonly kind: 'merge'; readonly regionId: number; readonly targetRegionId: number }
  | { readonly kind: 'move' | 'transfer'; readonly regionId: number; readonly from: number; readonly to: number }

export type DecisionReason =
  /** The reasons from here to `unequal-regions` lead to a change. */
  | 'store-lost'
  | 'store-leaving'
  | 'too-large'
  | 'too-many-keys'
  | 'neighbours-small'
  | 'unequal-leaders'
  | 'unequal-regions'
  /** This and the remaining ones are reasons why nothing changes. */
  | 'nothing-to-do'
  | 'no-region-ready'
  /** Another move or transfer is running. */
  | 'waiting-for-job'
  /** Leaders stay while a user watches a region on Live. */
  | 'watched'
  | 'refused'

/** A region that a scheduler has skipped, and why. */
export interface Rejection {
  readonly regionId: number
  readonly reason: Obstacle
}

/** A change, or the reason why nothing changes. */
export interface Decision {
  readonly reason: DecisionReason
  readonly change?: ScheduledChange
  /** The measurements and limits behind the reason. Limits are named as in SchedulingLimits. */
  readonly figures?: Readonly<Record<string, number>>
  readonly rejections?: readonly Rejection[]
}

export const nothingToDo: Decision = { reason: 'nothing-to-do' }

/** Returns the result of `attempt` for the first region without an obstacle, and the obstacles of those before it. */
export function findFirstEligible<Result>(
  regions: readonly RegionLoad[],
  attempt: (load: RegionLoad) => Result | Obstacle,
): { readonly found: Result | undefined; readonly rejections: readonly Rejection[] } {
  const rejections: Rejection[] = []
  for (const load of regions) {
    const outcome = load.obstacle ?? attempt(load)
    if (typeof outcome !== 'string') return { found: outcome, rejections }
    rejections.push({ regionId: load.region.id, reason: outcome as Obstacle })
  }
  return { found: undefined, rejections }
}

/** Whether a store has a replica of the region. */
export const isOnStore = ({ region }: RegionLoad, storeId: number): boolean => peerOn(region, storeId) !== undefined
