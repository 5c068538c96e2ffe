import { afterEach, describe, expect, test } from 'vitest'
import { simulatedEnv, type Simulation } from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { RaftNode } from '#database/raft/node/raft-node'
import { RaftNodeManager, STORE_TIMING, type RaftNodeManagerOptions } from '#database/raft/node/raft-node-manager'
import type { MessageAction } from '#database/tracing/breakpoint'
import { noProbe, type TraceProbe } from '#database/tracing/trace-probe'
import {
  encodeCommand,
  KeyValueStateMachine,
  type KeyValueResult,
} from '#test/tools/simulation/group/key-value-state-machine'
import { regionsInLog } from '../log/support/regions-in-log'
import { InProcessNetwork } from '../support/in-process-transport'
import { members } from './support/test-group'

const STORES = [1, 2, 3]
const put = encodeCommand({ kind: 'put', key: 'k', value: 'v' })

interface Store {
  readonly manager: RaftNodeManager
  readonly failures: Array<readonly [number, SandboxError]>
}

const simulations: Simulation[] = []

function newStores(options: Partial<RaftNodeManagerOptions> = {}) {
  const simulation = simulatedEnv({ seed: 1 })
  simulations.push(simulation)
  const network = new InProcessNetwork(simulation.clock, simulation.random)
  const stores = STORES.map((id): Store => {
    const { env } = simulation.addNode(String(id))
    const failures: Store['failures'] = []
    const manager = new RaftNodeManager({
      env,
      transport: network.join(id),
      directory: '/store',
      timing: { tickMs: 100, electionTimeoutMs: 1_000, heartbeatMs: 100 },
      onFailure: (regionId, error) => failures.push([regionId, error]),
      onWarning: (regionId, error) => failures.push([regionId, error]),
      ...options,
    })
    return { manager, failures }
  })
  return { simulation, network, stores, disk: (id: number) => simulation.node(String(id)).disk }
}

const openGroup = async (stores: readonly Store[], regionId: number): Promise<Array<RaftNode<KeyValueResult>>> => {
  const initialMembers = members(...STORES)
  const nodes = []
  for (const { manager } of stores) {
    nodes.push(await manager.open({ regionId, stateMachine: new KeyValueStateMachine(), initialMembers }))
  }
  return nodes
}

afterEach(() => {
  for (const simulation of simulations.splice(0)) for (const node of simulation.nodes) node.kill()
})

