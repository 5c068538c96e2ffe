import type { DescMethod } from '@bufbuild/protobuf'
import { beforeEach, describe, expect, it } from 'vitest'
import { keyAfter } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import type { Transaction } from '#database/client/transactions/transaction'
import type { TransactionClient } from '#database/client/transactions/transaction-client'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { RegionType } from '#proto/dingodb/common_pb'
import type { ScanRegionsResponse } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { Op, StoreService, type LockInfo, type Mutation, type TxnScanResponse } from '#proto/dingodb/store_pb'
import { callStore, lockForEver } from '#test/support/call-store'
import { TestCluster } from '#test/support/test-cluster'

/** A key has a namespace byte and an id of at least seven bytes. */
const key = (name: string): Uint8Array => new TextEncoder().encode(`taccount${name}`)
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
const text = (value: Uint8Array | undefined): string | undefined => value && new TextDecoder().decode(value)
// These two keys are in different regions.
const left = key('Anna')
const right = key('Zoe')
const everything = { start: key('A'), end: key('z') }

let cluster: TestCluster
beforeEach(async () => {
  cluster = await TestCluster.start()
  const { regions } = cluster.client
  await cluster.run(regions.create({ name: 'one', range: { start: key('A'), end: key('M') } }))
  await cluster.run(regions.create({ name: 'two', range: { start: key('M'), end: key('z') } }))
})

const begin = (options = {}) => cluster.run(cluster.client.transactions.begin(options))
const read = async (row: Uint8Array): Promise<string | undefined> =>
  text(await cluster.run(cluster.client.transactions.run((transaction) => transaction.get(row))))
const codeOf = (work: Promise<unknown>): Promise<string> =>
  cluster.run(
    work.then(
      () => 'done',
      (thrown: unknown) => SandboxError.from(thrown).code,
    ),
  )

async function write(transaction: Transaction, values: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, value] of Object.entries(values)) await cluster.run(transaction.put(key(name), bytes(value)))
}

/** Transactions of a client whose calls do something else. */
function disturbed(wrap: Parameters<typeof wrapChannels>[1], timeoutMs?: number): TransactionClient {
  const { simulated, env, host } = cluster
  const channels = wrapChannels(simulated.createChannels(), wrap)
  return new ClusterClient({ ...env, channels, coordinators: host.addresses().coordinators, timeoutMs }).transactions
}

const lost = () => new SandboxError('RPC_UNAVAILABLE', 'The answer was lost.')

/** As if its client had been silent for too long. */
const rollBackForOthers = ({ startTs }: Transaction, row: Uint8Array) =>
  callStore(cluster, StoreService.method.txnCheckTxnStatus, row, {
    primaryKey: row,
    lockTs: startTs,
    callerStartTs: startTs,
    currentTs: 2n ** 62n,
    rollbackIfNotExist: true,
  })

