import { markCovered } from '#base/coverage-points'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Entry, EntryId } from '../core/model/entry'
import type { HardState } from '../core/model/storage'
import { EntryCache } from './entry-cache'
import {
  checkCompaction,
  checkIndexRange,
  checkUpdate,
  compactedError,
  limitBytes,
  outOfRangeError,
} from './log-checks'
import type { LogPositions } from './log-positions'
import type { EntryLocation, LogUpdate, RaftLogStore, SegmentUsage } from './raft-log-store'
import type { ReplicaLogState } from './replica-log-state'
import type { Segment } from './segment'
import type { SegmentEncoder } from './segment-encoder'
import type { EntryReadRequest } from './segment-reader'

/** The part of StoreLog that RegionLog uses. */
export interface SharedLog {
  readonly directory: string
  readonly failure: SandboxError | undefined
  /** Returns the encoder for the region's next record. The next batch includes the region. */
  encoderFor(log: RegionLog): SegmentEncoder
  /** Writes the complete state of a replica, which replaces its earlier records. */
  writeReplicaState(replica: ReplicaLogState, entries: readonly Entry[]): void
  /** Returns the segment with this sequence number, or undefined if it has been removed. */
  segment(sequence: number): Segment | undefined
  /** Reads the first of the wanted entries from a segment, and as many more as fit into one read. */
  read(segment: Segment, request: EntryReadRequest): Promise<readonly Entry[]>
  /** Makes the records of all regions durable; see {@link RaftLogStore.sync}. */
  sync(onWritten?: () => void): Promise<void>
  /** Reports the size of a cache that was just used. */
  reportCacheSize(log: RegionLog, bytes: number): void
  /** Reports that a region's log has been closed. */
  onRegionClosed(replica: ReplicaLogState, log: RegionLog): void
}

/** The log of one replica within the log of its store. */
export class RegionLog implements RaftLogStore {
  readonly #storeLog: SharedLog
  readonly #replica: ReplicaLogState
  readonly #positions: LogPositions
  readonly #cache: EntryCache
  #savedIndex: number
  #releasedIndex: number
  /** The last index at the beginning of the batch that is being written. */
  #lastIndexOfBatch = 0
  /** The lowest index to which the log was truncated since the batch began. The batch does not cover later entries. */
  #lowestTruncationSinceBatch = Number.POSITIVE_INFINITY
  #closePromise: Promise<void> | undefined

  constructor(storeLog: SharedLog, replica: ReplicaLogState, cacheBytes: number, appliedIndex: number) {
    this.#storeLog = storeLog
    this.#replica = replica
    this.#positions = replica.positions
    this.#cache = new EntryCache(cacheBytes)
    this.#savedIndex = this.lastIndex
    this.#releasedIndex = appliedIndex
  }

  get mark(): EntryId {
    return this.#positions.mark
  }

  get firstIndex(): number {
    return this.#positions.mark.index + 1
  }

  get lastIndex(): number {
    return this.#positions.lastIndex
  }

  get savedIndex(): number {
    return this.#savedIndex
  }

  get hardState(): HardState {
    return this.#replica.hardState
  }

  term(index: number): number {
    if (index < this.mark.index) throw compactedError(index, this.firstIndex)
    if (index > this.lastIndex) throw outOfRangeError(index, this.lastIndex)
    return this.#positions.term(index)
  }

  cachedEntries(low: number, high: number, maxBytes: number): readonly Entry[] | undefined {
    checkIndexRange(low, high, this.firstIndex, this.lastIndex)
    return low === high ? [] : this.#cache.read(low, high, maxBytes)
  }

