import { compareBytes, keyAfter, noBytes, type KeyValue } from '#base/bytes/bytes'
import { BytesMap } from '#base/bytes/bytes-map'
import { bytesToHex } from '#base/bytes/hex'
import { pushAll } from '#base/collections'
import type { Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { text } from '#locales/database/text'
import { Op, StoreService, type Mutation } from '#proto/dingodb/store_pb'
import type { Deadline, OperationOptions } from '../calls/deadline'
import { checkClientRange, type ClientCore } from '../client-core'
import type { LockResolver } from './lock-resolver'
import { PessimisticLocks } from './pessimistic-locks'
import { releaseLocks, type PessimisticLock } from './remove-locks'
import { TimestampReader } from './timestamp-reader'
import { callRegion, newTimestamp, physicalMs } from './transaction-calls'
import { keyExistsError } from './transaction-errors'
import { TwoPhaseCommitter } from './two-phase-committer'

const DEFAULT_LOCK_TTL_MS = 20_000
const HEARTBEATS_PER_TTL = 4
/** The time limit for releasing the locks of a cancelled or failed transaction, whose user waits for nothing else. */
export const RELEASE_TIMEOUT_MS = 3_000

export interface TransactionOptions extends OperationOptions {
  /** Whether to lock keys when they are written instead of at the commit. The default is false. */
  readonly isPessimistic?: boolean | undefined
  /** Whether to save a round trip with 1PC or async commit, if the stores are the sandbox's. The default is true. */
  readonly mayCommitEarly?: boolean | undefined
  /** Others may remove the locks after this long without a heartbeat. Default: 20 s; 5 s in `TransactionClient.run`. */
  readonly lockLifeMs?: number | undefined
}

/**
 * A transaction with snapshot isolation. It reads the state at its beginning and its own writes. Others see its writes when it
 * has committed, all at once.
 *
 * Every method throws SandboxError CLIENT_TRANSACTION_ENDED, and the errors of `KvClient`.
 */
export class Transaction {
  readonly startTs: bigint
  readonly #core: ClientCore
  readonly #resolver: LockResolver
  readonly #options: TransactionOptions
  /** The buffered writes, by key. */
  readonly #writes = new BytesMap<Mutation>()
  readonly #locks: PessimisticLocks
  readonly #snapshot: TimestampReader
  /** The ranges that the transaction has read at its start timestamp. */
  readonly #readRanges: KeyRange[] = []
  /** The coordinators' time when it was last read, and the monotonic time of that reading. */
  #lastReading: { readonly clusterMs: number; readonly atMs: number }
  #heartbeatTimer: Timer | undefined
  #finished = Promise.resolve(true)
  #state: 'open' | 'committing' | 'committed' | 'rolled back' = 'open'

  constructor(core: ClientCore, resolver: LockResolver, startTs: bigint, options: TransactionOptions) {
    this.#core = core
    this.#resolver = resolver
    this.startTs = startTs
    this.#options = options
    this.#lastReading = { clusterMs: Number(physicalMs(startTs)), atMs: core.clock.monotonicMs() }
    this.#locks = new PessimisticLocks(core, resolver, this)
    this.#snapshot = new TimestampReader(core, resolver, startTs, () => this.#beginOperation())
  }

  /** Returns the value of a row, taking the transaction's own writes into account, or undefined if there is no such row. */
  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    this.#beginOperation()
    const ownWrite = this.#writes.get(key)
    if (ownWrite !== undefined) return ownWrite.op === Op.Delete ? undefined : ownWrite.value
    this.#readRanges.push({ start: key, end: keyAfter(key) })
    return this.#snapshot.get(key)
  }

  /** Works like {@link get}, with one call for each region. It returns the rows that exist, in any order. */
  async batchGet(keys: readonly Uint8Array[]): Promise<KeyValue[]> {
    this.#beginOperation()
    const foundRows: KeyValue[] = []
    const keysToRead: Uint8Array[] = []
    for (const key of keys) {
      const ownWrite = this.#writes.get(key)
      if (ownWrite === undefined) {
        keysToRead.push(key)
        this.#readRanges.push({ start: key, end: keyAfter(key) })
      } else pushAll(foundRows, rowsOf(ownWrite))
    }
    return foundRows.concat(await this.#snapshot.batchGet(keysToRead))
  }

  /** Yields a range's rows in key order, including the transaction's own writes. See `CoverageOptions.requiredRanges`. */
  async *scan(range: KeyRange, requiredRanges?: readonly KeyRange[]): AsyncGenerator<KeyValue, void, undefined> {
    checkClientRange(range)
    this.#beginOperation()
    this.#readRanges.push(range)
    const ownWrites = this.#writes
      .values()
      .filter(({ key }) => rangeContains(range, key))
      .sort((left, right) => compareBytes(left.key, right.key))
      .values()
    let write = ownWrites.next().value
    for await (const row of this.#snapshot.scan(range, requiredRanges)) {
      let isReplaced = false
      for (; write !== undefined && compareBytes(write.key, row.key) <= 0; write = ownWrites.next().value) {
        isReplaced = compareBytes(write.key, row.key) === 0
        yield* rowsOf(write)
      }
      if (!isReplaced) yield row
    }
    for (; write !== undefined; write = ownWrites.next().value) yield* rowsOf(write)
  }

  /** Buffers a write until the commit. The value must not be empty, which the protocol treats as missing. */
  put(key: Uint8Array, value: Uint8Array): Promise<void> {
    return this.#bufferWrite(Op.Put, key, value)
  }

  /** Buffers the write of a new row. This call or the commit fails with CLIENT_KEY_EXISTS if the row exists. */
  insert(key: Uint8Array, value: Uint8Array): Promise<void> {
    return this.#bufferWrite(Op.PutIfAbsent, key, value)
  }

  delete(key: Uint8Array): Promise<void> {
    return this.#bufferWrite(Op.Delete, key, undefined)
  }

  /**
   * Locks a key until the end of the transaction, and waits while another one has it.
   *
   * @returns its newest value, which can be newer than what {@link get} returns
   * @throws SandboxError CLIENT_CONFLICT if others have rolled back the transaction, or have changed a row that it had written
   */
  async lock(key: Uint8Array): Promise<Uint8Array | undefined> {
    const lock = await this.#acquireLock(key, this.#writes.has(key))
    return this.#readLockedValue(lock, this.#beginOperation())
  }

  async #acquireLock(key: Uint8Array, mustBeUnchanged: boolean): Promise<PessimisticLock> {
    if (this.#isReadingStale) await this.#readClusterTime()
    const lock = await this.#locks.acquire(key, mustBeUnchanged, () => this.#beginOperation())
    if (this.#state !== 'open') {
      // The transaction has ended meanwhile. A commit in flight may rely on the lock.
      await this.#finished
      await this.#releaseLocks([lock])
    }
    this.#beginOperation()
    this.#startHeartbeats(this.#locks.primary?.key ?? key)
    return lock
  }

  /**
   * Reads the newest value of a locked row. The lock request could return it, but DingoDB responds to a retried request
   * with the value at `startTs`.
   */
  #readLockedValue({ key, forUpdateTs }: PessimisticLock, deadline: Deadline): Promise<Uint8Array | undefined> {
    return new TimestampReader(this.#core, this.#resolver, forUpdateTs, () => deadline).get(key)
  }

  /**
   * Commits the transaction, so that transactions that begin later see its writes.
   * @returns the commit timestamp, or undefined if there are no writes
   * @throws SandboxError CLIENT_CONFLICT if another transaction has changed the same rows, or a newer one has locked
   * them (begin again); CLIENT_KEY_EXISTS; CLIENT_OUTCOME_UNKNOWN
   */
  async commit(): Promise<bigint | undefined> {
    const deadline = this.#beginOperation()
    this.#state = 'committing'
    const writes = new BytesMap<Mutation>()
    for (const write of this.#writes.values()) writes.set(write.key, write)
    let committer: TwoPhaseCommitter | undefined
    const runCommit = async (): Promise<bigint | undefined> => {
      try {
        committer = await this.#prepareCommit(writes, deadline)
        const commitTs = await committer?.run(deadline)
        this.#state = 'committed'
        return commitTs
      } catch (thrown) {
        this.#state = 'rolled back'
        throw thrown
      }
    }
    const cleanUp = async (): Promise<boolean> => {
      this.#heartbeatTimer?.cancel()
      const others = this.#locks.requested.filter(({ key }) => committer === undefined || !writes.has(key))
      const [isFinished = true, isReleased] = await Promise.all([committer?.finished, this.#releaseLocks(others)])
      return isFinished && isReleased
    }
    const commitResult = runCommit()
    this.#finished = commitResult.then(cleanUp, cleanUp)
    return commitResult
  }

  /**
   * Creates the committer, or returns undefined if there are no writes. A primary key that was only locked is written
   * back unchanged; otherwise the transaction could commit although others have removed its locks.
   */
  async #prepareCommit(writes: BytesMap<Mutation>, deadline: Deadline): Promise<TwoPhaseCommitter | undefined> {
    const [firstWrite] = writes.values()
    if (firstWrite === undefined) return undefined
    if (this.#isReadingStale) await this.#readClusterTime()
    const { primary } = this.#locks
    const locked = new Map(this.#locks.held)
    const { key } = primary ?? firstWrite
    if (primary !== undefined && !writes.has(key)) {
      const value = await this.#readLockedValue(primary, deadline)
      writes.set(key, mutationOf(value === undefined ? Op.Delete : Op.Put, key, value))
    }
    return new TwoPhaseCommitter(this.#core, this.#resolver, {
      startTs: this.startTs,
      primaryKey: key,
      writes: writes.values(),
      locked,
      lockTtl: () => this.lockTtl,
      keepAlive: (primaryKey) => {
        this.#startHeartbeats(primaryKey)
      },
      mayCommitEarly: this.#options.mayCommitEarly ?? true,
    })
  }

  /**
   * Resolves with true when the commit has removed its locks, and with false if it has given up. Other transactions see
   * the writes in either case, but plain reads do not see a row while it is locked.
   */
  get finished(): Promise<boolean> {
    return this.#finished
  }

  /** Rolls back the transaction, discarding its writes. Returns false if rows may stay locked until their locks expire. */
  async rollback(): Promise<boolean> {
    if (this.#state !== 'open') return true
    this.#state = 'rolled back'
    this.#heartbeatTimer?.cancel()
    return this.#releaseLocks(this.#locks.requested)
  }

  /** The time until which others must leave the locks alone, in ms of the coordinators' clock. */
  get lockTtl(): bigint {
    return BigInt(this.#clusterNowMs + this.#lockLifeMs)
  }

  /**
   * An estimate of the coordinators' time, in ms since the epoch of timestamps. Time that is ahead of the wall clock does not
   * advance while the coordinators are down. So the estimate then stops one lock life after the last reading, or the locks
   * would outlive a dead client by the length of the outage.
   */
  get #clusterNowMs(): number {
    const { clusterMs, atMs } = this.#lastReading
    const { clock } = this.#core
    const limitMs = Math.max(clusterMs + this.#lockLifeMs, clock.wallTimeMs() - TIMESTAMP_EPOCH_MS)
    return Math.round(Math.min(clusterMs + clock.monotonicMs() - atMs, limitMs))
  }

  get #isReadingStale(): boolean {
    return this.#core.clock.monotonicMs() - this.#lastReading.atMs > this.#lockLifeMs
  }

  get #lockLifeMs(): number {
    return this.#options.lockLifeMs ?? DEFAULT_LOCK_TTL_MS
  }

  #beginOperation(): Deadline {
    if (this.#state === 'open') return this.#core.deadline(this.#options)
    const errorText = text('requestErrors.transactionEnded', { state: this.#state })
    throw new SandboxError('CLIENT_TRANSACTION_ENDED', errorText, { advice: text('advice.beginAnother') })
  }

  async #bufferWrite(op: Op, key: Uint8Array, value: Uint8Array | undefined): Promise<void> {
    this.#beginOperation()
    if (key.length === 0 || value?.length === 0) {
      const message = text(key.length === 0 ? 'requestErrors.emptyKey' : 'requestErrors.emptyValue')
      throw new SandboxError('INVALID_ARGUMENT', message, { advice: text('advice.oneByte') })
    }
    // If the transaction has read the row, the new value may depend on it, so the row must be unchanged.
    const wasRead = () => this.#readRanges.some((range) => rangeContains(range, key))
    if (this.#options.isPessimistic === true && !this.#locks.held.has(bytesToHex(key)))
      await this.#acquireLock(key, wasRead())
    const previousOp = this.#writes.get(key)?.op
    const isInserted = previousOp === Op.PutIfAbsent
    if (op === Op.PutIfAbsent && (isInserted || previousOp === Op.Put)) throw keyExistsError(key)
    if (op === Op.Delete && isInserted) {
      if ((await this.#snapshot.get(key)) !== undefined) throw keyExistsError(key)
      this.#writes.delete(key)
      return
    }
    // A row that the transaction has inserted must still be new at the commit; one that it has deleted need not.
    const combinedOp = op === Op.PutIfAbsent && previousOp === Op.Delete ? Op.Put : isInserted ? Op.PutIfAbsent : op
    this.#writes.set(key, mutationOf(combinedOp, key, value))
  }

  #startHeartbeats(primaryKey: Uint8Array): void {
    const intervalMs = this.#lockLifeMs / HEARTBEATS_PER_TTL
    // Later locks must not restart the timer, or the first heartbeat might never come.
    this.#heartbeatTimer ??= this.#core.clock.setRepeatingTimer(intervalMs, () => {
      void this.#sendHeartbeat(primaryKey, intervalMs)
      void this.#followClusterTime(primaryKey, intervalMs)
    })
  }

  /** Renews the lock at once if the coordinators' clock has jumped forward. Otherwise it would look expired from then on. */
  async #followClusterTime(primaryKey: Uint8Array, intervalMs: number): Promise<void> {
    if ((await this.#readClusterTime()) >= intervalMs) await this.#sendHeartbeat(primaryKey, intervalMs)
  }

  /** Corrects the estimate of the coordinators' time, and returns by how many ms it has grown. */
  async #readClusterTime(): Promise<number> {
    try {
      const timeoutMs = this.#lockLifeMs
      const clusterMs = Number(physicalMs(await newTimestamp(this.#core, this.#core.deadline({ timeoutMs }))))
      const gainedMs = clusterMs - this.#clusterNowMs
      this.#lastReading = { clusterMs, atMs: this.#core.clock.monotonicMs() }
      return gainedMs
    } catch {
      // Without an answer, the estimate stays as it is.
      return 0
    }
  }

  async #sendHeartbeat(primaryLock: Uint8Array, timeoutMs: number): Promise<void> {
    const request = { primaryLock, startTs: this.startTs, adviseLockTtl: this.lockTtl }
    const { txnHeartBeat } = StoreService.method
    try {
      const deadline = this.#core.deadline({ timeoutMs })
      await callRegion(this.#core, txnHeartBeat, primaryLock, (context) => ({ context, ...request }), deadline)
    } catch (thrown) {
      // Other failures are ignored: the commit detects a lost lock.
      if (SandboxError.is(thrown, 'CLIENT_CLOSED')) this.#heartbeatTimer?.cancel()
    }
  }

  /** Removes pessimistic locks, even after a cancellation. Returns false if some are left to expire. */
  async #releaseLocks(locks: readonly PessimisticLock[]): Promise<boolean> {
    if (locks.length === 0) return true
    const { signal, ...options } = this.#options
    const timeoutOverride = signal?.aborted === true ? { timeoutMs: RELEASE_TIMEOUT_MS } : {}
    try {
      await releaseLocks(this.#core, this.startTs, locks, this.#core.deadline({ ...options, ...timeoutOverride }))
      return true
    } catch {
      // Without heartbeats, the locks expire.
      return false
    }
  }
}

const mutationOf = (op: Op, key: Uint8Array, value: Uint8Array = noBytes): Mutation => ({
  $typeName: 'dingodb.pb.store.Mutation',
  op,
  key,
  value,
})

function* rowsOf(write: Mutation): Generator<KeyValue, void, undefined> {
  if (write.op !== Op.Delete) yield { key: write.key, value: write.value }
}
