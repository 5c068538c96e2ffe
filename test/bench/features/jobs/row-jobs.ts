// Reading and writing single rows.
import { etcdPeers } from '../etcd-peers'
import { check, timed, type Attempt, type Job, type Peer, type Sample } from '../job'
import { cellsOf, columns, jsonOf, type Person } from '../rows'
import { runProcess } from '../run-process'
import type { Site, SiteTable, TableKind } from '../site'

const emptyNode: Peer = {
  name: 'an empty Node',
  attempt: (site) => runProcess(site.directory, [process.execPath, '-e', '0']),
}

/** Checks the table of columns and values that `get` prints. */
function checkPrintedRow(output: string, person: Person): void {
  const cells = cellsOf(person)
  const lines = Object.keys(columns).map((name, index) => `${name} ${cells[index] ?? 'NULL'}\n`)
  check(output.replaceAll(/ +/g, ' '), `COLUMN VALUE\n${lines.join('')}`)
}

/** Times a write that changes the row `site.person`, reads the row back, and restores it. */
export const changing =
  (kind: TableKind, write: (site: Site, table: SiteTable, changed: Person) => Promise<Sample>): Attempt =>
  async (site) => {
    const shared = await site.table(kind)
    const changed = { ...site.person, balance: site.person.balance + 1 }
    try {
      const sample = await write(site, shared, changed)
      check(await shared.table.getRow(changed.id), changed)
      return sample
    } finally {
      await shared.table.putRow(site.person)
    }
  }

/** Writes a row as its editor on Data does. */
export async function putThroughApi({ tableId, api }: SiteTable, person: Person): Promise<void> {
  const { value } = await api.keyspace.encodeRow.query({ tableId, cells: cellsOf(person) })
  await api.keyspace.put.mutate({ key: { kind: 'row', tableId, values: [person.id] }, value })
}

const deleting =
  (remove: (site: Site, table: SiteTable, id: bigint) => Promise<Sample>): Attempt =>
  async (site) => {
    const shared = await site.table()
    try {
      const sample = await remove(site, shared, site.person.id)
      check(await shared.table.getRow(site.person.id), undefined)
      return sample
    } finally {
      await shared.table.putRow(site.person)
    }
  }

export const rowJobs: readonly Job[] = [
  {
    name: 'get',
    rounds: 11,
    peers: [
      { peer: emptyNode, aim: 5, of: ['command'] },
      { peer: etcdPeers.get, of: ['command'] },
    ],
    command: async (site) =>
      site.command(['get', String(site.person.id), '--table', (await site.table()).name], {
        prints: (output) => checkPrintedRow(output, site.person),
      }),
    async library(site) {
      const { table } = await site.table()
      return timed(() => table.getRow(site.person.id), site.person)
    },
    async API(site) {
      const { tableId, api } = await site.table()
      const key = { kind: 'row', tableId, values: [site.person.id] } as const
      return timed<unknown>(async () => (await api.keyspace.value.query({ key })).row?.cells, cellsOf(site.person))
    },
  },
  {
    name: 'put',
    command: changing('raw', (site, { name }, row) => site.command(['put', jsonOf(row), '--table', name])),
    library: changing('raw', (_site, { table }, row) => timed(() => table.putRow(row))),
    API: changing('raw', (_site, table, row) => timed(() => putThroughApi(table, row))),
  },
  {
    name: 'delete',
    command: deleting((site, { name }, id) => site.command(['delete', String(id), '--table', name])),
    library: deleting((_site, { table }, id) => timed(() => table.deleteRow(id), true)),
    API: deleting((_site, { tableId, api }, id) =>
      timed(() => api.keyspace.delete.mutate({ key: { kind: 'row', tableId, values: [id] } })),
    ),
  },
  {
    name: 'transaction of a get and a put',
    // `txn` takes only keys and values, not rows.
    inputs: ['small'],
    async command(site) {
      const { client } = await site.cluster()
      const table = await site.once('pairs', () => client.createTable('pairs', { transactional: true }))
      const path = await site.file('transaction.txt', () => 'begin\nget key\nput key new\ncommit\n')
      await table.put('key', 'old')
      const sample = await site.command(['txn', path, '--table', table.name], { prints: 'old\ncommitted\n' })
      check(String(await table.get('key')), 'new')
      return sample
    },
    library: changing('transactional', async (site, { table }, row) => {
      const { client } = await site.cluster()
      const run = () =>
        client.transaction(async (transaction) => {
          const before = await transaction.getRow(table, row.id)
          await transaction.putRow(table, row)
          return before
        })
      return timed(run, site.person)
    }),
  },
  {
    name: 'trace a put',
    inputs: ['small'],
    command: changing('raw', (site, { name }, row) =>
      site.command(['trace', 'put', jsonOf(row), '--table', name], { prints: /done after.*raft\.send/s }),
    ),
    async library(site) {
      const table = await (await site.cluster()).client.table('people')
      return timed(
        async () => (await table.tracePut('ada', 'blue')).stages.map(({ stage }) => stage).join(),
        /raft\.send/,
      )
    },
  },
]
