import { expect, test } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { TestCluster } from '#test/support/test-cluster'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

const STORE = 20_001

/** Its stores keep their data when they end. */
async function startCluster(stores: number): Promise<TestCluster> {
  const options = { topology: { coordinators: 1, stores }, engine: 'durable' } as const
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), options)
  await simulated.run(simulated.host.start())
  return new TestCluster(simulated)
}

/** Kills the first store and damages the first record of its Raft log. @returns the folders of the store */
async function damageLog(cluster: TestCluster) {
  const { host } = cluster
  const { disk } = cluster.simulated.machine(STORE)
  const files = () => [...disk.visibleFiles().keys()].filter((path) => path.includes('/store-1/'))
  await cluster.run(host.killNode(STORE))
  const path = files().find((each) => each.includes('/raft/log_')) ?? ''
  disk.damage(path, { position: 8, length: 4 })
  return { path, folders: () => [...new Set(files().map((each) => each.split('/store-1/')[1]?.split('/')[0] ?? ''))] }
}

test('a store with a damaged log copies its data from the others, and keeps the old files', async () => {
  const cluster = await startCluster(3)
  await cluster.createRegion()
  await cluster.put('a', '1')
  const warnings: string[] = []
  cluster.host.subscribe((event) => {
    if (event.kind === 'warning') warnings.push(event.warning.message)
  })
  const { path, folders } = await damageLog(cluster)
  await cluster.run(cluster.host.startNode(STORE))
  expect(warnings).toEqual([expect.stringContaining(path)])
  // That is advice for a store that does not start.
  expect(warnings[0]).not.toContain('backup')
  expect(folders()).toContain('damaged-1')
  // The others have no majority without it.
  await cluster.run(cluster.env.clock.sleep(10_000))
  await cluster.run(cluster.host.killNode(STORE + 1))
  await cluster.put('b', '2')
  expect([await cluster.get('a'), await cluster.get('b')]).toEqual(['1', '2'])
})

test('a store with a damaged log keeps its files in place if it has writes that the others have lost', async () => {
  const cluster = await startCluster(3)
  const record = new TextEncoder().encode(JSON.stringify({ regionIds: [await cluster.createRegion()] }))
  await cluster.put('a', '1')
  const { folders } = await damageLog(cluster)
  await cluster.run(cluster.simulated.machine(STORE).disk.replaceFile('/cluster/store-1/diverged.json', record))
  await expect(cluster.run(cluster.host.startNode(STORE))).rejects.toMatchObject({ code: 'RAFT_LOG_DAMAGED' })
  expect(folders()).not.toContain('damaged-1')
})

test('a store whose last log record is damaged, although it was applied, copies its data from the others', async () => {
  const cluster = await startCluster(3)
  await cluster.createRegion()
  await cluster.put('a', 'the last value')
  await cluster.run(cluster.env.clock.sleep(1_000))
  await cluster.run(cluster.host.killNode(STORE))
  const { disk } = cluster.simulated.machine(STORE)
  for (const [path, bytes] of disk.visibleFiles()) {
    if (path.includes('/store-1/raft/log_'))
      disk.damage(path, { position: Buffer.from(bytes).indexOf('last value'), length: 1 })
  }
  await expect(cluster.run(cluster.host.startNode(STORE))).rejects.toMatchObject({ details: { state: 'failed' } })
  await cluster.run(cluster.env.clock.sleep(20_000))
  await cluster.run(cluster.host.killNode(STORE + 1))
  await cluster.put('b', '2')
  expect(await cluster.get('a')).toBe('the last value')
})

test('a region of MemEngine does not keep a store with a damaged log from starting', async () => {
  const cluster = await startCluster(3)
  await cluster.createRegion()
  await cluster.put('a', '1')
  await cluster.run(cluster.client.tables.create({ name: 'cache', engine: 'memory', storeId: STORE }))
  const { folders } = await damageLog(cluster)
  await cluster.run(cluster.host.startNode(STORE))
  expect(folders()).toContain('damaged-1')
  const store = cluster.client.inspection.node(
    cluster.host.nodes().find(({ nodeId }) => nodeId === STORE)?.serverAddress ?? '',
  )
  await cluster.until(async () => (await store.storeContents(0)).regionCounts['memory'] === 1)
})

test('a store with a damaged log keeps its data while the others have no majority', async () => {
  const cluster = await startCluster(3)
  await cluster.createRegion()
  await cluster.put('a', '1')
  // Another store leads from now on, and does not notice at once that it is alone.
  await cluster.run(cluster.host.killNode(STORE))
  await cluster.put('b', '2')
  await cluster.run(cluster.host.startNode(STORE))
  await cluster.run(cluster.env.clock.sleep(5_000))
  const { folders } = await damageLog(cluster)
  await cluster.run(cluster.host.killNode(STORE + 2))
  await expect(cluster.run(cluster.host.startNode(STORE))).rejects.toMatchObject({ code: 'RAFT_LOG_DAMAGED' })
  expect(folders()).not.toContain('damaged-1')
})

test('a store with a damaged log does not start if it has the only copy, and changes nothing', async () => {
  const cluster = await startCluster(1)
  await cluster.createRegion()
  await cluster.put('a', '1')
  const { path, folders } = await damageLog(cluster)
  const before = folders()
  await expect(cluster.run(cluster.host.startNode(STORE))).rejects.toMatchObject({
    code: 'RAFT_LOG_DAMAGED',
    message: expect.stringContaining(path),
  })
  expect(folders()).toEqual(before)
})
