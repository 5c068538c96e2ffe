// Reading the folder of a stopped cluster, and starting the cluster again.
import { timed, type Job } from '../job'
import { tableKinds, type Site, type TableKind } from '../site'
import { READY } from './cluster-jobs'
import { exportThroughApi } from './table-jobs'

/** A command that reads a folder ends with this status, because a running replica may have newer rows. */
const MAY_BE_OLD = 6

/** Fills both tables, and stops the cluster. Returns its folder. */
const stoppedFolder = (site: Site): Promise<string> =>
  site.once('stopped cluster', async () => {
    for (const kind of tableKinds) await site.table(kind)
    await (await site.cluster()).api.session.close.mutate()
    return site.workspace
  })

async function readFolder(site: Site, args: readonly string[], prints: string | RegExp) {
  return site.offline([...args, '--folder', await stoppedFolder(site)], { prints, status: MAY_BE_OLD })
}

const jobsOf = (kind: TableKind): Job[] => [
  {
    name: `folder: export, ${kind}`,
    command: (site) => readFolder(site, ['table', 'export', kind], site.csv),
    async API(site) {
      const paths = [await stoppedFolder(site)]
      const { tableId, api } = await site.table(kind)
      const openAndExport = () => api.session.openFolders.mutate({ paths }).then(() => exportThroughApi(api, tableId))
      return timed(openAndExport, site.csv).finally(() => api.session.closeFolders.mutate())
    },
  },
  {
    name: `folder: count, ${kind}`,
    command: (site) => readFolder(site, ['scan', '--count', '--table', kind], `${site.people.length}\n`),
  },
]

export const folderJobs: readonly Job[] = [
  ...tableKinds.flatMap(jobsOf),
  { name: 'folder: doctor', command: (site) => readFolder(site, ['doctor'], /No file is damaged/) },
  {
    name: 'restart a cluster',
    command: async (site) =>
      site.offline(['cluster', '--base-port', '0', '--data-dir', await stoppedFolder(site)], { until: READY }),
  },
]
