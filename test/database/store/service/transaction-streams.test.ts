import { beforeEach, expect, it, vi } from 'vitest'
import { IsolationLevel, Op, StoreService } from '#proto/dingodb/store_pb'
import { errorName, storeUnderTest, type StoreUnderTest } from './support/store-under-test'
import { bytes } from './support/test-region'

const { txnPrewrite, txnScan, txnScanLock } = StoreService.method
const LOCK_TS = 2n ** 61n
const READ_TS = 2n ** 62n
const range = { startKey: bytes('xa'), endKey: bytes('xz') }

let store: StoreUnderTest
beforeEach(async () => {
  store = await storeUnderTest({ keys: ['xa', 'xz'] })
  await prewrite(['xb', 'xc', 'xd', 'xe', 'xf'], { startTs: 5n, tryOnePc: true })
})

function prewrite(keys: readonly string[], more: object = {}) {
  const mutations = keys.map((key) => ({ op: Op.Put, key: bytes(key), value: bytes('v') }))
  const lock = { primaryLock: bytes('xb'), startTs: LOCK_TS, lockTtl: 1n, txnSize: 1n }
  return store.call(txnPrewrite, { context: store.context(), mutations, ...lock, ...more })
}

async function scan(streamId = '', resolvedLocks: bigint[] = []) {
  const found = await store.call(txnScan, {
    context: { ...store.context(), isolationLevel: IsolationLevel.SnapshotIsolation, resolvedLocks },
    range: { range, withStart: true },
    startTs: READ_TS,
    streamMeta: { streamId, limit: 2 },
  })
  const keys = found.kvs.map(({ key }) => new TextDecoder().decode(key))
  return { ...found, keys, id: found.streamMeta?.streamId, lockTs: found.txnResult?.locked?.lockTs }
}

it('reads all pages of a stream with one id, and from one snapshot', async () => {
  const { id } = await scan()
  await prewrite(['xe'])
  expect(await scan(id)).toMatchObject({ id, keys: ['xd', 'xe'], hasMore: true, endKey: bytes('xe') })
  expect(await scan(id)).toMatchObject({ id, keys: ['xf'], hasMore: false, endKey: bytes('') })
  expect(errorName(await scan(id))).toBe('ESTREAM_EXPIRED')
})

it('ends a stream that meets a lock after some rows, so that no client skips or repeats them', async () => {
  await prewrite(['xe'])
  const { id } = await scan()
  expect(await scan(id)).toMatchObject({ keys: ['xd'], lockTs: LOCK_TS, hasMore: true })
  expect(await scan(id, [LOCK_TS])).toMatchObject({ keys: [], lockTs: LOCK_TS, hasMore: false })
  expect(errorName(await scan(id, [LOCK_TS]))).toBe('ESTREAM_EXPIRED')
})

it('begins a stream again that has met a lock before its first row', async () => {
  await prewrite(['xb'])
  const { id, lockTs } = await scan()
  expect([lockTs, (await scan(id, [LOCK_TS])).keys]).toEqual([LOCK_TS, ['xb', 'xc']])
})

it('lists each lock of a stream once', async () => {
  await prewrite(['xb', 'xc'])
  const next = (streamId = '') =>
    store.call(txnScanLock, { context: store.context(), ...range, maxTs: READ_TS, streamMeta: { streamId, limit: 1 } })
  const { streamMeta } = await next()
  expect((await next(streamMeta?.streamId)).locks).toMatchObject([{ key: bytes('xc') }])
})

it('refuses the stream of the other kind of scan, which would end a store of DingoDB', async () => {
  await prewrite(['xe', 'xf'])
  const scanLocks = (streamId = '') =>
    store.call(txnScanLock, { context: store.context(), ...range, maxTs: READ_TS, streamMeta: { streamId, limit: 1 } })
  const ofRows = await scan('', [LOCK_TS])
  const ofLocks = await scanLocks()
  for (const answer of [await scanLocks(ofRows.id), await scan(ofLocks.streamMeta?.streamId)]) {
    expect(errorName(answer)).toBe('EILLEGAL_PARAMTETERS')
    expect(answer.error?.errmsg).toContain('would crash')
  }
})

it('continues a stream after a replica has moved, but not after a split', async () => {
  const { id } = await scan()
  store.region.epoch = { confVersion: 2, version: 1 }
  expect(errorName(await scan(id))).toBe('OK')
  store.region.epoch = { confVersion: 2, version: 2 }
  expect(errorName(await scan(id))).toBe('ESTREAM_EXPIRED')
})

it.each([
  ['has ended', (id?: string) => scan(id)],
  ['no client continues', () => store.clock.advance(61_000)],
])('closes the snapshot of a stream that %s', async (_name, end) => {
  const snapshot = store.rawEngine.snapshot()
  vi.spyOn(store.rawEngine, 'snapshot').mockReturnValueOnce(snapshot)
  const { id } = await scan()
  await scan(id)
  await end(id)
  await expect(snapshot.get(bytes('k'))).rejects.toMatchObject({ code: 'ENGINE_HANDLE_CLOSED' })
  expect(errorName(await scan(id))).toBe('ESTREAM_EXPIRED')
})

it('refuses to collect locks, because that client would look for the rows in another field', async () => {
  const request = { context: store.context(), range: { range, withStart: true }, startTs: READ_TS, limit: 9 }
  const answer = await store.call(txnScan, { ...request, enableLockCollection: true })
  expect(errorName(answer)).toBe('ENOT_SUPPORT')
  expect(answer.error?.errmsg).toContain('enable_lock_collection')
})
