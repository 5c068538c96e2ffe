import { create } from '@bufbuild/protobuf'
import type { LockInfo, Mutation } from '../../rpc/generated/dingodb/store_pb'
import { MutationSchema, Op, StoreService, WriteConflict_Reason } from '../../rpc/generated/dingodb/store_pb'
import { wireRangeOf } from '../../rpc/messages/region'
import { compareBytes, keyAfter, smallerKey } from '../../../base/bytes/bytes'
import type { KeyValue } from '../../../base/bytes/bytes'
import { pushAll } from '../../../base/collections'
import { bytesToHex } from '../../../base/bytes/hex'
import { rangeContains } from '../../model/key-range'
import type { KeyRange } from '../../model/key-range'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { storeKeyText } from '../../model/keys/store-key'
import { text } from '../../../words/database/text'
import type { Timer } from '../../../base/env'
import { MOST_KEYS_OF_CALL } from '../calls/call-sizes'
import type { ClientCore } from '../client-core'
import { checkClientRange } from '../client-core'
import type { Deadline, OperationOptions } from '../calls/deadline'
import { PollPace } from '../calls/deadline'
import type { CallForItems } from '../kv-client'
import { forEachRegion } from '../kv-client'
import type { RegionRoute } from '../regions/region-route'
import { ScanProgress } from '../scan-progress'
import { keysAfterAnswer } from '../transactional-reads'
import type { LockResolver } from './lock-resolver'
import { askRegion, callRegion, isolated, newTimestamp, physicalMs } from './transaction-calls'
import { alreadyExists, conflictWith, lockedByAnother, TransactionCommit } from './transaction-commit'

const LOCK_LIFE_MS = 20_000
const HEARTBEATS_PER_LIFE = 4
const PAGE_ROWS = 1_000
/** The time limit for releasing the locks of a cancelled transaction, whose user no longer waits for anything else. */
const RELEASE_WITHIN_MS = 3_000

export interface TransactionOptions extends OperationOptions {
  /** Locks keys when they are written, instead of at the end. Default false. */
  readonly isPessimistic?: boolean | undefined
  /** Default true: one round trip less, where possible. */
  readonly mayCommitEarly?: boolean | undefined
  /** Others remove its locks if its client has been silent for this long. Default 20,000: longer than any pause of a client. */
  readonly lockLifeMs?: number | undefined
}

interface PessimisticLock {
  readonly key: Uint8Array
  /** When the transaction looked at the key. */
  readonly forUpdateTs: bigint
  /** The newest one; undefined if there is no such row. */
  readonly value: Uint8Array | undefined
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
  readonly #startedMs: number
  /** The buffered writes, by key in hex. */
  readonly #writes = new Map<string, Mutation>()
  /** The locks that it holds, by key in hex. */
  readonly #locked = new Map<string, PessimisticLock>()
  readonly #resolved = new Set<bigint>()
  /** The ranges that the transaction has read in the state at its beginning, not in the newest one. */
  readonly #read: KeyRange[] = []
  /** Named by its locks. Rows that are locked at the same time can name several. */
  readonly #primaryKeys = new Map<string, Uint8Array>()
  #heartbeat: Timer | undefined
  #finished: Promise<void> = Promise.resolve()
  #state: 'open' | 'committed' | 'rolled back' = 'open'

  constructor(core: ClientCore, resolver: LockResolver, startTs: bigint, options: TransactionOptions) {
    this.#core = core
    this.#resolver = resolver
    this.startTs = startTs
    this.#options = options
    this.#startedMs = core.clock.monotonicMs()
  }

