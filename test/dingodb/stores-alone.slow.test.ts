import { setImmediate } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { ClusterRole } from '#proto/dingodb/common_pb'
import type { DoctorFinding } from '#tools/inspection/diagnosis/findings'
import { CommandLine } from '../app/cli/support'
import { FakeDingoDB, type FakeDingoDBOptions } from '../support/fake-dingodb/fake-dingodb'
import { RecordedCluster, statesOf } from './recorded-cluster'

const FIRST_STORE = '10.0.0.101:20001'
const ORDERS_REGION_ID = 1_055
const CATALOGUE_REGION_IDS = [1_001, 1_002]

async function open(options: FakeDingoDBOptions = {}) {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
  const cluster = await FakeDingoDB.open({ clock, stores: 4, withWrites: true, ...options })
  onTestFinished(() => cluster.close())
  const line = new CommandLine()
  line.connect = (connection) => cluster.client(connection)
  async function run(command: string, nodes = FIRST_STORE) {
    let hasEnded = false
    const outcome = line.run(...command.split(' '), '--node', nodes).finally(() => (hasEnded = true))
    while (!(await clock.runUntil(() => hasEnded, { timeMs: 1_000 }))) await setImmediate()
    return outcome
  }
  const problems = async (nodes?: string) =>
    (JSON.parse((await run('doctor --json', nodes)).stdout) as { findings: DoctorFinding[] }).findings.map(
      ({ problem }) => problem,
    )
  const regions = async (nodes?: string) => (await run('region list', nodes)).stdout
  const killCoordinators = () => Promise.all(cluster.coordinators.map((node) => cluster.stop(node)))
  return {
    clock,
    cluster,
    line,
    run,
    problems,
    regions,
    killCoordinators,
    coordinator: cluster.leaderOf('meta')?.address ?? '',
  }
}

describe('the recorded stores of DingoDB without their coordinators', () => {
  it.each([1, 2, 3, 4])('lead from store %i to all regions and their leaders', async (store) => {
    const cluster = new RecordedCluster('stores-alone', statesOf('stores-alone').at(-1), 60_000)
    const line = new CommandLine()
    line.connect = (connection) => cluster.client(connection)
    const { stdout } = await cluster.clock.finish(line.run('region', 'list', '--node', `127.0.0.1:3620${store}`))
    expect(stdout.match(/^\d+/gm)).toEqual(['80001', '80002', '80003', '80004'])
    expect(stdout).toMatch(/^80003 .* NORMAL +1-2 +36201 +36201 36202 36203 /m)
    expect(stdout).toMatch(/^80004 .* NORMAL +1-2 +36204 +36201 36202 36203 36204 +start of T/m)
  })
})

