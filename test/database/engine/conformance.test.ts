import { rm } from 'node:fs/promises'
import { RealDisk } from '#base/env/real'
import { simulatedEnv } from '#base/env/simulated'
import { MemEngine, RocksEngine } from '#database/engine/single-replica/single-replica-engine'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { engineConformance } from './conformance/engine-conformance'
import { SmallEngine } from './small-engine'
import { replicatedFixture } from './support/replicated-fixture'
import { singleReplicaFixture } from './support/single-replica-fixture'

const columnFamilies = ['meta', 'data', 'lock', 'write']

engineConformance('RaftKvEngine', 'replicated', () => replicatedFixture())
engineConformance('RaftKvEngine with leases', 'replicated', () => replicatedFixture({ readMode: 'lease' }))

engineConformance('RocksEngine', 'single replica', async () => {
  const directory = await temporaryDiskDirectory('rocks-engine-')
  return singleReplicaFixture(
    (options) => new RocksEngine(options),
    () => RawRocksEngine.open({ directory: `${directory}/data`, columnFamilies, disk: new RealDisk() }),
    () => rm(directory, { recursive: true, force: true }),
  )
})

engineConformance('MemEngine', 'single replica', async () => {
  const storage = { disk: simulatedEnv({ seed: 1 }).addNode('store').env.disk, directory: '/data' }
  return singleReplicaFixture(
    (options) => new MemEngine(options),
    () => RawMemEngine.open({ columnFamilies, storage }),
    async () => undefined,
  )
})

engineConformance('SmallEngine', 'single replica', async () => {
  const storage = { disk: simulatedEnv({ seed: 1 }).addNode('store').env.disk, directory: '/data' }
  return singleReplicaFixture(
    (options) => new SmallEngine(options),
    () => RawMemEngine.open({ columnFamilies, storage }),
    async () => undefined,
  )
})
