import type { MessageInitShape } from '@bufbuild/protobuf'
import type { ContextSchema, Mutation, TxnPrewriteResponse, TxnResultInfo } from '../../rpc/generated/dingodb/store_pb'
import {
  StoreService,
  TxnPrewriteRequest_PessimisticCheck as PessimisticCheck,
  WriteConflict_Reason,
} from '../../rpc/generated/dingodb/store_pb'
import { compareBytes } from '../../../base/bytes/bytes'
import { bytesToHex } from '../../../base/bytes/hex'
import { rangeContains } from '../../model/key-range'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { storeKeyText } from '../../model/keys/store-key'
import type { Text } from '../../../words/text'
import { text } from '../../../words/database/text'
import type { CallObserver } from '../calls/call-observer'
import { MOST_KEYS_OF_CALL } from '../calls/call-sizes'
import type { ClientCore } from '../client-core'
import type { Deadline } from '../calls/deadline'
import { PollPace } from '../calls/deadline'
import { forEachRegion } from '../kv-client'
import { outcomeUnknown } from '../regions/region-caller'
import type { RegionRoute } from '../regions/region-route'
import type { LockResolver } from './lock-resolver'
import { askRegion, callRegion, isolated, newTimestamp } from './transaction-calls'
import { markCovered } from '../../../base/coverage-points'

/** DingoDB's C++ client has the same limit. */
const MOST_KEYS_OF_ASYNC_COMMIT = 256
/** The time limit of the work that remains after the user has the answer. */
const FINISH_WITHIN_MS = 20_000

export interface CommittedWrites {
  readonly startTs: bigint
  /** The key whose lock decides whether the transaction has committed. */
  readonly primaryKey: Uint8Array
  readonly writes: readonly Mutation[]
  /** The pessimistic locks of the transaction, by key in hex. */
  readonly locked: ReadonlyMap<string, { readonly forUpdateTs: bigint }>
  readonly lockTtl: () => bigint
  /** Called each time that rows are locked, first with the primary key. */
  readonly keepAlive: (primaryKey: Uint8Array) => void
  readonly mayCommitEarly: boolean
}

/**
 * Commits the writes of a transaction: locks all keys (prewrite), then commits the primary key, and with it the transaction.
 * If all keys are in one region, that needs one request. With asynchronous commit, the transaction is committed as soon as all
 * keys are locked.
 */
export class TransactionCommit {
  readonly #core: ClientCore
  readonly #resolver: LockResolver
  readonly #parts: CommittedWrites
  readonly #primaryKey: Uint8Array
  /** Whether a call has been sent whose answer, if it gets lost, could have said that the transaction is committed. */
  #mayBeCommitted = false
  /** A prewrite whose response was lost may have locked these keys. If a split moves some to a later call, that call's failure proves nothing. */
  readonly #keysInDoubt = new Set<Uint8Array>()
  /** 0 until the transaction is committed in one request. */
  #onePcCommitTs = 0n
  /** Why a region has not locked its rows. Without them, the transaction cannot commit. */
  #refusal: unknown
  /** The timestamp at which all keys can commit; 0 as soon as one needs an ordinary commit. */
  #asyncCommitTs: bigint | undefined
  /** Resolves when all locks are removed, or left to others. */
  finished: Promise<void> = Promise.resolve()

  constructor(core: ClientCore, resolver: LockResolver, parts: CommittedWrites) {
    this.#core = core
    this.#resolver = resolver
    this.#parts = parts
    this.#primaryKey = parts.primaryKey
  }

