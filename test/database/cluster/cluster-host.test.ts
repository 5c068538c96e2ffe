import { beforeEach, describe, expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterEvent, ClusterProgress } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { StoreState } from '#proto/dingodb/common_pb'
import { FakeCluster } from './fake-cluster'

const STORE_1 = 20_001
const STORE_2 = 20_002
const COORDINATOR_1 = 22_001

let cluster: FakeCluster
let host: ClusterHost
beforeEach(async () => {
  cluster = new FakeCluster()
  host = await cluster.open()
})

const stateOf = (nodeId: number) => host.nodes().find((node) => node.nodeId === nodeId)?.state
const never = new Promise<never>(() => undefined)

describe('ClusterHost.start', () => {
  it('knows the addresses of the cluster before anything runs', () => {
    expect(host.addresses()).toEqual({
      coordinators: ['127.0.0.1:22001', '127.0.0.1:22002', '127.0.0.1:22003'],
      stores: ['127.0.0.1:20001', '127.0.0.1:20002', '127.0.0.1:20003'],
    })
    expect(new Set(host.nodes().map(({ state }) => state))).toEqual(new Set(['stopped']))
  })

  it('gives every node its own folder, both ports and all coordinators', async () => {
    await cluster.run(host.start())
    expect(cluster.life('store-2').config).toMatchObject({
      nodeId: STORE_2,
      clusterId: host.clusterId,
      directory: '/w/store-2',
      server: { host: '127.0.0.1', port: 20_002 },
      raft: { host: '127.0.0.1', port: 20_102 },
      coordinators: [{ nodeId: 22_001 }, { nodeId: 22_002 }, { nodeId: 22_003 }],
    })
  })

  it('informs a node that it has lost its folder, and warns the user', async () => {
    const told: string[] = []
    host.subscribe((event) => {
      if (event.kind === 'warning') told.push(`${event.nodeId} ${event.warning.code}`)
    })
    await cluster.run(host.start())
    expect(cluster.life('store-1').config?.hasLostData).toBe(false)
    await cluster.run(host.killNode(STORE_1))
    await cluster.env.disk.remove('/w/store-1')
    await cluster.run(host.startNode(STORE_1))
    expect(cluster.life('store-1').config?.hasLostData).toBe(true)
    await cluster.run(host.restartNode(STORE_1))
    expect(cluster.life('store-1').config?.hasLostData).toBe(false)
    expect(told).toEqual([`${STORE_1} NODE_DATA_LOST`])
  })

  it('warns when other machines can no longer connect to the cluster', async () => {
    await host.close()
    await (await cluster.open({ host: '10.0.0.1' })).close()
    const reopened = await cluster.open()
    const told: string[] = []
    reopened.subscribe((event) => {
      if (event.kind === 'warning') told.push(event.warning.code)
    })
    await cluster.run(reopened.start())
    expect(told).toEqual(['CLUSTER_LOCAL_ONLY'])
  })

  it('informs nodes whether all of them start together, with none left from before', async () => {
    const startsWithAll = () =>
      ['coordinator-1', 'store-1', 'store-2'].map((name) => cluster.life(name).config?.startsWithAll)
    await cluster.run(host.start())
    expect(startsWithAll()).toEqual([true, true, true])
    await cluster.run(host.restartNode(STORE_1))
    expect(startsWithAll()).toEqual([true, false, true])
    await cluster.run(host.killNode(STORE_2))
    await cluster.run(host.startNode(STORE_2))
    expect(startsWithAll()).toEqual([true, false, false])
    await cluster.run(host.stop())
    await cluster.run(host.start())
    expect(startsWithAll()).toEqual([true, true, true])
    // A killed node may still be ending when the others start.
    await cluster.run(host.killNode(STORE_2))
    await cluster.run(host.stop())
    await cluster.run(host.start())
    expect(startsWithAll()).toEqual([false, false, false])
  })

  it('is ready when a coordinator leads and knows every store as NORMAL at its current address', async () => {
    const progress: ClusterProgress[] = []
    const startedMs = cluster.clock.monotonicMs()
    const afterMs = (ms: number) => cluster.clock.monotonicMs() - startedMs >= ms
    cluster.leads = (address) => afterMs(200) && address.endsWith(':22002')
    cluster.storeState = (address) => {
      if (!address.endsWith(':20003')) return StoreState.STORE_NORMAL
      return afterMs(400) ? StoreState.STORE_NORMAL : StoreState.STORE_OFFLINE
    }
    const report = await cluster.run(host.start((step) => progress.push(step)))
    expect(report.readyMs).toBeGreaterThanOrEqual(400)
    expect(report.failed).toEqual([])
    expect(progress.map(({ phase }) => phase).filter((phase, at, all) => phase !== all[at - 1])).toEqual([
      'nodes',
      'leader',
      'stores',
      'ready',
    ])
    expect(progress.filter(({ phase }) => phase === 'stores').map(({ done }) => done)).toEqual([2, 3])
  })

  it('continues without a node that fails to start, and reports the reason', async () => {
    cluster.prepare = (name, handle) => {
      if (name === 'store-1') handle.starting = Promise.reject(new SandboxError('ENGINE_OPEN_FAILED', 'It is damaged.'))
    }
    const report = await cluster.run(host.start())
    expect(report.failed).toMatchObject([
      { name: 'store-1', state: 'failed', lastError: { code: 'ENGINE_OPEN_FAILED', message: 'It is damaged.' } },
    ])
    expect(stateOf(STORE_2)).toBe('running')
  })

  it('uses other ports for all nodes when another program has just taken one', async () => {
    // Another program takes the port.
    const holder = await cluster.env.network.bindPort('127.0.0.1', 20_101)
    cluster.prepare = (name, handle) => {
      const taken = new SandboxError('NETWORK_ADDRESS_IN_USE', 'The address 127.0.0.1:20101 cannot be bound.')
      if (name === 'store-1' && cluster.lives.get(name)?.length === 1) handle.starting = Promise.reject(taken)
    }
    const warnings: ClusterEvent[] = []
    host.subscribe((event) => event.kind === 'warning' && warnings.push(event))
    const report = await cluster.run(host.start())
    expect(report.failed).toEqual([])
    expect(host.portChanges).toMatchObject([{ nodeId: STORE_1, use: 'raft', wantedPort: 20_101 }])
    expect(warnings).toMatchObject([{ nodeId: STORE_1, warning: { code: 'NETWORK_ADDRESS_IN_USE' } }])
    const port = host.portChanges[0]?.chosenPort
    expect(cluster.life('store-1').config?.raft.port).toBe(port)
    // Restarted, because the others must know its new address.
    expect(cluster.lives.get('store-2')).toHaveLength(2)
    expect(cluster.life('store-2').config?.stores[0]?.raft.port).toBe(port)
    const stored = new TextDecoder().decode(await cluster.env.disk.readFile('/w/workspace.json'))
    expect(JSON.parse(stored)).toMatchObject({ ports: [{}, {}, {}, { nodeId: STORE_1, raftPort: port }, {}, {}] })
    await holder.release()
  })

  it('fails at once, with the reasons, when no majority of the coordinators has started', async () => {
    cluster.prepare = (name, handle) => {
      if (/coordinator-[12]/.test(name)) handle.starting = Promise.reject(new Error(`${name} has no disk`))
    }
    await expect(cluster.run(host.start())).rejects.toMatchObject({
      code: 'CLUSTER_NOT_READY',
      message: expect.stringContaining('coordinator-2 has no disk') as string,
    })
  })

  it('fails after a timeout when no coordinator leads', async () => {
    cluster.leads = () => false
    await expect(cluster.run(host.start())).rejects.toMatchObject({
      code: 'CLUSTER_NOT_READY',
      message: expect.stringContaining('no leader') as string,
    })
  })

  it('cancels the start when the cluster is closed', async () => {
    cluster.leads = () => false
    const starting = host.start()
    starting.catch(() => undefined)
    await cluster.clock.runUntil(() => stateOf(STORE_1) === 'running')
    await cluster.run(host.close())
    await expect(starting).rejects.toMatchObject({ code: 'CANCELLED' })
  })
})

