import type { Api } from '#test/window/support/api-of-page'
// Reading and importing whole tables.
import { MAX_BATCHES_IN_FLIGHT } from '#tools/row-files/common/import-batches'
import { etcdPeers } from '../etcd-peers'
import { check, timed, type Attempt, type Job, type Sample } from '../job'
import { cellsOf, inBatches, listOf, type Person } from '../rows'
import { tableKinds, type Site, type SiteTable, type TableKind } from '../site'

/** Data lists this many rows at first. */
const PAGE_ROWS = 100

export async function collect<Item>(items: AsyncIterable<Item>, limit = Infinity): Promise<Item[]> {
  const collected: Item[] = []
  for await (const item of items) if (collected.push(item) >= limit) break
  return collected
}

/** Reads a table in parts, as the dialog on Data does. */
export async function exportThroughApi(api: Api, tableId: number, where?: string): Promise<string> {
  // Older builds refuse the field `where`, even without a value.
  const input = { tableId, format: 'csv', ...(where !== undefined && { where }) } as const
  let part = await api.keyspace.exportRows.query(input)
  let { text } = part
  while (part.next !== undefined) {
    part = await api.keyspace.exportRows.query({ ...input, from: part.next })
    text += part.text
  }
  return text
}

export const exportCommand =
  (kind: TableKind): Attempt =>
  async (site) =>
    site.command(['table', 'export', (await site.table(kind)).name], { prints: site.csv })

/** Returns the regions of a shared table in key order, as the screens know them. */
export async function segmentsOf(site: Site, kind: TableKind = 'raw') {
  const { tableId, api } = await site.table(kind)
  await api.inspection.refresh.query()
  const { segments } = await api.keyspace.line.query({ tableId })
  return segments
    .filter(({ startKey }) => startKey.tableId === tableId)
    .map(({ regionId, leaderStoreId = 0, startKey, endKey }) => ({
      regionId,
      storeId: leaderStoreId,
      start: startKey.bytes,
      end: endKey.bytes,
    }))
}

const readJobsOf = (kind: TableKind): Job[] => [
  {
    name: `export, ${kind}`,
    rounds: kind === 'raw' ? 3 : 1,
    peers: kind === 'raw' ? [{ peer: etcdPeers.export, aim: 1, of: ['command'] }] : [],
    command: exportCommand(kind),
    async API(site) {
      const { tableId, api } = await site.table(kind)
      return timed(() => exportThroughApi(api, tableId), site.csv)
    },
  },
  {
    name: `scan, ${kind}`,
    command: async (site) =>
      site.command(['scan', '--table', (await site.table(kind)).name], { prints: listOf(site.people) }),
    async library(site) {
      const { table } = await site.table(kind)
      return timed<readonly Person[]>(() => collect(table.scanRows()), site.people)
    },
  },
  {
    name: `count, ${kind}`,
    rounds: kind === 'raw' ? 3 : 1,
    peers: kind === 'raw' ? [{ peer: etcdPeers.count, aim: 0.5, of: ['command'] }] : [],
    command: async (site) =>
      site.command(['scan', '--count', '--table', (await site.table(kind)).name], {
        prints: `${site.people.length}\n`,
      }),
  },
  {
    name: `count on Data, ${kind}`,
    // For a large table, Data shows an estimate: a store may leave out a region that it cannot count within 3 s.
    inputs: ['small'],
    async API(site) {
      const replicas = await segmentsOf(site, kind)
      const { api } = await site.cluster()
      const count = async () =>
        [...(await api.keyspace.countRows.query({ replicas })).values()].reduce((sum, rows) => sum + rows, 0)
      return timed(count, site.people.length)
    },
  },
]

const firstPageJob: Job = {
  name: `first ${PAGE_ROWS} rows`,
  command: async (site) =>
    site.command(['scan', '--table', (await site.table()).name, '--limit', String(PAGE_ROWS)], {
      prints: listOf(site.people.slice(0, PAGE_ROWS)),
    }),
  async library(site) {
    const { table } = await site.table()
    return timed(() => collect(table.scanRows(), PAGE_ROWS), site.people.slice(0, PAGE_ROWS))
  },
  async API(site) {
    const [first] = await segmentsOf(site)
    const { api } = await site.cluster()
    const { start, end } = first!
    const read = async () => {
      const page = await api.keyspace.page.query({ from: start, rangeStart: start, rangeEnd: end, limit: PAGE_ROWS })
      return page.pairs.map(({ row }): unknown => row?.cells)
    }
    return timed(read, site.people.slice(0, PAGE_ROWS).map(cellsOf))
  },
}

export const readJobs: readonly Job[] = [...tableKinds.flatMap(readJobsOf), firstPageJob]

/** Times an import into a new table, reads the table back, and drops it. */
const importing =
  (kind: TableKind, write: (site: Site, table: SiteTable) => Promise<Sample>): Attempt =>
  async (site) => {
    const table = await site.emptyTable(kind)
    const sample = await write(site, table)
    check<readonly Person[]>(await collect(table.table.scanRows()), site.people)
    await table.table.drop()
    await site.settle()
    return sample
  }

export const importJobs: readonly Job[] = tableKinds.map((kind) => ({
  name: `import, ${kind}`,
  peers: kind === 'raw' ? [{ peer: etcdPeers.import, aim: 0.5, of: ['command'] }] : [],
  command: importing(kind, (site, table) => site.importInto(table)),
  library: importing(kind, (site, { table }) =>
    timed(() => inBatches(site.people, MAX_BATCHES_IN_FLIGHT, (batch) => table.putRows(batch))),
  ),
  API: importing(kind, (site, { name, tableId, api }) => {
    const write = async (batch: readonly Person[]) => {
      const rows = batch.map((person) => ({ line: Number(person.id), cells: cellsOf(person) }))
      check(await api.keyspace.importRows.mutate({ tableId, rows, importId: name, replaces: false, isDry: false }), [])
    }
    return timed(() => inBatches(site.people, MAX_BATCHES_IN_FLIGHT, write))
  }),
}))
