import { compareBytes, copyBytes, keyAfter, smallerKey } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { getOrInsert, minBigInt } from '#base/collections'
import { itemsOf, type Pages } from '#base/pages'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { isEmptyRange, rangesOverlap, type KeyRange } from '../model/key-range'
import { isTransactionalKey } from '../model/keys/store-key'
import { LOGICAL_BITS } from '../model/keys/timestamp'
import { vectorIdRangeOf, vectorKeyIn } from '../model/keys/vector-key'
import type { VectorRow } from '../model/vector-row'
import { isBelowSafePoint, isNotServed } from '../rpc/errors/dingo-error'
import type { OperationOptions } from './calls/deadline'
import type { ClientCore, CoverageOptions } from './client-core'
import { versionsCollectedError } from './collection-watch'
import { needsCoordinatorsError } from './common/coordinator-outage'
import { InspectionClient } from './inspection-client'
import { KvClient } from './kv-client'
import { ReadPoints, type ReadPoint } from './read-points'
import { expectNoDroppedRegion, listRegions, type ListedRegion } from './regions/dropped-regions'
import type { ScanOptions } from './regions/region-scan'
import type { ScannedPair } from './scanned-pairs'
import type { TransactionalScanOptions } from './transactional-reads'
import { TransactionalSnapshot, type SnapshotPurpose, type TransactionalState } from './transactional-snapshot'
import { countVectors, scanVectors, vectorRangesOf, type VectorListOptions } from './vectors/vector-reads'
import type { VectorTable } from './vectors/vector-table'

/** The state that a later {@link ClusterSnapshot} needs to continue an earlier one. */
export interface SnapshotState extends TransactionalState {
  readonly points?: readonly ReadPoint[] | undefined
  /** The regions before the first row. A page has none. */
  readonly regions?: readonly ListedRegion[] | undefined
  /** Where stores without read points have ended a scan, in the order of the reads. They do not report damaged files. */
  readonly gaps?: readonly ScanGap[] | undefined
}

/** The keys from a row up to a lock, a bound or the end of a region. A store has answered that they have no further row. */
export interface ScanGap extends KeyRange {
  /** The keys of the last row but one, and of one about 100 rows earlier. They show how far apart the keys are. */
  readonly earlierKeys?: readonly Uint8Array[] | undefined
  /** The `host:port` of that store, if it is known. */
  readonly leader?: string | undefined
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
  readonly atMs?: number
  readonly tally?: RegionRead
}

type ReadAt = Pick<ScanOptions, 'timestamp' | 'atMs' | 'limit'>

/** The age above which no write is still in flight, as garbage collection assumes too: 10 s, as a difference of timestamps. */
const SETTLED_AGE = 10_000n << LOGICAL_BITS
/** About the fewest rows that a block of an SST file has. */
const ROWS_BEFORE_GAP = 100

/**
 * Reads any ranges as of one moment, and changes no row. Call {@link verify} before you trust the rows.
 * docs/reference/limits.md#reading-whole-tables describes its guarantees.
 *
 * Every method throws the errors of `TransactionalReads`, and SandboxError CLIENT_INCOMPLETE_READ.
 */
export class ClusterSnapshot {
  readonly #core: ClientCore
  readonly #purpose: SnapshotPurpose
  readonly #scope: SnapshotScope
  readonly #readPoints: ReadPoints
  readonly #transactions: TransactionalSnapshot
  /** Resolves to false if the stores have no read points, like DingoDB's. */
  #hasReadPoints: Promise<boolean> | undefined
  #regions: SnapshotState['regions']
  /** The span of keys that each read has reached. */
  readonly #reachedRanges: KeyRange[] = []
  /** By their start in hex, so that a read that is continued lists none twice. */
  readonly #gaps = new Map<string, ScanGap>()
  readonly #regionReads = new Map<number, RegionRead>()

