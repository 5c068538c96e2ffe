import { create, fromJson } from '@bufbuild/protobuf'
import { beforeAll, describe, expect, it } from 'vitest'
import { endOfPrefix, noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { isBlockedBy, type TransactionalRead } from '#database/engine/transactions/isolation'
import { TransactionReader } from '#database/engine/transactions/transaction-reader'
import { encodeLock, lockKey, transactionFamilies } from '#database/engine/transactions/transaction-records'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import {
  IsolationLevel,
  LockInfoSchema,
  Op,
  TxnBatchGetRequestSchema,
  TxnBatchGetResponseSchema,
  TxnResolveLockRequestSchema,
  TxnScanRequestSchema,
  TxnScanResponseSchema,
  type LockInfo,
  type TxnBatchGetRequest,
  type TxnScanRequest,
} from '#proto/dingodb/store_pb'
import { bytesOf, openRecordedData, recordedFile, recordedLines } from '#test/support/fake-dingodb/recorded-data'

const newest: TransactionalRead = { startTs: 1n, isolation: 'read-committed', resolvedLocks: new Set() }
const snapshot = (startTs: bigint, ...resolved: bigint[]): TransactionalRead => {
  return { startTs, isolation: 'snapshot', resolvedLocks: new Set(resolved) }
}
const everything = { rows: 40_960, bytes: Infinity, keysOnly: false }

/** SHOP.ACCOUNTS, whose rows the killed client had locked. */
const ACCOUNTS = { start: bytesOf('74000000000000046e'), end: bytesOf('740000000000000470') }
const account = (id: number) => {
  const partition = id < 100 ? '74000000000000046e' : '74000000000000046f'
  return bytesOf(`${partition}800000${id.toString(16).padStart(2, '0')}00000001`)
}

interface RecordedCall {
  readonly statement: string
  readonly method: string
  readonly request: Parameters<typeof fromJson>[1]
  readonly answer: Parameters<typeof fromJson>[1]
}

/** Reads of rows whose versions are recorded. */
function recordedReads(): RecordedCall[] {
  const calls = recordedFile('calls.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as RecordedCall)
  const partitions = new Set(recordedLines('txn.tsv').map(([, , , meaning = '']) => partitionOf(meaning)))
  return calls.filter(({ method, request }) => {
    if (method === 'TxnResolveLock') return true
    if (method === 'TxnScan') {
      const { range } = fromJson(TxnScanRequestSchema, request)
      return partitions.has(bytesToHex(range?.range?.startKey.subarray(0, 9) ?? noBytes))
    }
    if (method !== 'TxnBatchGet') return false
    return fromJson(TxnBatchGetRequestSchema, request).keys.some((key) =>
      partitions.has(bytesToHex(key.subarray(0, 9))),
    )
  })
}

const partitionOf = (meaning: string): string => (JSON.parse(meaning) as { key: string }).key.slice(0, 18)

const readOf = ({ context, startTs }: TxnBatchGetRequest | TxnScanRequest): TransactionalRead => ({
  startTs,
  isolation: context?.isolationLevel === IsolationLevel.SnapshotIsolation ? 'snapshot' : 'read-committed',
  resolvedLocks: new Set(context?.resolvedLocks),
})

const text = (kvs: ReadonlyArray<{ readonly key: Uint8Array; readonly value: Uint8Array }>) =>
  kvs.map(({ key, value }) => `${bytesToHex(key)} ${bytesToHex(value)}`)

describe('the reader of transactions', () => {
  let killed: RawEngine
  let reader: TransactionReader
  /** The transaction that has only locked account 1. The gateway that made the recording let readers pass it. */
  let pessimisticTs: bigint
  beforeAll(async () => {
    killed = await openRecordedData('killed')
    reader = new TransactionReader(killed)
    pessimisticTs = (await reader.scanLocks(ACCOUNTS, 2n ** 62n, 1)).locks[0]!.lockTs
  })

  it('gives the recorded answers to the SQL layer, before and after locks are resolved', async () => {
    // Before the client was killed, all transactions had ended that could block these reads.
    const end = await openRecordedData('end')
    const locked = await openRecordedData('killed')
    const checked = { gets: 0, scans: 0, locks: 0 }
    for (const { method, statement, request, answer } of recordedReads()) {
      const engine = statement.startsWith('SELECT that meets') ? locked : end
      const transactions = new TransactionReader(engine)
      if (method === 'TxnBatchGet') {
        const asked = fromJson(TxnBatchGetRequestSchema, request)
        const expected = fromJson(TxnBatchGetResponseSchema, answer)
        const [key = noBytes] = asked.keys
        const found = await transactions.get(key, readOf(asked))
        expect(found.lock?.lockTs, bytesToHex(key)).toEqual(expected.txnResult?.locked?.lockTs)
        if (found.lock === undefined) {
          expect(text([{ key, value: found.value ?? noBytes }])).toEqual(text(expected.kvs))
          checked.gets += 1
        } else checked.locks += 1
      } else if (method === 'TxnScan') {
        const asked = fromJson(TxnScanRequestSchema, request)
        const expected = fromJson(TxnScanResponseSchema, answer)
        const { startKey: start = noBytes, endKey = noBytes } = asked.range?.range ?? {}
        const end = asked.range?.withEnd === true ? (endOfPrefix(endKey) ?? noBytes) : endKey
        asked.context?.resolvedLocks.push(pessimisticTs)
        const found = await transactions.scan({ start, end }, readOf(asked), { ...everything, rows: asked.limit })
        expect(text(found.rows)).toEqual(text(expected.kvs))
        expect(found.lock?.lockTs).toEqual(expected.txnResult?.locked?.lockTs)
        expect(found.hasMore).toBe(expected.hasMore)
        checked.scans += 1
      } else if (engine === locked) {
        // The transaction of row 102 was committed, the other one rolled back.
        const { keys, startTs, commitTs } = fromJson(TxnResolveLockRequestSchema, request)
        const batch = new RawWriteBatch()
        for (const key of keys) {
          batch.delete(lockKey(key), transactionFamilies.lock)
          const finalKey = encodeVersionKey(key, commitTs === 0n ? startTs : commitTs)
          const record = await end.get(finalKey, { columnFamily: transactionFamilies.write })
          batch.put(finalKey, record ?? noBytes, transactionFamilies.write)
        }
        await engine.write(batch)
      }
    }
    expect(checked).toEqual({ gets: 16, scans: 7, locks: 1 })
  })

  it('returns each recorded row as the newest committed version', async () => {
    const transactions = new TransactionReader(await openRecordedData('end'))
    const rows = recordedLines('rows.tsv').filter(([, key = '']) => key.startsWith('74'))
    expect(rows.length).toBeGreaterThan(190)
    for (const [table, key, value] of rows) {
      expect(await transactions.get(bytesOf(key), newest), table).toEqual({ value: bytesOf(value) })
    }
    const range = { start: bytesOf('740000000000000400'), end: bytesOf('75') }
    const scanned = await transactions.scan(range, newest, everything)
    expect(text(scanned.rows)).toEqual(rows.map(([, key, value]) => `${key ?? ''} ${value ?? ''}`).sort())
  })

  it('continues a scan after its last key', async () => {
    const rows: string[] = []
    let { start } = ACCOUNTS
    for (;;) {
      const page = await reader.scan({ start, end: ACCOUNTS.end }, newest, { ...everything, rows: 3 })
      rows.push(...text(page.rows))
      if (!page.hasMore || page.endKey === undefined) break
      start = Uint8Array.of(...page.endKey, 0)
    }
    expect(rows).toEqual(text((await reader.scan(ACCOUNTS, newest, everything)).rows))
    expect(rows).toHaveLength(10)
  })

  it('stops a snapshot scan at the first lock of an older transaction', async () => {
    const { rows, lock, hasMore } = await reader.scan(
      ACCOUNTS,
      snapshot(57_649_333_797_388_288n, pessimisticTs),
      everything,
    )
    expect(rows.map(({ key }) => bytesToHex(key))).toEqual([1, 2].map((id) => bytesToHex(account(id))))
    expect(lock?.key).toEqual(account(3))
    expect(hasMore).toBe(true)
  })

  it('lists locks in order, and says whether it has reached the limit', async () => {
    const all = await reader.scanLocks(ACCOUNTS, 2n ** 63n - 1n, 100)
    expect(all.locks.map(({ key }) => bytesToHex(key))).toEqual([1, 3, 102, 103].map((id) => bytesToHex(account(id))))
    expect(all.hasMore).toBe(false)
    expect((await reader.scanLocks(ACCOUNTS, 2n ** 63n - 1n, 5)).hasMore).toBe(false)
    expect((await reader.scanLocks(ACCOUNTS, 2n ** 63n - 1n, 4)).hasMore).toBe(true)
    expect((await reader.scanLocks(ACCOUNTS, all.locks[0]?.lockTs ?? 0n, 100)).locks).toEqual([])
  })

  it('reports a commit whose value is missing', async () => {
    const engine = await openRecordedData('end')
    const [, key] = recordedLines('txn.tsv').find(([family]) => family === 'data') ?? []
    await engine.write(new RawWriteBatch().delete(bytesOf(key), transactionFamilies.data))
    const range = { start: bytesOf('740000000000000438'), end: bytesOf('740000000000000439') }
    const scan = new TransactionReader(engine).scan(range, snapshot(2n ** 62n), everything)
    await expect(scan).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
  })
})

describe('a lock', () => {
  const lock = (fields: Partial<Pick<LockInfo, 'lockType' | 'minCommitTs' | 'forUpdateTs'>>): LockInfo =>
    create(LockInfoSchema, { lockTs: 100n, lockType: Op.Put, ...fields })

  it('blocks only snapshots that its transaction could still change', () => {
    expect(isBlockedBy(lock({}), snapshot(101n))).toBe(true)
    expect(isBlockedBy(lock({ lockType: Op.Delete }), snapshot(101n))).toBe(true)
    expect(isBlockedBy(lock({}), snapshot(100n))).toBe(false)
    expect(isBlockedBy(lock({ minCommitTs: 102n }), snapshot(101n))).toBe(false)
    expect(isBlockedBy(lock({ minCommitTs: 101n }), snapshot(101n))).toBe(true)
    expect(isBlockedBy(lock({}), snapshot(101n, 100n))).toBe(false)
    expect(isBlockedBy(lock({}), newest)).toBe(false)
  })

  it('of a pessimistic transaction blocks later snapshots, and after its prewrite all later reads', () => {
    const reads = [snapshot(110n), snapshot(111n), { ...newest, startTs: 110n }, { ...newest, startTs: 111n }]
    const blocked = (lockType: Op) => reads.map((read) => isBlockedBy(lock({ lockType, forUpdateTs: 110n }), read))
    expect(blocked(Op.Lock)).toEqual([false, true, false, false])
    expect(blocked(Op.Put)).toEqual([false, true, false, true])
  })

  it('has the bytes that DingoDB stores', () => {
    const key = new TextEncoder().encode('acc1')
    const startTs = 45_139_099_648_000_001n
    const info = {
      key,
      primaryLock: key,
      lockTs: startTs,
      lockTtl: 172_192_020_000n,
      txnSize: 2n,
      lockType: Op.Put,
      shortValue: new TextEncoder().encode('90'),
    }
    expect(bytesToHex(lockKey(key))).toBe('6163633100000000fb8000000000000000')
    expect(bytesToHex(encodeLock(create(LockInfoSchema, info)))).toBe(
      '0a04616363311204616363311881808080dab8975028a0ecc6bb81053002380142023930',
    )
    expect(bytesToHex(encodeVersionKey(key, startTs))).toBe('6163633100000000fbff5fa23a5ffffffe')
  })
})

it('stops reading the records of a range when they no longer fit into an answer', async () => {
  const entry = { key: encodeVersionKey(account(1), 1n), value: new Uint8Array(1024 * 1024) }
  const endless = {
    *iterate() {
      for (let count = 0; count < 1_000; count++) yield entry
      throw new Error('It has read a gigabyte.')
    },
  }
  const reader = new TransactionReader(endless as unknown as RawEngine)
  await expect(reader.scanRecords({ key: ACCOUNTS.start, ts: 1n }, { key: ACCOUNTS.end, ts: 1n })).rejects.toThrow(
    'exceed 64 MiB',
  )
})
