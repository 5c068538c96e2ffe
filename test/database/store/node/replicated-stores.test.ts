import { afterEach, expect, test } from 'vitest'
import type { EngineContext } from '#database/engine/engine-context'
import { regionOf } from '#database/rpc/messages/region'
import { testReplica } from '#test/database/engine/support/test-records'
import { regionsInLog } from '#test/database/raft/log/support/regions-in-log'
import { createCommand, definition, deleteCommand, PEERS, rangeOf } from '../support/region-messages'
import { commandProbe } from '../support/test-store'
import { ELECTION_TIMEOUT_MS, newRaftStores, type RaftStore } from './support/raft-stores'

const REGIONS = Array.from({ length: 30 }, (_, i) => i + 1)

let stores = newRaftStores()

afterEach(() => {
  for (const node of stores.simulation.nodes) node.kill()
  stores = newRaftStores()
})

const leadEverywhere = (running: readonly RaftStore[]): boolean =>
  REGIONS.every((regionId) => running.every(({ node }) => node.regions.find(regionId)?.leaderStoreId !== 0))

const problemsOf = (running: readonly RaftStore[]): readonly Error[] =>
  running.flatMap(({ failures, warnings }) => [...failures, ...warnings])

test('creates, restarts and deletes thirty regions on three stores', async () => {
  const { simulation, startOne, stopOne, all, until } = stores
  let running = await all(startOne)
  const beganMs = simulation.clock.monotonicMs()
  for (const { node } of running) await node.controller.submit(REGIONS.map((regionId) => createCommand(regionId)))
  await until(
    () => running.every(({ node }) => node.regions.list().length === REGIONS.length) && leadEverywhere(running),
  )
  // The first voters campaigned at once, without an election timeout.
  expect(simulation.clock.monotonicMs() - beganMs).toBeLessThan(ELECTION_TIMEOUT_MS)

  for (const store of running) await stopOne(store)
  expect(problemsOf(running)).toEqual([])
  running = await all(startOne)
  const restartedMs = simulation.clock.monotonicMs()
  await until(() => leadEverywhere(running))
  expect(simulation.clock.monotonicMs() - restartedMs).toBeLessThan(ELECTION_TIMEOUT_MS)

  for (const { node } of running) await node.controller.submit(REGIONS.map((regionId) => deleteCommand(regionId)))
  await until(() => running.every(({ node }) => node.controller.pending.length === 0))
  for (const { node, manager } of running) {
    expect(node.regions.list()).toEqual([])
    expect([...manager.nodes]).toEqual([])
  }
  for (const storeId of PEERS) {
    expect(await regionsInLog(simulation.node(String(storeId)).disk)).toEqual([])
  }
  expect(problemsOf(running)).toEqual([])
  for (const store of running) await stopOne(store)
})

test('a replica that is still being created misses no committed entries of its group', async () => {
  const { startOne, stopOne, all, until, settle } = stores
  let goOn = (): void => undefined
  const held = new Promise<void>((resolve) => (goOn = resolve))
  const running = await all((storeId) =>
    startOne(storeId, {
      probe: commandProbe((_, stage) => (storeId === 20003 && stage === 'region.updateState' ? held : undefined)),
    }),
  )
  for (const { node } of running) await node.controller.submit([createCommand(1)])
  const [leader, , late] = running as [RaftStore, RaftStore, RaftStore]
  await until(() => leader.node.regions.find(1)?.leaderStoreId === leader.storeId)
  const context: EngineContext = { regionId: 1, epoch: { confVersion: 1, version: 1 } }
  const { startKey: key } = rangeOf(1)
  await settle(leader.engine.asyncWrite(context, { kind: 'put', entries: [{ key, value: key }] }))
  await until(() => late.engine.status(1)?.appliedIndex === leader.engine.status(1)?.lastIndex)
  expect(late.node.regions.find(1)?.state).toBe('NEW')
  goOn()
  await until(() => late.node.controller.pending.length === 0)
  const reader = await late.engine.newReader({ ...context, readMode: 'local' })
  expect(await reader.kvGet(key)).toEqual(key)
  expect(problemsOf(running)).toEqual([])
  for (const store of running) await stopOne(store)
})

test('a starting store deletes the unused log of a region whose record was lost in a crash', async () => {
  const { simulation, startOne, stopOne, settle } = stores
  const { disk } = simulation.node('20001')
  const before = await startOne(20001)
  // The log becomes durable before the record, as it does after a split.
  await settle(before.engine.addRegion(testReplica(regionOf(definition(1))), { voters: PEERS, learners: [] }))
  await stopOne(before)
  expect(await regionsInLog(disk)).toEqual([1])
  await stopOne(await startOne(20001))
  expect(await regionsInLog(disk)).toEqual([])
})
