import { describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import type { NodeHooks, OpenNode } from '#database/cluster/node/node-platform'
import { StoreNode } from '#database/store/store-node'
import { IndexService } from '#proto/dingodb/index_pb'
import { stageOf } from '#test/database/tracing/known-stages'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { TestCluster } from '#test/support/test-cluster'
import { NO_TABLES } from '#tools/inspection/keys/key-view'
import { decodeCommands } from '#tools/inspection/regions/raft-log'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { keyOfId, pointAt, VectorPartition } from './support/vector-region'

const { vectorAdd, vectorBatchQuery, vectorDelete } = IndexService.method

async function start(stores = 3) {
  const nodes = new Map<number, OpenNode>()
  const hooks = (nodeId: number): NodeHooks => ({
    transport: (transport) => transport,
    group: (group) => group,
    opened: (node) => void (node.role instanceof StoreNode && nodes.set(nodeId, node)),
  })
  const options = { topology: { coordinators: 1, stores }, settings: { keepVersionsMs: 10_000 }, hooks }
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), options)
  await simulated.run(simulated.host.start())
  const cluster = new TestCluster(simulated)
  const vectors = await VectorPartition.create(cluster)

  async function recordsOn(storeId: number) {
    const records = []
    for await (const record of nodes.get(storeId)?.rawEngine.iterate() ?? []) records.push(record)
    return records
  }
  /** Until each of the stores has this many records. */
  const untilRecords = (storeIds: readonly number[], count: number) =>
    cluster.until(async () => {
      const all = await Promise.all(storeIds.map(recordsOn))
      return all.every(({ length }) => length === count)
    })
  const { id: regionId } = await vectors.routeOf()
  const { entry } = await cluster.run(cluster.client.regions.get(regionId))
  const storeIds = entry.peers.map(({ storeId }) => storeId)
  return { cluster, vectors, nodes, regionId, storeIds, untilRecords }
}

describe('stored vectors', () => {
  it('go with their region through a move, a split, a merge and a restart, and end with it', async () => {
    const { cluster, vectors, nodes, regionId, storeIds, untilRecords } = await start(4)
    const { regions } = cluster.client
    await vectors.add(pointAt(1), pointAt(2), pointAt(30, 30, 'b'))
    await untilRecords(storeIds, 3)

    const [left = 0, ...staying] = storeIds
    const joined = [...nodes.keys()].find((id) => !storeIds.includes(id)) ?? 0
    await cluster.run(regions.setStores(regionId, [...staying, joined], { wait: true }))
    await untilRecords([joined], 3)
    await untilRecords([left], 0)

    const get = async (id: number) =>
      (await vectors.call(vectorBatchQuery, { vectorIds: [BigInt(id)] }, { id })).vectors
    await cluster.run(regions.split(keyOfId(10), { wait: true }))
    expect([...(await get(2)), ...(await get(30))]).toMatchObject([pointAt(2), pointAt(30, 30, 'b')])
    const outside = vectors.call(vectorBatchQuery, { vectorIds: [30n] }, { id: 2 })
    await expect(outside).rejects.toMatchObject({ details: { name: 'EKEY_OUT_OF_RANGE' } })

    const source = await vectors.routeOf(1)
    const target = await vectors.routeOf(30)
    await cluster.run(regions.merge(source.id, target.id, { wait: true }))
    expect(await get(2)).toMatchObject([pointAt(2)])
    expect(await vectors.nearest(20)).toEqual([30, 2, 1])
    await cluster.run(cluster.host.restartNode(joined))
    await untilRecords([...staying, joined], 3)

    await cluster.run(regions.drop(target.id))
    await untilRecords([...nodes.keys()], 0)
  })

  it('lose their old, deleted and expired versions', async () => {
    const { cluster, vectors, storeIds, untilRecords } = await start()
    // The versions of the first are removed as a range, those of the second one by one.
    for (let x = 0; x < 40; x += 1) await vectors.add(pointAt(1, x))
    await vectors.add(pointAt(2), pointAt(3))
    await vectors.add(pointAt(2, 50, 'b'))
    await vectors.call(vectorDelete, { ids: [3n] })
    await vectors.call(vectorAdd, { vectors: [pointAt(4)], ttl: 1_000n })
    await cluster.run(cluster.env.clock.sleep(60_000))
    await untilRecords(storeIds, 2)
    const found = await vectors.call(vectorBatchQuery, { vectorIds: [1n, 2n] })
    expect(found.vectors).toMatchObject([pointAt(1, 39), pointAt(2, 50, 'b')])
    expect(await vectors.nearest(0, 9)).toEqual([1, 2])
  })

  it('are traced like other writes, and logged as puts and deletes', async () => {
    const cluster = await SteppedCluster.start()
    const vectors = await VectorPartition.create(cluster)
    const commandsOf = async (operation: string, send: (traceId: string) => Promise<unknown>) => {
      const traceId = cluster.newTraceId()
      await send(traceId)
      const trace = await cluster.traceWith(traceId, 'rawEngine.write', 3)
      expect(trace.summary.operation).toBe(operation)
      const { nodeId = 0, after = [] } = trace.stages.find(({ stage }) => stage === 'service.validate') ?? {}
      expect(JSON.parse(after[0]?.json ?? '')).toContainEqual(
        expect.objectContaining({ name: 'checkVectors', result: 'passed' }),
      )
      return decodeCommands(stageOf(trace, 'engine.asyncWrite', nodeId).after[0]!.bytes, NO_TABLES).commands
    }
    const add = (traceId: string) => vectors.call(vectorAdd, { vectors: [pointAt(7), pointAt(8)] }, { traceId })
    expect(await commandsOf('VectorAdd', add)).toMatchObject([{ type: 'PUT' }])
    const remove = (traceId: string) => vectors.call(vectorDelete, { ids: [8n] }, { traceId })
    expect(await commandsOf('VectorDelete', remove)).toMatchObject([{ type: 'DELETEBATCH' }])
  })
})
