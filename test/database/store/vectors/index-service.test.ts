import { create, type MessageInitShape } from '@bufbuild/protobuf'
import { beforeAll, describe, expect, it } from 'vitest'
import { encodeVector } from '#database/store/vectors/stored-vector'
import { createVectorConverter } from '#database/store/vectors/vector-responses'
import {
  MetricType,
  ScalarFieldType,
  ValueType,
  VectorFilter,
  VectorWithIdSchema,
  type ScalarField,
} from '#proto/dingodb/common_pb'
import { AlgorithmType, IndexService } from '#proto/dingodb/index_pb'
import { EntityType, MetaService } from '#proto/dingodb/meta_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { UtilService } from '#proto/dingodb/util_pb'
import { callStore } from '#test/support/call-store'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { keyOfId, pointAt, VectorPartition } from './support/vector-region'

// test/vector-replay compares the answers with those of DingoDB. These tests are about what it does not record.

const { vectorAdd, vectorBatchQuery, vectorCount, vectorDelete, vectorScanQuery, vectorSearch } = IndexService.method
const refusal = (name: string) => ({ details: { name } })
const scalar = (fieldType: ScalarFieldType, data: ScalarField['data']) => ({ fieldType, fields: [{ data }] })
const tag = scalar(ScalarFieldType.STRING, { case: 'stringData', value: 'a' })
const ofJava = {
  tag,
  small: scalar(ScalarFieldType.INT16, { case: 'intData', value: -3 }),
  float: scalar(ScalarFieldType.FLOAT32, { case: 'floatData', value: 0.5 }),
  day: scalar(ScalarFieldType.DATETIME, { case: 'datetimeData', value: '2026-12-26' }),
  bytes: scalar(ScalarFieldType.BYTES, { case: 'bytesData', value: Uint8Array.of(1) }),
  none: { fieldType: ScalarFieldType.NONE, fields: [] },
}
const fromJava = { ...pointAt(300, 7_000), scalarData: { scalarData: ofJava } }

function storedVector(fields: MessageInitShape<typeof VectorWithIdSchema>) {
  const message = create(VectorWithIdSchema, fields)
  return { id: message.id, value: encodeVector(message.vector!, message, undefined) }
}

let cluster: TestCluster
let vectors: VectorPartition
beforeAll(async () => {
  cluster = await TestCluster.start()
  vectors = await VectorPartition.create(cluster)
  await vectors.add(pointAt(1), pointAt(2), pointAt(3))
})