describe('transactions of the client', () => {
  it.each([true, false])('commit in all regions at once (early: %s)', async (mayCommitEarly) => {
    const transaction = await begin({ mayCommitEarly })
    await write(transaction, { Anna: '1', Zoe: '2' })
    const before = await begin()
    await cluster.run(transaction.commit())
    expect([await read(left), await read(right)]).toEqual(['1', '2'])
    expect(await cluster.run(before.get(left))).toBeUndefined()
    await cluster.run(transaction.finished)
    const locks = cluster.client.transactionalReads.locks(everything)
    expect(await cluster.run(locks.next())).toMatchObject({ done: true })
  })

  it('read their own writes, and other rows as they were at the beginning', async () => {
    await cluster.run(cluster.client.transactions.run((first) => first.put(left, bytes('old'))))
    const transaction = await begin()
    await write(transaction, { Ben: 'new', Zoe: 'new' })
    await cluster.run(transaction.delete(left))
    const rows: string[] = []
    const scan = async () => {
      for await (const { key: found, value } of transaction.scan(everything)) {
        rows.push(`${text(found.subarray(8))}=${text(value)}`)
      }
    }
    await cluster.run(scan())
    expect(rows).toEqual(['Ben=new', 'Zoe=new'])
    expect([await cluster.run(transaction.get(left)), await read(left)]).toEqual([undefined, 'old'])
  })

  it('conflict if both write the same row', async () => {
    const first = await begin()
    const second = await begin()
    await write(first, { Anna: '1', Zoe: '1' })
    await write(second, { Anna: '2', Ben: '2' })
    await cluster.run(first.commit())
    expect(await codeOf(second.commit())).toBe('CLIENT_CONFLICT')
    expect([await read(left), await read(key('Ben'))]).toEqual(['1', undefined])
    expect(await codeOf(second.commit())).toBe('CLIENT_TRANSACTION_ENDED')
  })

  it('run again after a conflict, so no increment is lost', async () => {
    const { transactions } = cluster.client
    const increment = () =>
      transactions.run(async (transaction) => {
        const value = Number(text(await transaction.get(left)) ?? '0')
        await transaction.put(left, bytes(String(value + 1)))
        await transaction.put(right, bytes(String(value + 1)))
      })
    await cluster.run(Promise.all(Array.from({ length: 8 }, increment)))
    expect([await read(left), await read(right)]).toEqual(['8', '8'])
  })

  it('never wait for each other at their commits', async () => {
    const transfer = (...names: readonly string[]) =>
      cluster.client.transactions.run(async (transaction) => {
        for (const name of names) await transaction.put(key(name), bytes('1'))
      })
    expect(await codeOf(Promise.all([transfer('Anna', 'Zoe'), transfer('Zoe', 'Anna')]))).toBe('done')
  })

  it('lock rows as they write them, if asked to', async () => {
    const first = await begin({ isPessimistic: true })
    const second = await begin({ isPessimistic: true })
    await write(first, { Anna: '1', Zoe: '1' })
    const waiting = second.lock(left)
    await cluster.run(first.commit())
    expect(text(await cluster.run(waiting))).toBe('1')
    await write(second, { Zoe: '2' })
    await cluster.run(second.commit())
    expect([await read(left), await read(right)]).toEqual(['1', '2'])
    expect(await codeOf(cluster.client.transactions.run((third) => third.put(left, bytes('3'))))).toBe('done')
  })

  it.each([
    ['written and then locked', { isPessimistic: false }, 'put', 'lock'],
    ['read and then written under a lock', { isPessimistic: true }, 'get', 'put'],
  ] as const)('conflict if others have changed a row that they have %s', async (_name, options, first, second) => {
    const transaction = await begin(options)
    await cluster.run<unknown>(transaction[first](left, bytes('1')))
    await cluster.run(cluster.client.transactions.run((other) => other.put(left, bytes('2'))))
    expect(await codeOf(transaction[second](left, bytes('1')))).toBe('CLIENT_CONFLICT')
  })

  it('stay alive while they lock rows, however fast', async () => {
    const transaction = await begin({ isPessimistic: true, lockLifeMs: 2_000 })
    for (let count = 0; count < 10; count += 1) {
      await write(transaction, { [`Ben${count}`]: '1' })
      await cluster.run(cluster.env.clock.sleep(300))
    }
    const other = await begin({ timeoutMs: 500 })
    expect(await codeOf(other.lock(key('Ben0')))).toBe('CLIENT_TIMED_OUT')
    expect(await codeOf(transaction.commit())).toBe('done')
  })

  it('cannot commit after others have rolled them back, although they lock the row again', async () => {
    const transaction = await begin({ isPessimistic: true })
    await write(transaction, { Anna: '1' })
    await rollBackForOthers(transaction, left)
    expect(await codeOf(transaction.lock(left))).toBe('done')
    expect(await codeOf(transaction.commit())).toBe('CLIENT_CONFLICT')
  })

  it('do not promise that nothing was written if an answer was lost before a split', async () => {
    const { client, env } = cluster
    let prewrites = 0
    const transactions = disturbed((channel) => async (method, request, options) => {
      const answer = await channel.unary(method, request, options)
      if (method.name !== 'TxnPrewrite') return answer
      prewrites += 1
      if (prewrites === 1) {
        await client.regions.split(key('B'), { wait: true })
        throw lost()
      }
      await env.clock.sleep(10_000)
      return answer
    })
    const transaction = await cluster.run(transactions.begin({ timeoutMs: 9_000 }))
    await write(transaction, { Anna: '1', Ben: '2' })
    expect(await codeOf(transaction.commit())).toBe('CLIENT_OUTCOME_UNKNOWN')
    expect([await read(left), await read(key('Ben'))]).toEqual(['1', '2'])
  })

  it.each(['TxnGet', 'TxnCheckTxnStatus'])('write nothing, and say so, if %s gets no answer', async (name) => {
    const holder = await begin({ isPessimistic: true })
    await write(holder, { Zoe: '1' })
    const transactions = disturbed(
      (channel) => async (method, request, options) => {
        if (method.name === name) throw lost()
        return channel.unary(method, request, options)
      },
      3_000,
    )
    const transaction = await cluster.run(transactions.begin())
    await write(transaction, { Anna: '1', Zoe: '1' })
    const work = transaction.get(key('Ben')).then(() => transaction.commit())
    expect(await codeOf(work)).toBe('CLIENT_TIMED_OUT')
    await cluster.run(transaction.finished)
    const locks = cluster.client.transactionalReads.locks({ start: key('A'), end: key('M') })
    expect(await cluster.run(locks.next())).toMatchObject({ done: true })
  })

  it('conflict if one region refuses, although another one does not answer', async () => {
    await cluster.run(cluster.client.regions.split(key('Q'), { wait: true }))
    const transactions = disturbed(
      (channel) => async (method, request, options) => {
        const [first] = 'mutations' in request ? (request.mutations as readonly Mutation[]) : []
        if (text(first?.key) === text(key('Paul'))) throw lost()
        return channel.unary(method, request, options)
      },
      3_000,
    )
    const transaction = await cluster.run(transactions.begin())
    await write(transaction, { Anna: '1', Paul: '1', Zoe: '1' })
    await cluster.run(cluster.client.transactions.run((other) => other.put(right, bytes('2'))))
    expect(await codeOf(transaction.commit())).toBe('CLIENT_CONFLICT')
  })

  it('lock no other region while they wait for their primary key', async () => {
    const older = await begin({ isPessimistic: true })
    await write(older, { Anna: '1' })
    const newer = await begin()
    await write(newer, { Anna: '2', Zoe: '2' })
    const commit = newer.commit().catch((thrown: unknown) => SandboxError.from(thrown).code)
    await cluster.run(cluster.env.clock.sleep(200))
    expect(await cluster.run(cluster.client.transactionalReads.lockOf(right))).toBeUndefined()
    await write(older, { Zoe: '1' })
    await cluster.run(older.commit())
    expect(await cluster.run(commit)).toBe('CLIENT_CONFLICT')
  })

  it('do not wait for a lock of their own whose answer was lost', async () => {
    const transaction = await begin()
    await write(transaction, { Anna: '1' })
    const { startTs, lockTtl } = transaction
    const lock = { mutations: [{ op: Op.Lock, key: left }], primaryLock: left, startTs, lockTtl, forUpdateTs: startTs }
    await callStore(cluster, StoreService.method.txnPessimisticLock, left, lock)
    expect(await codeOf(transaction.commit())).toBe('CLIENT_CONFLICT')
    expect(await codeOf((await begin({ timeoutMs: 1_000 })).lock(left))).toBe('done')
  })

  it('release rows that they have only locked, also if the commit fails', async () => {
    const transaction = await begin({ isPessimistic: true })
    await write(transaction, { Anna: '1' })
    await cluster.run(transaction.lock(right))
    await rollBackForOthers(transaction, left)
    expect(await codeOf(transaction.commit())).toBe('CLIENT_CONFLICT')
    const other = await begin({ timeoutMs: 1_000 })
    expect(await codeOf(other.lock(right))).toBe('done')
  })

  it('do not commit if others have changed a row that they had only locked', async () => {
    const transaction = await begin({ isPessimistic: true })
    await cluster.run(transaction.lock(left))
    await write(transaction, { Zoe: '1' })
    await rollBackForOthers(transaction, left)
    expect(await codeOf(transaction.commit())).toBe('CLIENT_CONFLICT')
    expect(await read(right)).toBeUndefined()
  })

  it('commit more rows than fit into one request, and stay alive meanwhile', async () => {
    const holder = await begin({ isPessimistic: true })
    await write(holder, { B4099: '0' })
    const transaction = await begin({ lockLifeMs: 1_000 })
    await write(transaction, Object.fromEntries(Array.from({ length: 4_100 }, (_, at) => [`B${at}`, '1'])))
    const committed = transaction.commit()
    await cluster.run(cluster.env.clock.sleep(3_000))
    expect(await read(key('B0'))).toBeUndefined()
    await cluster.run(holder.rollback())
    await cluster.run(committed)
    expect([await read(key('B0')), await read(key('B4099'))]).toEqual(['1', '1'])
  })

  it('keep all rows that they have locked at the same time', async () => {
    const transaction = await begin({ isPessimistic: true, lockLifeMs: 2_000 })
    await cluster.run(Promise.all([transaction.lock(left), transaction.lock(right)]))
    await cluster.run(cluster.env.clock.sleep(5_000))
    const other = await begin({ timeoutMs: 500 })
    const codes = [await codeOf(other.lock(left)), await codeOf(other.lock(right))]
    expect(codes).toEqual(['CLIENT_TIMED_OUT', 'CLIENT_TIMED_OUT'])
  })

  it('keep no lock that they get after their end', async () => {
    const first = await begin({ isPessimistic: true })
    const second = await begin({ isPessimistic: true })
    await write(first, { Anna: '1' })
    const waiting = second.lock(left)
    const ends = second.rollback().then(() => first.rollback())
    expect(await codeOf(Promise.all([waiting, ends]))).toBe('CLIENT_TRANSACTION_ENDED')
    expect(await codeOf((await begin({ timeoutMs: 500 })).lock(left))).toBe('done')
  })

  it('name the same primary key in all locks, or the locks of a lost client could stay for ever', async () => {
    const named = new Set<string | undefined>()
    const transactions = disturbed((channel) => (method, request, options) => {
      if ('primaryLock' in request) named.add(text(request.primaryLock as Uint8Array))
      return channel.unary(method, request, options)
    })
    const transaction = await cluster.run(transactions.begin({ isPessimistic: true }))
    await cluster.run(transaction.lock(right))
    await write(transaction, { Yara: '1', Anna: '1' })
    await cluster.run(transaction.commit())
    expect([...named]).toEqual([text(right)])
  })

  it('refuse to insert a row that exists', async () => {
    const insert = () => cluster.client.transactions.run((transaction) => transaction.insert(left, bytes('1')))
    expect([await codeOf(insert()), await codeOf(insert())]).toEqual(['done', 'CLIENT_KEY_EXISTS'])
  })

  it.each([
    ['an insertion, then a change', ['insert', 'put'], 'CLIENT_KEY_EXISTS', 'old'],
    ['an insertion, then a deletion', ['insert', 'delete'], 'CLIENT_KEY_EXISTS', 'old'],
    ['two insertions', ['delete', 'insert', 'insert'], 'CLIENT_KEY_EXISTS', 'old'],
    ['a deletion, then an insertion', ['delete', 'insert'], 'done', 'new'],
  ] as const)('combine %s of the same row', async (_name, steps, code, value) => {
    const { transactions } = cluster.client
    await cluster.run(transactions.run((first) => first.put(left, bytes('old'))))
    const work = transactions.run(async (transaction) => {
      for (const step of steps) await transaction[step](left, bytes('new'))
    })
    expect([await codeOf(work), await read(left)]).toEqual([code, value])
  })

  it('leave nothing behind when they are rolled back', async () => {
    const transaction = await begin({ isPessimistic: true })
    await write(transaction, { Anna: '1' })
    await cluster.run(transaction.rollback())
    expect(await read(left)).toBeUndefined()
    expect(await codeOf(cluster.client.transactions.run((next) => next.put(left, bytes('2'))))).toBe('done')
  })
})