describe('commands with the address of a store', () => {
  it('list the same regions as the coordinators do, and say what is unknown', async () => {
    const { run, regions, killCoordinators, coordinator } = await open()
    const expected = await regions(coordinator)
    await killCoordinators()
    const { stdout, stderr } = await run('region list')
    expect(stdout).toBe(expected)
    expect(stderr).toMatch(
      /^Reading from the stores alone\. .*rows are not one snapshot\. .*a coordinator's address\.$/,
    )
    expect((await run('region list', `${coordinator},${FIRST_STORE}`)).stderr).toMatch(/one snapshot\.$/)
  })

  it('use a coordinator among the addresses, even if a store comes first', async () => {
    const { run, coordinator } = await open()
    expect(await run('jobs', `${FIRST_STORE},${coordinator}`)).toMatchObject({ status: 0, stderr: '' })
  })

  it('read rows with the columns of the SQL layer, without a timestamp and without resolving locks', async () => {
    const { cluster, run, killCoordinators } = await open()
    await killCoordinators()
    const { status, stdout } = await run('scan --table SHOP.ORDERS')
    expect([status, stdout.split('\t')[0]]).toEqual([0, 'NOTE'])
    expect((await run(`scan --region ${ORDERS_REGION_ID} --limit 1`)).stdout).toBe(
      `${stdout.split('\n', 2).join('\n')}\n`,
    )
    expect(await run('lock list')).toMatchObject({ status: 0 })
    expect(cluster.effects).toEqual({ maxAccessTs: cluster.garbageCollection.lowestStartTs, openStreams: 0 })
    expect(cluster.stores.flatMap(({ calls }) => calls).join()).not.toMatch(/Resolve|CheckTxnStatus|Rollback/)
  })

  it.each(['table export SHOP.ORDERS --output file', 'snapshot save file', 'region compare', 'jobs'])(
    'refuse "%s", whose result would look complete',
    async (command) => {
      const { line, run } = await open()
      const { status, stdout, stderr } = await run(command)
      expect([status, stdout, line.files.has('file')]).toEqual([1, '', false])
      expect(stderr).toContain('CLIENT_NEEDS_COORDINATORS')
      expect(stderr).toContain('Connect with the address of a running coordinator.')
    },
  )

  it('fail to read a region that is only on a store that was not found, until its address is added', async () => {
    const { cluster, run } = await open()
    for (const region of cluster.regions.values()) Object.assign(region, { storeIds: [20_001], leaderStoreId: 20_001 })
    Object.assign(cluster.region(ORDERS_REGION_ID), { storeIds: [20_004], leaderStoreId: 20_004 })
    for (const command of ['scan --table SHOP.ORDERS', 'get a 1 2024-08-15 --table SHOP.ORDERS']) {
      expect((await run(command)).stderr).toContain('CLIENT_INCOMPLETE_READ: None of the stores that were read')
      expect((await run(command, `${FIRST_STORE},${cluster.store(20_004).address}`)).stderr).not.toContain('CLIENT_')
    }
  })

  it('never say that a raw key outside the known regions has no region', async () => {
    const { run } = await open()
    expect((await run('get --hex 72000000000000ffff61')).stderr).toContain('CLIENT_INCOMPLETE_READ')
  })

  it('do not wait for a silent store that its peers miss, too', async () => {
    const { cluster, run } = await open()
    await cluster.stop(cluster.store(20_004))
    cluster.store(20_004).reachesPeers = false
    expect((await run('region compare 1002 --rows')).stdout).toContain('20004 was not counted, because it is down')
  })

  it('notice a missing half of any split partition without the definition, and take no bounds as text', async () => {
    const { cluster, run } = await open()
    for (const id of CATALOGUE_REGION_IDS) cluster.regions.delete(id)
    expect(await run('scan --table ORDERS')).toMatchObject({ status: 0 })
    expect((await run('scan --table SHOP.ORDERS')).stderr).toContain('Did you mean 1006.ORDERS?')
    expect((await run('scan 1 4 --table ORDERS')).stderr).toContain('The key type of ORDERS is unknown')
    const rightHalf = cluster.region(ORDERS_REGION_ID + 1)
    rightHalf.range = { ...rightHalf.range, start: Uint8Array.of(...rightHalf.range.start, 1) }
    rightHalf.version = 2
    expect((await run('scan --table ORDERS')).stderr).toContain('CLIENT_INCOMPLETE_READ')
  })

  it('report a store that answers but cannot be read, and wait for slow ones as long as --timeout says', async () => {
    const { cluster, run, problems } = await open()
    cluster.store(20_002).answers['GetRaftStatus'] = () => Promise.reject(new Error('It is broken.'))
    expect(await problems()).toContain('store-not-read')
    expect((await run('status', cluster.store(20_002).address)).stderr).toMatch(/No store could be read.*broken/)
    cluster.store(20_001).delayMs = 4_000
    expect(await run('region list --timeout 60000')).toMatchObject({ status: 0 })
  })

  it('show a store, and find a replica that lacks rows', async () => {
    const { cluster, run, killCoordinators } = await open({ stores: 3 })
    await killCoordinators()
    expect((await run('store show 20002')).stdout).toMatch(/Last heartbeat +unknown without the coordinators/)
    cluster.region(ORDERS_REGION_ID).emptyStoreIds = [20_002]
    expect((await run(`region compare ${ORDERS_REGION_ID} --rows`)).stdout).toContain('Store 20002 lacks rows')
  })

  it('show a store by its address', async () => {
    const { run } = await open()
    expect((await run('store show 10.0.0.102:20002')).stdout).toMatch(/^Id +20002$/m)
    expect((await run('store show 10.0.0.9:1')).stderr).toContain('No known store announces the address 10.0.0.9:1')
  })

  it('take the newest record of a region, and do not present it as the word of the coordinators', async () => {
    const { cluster, run } = await open()
    Object.assign(cluster.region(ORDERS_REGION_ID), {
      storeIds: [20_001, 20_002, 20_003],
      leaderStoreId: 20_002,
      version: 5,
    })
    cluster.store(20_001).differences.set(ORDERS_REGION_ID, { version: 4 })
    const { stdout } = await run(`region show ${ORDERS_REGION_ID}`)
    expect(stdout).toContain('epoch 1-5')
    expect(stdout).toContain('20001 has not applied')
    expect(stdout).not.toMatch(/coordinators/i)
  })

  it('leave out deleted replicas, and the record of a store that has missed a merge', async () => {
    const { cluster, regions } = await open()
    const merged = Object.assign(cluster.region(ORDERS_REGION_ID), { version: 3 })
    const range = { start: Uint8Array.of(...merged.range.start, 1), end: merged.range.end }
    cluster.regions.set(9_001, { ...merged, id: 9_001, range, version: 2, leaderStoreId: 0 })
    cluster.regions.set(9_002, { ...merged, id: 9_002, storeIds: [20_001] })
    cluster.store(20_001).differences.set(9_002, 'removed')
    expect((await regions()).match(/^(?:1055|900\d)/gm)).toEqual(['1055'])
  })

  it('never follow an announced loopback address, but read the entered store at the entered address', async () => {
    const { cluster, run, problems } = await open({ announcedHost: '127.0.0.1', stores: 3 })
    const led = [...cluster.regions.values()].find(({ leaderStoreId }) => leaderStoreId === 20_001)
    // The count is incomplete, because the other replicas cannot be compared.
    expect(await run(`scan --region ${led?.id} --count`)).toMatchObject({ status: 6, stdout: '75\n' })
    // The leader reaches the other stores, so their replicas are not called down.
    expect(await problems()).toEqual(['store-silent', 'stores-alone'])
    const rules = '--address 127.0.0.1:20002=10.0.0.102:20002 --address 127.0.0.1:20003=10.0.0.103:20003'
    expect((await run(`status ${rules}`)).stdout).not.toContain('not reached')
  })

  it("take no records from another node at a peer's address", async () => {
    const { cluster, problems } = await open()
    cluster.store(20_002).identity = { id: 7, role: ClusterRole.STORE }
    expect(await problems()).toContain('other-node')
    expect(cluster.store(20_002).calls.join()).not.toContain('Debug')
  })
})

