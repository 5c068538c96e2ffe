import { expect, it, onTestFinished } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { libraryClientOf } from '#test/app/library/library-client-of'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'

async function setUp() {
  const { clock, random } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ clock, withWrites: true })
  onTestFinished(() => cluster.close())
  const remote = { client: cluster.client(), version: '4.0.0' }
  const client = libraryClientOf({ clock, random }, remote.client, remote.version)
  return { cluster, client, run: <Result>(work: Promise<Result>) => clock.finish(work) }
}

it('reads no table of the SQL layer in a transaction, which would show its passwords', async () => {
  const { client, run } = await setUp()
  const users = await run(client.table('MYSQL.USER'))
  const refusal = { code: 'INVALID_ARGUMENT' }
  await expect(run(client.transaction((each) => each.get(users, Uint8Array.of(1))))).rejects.toMatchObject(refusal)
  await expect(run(client.transaction((each) => each.scan(users).next()))).rejects.toMatchObject(refusal)
})

it('acknowledges no write to a table that it has dropped, although the regions stay for a while', async () => {
  const { cluster, client, run } = await setUp()
  const table = await run(client.createTable('gone'))
  const sameTable = await run(client.table('gone'))
  await run(table.put('a', '1'))
  const regions = [...cluster.regions]
  await run(table.drop())
  for (const [id, region] of regions) cluster.regions.set(id, region)
  for (const use of [() => table.put('b', '2'), () => sameTable.get('a'), () => table.scan().next()])
    await expect(run<unknown>(use())).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
})

it('says that a scan is no snapshot, and fails one that a damaged block has ended', async () => {
  const { cluster, client, run } = await setUp()
  const table = await run(client.createTable('damaged'))
  for (const key of ['a', 'b', 'c']) await run(table.put(key, '1'))
  const readAll = async (options = {}) => {
    const rows = table.scan(options)
    const keys: string[] = []
    for await (const { key } of rows) keys.push(String(key))
    return { keys, notes: rows.notes }
  }
  expect(await run(readAll())).toEqual({ keys: ['a', 'b', 'c'], notes: [expect.stringContaining('no snapshots')] })
  const [{ id = 0 } = {}] = await run(table.regions())
  const region = cluster.region(id)
  region.reportedRows = 3
  cluster.store(region.leaderStoreId).damagedKey = Uint8Array.of(...region.range.start, ...Buffer.from('b'))
  await expect(run(readAll())).rejects.toMatchObject({ code: 'CLIENT_INCOMPLETE_READ' })
  region.storeIds = [region.leaderStoreId]
  await expect(run(readAll())).rejects.toThrow(/has ended before the row \S+c, which exists/)
  cluster.store(region.leaderStoreId).damagedUntil = region.range.end
  await expect(run(readAll())).rejects.toThrow(/returned 1 row, but its store last reported 3/)
  expect((await run(readAll({ compareReplicas: false }))).keys).toEqual(['a'])
})
