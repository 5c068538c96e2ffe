import { create } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { mappedRegionOf } from '#database/rpc/messages/mapped-region'
import { storeOf } from '#database/rpc/messages/store'
import {
  PeerRole,
  RegionMetricsSchema,
  RegionSchema,
  RegionState,
  StoreSchema,
  StoreState,
  type RegionMetrics,
} from '#proto/dingodb/common_pb'
import { TableDefinitionSchema } from '#proto/dingodb/meta_pb'
import { countingClock } from '#test/database/rpc/support/counting-clock'
import type { ClusterMaps } from '#tools/inspection/cluster-reader'
import { LAG_THRESHOLD_ENTRIES } from '#tools/inspection/regions/common/region-metadata'
import { RegionRowsReader, type RegionRowsQuery } from '#tools/inspection/regions/region-rows'
import { buildCatalogue } from '#tools/inspection/tables/catalogue'
import { anyRegion } from '../support/all-regions'
import { noCoordinators, reportsOfLeaders } from '../support/maps'

const STORES = [20_001, 20_002, 20_003]

interface Sketch {
  readonly sizeBytes?: number
  readonly leader?: number
  readonly tableId?: number
  readonly behind?: number
  readonly epochOfReport?: bigint
  readonly createdAtMs?: number
}

/** `sketch` sets the properties of each region. */
function mapsOf(count: number, sketch: (index: number) => Sketch, away: readonly number[] = []): ClusterMaps {
  const reported: RegionMetrics[] = []
  const regions = Array.from({ length: count }, (_, index) => {
    const {
      sizeBytes = 1,
      leader = STORES[index % 3] ?? 0,
      tableId = 0,
      behind = 0,
      epochOfReport = 1n,
      createdAtMs = 0,
    } = sketch(index)
    const id = 80_001 + index
    const startKey = new TextEncoder().encode(`wkey-${String(count - index).padStart(8, '0')}`)
    const definition = {
      name: `region-${index}`,
      tableId: BigInt(tableId),
      range: { startKey },
      epoch: { version: 1n, confVersion: 1n },
      peers: STORES.map((storeId) => ({ storeId: BigInt(storeId), role: PeerRole.VOTER })),
    }
    const metrics = create(RegionMetricsSchema, {
      id: BigInt(id),
      regionSize: BigInt(sizeBytes),
      leaderStoreId: BigInt(leader),
      lastUpdateMetricsTimestamp: 1n,
      regionDefinition: { epoch: { version: epochOfReport, confVersion: 1n } },
      braftStatus: { lastIndex: 500n, term: 2n, stableFollowers: { '20002': { nextIndex: BigInt(501 - behind) } } },
    })
    reported.push(metrics)
    return create(RegionSchema, {
      id: BigInt(id),
      definition,
      state: RegionState.REGION_NORMAL,
      leaderStoreId: BigInt(leader),
      createTimestamp: BigInt(createdAtMs),
    })
  })
  const stores = STORES.map((id) => {
    const state = away.includes(id) ? StoreState.STORE_OFFLINE : StoreState.STORE_NORMAL
    return create(StoreSchema, { id: BigInt(id), state })
  })
  const tableNames = new Map([
    [1, 'orders'],
    [2, 'users'],
  ])
  const table = (tableId: number) => {
    const name = tableNames.get(tableId)
    return name === undefined
      ? undefined
      : ({ tableId, name, partitions: [], definition: create(TableDefinitionSchema) } as never)
  }
  const names = { ...buildCatalogue([], 'UTC', { unreadableEntries: 0, sqlError: undefined }), table }
  return {
    takenAtMs: 60_000,
    coordinators: noCoordinators,
    stores: stores.map(storeOf),
    regions: regions.map(mappedRegionOf),
    reports: reportsOfLeaders(reported),
    names,
  }
}

const query: RegionRowsQuery = { ...anyRegion, offset: 0, limit: 1000 }
const atOnce = { atEndOfTurn: queueMicrotask }
const pageOf = (maps: ClusterMaps, changes: Partial<RegionRowsQuery> = {}) =>
  new RegionRowsReader(atOnce).page(maps, { ...query, ...changes })
const idsOf = async (maps: ClusterMaps, changes: Partial<RegionRowsQuery>) =>
  (await pageOf(maps, changes)).rows.map(({ regionId }) => regionId - 80_001)

