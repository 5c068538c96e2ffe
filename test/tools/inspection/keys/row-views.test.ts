import { describe, expect, it } from 'vitest'
import { endOfPrefix } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { RowValue } from '#database/model/rows/cells'
import { FakeCluster } from '#test/database/client/support/fake-cluster'
import { bytesOf, defaultDirectory, readLines } from '#test/sql-layer/recorded-tables'
import { keyspaceCalls, tableCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { recordedCatalogue, sqlCluster } from '../support/sql-cluster'

const NONE = new Uint8Array(0)
const WHOLE = { from: NONE, rangeStart: NONE, rangeEnd: NONE, limit: 100 }

const orders = {
  name: 'orders',
  columns: [
    { name: 'id', sqlType: 'BIGINT' },
    { name: 'item', sqlType: 'VARCHAR(40)' },
    { name: 'price', sqlType: 'DECIMAL(10,2)' },
  ],
}

function setUp(cluster = new FakeCluster()) {
  const client = cluster.client()
  const reader = new ClusterReader({ kind: 'local', client }, cluster.network.clock)
  return { cluster, client, keyspace: keyspaceCalls(reader), tables: tableCalls(reader) }
}

describe('rows of a table with columns', () => {
  it('are written and read by column', async () => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create(orders)
    const { key, value } = await keyspace.encodeRow(tableId, ['7', 'a lamp', '12.50'])
    expect(key.text).toBe('orders/7')
    expect(bytesToHex(key.bytes.subarray(9))).toBe('800000000000000700000001')
    await keyspace.put({ kind: 'raw', hex: bytesToHex(key.bytes) }, value, undefined)
    const { pairs, tables } = await keyspace.page(WHOLE)
    const cells = [7n, 'a lamp', '12.50']
    expect(pairs).toMatchObject([{ key: { text: 'orders/7' }, row: { tableId, cells, codecVersion: 1, unread: [] } }])
    expect(tables).toMatchObject([{ tableId, name: 'orders', timeZone: 'UTC', columns: [{ name: 'id' }, {}, {}] }])
    expect(await keyspace.value({ kind: 'row', tableId, values: [7n] })).toMatchObject({ row: { cells } })
  })

  it('keep the bytes of columns that are not changed', async () => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create(orders)
    const row = await keyspace.encodeRow(tableId, ['7', 'a lamp', '12.50'])
    const replaced = { key: row.key.bytes, value: row.value }
    const changed = await keyspace.encodeRow(tableId, [undefined, 'a chair'], replaced)
    const wanted = await keyspace.encodeRow(tableId, ['7', 'a chair', '12.50'])
    expect(changed).toEqual(wanted)
  })

  it('have long values shortened in a page, but not alone', async () => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create(orders)
    const { key, value } = await keyspace.encodeRow(tableId, [1, 'x'.repeat(10_000), null])
    const input = { kind: 'raw', hex: bytesToHex(key.bytes) } as const
    await keyspace.put(input, value, undefined)
    const [pair] = (await keyspace.page(WHOLE)).pairs
    expect(pair?.row).toMatchObject({ shortened: [1], cells: [1n, 'x'.repeat(1024), null] })
    expect((await keyspace.value(input)).row).toMatchObject({ shortened: [], cells: [1n, 'x'.repeat(10_000), null] })
  })

  it('are found by the value of their first key column, or the beginning of a text', async () => {
    const { client, keyspace } = setUp()
    const find = async (tableId: number, typed: string) => {
      const { prefixes } = await keyspace.prefixes(tableId, typed)
      const found = await Promise.all(
        prefixes.map((prefix) => {
          return keyspace.page({ ...WHOLE, rangeStart: prefix, rangeEnd: endOfPrefix(prefix) ?? NONE })
        }),
      )
      return found.flatMap(({ pairs }) => pairs.map(({ row }) => row?.cells[0]))
    }
    const add = async (tableId: number, cells: readonly RowValue[]) => {
      const { key, value } = await keyspace.encodeRow(tableId, cells)
      await keyspace.put({ kind: 'raw', hex: bytesToHex(key.bytes) }, value, undefined)
    }
    const { tableId } = await client.tables.create(orders)
    for (const id of [7, 70, 700]) await add(tableId, [id, null, null])
    expect(await find(tableId, '70')).toEqual([70n])
    await expect(find(tableId, 'seven')).rejects.toMatchObject({ details: { column: 0 } })
    const cities = await client.tables.create({ name: 'cities', columns: [{ name: 'name', sqlType: 'VARCHAR' }] })
    const names = ['san', 'san jose', 'san jose del cabo', 'santiago']
    for (const name of names) await add(cities.tableId, [name])
    expect(await find(cities.tableId, 'san')).toEqual(names)
    expect(await find(cities.tableId, 'san jose')).toEqual(['san jose', 'san jose del cabo'])
    expect(await find(cities.tableId, 'san jose d')).toEqual(['san jose del cabo'])
  })

  it('are found by a number however it is written', async () => {
    const { cluster, client, keyspace } = setUp()
    const columns = [{ name: 'price', sqlType: 'DECIMAL(10,2)' }]
    const { tableId } = await client.tables.create({ name: 'prices', columns })
    const { key } = await keyspace.encodeRow(tableId, ['9.5'])
    expect(key.text).toBe('prices/9.50')
    await keyspace.put({ kind: 'raw', hex: bytesToHex(key.bytes) }, NONE, undefined)
    expect((await keyspace.encodeRow(tableId, ['09.500'])).key).toEqual(key)
    expect((await keyspace.resolve({ kind: 'row', tableId, values: ['95e-1'] })).text).toBe('prices/9.50')
    expect(await keyspace.find(undefined, '9.5')).toEqual([key])
    // Tables of DingoDB up to 1.0, and of its SQL layer, have the digits that were written.
    for (const { tableDefinition } of cluster.meta.tables) if (tableDefinition) tableDefinition.codecVersion = 1
    const { keyspace: old } = setUp(cluster)
    const short = { kind: 'table', tableId, text: { hex: '372e350000000000fa0900000000000001' } } as const
    await old.put(short, NONE, undefined)
    expect((await old.encodeRow(tableId, ['7.50'])).key.text).toBe('prices/7.5')
    expect(await old.find([tableId], '7.50')).toMatchObject([{ text: 'prices/7.5' }])
  })

  it('names the column of a wrong value', async () => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create(orders)
    await expect(keyspace.encodeRow(tableId, ['7', 'a lamp', 'cheap'])).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      details: { column: 2, name: 'price' },
    })
  })

  it('can stand beside pairs without columns', async () => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create(orders)
    await keyspace.put({ kind: 'table', tableId, text: 'note' }, NONE, undefined)
    expect((await keyspace.page(WHOLE)).pairs).toMatchObject([{ key: { text: 'orders/note' }, row: undefined }])
  })
})

