import { create } from '@bufbuild/protobuf'
import { expect, onTestFinished, test } from 'vitest'
import { countCovered, type CoveragePoint } from '#base/coverage-points'
import type { EngineContext } from '#database/engine/engine-context'
import { LocalNetwork } from '#database/rpc/local/local-network'
import { ServiceRegistry } from '#database/rpc/service-registry'
import type { CoordinatorCalls } from '#database/store/store-node-options'
import { RegionState } from '#proto/dingodb/common_pb'
import { GetRegionMapResponseSchema } from '#proto/dingodb/coordinator_pb'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'
import { createCommand, definition, PEERS, rangeOf } from '../support/region-messages'
import { FakeCoordinators } from '../support/test-store'
import { newRaftStores, type RaftStore } from './support/raft-stores'

const REGION = 1
const context: EngineContext = { regionId: REGION, epoch: { confVersion: 1, version: 1 } }
const { startKey } = rangeOf(REGION)
const keyOf = (index: number) => Uint8Array.from([...startKey, index])

/** Three connected stores, and coordinators that know a region once it is created, and transfer its leadership. */
function newWorld(regionDefinition = definition(REGION), state = RegionState.REGION_NORMAL) {
  const stores = newRaftStores()
  const network = new LocalNetwork(stores.simulation.clock)
  const running = new Map<number, RaftStore>()
  const servers = new Map<number, { close(): void }>()
  const base = new FakeCoordinators()
  let isCreated = false
  const leader = () => [...running.values()].find(({ engine }) => engine.status(REGION)?.raftState === 'STATE_LEADER')
  const call = async (method: { readonly name: string }, request: never) => {
    if (method.name === 'GetRegionMap') {
      if (!isCreated) return create(GetRegionMapResponseSchema)
      const region = { id: BigInt(REGION), state, definition: regionDefinition }
      // The coordinators' clock is ahead.
      const createTimestamp = 2n ** 42n
      return create(GetRegionMapResponseSchema, { regionmap: { regions: [{ ...region, createTimestamp }] } })
    }
    if (method.name === 'TransferLeaderRegion') {
      await leader()?.engine.transferLeader(REGION, Number((request as { leaderStoreId: bigint }).leaderStoreId))
    }
    return base.call(method as never, request)
  }
  const coordinators = { call: call as unknown as CoordinatorCalls['call'] }
  const start = async (storeId: number): Promise<RaftStore> => {
    const address = `127.0.0.1:${storeId}`
    const store = await stores.startOne(storeId, { coordinators, stores: network.channels(address) })
    const server = new ServiceRegistry()
    store.node.registerServices({ server, raft: new ServiceRegistry() })
    servers.set(storeId, network.serve(address, server))
    running.set(storeId, store)
    return store
  }
  const publishRegion = async () => {
    // Coordinators give new regions only to stores that have registered.
    await stores.simulation.clock.settle()
    isCreated = true
  }
  const createRegion = async () => {
    await publishRegion()
    for (const { node } of running.values()) await node.controller.submit([createCommand(REGION)])
  }
  const kill = (storeId: number) => {
    stores.simulation.node(String(storeId)).kill()
    servers.get(storeId)?.close()
    running.delete(storeId)
  }
  /** Restarts a store with an empty disk. */
  const startBlank = async (storeId: number, lostFolders: readonly string[]): Promise<RaftStore> => {
    const machine = stores.simulation.node(String(storeId))
    machine.start()
    for (const folder of lostFolders) await machine.env.disk.remove(folder)
    return start(storeId)
  }
  onTestFinished(() => {
    for (const node of stores.simulation.nodes) node.kill()
  })
  return { ...stores, running, leader, start, publishRegion, createRegion, kill, startBlank }
}

type World = ReturnType<typeof newWorld>
let world: World

async function write({ leader, settle, until }: World, index: number): Promise<void> {
  await until(() => leader() !== undefined)
  const entries = [{ key: keyOf(index), value: Uint8Array.of(index) }]
  await settle(leader()?.engine.asyncWrite(context, { kind: 'put', entries }) ?? Promise.reject(new Error('none')))
}

test.each([
  ['its disk', ['/data', '/store']],
  ['its data, but not its logs,', ['/data']],
])('a store that lost %s restores its replicas from the others and then votes again', async (_what, lostFolders) => {
  world = newWorld()
  for (const storeId of PEERS) await world.start(storeId)
  await world.createRegion()
  for (let index = 0; index < 10; index++) await write(world, index)

  const lost = world.leader()?.storeId ?? 0
  world.kill(lost)
  await write(world, 10)
  const blank = await world.startBlank(lost, lostFolders)
  const lastIndex = () => world.leader()?.engine.status(REGION)?.lastIndex ?? Infinity
  await world.until(() => (blank.engine.status(REGION)?.appliedIndex ?? 0) >= lastIndex())
  const reader = await blank.engine.newReader({ ...context, readMode: 'local' })
  for (let index = 0; index <= 10; index++) expect(await reader.kvGet(keyOf(index))).toEqual(Uint8Array.of(index))
  expect([blank.failures, blank.warnings]).toEqual([[], []])

  // The others have no majority without it.
  const another = PEERS.find((storeId) => storeId !== lost && storeId !== world.leader()?.storeId) ?? 0
  world.kill(another)
  await write(world, 11)
})

