import { create } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { regionSquareStates } from '#database/model/region-choices'
import { mappedRegionOf } from '#database/rpc/messages/mapped-region'
import { storeOf } from '#database/rpc/messages/store'
import {
  RegionMetricsSchema,
  RegionSchema,
  StoreSchema,
  StoreState,
  type RegionMetrics,
} from '#proto/dingodb/common_pb'
import { countingClock } from '#test/database/rpc/support/counting-clock'
import { readRemoteOverview } from '#tools/inspection/overview/remote-overview'
import { clusterFactsOf, tableNameFromRegionName } from '#tools/inspection/regions/region-facts'
import { noCoordinators, reportsOfLeaders } from '../support/maps'

interface Sketch {
  readonly name: string
  readonly tableId: number
  readonly startKey: string
  /** 0 for none. */
  readonly leader?: number
  readonly stores?: readonly number[]
  /** The leader cannot reach a follower. */
  readonly isCutOff?: boolean
}

/** Of a cluster with the stores 1001 to 1004, whose catalogue does not answer. */
async function overviewOf(sketches: readonly Sketch[], silentStores: readonly number[] = []) {
  const storeIds = [1001, 1002, 1003, 1004]
  const reported: RegionMetrics[] = []
  const regions = sketches.map(
    ({ name, tableId, startKey, leader = 1001, stores = [1001, 1002, 1003], isCutOff }, at) => {
      const metrics = create(RegionMetricsSchema, {
        id: BigInt(at + 1),
        regionSize: 9n,
        leaderStoreId: BigInt(leader),
        lastUpdateMetricsTimestamp: 1n,
        braftStatus: { unstableFollowers: isCutOff ? { '10.0.0.3:20101': {} } : {} },
      })
      reported.push(metrics)
      return create(RegionSchema, {
        id: BigInt(at + 1),
        leaderStoreId: BigInt(leader),
        definition: {
          name,
          tableId: BigInt(tableId),
          range: { startKey: new TextEncoder().encode(startKey) },
          peers: stores.map((storeId) => ({ storeId: BigInt(storeId) })),
        },
      })
    },
  )
  const stores = storeIds.map((id) =>
    create(StoreSchema, {
      id: BigInt(id),
      state: silentStores.includes(id) ? StoreState.STORE_OFFLINE : StoreState.STORE_NORMAL,
    }),
  )
  const noErrors = { unreadableEntries: 0, sqlError: undefined }
  const nothing = () => undefined
  const noVectors = { vectorTables: [], vectorTableOfPartition: nothing }
  const names = { schemas: [], tables: [], table: nothing, tableOfPartition: nothing, ...noVectors, ...noErrors }
  const coordinators = noCoordinators
  const clock = countingClock()
  const facts = await clusterFactsOf(
    {
      takenAtMs: 60_000,
      coordinators,
      stores: stores.map(storeOf),
      regions: regions.map(mappedRegionOf),
      reports: reportsOfLeaders(reported),
      names,
    },
    clock,
  )
  return { facts, overview: await readRemoteOverview(facts, clock) }
}

const orders = { name: 'T_50001_ORDERS_part_60003[1]', tableId: 60_002 }
const users = { name: 'T_50001_USERS_part_60005[2]', tableId: 60_004 }

describe('overview of a remote cluster', () => {
  it('does not count all replicas as left if only their leader cannot reach one', async () => {
    const { overview } = await overviewOf([{ ...users, startKey: 'ra', isCutOff: true }])
    expect(overview.degraded).toEqual({ count: 1, replicasLeft: undefined, storeId: undefined })
  })

  it('has one square for each region, the largest table first, in the order of keys', async () => {
    const { overview } = await overviewOf([
      { ...users, startKey: 'ra' },
      { ...orders, startKey: 'rx' },
      { ...orders, startKey: 'rb' },
    ])
    expect(overview.tables.map(({ tableName, squareCount }) => [tableName, squareCount])).toEqual([
      ['ORDERS', 2],
      ['USERS', 1],
    ])
    expect([...overview.regionIds]).toEqual([3, 2, 1])
    expect([...overview.states]).toEqual([0, 0, 0])
    expect(overview.replicas).toBe(3)
  })

  it.each(['index-failed', 'index-not-ready', 'index-incomplete', 'replication-lag'] as const)(
    'does not give a healthy square to a region with the problem %s',
    async (concern) => {
      const { facts: known } = await overviewOf([{ ...users, startKey: 'ra' }])
      const facts = known.facts.map((region) => ({ ...region, concerns: [concern] }))
      const { states } = await readRemoteOverview({ ...known, facts }, countingClock())
      expect(regionSquareStates[states[0] ?? 0]).toBe(concern)
    },
  )

  it('marks regions without a leader, and those with replicas on a silent store', async () => {
    const { overview } = await overviewOf(
      [
        { ...orders, startKey: 'ra' },
        { ...orders, startKey: 'rb', leader: 0 },
        { ...orders, startKey: 'rc', stores: [1001, 1002, 1004] },
      ],
      [1003],
    )
    expect([...overview.states]).toEqual([1, 2, 0])
    expect(overview.degraded).toEqual({ count: 1, replicasLeft: 2, storeId: 1003 })
    expect([...overview.storeBits]).toEqual([0b0111, 0b0111, 0b1011])
  })

  it('shows the worst state of several regions in one square when there are more than 8,000', async () => {
    const many = Array.from({ length: 8_100 }, (_, at) => ({
      ...orders,
      startKey: `r${String(at).padStart(5, '0')}`,
      leader: at === 4_001 ? 0 : 1001,
    }))
    const { overview } = await overviewOf(many)
    expect(overview.regionsPerSquare).toBe(2)
    expect(overview.states).toHaveLength(4_050)
    expect(overview.states.indexOf(2)).toBe(2_000)
    expect(overview.regionIds[2_000]).toBe(4_002)
  })

  it('joins the smallest tables when there are too many', async () => {
    const { overview } = await overviewOf(
      Array.from({ length: 15 }, (_, at) => ({
        name: `T_2_T${at}_part_${at}[1]`,
        tableId: at + 1,
        startKey: `r${at}`,
      })),
    )
    expect(overview.tables).toHaveLength(12)
    expect(overview.tables.at(-1)).toMatchObject({ otherTables: 4, regionCount: 4, tableName: undefined })
    expect(overview.otherNames).toEqual(['T6', 'T7', 'T8', 'T9'])
  })
})

describe('facts about the regions of DingoDB', () => {
  it('takes the name of a table from its regions when no catalogue has it', () => {
    expect(tableNameFromRegionName('T_50001_MY_PART_part_60003[80001]')).toBe('MY_PART')
    expect(tableNameFromRegionName('I_50001_USERS.BY_NAME_part_60004[80002]')).toBe('USERS')
    expect(tableNameFromRegionName('meta[80003]')).toBeUndefined()
  })
})
