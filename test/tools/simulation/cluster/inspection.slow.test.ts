import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { keyAfter } from '#base/bytes/bytes'
import { SeededRandom, type Env } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import { ClusterClient } from '#database/client/cluster-client'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyspaceCalls, tableCalls } from '#test/support/screen-calls'
import { anyRegion } from '#test/tools/inspection/support/all-regions'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readEngine, readKeyLocation } from '#tools/inspection/engines/engine'
import { readLogEntry, readLogPage } from '#tools/inspection/regions/raft-log'
import { readJob } from '#tools/inspection/regions/read-job'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'
import { RegionRowsReader } from '#tools/inspection/regions/region-rows'
import { jobsOfRegion } from '#tools/inspection/timeline/filter-events'
import { eventsOfJobs } from '#tools/inspection/timeline/job-events'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

const NONE = new Uint8Array(0)
const bytes = (text: string) => new TextEncoder().encode(text)

function viewsOf(cluster: SimulatedCluster, channels: RpcChannels, env: Pick<Env, 'clock' | 'random'>) {
  const { clock, random } = env
  const { coordinators } = cluster.host.addresses()
  const own = new ClusterClient({ clock, random, channels, coordinators })
  const reader = new ClusterReader({ kind: 'local', client: own }, clock)
  return {
    reader,
    overviews: new QuickOverviews(reader),
    rows: new RegionRowsReader(reader.clock),
    keyspace: keyspaceCalls(reader),
    tables: tableCalls(reader),
  }
}

type Views = ReturnType<typeof viewsOf>
type View = (views: Views, place: Place) => Promise<unknown>

interface Place {
  tableId: number
  regionId: number
  /** Its first leader. */
  storeId: number
}

const keyIn = ({ tableId }: Place) => ({ kind: 'table', tableId, text: 'a' }) as const
const allRows = { ...anyRegion, offset: 0, limit: 100 }

const views: readonly View[] = [
  ({ overviews }) => overviews.read(),
  async ({ reader, rows }) => rows.page((await reader.mapsOrLast()).maps, allRows),
  ({ reader }, { regionId }) => readRegionDetail(reader, regionId),
  async ({ reader }, { regionId }) =>
    readJob(
      reader.client,
      jobsOfRegion(eventsOfJobs(await reader.client.inspection.jobs({ finished: true })), regionId).at(-1)?.job.id ?? 0,
    ),
  ({ reader }, { regionId, storeId }) => readLogPage(reader, { regionId, storeId, fromIndex: 0, limit: 100 }),
  ({ reader }, { regionId, storeId }) => readLogEntry(reader, { regionId, storeId, index: 2 }),
  ({ reader }, { storeId }) => readEngine(reader, storeId),
  ({ reader }, place) => readKeyLocation(reader, place.storeId, keyIn(place)),
  ({ keyspace }) => keyspace.line(),
  ({ keyspace }, place) => keyspace.resolve(keyIn(place)),
  ({ keyspace }, { tableId }) => keyspace.prefixes(tableId, ''),
  ({ keyspace }, place) => keyspace.value(keyIn(place)),
  ({ keyspace }, place) => keyspace.expiry(keyIn(place)),
  ({ tables }) => tables.tree(),
  ({ tables }, { tableId }) => tables.detail(tableId),
  ({ tables }) => tables.preview({ name: 'orders' }),
  ({ tables }, { tableId }) => tables.dropPreview(tableId),
]

/** Writes while nodes and links fail. Inspections begin once `place` is known. */
async function useCluster(cluster: SimulatedCluster, place: Place): Promise<void> {
  const { host, env } = cluster
  const { coordinators } = host.addresses()
  const client = new ClusterClient({ ...env, channels: cluster.createChannels(), coordinators, retryUnknown: true })
  await host.start()
  const table = await client.tables.create({ name: 'users' })
  const key = client.tables.keys(table).encode(bytes('a'))
  const put = async (): Promise<void> => {
    for (let count = 0; count < 10; count += 1) await client.kv.put(key, bytes(String(count)))
  }
  await put()
  const [region] = await client.regions.scan({ start: key, end: keyAfter(key) })
  const storeId = host.nodes().find(({ serverAddress }) => serverAddress === region?.leader)?.nodeId ?? 0
  Object.assign(place, { tableId: table.tableId, regionId: region?.id, storeId })
  const [first = 0, second = 0] = host.nodes().flatMap(({ role, nodeId }) => (role === 'coordinator' ? [nodeId] : []))
  await host.killNode(storeId)
  await host.faults.disconnectLink(first, second)
  await put()
  await host.startNode(storeId)
  await host.pauseNode(storeId)
  await put()
  await host.resumeNode(storeId)
  await host.faults.reconnectAll()
  await put()
}