it('locks survive a split of their region', async () => {
  const { client } = cluster
  await cluster.run(
    client.transactions.run(async (transaction) => {
      for (const name of ['Ada', 'Ben', 'Cleo', 'Dora']) await transaction.put(key(name), bytes('1'))
    }),
  )
  const waiting = await begin({ isPessimistic: true })
  await write(waiting, { Ada: '2', Dora: '2' })
  await cluster.run(client.regions.split(key('Cleo'), { wait: true }))
  await cluster.run(waiting.commit())
  expect([await read(key('Ada')), await read(key('Ben')), await read(key('Dora'))]).toEqual(['2', '1', '2'])
})

describe('the locks of a lost client', () => {
  const prewrite = async (more: object, primaryKeys = [left, left]) => {
    const { startTs, lockTtl } = await begin()
    for (const [position, row] of [left, right].entries()) {
      const mutations = [{ op: Op.Put, key: row, value: bytes('1') }]
      const lock = { mutations, primaryLock: primaryKeys[position], startTs, lockTtl, txnSize: 2n, ...more }
      await callStore(cluster, StoreService.method.txnPrewrite, row, lock)
    }
  }

  it('end a scan at its time limit, as they end other reads', async () => {
    const { clock } = cluster.env
    const late = { lockTtl: (await begin()).lockTtl + 3_600_000n }
    await prewrite({ useAsyncCommit: true, secondaries: [right], ...late })
    const scan = async () => {
      const transaction = await cluster.client.transactions.begin()
      await transaction.scan(everything).next()
    }
    expect(await codeOf(Promise.race([scan(), clock.sleep(30_000)]))).toBe('CLIENT_TIMED_OUT')
  })

  it('are removed together if there are many', async () => {
    const { startTs, lockTtl } = await begin()
    const names = Array.from({ length: 20 }, (_, at) => key(`B${at}`))
    const mutations = names.map((row) => ({ op: Op.Put, key: row, value: bytes('1') }))
    const lock = { mutations, primaryLock: left, startTs, lockTtl, txnSize: 20n }
    await callStore(cluster, StoreService.method.txnPrewrite, left, lock)
    await cluster.run(cluster.env.clock.sleep(30_000))
    let requests = 0
    const transactions = disturbed((channel) => (method, request, options) => {
      if (method.name === 'TxnResolveLock') requests += 1
      return channel.unary(method, request, options)
    })
    const rows = (await cluster.run(transactions.begin())).scan(everything)
    expect([await cluster.run(rows.next()), requests]).toEqual([{ done: true, value: undefined }, 1])
  })

  it('do not stay for ever if the lock of their primary key names another one', async () => {
    await prewrite({}, [right, key('Yara')])
    await cluster.run(cluster.env.clock.sleep(30_000))
    expect([await read(left), await read(right)]).toEqual([undefined, undefined])
  })

  it.each([
    ['the primary key', {}, left, right, undefined],
    ['another key', { useAsyncCommit: true, secondaries: [right] }, right, left, '1'],
  ])('do not stay for ever if the region of %s is dropped', async (_name, more, lost, kept, value) => {
    const { regions } = cluster.client
    await prewrite(more)
    const [region] = await cluster.run(regions.scan({ start: lost, end: keyAfter(lost) }))
    await cluster.run(regions.drop(region!.id))
    expect(await codeOf((await begin()).get(kept))).toBe('CLIENT_TIMED_OUT')
    await cluster.run(cluster.env.clock.sleep(20_000))
    expect(await read(kept)).toBe(value)
  })
})