  async readEntries(low: number, high: number, maxBytes: number): Promise<readonly Entry[]> {
    const cachedEntries = this.cachedEntries(low, high, maxBytes)
    if (cachedEntries !== undefined) return cachedEntries
    this.#assertOpen()
    markCovered('a leader reads old entries from its disk')
    const cachedFrom = Math.min(this.#cache.firstIndex ?? high, high)
    const stored: Entry[] = []
    let remainingBytes = maxBytes
    for (let index = low; index < cachedFrom && (remainingBytes > 0 || stored.length === 0);) {
      const entries = await this.#readFromDisk(index, cachedFrom, remainingBytes)
      for (const entry of entries) {
        stored.push(entry)
        remainingBytes -= entry.data.length
      }
      index += entries.length
    }
    const cachedRest =
      stored.length === cachedFrom - low && cachedFrom < high ? this.#cache.read(cachedFrom, high, maxBytes) : undefined
    return limitBytes([...stored, ...(cachedRest ?? [])], maxBytes)
  }

  place(index: number): EntryLocation | undefined {
    checkIndexRange(index, index + 1, this.firstIndex, this.lastIndex)
    const { segment, offset, length } = this.#positions.position(index)
    const name = this.#storeLog.segment(segment)?.name
    return name === undefined ? undefined : { segment: name, offset, length }
  }

  segments(): readonly SegmentUsage[] {
    return this.#positions.segments().flatMap(({ segment, ...usage }) => {
      const name = this.#storeLog.segment(segment)?.name
      return name === undefined ? [] : [{ name, ...usage }]
    })
  }

  startOfNewest(maxBytes: number, lastIndex: number): number {
    checkIndexRange(lastIndex + 1, lastIndex + 1, this.firstIndex, this.lastIndex)
    return this.#positions.startOfNewest(maxBytes, lastIndex)
  }

  append(update: LogUpdate): void {
    this.#assertWritable()
    const replica = this.#replica
    checkUpdate(this.#positions, replica.hardState, update)
    const { reset, entries = [], hardState = replica.hardState } = update
    const oldState = replica.hardState
    // Write term and vote before the entries, and the commit index after them: after a crash, every prefix must be a valid state.
    const stateWithOldCommit: HardState = { term: hardState.term, vote: hardState.vote, commit: oldState.commit }
    replica.hardState = stateWithOldCommit
    if (reset !== undefined) this.#reset(reset)
    else if (stateWithOldCommit.term !== oldState.term || stateWithOldCommit.vote !== oldState.vote)
      this.#encoder().addHardState(replica.number, stateWithOldCommit)
    for (const entry of entries) this.#appendEntry(entry)
    if (hardState.commit !== stateWithOldCommit.commit) {
      replica.hardState = { term: hardState.term, vote: hardState.vote, commit: hardState.commit }
      this.#encoder().addHardState(replica.number, replica.hardState)
    }
  }

  async compact(lastIndexToDrop: number): Promise<void> {
    this.#assertWritable()
    if (lastIndexToDrop <= this.mark.index) return
    checkCompaction(lastIndexToDrop, this.lastIndex)
    const mark = { index: lastIndexToDrop, term: this.#positions.term(lastIndexToDrop) }
    this.#positions.compact(mark)
    this.#cache.compact(lastIndexToDrop)
    this.#encoder().addCompaction(this.#replica.number, mark)
    await this.sync()
  }

  async sync(onWritten?: () => void): Promise<void> {
    this.#assertOpen()
    await this.#storeLog.sync(onWritten)
  }

  releaseUpTo(appliedIndex: number): void {
    if (appliedIndex <= this.#releasedIndex) return
    this.#releasedIndex = appliedIndex
    this.#evict()
  }

  /** Frees the cached entries that are durable and applied. */
  emptyCache(): void {
    this.#cache.compact(Math.min(this.#savedIndex, this.#releasedIndex))
  }

  /** Makes all appended records durable. The files stay open for other regions. */
  close(): Promise<void> {
    this.#closePromise ??= this.#storeLog.sync().finally(() => {
      this.#storeLog.onRegionClosed(this.#replica, this)
    })
    return this.#closePromise
  }

  /** Caches the entries that are not released yet. */
  async warmCache(): Promise<void> {
    let low = Math.max(this.#releasedIndex + 1, this.firstIndex)
    while (low <= this.lastIndex) {
      const entries = await this.#readFromDisk(low, this.lastIndex + 1, Number.POSITIVE_INFINITY)
      for (const entry of entries) this.#cache.push(entry)
      low += entries.length
    }
  }

  /**
   * Copies the replica's state and entries to the end of the store's log, so that it no longer needs earlier segments.
   * Does nothing if entries were replaced meanwhile: call it again.
   */
  async copyToEnd(): Promise<void> {
    const { replacements } = this.#replica
    const loadedEntries: Entry[] = []
    // Repeat until the end is reached: new entries arrive during the read, and may leave the cache.
    for (let nextIndex = this.firstIndex; nextIndex <= this.lastIndex;) {
      for (const entry of await this.readEntries(nextIndex, this.lastIndex + 1, Infinity)) loadedEntries.push(entry)
      if (replacements !== this.#replica.replacements) return
      nextIndex = Math.max(this.firstIndex, (loadedEntries.at(-1)?.index ?? 0) + 1)
    }
    const entries = loadedEntries.filter(({ index }) => index >= this.firstIndex)
    assert(entries.length === this.lastIndex - this.mark.index, 'a copy has all entries', {
      entries: entries.length,
      lastIndex: this.lastIndex,
    })
    this.#storeLog.writeReplicaState(this.#replica, entries)
  }

  /** Notes the start of a write batch. The next {@link batchDone} marks the entries appended so far as durable. */
  batchBegins(): void {
    this.#lastIndexOfBatch = this.lastIndex
    this.#lowestTruncationSinceBatch = Number.POSITIVE_INFINITY
  }

  batchDone(): void {
    this.#savedIndex = Math.max(Math.min(this.#lastIndexOfBatch, this.#lowestTruncationSinceBatch), this.mark.index)
    assert(this.#savedIndex <= this.lastIndex, 'durable entries are in the log', {
      savedIndex: this.#savedIndex,
      lastIndex: this.lastIndex,
    })
    this.#evict()
  }

  /** Returns the encoder for the next record. Before the region's first record, it writes the state of the replica. */
  #encoder(): SegmentEncoder {
    if (this.#replica.recordedIn === undefined) this.#storeLog.writeReplicaState(this.#replica, [])
    return this.#storeLog.encoderFor(this)
  }

  #appendEntry(entry: Entry): void {
    if (entry.index <= this.lastIndex) {
      markCovered('a follower replaces entries of an earlier leader')
      this.#truncateInMemory(entry.index - 1)
    }
    assert(entry.index === this.lastIndex + 1, 'an entry follows the last one')
    const encoder = this.#encoder()
    const offset = encoder.addEntry(this.#replica.number, entry)
    const { sequence, encodedBytes } = encoder.segment
    this.#positions.push(entry.term, sequence, offset, encodedBytes - offset)
    this.#cache.push(entry)
  }

  #truncateInMemory(lastIndexToKeep: number): void {
    this.#positions.truncate(lastIndexToKeep)
    this.#cache.truncate(lastIndexToKeep)
    this.#noteTruncation(lastIndexToKeep)
  }

  #reset(mark: EntryId): void {
    this.#positions.reset(mark)
    this.#cache.clear()
    this.#noteTruncation(mark.index)
    this.#savedIndex = mark.index
    this.#storeLog.writeReplicaState(this.#replica, [])
    this.#storeLog.encoderFor(this)
  }

  #noteTruncation(lastIndexToKeep: number): void {
    this.#savedIndex = Math.min(this.#savedIndex, lastIndexToKeep)
    this.#lowestTruncationSinceBatch = Math.min(this.#lowestTruncationSinceBatch, lastIndexToKeep)
    this.#replica.replacements += 1
  }

  #evict(): void {
    this.#cache.evict(Math.min(this.#savedIndex, this.#releasedIndex))
    this.#storeLog.reportCacheSize(this, this.#cache.bytes)
  }

  async #readFromDisk(low: number, high: number, maxBytes: number): Promise<readonly Entry[]> {
    for (;;) {
      if (low < this.firstIndex) throw compactedError(low, this.firstIndex)
      // The log may have been truncated since the read began.
      if (low > this.lastIndex) throw outOfRangeError(low, this.lastIndex)
      const { segment: sequence, offset, length } = this.#positions.position(low)
      const segment = this.#storeLog.segment(sequence)
      assert(segment !== undefined, 'every live entry has its segment', { index: low })
      // Copied entries are not cached, so they can be read only once they are written.
      if (offset + length > segment.writtenBytes) {
        await this.#storeLog.sync()
        assert(offset + length <= segment.writtenBytes, 'a sync writes all earlier records', { index: low })
        continue
      }
      try {
        return await this.#storeLog.read(segment, {
          low,
          high: Math.min(high, this.lastIndex + 1),
          maxBytes,
          positions: this.#positions,
          identity: this.#replica.number,
        })
      } catch (error) {
        // The segment may have been removed or reused during the read.
        this.#assertOpen()
        if (this.#storeLog.segment(sequence) === segment) throw error
        markCovered('a file of the log disappears while it is read')
      }
    }
  }

  #assertOpen(): void {
    if (this.#closePromise === undefined) return
    const { directory } = this.#storeLog
    throw new SandboxError('RAFT_LOG_CLOSED', text('dataErrors.logClosed', { directory }), { details: { directory } })
  }

  #assertWritable(): void {
    this.#assertOpen()
    if (this.#storeLog.failure !== undefined) throw this.#storeLog.failure
  }
}
