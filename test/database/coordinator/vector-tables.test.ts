import type { MessageInitShape } from '@bufbuild/protobuf'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { partitionRange } from '#database/client/table-description'
import { vectorKey } from '#database/model/keys/vector-key'
import { regionOf, wireRangeOf } from '#database/rpc/messages/region'
import {
  IndexType,
  MetricType,
  RegionType,
  ScalarFieldType,
  VectorIndexType,
  type VectorIndexParameterSchema,
} from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import type { FakeStore } from './support/fake-store'
import { SimulatedCoordinators } from './support/simulated-cluster'
import { startWithStores } from './support/table-requests'

const meta = MetaService.method
const coordinator = CoordinatorService.method
const DINGO = { entityId: 2n }
const R = 0x72

const cluster = new SimulatedCoordinators(7)
let stores: FakeStore[]

type Vectors = MessageInitShape<typeof VectorIndexParameterSchema> & { $typeName?: never }

const parameter = (vectorIndexParameter: Vectors) => ({ indexType: IndexType.VECTOR, vectorIndexParameter })
const hnsw = (changes: object = {}): Vectors => ({
  vectorIndexType: VectorIndexType.HNSW,
  vectorIndexParameter: {
    case: 'hnswParameter',
    value: { dimension: 2, metricType: MetricType.L2, efConstruction: 40, nlinks: 32, ...changes },
  },
})
const partition = (id: number, firstId?: bigint) => {
  const range = wireRangeOf(partitionRange('r', id))
  return { id: { entityId: BigInt(id) }, range: firstId ? { ...range, startKey: vectorKey(R, id, firstId) } : range }
}
const idOf = (id: number, schemaId = 2n) => ({ indexId: { parentEntityId: schemaId, entityId: BigInt(id) } })
const index = (id: number, changes: object = {}) => ({
  schemaId: DINGO,
  ...idOf(id),
  indexDefinition: {
    name: `index-${id}`,
    indexPartition: { partitions: [partition(id + 1)] },
    indexParameter: parameter(hnsw()),
    ...changes,
  },
})
const withVectors = (vectors: Vectors) => index(6_000, { indexParameter: parameter(vectors) })
const withPartitions = (...partitions: readonly object[]) => index(6_000, { indexPartition: { partitions } })

const regionsOf = async (id: number) => {
  const { indexRange } = await cluster.call(meta.getIndexRange, idOf(id))
  const found = []
  for (const part of indexRange?.rangeDistribution ?? []) {
    const { region } = await cluster.call(coordinator.queryRegion, { regionId: part.id?.entityId ?? 0n })
    if (region?.definition !== undefined) found.push({ type: region.regionType, ...regionOf(region.definition) })
  }
  return found
}

beforeAll(async () => {
  stores = await startWithStores(cluster, 3)
  const partitions = [partition(5_001), partition(5_002, 10n)]
  await cluster.call(
    meta.createIndex,
    index(5_000, { name: 'taken', indexPartition: { partitions }, autoIncrement: 1n }),
  )
  await cluster.simulation.clock.advance(2_000)
})

afterAll(async () => {
  for (const store of stores) store.stop()
  await cluster.settled(cluster.stopAll())
})

describe('CreateIndex', () => {
  const twice = { key: 'a', fieldType: ScalarFieldType.INT64 }
  it.each([
    ['the schema ROOT', { ...index(6_000), schemaId: { entityId: 0n } }, 'EILLEGAL_PARAMTETERS'],
    ['an unknown schema', { ...index(6_000), schemaId: { entityId: 77n } }, 'EILLEGAL_PARAMTETERS'],
    ['no name', index(6_000, { name: '' }), 'EILLEGAL_PARAMTETERS'],
    ['a name in use', index(6_000, { name: 'taken' }), 'EINDEX_EXISTS'],
    ['no id', { ...index(6_000), indexId: undefined }, 'EILLEGAL_PARAMTETERS'],
    ['an id in use', { ...index(6_000), ...idOf(5_000) }, 'EILLEGAL_PARAMTETERS'],
    ['dimension 0', withVectors(hnsw({ dimension: 0 })), 'EILLEGAL_PARAMTETERS'],
    ['dimension 32,769', withVectors(hnsw({ dimension: 32_769 })), 'EILLEGAL_PARAMTETERS'],
    ['no metric', withVectors(hnsw({ metricType: MetricType.NONE })), 'EILLEGAL_PARAMTETERS'],
    ['Hamming for numbers', withVectors(hnsw({ metricType: MetricType.HAMMING })), 'EILLEGAL_PARAMTETERS'],
    ['efConstruction 0', withVectors(hnsw({ efConstruction: 0 })), 'EILLEGAL_PARAMTETERS'],
    ['one link', withVectors(hnsw({ nlinks: 1 })), 'EILLEGAL_PARAMTETERS'],
    ['parameters of another type', withVectors({ ...hnsw(), vectorIndexType: 1 }), 'EILLEGAL_PARAMTETERS'],
    [
      'a scalar key twice',
      withVectors({ ...hnsw(), scalarSchema: { fields: [twice, twice] } }),
      'EILLEGAL_PARAMTETERS',
    ],
    ['no partitions', withPartitions(), 'EILLEGAL_PARAMTETERS'],
    [
      'a gap between partition ids',
      withPartitions(partition(6_001), partition(6_003, 5n)),
      'ETABLE_DEFINITION_ILLEGAL',
    ],
    ["partitions that would end the SDK's process", withPartitions(partition(6_001), partition(6_002)), 'ENOT_SUPPORT'],
    ['keys of another partition', withPartitions({ ...partition(6_002), id: { entityId: 1n } }), 'EREGION_UNAVAILABLE'],
    ['more replicas than stores', index(6_000, { replica: 5 }), 'EREGION_UNAVAILABLE'],
    ['full text', index(6_000, { indexParameter: { indexType: IndexType.DOCUMENT } }), 'ENOT_SUPPORT'],
  ])('refuses %s', async (_what, request, errno) => {
    expect(await cluster.errno(meta.createIndex, request)).toBe(errno)
  })

  it('names what there is instead of DISKANN', async () => {
    const refused = cluster.call(meta.createIndex, withVectors({ vectorIndexType: VectorIndexType.DISKANN }))
    await expect(refused).rejects.toThrow('ENOT_SUPPORT This program has no DISKANN. Use another index type')
  })

  it("gives each partition a region with the index, and DingoDB's default for max_elements", async () => {
    const vectorIndex = { type: 'hnsw', metric: 'l2', dimension: 2, hnsw: { nlinks: 32, maxElements: 20_648_881 } }
    expect(await regionsOf(5_000)).toMatchObject(
      [5_001, 5_002].map((partitionId) => ({
        type: RegionType.INDEX_REGION,
        indexId: 5_000,
        partitionId,
        vectorIndex,
      })),
    )
  })

  it('starts the auto-increment', async () => {
    const request = { tableId: { entityId: 5_000n }, count: 1_000n, autoIncrementIncrement: 1, autoIncrementOffset: 1 }
    expect(await cluster.call(meta.generateAutoIncrement, request)).toMatchObject({ startId: 1n, endId: 1_001n })
  })
})

