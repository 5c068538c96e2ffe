import { rm } from 'node:fs/promises'
import { RealDisk } from '../../../src-main/base/env/real'
import { simulatedEnv } from '../../../src-main/base/env/simulated'
import { engineConformance } from './conformance/engine-conformance'
import { MemEngine, RocksEngine } from '../../../src-main/database/engine/single-replica/single-replica-engine'
import { RawMemEngine } from '../../../src-main/database/raw-engines/memory/raw-mem-engine'
import { RawRocksEngine } from '../../../src-main/database/raw-engines/rocks/raw-rocks-engine'
import { replicatedFixture } from './support/replicated-fixture'
import { singleReplicaFixture } from './support/single-replica-fixture'
import { temporaryDiskDirectory } from '../../support/temporary-disk-directory'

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
