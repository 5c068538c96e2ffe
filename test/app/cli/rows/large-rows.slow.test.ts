import { beforeAll, expect, it } from 'vitest'
import { MEBIBYTE } from '#base/budget'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { nightly, onlyNightly } from '#test/support/thorough'
import { CommandLine } from '../support'

const line = new CommandLine()
let cluster: TestCluster
let client: ClusterClient

const run = (words: string) => cluster.run(line.run(...words.split(' ')))

beforeAll(async () => {
  cluster = await TestCluster.start()
  const connect = () =>
    new ClusterClient({
      ...cluster.env,
      channels: cluster.simulated.createChannels(),
      coordinators: cluster.host.addresses().coordinators,
    })
  line.connect = connect
  client = connect()
  await run('table create texts --vector 1 --index flat --replicas 1')
})

// Every run has rows and plain values that do not fit into a message.
it('imports, exports, gets and finds vectors that together do not fit into a message', nightly, async () => {
  const count = 66
  const long = 'x'.repeat(MEBIBYTE)
  line.files.set('in.csv', Buffer.from(`vector,text\n${`[1],${long}\n`.repeat(count)}`))
  expect((await run('table import texts in.csv')).stdout).toBe('Wrote 66 rows to texts.\n')
  expect((await run('table export texts --output out.jsonl')).stdout).toBe('Saved 66 rows to out.jsonl.\n')
  const table = await cluster.run(client.vectors.table('texts'))
  const found = await cluster.run(client.vectors.search(table, Float32Array.of(1), { count }))
  expect(found.filter(({ scalars }) => scalars?.['text'] === long).length).toBe(count)
})

it('refuses a vector that is too large for any request, also with --check', async () => {
  line.files.set('in.csv', Buffer.from(`id,vector,text\n101,[1],${'中'.repeat(11 * MEBIBYTE)}\n102,[1],short\n`))
  const { stdout, stderr } = await run('table import texts in.csv --check')
  expect(stdout).toBe('1 row can be written to texts, 1 row refused.\n')
  expect(stderr).toMatch(/Line 2: .*at most 33554432/)
})

it('commits and reads rows of a transaction that together do not fit into a message', async () => {
  await run('table create rows --namespace x --replicas 1')
  const keys = client.tables.keys(await cluster.run(client.tables.get('rows')))
  const all = Array.from({ length: 66 }, (_, at) => keys.encode(Uint8Array.of(at + 1)))
  await cluster.run(
    client.transactions.run(async (transaction) => {
      for (const key of all) await transaction.put(key, new Uint8Array(MEBIBYTE))
    }),
  )
  // The commit returns before its locks are gone, and only reads of transactions resolve them.
  await cluster.run(
    client.transactions.run(async (transaction) => {
      for (const key of all) await transaction.get(key)
    }),
  )
  expect((await cluster.run(client.transactionalReads.get(all))).length).toBe(66)
})

it('gets plain values that together do not fit into a message', async () => {
  await run('table create pairs --replicas 1')
  const keys = client.tables.keys(await cluster.run(client.tables.get('pairs')))
  const all = [1, 2, 3].map((number) => keys.encode(Uint8Array.of(number)))
  for (const key of all) await cluster.run(client.kv.put(key, new Uint8Array(22 * MEBIBYTE)))
  expect((await cluster.run(client.kv.batchGet(all))).length).toBe(3)
})

it.each(['csv', ...onlyNightly('jsonl')])(
  'imports the %s export of a value that almost fills a message',
  async (extension) => {
    const value = Buffer.alloc(64 * MEBIBYTE - 2_048, Uint8Array.of(0xff, 0, 7))
    line.files.set('value', value)
    await run(`table create big_${extension} --replicas 1`)
    expect(await run(`put k --value-file value --table big_${extension}`)).toMatchObject({ status: 0 })
    await run(`table export big_${extension} --output big.${extension}`)
    await run(`delete k --table big_${extension}`)
    expect(await run(`table import big_${extension} big.${extension}`)).toMatchObject({ status: 0 })
    const keys = client.tables.keys(await cluster.run(client.tables.get(`big_${extension}`)))
    expect(value.equals((await cluster.run(client.kv.get(keys.encode(Buffer.from('k'))))) ?? Buffer.of())).toBe(true)
  },
)
