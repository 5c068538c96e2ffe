import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { requestContextOf } from '#database/client/regions/region-route'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import type { NodeIsolation } from '#database/cluster/node/containers/node-handle'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { Errno } from '#proto/dingodb/error_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { hasCapability, requireCapabilityOfAll } from '#test/support/capabilities'
import { keyOf } from '#test/support/raft-region'
import { onlyNightly } from '#test/support/thorough'
import { RealCluster, until } from './real-cluster'

const STORE_1 = 20_001
const COORDINATOR_1 = 22_001

const rangeOf = (name: string) => ({
  start: new TextEncoder().encode(`r-${name}-a`),
  end: new TextEncoder().encode(`r-${name}-b`),
})

let cluster: RealCluster

/** Starts one cluster for all tests of a block. Each must leave all nodes running. */
function withCluster(options: Partial<ClusterOptions>, prepare?: () => Promise<unknown>): void {
  requireCapabilityOfAll('rocksdb')
  beforeAll(async () => {
    cluster = new RealCluster(options)
    if (!(await hasCapability('rocksdb'))) return
    await cluster.start()
    await prepare?.()
  })
  afterAll(() => cluster.remove())
}

// `npm test` builds the bundled node programs first.
// The simulation tests inline nodes. Killed, they would leave open files in this process.
const isolations: readonly NodeIsolation[] = ['worker', 'process']
/** For tests whose subject is not the container of a node. */
const defaultIsolation: readonly NodeIsolation[] = ['worker', ...onlyNightly('process')]

describe.each(defaultIsolation)('two stores of kind %s', (isolation) => {
  withCluster({ isolation, topology: { coordinators: 1, stores: 2 } })

  it('get another one and lose it again at the request of another program', async () => {
    const { storeId, name } = await cluster.client.stores.add()
    expect([storeId, name]).toEqual([20_003, 'store-3'])
    const regionId = await cluster.createRegion()
    await cluster.put('a', 'one')
    await cluster.close()

    await cluster.start()
    const { host, client } = cluster
    // The new store is now needed for the majority.
    await host.killNode(STORE_1)
    await cluster.put('a', 'two')
    expect(await cluster.get('a')).toBe('two')
    await host.startNode(STORE_1)
    const refusal = await client.stores.remove(storeId).catch(errnoOf)
    expect(refusal).toBe(Errno.ESTORE_IN_USE)
    await client.regions.drop(regionId)
    await until(async () => (await client.inspection.regionCount()) === 0)
    await client.stores.remove(storeId)
    expect(host.topology.stores).toBe(2)
    expect(await cluster.env.disk.status(`${host.directory}/${name}`)).toBeUndefined()
  })
})

describe.each(isolations)('a cluster with one store of kind %s', (isolation) => {
  const settings = { storeHeartbeatMs: 50 }
  withCluster({ isolation, settings, topology: { coordinators: 1, stores: 1 } }, () => cluster.createRegion())

  it('loses no acknowledged write when nodes are paused, killed under load and restarted', async () => {
    const { host } = cluster
    await cluster.put('before', 'x')

    await host.pauseNode(STORE_1)
    let isAnswered = false
    const waiting = cluster.put('paused', 'x').then(() => {
      isAnswered = true
    })
    // Long enough for the store to answer, too, if it could.
    for (let round = 0; round < 20; round++) await cluster.client.regions.list()
    expect(isAnswered).toBe(false)
    await host.resumeNode(STORE_1)
    await waiting

    const acknowledged: string[] = ['before', 'paused']
    let isKilled = false
    const writers = Array.from({ length: 8 }, async (_, writer) => {
      for (let round = 0; !isKilled; round++) {
        const name = `${writer}-${round}`
        await cluster.put(name, name)
        acknowledged.push(name)
      }
    })
    while (acknowledged.length < 100) await cluster.get('before')
    isKilled = true
    // During writes: killing a node in a thread must not crash this process.
    await host.killNode(STORE_1)
    expect(host.nodes().find(({ nodeId }) => nodeId === STORE_1)?.state).toBe('killed')
    await host.startNode(STORE_1)
    await Promise.all(writers)
    for (const name of acknowledged) expect(await cluster.get(name), name).toBeDefined()
    expect(await host.nodeStatus(STORE_1)).toMatchObject({ nodeId: STORE_1, state: 'running', regionCount: 1 })
  })

  it('ends a killed node even if it was paused while it waited for a response', async () => {
    const { host } = cluster
    await host.pauseNode(COORDINATOR_1)
    // By then a heartbeat is waiting for its response.
    await cluster.env.clock.sleep(10 * settings.storeHeartbeatMs)
    await host.pauseNode(STORE_1)
    await host.killNode(STORE_1)
    await host.startNode(STORE_1)
    expect(await host.nodeStatus(STORE_1)).toMatchObject({ state: 'running' })
    await host.resumeNode(COORDINATOR_1)
    await cluster.client.regions.create({ name: 'later', replicas: 1, range: rangeOf('later') })
  })

  it('disconnects and reconnects a node', async () => {
    const { host } = cluster
    await host.faults.disconnectLink(STORE_1, 22_001)
    await expect(
      cluster.client.regions.create({ name: 'cut', replicas: 1, range: rangeOf('cut') }, { timeoutMs: 1_000 }),
    ).rejects.toThrow()
    await host.faults.reconnectAll()
    await cluster.put('after', 'x')
  })
})

