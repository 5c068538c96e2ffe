// Starting a cluster, creating and dropping tables, and inspecting the cluster.
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import type { Api } from '#test/window/support/api-of-page'
import { etcdPeers } from '../etcd-peers'
import { check, poll, timed, type Attempt, type Job, type Sample } from '../job'
import { runProcess } from '../run-process'
import type { Site, SiteCluster, SiteTable } from '../site'

export const READY = '"event":"ready"'

const startInLibrary = (site: Site) => `require(${JSON.stringify(site.libraryPath)}).startCluster().then((cluster) => {
  process.once('SIGTERM', cluster.close)
  console.log('ready')
})`

export const startJobs: readonly Job[] = [
  {
    name: 'start a cluster',
    inputs: ['small'],
    rounds: 5,
    peers: [{ peer: etcdPeers.start, aim: 1, of: ['command', 'library'] }],
    command: async (site) =>
      site.offline(['cluster', '--base-port', '0', '--data-dir', await mkdtemp(join(site.directory, 'new-'))], {
        until: READY,
      }),
    library: (site) => runProcess(site.directory, [process.execPath, '-e', startInLibrary(site)], { until: 'ready' }),
  },
  {
    name: 'print the version',
    inputs: ['small'],
    command: (site) => site.offline(['--version'], { prints: /Sandbox/ }),
  },
]

async function finishTableJob(api: Api, starting: Promise<{ readonly jobId: string }>): Promise<void> {
  const { jobId } = await starting
  const { state } = await poll('the job has ended', async () =>
    (await api.tables.jobs.query()).find((job) => job.jobId === jobId && job.state !== 'running'),
  )
  check(state, 'done')
}

const creating =
  (create: (site: Site, cluster: SiteCluster, name: string) => Promise<Sample>): Attempt =>
  async (site) => {
    const cluster = await site.cluster()
    const name = site.newTableName()
    const sample = await create(site, cluster, name)
    const table = await cluster.client.table(name)
    check(await table.putIfAbsent('key', 'value'), true)
    await table.drop()
    return sample
  }

const dropping =
  (drop: (site: Site, cluster: SiteCluster, table: SiteTable) => Promise<Sample>): Attempt =>
  async (site) => {
    const cluster = await site.cluster()
    const table = await site.emptyTable('raw')
    const sample = await drop(site, cluster, table)
    check((await cluster.client.tables()).includes(table.name), false)
    return sample
  }

/** Runs an attempt when the cluster has the raw table. `regionId` is the table's first region. */
const inspecting =
  (inspect: (site: Site, cluster: SiteCluster, regionId: number) => Promise<Sample>): Attempt =>
  async (site) => {
    const [first] = await (await site.table()).table.regions()
    return inspect(site, await site.cluster(), first?.id ?? NaN)
  }

const saveCluster = inspecting((site) => site.command(['snapshot', 'save', 'saved.json'], { prints: /^Saved/ }))

export const clusterJobs: readonly Job[] = [
  {
    name: 'create a table',
    inputs: ['small'],
    command: creating((site, _cluster, name) => site.command(['table', 'create', name])),
    library: creating((_site, { client }, name) => timed(() => client.createTable(name))),
    API: creating((_site, { api }, name) => timed(() => finishTableJob(api, api.tables.create.mutate({ name })))),
  },
  {
    name: 'drop a table',
    inputs: ['small'],
    command: dropping((site, _cluster, { name }) => site.command(['table', 'drop', name])),
    library: dropping((_site, _cluster, { table }) => timed(() => table.drop())),
    API: dropping((_site, { api }, { tableId }) =>
      timed(() => finishTableJob(api, api.tables.drop.mutate({ tableId }))),
    ),
  },
  {
    name: 'complete a table with Tab',
    inputs: ['small'],
    command: inspecting((site, { coordinators }) => {
      const line = `dingo-sandbox get --coordinators ${coordinators} --table `
      return site.offline(['__complete', 'bash', line, '', '', '9'], { prints: /raw/ })
    }),
  },
  {
    name: 'status',
    command: inspecting((site) => site.command(['status'], { prints: /S3 +NORMAL/ })),
    API: inspecting((_site, { api }) => timed(async () => (await api.inspection.overview.query()).stores.length, 3)),
    MCP: inspecting((site, _cluster, regionId) => site.tool('overview', { table: 'raw' }, new RegExp(`${regionId}`))),
  },
  {
    name: 'doctor',
    command: inspecting((site) => site.command(['doctor'], { prints: /^No problems found/ })),
    library: inspecting((_site, { client }) => timed(async () => (await client.doctor()).verdict, 'healthy')),
    API: inspecting((_site, { api }) =>
      timed(async () => (await api.inspection.refresh.query()).verdict.outcome, 'healthy'),
    ),
    MCP: inspecting((site) => site.tool('doctor', {}, /No problems found/)),
  },
  {
    name: 'show a region',
    command: inspecting((site, _cluster, id) => site.command(['region', 'show', String(id)], { prints: /leader/i })),
    API: inspecting((_site, { api }, regionId) =>
      timed(async () => (await api.inspection.regionDetail.query({ regionId })).replicas.length, 3),
    ),
    MCP: inspecting((site, _cluster, region) => site.tool('compare_replicas', { region }, /leader/i)),
  },
  {
    name: 'read a Raft log',
    MCP: inspecting((site, _cluster, region) => site.tool('region_log', { region }, /term/i)),
  },
  {
    name: 'compare the rows of replicas',
    command: inspecting((site) =>
      site.command(['region', 'compare', '--rows', '--table', 'raw'], { prints: /^All replicas have the same rows/ }),
    ),
    API: inspecting(async (site, { api }) => {
      const regions = await (await site.table()).table.regions()
      return timed(async () => {
        for (const { id } of regions)
          check((await api.regions.compareRows.mutate({ regionId: id }))[0]?.outcome, 'equal')
      })
    }),
  },
  {
    name: 'list locks',
    async command(site) {
      const { name } = await site.table('transactional')
      return site.command(['lock', 'list', '--table', name], { prints: 'There are no locks.\n' })
    },
    async API(site) {
      const { tableId, api } = await site.table('transactional')
      return timed(async () => (await api.inspection.locks.query({ tableId, limit: 1_000 })).holders.length, 0)
    },
  },
  {
    name: 'save the cluster',
    command: saveCluster,
    API: inspecting((_site, { api }) => {
      const save = () => api.savedClusters.save.mutate({ keysPerRegion: 0, hideKeys: false })
      return timed(save, ({ bytes }) => check(bytes.length > 0, true))
    }),
  },
  {
    name: 'read a saved cluster',
    async command(site) {
      await site.once('saved cluster', () => saveCluster(site))
      return site.offline(['table', 'list', '--saved', 'saved.json'], { prints: / raw / })
    },
  },
]
