import { describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import type { TableDescription } from '#database/model/rows/table-description'
import { partitionBoundary } from '#database/model/rows/table-rows'
import { RegionState } from '#proto/dingodb/common_pb'
import { bytes, FakeCluster, refusedCreations } from '#test/database/client/support/fake-cluster'
import { tableCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { TableJob } from '#tools/inspection/tables/tables'

function setUp(clock?: SimulatedClock) {
  const cluster = new FakeCluster(clock)
  const client = cluster.client()
  const tables = tableCalls(new ClusterReader({ kind: 'local', client }, cluster.network.clock))
  const told: TableJob[] = []
  tables.onJob((job) => told.push(job))
  /** Resolves with the first reported job for which the condition is true. */
  const heard = (isSo: (job: TableJob) => boolean) =>
    new Promise<TableJob>((resolve) => {
      const stop = tables.onJob((job) => {
        if (!isSo(job)) return
        stop()
        resolve(job)
      })
    })
  const ended = () => heard(({ state }) => state !== 'running')
  return { cluster, client, tables, told, heard, ended }
}

const PEOPLE: TableDescription = {
  name: 'people',
  columns: [
    { name: 'id', sqlType: 'BIGINT' },
    { name: 'name', sqlType: 'VARCHAR' },
  ],
  partitions: 2,
}

describe('tables', () => {
  it('lists tables by schema', async () => {
    const { client, tables } = setUp()
    await client.tables.create({ name: 'b', partitions: 2 })
    await client.tables.create({ name: 'a' })
    expect(await tables.tree()).toMatchObject([
      { name: 'DINGO', tables: [{ name: 'a' }, { name: 'b', partitions: 2, replicas: 3, engine: 'raft' }] },
    ])
  })

  it('shows the columns, partitions, sizes, an example key and the definition of a table', async () => {
    const { client, cluster, tables } = setUp()
    const { tableId } = await client.tables.create({ name: 'people', partitions: { boundaries: [bytes('m')] } })
    cluster.metrics.push({ id: 80_001n, rowCount: 3n, regionSize: 90n, lastUpdateMetricsTimestamp: 1n })
    const detail = await tables.detail(tableId)
    expect(detail).toMatchObject({ strategy: 'range' })
    expect(detail.columns).toMatchObject([
      { name: 'key', sqlType: 'VARCHAR', nullable: false, keyPosition: 0 },
      { name: 'value', sqlType: 'VARCHAR', nullable: true, keyPosition: undefined },
    ])
    // The region's range begins at the partition id; the user's boundary is shown beside it.
    expect(detail.partitions.map(({ userRange }) => userRange)).toEqual([
      { from: '', to: 'm' },
      { from: 'm', to: '' },
    ])
    expect(detail.partitions).toMatchObject([
      { partitionId: 1_002, regionId: 80_001, leaderStoreId: 20_001, state: 'REGION_NORMAL', keyCount: 3 },
      { partitionId: 1_003, regionId: 80_002, storeIds: [20_001, 20_002, 20_003], keyCount: undefined },
    ])
    expect(JSON.parse(detail.json)).toMatchObject({
      name: 'people',
      replica: 3,
      columns: [{ sql_type: 'VARCHAR' }, {}],
    })
  })

  it('names no leader of a partition whose store is down', async () => {
    const { client, cluster, tables } = setUp()
    const { tableId } = await client.tables.create({ name: 'people' })
    cluster.killStore(0)
    expect((await tables.detail(tableId)).partitions).toMatchObject([{ regionId: 80_001, leaderStoreId: undefined }])
  })

  it('rejects an unknown table', async () => {
    const { tables } = setUp()
    const missed = { code: 'CLIENT_NOT_FOUND' }
    await expect(tables.detail(9)).rejects.toMatchObject(missed)
    await expect(tables.dropPreview(9)).rejects.toMatchObject(missed)
    await expect(tables.drop(9)).rejects.toMatchObject(missed)
    expect(() => {
      tables.giveUp('none')
    }).toThrow(expect.objectContaining(missed))
  })
})

describe('data of a single table', () => {
  it('reads a single table without the map of all regions', async () => {
    const { client, cluster, tables, ended } = setUp()
    const { tableId } = await client.tables.create({ name: 'people', partitions: 40 })
    expect((await tables.detail(tableId)).partitions).toHaveLength(40)
    expect((await tables.dropPreview(tableId)).regionIds).toHaveLength(40)
    cluster.meta.newRegion = { leader: 0 }
    const made = ended()
    await tables.create({ ...PEOPLE, name: 'others' })
    await made
    const dropped = ended()
    await tables.drop(tableId)
    cluster.regions.length = 0
    await dropped
    expect(cluster.wholeReads).toBe(0)
  })
})

describe('the preview of a table', () => {
  it('shows the request and the regions that it will create', async () => {
    const { tables } = setUp()
    const { problems, requestJson, replicas, regions } = await tables.preview(PEOPLE)
    expect({ problems, replicas }).toEqual({ problems: [], replicas: 3 })
    expect(JSON.parse(requestJson ?? '')).toMatchObject({
      schema_id: { entity_id: '2' },
      table_definition_with_ids: [
        {
          table_id: { parent_entity_id: '2', entity_id: '0' },
          table_definition: {
            name: 'people',
            table_partition: { columns: ['id'], partitions: [{ id: { entity_id: '0', parent_entity_id: '0' } }, {}] },
          },
        },
      ],
    })
    expect(regions).toMatchObject([{ hashOf: { remainder: 0, count: 2 } }, { hashOf: { remainder: 1, count: 2 } }])
  })

  it('shows which user keys are in which partition', async () => {
    const { tables } = setUp()
    const { regions } = await tables.preview({
      ...PEOPLE,
      partitions: { boundaries: [bytes('g'), Uint8Array.of(0x70, 0xff)] },
    })
    expect(regions.map(({ from, to }) => [from, to])).toEqual([
      ['', 'g'],
      ['g', '\\x70ff'],
      ['\\x70ff', ''],
    ])
  })

  it('shows boundaries of an SQL table as values of its key', async () => {
    const orders = { name: 'orders', columns: [{ name: 'id', sqlType: 'BIGINT' }] }
    const partitions = { boundaries: [partitionBoundary(orders, '100')] }
    const { regions } = await setUp().tables.preview({ ...orders, partitions })
    expect(regions.map(({ from, to }) => [from, to])).toEqual([
      ['', '100'],
      ['100', ''],
    ])
  })

  it('reports a name that is taken, an unknown schema and missing stores', async () => {
    const { client, cluster, tables } = setUp()
    await client.tables.create({ name: 'people' })
    cluster.storeCount = 2
    const taken = { ...PEOPLE, replicas: 3 }
    const { problems, requestJson, regions } = await tables.preview(taken)
    expect(problems).toEqual([
      { path: 'name', code: 'nameTaken', parameters: { name: 'people', schema: 'DINGO' } },
      { path: 'replicas', code: 'replicasAboveStores', parameters: { stores: 2 } },
    ])
    expect([requestJson, regions.length]).toEqual([undefined, 2])
    await expect(tables.create(taken)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', details: { problems } })
    expect((await tables.preview({ name: 'other', schema: 'NONE' })).problems).toMatchObject([
      { path: 'schema', code: 'schemaUnknown' },
    ])
  })

  it('leaves out the request and the regions while the partitions are wrong, and nothing can be created', async () => {
    const { tables } = setUp()
    const wrong = { ...PEOPLE, partitions: 0 }
    expect(await tables.preview(wrong)).toMatchObject({ problems: [], requestJson: undefined, regions: [] })
    await expect(tables.create(wrong)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      details: { problems: [{ path: 'partitions', code: 'partitionsRange' }] },
    })
  })

  it.each([undefined, 1])('plans one replica of each region for the engine mono, asked for %s', async (replicas) => {
    const { tables } = setUp()
    const { problems, replicas: planned, requestJson } = await tables.preview({ ...PEOPLE, engine: 'rocks', replicas })
    expect({ problems, planned }).toEqual({ problems: [], planned: 1 })
    expect(JSON.parse(requestJson ?? '')).toMatchObject({
      table_definition_with_ids: [{ table_definition: { replica: 1, store_engine: 'STORE_ENG_MONO_STORE' } }],
    })
  })
})

describe('creating a table', () => {
  it('reports every step of the creation of a table', async () => {
    const { cluster, tables, told, heard, ended } = setUp()
    cluster.meta.newRegion = { leader: -1, state: RegionState.REGION_NEW }
    const seen = heard(({ regions }) => regions.length === 2)
    const begun = await tables.create(PEOPLE)
    expect(begun).toMatchObject({ kind: 'create', state: 'running', table: 'people', ready: 0, total: 2 })
    expect((await seen).regions[0]).toMatchObject({ regionId: 80_001, state: 'REGION_NEW', leaderStoreId: undefined })
    for (const [index, region] of cluster.regions.entries()) {
      const next = heard(({ ready }) => ready === index + 1)
      Object.assign(region, { leader: index, state: RegionState.REGION_NORMAL })
      expect((await next).regions[index]).toMatchObject({ leaderStoreId: 20_001 + index })
    }
    const last = told.at(-1)?.state === 'done' ? told.at(-1) : await ended()
    expect(last).toMatchObject({ jobId: begun.jobId, state: 'done', ready: 2, tableId: 1_001, error: undefined })
    expect(tables.jobs()).toEqual([last])
  })

  it('fails with the message of the stores when they reject a table', async () => {
    const clock = new SimulatedClock()
    const { cluster, tables, ended } = setUp(clock)
    cluster.meta.newRegion = { leader: -1, state: RegionState.REGION_NEW }
    cluster.jobs.push(...refusedCreations(80_002, { finishTime: 'now' }))
    const end = ended()
    await clock.finish(tables.create(PEOPLE))
    expect(await clock.finish(end)).toMatchObject({
      state: 'failed',
      regions: [{ regionId: 80_001 }, { regionId: 80_002 }],
      error: { code: 'DINGODB_ERROR', message: expect.stringContaining('There is no such engine.') },
    })
  })

  it('reports what delays the creation of a table', async () => {
    const clock = new SimulatedClock()
    const { cluster, tables, heard } = setUp(clock)
    cluster.meta.newRegion = { leader: -1, state: RegionState.REGION_NEW }
    cluster.jobs.push(...refusedCreations(80_001, { finishTime: '' }))
    const held = heard(({ error }) => error !== undefined)
    await clock.finish(tables.create(PEOPLE))
    expect(await clock.finish(held)).toMatchObject({
      state: 'running',
      error: { message: expect.stringContaining('not ready yet') },
    })
  })

  it('stops following the creation of a table, which the cluster completes', async () => {
    const { client, cluster, tables, ended, heard } = setUp()
    cluster.meta.newRegion = { leader: -1 }
    const seen = heard(({ regions }) => regions.length > 0)
    const { jobId } = await tables.create(PEOPLE)
    await seen
    const end = ended()
    tables.giveUp(jobId)
    tables.giveUp(jobId)
    expect(await end).toMatchObject({ state: 'given-up', error: undefined })
    expect(await client.tables.get('people')).toMatchObject({ name: 'people' })
  })

  it('ends the creation when the table is dropped meanwhile', async () => {
    const { client, cluster, tables, ended, heard } = setUp()
    cluster.meta.newRegion = { leader: -1 }
    const seen = heard(({ regions }) => regions.length > 0)
    await tables.create(PEOPLE)
    await seen
    const end = ended()
    await client.tables.drop('people')
    expect(await end).toMatchObject({ state: 'failed', error: { code: 'CLIENT_NOT_FOUND' } })
  })

  it('stops following the creation when the cluster is closed', async () => {
    const { client, cluster, tables, ended, heard } = setUp()
    cluster.meta.newRegion = { leader: -1 }
    const seen = heard(({ regions }) => regions.length > 0)
    await tables.create(PEOPLE)
    await seen
    const end = ended()
    await client.close()
    expect(await end).toMatchObject({ state: 'given-up', error: { code: 'CLIENT_CLOSED' } })
  })
})

describe('dropping a table', () => {
  it('shows in advance what dropping a table deletes', async () => {
    const { client, cluster, tables } = setUp()
    const { tableId } = await client.tables.create({ name: 'people', partitions: 2 })
    cluster.metrics.push({ id: 80_001n, rowCount: 3n, regionSize: 90n, lastUpdateMetricsTimestamp: 1n })
    // Without the other region, the sum would be too small.
    const unknown = { keyCount: undefined, sizeBytes: undefined }
    expect(await tables.dropPreview(tableId)).toMatchObject(unknown)
    expect(await tables.detail(tableId)).toMatchObject(unknown)
    cluster.metrics.push({ id: 80_002n, rowCount: 2n, regionSize: 60n, lastUpdateMetricsTimestamp: 1n })
    expect(await tables.dropPreview(tableId)).toMatchObject({
      regionIds: [80_001, 80_002],
      keyCount: 5,
      sizeBytes: 150,
    })
  })

  it('reports the remaining regions until a dropped table is gone', async () => {
    const { client, cluster, tables, heard, ended } = setUp()
    const { tableId } = await client.tables.create({ name: 'people', partitions: 2 })
    const deleting = heard(({ regions }) => regions.length === 2)
    expect(await tables.drop(tableId)).toMatchObject({ kind: 'drop', tableId, total: 2, ready: 0 })
    expect((await deleting).regions[0]).toMatchObject({ regionId: 80_001, state: 'REGION_DELETING' })
    const oneLeft = heard(({ ready }) => ready === 1)
    cluster.regions.shift()
    expect((await oneLeft).regions).toMatchObject([{ regionId: 80_002 }])
    const end = ended()
    cluster.regions.shift()
    expect(await end).toMatchObject({ state: 'done', regions: [], ready: 2 })
    expect(await tables.tree()).toMatchObject([{ tables: [] }])
  })
})
