import { create } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { SimulatedClock } from '#base/env/simulated'
import { encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { encodeLock, MAX_TS, transactionFamilies } from '#database/engine/transactions/transaction-records'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { LockInfoSchema, Op } from '#proto/dingodb/store_pb'
import { FakeDingoDB, type FakeDingoDBOptions } from '#test/support/fake-dingodb/fake-dingodb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readKeyVersions } from '#tools/inspection/keys/key-versions'
import { findLocks, LockReader, readSelectedLocks } from '#tools/inspection/transactions/locks'

/** Between the ends of the recorded locks. */
const NOW_MS = 1_797_722_745_000
/** SHOP.ACCOUNTS, of which a killed client had locked four rows. */
const TABLE_ID = 1133
const REGION_IDS = [1071, 1072]
const everything = { tableId: undefined, regionId: undefined, limit: 100 }

async function setUp(options: FakeDingoDBOptions = {}) {
  const cluster = await FakeDingoDB.open(options)
  cluster.nowMs = () => NOW_MS
  const client = cluster.client()
  onTestFinished(() => cluster.close())
  return { cluster, reader: new ClusterReader({ kind: 'local', client }, cluster.clock) }
}

const raw = (hex: string) => ({ kind: 'raw', hex }) as const

describe('locks', () => {
  it('are listed by transaction, with what has become of it', async () => {
    const { cluster, reader } = await setUp()
    const { holders, hasMore, failures } = await readSelectedLocks(reader, { ...everything, tableId: TABLE_ID })
    expect({ hasMore, failures }).toEqual({ hasMore: false, failures: [] })
    expect(
      holders.map(({ state, rows }) => [
        state,
        ...rows.map(({ key, operation }) => `${operation} ${lastByte(key.bytes)}`),
      ]),
    ).toEqual([
      ['expired', 'lock 1'],
      ['ended', 'put 102'],
      ['running', 'put 3', 'put 103'],
    ])
    expect(holders.map(({ executorId }) => executorId)).toEqual(Array(3).fill('57649293504282624'))
    expect(holders[2]?.rows[0]).toMatchObject({ tableName: 'ACCOUNTS', regionId: 1071, expiresAtMs: 1_797_722_745_807 })
    expect(holders[2]?.startedAtMs).toBeLessThan(NOW_MS)
    expect(holders.map(({ expiresAtMs }) => expiresAtMs)).toEqual([
      holders[0]?.rows[0]?.expiresAtMs,
      undefined,
      1_797_722_745_807,
    ])
    expect(await readSelectedLocks(reader, everything)).toMatchObject({ holders, hasMore, failures })
    // The safe start_ts.
    expect(cluster.effects).toEqual({ maxAccessTs: cluster.garbageCollection.lowestStartTs, openStreams: 0 })
  })

  it('are limited, and read from the regions that answer', async () => {
    const clock = new SimulatedClock()
    const { cluster, reader } = await setUp({ clock })
    const few = await clock.finish(readSelectedLocks(reader, { ...everything, limit: 3 }))
    expect(few.holders.flatMap(({ rows }) => rows)).toHaveLength(3)
    expect(few.hasMore).toBe(true)
    cluster.region(1071).leaderStoreId = 0
    cluster.leaders.tso = -1
    const otherReader = new ClusterReader({ kind: 'local', client: cluster.client() }, clock)
    const { holders, failures } = await clock.finish(
      readSelectedLocks(otherReader, { ...everything, tableId: TABLE_ID }),
    )
    expect(failures.map(({ regionId }) => regionId)).toEqual([1071])
    expect(holders.map(({ state, rows }) => [state, rows.length])).toEqual([
      ['unknown', 1],
      ['unknown', 1],
    ])
    const unknown = clock.finish(readSelectedLocks(reader, { ...everything, regionId: 7 }))
    await expect(unknown).rejects.toMatchObject({ code: 'CLIENT_NOT_FOUND' })
    const { holders: ofRegion } = await clock.finish(
      readSelectedLocks(reader, { ...everything, regionId: REGION_IDS[1] }),
    )
    expect(ofRegion).toHaveLength(2)
  })

  it('are found after more locks than the limit, if those are not selected', async () => {
    const { cluster, reader } = await setUp()
    await addEndedTransactions(cluster, 20)
    const locks = new LockReader(reader.client, (await reader.maps()).regions)
    const findLast = (limit: number) => findLocks(locks, locks.regions, limit, ({ lockTs }) => lockTs === 1019n)
    expect(await findLast(10)).toMatchObject({ found: [{ lock: { lockTs: 1019n } }], hasMore: false })
  })

  it('of other stores do not wait long for one that does not answer', async () => {
    const clock = new SimulatedClock()
    const { cluster, reader } = await setUp({ clock })
    const silent = cluster.stores.find(({ id }) => {
      return REGION_IDS.every((regionId) => cluster.region(regionId).leaderStoreId !== id)
    })
    if (silent === undefined) throw new Error('One of three stores leads no region with locks.')
    await clock.finish(readSelectedLocks(reader, { ...everything, regionId: REGION_IDS[0] }))
    silent.behaviour = 'silent'
    const beganMs = clock.monotonicMs()
    const { holders, failures } = await clock.finish(readSelectedLocks(reader, everything))
    expect(clock.monotonicMs() - beganMs).toBeLessThan(5_000)
    expect(holders).toHaveLength(3)
    const leaders = new Set(failures.map(({ regionId }) => cluster.region(regionId).leaderStoreId))
    expect([...leaders]).toEqual([silent.id])
    expect(failures.length).toBeGreaterThan(8)
    // The silent store still has calls, for which it waits by the simulated clock.
    await clock.finish(cluster.close())
  })

  it('have a state even if hundreds of transactions must be looked up in a distant store', async () => {
    const clock = new SimulatedClock()
    const { cluster, reader } = await setUp({ clock })
    await addEndedTransactions(cluster, 300)
    for (const store of cluster.stores) store.delayMs = 50
    const { holders } = await clock.finish(
      readSelectedLocks(reader, { tableId: TABLE_ID, regionId: undefined, limit: 1000 }),
    )
    expect(holders).toHaveLength(303)
    expect(holders.filter(({ state }) => state === 'unknown')).toEqual([])
  })
})

/** Each locks a row of region 1072, and had begun with a row of region 1071 that it has released. */
async function addEndedTransactions(cluster: FakeDingoDB, count: number): Promise<void> {
  const batch = new RawWriteBatch()
  const keyIn = (partition: string, id: number) =>
    new Uint8Array(Buffer.from(`7400000000000004${partition}80${id.toString(16).padStart(6, '0')}00000001`, 'hex'))
  for (let id = 1000; id < 1000 + count; id += 1) {
    const key = keyIn('6f', id)
    const lock = create(LockInfoSchema, { key, primaryLock: keyIn('6e', id), lockTs: BigInt(id), lockType: Op.Put })
    batch.put(encodeVersionKey(key, MAX_TS), encodeLock(lock), transactionFamilies.lock)
  }
  await cluster.data.write(batch)
}

describe('the versions of a key', () => {
  it('include its lock, commits and rollbacks', async () => {
    const { reader } = await setUp()
    const { lock, versions } = await readKeyVersions(reader, raw('74000000000000046e8000000300000001'))
    expect(lock).toMatchObject({ operation: 'put', startTs: 57_649_315_378_626_560n, regionId: 1071 })
    expect(new TextDecoder().decode(lock?.value)).toContain('renamed')
    expect(versions.map(({ operation, commitTs }) => [operation, commitTs === undefined])).toEqual([
      ['rollback', true],
      ['put', false],
      ['put', false],
    ])
  })

  it('include long values from their own column family', async () => {
    const { reader } = await setUp()
    const { versions } = await readKeyVersions(reader, raw('7400000000000004386c6f6e6700000000fb0900000000000001'))
    expect(versions.map(({ storedIn }) => storedIn)).toContain('data')
    expect(versions.every(({ value }) => (value?.length ?? 0) > 256)).toBe(true)
  })

  it('are refused for password hashes, which the store would log', async () => {
    const { cluster, reader } = await setUp({ release: '0.9.0' })
    const accounts = [...cluster.regions.values()].find(({ name }) => name.startsWith('T_1001_USER_'))
    const key = raw(`${bytesToHex(accounts?.range.start ?? new Uint8Array())}00`)
    await expect(readKeyVersions(reader, key)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect(cluster.stores.flatMap(({ calls }) => calls).filter((call) => !call.endsWith('GetNodeInfo'))).toEqual([])
  })
})

/** The id of an account, before the lengths and the codec version. */
const lastByte = (key: Uint8Array): string => String(key.at(-5))
