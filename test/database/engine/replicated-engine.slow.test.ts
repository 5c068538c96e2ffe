import { expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { ClusterClient } from '#database/client/cluster-client'
import type { LoadedEngine } from '#database/engine/added/guarded-engine'
import type { UpperEngineModule } from '#database/engine/added/upper-engine-module'
import { storeIdsOf } from '#database/model/region'
import { StorageEngine } from '#proto/dingodb/common_pb'
import { keyOf, raftStates } from '#test/support/raft-region'
import { FATAL_VALUE, stagedEngine } from '#test/support/staged-engine'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { loadTemplate } from '#test/tools/workbench/upper/planted-engines'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

const NAME = 'my-replicated-engine'
const range = { start: keyOf('a'), end: keyOf('z') }

async function start(loaded: LoadedEngine, stores = 3) {
  const options = { topology: { coordinators: 1, stores }, engines: { added: [loaded] } }
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), options)
  await simulated.run(simulated.host.start())
  return new SteppedCluster(simulated)
}

const createRegion = (cluster: SteppedCluster) =>
  cluster.run(cluster.client.regions.create({ name: 'mine', range, engine: NAME }))

const replicated = (createEngine: UpperEngineModule['createEngine']): LoadedEngine => ({
  ...stagedEngine,
  module: { name: NAME, replicated: true, createEngine },
})

it('gives a table on a replicated Engine three replicas, and refuses them to another Engine', async () => {
  const cluster = await start(await loadTemplate([], 'replicated'))
  const { definition } = await cluster.run(cluster.client.tables.create({ name: 'demo', engine: NAME }))
  expect(definition).toMatchObject({ replica: 3, storeEngine: StorageEngine.STORE_ENG_RAFT_STORE })

  const other = await start(stagedEngine)
  const creation = other.client.tables.create({ name: 'demo', engine: 'cached', replicas: 3 })
  await expect(other.run(creation)).rejects.toMatchObject({ code: 'DINGODB_ERROR' })
})

it('keeps the rows and the Engine of a region that is split, merged and moved', async () => {
  const cluster = await start(await loadTemplate([], 'replicated'), 4)
  const { regions } = cluster.client
  const regionId = await createRegion(cluster)
  await cluster.put('bob', '1')
  expect(await cluster.get('bob')).toBe('1')

  const childId = await cluster.run(regions.split(keyOf('m'), { wait: true }))
  expect((await cluster.run(regions.get(childId))).entry).toMatchObject({ addedEngine: NAME })
  await cluster.put('bob', '2')
  await cluster.run(regions.merge(childId, regionId, { wait: true }))
  expect(await cluster.get('bob')).toBe('2')

  const before = storeIdsOf((await cluster.run(regions.get(regionId))).entry)
  const spare = cluster.host.nodes().find(({ role, nodeId }) => role === 'store' && !before.includes(nodeId))!
  await cluster.run(regions.setStores(regionId, [...before.slice(1), spare.nodeId], { wait: true }))
  await cluster.run(regions.transferLeadership(regionId, spare.nodeId))
  expect(await cluster.get('bob')).toBe('2')
})

it('reports to the Engine when its store begins and ceases to lead', async () => {
  const events: boolean[][] = []
  const cluster = await start(
    replicated(({ createRaftKvEngine }) => {
      const own: boolean[] = []
      events.push(own)
      return createRaftKvEngine({ onLeadershipChange: (_regionId, isLeader) => own.push(isLeader) })
    }),
  )
  const regionId = await createRegion(cluster)
  for (const storeId of storeIdsOf((await cluster.run(cluster.client.regions.get(regionId))).entry))
    await cluster.run(cluster.client.regions.transferLeadership(regionId, storeId))
  await cluster.put('bob', '1')
  expect(events.map(String).sort()).toEqual(['true', 'true,false', 'true,false'])
})

it("shows the author's stages around those of RaftKvEngine", async () => {
  const cluster = await start(await loadTemplate([], 'replicated'))
  await createRegion(cluster)
  const traceId = await cluster.tracePut('bob', '1')
  await cluster.until(() => cluster.controller.trace(traceId).stages.some(({ stage }) => stage === 'client.result'))
  const names = cluster.controller.trace(traceId).stages.map(({ stage }) => stage)
  const expected = ['storage.kvPut', 'engine.custom', 'engine.asyncWrite', 'raftNode.propose', 'closure.run']
  expect(names.filter((name) => expected.includes(name))).toEqual(expected)
})

