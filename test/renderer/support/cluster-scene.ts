import type { SessionView } from '#app/session/session-view'
import type { ClusterNodeInfo, ClusterNodeState } from '#database/cluster/cluster-events'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { checks } from '#tools/inspection/diagnosis/all-checks'
import type { Evidence } from '#tools/inspection/diagnosis/check'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import { verdictOf } from '#tools/inspection/diagnosis/verdict'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import type { ClusterFacts } from '#tools/inspection/regions/region-facts'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import { buildCatalogue } from '#tools/inspection/tables/catalogue'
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
    faults: [],
    differingRows: [],
    leaderless: undefined,
    error: undefined,
  })
}

/** The evidence that a test gives besides an overview. `regions` are all regions; by default, those of the overview. */
export type MoreEvidence = Partial<Omit<Evidence, 'overview'>> & { readonly regions?: readonly RegionTile[] }

/** Adds the verdict to an overview, as the program does. The calls of all checks have found nothing. */
export function judged(
  overview: ClusterOverview,
  { regions = overview.tiles, ...more }: MoreEvidence = {},
): JudgedOverview {
  const { takenAtMs, concerns } = overview
  const range = { start: new Uint8Array(), end: new Uint8Array() }
  const facts = regions.map(({ regionId: id, name, state, tableId, tableName, ...tile }) => ({
    ...tile,
    entry: { id, name, state, tableId, indexId: 0, range },
    ownTableName: tableName,
  }))
  const maps = {
    takenAtMs,
    stores: [],
    reports: new Map(),
    names: buildCatalogue([], 'UTC', { unreadableEntries: 0, sqlError: undefined }),
  }
  const evidence: Evidence = {
    overview,
    known: { facts, maps, concerns } as unknown as ClusterFacts,
    capabilities: capabilitiesOf({ kind: overview.hasOwnNodes === false ? 'remote' : 'local' }),
    probed: new Map(checks.map((check) => [check, { problems: [] }])),
    changes: [],
    leaders: undefined,
    ...more,
  }
  const verdict = verdictOf(evidence, takenAtMs)
  const comparisonId = more.comparison && 1
  return {
    ...overview,
    verdict,
    judgedAtMs: takenAtMs,
    affectedTableCount: verdict.tables.length,
    changes: evidence.changes,
    comparisonId,
  }
}
