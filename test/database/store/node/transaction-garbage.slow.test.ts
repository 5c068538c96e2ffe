import { expect, it } from 'vitest'
import { requestContextOf } from '#database/client/regions/region-route'
import { Errno } from '#proto/dingodb/error_pb'
import { Op, StoreService } from '#proto/dingodb/store_pb'
import { TestCluster } from '#test/support/test-cluster'

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
const key = bytes('xaccounts/Ada')
const range = { start: bytes('xaccounts/'), end: bytes('xaccounts0') }

it('removes old records of transactions, after the locks of clients that are gone', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 }, { keepVersionsMs: 30_000 })
  const { client } = cluster
  await cluster.run(client.regions.create({ name: 'accounts', range }))
  for (const value of ['1', '2', '3']) {
    await cluster.run(client.transactions.run((transaction) => transaction.put(key, bytes(value))))
  }
  const dying = new TestCluster(cluster.simulated).client
  const abandoned = await cluster.run(dying.transactions.begin({ isPessimistic: true }))
  await cluster.run(abandoned.put(bytes('xaccounts/Ben'), bytes('1')))
  await cluster.run(dying.close())
  const written = async () => (await client.transactionalReads.versions(key)).writes.length
  expect(await cluster.run(written())).toBe(3)
  await cluster.until(async () => (await written()) === 1)
  expect(await cluster.run(client.transactions.run((transaction) => transaction.get(key)))).toEqual(bytes('3'))
})

it('does not answer a repeated commit with a conflict when the record of the first one is removed', async () => {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 }, { keepVersionsMs: 10_000 })
  const { client, simulated } = cluster
  await cluster.run(client.regions.create({ name: 'accounts', range }))
  const first = await cluster.run(client.transactions.begin({ mayCommitEarly: false }))
  await cluster.run(first.put(key, bytes('1')))
  const commitTs = (await cluster.run(first.commit()))!
  await cluster.run(client.transactions.run((transaction) => transaction.put(key, bytes('2'))))
  const [region] = await cluster.run(client.regions.scan(range))
  const request = { context: requestContextOf(region!), startTs: first.startTs, commitTs, keys: [key] }
  const store = simulated.createChannels().to(region!.voters[0]!)
  const repeat = () => cluster.run(store.unary(StoreService.method.txnCommit, request))
  const early = await repeat()
  expect([early.error, early.txnResult]).toEqual([undefined, undefined])
  await cluster.until(async () => (await client.transactionalReads.versions(key)).writes.length === 1)
  const refusal = async () => {
    const { error, txnResult } = await repeat()
    expect(error?.errmsg).toContain('no longer knows whether')
    return [error?.errcode, txnResult]
  }
  expect(await refusal()).toEqual([Errno.EILLEGAL_PARAMTETERS, undefined])

  // A late rollback finds no record either, and writes its own.
  const { context, startTs, keys } = request
  await cluster.run(store.unary(StoreService.method.txnBatchRollback, { context, startTs, keys }))
  expect(await refusal()).toEqual([Errno.EILLEGAL_PARAMTETERS, undefined])
})

/** Commits a transaction, and waits until its record is removed. */
async function forgottenCommit() {
  const cluster = await TestCluster.start({ coordinators: 1, stores: 1 }, { keepVersionsMs: 10_000 })
  const { client, simulated } = cluster
  await cluster.run(client.regions.create({ name: 'accounts', range }))
  const write = () => client.transactions.run((each) => each.put(key, bytes('1')).then(() => each.startTs))
  const startTs = await cluster.run(write())
  const keptTs = await cluster.run(write())
  await cluster.until(async () => (await client.transactionalReads.versions(key)).writes.length === 1)
  const [region] = await cluster.run(client.regions.scan(range))
  const store = simulated.createChannels().to(region!.voters[0]!)
  return { cluster, store, context: requestContextOf(region!), startTs, keptTs }
}

it('does not report a committed transaction as rolled back or missing when its record is removed', async () => {
  const { cluster, store, context, startTs, keptTs } = await forgottenCommit()
  const { txnBatchRollback, txnCheckSecondaryLocks, txnCheckTxnStatus } = StoreService.method
  const check = async (lockTs: bigint) => {
    const status = { context, primaryKey: key, lockTs, callerStartTs: keptTs, currentTs: keptTs }
    const responses = [
      await store.unary(txnCheckTxnStatus, status),
      await store.unary(txnCheckTxnStatus, { ...status, rollbackIfNotExist: true }),
      await store.unary(txnCheckSecondaryLocks, { context, startTs: lockTs, keys: [key] }),
    ]
    return responses.map(({ error, commitTs }) => error?.errmsg ?? commitTs > 0n)
  }
  const refusals = Array(3).fill(expect.stringContaining('no longer knows whether'))
  expect(await cluster.run(check(startTs))).toEqual(refusals)
  await cluster.run(store.unary(txnBatchRollback, { context, startTs, keys: [key] }))
  expect(await cluster.run(check(startTs))).toEqual(refusals)
  expect(await cluster.run(check(keptTs))).toEqual([true, true, true])
})

const lateKey = bytes('xlatecomers/Ben')

it.each([
  ['primary', { primaryLock: key }],
  ['secondary', { primaryLock: lateKey, useAsyncCommit: true, secondaries: [key] }],
])('rolls back a late lock although the records of its %s key are removed', async (_name, lock) => {
  const { cluster, store, startTs } = await forgottenCommit()
  const { client } = cluster
  cluster.stopChecks()
  const lateRange = { start: bytes('xlatecomers/'), end: bytes('xlatecomers0') }
  await cluster.run(client.regions.create({ name: 'late', range: lateRange }))
  const [region] = await cluster.run(client.regions.scan(lateRange))
  const mutations = [{ op: Op.Put, key: lateKey, value: bytes('1') }]
  const request = { context: requestContextOf(region!), mutations, startTs, lockTtl: 1n, txnSize: 2n, ...lock }
  const { error, txnResult } = await cluster.run(store.unary(StoreService.method.txnPrewrite, request))
  expect([error, txnResult]).toEqual([undefined, []])
  expect(await cluster.run(client.transactions.run((transaction) => transaction.get(lateKey)))).toBeUndefined()
})

it('refuses to remove records on a store that does not lead the region', async () => {
  const cluster = await TestCluster.start()
  const { client, simulated } = cluster
  await cluster.run(client.regions.create({ name: 'accounts', range }))
  const [region] = await cluster.run(client.regions.scan(range))
  const request = { context: requestContextOf(region!), safePointTs: 5n }
  const channels = simulated.createChannels()
  const answers = region!.voters.map((voter) => channels.to(voter).unary(StoreService.method.txnGc, request))
  const errors = (await cluster.run(Promise.all(answers))).map(({ error }) => Errno[error?.errcode ?? Errno.OK])
  expect(errors.sort()).toEqual(['ERAFT_NOTLEADER', 'ERAFT_NOTLEADER', 'OK'])
})
