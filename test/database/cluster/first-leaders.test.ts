import { expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { raftStates } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

it.each([
  { slow: 'disks', syncMs: 150, travelMs: 1 },
  { slow: 'messages', syncMs: 1, travelMs: 60 },
])('elects each first leader in one election, although $slow are slow', async ({ syncMs, travelMs }) => {
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1, diskLatency: { sync: syncMs } }), {
    topology: { coordinators: 3, stores: 3 },
    travelMs: [travelMs, 1.5 * travelMs],
  })
  await simulated.run(simulated.host.start())
  const cluster = new TestCluster(simulated)
  const termsOf = async (regionId?: number) =>
    (await cluster.run(raftStates(cluster.host, cluster.client, regionId))).map((state) => Number.parseInt(state))

  // A new group begins in term 1.
  const regionId = await cluster.createRegion()
  await cluster.put('ada', 'London')
  expect([await termsOf(), await termsOf(regionId)].flat()).toEqual([2, 2, 2, 2, 2, 2])

  await cluster.run(cluster.host.stop())
  await cluster.run(cluster.host.start())
  await cluster.put('ada', 'Paris')
  expect([await termsOf(), await termsOf(regionId)].flat()).toEqual([3, 3, 3, 3, 3, 3])
})
