import { expect, it } from 'vitest'
import { noBytes } from '#base/bytes/bytes'
import type { TableDescription } from '#database/model/rows/table-description'
import { keyspaceCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { importRows } from '#tools/operations/import-rows'
import type { RowFilePart } from '#tools/row-files/export-rows'
// A simulated clock would not wait while the export loads its code.
import '#tools/row-files/export-rows'

const columns = [
  { name: 'id', sqlType: 'BIGINT' },
  { name: 'note', sqlType: 'VARCHAR' },
]

async function withTable(cluster: TestCluster, description: Partial<TableDescription> = {}) {
  const { client, env } = cluster
  const keyspace = keyspaceCalls(new ClusterReader({ kind: 'local', client }, env.clock))
  const { tableId } = await cluster.run(client.tables.create({ name: 'notes', columns, ...description }))
  const write = (notes: ReadonlyArray<readonly [id: string, note: string]>, replaces = false) =>
    cluster.run(
      keyspace.importRows(
        tableId,
        notes.map((cells, index) => ({ line: index + 2, cells })),
        { replaces, isDry: false },
      ),
    )
  const readAll = async () => {
    const parts: RowFilePart[] = []
    do parts.push(await cluster.run(keyspace.exportRows(tableId, 'csv', parts.at(-1)?.next)))
    while (parts.at(-1)?.next !== undefined)
    return parts
  }
  return { write, readAll, keyspace }
}

it('exports a table in parts of about 1 MiB, with each row once', async () => {
  const cluster = await TestCluster.start()
  const { write, readAll } = await withTable(cluster, { partitions: 2 })
  const long = 'x'.repeat(100_000)
  const notes = Array.from({ length: 30 }, (_, id) => [String(id), long] as const)
  expect(await write(notes)).toEqual([])
  const parts = await readAll()
  expect(parts.length).toBeGreaterThan(3)
  for (const { text } of parts) expect(text.length).toBeLessThan(1_200_000)
  expect(parts.reduce((sum, { rows }) => sum + rows, 0)).toBe(30)
  const [headings, ...lines] = parts.flatMap(({ text }) => text.split('\r\n')).filter((line) => line !== '')
  expect(headings).toBe('id,note')
  expect(lines.map((line) => line.split(',')[0]).sort()).toEqual(notes.map(([id]) => id).sort())
})

it('counts pairs that are not rows, and rows with values that cannot be decoded', async () => {
  const cluster = await TestCluster.start()
  const { write, readAll, keyspace } = await withTable(cluster)
  await write([['1', 'a']])
  const whole = { from: noBytes, rangeStart: noBytes, rangeEnd: noBytes, limit: 1 }
  const { pairs } = await cluster.run(keyspace.page(whole))
  const { key, value } = pairs[0] ?? { key: { bytes: noBytes }, value: noBytes }
  // The last byte of a key is its codec version, the last one of the value belongs to the text.
  await cluster.run(cluster.client.kv.put(key.bytes.with(-1, 9), value))
  await cluster.run(cluster.client.kv.put(key.bytes, value.with(-1, 0xff)))
  expect(await readAll()).toMatchObject([{ rows: 1, skipped: 1, damaged: 1 }])
})

it.each(['r', 'x'] as const)('imports rows, and returns those that it refuses (namespace %s)', async (namespace) => {
  const cluster = await TestCluster.start()
  const { write, readAll } = await withTable(cluster, { namespace })
  const rows = [
    ['1', 'a'],
    ['one', 'b'],
    ['1', 'c'],
  ] as const
  const refused = { line: 3, error: { code: 'INVALID_ARGUMENT', details: { name: 'id' } } }
  expect(await write(rows)).toMatchObject([refused, { line: 4, error: { code: 'CLIENT_KEY_EXISTS' } }])
  expect((await readAll())[0]?.text).toBe('id,note\r\n1,a\r\n')
  expect(await write(rows, true)).toMatchObject([refused])
  expect((await readAll())[0]?.text).toBe('id,note\r\n1,c\r\n')
})

it.each(['r', 'x'] as const)(
  'refuses a row that is too long, and writes the others (namespace %s)',
  async (namespace) => {
    const cluster = await TestCluster.start()
    const keyed = [{ name: 'id', sqlType: 'VARCHAR' }, columns[1] as (typeof columns)[number]]
    const { write, readAll } = await withTable(cluster, { namespace, columns: keyed })
    const refused = await write([
      ['a', '1'],
      ['x'.repeat(70_000), '2'],
      ['b', '3'],
    ])
    expect(refused).toMatchObject([{ line: 3, error: { details: { name: 'EKEY_INVALID' } } }])
    expect((await readAll())[0]?.text).toBe('id,note\r\na,1\r\nb,3\r\n')
  },
)

it.each([1, 2])('refuses a DECIMAL key with more digits than its column has (codec %i)', async (codecVersion) => {
  const cluster = await TestCluster.start()
  const priced = [{ name: 'price', sqlType: 'DECIMAL(5,2)' }, columns[1] as (typeof columns)[number]]
  const { tableId } = await cluster.run(cluster.client.tables.create({ name: 'prices', columns: priced }))
  const catalogue = await cluster.run(
    new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock).catalogue(),
  )
  const created = catalogue.table(tableId) as CatalogueTable
  const table = { ...created, definition: { ...created.definition, codecVersion } }
  const rows = ['1.25', '1.255', '1000'].map((price, index) => ({ line: index + 1, cells: [price, 'a'] }))
  const refused = await cluster.run(importRows(cluster.client, table, rows, { replaces: false, isDry: false }))
  expect(refused).toMatchObject([2, 3].map((line) => ({ line, error: { details: { name: 'price' } } })))
})