describe('many groups on three stores', () => {
  test('many groups share one timer and one transport', async () => {
    const { simulation, stores } = newStores()
    const groups: Array<Array<RaftNode<KeyValueResult>>> = []
    for (let regionId = 1; regionId <= 50; regionId += 1) groups.push(await openGroup(stores, regionId))
    // One repeating timer per store, regardless of the number of groups.
    await simulation.clock.settle()
    expect(simulation.clock.pendingCount).toBe(3)
    const leaderOf = (nodes: ReadonlyArray<RaftNode<KeyValueResult>>) => nodes.find(({ isLeader }) => isLeader)
    await simulation.clock.runUntil(() => groups.every((nodes) => leaderOf(nodes) !== undefined), { timeMs: 30_000 })
    const answers = groups.map((nodes) => leaderOf(nodes)!.propose(put))
    await simulation.clock.advance(1_000)
    for (const answer of await Promise.all(answers)) expect(answer).toMatchObject({ kind: 'applied', result: true })
    // Random timeouts distribute the leaders.
    const leaders = new Set(groups.map((nodes) => leaderOf(nodes)!.id))
    expect(leaders.size).toBe(3)
    expect(stores.flatMap(({ failures }) => failures)).toEqual([])
  })

  test('reports the events of a node from its start to its removal', async () => {
    const { stores } = newStores()
    const { manager } = stores[0]!
    const events: string[] = []
    manager.onEvent(({ regionId, event: { kind } }) => {
      if (kind !== 'changed') events.push(`${kind}, ${manager.find(regionId) === undefined ? 'unlisted' : 'listed'}`)
    })
    await openGroup(stores, 7)
    await manager.remove(7, { deleteFiles: true })
    expect(events).toEqual(['started, unlisted', 'opened, listed', 'closed, unlisted', 'removed, unlisted'])
  })

  test('a listener that throws harms neither the leader nor its write', async () => {
    const { simulation, stores } = newStores()
    const nodes = await openGroup(stores, 7)
    const broken = () => {
      throw new Error('broken listener')
    }
    for (const { manager } of stores) manager.onEvent(broken)
    await simulation.clock.runUntil(() => nodes.some(({ isLeader }) => isLeader), { timeMs: 30_000 })
    const answer = nodes.find(({ isLeader }) => isLeader)!.propose(put)
    await simulation.clock.advance(1_000)
    expect(await answer).toMatchObject({ kind: 'applied' })
    expect(stores[0]?.failures[0]).toMatchObject([7, { message: expect.stringContaining('broken listener') as string }])
  })

  test('combines heartbeats while it traces them, except for one that a breakpoint pauses', async () => {
    const pauses: Array<Promise<MessageAction>> = []
    const probe: TraceProbe = {
      ...noProbe,
      isOn: true,
      wantsMessage: (type) => type === 'Heartbeat',
      enterMessage: (_regionId, stage) => ({
        resumed: stage === 'raft.send' ? pauses.pop() : undefined,
        leave: () => undefined,
      }),
    }
    const { simulation, network, stores } = newStores({ probe })
    await openGroup(stores, 7)
    await simulation.clock.advance(5_000)
    const sentAlone: string[] = []
    network.trace = ({ kind, message }) => {
      if (kind === 'sent' && message.kind === 'raft') sentAlone.push(message.message.type)
    }
    pauses.push(simulation.clock.sleep(550).then(() => ({ kind: 'deliver' })))
    await simulation.clock.advance(500)
    expect(sentAlone).toEqual([])
    await simulation.clock.advance(500)
    expect(sentAlone).toEqual(['Heartbeat', 'HeartbeatReply'])
  })

  test.each(['isOn', 'isStepping'])(
    'sends a commit index without a timer, which a pause would stop (%s)',
    async (state) => {
      const { simulation, network, stores } = newStores({ probe: { ...noProbe, [state]: true } })
      const nodes = await openGroup(stores, 7)
      await simulation.clock.advance(5_000)
      const leader = nodes.find(({ isLeader }) => isLeader)!
      let sentCommit = 0
      network.trace = ({ kind, message }) => {
        if (kind === 'sent' && message.kind === 'raft' && message.message.type === 'AppendEntries')
          sentCommit = message.message.leaderCommit
      }
      const sentAtAnswer = leader.propose(put).then(() => sentCommit)
      await simulation.clock.advance(1_000)
      expect(await sentAtAnswer).toBe(leader.applied.index)
    },
  )

  test('leaders of all groups send their heartbeats at the same ticks', async () => {
    const timing = { tickMs: 100, electionTimeoutMs: 1_000, heartbeatMs: 300 }
    const { simulation, network, stores } = newStores({ timing })
    const sentAtMs = new Map<number, Set<number>>()
    network.trace = ({ kind, from, message }) => {
      if (kind !== 'sent' || message.kind !== 'heartbeats' || message.areReplies) return
      const times = sentAtMs.get(from) ?? new Set<number>()
      sentAtMs.set(from, times.add(simulation.clock.monotonicMs()))
    }
    for (let regionId = 1; regionId <= 12; regionId += 1) {
      await openGroup(stores, regionId)
      // The next group starts in another tick.
      await simulation.clock.advance(100)
    }
    await simulation.clock.advance(9_000)
    sentAtMs.clear()
    await simulation.clock.advance(3_000)
    expect([...sentAtMs.keys()].sort()).toEqual(STORES)
    for (const times of sentAtMs.values()) expect(times.size).toBe(10)
  })

  test('members campaign at their random tick, also between heartbeats', async () => {
    const timing = { tickMs: 100, electionTimeoutMs: 1_000, heartbeatMs: 500 }
    const { simulation, network, stores } = newStores({ timing })
    const campaignsAtMs = new Set<number>()
    network.trace = ({ kind, message }) => {
      if (kind !== 'sent' || message.kind !== 'raft' || message.message.type !== 'PreVote') return
      campaignsAtMs.add(simulation.clock.monotonicMs())
    }
    for (let regionId = 1; regionId <= 30; regionId += 1) await openGroup(stores, regionId)
    await simulation.clock.advance(3_000)
    const between = [...campaignsAtMs].filter((atMs) => atMs % 500 !== 0)
    expect(between.length).toBeGreaterThan(2)
    for (const atMs of between) expect(atMs % 100).toBe(0)
  })

  test('the log and the snapshots of a group are deleted only on request', async () => {
    const { simulation, stores, disk } = newStores({ settings: { keepLogEntries: 0 } })
    const nodes = await openGroup(stores, 17)
    await simulation.clock.runUntil(() => nodes.some(({ applied }) => applied.index > 1), { timeMs: 30_000 })
    await simulation.clock.advance(1_000)
    const saved = nodes[0]!.saveSnapshot()
    await simulation.clock.advance(100)
    await saved
    const snapshots = () => [...disk(1).visibleFiles().keys()].filter((path) => path.startsWith('/store/snapshot/17/'))
    expect(snapshots()).toHaveLength(1)
    const { manager } = stores[0]!
    await manager.remove(17, { deleteFiles: false })
    expect(manager.find(17)).toBeUndefined()
    expect([await regionsInLog(disk(1)), snapshots().length]).toEqual([[17], 1])
    await openGroup([stores[0]!], 17)
    await manager.remove(17, { deleteFiles: true })
    expect([await regionsInLog(disk(1)), snapshots()]).toEqual([[], []])
  })
})

