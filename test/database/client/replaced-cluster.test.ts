import { expect, test } from 'vitest'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'

test('a client finds a region that has an older epoch than its cache, after all nodes were restored', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  cluster.stopChecks()
  const { host, client } = cluster
  const disks = host.nodes().map(({ nodeId }) => cluster.simulated.machine(nodeId).disk)
  await cluster.createRegion()
  await cluster.put('a', 'before')
  await cluster.run(host.stop())
  const backups = disks.map((disk) => ({ disk, files: disk.visibleFiles() }))
  await cluster.run(host.start())
  await cluster.put('a', 'after')
  await cluster.run(cluster.env.clock.sleep(5_000))
  await cluster.run(client.regions.split(keyOf('m'), { wait: true }))
  await cluster.put('z', 'after')
  await cluster.run(host.stop())
  for (const { disk, files } of backups) {
    await cluster.run(disk.remove('/cluster'))
    for (const [path, bytes] of files) {
      await cluster.run(disk.makeDirectory(path.slice(0, path.lastIndexOf('/'))))
      await cluster.run(disk.replaceFile(path, bytes))
    }
  }
  await cluster.run(host.start())
  expect(await cluster.get('a')).toBe('before')
})
