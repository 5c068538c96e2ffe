import { expect, test } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { RaftNodeState } from '#proto/dingodb/common_pb'
import { TestCluster } from '#test/support/test-cluster'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

const STORES = [20_001, 20_002, 20_003] as const

/** A cluster with one region and one row, whose stores have just restarted. */
async function restartedCluster(partitions = 0) {
  const options = { topology: { coordinators: 1, stores: 3 }, engine: 'durable' } as const
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), options)
  await simulated.run(simulated.host.start())
  const cluster = new TestCluster(simulated)
  await cluster.createRegion()
  if (partitions > 0) await cluster.run(cluster.client.tables.create({ name: 'IDLE', partitions }))
  await cluster.put('a', '1')
  await cluster.run(Promise.all(STORES.map((store) => cluster.host.stopNode(store))))
  await cluster.run(Promise.all(STORES.map((store) => cluster.host.startNode(store))))
  return cluster
}

test('every region has a leader 5 s after its stores restart, without a request', async () => {
  const cluster = await restartedCluster(40)
  await cluster.run(cluster.env.clock.sleep(5_000))
  const { host, client } = cluster
  const statuses = host.addresses().stores.map((address) => client.inspection.node(address).raftStatus([]))
  const states = (await cluster.run(Promise.all(statuses))).flat().map(({ raftStatus }) => raftStatus?.raftState)
  expect(states.filter((state) => state === RaftNodeState.STATE_LEADER)).toHaveLength(41)
  expect(await cluster.get('a')).toBe('1')
})

test('a lost replica gets its data although all stores restart before', async () => {
  const cluster = await restartedCluster()
  await cluster.run(cluster.env.clock.sleep(20_000))
  const { host, client } = cluster
  /** Whether the first store still waits for the data of its only region; undefined without one. */
  const isJoining = async () => {
    const [region] = await client.inspection.node(host.addresses().stores[0] ?? '').regionInfo([])
    return region?.sandbox?.isJoining
  }
  await cluster.run(cluster.simulated.loseDisk(STORES[0]))
  await cluster.run(host.startNode(STORES[0]))
  await cluster.until(async () => (await isJoining()) === true)
  await cluster.run(Promise.all(STORES.map((store) => host.killNode(store))))
  await cluster.run(Promise.all(STORES.map((store) => host.startNode(store))))
  expect(await cluster.run(isJoining())).toBe(true)
  await cluster.until(async () => (await isJoining()) === false)
})