it('keeps tables without columns as keys and values', async () => {
  const { client, keyspace, tables } = setUp()
  const { tableId } = await client.tables.create({ name: 'people' })
  expect(await tables.tree()).toMatchObject([{ tables: [{ rowFormat: 'key-value', source: 'coordinator' }] }])
  await expect(keyspace.encodeRow(tableId, ['a', 'b'])).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

describe('rows of the SQL layer', () => {
  const rows = readLines(defaultDirectory, 'rows.tsv')
  const withRows = () => {
    const { reader } = sqlCluster([
      ...recordedCatalogue,
      ...rows.map(([, key, value]) => ({ key: bytesOf(key), value: bytesOf(value) })),
    ])
    return keyspaceCalls(reader)
  }

  it('are read by column, with those of indexes', async () => {
    const range = { rangeStart: bytesOf('740000000000000452'), rangeEnd: bytesOf('740000000000000453') }
    const { pairs } = await withRows().page({ ...WHOLE, ...range })
    expect(pairs[1]).toMatchObject({
      key: { text: 'ORDERS/"berlin", 1, "2024-01-01"' },
      row: { tableId: 1105, cells: ['first', '2024-01-01', 1n, 'berlin', '10.00'] },
    })
    const index = { rangeStart: bytesOf('74000000000000045c'), rangeEnd: bytesOf('74000000000000045d') }
    expect((await withRows().page({ ...WHOLE, ...index })).pairs[0]).toMatchObject({
      key: { text: 'MEMBERS.BY_MAIL/NULL' },
      row: { tableId: 1115, cells: [null, -11] },
    })
  })

  it('are complete if they contain NaN', async () => {
    const range = { rangeStart: bytesOf('740000000000000448'), rangeEnd: bytesOf('740000000000000449') }
    const cells = (await withRows().page({ ...WHOLE, ...range })).pairs.flatMap(({ row }) => row ?? [])
    expect(cells.some((row) => row.cells.includes(NaN))).toBe(true)
    expect(cells.flatMap(({ shortened }) => shortened)).toEqual([])
  })

  it('have readable boundaries between their partitions', async () => {
    const { text } = await withRows().resolve({ kind: 'raw', hex: '74000000000000046f80000064' })
    expect(text).toBe('ACCOUNTS/100')
  })

  it('cannot be changed beside the SQL layer', async () => {
    await expect(withRows().encodeRow(1105, [])).rejects.toThrow(
      "DingoDB's SQL layer manages the table SHOP.ORDERS. Change it with SQL.",
    )
  })
})
