import { describe, expect, it } from 'vitest'
import { createExampleTable } from '#app/session/start-table-job'
import type { ClusterTopology } from '#database/cluster/cluster-topology'
import type { TableDescription } from '#database/model/rows/table-description'
import { keyspaceCalls, tableCalls, type TableCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { TableJob } from '#tools/inspection/tables/tables'

const NONE = new Uint8Array(0)
const bytes = (text: string) => new TextEncoder().encode(text)

function viewsOf({ client, env: { clock } }: TestCluster) {
  const reader = new ClusterReader({ kind: 'local', client }, clock)
  return { tables: tableCalls(reader), keyspace: keyspaceCalls(reader) }
}

/** Runs a job to its end. */
async function follow(tables: TableCalls, begin: () => Promise<TableJob>): Promise<TableJob[]> {
  const told: TableJob[] = []
  const ended = new Promise<void>((resolve) => {
    tables.onJob((job) => {
      told.push(job)
      if (job.state !== 'running') resolve()
    })
  })
  await begin()
  await ended
  return told
}

const PEOPLE: TableDescription = {
  name: 'people',
  columns: [{ name: 'id', sqlType: 'VARCHAR' }],
  partitions: { boundaries: [bytes('h'), bytes('p')] },
}

/** Time passes until the test is over. */
function inCluster(name: string, topology: ClusterTopology, test: (cluster: TestCluster) => Promise<void>): void {
  it(name, async () => {
    const cluster = await TestCluster.start(topology)
    await cluster.run(test(cluster))
  })
}

describe('tables and keys of a cluster', () => {
  inCluster(
    'creates a table, writes and reads its pairs, and drops it',
    { coordinators: 3, stores: 3 },
    async (cluster) => {
      const { tables, keyspace } = viewsOf(cluster)
      const made = (await follow(tables, () => tables.create(PEOPLE))).at(-1)
      expect(made).toMatchObject({ state: 'done', ready: 3, total: 3, error: undefined })
      expect((await tables.preview(PEOPLE)).problems).toMatchObject([{ code: 'nameTaken' }])
      const tableId = made?.tableId ?? 0
      const { segments } = await keyspace.line()
      expect(segments.map(({ tableName, storeIds }) => [tableName, storeIds.length])).toEqual([
        ['people', 3],
        ['people', 3],
        ['people', 3],
      ])

      const key = (text: string) => ({ kind: 'table', tableId, text }) as const
      const names = ['ann', 'henry', 'zoe']
      for (const name of names) await keyspace.put(key(name), bytes(`value of ${name}`), undefined)
      const page = await keyspace.page({ from: NONE, rangeStart: NONE, rangeEnd: NONE, limit: 2 })
      expect(page.pairs.map((pair) => pair.key.text)).toEqual(['people/ann', 'people/henry'])
      const rest = await keyspace.page({ from: page.nextKey ?? NONE, rangeStart: NONE, rangeEnd: NONE, limit: 2 })
      expect(rest).toMatchObject({ pairs: [{ key: { text: 'people/zoe' } }], nextKey: undefined })
      expect(await keyspace.compareAndSet(key('ann'), bytes('other'), bytes('x'))).toMatchObject({ isSet: false })
      expect(await keyspace.compareAndSet(key('ann'), bytes('value of ann'), bytes('new'))).toMatchObject({
        isSet: true,
      })
      expect(await keyspace.value(key('ann'))).toMatchObject({ value: bytes('new'), regionId: segments[0]?.regionId })
      await keyspace.delete(key('zoe'))
      expect(await keyspace.value(key('zoe'))).toMatchObject({ value: undefined })

      await keyspace.put(key('henry'), bytes('old'), 3_600_000)
      const henryExpiresAtMs = (await keyspace.expiry(key('henry'))) ?? NaN
      await expect(keyspace.compareAndSet(key('henry'), bytes('old'), NONE)).rejects.toThrow('would crash')
      expect(await keyspace.compareAndSet(key('henry'), bytes('old'), bytes('new'))).toMatchObject({ isSet: true })
      expect(await keyspace.expiry(key('henry'))).toBe(henryExpiresAtMs)
      await keyspace.compareAndSet(key('henry'), bytes('new'), NONE, { timeToLiveMs: null })
      expect(await keyspace.compareAndSet(key('henry'), NONE, bytes('forever'))).toMatchObject({ isSet: true })
      expect(await keyspace.expiry(key('henry'))).toBeNull()

      const large = new Uint8Array(9 * 1024 * 1024).fill(7)
      // A page cannot write so large a value, but it can delete and restore one.
      await cluster.client.kv.put((await keyspace.resolve(key('zoe'))).bytes, large, { ttlMs: 3_600_000 })
      const expiresAtMs = (await keyspace.expiry(key('zoe'))) ?? NaN
      const { timestamp } = await keyspace.delete(key('zoe'))
      expect(await keyspace.restore(key('zoe'), timestamp)).toMatchObject({ result: 'restored' })
      const restored = await cluster.client.kv.get((await keyspace.resolve(key('zoe'))).bytes)
      // `toEqual` would take minutes for megabytes.
      expect(Buffer.compare(restored ?? NONE, large)).toBe(0)
      expect(Math.abs(((await keyspace.expiry(key('zoe'))) ?? NaN) - expiresAtMs)).toBeLessThan(60_000)
      expect(await keyspace.restore(key('zoe'), timestamp)).toMatchObject({ result: 'rewritten' })
      await keyspace.delete(key('zoe'))

      expect(await tables.detail(tableId)).toMatchObject({ strategy: 'range', partitions: [{}, {}, {}] })
      expect(await tables.dropPreview(tableId)).toMatchObject({ regionIds: segments.map(({ regionId }) => regionId) })
      const dropped = (await follow(tables, () => tables.drop(tableId))).at(-1)
      expect(dropped).toMatchObject({ state: 'done', ready: 3, regions: [] })
      expect((await keyspace.line()).segments).toEqual([])
      await expect(tables.detail(tableId)).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
    },
  )

  inCluster('creates the example table with its rows', { coordinators: 1, stores: 3 }, async (cluster) => {
    const { tables, keyspace } = viewsOf(cluster)
    const made = (await follow(tables, () => Promise.resolve(createExampleTable(tables.cluster)))).at(-1)
    expect(made).toMatchObject({ state: 'done', table: 'people', ready: 3 })
    expect((await tables.tree()).flatMap((schema) => schema.tables)).toMatchObject([{ isExample: true }])
    const pages = (await keyspace.line()).segments.map(({ startKey, endKey }) =>
      keyspace.page({ from: NONE, rangeStart: startKey.bytes, rangeEnd: endKey.bytes, limit: 100 }),
    )
    const names = (await Promise.all(pages)).map(({ pairs }) => pairs.map(({ key }) => key.text.replace('people/', '')))
    expect(names).toEqual([
      ['alan', 'barbara', 'donald', 'edsger', 'frances'],
      ['grace', 'john', 'katherine', 'leslie'],
      ['margaret', 'radia', 'tony'],
    ])
    const alan = await keyspace.value({ kind: 'table', tableId: made?.tableId ?? 0, text: 'alan' })
    expect(new TextDecoder().decode(alan.value)).toBe('green')
  })

  inCluster(
    'creates an unreplicated table, writes and reads its pairs, and drops it',
    { coordinators: 1, stores: 2 },
    async (cluster) => {
      const { tables, keyspace } = viewsOf(cluster)
      const alone: TableDescription = { ...PEOPLE, name: 'alone', engine: 'rocks' }
      const made = (await follow(tables, () => tables.create(alone))).at(-1)
      expect(made).toMatchObject({ state: 'done', ready: 3, total: 3, error: undefined })
      const tableId = made?.tableId ?? 0
      const { segments } = await keyspace.line()
      expect(segments.map(({ tableName, storeIds }) => [tableName, storeIds.length])).toEqual([
        ['alone', 1],
        ['alone', 1],
        ['alone', 1],
      ])
      const key = (text: string) => ({ kind: 'table', tableId, text }) as const
      for (const name of ['ann', 'henry', 'zoe']) await keyspace.put(key(name), bytes(`value of ${name}`), undefined)
      expect(await keyspace.value(key('henry'))).toMatchObject({ value: bytes('value of henry') })
      expect(await keyspace.compareAndSet(key('ann'), bytes('other'), bytes('x'))).toMatchObject({ isSet: false })
      await keyspace.delete(key('zoe'))
      const page = await keyspace.page({ from: NONE, rangeStart: NONE, rangeEnd: NONE, limit: 10 })
      expect(page.pairs.map((pair) => pair.key.text)).toEqual(['alone/ann', 'alone/henry'])
      expect(await tables.detail(tableId)).toMatchObject({ table: { engine: 'rocks', replicas: 1 } })
      const dropped = (await follow(tables, () => tables.drop(tableId))).at(-1)
      expect(dropped).toMatchObject({ state: 'done', ready: 3, regions: [] })
      expect((await keyspace.line()).segments).toEqual([])
    },
  )

  inCluster('reports at once why stores would reject a table', { coordinators: 1, stores: 1 }, async (cluster) => {
    const { tables } = viewsOf(cluster)
    await expect(tables.create({ ...PEOPLE, engine: 'memory', replicas: 2 })).rejects.toMatchObject({
      details: { problems: [{ path: 'replicas', code: 'replicasWithoutRaft' }] },
    })
    await expect(
      cluster.client.tables.create({ name: 'refused', engine: 'memory', replicas: 2 }),
    ).rejects.toMatchObject({
      code: 'DINGODB_ERROR',
      details: { name: 'EILLEGAL_PARAMTETERS' },
      message: expect.stringMatching(/STORE_ENG_MEMORY has one replica, not 2/),
    })
    await expect(cluster.client.tables.create({ name: 'refused', engine: 'rocks', replicas: 2 })).rejects.toMatchObject(
      {
        message: expect.stringMatching(/has one replica, not 2/),
      },
    )
    expect(await cluster.client.tables.list()).toEqual([])
    expect(await cluster.client.regions.list()).toEqual([])
  })
})
