import { afterEach, describe, expect, it } from 'vitest'
import { simulatedEnv, type Simulation } from '#base/env/simulated'
import { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { PeerMessage } from '#database/raft/transport/peer-message'
import { KeyValueStateMachine, encodeCommand } from '#test/tools/simulation/group/key-value-state-machine'
import { InProcessNetwork } from '../support/in-process-transport'
import { members } from './support/test-group'

const STORES = [1, 2, 3]
const GROUPS = 20
const TIMING = { tickMs: 100, electionTimeoutMs: 1_000, heartbeatMs: 300 }
/** Elections begin after one to two timeouts. */
const FAILOVER_MS = 2 * TIMING.electionTimeoutMs + TIMING.heartbeatMs

const simulations: Simulation[] = []
afterEach(() => {
  for (const simulation of simulations.splice(0)) for (const node of simulation.nodes) node.kill()
})

/** Groups on three stores, which have just started. */
async function startGroups(timing = TIMING) {
  const simulation = simulatedEnv({ seed: 3 })
  simulations.push(simulation)
  const { clock } = simulation
  const network = new InProcessNetwork(clock, simulation.random)
  const regionIds = Array.from({ length: GROUPS }, (_, position) => position + 1)
  for (const id of STORES) simulation.addNode(String(id)).kill()
  const start = async (id: number) => {
    const env = simulation.node(String(id)).start()
    const manager = new RaftNodeManager({
      env,
      transport: network.join(id),
      directory: '/store',
      timing,
      settings: { readMode: 'lease', keepLogEntries: 0 },
      onFailure: (_regionId, error) => expect.unreachable(error.message),
      onWarning: (_regionId, error) => expect.unreachable(error.message),
    })
    for (const regionId of regionIds) {
      const persistence = {
        disk: env.disk,
        path: `/state/${regionId}`,
        onRequest: true,
        flushEveryEntries: Infinity,
      }
      const opening = manager.open({
        regionId,
        stateMachine: await clock.finish(KeyValueStateMachine.open(persistence)),
        initialMembers: members(...STORES),
      })
      await clock.finish(opening)
    }
    return manager
  }
  const managers = new Map<number, RaftNodeManager>()
  for (const id of STORES) managers.set(id, await start(id))
  const nodesOf = (regionId: number) => [...managers.values()].flatMap((manager) => manager.find(regionId) ?? [])
  const leaderOf = (regionId: number) => nodesOf(regionId).find((node) => node.isLeader)
  const areQuiescent = () => regionIds.every((regionId) => nodesOf(regionId).every(({ isQuiescent }) => isQuiescent))
  return { simulation, clock, network, managers, regionIds, nodesOf, leaderOf, areQuiescent, start }
}

async function quiescentGroups() {
  const groups = await startGroups()
  const { clock, network, areQuiescent } = groups
  await clock.runUntil(areQuiescent, { timeMs: 60_000 })
  expect(areQuiescent()).toBe(true)
  const sent: PeerMessage[] = []
  network.trace = ({ kind, message }) => {
    if (kind === 'sent') sent.push(message)
  }
  return { ...groups, sent }
}

it.each([
  { heartbeatTicks: 1, electionTicks: 2, quiesce: false },
  { heartbeatTicks: 2, electionTicks: 4, quiesce: false },
  { heartbeatTicks: 1, electionTicks: 4, quiesce: true },
  { heartbeatTicks: 3, electionTicks: 8, quiesce: true },
])('idle groups keep their leaders with heartbeats at $heartbeatTicks of $electionTicks ticks', async (row) => {
  const timing = { tickMs: 250, electionTimeoutMs: 250 * row.electionTicks, heartbeatMs: 250 * row.heartbeatTicks }
  const { simulation, clock, regionIds, leaderOf, areQuiescent } = await startGroups(timing)
  // The ticks of the stores then meet in every order.
  simulation.node('1').clock.setRate(1.01)
  const terms = () => regionIds.map((regionId) => leaderOf(regionId)?.status().term)
  await clock.runUntil(() => !terms().includes(undefined), { timeMs: 60_000 })
  const before = terms()
  await clock.advance(60_000)
  expect(terms()).toEqual(before)
  expect(areQuiescent()).toBe(row.quiesce)
})

describe('quiescent groups', () => {
  it('exchange one empty heartbeat per pair of stores', async () => {
    const { clock, sent, areQuiescent } = await quiescentGroups()
    await clock.advance(10 * TIMING.heartbeatMs)
    expect(areQuiescent()).toBe(true)
    expect(sent.every((message) => message.kind === 'heartbeats' && message.beats.length === 0)).toBe(true)
    expect(sent.length).toBeLessThanOrEqual(10 * STORES.length * (STORES.length - 1))
  })

  it('replace a leader that has diverged, which takes no more entries', async () => {
    const { clock, leaderOf } = await quiescentGroups()
    const diverged = leaderOf(1)
    const { log } = diverged?.coreStatus() ?? {}
    diverged?.markDiverged()
    expect(leaderOf(1)).toBeUndefined()
    await clock.advance(2 * FAILOVER_MS)
    expect(leaderOf(1)?.isReady).toBe(true)
    expect(diverged?.coreStatus().log).toEqual(log)
  })

  it('delete their snapshots, and start again without them', async () => {
    const { simulation, clock, nodesOf, areQuiescent, start } = await quiescentGroups()
    const snapshots = (id: number) =>
      [...simulation.node(String(id)).disk.visibleFiles().keys()].filter((path) => path.includes('/snapshot_'))
    await clock.finish(Promise.all(nodesOf(1).map((node) => node.saveSnapshot())))
    expect(STORES.flatMap(snapshots)).toHaveLength(STORES.length)
    nodesOf(1).forEach((node) => node.wake())
    await clock.runUntil(() => STORES.flatMap(snapshots).length === 0, { timeMs: 60_000 })
    expect(areQuiescent()).toBe(true)
    simulation.node('1').crash({ writes: 'none', names: 'none' })
    const restarted = await start(1)
    expect(restarted.find(1)?.status().appliedIndex).toBeGreaterThan(0)
  })

  it('look healthy', async () => {
    const { clock, regionIds, leaderOf, nodesOf } = await quiescentGroups()
    await clock.advance(60_000)
    for (const regionId of regionIds) {
      const { stableFollowers, unstableFollowers } = leaderOf(regionId)!.status()
      expect([...stableFollowers.values()]).toMatchObject([{ valid: true }, { valid: true }])
      expect(unstableFollowers.size).toBe(0)
      for (const node of nodesOf(regionId)) {
        expect(node.coreStatus()).toMatchObject({ isQuiescent: true, leader: leaderOf(regionId)!.id })
        expect(node.coreStatus().waitedTicks).toBeLessThan(TIMING.electionTimeoutMs / TIMING.tickMs)
      }
    }
  })

  it('wake for a write and quiesce again', async () => {
    const { clock, leaderOf, nodesOf, areQuiescent, managers } = await quiescentGroups()
    const manager = managers.get(leaderOf(1)!.id)!
    const node = manager.find(1) as unknown as { propose(command: Uint8Array): Promise<unknown> }
    const answer = node.propose(encodeCommand({ kind: 'put', key: 'k', value: 'v' }))
    expect(nodesOf(1).some(({ isQuiescent }) => isQuiescent)).toBe(true)
    expect(await clock.finish(answer)).toMatchObject({ kind: 'applied' })
    expect(nodesOf(2).every(({ isQuiescent }) => isQuiescent)).toBe(true)
    await clock.advance(20_000)
    expect(areQuiescent()).toBe(true)
    expect(new Set(nodesOf(1).map(({ applied }) => applied.index)).size).toBe(1)
  })

  it('have no lease, so that the first read asks a quorum', async () => {
    const { clock, leaderOf } = await quiescentGroups()
    await clock.advance(TIMING.electionTimeoutMs)
    expect(await clock.finish(leaderOf(1)!.readBarrier())).toMatchObject({ kind: 'readable', proof: 'quorum' })
    await clock.advance(TIMING.heartbeatMs + 10)
    expect(await clock.finish(leaderOf(1)!.readBarrier())).toMatchObject({ kind: 'readable', proof: 'lease' })
  })

  it('elect new leaders as fast as others when a store falls silent', async () => {
    const { simulation, clock, network, managers, regionIds, leaderOf } = await quiescentGroups()
    const lost = leaderOf(1)!.id
    await clock.advance(60_000)
    simulation.node(String(lost)).kill()
    network.partition([lost], STORES)
    managers.delete(lost)
    const areLed = () => regionIds.every((regionId) => leaderOf(regionId) !== undefined)
    expect(areLed()).toBe(false)
    // Some elections need a second attempt.
    await clock.runUntil(areLed, { timeMs: 2 * FAILOVER_MS })
    expect(areLed()).toBe(true)
  })

  it('notice that a store has restarted before it was missed', async () => {
    const { simulation, clock, managers, regionIds, leaderOf, areQuiescent, start } = await quiescentGroups()
    const restarted = leaderOf(1)!.id
    simulation.node(String(restarted)).kill()
    managers.set(restarted, await start(restarted))
    await clock.runUntil(() => regionIds.every((regionId) => leaderOf(regionId) !== undefined), { timeMs: 10_000 })
    for (const regionId of regionIds) expect(leaderOf(regionId)).toBeDefined()
    await clock.runUntil(areQuiescent, { timeMs: 20_000 })
    expect(areQuiescent()).toBe(true)
  })

  it('replace a leader that ends although its store continues', async () => {
    const { clock, network, managers, leaderOf } = await quiescentGroups()
    const old = leaderOf(1)!.id
    // The first message about it is lost.
    network.setAllLinks({ isCut: true })
    await clock.finish(managers.get(old)!.remove(1, { deleteFiles: false }))
    await clock.advance(TIMING.heartbeatMs)
    network.setAllLinks({ isCut: false })
    await clock.runUntil(() => leaderOf(1) !== undefined, { timeMs: 2 * FAILOVER_MS })
    expect(leaderOf(1)).toBeDefined()
  })

  it('step down if their leader was separated from all others', async () => {
    const { clock, network, leaderOf, managers } = await quiescentGroups()
    const old = leaderOf(1)!
    network.partition(
      [old.id],
      STORES.filter((id) => id !== old.id),
    )
    await clock.advance(2 * FAILOVER_MS)
    expect(old.isLeader).toBe(false)
    managers.delete(old.id)
    expect(leaderOf(1)).toBeDefined()
  })
})