describe('IndexService', () => {
  it('returns and finds the vectors that were added', async () => {
    const answer = await vectors.call(vectorBatchQuery, { vectorIds: [2n, 7n] })
    expect(answer.vectors).toMatchObject([pointAt(2), { id: 0n }])
    expect(await vectors.nearest(2.9)).toEqual([3, 2, 1])
  })

  it.each([
    ['NaN', 'EVECTOR_INVALID', pointAt(9, NaN)],
    ['infinity', 'EVECTOR_INVALID', pointAt(9, -Infinity)],
    ['a wrong dimension field', 'EVECTOR_INVALID', { ...pointAt(9), vector: { dimension: 3, floatValues: [1, 2] } }],
    ['a repeated id', 'EVECTOR_ID_DUPLICATED', pointAt(8)],
  ])('writes nothing of a batch with %s', async (_, name, wrong) => {
    await expect(vectors.call(vectorAdd, { vectors: [pointAt(8), wrong] })).rejects.toMatchObject(refusal(name))
    expect(await vectors.call(vectorCount, { vectorIdStart: 8n, vectorIdEnd: 10n })).toMatchObject({ count: 0n })
  })

  it('refuses a query with NaN', async () => {
    await expect(vectors.nearest(NaN)).rejects.toMatchObject(refusal('EVECTOR_INVALID'))
  })

  it.each([
    { vectorIdStart: -3n, maxScanCount: 3n },
    { vectorIdStart: 1n, maxScanCount: -1n },
  ])('refuses a scan with a negative start or count', async (request) => {
    await expect(vectors.call(vectorScanQuery, request)).rejects.toMatchObject(refusal('EILLEGAL_PARAMTETERS'))
  })

  it.each([false, true])('scans the versions of a timestamp (reverse: %s)', async (isReverseScan) => {
    const ts = await vectors.add(pointAt(101, 1_000), pointAt(102, 2_000))
    await vectors.add(pointAt(101, 3_000, 'b'), pointAt(103, 4_000))
    await vectors.call(vectorDelete, { ids: [102n] })
    const [vectorIdStart, vectorIdEnd] = isReverseScan ? [2n ** 63n - 1n, 100n] : [100n, 2n ** 63n - 1n]
    const scan = async (at: bigint) => {
      const request = { vectorIdStart, vectorIdEnd, isReverseScan, maxScanCount: 9n, ts: at }
      const found = (await vectors.call(vectorScanQuery, request)).vectors
      return isReverseScan ? found.reverse() : found
    }
    expect(await scan(ts)).toMatchObject([pointAt(101, 1_000), pointAt(102, 2_000)])
    expect(await scan(0n)).toMatchObject([pointAt(101, 3_000, 'b'), pointAt(103, 4_000)])
    await vectors.call(vectorDelete, { ids: [101n, 103n] })
  })

  it('returns all vectors within the radius of a range search', async () => {
    await vectors.add(...Array.from({ length: 1_030 }, (_, position) => pointAt(1_000 + position, -500)))
    const count = async (useBruteForce: boolean) => {
      const without = { withoutVectorData: true, withoutScalarData: true, withoutTableData: true }
      const parameter = { topN: 1, enableRangeSearch: true, radius: 1, useBruteForce, ...without }
      const answer = await vectors.call(vectorSearch, {
        parameter,
        vectorWithIds: [{ vector: pointAt(1, -500).vector }],
      })
      return answer.batchResults[0]?.vectorWithDistances.length
    }
    expect([await count(true), await count(false)]).toEqual([1_030, 1_030])
  })

  it('refuses to read the missing data of a vector with a time to live, which ends a node of DingoDB', async () => {
    const { id, vector, scalarData } = pointAt(200, 9_000)
    const partition = await VectorPartition.create(await TestCluster.start(), { scalarSchema: [] })
    await partition.call(vectorAdd, { vectors: [{ id, vector }], ttl: 60_000n })
    const query = (parts: object) => partition.call(vectorBatchQuery, { vectorIds: [id], ...parts })
    const scan = (parts: object) => partition.call(vectorScanQuery, { vectorIdStart: 1n, maxScanCount: 9n, ...parts })
    const search = (parts: object, more = {}) =>
      partition.call(vectorSearch, { parameter: { topN: 1, ...parts }, vectorWithIds: [{ vector, ...more }] })
    const neither = { withoutScalarData: true, withoutTableData: true }
    for (const read of [query, scan, search]) {
      await expect(read({ withoutTableData: true })).rejects.toThrow(/scalar_data.*crash/)
      await expect(read({ withoutScalarData: true })).rejects.toThrow(/table_data.*crash/)
      await read(neither)
      await read({ sandbox: true })
    }
    await expect(scan({ ...neither, useScalarFilter: true, scalarForFilter: scalarData })).rejects.toThrow('crash')
    await expect(search({ ...neither, vectorFilter: VectorFilter.SCALAR_FILTER }, { scalarData })).rejects.toThrow(
      'crash',
    )
    const answer = await query({ sandbox: true })
    expect(answer.vectors).toMatchObject([{ id, vector, scalarData: { scalarData: {} }, tableData: {} }])
  })

  it('compares binary vectors, but not by brute force, which ends a node of DingoDB', async () => {
    const index = { type: 'binary-flat', metric: 'hamming', dimension: 8, scalarSchema: [] } as const
    const partition = await VectorPartition.create(await TestCluster.start(), index)
    const bits = (byte: number) => ({ dimension: 8, valueType: ValueType.UINT8, binaryValues: [Uint8Array.of(byte)] })
    await partition.call(vectorAdd, { vectors: [0b111, 0b1].map((byte) => ({ id: BigInt(byte), vector: bits(byte) })) })
    const request = { parameter: { topN: 2, useBruteForce: true }, vectorWithIds: [{ vector: bits(0) }] }
    await expect(partition.call(vectorSearch, request)).rejects.toThrow('would crash a DingoDB index node')
    const { batchResults } = await partition.call(vectorSearch, { ...request, parameter: { topN: 2 } })
    expect(batchResults[0]?.vectorWithDistances).toMatchObject([{ distance: 1 }, { distance: 3 }])
  })

  it('keeps raw pairs and vectors apart', async () => {
    const put = vectors.call(StoreService.method.kvPut, { kv: { key: keyOfId(5), value: Uint8Array.of(1) } })
    await expect(put).rejects.toThrow('Write with VectorAdd')
    await cluster.createRegion()
    const count = callStore(cluster, vectorCount, keyOf('a'), {})
    await expect(count).rejects.toMatchObject(refusal('EVECTOR_INDEX_NOT_FOUND'))
  })

  it('counts the regions of its store in Hello', async () => {
    const { regionCount } = await vectors.call(IndexService.method.hello, {})
    expect(regionCount).toBeGreaterThan(0n)
  })

  it('keeps scalar values of all types, as Java writes them', async () => {
    await vectors.call(vectorAdd, { vectors: [fromJava] })
    expect((await vectors.call(vectorBatchQuery, { vectorIds: [300n] })).vectors).toMatchObject([fromJava])
  })

  it('gives the C++ and Python SDKs no answer that would end them', () => {
    const all = { withoutVectorData: false, withoutScalarData: false, withoutTableData: false, selectedKeys: [] }
    const answerOf = createVectorConverter({ type: 'flat', dimension: 2 }, all, { isCppSdk: true })
    const stored = storedVector(fromJava)
    const scalarData = {
      tag,
      small: scalar(ScalarFieldType.INT64, { case: 'longData', value: -3n }),
      float: scalar(ScalarFieldType.DOUBLE, { case: 'doubleData', value: 0.5 }),
      day: scalar(ScalarFieldType.STRING, { case: 'stringData', value: '2026-12-26' }),
    }
    expect(create(VectorWithIdSchema, answerOf(stored))).toEqual(
      create(VectorWithIdSchema, { ...fromJava, scalarData: { scalarData } }),
    )
  })

  it('refuses to repeat a large vector until the memory is full', async () => {
    const large = {
      ...pointAt(400, 8_000),
      tableData: { tableKey: Uint8Array.of(1), tableValue: new Uint8Array(100_000) },
    }
    await vectors.add(large)
    const tooLarge = refusal('EVECTOR_EXCEED_MAX_REQUEST_SIZE')
    const vectorIds = Array.from({ length: 700 }, () => large.id)
    await expect(vectors.call(vectorBatchQuery, { vectorIds })).rejects.toMatchObject(tooLarge)
    const vectorWithIds = vectorIds.map(() => ({ vector: large.vector }))
    await expect(vectors.call(vectorSearch, { parameter: { topN: 1 }, vectorWithIds })).rejects.toMatchObject(tooLarge)
    const { vectors: found } = await vectors.call(vectorBatchQuery, { vectorIds, withoutTableData: true })
    expect(found.map(({ id }) => id)).toEqual(vectorIds)
  })

  it('refuses to repeat a vector whose many scalar fields have few bytes', async () => {
    const fields = Array.from({ length: 7_500 }, () => ({}))
    const wide = pointAt(401, 9_000)
    Object.assign(wide.scalarData.scalarData.tag, { fields })
    await vectors.add(wide)
    const tooLarge = refusal('EVECTOR_EXCEED_MAX_REQUEST_SIZE')
    const vectorIds = Array.from({ length: 300 }, () => wide.id)
    await expect(vectors.call(vectorBatchQuery, { vectorIds })).rejects.toMatchObject(tooLarge)
    const vectorWithIds = vectorIds.map(() => ({ vector: wide.vector }))
    await expect(vectors.call(vectorSearch, { parameter: { topN: 1 }, vectorWithIds })).rejects.toMatchObject(tooLarge)
    const { vectors: found } = await vectors.call(vectorBatchQuery, { vectorIds: [wide.id] })
    expect(found[0]?.scalarData?.scalarData['tag']?.fields).toHaveLength(fields.length)
  })

  it('refuses to repeat a binary vector, each of whose bytes is an object', () => {
    const binaryValues = Array.from({ length: 4_096 }, () => Uint8Array.of(1))
    const vector = { dimension: 32_768, valueType: ValueType.UINT8, binaryValues }
    const stored = storedVector({ id: 1n, vector })
    const wanted = { withoutVectorData: false, withoutScalarData: true, withoutTableData: true, selectedKeys: [] }
    const answerOf = createVectorConverter({ type: 'binary-flat', dimension: 32_768 }, wanted, {})
    expect(() => Array.from({ length: 500 }, () => answerOf(stored))).toThrow('Ask for fewer vectors')
  })

  it('counts the vectors of all regions for the metrics of a table', async () => {
    const { vectors: client } = cluster.client
    const table = await cluster.run(client.create({ name: 'points', dimension: 1, boundaries: [3n] }))
    await cluster.run(
      client.put(
        table,
        [1n, 2n, 3n, 4n, 5n].map((id) => ({ id, values: Float32Array.of(1) })),
      ),
    )
    await cluster.run(client.delete(table, [4n]))
    await cluster.run(cluster.env.clock.sleep(11_000))
    const coordinator = cluster.simulated.createChannels().to(cluster.host.addresses().coordinators[0] ?? '')
    const request = { indexId: { entityType: EntityType.INDEX, parentEntityId: 2n, entityId: BigInt(table.indexId) } }
    const { indexMetrics } = await cluster.run(coordinator.unary(MetaService.method.getIndexMetrics, request))
    expect(indexMetrics?.indexMetrics).toMatchObject({ currentCount: 4n, minId: 1n, maxId: 5n, memoryBytes: 0n })
  })

  it.each([IndexService.method.txnPrewrite, IndexService.method.txnScan])(
    'refuses $name with a reason',
    async (method) => {
      await expect(vectors.call(method as typeof IndexService.method.txnScan, {})).rejects.toThrow(
        'no vectors in transactions',
      )
    },
  )
})

describe('UtilService', () => {
  it('refuses vectors of different lengths', async () => {
    const request = {
      algorithmType: AlgorithmType.ALGORITHM_FAISS,
      metricType: MetricType.L2,
      opLeftVectors: [{ floatValues: [1, 2] }],
      opRightVectors: [{ floatValues: [1] }],
    }
    const distances = vectors.call(UtilService.method.vectorCalcDistance, request)
    await expect(distances).rejects.toMatchObject(refusal('EILLEGAL_PARAMTETERS'))
  })
})
