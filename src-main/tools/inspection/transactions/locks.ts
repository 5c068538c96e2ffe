import { Budget, MEBIBYTE } from '#base/budget'
import { compareBytes, keyAfter, noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { firstIf, groupBy, lowerBound } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import type { ClusterClient } from '#database/client/cluster-client'
import type { KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { isValidWallTime, TIMESTAMP_EPOCH_MS, timestampWallMs } from '#database/model/keys/timestamp'
import type { MappedRegion } from '#database/model/mapped-region'
import { text } from '#locales/tools/text'
import { Op, type LockInfo } from '#proto/dingodb/store_pb'
import type { ClusterReader } from '../cluster-reader'
import { keyViewOf, type KeyView, type TableNames } from '../keys/key-view'
import { redactPasswords } from '../keys/passwords'
import { withLoadPause } from '../load-pause'
import { LeaderCircuitBreaker, type RegionFailure } from '../regions/leader-circuit-breaker'
import { createLockWaitBudget, readLockWaits, type LockWaiter } from './lock-waits'

/** A row that a transaction has locked. All times are wall times of the coordinators. */
export interface LockedRow {
  readonly key: KeyView
  readonly regionId: number
  /** The table's name, or `TABLE.INDEX` for an index. */
  readonly tableName: string | undefined
  /** The pending change. `lock` is a pessimistic lock, which blocks only writes; the others also block reads. */
  readonly operation: 'put' | 'delete' | 'lock'
  /** The value of a `put`. It is undefined for other operations, and for values too long for the lock. */
  readonly value: Uint8Array | undefined
  /** The time at which the lock expires, or undefined if it never does, as with DingoDB's Python SDK. */
  readonly expiresAtMs: number | undefined
}

/** A transaction with its locks. */
export interface LockHolder {
  /** The start timestamp, which identifies the transaction. */
  readonly startTs: bigint
  readonly startedAtMs: number
  /** The age by the coordinators' timestamps, which can be ahead of every clock. It is missing if they did not answer. */
  readonly ageMs?: number
  /**
   * The transaction's state, judged by its primary lock:
   * - `running`: its client still extends the primary lock.
   * - `expired`: its client is probably gone. The next client that meets a lock rolls the transaction back.
   * - `ended`: it has committed or rolled back. The next client that meets a remaining lock removes it.
   * - `unknown`: the store of the primary key, or the coordinators, did not answer.
   */
  readonly state: 'running' | 'expired' | 'ended' | 'unknown'
  /** The time at which the primary lock expires unless extended; undefined if it never does, is gone or is unknown. */
  readonly expiresAtMs: number | undefined
  /** The Percolator primary key, whose state decides whether the transaction has committed. */
  readonly primaryKey: KeyView
  /** The id under which the coordinators list the SQL layer's executor, or undefined for other clients. */
  readonly executorId: string | undefined
  /** The start time of the latest transaction, usually a reader, that met one of the locks while this one ran. */
  readonly blockedReaderAtMs: number | undefined
  /** The transactions that wait for this one, or undefined if the stores do not track them, as in DingoDB. */
  readonly waiters: readonly LockWaiter[] | undefined
  /** The transaction's locked rows, in key order. */
  readonly rows: readonly LockedRow[]
}

/** The locks of some regions, grouped by transaction. */
export interface LocksView {
  /** The transactions that hold locks, the oldest first. */
  readonly holders: readonly LockHolder[]
  /** Whether there may be more locks, or more transactions that wait for them. */
  readonly hasMore: boolean
  readonly failures: readonly RegionFailure[]
}

/** A transaction that blocks others. */
export interface BlockingTransaction {
  readonly holder: LockHolder
  readonly locks: readonly [LockInfo, ...LockInfo[]]
  /** Whether the transaction may have more locks than those listed. */
  readonly hasMore: boolean
}

/** Each scanned region takes one call to a store. */
const MAX_SCANNED_REGIONS = 1_000
/** The number of locks that a search examines in one region, in 500 calls. */
const MAX_SCANNED_LOCKS = 100_000
const MAX_CONCURRENT_CALLS = 8
const CALL_TIMEOUT_MS = 3_000
/** The limit on one transaction's locks to resolve at once. Other clients resolve the rest when they meet them. */
const MAX_LOCKS_PER_TRANSACTION = 10_000

interface FoundLock {
  readonly lock: LockInfo
  readonly region: MappedRegion
}

/** A filter for the locks of a table with its indexes, or of a region. Without either id, it selects all. */
export interface LockSelection {
  readonly tableId: number | undefined
  readonly regionId: number | undefined
  /** The maximum number of locks to return, from 1 to 1,000. */
  readonly limit: number
}

/** The locks, and the pause that must precede the next read to spare the stores. */
export type TimedLocksView = LocksView & { readonly pauseMs: number }

/**
 * Reads the locks of a table, a region or the cluster, by transaction.
 * @throws SandboxError CLIENT_NOT_FOUND for an unknown region; the errors of {@link readLocks}
 */
export async function readSelectedLocks(reader: ClusterReader, selection: LockSelection): Promise<TimedLocksView> {
  const { tableId, regionId, limit } = selection
  const client = reader.client
  const { maps } = await reader.mapsOrLast()
  if (regionId !== undefined && maps.regions.every(({ entry }) => entry.id !== regionId)) {
    throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noRegion', { region: regionId }), {
      details: { regionId },
    })
  }
  const isRegionSelected = ({ entry }: MappedRegion): boolean =>
    regionId === undefined ? tableId === undefined || entry.tableId === tableId : entry.id === regionId
  const read = () => readLocks(client, maps.regions, isRegionSelected, maps.names, limit)
  const { result, pauseMs } = await withLoadPause(client, read)
  return { ...result, pauseMs }
}

