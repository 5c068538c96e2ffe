import { beforeEach, describe, expect, it } from 'vitest'
import { RemoteCluster } from '#app/session/connections/remote-cluster'
import type { Tunnel } from '#base/env'
import { realRemoteAccess } from '#base/env/real/real-remote-access'
import { SandboxError } from '#base/errors/sandbox-error'
import { keyOf } from '#test/support/raft-region'
import { RemoteWorld } from './remote-world'

let world: RemoteWorld
beforeEach(async () => {
  world = await RemoteWorld.start()
})

const connect = (change = {}) => world.run(RemoteCluster.connect(world.parts, { ...world.connection, ...change }))
const coordinatorIds = () => world.host.nodes().flatMap(({ role, nodeId }) => (role === 'coordinator' ? nodeId : []))

describe('RemoteCluster', () => {
  it('only reads until the user types the name of the cluster', async () => {
    await world.createRegion()
    const remote = await connect()
    expect(remote.view).toMatchObject({ isReadOnly: true, state: 'connected', version: /^DingoDB Store Sandbox \d/ })
    await world.until(() => remote.answersInspection)
    const put = () => world.run(remote.client.kv.put(keyOf('ada'), new Uint8Array([1])))
    await expect(put()).rejects.toMatchObject({ code: 'CLIENT_READ_ONLY' })
    expect(() => remote.allowWriting('prod')).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
    await expect(put()).rejects.toMatchObject({ code: 'CLIENT_READ_ONLY' })
    remote.allowWriting('prod-shanghai')
    expect(remote.view.isReadOnly).toBe(false)
    await put()
    remote.makeReadOnly()
    await expect(put()).rejects.toMatchObject({ code: 'CLIENT_READ_ONLY' })
  })

  it('reconnects by itself, over a new route, when the cluster answers again', async () => {
    const remote = await connect()
    const states: string[] = []
    remote.onChange(() => states.push(remote.view.state))
    expect(await world.run(remote.check())).toBe(true)
    const [coordinator = 0] = coordinatorIds()
    for (const { nodeId } of world.host.nodes()) await world.run(world.host.killNode(nodeId))
    expect(await world.run(remote.check())).toBe(false)
    expect(remote.view).toMatchObject({ state: 'reconnecting', error: { code: 'COORDINATOR_NOT_REACHED' } })
    // Fails at once, although the timeout is 5 s.
    const startedMs = world.env.clock.monotonicMs()
    await expect(world.run(remote.client.inspection.storeMap({ timeoutMs: 1 }))).rejects.toMatchObject({
      code: 'RPC_UNAVAILABLE',
    })
    expect(world.env.clock.monotonicMs() - startedMs).toBeLessThan(100)
    await world.run(world.host.startNode(coordinator))
    const before = world.routes
    await world.until(() => remote.check())
    expect(world.routes).toBeGreaterThan(before)
    expect(states.filter((state) => state === 'connected').length).toBeGreaterThan(0)
    expect((await world.run(remote.client.inspection.storeMap()))?.stores).toHaveLength(3)
  })

  it('does not reconnect to a copy of the workspace, although it has the same stores', async () => {
    world.tag = '7/1'
    const remote = await connect()
    expect(await world.run(remote.check())).toBe(true)
    world.tag = '7/2'
    expect(await world.run(remote.check())).toBe(false)
    expect(remote.view.error?.code).toBe('CLUSTER_NOT_THE_SAME')
  })

  it('shows no other cluster that answers at the same address, unless the user accepts it', async () => {
    const remote = await connect()
    world.isReplaced = true
    expect(await world.run(remote.check())).toBe(false)
    expect(remote.view).toMatchObject({ state: 'reconnecting', error: { code: 'CLUSTER_NOT_THE_SAME' } })
    await expect(world.run(remote.client.inspection.regionMap())).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
    await expect(connect({ fingerprint: remote.fingerprint })).rejects.toMatchObject({ code: 'CLUSTER_NOT_THE_SAME' })
    expect((await connect()).view.state).toBe('connected')
    world.isReplaced = false
    expect(await world.run(remote.check())).toBe(true)
  })

  it('writes nothing to another cluster that has taken its place, not even directly after a write', async () => {
    await world.createRegion()
    const remote = await connect()
    remote.allowWriting('prod-shanghai')
    const put = () => world.run(remote.client.kv.put(keyOf('ada'), new Uint8Array([1])))
    await put()
    const { routes } = world
    await put()
    // Only new connections are checked.
    expect(world.routes).toBe(routes)
    world.isReplaced = true
    await expect(put()).rejects.toMatchObject({ code: 'CLUSTER_NOT_THE_SAME' })
    expect(remote.view.state).toBe('reconnecting')
  })

  it('sends the secret of a node only to it, and never to another cluster', async () => {
    const [address = ''] = world.host.addresses().stores
    world.secretFile = `${address} s3cret\n127.0.0.1:1 other\n`
    const remote = await connect({ secretFile: '/secrets' })
    const metrics = () => world.run(remote.client.inspection.node(address).metrics())
    await metrics()
    expect(world.sentSecrets).toContainEqual({ secret: 's3cret', toOther: false })
    world.isReplaced = true
    await expect(metrics()).rejects.toMatchObject({ code: 'CLUSTER_NOT_THE_SAME' })
    expect(new Set(world.sentSecrets.map(({ secret }) => secret))).toEqual(new Set(['s3cret']))
    expect(world.sentSecrets.filter(({ toOther }) => toOther)).toEqual([])
  })

  it('does not log in by SSH again and again while the login fails', async () => {
    let logins = 0
    let isLocked = false
    const openTunnel = (): Tunnel => {
      logins += 1
      let isOpen = true
      return {
        ready: () =>
          isLocked ? Promise.reject(new SandboxError('SSH_FAILED', 'Permission denied.')) : Promise.resolve(),
        proxiedAddress: (address) =>
          isOpen ? Promise.resolve(address) : Promise.reject(new TypeError('It is closed.')),
        output: [],
        close() {
          isOpen = false
          return Promise.resolve()
        },
      }
    }
    const parts = { ...world.parts, access: { ...realRemoteAccess, openTunnel } }
    const remote = await world.run(RemoteCluster.connect(parts, { ...world.connection, sshHost: 'bastion' }))
    isLocked = true
    world.isReplaced = true
    for (let seconds = 0; seconds < 600; seconds += 5) {
      expect(await world.run(remote.check())).toBe(false)
      await world.run(world.env.clock.sleep(5_000))
    }
    expect(logins).toBeLessThan(20)
    await expect(world.run(remote.client.inspection.storeMap({ timeoutMs: 1 }))).rejects.toMatchObject({
      code: 'RPC_UNAVAILABLE',
      message: expect.stringContaining('the connection to prod-shanghai is lost') as string,
    })
    isLocked = false
    world.isReplaced = false
    await world.until(() => remote.check())
  })
})