it('fails only the requests of a region whose Engine has thrown, and keeps its Raft group running', async () => {
  const cluster = await start(
    replicated(({ createRaftKvEngine }) => {
      const raft = createRaftKvEngine()
      return {
        ...raft,
        async asyncWrite(context, datum) {
          if ('entries' in datum && String(datum.entries[0]?.value) === String(new TextEncoder().encode(FATAL_VALUE)))
            throw new Error('planted')
          return raft.asyncWrite(context, datum)
        },
      }
    }),
  )
  const { client, host } = cluster
  const regionId = await createRegion(cluster)
  await cluster.put('bob', '1')
  await expect(cluster.put('bob', FATAL_VALUE)).rejects.toThrow(/planted.*cached\.ts:7/)
  await expect(cluster.get('bob')).rejects.toThrow('planted')

  const { entry, status } = await cluster.run(client.regions.get(regionId))
  const follower = storeIdsOf(entry).find((storeId) => storeId !== status.lastLeaderId)!
  await cluster.run(client.regions.transferLeadership(regionId, follower))
  await cluster.put('bob', '2')
  await cluster.until(async () => new Set(await raftStates(host, client, regionId)).size === 1)
})

it('reports an unknown outcome for a write whose Engine throws after Raft has taken it', async () => {
  const cluster = await start(
    replicated(({ createRaftKvEngine }) => {
      const raft = createRaftKvEngine()
      return {
        ...raft,
        asyncWrite: (...call) => raft.asyncWrite(...call).then(() => Promise.reject(new Error('planted'))),
      }
    }),
  )
  await createRegion(cluster)
  const { env, simulated, host } = cluster
  const client = new ClusterClient({
    ...env,
    channels: simulated.createChannels(),
    coordinators: host.addresses().coordinators,
  })
  const error = { code: 'CLIENT_OUTCOME_UNKNOWN', message: expect.stringContaining('planted') }
  await expect(cluster.run(client.kv.put(keyOf('bob'), keyOf('1')))).rejects.toMatchObject(error)
})

it('refuses rows that a replicated Engine writes past the log', async () => {
  const cluster = await start(
    replicated(({ createRaftKvEngine, mvcc }) => {
      let opened: ReturnType<typeof mvcc.openRegion>
      return {
        ...createRaftKvEngine(),
        addRegion: async (replica) => void (opened = mvcc.openRegion(replica)),
        asyncWrite: async (context, datum) => (await opened).write(context, datum),
      }
    }),
  )
  await createRegion(cluster)
  await expect(cluster.put('bob', '1')).rejects.toThrow('The store refuses a batch')
})

it.each<[string, Partial<UpperEngineModule>]>([
  ['needs "replicated: true"', { replicated: false }],
  ['does not call createRaftKvEngine', { createEngine: (host) => stagedEngine.module.createEngine(host) }],
])('says of an Engine that it %s', async (reason, change) => {
  const { module, source } = replicated((host) => host.createRaftKvEngine())
  const options = { engines: { added: [{ source, module: { ...module, ...change } }] } }
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), options)
  const warnings: string[] = []
  simulated.host.subscribe((event) => void (event.kind === 'warning' && warnings.push(event.warning.message)))
  await simulated.run(simulated.host.start())
  expect(warnings[0]).toContain(reason)
})

it('keeps the rows of a table while its Engine is no longer replicated, and says why it cannot be used', async () => {
  const module = { ...replicated((host) => host.createRaftKvEngine()).module }
  const cluster = await start({ ...stagedEngine, module })
  const restartWith = async (code: UpperEngineModule) => {
    Object.assign(module, code)
    for (const { nodeId, role } of cluster.host.nodes()) {
      if (role === 'store') await cluster.run(cluster.host.restartNode(nodeId))
    }
  }
  await createRegion(cluster)
  await cluster.put('bob', '1')
  const original = { ...module }
  await restartWith({ ...stagedEngine.module, name: NAME, replicated: false })
  await expect(cluster.get('bob')).rejects.toThrow('was created while the Engine')
  await restartWith(original)
  expect(await cluster.get('bob')).toBe('1')
})