  /**
   * Creates a snapshot at the time of its first read, or continues an earlier one whose {@link state} is in `scope`.
   * @throws SandboxError CLIENT_NEEDS_COORDINATORS for a copy from the stores alone
   */
  constructor(core: ClientCore, purpose: SnapshotPurpose, scope: SnapshotScope) {
    this.#core = core
    this.#purpose = purpose
    this.#scope = scope
    this.#readPoints = new ReadPoints(core, scope.points)
    this.#transactions = new TransactionalSnapshot(core, purpose, scope)
    this.#regions = scope.regions
    for (const gap of scope.gaps ?? []) this.#gaps.set(bytesToHex(gap.start), gap)
    this.#refuseCopyFromStores()
  }

  /** The state so far. Its fields are undefined until a read has needed them. */
  get state(): SnapshotState {
    const gaps = this.#gaps.size === 0 ? undefined : [...this.#gaps.values()]
    return { ...this.#transactions.state, points: this.#readPoints.points, regions: this.#regions, gaps }
  }

  /** The ranges that must have regions, if the scope names them. */
  get required(): readonly KeyRange[] | undefined {
    return this.#scope.required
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
      ...(this.#transactions.canLoseVersions ? [text('requestErrors.collecting')] : []),
    ]
  }

  /** The number of rows left out that are either newer than the snapshot, or whose version DingoDB has collected. */
  get doubtfulRows(): number {
    return this.#transactions.doubtfulRows
  }

  /** Yields pages of the rows that transactions have written, in key order. */
  scanRows(range: KeyRange, options: TransactionalScanOptions): Pages<ScannedPair> {
    return this.#readParts(range, options, (part, { limit }, hasTally) =>
      this.#notingGaps(part, hasTally, (onLock) => this.#transactions.scan(part, { ...options, limit }, onLock)),
    )
  }

  /** Yields pages of the pairs that were written without transactions, in key order. */
  scanRaw(range: KeyRange, options: TransactionalScanOptions): Pages<ScannedPair> {
    const read = (part: KeyRange, at: ReadAt, hasTally: boolean) =>
      this.#notingGaps(part, hasTally, () => new KvClient(this.#core).scanPages(part, { ...options, ...at }))
    return this.#readParts(range, options, read, ({ key }) => keyAfter(key))
  }

  /** Yields the vectors of a table partition by partition, in id order within each. */
  async *scanVectors(table: VectorTable, options: VectorListOptions): AsyncGenerator<VectorRow, void, undefined> {
    const core = this.#core
    let limit = options.limit ?? Infinity
    for (const partition of table.partitions) {
      const part = { ...table, partitions: [partition] }
      const read = async function* (range: KeyRange, at: ReadAt) {
        for await (const row of scanVectors(core, part, { ...options, ...vectorIdRangeOf(range), ...at })) yield [row]
      }
      const keyAfterRow = ({ id }: VectorRow) => vectorKeyIn(partition, id + 1n)
      for (const range of vectorRangesOf(part, options)) {
        const pages = this.#readParts(range, { ...options, limit, required: [range] }, read, keyAfterRow)
        for await (const row of itemsOf(pages)) {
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
        yield [await countVectors(core, part, { ...options, ...vectorIdRangeOf(range), ...at })]
      }
      for (const range of vectorRangesOf(part, options))
        for await (const [count = 0] of this.#readParts(
          range,
          { ...options, required: [range] },
          read,
          () => range.end,
        ))
          sum += count
    }
    return sum
  }

