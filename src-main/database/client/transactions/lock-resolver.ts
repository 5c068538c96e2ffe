// A client that meets the lock of another transaction cannot know whether that transaction's client is still alive.
// Each lock names the primary key of its transaction, and that key decides: we ask its store whether the transaction
// has committed, was rolled back, or has outlived its lock. If it has ended, we commit or roll back the lock that we
// met in the same way. With asynchronous commit, the primary key alone cannot decide, so we also check the other keys:
// the transaction has committed if one of them is committed or all are locked.

import { create } from '@bufbuild/protobuf'
import type { LockInfo, TxnCheckTxnStatusResponse } from '../../rpc/generated/dingodb/store_pb'
import { Action, Op, StoreService, TxnCheckTxnStatusResponseSchema } from '../../rpc/generated/dingodb/store_pb'
import { keyAfter } from '../../../base/bytes/bytes'
import { pushAll } from '../../../base/collections'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { text } from '../../../words/database/text'
import type { ClientCore } from '../client-core'
import type { Deadline } from '../calls/deadline'
import type { CallForItems } from '../kv-client'
import { forEachRegion } from '../kv-client'
import type { RegionRoute } from '../regions/region-route'
import { retryPauseMs } from '../calls/retry-policy'
import type { isolated } from './transaction-calls'
import { callRegion, newTimestamp, physicalMs } from './transaction-calls'

/** The locks of a smaller transaction are resolved key by key, as in TiKV's client. */
const MANY_KEYS = 16n
/** Stores accept at most 4,096. */
const KEYS_PER_CALL = 1_000

interface Question {
  readonly callerStartTs: bigint
  /** Whether to end the transaction even if it is alive. */
  readonly mustEnd: boolean
}

/** How a transaction has ended: committed at a timestamp, or rolled back with 0. */
interface Ended {
  readonly commitTs: bigint
}

/** Removes locks of transactions that have ended, or whose client is gone. */
export class LockResolver {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /**
   * Finds out about the transaction that holds a lock, and removes the lock if it has ended.
   *
   * @param callerStartTs of the transaction that has met the lock
   * @returns `gone`: repeat the request. `passed`: the transaction will commit above `callerStartTs`, so a read may ignore it.
   * `alive`: wait
   */
  async resolve(lock: LockInfo, callerStartTs: bigint, deadline: Deadline): Promise<'gone' | 'passed' | 'alive'> {
    try {
      return await this.#resolve(lock, callerStartTs, deadline)
    } catch (thrown) {
      // A region of the transaction has just been dropped: look again.
      if (SandboxError.is(thrown, 'CLIENT_NO_REGION')) return 'alive'
      throw thrown
    }
  }

  /**
   * Ends a transaction even if it still looks alive: rolls it back, unless its primary key says that it has committed. Then removes
   * its locks.
   *
   * @param locks of one transaction, at least one
   * @returns when it committed; 0 if it was rolled back
   */
  async end(locks: readonly [LockInfo, ...LockInfo[]], deadline: Deadline): Promise<bigint> {
    const [lock] = locks
    const { lockTs } = lock
    for (let attempts = 1; ; attempts += 1) {
      // The check moves the transaction's commit after `callerStartTs`, so pass its own start.
      const { primary, ended } = await this.#askPrimary(lock, { callerStartTs: lockTs, mustEnd: true }, deadline)
      if (ended !== undefined) {
        await this.#removeAll(locks, ended, deadline)
        return ended.commitTs
      }
      // The transaction may commit first. So check the primary key again: it decides about the other keys.
      await this.#rollBack(primary, deadline)
      const pauseMs = retryPauseMs(attempts, this.#core.random)
      if (attempts > 1)
        await deadline.pause(pauseMs, undefined, text('requestErrors.ending', { transaction: String(lockTs) }))
    }
  }

  async #resolve(lock: LockInfo, callerStartTs: bigint, deadline: Deadline): Promise<'gone' | 'passed' | 'alive'> {
    const { ended, action } = await this.#askPrimary(lock, { callerStartTs, mustEnd: false }, deadline)
    if (ended !== undefined) {
      await this.#remove(lock, ended, deadline)
      return 'gone'
    }
    return action === Action.MinCommitTSPushed ? 'passed' : 'alive'
  }

