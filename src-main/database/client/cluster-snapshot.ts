import { compareBytes, keyAfter, noBytes, smallerKey, type KeyValue } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { getOrInsert } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import type { LockInfo } from '#proto/dingodb/store_pb'
import { isEmptyRange, rangesOverlap, type KeyRange } from '../model/key-range'
import { formatStoreKey, isTransactionalKey } from '../model/keys/store-key'
import { LOGICAL_BITS } from '../model/keys/timestamp'
import { vectorIdRangeOf, vectorKeyIn } from '../model/keys/vector-key'
import type { VectorRow } from '../model/vector-row'
import { isUnknownMethod } from '../rpc/errors/dingo-error'
import { lastTimestampOf } from '../rpc/messages/timestamps'
import { RetryBackOff } from './calls/back-off'
import type { OperationOptions } from './calls/deadline'
import { retryBackOffMs } from './calls/retry-policy'
import type { ClientCore, CoverageOptions } from './client-core'
import { needsCoordinatorsError } from './common/coordinator-outage'
import { InspectionClient } from './inspection-client'
import { KvClient } from './kv-client'
import { ReadPoints, type Moment } from './read-points'
import { expectNoDroppedRegion, listRegions, type ListedRegion } from './regions/dropped-regions'
import type { ScanOptions } from './regions/region-scan'
import { DEFAULT_SCAN_ROWS, TransactionalReads, type TransactionalScanOptions } from './transactional-reads'
import { changesRow, readLockedValue, readLockOutcome } from './transactions/lock-outcome'
import { physicalMs } from './transactions/transaction-calls'
import { countVectors, scanVectors, vectorRangesOf, type VectorListOptions } from './vectors/vector-reads'
import type { VectorTable } from './vectors/vector-table'

/**
 * The use of a snapshot, which decides how it treats a row whose value is uncertain:
 * - `copy`, for exports, fails;
 * - `list` leaves out undecided transactions, so that it also works in a cluster with abandoned locks;
 * - `page` is like `list`, but does not check for garbage collection, and does not wait for the coordinators.
 *
 * While the client reads from the stores alone, there is no timestamp: `copy` fails, and the others get the newest rows.
 */
export type SnapshotPurpose = 'copy' | 'list' | 'page'

/** What a later {@link ClusterSnapshot} needs to continue an earlier one. */
export interface SnapshotState {
  /** The timestamp at which transactions are read. */
  readonly timestamp?: bigint | undefined
  readonly moment?: Moment | undefined
  /** The regions before the first row. A page has none. */
  readonly regions?: readonly ListedRegion[] | undefined
}

/** The keys that a snapshot will read. */
export interface SnapshotScope extends Pick<CoverageOptions, 'required'>, SnapshotState {
  /**
   * The ranges whose moment is fixed before the first row. Other keys can be read, too, but `verify` then fails if a
   * region that was read has had a write.
   */
  readonly ranges: readonly KeyRange[]
}

/** The rows that a snapshot has read from one region of stores without read points. */
export interface RegionRead extends ListedRegion {
  /** The first key that was read. */
  readonly start: Uint8Array
  rows: number
  /** Whether the store has answered that the region has no further row. */
  hasEnded: boolean
}

/** A part of a range, with its read point, or else with the tally of its region. */
interface Part {
  readonly range: KeyRange
  readonly timestamp?: bigint
  readonly tally?: RegionRead
}

type ReadAt = Pick<ScanOptions, 'timestamp' | 'atMs' | 'limit'>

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
/** The age above which no write is still in flight, as garbage collection assumes too: 10 s, as a difference of timestamps. */
const SETTLED_AGE = 10_000n << LOGICAL_BITS

/** The keys, in hex, that a scan has returned from a range. */
interface ReturnedKeys {
  readonly start: Uint8Array
  end: Uint8Array
  readonly keys: Set<string>
}

/**
 * Reads any ranges as of one moment, and changes no row. Call {@link verify} before you trust the rows.
 * docs/reference/client.md describes its guarantees.
 *
 * Every method throws the errors of `TransactionalReads`, and SandboxError CLIENT_INCOMPLETE_READ.
 */
