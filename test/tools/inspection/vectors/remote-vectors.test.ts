import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { create, fromJson, toJson, type DescMethodUnary, type JsonObject } from '@bufbuild/protobuf'
import { beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { VectorTables } from '#app/session/vector-tables'
import { ClusterClient } from '#database/client/cluster-client'
import { vectorKey } from '#database/model/keys/vector-key'
import { wireRangeOf } from '#database/rpc/messages/region'
import { indexParameterMessage } from '#database/rpc/messages/vector-index'
import { wrapChannels, type RpcChannel } from '#database/rpc/rpc-channel'
import { RegionType, type Region } from '#proto/dingodb/common_pb'
import { CoordinatorService, type GetRegionMapResponse } from '#proto/dingodb/coordinator_pb'
import { CommandLine } from '#test/app/cli/support'
import { Report } from '#test/sql-layer/report'
import { tableCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { readSequences, type VectorCall } from '#test/vector-replay/vector-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'

let cluster: TestCluster
let recorded: readonly VectorCall[]
/** The requests to IndexService. */
let sent: Array<{ readonly method: string; readonly request: JsonObject }>
/** In place of those of our nodes, by method. */
let answers: Map<string, JsonObject | undefined>
const line = new CommandLine()

/** Makes the region of the SQL layer one with vectors, which our coordinators refuse to create for transactions. */
function addSqlIndex(region: Region): void {
  if (region.definition?.indexId !== 902n) return
  region.regionType = RegionType.INDEX_REGION
  region.definition.indexParameter = indexParameterMessage({
    type: 'flat',
    metric: 'l2',
    dimension: 2,
    scalarSchema: [],
  })
}

/** Our nodes, which hide their version and may give the answers of DingoDB. */
function connect(readOnly = true): ClusterClient {
  const channels = wrapChannels(cluster.simulated.createChannels(), (channel) => {
    const unary = async (method: DescMethodUnary, request: Record<string, unknown>, options: object) => {
      const json = toJson(method.input, create(method.input, request)) as JsonObject
      if (method.parent.name === 'IndexService') sent.push({ method: method.name, request: json })
      const answer = method.name === 'Hello' ? {} : answers.get(method.name)
      const response = answer ? fromJson(method.output, answer) : await channel.unary(method, request, options)
      if (method.name === 'GetRegionMap') (response as GetRegionMapResponse).regionmap?.regions.forEach(addSqlIndex)
      return response
    }
    return unary as RpcChannel['unary']
  })
  return new ClusterClient({ ...cluster.env, readOnly, channels, coordinators: cluster.host.addresses().coordinators })
}

async function open(name: string) {
  const client = connect()
  const reader = new ClusterReader({ kind: 'remote', client, timeZone: 'UTC' }, cluster.env.clock)
  await cluster.run(reader.maps())
  const listed = (await cluster.run(tableCalls(reader).tree())).flatMap(({ tables }) => tables)
  const table = listed.find((each) => each.name === name)
  return { table, tableId: table?.tableId ?? 0, vectors: new VectorTables(reader) }
}

const call = (name: string) => recorded.find((each) => each.name === name)
const command = (words: string) => cluster.run(line.run(...words.split(' ')))
const readsScalars = () => sent.some(({ request }) => !JSON.stringify(request).includes('"withoutScalarData":true'))

beforeAll(async () => {
  recorded = [...readSequences(join('test', 'vector-replay', 'recorded'), new Report()).values()].flat()
  cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  line.connect = ({ readOnly }) => connect(readOnly)
  const { vectors, regions, coordinators } = cluster.client
  const table = await cluster.run(
    vectors.create({ name: 'points', type: 'hnsw', dimension: 2, namespace: 'w', boundaries: [2n] }),
  )
  const rows = [1, 2, 3].map((id) => ({ id: BigInt(id), values: Float32Array.of(id, 0), scalars: { name: `p${id}` } }))
  await cluster.run(vectors.put(table, rows))
  await cluster.run(vectors.create({ name: 'bits', dimension: 8, metric: 'hamming' }))

  const border = (partition: number) => vectorKey('t'.charCodeAt(0), partition, 0n).slice(0, 9)
  const request = {
    regionName: 'I_77_DOCS.FEATURE_part_903',
    replicaNum: 1n,
    schemaId: 77n,
    tableId: 901n,
    indexId: 902n,
    partId: 903n,
    range: wireRangeOf({ start: border(903), end: border(904) }),
  }
  const coordinator = cluster.simulated.createChannels().to(coordinators[0] ?? '')
  const { regionId } = await cluster.run(coordinator.unary(CoordinatorService.method.createRegion, request))
  await cluster.run(regions.waitUntilReady(Number(regionId)))
})

beforeEach(() => {
  sent = []
  answers = new Map()
})

describe('a vector table of DingoDB', () => {
  it('is searched without efSearch, and without requests that end a node', async () => {
    const { vectors, tableId } = await open('points')
    expect(await cluster.run(vectors.page(tableId, undefined, 9))).toMatchObject({ lacksScalars: true })
    expect(await cluster.run(vectors.search(tableId, { id: 1n }, 5))).toMatchObject({ rows: [{ id: 2n }, { id: 3n }] })
    await expect(cluster.run(vectors.search(tableId, { name: 'p1' }, 5))).rejects.toThrow('can crash a node')
    expect(JSON.stringify(sent)).not.toMatch(/efSearch|useBruteForce|"vectorIdStart":"-/)
    expect(new Set(sent.map(({ method }) => method))).toEqual(new Set(['VectorScanQuery', 'VectorSearch']))
    expect(readsScalars()).toBe(false)
  })

  it('has names once the user allows it, and still cannot be changed', async () => {
    const { vectors, tableId } = await open('points')
    await cluster.run(vectors.allowScalars(tableId))
    const found = await cluster.run(vectors.search(tableId, { name: 'p3' }, 1))
    expect(found).toMatchObject({ lacksScalars: false, rows: [{ scalars: { name: 'p2' } }] })
    await expect(cluster.run(vectors.delete(tableId, 1n))).rejects.toMatchObject({ code: 'CLIENT_READ_ONLY' })
    await cluster.run(vectors.preparePut(tableId, { id: 1n, values: [1, 2] }, true))
    expect(sent.filter(({ request }) => !JSON.stringify(request).includes('"withoutTableData":true'))).toEqual([])
  })

  it('refuses to replace or delete a row whose scalar values are not read', async () => {
    const { vectors, tableId } = await open('points')
    await expect(cluster.run(vectors.preparePut(tableId, { id: 1n, values: [1, 2] }, true))).rejects.toThrow(
      'would lose',
    )
    await expect(cluster.run(vectors.delete(tableId, 1n))).rejects.toThrow('would lose')
  })

  it('says that its rows and exports lack ttl and table_data', async () => {
    const { vectors, tableId } = await open('points')
    expect(await cluster.run(vectors.row(tableId, 1n))).toMatchObject({ isPartial: true })
    expect(await command('table export points --scalars')).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/ttl.*table_data/),
    })
    expect(sent.filter(({ request }) => request['withoutTableData'] !== true)).toEqual([])
  })

  it('gets as many replicas as there are index nodes, if these are fewer than the stores', async () => {
    const stores = ['STORE', 'STORE', 'STORE', 'INDEX'].map((type, at) => ({
      id: at + 1,
      storeType: `NODE_TYPE_${type}`,
      state: 'STORE_NORMAL',
      inState: 'STORE_IN',
    }))
    answers.set('GetStoreMap', { storemap: { stores } })
    expect(await command('table create few --vector 2 --no-wait')).toMatchObject({
      status: 0,
      stderr: expect.stringContaining('The cluster has 1 index node, so each region gets 1 replica'),
    })
  })

  it('refuses a vector with a ttl if reading it would crash a node', async () => {
    const row = '{"id":9,"vector":[1,2],"scalars":{"a":1},"expiresAtMs":9000000000000}'
    expect((await command(`put ${row} --table points`)).stderr).toContain('crash')
    expect(sent).toEqual([])
  })

  it('is searched approximately on the command line, unless all vectors are compared', async () => {
    expect((await command('search points --like 2')).stderr).toContain('The answer is approximate')
    expect(JSON.parse((await command('search points --like 2 --exact --json')).stdout)).toMatchObject({
      approximate: false,
    })
  })

  it('has scalar values on the command line only with --scalars', async () => {
    for (const words of ['search points --like 1', 'get 1 --table points', 'scan --table points']) {
      expect(await command(words)).toMatchObject({ status: 0, stderr: expect.stringContaining('add --scalars') })
    }
    for (const words of ['search points --like 1 --where name=p2', 'table export points']) {
      expect((await command(words)).status).not.toBe(0)
    }
    expect(readsScalars()).toBe(false)
    expect((await command('search points --like 1 --scalars')).stdout).toContain('{"name":"p2"}')
  })
})

