import type { MessageInitShape } from '@bufbuild/protobuf'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { MAX_KEY_LENGTH, PLACEHOLDER_RANGE } from '#database/model/key-range'
import { timestampAt } from '#database/model/keys/timestamp'
import { IsolationLevel, Op, StoreService, type TxnPrewriteRequestSchema } from '#proto/dingodb/store_pb'
import { errorName, REGION_ID, storeUnderTest, type StoreUnderTest } from './support/store-under-test'
import { bytes, testRegion } from './support/test-region'

const { txnResolveLock, txnPrewrite, txnCommit, txnBatchRollback, txnGet, txnGc, txnDeleteRange, txnPessimisticLock } =
  StoreService.method
const TOO_LARGE = 2n ** 63n

let store: StoreUnderTest
beforeEach(async () => {
  store = await storeUnderTest({ keys: ['xb', 'xm'] })
})

const contextOf = (regionId = REGION_ID) => ({
  ...store.context(),
  regionId: BigInt(regionId),
  isolationLevel: IsolationLevel.SnapshotIsolation,
})

async function write(key: string, regionId?: number): Promise<void> {
  const mutations = [{ op: Op.Put, key: bytes(key), value: bytes('v') }]
  const lock = { primaryLock: bytes(key), startTs: 5n, lockTtl: 1n, txnSize: 1n }
  const request: MessageInitShape<typeof TxnPrewriteRequestSchema> = { mutations, ...lock, tryOnePc: true }
  expect((await store.call(txnPrewrite, { context: contextOf(regionId), ...request })).onePcCommitTs).toBeGreaterThan(0)
}

const valueOf = async (key: string, regionId?: number) =>
  (await store.call(txnGet, { context: contextOf(regionId), key: bytes(key), startTs: 2n ** 62n })).value

it('builds no answer to a pessimistic lock that cannot be sent', async () => {
  const key = bytes('xc')
  const lock = { context: contextOf(), primaryLock: key, lockTtl: 1n }
  const put = { op: Op.Put, key, value: new Uint8Array(2 ** 20) }
  const { onePcCommitTs: ts } = await store.call(txnPrewrite, {
    ...lock,
    mutations: [put],
    startTs: 5n,
    txnSize: 1n,
    tryOnePc: true,
  })
  const mutations = Array.from({ length: 65 }, () => ({ op: Op.Lock, key }))
  const request = { ...lock, mutations, startTs: ts + 1n, forUpdateTs: ts + 1n, returnValues: true }
  expect(errorName(await store.call(txnPessimisticLock, request))).toBe('EILLEGAL_PARAMTETERS')
})

it('refuses the snapshot reads that could miss a one-phase commit in flight, and names its lock', async () => {
  const { txnBatchGet, txnScan } = StoreService.method
  const key = bytes('xc')
  const read = { context: contextOf(), startTs: 20n }
  const scanTo = (end: string) =>
    store.call(txnScan, {
      ...read,
      limit: 9,
      range: { range: { startKey: bytes('xb'), endKey: bytes(end) }, withStart: true },
    })
  let writing: Promise<void> | undefined
  const giveTimestamp = await new Promise<(ts: bigint) => void>((onAsked) => {
    vi.spyOn(store.timestamps, 'fresh').mockImplementation(() => new Promise(onAsked))
    writing = write('xc')
  })
  for (const answer of [
    await store.call(txnGet, { ...read, key }),
    await store.call(txnBatchGet, { ...read, keys: [bytes('xb'), key] }),
    await scanTo('xd'),
  ]) {
    expect(errorName(answer)).toBe('ETXN_MEMORY_LOCK_CONFLICT')
    expect(answer.txnResult?.locked).toMatchObject({ key, primaryLock: key, lockTs: 5n, lockType: Op.Put })
  }
  const unaffected = [
    await store.call(txnGet, { ...read, key, startTs: 5n }),
    await store.call(txnGet, {
      ...read,
      key,
      context: { ...read.context, isolationLevel: IsolationLevel.ReadCommitted },
    }),
    await scanTo('xc'),
  ]
  expect(unaffected.map(errorName)).toEqual(['OK', 'OK', 'OK'])
  giveTimestamp(10n)
  await writing
  expect(await valueOf('xc')).toEqual(bytes('v'))
})

