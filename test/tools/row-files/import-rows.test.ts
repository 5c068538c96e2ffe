import { describe, expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { keyspaceCalls } from '#test/support/screen-calls'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
// A simulated clock would not wait while the export loads its code.
import '#tools/row-files/export-rows'

const WRITES = new Set(['KvBatchPut', 'KvBatchPutIfAbsent', 'TxnPrewrite'])

/** A table of keys and values, and a client whose next write the test can disturb. */
async function importing(namespace: 'r' | 'x', keyType?: string) {
  const cluster = await TestCluster.start()
  const calls: string[] = []
  const next: { before?: (() => Promise<unknown>) | undefined; after?: (() => Promise<unknown>) | undefined } = {}
  const channels = wrapChannels(cluster.simulated.createChannels(), (channel) => async (method, request, options) => {
    if (/^(?:Kv|Txn)/.test(method.name)) calls.push(method.name)
    if (!WRITES.has(method.name)) return channel.unary(method, request, options)
    const { before, after } = next
    next.before = undefined
    next.after = undefined
    await before?.()
    const response = await channel.unary(method, request, options)
    await after?.()
    return response
  })
  const { coordinators } = cluster.host.addresses()
  const client = new ClusterClient({ ...cluster.env, channels, coordinators, retryUnknown: true, timeoutMs: 60_000 })
  const keyspace = keyspaceCalls(new ClusterReader({ kind: 'local', client }, cluster.env.clock))
  const columns = [
    { name: 'key', sqlType: keyType ?? '' },
    { name: 'value', sqlType: 'VARCHAR' },
  ]
  const table = await cluster.run(client.tables.create({ name: 'pairs', namespace, ...(keyType && { columns }) }))
  const write = async (rows: readonly string[], replaces = false) => {
    const numbered = rows.map((row, index) => ({ line: index + 1, cells: row.split(',') }))
    const refused = await cluster.run(keyspace.importRows(table.tableId, numbered, { replaces, isDry: false }))
    return refused.map(({ line, error }) => `${line} ${error.code}`)
  }
  const read = async () => {
    const { text } = await cluster.run(keyspace.exportRows(table.tableId, 'csv', undefined))
    return text.split('\r\n').slice(1, -1)
  }
  const split = (key: string) => cluster.client.regions.split(client.tables.keys(table).encode(Buffer.from(key)))
  return { cluster, calls, next, write, read, split }
}

const lostAnswer = () => Promise.reject(new SandboxError('RPC_UNAVAILABLE', 'The connection broke.'))

describe.each(['r', 'x'] as const)('an import into namespace %s', (namespace) => {
  it('makes its calls for each region, not for each row', async () => {
    const { cluster, calls, write, read, split } = await importing(namespace)
    await cluster.run(split('150'))
    const rows = Array.from({ length: 100 }, (_, at) => `${100 + at},v`)
    expect(await write(rows)).toEqual([])
    expect(calls.length).toBeLessThan(10)
    expect(await read()).toEqual(rows)
  })

  it('refuses the same lines if the region splits while a batch is on its way', async () => {
    const { next, write, read, split } = await importing(namespace)
    await write(['b,old', 'y,old'])
    next.before = () => split('m')
    expect(await write(['z,1', 'b,2', 'a,3', 'y,4', 'z,5'])).toEqual([2, 4, 5].map(exists))
    expect(await read()).toEqual(['a,3', 'b,old', 'y,old', 'z,1'])
    next.before = () => split('b')
    expect(await write(['a,6', 'c,7', 'a,8', 'z,9'], true)).toEqual([])
    expect(await read()).toEqual(['a,8', 'b,old', 'c,7', 'y,old', 'z,9'])
  })

  it('finds the row that a store refuses without writing those of other regions twice', async () => {
    const { cluster, write, read, split } = await importing(namespace)
    await cluster.run(split('m'))
    const long = 'x'.repeat(70_000)
    const refused = await write(['a,1', 'n,2', `${long},3`, 'z,4', `${long},5`, 'a,6'])
    expect(refused).toEqual(['3 DINGODB_ERROR', '5 DINGODB_ERROR', exists(6)])
    expect(await read()).toEqual(['a,1', 'n,2', 'z,4'])
  })

  it('looks for rows with several possible keys in one call', async () => {
    const { calls, write, read } = await importing(namespace, 'CHAR(4)')
    await write(['a,1'])
    calls.length = 0
    expect(await write(['a ,2', 'b,3', 'b  ,4', 'c,5'])).toEqual([1, 3].map(exists))
    expect(calls).toHaveLength(2)
    expect(await read()).toEqual(['a,1', 'b,3', 'c,5'])
  })
})

const exists = (line: number) => `${line} CLIENT_KEY_EXISTS`

it('does not refuse the rows that it has just written if the answer to a batch is lost', async () => {
  const { next, write, read } = await importing('r')
  next.after = lostAnswer
  expect(await write(['a,1', 'z,2'])).toEqual([])
  expect(await read()).toEqual(['a,1', 'z,2'])
})

it('repeats the commit of a transaction whose answer is lost, also after a split, and refuses no row', async () => {
  const { next, write, read, split } = await importing('x')
  next.after = () => split('m').then(lostAnswer)
  expect(await write(['a,1', 'z,2'])).toEqual([])
  expect(await read()).toEqual(['a,1', 'z,2'])
})