describe('ending a transaction whose locks never expire', () => {
  type Locks = readonly [LockInfo, ...LockInfo[]]
  async function locksIn(): Promise<Locks> {
    const found: LockInfo[] = []
    const list = async () => {
      for await (const lock of cluster.client.transactionalReads.locks(everything)) found.push(lock)
    }
    await cluster.run(list())
    return found as unknown as Locks
  }
  const end = (locks: Locks) => cluster.run(cluster.client.transactions.forceResolve(locks))

  beforeEach(() => cluster.run(cluster.client.transactions.run((first) => first.put(left, bytes('old')))))

  it('rolls it back, also if it looks alive', async () => {
    await lockForEver(cluster, [left, right])
    expect(await codeOf((await begin({ timeoutMs: 1_000 })).lock(left))).toBe('CLIENT_TIMED_OUT')
    expect(await end(await locksIn())).toBe(0n)
    expect(await locksIn()).toEqual([])
    expect([await read(left), await read(right)]).toEqual(['old', undefined])
  })

  it('commits it if its primary key has committed', async () => {
    const startTs = await lockForEver(cluster, [left, right])
    const locks = await locksIn()
    const commitTs = startTs + 1_000n
    await callStore(cluster, StoreService.method.txnCommit, left, { startTs, commitTs, keys: [left] })
    expect(await end(locks)).toBe(commitTs)
    expect([await read(left), await read(right)]).toEqual(['new', 'new'])
  })

  it('commits it if it commits asynchronously and has locked all its rows', async () => {
    await lockForEver(cluster, [left, right], { useAsyncCommit: true, secondaries: [right] })
    expect(await end(await locksIn())).toBeGreaterThan(0n)
    expect([await read(left), await read(right)]).toEqual(['new', 'new'])
  })

  it('prevents its primary key from being locked later', async () => {
    const startTs = await lockForEver(cluster, [right], { primaryLock: left })
    expect(await end(await locksIn())).toBe(0n)
    const mutations = [{ op: Op.Put, key: left, value: bytes('late') }]
    const late = { mutations, primaryLock: left, startTs, lockTtl: 2n ** 62n, txnSize: 1n }
    await callStore(cluster, StoreService.method.txnPrewrite, left, late)
    expect([await locksIn(), await read(left)]).toEqual([[], 'old'])
  })

  it('releases rows that it has only locked', async () => {
    const transaction = await begin({ isPessimistic: true, lockLifeMs: 3_600_000 })
    await write(transaction, { Anna: '1', Zoe: '1' })
    expect(await end(await locksIn())).toBe(0n)
    expect([await locksIn(), await codeOf(transaction.commit())]).toEqual([[], 'CLIENT_CONFLICT'])
  })

  it('needs permission to change the cluster', async () => {
    await lockForEver(cluster, [left])
    const { env, simulated, host } = cluster
    const channels = simulated.createChannels()
    const { coordinators } = host.addresses()
    const client = new ClusterClient({ ...env, channels, coordinators, readOnly: true })
    const locks = await locksIn()
    expect(await codeOf(client.transactions.forceResolve(locks))).toBe('CLIENT_READ_ONLY')
    client.isReadOnly = false
    expect(await codeOf(client.transactions.forceResolve(locks))).toBe('done')
    expect(await locksIn()).toEqual([])
  })

  it('asks index nodes in their own service', async () => {
    await lockForEver(cluster, [left])
    const asked = new Set<string>()
    const transactions = disturbed((channel) => async (method, request, options) => {
      const isOfIndex = method.parent === IndexService
      if (isOfIndex) asked.add(method.name)
      const served = isOfIndex
        ? Object.values<DescMethod>(StoreService.method).find(({ name }) => name === method.name)
        : method
      const answer = await channel.unary(served as typeof method, request, options)
      const { regions = [] } = answer as Partial<ScanRegionsResponse>
      if (method.name === 'ScanRegions') {
        for (const region of regions) Object.assign(region.status ?? {}, { regionType: RegionType.INDEX_REGION })
      }
      return answer
    })
    expect(await cluster.run(transactions.forceResolve(await locksIn()))).toBe(0n)
    expect([...asked]).toEqual(['TxnCheckTxnStatus', 'TxnScanLock', 'TxnBatchRollback', 'TxnResolveLock'])
    expect(await locksIn()).toEqual([])
  })
})

it('a scan of several pages leaves no snapshot open in the store', async () => {
  const writer = await begin()
  for (let row = 0; row < 1_001; row++) await writer.put(key(`B${row}`), bytes('1'))
  await cluster.run(writer.commit().then(() => writer.finished))
  const continued: Array<Errno | undefined> = []
  const transactions = disturbed((channel) => async (method, request, options) => {
    const answer = await channel.unary(method, request, options)
    const { hasMore, streamMeta } = answer as Partial<TxnScanResponse>
    if (hasMore === true) {
      const next = { ...(request as object), streamMeta: { streamId: streamMeta?.streamId ?? '' } }
      continued.push((await channel.unary(StoreService.method.txnScan, next)).error?.errcode)
    }
    return answer
  })
  const keys = await cluster.run(
    transactions.run(async (reader) => {
      const found = []
      for await (const row of reader.scan(everything)) found.push(row.key)
      return found
    }),
  )
  expect([keys.length, continued]).toEqual([1_001, [Errno.ESTREAM_EXPIRED]])
})