it('finds no records and no locks in a range that ends where the region begins', async () => {
  await write('xc')
  const request = { context: contextOf(), startKey: bytes('x'), endKey: bytes('xb') }
  const dump = await store.call(StoreService.method.txnDump, { ...request, endTs: 2n ** 62n })
  expect([errorName(dump), dump.writeKeys]).toEqual(['OK', []])
  const scan = await store.call(StoreService.method.txnScanLock, { ...request, maxTs: 2n ** 62n, limit: 9 })
  expect([errorName(scan), scan.locks]).toEqual(['OK', []])
})

describe('deletion of a range', () => {
  const deleteRange = async (startKey: string, endKey: string) =>
    errorName(
      await store.call(txnDeleteRange, { context: contextOf(), startKey: bytes(startKey), endKey: bytes(endKey) }),
    )

  it('deletes only keys of its region, although a short prefix reaches beyond it', async () => {
    const neighbour = store.regions.add(testRegion(REGION_ID + 1, 'xm', 'xz'))
    await store.engine.addRegion(neighbour, { voters: [], learners: [] })
    await write('xc')
    await write('xn', neighbour.id)
    store.region.peers = store.region.peers.slice(0, 1)
    expect(await deleteRange('x', 'y')).toBe('OK')
    expect([await valueOf('xc'), await valueOf('xn', neighbour.id)]).toEqual([bytes(''), bytes('v')])
  })

  it('refuses an empty or inverted range, which no replica could apply', async () => {
    await write('xc')
    expect([await deleteRange('xk', 'xc'), await deleteRange('xc', 'xc')]).toEqual(['ERANGE_INVALID', 'ERANGE_INVALID'])
    expect(await valueOf('xc')).toEqual(bytes('v'))
  })
})

it('finds no raw pairs among the rows of transactions, and accepts none', async () => {
  const { kvScanBegin, kvScanContinue, kvGet, kvPut } = StoreService.method
  await write('xc')
  const context = contextOf()
  // As the SQL layer does for `select * from scan(t)`.
  const range = { range: { startKey: bytes('x'), endKey: bytes('x') }, withStart: true, withEnd: true }
  const begun = await store.call(kvScanBegin, { context, range })
  const page = await store.call(kvScanContinue, { context, scanId: begun.scanId, maxFetchCnt: 10n })
  expect([errorName(begun), errorName(page), page.kvs]).toEqual(['OK', 'OK', []])
  const got = await store.call(kvGet, { context, key: bytes('xc') })
  expect([errorName(got), got.value]).toEqual(['OK', bytes('')])
  const kv = { key: bytes('xc'), value: bytes('v') }
  expect(errorName(await store.call(kvPut, { context, kv }))).toBe('EILLEGAL_PARAMTETERS')
})

it('does not resolve locks of keys that leave the region meanwhile', async () => {
  const lock = { primaryLock: bytes('xc'), startTs: 5n, lockTtl: 1n, txnSize: 1n }
  const mutations = [{ op: Op.Put, key: bytes('xc'), value: bytes('v') }]
  await store.call(txnPrewrite, { context: contextOf(), mutations, ...lock })
  const context = contextOf()
  store.fault.afterTransactionRead = () => (store.region.epoch = { confVersion: 1, version: 2 })
  expect(errorName(await store.call(txnResolveLock, { context, txnInfos: [{ startTs: 5n }] }))).toBe('EREGION_VERSION')
})

it('commits the named keys, although the request also lists other transactions', async () => {
  const context = contextOf()
  const key = bytes('xc')
  const lock = { primaryLock: key, startTs: 5n, lockTtl: 1n, txnSize: 1n }
  await store.call(txnPrewrite, { context, mutations: [{ op: Op.Put, key, value: bytes('v') }], ...lock })
  const txnInfos = [{ startTs: 7n, commitTs: 0n }]
  await store.call(txnResolveLock, { context, startTs: 5n, commitTs: 10n, keys: [key], txnInfos })
  expect(await valueOf('xc')).toEqual(bytes('v'))
})

it.each([{ startTs: TOO_LARGE }, { forUpdateTs: TOO_LARGE }, { lockTtl: TOO_LARGE }])(
  'refuses to lock with a number that no lock can store: %o',
  async (more) => {
    const lock = { primaryLock: bytes('xc'), startTs: 1n, forUpdateTs: 1n, lockTtl: 1n, ...more }
    const mutations = [{ op: Op.Lock, key: bytes('xc') }]
    expect(errorName(await store.call(txnPessimisticLock, { context: contextOf(), mutations, ...lock }))).toBe(
      'EILLEGAL_PARAMTETERS',
    )
  },
)

