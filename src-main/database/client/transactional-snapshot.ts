import { keyAfter, noBytes, type KeyValue } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { itemsOf, type Pages } from '#base/pages'
import { text } from '#locales/database/text'
import { MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import type { LockInfo } from '#proto/dingodb/store_pb'
import type { KeyRange } from '../model/key-range'
import { LOGICAL_BITS } from '../model/keys/timestamp'
import { isNotServed } from '../rpc/errors/dingo-error'
import { lastTimestampOf } from '../rpc/messages/timestamps'
import { RetryBackOff } from './calls/back-off'
import type { OperationOptions } from './calls/deadline'
import { retryBackOffMs } from './calls/retry-policy'
import type { ClientCore } from './client-core'
import { CollectionWatch } from './collection-watch'
import { howToStopCollection } from './common/advice-steps'
import { asksToCount, type ScannedPair } from './scanned-pairs'
import { MAX_PAGE_ROWS, TransactionalReads, type TransactionalScanOptions } from './transactional-reads'
import { changesRow, readLockedValue, readLockOutcome } from './transactions/lock-outcome'
import { physicalMs } from './transactions/transaction-calls'

/**
 * The use of a snapshot, which decides how it treats a row whose value is uncertain:
 * - `copy`, for exports, fails;
 * - `list` leaves out undecided transactions, so that it also works in a cluster with abandoned locks;
 * - `page` is like `list`, but does not check for garbage collection, and does not wait for the coordinators.
 *
 * While the client reads from the stores alone, there is no timestamp: `copy` fails, and the others get the newest rows of
 * transactions.
 */
export type SnapshotPurpose = 'copy' | 'list' | 'page'

/** A leader of the coordinators allocates only timestamps below `bound`, and the next leader continues there. */
interface OracleState {
  /** The leader's term, which is 0 in DingoDB. */
  readonly term: bigint
  readonly bound: bigint
}

/** The state that a later {@link TransactionalSnapshot} needs to continue an earlier one. */
export interface TransactionalState {
  /** The timestamp at which transactions are read. */
  readonly timestamp?: bigint | undefined
  /** The state of our coordinators' oracle, if it had not reserved `timestamp`. */
  readonly oracle?: OracleState | undefined
}

/**
 * The time to wait for a lock, by purpose. A commit below the snapshot's timestamp was already in flight when the
 * snapshot began, so it usually releases its locks within this time.
 */
const COMMIT_WAIT_MS = { copy: 2_000, list: 2_000, page: 300 } as const
/** The age at which a transaction is presumed abandoned, so that waiting for it would not help. */
const ABANDONED_AFTER_MS = 60_000
const PAGE_TIMESTAMP_TIMEOUT_MS = 1_000
/** The timestamp that selects the newest versions, as in DingoDB's protocol. */
const NEWEST = 0n
const KEYS_PER_COMPARISON = 1_000

/** The keys, in hex, that a scan has returned from a range. */
interface ReturnedKeys {
  readonly start: Uint8Array
  end: Uint8Array
  readonly keys: Set<string>
}

/**
 * The part of a `ClusterSnapshot` that reads the rows of transactions at one timestamp. It resolves no lock, and writes nothing.
 *
 * Every method throws the errors of `TransactionalReads`, and SandboxError CLIENT_INCOMPLETE_READ.
 */
export class TransactionalSnapshot {
  readonly #core: ClientCore
  readonly #reads: TransactionalReads
  readonly #purpose: SnapshotPurpose
  readonly #collection: CollectionWatch
  /** Transactions, by start timestamp, that have committed before the snapshot, but still have locks. */
  readonly #committedTransactions = new Set<bigint>()
  /** The start timestamps of transactions that are excluded from the snapshot. Stores ignore their locks. */
  readonly #excludedTransactions = new Set<bigint>()
  /** One lock of each excluded transaction that could still commit before the snapshot. */
  readonly #undecidedLocks: LockInfo[] = []
  readonly #uncheckedRanges = new Set<ReturnedKeys>()
  #timestamp: bigint | undefined
  #oracle: OracleState | undefined
  #initialization: Promise<{ readonly timestamp: bigint; readonly atMs: number }> | undefined
  #doubtfulRows = 0
  #hasScanned = false

  constructor(core: ClientCore, purpose: SnapshotPurpose, earlier: TransactionalState) {
    this.#core = core
    this.#reads = new TransactionalReads(core)
    this.#purpose = purpose
    this.#collection = new CollectionWatch(core)
    this.#timestamp = earlier.timestamp
    this.#oracle = earlier.oracle
  }

  get state(): TransactionalState {
    return { timestamp: this.#timestamp, oracle: this.#oracle }
  }

  /** Whether rows were read from a region in which DingoDB can remove versions that the snapshot needs. */
  get canLoseVersions(): boolean {
    return this.#collection.canLoseVersions
  }

  /** The number of rows left out that are either newer than the snapshot, or whose version DingoDB has collected. */
  get doubtfulRows(): number {
    return this.#doubtfulRows
  }

  /**
   * Yields pages of the rows that transactions have written, in key order. They may exceed `limit`.
   * @param range must be within one region of DingoDB
   * @param onLock is called with the key of a lock that has ended a page, after the rows before it
   */
  async *scan(
    range: KeyRange,
    options: TransactionalScanOptions,
    onLock: (key: Uint8Array) => void,
  ): Pages<ScannedPair> {
    this.#hasScanned = true
    const { limit = Infinity, pageSize, onlyCounts, ...callOptions } = options
    const { timestamp } = await this.initializeOnce(callOptions)
    if (timestamp === NEWEST) return yield* this.#reads.scanPages(range, options)
    const canLoseVersions = this.#purpose !== 'page' && (await this.#collection.watch(range.start, callOptions))
    // A lock is an item, too, but may hide no row. So the limit only shortens the pages.
    const scanOptions = {
      ...callOptions,
      pageSize: limit < (pageSize ?? MAX_PAGE_ROWS) ? limit : pageSize,
      onlyCounts: asksToCount({ onlyCounts, limit }) && !canLoseVersions,
    }
    let returnedKeys = canLoseVersions ? this.#trackReturnedKeys(range.start) : undefined
    const track = async (items: ReadonlyArray<KeyValue | LockInfo>, areReturned: boolean) => {
      if (returnedKeys === undefined) return
      if (returnedKeys.keys.size >= KEYS_PER_COMPARISON) {
        await this.#checkForCollectedRows(returnedKeys, callOptions)
        returnedKeys = this.#trackReturnedKeys(returnedKeys.end)
      }
      for (const { key } of items) {
        if (areReturned) returnedKeys.keys.add(bytesToHex(key))
        returnedKeys.end = keyAfter(key)
      }
    }
    for await (const items of this.#reads.scanAt(range, timestamp, this.#excludedTransactions, scanOptions)) {
      const lastItem = items.at(-1)
      const lock = lastItem !== undefined && 'lockTs' in lastItem ? lastItem : undefined
      const rows = (lock === undefined ? items : items.slice(0, -1)) as readonly ScannedPair[]
      await track(rows, true)
      if (rows.length > 0) yield rows
      if (lock === undefined) continue
      onLock(lock.key)
      const value = await this.#readLockedRow(lock, callOptions)
      await track([lock], value !== undefined || this.#committedTransactions.has(lock.lockTs))
      if (value !== undefined) yield [{ key: lock.key, value: options.keysOnly === true ? noBytes : value }]
    }
    if (returnedKeys === undefined) return
    returnedKeys.end = range.end
    await this.#checkForCollectedRows(returnedKeys, callOptions)
  }

  /** Throws if the rows read so far may lack part of a transaction, or versions that GC has removed. */
  async verify(options: OperationOptions = {}): Promise<void> {
    const timestamp = this.#timestamp ?? NEWEST
    if (timestamp === NEWEST) return
    await this.#expectSameOracle(options)
    for (const lock of this.#undecidedLocks) {
      if (!isVisible(await readLockOutcome(this.#reads, lock, options), timestamp)) continue
      throw incompleteReadError('committedDuringRead', lock.key)
    }
    for (const returnedKeys of this.#uncheckedRanges) await this.#checkForCollectedRows(returnedKeys, options)
    await this.#collection.verify(timestamp, options)
  }

  /**
   * An idle oracle reserves no timestamps, and a read must also work on a full disk, so it cannot make it do so. A new leader
   * whose clock is behind could then commit transactions below the snapshot.
   */
  async #expectSameOracle(options: OperationOptions): Promise<void> {
    const before = this.#oracle
    const now = before !== undefined && this.#hasScanned ? await this.readOracle(options) : undefined
    if (now === undefined || now.term === before?.term || now.bound === before?.bound) return
    throw new SandboxError('CLIENT_INCOMPLETE_READ', text('requestErrors.newOracle'), {
      details: { reason: 'newOracle' },
    })
  }

  /** Fixes the read timestamp. Later calls return the first result. */
  initializeOnce({
    signal,
    timeoutMs,
  }: OperationOptions): Promise<{ readonly timestamp: bigint; readonly atMs: number }> {
    const initialize = async () => {
      // A guarded client must see the present timestamp before it may use an earlier one.
      const now = await this.readOracle({ signal, timeoutMs })
      if (this.#timestamp === undefined && now !== undefined && now.term > 0n && now.timestamp >= now.bound)
        this.#oracle = { term: now.term, bound: now.bound }
      const timestamp = (this.#timestamp ??= now?.timestamp ?? NEWEST)
      return { timestamp, atMs: this.#core.clock.monotonicMs() }
    }
    this.#initialization ??= initialize()
    return this.#initialization
  }

  /** Returns the timestamp before the next one that the coordinators will allocate, or undefined if the read can do without. */
  async readOracle(options: OperationOptions): Promise<(OracleState & { readonly timestamp: bigint }) | undefined> {
    if (this.#purpose !== 'copy' && this.#core.readsStoresAlone) return undefined
    const isPage = this.#purpose === 'page'
    const deadline = this.#core.deadline(options, isPage ? PAGE_TIMESTAMP_TIMEOUT_MS : undefined)
    const request = { opType: TsoOpType.OP_QUERY_TSO_INFO }
    const backOff = new RetryBackOff(deadline, this.#core.random)
    try {
      for (;;) {
        const response = await this.#core.callCoordinator(MetaService.method.tsoService, request, deadline)
        const next = lastTimestampOf(response)
        // A new leader of DingoDB's coordinators has no timestamp at first (tso_control.cc).
        if (next > 1n)
          return { timestamp: next - 1n, term: response.sandbox, bound: response.savePhysical << LOGICAL_BITS }
        await backOff.pause(() => deadline.timeoutError(undefined, text('requestErrors.readingTimestamp')))
      }
    } catch (thrown) {
      if (isPage || isNotServed(thrown)) return undefined
      throw thrown
    }
  }

  /** Returns the value that a locked row has in the snapshot, or undefined if it has none. */
  async #readLockedRow(firstLock: LockInfo, options: OperationOptions): Promise<Uint8Array | undefined> {
    const { clock, random } = this.#core
    const { timestamp } = await this.initializeOnce(options)
    const rowRange = { start: firstLock.key, end: keyAfter(firstLock.key) }
    const deadline = this.#core.deadline(options)
    const excludedForRow: bigint[] = []
    for (let lock = firstLock, attempts = 1; ; attempts += 1) {
      // A lock that does not change the row is skipped: to change it, its transaction must still prewrite, and so
      // commits after the snapshot.
      if (changesRow(lock)) await this.#classifyLock(lock, options)
      else excludedForRow.push(lock.lockTs)
      if (changesRow(lock) && this.#committedTransactions.has(lock.lockTs)) {
        const value = await readLockedValue(this.#reads, lock, options)
        if (value !== undefined) return value.length === 0 ? undefined : value
      }
      const excluded = new Set([...this.#excludedTransactions, ...excludedForRow])
      const pauseMs = excluded.has(lock.lockTs) && attempts === 1 ? 0 : retryBackOffMs(attempts, random)
      if (pauseMs >= deadline.remainingMs) throw incompleteReadError('undecidedRow', lock.key)
      if (pauseMs > 0) await clock.sleep(pauseMs, options.signal)
      const found = await itemsOf(
        this.#reads.scanAt(rowRange, timestamp, excluded, { ...options, required: [rowRange] }),
      ).next()
      if (found.done === true) return undefined
      if (!('lockTs' in found.value)) return found.value.value
      lock = found.value
    }
  }

  /** Classifies a lock's transaction as committed or excluded, unless the read should wait for it. */
  async #classifyLock(lock: LockInfo, options: OperationOptions): Promise<void> {
    const { lockTs } = lock
    if (this.#committedTransactions.has(lockTs) || this.#excludedTransactions.has(lockTs)) return
    const { timestamp, atMs } = await this.initializeOnce(options)
    // Waiting costs the stores less than listing the versions of the primary key.
    const maxWaitMs = Math.min(COMMIT_WAIT_MS[this.#purpose], this.#core.deadline(options).timeoutMs / 4)
    const isEarly = this.#core.clock.monotonicMs() - atMs < maxWaitMs
    if (isEarly && physicalMs(timestamp - lockTs) < ABANDONED_AFTER_MS) return
    const commitTs = await readLockOutcome(this.#reads, lock, options)
    if (commitTs === undefined) {
      if (this.#purpose === 'copy') return
      this.#undecidedLocks.push(lock)
    }
    if (isVisible(commitTs, timestamp)) this.#committedTransactions.add(lockTs)
    else this.#excludedTransactions.add(lockTs)
  }

  #trackReturnedKeys(start: Uint8Array): ReturnedKeys {
    const returnedKeys = { start, end: start, keys: new Set<string>() }
    this.#uncheckedRanges.add(returnedKeys)
    return returnedKeys
  }

  /**
   * Looks for rows that exist now, but not in the snapshot. A row whose version was removed looks like one that was inserted
   * after the snapshot.
   */
  async #checkForCollectedRows(returnedKeys: ReturnedKeys, options: OperationOptions): Promise<void> {
    const scanOptions = { ...options, keysOnly: true, pageSize: KEYS_PER_COMPARISON, onIndexRegion: () => undefined }
    for await (const { key } of this.#reads.scan(returnedKeys, scanOptions)) {
      if (returnedKeys.keys.has(bytesToHex(key))) continue
      if (this.#purpose === 'copy') throw incompleteReadError('mayBeCollected', key)
      this.#doubtfulRows += 1
    }
    // A read that was cancelled meanwhile leaves the range to `verify`.
    this.#uncheckedRanges.delete(returnedKeys)
  }
}

const isVisible = (commitTs: bigint | undefined, timestamp: bigint): boolean =>
  commitTs !== undefined && commitTs > 0n && commitTs <= timestamp

const incompleteReadError = (reason: 'committedDuringRead' | 'undecidedRow' | 'mayBeCollected', key: Uint8Array) =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text(`requestErrors.${reason}`, { key: text.key(key) }), {
    advice: reason === 'mayBeCollected' ? howToStopCollection() : undefined,
    details: { reason, key: bytesToHex(key) },
  })
