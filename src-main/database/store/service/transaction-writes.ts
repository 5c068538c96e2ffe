import { create } from '@bufbuild/protobuf'
import { keyAfter } from '#base/bytes/bytes'
import { groupBy } from '#base/collections'
import { notLeader } from '#database/engine/engine-errors'
import type {
  TransactionRequestOf,
  TransactionResponses,
  TransactionKind,
} from '#database/engine/transactions/transaction-request'
import { intersectRanges } from '#database/model/key-range'
import { timestampAt } from '#database/model/keys/timestamp'
import { fromErrorMessage } from '#database/rpc/errors/dingo-error'
import { fatalRequestError } from '#database/rpc/fatal-requests'
import { text } from '#locales/database/text'
import { Errno, ErrorSchema } from '#proto/dingodb/error_pb'
import {
  TxnResolveLockRequestSchema,
  type Context,
  type Mutation,
  type TxnPrewriteRequest,
} from '#proto/dingodb/store_pb'
import { noteChecksPassed, regionHandler, type RegionRequestContext, type StoreServiceContext } from './region-handler'
import {
  checkAnswerBytes,
  checkEpoch,
  checkKey,
  checkKeyInRange,
  checkRange,
  checkRangeInRegion,
  checkState,
  checkWritable,
  checkWriteBytes,
} from './request-checks'
import {
  checkCommitTs,
  checkCount,
  checkNotZero,
  checkPessimisticLock,
  checkPrewrite,
  checkRangeOrder,
  checkRequired,
  MAX_REQUEST_KEYS,
} from './transaction-checks'

type SimpleKind = Exclude<
  TransactionKind,
  'prewrite' | 'pessimisticLock' | 'checkTxnStatus' | 'resolveLock' | 'deleteRange' | 'removeRecords'
>

const keysOf = ({ keys }: { readonly keys: readonly Uint8Array[] }) => keys
const keysOfMutations = ({ mutations }: { readonly mutations: readonly Mutation[] }) => mutations.map(({ key }) => key)

/** Returns the size of the keys and values that a request writes. Each lock repeats the primary key. */
const lockedBytesOf = ({ mutations, primaryLock }: Pick<TxnPrewriteRequest, 'mutations' | 'primaryLock'>): number =>
  mutations.reduce((sum, { key, value }) => sum + key.length + value.length + primaryLock.length, 0)

/**
 * Creates the handlers that change rows and locks of transactions. Conflicts with other transactions are returned in
 * `txn_result`; an error means that the region could not serve the request.
 */