/**
 * Lists up to `limit` locks in the selected transactional regions, by transaction, without resolving any.
 * @param regions all regions of the cluster
 * @throws SandboxError CANCELLED, CLIENT_CLOSED, NOT_SAVED
 */
export async function readLocks(
  client: ClusterClient,
  regions: readonly MappedRegion[],
  isRegionSelected: (region: MappedRegion) => boolean,
  tableNames: TableNames,
  limit: number,
): Promise<LocksView> {
  const reader = new LockReader(client, regions)
  // Read waits and locks concurrently, so that a silent store costs only one timeout.
  const budget = createLockWaitBudget()
  const waits = readLockWaits(client, reader.regions, tableNames, budget)
  const { found, hasMore, failures } = await findLocks(reader, reader.regions.filter(isRegionSelected), limit)
  const holders = await readHolders(client, reader, found, (await waits).byHolder, tableNames)
  return { holders, hasMore: hasMore || budget.error !== undefined, failures }
}

/**
 * Reads the lock of a key, and finds the other locks of its transaction.
 * @param regions all regions of the cluster
 * @throws SandboxError CLIENT_NOT_FOUND if the key is not locked; the errors of its region
 */
export async function readBlockingTransaction(
  client: ClusterClient,
  regions: readonly MappedRegion[],
  key: Uint8Array,
  tableNames: TableNames,
): Promise<BlockingTransaction> {
  const reader = new LockReader(client, regions)
  const region = reader.regionOf(key)
  const lock = await reader.lockOf(key)
  if (SandboxError.is(lock)) throw lock
  if (lock === undefined || region === undefined) {
    throw new SandboxError(
      'CLIENT_NOT_FOUND',
      text('tableErrors.notLocked', { key: text.key(keyViewOf(key, tableNames).text) }),
    )
  }
  const isSiblingLock = (other: LockInfo) => other.lockTs === lock.lockTs && compareBytes(other.key, key) !== 0
  const isSameTable = ({ entry }: MappedRegion) => entry.tableId === region.entry.tableId
  // Begin with the regions of the same table, because not all regions of a large cluster are read.
  const sameTableFirst = [...reader.regions].sort(firstIf(isSameTable))
  const { found, hasMore, failures } = await findLocks(reader, sameTableFirst, MAX_LOCKS_PER_TRANSACTION, isSiblingLock)
  const [holder] = await readHolders(client, reader, [{ lock, region }, ...found], undefined, tableNames)
  if (holder === undefined) throw new Error('A lock has a holder.')
  return { holder, locks: [lock, ...found.map((other) => other.lock)], hasMore: hasMore || failures.length > 0 }
}

/**
 * Scans regions for up to `limit` locks that satisfy a predicate. `hasMore` says that it may have missed some.
 * @param mayContinue decides, from the number of regions scanned, whether to scan more; by default up to 1,000
 */
