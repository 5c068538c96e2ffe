import { rm } from 'node:fs/promises'
import { resolve } from 'node:path'
import { RealDisk } from '#base/env/real'
import { simulatedEnv } from '#base/env/simulated'
import { loadUpperEngine } from '#database/cluster/engines/load-upper-engine'
import { GuardedEngine } from '#database/engine/added/guarded-engine'
import { MemEngine, RocksEngine } from '#database/engine/single-replica/single-replica-engine'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { noProbe } from '#database/tracing/trace-probe'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { engineConformance } from './conformance/engine-conformance'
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

engineConformance('the template of an added Engine', 'single replica', async () => {
  const loaded = await loadUpperEngine(resolve('resources/engines/my-upper-engine.mjs'))
  const storage = { disk: simulatedEnv({ seed: 1 }).addNode('store').env.disk, directory: '/data' }
  return singleReplicaFixture(
    ({ env, ...options }) =>
      new GuardedEngine({ ...options, ...env, name: 'cached', loaded, probe: noProbe, onFailure: () => undefined }),
    () => RawMemEngine.open({ columnFamilies, storage }),
    async () => undefined,
  )
})