  /** Undefined if there is no such row. */
  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    this.#begin()
    const own = this.#writes.get(bytesToHex(key))
    if (own !== undefined) return own.op === Op.Delete ? undefined : own.value
    this.#read.push({ start: key, end: keyAfter(key) })
    return this.#getStored(key)
  }

  /** Works like {@link get}, with one call for each region. It returns the rows that exist, in any order. */
  async batchGet(keys: readonly Uint8Array[]): Promise<KeyValue[]> {
    this.#begin()
    const found: KeyValue[] = []
    let pending: Uint8Array[] = []
    for (const key of keys) {
      const own = this.#writes.size === 0 ? undefined : this.#writes.get(bytesToHex(key))
      if (own === undefined) {
        pending.push(key)
        this.#read.push({ start: key, end: keyAfter(key) })
      } else pushAll(found, rowsOf(own))
    }
    while (pending.length > 0) {
      const unanswered: Uint8Array[] = []
      const ask: CallForItems<Uint8Array> = async (take, key, deadline) => {
        const { sent, kvs } = await this.#batchGetInRegion(take, key, deadline)
        for (const row of kvs) if (row.value.length > 0) found.push({ key: row.key, value: row.value })
        pushAll(unanswered, keysAfterAnswer(sent, kvs))
      }
      await forEachRegion(this.#core, pending, (key) => key, this.#options, ask, MOST_KEYS_OF_CALL)
      pending = unanswered
    }
    return found
  }

  async #batchGetInRegion(take: (route: RegionRoute) => Uint8Array[], key: Uint8Array, deadline: Deadline) {
    const { txnBatchGet } = StoreService.method
    const pace = new PollPace(deadline, text('requestErrors.reading', { key: storeKeyText(key) }))
    for (;;) {
      let sent: Uint8Array[] = []
      const { kvs, txnResult } = await callRegion(
        this.#core,
        txnBatchGet,
        key,
        (context, route) => {
          sent = take(route)
          return { context: isolated(context, this.#resolved), keys: sent, startTs: this.startTs }
        },
        deadline,
      )
      if (txnResult?.locked === undefined) return { sent, kvs }
      await this.#pass(txnResult.locked, pace, deadline)
    }
  }

  async #getStored(key: Uint8Array): Promise<Uint8Array | undefined> {
    const deadline = this.#begin()
    const { txnGet } = StoreService.method
    const { startTs } = this
    const pace = new PollPace(deadline, text('requestErrors.reading', { key: storeKeyText(key) }))
    for (;;) {
      const { value, txnResult } = await callRegion(
        this.#core,
        txnGet,
        key,
        (context) => ({ context: isolated(context, this.#resolved), key, startTs }), // @stage client.txnGet
        deadline,
      )
      if (txnResult?.locked === undefined) return value.length === 0 ? undefined : value
      await this.#pass(txnResult.locked, pace, deadline)
    }
  }

  /** Yields the rows of a range in key order, including the transaction's own writes. */
  async *scan(range: KeyRange): AsyncGenerator<KeyValue, void, undefined> {
    checkClientRange(range)
    this.#begin()
    this.#read.push(range)
    const own = [...this.#writes.values()]
      .filter(({ key }) => rangeContains(range, key))
      .sort((left, right) => compareBytes(left.key, right.key))
      .values()
    let write = own.next().value
    for await (const row of this.#scanStored(range)) {
      let isReplaced = false
      for (; write !== undefined && compareBytes(write.key, row.key) <= 0; write = own.next().value) {
        isReplaced = compareBytes(write.key, row.key) === 0
        yield* rowsOf(write)
      }
      if (!isReplaced) yield row
    }
    for (; write !== undefined; write = own.next().value) yield* rowsOf(write)
  }

  /** @param value not empty: the protocol cannot distinguish it from a missing one */
  put(key: Uint8Array, value: Uint8Array): Promise<void> {
    return this.#write(Op.Put, key, value)
  }

  /** Works like {@link put}, but this or the commit fails with CLIENT_KEY_EXISTS if there is a row already. */
  insert(key: Uint8Array, value: Uint8Array): Promise<void> {
    return this.#write(Op.PutIfAbsent, key, value)
  }

  delete(key: Uint8Array): Promise<void> {
    return this.#write(Op.Delete, key, undefined)
  }

  /**
   * Locks a key until the end of the transaction, and waits while another one has it.
   *
   * @returns its newest value, which can be newer than what {@link get} returns
   * @throws SandboxError CLIENT_CONFLICT if others have rolled back the transaction, or have changed a row that it had written
   */
  lock(key: Uint8Array): Promise<Uint8Array | undefined> {
    const name = bytesToHex(key)
    return this.#lock(key, this.#writes.has(name) && !this.#locked.has(name))
  }

  /** @param mustBeUnchanged throws CLIENT_CONFLICT if others have changed the row since the transaction began */
  async #lock(key: Uint8Array, mustBeUnchanged: boolean): Promise<Uint8Array | undefined> {
    const deadline = this.#begin()
    const { txnPessimisticLock } = StoreService.method
    const primaryLock = this.#primaryKey ?? key
    const pace = new PollPace(deadline, text('requestErrors.locking', { key: storeKeyText(key) }))
    for (;;) {
      const forUpdateTs = mustBeUnchanged ? this.startTs : await newTimestamp(this.#core, deadline)
      const mutations = [create(MutationSchema, { op: Op.Lock, key })]
      const lock = {
        mutations,
        primaryLock,
        startTs: this.startTs,
        lockTtl: this.lockTtl,
        forUpdateTs,
        returnValues: true,
      }
      const response = await callRegion(
        this.#core,
        txnPessimisticLock,
        key,
        (context) => ({ context: isolated(context), ...lock }), // @stage client.lockKeys
        deadline,
      )
      const [conflict] = response.txnResult
      if (conflict === undefined) {
        const found = response.kvs[0]?.value
        const value = found?.length === 0 ? undefined : found
        const locked = { key, forUpdateTs, value }
        // The transaction may have ended meanwhile.
        if (this.#state !== 'open') await this.#release([locked])
        this.#begin()
        this.#locked.set(bytesToHex(key), locked)
        this.#keepAlive(primaryLock)
        return value
      }
      if (conflict.locked === undefined) {
        // The key has changed since the timestamp.
        if (conflict.writeConflict?.reason === WriteConflict_Reason.PessimisticRetry && !mustBeUnchanged) continue
        throw conflictWith(conflict)
      }
      if ((await this.#resolver.resolve(conflict.locked, this.startTs, deadline)) !== 'gone')
        await pace.pause(lockedByAnother())
    }
  }

  /**
   * Resolves when the transaction is committed.
   *
   * @returns its timestamp: transactions that begin later see the writes; undefined if there are none
   * @throws SandboxError CLIENT_CONFLICT if another transaction has changed the same rows, or a newer one has locked them: begin
   * again; CLIENT_KEY_EXISTS; CLIENT_OUTCOME_UNKNOWN
   */
  async commit(): Promise<bigint | undefined> {
    const deadline = this.#begin()
    const own = [...this.#writes.values()]
    const writes = own.length === 0 ? own : [...own, ...this.#keptRows()]
    const written = new Set(writes.map(({ key }) => bytesToHex(key)))
    const [first] = writes
    try {
      const commitTs = first && (await this.#commitWrites(writes, first.key, deadline))
      this.#state = 'committed'
      return commitTs
    } catch (thrown) {
      this.#state = 'rolled back'
      throw thrown
    } finally {
      this.#heartbeat?.cancel()
      const released = this.#release([...this.#locked.values()].filter(({ key }) => !written.has(bytesToHex(key))))
      this.#finished = Promise.all([this.#finished, released]).then(() => undefined)
    }
  }

  /**
   * Rows that decide whether the transaction still has its locks, but that it has not changed. They are written again: otherwise it could
   * commit although others have ended its locks and changed these rows.
   */
  #keptRows(): readonly Mutation[] {
    return [...this.#primaryKeys.keys()].flatMap((name) => {
      const lock = this.#writes.has(name) ? undefined : this.#locked.get(name)
      if (lock === undefined) return []
      const { key, value } = lock
      return create(MutationSchema, value === undefined ? { op: Op.Delete, key } : { op: Op.Put, key, value })
    })
  }

  async #commitWrites(writes: readonly Mutation[], first: Uint8Array, deadline: Deadline): Promise<bigint> {
    const commit = new TransactionCommit(this.#core, this.#resolver, {
      startTs: this.startTs,
      // Other locks name it already.
      primaryKey: this.#primaryKey ?? first,
      writes,
      locked: this.#locked,
      lockTtl: () => this.lockTtl,
      keepAlive: (primaryKey) => {
        this.#keepAlive(primaryKey)
      },
      mayCommitEarly: this.#options.mayCommitEarly ?? true,
    })
    try {
      return await commit.run(deadline)
    } finally {
      this.#finished = commit.finished
    }
  }

  /** Resolves when its locks are removed. Others can see its writes before. */
  get finished(): Promise<void> {
    return this.#finished
  }

  /**
   * Ends the transaction so that nothing that it wrote takes effect.
   * @returns false if rows may stay locked until its locks end by themselves
   */
  async rollback(): Promise<boolean> {
    if (this.#state !== 'open') return true
    this.#state = 'rolled back'
    this.#heartbeat?.cancel()
    return this.#release([...this.#locked.values()])
  }

  /** The time until which others must leave the locks alone, in ms of the coordinators' clock. */
  get lockTtl(): bigint {
    const passedMs = BigInt(Math.round(this.#core.clock.monotonicMs() - this.#startedMs))
    return physicalMs(this.startTs) + passedMs + BigInt(this.#lockLifeMs)
  }

  get #lockLifeMs(): number {
    return this.#options.lockLifeMs ?? LOCK_LIFE_MS
  }

  /** The first key with a pessimistic lock. */
  get #primaryKey(): Uint8Array | undefined {
    return [...this.#locked.values()][0]?.key
  }

  #begin(): Deadline {
    if (this.#state === 'open') return this.#core.deadline(this.#options)
    const ended = text('requestErrors.transactionEnded', { state: this.#state })
    throw new SandboxError('CLIENT_TRANSACTION_ENDED', ended, { advice: text('advice.beginAnother') })
  }

  async #write(op: Op, key: Uint8Array, value: Uint8Array | undefined): Promise<void> {
    this.#begin()
    if (key.length === 0 || value?.length === 0) {
      const empty = text(key.length === 0 ? 'requestErrors.emptyKey' : 'requestErrors.emptyValue')
      throw new SandboxError('INVALID_ARGUMENT', empty, { advice: text('advice.oneByte') })
    }
    const name = bytesToHex(key)
    // The new value can depend on what the transaction has read.
    const wasRead = () => this.#read.some((range) => rangeContains(range, key))
    if (this.#options.isPessimistic === true && !this.#locked.has(name)) await this.#lock(key, wasRead())
    const before = this.#writes.get(name)?.op
    const isInserted = before === Op.PutIfAbsent
    if (op === Op.PutIfAbsent && (isInserted || before === Op.Put)) throw alreadyExists(key)
    if (op === Op.Delete && isInserted) {
      if ((await this.#getStored(key)) !== undefined) throw alreadyExists(key)
      this.#writes.delete(name)
      return
    }
    // A row that the transaction has inserted must still be new at the commit; one that it has deleted need not.
    const combined = op === Op.PutIfAbsent && before === Op.Delete ? Op.Put : isInserted ? Op.PutIfAbsent : op
    this.#writes.set(name, create(MutationSchema, { op: combined, key, ...(value && { value }) }))
  }

  async *#scanStored(range: KeyRange): AsyncGenerator<KeyValue, void, undefined> {
    const { txnScan } = StoreService.method
    const progress = new ScanProgress()
    for (let { start } = range; rangeContains(range, start);) {
      const deadline = this.#begin()
      const first = await this.#core.firstHeldKey({ start, end: range.end }, deadline)
      if (first === undefined) return
      let { end } = range
      const { response: page, ...store } = await askRegion(
        this.#core,
        txnScan,
        first,
        (context, route) => {
          end = smallerKey(range.end, route.range.end)
          const part = { range: wireRangeOf({ start: first, end }), withStart: true, withEnd: false }
          return { context: isolated(context, this.#resolved), range: part, startTs: this.startTs, limit: PAGE_ROWS }
        },
        deadline,
      )
      const lock = page.txnResult?.locked
      // A lock comes after the rows of this page.
      const found =
        lock === undefined
          ? { items: page.kvs, hasMore: page.hasMore, lastKey: page.endKey }
          : { items: [...page.kvs, lock], hasMore: true }
      start = progress.next({ ...store, range: { start: first, end }, ...found })
      yield* page.kvs
      if (lock === undefined) continue
      const { key } = lock
      const value = await this.#getStored(key)
      if (value !== undefined) yield { key, value }
    }
  }

  async #pass(lock: LockInfo, pace: PollPace, deadline: Deadline): Promise<void> {
    const outcome = await this.#resolver.resolve(lock, this.startTs, deadline)
    if (outcome === 'passed') this.#resolved.add(lock.lockTs)
    else if (outcome === 'alive') await pace.pause(lockedByAnother())
  }

  #keepAlive(primaryKey: Uint8Array): void {
    this.#primaryKeys.set(bytesToHex(primaryKey), primaryKey)
    const intervalMs = this.#lockLifeMs / HEARTBEATS_PER_LIFE
    // Not restarted by later locks, or the first heartbeat might never come.
    this.#heartbeat ??= this.#core.clock.setRepeatingTimer(intervalMs, () => {
      for (const key of this.#primaryKeys.values()) void this.#beat(key, intervalMs)
    })
  }

  async #beat(primaryLock: Uint8Array, timeoutMs: number): Promise<void> {
    const beat = { primaryLock, startTs: this.startTs, adviseLockTtl: this.lockTtl }
    const { txnHeartBeat } = StoreService.method
    try {
      const deadline = this.#core.deadline({ timeoutMs, stopwatch: undefined })
      await callRegion(this.#core, txnHeartBeat, primaryLock, (context) => ({ context, ...beat }), deadline)
    } catch (thrown) {
      // Otherwise the transaction finds out at its commit.
      if (SandboxError.is(thrown, 'CLIENT_CLOSED')) this.#heartbeat?.cancel()
    }
  }

  /**
   * Removes pessimistic locks, even if the transaction is cancelled.
   * @returns whether all are removed; others end by themselves
   */
  async #release(locks: readonly PessimisticLock[]): Promise<boolean> {
    const { txnPessimisticRollback } = StoreService.method
    const { startTs } = this
    const { signal, ...options } = this.#options
    const limit = signal?.aborted === true ? { timeoutMs: RELEASE_WITHIN_MS } : {}
    const released = locks.map(async ({ key, forUpdateTs }) => {
      const deadline = this.#core.deadline({ ...options, ...limit })
      const request = { startTs, forUpdateTs, keys: [key] }
      await callRegion(this.#core, txnPessimisticRollback, key, (context) => ({ context, ...request }), deadline)
    })
    return (await Promise.allSettled(released)).every(({ status }) => status === 'fulfilled')
  }
}

function* rowsOf(write: Mutation): Generator<KeyValue, void, undefined> {
  if (write.op !== Op.Delete) yield { key: write.key, value: write.value }
}