export class ClusterSnapshot {
  readonly #core: ClientCore
  readonly #reads: TransactionalReads
  readonly #purpose: SnapshotPurpose
  readonly #scope: SnapshotScope
  readonly #readPoints: ReadPoints
  /** Resolves to false if the stores have no read points, like DingoDB's. */
  #hasReadPoints: Promise<boolean> | undefined
  #regions: SnapshotState['regions']
  /** The span of keys that each read has reached. */
  readonly #reachedRanges: KeyRange[] = []
  readonly #regionReads = new Map<number, RegionRead>()
  #isCollecting = false
  /** Transactions, by start timestamp, that have committed before the snapshot, but still have locks. */
  readonly #committedTransactions = new Set<bigint>()
  /** The start timestamps of transactions that are excluded from the snapshot. Stores ignore their locks. */
  readonly #excludedTransactions = new Set<bigint>()
  /** One lock of each excluded transaction that could still commit before the snapshot. */
  readonly #undecidedLocks: LockInfo[] = []
  readonly #uncheckedRanges = new Set<ReturnedKeys>()
  #timestamp: bigint | undefined
  #initialization: Promise<{ readonly timestamp: bigint; readonly atMs: number }> | undefined
  #doubtfulRows = 0

  /**
   * Creates a snapshot at the time of its first read, or continues an earlier one whose {@link state} is in `scope`.
   * @throws SandboxError CLIENT_NEEDS_COORDINATORS for a copy from the stores alone
   */
  constructor(core: ClientCore, purpose: SnapshotPurpose, scope: SnapshotScope) {
    this.#core = core
    this.#reads = new TransactionalReads(core)
    this.#purpose = purpose
    this.#scope = scope
    this.#readPoints = new ReadPoints(core, scope.moment)
    this.#timestamp = scope.timestamp
    this.#regions = scope.regions
    this.#refuseCopyFromStores()
  }

