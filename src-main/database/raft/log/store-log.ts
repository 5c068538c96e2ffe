// The Raft logs of all replicas on a node, in one write-ahead log (WAL).
//
// A replica must have its vote or an entry on disk before it answers, and a sync is slow. A store has hundreds of
// replicas. With a file for each, a hundred puts to different regions would need a hundred syncs.
//
// So all replicas append RECORDS to the same file, and those that wait at the same time share one sync (group commit).
// After about 32 MiB, the next file, or SEGMENT, begins. Each replica sees only its own entries, through a `RegionLog`,
// which keeps their positions in memory. At startup, log-recovery.ts replays the records to find these positions again.
//
// The price is that a replica cannot delete anything from a file. It appends a record that makes earlier ones obsolete.
// When most of the log is obsolete, the store copies what is still needed to the end, and removes whole segments.
//
// EXAMPLE
//
// Two regions, A and B, share the log. A3 is entry 3 of A. Records of terms, votes and commit indexes are left out.
//
//   segment   record                  log of A      log of B
//   1         state of A                                         each replica begins with its complete state
//   1         A1, A2, A3              A1 A2 A3
//   1         state of B, B1          A1 A2 A3      B1           one sync can cover everything so far
//   2         A2'                     A1 A2'        B1           a new leader replaces A2, which also deletes A3
//   2         A3'                     A1 A2' A3'    B1
//   2         compact A up to 2       A3'           B1           A's state machine has made two entries durable
//   3         state of A, with A3'    A3'           B1           the store copies both replicas
//   3         state of B, with B1     A3'           B1
//   3         first needed: 3         A3'           B1           after the next sync, segments 1 and 2 are removed
//
// Without the copy, the one entry of the idle region B would keep segment 1 forever.
//
// Suppose that the power fails while the copy of B is being written. Recovery finds a record with a wrong checksum at the
// end, and drops it. B1 is still in segment 1. But a wrong checksum can also mean that the disk has damaged an
// acknowledged entry, and dropping that would break Raft's safety. To tell the two apart, each record says how much of
// its segment was durable when it was encoded. If a later record proves that the bad bytes were durable, the log
// refuses to open.
//
// INVARIANTS
//
// 1. `sync` resolves only when all earlier records would survive a power loss.
//    Asserted in store-log.ts: "a batch is durable before it is acknowledged".
// 2. `savedIndex` never passes the end of the log, even if a new leader truncates the log during a sync.
//    Asserted in region-log.ts: "durable entries are in the log".
// 3. A copy replaces all earlier records of its replica. So it is complete, and a crash cannot keep half of it.
//    Asserted in region-log.ts: "a copy has all entries".
//    Asserted in store-log.ts: "a log that is copied fits into a record".
// 4. A segment is removed only when no replica needs it.
//    Asserted in region-log.ts: "every live entry has its segment".
// 5. Every prefix of the records is a valid state, because a crash can end the log anywhere. `RegionLog.append` writes
//    the term before the entries, and the commit index after them. If `LogReplay` finds a gap, or a commit index
//    without its entry, it reports damage.
// 6. After a failed write or sync, the state on disk is unknown, so all changes fail with RAFT_LOG_FAILED.
//
// SOURCES
//
// Figure 2 of the Raft paper says what must be durable, §5.3 when entries are replaced, and §7 when they are compacted.
// DingoDB's regions also share a log, but in a RocksDB (src/log/rocks_log_storage.cc). Our format is in log-record.ts.

import { LRUCache } from 'lru-cache'
import { minOf } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import type { Disk, DiskFile } from '#base/env'
import { makeDurableDirectory } from '#base/env/durable-directory'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Entry } from '../core/model/entry'
import { MAX_PAYLOAD_BYTES, RECORD_HEADER_BYTES, recordBytes } from './log-record'
import { recoverLog, type RecoveredLog } from './log-recovery'
import { RegionLog, type SharedLog } from './region-log'
import { newReplicaLogState, type ReplicaLogState } from './replica-log-state'
import { REPLICA_HEADER_BYTES, type Segment, type SegmentPart } from './segment'
import { SegmentEncoder, newSegment } from './segment-encoder'
import { readStoredEntries, type EntryReadRequest } from './segment-reader'
import { DEFAULT_PREALLOCATE_BYTES, Preallocator, SpareSegment } from './segment-space'

