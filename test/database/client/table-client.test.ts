import { describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import type { RegionProgress } from '#database/client/cluster-client'
import { bytes, FakeCluster, refusedCreations, text } from './support/fake-cluster'

function setUp(clock?: SimulatedClock) {
  const cluster = new FakeCluster(clock)
  return { cluster, client: cluster.client() }
}

describe('a table', () => {
  it('creates one region per partition, with namespace byte and partition id in its keys', async () => {
    const { cluster, client } = setUp()
    cluster.meta.looksWithoutLeader = 2
    const progress: RegionProgress[] = []
    const table = await client.tables.create(
      { name: 'people', partitions: 2, replicas: 1, columns: [{ name: 'id', sqlType: 'BIGINT' }] },
      { onProgress: (each) => progress.push(each) },
    )
    expect(progress).toEqual([
      { ready: 0, total: 2 },
      { ready: 2, total: 2 },
    ])
    expect(cluster.regions.map(({ start, end }) => [start, end])).toEqual([
      ['r\0\0\0\0\0\0\u0003\u00ea', 'r\0\0\0\0\0\0\u0003\u00eb'],
      ['r\0\0\0\0\0\0\u0003\u00eb', 'r\0\0\0\0\0\0\u0003\u00ec'],
    ])
    expect(table).toMatchObject({ name: 'people', schema: 'DINGO', tableId: 1_001 })
    expect(table.definition).toMatchObject({ replica: 1, columns: [{ name: 'id', nullable: false, indexOfKey: 0 }] })
    expect(await client.tables.list()).toMatchObject([{ name: 'people' }])
  })

  it('creates three replicas by default, or one for each store if there are fewer', async () => {
    const { cluster, client } = setUp()
    expect((await client.tables.create({ name: 'many' })).definition.replica).toBe(3)
    cluster.storeCount = 2
    expect((await client.tables.create({ name: 'few' })).definition.replica).toBe(2)
    expect((await client.tables.create({ name: 'asked', replicas: 3 })).definition.replica).toBe(3)
    expect((await client.tables.create({ name: 'alone', engine: 'rocks' })).definition.replica).toBe(1)
    expect(await client.regions.defaultReplicas()).toBe(2)
  })

  it('waits for stores only if the cluster is just starting', async () => {
    const { cluster, client } = setUp()
    cluster.storeCount = 0
    let looks = 0
    cluster.ageMs = () => {
      looks += 1
      return 100 * looks
    }
    let isWaited = false
    const onWait = () => {
      isWaited = true
      cluster.storeCount = 1
      cluster.network.clock.setTimer(100, () => (cluster.storeCount = 3))
    }
    expect(await client.regions.replicasToCreate('raft', { onWait })).toBe(3)
    expect((await client.tables.create({ name: 'many' })).definition.replica).toBe(3)
    expect(isWaited).toBe(true)

    cluster.storeCount = 2
    cluster.ageMs = () => 3_000
    expect((await client.tables.create({ name: 'few' })).definition.replica).toBe(2)
  })

  it('keeps a new table when the wait for its regions is cancelled', async () => {
    const { cluster, client } = setUp()
    cluster.meta.looksWithoutLeader = Infinity
    const controller = new AbortController()
    const creating = client.tables.create(
      { name: 'slow' },
      { signal: controller.signal, onProgress: () => controller.abort() },
    )
    await expect(creating).rejects.toMatchObject({ code: 'CANCELLED' })
    expect(await client.tables.get('slow')).toMatchObject({ name: 'slow' })
  })

  it("fails with the stores' error if they refuse to create a table", async () => {
    const clock = new SimulatedClock()
    const { cluster, client } = setUp(clock)
    cluster.meta.looksWithoutLeader = Infinity
    cluster.jobs.push(...refusedCreations(80_001, { finishTime: 'now' }))
    await expect(clock.finish(client.tables.create({ name: 'refused' }))).rejects.toMatchObject({
      code: 'DINGODB_ERROR',
      details: { name: 'EENGINE_NOT_FOUND', regionId: 80_001, tries: 5 },
      message: expect.stringContaining('no such engine'),
    })
  })

  it('reports after a timeout that the cluster continues to create the table', async () => {
    const clock = new SimulatedClock()
    const { cluster, client } = setUp(clock)
    cluster.meta.looksWithoutLeader = Infinity
    await expect(
      clock.finish(client.tables.create({ name: 'large', partitions: 3 }, { timeoutMs: 500 })),
    ).rejects.toMatchObject({
      code: 'CLIENT_TIMED_OUT',
      message: expect.stringContaining('0 of 3 regions of table large are ready after 500 ms. The cluster continues.'),
      details: { isUnderWay: true },
    })
  })

  it('reports after a timeout why the regions of a table are not ready', async () => {
    const clock = new SimulatedClock()
    const { cluster, client } = setUp(clock)
    cluster.meta.looksWithoutLeader = Infinity
    cluster.jobs.push(...refusedCreations(80_001, { finishTime: '' }))
    await expect(clock.finish(client.tables.create({ name: 'slow' }, { timeoutMs: 1_500 }))).rejects.toMatchObject({
      code: 'CLIENT_TIMED_OUT',
      message: expect.stringContaining('no such engine'),
    })
  })

  it('recognizes its own table if only the answer to its creation was lost', async () => {
    const { cluster, client } = setUp()
    cluster.meta.loseAnswer = () => {
      cluster.meta.loseAnswer = undefined
      cluster.stop('coordinator:2')
      cluster.serveCoordinator(1)
    }
    expect(await client.tables.create({ name: 'people' })).toMatchObject({ name: 'people' })
    await expect(client.tables.create({ name: 'people' })).rejects.toMatchObject({
      code: 'DINGODB_ERROR',
      details: { name: 'ETABLE_EXISTS' },
    })
  })

  it('fails with CLIENT_NOT_FOUND for an unknown table or schema', async () => {
    const { client } = setUp()
    await expect(client.tables.get('nobody')).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
    await expect(client.tables.get('x', { schema: 'NONE' })).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
    await expect(client.tables.drop('nobody')).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
  })

  it.each([
    [{ name: 't', partitions: 0 }],
    [{ name: 't', partitions: 1_025 }],
    [{ name: 't', partitions: { boundaries: [bytes('b'), bytes('a')] } }],
    [{ name: 't', keyColumns: ['nothing'] }],
  ])('refuses an invalid table: %o', async (description) => {
    const { client } = setUp()
    await expect(client.tables.create(description)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })

  it('drops a table', async () => {
    const { client } = setUp()
    await client.tables.create({ name: 'people' })
    await client.tables.drop('people')
    expect(await client.tables.list()).toEqual([])
  })
})

describe('the keys of a table', () => {
  it('distributes keys by boundaries, which another client reads from the definition', async () => {
    const { cluster, client } = setUp()
    await client.tables.create({ name: 't', partitions: { boundaries: [bytes('g'), bytes('p')] }, namespace: 'w' })
    const other = cluster.client()
    const keys = other.tables.keys(await other.tables.get('t'))
    expect(['a', 'g', 'o', 'p'].map((key) => keys.partitionOf(bytes(key)))).toEqual([0, 1, 1, 2])
    expect(text(keys.encode(bytes('p')))).toBe('w\0\0\0\0\0\0\u0003\u00ecp')
    expect(text(keys.decode(keys.encode(bytes('hello'))))).toBe('hello')
    expect(keys.decode(bytes('wother'))).toBeUndefined()
  })

  it('distributes keys by hash, and a scan finds all of them', async () => {
    const { client } = setUp()
    const keys = client.tables.keys(await client.tables.create({ name: 't', partitions: 4 }))
    const names = Array.from({ length: 40 }, (_, index) => `key ${index}`)
    for (const name of names) await client.kv.put(keys.encode(bytes(name)), bytes(name))
    expect(new Set(names.map((name) => keys.partitionOf(bytes(name)))).size).toBe(4)
    const found: Array<string | undefined> = []
    for (const range of keys.ranges(bytes(''), undefined)) {
      for await (const { key } of client.kv.scan(range)) found.push(text(keys.decode(key) ?? bytes('')))
    }
    expect(found.sort()).toEqual(names.sort())
  })

  it('refuses to guess the partition of a key for tables of other programs', async () => {
    const { cluster, client } = setUp()
    await client.tables.create({ name: 't', partitions: { boundaries: [bytes('g')] } })
    const definition = cluster.meta.tables[0]?.tableDefinition
    if (definition !== undefined) definition.properties = {}
    const keys = client.tables.keys(await client.tables.get('t'))
    expect(() => keys.encode(bytes('a'))).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
  })
})

describe('regions without a table', () => {
  it('creates, returns and drops a region', async () => {
    const { cluster, client } = setUp()
    const range = { start: bytes('w0000000'), end: bytes('w9999999') }
    const regionId = await client.regions.create({ name: 'mine', range })
    expect(await client.regions.get(regionId)).toMatchObject({ entry: { id: regionId, range } })
    expect(await client.regions.list()).toHaveLength(1)
    expect(await client.regions.scan({ start: bytes('w'), end: bytes('x') })).toHaveLength(1)
    await client.regions.drop(regionId)
    expect(cluster.droppedRegions).toEqual([regionId])
    await expect(client.regions.drop(99)).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
  })
})
