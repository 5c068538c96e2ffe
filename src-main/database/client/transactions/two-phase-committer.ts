// The client's side of Percolator's two-phase commit. Read decide-transaction.ts first, for the locks and records.
//
// The client directs the commit, but saves nothing: if it dies, others finish its work from the locks
// (lock-resolver.ts). The hard part is reporting the true outcome when responses get lost. That depends on whether
// the client may have passed the COMMIT POINT, after which other clients treat the transaction as committed:
//
//   protocol           used for                        commit point                   commit_ts
//   two-phase commit   any transaction                 the primary key is committed   from the TSO, by the client
//   one-phase (1PC)    keys that fit in one prewrite   that prewrite is applied       from the TSO, by the leader
//   async commit       2 to 255 keys                   the last key is prewritten     the greatest of the leaders'
//
// A store can decline the two faster protocols. The client then continues with an ordinary commit.
//
// EXAMPLE
//
// A transaction with start_ts 20 writes ada, its primary key, and zoe, in another region. It uses two phases:
//
//   step                           if no response comes, despite retries
//   a. prewrite ada, then zoe      roll back, and report a failure
//   b. fetch the commit_ts 30      roll back, and report a failure
//   c. commit ada at 30            leave the locks, and report CLIENT_OUTCOME_UNKNOWN
//   d. commit zoe at 30            do nothing: the caller got 30 after c, and the next reader commits zoe
//
// With async commit, the two leaders might answer step a with 28 and 29. The transaction is then committed at 29, and
// the caller waits for no further step. However, even a lost response in step a leaves the outcome unknown.
//
// INVARIANTS
//
// 1. The primary key gets a commit record, because other clients look for the outcome there.
//    Asserted in two-phase-committer.ts: "a transaction writes its primary key".
// 2. In two phases, `run` fetches commit_ts after all prewrites. So each reader above it meets a lock or a record.
// 3. The client does not roll back if an unanswered request may have committed the transaction (`#mayBeCommitted`).
// 4. A prewrite waits only for older transactions, so prewrites cannot deadlock (`#waitForLocks`).
//
// SOURCES
//
// The Percolator paper (Peng and Dabek, OSDI 2010), §2.2. 1PC and async commit are TiKV's extensions.

import { create, type MessageInitShape } from '@bufbuild/protobuf'
import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { markCovered } from '#base/coverage-points'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { rangeContains } from '#database/model/key-range'
import { text } from '#locales/database/text'
import {
  LockInfoSchema,
  StoreService,
  TxnPrewriteRequest_PessimisticCheck as PessimisticCheck,
  type ContextSchema,
  type LockInfo,
  type Mutation,
  type TxnPrewriteResponse,
  type TxnResultInfo,
} from '#proto/dingodb/store_pb'
import { PollBackOff } from '../calls/back-off'
import { MAX_KEYS_PER_CALL } from '../calls/call-sizes'
import type { Deadline } from '../calls/deadline'
import type { ClientCore } from '../client-core'
import { InspectionClient } from '../inspection-client'
import { forEachRegion, type BatchSender } from '../kv-client'
import { outcomeUnknown } from '../regions/region-caller'
import type { RegionRoute } from '../regions/region-route'
import { groupByTransaction, type LockResolver } from './lock-resolver'
import { releaseLocks, resolveKeys, rollBackKeys, type PessimisticLock } from './remove-locks'
import { callRegionWithRoute, callRegion, withSnapshotIsolation, newTimestamp } from './transaction-calls'
import {
  keyExistsError,
  conflictError,
  conflictFromResult,
  lateRequestConflict,
  rowLockedError,
} from './transaction-errors'

/** Transactions with this many keys or more do not use async commit. DingoDB's C++ client has the same limit. */
const ASYNC_COMMIT_KEY_LIMIT = 256
/** The time limit for cleaning up locks after the caller has received the outcome. */
const CLEANUP_TIMEOUT_MS = 20_000

