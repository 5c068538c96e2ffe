// An added Engine whose regions have replicas. The store's one RaftKvEngine runs their Raft groups, snapshots, splits, moves
// and garbage collection, as it does for any other region. Only reads and writes pass through the author's code.
//
//   Storage ── ReplicatedEngine ─┬─ reads and writes ── GuardedEngine ── the author's Engine ─┬─ RaftKvEngine
//                                └─ everything else ──────────────────────────────────────────┘
//
// So a replica keeps voting and applying entries after the author's code has failed, or while it is not loaded.

import type { Members } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { OnNodeStep } from '#database/raft/node/raft-node-manager'
import type { RegisteredEngine } from '../engine'
import type { GuardedEngine } from './guarded-engine'

/** Returns the entry of Storage for a replicated Engine. Closing it leaves `raft` open. */
export function replicatedEngine(guard: GuardedEngine, raft: RegisteredEngine): RegisteredEngine {
  return {
    name: guard.name,
    rawEngine: raft.rawEngine,
    ...(raft.replication && { replication: raft.replication }),
    transactions: guard.transactions,
    async addRegion(region: Replica, peers: Members | undefined, onStep?: OnNodeStep) {
      // The guard must have the region before its first election. It keeps it when a failed replica is replaced.
      if (guard.status(region.id) === undefined) await guard.addRegion(region, peers)
      await raft.addRegion(region, peers, onStep)
    },
    async removeRegion(regionId, onStep) {
      // The guard waits for the writes in flight, and a replica without a quorum answers them only when it stops.
      await raft.removeRegion(regionId, onStep)
      await guard.removeRegion(regionId)
    },
    async deleteData(region) {
      await raft.deleteData(region)
      await guard.deleteData(region)
    },
    asyncWrite: (context, datum) => guard.asyncWrite(context, datum),
    newReader: (context) => guard.newReader(context),
    collector: (regionId) => raft.collector?.(regionId),
    status: (regionId) => raft.status(regionId),
    close: () => guard.close(),
  }
}
