import { create } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import { wrapChannels, type RpcChannels } from '#database/rpc/rpc-channel'
import { Errno, ErrorSchema } from '#proto/dingodb/error_pb'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'

/** Calls `onCall` with the method of each call. */
const observed = (channels: RpcChannels, onCall: (method: string) => void): RpcChannels =>
  wrapChannels(channels, (channel) => (method, request, options) => {
    onCall(method.name)
    return channel.unary(method, request, options)
  })

/** How often calls of each method were made. */
const counter = () => {
  const counts = new Map<string, number>()
  const onCall = (method: string) => counts.set(method, (counts.get(method) ?? 0) + 1)
  return { onCall, count: (method: string) => counts.get(method) ?? 0, clear: () => counts.clear() }
}

it('shares the search for the leader of a region among all calls, and asks the coordinators about once per second', async () => {
  const cluster = await TestCluster.start()
  await cluster.createRegion()
  const { onCall, count, clear } = counter()
  const client = new ClusterClient({
    ...cluster.env,
    channels: observed(cluster.simulated.createChannels(), onCall),
    coordinators: cluster.host.addresses().coordinators,
    retryUnknown: true,
    timeoutMs: 30_000,
  })
  await cluster.run(client.kv.put(keyOf('first'), Uint8Array.of(1)))
  const stores = cluster.host.nodes().filter(({ role }) => role === 'store')
  const killed = stores.slice(1).map(({ nodeId }) => nodeId)
  for (const nodeId of killed) await cluster.run(cluster.host.killNode(nodeId))

  clear()
  const names = Array.from({ length: 24 }, (_, index) => String(index))
  const puts = Promise.all(names.map((name) => client.kv.put(keyOf(name), Uint8Array.of(1))))
  await cluster.simulated.simulation.clock.advance(10_000)
  expect(count('ScanRegions')).toBeGreaterThan(3)
  expect(count('ScanRegions')).toBeLessThan(15)
  expect(count('KvPut') + count('GetRaftStatus')).toBeLessThan(150)
  for (const nodeId of killed) await cluster.run(cluster.host.startNode(nodeId))
  await cluster.run(puts)
})

it('shares the search for the leader of the coordinators among all calls', async () => {
  const cluster = await TestCluster.start()
  await cluster.createRegion()
  const { onCall, count } = counter()
  const client = new ClusterClient({
    ...cluster.env,
    channels: observed(cluster.simulated.createChannels(), onCall),
    coordinators: cluster.host.addresses().coordinators,
    timeoutMs: 30_000,
  })
  const coordinators = cluster.host.nodes().filter(({ role }) => role === 'coordinator')
  const killed = coordinators.slice(0, 2).map(({ nodeId }) => nodeId)
  for (const nodeId of killed) await cluster.run(cluster.host.killNode(nodeId))

  const gets = Promise.all(Array.from({ length: 24 }, (_, index) => client.kv.get(keyOf(String(index)))))
  await cluster.simulated.simulation.clock.advance(10_000)
  expect(count('GetCoordinatorMap')).toBeGreaterThan(20)
  expect(count('GetCoordinatorMap') + count('ScanRegions')).toBeLessThan(150)
  for (const nodeId of killed) await cluster.run(cluster.host.startNode(nodeId))
  await cluster.run(gets)
})

it.each([
  { store: 'keeps refusing', refusals: Infinity, reason: 'The region is lost.' },
  { store: 'refuses once, and then fails', refusals: 1, reason: 'The store is down.' },
])(
  'names the failure before the call that the deadline cuts short, if the store $store',
  async ({ refusals, reason }) => {
    const cluster = await TestCluster.start()
    await cluster.createRegion()
    const error = create(ErrorSchema, { errcode: Errno.EREGION_NOT_FOUND, errmsg: 'The region is lost.' })
    let gets = 0
    const channels = wrapChannels(cluster.simulated.createChannels(), (channel) => async (method, request, options) => {
      const response = await channel.unary(method, request, options)
      if (method.name !== 'KvGet') return response
      if (++gets > refusals) throw new SandboxError('RPC_UNAVAILABLE', 'The store is down.')
      return { ...response, error }
    })
    const client = new ClusterClient({ ...cluster.env, channels, coordinators: cluster.host.addresses().coordinators })

    // Some of these deadlines pass during a call to the coordinators, and some during a call to the store.
    for (let timeoutMs = 100; timeoutMs < 400; timeoutMs++) {
      gets = 0
      const get = cluster.run(client.kv.get(keyOf('ada'), { timeoutMs }))
      await expect(get).rejects.toThrow(`timed out after ${timeoutMs} ms. Last error: ${reason}`)
    }
  },
)