it.each([
  ['is too long for any region', new Uint8Array(MAX_KEY_LENGTH + 1), 'EKEY_INVALID'],
  ['has no transactions', bytes('wc'), 'EILLEGAL_PARAMTETERS'],
])('refuses a lock whose primary key %s: clients could not find its transaction', async (_name, primaryLock, error) => {
  const lock = { primaryLock, startTs: 1n, forUpdateTs: 1n, lockTtl: 1n, txnSize: 1n }
  const key = bytes('xc')
  const put = { op: Op.Put, key, value: key }
  const lockOnly = { op: Op.Lock, key }
  const answers = [
    await store.call(txnPrewrite, { context: contextOf(), mutations: [put], ...lock }),
    await store.call(txnPrewrite, {
      context: contextOf(),
      mutations: [put],
      ...lock,
      primaryLock: key,
      secondaries: [primaryLock],
    }),
    await store.call(txnPessimisticLock, { context: contextOf(), mutations: [lockOnly], ...lock }),
  ]
  expect(answers.map(errorName)).toEqual([error, error, error])
})

it('refuses to lock for a transaction whose records may be removed, or a deleted row could come back', async () => {
  const key = bytes('xc')
  const lock = { context: contextOf(), primaryLock: key, lockTtl: 1n, txnSize: 1n }
  const putAgain = { ...lock, startTs: 5n, forUpdateTs: 60n, mutations: [{ op: Op.Put, key, value: key }] }
  await store.call(txnPrewrite, putAgain)
  await store.call(txnCommit, { context: contextOf(), startTs: 5n, commitTs: 10n, keys: [key] })
  await store.call(txnPrewrite, { ...lock, startTs: 20n, mutations: [{ op: Op.Delete, key }] })
  await store.call(txnCommit, { context: contextOf(), startTs: 20n, commitTs: 30n, keys: [key] })
  await store.call(txnGc, { context: contextOf(), safePointTs: 50n })
  const lockAgain = { ...putAgain, mutations: [{ op: Op.Lock, key }] }
  const late = [await store.call(txnPrewrite, putAgain), await store.call(txnPessimisticLock, lockAgain)]
  expect(late.map(errorName)).toEqual(['ETXN_LT_GC_SAFE_POINT', 'ETXN_LT_GC_SAFE_POINT'])
  expect(errorName(await store.call(txnPrewrite, { ...putAgain, startTs: 51n }))).toBe('OK')
})

it('refuses a snapshot read below the safe point as DingoDB does, but not a read of the newest rows', async () => {
  const key = bytes('xc')
  await write('xc')
  await store.call(txnBatchRollback, { context: contextOf(), startTs: 9n, keys: [key] })
  await store.call(txnGc, { context: contextOf(), safePointTs: 50n })
  const range = { range: { startKey: key, endKey: bytes('xd') }, withStart: true }
  const read = async (isolationLevel: IsolationLevel, startTs: bigint) => {
    const request = { context: { ...contextOf(), isolationLevel }, startTs }
    const answers = [
      await store.call(txnGet, { ...request, key }),
      await store.call(StoreService.method.txnBatchGet, { ...request, keys: [key] }),
      await store.call(StoreService.method.txnScan, { ...request, range, limit: 1 }),
    ]
    return [...new Set(answers.map(errorName))]
  }
  expect(await read(IsolationLevel.SnapshotIsolation, 49n)).toEqual(['ETXN_LT_GC_SAFE_POINT'])
  expect(await read(IsolationLevel.SnapshotIsolation, 50n)).toEqual(['OK'])
  expect(await read(IsolationLevel.ReadCommitted, 1n)).toEqual(['OK'])
})

it('removes nothing for the future, or the region could not be used until then', async () => {
  await write('xc')
  await store.call(txnBatchRollback, { context: contextOf(), startTs: 9n, keys: [bytes('xc')] })
  expect(errorName(await store.call(txnGc, { context: contextOf(), safePointTs: 2n ** 62n }))).toBe('OK')
  const startTs = timestampAt(store.clock.wallTimeMs() + 1_000)
  expect(errorName(await store.call(txnGet, { context: contextOf(), key: bytes('xc'), startTs }))).toBe('OK')
})

it('sends clients elsewhere when its replica has no keys, because it waits for a snapshot or was merged', async () => {
  store.region.range = PLACEHOLDER_RANGE
  const key = bytes('xc')
  const answers = [
    await store.call(txnGet, { context: contextOf(), key, startTs: 5n }),
    await store.call(txnBatchRollback, { context: contextOf(), keys: [key], startTs: 5n }),
  ]
  expect(answers.map(errorName)).toEqual(['EKEY_OUT_OF_RANGE', 'EKEY_OUT_OF_RANGE'])
})