describe('nodes of ClusterHost', () => {
  beforeEach(() => cluster.run(host.start()).then(() => undefined))

  it('reports a node that has ended unexpectedly, with the reason', () => {
    const events: ClusterEvent[] = []
    host.subscribe((event) => events.push(event))
    const error = new SandboxError('NODE_FAILED', 'Its process ended with code 7.').serialize()
    cluster.life('store-1').exit({ kind: 'failed', error })
    expect(events).toMatchObject([{ kind: 'node', node: { name: 'store-1', state: 'failed', lastError: error } }])
    expect(stateOf(STORE_2)).toBe('running')
  })

  it('reports a node with a failed part, and kills it before it starts again', async () => {
    const first = cluster.life('store-1')
    first.listener.onFailure(new SandboxError('RAFT_LOG_FAILED', 'The log failed.'))
    expect(stateOf(STORE_1)).toBe('failed')
    await host.startNode(STORE_1)
    expect(first.calls).toEqual(['start', 'kill', 'exit'])
    expect(stateOf(STORE_1)).toBe('running')
    expect(host.nodes().find(({ nodeId }) => nodeId === STORE_1)?.lastError).toBeUndefined()
  })

  it('restarts a killed node only when nothing of it is left', async () => {
    const first = cluster.life('store-1')
    let closed: () => void = () => undefined
    first.closing = new Promise<void>((resolve) => (closed = resolve))
    await host.killNode(STORE_1)
    expect(stateOf(STORE_1)).toBe('killed')
    const starting = host.startNode(STORE_1)
    await cluster.clock.runUntil(() => false, { timeMs: 100 })
    expect(cluster.life('store-1')).toBe(first)
    closed()
    await starting
    expect(cluster.life('store-1')).not.toBe(first)
    expect(stateOf(STORE_1)).toBe('running')
  })

  it('runs operations on a node one after another', async () => {
    const first = cluster.life('store-1')
    let stopped: () => void = () => undefined
    first.stopping = new Promise<void>((resolve) => (stopped = resolve))
    const operations = [
      host.stopNode(STORE_1),
      host.startNode(STORE_1),
      host.stopNode(STORE_1),
      host.startNode(STORE_1),
    ]
    await cluster.clock.runUntil(() => false, { timeMs: 100 })
    expect(cluster.lives.get('store-1')).toHaveLength(1)
    stopped()
    await Promise.all(operations)
    expect(cluster.lives.get('store-1')?.map(({ calls }) => calls)).toEqual([
      ['start', 'hand over and stop', 'exit'],
      ['start', 'hand over and stop', 'exit'],
      ['start'],
    ])
  })

  it('kills a node that hangs while it stops', async () => {
    cluster.life('store-1').stopping = never
    const stopping = host.stopNode(STORE_1)
    await cluster.clock.runUntil(() => stateOf(STORE_1) === 'stopping')
    await host.killNode(STORE_1)
    // The kill also ends the stop.
    await cluster.run(stopping)
    expect(stateOf(STORE_1)).toBe('killed')
  })

  it('kills a node that does not stop in time, and warns', async () => {
    const warnings: ClusterEvent[] = []
    host.subscribe((event) => event.kind === 'warning' && warnings.push(event))
    cluster.life('store-1').stopping = never
    await cluster.run(host.stopNode(STORE_1))
    expect(stateOf(STORE_1)).toBe('killed')
    expect(warnings).toMatchObject([{ nodeId: STORE_1, warning: { code: 'NODE_FAILED' } }])
  })

  it('resumes a paused node before it stops it', async () => {
    await host.pauseNode(STORE_1)
    expect(stateOf(STORE_1)).toBe('paused')
    await expect(host.startNode(STORE_1)).rejects.toMatchObject({ code: 'NODE_WRONG_STATE' })
    await host.stopNode(STORE_1)
    expect(cluster.life('store-1').calls).toEqual(['start', 'pause', 'resume', 'hand over and stop', 'exit'])
    await expect(host.pauseNode(STORE_1)).rejects.toMatchObject({ code: 'NODE_WRONG_STATE' })
  })

  it('reports a node as killed if that happens while a stop resumes it', async () => {
    const life = cluster.life('store-1')
    await host.pauseNode(STORE_1)
    life.resume = () => host.killNode(STORE_1).then(() => life.gone)
    await cluster.run(host.stopNode(STORE_1))
    expect(stateOf(STORE_1)).toBe('killed')
  })

  it('lists the existing nodes when an unknown one is requested', async () => {
    await expect(host.startNode(7)).rejects.toMatchObject({
      code: 'NODE_NOT_FOUND',
      message: expect.stringContaining('C1') as string,
    })
  })
})

