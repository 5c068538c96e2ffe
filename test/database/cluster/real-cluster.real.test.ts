import { chmod, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { needsLinux, needsUnix } from '#test/support/skip'
import { RealCluster } from './real-cluster'

let cluster: RealCluster
afterEach(() => cluster.remove())

describe('a cluster over gRPC, RocksDB and files', () => {
  requireCapabilityOfAll('rocksdb')

  it('reopens a cluster of one coordinator and one store with its data', async () => {
    cluster = new RealCluster({ isolation: 'inline', topology: { coordinators: 1, stores: 1 } })
    const report = await cluster.start()
    expect(report.failed).toEqual([])
    await cluster.createRegion()
    await cluster.put('a', 'one')
    expect(await cluster.get('a')).toBe('one')
    await cluster.close()

    await cluster.start()
    expect(await cluster.get('a')).toBe('one')
    await cluster.put('a', 'two')
    expect(await cluster.get('a')).toBe('two')
  })

  // Windows has no file modes.
  it('makes the folders of nodes private', needsUnix('file modes'), async () => {
    cluster = new RealCluster({ isolation: 'inline', topology: { coordinators: 1, stores: 1 }, engine: 'memory' })
    await cluster.start()
    const folders = ['coordinator-1', 'store-1'].map((name) => join(cluster.host.directory, name))
    const modes = () => Promise.all(folders.map(async (folder) => (await stat(folder)).mode & 0o777))
    expect(await modes()).toEqual([0o700, 0o700])
    await cluster.close()
    for (const folder of folders) await chmod(folder, 0o755)
    await cluster.start()
    expect(await modes()).toEqual([0o700, 0o700])
  })

  // Other systems have no further loopback address.
  it(
    'works on 127.0.0.1 after it was created with another address',
    needsLinux('loopback addresses besides 127.0.0.1 by default'),
    async () => {
      cluster = new RealCluster({ isolation: 'worker', basePort: 0, topology: { coordinators: 1, stores: 3 } })
      await cluster.start({ host: '127.0.0.2' })
      const regionId = await cluster.createRegion()
      await cluster.put('a', 'one')
      expect(cluster.host.addresses().stores[0]).toMatch(/^127\.0\.0\.2:/)
      await cluster.close()

      await cluster.start()
      expect(cluster.host.addresses().stores[0]).toMatch(/^127\.0\.0\.1:/)
      expect(await cluster.get('a')).toBe('one')
      await cluster.host.killNode(await cluster.leaderOf(regionId))
      await cluster.put('a', 'two')
      expect(await cluster.get('a')).toBe('two')
    },
  )
})
