import { expect, it } from 'vitest'
import { StoreRegionState } from '#proto/dingodb/common_pb'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson } from '#tools/inspection/diagnosis/findings'

const COORDINATOR = 22_001
const STORES = [20_001, 20_002, 20_003]

/** The disks of the stores are slow, so that a test can act in the middle of a change. */
async function withTwoRegions() {
  const cluster = await TestCluster.start()
  const { client, simulated } = cluster
  const regionId = await cluster.createRegion()
  await cluster.run(client.regions.split(keyOf('m'), { wait: true }))
  await cluster.run(client.clock.sleep(20_000))
  const otherId = (await cluster.run(client.regions.list())).find(({ entry }) => entry.id !== regionId)?.entry.id ?? 0
  const slowDisks = STORES.map((id) => simulated.machine(id).disk.faults.add({ fault: { kind: 'delay', delayMs: 50 } }))
  return { cluster, regionId, otherId, slowDisks }
}

/** Lets the stores remove a region, while the coordinator cannot record that. */
async function removeUnnoticed(change: 'drop' | 'merge') {
  const { cluster, regionId, otherId, slowDisks } = await withTwoRegions()
  const { client, simulated } = cluster
  const countReplicas = async () => {
    const asked = STORES.map((storeId) => client.inspection.node(`127.0.0.1:${storeId}`).regionInfo([regionId]))
    const replicas = (await Promise.allSettled(asked)).flatMap((each) =>
      each.status === 'fulfilled' ? each.value : [],
    )
    return replicas.filter(({ state }) => state === StoreRegionState.NORMAL || state === StoreRegionState.MERGING)
      .length
  }
  await cluster.run(change === 'drop' ? client.regions.drop(regionId) : client.regions.merge(regionId, otherId))
  await cluster.until(async () => (await countReplicas()) < STORES.length)
  simulated.machine(COORDINATOR).disk.faults.add({ fault: { kind: 'hang' } })
  for (const fault of slowDisks) fault.remove()
  await cluster.until(async () => (await countReplicas()) === 0)
  return cluster
}

it.each(['drop', 'merge'] as const)('takes no %s for a loss while the coordinator cannot record it', async (change) => {
  const cluster = await removeUnnoticed(change)
  const { client } = cluster
  for (const waitMs of [0, 60_000]) {
    await cluster.run(client.clock.sleep(waitMs))
    const { findings } = await cluster.run(diagnoseCluster(client).then(verdictJson))
    expect(findings.map(({ problem }) => problem)).not.toContain('region-on-no-store')
    expect(findings.flatMap(({ steps }) => steps.map(({ action }) => action))).toEqual(['repair-disk'])
  }
})

it('still reports the loss of a region that was being merged', async () => {
  const { cluster, regionId, otherId } = await withTwoRegions()
  const { client, simulated, host } = cluster
  await cluster.run(client.regions.merge(regionId, otherId))
  await cluster.until(async () => (await client.regions.get(regionId)).entry.state === 'REGION_MERGING')
  await cluster.run(Promise.all(STORES.map((storeId) => simulated.loseDisk(storeId))))
  await cluster.run(Promise.all(STORES.map((storeId) => host.startNode(storeId))))
  await cluster.run(client.clock.sleep(20_000))
  expect((await cluster.run(client.regions.get(regionId))).entry.state).toBe('REGION_MERGING')
  const { findings } = await cluster.run(diagnoseCluster(client).then(verdictJson))
  const loss = findings.find(({ problem }) => problem === 'region-on-no-store')
  expect(loss).toMatchObject({ regionIds: [regionId, otherId], steps: [{ action: 'restore-backup' }] })
})

it('does not blame the network if a wiped store waits for a coordinator whose disk hangs', async () => {
  const cluster = await TestCluster.start()
  const { client, simulated, host } = cluster
  await cluster.createRegion()
  await cluster.put('ada', 'blue')
  await cluster.run(simulated.loseDisk(20_003))
  await cluster.run(client.clock.sleep(5_000))
  simulated.machine(COORDINATOR).disk.faults.add({ fault: { kind: 'hang' } })
  await cluster.run(host.startNode(20_003))
  await cluster.run(client.clock.sleep(60_000))
  const { findings } = await cluster.run(diagnoseCluster(client).then(verdictJson))
  expect(findings.map(({ problem }) => problem)).toContain('missing-replica')
  expect(findings.flatMap(({ steps }) => steps.map(({ action }) => action))).toEqual(['repair-disk'])
})
