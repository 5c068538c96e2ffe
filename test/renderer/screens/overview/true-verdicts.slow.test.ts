import { isDeepStrictEqual, transferableAbortController } from 'node:util'
import { flushPromises, mount } from '@vue/test-utils'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { knownStoresOf } from '#app/session/connections/fall-back-to-stores'
import { RemoteCluster } from '#app/session/connections/remote-cluster'
import { LocalNodes } from '#app/session/local-nodes'
import { OpenCluster } from '#app/session/open-cluster'
import type { SessionView } from '#app/session/session-view'
import { SeededRandom } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import { ClusterClient } from '#database/client/cluster-client'
import type { UpperEngineModule } from '#database/engine/added/upper-engine-module'
import OverviewScreen from '#renderer/screens/overview/OverviewScreen.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import CopyButton from '#renderer/ui/CopyButton.vue'
import { someSession } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { remoteSession } from '#test/renderer/support/remote-session'
import { absentPart } from '#test/support/absent-part'
import { SleepDrivenClock } from '#test/support/sleep-driven-clock'
import { FATAL_VALUE, stagedEngine } from '#test/support/staged-engine'
import { TestCluster } from '#test/support/test-cluster'
import { isThorough } from '#test/support/thorough'
import { accessTo, dingoFolders } from '#test/tools/folders/support'
import { openFolders } from '#tools/folders/open-folders'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { HealthMonitor, type JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import { readRemoteOverview, type RemoteOverview } from '#tools/inspection/overview/remote-overview'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

const STORES = [20_001, 20_002, 20_003, 20_004]
const COORDINATORS = [22_001, 22_002, 22_003]
const FATAL_BYTES = new TextEncoder().encode(FATAL_VALUE)
const CONNECTION = {
  connectionId: 'c1',
  name: 'Production',
  colour: 'red',
  fingerprint: [],
  addressRules: [],
  sshHost: undefined,
  secretFile: undefined,
  timeoutMs: undefined,
  timeZone: undefined,
} as const

/** A replicated Engine that throws at a put of {@link FATAL_VALUE}. */
const replicatedModule: UpperEngineModule = {
  name: 'replicated',
  replicated: true,
  createEngine({ createRaftKvEngine }) {
    const raft = createRaftKvEngine()
    return {
      ...raft,
      async asyncWrite(context, datum) {
        if ('entries' in datum && String(datum.entries[0]?.value) === String(FATAL_BYTES)) throw new Error('planted')
        return raft.asyncWrite(context, datum)
      },
    }
  },
}

// The cluster passes its signals to Node, which refuses those of happy-dom.
beforeAll(() => void vi.stubGlobal('AbortController', transferableAbortController().constructor))
afterAll(() => void vi.unstubAllGlobals())

/** Opens Overview. Returns a function that shows an overview, and reads the screen and its report. */
async function openScreen(session: () => SessionView) {
  const api = new FakeApi()
  let regions: RemoteOverview | undefined
  api.answers.set('inspection.remoteOverview', () => regions)
  api.answers.set('inspection.lastComparison', () => undefined)
  await api.router.push('/overview')
  ;(window as unknown as { happyDOM: { setViewport(size: object): void } }).happyDOM.setViewport({ width: 1440 })
  const page = mount(OverviewScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  onTestFinished(() => page.unmount())
  return async (overview: JudgedOverview, newRegions: RemoteOverview | undefined) => {
    regions = newRegions ?? regions
    useSessionStore(api.pinia).receive(session())
    useOverviewStore(api.pinia).receive(overview)
    await flushPromises()
    for (const more of page.findAll('aside button[aria-expanded=false].more')) await more.trigger('click')
    const report: string = page.findAllComponents(CopyButton)[0]!.props('text')
    const tables = Object.fromEntries(
      page.findAll('.tables li').map((row) => [row.get('.bold').text(), row.get('li > span:last-child').text()]),
    )
    const titles = page.findAll('aside strong').map((title) => title.text())
    const mapped = page.findAll('.map .labels strong, .regions section > p strong').map((name) => name.text())
    const reported = Object.fromEntries(
      Array.from(report.matchAll(/^- (\w+): (works|fails|unknown|rows missing)\b/gm), ([, name, state]) => [
        name,
        state,
      ]),
    )
    for (const title of titles) expect(report).toContain(`\n- **${title}**`)
    const { problems } = overview.verdict
    const unmarked = page
      .findAll('.regions li')
      .filter(
        (card) => card.find('.stale').exists() && card.find('.problems').exists() && !card.get('.problems').text(),
      )
      .map((card) => card.text())
    return { tables, reported, mapped, unmarked, titles, report, aside: page.get('aside').text(), problems }
  }
}

const readMap = async (reader: ClusterReader) => readRemoteOverview(await readRegionFacts(reader), reader.clock)

/** Starts a cluster with some tables, and opens Overview twice: in the program that runs it, and over a connection. */
async function watchCluster(
  seed: number,
  tables: Readonly<Record<string, { replicas: number; engine?: string; namespace?: 'x' }>>,
) {
  const files = { isEngineMissing: false }
  const replicated = {
    ...stagedEngine,
    get module(): UpperEngineModule {
      if (files.isEngineMissing) throw new Error('The file is gone.')
      return replicatedModule
    },
  }
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed }), {
    topology: { coordinators: 3, stores: 4 },
    engine: 'durable',
    engines: { added: [stagedEngine, replicated] },
  })
  await simulated.run(simulated.host.start())
  const cluster = new TestCluster(simulated)
  const { clock } = cluster.env
  const keys = new Map<string, Uint8Array>()
  for (const [name, options] of Object.entries(tables)) {
    const { tableId } = await cluster.run(cluster.client.tables.create({ name, ...options }))
    const regions = await cluster.run(cluster.client.regions.list())
    keys.set(name, Uint8Array.of(...regions.find(({ entry }) => entry.tableId === tableId)!.entry.range.start, 97))
  }
  await cluster.run(clock.sleep(15_000))
  const { coordinators } = cluster.host.addresses()
  const createChannels = () => simulated.createChannels()
  const hostMetrics = () => ({ cpuMs: 0, residentBytes: 0, heapUsedBytes: 0 })
  const options = { ...cluster.env, createChannels, hostMetrics, openEngineCalls: () => absentPart<never>() }
  const local = new LocalNodes(options, cluster.host, [])
  const knownStores = knownStoresOf(await cluster.run(cluster.client.inspection.stores()))
  const connect = () =>
    RemoteCluster.connect(
      { ...cluster.env, createChannels, access: undefined },
      { ...CONNECTION, coordinators, knownStores },
    )
  const remote = await cluster.run(connect())

  async function watch({ reader, monitor }: OpenCluster, session: () => SessionView, check = async () => true) {
    const show = await openScreen(session)
    const lookAfter = async (ms: number) => {
      await cluster.run(clock.sleep(ms).then(check))
      return show(await cluster.run(monitor.read()), await cluster.run(readMap(reader).catch(() => undefined)))
    }
    await lookAfter(0)
    return { reader, lookAfter, lookAtOnce: () => show(monitor.latest()!, undefined) }
  }

  async function send<Result>(table: string, request: (client: ClusterClient, key: Uint8Array) => Promise<Result>) {
    const client = new ClusterClient({ ...cluster.env, channels: createChannels(), coordinators })
    const isServed = await request(client, keys.get(table)!).then(
      () => true,
      () => false,
    )
    await client.close()
    return isServed
  }

  return {
    cluster,
    files,
    send,
    own: await watch(new OpenCluster(local.reader, { local }), () => ({
      ...someSession(),
      nodes: cluster.host.nodes(),
    })),
    connected: await watch(new OpenCluster(new ClusterReader(remote), { external: remote }), remoteSession, () =>
      remote.check(),
    ),
    /** Runs `doctor` with a saved connection, which reads from the stores if it must. */
    async doctor() {
      const connection = await connect()
      const reader = new ClusterReader(connection)
      return diagnoseCluster(connection.client, { reader }).finally(() => connection.close())
    },
    /** Returns the tables to which new clients can send both a get and a put. */
    async findWorking(): Promise<readonly string[]> {
      const names = Object.keys(tables)
      const answers = names.map((name) =>
        Promise.all(
          tables[name]?.namespace === 'x'
            ? [
                send(name, ({ transactions }, key) =>
                  transactions.run(async (each) => {
                    await each.get(key)
                    await each.put(key, key)
                  }),
                ),
              ]
            : [send(name, ({ kv }, key) => kv.get(key)), send(name, ({ kv }, key) => kv.put(key, key))],
        ),
      )
      const served = await cluster.run(Promise.all(answers))
      return names.filter((_, index) => served[index]!.every(Boolean))
    },
  }
}

