// A client that meets the lock of another transaction cannot know whether that transaction's client is still alive.
// Each lock names the primary key of its transaction, and that key decides: we ask its store whether the transaction
// has committed, was rolled back, or has outlived its lock. If it has ended, we commit or roll back the lock that we
// met in the same way. With asynchronous commit, the primary key alone cannot decide, so we also check the other keys:
// the transaction has committed if one of them is committed or all are locked.
//
// A store may have garbage-collected the deciding record. The coordinators resolve all older locks before they allow
// that, so a lock that is still there comes from a late prewrite, and we roll it back.

import { create } from '@bufbuild/protobuf'
import { keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { groupBy, pushAll } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { rangeContains } from '#database/model/key-range'
import { text } from '#locales/database/text'
import {
  Action,
  StoreService,
  TxnCheckTxnStatusResponseSchema,
  type LockInfo,
  type TxnCheckTxnStatusResponse,
} from '#proto/dingodb/store_pb'
import { RetryBackOff } from '../calls/back-off'
import type { Deadline } from '../calls/deadline'
import type { ClientCore } from '../client-core'
import { RegionClient } from '../regions/region-client'
import type { TransactionalReads } from '../transactional-reads'
import { isPessimisticLock, releaseLocks, resolveKeys, rollBackKeys } from './remove-locks'
import { callRegion, callRegions, newTimestamp, physicalMs } from './transaction-calls'
import { isCommitForgotten } from './transaction-errors'

/** The size from which a transaction's locks are resolved region by region instead of key by key, as in TiKV's client. */
const LARGE_TRANSACTION_KEYS = 16n
/** The maximum number of additional locks that a blocked request removes, so that it has time left for its own work. */
const MAX_FURTHER_LOCKS = 4_096
const LOCKS_PER_PAGE = 1_000

/** Locks of one transaction. */
type Locks = readonly [LockInfo, ...LockInfo[]]

interface StatusQuery {
  readonly callerStartTs: bigint
  /** Whether to end the transaction even if it is alive. */
  readonly mustEnd: boolean
}

/** The outcome of a transaction: its commit timestamp, or 0 if it was rolled back. */
interface TransactionOutcome {
  readonly commitTs: bigint
}

/** Resolves Percolator locks: it removes the locks of transactions that have ended or whose client is gone. */
export class LockResolver {
  readonly #core: ClientCore
  readonly #reads: TransactionalReads

  constructor(core: ClientCore, reads: TransactionalReads) {
    this.#reads = reads
    this.#core = core
  }

  /**
   * Checks the status of the transaction that holds some locks, and removes them if it has ended.
   *
   * @param locks all name the same transaction and primary key; see {@link groupByTransaction}
   * @param callerStartTs a timestamp from the coordinators. A transaction that is alive can only commit after it.
   * @returns `gone`: repeat the request. `passed`: the transaction will commit above `callerStartTs`, so a read may ignore it.
   * `alive`: wait
   */
  async resolve(locks: Locks, callerStartTs: bigint, deadline: Deadline): Promise<'gone' | 'passed' | 'alive'> {
    try {
      const { ended, action } = await this.#checkPrimary(locks[0], { callerStartTs, mustEnd: false }, deadline)
      if (ended === undefined) return action === Action.MinCommitTSPushed ? 'passed' : 'alive'
      await this.#removeLocks([...locks, ...(await this.#findFurtherLocks(locks, deadline))], ended, deadline)
      return 'gone'
    } catch (thrown) {
      // A region of the transaction was dropped, or the coordinators cannot find it yet.
      if (SandboxError.is(thrown, 'CLIENT_NO_REGION')) return 'alive'
      throw thrown
    }
  }

  /**
   * Forces the transaction of these locks to end, and removes them. It is rolled back unless its primary key has
   * committed.
   * @returns the commit timestamp, or 0 if the transaction was rolled back
   */
  async forceResolve(locks: Locks, deadline: Deadline): Promise<bigint> {
    let commitTs = 0n
    // A row that was only locked can name a primary key that the transaction has given up.
    for (const group of groupByTransaction(locks)) {
      const outcome = await this.#endAtPrimary(group[0], deadline)
      await this.#removeLocks(group, outcome, deadline)
      if (outcome.commitTs > 0n) commitTs = outcome.commitTs
    }
    return commitTs
  }

  /** Removes the primary key's lock until the transaction has an outcome, and returns that outcome. */
  async #endAtPrimary(blockingLock: LockInfo, deadline: Deadline): Promise<TransactionOutcome> {
    const { lockTs } = blockingLock
    let lock: LockInfo | undefined
    const backOff = new RetryBackOff(deadline, this.#core.random)
    for (let attempts = 0; ; attempts += 1) {
      // The check pushes the transaction's commit above `callerStartTs`. Its own start timestamp has no such effect.
      const { primary, ended } = await this.#checkPrimary(
        blockingLock,
        { callerStartTs: lockTs, mustEnd: true },
        deadline,
      )
      if (ended !== undefined) return ended
      // Remove only a lock that was read before the check: a prewrite since then may have completed an async commit.
      if (lock?.lockTs === lockTs) {
        if (isPessimisticLock(lock)) await releaseLocks(this.#core, lockTs, [lock], deadline)
        else await rollBackKeys(this.#core, lockTs, [lock.key], deadline)
      }
      lock = await this.lockOf(primary.primaryLock, deadline)
      if (attempts <= 1) continue
      await backOff.pause(() =>
        deadline.timeoutError(undefined, text('requestErrors.ending', { transaction: String(lockTs) })),
      )
    }
  }

  /** Returns the lock of a key, or undefined if it has none. */
  lockOf(key: Uint8Array, deadline: Deadline): Promise<LockInfo | undefined> {
    return this.#reads.lockOf(key, deadline.callOptions())
  }

  /** Checks a transaction's status at its primary key. The returned `primary` is a lock that names that key. */
  async #checkPrimary(lock: LockInfo, query: StatusQuery, deadline: Deadline) {
    let status = await this.#fetchStatus(lock, query, deadline, false)
    // Some clients choose another primary key after they have locked the first rows.
    const actualPrimaryLock = status.txnResult?.primaryMismatch?.lockInfo
    if (actualPrimaryLock !== undefined) status = await this.#fetchStatus(actualPrimaryLock, query, deadline, false)
    const primary = actualPrimaryLock ?? lock
    return { primary, ended: await this.#outcomeOf(primary, query, status, deadline), action: status.action }
  }

  async #fetchStatus(
    { primaryLock: primaryKey, lockTs, lockTtl }: LockInfo,
    { callerStartTs, mustEnd }: StatusQuery,
    deadline: Deadline,
    forceSyncCommit: boolean,
  ): Promise<TxnCheckTxnStatusResponse> {
    const currentTs = await newTimestamp(this.#core, deadline)
    // Until the TTL has expired, the primary key may still get its lock.
    const rollbackIfNotExist = mustEnd || lockTtl < physicalMs(currentTs)
    const check = { primaryKey, lockTs, callerStartTs, currentTs, forceSyncCommit, rollbackIfNotExist }
    if (rollbackIfNotExist && (await this.#keysWithRegion([primaryKey], deadline)).length === 0) {
      // The primary key's region is gone, and with it any record of a commit.
      return create(TxnCheckTxnStatusResponseSchema, { action: Action.LockNotExistRollback })
    }
    const { txnCheckTxnStatus } = StoreService.method
    const status = callRegion(this.#core, txnCheckTxnStatus, primaryKey, (context) => ({ context, ...check }), deadline) // @stage client.checkStatus
    return status.catch((thrown: unknown) => {
      if (!isCommitForgotten(thrown)) throw thrown
      return create(TxnCheckTxnStatusResponseSchema, { action: Action.LockNotExistRollback })
    })
  }

  /** Derives a transaction's outcome from its status, or returns undefined if it can still commit or roll back. */
  async #outcomeOf(
    lock: LockInfo,
    query: StatusQuery,
    { commitTs, action, txnResult }: TxnCheckTxnStatusResponse,
    deadline: Deadline,
  ): Promise<TransactionOutcome | undefined> {
    if (commitTs > 0n) return { commitTs }
    if (action === Action.LockNotExistRollback || action === Action.TTLExpireRollback) return { commitTs: 0n }
    const primary = txnResult?.locked
    if (primary?.useAsyncCommit !== true) return undefined
    const isAlive = primary.lockTtl >= physicalMs(await newTimestamp(this.#core, deadline))
    if (isAlive && !query.mustEnd) return undefined
    const outcome = await this.#asyncCommitOutcome(primary, deadline)
    if (outcome !== 'ordinary') return outcome
    const status = await this.#fetchStatus(lock, query, deadline, true)
    return this.#outcomeOf(lock, query, status, deadline)
  }

  /**
   * Decides an async commit, which has committed if all its keys are locked. Returns `ordinary` if the transaction fell
   * back to two-phase commit.
   */
  async #asyncCommitOutcome(primary: LockInfo, deadline: Deadline): Promise<TransactionOutcome | 'ordinary'> {
    const { lockTs: startTs } = primary
    const secondaries = await this.#keysWithRegion(primary.secondaries, deadline)
    const locks = [primary]
    let secondaryCommitTs = 0n
    const { txnCheckSecondaryLocks } = StoreService.method
    const pessimisticLocks: LockInfo[] = []
    await callRegions(this.#core, txnCheckSecondaryLocks, { startTs, keys: secondaries }, deadline, (response) => {
      pushAll(locks, response.locks)
      if (response.commitTs > 0n) secondaryCommitTs = response.commitTs
      if (response.txnResult?.locked !== undefined) pessimisticLocks.push(response.txnResult.locked)
    }).catch((thrown: unknown) => {
      // The keys of that region count as not locked.
      if (!isCommitForgotten(thrown)) throw thrown
    })
    if (secondaryCommitTs > 0n) return { commitTs: secondaryCommitTs }
    if (pessimisticLocks.length > 0) {
      // The store has decided nothing: the prewrite of these rows could still arrive, and complete the commit.
      await releaseLocks(this.#core, startTs, pessimisticLocks, deadline)
      return this.#asyncCommitOutcome(primary, deadline)
    }
    if (locks.length <= secondaries.length) return { commitTs: 0n }
    if (locks.some(({ useAsyncCommit }) => !useAsyncCommit)) return 'ordinary'
    return { commitTs: locks.reduce((maxTs, { minCommitTs: ts }) => (ts > maxTs ? ts : maxTs), 0n) }
  }

  async #removeLocks(locks: Locks, { commitTs }: TransactionOutcome, deadline: Deadline): Promise<void> {
    const startTs = locks[0].lockTs
    const keys = locks.filter((lock) => !isPessimisticLock(lock)).map(({ key }) => key)
    await resolveKeys(this.#core, { startTs, commitTs, keys }, deadline)
    await releaseLocks(this.#core, startTs, locks.filter(isPessimisticLock), deadline)
  }

  /** Returns other locks that a large transaction has in the same region. Finding them one by one would be slow. */
  async #findFurtherLocks(locks: Locks, deadline: Deadline): Promise<readonly LockInfo[]> {
    const [{ key, lockTs, txnSize }] = locks
    if (txnSize < LARGE_TRANSACTION_KEYS) return []
    const knownKeys = new Set(locks.map((lock) => bytesToHex(lock.key)))
    const { range } = await this.#core.routeOf(key, deadline)
    const furtherLocks = []
    for await (const lock of this.#reads.locks(range, { ...deadline.callOptions(), pageSize: LOCKS_PER_PAGE })) {
      if (lock.lockTs === lockTs && !knownKeys.has(bytesToHex(lock.key))) furtherLocks.push(lock)
      if (furtherLocks.length === MAX_FURTHER_LOCKS) break
    }
    return furtherLocks
  }

  /** Returns the keys that still have a region, which leaves out those whose table was dropped. */
  async #keysWithRegion(keys: readonly Uint8Array[], deadline: Deadline): Promise<readonly Uint8Array[]> {
    for (const key of keys) {
      if ((await this.#core.firstCoveredKey({ start: key, end: keyAfter(key) }, deadline)) !== undefined) continue
      // Confirm with the full region map: a new leader of DingoDB's coordinators answers lookups before it has rebuilt
      // its index of ranges.
      const regions = await new RegionClient(this.#core).list(deadline.callOptions())
      const ranges = regions.filter(({ entry }) => entry.state !== 'REGION_DELETING').map(({ entry }) => entry.range)
      return keys.filter((candidateKey) => ranges.some((range) => rangeContains(range, candidateKey)))
    }
    return keys
  }
}

/** Groups locks by their transaction and its primary key. One status check decides a whole group. */
export function groupByTransaction(locks: readonly LockInfo[]): readonly Locks[] {
  const groups = groupBy(locks, ({ lockTs, primaryLock }) => `${lockTs} ${bytesToHex(primaryLock)}`)
  return [...groups.values()] as Array<[LockInfo, ...LockInfo[]]>
}