  /** Yields the pages of a part, and notes its gaps if `isNoted`. */
  async *#notingGaps(
    part: KeyRange,
    isNoted: boolean,
    read: (onLock: (key: Uint8Array) => void) => Pages<ScannedPair>,
  ): Pages<ScannedPair> {
    if (!isNoted) return yield* read(() => undefined)
    let lastRows: readonly ScannedPair[] = []
    // Keys are copied, because they would keep their responses in memory.
    const noteGapUntil = (end: Uint8Array) => {
      const last = lastRows.at(-1)
      const start = last === undefined ? part.start : keyAfter(last.key)
      const earlier = [lastRows.at(-2), lastRows.length > 2 ? lastRows[0] : undefined]
      const earlierKeys = earlier.flatMap((row) => (row === undefined ? [] : copyBytes(row.key)))
      if (compareBytes(start, end) >= 0) return
      const leader = this.#core.lastLeaderOf(start)
      this.#gaps.set(bytesToHex(start), { start, end: copyBytes(end), earlierKeys, leader })
    }
    for await (const page of read(noteGapUntil)) {
      lastRows = [...lastRows, ...page.slice(-ROWS_BEFORE_GAP)].slice(-ROWS_BEFORE_GAP)
      yield page
    }
    noteGapUntil(part.end)
  }

  /**
   * Reads a range part by part, each at its read point. `read` must yield no empty page.
   * @param keyAfterItem returns the key at which a read continues. Transactions need none, because they have one timestamp.
   */
  async *#readParts<Item>(
    range: KeyRange,
    options: TransactionalScanOptions,
    read: (part: KeyRange, at: ReadAt, hasTally: boolean) => AsyncIterable<readonly Item[]>,
    keyAfterItem?: (item: Item) => Uint8Array,
  ): Pages<Item> {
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
          for await (const items of read(
            { ...part.range, start },
            { timestamp, atMs: part.atMs, limit },
            tally !== undefined,
          )) {
            const page = items.length > limit ? items.slice(0, limit) : items
            if (tally !== undefined) tally.rows += page.length
            lastItem = page.at(-1)
            yield page
            limit -= page.length
            if (limit <= 0) return
          }
          break
        } catch (thrown) {
          if (!isBelowSafePoint(thrown)) throw thrown
          // The last write of a quiet region can be far older than the snapshot, and nothing has happened there since.
          const settledTs = (this.state.timestamp ?? 0n) - SETTLED_AGE
          if (keyAfterItem === undefined || settledTs <= (timestamp ?? settledTs))
            throw versionsCollectedError('versionsCollected', thrown)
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
      if (!isNotServed(thrown) || this.#readPoints.points.length > 0) throw thrown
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

  async #takeReadPoints({ signal, timeoutMs, limit = Infinity }: TransactionalScanOptions): Promise<boolean> {
    const options = { signal, timeoutMs }
    const { ranges, required, points = [] } = this.#scope
    const isPage = this.#purpose === 'page'
    if (!isPage) this.#regions ??= await listRegions(this.#core, ranges, options)
    if (points.length > 0) return true
    if (this.#core.learned.lacksReadPoints === true) return false
    // A page does not wait for the coordinators, so it finds out by asking a store.
    if (!isPage && !(await new InspectionClient(this.#core).isSandbox(options))) return false
    const takeTimestamp = async () => {
      const now = await this.#transactions.readOracle(options)
      return now && minBigInt(now.timestamp, now.bound - 1n)
    }
    await this.#readPoints.take(ranges, takeTimestamp, { ...options, required, isLimited: !isPage && limit < Infinity })
    if (!isPage) await this.#transactions.initializeOnce(options)
    return true
  }

  /** Throws if the rows read so far may lack part of a transaction, a deleted range, or versions that GC has removed. */
  async verify(options: OperationOptions = {}): Promise<void> {
    this.#refuseCopyFromStores()
    const wasReached = ({ range }: ListedRegion) => this.#reachedRanges.some((other) => rangesOverlap(range, other))
    await expectNoDroppedRegion(this.#core, this.#regions?.filter(wasReached) ?? [], options)
    await this.#readPoints.verify(options)
    await this.#transactions.verify(options)
  }

  #refuseCopyFromStores(): void {
    if (this.#purpose === 'copy' && this.#core.readsStoresAlone)
      throw needsCoordinatorsError(text('requestErrors.noCopyFromStores'))
  }
}