describe('the recorded answers of DingoDB', () => {
  it('give the rows and results of an index of the SQL layer, which only its regions name', async () => {
    // DingoDB 4.0.0 gave these answers after a commit.
    const file = new URL('transactional-answers.json', import.meta.url)
    answers = new Map(Object.entries(JSON.parse(readFileSync(file, 'utf8')) as Record<string, JsonObject>))
    const { vectors, tableId } = await open('DOCS.FEATURE')
    const { rows } = await cluster.run(vectors.page(tableId, 2n, 9))
    // The recorded call has asked for table_data.
    const tableData = { tableKey: expect.any(Uint8Array), tableValue: expect.any(Uint8Array) }
    expect(rows).toEqual([{ id: 2n, values: Float32Array.of(2, 0), scalars: { tag: 'a' }, tableData }])
    await expect(cluster.run(vectors.delete(tableId, 2n))).rejects.toThrow('SQL')
    expect((await command('search DOCS.FEATURE --like 1')).stdout).toMatch(/\n +2 +4 /)
    // Transactions write no ttl, so reading table_data is safe.
    expect(await cluster.run(vectors.row(tableId, 2n))).toMatchObject({ isPartial: false })
    expect(sent.at(-1)?.request).not.toHaveProperty('withoutTableData')
  })

  it('give the results of binary vectors', async () => {
    answers.set('VectorSearch', call('binary-flat-search-with-vector')?.answer)
    const { vectors, tableId } = await open('bits')
    const found = await cluster.run(vectors.search(tableId, { values: [0] }, 1))
    expect(found).toMatchObject({ rows: [{ distance: 0, values: Uint8Array.of(0) }] })
  })

  it('give the results of an IVF index', async () => {
    const { partitions } = await cluster.run(cluster.client.vectors.table('bits'))
    const { index_id: indexId, index_definition: definition } = call('create-ivf-flat')?.request ?? {}
    const own = partitions.map(({ partitionId, range }) => ({
      id: { entityId: partitionId },
      range: {
        startKey: Buffer.from(range.start).toString('base64'),
        endKey: Buffer.from(range.end).toString('base64'),
      },
    }))
    const indexDefinition = { ...(definition as JsonObject), index_partition: { partitions: own } }
    answers.set('GetIndexes', { indexDefinitionWithIds: [{ indexId: indexId ?? null, indexDefinition }] })
    answers.set('VectorSearch', call('ivf-flat-search-untrained')?.answer)
    const { vectors, table, tableId } = await open('ivf_flat_b')
    expect(table?.vectorIndex?.type).toBe('ivf-flat')
    const found = await cluster.run(vectors.search(tableId, { values: [0, 0] }, 3))
    expect(found).toMatchObject({ rows: [{ distance: 1 }, { distance: 4 }, { distance: 9 }] })
    expect(sent[0]?.request['parameter']).toEqual({
      topN: 3,
      withoutScalarData: true,
      withoutTableData: true,
      sandbox: true,
    })
  })
})