export async function findLocks(
  reader: LockReader,
  regions: readonly MappedRegion[],
  limit: number,
  isLockSelected?: (lock: LockInfo) => boolean,
  mayContinue = (regionCount: number) => regionCount < MAX_SCANNED_REGIONS,
) {
  const foundLocks: FoundLock[] = []
  const failures: RegionFailure[] = []
  let batchStart = 0
  for (
    ;
    batchStart < regions.length && mayContinue(batchStart) && foundLocks.length <= limit;
    batchStart += MAX_CONCURRENT_CALLS
  ) {
    const batch = regions.slice(batchStart, batchStart + MAX_CONCURRENT_CALLS)
    const results = await Promise.all(
      batch.map((region) => reader.locksIn(region, region.entry.range, limit + 1, isLockSelected)),
    )
    for (const [index, region] of batch.entries()) {
      const locksOrError = results[index] ?? []
      if (!Array.isArray(locksOrError)) failures.push({ regionId: region.entry.id, error: locksOrError.serialize() })
      else for (const lock of locksOrError) foundLocks.push({ lock, region })
    }
  }
  const hasMore = reader.hasUnreadLocks || foundLocks.length > limit || batchStart < regions.length
  return { found: foundLocks.slice(0, limit), hasMore, failures }
}

/** Reads locks from regions, with bounded concurrency and memory. */
export class LockReader {
  /** The regions with transactional keys, in key order. */
  readonly regions: readonly MappedRegion[]
  /** Whether a region had more locks than a search examines. */
  hasUnreadLocks = false
  readonly #client: ClusterClient
  readonly #breaker = new LeaderCircuitBreaker([undefined])
  /** The limit on concurrent calls. Stores serve few at a time, and queueing counts against a call's timeout. */
  readonly #semaphore = new Semaphore(MAX_CONCURRENT_CALLS)
  /** The size limit for all responses together. Once it is used up, the remaining regions fail. */
  readonly #budget = new Budget('locks', { bytes: 256 * MEBIBYTE })

  constructor(client: ClusterClient, regions: readonly MappedRegion[]) {
    this.#client = client
    this.regions = regions
      .filter(({ entry }) => isTransactionalKey(entry.range.start))
      .sort((left, right) => compareBytes(left.entry.range.start, right.entry.range.start))
  }

  /** Returns the region of a key, or the next region if none contains it. */
  regionOf(key: Uint8Array): MappedRegion | undefined {
    return this.regions[lowerBound(this.regions, (region) => compareBytes(region.entry.range.end, key) <= 0)]
  }

  /**
   * Reads up to `limit` selected locks in a range within one region. Returns the error if the region does not answer.
   * The stores could filter by age, but DingoDB logs each lock that it skips.
   */
  locksIn(
    { entry, status }: MappedRegion,
    range: KeyRange,
    limit: number,
    isSelected?: (lock: LockInfo) => boolean,
  ): Promise<LockInfo[] | SandboxError> {
    const leader = status.lastLeaderId?.toString()
    return this.#semaphore.run(() =>
      this.#breaker.read(entry.id, leader, async () => {
        const locks: LockInfo[] = []
        const options = {
          limit: isSelected ? MAX_SCANNED_LOCKS + 1 : limit,
          timeoutMs: CALL_TIMEOUT_MS,
          budget: this.#budget,
        }
        let scannedCount = 0
        for await (const lock of this.#client.transactionalReads.locks(range, options)) {
          scannedCount += 1
          if (isSelected?.(lock) ?? true) locks.push(lock)
          if (locks.length === limit) break
        }
        this.hasUnreadLocks ||= scannedCount > MAX_SCANNED_LOCKS
        return locks
      }),
    )
  }

  /** Returns a key's lock, undefined if it has none, or the error if its region does not answer. */
  async lockOf(key: Uint8Array): Promise<LockInfo | SandboxError | undefined> {
    const region = this.regionOf(key)
    if (region === undefined) return undefined
    const locks = await this.locksIn(region, { start: key, end: keyAfter(key) }, 1)
    return Array.isArray(locks) ? locks[0] : locks
  }
}