export interface StoreLogOptions {
  readonly disk: Disk
  /** The directory of the segment files, which only this log uses. It is created if it is missing. */
  readonly directory: string
  /** The size at which a new segment begins. Default 32 MiB. */
  readonly segmentBytes?: number | undefined
  /** The size of each region's cache of entries. Default 4 MiB. */
  readonly cacheBytes?: number | undefined
  /** The size of all caches together. Default 16 MiB. */
  readonly allCachesBytes?: number | undefined
  /** The total size of all regions' entries above which {@link onOldEntries} is called. Default 64 MiB. */
  readonly allEntriesBytes?: number | undefined
  /** Asks a region to compact its entries up to this index, which are older than the last complete segment. */
  readonly onOldEntries?: ((regionId: number, lastIndex: number) => void) | undefined
  /** The size of each preallocated block, or 0 for no preallocation. Default 1 MiB. */
  readonly preallocateBytes?: number | undefined
  /** The size of the largest replica log that cleaning copies. A larger copy would block the thread. Default 64 MiB. */
  readonly maxCopyBytes?: number | undefined
  /** Receives the error of a failed write or sync. All regions must stop: see {@link StoreLog.failure}. */
  readonly onFailure?: ((error: SandboxError) => void) | undefined
  /** Receives the error if old segments cannot be removed. Everything else still works. */
  readonly onWarning?: ((error: SandboxError) => void) | undefined
}

const DEFAULT_SEGMENT_BYTES = 32 * 1024 * 1024
/** The default size of a region's cache. It is enough for followers that are a moment behind; others are served from disk. */
const DEFAULT_CACHE_BYTES = 4 * 1024 * 1024
const DEFAULT_ALL_CACHES_BYTES = 16 * 1024 * 1024
/** The default limit for the entries of all regions. It bounds the start time, because a store reads the whole log. */
const DEFAULT_ALL_ENTRIES_BYTES = 64 * 1024 * 1024
const DEFAULT_MAX_COPY_BYTES = 64 * 1024 * 1024
/** The amount of unwritten data above which cleaning syncs its copies. */
const MAX_UNSYNCED_COPY_BYTES = 4 * 1024 * 1024
/** The slack of an idle log. A log shorter than twice this never ends a segment early in order to shrink. */
const IDLE_RESERVE_BYTES = 1024 * 1024
/** The most that a start or a stop waits to have copied. Copying a byte takes several times as long as checking it. */
const MAX_QUICK_COPY_BYTES = 8 * 1024 * 1024

/** The state of a replica's log that is available without opening it. */
export type StoredReplica = Pick<ReplicaLogState, 'regionId' | 'hardState' | 'positions'>

/** A caller of {@link StoreLog.sync}. */
interface SyncWaiter {
  readonly onWritten: (() => void) | undefined
  readonly resolve: () => void
  readonly reject: (error: SandboxError) => void
}

/**
 * The write-ahead log (WAL) of a node: the Raft logs of all its replicas, in shared segment files. Durable bytes never
 * change. The caller must lock the directory.
 */
export class StoreLog implements SharedLog {
  readonly directory: string
  readonly recovered: RecoveredLog['tornWrite']
  readonly #options: StoreLogOptions
  readonly #segmentBytes: number
  /** The state of each replica, by region id. */
  readonly #replicas = new Map<number, ReplicaLogState>()
  #nextReplicaNumber: number
  readonly #openLogs = new Map<ReplicaLogState, RegionLog>()
  /** The sizes of the regions' caches. The least recently used cache is emptied first. */
  readonly #cacheSizes: LRUCache<RegionLog, number>
  /** The segments by sequence number, in order, including those not created yet. */
  readonly #segments = new Map<number, Segment>()
  readonly #encoder: SegmentEncoder
  readonly #spare: SpareSegment
  readonly #preallocator: Preallocator
  /** The callers that wait for the next batch. */
  #waiters: SyncWaiter[] = []
  #isWriting = false
  #failure: SandboxError | undefined
  /** The logs that have changed since the last batch began. */
  #changedLogs = new Set<RegionLog>()
  /** The segments to remove after the next batch. */
  #obsoleteSegments: readonly Segment[]
  /** The segments whose removal failed. It is retried when the next segments are removed. */
  #undeletedSegments: readonly Segment[] = []
  #mayBeTooLong = true
  #hasChangedSinceShrink = true
  #isShrinkWaiting = false
  #cleaningTask: Promise<void> | undefined
  #closePromise: Promise<void> | undefined

