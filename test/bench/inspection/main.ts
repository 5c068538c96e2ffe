// Usage: npm run bench -- inspection [options]
// Measures how the server reads many regions.
//
//   --regions N          (default: 100000)
//   --only near|distant  a cluster of this program, or one of DingoDB behind a slow link (default: both)
//   --json               print JSON instead of text
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import type { RemoteCluster } from '#app/session/connections/remote-cluster'
import type { ClusterClient } from '#database/client/cluster-client'
import { connectToCluster } from '#database/client/connect'
import { hostEnv } from '#database/cluster/host-env'
import { QuickOverviews } from '#test/support/quick-overviews'
import { keyspaceCalls } from '#test/support/screen-calls'
import { anyRegion } from '#test/tools/inspection/support/all-regions'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readSummary } from '#tools/inspection/nodes/cluster-summary'
import { RegionRowsReader, type RegionRowsQuery } from '#tools/inspection/regions/region-rows'
import { CoordinatorHere } from './coordinator-here'
import { openDistantCluster, type DistantCluster } from './distant-cluster'
import { STORE_IDS } from './server-of-regions'
import { withServer } from './server-thread'
import { ThreadStretches } from './thread-stretches'

const env = hostEnv()

/**
 * Measures how the server reads many regions (default 100,000): duration, blocking of the thread, and memory. `near` is a
 * cluster of this program, `distant` one of DingoDB with 50 stores, over a link that delays everything by 50 ms.
 *
 * @returns the exit status
 */
export async function main(args: readonly string[]): Promise<number> {
  const regions = args.includes('--regions') ? Number(args[args.indexOf('--regions') + 1]) : 100_000
  if (!Number.isInteger(regions) || regions < 1) {
    console.error('An option has a wrong value. See --help.')
    return 2
  }
  const only = args.includes('--only') ? args[args.indexOf('--only') + 1] : undefined
  const rows = [
    ...(only === 'distant' ? [] : await withServer('near', regions, measureNear)),
    ...(only === 'distant' ? [] : await measureHere(regions)),
    ...(only === 'near' ? [] : await withServer('distant', regions, measureDistant)),
  ]
  if (args.includes('--json')) console.log(JSON.stringify({ regions, rows }))
  else console.table(rows)
  return 0
}

async function measureNear(address: string) {
  const client = connectToCluster(env, { coordinators: [address] })
  try {
    return await measure(client)
  } finally {
    await client.close()
  }
}

/** `sinceStartMs`: since the user has pressed "Connect". */
async function measureDistant(place: DistantCluster) {
  const startedAtMs = env.clock.monotonicMs()
  const before = keptMebibytes()
  const timed = async (what: string, run: () => Promise<unknown>) => {
    const row = await look(`distant: ${what}`, run)
    return { ...row, sinceStartMs: Math.round(env.clock.monotonicMs() - startedAtMs) }
  }
  let cluster: RemoteCluster | undefined
  const connecting = await timed('connect', async () => (cluster = await openDistantCluster(env, place)))
  if (cluster === undefined) return []
  const { client, view } = cluster
  const reader = new ClusterReader({ kind: 'remote', client, version: view.version }, env.clock)
  const overviews = new QuickOverviews(reader)
  const readPage = pagesOf(reader)
  const rows = [
    connecting,
    await timed('stores, leader, number of regions', () => readSummary(reader.client)),
    await timed('all regions', () => readPage({ ...firstPage, offset: 5_000 })),
    await timed('overview', () => overviews.read()),
    await timed("stores' reports", async () => {
      while ((await reader.maps()).reports.size === 0) await env.clock.sleep(100)
      return readPage({ ...firstPage, offset: 0, sortBy: 'sizeBytes' })
    }),
  ]
  const keptMiB = Math.round(keptMebibytes() - before)
  await cluster.close()
  return [...rows, { look: 'distant: in the end', keptMiB }]
}

const firstPage: RegionRowsQuery = { ...anyRegion, offset: 0, limit: 100 }

async function measure(client: ClusterClient) {
  const reader = new ClusterReader({ kind: 'local', client }, env.clock)
  const overviews = new QuickOverviews(reader)
  const readPage = pagesOf(reader)
  const keyspace = keyspaceCalls(reader)
  await client.tables.schemas()
  return [
    await look('region map', () => client.inspection.regionMap({ timeoutMs: 60_000 })),
    await look("one store's reports", () => client.inspection.storeMetrics(20_001, { timeoutMs: 60_000 })),
    await look('overview', () => overviews.read()),
    await look('page of regions', () => readPage({ ...firstPage, offset: 5_000 })),
    await look('key line', () => keyspace.line()),
    await look('page by size', () => readPage({ ...firstPage, sortBy: 'sizeBytes' })),
  ]
}

/** In the server's own thread. */
async function measureHere(regions: number) {
  const coordinator = new CoordinatorHere(regions, env.clock)
  return [
    await look('region map, answered here', () => coordinator.regionMap()),
    await look("one store's reports, answered here", () => coordinator.storeMetrics(STORE_IDS[0] ?? 0)),
  ]
}

/** `keptMiB`: memory used by the answer and by caches. */
async function look(what: string, run: () => Promise<unknown>) {
  const before = keptMebibytes()
  const stretches = new ThreadStretches()
  const startedAtMs = env.clock.monotonicMs()
  const result = await run()
  const wholeMs = env.clock.monotonicMs() - startedAtMs
  const longestMs = stretches.stop()
  const keptMiB = keptMebibytes() - before
  return {
    look: what,
    wholeMs: Math.round(wholeMs),
    longestMs: Math.round(longestMs * 10) / 10,
    share: Math.round((longestMs / wholeMs) * 1000) / 1000,
    keptMiB: Math.round(keptMiB),
    // Keeps the result in memory until it is measured.
    isAnswered: result !== undefined,
  }
}

/** After garbage collection. */
function keptMebibytes(): number {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  collect()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return (heapUsed + arrayBuffers) / 1024 / 1024
}

/** Reads pages of regions as the API does. */
function pagesOf(reader: ClusterReader) {
  const rows = new RegionRowsReader(reader.clock)
  return async (query: RegionRowsQuery) => rows.page((await reader.mapsOrLast()).maps, query)
}