  /** The state so far. Its fields are undefined until a read has needed them. */
  get state(): SnapshotState {
    return { timestamp: this.#timestamp, moment: this.#readPoints.moment, regions: this.#regions }
  }

  /** The regions that were read from stores without read points, which do not report damaged files either. */
  get regionReads(): readonly RegionRead[] {
    return [...this.#regionReads.values()]
  }

  /** The reasons why the rows so far may not be those of one moment, even if {@link verify} succeeds. */
  get caveats(): readonly Text[] {
    const hasRawReads = this.regionReads.some(({ start }) => !isTransactionalKey(start))
    return [
      ...(hasRawReads ? [text('requestErrors.noSnapshot')] : []),
      ...(this.#isCollecting ? [text('requestErrors.collecting')] : []),
    ]
  }

  /** The number of rows left out that are either newer than the snapshot, or whose version DingoDB has collected. */
  get doubtfulRows(): number {
    return this.#doubtfulRows
  }

  /** Yields the rows that transactions have written, in key order. */
  scanRows(range: KeyRange, options: TransactionalScanOptions): AsyncGenerator<KeyValue, void, undefined> {
    return this.#readParts(range, options, (part, { limit }) => this.#scanRowsOfPart(part, { ...options, limit }))
  }

  /** Yields the pairs that were written without transactions, in key order. */
  scanRaw(range: KeyRange, options: TransactionalScanOptions): AsyncGenerator<KeyValue, void, undefined> {
    const read = (part: KeyRange, at: ReadAt) => new KvClient(this.#core).scan(part, { ...options, ...at })
    return this.#readParts(range, options, read, ({ key }) => keyAfter(key))
  }

  /** Yields the vectors of a table partition by partition, in id order within each. */
  async *scanVectors(table: VectorTable, options: VectorListOptions): AsyncGenerator<VectorRow, void, undefined> {
    let limit = options.limit ?? Infinity
    for (const partition of table.partitions) {
      const part = { ...table, partitions: [partition] }
      const read = (range: KeyRange, at: ReadAt) =>
        scanVectors(this.#core, part, { ...options, ...vectorIdRangeOf(range), ...at })
      const keyAfterRow = ({ id }: VectorRow) => vectorKeyIn(partition, id + 1n)
      for (const range of vectorRangesOf(part, options)) {
        for await (const row of this.#readParts(range, { ...options, limit, required: [range] }, read, keyAfterRow)) {
          limit -= 1
          yield row
        }
      }
    }
  }

  /** Counts the vectors within the bounds. */
  async countVectors(table: VectorTable, options: Omit<VectorListOptions, 'limit'>): Promise<number> {
    const core = this.#core
    let sum = 0
    for (const partition of table.partitions) {
      const part = { ...table, partitions: [partition] }
      const read = async function* (range: KeyRange, at: ReadAt) {
        yield await countVectors(core, part, { ...options, ...vectorIdRangeOf(range), ...at })
      }
      for (const range of vectorRangesOf(part, options))
        for await (const count of this.#readParts(range, { ...options, required: [range] }, read, () => range.end))
          sum += count
    }
    return sum
  }

  /**
   * Reads a range part by part, each at its read point.
   * @param keyAfterItem returns the key at which a read continues. Transactions need none, because they have one timestamp.
   */
  async *#readParts<Item>(
    range: KeyRange,
    options: TransactionalScanOptions,
    read: (part: KeyRange, at: ReadAt) => AsyncIterable<Item>,
    keyAfterItem?: (item: Item) => Uint8Array,
  ): AsyncGenerator<Item, void, undefined> {
    let { limit = Infinity } = options
    if (limit <= 0) return
    const reached = { start: range.start, end: range.start }
    this.#reachedRanges.push(reached)
    for await (const { tally, ...part } of this.#partsOf(range, options)) {
      reached.end = part.range.end
      // The timestamp 0 would select the newest versions.
      let timestamp = part.timestamp === 0n ? 1n : part.timestamp
      for (let lastItem: Item | undefined; ;) {
        const start = (lastItem === undefined ? undefined : keyAfterItem?.(lastItem)) ?? part.range.start
        try {
          for await (const item of read(
            { ...part.range, start },
            { timestamp, atMs: this.state.moment?.atMs, limit },
          )) {
            if (tally !== undefined) tally.rows += 1
            yield (lastItem = item)
            if (--limit <= 0) return
          }
          break
        } catch (thrown) {
          if (!isBelowSafePoint(thrown)) throw thrown
          // The last write of a quiet region can be far older than the snapshot, and nothing has happened there since.
          const settledTs = (this.#timestamp ?? 0n) - SETTLED_AGE
          if (keyAfterItem === undefined || settledTs <= (timestamp ?? settledTs)) throw versionsCollectedError(thrown)
          timestamp = settledTs
        }
      }
      if (tally !== undefined) tally.hasEnded = compareBytes(part.range.end, tally.range.end) === 0
    }
  }

  /** Yields the parts of a range in key order, at most one for each region. */
  async *#partsOf(range: KeyRange, options: TransactionalScanOptions): AsyncGenerator<Part, void, undefined> {
    try {
      if (await (this.#hasReadPoints ??= this.#takeReadPoints(options)))
        return yield* this.#readPoints.partsOf(range, options)
    } catch (thrown) {
      if (!isNotServed(thrown) || this.state.moment !== undefined) throw thrown
      this.#core.learned.lacksReadPoints = true
      this.#hasReadPoints = Promise.resolve(false)
    }
    for (let rest = range; !isEmptyRange(rest);) {
      const deadline = this.#core.deadline(options)
      const start = await this.#core.firstCoveredKey(rest, deadline, options)
      if (start === undefined) return
      const { id, range: regionRange } = await this.#core.routeOf(start, deadline)
      const tally = getOrInsert(this.#regionReads, id, () => ({
        id,
        range: regionRange,
        start,
        rows: 0,
        hasEnded: false,
      }))
      rest = { start: smallerKey(range.end, regionRange.end), end: range.end }
      yield { range: { start, end: rest.start }, tally }
    }
  }

  async #takeReadPoints({ signal, timeoutMs }: OperationOptions): Promise<boolean> {
    const options = { signal, timeoutMs }
    const { ranges, required, moment } = this.#scope
    const isPage = this.#purpose === 'page'
    if (!isPage) this.#regions ??= await listRegions(this.#core, ranges, options)
    if (moment !== undefined) return true
    if (this.#core.learned.lacksReadPoints === true) return false
    // A page does not wait for the coordinators, so it finds out by asking a store.
    if (!isPage && !(await new InspectionClient(this.#core).isSandbox(options))) return false
    const takeTimestamp = async () => (await this.#readCurrentTimestamp(options)) || undefined
    await this.#readPoints.take(ranges, takeTimestamp, { ...options, required })
    if (!isPage) await this.#initializeOnce(options)
    return true
  }

  async *#scanRowsOfPart(
    range: KeyRange,
    options: TransactionalScanOptions,
  ): AsyncGenerator<KeyValue, void, undefined> {
    const { limit = Infinity, pageSize = DEFAULT_SCAN_ROWS, ...callOptions } = options
    const { timestamp } = await this.#initializeOnce(callOptions)
    if (timestamp === NEWEST) return yield* this.#reads.scan(range, options)
    const scanOptions = { ...callOptions, pageSize: Math.min(pageSize, limit) }
    let returnedKeys = this.#isCollecting ? this.#trackReturnedKeys(range.start) : undefined
    for await (const item of this.#reads.scanAt(range, timestamp, this.#excludedTransactions, scanOptions)) {
      const { key } = item
      const value = 'lockTs' in item ? await this.#readLockedRow(item, callOptions) : item.value
      if (returnedKeys !== undefined) {
        if (returnedKeys.keys.size === KEYS_PER_COMPARISON) {
          await this.#checkForCollectedRows(returnedKeys, callOptions)
          returnedKeys = this.#trackReturnedKeys(returnedKeys.end)
        }
        if (value !== undefined || this.#isCommittedLock(item)) returnedKeys.keys.add(bytesToHex(key))
        returnedKeys.end = keyAfter(key)
      }
      if (value !== undefined) yield { key, value: options.keysOnly === true ? noBytes : value }
    }
    if (returnedKeys === undefined) return
    returnedKeys.end = range.end
    await this.#checkForCollectedRows(returnedKeys, callOptions)
  }

  /** Throws if the rows read so far may lack part of a transaction, a deleted range, or versions that GC has removed. */
  async verify(options: OperationOptions = {}): Promise<void> {
    this.#refuseCopyFromStores()
    const wasReached = ({ range }: ListedRegion) => this.#reachedRanges.some((other) => rangesOverlap(range, other))
    await expectNoDroppedRegion(this.#core, this.#regions?.filter(wasReached) ?? [], options)
    await this.#readPoints.verify(options)
    const timestamp = this.#timestamp ?? NEWEST
    if (timestamp === NEWEST) return
    for (const lock of this.#undecidedLocks) {
      if (!isVisible(await readLockOutcome(this.#reads, lock, options), timestamp)) continue
      throw incompleteReadError('committedDuringRead', lock.key)
    }
    for (const returnedKeys of this.#uncheckedRanges) await this.#checkForCollectedRows(returnedKeys, options)
    const { safePoint, isCollecting } = await this.#readGarbageCollection(options)
    await this.#initializeOnce(options)
    const hasGcStarted = isCollecting && !this.#isCollecting
    if (safePoint > timestamp || hasGcStarted) throw versionsCollectedError()
  }

  #refuseCopyFromStores(): void {
    if (this.#purpose === 'copy' && this.#core.readsStoresAlone)
      throw needsCoordinatorsError(text('requestErrors.noCopyFromStores'))
  }

  /** Fixes the read timestamp and reads whether GC is running. Later calls return the first result. */
  #initializeOnce({ signal, timeoutMs }: OperationOptions) {
    const initialize = async () => {
      // A guarded client must see the present timestamp before it may use an earlier one.
      const currentTimestamp = await this.#readCurrentTimestamp({ signal, timeoutMs })
      const timestamp = (this.#timestamp ??= currentTimestamp)
      const atMs = this.#core.clock.monotonicMs()
      const gcState = timestamp === NEWEST ? undefined : await this.#readGarbageCollection({ signal, timeoutMs })
      this.#isCollecting = gcState?.isCollecting ?? false
      return { timestamp, atMs }
    }
    this.#initialization ??= initialize()
    return this.#initialization
  }

  /** Returns the timestamp before the next one that the coordinators will allocate. */
  async #readCurrentTimestamp(options: OperationOptions): Promise<bigint> {
    if (this.#purpose !== 'copy' && this.#core.readsStoresAlone) return NEWEST
    const isPage = this.#purpose === 'page'
    const deadline = this.#core.deadline(options, isPage ? PAGE_TIMESTAMP_TIMEOUT_MS : undefined)
    const request = { opType: TsoOpType.OP_QUERY_TSO_INFO, sandbox: true }
    const backOff = new RetryBackOff(deadline, this.#core.random)
    try {
      for (;;) {
        const next = lastTimestampOf(await this.#core.callCoordinator(MetaService.method.tsoService, request, deadline))
        // A new leader of DingoDB's coordinators has no timestamp at first (tso_control.cc).
        if (next > 1n) return next - 1n
        await backOff.pause(() => deadline.timeoutError(undefined, text('requestErrors.readingTimestamp')))
      }
    } catch (thrown) {
      if (isPage || isNotServed(thrown)) return NEWEST
      throw thrown
    }
  }

  /**
   * Reads DingoDB's GC safe point, and whether GC is running. A sandbox cluster is not asked: its stores refuse a read
   * whose versions are gone, and the request would advance its safe point.
   */
  async #readGarbageCollection(options: OperationOptions) {
    const noGc = { safePoint: 0n, isCollecting: false }
    if (this.#purpose === 'page' || (await new InspectionClient(this.#core).isSandbox(options))) return noGc
    try {
      const { getGCSafePoint } = CoordinatorService.method
      const response = await this.#core.callCoordinator(
        getGCSafePoint,
        { getAllTenant: true },
        this.#core.deadline(options),
      )
      let { safePoint } = response
      for (const ofTenant of Object.values(response.tenantSafePoints)) if (ofTenant > safePoint) safePoint = ofTenant
      return { safePoint, isCollecting: safePoint > 0n && !response.gcStop }
    } catch (thrown) {
      if (isNotServed(thrown)) return noGc
      throw thrown
    }
  }

  #isCommittedLock(item: KeyValue | LockInfo): boolean {
    return 'lockTs' in item && this.#committedTransactions.has(item.lockTs)
  }

  /** Returns the value that a locked row has in the snapshot, or undefined if it has none. */
  async #readLockedRow(firstLock: LockInfo, options: OperationOptions): Promise<Uint8Array | undefined> {
    const { clock, random } = this.#core
    const { timestamp } = await this.#initializeOnce(options)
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
      const found = await this.#reads.scanAt(rowRange, timestamp, excluded, { ...options, required: [rowRange] }).next()
      if (found.done === true) return undefined
      if (!('lockTs' in found.value)) return found.value.value
      lock = found.value
    }
  }

  /** Classifies a lock's transaction as committed or excluded, unless the read should wait for it. */
  async #classifyLock(lock: LockInfo, options: OperationOptions): Promise<void> {
    const { lockTs } = lock
    if (this.#committedTransactions.has(lockTs) || this.#excludedTransactions.has(lockTs)) return
    const { timestamp, atMs } = await this.#initializeOnce(options)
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
   * Looks for rows that exist now, but not in the snapshot. DingoDB removes all versions below its safe point once a row has
   * a newer one (DoGcCoreTxn in txn_engine_helper.cc, D13). Such a row looks like one that was inserted after the snapshot.
   */
  async #checkForCollectedRows(returnedKeys: ReturnedKeys, options: OperationOptions): Promise<void> {
    this.#uncheckedRanges.delete(returnedKeys)
    const scanOptions = { ...options, keysOnly: true, pageSize: KEYS_PER_COMPARISON, onIndexRegion: () => undefined }
    for await (const { key } of this.#reads.scan(returnedKeys, scanOptions)) {
      if (returnedKeys.keys.has(bytesToHex(key))) continue
      if (this.#purpose === 'copy') throw incompleteReadError('mayBeCollected', key)
      this.#doubtfulRows += 1
    }
  }
}

const isVisible = (commitTs: bigint | undefined, timestamp: bigint): boolean =>
  commitTs !== undefined && commitTs > 0n && commitTs <= timestamp

/** Whether a call failed because the cluster is a saved one, which never changes, or lacks the method. */
const isNotServed = (thrown: unknown): boolean => SandboxError.is(thrown, 'NOT_SAVED') || isUnknownMethod(thrown)

const incompleteReadError = (reason: 'committedDuringRead' | 'undecidedRow' | 'mayBeCollected', key: Uint8Array) =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text(`requestErrors.${reason}`, { key: formatStoreKey(key) }), {
    details: { reason, key: bytesToHex(key) },
  })

const versionsCollectedError = (cause?: unknown) =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text('requestErrors.versionsCollected'), {
    details: { reason: 'versionsCollected' },
    cause,
  })

/** Whether one of our stores has refused a read below its safe point. The protocol has no errno for that. */
function isBelowSafePoint(thrown: unknown): boolean {
  const message = SandboxError.from(thrown).text
  return message !== undefined && 'id' in message && message.id === 'storeErrors.versionsRemoved'
}
