import { expect, test } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { storeIdsOf } from '#database/model/region'
import { RegionHeartbeatState, ReplicaStatus } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { SequenceWriters } from '#test/soak/sequence-writers'
import { keyOf, raftStates } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'

const THREE_AND_THREE = { coordinators: 3, stores: 3 }

const regionOf = (cluster: TestCluster, regionId: number) => cluster.run(cluster.client.regions.get(regionId))
const leaderOf = async (cluster: TestCluster, regionId: number) =>
  (await regionOf(cluster, regionId)).status.lastLeaderId ?? 0
/** Until all members of the region's group, or of the coordinators' own, have applied the same entries. */
const agreement = (cluster: TestCluster, regionId?: number) =>
  cluster.until(async () => {
    // A replica that is still being restored rejects the call.
    const states = await raftStates(cluster.host, cluster.client, regionId).catch(() => [])
    return states.length === 3 && new Set(states).size === 1
  })

test('survives the kill of a leader, and a power loss of all nodes', async () => {
  const cluster = await TestCluster.start(THREE_AND_THREE)
  const { host, simulated } = cluster
  const regionId = await cluster.createRegion()
  await cluster.put('a', 'one')
  const leader = await leaderOf(cluster, regionId)
  await cluster.run(host.killNode(leader))
  await cluster.put('b', 'two')
  expect([await cluster.get('a'), await cluster.get('b')]).toEqual(['one', 'two'])
  await cluster.run(host.startNode(leader))
  await cluster.run(host.restartNode(22_001))
  await cluster.put('c', 'three')

  const nodeIds = host.nodes().map(({ nodeId }) => nodeId)
  await cluster.run(Promise.all(nodeIds.map((nodeId) => simulated.losePower(nodeId))))
  await cluster.run(Promise.all(nodeIds.map((nodeId) => host.startNode(nodeId))))
  expect([await cluster.get('a'), await cluster.get('b'), await cluster.get('c')]).toEqual(['one', 'two', 'three'])
})

test('restores a store and a coordinator that have lost their disks', async () => {
  const cluster = await TestCluster.start(THREE_AND_THREE)
  const { host, simulated } = cluster
  const regionId = await cluster.createRegion()
  await cluster.put('a', 'one')
  for (const lost of [
    [20_001, 22_001],
    [20_002, 22_002],
    [20_003, 22_003],
  ]) {
    cluster.stopChecks()
    await cluster.run(Promise.all(lost.map((nodeId) => simulated.loseDisk(nodeId))))
    // Once after a stop of all nodes; otherwise while the others run, as when a disk is replaced.
    const running = host.nodes().flatMap(({ nodeId, state }) => (state === 'running' ? [nodeId] : []))
    const stopped = lost.includes(20_002) ? running : []
    await cluster.run(Promise.all(stopped.map((nodeId) => host.killNode(nodeId))))
    await cluster.run(Promise.all([...lost, ...stopped].map((nodeId) => host.startNode(nodeId))))
    expect(await cluster.get('a')).toBe('one')
    // Only then may the next nodes lose their disks.
    await agreement(cluster, regionId)
    await agreement(cluster)
  }
  // By now every node has lost its first disk.
  await cluster.put('b', 'two')
  await cluster.run(Promise.all([20_001, 22_001].map((nodeId) => host.killNode(nodeId))))
  expect([await cluster.get('a'), await cluster.get('b')]).toEqual(['one', 'two'])
})

test('elects another leader when one is disconnected, and agrees on all acknowledged writes afterwards', async () => {
  const cluster = await TestCluster.start(THREE_AND_THREE)
  const { host, simulated } = cluster
  const regionId = await cluster.createRegion()
  const keys = ['1', '2', '3', '4'].map((writer) => keyOf(writer))
  const writers = new SequenceWriters(keys, { writeTimeoutMs: 3_000, valueBytes: 256, pauseMs: 0 })
  const { coordinators } = host.addresses()
  const writing = new AbortController()
  const written = writers.writeUntil(
    new ClusterClient({ ...cluster.env, channels: simulated.createChannels(), coordinators }),
    writing.signal,
  )
  const progress = () => {
    const seen = writers.acknowledged
    return cluster.until(() => writers.acknowledged > seen + 20)
  }
  await progress()
  const cutOff = await leaderOf(cluster, regionId)
  const others = host.nodes().filter(({ nodeId }) => nodeId !== cutOff)
  await cluster.run(Promise.all(others.map(({ nodeId }) => host.faults.disconnectLink(cutOff, nodeId))))
  await cluster.until(async () => {
    const leader = (await cluster.client.regions.get(regionId)).status.lastLeaderId ?? 0
    return ![0, cutOff].includes(leader)
  })
  await progress()
  await cluster.run(host.faults.reconnectAll())
  await progress()
  writing.abort()
  await cluster.run(written)
  await agreement(cluster, regionId)
  expect(await cluster.run(writers.check(cluster.client))).toEqual([])
})

test('reports an unreplicated region as down until its store is back', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 2 })
  const { host } = cluster
  const regionId = await cluster.createRegion('rocks')
  const leader = await leaderOf(cluster, regionId)
  expect(storeIdsOf((await regionOf(cluster, regionId)).entry)).toEqual([leader])

  const coordinator = cluster.simulated.createChannels().to(host.addresses().coordinators[0] ?? '')
  const status = async () =>
    (await coordinator.unary(CoordinatorService.method.queryRegion, { regionId: BigInt(regionId) })).region?.status
  const reported = (state: RegionHeartbeatState) =>
    cluster.until(async () => (await status())?.heartbeatStatus === state)
  await cluster.run(host.killNode(leader))
  await reported(RegionHeartbeatState.REGION_DOWN)
  expect((await cluster.run(status()))?.replicaStatus).toBe(ReplicaStatus.REPLICA_UNAVAILABLE)
  await cluster.run(host.startNode(leader))
  await reported(RegionHeartbeatState.REGION_ONLINE)
  expect((await cluster.run(status()))?.replicaStatus).toBe(ReplicaStatus.REPLICA_NORMAL)
})