describe.each(defaultIsolation)('a cluster with three stores of kind %s', (isolation) => {
  let regionId = 0
  withCluster({ isolation, topology: { coordinators: 1, stores: 3 } }, async () => {
    regionId = await cluster.createRegion()
  })

  it('does not answer reads from an old lease after a pause', async () => {
    const { host } = cluster
    await cluster.put('k', 'old')
    // Served by the lease, so that only its expiry can prevent this read later.
    expect(await cluster.get('k')).toBe('old')
    const leader = await cluster.leaderOf(regionId)
    const { entry } = await cluster.client.regions.get(regionId)
    await host.pauseNode(leader)
    const channels = new GrpcChannels({ env: cluster.env, timeoutMs: 60_000 })
    try {
      const address = host.nodes().find(({ nodeId }) => nodeId === leader)?.serverAddress ?? ''
      const context = requestContextOf(entry)
      const held = channels.to(address).unary(StoreService.method.kvGet, { context, key: keyOf('k') })
      held.catch(() => undefined)
      // Accepted by the new leader.
      await cluster.put('k', 'new')
      await host.resumeNode(leader)
      const { error, value } = await held
      if (error === undefined || error.errcode === Errno.OK) expect(new TextDecoder().decode(value)).toBe('new')
      else expect(error.errcode).toBe(Errno.ERAFT_NOTLEADER)
    } finally {
      await channels.close()
    }
    expect(await cluster.get('k')).toBe('new')
  })

  it('handles no message while a majority is paused, and can be killed and restarted then', async () => {
    const { host } = cluster
    await cluster.put('before', 'x')
    const leader = await cluster.leaderOf(regionId)
    const [one, other] = host.nodes().filter(({ role, nodeId }) => role === 'store' && nodeId !== leader)
    await host.pauseNode(one!.nodeId)
    await host.pauseNode(other!.nodeId)
    let isAnswered = false
    const waiting = cluster.put('paused', 'x').then(() => {
      isAnswered = true
    })
    for (let round = 0; round < 20; round++) await cluster.client.regions.list()
    expect(isAnswered).toBe(false)
    await host.killNode(one!.nodeId)
    await host.resumeNode(other!.nodeId)
    await waiting
    await host.startNode(one!.nodeId)
    await cluster.untilEqual(regionId)
    expect(await cluster.get('paused')).toBe('x')
  })
})

describe.each([4, ...onlyNightly(1)])('a cluster in %i threads whose leader is killed', (threads) => {
  withCluster({ isolation: 'worker', threads, topology: { coordinators: 1, stores: 3 } })

  it('accepts writes and loses none while the leader is killed, restarted and paused', async () => {
    const { host } = cluster
    const regionId = await cluster.createRegion()
    const { writers, stop } = cluster.startWriters(8)
    const progress = async () => {
      const seen = writers.acknowledged
      await until(() => writers.acknowledged > seen + 20)
    }
    const leader = await cluster.leaderOf(regionId)
    await host.killNode(leader)
    await progress()
    await host.startNode(leader)
    await progress()
    await host.pauseNode(leader)
    await progress()
    await host.resumeNode(leader)
    await progress()
    await host.restartNode(leader)
    await progress()
    await stop()
    await cluster.untilEqual(regionId)
    expect(await writers.check(cluster.client)).toEqual([])
  }, 180_000)
})