export function transactionWriteHandlers(context: StoreServiceContext) {
  const { storage, server, settings, clock } = context

  /** Checks a request in the same order as DingoDB does. `checkTransaction` checks its timestamps and other fields. */
  function checkRequest(
    { region }: RegionRequestContext,
    { context: requestContext }: { readonly context?: Context | undefined },
    keys: readonly Uint8Array[],
    checkTransaction: () => void,
  ): void {
    checkEpoch(region, requestContext?.regionEpoch, server)
    checkTransaction()
    checkWritable(server)
    for (const key of keys) checkKey(key, server.limits)
    checkState(region)
    for (const key of keys) checkKeyInRange(region, key)
  }

  function transact<Kind extends TransactionKind>(
    call: RegionRequestContext,
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponses[Kind]> {
    noteChecksPassed(context, call)
    return storage.transact(call, request)
  }

  /** Creates the handler of a method that needs one log entry. `checkParameters` validates its parameters, before the keys. */
  function simpleHandler<Kind extends SimpleKind>(
    name: `txn${Capitalize<Kind>}`,
    kind: Kind,
    toKeys: (request: TransactionRequestOf<Kind>['value']) => readonly Uint8Array[],
    checkParameters: (request: TransactionRequestOf<Kind>['value']) => void,
  ) {
    const execute = (request: TransactionRequestOf<Kind>['value'], call: RegionRequestContext) => {
      checkRequest(call, request, toKeys(request), () => {
        checkParameters(request)
      })
      return transact(call, { case: kind, value: request } as TransactionRequestOf<Kind>)
    }
    // The cast is needed because TypeScript cannot infer that `name` and `kind` have the same message types.
    return regionHandler(name, context, { kind: 'write', execute: execute as never })
  }

  return {
    txnPrewrite: regionHandler('txnPrewrite', context, {
      kind: 'write',
      async execute(request, call) {
        const { mutations, primaryLock, startTs, lockTtl, txnSize } = request
        checkRequest(call, request, keysOfMutations(request), () => {
          checkCount(mutations.length, 'mutations')
          checkRequired({ primary_lock: primaryLock, start_ts: startTs })
          checkNotZero({ lock_ttl: lockTtl, txn_size: txnSize })
          checkPrewrite(request, server.limits)
          checkWriteBytes(lockedBytesOf(request), settings.maxWriteBytes)
        })
        const response = await transact<'prewrite'>(call, { case: 'prewrite', value: request })
        if (response.error?.errcode !== undefined) throw fromErrorMessage(create(ErrorSchema, response.error))
        return response
      },
    }),

    txnCommit: simpleHandler('txnCommit', 'commit', keysOf, ({ startTs, commitTs, keys }) => {
      checkRequired({ start_ts: startTs, commit_ts: commitTs })
      checkCount(keys.length, 'keys')
      checkCommitTs(startTs, commitTs)
    }),

    txnBatchRollback: simpleHandler('txnBatchRollback', 'batchRollback', keysOf, ({ startTs, keys }) => {
      checkRequired({ start_ts: startTs })
      checkCount(keys.length, 'keys')
    }),

    txnCheckTxnStatus: regionHandler('txnCheckTxnStatus', context, {
      kind: 'write',
      async execute(request, call) {
        const { primaryKey, lockTs, callerStartTs, currentTs } = request
        checkRequest(call, request, [primaryKey], () => {
          checkRequired({
            primary_key: primaryKey,
            lock_ts: lockTs,
            caller_start_ts: callerStartTs,
            current_ts: currentTs,
          })
        })
        return transact<'checkTxnStatus'>(call, { case: 'checkTxnStatus', value: request })
      },
    }),

    txnResolveLock: regionHandler('txnResolveLock', context, {
      kind: 'write',
      async execute(request, call) {
        const { startTs, commitTs, keys, txnInfos } = request
        // As in DingoDB, a request with neither keys nor `txn_infos` does nothing.
        const resolutions = keys.length === 0 ? txnInfos : [{ startTs, commitTs }]
        const commitTsByStartTs = new Map(resolutions.map((info) => [info.startTs, info.commitTs]))
        checkRequest(call, request, keys, () => {
          for (const [txnStartTs, end] of commitTsByStartTs) if (end !== 0n) checkCommitTs(txnStartTs, end)
          if (keys.length > 0) checkCount(keys.length, 'keys')
        })
        for await (const [ts, lockedKeys] of keys.length > 0
          ? [[startTs, keys] as const]
          : scanLockedKeys(call, commitTsByStartTs)) {
          const value = create(TxnResolveLockRequestSchema, {
            startTs: ts,
            commitTs: commitTsByStartTs.get(ts) ?? 0n,
            keys: [...lockedKeys],
          })
          const response = await transact<'resolveLock'>(call, { case: 'resolveLock', value })
          if (response.txnResult !== undefined) return response
        }
        return {}
      },
    }),

    txnPessimisticLock: regionHandler('txnPessimisticLock', context, {
      kind: 'write',
      async execute(request, call) {
        const { mutations, primaryLock, startTs, lockTtl, forUpdateTs } = request
        checkRequest(call, request, keysOfMutations(request), () => {
          checkCount(mutations.length, 'mutations')
          checkRequired({ primary_lock: primaryLock, start_ts: startTs, lock_ttl: lockTtl, for_update_ts: forUpdateTs })
          checkPessimisticLock(request, server.limits)
          checkWriteBytes(lockedBytesOf(request), settings.maxWriteBytes)
        })
        const response = await transact<'pessimisticLock'>(call, { case: 'pessimisticLock', value: request })
        checkAnswerBytes(response.kvs ?? [])
        return response
      },
    }),

    txnPessimisticRollback: simpleHandler('txnPessimisticRollback', 'pessimisticRollback', keysOf, (request) => {
      checkRequired({ start_ts: request.startTs, for_update_ts: request.forUpdateTs })
      checkCount(request.keys.length, 'keys')
    }),

    txnHeartBeat: simpleHandler(
      'txnHeartBeat',
      'heartBeat',
      ({ primaryLock }) => [primaryLock],
      ({ primaryLock, startTs, adviseLockTtl }) => {
        checkRequired({ primary_lock: primaryLock, start_ts: startTs })
        checkNotZero({ advise_lock_ttl: adviseLockTtl })
      },
    ),

    txnCheckSecondaryLocks: simpleHandler(
      'txnCheckSecondaryLocks',
      'checkSecondaryLocks',
      keysOf,
      ({ startTs, keys }) => {
        checkRequired({ start_ts: startTs })
        checkCount(keys.length, 'keys')
      },
    ),

    txnGc: regionHandler('txnGc', context, {
      kind: 'write',
      async execute(request, call) {
        const { region } = call
        checkRequest(call, request, [], () => {
          checkRequired({ safe_point_ts: request.safePointTs })
        })
        // Cap the safe point at the current time, or new transactions would start below it and could not read or lock.
        const nowTs = timestampAt(clock.wallTimeMs())
        const safePoint = request.safePointTs < nowTs ? request.safePointTs : nowTs
        const collector = storage.collectorOf(region)
        // An engine without a collector keeps all versions.
        if (collector === undefined && storage.leadsAlone(region)) return {}
        if (collector === undefined) throw notLeader(region.id, storage.statusOf(region)?.leaderPeerId ?? 0)
        await collector.collect(call, safePoint, () => Promise.resolve())
        return {}
      },
    }),

    txnDeleteRange: regionHandler('txnDeleteRange', context, {
      kind: 'write',
      async execute(request, call) {
        const requestedRange = { start: request.startKey, end: request.endKey }
        checkRequest(call, request, [], () => {
          checkRangeOrder(requestedRange, Errno.ERANGE_INVALID)
          if (checkRange(requestedRange, server.limits)) checkRangeInRegion(call.region, requestedRange)
        })
        const range = intersectRanges(requestedRange, call.region.range)
        if (range === undefined) return {}
        if (call.region.peers.length > 1)
          throw fatalRequestError('TxnDeleteRange', text('requestErrors.fatal.deleteRange'))
        return transact(call, { case: 'deleteRange', value: { ...request, startKey: range.start, endKey: range.end } })
      },
    }),
  }

  /**
   * Yields the keys that some transactions have locked in the region, by transaction and oldest first, in batches that
   * fit in one request.
   */
  async function* scanLockedKeys(
    call: RegionRequestContext,
    commitTsByStartTs: ReadonlyMap<bigint, bigint>,
  ): AsyncGenerator<readonly [bigint, readonly Uint8Array[]]> {
    const { region } = call
    const transactions = storage.transactionsOf(region)
    const maxStartTs = [...commitTsByStartTs.keys()].reduce((greatest, ts) => (ts > greatest ? ts : greatest), 0n)
    let remainingRange = region.range
    for (let hasMore = true; hasMore;) {
      const page = await transactions.readTransactions(call, { range: remainingRange }, (reader) =>
        reader.scanLocks(remainingRange, maxStartTs + 1n, MAX_REQUEST_KEYS),
      )
      const matchingLocks = page.locks.filter(({ lockTs }) => commitTsByStartTs.has(lockTs))
      matchingLocks.sort((one, other) => Number(one.lockTs - other.lockTs))
      for (const [ts, locks] of groupBy(matchingLocks, ({ lockTs }) => lockTs)) yield [ts, locks.map(({ key }) => key)]
      const lastKey = page.locks.at(-1)?.key
      hasMore = page.hasMore && lastKey !== undefined
      if (lastKey !== undefined) remainingRange = { start: keyAfter(lastKey), end: remainingRange.end }
    }
  }
}
