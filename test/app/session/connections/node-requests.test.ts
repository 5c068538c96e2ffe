import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ConnectionSettings } from '#app/session/connections/connection'
import { Connections } from '#app/session/connections/connections'
import { RemoteCluster } from '#app/session/connections/remote-cluster'
import { SavedConnections } from '#app/session/connections/saved-connections'
import type { Session } from '#app/session/session'
import { realEnv } from '#base/env/real'
import { realRemoteAccess } from '#base/env/real/real-remote-access'
import { simulatedEnv } from '#base/env/simulated'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { parseBrpcMetrics } from '#tools/inspection/metrics/brpc-metrics'

let dingodb: FakeDingoDB
let remote: RemoteCluster
let saved: SavedConnections
let connections: Connections
const failures = async (storeId?: number) => (await remote.requests(storeId)).map(({ failure }) => failure)

describe('the requests of remote nodes', () => {
  beforeEach(async () => {
    const env = realEnv()
    dingodb = await FakeDingoDB.open({ overGrpc: true, webPages: true })
    const parts = { ...env, access: realRemoteAccess, createChannels: () => dingodb.channels() }
    const { disk } = simulatedEnv({ seed: 1 }).addNode('host').env
    saved = new SavedConnections({ disk, random: env.random, path: '/connections.json', onDamage: () => undefined })
    const settings: ConnectionSettings = {
      name: 'prod',
      colour: 'red' as const,
      addressRules: [],
      sshHost: undefined,
      secretFile: undefined,
      timeoutMs: 2_000,
      timeZone: undefined,
      coordinators: dingodb.coordinators.map(({ address }) => address),
    }
    remote = await RemoteCluster.connect(parts, await saved.save(settings, 'c1'))
    const session = { remote: () => remote } as unknown as Session
    connections = new Connections({ ...parts, saved, session })
  })
  afterEach(async () => {
    await remote.close()
    await dingodb.close()
  })

  it('are read from each node, with rates and latencies by method', async () => {
    const nodes = await remote.requests(undefined)
    expect(nodes.map(({ nodeId, role }) => `${role} ${nodeId}`)).toEqual([
      ...['store 20001', 'store 20002', 'store 20003'],
      ...['coordinator 22001', 'coordinator 22002', 'coordinator 22003'],
    ])
    expect(nodes[0]?.methods[0]).toEqual({
      method: 'StoreService.KvGet',
      perSecond: 2024,
      errorsPerSecond: 0,
      averageMs: 0.31,
      p50Ms: undefined,
      p99Ms: 2.15,
    })
    expect(nodes[3]?.methods.map(({ method }) => method)).toContain('CoordinatorService.GetRegionCount')
  })

  it('stop at the first node that closes the connection, because it may have crashed', async () => {
    for (const store of dingodb.stores) store.metricsPage = () => 'crash'
    expect(await failures()).toEqual(['closed'])
  })

  it('are only read after the user has switched them on, and not again after a crash', async () => {
    const isOn = async () => [remote.view.readsRequests, (await saved.find('c1')).readsRequests]
    expect(await isOn()).toEqual([false, false])
    await expect(connections.requests(remote, undefined)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await connections.readRequests(remote, true)
    expect(await connections.requests(remote, undefined)).toHaveLength(6)
    expect(await isOn()).toEqual([true, true])
    for (const store of dingodb.stores) store.metricsPage = () => 'crash'
    expect(await connections.requests(remote, undefined)).toHaveLength(1)
    expect(await isOn()).toEqual([false, false])
  })

  it('are missing where a node does not answer with such a page', async () => {
    const [first, second, third] = dingodb.stores
    if (first === undefined || second === undefined || third === undefined) throw new Error('There are three stores.')
    let followed = false
    second.metricsPage = () => {
      followed = true
      return { status: 200, text: '' }
    }
    first.metricsPage = () => ({ status: 302, text: '', location: `http://${second.address}/brpc_metrics` })
    expect(await failures(20_001)).toEqual(['no-page'])
    expect(followed).toBe(false)
    first.metricsPage = () => ({ status: 200, text: '<html></html>' })
    expect(await failures(20_001)).toEqual(['other-page'])
    first.metricsPage = () => ({ status: 200, text: '# '.repeat(9 * 1024 * 1024) })
    expect(await failures(20_001)).toEqual(['too-large'])
    await dingodb.stop(third)
    expect(await failures(20_003)).toEqual(['no-answer'])
  })
})

describe('parseBrpcMetrics', () => {
  const line = 'rpc_server_1_dingodb_pb_store_store_service_kv_get'

  it('adds up the two servers of a node', () => {
    const text = [1, 2].map((port) => `rpc_server_${port}_a_b_qps 4\nrpc_server_${port}_a_b_count 9\n`)
    expect(parseBrpcMetrics(text.join(''))).toMatchObject([{ method: 'a_b', perSecond: 8, p99Ms: undefined }])
  })

  it.each(['', 'no figures', 'bthread_count 3', `${line}_qps many`, `${line}_qps -1`, `${line}{quantile="0.99"} NaN`])(
    'refuses "%s"',
    (text) => {
      expect(parseBrpcMetrics(text)).toBeUndefined()
    },
  )
})
