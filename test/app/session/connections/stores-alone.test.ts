import { beforeEach, describe, expect, it } from 'vitest'
import type { ConnectionTestStep } from '#app/session/connections/connection'
import { testConnection } from '#app/session/connections/connection-test'
import { RemoteCluster, type RemoteConnection } from '#app/session/connections/remote-cluster'
import { ClusterClient } from '#database/client/cluster-client'
import { CommandLine } from '#test/app/cli/support'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyspaceCalls } from '#test/support/screen-calls'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { PollRecorder } from '#tools/inspection/timeline/poll-recorder'
import { Timeline } from '#tools/inspection/timeline/timeline'
import { RemoteWorld } from './remote-world'

const COORDINATOR_ID = 22_001

let world: RemoteWorld
let store: string

function run(command: string, node = world.settings.coordinators.join()) {
  const line = new CommandLine()
  line.connect = (options) =>
    new ClusterClient({ ...world.env, ...options, channels: world.simulated.createChannels() })
  return world.run(line.run(...command.split(' '), '--node', node))
}

async function connect(settings: Partial<RemoteConnection> = {}) {
  const remote = await world.run(RemoteCluster.connect(world.parts, { ...world.connection, ...settings }))
  const reader = new ClusterReader(remote, world.env.clock)
  const timeline = new Timeline(new AbortController().signal)
  const overviews = new QuickOverviews(reader, new PollRecorder(timeline, reader))
  async function poll() {
    await world.run(remote.check())
    const overview = await world.run(overviews.read())
    return [remote.view.state, ...overview.verdict.problems.map(({ kind }) => kind)]
  }
  return { remote, reader, overviews, timeline, poll, keys: keyspaceCalls(reader) }
}

const killCoordinator = () => world.run(world.host.killNode(COORDINATOR_ID))

beforeEach(async () => {
  world = await RemoteWorld.start()
  store = world.host.addresses().stores[0] ?? ''
  await run('table create T --column id:BIGINT --column name:VARCHAR --partitions 2 --namespace x')
  for (const id of [1, 2, 3, 4]) await run(`put {"id":${id},"name":"Ada"} --table T`)
})

describe('an open connection', () => {
  it('changes to the stores when the coordinators die, keeps the columns, and changes back', async () => {
    const { remote, reader, poll, keys } = await connect()
    expect(await poll()).toEqual(['connected'])
    remote.allowWriting(world.settings.name)
    await killCoordinator()
    expect(await poll()).toEqual(['stores-alone', 'coordinator-outage', 'stores-alone'])
    const { tables } = await world.run(reader.catalogue())
    expect(tables).toHaveLength(1)
    const row = { kind: 'row', tableId: tables[0]?.tableId ?? 0, values: ['3'] } as const
    expect((await world.run(keys.value(row))).row?.cells[1]).toBe('Ada')
    const refusal = { code: 'CLIENT_NEEDS_COORDINATORS' }
    await expect(world.run(keys.delete(row))).rejects.toMatchObject(refusal)
    await expect(world.run(keys.exportRows(row.tableId, 'csv', undefined))).rejects.toMatchObject(refusal)

    // Each new route would be a new SSH login.
    const { routes } = world
    await poll()
    await world.run(world.host.startNode(COORDINATOR_ID))
    await world.until(async () => (await remote.check()) && remote.view.state === 'connected')
    expect(world.routes).toBe(routes)
    // The coordinator knows the disks only after the stores' next reports.
    await world.run(remote.client.clock.sleep(10_000))
    expect(await poll()).toEqual(['connected'])
    await world.run(keys.delete(row))
  })

  it('opens with the stores of the last time, and still recognises another cluster afterwards', async () => {
    const { fingerprint, knownNodes } = (await connect()).remote
    await killCoordinator()
    const { remote, poll } = await connect({ fingerprint, knownStores: knownNodes.stores })
    expect(await poll()).toContain('coordinator-outage')
    world.isReplaced = true
    await world.run(world.host.startNode(COORDINATOR_ID))
    await world.until(async () => !(await remote.check()))
    expect(remote.view.error?.code).toBe('CLUSTER_NOT_THE_SAME')
    await killCoordinator()
    expect(await world.run(remote.check())).toBe(false)
  })

  it('continues with the other stores when the entered one dies, and reconnects when none is left', async () => {
    const { remote, poll } = await connect({ coordinators: [store] })
    await world.run(world.host.killNode(20_001))
    await world.run(world.env.clock.sleep(15_000))
    expect(await poll()).toEqual(['stores-alone', 'store-silent', 'stores-alone', 'degraded'])
    for (const id of [20_002, 20_003]) await world.run(world.host.killNode(id))
    await world.until(async () => !(await remote.check()))
    expect(remote.view.state).toBe('reconnecting')
  })
})

it('tests a connection with the address of one store', async () => {
  await killCoordinator()
  const steps: Record<string, ConnectionTestStep> = {}
  const collect = async () => {
    for await (const step of testConnection(world.parts, { ...world.settings, coordinators: [store] }, []))
      steps[step.step] = step
  }
  await world.run(collect())
  expect(steps).toMatchObject({
    coordinator: { state: 'done', isStoresAlone: true },
    version: { version: expect.stringContaining('Sandbox') as string },
    stores: { state: 'done', answering: 3 },
    regions: { count: 2 },
  })
})

it('reads each row of a split table once without its definition, and never denies a row', async () => {
  expect(await run('region split 3 --table T')).toMatchObject({ status: 0 })
  await killCoordinator()
  expect((await run('scan --table T --count', store)).stdout).toBe('4\n')
  for (const id of [1, 2, 3, 4]) expect((await run(`get ${id} --table T`, store)).stdout).toContain('416461')
  const { status, stderr } = await run('get 5 --table T', store)
  expect(status).toBe(1)
  expect(stderr).toContain('it may exist')
})

it('notices the split of a known region from the stores alone', async () => {
  const { timeline, poll } = await connect({ coordinators: [store] })
  await poll()
  await run('region split 3 --table T')
  await world.run(world.env.clock.sleep(10_000))
  await poll()
  expect(timeline.lastHour()?.events).toMatchObject([{ kind: 'split', name: 'T' }])
})

it('does not read a table of the coordinators under a name in another case', async () => {
  await run('table create Test')
  await run('put a 1 --table Test')
  await killCoordinator()
  expect(await run('get a --table Test', store)).toMatchObject({ status: 0, stdout: '1\n' })
  expect(await run('get a --table test', store)).toMatchObject({
    status: 3,
    stdout: '',
    stderr: expect.stringContaining('Did you mean Test?'),
  })
})
