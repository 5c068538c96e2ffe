import { afterEach, describe, expect, it } from 'vitest'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { RealCluster, until } from './real-cluster'

const STORE_1 = 20_001

let cluster: RealCluster
afterEach(() => cluster.remove())

// `npm test` builds the bundled node programs first.
describe('a region with a single replica on a store in its own process', () => {
  requireCapabilityOfAll('rocksdb')

  it('keeps every acknowledged write of an unreplicated region when its store is killed under load', async () => {
    cluster = new RealCluster({ isolation: 'process', topology: { coordinators: 1, stores: 1 } })
    await cluster.start()
    const { host, client } = cluster
    const monoId = await cluster.createRegion('rocks')
    const replicated = { start: new TextEncoder().encode('r-raft-a'), end: new TextEncoder().encode('r-raft-z') }
    const raftId = await client.regions.create({ name: 'replicated', range: replicated, replicas: 1 })
    const engineOf = async (regionId: number) => (await client.regions.get(regionId)).entry.storeEngine
    expect([await engineOf(monoId), await engineOf(raftId)]).toEqual(['STORE_ENG_MONO_STORE', 'STORE_ENG_RAFT_STORE'])
    expect(await host.nodeStatus(STORE_1)).toMatchObject({ regionCount: 2, leaderCount: 2 })
    const inside = client.inspection.node(host.addresses().stores[0] ?? '')
    expect(await inside.metrics()).toMatchObject({ regionCount: 2, leaderCount: 2 })
    await expect(inside.raftLog(monoId, { fromIndex: 1, limit: 10 })).rejects.toMatchObject({
      details: { name: 'ENOT_SUPPORT' },
      message: expect.stringMatching(/engine works without Raft, and has a single replica/),
    })

    const raftKey = new TextEncoder().encode('r-raft-key')
    await client.kv.put(raftKey, new Uint8Array([1]))

    const { writers, stop } = cluster.startWriters(4)
    for (let kills = 0; kills < 2; kills += 1) {
      const seen = writers.acknowledged
      await until(() => writers.acknowledged > seen + 50)
      await host.killNode(STORE_1)
      await host.startNode(STORE_1)
    }
    await stop()
    expect(await writers.check(client)).toEqual([])
    expect(await client.kv.get(raftKey)).toEqual(new Uint8Array([1]))

    const { acknowledged } = writers
    await cluster.close()
    await cluster.start()
    expect(acknowledged).toBeGreaterThan(100)
    expect(await writers.check(cluster.client)).toEqual([])
  })
})
