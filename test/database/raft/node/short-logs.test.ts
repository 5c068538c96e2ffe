import { expect, onTestFinished, test, vi } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import type { EntryId } from '#database/raft/core/model/entry'
import { StoreLog } from '#database/raft/log/store-log'
import { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { RaftSettings } from '#database/raft/node/raft-node-options'
import { KeyValueStateMachine, encodeCommand } from '#test/tools/simulation/group/key-value-state-machine'
import { InProcessNetwork } from '../support/in-process-transport'
import { members } from './support/test-group'

const VALUE_BYTES = 100_000
const IDLE_MS = 10_000

/** Starts one group on the stores `running`, and waits for its leader. */
async function startGroup(voters: number[], running = voters, settings: Partial<RaftSettings> = {}) {
  const simulation = simulatedEnv({ seed: 1 })
  const { clock } = simulation
  const network = new InProcessNetwork(clock, simulation.random)
  const errors: unknown[] = []
  onTestFinished(() => {
    for (const node of simulation.nodes) node.kill()
    expect(errors).toEqual([])
  })
  const startStore = async (id: number) => {
    const { env } = simulation.nodes.find(({ name }) => name === String(id)) ?? simulation.addNode(String(id))
    const { disk } = env
    const manager = new RaftNodeManager({
      env,
      settings,
      transport: network.join(id),
      directory: '/store',
      timing: { tickMs: 100, electionTimeoutMs: 1_000, heartbeatMs: 300 },
      onFailure: (_regionId, error) => errors.push(error),
      onWarning: (_regionId, error) => errors.push(error),
    })
    const persistence = { disk, path: '/state', onRequest: true, flushEveryEntries: Infinity }
    const stateMachine = await KeyValueStateMachine.open(persistence)
    const node = await manager.open({ regionId: 1, stateMachine, initialMembers: members(...voters) })
    const logBytes = async () => {
      let bytes = 0
      for (const { name } of await disk.list('/store/raft')) bytes += (await disk.status(`/store/raft/${name}`))!.size
      return bytes
    }
    return { manager, node, stateMachine: stateMachine as { persist: () => Promise<EntryId> }, logBytes }
  }
  const stores = await clock.finish(Promise.all(running.map(startStore)))
  await clock.advance(IDLE_MS)
  const leader = stores.find(({ node }) => node.isLeader)!
  const put = async (count: number) => {
    const command = encodeCommand({ kind: 'put', key: 'k', value: 'v'.repeat(VALUE_BYTES) })
    for (let done = 0; done < count; done += 1) await clock.finish(leader.node.propose(command))
  }
  return { clock, stores, leader, put, startStore }
}

test.each([[[1]], [[1, 2, 3]]])('the idle stores %j keep only the newest entries on disk', async (voters) => {
  const { clock, stores, put } = await startGroup(voters)
  await put(30)
  await clock.advance(IDLE_MS)
  for (const { node, logBytes } of stores) {
    expect(node.log.lastIndex - node.log.firstIndex + 1).toBe(2)
    expect(await logBytes()).toBeLessThan(3 * VALUE_BYTES)
  }
})

test('an idle group keeps all of a short log', async () => {
  const { clock, leader, put } = await startGroup([1])
  await put(5)
  await clock.advance(IDLE_MS)
  expect(leader.node.log.firstIndex).toBe(2)
})

test('an idle group keeps the entries that a stopped member lacks', async () => {
  const { clock, stores, put } = await startGroup([1, 2, 3], [1, 2])
  await put(10)
  await clock.advance(IDLE_MS)
  expect(stores.map(({ node }) => node.log.firstIndex)).toEqual([2, 2])
})

test('a busy store removes compacted entries from its disk when it stops', async () => {
  const { clock, leader, put } = await startGroup([1], [1], { snapshotLogGap: 5, keepLogEntries: 0 })
  await put(40)
  expect(await leader.logBytes()).toBeGreaterThan(40 * VALUE_BYTES)
  await clock.finish(leader.manager.close())
  expect(await leader.logBytes()).toBeLessThan(10 * VALUE_BYTES)
})

test('a group shortens its log even if a flush was running when it quiesced', async () => {
  const { clock, leader, put } = await startGroup([1], [1], { snapshotLogGap: 25 })
  const { stateMachine, node } = leader
  const persist = stateMachine.persist.bind(stateMachine)
  vi.spyOn(stateMachine, 'persist').mockImplementationOnce(() => clock.sleep(IDLE_MS).then(persist))
  await put(30)
  await clock.advance(2 * IDLE_MS)
  expect(node.log.lastIndex - node.log.firstIndex + 1).toBe(2)
})

test('a store without open groups does not count as idle, because it may be starting', async () => {
  const { clock, leader } = await startGroup([1])
  await clock.finish(leader.manager.remove(1, { deleteFiles: false }))
  const shrink = vi.spyOn(StoreLog.prototype, 'shrink')
  onTestFinished(() => shrink.mockRestore())
  await clock.advance(IDLE_MS)
  expect(shrink).not.toHaveBeenCalled()
})

test('the first write after an idle compaction does not flush the state', async () => {
  const { clock, leader, put } = await startGroup([1])
  await put(30)
  await clock.advance(IDLE_MS)
  const persist = vi.spyOn(leader.stateMachine, 'persist')
  await put(1)
  await clock.advance(IDLE_MS)
  expect(persist).not.toHaveBeenCalled()
})

test('a group shortens its log even if it quiesces again during the flush of an earlier idle time', async () => {
  const { clock, leader, put } = await startGroup([1])
  const { stateMachine, node } = leader
  const persist = stateMachine.persist.bind(stateMachine)
  vi.spyOn(stateMachine, 'persist').mockImplementationOnce(() => clock.sleep(3 * IDLE_MS).then(persist))
  await put(10)
  await clock.advance(IDLE_MS)
  await put(30)
  await clock.advance(10 * IDLE_MS)
  expect(node.log.lastIndex - node.log.firstIndex + 1).toBe(2)
})

test.each([[[1]], [[1, 2, 3]]])('the busy stores %j keep only the newest entries when they stop', async (voters) => {
  const { clock, stores, put, startStore } = await startGroup(voters)
  await put(30)
  await clock.advance(10)
  const { lastIndex } = stores[0]!.node.log
  await clock.finish(Promise.all(stores.map(({ manager }) => manager.close())))
  for (const { logBytes } of stores) expect(await logBytes()).toBeLessThan(3 * VALUE_BYTES)
  for (const { node } of await clock.finish(Promise.all(voters.map(startStore)))) {
    expect([node.log.firstIndex, node.applied.index]).toEqual([lastIndex - 1, lastIndex])
  }
})

test('a store keeps its whole log when it stops and cannot flush the state', async () => {
  const { clock, leader, put } = await startGroup([1])
  await put(30)
  vi.spyOn(leader.stateMachine, 'persist').mockRejectedValue(new Error('The disk is full.'))
  await clock.finish(leader.manager.close())
  expect(await leader.logBytes()).toBeGreaterThan(30 * VALUE_BYTES)
})

test('a replica that is being deleted does not flush the state', async () => {
  const { clock, leader, put } = await startGroup([1])
  await put(30)
  const persist = vi.spyOn(leader.stateMachine, 'persist')
  await clock.finish(leader.manager.remove(1, { deleteFiles: true }))
  expect(persist).not.toHaveBeenCalled()
})
