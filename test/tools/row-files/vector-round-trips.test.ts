import { create } from '@bufbuild/protobuf'
import { beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { VectorTables } from '#app/session/vector-tables'
import { ClusterClient, type VectorTable } from '#database/client/cluster-client'
import type { VectorRow } from '#database/model/vector-row'
import { ScalarFieldType, VectorWithIdSchema, type ScalarField } from '#proto/dingodb/common_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { CommandLine } from '#test/app/cli/support'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { parseScalarCells, scalarCellsJson } from '#tools/row-files/common/vector-json'

const TTL_MS = 600_000

const typed = (type: keyof typeof ScalarFieldType, ...items: Array<ScalarField['data']>) => ({
  fieldType: ScalarFieldType[type],
  fields: items.map((data) => ({ data })),
})

/** As another client writes it, with all that a row can have. */
const written = create(VectorWithIdSchema, {
  id: 1n,
  vector: { dimension: 2, floatValues: [1, 2] },
  tableData: { tableKey: Uint8Array.of(1), tableValue: Uint8Array.of(2) },
  scalarData: {
    scalarData: {
      tiny: typed('INT8', { case: 'intData', value: -8 }),
      year: typed('INT32', { case: 'intData', value: 1843 }),
      weight: typed('FLOAT32', { case: 'floatData', value: Math.fround(0.1) }),
      born: typed('DATETIME', { case: 'datetimeData', value: '1815-12-10T00:00:00Z' }),
      price: typed('DECIMAL', { case: 'stringData', value: '1.50' }),
      none: typed('INT64'),
      gaps: typed('DOUBLE', { case: 'doubleData', value: NaN }, { case: 'doubleData', value: -Infinity }),
      valueOf: typed('STRING', { case: 'stringData', value: 'a name of Object' }),
    },
  },
})

const line = new CommandLine()
let cluster: TestCluster
let table: VectorTable
let vectors: VectorTables
let before: Awaited<ReturnType<typeof stored>>

const run = (...words: string[]) => cluster.run(line.run(...words))
const pass = (ms: number) => cluster.run(cluster.env.clock.sleep(ms))

async function leader() {
  const key = cluster.client.vectors.key(table, 1n)
  const [route] = await cluster.run(cluster.client.regions.scan({ start: key, end: Uint8Array.of(...key, 0) }))
  const context = { regionId: BigInt(route?.id ?? 0), regionEpoch: { confVersion: 1n, version: 1n } }
  return { context, channel: cluster.simulated.createChannels().to(route?.leader ?? '') }
}

async function stored() {
  const { channel, context } = await leader()
  const request = { context, vectorIds: [1n] }
  return (await cluster.run(channel.unary(IndexService.method.vectorBatchQuery, request))).vectors[0]
}

/** As the page sends it. */
const input = (row: VectorRow | undefined) => ({ id: 1n, ...row, values: [...(row?.values ?? [])] })
const opened = async () => (await cluster.run(vectors.row(table.indexId, 1n))).row

beforeAll(async () => {
  cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  const { coordinators } = cluster.client
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...cluster.env, readOnly, coordinators, channels: cluster.simulated.createChannels() })
  table = await cluster.run(cluster.client.vectors.create({ name: 'points', dimension: 2 }))
  vectors = new VectorTables(new ClusterReader({ kind: 'local', client: cluster.client }, cluster.env.clock))
})

async function write(ttlMs: number): Promise<void> {
  const { channel, context } = await leader()
  await cluster.run(channel.unary(IndexService.method.vectorAdd, { context, vectors: [written], ttl: BigInt(ttlMs) }))
}

describe('a vector keeps its types, table_data and time of expiry', () => {
  beforeEach(async () => {
    await write(TTL_MS)
    before = await stored()
    await pass(100)
  })

  async function expectUnchanged(): Promise<void> {
    expect(await stored()).toEqual(before)
    expect(before).toMatchObject({ ...written, sandbox: expect.toSatisfy((atMs) => atMs > 0n) })
  }

  it('when the form saves it', async () => {
    const scalars = parseScalarCells(scalarCellsJson((await opened())?.scalars))
    await cluster.run(vectors.put(table.indexId, { id: 1n, values: [1, 2], scalars }, true))
    await expectUnchanged()
  })

  it('when its deletion is undone', async () => {
    const { row } = await cluster.run(vectors.delete(table.indexId, 1n))
    await cluster.run(vectors.put(table.indexId, input(row), false))
    await expectUnchanged()
  })

  it('when put gets the output of get', async () => {
    const { stdout } = await run('get', '1', '--table', 'points')
    expect(stdout).toContain('"weight":0.1,')
    expect(await run('put', stdout, '--table', 'points')).toMatchObject({ status: 0 })
    await expectUnchanged()
  })

  it.each(['table export points', 'scan --table points --json'])(
    'when the output of "%s" is imported',
    async (words) => {
      const { stdout, stderr } = await run(...words.split(' '))
      expect(stderr).toBe('')
      line.files.set('rows.jsonl', Buffer.from(stdout))
      await run('delete', '1', '--table', 'points')
      expect(await run('table', 'import', 'points', 'rows.jsonl')).toMatchObject({ status: 0 })
      await expectUnchanged()
    },
  )

  it.each([
    ['year', 2n ** 31n, 'INT32'],
    ['weight', 1e300, 'FLOAT32'],
  ])('and refuses a value for %s that its type cannot hold', async (key, value, type) => {
    const put = vectors.put(table.indexId, { id: 1n, values: [1, 2], scalars: { [key]: value } }, true)
    await expect(cluster.run(put)).rejects.toThrow(`${key} must have the type ${type}`)
  })
})

it('does not bring back a vector that has expired since it was read', async () => {
  await write(500)
  const row = await opened()
  line.files.set('rows.jsonl', Buffer.from((await run('table', 'export', 'points')).stdout))
  await pass(500)
  await expect(cluster.run(vectors.put(table.indexId, input(row), true))).rejects.toThrow('has expired')
  expect((await run('table', 'import', 'points', 'rows.jsonl')).stderr).toMatch(/Line 1: .*has expired/)
  expect(await opened()).toBeUndefined()
})

it('gives each vector of an import its own time of expiry', async () => {
  const atMs = Math.round(cluster.env.clock.wallTimeMs()) + TTL_MS
  const times = [atMs, undefined, atMs + 1, atMs]
  const rows = times.map((expiresAtMs) => JSON.stringify({ vector: [1, 2], scalars: {}, expiresAtMs }))
  line.files.set('rows.jsonl', Buffer.from(rows.join('\n')))
  await run('table', 'import', 'points', 'rows.jsonl', '--first-id', '11')
  const found = await cluster.run(cluster.client.vectors.get(table, [11n, 12n, 13n, 14n]))
  expect(found.map((row) => row && [row.expiresAtMs])).toEqual(times.map((each) => [each]))
})
