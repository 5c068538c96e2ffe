import type { Members } from '../model/peer'
import type { RequestTrace } from '../tracing/trace-probe'
import type { EngineContext } from './engine-context'
import type { RegionChange } from './region-change'

export interface PeerChangeOptions {
  /** The id of the coordinators' job, which is recorded with each step. */
  readonly jobId: number
  /** Returns false to end the change. It is called before each step. */
  readonly mayContinue: () => boolean
  readonly trace?: RequestTrace | undefined
}

/** The part of an `Engine` that exists only with Raft: leadership, peers and snapshots. */
export interface Replication {
  /** Starts an election without waiting for the election timeout, unless the replica may not campaign. */
  campaign(regionId: number): void
  /**
   * Transfers the leadership of a region to another store (Ongaro's dissertation, section 3.10).
   *
   * @throws SandboxError DINGODB_ERROR ERAFT_TRANSFER_LEADER, ERAFT_NOTLEADER, ERAFT_NOT_FOUND
   */
  transferLeader(regionId: number, targetStoreId: number, trace?: RequestTrace): Promise<void>

  /**
   * Changes the members of a group step by step until they are `peers`. New members catch up as learners first. The call can
   * be repeated, even on another leader.
   *
   * @throws SandboxError DINGODB_ERROR: ERAFT_NOTLEADER, also after this leader has stepped down in order to leave;
   * ERAFT_NOT_FOUND, EREGION_PEER_CHANGEING (another change is running, or this one was interrupted)
   */
  changePeers(regionId: number, peers: Members, options: PeerChangeOptions): Promise<void>
  /**
   * Proposes a split or a step of a merge, and resolves when this replica has applied it. The listener's `regionsChanged`
   * says what is left to do on each store. The change has no effect unless the region still has the epoch in `context`.
   *
   * @throws SandboxError DINGODB_ERROR: ERAFT_NOTLEADER, ERAFT_NOT_FOUND, ERAFT_COMMITLOG (outcome unknown),
   * EREGION_VERSION, EREGION_MERGEING, EREGION_PEER_CHANGEING (another change is running), EKEY_INVALID, EREGION_NOT_NEIGHBOR
   */
  changeRegion(context: EngineContext, change: RegionChange): Promise<void>
  /**
   * Appends an entry at which each replica calls its listener's `checkReached`. Resolves with the entry's index when this
   * replica has done so.
   *
   * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER, ERAFT_NOT_FOUND, ERAFT_COMMITLOG, EREGION_VERSION, EREGION_MERGEING
   */
  beginConsistencyCheck(context: EngineContext): Promise<number>

  /**
   * Saves a snapshot of a region, compacts its log, and returns the last index in the snapshot.
   *
   * @throws SandboxError DINGODB_ERROR ERAFT_NOT_NEED_SNAPSHOT, ERAFT_SAVE_SNAPSHOT, ERAFT_NOT_FOUND
   */
  saveSnapshot(regionId: number): Promise<number>
  /**
   * Deletes the Raft logs of all regions except `regionIds`, unless the replica has voted or has entries. A crash can undo
   * the record of a new region, but leave its log. Call this before adding any region.
   *
   * @throws SandboxError RAFT_LOG_DAMAGED, DISK_*
   */
  removeUnused(regionIds: ReadonlySet<number>): Promise<void>
}
