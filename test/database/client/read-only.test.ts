import { describe, expect, it } from 'vitest'
import { bytes, FakeCluster } from './support/fake-cluster'

describe('a read-only client', () => {
  it('reads, and refuses every change before it is sent', async () => {
    const cluster = new FakeCluster()
    cluster.regions.push({ id: 1, start: 'wa', end: 'wz', version: 1, leader: 0 })
    cluster.pairs.set('wb', bytes('1'))
    const client = cluster.client({ readOnly: true })
    expect(await client.kv.get(bytes('wb'))).toEqual(bytes('1'))
    const key = bytes('wb')
    const changes = [
      () => client.kv.put(key, key),
      () => client.kv.putIfAbsent(key, key),
      () => client.kv.compareAndSet(key, key, key),
      () => client.kv.delete(key),
      () => client.kv.deleteRange({ start: bytes('wa'), end: bytes('wz') }),
      () => client.tables.create({ name: 't' }),
      () => client.regions.create({ name: 'r', range: { start: bytes('w'), end: bytes('x') } }),
      () => client.regions.drop(1),
    ]
    for (const change of changes) await expect(change()).rejects.toMatchObject({ code: 'CLIENT_READ_ONLY' })
    expect(cluster.stores[0]?.calls).toEqual(['kvGet'])
    expect(cluster.droppedRegions).toEqual([])
  })
})

describe('inspection', () => {
  it('returns the state of the cluster and of a single node', async () => {
    const cluster = new FakeCluster()
    const { inspection } = cluster.client({ readOnly: true })
    expect((await inspection.storeMap())?.stores.map(({ id }) => id)).toEqual([20_001n, 20_002n, 20_003n])
    expect((await inspection.coordinatorMap()).coordinatorLocations).toHaveLength(2)
    expect((await inspection.node('store-1:1').nodeInfo())?.id).toBe(20_002)
    await expect(inspection.node('store-1:1').raftStatus([1])).rejects.toMatchObject({ code: 'DINGODB_ERROR' })
  })
})