describe('the affected tables', () => {
  it('fail on the screen as for doctor if their leader is cut off, and a follower is paused', async () => {
    const { cluster, own, findWorking, doctor } = await watchCluster(1, { orders: { replicas: 3 } })
    const { reader, lookAfter } = own
    const readRegion = async () => (await cluster.run(readRegionFacts(reader))).facts[0]!
    const { leaderStoreId, storeIds } = await readRegion()
    await cluster.run(Promise.resolve(cluster.host.pauseNode(storeIds.find((id) => id !== leaderStoreId)!)))
    await cluster.run(cluster.host.isolateNode(leaderStoreId!))
    await lookAfter(60_000)
    const { tables, problems, aside } = await lookAfter(30_000)
    expect(tables).toEqual({ orders: 'fails' })
    expect((await readRegion()).leaderStoreId).toBeUndefined()
    expect(problems.map(({ kind }) => kind)).toEqual((await cluster.run(doctor())).problems.map(({ kind }) => kind))
    expect(aside).toMatch(/has no majority without S\d, which is cut off/)
    expect(await findWorking()).toEqual([])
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
    const { tables, report, aside } = await (await openScreen(() => session))(monitor.latest()!, await readMap(reader))
    expect(tables).toMatchObject({ DM: 'rows missing', DX: 'rows missing' })
    expect(report).not.toContain('works')
    for (const words of [aside, report]) expect(words).toMatch(/000026\.sst is damaged.*000028\.sst is damaged/s)
  })
})

