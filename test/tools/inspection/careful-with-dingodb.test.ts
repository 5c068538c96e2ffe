import { create } from '@bufbuild/protobuf'
import { expect, it, onTestFinished } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { simulatedEnv } from '#base/env/simulated'
import { encodeRow } from '#database/model/rows/encode-row'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { methodName } from '#database/rpc/errors/call-errors'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { TableDefinitionSchema } from '#proto/dingodb/meta_pb'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { putCommitted } from '#test/support/fake-dingodb/recorded-data'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyspaceCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readKeyVersions } from '#tools/inspection/keys/key-versions'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'
import { readTableRegions } from '#tools/inspection/tables/tables'

async function setUp() {
  const { clock } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ clock })
  onTestFinished(() => cluster.close())
  const calls: string[] = []
  const channels = wrapChannels(cluster.channels(), (channel) => (method, request, options) => {
    calls.push(methodName(method))
    return channel.unary(method, request, options)
  })
  const client = cluster.client({ channels })
  const reader = new ClusterReader({ kind: 'remote', client }, clock)
  const run = <Result>(work: Promise<Result>): Promise<Result> => clock.finish(work)
  return { cluster, calls, client, reader, run, keyspace: keyspaceCalls(reader) }
}

it('shows accounts of the SQL layer without their password hashes', async () => {
  const { cluster, client, reader, run, keyspace } = await setUp()
  const { tables } = await run(reader.catalogue())
  const accounts = tables.find(({ schema, name }) => schema === 'MYSQL' && name === 'USER')
  if (accounts?.rows === undefined) throw new Error('The recorded catalogue has this table.')
  const hash = '*6BB4837EB74329105EE4568DDA7DC67ED2CA2AD9'
  const { columns } = accounts.rows
  const cells = columns.map(({ name }) => (name === 'USER' ? 'root' : name === 'AUTHENTICATION_STRING' ? hash : null))
  const texts = cells.map((cell, index) => cell ?? (columns[index]?.nullable === true ? null : '0'))
  const { key, value } = encodeRow(accounts.rows, texts, { codecVersion: 1, schemaVersion: 1 })
  const storeKey = client.tables.keys(accounts).encode(key)
  const batch = new RawWriteBatch()
  putCommitted(batch, storeKey, value, 57_649_294_154_661_888n)
  await cluster.data.write(batch)

  const [rangeStart = storeKey] = client.tables.keys(accounts).encodePrefix(new Uint8Array(0))
  const page = await run(
    keyspace.page({ from: storeKey, rangeStart, rangeEnd: Uint8Array.of(...storeKey, 0), limit: 9 }),
  )
  const whole = await run(keyspace.value({ kind: 'raw', hex: bytesToHex(storeKey) }))
  for (const { row, value: shown } of [...page.pairs, whole]) {
    expect(row?.cells).toContain('root')
    expect(row?.cells).toContain('*'.repeat(hash.length))
    expect(new TextDecoder().decode(shown)).not.toContain('6BB4837EB7')
  }
  expect(page.pairs).toHaveLength(1)
})

it.each([
  `{"query":"CREATE USER ada\\nIDENTIFIED BY 's3cret`,
  `{"queries":["CREATE USER ada IDENTIFIED BY 's3cret'"]}`,
  `{"user":"ada","password":"s3cret"}`,
  `{"rawArgs":"${Buffer.from('[{"password":"s3cret"}]').toString('base64')}`,
  `SET PASSWORD FOR ada = 's3cret'`,
])('hides the whole of a DDL job with a password that has an unexpected form: %s', async (job) => {
  const { cluster, run, keyspace } = await setUp()
  const hex = '7400000000000000036d'
  const batch = new RawWriteBatch()
  putCommitted(batch, Buffer.from(hex, 'hex'), Buffer.from(job), 57_649_294_154_661_888n)
  await cluster.data.write(batch)
  const { value = [] } = await run(keyspace.value({ kind: 'raw', hex }))
  expect(Buffer.from(value).toString()).toBe('*'.repeat(job.length))
})

