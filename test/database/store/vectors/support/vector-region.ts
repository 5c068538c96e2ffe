import type { DescMessage, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import { keyAfter } from '#base/bytes/bytes'
import { checkResponse } from '#database/client/regions/region-caller'
import { requestContextOf } from '#database/client/regions/region-route'
import { vectorKey } from '#database/model/keys/vector-key'
import type { VectorIndexDefinition } from '#database/model/vector-index'
import { indexParameterMessage } from '#database/rpc/messages/vector-index'
import { RegionType, ScalarFieldType, StorageEngine } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import type { TestCluster } from '#test/support/test-cluster'

const NAMESPACE = 'r'.charCodeAt(0)
const PARTITION_ID = 70_000

export const keyOfId = (id: number) => vectorKey(NAMESPACE, PARTITION_ID, BigInt(id))

/** The vector (x, 0), with a tag and table data. */
export const pointAt = (id: number, x = id, tag = 'a') => ({
  id: BigInt(id),
  vector: { dimension: 2, floatValues: [x, 0] },
  scalarData: {
    scalarData: {
      tag: { fieldType: ScalarFieldType.STRING, fields: [{ data: { case: 'stringData' as const, value: tag } }] },
    },
  },
  tableData: { tableKey: Uint8Array.of(id % 256), tableValue: new Uint8Array(100) },
})

/** A partition with vectors of two dimensions, which tests call as other clients would. */
export class VectorPartition {
  readonly #cluster: TestCluster

  private constructor(cluster: TestCluster) {
    this.#cluster = cluster
  }

  static async create(
    cluster: TestCluster,
    index: Partial<VectorIndexDefinition> = {},
    replicaNum = 3n,
    storeEngine = StorageEngine.STORE_ENG_RAFT_STORE,
  ): Promise<VectorPartition> {
    const scalarSchema = [{ key: 'tag', type: 'STRING', isSpedUp: true }] as const
    const [startKey, endKey] = [0, 1].map((next) => vectorKey(NAMESPACE, PARTITION_ID + next, 0n).slice(0, 9))
    const coordinator = cluster.simulated.createChannels().to(cluster.host.addresses().coordinators[0] ?? '')
    const created = coordinator.unary(CoordinatorService.method.createRegion, {
      regionName: 'vectors',
      regionType: RegionType.INDEX_REGION,
      replicaNum,
      storeEngine,
      indexId: BigInt(PARTITION_ID - 1),
      partId: BigInt(PARTITION_ID),
      range: { startKey: startKey as Uint8Array, endKey: endKey as Uint8Array },
      indexParameter: indexParameterMessage({ type: 'flat', metric: 'l2', dimension: 2, scalarSchema, ...index }),
    })
    const { regionId } = checkResponse(await cluster.run(created))
    await cluster.run(cluster.client.regions.waitUntilReady(Number(regionId)))
    return new VectorPartition(cluster)
  }

  /** The region that has an id. */
  async routeOf(id = 1) {
    const start = keyOfId(id)
    const [route] = await this.#cluster.run(this.#cluster.client.regions.scan({ start, end: keyAfter(start) }))
    if (route === undefined) throw new Error(`No region has the id ${id}.`)
    return route
  }

  /** Sends a request once, to the leader of the region that has `id`. @throws the error of the answer */
  async call<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    { id = 1, traceId }: { readonly id?: number; readonly traceId?: string } = {},
  ): Promise<MessageShape<Output>> {
    const route = await this.routeOf(id)
    const channel = this.#cluster.simulated.createChannels().to(route.leader ?? '')
    const context = requestContextOf(route)
    const sent = channel.unary(method, { ...request, context }, { traceId })
    return checkResponse(await this.#cluster.run(sent))
  }

  async add(...vectors: ReadonlyArray<ReturnType<typeof pointAt>>): Promise<bigint> {
    const request = { vectors: [...vectors] }
    return (await this.call(IndexService.method.vectorAdd, request, { id: Number(vectors[0]?.id) })).ts
  }

  /** The ids that are nearest to (x, 0). */
  async nearest(x: number, topN = 3): Promise<number[]> {
    const request = { parameter: { topN }, vectorWithIds: [pointAt(0, x)].map(({ vector }) => ({ vector })) }
    const { batchResults } = await this.call(IndexService.method.vectorSearch, request)
    return (batchResults[0]?.vectorWithDistances ?? []).map(({ vectorWithId }) => Number(vectorWithId?.id))
  }
}
