import { beforeAll, describe, expect, it, vi } from 'vitest'
import { VectorTables } from '#app/session/vector-tables'
import { program } from '#database/cluster/program'
import { tableCalls, type TableCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { SearchSubject } from '#tools/inspection/vectors/vector-view-types'

let cluster: TestCluster
let tables: TableCalls
let vectors: VectorTables
let colours: number

const listed = async () => (await cluster.run(tables.tree())).flatMap((schema) => schema.tables)
const jobsEnd = () => cluster.until(() => tables.jobs().every(({ state }) => state === 'done'))

async function namesLike(subject: SearchSubject, count: number) {
  const found = await cluster.run(vectors.search(colours, subject, count))
  return found.waitsFor ?? found.rows.map(({ scalars }) => scalars?.['name'])
}

beforeAll(async () => {
  cluster = await TestCluster.start()
  const reader = new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock)
  tables = tableCalls(reader)
  vectors = new VectorTables(reader)
  await cluster.run(tables.createVectors({ name: 'colours', dimension: 20, metric: 'cosine', type: 'flat' }))
  await jobsEnd()
  const table = await cluster.run(cluster.client.vectors.create({ name: 'colours_2', dimension: 3 }))
  const names = ['black', 'green', 'forestgreen']
  const rows = Array.from({ length: 139 }, (_, at) => ({
    id: BigInt(at + 1),
    values: Float32Array.of(Math.sqrt(at), 0, at > 2 ? 9 : 0),
    scalars: { name: names[at] ?? `grey ${at}` },
  }))
  await cluster.run(cluster.client.vectors.put(table, rows))
  reader.invalidateTables()
  colours = table.indexId
})

describe('a table with named vectors', () => {
  it('is read in pages', async () => {
    const first = await cluster.run(vectors.page(colours, undefined, 100))
    const second = await cluster.run(vectors.page(colours, first.next, 100))
    expect([first.rows.length, first.next, second.rows.length, second.next]).toEqual([100, 101n, 39, undefined])
  })

  it('finds what is like a name, an id or numbers, without the row itself', async () => {
    expect(await namesLike({ name: 'ForestGreen' }, 1)).toEqual(['green'])
    expect(await namesLike({ id: 1n }, 2)).toEqual(['green', 'forestgreen'])
    expect(await namesLike({ values: [0, 0, 0] }, 1)).toEqual(['black'])
  })

  it('says what is wrong with a search', async () => {
    await expect(namesLike({ name: 'blurple' }, 1)).rejects.toThrow('no vector with the name "blurple"')
    await expect(namesLike({ id: 500n }, 1)).rejects.toThrow('no vector with the id 500')
    await expect(namesLike({ values: [1, 2] }, 1)).rejects.toThrow('has 3 numbers, not 2')
  })
})

describe('a vector table', () => {
  it('gets, changes and loses a row, and is dropped', async () => {
    const tableId = (await listed())[0]?.tableId ?? 0
    const row = { id: 7n, values: Array.from({ length: 20 }, () => 1), scalars: { year: 1843n } }
    await cluster.run(vectors.put(tableId, row, false))
    await expect(cluster.run(vectors.put(tableId, row, false))).rejects.toMatchObject({ code: 'CLIENT_KEY_EXISTS' })
    const scalars = { z: [1.5, NaN], 10: true, 2: Uint8Array.of(1), a: '' }
    await cluster.run(vectors.put(tableId, { ...row, scalars }, true))
    const { fingerprint } = await cluster.run(vectors.row(tableId, 7n))
    await cluster.run(vectors.put(tableId, { ...row, scalars: { name: 'Ada' } }, true, fingerprint))
    const lateEdit = vectors.put(tableId, row, true, fingerprint)
    await expect(cluster.run(lateEdit)).rejects.toMatchObject({ code: 'CLIENT_CONFLICT' })
    expect((await cluster.run(vectors.page(tableId, undefined, 5))).rows[0]?.values).toHaveLength(8)
    const { row: deleted } = await cluster.run(vectors.delete(tableId, 7n))
    expect(deleted).toEqual({ id: 7n, values: Float32Array.from(row.values), scalars: { name: 'Ada' } })
    expect(await cluster.run(vectors.row(tableId, 7n))).toMatchObject({ row: undefined })

    expect((await cluster.run(tables.detail(tableId))).partitions).toMatchObject([{ state: 'REGION_NORMAL' }])
    await cluster.run(tables.drop(tableId))
    await jobsEnd()
    expect((await listed()).map(({ name }) => name)).toEqual(['colours_2'])
  })

  it.each([
    { version: `${program.title} ${program.version}`, isAtomic: true },
    { version: `${program.title} 2.0.0`, isAtomic: false },
    { version: 'DingoDB 4.0.0', isAtomic: false },
  ])(
    'keeps what another client has written since an edit began, on a remote $version',
    async ({ version, isAtomic }) => {
      const { client, env } = cluster
      const remote = new VectorTables(new ClusterReader({ kind: 'remote', client, version }, env.clock))
      await cluster.run(remote.allowScalars(colours))
      const rowOf = (name: string) => ({ id: 139n, values: [1, 2, 3], scalars: { name, a: 1n } })
      const read = () => cluster.run(remote.row(colours, 139n))
      const { fingerprint } = await read()
      await cluster.run(vectors.put(colours, rowOf('theirs'), true))
      const lateEdit = cluster.run(remote.put(colours, rowOf('late'), true, fingerprint))
      await expect(lateEdit).rejects.toMatchObject({ code: 'CLIENT_CONFLICT' })

      const current = await read()
      const put = vi.spyOn(client.vectors, 'put')
      await cluster.run(remote.put(colours, rowOf('ours'), true, current.fingerprint))
      // Older stores would take a fingerprint for "only if absent".
      expect(put.mock.calls.map(([, , options]) => options?.fingerprints !== undefined)).toEqual([isAtomic])
      put.mockRestore()
      expect((await read()).row?.scalars?.['name']).toBe('ours')
    },
  )

  it('can have several regions', async () => {
    const table = { name: 'parts', dimension: 1, boundaries: [10n, 20n], replicas: 1 }
    expect(await cluster.run(tables.createVectors(table))).toMatchObject({ total: 3 })
    await jobsEnd()
    expect((await listed()).find(({ name }) => name === 'parts')).toMatchObject({ partitions: 3, replicas: 1 })
  })

  it('cannot take the name of another table', async () => {
    const creation = tables.createVectors({ name: 'colours_2', dimension: 1, metric: 'l2', type: 'hnsw' })
    await expect(cluster.run(creation)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })
})

it('says that a search waits for a leader, and searches again when there is one', async () => {
  const storeIds = [20_001, 20_002, 20_003]
  for (const storeId of storeIds) await cluster.run(cluster.host.killNode(storeId))
  expect(await namesLike({ values: [0, 0, 0] }, 1)).toBe('leader')
  for (const storeId of storeIds) await cluster.run(cluster.host.startNode(storeId))
  await cluster.until(async () =>
    Array.isArray(await vectors.search(colours, { id: 1n }, 1).then((found) => found.waitsFor ?? found.rows)),
  )
})