it('hides statements with passwords in DDL jobs, and shows the others', async () => {
  const { cluster, run, keyspace, reader, client } = await setUp()
  const job = (query: string, args: string) =>
    new TextEncoder().encode(JSON.stringify({ id: 1, query, rawArgs: Buffer.from(args).toString('base64') }))
  const create = job("CREATE USER 'ada' IDENTIFIED\n BY 's3cret'", '[{"user":"ada","password":"s3cret"}]')
  const alter = job('ALTER TABLE shop ADD COLUMN password VARCHAR(9)', '[{"name":"PASSWORD","type":"VARCHAR"}]')
  const inHistory = (id: string) =>
    `7400000000000000036d74656e616e743a30ff3a44444c4a6f6248ff6973746f72790000fd0000000000000068${id}ff0000000000000000f7`
  const { tables } = await run(reader.catalogue())
  const running = tables.find(({ schema, name }) => schema === 'MYSQL' && name === 'DINGO_DDL_JOB')
  if (running?.rows === undefined) throw new Error('The recorded catalogue has this table.')
  const cells = running.rows.columns.map(({ name, nullable }) =>
    name === 'JOB_META' ? `0x${bytesToHex(create)}` : nullable ? null : '7',
  )
  const row = encodeRow(running.rows, cells, { codecVersion: 1, schemaVersion: 1 })
  const rowKey = client.tables.keys(running).encode(row.key)
  const batch = new RawWriteBatch()
  putCommitted(batch, Buffer.from(inHistory('0000000000009001'), 'hex'), create, 57_649_294_154_661_888n)
  putCommitted(batch, Buffer.from(inHistory('0000000000009002'), 'hex'), alter, 57_649_294_154_661_888n)
  putCommitted(batch, rowKey, row.value, 57_649_294_154_661_888n)
  await cluster.data.write(batch)

  const value = async (hex: string) => (await run(keyspace.value({ kind: 'raw', hex }))).value ?? new Uint8Array()
  const hidden = JSON.parse(new TextDecoder().decode(await value(inHistory('0000000000009001')))) as object
  expect(hidden).toMatchObject({ id: 1, query: /^\*+$/, rawArgs: /^\*+$/ })
  expect(await value(inHistory('0000000000009002'))).toEqual(alter)
  const shownRow = await value(bytesToHex(rowKey))
  expect(shownRow).toHaveLength(row.value.length)
  expect(new TextDecoder().decode(shownRow)).not.toContain('s3cret')
  const versions = readKeyVersions(reader, { kind: 'raw', hex: inHistory('0000000000009001') })
  await expect(run(versions)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

it('never changes rows of the SQL layer past it, even if the user allows writing', async () => {
  const { cluster, run, keyspace } = await setUp()
  const value = new Uint8Array([1])
  const catalogueKey = { kind: 'raw', hex: '7400000000000000006d00' } as const
  for (const key of [{ kind: 'row', tableId: 1109, values: [3] } as const, catalogueKey]) {
    for (const change of [
      () => keyspace.put(key, value, undefined),
      () => keyspace.delete(key),
      () => keyspace.restore(key, 5n),
      () => keyspace.compareAndSet(key, undefined, value),
    ]) {
      await expect(run<unknown>(change())).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    }
  }
  expect(cluster.stores.flatMap(({ calls }) => calls).filter((call) => /Kv(?!Get)/.test(call))).toEqual([])
})

it('shows the Raft group of the coordinators of DingoDB', async () => {
  const { cluster, reader, run } = await setUp()
  const { coordinators } = await run(new QuickOverviews(reader).read())
  expect(coordinators).toMatchObject(
    cluster.coordinators.map(({ id }, index) => ({ nodeId: id, answers: true, isLeader: index === 1, term: 3 })),
  )
})

it('asks each node of DingoDB only once for what only nodes of this program know', async () => {
  const { calls, reader, run } = await setUp()
  await run(reader.maps())
  calls.length = 0
  for (let looks = 0; looks < 3; looks += 1)
    expect((await run(readRegionDetail(reader, 1071))).replicas).toHaveLength(3)
  expect(calls.filter((call) => call.endsWith('InspectionService/GetRaftState'))).toHaveLength(3)
  expect(calls.filter((call) => call.endsWith('NodeService/GetRaftStatus'))).toHaveLength(9)
})

it('looks for the regions of many partitions a few at a time', async () => {
  const { cluster, client, reader, run } = await setUp()
  const { tables } = await run(reader.catalogue())
  const orders = tables.find(({ tableId }) => tableId === 1105)
  const [partition] = orders?.definition.tablePartition?.partitions ?? []
  if (orders === undefined || partition === undefined) throw new Error('SHOP.ORDERS has three partitions.')
  const tablePartition = { partitions: Array.from({ length: 100 }, () => partition) }
  const definition = create(TableDefinitionSchema, { tablePartition })
  for (const coordinator of cluster.coordinators) coordinator.delayMs = 10
  expect(await run(readTableRegions(client, { ...orders, definition }))).toHaveLength(1)
  expect(Math.max(...cluster.coordinators.map(({ mostCallsInFlight }) => mostCallsInFlight))).toBeLessThanOrEqual(8)
})
