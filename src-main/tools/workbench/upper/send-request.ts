// Turns a request of the test into the calls that a store's services make, and their results into an answer.

import { create } from '@bufbuild/protobuf'
import { concatBytes, type KeyValue } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import type { Engine } from '#database/engine/engine'
import type { EngineContext } from '#database/engine/engine-context'
import type { EngineReader } from '#database/engine/engine-reader'
import type { TransactionReader } from '#database/engine/transactions/transaction-reader'
import type { WriteDatum } from '#database/engine/write-data'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { Op, TxnCommitRequestSchema, TxnPrewriteRequestSchema } from '#proto/dingodb/store_pb'
import { expiryOf, formatKeyStates, type Answer, type AnsweredRow } from './region-model'
import { isRead, toBytes, toByteString, type ByteString, type UpperRequest } from './upper-operation'

/** The number of rows after which a scan counts as endless. No list writes as many. */
const MAX_SCANNED_ROWS = 100_000
const DEFAULT_PAGE_ROWS = 1_000
const MAX_PAGE_BYTES = 4 * 1024 * 1024

/** Everything that a request needs besides its own line. */
export interface RequestTarget {
  readonly engine: Engine
  readonly context: EngineContext
  /** The region's range. Its start is the prefix of all keys. */
  readonly range: KeyRange
  readonly nowMs: number
  /** The timestamp of a read or the safe point of a collection, if it has one. */
  readonly ts: bigint | undefined
  readonly freshTimestamp: () => bigint
}

/** An engine's answer, with the timestamp if it was a write. */
export interface Reply {
  readonly answer: Answer
  readonly ts?: bigint | undefined
  /** The number of versions that a collection has left, although a newer one hides them at the safe point. */
  readonly hiddenVersions?: number
}

/** Sends a request to the engine. @throws the engine's errors, except for refusals that are answers */
export async function sendRequest(request: UpperRequest, target: RequestTarget): Promise<Reply> {
  const { engine, context } = target
  if (request.region === 'txn-region') return { answer: await sendInTransaction(request, target) }
  if (isRead(request)) return { answer: await read(await engine.newReader(context), request, target) }
  if (request.kind === 'collect') return { answer: '', hiddenVersions: await collect(target) }
  try {
    const result = await engine.asyncWrite(context, datumOf(request, target))
    return { answer: formatKeyStates(result.keyStates), ts: result.ts }
  } catch (thrown) {
    if (errnoOf(thrown) === Errno.EKEY_NOT_FOUND) return { answer: 'EKEY_NOT_FOUND' }
    throw thrown
  }
}

const fullKey = ({ range }: RequestTarget, key: ByteString) => concatBytes(range.start, toBytes(key))

const pairsOf = ({ entries }: UpperRequest, target: RequestTarget): KeyValue[] =>
  entries.map(({ key, value }) => ({ key: fullKey(target, key), value: toBytes(value) }))

const rangeOf = ({ start = '', end }: UpperRequest, target: RequestTarget): KeyRange => ({
  start: fullKey(target, start),
  end: end === undefined ? target.range.end : fullKey(target, end),
})

/** Converts a row for an answer. The key of another region keeps its prefix, so that it cannot pass for a right one. */
function rowOf(
  { range }: RequestTarget,
  key: Uint8Array,
  value: Uint8Array | undefined,
  expiresAtMs?: number,
): AnsweredRow {
  const shownKey = rangeContains(range, key) ? key.subarray(range.start.length) : key
  return { key: toByteString(shownKey), value: value && toByteString(value), expiresAtMs }
}

function datumOf(request: UpperRequest, target: RequestTarget): WriteDatum {
  const { kind, atomic: isAtomic = false } = request
  const entries = pairsOf(request, target)
  const decidedAtMs = target.nowMs
  const expiresAtMs = expiryOf(request, target.nowMs)
  if (kind === 'put') return { kind, entries, expiresAtMs }
  if (kind === 'put-if-absent') return { kind, entries, isAtomic, expiresAtMs, decidedAtMs }
  if (kind === 'delete') return { kind: 'delete-batch', keys: entries.map(({ key }) => key), decidedAtMs }
  if (kind === 'delete-range') return { kind, ranges: [rangeOf(request, target)] }
  const expectedValues = request.entries.map(({ expected }) => toBytes(expected))
  return { kind: 'compare-and-set', entries, expectedValues, isAtomic, expiresAtMs, decidedAtMs }
}

async function read(reader: EngineReader, request: UpperRequest, target: RequestTarget): Promise<Answer> {
  if (request.kind === 'count') return count(reader, target)
  if (request.kind === 'scan') return scan(reader, request, target)
  const keys = request.entries.map(({ key }) => fullKey(target, key))
  if (keys.length > 1 && request.each !== true) {
    const values = await reader.kvBatchGet(keys, target.ts)
    return keys.map((key, at) => rowOf(target, key, values[at]))
  }
  const rows = []
  for (const key of keys) rows.push(rowOf(target, key, await reader.kvGet(key, target.ts)))
  return rows
}