/** Groups locks by transaction, oldest first, and reads the state of each from its primary lock. */
export async function readHolders(
  client: ClusterClient,
  reader: LockReader,
  foundLocks: readonly FoundLock[],
  waitersByHolder: ReadonlyMap<bigint, readonly LockWaiter[]> | undefined,
  tableNames: TableNames,
): Promise<LockHolder[]> {
  if (foundLocks.length === 0) return []
  const nowMs = await client.transactionalReads.currentTimeMs({ timeoutMs: CALL_TIMEOUT_MS }).catch(() => undefined)
  const locksByStartTs = groupBy(foundLocks, ({ lock }) => lock.lockTs)
  const holders = [...locksByStartTs].map(async ([startTs, locks]): Promise<LockHolder> => {
    const primaryKey = locks[0]?.lock.primaryLock ?? noBytes
    const scannedPrimary = locks.find(({ lock }) => compareBytes(lock.key, primaryKey) === 0)
    const primaryLock = scannedPrimary?.lock ?? (await reader.lockOf(primaryKey))
    const readerTs = locks.reduce(
      (latest, { lock }) => (blockedReaderTs(lock) > latest ? blockedReaderTs(lock) : latest),
      0n,
    )
    return {
      startTs,
      startedAtMs: timestampWallMs(startTs),
      ...(nowMs !== undefined && { ageMs: TIMESTAMP_EPOCH_MS + nowMs - timestampWallMs(startTs) }),
      ...stateOf(startTs, primaryLock, nowMs),
      primaryKey: keyViewOf(primaryKey, tableNames),
      executorId: executorOf(locks[0]?.lock.extraData ?? noBytes),
      blockedReaderAtMs: readerTs === 0n ? undefined : timestampWallMs(readerTs),
      waiters: waitersByHolder && (waitersByHolder.get(startTs) ?? []),
      rows: locks.map(({ lock, region }) => lockedRow(lock, region.entry.id, region.entry.name, tableNames)),
    }
  })
  return (await Promise.all(holders)).sort((left, right) => left.startedAtMs - right.startedAtMs)
}

/**
 * Derives a transaction's state from its primary lock. Like lock expiries, `nowMs` is on the TSO's clock; it is
 * undefined if unknown.
 */
function stateOf(
  startTs: bigint,
  primaryLock: LockInfo | SandboxError | undefined,
  nowMs: number | undefined,
): Pick<LockHolder, 'state' | 'expiresAtMs'> {
  if (SandboxError.is(primaryLock)) return { state: 'unknown', expiresAtMs: undefined }
  if (primaryLock?.lockTs !== startTs) return { state: 'ended', expiresAtMs: undefined }
  const state = nowMs === undefined ? 'unknown' : primaryLock.lockTtl < nowMs ? 'expired' : 'running'
  return { state, expiresAtMs: expiryOf(primaryLock) }
}

function expiryOf({ lockTtl }: LockInfo): number | undefined {
  const expiresAtMs = Number(lockTtl) + TIMESTAMP_EPOCH_MS
  return isValidWallTime(expiresAtMs) ? expiresAtMs : undefined
}

/**
 * Returns the start timestamp of the latest reader that met the lock, or 0. A reader pushes `minCommitTs` past its own
 * start. An async commit sets that field from the beginning, so it reveals no reader.
 */
const blockedReaderTs = ({ lockTs, minCommitTs, useAsyncCommit }: LockInfo): bigint =>
  useAsyncCommit || minCommitTs <= lockTs + 1n ? 0n : minCommitTs - 1n

const operationsByLockType: ReadonlyMap<Op, LockedRow['operation']> = new Map([
  [Op.Delete, 'delete'],
  [Op.Lock, 'lock'],
])

/**
 * Converts a lock to the row that screens show.
 * @param regionName the region's name in DingoDB: `T_<schema id>_<TABLE>_part_<partition id>`, or `I_…` for an index
 */
export function lockedRow(lock: LockInfo, regionId: number, regionName: string, tableNames: TableNames): LockedRow {
  const key = keyViewOf(lock.key, tableNames)
  return {
    key,
    regionId,
    tableName: key.tableName ?? tableOfRegion(regionName),
    operation: operationsByLockType.get(lock.lockType) ?? 'put',
    value:
      lock.lockType === Op.Put && lock.shortValue.length > 0
        ? redactPasswords({ key: lock.key, value: lock.shortValue }, tableNames).value
        : undefined,
    expiresAtMs: expiryOf(lock),
  }
}

/** Extracts the table's name from a region's name. Returns undefined for a region outside any table. */
export const tableOfRegion = (regionName: string): string | undefined => /^[TI]_\d+_(.+)_part_\d+/.exec(regionName)?.[1]

/**
 * The length of the data that the SQL layer adds to a lock: the ids of table, partition, transaction and executor, each
 * with a type (1 byte) and a parent (8 bytes), then one more byte.
 */
const EXTRA_DATA_BYTES = 69
const EXECUTOR_ID_OFFSET = 60

function executorOf(extraData: Uint8Array): string | undefined {
  if (extraData.length !== EXTRA_DATA_BYTES) return undefined
  return String(BigInt(`0x${bytesToHex(extraData.subarray(EXECUTOR_ID_OFFSET, EXECUTOR_ID_OFFSET + 8))}`))
}