/** The writes and locks of a transaction that is about to commit. */
export interface CommitInput {
  readonly startTs: bigint
  /** The key whose lock decides whether the transaction has committed. */
  readonly primaryKey: Uint8Array
  readonly writes: readonly Mutation[]
  /** The pessimistic locks of the transaction, by key in hex. */
  readonly locked: ReadonlyMap<string, PessimisticLock>
  readonly lockTtl: () => bigint
  /** Keeps the transaction's locks alive. It is called after each prewrite, beginning with that of the primary key. */
  readonly keepAlive: (primaryKey: Uint8Array) => void
  readonly mayCommitEarly: boolean
}

/**
 * Commits one transaction. It uses 1PC and async commit only with sandbox stores: DingoDB's would choose the commit
 * timestamp without the TSO, and the rollback of a transaction that began at that timestamp would erase the commit.
 */
export class TwoPhaseCommitter {
  readonly #core: ClientCore
  readonly #resolver: LockResolver
  readonly #input: CommitInput
  readonly #primaryKey: Uint8Array
  #commitsEarly = false
  /** Whether a call has been sent that may have committed the transaction even if its response is lost. */
  #mayBeCommitted = false
  /**
   * The keys that a prewrite with a lost response may have locked. If a split moves some to a later call, that call's
   * failure proves nothing.
   */
  readonly #keysInDoubt = new Set<Uint8Array>()
  /** The timestamp of a one-phase commit, or 0 if there has been none. */
  #onePcCommitTs = 0n
  /** The first definite failure of a prewrite, after which the transaction cannot commit. */
  #refusal: unknown
  /** The timestamp of an async commit, or 0 as soon as one key needs an ordinary commit. */
  #asyncCommitTs: bigint | undefined
  /** Resolves to whether all locks were removed. If not, other transactions resolve the rest. */
  finished = Promise.resolve(true)

