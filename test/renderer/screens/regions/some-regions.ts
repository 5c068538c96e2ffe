import type { KeyView } from '#tools/inspection/keys/key-view'
import type { RangeEnd, RegionRow } from '#tools/inspection/regions/region-row'
import type { RegionRowsPage } from '#tools/inspection/regions/region-rows'

export function someKey(text: string): KeyView {
  return { bytes: new TextEncoder().encode(text), text, parts: [], tableId: undefined, tableName: undefined }
}

function someEnd(text: string): RangeEnd {
  return { text, hex: Buffer.from(text).toString('hex') }
}

export function someRegion(regionId: number, other: Partial<RegionRow> = {}): RegionRow {
  return {
    regionId,
    name: `region_${regionId}`,
    epoch: { confVersion: 1, version: 2 },
    state: 'REGION_NORMAL',
    type: 'STORE_REGION',
    raftStatus: 'REGION_RAFT_HEALTHY',
    leaderStoreId: 20001,
    storeIds: [20001, 20002, 20003],
    startKey: someEnd('users/a'),
    endKey: someEnd(''),
    keys: { from: '', to: 'g' },
    schemaId: 2,
    tableId: 60001,
    tableName: 'users',
    isTransactional: false,
    partitionId: 60002,
    storeEngine: 'STORE_ENG_RAFT_STORE',
    rawEngine: 'RAW_ENG_ROCKSDB',
    createdAtMs: undefined,
    updatedAtMs: undefined,
    hasRaft: true,
    learnerStoreIds: [],
    raft: undefined,
    term: undefined,
    metricsIndex: undefined,
    sizeBytes: 2048,
    keyCount: undefined,
    lag: undefined,
    concerns: [],
    ...other,
  }
}

/** Region ids are 1 more than their indexes. */
export function somePage(
  offset: number,
  limit: number,
  total: number,
  other: Partial<RegionRowsPage> = {},
): RegionRowsPage {
  const count = Math.max(0, Math.min(limit, total - offset))
  return {
    takenAtMs: 1000,
    rows: Array.from({ length: count }, (_, at) => someRegion(offset + at + 1)),
    total,
    all: total,
    groups: [],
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
    ...other,
  }
}