describe('doctor without coordinators', () => {
  it('calls neither the cluster healthy nor the coordinators down if it knows only stores', async () => {
    const { cluster, problems } = await open()
    expect(await problems()).toEqual(['stores-alone'])
    const deadStore = cluster.store(20_004)
    await cluster.stop(deadStore)
    deadStore.reachesPeers = false
    expect(await problems(`${deadStore.address},${FIRST_STORE}`)).toEqual([
      'store-silent',
      'no-leader',
      'stores-alone',
      'degraded',
    ])
  })

  it('reports an outage if the given coordinators have no leader, or are dead', async () => {
    const { cluster, problems, killCoordinators, coordinator } = await open()
    cluster.leaders.meta = -1
    expect(await problems(`${coordinator},${FIRST_STORE}`)).toEqual(['coordinator-outage', 'stores-alone'])
    await killCoordinators()
    expect(await problems(`${coordinator},${FIRST_STORE}`)).toEqual(['coordinator-outage', 'stores-alone'])
  })
})

it('continues a shell with the stores when the coordinators die, and returns to them', async () => {
  const { cluster, line, run, killCoordinators, coordinator } = await open()
  line.inputLines = (async function* () {
    const scan = 'scan --table SHOP.ORDERS --limit 1 --json'
    yield scan
    await killCoordinators()
    yield scan
    await Promise.all(cluster.coordinators.map((node) => cluster.start(node)))
    yield scan
  })()
  const { status, stdout, stderr } = await run('shell', coordinator)
  expect([status, stdout.match(/"row":/g)?.length, stderr.match(/stores alone/g)?.length]).toEqual([0, 3, 1])
})

it('says that the address of a coordinator is unknown if its leader has never reached it', async () => {
  const { clock, cluster, run, coordinator } = await open()
  const dead = cluster.coordinators.findLast(({ address }) => address !== coordinator) ?? expect.fail()
  await cluster.stop(Object.assign(dead, { reachesPeers: false, isLocationKnown: false }))
  expect((await run('doctor', coordinator)).stdout).toMatch(
    /Coordinator (C\d) does not answer.*\1 \(address unknown\)/s,
  )
  const client = cluster.client({ coordinators: [coordinator] })
  await clock.finish(client.inspection.coordinatorMap())
  expect(client.knownCoordinators).toHaveLength(cluster.coordinators.length - 1)
  expect((await run('status', coordinator)).stdout).toMatch(/^address unknown +not reached$/m)
})
