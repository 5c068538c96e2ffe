import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { noBytes } from '#base/bytes/bytes'
import { ClusterClient } from '#database/client/cluster-client'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { TestCluster } from '#test/support/test-cluster'
import { MAX_UNASKED_ROWS } from '#tools/inspection/filter/common/conditions'
import { TableFilter } from '#tools/inspection/filter/table-filter'
import { libraryClientOf } from '../../library/library-client-of'
import { connectAssistant } from '../mcp/mcp-session'
import { CommandLine } from '../support'

const ROWS = 12_000
let cluster: TestCluster
/** The scan calls since the last command began, with the number of pairs in their responses. */
let calls: Array<{ readonly pairs: number; readonly sentAtMs: number; readonly answeredAtMs: number }> = []

function connect(readOnly = false): ClusterClient {
  const { env, simulated, host } = cluster
  const channels = wrapChannels(simulated.createChannels(), (channel) => async (method, request, options) => {
    const sentAtMs = env.clock.monotonicMs()
    const response = await channel.unary(method, request, options)
    const { kvs } = response as { kvs?: unknown[] }
    if (kvs !== undefined) calls.push({ pairs: kvs.length, sentAtMs, answeredAtMs: env.clock.monotonicMs() })
    return response
  })
  return new ClusterClient({ ...env, readOnly, coordinators: host.addresses().coordinators, channels })
}

function commandLine(): CommandLine {
  const line = new CommandLine()
  line.connect = ({ readOnly }) => connect(readOnly)
  return line
}

function run(command: string, where?: string, line = commandLine()) {
  calls = []
  return cluster.run(line.run(...command.split(' '), ...(where === undefined ? [] : ['--where', where])))
}

const pairsSent = () => calls.reduce((sum, { pairs }) => sum + pairs, 0)
const library = () => libraryClientOf(cluster.env, connect())

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = []
  for await (const item of items) list.push(item)
  return list
}

beforeAll(async () => {
  cluster = await TestCluster.start({ coordinators: 1, stores: 1 })
  cluster.stopChecks()
  const rows = Array.from({ length: ROWS }, (_, id) => ({ id, city: id % 4_000 === 5 ? 'Ulm' : 'Bonn' }))
  for (const namespace of ['r', 'x']) {
    await run(`table create ${namespace} --column id:INTEGER --column city:VARCHAR --namespace ${namespace}`)
    const table = await cluster.run(library().table(namespace))
    await cluster.run(table.putRows(rows))
    await cluster.run(table.deleteRow(9_999))
  }
})

describe.each(['r', 'x'])('a table in the namespace %s', (table) => {
  it('is counted by its stores, without its deleted rows', async () => {
    expect(await run(`scan --table ${table} --count`)).toMatchObject({ status: 0, stdout: `${ROWS - 1}\n` })
    expect(pairsSent()).toBeLessThan(10)
    expect((await run(`scan --table ${table} --count --limit 10500`)).stdout).toBe('10500\n')
  })

  it('is read once for its export, in large pages', async () => {
    expect((await run(`table export ${table}`)).stdout.split('\r\n')).toHaveLength(ROWS + 1)
    expect(pairsSent()).toBe(ROWS - 1)
    expect(calls.length).toBeLessThan(20)
  })

  it('is asked for the next page before the last one is printed', async () => {
    const line = commandLine()
    const pairsAtWrites: number[] = []
    line.onWrite = async () => {
      await cluster.env.clock.sleep(1_000)
      pairsAtWrites.push(calls.length)
    }
    await run(`scan --table ${table} --keys`, undefined, line)
    expect(pairsAtWrites.slice(0, 3)).toEqual([2, 3, 4])
  })

  it('shows its first match while it is read, and ends at the limit', async () => {
    const line = commandLine()
    const shown: unknown[] = []
    line.onProgress = (text) => shown.push(text)
    const { stdout } = await run(`scan --table ${table} --limit 2`, 'city=Ulm', line)
    expect(stdout).toBe('id\tcity\n5\tUlm\n4005\tUlm\n')
    expect(shown).toContainEqual(expect.stringMatching(/^1 match in [\d,]+ rows$/))
    expect(pairsSent()).toBeLessThan(7_000)
  })

  it('is read only where a condition on the key allows matches', async () => {
    expect((await run(`scan --table ${table} --keys`, 'ID >= 4000 and id < 4010 and city = Ulm')).stdout).toBe(
      'id\n4005\n',
    )
    expect(pairsSent()).toBe(11)
    expect(await run(`scan 100 --table ${table}`, 'id < 50')).toMatchObject({ status: 0, stdout: '' })
    expect(pairsSent()).toBe(0)
  })
})

it.each([
  ['town = Ulm', 'DINGO.r has no column town. Its columns are id, city.'],
  [
    'city not contains U',
    'DINGO.r has no column city not. A filter has no parentheses and no "not", except in "is not null".',
  ],
  ['id > many', 'The column id cannot be compared with "many". Enter a number.'],
])('names what is wrong with the filter %s, and reads nothing', async (where, message) => {
  for (const command of ['scan --table r', 'table export r'])
    expect(await run(command, where)).toEqual({ status: 2, stdout: '', stderr: `INVALID_ARGUMENT: ${message}` })
  const table = await cluster.run(library().table('r'))
  await expect(cluster.run(all(table.scanRows({ where })))).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', message })
  expect(calls).toEqual([])
})

it('refuses --hex with a filter of texts, whose value could mean either', async () => {
  await run('table create BYTES')
  expect(await run('scan --table BYTES --hex', 'key = cafe')).toMatchObject({ status: 2, stdout: '' })
})

