import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createApi, type Api } from '#app/api/api'
import { transformer } from '#app/api/common/transformer'
import type { ConnectionTestStep, SavedConnection } from '#app/session/connections/connection'
import { Connections } from '#app/session/connections/connections'
import type { RemoteCluster } from '#app/session/connections/remote-cluster'
import { SavedConnections } from '#app/session/connections/saved-connections'
import { OpenCluster } from '#app/session/open-cluster'
import type { Session } from '#app/session/session'
import type { SessionView } from '#app/session/session-view'
import { absentPart } from '#test/support/absent-part'
import { FakeDingoDB, type FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { openTestSandbox } from '#test/support/test-sandbox'
import { ClusterReader } from '#tools/inspection/cluster-reader'

let cluster: FakeDingoDB
let api: Api
let shown: RemoteCluster[]
/** Of a cluster that the program runs. */
let nodes: object[]
let warnings: string[]

beforeEach(() => open())
afterEach(async () => {
  api.close()
  for (const each of shown) await each.close()
  await cluster.close()
})

async function open(options: FakeDingoDBOptions = {}): Promise<void> {
  cluster = await FakeDingoDB.open(options)
  shown = []
  nodes = []
  warnings = []
  const { sandbox, env } = await openTestSandbox()
  const session = absentPart<Session>({
    runningNodes: nodes as SessionView['nodes'],
    shown: undefined,
    follow: () => () => undefined,
    warn: (warning) => {
      warnings.push(warning.code)
    },
    show: (remote) => {
      shown.push(remote as RemoteCluster)
      return Promise.resolve()
    },
    requireShown: () => {
      const external = shown.at(-1) ?? expect.fail('no cluster is open')
      return new OpenCluster(new ClusterReader(external), { external })
    },
  })
  const connections = new Connections({
    clock: cluster.clock,
    random: env.random,
    disk: env.disk,
    access: undefined,
    createChannels: () => cluster.channels(),
    saved: new SavedConnections({
      disk: env.disk,
      random: env.random,
      path: '/home/c.json',
      onDamage: () => undefined,
    }),
    session,
  })
  const assets = () => Promise.resolve(undefined)
  api = createApi({ sandbox: { ...sandbox, session, connections }, assets, report: () => undefined })
}

async function call(procedure: string, input?: unknown): Promise<unknown> {
  const request = new Request(`app://sandbox/api/connections.${procedure}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: input === undefined ? null : JSON.stringify(transformer.serialize(input)),
  })
  const answer = (await (await api.handle(request)).json()) as { result?: { data: string }; error?: string }
  if (answer.result !== undefined) return transformer.deserialize(answer.result.data)
  throw (transformer.deserialize(answer.error ?? '') as { data: { error: unknown } }).data.error
}

const settings = () => ({
  name: 'prod',
  colour: 'red',
  coordinators: [cluster.coordinators[0]?.address],
  addressRules: [],
})
const save = async (change = {}) => (await call('save', { ...settings(), ...change })) as SavedConnection

describe('connections', () => {
  it('saves a connection, opens it and remembers that', async () => {
    const { connectionId } = await save()
    await call('open', { connectionId })
    expect(shown[0]?.view).toMatchObject({ connectionId, name: 'prod', version: 'DingoDB 4.0.0', isReadOnly: true })
    const [listed] = (await call('list')) as SavedConnection[]
    expect(listed).toMatchObject({ connectionId })
    expect(listed).not.toHaveProperty('fingerprint')
    await expect(call('allowWriting', { name: 'production' })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await call('remove', { connectionId })
    await expect(call('open', { connectionId })).rejects.toMatchObject({ code: 'CONNECTION_NOT_FOUND' })
  })

  it('opens another cluster than last time only if the user accepts it', async () => {
    const { connectionId } = await save()
    await call('open', { connectionId })
    const before = cluster
    cluster = await FakeDingoDB.open()
    Object.assign(cluster, { createdAtMs: before.createdAtMs + 5 })
    await before.close()
    await expect(call('open', { connectionId })).rejects.toMatchObject({ code: 'CLUSTER_NOT_THE_SAME' })
    await call('open', { connectionId, accept: true })
    await call('open', { connectionId })
    expect(shown).toHaveLength(3)
  })

  it('opens a saved connection through another coordinator if the entered one is down', async () => {
    const { connectionId } = await save()
    await call('open', { connectionId })
    await cluster.stop(cluster.coordinators[0]!)
    Object.assign(cluster.leaders, { tso: 1, autoIncrement: 1 })
    const steps = await test({ connectionId })
    expect(steps.findLast(({ step }) => step === 'coordinator')).toMatchObject({
      state: 'done',
      address: expect.any(String) as string,
    })
    await call('open', { connectionId })
    expect(shown[1]?.view.state).toBe('connected')
    expect(await shown[1]?.client.inspection.stores()).toHaveLength(3)
  })

  it('saves the same settings once, and other settings beside them', async () => {
    const { connectionId } = await save({ timeZone: 'Asia/Shanghai' })
    expect(await save({ timeZone: 'Asia/Shanghai', colour: 'blue' })).toMatchObject({ connectionId, colour: 'blue' })
    await save()
    expect(await call('list')).toMatchObject([{ colour: 'red' }, { connectionId, timeZone: 'Asia/Shanghai' }])
  })

  it('warns when the secrets of nodes travel unencrypted', async () => {
    const { connectionId } = await save({ secretFile: '/home/secrets' })
    await call('open', { connectionId })
    expect(warnings).toEqual(['SECRETS_NOT_ENCRYPTED'])
  })

  it('refuses the cluster that this program runs, because opening it would close it first', async () => {
    const { connectionId } = await save({ coordinators: ['localhost:22001'] })
    nodes.push({ serverAddress: '127.0.0.1:22001' })
    await expect(call('open', { connectionId })).rejects.toMatchObject({ code: 'CLUSTER_IS_OWN' })
  })

  it('names the field that is wrong', async () => {
    await expect(save({ sshHost: '-oProxyCommand=x' })).rejects.toMatchObject({ details: { field: 'sshHost' } })
  })

  /** The steps of a test. */
  async function test(change: object = {}): Promise<readonly ConnectionTestStep[]> {
    const input = encodeURIComponent(JSON.stringify(transformer.serialize({ ...settings(), ...change })))
    const headers = { accept: 'text/event-stream' }
    const response = await api.handle(new Request(`app://sandbox/api/connections.test?input=${input}`, { headers }))
    const text = await response.text()
    // Otherwise the page would reconnect and repeat the test.
    expect(text).toContain('event: return')
    return [...text.matchAll(/^data: (".+)$/gm)].map(
      ([, data = '']) => transformer.deserialize(JSON.parse(data) as string) as ConnectionTestStep,
    )
  }

  it('streams the steps of a test, and ends after the last', async () => {
    const steps = await test()
    expect(steps.filter(({ state }) => state === 'done').map(({ step }) => step)).toEqual([
      'coordinator',
      'version',
      'stores',
      'regions',
    ])
  })

  it('reports what prevents a test as its first step', async () => {
    nodes.push({ serverAddress: '127.0.0.1:22001' })
    const own = await test({ coordinators: ['localhost:22001'] })
    expect(own).toMatchObject([{ step: 'coordinator', state: 'failed', error: { code: 'CLUSTER_IS_OWN' } }])
    const wrong = await test({ sshHost: '-oProxyCommand=x' })
    expect(wrong).toMatchObject([{ step: 'tunnel', state: 'failed', error: { code: 'INVALID_ARGUMENT' } }])
  })
})