interface Course {
  /** Of all messages and disk operations, with their times. */
  readonly hash: string
  readonly events: number
  /** The inspections that returned a view. */
  readonly answered: number
  /** The event of the first inspection with side effects, which ends the run. */
  readonly spoiledAt: number | undefined
}

/** @param inspections by the number of the event before them */
async function run(seed: number, inspections: ReadonlyMap<number, View>): Promise<Course> {
  const hash = createHash('sha256')
  const note = (...parts: ReadonlyArray<string | number>) => hash.update(`${parts.join(' ')}\n`)
  const simulation = simulatedEnv({
    seed,
    diskLatency: { read: 0.1, name: { kind: 'uniform', minMs: 0.1, maxMs: 0.2 }, sync: 1 },
    trace: ({ atMs, node, event: { operation, path } }) => note(atMs, node, operation, path),
  })
  const cluster = await SimulatedCluster.open(simulation)
  const { clock } = cluster.simulation
  cluster.network.onMessage = ({ from, to, method, bytes: message }) => {
    note(clock.monotonicMs(), from, to, method)
    hash.update(message)
  }
  const place: Place = { tableId: 0, regionId: 0, storeId: 0 }
  let isDone = false
  const work = useCluster(cluster, place).finally(() => (isDone = true))
  let events = 0
  let answered = 0
  await clock.runUntil(() => place.tableId > 0)
  for (; !isDone; events += 1) {
    await clock.runUntil(() => isDone, { events: 1 })
    const view = inspections.get(events)
    if (view === undefined) continue
    const { value, hasSideEffects } = await cluster.inspect((channels, env) =>
      view(viewsOf(cluster, channels, env), place).then(
        () => 1,
        () => 0,
      ),
    )
    if (hasSideEffects) return { hash: '', events, answered, spoiledAt: events }
    answered += value
  }
  await work
  return { hash: hash.digest('hex'), events, answered, spoiledAt: undefined }
}

it('a run takes the same course with inspections that report no side effects', async () => {
  const plain = await run(1, new Map())
  const random = new SeededRandom(1)
  const inspections = new Map<number, View>()
  while (inspections.size < 200) {
    const view = views[inspections.size % views.length]
    if (view !== undefined) inspections.set(random.integer(0, plain.events - 1), view)
  }
  // Earlier inspections have had no side effects, so only the last run needs them again.
  const nextSpoiled = async (from: number) =>
    (await run(1, new Map([...inspections].filter(([event]) => event >= from)))).spoiledAt
  let spoiled = 0
  // A leader without a lease asks its quorum. Other seeds have up to 13 such inspections.
  for (let event = await nextSpoiled(0); event !== undefined; event = await nextSpoiled(event)) {
    spoiled += 1
    inspections.delete(event)
  }
  const inspected = await run(1, inspections)
  expect(spoiled).toBeLessThan(20)
  expect(inspected.answered).toBeGreaterThan(100)
  expect(inspected.hash).toBe(plain.hash)
})

it('a scan reports side effects', async () => {
  const cluster = await SimulatedCluster.open(simulatedEnv({ seed: 1 }))
  await cluster.run(useCluster(cluster, { tableId: 0, regionId: 0, storeId: 0 }))
  const page = { from: NONE, rangeStart: NONE, rangeEnd: NONE, limit: 10 }
  const { value, hasSideEffects } = await cluster.inspect((channels, env) =>
    viewsOf(cluster, channels, env).keyspace.page(page),
  )
  expect(value.pairs).toHaveLength(1)
  expect(hasSideEffects).toBe(true)
})
