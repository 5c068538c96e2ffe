import type { SessionView } from '#app/session/session-view'
import type { ClusterNodeInfo, ClusterNodeState } from '#database/cluster/cluster-events'
import { overviewCoverage } from '#test/support/coverage'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { verdictOf, type Evidence } from '#tools/inspection/diagnosis/common/verdict'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import { closedSession } from './fake-api'

export function someSession(states: Readonly<Record<number, ClusterNodeState>> = {}): SessionView {
  const node = (nodeId: number, role: ClusterNodeInfo['role'], name: string): ClusterNodeInfo => ({
    nodeId,
    role,
    name,
    state: states[nodeId] ?? 'running',
    isolation: 'worker',
    serverAddress: `127.0.0.1:${nodeId}`,
    raftAddress: `127.0.0.1:${nodeId + 100}`,
    directory: `/w/${name}`,
    lastError: undefined,
  })
  return {
    ...closedSession,
    phase: 'running',
    workspace: { directory: '/w', name: 'w' },
    topology: { coordinators: 3, stores: 3 },
    engine: 'rocksdb',
    isolation: 'worker',
    nodes: [1, 2, 3]
      .flatMap((at) => [node(22_000 + at, 'coordinator', `coordinator-${at}`)])
      .concat([1, 2, 3].map((at) => node(20_000 + at, 'store', `store-${at}`))),
    capabilities: { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true },
  }
}

export function someTile(regionId: number, given: Partial<RegionTile> = {}): RegionTile {
  return {
    regionId,
    name: `r${regionId}`,
    state: 'REGION_NORMAL',
    tableId: 60_001,
    tableName: 'users',
    keys: { from: '', to: '' },
    hasRaft: true,
    leaderStoreId: 20_001,
    term: 2,
    storeIds: [20_001, 20_002, 20_003],
    learnerStoreIds: [],
    concerns: [],
    ...given,
  }
}

/** The second coordinator is the leader. */
export function someOverview(tiles: readonly RegionTile[]): JudgedOverview {
  return judged({
    takenAtMs: 1_795_385_000_000,
    coordinators: [22_001, 22_002, 22_003].map((nodeId) => ({
      nodeId,
      serverAddress: `127.0.0.1:${nodeId}`,
      raftAddress: `127.0.0.1:${nodeId + 100}`,
      isLeader: nodeId === 22_002,
      answers: true,
      isDown: false,
      wasLeader: false,
      term: 3,
      committedIndex: 9,
      appliedIndex: 9,
    })),
    stores: [20_001, 20_002, 20_003].map((storeId, index) => ({
      storeId,
      ordinal: index + 1,
      name: `S${index + 1}`,
      serverAddress: `127.0.0.1:${storeId}`,
      raftAddress: `127.0.0.1:${storeId + 100}`,
      state: 'STORE_NORMAL',
      answers: true,
      silence: undefined,
      lastAnswer: undefined,
      isLeaving: false,
      heartbeatAgeMs: 400,
      regionCount: tiles.length,
      leaderCount: index === 0 ? tiles.length : 0,
      totalBytes: undefined,
      freeBytes: undefined,
      peakMemoryBytes: undefined,
    })),
    regionCount: tiles.length,
    tableCount: tiles.length === 0 ? 0 : 1,
    tiles,
    concerns: {
      'no-leader': 0,
      degraded: 0,
      'replication-lag': 0,
      'other-epoch': 0,
      'under-replicated': 0,
      'engine-failed': 0,
      'rows-missing': 0,
      'index-failed': 0,
      'index-not-ready': 0,
      'index-incomplete': 0,
    },
    conditions: [],
    leaderless: undefined,
    coverage: overviewCoverage,
    error: undefined,
  })
}

/** Adds the verdict to an overview, as the program does. */
export const judged = (overview: ClusterOverview, evidence: Omit<Evidence, 'overview'> = {}): JudgedOverview => ({
  ...overview,
  verdict: verdictOf({ overview, ...evidence }),
  comparisonId: evidence.comparison && 1,
})