describe('selectRegions', () => {
  it('sorts regions by a field, and equal ones by id', async () => {
    const maps = mapsOf(4, (index) => ({ sizeBytes: [5, 7, 5, 9][index] ?? 0 }))
    expect(await idsOf(maps, { sortBy: 'sizeBytes' })).toEqual([0, 2, 1, 3])
    expect(await idsOf(maps, { sortBy: 'sizeBytes', descending: true })).toEqual([3, 1, 0, 2])
    expect(await idsOf(maps, { sortBy: 'startKey' })).toEqual([3, 2, 1, 0])
  })

  it('sorts unknown values last in both directions', async () => {
    const maps = mapsOf(3, (index) => ({ leader: index === 0 ? 0 : 20_001, sizeBytes: index }))
    expect(await idsOf(maps, { sortBy: 'sizeBytes' })).toEqual([1, 2, 0])
    expect(await idsOf(maps, { sortBy: 'sizeBytes', descending: true })).toEqual([2, 1, 0])
  })

  it('finds regions by id, name, table and key', async () => {
    const maps = mapsOf(12, (index) => ({ tableId: index === 3 ? 2 : 0 }))
    expect(await idsOf(maps, { text: '80004' })).toEqual([3])
    expect(await idsOf(maps, { text: 'REGION-1' })).toEqual([1, 10, 11])
    expect(await idsOf(maps, { text: ' user ' })).toEqual([3])
    expect(await idsOf(maps, { text: 'key-00000002' })).toEqual([10])
  })

  it('groups regions by table, and pages through the groups', async () => {
    const maps = mapsOf(5, (index) => ({ tableId: [2, 1, 2, 0, 1][index] ?? 0 }))
    expect(await idsOf(maps, { groupBy: 'table', offset: 1, limit: 3 })).toEqual([4, 0, 2])
    expect((await pageOf(maps, { groupBy: 'table' })).groups).toEqual([
      { key: '1', label: 'orders', offset: 0, count: 2 },
      { key: '2', label: 'users', offset: 2, count: 2 },
      { key: '0', label: '', offset: 4, count: 1 },
    ])
  })

  it('filters regions by their problems', async () => {
    const sketches: readonly Sketch[] = [
      {},
      { leader: 0 },
      { behind: LAG_THRESHOLD_ENTRIES - 1 },
      { behind: LAG_THRESHOLD_ENTRIES },
      { epochOfReport: 2n },
    ]
    const maps = mapsOf(sketches.length, (index) => ({ leader: 20_001, ...sketches[index] }))
    const { rows, concerns } = await pageOf(maps)
    expect(rows.map((row) => row.concerns)).toEqual([[], ['no-leader'], [], ['replication-lag'], ['other-epoch']])
    expect(concerns).toEqual({
      'rows-missing': 0,
      'no-leader': 1,
      degraded: 0,
      'replication-lag': 1,
      'other-epoch': 1,
      'under-replicated': 0,
      'engine-failed': 0,
      'index-failed': 0,
      'index-not-ready': 0,
      'index-incomplete': 0,
    })
    const without = mapsOf(1, () => ({ leader: 20_001 }), [20_001])
    expect((await pageOf(without)).rows[0]?.concerns).toEqual(['no-leader'])
  })

  it('reports the lag of a region that is changed step by step, but not its epochs', async () => {
    const maps = mapsOf(1, () => ({ behind: LAG_THRESHOLD_ENTRIES, epochOfReport: 2n }))
    const { rows } = await pageOf({ ...maps, steppedRegionIds: new Set([80_001]) })
    expect(rows[0]?.concerns).toEqual(['replication-lag'])
  })

  it('reports no problems of a region in its first 10 seconds', async () => {
    const maps = {
      ...mapsOf(2, (index) => ({ leader: 0, createdAtMs: [10_000, 10_001][index] ?? 0 })),
      takenAtMs: 20_000,
    }
    const { rows, concerns } = await pageOf(maps)
    expect(rows.map((row) => row.concerns)).toEqual([['no-leader'], []])
    expect(concerns['no-leader']).toBe(1)
  })

  it('pages through 20,000 regions without missing or repeating a row', async () => {
    const maps = mapsOf(20_000, (index) => ({ sizeBytes: (index * 7919) % 20_011 }))
    const reader = new RegionRowsReader(atOnce)
    const seen = new Set<number>()
    for (let offset = 0; offset < 20_000; offset += 1000) {
      const { rows } = await reader.page(maps, { ...query, sortBy: 'sizeBytes', offset })
      for (const { regionId } of rows) seen.add(regionId)
    }
    expect(seen.size).toBe(20_000)
  })

  it('yields the thread while it selects from a large cluster', async () => {
    const clock = countingClock()
    const { total } = await new RegionRowsReader(clock).page(
      mapsOf(5_000, () => ({})),
      { ...query, text: 'nothing' },
    )
    // Once for the facts and once for the selection, after each thousand regions but the last.
    expect(clock.turns).toBe(2 * 4)
    expect(total).toBe(0)
  })
})
