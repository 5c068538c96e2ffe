import { describe, expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedClock, simulatedEnv } from '#base/env/simulated'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { CommandLine } from '#test/app/cli/support'
import { FakeDingoDB, type FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { VECTOR_REGION_ID } from '#test/support/fake-dingodb/fake-indexes'
import { beginOutage, jumpIntoOutage } from '#test/support/fake-dingodb/outages'
import { QuickOverviews } from '#test/support/quick-overviews'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { compareCluster } from '#tools/inspection/comparison/compare-cluster'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'
import { readTableDetail } from '#tools/inspection/tables/tables'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

async function setUp(options: FakeDingoDBOptions = {}) {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2026, 11, 27) })
  const cluster = await FakeDingoDB.open({ clock, moment: 'end', withVectors: true, ...options })
  onTestFinished(() => cluster.close())
  const client = cluster.client()
  const reader = new ClusterReader({ kind: 'remote', client }, clock)
  const overviews = new QuickOverviews(reader)
  const line = new CommandLine()
  line.connect = ({ coordinators: _, ...rest }) => cluster.client(rest)
  const findings = async (command: string) => {
    const { stdout } = await clock.finish(line.run(command, '--json'))
    return (JSON.parse(stdout) as { findings: ReadonlyArray<{ problem: string; regionIds: number[] }> }).findings
  }
  const leaderless = async (onRepeat?: () => void) => {
    const { differences } = await clock.finish(compareCluster(reader, { onRepeat }))
    return differences.filter(({ kind }) => kind === 'no-leader').map(({ regionId }) => regionId)
  }
  const concerns = async () => (await clock.finish(overviews.read())).concerns
  const ledBy = (storeId: number) =>
    [...cluster.regions.values()].filter(({ leaderStoreId }) => leaderStoreId === storeId).map(({ id }) => id)
  return { clock, cluster, client, reader, findings, leaderless, concerns, ledBy }
}

describe('the leaders of a DingoDB cluster', () => {
  it.each(['store-killed', 'store-suspended'] as const)(
    'are missing in the regions that a store has led, from the first second of "%s"',
    async (outage) => {
      const { cluster, findings, leaderless, concerns, ledBy } = await setUp()
      const failing = ledBy(20_003)
      await beginOutage(cluster, outage, 8)
      const overview = await concerns()
      const compared = await leaderless()
      const doctor = await findings('doctor')
      expect(overview['no-leader']).toBe(failing.length)
      expect(compared).toEqual(failing)
      expect(doctor.find(({ problem }) => problem === 'no-leader')?.regionIds).toEqual(failing)
    },
  )

  it('are missing after a restart of all nodes, although the coordinators name the last one', async () => {
    const { cluster, findings, leaderless, concerns } = await setUp()
    await jumpIntoOutage(cluster, 'index-nodes-restarted', 4)
    expect(await concerns()).toMatchObject({ 'no-leader': 1 })
    expect(await leaderless()).toEqual([VECTOR_REGION_ID])
    expect(await findings('doctor')).toMatchObject([{ problem: 'no-leader', regionIds: [VECTOR_REGION_ID] }])
  })

  it.each([0, 20])('do not count %i s after the ports of Raft were cut, while heartbeats arrive', async (second) => {
    const { cluster, concerns } = await setUp()
    await jumpIntoOutage(cluster, 'raft-ports-cut', second)
    expect(await concerns()).toMatchObject({ 'no-leader': cluster.regions.size - 1 })
  })

  it('show for all regions which store is cut off, from the Raft states of a few', async () => {
    const { cluster, concerns, ledBy } = await setUp({ extraRegions: 300, withVectors: false })
    cluster.store(20_003).reachesPeers = false
    const { length } = ledBy(20_003)
    expect(await concerns()).toMatchObject({ 'no-leader': length, degraded: cluster.regions.size - length })
  })

  it('are checked again while the map is cached, with three calls to each store', async () => {
    const { clock, cluster, concerns } = await setUp({ extraRegions: 300 })
    expect(await concerns()).toMatchObject({ 'no-leader': 0 })
    for (const { calls } of cluster.nodes) calls.length = 0
    await clock.advance(1_000)
    await concerns()
    expect(cluster.nodes.flatMap(({ calls }) => calls).filter((call) => call.endsWith('/GetRegionMap'))).toEqual([])
    // The overview has one call of its own.
    expect(cluster.store(20_001).calls).toHaveLength(4)
    await jumpIntoOutage(cluster, 'index-nodes-restarted', 4)
    await clock.advance(1_000)
    expect(await concerns()).toMatchObject({ 'no-leader': 1 })
  })

  it('are not missed in a region that was dropped after the map was read', async () => {
    const { clock, cluster, concerns } = await setUp()
    await concerns()
    cluster.regions.delete(VECTOR_REGION_ID)
    await clock.advance(1_000)
    expect(await concerns()).toMatchObject({ 'no-leader': 0 })
  })

  it('count as soon as they are elected, before the coordinators know them', async () => {
    const { cluster, concerns } = await setUp()
    await jumpIntoOutage(cluster, 'store-killed', 27)
    expect(await concerns()).toMatchObject({ 'no-leader': 0 })
  })

  it('are not missed on a store that only this program cannot reach', async () => {
    const { cluster, concerns } = await setUp()
    await jumpIntoOutage(cluster, 'store-unreachable', 0)
    expect(await concerns()).toMatchObject({ 'no-leader': 0, degraded: 0 })
  })

  it('are a problem of their own if a store answers, but does not say what it leads', async () => {
    const { cluster, findings } = await setUp()
    cluster.store(20_002).answers['Debug'] = () => ({})
    expect(await findings('status')).toMatchObject([{ problem: 'leaders-unconfirmed', storeIds: [20_002] }])
  })

  it('are those of the coordinators if the stores do not know the call', async () => {
    const { cluster, findings } = await setUp()
    for (const store of cluster.stores) {
      store.answers['Debug'] = () => Promise.reject(dingoError(Errno.ENOT_SUPPORT, 'Not supported.'))
    }
    expect(await findings('status')).toEqual([])
  })

  it('are missing on the page of a table, too', async () => {
    const { clock, cluster, client, reader } = await setUp()
    const names = await clock.finish(reader.catalogue())
    const orders = await clock.finish(reader.freshTable(cluster.region(1055).tableId))
    await jumpIntoOutage(cluster, 'raft-ports-cut', 20)
    const { partitions } = await clock.finish(readTableDetail(client, orders, names, reader))
    expect(partitions.map(({ leaderStoreId }) => leaderStoreId)).toEqual([undefined, undefined, undefined])
  })

  it('are reported if they are lost between the two looks of a comparison', async () => {
    const { cluster, leaderless } = await setUp()
    cluster.store(20_001).differences.set(1055, { version: 7 })
    const loseLeader = () => void (cluster.region(VECTOR_REGION_ID).leaderStoreId = 0)
    expect(await leaderless(loseLeader)).toEqual([VECTOR_REGION_ID])
  })

  it('are not reported after an election that ends while doctor runs', async () => {
    const { clock, cluster, findings } = await setUp()
    await beginOutage(cluster, 'index-nodes-restarted')
    await clock.advance(5_000)
    expect(await findings('doctor')).toEqual([])
  })

  it('are missing in a cluster that was saved without them', async () => {
    // Saving compresses in real time.
    const cluster = await FakeDingoDB.open()
    onTestFinished(() => cluster.close())
    const { clock } = cluster
    await jumpIntoOutage(cluster, 'raft-ports-cut', 0)
    const { bytes } = await saveCluster(cluster.client(), clock, { name: 'cut', keysPerRegion: 0, hideKeys: false })
    const saved = openSavedCluster(bytes, { clock, random: new SeededRandom(1) })
    const reader = new ClusterReader(saved, clock)
    const { concerns } = await new QuickOverviews(reader).read()
    expect(concerns['no-leader']).toBe(cluster.regions.size)
  })
})