test('a store that lost its disk restores replicas of regions that are being merged, too', async () => {
  world = newWorld(definition(REGION), RegionState.REGION_MERGING)
  for (const storeId of PEERS) await world.start(storeId)
  await world.createRegion()
  await write(world, 0)
  const [lost = 0] = PEERS
  world.kill(lost)
  const blank = await world.startBlank(lost, ['/data', '/store'])
  await world.until(() => (blank.engine.status(REGION)?.appliedIndex ?? 0) > 1)
  expect(blank.node.regions.find(REGION)?.lostBeforeTerm).toBeGreaterThan(0)
})

test('a store that lost its disk just after a split gets the new region from the others, which have its data', async () => {
  const child = definition(REGION, { version: 2n })
  world = newWorld(child, RegionState.REGION_NEW)
  const [first = 0, second = 0, lost = 0] = PEERS
  const others = [await world.start(first), await world.start(second)]
  await world.publishRegion()
  const blank = await world.start(lost)
  await world.simulation.clock.advance(3_000)
  expect(blank.node.regions.list()).toEqual([])
  for (const { node } of others) await node.controller.submit([createCommand(REGION, child)])
  await world.until(() => (blank.engine.status(REGION)?.appliedIndex ?? 0) > 1)
  expect(blank.node.regions.find(REGION)?.lostBeforeTerm).toBeGreaterThan(0)
})

test('a lost replica is not restored from a snapshot that is older than a merge which the coordinators know', async () => {
  world = newWorld(definition(REGION, { version: 2n }))
  for (const storeId of PEERS) await world.start(storeId)
  await world.createRegion()
  await write(world, 0)
  const [lost = 0] = PEERS
  world.kill(lost)
  const blank = await world.startBlank(lost, ['/data', '/store'])
  await world.until(() => blank.engine.status(REGION) !== undefined)
  await world.simulation.clock.advance(10_000)
  expect(blank.engine.status(REGION)?.appliedIndex).toBe(0)

  // Any change of the range leads to the next version.
  const split = { kind: 'split', jobId: 9, childId: 5, key: keyOf(0) } as const
  await world.settle(world.leader()?.engine.changeRegion(context, split) ?? Promise.reject(new Error('none')))
  await world.until(() => (blank.engine.status(REGION)?.appliedIndex ?? 0) > 1)
})

test('a store that restarts during the recovery still restores its other lost replicas', async () => {
  world = newWorld()
  for (const storeId of PEERS) await world.start(storeId)
  await world.createRegion()
  await write(world, 0)

  const [lost, other] = PEERS as [number, number, number]
  world.kill(lost)
  world.kill(other)
  const blank = await world.startBlank(lost, ['/data', '/store'])
  await blank.node.controller.submit([createCommand(REGION + 1)])
  await world.until(() => blank.node.regions.find(REGION + 1)?.state === 'NORMAL')
  await world.settle(blank.rawEngine.flush())
  world.kill(lost)
  world.simulation.node(String(other)).start()
  await world.start(other)

  const again = await world.startBlank(lost, [])
  await world.until(() => (again.engine.status(REGION)?.appliedIndex ?? 0) > 1)
  expect(await (await again.engine.newReader({ ...context, readMode: 'local' })).kvGet(keyOf(0))).toEqual(
    Uint8Array.of(0),
  )
})

test('reports a region as lost if no majority of its other replicas exists', async () => {
  world = newWorld(definition(REGION, { peers: [20_001] }))
  await world.createRegion()
  const store = await world.start(20_001)
  await world.until(() => store.warnings.length > 0)
  expect(store.warnings).toMatchObject([
    { code: 'REPLICA_LOST', message: expect.stringContaining('has lost its replica of region') as string },
  ])
  expect(store.node.regions.list()).toEqual([])
})

/** Store 2 has a replica and acknowledges a write, but the coordinators do not get its answer to CMD_CREATE. */
const unconfirmedReplica = `
@0/3000ms  disconnect store-2 to coordinator-1
@0/3000ms  disconnect store-2 to coordinator-2
@0/3000ms  disconnect store-2 to coordinator-3
@0/3100ms  table t
@0/4000ms  disconnect store-3
@0/4100ms  put t/k 1
@0/4500ms  lose-disk store-2
@0/4600ms  kill store-1
@0/4700ms  reconnect
@0/4800ms  start store-2`