describe('a vector table', () => {
  it('is found by id, by name and in its schema, but is no table', async () => {
    const { indexDefinitionWithId: found } = await cluster.call(meta.getIndex, idOf(5_000))
    expect(found?.indexDefinition?.name).toBe('taken')
    const byName = await cluster.call(meta.getIndexByName, { schemaId: DINGO, indexName: 'taken' })
    expect(byName.indexDefinitionWithId).toEqual(found)
    expect((await cluster.call(meta.getIndexes, { schemaId: DINGO })).indexDefinitionWithIds).toContainEqual(found)
    expect((await cluster.call(meta.getSchema, { schemaId: DINGO })).schema?.indexIds).toContainEqual(found?.indexId)
    expect((await cluster.call(meta.getTablesCount, { schemaId: DINGO })).tablesCount).toBe(0n)
    expect(await cluster.errno(meta.getIndexByName, { schemaId: DINGO, indexName: 'x' })).toBe('EINDEX_NOT_FOUND')
    expect(await cluster.errno(meta.getIndex, idOf(5_000, 77n))).toBe('ESCHEMA_NOT_FOUND')
  })

  it('keeps its schema from being dropped, and is dropped only through that schema', async () => {
    const { schema } = await cluster.call(meta.createSchema, { schemaName: 'other' })
    const schemaId = { entityId: schema?.id?.entityId ?? 0n }
    await cluster.call(meta.createIndex, { ...index(7_000), schemaId })
    expect(await cluster.errno(meta.dropSchema, { schemaId })).toBe('ESCHEMA_NOT_EMPTY')
    expect(await cluster.errno(meta.dropIndex, idOf(7_000))).toBe('EILLEGAL_PARAMTETERS')
    await cluster.call(meta.dropIndex, idOf(7_000, schemaId.entityId))
    expect(await cluster.errno(meta.getIndex, idOf(7_000))).toBe('EINDEX_NOT_FOUND')
    expect((await cluster.call(coordinator.scanRegions, { key: vectorKey(R, 7_001, 1n) })).regions).toEqual([])
  })

  it('is split only at the key of a vector', async () => {
    const splitFromRegionId = BigInt((await regionsOf(5_000))[0]?.id ?? 0)
    const splitRequest = { splitFromRegionId, splitWatershedKey: vectorKey(R, 5_001, 5n).subarray(0, 13) }
    expect(await cluster.errno(coordinator.splitRegion, { splitRequest })).toBe('EKEY_INVALID')
  })
})

describe('CreateRegion with vectors', () => {
  const range = wireRangeOf(partitionRange('r', 9_001))
  const region = { range, regionType: RegionType.INDEX_REGION, partId: 9_001n, indexParameter: parameter(hnsw()) }

  it.each([
    ['no index', { indexParameter: undefined }, 'EILLEGAL_PARAMTETERS'],
    ['no partition id', { partId: 0n }, 'EREGION_UNAVAILABLE'],
    ['the type of a table', { regionType: RegionType.STORE_REGION }, 'EILLEGAL_PARAMTETERS'],
    ['keys of transactions', { range: wireRangeOf(partitionRange('x', 9_001)) }, 'ENOT_SUPPORT'],
    ['documents', { regionType: RegionType.DOCUMENT_REGION }, 'ENOT_SUPPORT'],
  ])('refuses %s', async (_what, changes, errno) => {
    expect(await cluster.errno(coordinator.createRegion, { ...region, ...changes })).toBe(errno)
  })

  it('puts regions with vectors on ordinary stores, and merges them only if their indexes are equal', async () => {
    const middle = vectorKey('r'.charCodeAt(0), 9_001, 100n)
    const first = await cluster.call(coordinator.createRegion, { ...region, range: { ...range, endKey: middle } })
    const other = { range: { ...range, startKey: middle }, indexParameter: parameter(hnsw({ dimension: 3 })) }
    const second = await cluster.call(coordinator.createRegion, { ...region, ...other })
    const mergeRequest = { sourceRegionId: first.regionId, targetRegionId: second.regionId }
    const errno = await cluster.errno(coordinator.mergeRegion, { mergeRequest })
    expect(errno).toBe('EMERGE_VECTOR_INDEX_PARAMETER_NOT_MATCH')
  })
})