it('never counts fewer regions with a replica that is down than a killed store has', async () => {
  const { cluster, own } = await watchCluster(
    1,
    Object.fromEntries([...'abcdefgh'].map((name) => [name, { replicas: 3 }])),
  )
  const { lookAfter } = own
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

const TABLES = {
  orders: { replicas: 3 },
  users: { replicas: 3 },
  single: { replicas: 1 },
  lonely: { replicas: 1, engine: 'rocks' },
  // Their clients bring the timestamps. Each store has one of these tables.
  ...Object.fromEntries(STORES.map((id) => [`ledger${id}`, { replicas: 1, namespace: 'x' as const }])),
  cached: { replicas: 1, engine: 'cached' },
  mine: { replicas: 3, engine: replicatedModule.name },
  yours: { replicas: 3, engine: replicatedModule.name },
}
const TABLE_NAMES = Object.keys(TABLES)
/** The states that are true of a table. A table that a verdict leaves out counts as unaffected. */
const trueStates = (works: boolean) => (works ? ['works', 'unlisted', 'unknown'] : ['fails', 'unknown'])

it.each(Array.from({ length: isThorough ? 8 : 2 }, (_, index) => index + 1))(
  'says of each table what a get and a put find, or "unknown", in the run with seed %d',
  async (seed) => {
    const random = new SeededRandom(seed)
    const pick = <Item>(items: readonly Item[]) => items[Math.floor(random.fraction() * items.length)]!
    const { cluster, files, own, connected, send, findWorking, doctor } = await watchCluster(seed, TABLES)
    const { host } = cluster
    const runningOf = (ids: readonly number[]) =>
      ids.filter((id) => host.nodes().some(({ nodeId, state }) => nodeId === id && state === 'running'))
    const isolate = (id: number, others: readonly number[]) =>
      Promise.all(others.filter((other) => other !== id).map((other) => host.faults.disconnectLink(id, other)))
    const restart = (ids: readonly number[]) => Promise.all(ids.map((id) => host.restartNode(id)))
    const faults: Readonly<Record<string, () => unknown>> = {
      'kill a store': () => host.killNode(pick(runningOf(STORES))),
      'pause a store': () => host.pauseNode(pick(runningOf(STORES))),
      'kill a coordinator': () => Promise.all(runningOf([pick(COORDINATORS)]).map((id) => host.killNode(id))),
      'cut a store from the stores': () => isolate(pick(STORES), STORES),
      'cut a store from the coordinators': () => isolate(pick(STORES), COORDINATORS),
      'isolate a store': () => host.isolateNode(pick(STORES)),
      'cut a coordinator': () => isolate(pick(COORDINATORS), COORDINATORS),
      'make an Engine throw': () => send(pick(['cached', 'mine']), ({ kv }, key) => kv.put(key, FATAL_BYTES)),
      'restart stores without an Engine': async () => {
        files.isEngineMissing = true
        await restart(runningOf(STORES).slice(pick([0, 0, 2])))
        files.isEngineMissing = false
      },
    }
    const loseCoordinators = () =>
      Promise.all(
        runningOf(COORDINATORS)
          .slice(1)
          .map((id) => host.killNode(id)),
      )
    const statesSeen = new Set<string>()
    const wrong = new Set<string>()
    // Each run has each fault once, in rounds of three. Each round ends without a majority of the coordinators.
    const remaining = Object.keys(faults)
      .map((name) => ({ name, rank: random.fraction() }))
      .sort((left, right) => left.rank - right.rank)
    while (remaining.length > 0) {
      const story: string[] = []
      const note = (finding: string) => wrong.add(`${story.join(', ')}: ${finding}`)
      const compare = (
        source: string,
        states: Record<string, string>,
        working: readonly string[],
        isLasting = true,
      ) => {
        for (const table of TABLE_NAMES) {
          const state = states[table] ?? 'unlisted'
          statesSeen.add(state)
          // An election can end while a request waits, and a fault takes seconds to show. But "works" is always true.
          if ((isLasting || state === 'works') && !trueStates(working.includes(table)).includes(state))
            note(`${source} calls ${table} "${state}"`)
        }
      }
      const applyAndLook = async (name: string, fault: () => unknown) => {
        story.push(name)
        await cluster.run(Promise.resolve(fault()))
        // The program that runs the nodes knows of its faults at once. It sees a request only with its next read.
        const atOnce = name === 'make an Engine throw' ? [] : [await own.lookAtOnce()]
        for (const [ms, isLasting] of [
          [0, false],
          [3_000, false],
          [20_000, true],
        ] as const) {
          const looks = Object.entries({
            ...(ms === 0 && atOnce[0] && { 'the last verdict': atOnce[0] }),
            Overview: await own.lookAfter(ms),
            ...(ms > 0 && { 'the connection': await connected.lookAfter(0) }),
          })
          const working = await findWorking()
          for (const [source, { tables, reported, mapped, unmarked, problems, report }] of looks) {
            compare(source, reported, working, isLasting)
            if (!isDeepStrictEqual(tables, reported)) note(`${source} shows other tables than its report`)
            for (const table of TABLE_NAMES) if (!mapped.includes(table)) note(`the map of ${source} lacks ${table}`)
            if (source !== 'Overview') continue
            for (const label of unmarked) note(`the map does not mark ${label}`)
            const idsOf = (kinds: RegExp) => problems.filter(({ kind }) => kinds.test(kind))
            expect(runningOf(idsOf(/^store-(offline|stopped)$/).flatMap(({ storeIds }) => storeIds)), report).toEqual(
              [],
            )
            const downAddresses = idsOf(/^coordinator-(offline|outage)$/).flatMap(({ addresses }) => addresses)
            expect(
              host.nodes().filter((node) => node.state === 'running' && downAddresses.includes(node.serverAddress)),
              report,
            ).toEqual([])
          }
        }
      }
      const examine = async () => {
        const { tables, mayLackTables } = await cluster.run(doctor())
        const examined = Object.fromEntries(tables.map(({ name, state }) => [name, state]))
        const unknown = mayLackTables && Object.fromEntries(TABLE_NAMES.map((name) => [name, 'unknown']))
        compare('doctor', { ...unknown, ...examined }, await findWorking())
        if (!mayLackTables && !isDeepStrictEqual((await own.lookAfter(0)).reported, examined))
          note('doctor and Overview disagree')
      }
      for (const { name } of remaining.splice(0, 3)) await applyAndLook(name, faults[name]!)
      await examine()
      await applyAndLook('leave one coordinator', loseCoordinators)
      await examine()
      await cluster.run(host.repairAll())
      if (story.some((name) => name.includes('Engine'))) await cluster.run(restart(STORES))
      await own.lookAfter(45_000)
      expect((await own.lookAfter(15_000)).reported).toEqual({})
      expect((await connected.lookAfter(0)).reported).toEqual({})
    }
    expect([...wrong]).toEqual([])
    expect([...statesSeen]).toEqual(expect.arrayContaining(['works', 'fails', 'unknown']))
  },
  300_000,
)