describe('links of ClusterHost', () => {
  beforeEach(() => cluster.run(host.start()).then(() => undefined))

  it('disconnects a link at both ends and in both directions', async () => {
    await host.faults.disconnectLink(STORE_1, STORE_2)
    expect(cluster.life('store-1').rules).toEqual([
      { peer: STORE_2, direction: 'outgoing', cut: true, delayMs: 0 },
      { peer: STORE_2, direction: 'incoming', cut: true, delayMs: 0 },
    ])
    expect(cluster.life('store-2').rules).toHaveLength(2)
    await host.faults.reconnectLink(STORE_1, STORE_2)
    expect(
      cluster
        .life('store-2')
        .rules.slice(2)
        .map(({ cut }) => cut),
    ).toEqual([false, false])
    expect(host.faults.cutLinks).toEqual([])
  })

  it('disconnects a link in one direction', async () => {
    await host.faults.disconnectLink(STORE_1, COORDINATOR_1, 'one-way')
    expect(cluster.life('store-1').rules).toMatchObject([{ peer: COORDINATOR_1, direction: 'outgoing' }])
    expect(cluster.life('coordinator-1').rules).toMatchObject([{ peer: STORE_1, direction: 'incoming' }])
    expect(host.faults.cutLinks).toEqual([{ from: STORE_1, to: COORDINATOR_1 }])
  })

  it('delays a link at the sender, even after restarts and while it is disconnected', async () => {
    const outgoing = { peer: STORE_2, direction: 'outgoing' }
    await host.faults.delayLink(STORE_1, STORE_2, 250, 'one-way')
    expect(cluster.life('store-1').rules).toEqual([{ ...outgoing, cut: false, delayMs: 250 }])
    expect(cluster.life('store-2').rules).toMatchObject([{ direction: 'incoming', cut: false, delayMs: 0 }])
    expect(host.faults.delayedLinks).toEqual([{ from: STORE_1, to: STORE_2, delayMs: 250 }])
    await host.faults.disconnectLink(STORE_1, STORE_2, 'one-way')
    await host.restartNode(STORE_1)
    expect(cluster.life('store-1').rules).toEqual([{ ...outgoing, cut: true, delayMs: 250 }])
    await host.faults.reconnectLink(STORE_1, STORE_2)
    expect([host.faults.cutLinks, host.faults.delayedLinks.length]).toEqual([[], 1])
    expect(cluster.life('store-1').rules.at(-1)).toEqual({ ...outgoing, cut: false, delayMs: 250 })
    await host.faults.reconnectAll()
    expect(host.faults.delayedLinks).toEqual([])
    expect(cluster.life('store-1').rules.at(-1)).toEqual({ ...outgoing, cut: false, delayMs: 0 })
    await expect(host.faults.delayLink(STORE_1, STORE_2, -1)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })

  it('slows a disk down, even after a restart, and once a paused node is resumed', async () => {
    await host.faults.slowDisk(STORE_1, 250)
    expect(cluster.life('store-1').calls.at(-1)).toBe('slow disk 250')
    expect(host.faults.slowDisks).toEqual([{ nodeId: STORE_1, delayMs: 250 }])
    await host.restartNode(STORE_1)
    expect(cluster.life('store-1').config?.diskDelayMs).toBe(250)
    await host.pauseNode(STORE_1)
    await host.faults.slowDisk(STORE_1, 0)
    expect(host.faults.slowDisks).toEqual([])
    expect(cluster.life('store-1').calls.at(-1)).toBe('pause')
    await host.resumeNode(STORE_1)
    expect(cluster.life('store-1').calls.at(-1)).toBe('slow disk 0')
    await expect(host.faults.slowDisk(STORE_1, -1)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })

  it('repairs links, disks and nodes, even if a node cannot start', async () => {
    expect(host.needsRepair).toBe(false)
    await host.faults.disconnectLink(STORE_1, STORE_2)
    await host.faults.delayLink(STORE_1, COORDINATOR_1, 50)
    await host.faults.slowDisk(STORE_2, 50)
    await host.pauseNode(STORE_2)
    await host.killNode(STORE_1)
    await cluster.run(host.stopNode(COORDINATOR_1))
    expect(host.needsRepair).toBe(true)
    cluster.prepare = (name, handle) => {
      if (name === 'store-1') handle.starting = Promise.reject(new SandboxError('DISK_FULL', 'There is no space.'))
    }
    await expect(cluster.run(host.repairAll())).rejects.toMatchObject({ code: 'DISK_FULL' })
    const down = host.nodes().filter(({ state }) => state !== 'running')
    expect(down).toMatchObject([{ nodeId: STORE_1, state: 'failed' }])
    expect([host.faults.cutLinks, host.faults.delayedLinks, host.faults.slowDisks]).toEqual([[], [], []])
    cluster.prepare = () => undefined
    await cluster.run(host.repairAll())
    expect(host.needsRepair).toBe(false)
  })

  it('keeps a link disconnected after a restart, from the first message on', async () => {
    await host.faults.disconnectLink(STORE_1, STORE_2)
    await host.restartNode(STORE_1)
    expect(cluster.lives.get('store-1')).toHaveLength(2)
    expect(cluster.life('store-1').rules).toMatchObject([{ direction: 'outgoing' }, { direction: 'incoming' }])
    await host.faults.reconnectAll()
    await host.restartNode(STORE_1)
    expect(cluster.life('store-1').rules).toEqual([])
  })

  it('changes the links of a paused node when it is resumed', async () => {
    await host.pauseNode(STORE_1)
    await host.faults.disconnectLink(STORE_1, STORE_2)
    await host.faults.reconnectLink(STORE_1, STORE_2, 'one-way')
    expect(cluster.life('store-1').rules).toEqual([])
    await host.resumeNode(STORE_1)
    const { rules } = cluster.life('store-1')
    expect(rules.map(({ direction, cut }) => ({ direction, cut }))).toEqual([
      { direction: 'outgoing', cut: true },
      { direction: 'incoming', cut: true },
      { direction: 'outgoing', cut: false },
    ])
  })

  it('changes the links of a node with a failed part at once', async () => {
    const { listener, rules } = cluster.life('store-1')
    await host.faults.disconnectLink(STORE_1, STORE_2, 'one-way')
    listener.onFailure(new SandboxError('RAFT_LOG_FAILED', 'The log failed.'))
    await host.faults.reconnectLink(STORE_1, STORE_2, 'one-way')
    expect(rules.map(({ cut }) => cut)).toEqual([true, false])
  })

  it('refuses to disconnect a node from itself or from an unknown one', async () => {
    await expect(host.faults.disconnectLink(STORE_1, STORE_1)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await expect(host.faults.disconnectLink(STORE_1, 9)).rejects.toMatchObject({ code: 'NODE_NOT_FOUND' })
  })
})

describe('ClusterHost.close', () => {
  it('stops stores before coordinators, and unlocks the workspace', async () => {
    await cluster.run(host.start())
    let stopped: () => void = () => undefined
    cluster.life('store-3').stopping = new Promise<void>((resolve) => (stopped = resolve))
    const closing = host.close()
    await cluster.clock.runUntil(() => false, { timeMs: 100 })
    expect(cluster.life('store-1').calls).toContain('exit')
    expect(cluster.life('coordinator-1').calls).toEqual(['start'])
    stopped()
    await cluster.run(closing)
    expect(cluster.life('coordinator-1').calls).toEqual(['start', 'stop', 'exit'])
    await host.close()
    await (await cluster.open()).close()
  })

  describe('with a store that hangs in a thread until the other nodes have left it', () => {
    beforeEach(async () => {
      await cluster.run(host.start())
      const store = cluster.life('store-1')
      store.stopping = never
      const coordinators = [1, 2, 3].map((number) => cluster.life(`coordinator-${number}`))
      store.closing = Promise.all(coordinators.map(({ gone }) => gone))
    })

    it('stops the other nodes although a store hangs in their thread', async () => {
      await cluster.run(host.close())
      expect(stateOf(STORE_1)).toBe('killed')
      await (await cluster.open()).close()
    })

    it('stops all nodes after a store in a shared thread was killed', async () => {
      await cluster.run(host.killNode(STORE_1))
      await cluster.run(host.close())
    })

    it('stops all nodes after a part of a store in a shared thread has failed', async () => {
      cluster.life('store-1').listener.onFailure(new SandboxError('RAFT_LOG_FAILED', 'The log failed.'))
      await cluster.run(host.close())
      expect(stateOf(STORE_1)).toBe('killed')
    })

    it('stops all nodes while a store in a shared thread is waiting to restart', async () => {
      const restarting = host.restartNode(STORE_1)
      restarting.catch(() => undefined)
      await cluster.clock.runUntil(() => stateOf(STORE_1) === 'killed')
      await cluster.run(host.close())
      await expect(restarting).rejects.toMatchObject({ code: 'CANCELLED' })
      expect(cluster.lives.get('store-1')).toHaveLength(1)
    })
  })

  it('waits for the remains of a killed node before it unlocks the workspace', async () => {
    await cluster.run(host.start())
    let closed: () => void = () => undefined
    cluster.life('store-1').closing = new Promise<void>((resolve) => (closed = resolve))
    await cluster.run(host.killNode(STORE_1))
    let isClosed = false
    const closing = host.close().then(() => (isClosed = true))
    await cluster.clock.runUntil(() => isClosed, { timeMs: 100 })
    expect(isClosed).toBe(false)
    closed()
    await cluster.run(closing)
  })

  it('refuses to start nodes after it was closed', async () => {
    await cluster.run(host.start())
    await cluster.run(host.close())
    await expect(host.startNode(STORE_1)).rejects.toMatchObject({ code: 'CANCELLED' })
  })
})
