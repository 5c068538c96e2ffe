import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Region } from '#database/model/region'
import { PAUSE_UNTIL_SETTING } from '#database/model/scheduling'
import { keyspaceCalls } from '#test/support/screen-calls'
import { findMiddleKey } from '#tools/inspection/changes/region-change'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { PATIENT, type GrowingCluster } from './growing-cluster'

/** By name, which includes the unit. */
export type Metrics = Map<string, number>

const PAGE_ROWS = 100
/** The table for transactions has this share of the rows, because it fills more slowly. */
const TRANSACTIONAL_SHARE = 0.1
const REQUESTS = 200
const REST_MS = 3_600_000
const WAIT = { ...PATIENT, wait: true }

/** Fills both tables. Then pauses the schedulers, so that their work does not affect the other metrics. */
export async function measureFilling(cluster: GrowingCluster, size: number, metrics: Metrics): Promise<void> {
  const { scheduling } = cluster.client
  await scheduling.configure({ [PAUSE_UNTIL_SETTING]: '0' })
  cluster.forgetEarlierPeaks()
  await cluster.fillTransactional(Math.ceil(size * TRANSACTIONAL_SHARE))
  const added = Math.max(0, size - cluster.plain.count)
  metrics.set('filling, rows/s', (1000 * added) / (await timed(() => cluster.fill(size))))
  metrics.set('memory while filling, MiB', await cluster.peakMiB())
  await scheduling.configure({ [PAUSE_UNTIL_SETTING]: String(Date.now() + REST_MS) })
}

/** Takes the median times of requests that are sent one after the other. */
export async function measureRequests({ client, plain, transactional }: GrowingCluster, metrics: Metrics) {
  const views = keyspaceCalls(new ClusterReader({ kind: 'local', client }))
  const { start, end } = plain.range
  const requests: Readonly<Record<string, () => Promise<void>>> = {
    'put of a new key': async () => {
      const { key, value } = plain.between()
      await client.kv.put(key, value)
    },
    get: async () => {
      assert.ok(await client.kv.get(plain.anyKey()), 'A row is missing.')
    },
    'scan of 100 rows': async () => {
      const scan = client.kv.scan({ start: plain.anyKey(), end }, { limit: PAGE_ROWS, pageSize: PAGE_ROWS })
      for await (const { value } of scan) assert.ok(value.length > 0, 'A value is missing.')
    },
    transaction: async () => {
      const transaction = await client.transactions.begin()
      const old = transactional.anyKey()
      assert.ok(await transaction.get(old), 'A row is missing.')
      const { key, value } = transactional.between()
      await transaction.put(old, value)
      await transaction.put(key, value)
      await transaction.commit()
    },
    'first page of Data': async () => {
      const { pairs } = await views.page({ from: start, rangeStart: start, rangeEnd: end, limit: PAGE_ROWS })
      assert.equal(pairs.length, Math.min(PAGE_ROWS, plain.count))
    },
  }
  for (const [name, request] of Object.entries(requests)) {
    const times: number[] = []
    for (let count = 0; count < 2 * REQUESTS; count += 1) times.push(await timed(request))
    // The first half only warms up the compiler.
    const sorted = times.slice(REQUESTS).sort((left, right) => left - right)
    metrics.set(`${name}, ms`, sorted[REQUESTS / 2] ?? NaN)
  }
}

/** Leaves the regions and their replicas as they were. */
export async function measureChanges(cluster: GrowingCluster, metrics: Metrics): Promise<void> {
  // First, while the logs are as the filling has left them.
  metrics.set('restart after a kill, ms', await timed(() => restart(cluster, 'kill')))
  const region = await middleRegion(cluster, metrics)
  await measureSplit(cluster, region, metrics)
  await measureNewReplica(cluster, region, metrics)
  metrics.set('restart, ms', await timed(() => restart(cluster, 'stop')))
  metrics.set('most memory, MiB', await cluster.peakMiB())
}

/** Ends when the table takes a write. */
async function restart(cluster: GrowingCluster, how: 'stop' | 'kill'): Promise<void> {
  await cluster.restart(how)
  const { client, plain } = cluster
  // A write could go to a replica that only believes that it leads.
  await client.kv.get(plain.anyKey(), PATIENT)
  const { key, value } = plain.between()
  await client.kv.put(key, value, PATIENT)
}

async function measureSplit(cluster: GrowingCluster, region: Region, metrics: Metrics): Promise<void> {
  const { client } = cluster
  const names = await new ClusterReader({ kind: 'local', client }).catalogue()
  const begunMs = performance.now()
  const key = await findMiddleKey(client, names, region)
  metrics.set('finding the middle of the region, ms', performance.now() - begunMs)
  let newId = 0
  metrics.set('split, ms', await whenAccepted(async () => (newId = await client.regions.split(key, WAIT))))
  await whenAccepted(() => client.regions.merge(newId, region.id, WAIT))
}

async function measureNewReplica({ client }: GrowingCluster, { id, peers }: Region, metrics: Metrics): Promise<void> {
  const { regions } = client
  const { status } = await regions.waitUntilReady(id)
  const all = peers.map(({ storeId }) => storeId)
  const follower = all.find((storeId) => storeId !== status.lastLeaderId)
  const others = all.filter((storeId) => storeId !== follower)
  await whenAccepted(() => regions.setStores(id, others, WAIT))
  metrics.set('new replica, ms', await whenAccepted(() => regions.setStores(id, all, WAIT)))
}

/** Returns the region in the middle of the table. */
async function middleRegion({ client, plain }: GrowingCluster, metrics: Metrics): Promise<Region> {
  const routes = await client.regions.scan(plain.range)
  const route = routes[Math.floor(routes.length / 2)]
  assert.ok(route, 'The table has no region.')
  metrics.set('regions', routes.length)
  metrics.set('rows of the measured region', await client.kv.count(route.range, PATIENT))
  return (await client.regions.get(route.id)).entry
}

/** The coordinators refuse a change until the stores have reported the last one. Returns the time of the accepted attempt in ms. */
async function whenAccepted(change: () => Promise<unknown>): Promise<number> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await timed(change)
    } catch (thrown) {
      if (attempt === 120) throw thrown
      if (attempt === 1) console.error(`Trying again: ${String(thrown)}`)
      await sleep(500)
    }
  }
}

/** In ms. */
async function timed(work: () => Promise<unknown>): Promise<number> {
  const begunMs = performance.now()
  await work()
  return performance.now() - begunMs
}
