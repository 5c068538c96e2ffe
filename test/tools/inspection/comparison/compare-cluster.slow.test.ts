import { describe, expect, it, onTestFinished } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { ClusterRole } from '#proto/dingodb/common_pb'
import { addDefects } from '#test/support/fake-dingodb/cli'
import { FakeDingoDB, type FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { differencesAsCsv } from '#tools/inspection/comparison/common/differences-csv'
import { filterDifferences } from '#tools/inspection/comparison/common/region-differences'
import { compareCluster, type ComparisonOptions } from '#tools/inspection/comparison/compare-cluster'

async function setUp(options: FakeDingoDBOptions = {}) {
  const { clock } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ clock, ...options })
  onTestFinished(() => cluster.close())
  const client = cluster.client()
  const reader = new ClusterReader({ kind: 'remote', client }, clock)
  const compare = (how: ComparisonOptions = {}) => clock.finish(compareCluster(reader, how))
  return { cluster, compare, regions: cluster.regions }
}

describe('a comparison of the coordinators with the stores', () => {
  it.each(['0.8.0', '4.0.0'] as const)('finds nothing in a healthy cluster of DingoDB %s', async (release) => {
    const { cluster, compare } = await setUp({ release })
    const comparison = await compare()
    expect(comparison).toMatchObject({ regionCount: cluster.regions.size, storeCount: 3, differences: [], unread: [] })
  })

  it('finds what is wrong, and does not take replicas of a silent store for missing ones', async () => {
    const { cluster, compare } = await setUp()
    const [leaderless, older, narrower, missing, extra] = [...cluster.regions.keys()].slice(10)
    addDefects(cluster)
    const { differences, unread } = await compare()
    expect(differences.map(({ kind, regionId, storeId }) => [kind, regionId, storeId])).toEqual([
      ['no-leader', leaderless, undefined],
      ['missing-replica', missing, 20_001],
      ['other-range', narrower, 20_002],
      ['other-epoch', older, 20_001],
      ['extra-replica', extra, 20_002],
    ])
    expect(differences[3]).toMatchObject({ coordinators: '1-1', store: '1-0', severity: 'warning' })
    expect(unread).toMatchObject([{ storeId: 20_003, error: { code: 'RPC_DEADLINE_EXCEEDED' } }])
    expect(filterDifferences(differences, { text: '', kinds: ['other-epoch'], storeId: 20_001 })).toHaveLength(1)
    const lines = differencesAsCsv(differences).split('\r\n')
    expect(lines[0]).toBe('severity,problem,region,table,store,coordinators_say,store_says')
    expect(lines[4]).toMatch(/^warning,other-epoch,\d+,[A-Z_.]+,20001,1-1,1-0$/)
  })

  it('reads stores that remember removed replicas, as those of DingoDB do after a merge', async () => {
    const { cluster, compare } = await setUp()
    const [region] = cluster.regions.values()
    const store = cluster.stores.find(({ id }) => id === region?.leaderStoreId)
    if (region === undefined || store === undefined) throw new Error('The fake cluster has regions with leaders.')
    region.storeIds = region.storeIds.filter((id) => id !== store.id)
    region.leaderStoreId = region.storeIds[0] ?? 0
    store.differences.set(region.id, 'removed')
    expect(await compare()).toMatchObject({ differences: [], unread: [] })
  })

  it('finds keys of a table without a region and keys with two, but no holes between tables', async () => {
    const { compare, regions } = await setUp()
    // The second of three partitions of SHOP.ORDERS, and the only one of SHOP.PRODUCTS.
    regions.delete(1056)
    regions.delete(1051)
    const members = regions.get(1059)
    if (members !== undefined) members.range = { ...members.range, end: Uint8Array.of(...members.range.end, 0x80) }
    const { differences } = await compare()
    expect(differences.filter(({ kind }) => kind !== 'unknown-region')).toMatchObject([
      {
        kind: 'hole',
        regionId: undefined,
        tableName: 'SHOP.PRODUCTS',
        coordinators: expect.stringMatching(/^start of \S*PRODUCTS … end of \S*PRODUCTS$/) as string,
      },
      { kind: 'hole', regionId: undefined, tableName: 'SHOP.ORDERS' },
      { kind: 'overlap', regionId: 1060, tableName: 'SHOP.MEMBERS' },
    ])
  })

  it('forgets differences that are gone ten seconds later, such as a leader that was just elected', async () => {
    const { cluster, compare } = await setUp()
    const store = cluster.store(20_001)
    const [elected = 0, other = 0] = cluster.regionIdsOf(20_001)
    store.differences.set(elected, { leaderStoreId: 20_002 })
    store.differences.set(other, { version: 7 })
    const { differences } = await compare({ onRepeat: () => store.differences.delete(elected) })
    expect(differences.map(({ kind, regionId }) => [kind, regionId])).toEqual([['other-epoch', other]])
  })

  it('reads the whole map only once if few regions have differences, and then compares only on their stores', async () => {
    const { cluster, compare } = await setUp({ stores: 9, extraRegions: 20 })
    cluster.store(20_001).differences.set(1055, { version: 7 })
    const callsOf = (name: string) =>
      cluster.nodes.filter(({ calls }) => calls.some((call) => call.endsWith(name))).length
    const { differences } = await compare({
      onRepeat: () => {
        for (const { calls } of cluster.nodes) calls.length = 0
      },
    })
    expect(differences.map(({ kind, regionId }) => [kind, regionId])).toEqual([['other-epoch', 1055]])
    expect(callsOf('/GetRegionMap')).toBe(0)
    expect(callsOf('/GetRegionInfo')).toBe(3)
  })

  it('names stores at whose address another node answers', async () => {
    const { cluster, compare } = await setUp()
    cluster.store(20_002).identity = { id: 20_002, role: ClusterRole.COORDINATOR }
    const { differences, unread } = await compare()
    expect(differences).toEqual([])
    expect(unread).toMatchObject([{ storeId: 20_002, error: { code: 'NODE_NOT_THE_SAME' } }])
  })

  it('compares one region at once, and rejects an unknown one', async () => {
    const { cluster, compare } = await setUp()
    cluster.store(20_001).differences.set(1055, 'missing')
    expect(await compare({ regionId: 1055 })).toMatchObject({
      regionCount: 1,
      // The missing replica was the leader.
      differences: [{ kind: 'no-leader' }, { kind: 'missing-replica', tableName: 'SHOP.ORDERS', storeId: 20_001 }],
    })
    await expect(compare({ regionId: 7 })).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
  })

  it('looks at one region again if its leader is new, because the map may be older than the election', async () => {
    const { cluster, compare } = await setUp()
    const store = cluster.store(20_001)
    const [regionId = 0] = cluster.regionIdsOf(20_001)
    store.differences.set(regionId, { leaderStoreId: 20_002 })
    const { differences } = await compare({ regionId, onRepeat: () => store.differences.delete(regionId) })
    expect(differences).toEqual([])
  })

  it('can check only the map of the coordinators and the leaders, without reading the replicas', async () => {
    const { cluster, compare, regions } = await setUp()
    addDefects(cluster)
    regions.delete(1056)
    const comparison = await compare({ onlyMap: true })
    expect(comparison).toMatchObject({
      onlyMap: true,
      hasAllTables: true,
      differences: [{ kind: 'no-leader' }, { kind: 'hole', tableName: 'SHOP.ORDERS' }],
      unread: [],
    })
    const methods = cluster.store(20_001).calls.map((call) => call.split('/')[1] ?? '')
    // One list of its leaders for each look.
    expect(methods.filter((method) => /Debug|GetRegionInfo/.test(method))).toEqual(['Debug', 'Debug'])
  })

  it('says when holes may have been missed, because tables are unknown', async () => {
    const { cluster, compare } = await setUp()
    for (const store of cluster.stores) store.behaviour = 'silent'
    expect(await compare({ onlyMap: true })).toMatchObject({ hasAllTables: false })
  })

  it('sends each store only one page of regions at a time', async () => {
    const { cluster, compare } = await setUp({ extraRegions: 600 })
    await compare()
    for (const { mostCallsInFlight } of cluster.stores) expect(mostCallsInFlight).toBeLessThanOrEqual(2)
  })
})
