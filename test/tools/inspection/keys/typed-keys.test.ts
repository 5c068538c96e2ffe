import { describe, expect, it } from 'vitest'
import { RegionChanges } from '#app/session/region-changes'
import { bytesToHex } from '#base/bytes/hex'
import { describedRowFormat, partitionBoundary } from '#database/model/rows/table-rows'
import { FakeCluster } from '#test/database/client/support/fake-cluster'
import { keyspaceCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readKeyLocation } from '#tools/inspection/engines/engine'
import { formatUserKey } from '#tools/inspection/keys/row-names'

function setUp() {
  const cluster = new FakeCluster()
  const client = cluster.client()
  return {
    client,
    keyspace: keyspaceCalls(new ClusterReader({ kind: 'local', client }, cluster.network.clock)),
  }
}

async function tableWithRow(types: readonly string[], values: readonly string[]) {
  const { client, keyspace } = setUp()
  const columns = types.map((sqlType, at) => ({ name: `c${at}`, sqlType }))
  const description = { name: 't', columns, keyColumns: columns.map(({ name }) => name) }
  const { tableId } = await client.tables.create(description)
  const { key, value } = await keyspace.encodeRow(tableId, values)
  await keyspace.put({ kind: 'raw', hex: bytesToHex(key.bytes) }, value, undefined)
  return { keyspace, description, tableId, key }
}

describe('a typed key', () => {
  it.each([
    [['BIGINT'], ['-7']],
    [['VARCHAR'], ['三体']],
    [['VARCHAR'], ['King, "Ada"']],
    [['DECIMAL(10,2)'], ['12.5']],
    [['DATE'], ['2024-01-31']],
    [
      ['INTEGER', 'INTEGER'],
      ['1', '2'],
    ],
    [
      ['VARCHAR', 'INTEGER', 'DATE'],
      ['Washington, "DC"', '7', '2024-01-31'],
    ],
    [
      ['BOOLEAN', 'VARCHAR'],
      ['true', ''],
    ],
  ])('of the columns %j means the row that is shown with this name: %j', async (types, values) => {
    const { keyspace, description, tableId, key } = await tableWithRow(types, values)
    const text = key.text.slice('t/'.length)
    expect(await keyspace.resolve({ kind: 'table', tableId, text })).toEqual(key)
    expect(await keyspace.find([tableId], text)).toEqual([key])
    expect(formatUserKey(partitionBoundary(description, text), describedRowFormat(description))).toBe(text)
  })

  it('needs no quotes around a text without a comma', async () => {
    const { keyspace, tableId, key } = await tableWithRow(['VARCHAR', 'INTEGER'], ['berlin', '7'])
    expect(await keyspace.resolve({ kind: 'table', tableId, text: 'berlin,7' })).toEqual(key)
    expect(await keyspace.find([tableId], 'berlin, 7')).toEqual([key])
    expect(await keyspace.find([tableId], 'berlin, 8')).toEqual([])
  })

  it('finds a text that contains a comma by its beginning', async () => {
    const { keyspace, tableId, key } = await tableWithRow(['VARCHAR', 'VARCHAR'], ['King, Ada', 'London'])
    expect(await keyspace.find([tableId], 'King, A')).toEqual([key])
  })

  it.each(['00ff07', '610a62', '5c6e'])('finds the bytes %s by the escapes with which they are shown', async (hex) => {
    const { client, keyspace } = setUp()
    const { tableId } = await client.tables.create({ name: 't' })
    const input = { kind: 'table', tableId, text: { hex } } as const
    await keyspace.put(input, Uint8Array.of(1), undefined)
    const key = await keyspace.resolve(input)
    expect(await keyspace.find([tableId], key.text.slice('t/'.length))).toEqual([key])
  })
})

describe('a key that is typed for a running cluster', () => {
  async function openCluster(namespace: 'r' | 'x' = 'r') {
    const cluster = await TestCluster.start()
    const reader = new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock)
    const keyspace = keyspaceCalls(reader)
    const columns = [
      { name: 'city', sqlType: 'VARCHAR' },
      { name: 'id', sqlType: 'INTEGER' },
    ]
    const { tableId } = await cluster.run(
      cluster.client.tables.create({ name: 't', namespace, columns, keyColumns: ['city', 'id'] }),
    )
    const { key, value } = await cluster.run(keyspace.encodeRow(tableId, ['berlin', 7]))
    await cluster.run(keyspace.put({ kind: 'raw', hex: bytesToHex(key.bytes) }, value, undefined))
    await cluster.run(cluster.env.clock.sleep(1_000))
    return { cluster, reader, keyspace, tableId, value }
  }

  it("finds its row in a store's files, or says what it lacks", async () => {
    const { cluster, reader, tableId, value } = await openCluster()
    const locate = (text: string) => cluster.run(readKeyLocation(reader, 20_001, { kind: 'table', tableId, text }))
    expect((await locate('"berlin", 7')).places).toMatchObject([{ valueBytes: value.length }])
    expect((await locate('berlin, 8')).key.text).toBe('t/"berlin", 8')
    await expect(locate('berlin')).rejects.toThrow('The key of DINGO.t is city, id.')
  })

  it("finds the row of a transaction in a store's files", async () => {
    const { cluster, reader, tableId } = await openCluster('x')
    const { places } = await cluster.run(readKeyLocation(reader, 20_001, { kind: 'table', tableId, text: 'berlin, 7' }))
    expect(places.filter(({ value }) => value !== undefined)).toMatchObject([{ columnFamily: 'write' }])
  })

  it.each(['Rio de Janeiro', '"berlin", 7'])('splits a region at %s, which is then shown as typed', async (typed) => {
    const { cluster, reader, keyspace } = await openCluster()
    const segments = async () => (await cluster.run(keyspace.line())).segments
    await cluster.run(
      new RegionChanges(reader).start({
        kind: 'split',
        regionId: (await segments())[0]?.regionId ?? 0,
        key: typed,
      }),
    )
    await cluster.run(cluster.env.clock.sleep(5_000))
    expect((await segments())[1]?.startKey.text).toBe(`t/${typed}`)
  })
})