  constructor(core: ClientCore, resolver: LockResolver, input: CommitInput) {
    this.#core = core
    this.#resolver = resolver
    this.#input = input
    this.#primaryKey = input.primaryKey
    assert(!input.writes.every(this.#isSecondary), 'a transaction writes its primary key')
  }

  /**
   * Commits the transaction, and returns its commit timestamp.
   * @throws SandboxError see `Transaction.commit`
   */
  async run(deadline: Deadline): Promise<bigint> {
    try {
      this.#commitsEarly = this.#input.mayCommitEarly && (await this.#isSandbox(deadline))
      await this.#prewriteAll(deadline)
      if (this.#onePcCommitTs > 0n) return this.#onePcCommitTs
      const asyncCommitTs = this.#asyncCommitTs ?? 0n
      const commitTs = asyncCommitTs > 0n ? asyncCommitTs : await this.#commitPrimary(deadline)
      const { writes } = this.#input
      const uncommittedWrites = asyncCommitTs > 0n ? writes : writes.filter(this.#isSecondary)
      this.finished = this.#commitSecondaries(uncommittedWrites, commitTs, deadline)
      return commitTs
    } catch (thrown) {
      const reason = this.#refusal ?? thrown
      const isOutcomeUnknown = SandboxError.is(reason, 'CLIENT_OUTCOME_UNKNOWN')
      // Do not roll back: another client may already treat the transaction as committed.
      if (isOutcomeUnknown && this.#mayBeCommitted) {
        markCovered('a client does not learn whether its transaction is committed')
        const startTs = String(this.#input.startTs)
        const { text: what = [], advice, details, cause } = reason
        const message = [what, text('requestErrors.startTs', { startTs })]
        throw new SandboxError(reason.code, message, { advice, details: { ...details, startTs }, cause })
      }
      this.finished = this.#rollBack(deadline)
      if (!isOutcomeUnknown) throw reason
      if (SandboxError.is(reason.cause, 'CANCELLED') || SandboxError.is(reason.cause, 'RPC_FAILED')) throw reason.cause
      throw deadline.timeoutError(reason.cause, text('requestErrors.rolledBackBecause'))
    }
  }

  #isSandbox(deadline: Deadline): Promise<boolean> {
    return new InspectionClient(this.#core).isSandbox(deadline.callOptions())
  }

  readonly #isSecondary = ({ key }: Mutation): boolean => compareBytes(key, this.#primaryKey) !== 0

  /**
   * Prewrites all keys. The primary key's region comes first, because other clients check the transaction's status there.
   * Rivals also queue up there, instead of each locking a part of the rows.
   */
  async #prewriteAll(deadline: Deadline): Promise<void> {
    const { writes } = this.#input
    const primaryRoute = await this.#core.routeOf(this.#primaryKey, deadline)
    const isFirst = ({ key }: Mutation) => rangeContains(primaryRoute.range, key)
    const prewrite = (batch: readonly Mutation[]) =>
      forEachRegion(
        this.#core,
        batch,
        keyOf,
        deadline.callOptions(),
        (takeMutations, key) => this.#prewriteRegion(takeMutations, key, deadline).catch(this.#recordAndRethrow),
        MAX_KEYS_PER_CALL,
        ({ key, value }) => key.length + value.length,
      )
    const isPrimary = (write: Mutation) => !this.#isSecondary(write)
    await prewrite([...writes.filter(isPrimary), ...writes.filter((write) => isFirst(write) && !isPrimary(write))])
    if (this.#onePcCommitTs > 0n) return
    await prewrite(writes.filter((write) => !isFirst(write) && !isPrimary(write)))
  }

  readonly #recordAndRethrow = (thrown: unknown): never => {
    if (!SandboxError.is(thrown, 'CLIENT_OUTCOME_UNKNOWN')) this.#refusal ??= thrown
    throw thrown
  }

  /** Prewrites one region's keys, and retries while the locks of older transactions block them. */
  async #prewriteRegion(
    take: (route: RegionRoute) => readonly Mutation[],
    key: Uint8Array,
    deadline: Deadline,
  ): Promise<void> {
    const { startTs, keepAlive } = this.#input
    const backOff = new PollBackOff(deadline, text('requestErrors.locking', { key: text.key(key) }))
    for (;;) {
      const { txnResult, keysAlreadyExist, onePcCommitTs, minCommitTs } = await this.#sendPrewrite(take, key, deadline)
      if (keysAlreadyExist[0] !== undefined) throw keyExistsError(keysAlreadyExist[0].key)
      // The transaction's own lock is a conflict too: its `for_update_ts` is unexpected, so a newer value may have been missed.
      const conflict = txnResult.find(({ locked }) => locked === undefined || locked.lockTs === startTs)
      if (conflict !== undefined) throw conflictFromResult(conflict)
      if (txnResult.length === 0) {
        this.#onePcCommitTs = onePcCommitTs
        if (onePcCommitTs === 0n) keepAlive(this.#primaryKey)
        const known = this.#asyncCommitTs ?? minCommitTs
        this.#asyncCommitTs = known === 0n || minCommitTs === 0n ? 0n : known > minCommitTs ? known : minCommitTs
        return
      }
      const blockingLocks = txnResult.flatMap(({ locked }) => locked ?? [])
      await this.#waitForLocks(blockingLocks, backOff, deadline).catch((thrown: unknown) => {
        throw this.#mayBeCommitted ? this.#unknownOutcomeIfInDoubt(key, thrown) : thrown
      })
    }
  }

  /** Removes the locks of ended transactions, and pauses if others remain. */
  async #waitForLocks(blockingLocks: readonly LockInfo[], backOff: PollBackOff, deadline: Deadline): Promise<void> {
    const { startTs } = this.#input
    const lockGroups = groupByTransaction(blockingLocks)
    const outcomes = await Promise.all(lockGroups.map((locks) => this.#resolver.resolve(locks, startTs, deadline)))
    const remainingLocks = lockGroups.filter((_locks, position) => outcomes[position] !== 'gone').flat()
    // To prevent deadlocks, a transaction waits only for older ones.
    const newerLock = remainingLocks.find(({ lockTs }) => lockTs > startTs)
    if (newerLock !== undefined) {
      markCovered('a transaction gives way to a newer one')
      throw conflictError(newerLock.key, text('requestErrors.newerLock', { key: text.key(newerLock.key) }))
    }
    if (remainingLocks.length > 0) await backOff.pause(rowLockedError())
  }

  /** Turns a failure into an unknown outcome if an earlier prewrite of the key may have arrived, or may still arrive. */
  #unknownOutcomeIfInDoubt(key: Uint8Array, failure: unknown): unknown {
    return this.#keysInDoubt.has(key) ? outcomeUnknown(StoreService.method.txnPrewrite.name, key, failure) : failure
  }

  async #sendPrewrite(
    takeMutations: (route: RegionRoute) => readonly Mutation[],
    key: Uint8Array,
    deadline: Deadline,
  ): Promise<TxnPrewriteResponse> {
    const { txnPrewrite } = StoreService.method
    const sentKeys = new Set<Uint8Array>()
    const request = (context: MessageInitShape<typeof ContextSchema>, route: RegionRoute) => {
      const mutations = takeMutations(route)
      for (const each of mutations) sentKeys.add(each.key)
      return { context: withSnapshotIsolation(context), ...this.#buildPrewriteRequest(mutations) }
    }
    try {
      const { response, isRepeated } = await callRegionWithRoute(this.#core, txnPrewrite, key, request, deadline) // @stage client.prewrite
      if (isRepeated) for (const each of sentKeys) this.#keysInDoubt.add(each)
      return response
    } catch (thrown) {
      throw this.#unknownOutcomeIfInDoubt(key, thrown)
    }
  }

  /** Builds a prewrite request, and sets `#mayBeCommitted` if the request can commit the transaction. */
  #buildPrewriteRequest(mutations: readonly Mutation[]) {
    const { startTs, writes, locked, lockTtl } = this.#input
    const tryOnePc = this.#commitsEarly && mutations.length === writes.length
    const useAsyncCommit = this.#commitsEarly && writes.length > 1 && writes.length < ASYNC_COMMIT_KEY_LIMIT
    if (tryOnePc || useAsyncCommit) this.#mayBeCommitted = true
    const locks = locked.size === 0 ? [] : mutations.map(({ key }) => locked.get(bytesToHex(key)))
    return {
      mutations: [...mutations],
      primaryLock: this.#primaryKey,
      startTs,
      lockTtl: lockTtl(),
      txnSize: BigInt(writes.length),
      tryOnePc,
      useAsyncCommit,
      ...(useAsyncCommit && { secondaries: writes.filter(this.#isSecondary).map(keyOf) }),
      ...(locked.size > 0 && {
        pessimisticChecks: locks.map((lock) =>
          lock === undefined ? PessimisticCheck.SKIP_PESSIMISTIC_CHECK : PessimisticCheck.DO_PESSIMISTIC_CHECK,
        ),
        forUpdateTsChecks: locks.flatMap((lock, index) =>
          lock === undefined ? [] : [{ index: BigInt(index), expectedForUpdateTs: lock.forUpdateTs }],
        ),
      }),
    }
  }

  /** Checks that the pessimistic locks were still held at the prewrite. DingoDB trusts the client and does not check. */
  async #checkPessimisticLocks(deadline: Deadline): Promise<void> {
    const { locked, startTs } = this.#input
    if (locked.size === 0 || (await this.#isSandbox(deadline))) return
    // After the commit, a late prewrite would lock its row again, and the rollback of that lock would undo the commit.
    const keyInDoubt = [...this.#keysInDoubt].find((key) => locked.has(bytesToHex(key)))
    if (keyInDoubt !== undefined) throw lateRequestConflict(keyInDoubt, { isPrecaution: true })
    // Others remove the lock of the primary key first. A prewrite keeps its `for_update_ts` only if it was still there.
    const primaryLock = await this.#resolver.lockOf(this.#primaryKey, deadline)
    if (primaryLock?.lockTs !== startTs || primaryLock.forUpdateTs === 0n) {
      throw conflictError(this.#primaryKey, text('requestErrors.rolledBack'))
    }
  }

  /** Commits the primary key, which is the commit point of the transaction, and returns the commit timestamp. */
  async #commitPrimary(deadline: Deadline): Promise<bigint> {
    const { startTs } = this.#input
    const { txnCommit } = StoreService.method
    const key = this.#primaryKey
    await this.#checkPessimisticLocks(deadline)
    for (;;) {
      const request = { startTs, commitTs: await newTimestamp(this.#core, deadline), keys: [key] }
      this.#mayBeCommitted = true
      let response
      try {
        response = await callRegion(this.#core, txnCommit, key, (context) => ({ context, ...request }), deadline) // @stage client.commitPrimary
      } catch (thrown) {
        if (SandboxError.is(thrown, 'DINGODB_ERROR')) return this.#resolveRefusedCommit(thrown, deadline)
        throw thrown
      }
      const { txnResult, commitTs } = response
      if (!isConflict(txnResult)) return commitTs > 0n ? commitTs : request.commitTs
      // If a reader has pushed the lock's minimum commit timestamp meanwhile, retry with a later timestamp.
      if (txnResult.commitTsExpired === undefined)
        return this.#resolveRefusedCommit(conflictFromResult(txnResult), deadline)
    }
  }

  /**
   * Determines the outcome after a refused commit, because DingoDB can refuse a key that is already committed. Returns
   * the commit timestamp, or throws the refusal if the transaction was rolled back.
   */
  async #resolveRefusedCommit(refusal: SandboxError, deadline: Deadline): Promise<bigint> {
    const key = this.#primaryKey
    const lock = create(LockInfoSchema, { key, primaryLock: key, lockTs: this.#input.startTs })
    const commitTs = await this.#resolver.forceResolve([lock], deadline).catch((thrown: unknown) => {
      throw outcomeUnknown(StoreService.method.txnCommit.name, key, thrown)
    })
    if (commitTs === 0n) throw refusal
    return commitTs
  }

  #commitSecondaries(writes: readonly Mutation[], commitTs: bigint, commitDeadline: Deadline): Promise<boolean> {
    const { startTs } = this.#input
    const { txnCommit } = StoreService.method
    const commitBatch: BatchSender<Mutation> = async (takeMutations, key, deadline) => {
      let keys: Uint8Array[] = []
      const { txnResult } = await callRegion(
        this.#core,
        txnCommit,
        key,
        (context, route) => ({ context, startTs, commitTs, keys: (keys = takeMutations(route).map(keyOf)) }), // @stage client.commitSecondaries
        deadline,
        'client.commitSecondaries',
      )
      // Others may have committed one of the rows for us, and locked it again. DingoDB can then refuse all of them.
      if (isConflict(txnResult)) await resolveKeys(this.#core, { startTs, commitTs, keys }, deadline)
    }
    return this.#cleanUp(commitDeadline, (deadline) =>
      forEachRegion(this.#core, writes, keyOf, deadline.callOptions(), commitBatch, MAX_KEYS_PER_CALL),
    )
  }

  async #rollBack(commitDeadline: Deadline): Promise<boolean> {
    const { startTs, writes, locked } = this.#input
    const cleanupResults = await Promise.all([
      // The rollback would find these locks, too, but only one with each call.
      this.#cleanUp(commitDeadline, (deadline) => releaseLocks(this.#core, startTs, [...locked.values()], deadline)),
      this.#cleanUp(commitDeadline, (deadline) => rollBackKeys(this.#core, startTs, writes.map(keyOf), deadline)),
    ])
    return cleanupResults.every(Boolean)
  }

  /** Runs cleanup that the caller does not wait for, with its own time limit. Returns whether it succeeded. */
  async #cleanUp({ observer }: Deadline, work: (deadline: Deadline) => Promise<void>): Promise<boolean> {
    try {
      await work(this.#core.deadline({ timeoutMs: CLEANUP_TIMEOUT_MS, observer }))
      return true
    } catch {
      // The outcome is decided, and other transactions remove the locks that remain.
      return false
    }
  }
}

const keyOf = ({ key }: { readonly key: Uint8Array }): Uint8Array => key

/** Whether a transaction result reports a conflict. DingoDB also sends empty results. */
const isConflict = (result: TxnResultInfo | undefined): result is TxnResultInfo =>
  result !== undefined &&
  [result.locked, result.writeConflict, result.txnNotFound, result.primaryMismatch, result.commitTsExpired].some(
    (reason) => reason !== undefined,
  )