it('says that a row may match if the tested value is damaged', async () => {
  await run('table create damaged --column id:INTEGER --column city:VARCHAR')
  const table = await cluster.run(library().table('damaged'))
  await cluster.run(table.putRows([1, 2].map((id) => ({ id, city: 'Ulm' }))))
  const { kv, tables } = cluster.client
  const [range] = tables.keys(await cluster.run(tables.get('damaged'))).ranges(noBytes, undefined)
  const [pair] = await cluster.run(all(kv.scan(range!)))
  await cluster.run(kv.put(pair!.key, pair!.value.subarray(0, -1)))
  const incomplete = { status: 6, stderr: expect.stringContaining('1 row was left out') as string }
  expect(await run('scan --table damaged --count', 'city = Ulm')).toMatchObject({ ...incomplete, stdout: '1\n' })
  expect(await run('table export damaged', 'city != Ulm')).toMatchObject(incomplete)
  expect(await run('scan --table damaged', 'city = Ulm and id != 1')).toMatchObject({ status: 0 })
  await expect(cluster.run(all(table.scanRows({ where: 'city = Ulm' })))).rejects.toMatchObject({
    code: 'CLIENT_INCOMPLETE_READ',
  })
})

it('gives the export a column for expiry if only its last row needs one', async () => {
  await run('table create expiring')
  const table = await cluster.run(library().table('expiring'))
  await cluster.run(table.putMany(Array.from({ length: 1_500 }, (_, at) => [`k${at}`, 'v'] as const)))
  await cluster.run(table.put('z', 'v', { ttlMs: 3_600_000 }))
  const lines = (await run('table export expiring')).stdout.split('\r\n')
  expect([lines.length, lines[0], lines[1]]).toEqual([1_503, 'key,value,_dingo_expires_at', 'k0,v,'])
  const line = commandLine()
  expect((await run('table export expiring --output all.csv', undefined, line)).stdout).toContain('Saved 1,501 rows')
  expect([...line.files].map(([name, bytes]) => [name, Buffer.from(bytes).toString()])).toEqual([
    ['all.csv', lines.join('\r\n')],
  ])
})

it("filters the rows of a transaction, with the transaction's own writes", async () => {
  const client = library()
  const table = await cluster.run(client.table('x'))
  const ids = client.transaction(async (transaction) => {
    await transaction.putRow(table, { id: 7, city: 'Ulm' })
    const rows = await all(transaction.scanRows(table, { where: 'city = Ulm and id < 100' }))
    await transaction.putRow(table, { id: 7, city: 'Bonn' })
    return rows.map(({ id }) => id)
  })
  expect(await cluster.run(ids)).toEqual([5, 7])
})

it('lets an assistant filter rows only with --rows', async () => {
  const hidden = await connectAssistant(commandLine())
  expect((await hidden.client.listTools()).tools.map(({ name }) => name)).not.toContain('filter_rows')
  await hidden.client.close()
  const { ask, client } = await connectAssistant(commandLine(), '--rows')
  expect(await cluster.run(ask('filter_rows', { table: 'r', where: 'city = Ulm', limit: 1 }))).toContain(
    '3 matches in 11,999 rows. Only 1 shown.\n«{"id":5,"city":"Ulm"}»\n</data>',
  )
  expect(await cluster.run(ask('filter_rows', { table: 'r', where: 'town = Ulm' }))).toContain('has no column town')
  await client.close()
})

describe('a filter on a remote cluster', () => {
  /** Moves the coordinators to another machine, and lets each filter begin just below the rows at which it asks. */
  function makeRemote(rowsBefore: number): void {
    const selectPages = TableFilter.prototype.selectPages
    const spies = [
      vi.spyOn(ClusterClient.prototype, 'coordinators', 'get').mockReturnValue(['elsewhere.invalid:22001']),
      vi.spyOn(TableFilter.prototype, 'selectPages').mockImplementation(function (this: TableFilter, pages, limit) {
        this.rowsRead ||= rowsBefore
        return selectPages.call(this, pages, limit)
      }),
    ]
    onTestFinished(() => spies.forEach((spy) => spy.mockRestore()))
  }

  it('pauses five times as long as each page has taken', async () => {
    makeRemote(0)
    expect((await run('scan --table r --count', 'city = Ulm')).stdout).toBe('3\n')
    const [, second, third] = calls
    expect(second!.answeredAtMs).toBeGreaterThan(second!.sentAtMs)
    expect(third!.sentAtMs - second!.answeredAtMs).toBeGreaterThanOrEqual(
      4.9 * (second!.answeredAtMs - second!.sentAtMs),
    )
  })

  it('asks before it reads more than a million rows', async () => {
    makeRemote(MAX_UNASKED_ROWS - 2_000)
    expect(await run('scan --table r --keys', 'city = Ulm')).toMatchObject({
      status: 1,
      stdout: 'id\n5\n',
      stderr: expect.stringMatching(
        /Continue\?[^]*CLIENT_INCOMPLETE_READ: The result is incomplete[^]*--yes/,
      ) as string,
    })
    const line = commandLine()
    line.standardInput = Buffer.from('yes\n')
    expect(await run('scan --table r --count', 'city = Ulm', line)).toMatchObject({ status: 0, stdout: '3\n' })
    expect(await run('scan --table r --count --yes', 'city = Ulm')).toEqual({ status: 0, stdout: '3\n', stderr: '' })
    const table = await cluster.run(library().table('r'))
    await expect(cluster.run(all(table.scanRows({ where: 'city = Ulm' })))).rejects.toThrow('readAll')
    expect(await cluster.run(all(table.scanRows({ where: 'city = Ulm', readAll: true })))).toHaveLength(3)
  })
})