describe('RaftNodeManager', () => {
  test('deletes the files of unknown groups, unless their member has taken part', async () => {
    const { simulation, stores, disk } = newStores()
    const { manager } = stores[0]!
    await openGroup(stores, 17)
    await simulation.clock.advance(5_000)
    await openGroup([stores[0]!], 18)
    await openGroup([stores[0]!], 19)
    for (const regionId of [17, 18, 19]) await manager.remove(regionId, { deleteFiles: false })
    await manager.removeUnused(new Set([19]))
    expect(await regionsInLog(disk(1))).toEqual([17, 19])
  })

  test('refuses a region that already has a node', async () => {
    const { stores } = newStores()
    const { manager } = stores[0]!
    const group = { regionId: 5, stateMachine: new KeyValueStateMachine(), initialMembers: members(1) }
    const first = manager.open(group)
    await expect(manager.open(group)).rejects.toMatchObject({ code: 'RAFT_NODE_EXISTS', details: { regionId: 5 } })
    const node = await first
    expect(manager.find(5)).toBe(node)
    await expect(manager.open(group)).rejects.toMatchObject({ code: 'RAFT_NODE_EXISTS' })
    await expect(manager.remove(6, { deleteFiles: true })).rejects.toMatchObject({ code: 'RAFT_NODE_NOT_FOUND' })
  })

  test('fails all nodes when their log fails, keeps them for inspection and can open them again', async () => {
    const { simulation, stores, disk } = newStores()
    const nodes = await openGroup(stores, 3)
    await openGroup(stores, 4)
    await simulation.clock.advance(5_000)
    const leader = nodes.find(({ isLeader }) => isLeader)!
    const store = stores[leader.id - 1]!
    const fault = disk(leader.id).faults.add({ fault: { kind: 'fail' }, operations: ['sync'], path: '/store/raft' })
    const answer = leader.propose(put)
    await simulation.clock.advance(1_000)
    expect(await answer).toMatchObject({ kind: 'unknown' })
    const code = 'RAFT_LOG_FAILED'
    expect(store.failures.sort(([left], [right]) => left - right)).toMatchObject([
      [3, { code }],
      [4, { code }],
    ])
    for (const regionId of [3, 4]) {
      expect(store.manager.find(regionId)!.status().raftState).toBe('STATE_ERROR')
      // Nothing can be written before the log was read again.
      await expect(openGroup([store], regionId)).rejects.toMatchObject({ code: 'RAFT_NODE_EXISTS' })
    }
    fault.remove()
    for (const regionId of [3, 4]) {
      await store.manager.remove(regionId, { deleteFiles: false })
      const [again] = await openGroup([store], regionId)
      await simulation.clock.advance(5_000)
      expect(again!.status().raftState).toBe('STATE_FOLLOWER')
      expect(again!.leader).not.toBe(0)
    }
  })

  test('makes a member wait for its possible lease promise, unless all nodes have just started together', async () => {
    const { simulation, network, stores } = newStores({ settings: { readMode: 'lease' } })
    const nodes = await openGroup(stores, 17)
    await simulation.clock.runUntil(() => nodes.some(({ isLeader }) => isLeader), { timeMs: 30_000 })
    await simulation.clock.advance(1_000)
    const follower = nodes.find(({ isLeader }) => !isLeader)!.id
    await stores[follower - 1]!.manager.close()
    const rolesAfterCampaign = async (manager: RaftNodeManager) => {
      const roles: string[] = []
      for (let opening = 1; opening <= 2; opening += 1) {
        const [node] = await openGroup([{ manager, failures: [] }], 17)
        node!.campaign()
        roles.push(node!.coreStatus().role)
        await manager.remove(17, { deleteFiles: false })
      }
      await manager.close()
      return roles
    }
    const newManager = (startsWithAll: boolean) =>
      new RaftNodeManager({
        env: simulation.node(String(follower)).start(),
        transport: network.join(follower),
        directory: '/store',
        settings: { readMode: 'lease' },
        startsWithAll,
        onFailure: () => undefined,
        onWarning: () => undefined,
      })
    simulation.node(String(follower)).kill()
    expect(await rolesAfterCampaign(newManager(false))).toEqual(['follower', 'follower'])
    simulation.node(String(follower)).kill()
    // When opened again, it may have promised a lease to a leader since this start.
    expect(await rolesAfterCampaign(newManager(true))).toEqual(['pre-candidate', 'follower'])
  })

  test('does not count ticks from before a node was opened', async () => {
    const { simulation, network, stores } = newStores({ settings: { quiesceAfterHeartbeats: Infinity } })
    const nodes = await openGroup(stores, 17)
    await simulation.clock.runUntil(() => nodes.some(({ isLeader }) => isLeader), { timeMs: 30_000 })
    const leader = nodes.find(({ isLeader }) => isLeader)!
    const answer = leader.propose(put)
    await simulation.clock.advance(30_000)
    expect(await answer).toMatchObject({ kind: 'applied' })
    const { manager } = stores[leader.id % 3]!
    await manager.remove(17, { deleteFiles: false })
    const campaigns: string[] = []
    network.trace = ({ kind, message }) => {
      if (kind === 'sent' && message.kind === 'raft' && message.message.type === 'PreVote') campaigns.push('one')
    }
    // It applies committed entries while the next step waits.
    const opening = manager.open({
      regionId: 17,
      stateMachine: new KeyValueStateMachine(),
      initialMembers: members(...STORES),
      onStep: (step) => (step === 'raftManager.add' ? simulation.clock.sleep(200) : undefined),
    })
    await simulation.clock.advance(5_000)
    expect((await opening).leader).toBe(leader.id)
    expect(campaigns).toEqual([])
  })

  test('stops all nodes when closed', async () => {
    const { simulation, stores } = newStores()
    const nodes = await openGroup(stores, 3)
    await simulation.clock.advance(5_000)
    await Promise.all(stores.map(({ manager }) => manager.close()))
    await stores[0]!.manager.close()
    expect(nodes.map((node) => node.status().raftState)).toEqual(new Array(3).fill('STATE_SHUTDOWN'))
    expect(simulation.clock.pendingCount).toBe(0)
    await expect(openGroup(stores, 4)).rejects.toMatchObject({ code: 'RAFT_NODE_STOPPED' })
  })

  test("has DingoDB's timing by default", () => {
    expect(STORE_TIMING).toMatchObject({ electionTimeoutMs: 15_000, heartbeatMs: 1_500 })
  })
})
