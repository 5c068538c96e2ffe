import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import type { RangeEnd, RegionRow } from '#tools/inspection/regions/region-row'
import type { RegionRowsPage, RegionRowsQuery } from '#tools/inspection/regions/region-rows'

const STORE_IDS = [20001, 20002, 20003]
const FIRST_REGION = 80_001
const REGIONS_PER_TABLE = 500
const TAKEN_AT_MS = 1_790_000_000_000
const noConcerns = {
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
}

export function syntheticRegions(count: number): {
  readonly overview: JudgedOverview
  page(query: RegionRowsQuery): RegionRowsPage
} {
  return {
    overview: {
      takenAtMs: TAKEN_AT_MS,
      coordinators: [],
      stores: STORE_IDS.map((storeId, at) => ({
        storeId,
        ordinal: at + 1,
        name: `S${at + 1}`,
        serverAddress: `127.0.0.1:${storeId}`,
        raftAddress: `127.0.0.1:${storeId + 1000}`,
        state: 'STORE_NORMAL',
        answers: true,
        silence: undefined,
        lastAnswer: undefined,
        isLeaving: false,
        heartbeatAgeMs: 100,
        regionCount: count,
        leaderCount: Math.floor(count / STORE_IDS.length),
        totalBytes: undefined,
        freeBytes: undefined,
        peakMemoryBytes: undefined,
      })),
      regionCount: count,
      tableCount: Math.ceil(count / REGIONS_PER_TABLE),
      tiles: [],
      concerns: noConcerns,
      faults: [],
      differingRows: [],
      changes: [],
      judgedAtMs: TAKEN_AT_MS,
      affectedTableCount: 0,
      leaderless: undefined,
      error: undefined,
      verdict: { outcome: 'healthy', checks: [], problems: [], tables: [] },
      comparisonId: undefined,
    },
    page: ({ offset, limit }) => ({
      takenAtMs: TAKEN_AT_MS,
      rows: Array.from({ length: Math.max(0, Math.min(limit, count - offset)) }, (_, at) => region(offset + at)),
      total: count,
      all: count,
      groups: [],
      concerns: noConcerns,
    }),
  }
}

/** Always the same for an index. */
function region(at: number): RegionRow {
  const tableId = 60_000 + Math.floor(at / REGIONS_PER_TABLE)
  const lastIndex = 10 + ((at * 7919) % 100_000)
  const leader = STORE_IDS[at % 3]
  return {
    regionId: FIRST_REGION + at,
    name: `orders_${tableId}_part_${at % REGIONS_PER_TABLE}`,
    epoch: { confVersion: 1, version: 1 + (at % 3) },
    state: 'REGION_NORMAL',
    type: 'STORE_REGION',
    raftStatus: 'REGION_RAFT_HEALTHY',
    leaderStoreId: leader,
    storeIds: STORE_IDS,
    startKey: key(tableId, at),
    endKey: key(tableId, at + 1),
    keys: undefined,
    schemaId: 2,
    tableId,
    tableName: `orders_${tableId}`,
    isTransactional: false,
    partitionId: tableId + 1,
    storeEngine: 'STORE_ENG_RAFT_STORE',
    rawEngine: 'RAW_ENG_ROCKSDB',
    createdAtMs: TAKEN_AT_MS - at * 1000,
    updatedAtMs: TAKEN_AT_MS - (at % 300) * 1000,
    hasRaft: true,
    learnerStoreIds: [],
    term: 1 + (at % 9),
    raft: {
      leaderStoreId: leader,
      state: 'STATE_LEADER',
      readonly: false,
      term: 1 + (at % 9),
      appliedIndex: lastIndex,
      committedIndex: lastIndex,
      firstIndex: 1,
      lastIndex,
      savedIndex: lastIndex,
      pendingIndex: 0,
      pendingQueueSize: 0,
      followers: STORE_IDS.filter((storeId) => storeId !== leader).map((storeId) => ({
        storeId,
        isStable: true,
        isReached: true,
        nextIndex: lastIndex + 1,
        installingSnapshot: false,
        consecutiveErrorTimes: 0,
      })),
    },
    metricsIndex: lastIndex,
    sizeBytes: (at * 104_729) % 2 ** 26,
    keyCount: (at * 31) % 90_000,
    lag: 0,
    concerns: at % 1999 === 3 ? ['degraded'] : at % 4001 === 5 ? ['replication-lag'] : [],
  }
}

function key(tableId: number, at: number): RangeEnd {
  const user = `user-${String(at).padStart(8, '0')}`
  const bytes = Buffer.alloc(9 + user.length)
  bytes.write('r')
  bytes.writeBigUInt64BE(BigInt(tableId), 1)
  bytes.write(user, 9)
  return { text: `orders_${tableId}/${user}`, hex: bytes.toString('hex') }
}
