import { transferableAbortController } from 'node:util'
import { flushPromises, mount } from '@vue/test-utils'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { LocalNodes } from '#app/session/local-nodes'
import { OpenCluster } from '#app/session/open-cluster'
import type { SessionView } from '#app/session/session-view'
import { SeededRandom } from '#base/env'
import { ClusterClient } from '#database/client/cluster-client'
import OverviewScreen from '#renderer/screens/overview/OverviewScreen.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import CopyButton from '#renderer/ui/CopyButton.vue'
import { someSession } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { remoteSession } from '#test/renderer/support/remote-session'
import { absentPart } from '#test/support/absent-part'
import { SleepDrivenClock } from '#test/support/sleep-driven-clock'
import { TestCluster } from '#test/support/test-cluster'
import { isThorough } from '#test/support/thorough'
import { accessTo, dingoFolders } from '#test/tools/folders/support'
import { openFolders } from '#tools/folders/open-folders'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { HealthMonitor, type JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import { readRemoteOverview } from '#tools/inspection/overview/remote-overview'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'

const STORES = [20_001, 20_002, 20_003, 20_004]
const COORDINATORS = [22_001, 22_002, 22_003]

// The cluster passes its signals to Node, which refuses those of happy-dom.
beforeAll(() => void vi.stubGlobal('AbortController', transferableAbortController().constructor))
afterAll(() => void vi.unstubAllGlobals())

/** Opens Overview. Returns a function that shows an overview, and reads the screen and its report. */
async function openScreen(reader: ClusterReader, session: SessionView) {
  const api = new FakeApi()
  const regions = await readRemoteOverview(await readRegionFacts(reader), reader.clock)
  api.answers.set('inspection.remoteOverview', () => regions)
  api.answers.set('inspection.lastComparison', () => undefined)
  await api.router.push('/overview')
  ;(window as unknown as { happyDOM: { setViewport(size: object): void } }).happyDOM.setViewport({ width: 1440 })
  const page = mount(OverviewScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  useSessionStore(api.pinia).receive(session)
  return async (overview: JudgedOverview) => {
    useOverviewStore(api.pinia).receive(overview)
    await flushPromises()
    const report: string = page.findAllComponents(CopyButton)[0]!.props('text')
    const tables = Object.fromEntries(
      page.findAll('.tables li').map((row) => [row.get('.bold').text(), row.get('li > span:last-child').text()]),
    )
    const titles = page.findAll('aside strong').map((title) => title.text())
    // The report says what the screen says.
    for (const [name, state] of Object.entries(tables)) expect(report).toContain(`\n- ${name}: ${state}`)
    for (const title of titles) expect(report).toContain(`\n- **${title}**`)
    return { tables, titles, report, aside: page.get('aside').text(), problems: overview.verdict.problems }
  }
}

/** Starts a cluster with some tables, and opens its Overview. */
async function watchCluster(stores: number, replicasByTable: Readonly<Record<string, number>>) {
  const cluster = await TestCluster.start({ coordinators: 3, stores })
  const { clock } = cluster.env
  const keys = new Map<string, Uint8Array>()
  for (const [name, replicas] of Object.entries(replicasByTable)) {
    const { tableId } = await cluster.run(cluster.client.tables.create({ name, replicas }))
    const regions = await cluster.run(cluster.client.regions.list())
    keys.set(name, Uint8Array.of(...regions.find(({ entry }) => entry.tableId === tableId)!.entry.range.start, 97))
  }
  await cluster.run(clock.sleep(15_000))
  const { coordinators } = cluster.host.addresses()
  const newClient = () =>
    new ClusterClient({ ...cluster.env, channels: cluster.simulated.createChannels(), coordinators })
  const createChannels = () => cluster.simulated.createChannels()
  const hostMetrics = () => ({ cpuMs: 0, residentBytes: 0, heapUsedBytes: 0 })
  const options = { ...cluster.env, createChannels, hostMetrics, openEngineCalls: () => absentPart<never>() }
  const local = new LocalNodes(options, cluster.host, [])
  const { reader, monitor } = new OpenCluster(local.reader, { local })
  await cluster.run(monitor.read())
  await cluster.run(readRegionFacts(reader))
  const show = await openScreen(reader, someSession())
  return {
    cluster,
    reader,
    doctor: () => cluster.run(diagnoseCluster(newClient())),
    lookAtOnce: () => show(monitor.latest()!),
    lookAfter: async (ms: number) => show(await cluster.run(clock.sleep(ms).then(() => monitor.read()))),
    /** Whether a new client can write and read a row. */
    async canUse(table: string): Promise<boolean> {
      const { kv } = newClient()
      const key = keys.get(table)!
      return cluster.run(
        kv
          .put(key, key)
          .then(() => kv.get(key))
          .then(Boolean, () => false),
      )
    },
  }
}

describe('the affected tables', () => {
  it('are unknown as soon as a majority of the coordinators is killed, and while all nodes are down', async () => {
    const { cluster, lookAtOnce, lookAfter, canUse } = await watchCluster(3, { orders: 3 })
    const kill = (...ids: number[]) => cluster.run(Promise.all(ids.map((id) => cluster.host.killNode(id))))
    await kill(20_002)
    expect((await lookAfter(20_000)).tables).toEqual({ orders: 'works' })
    await kill(22_001, 22_002)
    expect((await lookAtOnce()).tables).toEqual({ orders: 'unknown' })
    for (const ms of [0, 1_000, 20_000]) expect((await lookAfter(ms)).tables).toEqual({ orders: 'unknown' })
    expect(await canUse('orders')).toBe(false)
    await kill(20_001, 20_003, 22_003)
    expect((await lookAfter(1_000)).tables).toEqual({ orders: 'unknown' })
  })

  it('fail on the screen as for doctor if their leader is cut off, and a follower is paused', async () => {
    const { cluster, reader, lookAfter, canUse, doctor } = await watchCluster(4, { orders: 3 })
    const readRegion = async () => (await cluster.run(readRegionFacts(reader))).facts[0]!
    const { leaderStoreId, storeIds } = await readRegion()
    await cluster.run(Promise.resolve(cluster.host.pauseNode(storeIds.find((id) => id !== leaderStoreId)!)))
    await cluster.run(cluster.host.isolateNode(leaderStoreId!))
    await lookAfter(60_000)
    const { tables, problems, aside } = await lookAfter(30_000)
    expect(tables).toEqual({ orders: 'fails' })
    expect((await readRegion()).leaderStoreId).toBeUndefined()
    expect(problems.map(({ kind }) => kind)).toEqual((await doctor()).problems.map(({ kind }) => kind))
    expect(aside).toMatch(/has no majority without S\d, which is cut off/)
    expect(await canUse('orders')).toBe(false)
  })

  it('lack rows on the screen and in its report if folders are damaged, and both name the files', async () => {
    const access = accessTo(await dingoFolders('store-damaged'))
    const source = await openFolders(['store-damaged'], {
      access,
      clock: new SleepDrivenClock(),
      random: new SeededRandom(1),
    })
    const reader = new ClusterReader(source)
    const monitor = new HealthMonitor(reader, new AbortController().signal)
    await monitor.compare()
    const session = remoteSession({ savedAtMs: source.savedAtMs, folders: ['store-damaged'] })
    const { tables, report, aside } = await (await openScreen(reader, session))(monitor.latest()!)
    expect(tables).toMatchObject({ DM: 'rows missing', DX: 'rows missing' })
    expect(report).not.toContain('works')
    for (const words of [aside, report]) expect(words).toMatch(/000026\.sst is damaged.*000028\.sst is damaged/s)
  })
})

it('never counts fewer regions with a replica that is down than a killed store has', async () => {
  const { cluster, lookAfter } = await watchCluster(3, { a: 3, b: 3, c: 3, d: 3, e: 3, f: 3 })
  await cluster.run(cluster.host.killNode(20_002))
  const counts = new Set<number>()
  for (let second = 0; second < 20; second++) {
    const { problems, aside } = await lookAfter(1_000)
    expect(aside).toContain('Show its 6 regions')
    const idsOf = (kind: string) => problems.find((problem) => problem.kind === kind)?.regionIds ?? []
    if (idsOf('degraded').length > 0) counts.add(idsOf('degraded').length + idsOf('no-leader').length)
  }
  expect([...counts]).toEqual([6])
})

it.each(isThorough ? [1, 2, 3, 4, 5, 6, 7, 8] : [1, 2])(
  'calls working only what works, and down only what is down, in the run with seed %d',
  async (seed) => {
    const random = new SeededRandom(seed)
    const pick = <Item>(items: readonly Item[]) => items[Math.floor(random.fraction() * items.length)]!
    const replicasByTable = { orders: 3, users: 3, single: 1 }
    const { cluster, lookAfter, canUse, doctor } = await watchCluster(4, replicasByTable)
    const { host } = cluster
    const runningOf = (ids: readonly number[]) =>
      ids.filter((id) => host.nodes().some(({ nodeId, state }) => nodeId === id && state === 'running'))
    const isolate = (id: number, others: readonly number[]) =>
      Promise.all(others.filter((other) => other !== id).map((other) => host.faults.disconnectLink(id, other)))
    const faults = [
      () => host.killNode(pick(runningOf(STORES))),
      () => host.pauseNode(pick(runningOf(STORES))),
      () => host.killNode(pick(runningOf(COORDINATORS))),
      () => isolate(pick(STORES), STORES),
      () => isolate(pick(STORES), COORDINATORS),
      () => host.isolateNode(pick(STORES)),
      () => isolate(pick(COORDINATORS), COORDINATORS),
    ]
    const statesSeen = new Set<string>()
    for (let round = 0; round < 4; round++) {
      for (let count = 0; count < 3; count++) {
        await cluster.run(Promise.resolve(pick(faults)()))
        for (const ms of [0, 3_000, 20_000, 10_000]) {
          const { tables, problems, report } = await lookAfter(ms)
          const downStoreIds = problems.flatMap(({ kind, storeIds }) =>
            /^store-(offline|stopped)$/.test(kind) ? storeIds : [],
          )
          expect(runningOf(downStoreIds), report).toEqual([])
          const downAddresses = problems.flatMap(({ kind, addresses }) =>
            /^coordinator-(offline|outage)$/.test(kind) ? addresses : [],
          )
          expect(
            host.nodes().filter((node) => node.state === 'running' && downAddresses.includes(node.serverAddress)),
            report,
          ).toEqual([])
          // An election can end while a request waits, and a new leader of the coordinators waits for the stores.
          // So only the last look must be complete.
          const isLasting = ms === 10_000
          const hasCoordinators = problems.every(({ impacts }) => impacts.every(({ state }) => state !== 'unknown'))
          for (const table of Object.keys(replicasByTable)) {
            const state = tables[table] ?? 'unlisted'
            statesSeen.add(state)
            if (state !== 'works' && !(isLasting && (hasCoordinators || state !== 'unknown'))) continue
            const truth = (await canUse(table)) ? ['works', 'unlisted', 'unknown'] : ['fails']
            expect(truth, `${table}\n${report}`).toContain(state)
          }
        }
      }
      // Without any coordinator, doctor fails.
      const { checks = [], tables: examined = [] } = (await doctor().catch(() => undefined)) ?? {}
      const { tables, report } = await lookAfter(0)
      if (checks.length > 0)
        expect(tables, report).toEqual(Object.fromEntries(examined.map(({ name, state }) => [name, state])))
      await cluster.run(host.repairAll())
      await lookAfter(45_000)
      expect((await lookAfter(15_000)).tables).toEqual({})
    }
    expect([...statesSeen]).toEqual(expect.arrayContaining(['works', 'unknown']))
  },
  120_000,
)