  private constructor(options: StoreLogOptions, { replay, segments, obsolete, tornWrite }: RecoveredLog) {
    const { disk, directory, preallocateBytes = DEFAULT_PREALLOCATE_BYTES } = options
    this.directory = directory
    this.recovered = tornWrite
    this.#options = options
    this.#segmentBytes = options.segmentBytes ?? DEFAULT_SEGMENT_BYTES
    this.#cacheSizes = new LRUCache({
      maxSize: options.allCachesBytes ?? DEFAULT_ALL_CACHES_BYTES,
      sizeCalculation: (bytes) => bytes,
      dispose: (_bytes, log, reason) => {
        if (reason === 'evict') log.emptyCache()
      },
    })
    for (const replica of replay.replicas.values()) this.#replicas.set(replica.regionId, replica)
    this.#nextReplicaNumber = replay.nextNumber
    this.#obsoleteSegments = obsolete
    const last = segments.at(-1)
    for (const segment of last === undefined ? [newSegment(1)] : segments) this.#segments.set(segment.sequence, segment)
    this.#encoder = new SegmentEncoder([...this.#segments.values()].at(-1) as Segment)
    if (last === undefined) this.#encoder.addHeader(0)
    this.#spare = new SpareSegment(disk, directory, this.#segmentBytes / 2)
    this.#preallocator = new Preallocator(preallocateBytes)
  }

  /**
   * Recovers the log in a directory, or creates it. A new log has no file before its first {@link sync}.
   * @throws SandboxError RAFT_LOG_DAMAGED, DISK_*
   */
  static async open(options: StoreLogOptions): Promise<StoreLog> {
    const { disk, directory } = options
    const recoveredLog = await recoverLog(disk, directory)
    if (!recoveredLog.hasDurableData) await makeDurableDirectory(disk, directory)
    const log = new StoreLog(options, recoveredLog)
    await log.shrinkIfQuick()
    return log
  }

  /** The error of a failed write or sync. The state on disk is then unknown, and changes fail until the log reopens. */
  get failure(): SandboxError | undefined {
    return this.#failure
  }

  get replicas(): Iterable<StoredReplica> {
    return this.#replicas.values()
  }

  /**
   * Opens the log of a region, or creates it.
   *
   * @param appliedIndex later entries stay cached until {@link RegionLog.releaseUpTo}
   * @throws SandboxError RAFT_LOG_DAMAGED, DISK_*
   */
  async openRegion(regionId: number, appliedIndex = Infinity): Promise<RegionLog> {
    const replica = this.#getOrCreateReplica(regionId)
    const log = new RegionLog(this, replica, this.#options.cacheBytes ?? DEFAULT_CACHE_BYTES, appliedIndex)
    await log.warmCache()
    // Register the log only now, because `copyToEnd` needs a complete cache.
    this.#openLogs.set(replica, log)
    return log
  }

  /**
   * Durably removes the log of a region, which must be closed.
   * @throws SandboxError RAFT_LOG_FAILED
   */
  async remove(regionId: number): Promise<void> {
    const replica = this.#replicas.get(regionId)
    this.#replicas.delete(regionId)
    if (replica?.recordedIn === undefined) return
    this.#encoder.addRemoval(replica.number)
    await this.sync()
    this.#shrinkIfWorthIt()
  }

  /**
   * Replaces the commands of all replicas durably, for a new format. A crash leaves each replica with all its old commands
   * or all its new ones. No region may be open.
   * @param change returns the same array for a command that stays
   * @throws SandboxError RAFT_LOG_DAMAGED, RAFT_LOG_FAILED, DISK_*
   */
  async rewriteCommands(change: (command: Uint8Array) => Uint8Array): Promise<void> {
    for (const replica of this.#replicas.values()) {
      const log = new RegionLog(this, replica, 0, Infinity)
      while (this.#cleaningTask !== undefined) await this.#cleaningTask
      const entries = await log.readEntries(log.firstIndex, log.lastIndex + 1, Infinity)
      const changed = entries.map((entry) =>
        entry.type === 'command' ? { ...entry, data: change(entry.data) } : entry,
      )
      if (changed.every(({ data }, position) => data === entries[position]?.data)) continue
      this.writeReplicaState(replica, changed)
      await this.sync()
    }
  }

  /**
   * Rewrites a log that is mostly obsolete, so that the next start has little to check. Call it when the store is idle:
   * under load, the log keeps two segments of slack, which saves copies. Errors go to `onWarning` or `onFailure`.
   */
  async shrink(): Promise<void> {
    if (this.#hasChangedSinceShrink && this.failure === undefined) this.#shrinkIfWorthIt()
    this.#hasChangedSinceShrink = false
    while (this.#cleaningTask !== undefined) await this.#cleaningTask
  }

  /** Works like {@link shrink}, but only if there is little to copy. */
  async shrinkIfQuick(): Promise<void> {
    if (this.#entryBytes <= MAX_QUICK_COPY_BYTES) await this.shrink()
  }

  /**
   * Closes this log and the logs of the regions.
   * @throws SandboxError RAFT_LOG_FAILED
   */
  close(): Promise<void> {
    this.#closePromise ??= this.#close()
    return this.#closePromise
  }

  async #close(): Promise<void> {
    try {
      await Promise.all([...this.#openLogs.values()].map((log) => log.close()))
      await this.#cleaningTask
      const { file, writtenBytes, encodedBytes } = this.#encoder.segment
      // Nothing was written since the last normal shutdown, so its closing record is still valid.
      if (file === undefined && writtenBytes > 0 && writtenBytes === encodedBytes) return
      await this.sync()
      // The trailer proves that all earlier records are durable, so recovery can tell damage from a torn write.
      this.#encoder.addTrailer()
      await this.sync()
      await this.#freeUnusedSpace()
    } finally {
      for (const segment of this.#segments.values()) {
        await segment.file?.close()
        segment.file = undefined
      }
    }
  }

  async #freeUnusedSpace(): Promise<void> {
    const { segment } = this.#encoder
    if (this.#failure !== undefined || segment.file === undefined) return
    try {
      await this.#preallocator.trim(segment)
      await segment.file.sync()
      await this.#spare.remove()
    } catch (thrown) {
      throw this.#fail(thrown, [])
    }
  }

  // Group commit

  /** Resolves when all records so far are durable. WAIT: the callers that arrive during one batch share the next. */
  sync(onWritten?: () => void): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    return new Promise((resolve, reject) => {
      this.#waiters.push({ onWritten, resolve, reject })
      if (!this.#isWriting) void this.#writeBatches()
    })
  }

  /** Writes batches until no caller waits. It never rejects: the waiting callers get the errors. */
  async #writeBatches(): Promise<void> {
    this.#isWriting = true
    while (this.#waiters.length > 0) {
      await this.#collectWaiters()
      const waiters = this.#waiters
      this.#waiters = []
      try {
        await this.#writeBatch(waiters)
        for (const waiter of waiters) waiter.resolve()
      } catch (thrown) {
        this.#fail(thrown, waiters)
      }
    }
    this.#isWriting = false
  }

  /** Yields until no more callers arrive. Callers that were resolved together call again one by one, and should share a sync. */
  async #collectWaiters(): Promise<void> {
    let previousCount: number
    do {
      previousCount = this.#waiters.length
      await Promise.resolve()
    } while (this.#waiters.length > previousCount)
  }

  /** Makes all records durable that are encoded by now. Later ones belong to the next batch. */
  async #writeBatch(waiters: readonly SyncWaiter[]): Promise<void> {
    assert(this.#failure === undefined, 'nothing is written after a failure')
    const parts = this.#encoder.take()
    const changedLogs = this.#changedLogs
    const obsoleteSegments = this.#obsoleteSegments
    this.#changedLogs = new Set()
    this.#obsoleteSegments = []
    for (const log of changedLogs) log.batchBegins()

    // Write and sync in one call, unless a caller needs to know when the data is written.
    const durably = waiters.every(({ onWritten }) => onWritten === undefined)
    // A batch has one part, unless it fills a segment.
    for (const part of parts) {
      if (part.segment.writtenBytes === 0) await this.#writeFirstPart(part, durably)
      else await this.#writePart(part, durably)
      if (part.isLast) await this.#finishSegment(part.segment)
    }
    for (const waiter of waiters) waiter.onWritten?.()
    const lastPart = parts.at(-1)
    if (lastPart !== undefined && !durably) await makeDurable(lastPart.segment)
    this.#preallocator.throwIfFailed()
    const isDurable = parts.every(({ segment }) => segment.durableBytes === segment.writtenBytes)
    assert(isDurable, 'a batch is durable before it is acknowledged')
    for (const log of changedLogs) log.batchDone()

    this.#cleanIfDue()
    if (lastPart !== undefined) this.#preallocator.extend(lastPart.segment, lastPart.length)
    if (obsoleteSegments.length > 0) await this.#discardSegments(obsoleteSegments)
  }

  /** Appends records to their segment's file. This is where a put waits for the disk. */
  async #writePart({ segment, offset, buffer, length }: SegmentPart, durably: boolean): Promise<void> {
    assert(offset === segment.writtenBytes, 'records are written where their positions say')
    assert(offset === segment.durableBytes, 'a write begins when all earlier ones are durable')
    const file = (segment.file ??= await this.#openFile(segment))
    await this.#preallocator.waitUntilWritable(segment, length)
    const bytes = buffer.subarray(0, length)
    await (durably ? file.writeDurably(offset, bytes) : file.write(offset, bytes))
    this.#encoder.recycle(buffer)
    segment.writtenBytes += length
    if (durably) segment.durableBytes = segment.writtenBytes
  }

  #fail(thrown: unknown, waiters: readonly SyncWaiter[]): SandboxError {
    const { directory } = this
    const reason = SandboxError.from(thrown).fullText
    const failure = new SandboxError('RAFT_LOG_FAILED', text('dataErrors.logFailed', { directory, reason }), {
      advice: text('advice.restartNode'),
      details: { directory },
      cause: thrown,
    })
    this.#failure = failure
    for (const waiter of [...waiters, ...this.#waiters]) waiter.reject(failure)
    this.#waiters = []
    this.#options.onFailure?.(failure)
    return failure
  }

  // The files of segments

  #openFile({ name }: Segment): Promise<DiskFile> {
    return this.#options.disk.open(`${this.directory}/${name}`, { mode: 'open-or-create' })
  }

  /** Creates a segment's file with its first records, and makes its name durable. */
  async #writeFirstPart(part: SegmentPart, durably: boolean): Promise<void> {
    const { segment } = part
    if (segment.reusedBytes > 0) return this.#writeFirstPartToSpare(part)
    segment.file = await this.#openFile(segment)
    // A crash may have left a file with this name.
    await segment.file.truncate(0)
    // Both can run at once, because recovery removes a file whose name became durable before its first record.
    await Promise.all([this.#writePart(part, durably), this.#options.disk.syncDirectory(this.directory)])
  }

  /** Reuses the spare file, which gets the segment's name only when its first records are durable. */
  async #writeFirstPartToSpare(part: SegmentPart): Promise<void> {
    const { disk } = this.#options
    const { segment } = part
    segment.preallocatedBytes = segment.reusedBytes
    // A crash must not restore the old name of the file with its new content.
    await disk.syncDirectory(this.directory)
    const spareFile = await this.#spare.open()
    segment.file = spareFile
    await this.#writePart(part, true)
    segment.file = await this.#spare.renameTo(segment)
    await spareFile.close()
    await disk.syncDirectory(this.directory)
  }

  /** Makes a full segment durable before the next is written, or a crash could lose only this one and leave a gap. */
  async #finishSegment(segment: Segment): Promise<void> {
    assert(segment.writtenBytes === segment.encodedBytes, 'a finished segment has all its records')
    await this.#preallocator.trim(segment)
    await makeDurable(segment)
    // Readers open the file themselves from now on.
    const { file } = segment
    segment.file = undefined
    await file?.close()
  }

  /** Removes files in order, so that a gap after a crash shows which ones were being removed. */
  async #discardSegments(segments: readonly Segment[]): Promise<void> {
    for (const [position, segment] of segments.entries()) {
      assert(!this.#segments.has(segment.sequence), 'a file is removed only after it has left the log')
      try {
        await this.#spare.discard(segment)
      } catch (thrown) {
        if (SandboxError.is(thrown, 'DISK_NOT_FOUND')) continue
        // Another program may be reading the file. The next removal tries again.
        this.#undeletedSegments = segments.slice(position)
        return
      }
    }
  }

  // Records of the regions

  encoderFor(log: RegionLog): SegmentEncoder {
    this.#changedLogs.add(log)
    this.#hasChangedSinceShrink = true
    return this.#rotateIfFull()
  }

  writeReplicaState(replica: ReplicaLogState, entries: readonly Entry[]): void {
    assert(replica.positions.byteLength < MAX_PAYLOAD_BYTES, 'a log that is copied fits into a record')
    // The replica may have been removed while its entries were read.
    if (this.#replicas.get(replica.regionId) !== replica) return
    const { positions, number } = replica
    const encoder = this.#rotateIfFull()
    const { sequence } = encoder.segment
    const offsets = encoder.addReplicaState(number, { ...replica, mark: positions.mark }, entries)
    positions.reset(positions.mark)
    for (const [position, { term, data }] of entries.entries())
      positions.push(term, sequence, offsets[position] as number, recordBytes(data.length))
    replica.recordedIn = sequence
  }

  segment(sequence: number): Segment | undefined {
    return this.#segments.get(sequence)
  }

  read(segment: Segment, request: EntryReadRequest): Promise<readonly Entry[]> {
    return readStoredEntries(this.#options.disk, this.directory, segment, request)
  }

  reportCacheSize(log: RegionLog, bytes: number): void {
    if (bytes === 0) this.#cacheSizes.delete(log)
    else this.#cacheSizes.set(log, bytes)
  }

  onRegionClosed(replica: ReplicaLogState, log: RegionLog): void {
    this.#cacheSizes.delete(log)
    if (this.#openLogs.get(replica) === log) this.#openLogs.delete(replica)
  }

  /** The size of the entries that the replicas have not compacted. */
  get #entryBytes(): number {
    let bytes = 0
    for (const { positions } of this.#replicas.values()) bytes += positions.byteLength
    return bytes
  }

  get #oldestSequence(): number {
    const [oldest] = this.#segments.keys()
    return oldest as number
  }

  #getOrCreateReplica(regionId: number): ReplicaLogState {
    let replica = this.#replicas.get(regionId)
    if (replica === undefined) {
      replica = newReplicaLogState(this.#nextReplicaNumber, regionId)
      this.#nextReplicaNumber += 1
      this.#replicas.set(regionId, replica)
    }
    return replica
  }

  #rotateIfFull(): SegmentEncoder {
    if (this.#encoder.segment.encodedBytes >= this.#segmentBytes) this.#beginSegment(this.#spare.claim())
    return this.#encoder
  }

  #beginSegment(reusedBytes: number): void {
    this.#encoder.beginSegment(reusedBytes)
    const { segment } = this.#encoder
    this.#segments.set(segment.sequence, segment)
    this.#mayBeTooLong = true
  }

  // Cleaning

  #cleanIfDue(): void {
    if (!this.#mayBeTooLong || this.#cleaningTask !== undefined) return
    this.#reportOldEntries()
    this.#beginCleaning(this.#cleanOldestSegments())
  }

  /**
   * Asks regions to compact if their logs are too large together. Each region limits only its own log, so hundreds of
   * small ones would keep every write.
   */
  #reportOldEntries(): void {
    const { allEntriesBytes = DEFAULT_ALL_ENTRIES_BYTES, onOldEntries } = this.#options
    if (this.#entryBytes <= allEntriesBytes) return
    for (const { regionId, positions } of this.#replicas.values()) {
      const lastIndex = positions.lastIndexBefore(this.#encoder.segment.sequence - 1)
      if (lastIndex > positions.mark.index) onOldEntries?.(regionId, lastIndex)
    }
  }

  /** Tracks a cleaning in the background. A failure is only a warning, because the log merely stays long. */
  #beginCleaning(work: Promise<void>): void {
    const end = () => {
      this.#mayBeTooLong = false
      this.#cleaningTask = undefined
      if (this.#isShrinkWaiting) this.#shrinkIfWorthIt()
    }
    this.#cleaningTask = work.then(end, (thrown: unknown) => {
      if (this.#closePromise === undefined && this.failure === undefined)
        this.#options.onWarning?.(SandboxError.from(thrown))
      end()
    })
  }

  async #cleanOldestSegments(): Promise<void> {
    const { sequence: newestSequence } = this.#encoder.segment
    for (
      let oldest = this.#oldestSequence;
      oldest < newestSequence && this.#isMostlyObsolete(this.#segmentBytes);
      oldest = this.#oldestSequence
    ) {
      if (!(await this.#canCopyFrom(oldest))) return
      await this.#removeSegmentsUpTo(oldest)
    }
  }

  /**
   * Starts to shrink a log that is mostly obsolete. After a table is dropped, there may be no more writes to trigger
   * the usual cleaning.
   */
  #shrinkIfWorthIt(): void {
    this.#isShrinkWaiting = this.#cleaningTask !== undefined
    if (!this.#isShrinkWaiting && this.#isMostlyObsolete(IDLE_RESERVE_BYTES))
      this.#beginCleaning(this.#rewriteAllSegments())
  }

  /** Moves all needed entries to a new segment, and removes the other files. */
  async #rewriteAllSegments(): Promise<void> {
    const { sequence } = this.#encoder.segment
    if (!(await this.#canCopyFrom(sequence)) || this.#closePromise !== undefined) return
    this.#beginSegment(0)
    await this.#removeSegmentsUpTo(sequence)
    await this.#spare.remove()
  }

  /** Whether more than half of the log is obsolete, if `reserveBytes` count as needed. */
  #isMostlyObsolete(reserveBytes: number): boolean {
    let bytes = 0
    for (const { encodedBytes } of this.#segments.values()) bytes += encodedBytes
    if (this.#closePromise !== undefined) return false
    const headerBytes = this.#replicas.size * (RECORD_HEADER_BYTES + REPLICA_HEADER_BYTES)
    return bytes > 2 * (reserveBytes + headerBytes + this.#entryBytes)
  }

  /**
   * Whether the replicas that need the segments up to `lastSequence` can be copied now, without taking too long or
   * filling the disk, which would stop all replicas.
   */
  async #canCopyFrom(lastSequence: number): Promise<boolean> {
    const { disk, maxCopyBytes = DEFAULT_MAX_COPY_BYTES } = this.#options
    const { freeBytes = Infinity } = (await disk.capacity(this.directory)) ?? {}
    let bytes = this.#segmentBytes
    for (const { recordedIn = Infinity, positions } of this.#replicas.values()) {
      if (recordedIn > lastSequence) continue
      if (positions.byteLength > maxCopyBytes) return false
      bytes += positions.byteLength
    }
    return bytes < freeBytes
  }

  /** Copies the entries that are still needed to the end of the log, and then removes old segments. */
  async #removeSegmentsUpTo(lastSequence: number): Promise<void> {
    for (const replica of this.#replicas.values()) {
      const stillExists = () => this.#replicas.get(replica.regionId) === replica
      while (stillExists() && replica.recordedIn !== undefined && replica.recordedIn <= lastSequence)
        await this.#copyReplica(replica)
    }
    const { segment } = this.#encoder
    const neededSequences = [...this.#replicas.values()].map(({ recordedIn = Infinity }) => recordedIn)
    const firstNeeded = minOf(neededSequences, segment.sequence)
    markCovered('old files of a log are removed')
    this.#encoder.addFirstNeededSegment(firstNeeded)
    const obsoleteSegments = [...this.#segments.values()].filter(({ sequence }) => sequence < firstNeeded)
    for (const { sequence } of obsoleteSegments) this.#segments.delete(sequence)
    this.#obsoleteSegments = [...this.#undeletedSegments, ...this.#obsoleteSegments, ...obsoleteSegments]
    this.#undeletedSegments = []
    await this.sync()
  }

  async #copyReplica(replica: ReplicaLogState): Promise<void> {
    const log = this.#openLogs.get(replica) ?? new RegionLog(this, replica, 0, Infinity)
    try {
      await log.copyToEnd()
    } catch (thrown) {
      if (this.#closePromise !== undefined) throw thrown
      // The region's log is being closed. After this sync, the next attempt reads its files directly.
      if (SandboxError.is(thrown, 'RAFT_LOG_CLOSED')) await this.sync()
      // Its entries were removed or replaced meanwhile, so the caller tries again.
      else if (!SandboxError.is(thrown, 'RAFT_LOG_COMPACTED') && !SandboxError.is(thrown, 'RAFT_LOG_OUT_OF_RANGE'))
        throw thrown
    }
    const { encodedBytes, writtenBytes } = this.#encoder.segment
    if (encodedBytes - writtenBytes > MAX_UNSYNCED_COPY_BYTES) await this.sync()
  }
}

async function makeDurable(segment: Segment): Promise<void> {
  const { file, writtenBytes } = segment
  assert(file !== undefined, 'a segment is open until it is durable')
  await file.sync()
  segment.durableBytes = writtenBytes
}