const runs: ReadonlyArray<readonly [title: string, actions: string, reaches?: readonly CoveragePoint[]]> = [
  [
    'a store with a damaged log copies its data from the others, even if they start at the same time',
    `cluster 3+3
@0/3000ms  table t 3
@0/4000ms  put t/k 1
@0/5000ms  damage-log store-1
@0/5100ms  start store-1
@0/9000ms  put t/k 2
@0/14000ms damage-log store-2
@0/14000ms kill store-1
@0/14000ms kill store-3
@0/14100ms start store-1
@0/14100ms start store-2
@0/14100ms start store-3
@0/20000ms put t/k 3
@0/26000ms finish`,
  ],
  [
    'keeps a write if a store loses its disk before the creation of its replica is confirmed',
    `${unconfirmedReplica}
@0/9000ms  finish`,
  ],
  [
    'keeps a write if that store restarts, and loses its disk again, while it restores the replica',
    `${unconfirmedReplica}
@0/6500ms  kill store-2
@0/6600ms  start store-2
@0/8000ms  start store-1
@0/8300ms  lose-disk store-2
@0/8400ms  kill store-1
@0/8500ms  start store-2
@0/14000ms finish`,
  ],
  [
    'restores a replica that votes before the coordinators know it',
    // The leader applies slowly, so that all stores are disconnected before they can report the new member.
    `cluster 1+4
@0/3000ms  table t
@0/4000ms  put t/k 1
@0/4800ms  transfer t/k to store-2
@0/5400ms  slow-apply store-2 300
@0/5400ms  disconnect store-1 to coordinator-1
@0/5400ms  disconnect store-3 to coordinator-1
@0/5500ms  move t/k to store-4
@0/5650ms  slow-apply store-2 0
@0/5650ms  disconnect store-2 to coordinator-1
@0/5650ms  disconnect store-4 to coordinator-1
@0/7500ms  lose-disk store-4
@0/7500ms  reconnect
@0/7501ms  disconnect store-1 to coordinator-1
@0/7501ms  disconnect store-2 to coordinator-1
@0/7501ms  disconnect store-3 to coordinator-1
@0/7600ms  start store-4
@0/8000ms  put t/k 2
@0/9000ms  reconnect
@0/14000ms finish`,
    // The coordinators repeat the creation, and the store must treat the replica as lost.
    ['a store gets a missing replica again', 'a store restores a replica that was on its lost disk'],
  ],
  [
    'restores a replica if its store loses its disk before the region has a first leader',
    `cluster 1+3
@0/3000ms  disconnect store-1
@0/3000ms  disconnect store-3
@0/4000ms  table t
@0/6000ms  lose-disk store-2
@0/7000ms  start store-2
@0/12000ms finish`,
    ['a store restores a replica that was on its lost disk'],
  ],
  [
    'creates a region whose only store lost its disk before',
    // If the store were down, the coordinators would create the table only after the store restarted.
    `cluster 3+1
@0/3000ms  disk store-1 hang
@0/3100ms  table t
@0/3500ms  lose-disk store-1
@0/3600ms  start store-1
@0/9000ms  put t/k 1
@0/12000ms finish`,
    ['a new group begins again after a store has lost its disk'],
  ],
  [
    'creates a region whose stores all lost their disks before',
    `
@0/3000ms  kill store-1
@0/3000ms  kill store-2
@0/3000ms  kill store-3
@0/3100ms  table t 3
@0/3500ms  lose-disk store-1
@0/3500ms  lose-disk store-2
@0/3500ms  lose-disk store-3
@0/3600ms  start store-1
@0/3700ms  start store-2
@0/3800ms  start store-3
@0/9000ms  put t/k 1
@0/12000ms finish`,
    ['a new group begins again after a store has lost its disk'],
  ],
  [
    'creates a region if two of its stores lost their disks before, and one has an empty replica',
    `
@0/3000ms  kill store-1
@0/3000ms  kill store-2
@0/3100ms  table t 3
@0/4500ms  lose-disk store-1
@0/4500ms  lose-disk store-2
@0/4600ms  start store-1
@0/4600ms  start store-2
@0/9000ms  put t/k 1
@0/12000ms finish`,
    ['a new group begins again after a store has lost its disk'],
  ],
]

test.each(runs)('%s', async (_title, actions, reaches = []) => {
  const { result, reached } = await countCovered(() => replayRun(parseRun(`dingo-lab 1\nseed 1\n${actions}`)))
  expect(result.violation).toBeUndefined()
  for (const point of reaches) expect([...reached.keys()]).toContain(point)
})
