import { once } from 'node:events'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { createApi } from '#app/api/api'
import { assetsOnDisk } from '#app/api/assets'
import { listenHttp } from '#app/server/http-server'
import { createNativeMachine } from '#app/session/native-machine'
import { openSandbox, type Sandbox } from '#app/session/open-sandbox'
import type { SessionView } from '#app/session/session-view'
import { hostEnv } from '#database/cluster/host-env'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { absentPart } from '#test/support/absent-part'
import { closedSession } from '#test/support/closed-session'
import { absentCluster, sessionShowing } from '#test/support/screen-calls'
import type { ClusterMaps, ClusterReader } from '#tools/inspection/cluster-reader'
import type { HealthMonitor } from '#tools/inspection/diagnosis/health-monitor'
import type { RegionRowsReader } from '#tools/inspection/regions/region-rows'
import { buildCatalogue } from '#tools/inspection/tables/catalogue'
import { ThreadStretches } from '../inspection/thread-stretches'
import { syntheticRegions } from './synthetic-regions'

const HOST = 'host of regions'
/** Benchmarks run in the project's folder. */
const built = (path: string) => join(process.cwd(), 'out', path)

interface HostOrder {
  readonly thread: typeof HOST
  readonly regions: number | undefined
  readonly userDataDirectory: string
}

export interface HostOfRegions {
  /** With the access token. */
  readonly address: string
  /** The longest time for which the program's thread was blocked since the last call, in ms. */
  longestBlockMs(): Promise<number>
  stop(): Promise<void>
}

/**
 * Serves the page in another thread.
 *
 * @param regions shows as many {@link syntheticRegions}, more than one machine can run. Undefined for the program as it is
 */
export async function startHostOfRegions(
  regions: number | undefined,
  userDataDirectory: string,
): Promise<HostOfRegions> {
  const order: HostOrder = { thread: HOST, regions, userDataDirectory }
  const worker = new Worker(fileURLToPath(import.meta.url), { workerData: order })
  const [address] = (await once(worker, 'message')) as [string]
  return {
    address,
    async longestBlockMs() {
      worker.postMessage(undefined)
      const [longestMs] = (await once(worker, 'message')) as [number]
      return longestMs
    },
    stop: async () => void (await worker.terminate()),
  }
}

/** @returns the address */
async function serve({ regions: count, userDataDirectory }: HostOrder): Promise<string> {
  const env = hostEnv()
  const machine = createNativeMachine({ host: 'headless', env, built: built('main') })
  const sandbox = await openSandbox(machine, { userDataDirectory })
  const api = createApi({
    sandbox: count === undefined ? sandbox : withSyntheticRegions(sandbox, count),
    assets: assetsOnDisk(env.disk, toDiskPath(built('renderer'))),
    report: (error, where) => console.error(where, error),
  })
  return (await listenHttp(api, { bindHost: '127.0.0.1', port: 0 })).address
}

function withSyntheticRegions(sandbox: Sandbox, count: number): Sandbox {
  const regions = syntheticRegions(count)
  const cluster = absentCluster({
    reader: absentPart<ClusterReader>({
      mapsOrLast: () => Promise.resolve({ maps: absentPart<ClusterMaps>(), error: undefined }),
      catalogue: () => Promise.resolve(buildCatalogue([], 'UTC', { unreadableEntries: 0, sqlError: undefined })),
    }),
    monitor: absentPart<HealthMonitor>({ read: () => Promise.resolve(regions.overview) }),
    regionRows: absentPart<RegionRowsReader>({ page: (_, query) => Promise.resolve(regions.page(query)) }),
  })
  return { ...sandbox, session: sessionShowing(cluster, { view: runningSession }) }
}

const runningSession: SessionView = { ...closedSession, phase: 'running', engine: 'memory', clusterId: 1, readyMs: 1 }

if (!isMainThread) {
  const order = workerData as Partial<HostOrder> | undefined
  if (order?.thread === HOST) {
    parentPort?.postMessage(await serve(order as HostOrder))
    let stretches = new ThreadStretches()
    parentPort?.on('message', () => {
      parentPort?.postMessage(stretches.stop())
      stretches = new ThreadStretches()
    })
  }
}
