import { describe, expect, it, onTestFinished } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { simulatedEnv } from '#base/env/simulated'
import { SqlVariables } from '#database/client/sql-variables'
import type { KeyRange } from '#database/model/key-range'
import { ClusterRole, RegionType } from '#proto/dingodb/common_pb'
import { Op } from '#proto/dingodb/store_pb'
import { FakeDingoDB, type FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { bytesOf, recordedLines } from '#test/support/fake-dingodb/recorded-data'

/** All tables of the SQL layer but its own. */
const TABLES: KeyRange = { start: bytesOf('740000000000000400'), end: bytesOf('740000000000000500') }
/** SHOP.ACCOUNTS has two regions and four locks. */
const ACCOUNTS: KeyRange = { start: bytesOf('74000000000000046e'), end: bytesOf('740000000000000470') }
const ACCOUNTS_REGIONS = [1071, 1072]

/** Time passes only in `run`. */
async function setUp(options: FakeDingoDBOptions = {}) {
  const { clock } = simulatedEnv({ seed: 1 })
  const cluster = await FakeDingoDB.open({ ...options, clock })
  const client = cluster.client()
  onTestFinished(() => cluster.close())
  const run = <Result>(work: Promise<Result>): Promise<Result> => clock.finish(work)
  const listed = <Item>(items: AsyncIterable<Item>): Promise<Item[]> => run(listOf(items))
  return { cluster, reads: client.transactionalReads, variables: client.open(SqlVariables), run, listed }
}

async function listOf<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = []
  for await (const item of items) list.push(item)
  return list
}

const keysOf = (rows: ReadonlyArray<{ readonly key: Uint8Array }>): string[] => rows.map(({ key }) => bytesToHex(key))
const recordedKeys = (range: KeyRange): string[] =>
  recordedLines('rows.tsv')
    .map(([, key = '']) => key)
    .filter((key) => key >= bytesToHex(range.start) && key < bytesToHex(range.end))
    .sort()

/** Not the answer of a single coordinator, which says that it follows. */
const withoutLeader = {
  code: 'RPC_UNAVAILABLE',
  message: expect.stringContaining('The coordinators have no leader') as string,
}