async function scan(reader: EngineReader, request: UpperRequest, target: RequestTarget): Promise<Answer> {
  const { page: maxCount = DEFAULT_PAGE_ROWS } = request
  const cursor = reader.scan({ range: rangeOf(request, target), ts: target.ts, keysOnly: request['keys-only'] })
  const rows: AnsweredRow[] = []
  try {
    while (rows.length < MAX_SCANNED_ROWS) {
      const page = await cursor.next(maxCount, MAX_PAGE_BYTES)
      if (page.length === 0) break
      if (page.length > maxCount) return `page ${page.length}`
      for (const { key, value, expiresAtMs } of page) rows.push(rowOf(target, key, value, expiresAtMs))
    }
    return rows
  } finally {
    await cursor.close()
  }
}

/** Runs the garbage collector if a store would, and counts the hidden versions that remain. */
async function collect({ engine, context, range, ts: safePoint }: RequestTarget): Promise<number> {
  const collector = engine.collector?.(context.regionId)
  if (collector === undefined || safePoint === undefined) return 0
  if ((collector.removableAt ?? Infinity) <= safePoint)
    await collector.collect(context, safePoint, () => Promise.resolve())
  const reader = await engine.newReader(context)
  const old = (await reader.versions(range)).filter(({ ts }) => ts <= safePoint)
  return old.length - new Set(old.map(({ key }) => toByteString(key))).size
}

/** Counts the rows with the two methods that statistics and inspection use. */
async function count(reader: EngineReader, { range, nowMs }: RequestTarget): Promise<Answer> {
  const { keyCount } = await reader.measure(range)
  const newest = new Map((await reader.versions(range)).toReversed().map((each) => [toByteString(each.key), each]))
  const live = [...newest.values()].filter(
    ({ kind, expiresAtMs = Infinity }) => kind !== 'delete' && expiresAtMs > nowMs,
  )
  return `measure ${keyCount}, versions ${live.length}`
}

/** Runs a request as a transaction of its own: a read at a new timestamp, or a prewrite and a commit. */
async function sendInTransaction(request: UpperRequest, target: RequestTarget): Promise<Answer> {
  const { engine, context, freshTimestamp } = target
  const { transactions } = engine
  assert(transactions !== undefined, 'only an engine with transactions gets a transactional region')
  const startTs = freshTimestamp()
  if (isRead(request)) {
    const scope = { range: target.range, startTs }
    return transactions.readTransactions(context, scope, (reader) => readCommitted(reader, startTs, request, target))
  }
  const entries = [...new Map(request.entries.map((entry) => [entry.key, entry])).values()]
  const op = request.kind === 'put' ? Op.Put : Op.Delete
  const mutations = pairsOf({ ...request, entries }, target).map((pair) => ({ ...pair, op }))
  const keys = mutations.map(({ key }) => key)
  const prewrite = create(TxnPrewriteRequestSchema, {
    mutations,
    primaryLock: keys[0] as Uint8Array,
    startTs,
    lockTtl: BigInt(target.nowMs),
  })
  const locked = await transactions.transact(context, { case: 'prewrite', value: prewrite })
  if (locked.error?.errcode !== undefined) return Errno[locked.error.errcode]
  if ((locked.txnResult?.length ?? 0) > 0) return 'prewrite: txn_result'
  const commit = create(TxnCommitRequestSchema, { keys, startTs, commitTs: freshTimestamp() })
  const committed = await transactions.transact(context, { case: 'commit', value: commit })
  const { locked: lock, writeConflict, txnNotFound, commitTsExpired } = committed.txnResult ?? {}
  return (lock ?? writeConflict ?? txnNotFound ?? commitTsExpired) === undefined ? '' : 'commit: txn_result'
}

async function readCommitted(
  reader: TransactionReader,
  startTs: bigint,
  request: UpperRequest,
  target: RequestTarget,
): Promise<Answer> {
  const options = { startTs, isolation: 'snapshot', resolvedLocks: new Set<bigint>() } as const
  if (request.kind === 'scan') {
    const limits = { rows: MAX_SCANNED_ROWS, bytes: Infinity, keysOnly: false }
    const { rows, lock } = await reader.scan(rangeOf(request, target), options, limits)
    return lock === undefined ? rows.map(({ key, value }) => rowOf(target, key, value)) : 'locked'
  }
  const rows = []
  for (const { key } of pairsOf(request, target)) {
    const found = await reader.get(key, options)
    if (found.lock !== undefined) return 'locked'
    rows.push(rowOf(target, key, found.value))
  }
  return rows
}