  /** @returns the timestamp of the commit @throws SandboxError see `Transaction.commit` */
  async run(deadline: Deadline): Promise<bigint> {
    try {
      await this.#prewriteAll(deadline)
      if (this.#onePcCommitTs > 0n) return this.#onePcCommitTs
      const asyncCommitTs = this.#asyncCommitTs ?? 0n
      const commitTs = asyncCommitTs > 0n ? asyncCommitTs : await this.#commitPrimary(deadline)
      const { writes } = this.#parts
      const locked = asyncCommitTs > 0n ? writes : writes.filter(this.#isSecondary)
      this.finished = this.#commitOthers(locked, commitTs, deadline)
      return commitTs
    } catch (thrown) {
      const reason = this.#refusal ?? thrown
      const isUnknown = SandboxError.is(reason, 'CLIENT_OUTCOME_UNKNOWN')
      // Another client may already treat it as committed.
      if (isUnknown && this.#mayBeCommitted) {
        markCovered('a client does not learn whether its transaction is committed')
        throw reason
      }
      this.finished = this.#rollBack(deadline)
      throw isUnknown ? deadline.timedOut(reason.cause, text('requestErrors.rolledBackBecause')) : reason
    }
  }

  readonly #isSecondary = ({ key }: Mutation): boolean => compareBytes(key, this.#primaryKey) !== 0

  /** First the region of the primary key: others look for the transaction there. */
  async #prewriteAll(deadline: Deadline): Promise<void> {
    const { writes } = this.#parts
    const first = await this.#core.routeOf(this.#primaryKey, deadline)
    const isFirst = ({ key }: Mutation) => rangeContains(first.range, key)
    const prewrite = (some: readonly Mutation[]) =>
      forEachRegion(
        this.#core,
        some,
        keyOf,
        deadline.callOptions(),
        (take, key) => this.#prewriteRegion(take, key, deadline).catch(this.#refuse),
        MOST_KEYS_OF_CALL,
        ({ key, value }) => key.length + value.length,
      )
    const isPrimary = (write: Mutation) => !this.#isSecondary(write)
    await prewrite([...writes.filter(isPrimary), ...writes.filter((write) => isFirst(write) && !isPrimary(write))])
    if (this.#onePcCommitTs > 0n) return
    await prewrite(writes.filter((write) => !isFirst(write) && !isPrimary(write)))
  }

  readonly #refuse = (thrown: unknown): never => {
    if (!SandboxError.is(thrown, 'CLIENT_OUTCOME_UNKNOWN')) this.#refusal ??= thrown
    throw thrown
  }

  async #prewriteRegion(
    take: (route: RegionRoute) => readonly Mutation[],
    key: Uint8Array,
    deadline: Deadline,
  ): Promise<void> {
    const { startTs, keepAlive } = this.#parts
    const pace = new PollPace(deadline, text('requestErrors.locking', { key: storeKeyText(key) }))
    for (;;) {
      const { txnResult, keysAlreadyExist, onePcCommitTs, minCommitTs } = await this.#sendPrewrite(take, key, deadline)
      if (keysAlreadyExist[0] !== undefined) throw alreadyExists(keysAlreadyExist[0].key)
      // A pessimistic lock of its own has another time than expected: the transaction may not have seen the newest value.
      const conflict = txnResult.find(({ locked }) => locked === undefined || locked.lockTs === startTs)
      if (conflict !== undefined) throw conflictWith(conflict)
      if (txnResult.length === 0) {
        this.#onePcCommitTs = onePcCommitTs
        if (onePcCommitTs === 0n) keepAlive(this.#primaryKey)
        const known = this.#asyncCommitTs ?? minCommitTs
        this.#asyncCommitTs = known === 0n || minCommitTs === 0n ? 0n : known > minCommitTs ? known : minCommitTs
        return
      }
      const met = txnResult.flatMap(({ locked }) => locked ?? [])
      const outcomes = await Promise.all(met.map((lock) => this.#resolver.resolve(lock, startTs, deadline)))
      const held = met.filter((_lock, position) => outcomes[position] !== 'gone')
      // Only newer transactions wait for older ones, or two could wait for each other.
      const newer = held.find(({ lockTs }) => lockTs > startTs)
      if (newer !== undefined) {
        markCovered('a transaction gives way to a newer one')
        throw conflictAt(newer.key, text('requestErrors.newerLock', { key: storeKeyText(newer.key) }))
      }
      if (held.length > 0) await pace.pause(lockedByAnother())
    }
  }

  async #sendPrewrite(
    take: (route: RegionRoute) => readonly Mutation[],
    key: Uint8Array,
    deadline: Deadline,
  ): Promise<TxnPrewriteResponse> {
    const { txnPrewrite } = StoreService.method
    const sent = new Set<Uint8Array>()
    const request = (context: MessageInitShape<typeof ContextSchema>, route: RegionRoute) => {
      const mutations = take(route)
      for (const each of mutations) sent.add(each.key)
      return { context: isolated(context), ...this.#prewriteOf(mutations) }
    }
    try {
      const { response, isRepeated } = await askRegion(this.#core, txnPrewrite, key, request, deadline) // @stage client.prewrite
      if (isRepeated) for (const each of sent) this.#keysInDoubt.add(each)
      return response
    } catch (thrown) {
      throw this.#keysInDoubt.has(key) ? outcomeUnknown(txnPrewrite.name, key, thrown) : thrown
    }
  }

  #prewriteOf(mutations: readonly Mutation[]) {
    const { startTs, writes, locked, lockTtl, mayCommitEarly } = this.#parts
    const tryOnePc = mayCommitEarly && mutations.length === writes.length
    const useAsyncCommit = mayCommitEarly && writes.length > 1 && writes.length < MOST_KEYS_OF_ASYNC_COMMIT
    if (tryOnePc || useAsyncCommit) this.#mayBeCommitted = true
    const locks = mutations.map(({ key }) => locked.get(bytesToHex(key)))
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

  /** @returns the timestamp of the commit */
  async #commitPrimary(deadline: Deadline): Promise<bigint> {
    const { startTs } = this.#parts
    const { txnCommit } = StoreService.method
    const key = this.#primaryKey
    for (;;) {
      const asked = { startTs, commitTs: await newTimestamp(this.#core, deadline), keys: [key] }
      this.#mayBeCommitted = true
      const answer = await callRegion(this.#core, txnCommit, key, (context) => ({ context, ...asked }), deadline) // @stage client.commitPrimary
      const { txnResult, commitTs } = answer
      if (!isConflict(txnResult)) return commitTs > 0n ? commitTs : asked.commitTs
      // A reader has passed the lock meanwhile.
      if (txnResult.commitTsExpired === undefined) throw conflictWith(txnResult)
    }
  }

  async #commitOthers(writes: readonly Mutation[], commitTs: bigint, { observer }: Deadline): Promise<void> {
    const { startTs } = this.#parts
    const { txnCommit } = StoreService.method
    await this.#finish(writes, observer, (take, key, deadline) =>
      callRegion(
        this.#core,
        txnCommit,
        key,
        (context, route) => ({ context, startTs, commitTs, keys: take(route).map(keyOf) }), // @stage client.commitSecondaries
        deadline,
        'client.commitSecondaries',
      ),
    )
  }

  async #rollBack({ observer }: Deadline): Promise<void> {
    const { startTs, writes } = this.#parts
    const { txnBatchRollback } = StoreService.method
    await this.#finish(writes, observer, (take, key, deadline) =>
      callRegion(
        this.#core,
        txnBatchRollback,
        key,
        (context, route) => ({ context, startTs, keys: take(route).map(keyOf) }), // @stage client.rollback
        deadline,
      ),
    )
  }

  /** Never rejects: readers remove the locks that remain. */
  async #finish(
    writes: readonly Mutation[],
    observer: CallObserver | undefined,
    call: (take: (route: RegionRoute) => Mutation[], key: Uint8Array, deadline: Deadline) => Promise<unknown>,
  ): Promise<void> {
    const finish = async (...region: Parameters<typeof call>) => {
      await call(...region)
    }
    const options = { timeoutMs: FINISH_WITHIN_MS, observer, stopwatch: undefined }
    await forEachRegion(this.#core, writes, keyOf, options, finish, MOST_KEYS_OF_CALL).catch(() => undefined)
  }
}

const keyOf = ({ key }: { readonly key: Uint8Array }): Uint8Array => key

/** DingoDB also sends an empty result. */
const isConflict = (result: TxnResultInfo | undefined): result is TxnResultInfo =>
  result !== undefined &&
  [result.locked, result.writeConflict, result.txnNotFound, result.primaryMismatch, result.commitTsExpired].some(
    (reason) => reason !== undefined,
  )

/** Returns the error for a transaction that reaches its time limit while it waits for a lock. */
export const lockedByAnother = (): SandboxError => new SandboxError('CLIENT_CONFLICT', text('requestErrors.rowLocked'))

export function conflictWith({ writeConflict, txnNotFound }: TxnResultInfo): SandboxError {
  const key = writeConflict?.key ?? txnNotFound?.key ?? new Uint8Array()
  const isOwnEnd = writeConflict === undefined || writeConflict.reason === WriteConflict_Reason.SelfRolledBack
  if (isOwnEnd) return conflictAt(key, text('requestErrors.rolledBack'))
  return conflictAt(key, text('requestErrors.keyChanged', { key: storeKeyText(key) }))
}

const conflictAt = (key: Uint8Array, reason: Text): SandboxError =>
  new SandboxError('CLIENT_CONFLICT', [reason, text('requestErrors.nothingWritten')], {
    advice: text('advice.beginAgain'),
    details: { key: bytesToHex(key) },
  })

export function alreadyExists(key: Uint8Array): SandboxError {
  const exists = text('requestErrors.keyExists', { key: storeKeyText(key) })
  return new SandboxError('CLIENT_KEY_EXISTS', [exists, text('requestErrors.nothingWritten')], {
    details: { key: bytesToHex(key) },
  })
}