describe('reads of transactional data', () => {
  it('return the newest committed rows of all regions, in order', async () => {
    const { cluster, reads, run, listed } = await setUp({ moment: 'end' })
    const rows = await listed(reads.scan(TABLES))
    const expected = recordedLines('rows.tsv').filter(([, key = '']) => key.startsWith('74'))
    expect(rows.map(({ key, value }) => `${bytesToHex(key)} ${bytesToHex(value)}`)).toEqual(
      expected.map(([, key, value]) => `${key ?? ''} ${value ?? ''}`).sort(),
    )
    const keys = rows.map(({ key }) => key)
    const found = await run(reads.get([...keys, bytesOf('74000000000000046e8000ffff00000001')]))
    expect(keysOf(found).sort()).toEqual(keysOf(rows))
    expect(cluster.effects).toEqual({ maxAccessTs: cluster.garbageCollection.lowestStartTs, openStreams: 0 })
  })

  it('return pages and stop at a limit', async () => {
    const { cluster, reads, listed } = await setUp()
    expect(keysOf(await listed(reads.scan(ACCOUNTS, { pageSize: 2 })))).toEqual(recordedKeys(ACCOUNTS))
    const few = await listed(reads.scan(ACCOUNTS, { pageSize: 2, limit: 3, keysOnly: true }))
    expect(keysOf(few)).toEqual(recordedKeys(ACCOUNTS).slice(0, 3))
    expect(few.every(({ value }) => value.length === 0)).toBe(true)
    expect(cluster.effects.openStreams).toBe(0)
  })

  it('continue after the last key when a region was split meanwhile', async () => {
    const { cluster, reads, run, listed } = await setUp()
    const rows = reads.scan(ACCOUNTS, { pageSize: 2 })
    const keys = keysOf([(await run(rows.next())).value ?? { key: bytesOf('') }])
    // The first region loses its end to the second one.
    const [first, second] = ACCOUNTS_REGIONS.map((id) => cluster.region(id))
    const boundary = bytesOf('74000000000000046e80000004')
    Object.assign(first ?? {}, { version: 2, range: { start: ACCOUNTS.start, end: boundary } })
    Object.assign(second ?? {}, { version: 2, range: { start: boundary, end: ACCOUNTS.end } })
    keys.push(...keysOf(await listed(rows)))
    expect(keys).toEqual(recordedKeys(ACCOUNTS))
  })

  it('list locks with their transactions', async () => {
    const { reads, listed } = await setUp()
    const locks = await listed(reads.locks(ACCOUNTS, { pageSize: 1 }))
    expect(locks.map(({ lockType }) => lockType)).toEqual([Op.Lock, Op.Put, Op.Put, Op.Put])
    expect(await listed(reads.locks(ACCOUNTS, { limit: 3 }))).toHaveLength(3)
  })

  it('return all versions of a key, and only of this key', async () => {
    const { reads, run } = await setUp()
    const locked = await run(reads.versions(bytesOf('74000000000000046e8000000300000001')))
    expect(locked.lock?.lockTs).toBe(57_649_315_378_626_560n)
    expect(locked.writes.map(({ info }) => info.op)).toEqual([Op.Rollback, Op.Put, Op.Put])
    const [, key] = recordedLines('txn.tsv').find(([family]) => family === 'data') ?? []
    const long = recordedLines('txn.tsv').find(([family, other]) => family === 'data' && other === key)?.[3] ?? ''
    const plainKey = bytesOf((JSON.parse(long) as { key: string }).key)
    const { writes, values } = await run(reads.versions(plainKey))
    expect(writes.filter(({ info }) => info.shortValue.length === 0)).toHaveLength(values.length)
    expect(values.map(({ startTs }) => startTs)).toContain(writes[0]?.info.startTs)
  })

  it('use the service of the nodes that have the region', async () => {
    const { cluster, reads, listed } = await setUp({ roles: { 20_001: ClusterRole.INDEX } })
    const region = cluster.region(1071)
    Object.assign(region, { type: RegionType.INDEX_REGION, storeIds: [20_001], leaderStoreId: 20_001 })
    expect(await listed(reads.scan({ start: ACCOUNTS.start, end: region.range.end }))).toHaveLength(5)
    expect(cluster.store(20_001).calls).toContain('dingodb.pb.index.IndexService/TxnScan')
  })

  it('give up when no store leads the region', async () => {
    const { cluster, reads, listed } = await setUp()
    cluster.region(1071).leaderStoreId = 0
    await expect(listed(reads.scan(ACCOUNTS, { timeoutMs: 300 }))).rejects.toMatchObject({ code: 'CLIENT_TIMED_OUT' })
  })

  it('send at most two calls at a time to a store, and wait while it is busy', async () => {
    const { cluster, reads, run } = await setUp({ stores: 1 })
    const [store] = cluster.stores
    if (store === undefined) throw new Error('There is no store.')
    store.refusals = 1
    store.delayMs = 10
    const keys = recordedKeys(TABLES).map(bytesOf)
    expect(await run(reads.get(keys))).toHaveLength(keys.length)
    expect(store.mostCallsInFlight).toBe(2)
  })

  it('return the time that decides when locks expire', async () => {
    const { cluster, reads, run } = await setUp()
    cluster.nowMs = () => 1_797_722_800_000
    expect(await run(reads.currentTimeMs())).toBe(Number(cluster.timestamp() >> 18n))
    cluster.leaders.tso = -1
    await expect(run(reads.currentTimeMs())).rejects.toMatchObject(withoutLeader)
  })

  it('repeat the question for the time until the coordinators have a leader for it', async () => {
    const { cluster, reads, run } = await setUp()
    const { tso } = cluster.leaders
    cluster.leaders.tso = -1
    const time = reads.currentTimeMs()
    await run(cluster.clock.sleep(1_000))
    cluster.leaders.tso = tso
    expect(await run(time)).toBeGreaterThan(0)
  })

  it('return the time zone in which the SQL layer stores timestamps', async () => {
    const { cluster, variables, run } = await setUp()
    expect(await run(variables.timeZone())).toBe('UTC')
    cluster.leaders.kv = -1
    await expect(run(variables.timeZone())).rejects.toMatchObject(withoutLeader)
    const old = await setUp({ release: '0.9.0' })
    expect(await old.run(old.variables.timeZone())).toBeUndefined()
  })
})
