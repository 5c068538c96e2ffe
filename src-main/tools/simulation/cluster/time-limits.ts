import { DEFAULT_NODE_SETTINGS, type NodeSettings } from '#database/cluster/node/node-settings'

/** The time limits of a run's final checks, in ms, rounded up to whole seconds. */
export interface FinalCheckLimits {
  /** The time without a successful write after which `doctor` must name the cause. */
  readonly outageMs: number
  /** The time limit for clients to write again, once each group has a healthy majority. */
  readonly progressMs: number
  /** The time limit for a repaired cluster to recover. */
  readonly recoveryMs: number
  /** The time limit for old versions and abandoned locks to expire, and for stores to remove both. */
  readonly collectionMs: number
  /** The time limit for a repair, or for all final reads. A node that never starts would otherwise hang a search. */
  readonly workMs: number
}

/** Returns the limits of the final checks, scaled to the timeouts and intervals in the settings. */
export function timeLimitsOf(settings: NodeSettings): FinalCheckLimits {
  const slowness = slownessOf(settings)
  const toRoundedMs = (seconds: number) => 1000 * Math.ceil(seconds)
  return {
    outageMs: 30_000,
    progressMs: toRoundedMs(30 * slowness),
    recoveryMs: toRoundedMs(120 * slowness),
    collectionMs: toRoundedMs(70 * slowness + (2 * settings.keepVersionsMs) / 1000),
    workMs: toRoundedMs(300 * slowness),
  }
}

/** Returns the factor, at least 1, by which these settings may make recovery slower than the defaults. */
function slownessOf({ raft, storeHeartbeatMs, storeOfflineMs, jobIntervalMs }: NodeSettings): number {
  return Math.max(
    1,
    Math.max(raft.electionTimeoutMs, raft.heartbeatMs + raft.tickMs, 2 * raft.tickMs) /
      DEFAULT_NODE_SETTINGS.raft.electionTimeoutMs,
    storeHeartbeatMs / DEFAULT_NODE_SETTINGS.storeHeartbeatMs,
    storeOfflineMs / DEFAULT_NODE_SETTINGS.storeOfflineMs,
    jobIntervalMs / DEFAULT_NODE_SETTINGS.jobIntervalMs,
  )
}
