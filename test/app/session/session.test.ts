import { resolve } from 'node:path'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import type { RemoteClusterView } from '#app/session/connections/connection'
import type { PastCluster } from '#app/session/connections/past-cluster'
import type { RemoteCluster } from '#app/session/connections/remote-cluster'
import type { OpenCluster } from '#app/session/open-cluster'
import { Emitter } from '#base/emitter'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { directoryRequest, SessionWorld } from './session-world'

const STORE_1 = 20_001
let world: SessionWorld
beforeEach(() => {
  world = new SessionWorld()
})

/** A promise that the test resolves. */
function newBreakpoint(): { readonly passed: Promise<void>; readonly open: () => void } {
  let open: () => void = () => undefined
  const passed = new Promise<void>((resolve) => (open = resolve))
  return { passed, open }
}

describe('Session.open', () => {
  it('resolves when nodes are starting, and reports the rest through its view', async () => {
    await world.session.open(directoryRequest('/w'))
    expect(world.session.view).toMatchObject({
      phase: 'starting',
      workspace: { directory: resolve('/w'), name: 'w' },
      topology: { coordinators: 3, stores: 3 },
      engine: 'rocksdb',
      capabilities: { control: false, write: false },
    })
    expect(() => world.session.requireShown()).toThrow(expect.objectContaining({ code: 'CLUSTER_NOT_RUNNING' }))
    await world.until('running')
    expect(world.phases).toEqual(['starting', 'running'])
    expect(world.session.view).toMatchObject({
      progress: { phase: 'ready' },
      capabilities: { control: true, write: true },
      error: undefined,
    })
    expect(world.session.view.nodes.map(({ state }) => state)).toEqual(Array(6).fill('running'))
    expect(world.session.requireShown().requireLocal().host).toBe(world.cluster.host)
  })

  it('creates the example table once it is running, but only on request and only in a new cluster', async () => {
    for (const [directory, exampleTable, created] of [
      ['/without', false, 0],
      ['/with', true, 1],
      ['/with', true, 0],
    ] as const) {
      await world.open(directory, { exampleTable })
      await world.until('running')
      expect(world.session.requireShown().tableJobs.list().length).toBe(created)
      await world.cluster.run(world.session.close())
    }
  })

  it('locks the workspace at once, and starts nodes when they may start', async () => {
    world = new SessionWorld({ holdsUp: true })
    await world.open('/w')
    expect(world.session.view).toMatchObject({ phase: 'starting', workspace: { name: 'w' } })
    expect(world.cluster.lives.size).toBe(0)
    world.letStart()
    await world.until('running')
  })

  it('starts no nodes if it was closed while they waited', async () => {
    world = new SessionWorld({ holdsUp: true })
    await world.open('/w')
    await world.cluster.run(world.session.close())
    world.letStart()
    await world.cluster.clock.settle()
    expect(world.cluster.lives.size).toBe(0)
    expect(world.phases).toEqual(['starting', 'closing', 'closed'])
  })

  it('treats two spellings of a folder as one, and refuses a relative path', async () => {
    await world.open('/a/../w/')
    expect(world.session.view.workspace?.directory).toBe(resolve('/w'))
    await world.cluster.run(world.session.close())
    await expect(world.open('w')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect(world.session.view).toMatchObject({ phase: 'closed', error: { code: 'INVALID_ARGUMENT' } })
  })

  it('gives a new cluster its own folder, and an ephemeral one none', async () => {
    await world.cluster.env.disk.makeDirectory('/sandboxes/cluster-1')
    await world.open('', { where: { kind: 'new' } })
    expect(world.session.view.workspace).toEqual({ directory: resolve('/sandboxes/cluster-2'), name: 'cluster-2' })
    await world.cluster.run(world.session.close())
    await world.open('', { where: { kind: 'ephemeral' } })
    expect(world.session.view.workspace).toEqual({ directory: undefined, name: undefined })
    expect((await world.session.recent()).map(({ name }) => name)).toEqual(['cluster-2'])
  })

  it('gives the folder of a new cluster the wanted name, or a similar one', async () => {
    for (const name of ['my test', 'my test-2']) {
      await world.open('', { where: { kind: 'new', name: 'my test' } })
      expect(world.session.view.workspace?.directory).toBe(resolve(`/sandboxes/${name}`))
      await world.cluster.run(world.session.close())
    }
  })

  it('accepts only the first of two simultaneous requests to open a cluster', async () => {
    const [first, second] = await Promise.allSettled([
      world.session.open(directoryRequest('/one')),
      world.session.open(directoryRequest('/two')),
    ])
    expect(first).toMatchObject({ status: 'fulfilled' })
    expect(second).toMatchObject({ status: 'rejected', reason: { code: 'CLUSTER_ALREADY_OPEN' } })
    expect(world.session.view.workspace?.directory).toBe(resolve('/one'))
  })

  it('reports a failed opening to the caller and in its view, and can open another cluster', async () => {
    const holder = await world.cluster.env.disk.makeDirectory('/w').then(() => world.cluster.env.disk.lock('/w'))
    await expect(world.open('/w')).rejects.toMatchObject({ code: 'DISK_LOCKED' })
    expect(world.session.view).toMatchObject({ phase: 'closed', workspace: undefined, error: { code: 'DISK_LOCKED' } })
    await holder.release()
    await world.open('/w')
    await world.until('running')
    expect(world.session.view.error).toBeUndefined()
  })

  it('closes with the reason when the cluster fails to start, and unlocks the workspace', async () => {
    world.cluster.prepare = (_name, handle) => {
      handle.starting = Promise.reject(new SandboxError('ENGINE_OPEN_FAILED', 'It is damaged.'))
      handle.starting.catch(() => undefined)
    }
    await world.open('/w')
    await world.until('closed')
    expect(world.phases).toEqual(['starting', 'closing', 'closed'])
    expect(world.session.view.error).toMatchObject({ code: 'CLUSTER_NOT_READY' })
    await (await world.cluster.env.disk.lock('/w')).release()
    await world.session.close()
    expect(world.session.view.error).toBeUndefined()
  })
})

describe('Session.close', () => {
  it('stops the cluster once for all callers, and unlocks the workspace', async () => {
    await world.open('/w')
    await world.until('running')
    const closings = Promise.all([world.session.close(), world.session.close()])
    expect(world.session.view.phase).toBe('closing')
    await expect(world.session.open(directoryRequest('/other'))).rejects.toMatchObject({ code: 'CLUSTER_ALREADY_OPEN' })
    await world.cluster.run(closings)
    expect(world.session.view).toMatchObject({ phase: 'closed', workspace: undefined, nodes: [], error: undefined })
    // Those of the reading client, and of the one for traced requests.
    expect(world.closedChannels).toBe(2)
    expect(world.cluster.life('store-1').calls).toEqual(['start', 'stop', 'exit'])
    await (await world.cluster.env.disk.lock('/w')).release()
    await world.session.close()
  })

  it('cancels a start without reporting an error', async () => {
    world.cluster.leads = () => false
    await world.open('/w')
    await world.cluster.run(world.session.close())
    expect(world.phases).toEqual(['starting', 'closing', 'closed'])
    expect(world.session.view.error).toBeUndefined()
    await (await world.cluster.env.disk.lock('/w')).release()
  })

  it('unlocks a workspace that is just being opened', async () => {
    const { passed, open } = newBreakpoint()
    world.opening = passed
    const opening = world.session.open(directoryRequest('/w'))
    await expect.poll(() => world.session.view.workspace).toBeDefined()
    const outcome = expect(opening).rejects.toMatchObject({ code: 'CANCELLED' })
    const closing = world.session.close()
    expect(world.session.view.phase).toBe('closing')
    open()
    await outcome
    await world.cluster.run(closing)
    expect(world.session.view).toMatchObject({ phase: 'closed', error: undefined })
    expect(world.cluster.lives.size).toBe(0)
    await (await world.cluster.env.disk.lock('/w')).release()
    expect(await world.session.recent()).toEqual([])
  })

  it('ignores late events of the previous cluster', async () => {
    await world.open('/w')
    await world.until('running')
    const old = world.cluster.life('store-1')
    await world.cluster.run(world.session.close())
    await world.open('/other')
    await world.until('running')
    const heard = world.views.length
    old.listener.onWarning(new SandboxError('RAFT_LOG_FAILED', 'The log failed.'))
    expect(world.views).toHaveLength(heard)
    expect(world.session.view.warnings).toEqual([])
  })
})

describe('Session.view', () => {
  beforeEach(async () => {
    await world.open('/w')
    await world.until('running')
  })

  it('shows failed nodes and disconnected links', async () => {
    const error = new SandboxError('NODE_FAILED', 'Its thread ended.').serialize()
    world.cluster.life('store-1').exit({ kind: 'failed', error })
    expect(world.views.at(-1)?.nodes.find(({ nodeId }) => nodeId === STORE_1)).toMatchObject({
      state: 'failed',
      lastError: error,
    })
    await world.session.requireShown().requireLocal().host.faults.disconnectLink(STORE_1, 20_002)
    expect(world.views.at(-1)?.cutLinks).toHaveLength(2)
    await world.session.requireShown().requireLocal().host.faults.delayLink(STORE_1, 20_002, 250, 'one-way')
    expect(world.views.at(-1)?.delayedLinks).toEqual([{ from: STORE_1, to: 20_002, delayMs: 250 }])
    expect(world.session.view).toMatchObject({ phase: 'running', needsRepair: true })
    await world.session.requireShown().requireLocal().host.faults.slowDisk(STORE_1, 100)
    expect(world.views.at(-1)?.slowDisks).toEqual([{ nodeId: STORE_1, delayMs: 100 }])
    await world.cluster.run(world.session.requireShown().requireLocal().host.repairAll())
    expect(world.session.view).toMatchObject({ needsRepair: false, cutLinks: [], delayedLinks: [], slowDisks: [] })
  })

  it('keeps the last hundred warnings, newest last', () => {
    const { listener } = world.cluster.life('store-1')
    for (let number = 0; number < 120; number++) {
      listener.onWarning(new SandboxError('RPC_UNAVAILABLE', `Warning ${number}.`))
    }
    const { warnings } = world.session.view
    expect(warnings).toHaveLength(100)
    expect(warnings[0]?.warning.message).toBe('Warning 20.')
    expect(warnings.at(-1)).toMatchObject({ nodeId: STORE_1, warning: { message: 'Warning 119.' } })
  })

  it('shows earlier warnings with the next cluster', async () => {
    await world.cluster.run(world.session.close())
    world.session.warn(new SandboxError('DISK_FULL', 'The log cannot be written.'))
    expect(world.session.view.warnings).toEqual([])
    await world.open('/next')
    expect(world.session.view.warnings).toMatchObject([{ nodeId: undefined, warning: { code: 'DISK_FULL' } }])
    await world.cluster.run(world.session.close())
    await world.open('/later')
    expect(world.session.view.warnings).toEqual([])
  })

  it('does not change a view that was published', () => {
    const before = world.session.view
    const copy = structuredClone(before)
    world.cluster.life('store-1').exit({ kind: 'failed', error: undefined })
    expect(before).toEqual(copy)
    expect(world.session.view).not.toBe(before)
  })
})

describe('Session.follow', () => {
  it('gives each cluster its own object, and ends what follows one when it closes', async () => {
    const followed: OpenCluster[] = []
    const ended: OpenCluster[] = []
    const stop = world.session.follow((cluster) => {
      followed.push(cluster)
      return [() => ended.push(cluster)]
    })
    for (const directory of ['/one', '/two']) {
      await world.cluster.run(world.session.close())
      await world.open(directory)
      await world.until('running')
      await world.session.requireShown().requireLocal().host.faults.disconnectLink(STORE_1, 20_002)
    }
    expect(followed.map(({ signal }) => signal.aborted)).toEqual([true, false])
    expect(ended.map((cluster) => followed.indexOf(cluster))).toEqual([0])
    stop()
    expect(ended.map((cluster) => followed.indexOf(cluster))).toEqual([0, 1])
  })
})

describe('a missing workspace folder', () => {
  it('closes the cluster with WORKSPACE_GONE when its folder is moved', async () => {
    await world.open('/w')
    await world.until('running')
    const { disk } = world.cluster.env
    await world.cluster.run(disk.rename('/w', '/moved'))
    await world.until('closed')
    expect(world.session.view.error).toMatchObject({
      code: 'WORKSPACE_GONE',
      message: expect.stringContaining(`${resolve('/w')} was removed`) as string,
    })
    expect(world.phases.slice(-2)).toEqual(['closing', 'closed'])
    // The moved folder is complete.
    await world.open('/moved')
    await world.until('running')
    expect(world.session.view.error).toBeUndefined()
  })

  it('does not mistake a disk that does not answer for a missing folder', async () => {
    await world.open('/w')
    await world.until('running')
    const status = vi.spyOn(world.cluster.env.disk, 'status')
    status.mockRejectedValue(new SandboxError('DISK_IO', 'The disk does not answer.'))
    await world.cluster.clock.advance(10_000)
    expect(status).toHaveBeenCalled()
    expect(world.session.view.phase).toBe('running')
    await world.cluster.run(world.session.close())
    status.mockClear()
    await world.cluster.clock.advance(10_000)
    expect(status).not.toHaveBeenCalled()
  })
})

describe('Session.show', () => {
  const remoteCluster = () => {
    const changes = new Emitter<void>()
    const view = {
      kind: 'remote',
      connectionId: 'c1',
      name: 'prod',
      colour: 'red',
      version: undefined,
      isReadOnly: true,
      timeZone: undefined,
    } as const
    const cluster = {
      kind: 'remote',
      client: { onCall: new Emitter().event } as ClusterClient,
      view: { ...view, state: 'connected', error: undefined } as RemoteClusterView,
      answersInspection: false,
      onChange: changes.event,
      closed: 0,
      close: () => {
        cluster.closed += 1
        return Promise.resolve()
      },
      change(changed: Partial<RemoteClusterView>) {
        cluster.view = { ...cluster.view, ...changed }
        changes.fire()
      },
    }
    return cluster
  }
  const show = (cluster: object) => world.cluster.run(world.session.show(cluster as unknown as RemoteCluster))

  it('shows a remote cluster instead of the open one, and what is possible there', async () => {
    await world.open('/w')
    await world.until('running')
    const remote = remoteCluster()
    await show(remote)
    expect(world.phases).toEqual(['starting', 'running', 'closing', 'closed', 'running'])
    const capabilities = { control: false, write: false, inspect: false }
    expect(world.session.view).toMatchObject({
      remote: { name: 'prod' },
      workspace: undefined,
      nodes: [],
      capabilities,
    })
    expect(world.session.requireShown().client).toBe(remote.client)
    expect(() => world.session.requireShown().requireLocal()).toThrow(
      expect.objectContaining({ code: 'CLUSTER_IS_REMOTE' }),
    )
    remote.change({ isReadOnly: false })
    expect(world.views.at(-1)?.capabilities).toMatchObject({ ...capabilities, write: true })
  })

  it('closes a remote cluster, after which its changes are ignored', async () => {
    const remote = remoteCluster()
    await show(remote)
    await expect(world.open('/w')).rejects.toMatchObject({ code: 'CLUSTER_ALREADY_OPEN' })
    await world.cluster.run(world.session.close())
    expect(remote.closed).toBe(1)
    const views = world.views.length
    remote.change({ state: 'reconnecting' })
    expect(world.views).toHaveLength(views)
    expect(world.session.view).toMatchObject({ phase: 'closed', remote: undefined })
    expect(() => world.session.requireShown()).toThrow(expect.objectContaining({ code: 'CLUSTER_NOT_RUNNING' }))
  })

  it('shows a simulated cluster in front of the open one, which keeps running', async () => {
    await world.open('/w')
    await world.until('running')
    const simulated = remoteCluster()
    await world.session.showOverlay(simulated as unknown as PastCluster)
    expect(world.session.view).toMatchObject({ phase: 'running', remote: { name: 'prod' }, nodes: [] })
    expect(world.session.requireShown().client).toBe(simulated.client)
    const next = remoteCluster()
    await world.session.showOverlay(next as unknown as PastCluster)
    expect(simulated.closed).toBe(1)
    await world.session.closeOverlay()
    expect(next.closed).toBe(1)
    expect(world.session.view).toMatchObject({
      phase: 'running',
      remote: undefined,
      workspace: { directory: resolve('/w') },
    })
    expect(
      world.session
        .requireShown()
        .requireLocal()
        .host.nodes()
        .every(({ state }) => state === 'running'),
    ).toBe(true)

    const last = remoteCluster()
    await world.session.showOverlay(last as unknown as PastCluster)
    await world.cluster.run(world.session.close())
    expect(last.closed).toBe(1)
    expect(world.session.view).toMatchObject({ phase: 'closed', remote: undefined })
  })
})
