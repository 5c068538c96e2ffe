import { endOfPrefix, keyAfter, noBytes } from '#base/bytes/bytes'
import type { TransactionalRead } from '#database/engine/transactions/isolation'
import { TransactionReader } from '#database/engine/transactions/transaction-reader'
import type { KeyRange } from '#database/model/key-range'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import type { RangeWithOptions } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IsolationLevel, type Context, type StoreService } from '#proto/dingodb/store_pb'
import type { StreamRequestMeta } from '#proto/dingodb/stream_pb'
import type { FakeDingoDB } from './fake-dingodb'
import type { FakeStore } from './fake-store'
import { AFTER_RECORDING_TS, TRANSACTIONAL } from './recorded-data'
import { isBefore } from './releases'

const MAX_BYTES = 60 * 1024 * 1024

type Reads = Required<
  Pick<ServiceHandlers<typeof StoreService>, 'txnGet' | 'txnBatchGet' | 'txnScan' | 'txnScanLock' | 'txnDump'>
>

/** The methods that read transactional data. They note their side effects in `cluster.effects`. */
export function transactionalReads(cluster: FakeDingoDB, store: FakeStore): Reads {
  const { effects, garbageCollection: collection } = cluster
  const reader = (context: Context | undefined) => new TransactionReader(store.dataOf(context).snapshot())
  const isOld = isBefore(store.release, '0.9.0')
  const maxRows = isOld ? 2_048 : 40_960
  const maxKeys = isOld ? 1_024 : 4_096

  /** Since 3.1, before any check. */
  const access = (startTs: bigint): void => {
    if (!isBefore(store.release, '3.1.0') && startTs > effects.maxAccessTs) effects.maxAccessTs = startTs
  }
  const checkLimit = (count: number, max: number): void => {
    if (count > 0 && count <= max) return
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, `Param limit ${count} is illegal, the maximum is ${max}.`)
  }
  const noteStream = (meta: StreamRequestMeta | undefined, hasMore: boolean): void => {
    if (hasMore && meta?.close !== true && !isBefore(store.release, '1.0.0')) effects.openStreams += 1
  }

  return {
    async txnGet({ context, key, startTs }) {
      if (startTs < 0n) return cluster.crash(store)
      access(startTs)
      const read = readOf(context, startTs)
      collection.check(store, store.regionFor(context, [key]), startTs, 'BatchGet')
      const { lock, ...found } = await reader(context).get(key, read)
      if (lock !== undefined) return { txnResult: { locked: lock } }
      return 'value' in found && found.value !== undefined ? { value: found.value } : {}
    },

    async txnBatchGet({ context, keys, startTs }) {
      if (startTs < 0n) return cluster.crash(store)
      access(startTs)
      const read = readOf(context, startTs)
      checkLimit(keys.length, maxKeys)
      collection.check(store, store.regionFor(context, keys), startTs, 'BatchGet')
      const kvs = []
      for (const key of keys) {
        const found = await reader(context).get(key, read)
        if (found.lock !== undefined) return { kvs, txnResult: { locked: found.lock } }
        kvs.push({ key, value: found.value ?? noBytes })
      }
      return { kvs }
    },

    async txnScan({ context, range, limit, startTs, keyOnly, streamMeta }) {
      access(startTs)
      // The recorded rows are in the past, even if the clock of a test shows an earlier date.
      const isTooEarly = range?.range?.startKey[0] === TRANSACTIONAL && startTs > 1n && startTs < AFTER_RECORDING_TS
      const read = readOf(context, isTooEarly ? AFTER_RECORDING_TS : startTs)
      const rows = limit === 0 ? (streamMeta?.limit ?? 0) : limit
      checkLimit(rows, maxRows)
      const asked = plainRange(range)
      collection.check(store, store.regionFor(context, asked), startTs, 'Scan')
      const page = await reader(context).scan(asked, read, { rows, bytes: MAX_BYTES, keysOnly: keyOnly })
      noteStream(streamMeta, page.hasMore)
      return {
        kvs: [...page.rows],
        hasMore: page.hasMore,
        endKey: page.endKey ?? noBytes,
        ...(page.lock && { txnResult: { locked: page.lock } }),
        streamMeta: { hasMore: page.hasMore },
      }
    },

    async txnScanLock({ context, maxTs, startKey: start, endKey: end, limit, streamMeta }) {
      checkLimit(limit, maxRows)
      store.regionFor(context, { start, end })
      const { locks, hasMore } = await reader(context).scanLocks({ start, end }, maxTs, limit)
      noteStream(streamMeta, hasMore)
      return { locks: [...locks], hasMore, endKey: locks.at(-1)?.key ?? noBytes, streamMeta: { hasMore } }
    },

    async txnDump({ context, startKey, endKey, startTs, endTs }) {
      store.regionFor(context, [startKey])
      const found = await reader(context).scanRecords({ key: startKey, ts: endTs }, { key: endKey, ts: startTs })
      return {
        dataKeys: found.values.map(({ key, startTs: ts }) => ({ key, startTs: ts })),
        dataValues: found.values.map(({ value }) => ({ value })),
        lockKeys: found.locks.map(({ key }) => ({ key })),
        lockValues: found.locks.map((lockInfo) => ({ lockInfo })),
        writeKeys: found.writes.map(({ key, commitTs }) => ({ key, commitTs })),
        writeValues: found.writes.map(({ info }) => ({ writeInfo: info })),
      }
    },
  }
}

/** @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS */
function readOf(context: Context | undefined, startTs: bigint): TransactionalRead {
  const level = context?.isolationLevel
  if (level !== IsolationLevel.SnapshotIsolation && level !== IsolationLevel.ReadCommitted) {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, 'Invalid isolation level.')
  }
  const isolation = level === IsolationLevel.SnapshotIsolation ? 'snapshot' : 'read-committed'
  return { startTs, isolation, resolvedLocks: new Set(context?.resolvedLocks) }
}

/** An excluded start and an included end are prefixes. */
export function plainRange(range: RangeWithOptions | undefined): KeyRange {
  const { startKey = noBytes, endKey = noBytes } = range?.range ?? {}
  const after = (key: Uint8Array): Uint8Array => endOfPrefix(key) ?? keyAfter(key)
  return {
    start: range?.withStart === false ? after(startKey) : startKey,
    end: range?.withEnd === true ? after(endKey) : endKey,
  }
}
