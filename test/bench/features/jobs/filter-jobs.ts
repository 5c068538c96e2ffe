// Filtering rows by their values.
import { timed, type Job, type Peer } from '../job'
import { csvOf, listOf, RARE_CITY, type Person } from '../rows'
import type { Site } from '../site'
import { collect, exportCommand } from './table-jobs'

interface Filter {
  readonly where: string
  readonly matches: (person: Person) => boolean
}

const rare: Filter = { where: `city = ${RARE_CITY}`, matches: ({ city }) => city === RARE_CITY }
const common: Filter = {
  where: 'city = Bonn and age >= 30',
  matches: ({ city, age }) => city === 'Bonn' && age !== null && age >= 30,
}

const exportPeer: Peer = { name: '`table export`', attempt: exportCommand('raw') }

async function scanCommand(site: Site, { where, matches }: Filter, stopsAtMatch = false) {
  const prints = listOf(site.people.filter(matches))
  const args = ['scan', '--table', (await site.table()).name, '--where', where]
  return site.command(args, stopsAtMatch ? { prints, until: prints } : { prints })
}

async function scanRows(site: Site, { where, matches }: Filter, limit?: number) {
  const { table } = await site.table()
  return timed(() => collect(table.scanRows({ where } as object), limit), site.people.filter(matches))
}

export const filterJobs: readonly Job[] = [
  {
    name: 'filter, a tenth matches',
    command: (site) => scanCommand(site, common),
    library: (site) => scanRows(site, common),
  },
  {
    name: 'filter and export',
    command: async (site) =>
      site.command(['table', 'export', (await site.table()).name, '--where', common.where], {
        prints: csvOf(site.people.filter(common.matches)),
      }),
  },
  {
    name: 'filter 5 times the rows, first match',
    inputs: ['huge'],
    rounds: 3,
    command: (site) => scanCommand(site, rare, true),
    library: (site) => scanRows(site, rare, 1),
  },
  {
    name: 'filter 5 times the rows, to the end',
    inputs: ['huge'],
    peers: [{ peer: exportPeer, aim: 1, of: ['command', 'library'] }],
    command: (site) => scanCommand(site, rare),
    library: (site) => scanRows(site, rare),
  },
]
