// Turns a request of the test into the calls that a store's services make, and their results into an answer.

import { create } from '@bufbuild/protobuf'
import { compareBytes, concatBytes, noBytes, type KeyValue } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import type { Engine } from '#database/engine/engine'
import type { EngineContext } from '#database/engine/engine-context'
import type { EngineReader, RangeMeasure, StoredVersion } from '#database/engine/engine-reader'
import type { TransactionReader } from '#database/engine/transactions/transaction-reader'
import type { WriteDatum } from '#database/engine/write-data'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { Op, TxnCommitRequestSchema, TxnPrewriteRequestSchema } from '#proto/dingodb/store_pb'
import { expiryOf, formatKeyStates, formatMeasure, type Answer, type AnsweredRow } from './region-model'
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
  /** Is called when a scan has reached its `pause`. The scan waits for it, and is closed at once if it resolves to false. */
  readonly pause?: (() => Promise<boolean>) | undefined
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
  if (request.kind === 'count') return count(reader, request, target)
  if (request.kind === 'scan') return (request.versions === true ? scanVersions : scan)(reader, request, target)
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
  const { page: maxCount = DEFAULT_PAGE_ROWS, bytes: maxBytes = MAX_PAGE_BYTES, limit = MAX_SCANNED_ROWS } = request
  const cursor = reader.scan({ range: rangeOf(request, target), ts: target.ts, keysOnly: request['keys-only'] })
  const rows: AnsweredRow[] = []
  try {
    for (let pages = 0; rows.length < limit; pages += 1) {
      if (pages === request.pause && (await target.pause?.()) === false) break
      const page = await cursor.next(maxCount, maxBytes)
      if (page.length === 0) break
      if (page.length > maxCount) return `page ${page.length}`
      for (const { key, value, expiresAtMs } of page) rows.push(rowOf(target, key, value, expiresAtMs))
    }
    return rows.slice(0, limit)
  } finally {
    await cursor.close()
  }
}

/** Runs the garbage collector if a store would, and counts the hidden, deleted and expired versions that remain. */
async function collect({ engine, context, range, ts: safePoint }: RequestTarget): Promise<number> {
  const collector = engine.collector?.(context.regionId)
  if (collector === undefined || safePoint === undefined) return 0
  if ((collector.removableAt ?? Infinity) <= safePoint)
    await collector.collect(context, safePoint, () => Promise.resolve())
  const reader = await engine.newReader(context)
  const old = (await reader.versions(range)).filter(({ ts }) => ts <= safePoint)
  const newestByKey = new Map(old.toReversed().map((version) => [toByteString(version.key), version]))
  const isNeeded = ({ kind, expiresAtMs = Infinity }: StoredVersion) =>
    kind !== 'delete' && expiresAtMs > timestampWallMs(safePoint)
  return old.length - [...newestByKey.values()].filter(isNeeded).length
}

/** Measures a range, in parts if the request limits their bytes. */
async function count(reader: EngineReader, request: UpperRequest, target: RequestTarget): Promise<Answer> {
  const { start, end } = rangeOf(request, target)
  const parts: RangeMeasure[] = []
  for (let from: Uint8Array | undefined = start; from !== undefined && parts.length < MAX_SCANNED_ROWS;) {
    parts.push(
      await reader.measure({ start: from, end }, request.bytes === undefined ? {} : { maxBytes: request.bytes }),
    )
    from = parts.at(-1)?.endKey
  }
  const keyCount = parts.reduce((sum, part) => sum + part.keyCount, 0)
  const first = parts.find(({ minKey }) => minKey)?.minKey
  const hasBytes = parts.some(({ currentBytes }) => currentBytes > 0)
  const shown = (key: Uint8Array | undefined) => key && rowOf(target, key, undefined).key
  return formatMeasure(request, keyCount, [shown(first), shown(parts.at(-1)?.maxKey)], hasBytes)
}

/** Finds the rows of a scan among the stored versions, as inspection does. It also checks their order, and one page of them. */
async function scanVersions(reader: EngineReader, request: UpperRequest, target: RequestTarget): Promise<Answer> {
  const range = rangeOf(request, target)
  const versions = await reader.versions(range)
  const isAfter = (version: StoredVersion, before: StoredVersion | undefined) =>
    before === undefined || (compareBytes(version.key, before.key) || Number(before.ts - version.ts)) > 0
  if (!versions.every((version, at) => isAfter(version, versions[at - 1]))) return 'versions out of order'
  if (versions.some(({ kind, expiresAtMs }) => kind !== 'delete' && (kind === 'put') !== (expiresAtMs === undefined)))
    return 'a version whose kind does not fit its expiresAtMs'
  const { page: limit, bytes: maxBytes } = request
  const page = await reader.versions(range, { offset: limit, limit, maxBytes })
  const wanted = versions.slice(limit).slice(0, limit)
  const isSame = ({ key, ts, value }: StoredVersion, at: number) =>
    ts === wanted[at]?.ts && compareBytes(key, wanted[at].key) === 0 && compareBytes(value, wanted[at].value) === 0
  if (!page.every(isSame) || page.length < (maxBytes === undefined ? wanted.length : Math.min(1, wanted.length)))
    return `other versions for offset ${limit ?? 0}, limit ${limit ?? 'none'}`
  const visible = versions.filter(({ ts }) => ts <= (target.ts ?? ts))
  return visible
    .filter(({ key }, at) => at === 0 || compareBytes(key, (visible[at - 1] as StoredVersion).key) !== 0)
    .filter(({ kind, expiresAtMs = Infinity }) => kind !== 'delete' && expiresAtMs > target.nowMs)
    .slice(0, request.limit)
    .map(({ key, value, expiresAtMs }) => rowOf(target, key, request['keys-only'] ? noBytes : value, expiresAtMs))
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