it('does not call a cluster healthy whose coordinators do not answer a question about its state', async () => {
  const { cluster, findings } = await setUp()
  for (const { answers } of cluster.coordinators) answers['GetGCSafePoint'] = () => new Promise(() => undefined)
  expect(await findings('status')).toMatchObject([{ problem: 'not-checked' }])
})

it.each([
  ['EINTERNAL', ['not-checked']],
  ['ENOT_SUPPORT', []],
  ['EILLEGAL_PARAMTETERS', []],
] as const)('reports coordinators that refuse a question about the state with %s as %j', async (errno, problems) => {
  const { cluster, findings } = await setUp()
  for (const { answers } of cluster.coordinators) {
    answers['GetGCSafePoint'] = () => Promise.reject(dingoError(Errno[errno], 'Refused.'))
  }
  expect((await findings('status')).map(({ problem }) => problem)).toEqual(problems)
})

describe('the leaders of our own cluster, seen from another program', () => {
  async function ownCluster(engine?: 'rocks') {
    const options = {
      topology: { coordinators: 1, stores: 3 },
      engine: 'durable',
    } as const
    const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), options)
    await simulated.run(simulated.host.start())
    const cluster = new TestCluster(simulated)
    const { clock } = cluster.env
    await cluster.createRegion(engine)
    await cluster.put('a', '1')
    const overviews = new QuickOverviews(new ClusterReader({ kind: 'remote', client: cluster.client }, clock))
    const concernsLater = async () => {
      await cluster.run(clock.sleep(12_000))
      return (await cluster.run(overviews.read())).concerns
    }
    return { cluster, concernsLater }
  }
  const STORES = [20_001, 20_002, 20_003] as const
  const healthy = { 'no-leader': 0, degraded: 0 }

  it.each([undefined, 'rocks'] as const)(
    'are not missed while an idle region sleeps, or after a restart (%s)',
    async (engine) => {
      const { cluster, concernsLater } = await ownCluster(engine)
      expect(await concernsLater()).toMatchObject(healthy)
      await cluster.run(Promise.all(STORES.map((store) => cluster.host.stopNode(store))))
      await cluster.run(Promise.all(STORES.map((store) => cluster.host.startNode(store))))
      expect(await concernsLater()).toMatchObject(healthy)
    },
  )

  it('are missing while the links between the stores of a sleeping region are disconnected', async () => {
    const { cluster, concernsLater } = await ownCluster()
    const { faults } = cluster.host
    await concernsLater()
    await cluster.run(faults.disconnectLink(20_001, 20_002))
    await cluster.run(faults.disconnectLink(20_001, 20_003))
    await cluster.run(faults.disconnectLink(20_002, 20_003))
    expect(await concernsLater()).toMatchObject({ 'no-leader': 1 })
    await cluster.run(faults.reconnectAll())
    expect(await concernsLater()).toMatchObject(healthy)
  })
})