  /** @returns `primary`: a lock that names the primary key */
  async #askPrimary(lock: LockInfo, question: Question, deadline: Deadline) {
    let status = await this.#statusOf(lock, question, deadline, false)
    // Some clients choose another primary key after they have locked the first rows.
    const other = status.txnResult?.primaryMismatch?.lockInfo
    if (other !== undefined) status = await this.#statusOf(other, question, deadline, false)
    const primary = other ?? lock
    return { primary, ended: await this.#endOf(primary, question, status, deadline), action: status.action }
  }

  async #statusOf(
    { primaryLock: primaryKey, lockTs, lockTtl }: LockInfo,
    { callerStartTs, mustEnd }: Question,
    deadline: Deadline,
    forceSyncCommit: boolean,
  ): Promise<TxnCheckTxnStatusResponse> {
    const currentTs = await newTimestamp(this.#core, deadline)
    // Before, the primary key may still get its lock.
    const rollbackIfNotExist = mustEnd || lockTtl < physicalMs(currentTs)
    const asked = { primaryKey, lockTs, callerStartTs, currentTs, forceSyncCommit, rollbackIfNotExist }
    if ((await this.#withRegion([primaryKey], deadline)).length === 0) {
      // There is no record any more that says whether it was committed.
      const action = rollbackIfNotExist ? Action.LockNotExistRollback : Action.NoAction
      return create(TxnCheckTxnStatusResponseSchema, { action })
    }
    const { txnCheckTxnStatus } = StoreService.method
    return callRegion(this.#core, txnCheckTxnStatus, primaryKey, (context) => ({ context, ...asked }), deadline) // @stage client.checkStatus
  }

  /** Undefined if it can still commit or roll back. */
  async #endOf(
    lock: LockInfo,
    question: Question,
    { commitTs, action, txnResult }: TxnCheckTxnStatusResponse,
    deadline: Deadline,
  ): Promise<Ended | undefined> {
    if (commitTs > 0n) return { commitTs }
    if (action === Action.LockNotExistRollback || action === Action.TTLExpireRollback) return { commitTs: 0n }
    const primary = txnResult?.locked
    if (primary?.useAsyncCommit !== true) return undefined
    const isAlive = primary.lockTtl >= physicalMs(await newTimestamp(this.#core, deadline))
    if (isAlive && !question.mustEnd) return undefined
    const ended = await this.#endOfAsyncCommit(primary, deadline)
    if (ended !== 'ordinary') return ended
    const status = await this.#statusOf(lock, question, deadline, true)
    return this.#endOf(lock, question, status, deadline)
  }

  /** A transaction with asynchronous commit is committed if all its keys are locked. */
  async #endOfAsyncCommit(primary: LockInfo, deadline: Deadline): Promise<Ended | 'ordinary'> {
    const { lockTs: startTs } = primary
    const secondaries = await this.#withRegion(primary.secondaries, deadline)
    const locks = [primary]
    let committedAt = 0n
    const { txnCheckSecondaryLocks } = StoreService.method
    await forEachRegion(this.#core, secondaries, keyItself, deadline.callOptions(), async (take, first) => {
      const request = (context: Parameters<typeof isolated>[0], route: Parameters<typeof take>[0]) => {
        return { context, startTs, keys: take(route) }
      }
      const found = await callRegion(this.#core, txnCheckSecondaryLocks, first, request, deadline)
      pushAll(locks, found.locks)
      if (found.commitTs > 0n) committedAt = found.commitTs
    })
    if (committedAt > 0n) return { commitTs: committedAt }
    if (locks.length <= secondaries.length) return { commitTs: 0n }
    if (locks.some(({ useAsyncCommit }) => !useAsyncCommit)) return 'ordinary'
    return { commitTs: locks.reduce((greatest, { minCommitTs: ts }) => (ts > greatest ? ts : greatest), 0n) }
  }

  async #rollBack({ primaryLock: key, lockTs: startTs }: LockInfo, deadline: Deadline): Promise<void> {
    const { txnBatchRollback, txnPessimisticRollback } = StoreService.method
    const keys = [key]
    const rollback = { startTs, keys }
    const answer = await callRegion(
      this.#core,
      txnBatchRollback,
      key,
      (context) => ({ context, ...rollback }),
      deadline,
    )
    const held = answer.txnResult?.locked
    if (held?.lockTs !== startTs) return
    // DingoDB refuses to roll back a row that was only locked.
    const release = { startTs, forUpdateTs: held.forUpdateTs, keys }
    await callRegion(this.#core, txnPessimisticRollback, key, (context) => ({ context, ...release }), deadline)
  }

  async #removeAll(locks: readonly LockInfo[], { commitTs }: Ended, deadline: Deadline): Promise<void> {
    const { txnResolveLock, txnPessimisticRollback } = StoreService.method
    const startTs = locks[0]?.lockTs ?? 0n
    const reserved = locks.filter(isReserved)
    const forUpdateTs = reserved.reduce((latest, lock) => (lock.forUpdateTs > latest ? lock.forUpdateTs : latest), 0n)
    const written = locks.filter((lock) => !isReserved(lock))
    const core = this.#core
    const options = deadline.callOptions()
    const resolve: CallForItems<LockInfo> = async (take, first) => {
      const keysIn = (route: RegionRoute) => take(route).map(keyOf)
      const request = { startTs, commitTs }
      await callRegion(
        core,
        txnResolveLock,
        first,
        (context, at) => ({ context, ...request, keys: keysIn(at) }),
        deadline,
      )
    }
    const release: CallForItems<LockInfo> = async (take, first) => {
      const keysIn = (route: RegionRoute) => take(route).map(keyOf)
      const request = { startTs, forUpdateTs }
      await callRegion(
        core,
        txnPessimisticRollback,
        first,
        (context, at) => ({ context, ...request, keys: keysIn(at) }),
        deadline,
      )
    }
    await forEachRegion(core, written, keyOf, options, resolve, KEYS_PER_CALL)
    await forEachRegion(core, reserved, keyOf, options, release, KEYS_PER_CALL)
  }

  async #remove(
    { key, lockTs: startTs, lockType, forUpdateTs, txnSize }: LockInfo,
    { commitTs }: Ended,
    deadline: Deadline,
  ): Promise<void> {
    const { txnResolveLock, txnPessimisticRollback } = StoreService.method
    if (lockType === Op.Lock) {
      // It has no value to commit.
      const release = { startTs, forUpdateTs, keys: [key] }
      await callRegion(this.#core, txnPessimisticRollback, key, (context) => ({ context, ...release }), deadline)
      return
    }
    // Without keys, the store looks for all locks of the transaction in the region.
    const resolved = { startTs, commitTs, keys: txnSize < MANY_KEYS ? [key] : [] }
    await callRegion(this.#core, txnResolveLock, key, (context) => ({ context, ...resolved }), deadline) // @stage client.resolveLock
  }

  /** Returns the keys that still have a region, which leaves out those whose table was dropped. */
  async #withRegion(keys: readonly Uint8Array[], deadline: Deadline): Promise<readonly Uint8Array[]> {
    const found = []
    for (const key of keys) {
      if ((await this.#core.firstHeldKey({ start: key, end: keyAfter(key) }, deadline)) !== undefined) found.push(key)
    }
    return found
  }
}

const keyOf = ({ key }: LockInfo): Uint8Array => key
/** Whether a pessimistic transaction has locked the row, but not written it yet. */
const isReserved = ({ lockType }: LockInfo): boolean => lockType === Op.Lock
const keyItself = (key: Uint8Array): Uint8Array => key
