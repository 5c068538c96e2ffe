import { afterEach, describe, expect, it } from 'vitest'
import type { ConnectionSettings, ConnectionTestStep } from '#app/session/connections/connection'
import { testConnection } from '#app/session/connections/connection-test'
import { RemoteCluster } from '#app/session/connections/remote-cluster'
import { RealClock, SeededRandom } from '#base/env'
import { FakeDingoDB, type FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { jumpIntoOutage } from '#test/support/fake-dingodb/outages'
import { troubles } from '#test/support/fake-dingodb/troubles'

let cluster: FakeDingoDB
afterEach(() => cluster.close())

async function open(options: FakeDingoDBOptions = {}) {
  cluster = await FakeDingoDB.open({ ...options, clock: new RealClock() })
  const parts = {
    clock: cluster.clock,
    random: new SeededRandom(1),
    disk: { status: () => Promise.resolve(undefined), readFile: () => Promise.resolve(new Uint8Array()) },
    access: undefined,
    createChannels: () => cluster.channels(),
  }
  const settings: ConnectionSettings = {
    name: 'prod',
    colour: 'red',
    coordinators: cluster.coordinators.map(({ address }) => address),
    addressRules: [],
    sshHost: undefined,
    secretFile: undefined,
    // Over a real connection, only a dead node may reach it.
    timeoutMs: options.overGrpc === true ? 60_000 : 400,
    timeZone: undefined,
  }
  return {
    connect: (change: Partial<ConnectionSettings> = {}) =>
      RemoteCluster.connect(parts, { ...settings, ...change, connectionId: 'c1', fingerprint: [] }),
    async test(change: Partial<ConnectionSettings> = {}, signal?: AbortSignal) {
      const ends = new Map<string, ConnectionTestStep>()
      for await (const step of testConnection(parts, { ...settings, ...change }, [], signal)) ends.set(step.step, step)
      return ends
    },
  }
}

describe('a connection to DingoDB', () => {
  it('shows the release, which is not what the major version says', async () => {
    const { test, connect } = await open({ release: '4.0.0' })
    const ends = await test()
    expect(ends.get('version')).toMatchObject({ state: 'done', version: 'DingoDB 4.0.0', count: 3 })
    expect(ends.get('stores')).toMatchObject({ state: 'done', count: 3, answering: 3 })
    expect(ends.get('regions')?.count).toBe(cluster.regions.size)
    const remote = await connect()
    expect(remote.view).toMatchObject({ version: 'DingoDB 4.0.0', isReadOnly: true })
    expect(remote.answersInspection).toBe(false)
    await remote.close()
  })

  it.each([0, 1, 2])('needs the address of only one coordinator, which may be a follower (%i)', async (index) => {
    const { test } = await open({ release: '3.1.0' })
    const coordinators = [cluster.coordinators[index]?.address ?? '']
    const ends = await test({ coordinators })
    expect(ends.get('version')).toMatchObject({ state: 'done', count: 3 })
    expect(ends.get('stores')).toMatchObject({ state: 'done', count: 3, answering: 3 })
  })

  it('reaches a follower whose leader has just died', async () => {
    const { test } = await open({ release: '3.1.0' })
    const leader = cluster.leaderOf('meta')
    const follower = cluster.coordinators.find((each) => each !== leader)
    if (leader !== undefined) leader.behaviour = 'silent'
    const ends = await test({ coordinators: [follower?.address ?? ''] })
    expect(ends.get('version')).toMatchObject({ state: 'done', count: undefined })
  })

  it('refuses releases before 0.8, whose messages have other fields', async () => {
    const { test, connect } = await open({ release: '0.7.0', overGrpc: true })
    expect([...(await test()).values()].at(-1)).toMatchObject({ state: 'failed', error: { code: 'CLUSTER_TOO_OLD' } })
    await expect(connect()).rejects.toMatchObject({ code: 'CLUSTER_TOO_OLD' })
  })

  it('suggests the host of the coordinator for nodes that announce 127.0.0.1', async () => {
    const { test } = await open({ coordinators: 1, announcedHost: '127.0.0.1' })
    const stores = (await test()).get('stores')
    expect(stores).toMatchObject({ state: 'question', count: 3, answering: 0 })
    const suggestion = { from: '127.0.0.1', to: '10.0.0.1' }
    expect(stores?.problems[0]).toMatchObject({ announced: '127.0.0.1:20001', reason: 'local-address', suggestion })
  })

  it('never calls this computer instead of nodes that announce 127.0.0.1', async () => {
    const { connect } = await open({ coordinators: 1, announcedHost: '127.0.0.1' })
    const called = new Set<string>()
    const channels = cluster.channels.bind(cluster)
    cluster.channels = () => {
      const made = channels()
      return {
        to(address) {
          called.add(address)
          return made.to(address)
        },
        close: () => made.close(),
      }
    }
    const remote = await connect()
    const node = remote.client.inspection.node('127.0.0.1:20001')
    await expect(node.nodeInfo()).rejects.toMatchObject({
      code: 'RPC_UNAVAILABLE',
      message: expect.stringContaining('where other machines cannot reach it') as string,
    })
    expect([...called]).toEqual(['10.0.0.1:22001'])
    await remote.close()
  })

  it('suggests it for a leading coordinator, too', async () => {
    const { test } = await open({ announcedHost: 'host.docker.internal' })
    const stores = (await test({ coordinators: [cluster.coordinators[0]?.address ?? ''] })).get('stores')
    expect(stores).toMatchObject({
      state: 'question',
      problems: [{ nodeId: 0, suggestion: { from: 'host.docker.internal', to: '10.0.0.1' } }],
    })
  })

  it('ends a test at once when the user changes the settings', async () => {
    const { test } = await open()
    for (const coordinator of cluster.coordinators) coordinator.behaviour = 'silent'
    const leaving = new AbortController()
    const ends = test({ timeoutMs: 600_000 }, leaving.signal)
    leaving.abort()
    expect((await ends).get('coordinator')?.state).toBe('failed')
  })

  it('stays connected when the only coordinator of the settings ends, and the leader changes', async () => {
    const { connect } = await open()
    const remote = await connect({ coordinators: ['10.0.0.2:22002'] })
    await troubles['leading-coordinator-down'](cluster)
    expect(await remote.check()).toBe(true)
    expect(await remote.client.inspection.stores()).toHaveLength(3)
    remote.allowWriting('prod')
    await remote.client.regions.drop(1_055)
    expect(cluster.regions.has(1_055)).toBe(false)
    await remote.close()
  })

  it.each(['10.0.0.2:22002', '10.0.0.1:22001'])(
    'says which coordinators answer when none leads, although the settings name only %s',
    async (address) => {
      const { connect } = await open()
      const remote = await connect({ coordinators: [address] })
      await jumpIntoOutage(cluster, 'two-coordinators-killed', 80)
      expect(await remote.check()).toBe(true)
      expect(remote.client.outage).toMatchObject({ answering: ['10.0.0.2:22002'], silent: { length: 2 } })
      for (const store of cluster.stores) await cluster.stop(store)
      expect(await remote.check()).toBe(false)
      expect(remote.view.error?.message).toContain(
        'The coordinators have lost their majority. 10.0.0.2:22002 answers. 10.0.0.1:22001, 10.0.0.3:22003 do not answer.',
      )
      await remote.close()
      await expect(connect()).rejects.toThrow('The coordinators have lost their majority.')
    },
  )

  it('does not take an empty answer for a cluster without stores', async () => {
    const { connect } = await open()
    const remote = await connect()
    for (const coordinator of cluster.coordinators) coordinator.behaviour = 'empty-answers'
    expect(await remote.check()).toBe(false)
    expect(remote.view).toMatchObject({ state: 'reconnecting', error: { code: 'RPC_FAILED' } })
    await remote.close()
  })
})
