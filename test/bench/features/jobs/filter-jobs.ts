// Filtering rows by their values.
import type { Api } from '#test/window/support/api-of-page'
import { check, timed, type Job, type Peer } from '../job'
import { cellsOf, csvOf, listOf, RARE_CITY, type Person } from '../rows'
import type { Site } from '../site'
import { collect, exportCommand, exportThroughApi, segmentsOf } from './table-jobs'

interface Filter {
  readonly where: string
  readonly matches: (person: Person) => boolean
}

type FilteredPage = Awaited<ReturnType<Api['keyspace']['filteredPage']['query']>>

const API_PAGE_ROWS = 1_000
const TOOL_ROWS = 20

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
  return timed(() => collect(table.scanRows({ where }), limit), site.people.filter(matches))
}

/** Reads page after page of each region, as Data does. */
async function filterPages(site: Site, { where, matches }: Filter, limit = Infinity) {
  const { tableId, api } = await site.table()
  const segments = await segmentsOf(site)
  const read = async () => {
    const rows: unknown[] = []
    for (const { start, end } of segments) {
      const request = { tableId, where, rangeStart: start, rangeEnd: end, limit: API_PAGE_ROWS }
      let from: Uint8Array | undefined = start
      let rowsBefore = 0
      while (from !== undefined && rows.length < limit) {
        const page: FilteredPage = await api.keyspace.filteredPage.query({ ...request, from, rowsBefore })
        rows.push(...page.pairs.map(({ row }) => row?.cells))
        rowsBefore += page.rowsRead
        from = page.nextKey
      }
    }
    return rows
  }
  return timed(read, site.people.filter(matches).map(cellsOf))
}

/** The tool counts all matches, and returns the first ones. */
async function filterTool(site: Site, { where, matches }: Filter) {
  const names = site.people.filter(matches).map(({ name }) => name)
  return site.tool('filter_rows', { table: (await site.table()).name, where, limit: TOOL_ROWS }, (answer) => {
    check(answer.replaceAll(',', ''), new RegExp(`\\b${names.length} match`))
    check([...(answer.match(/customer-\w+/g) ?? [])], names.slice(0, TOOL_ROWS))
  })
}

export const filterJobs: readonly Job[] = [
  {
    name: 'filter, a tenth matches',
    command: (site) => scanCommand(site, common),
    library: (site) => scanRows(site, common),
    API: (site) => filterPages(site, common),
    MCP: (site) => filterTool(site, common),
  },
  {
    name: 'filter and export',
    command: async (site) =>
      site.command(['table', 'export', (await site.table()).name, '--where', common.where], {
        prints: csvOf(site.people.filter(common.matches)),
      }),
    async API(site) {
      const { tableId, api } = await site.table()
      return timed(() => exportThroughApi(api, tableId, common.where), csvOf(site.people.filter(common.matches)))
    },
  },
  {
    name: 'filter 5 times the rows, first match',
    inputs: ['huge'],
    rounds: 3,
    command: (site) => scanCommand(site, rare, true),
    library: (site) => scanRows(site, rare, 1),
    API: (site) => filterPages(site, rare, 1),
  },
  {
    name: 'filter 5 times the rows, to the end',
    inputs: ['huge'],
    rounds: 3,
    peers: [{ peer: exportPeer, aim: 1, of: ['command', 'library', 'API', 'MCP'] }],
    command: (site) => scanCommand(site, rare),
    library: (site) => scanRows(site, rare),
    API: (site) => filterPages(site, rare),
    MCP: (site) => filterTool(site, rare),
  },
]
