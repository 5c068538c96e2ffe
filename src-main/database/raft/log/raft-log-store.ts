import type { Entry, EntryId } from '../core/model/entry'
import type { HardState } from '../core/model/storage'

/** See {@link RaftLogStore.append}. */
export interface LogUpdate {
  readonly hardState?: HardState | undefined
  /** An installed snapshot that ends here replaces the whole log. */
  readonly reset?: EntryId | undefined
  /** Consecutive. The first may replace an existing one, which deletes all entries after it. */
  readonly entries?: readonly Entry[] | undefined
}

export interface EntryPlace {
  readonly segment: string
  readonly offset: number
  /** Includes header and padding. */
  readonly length: number
}

/** The entries of one region in a file of its store. */
export interface SegmentShare {
  readonly name: string
  readonly firstIndex: number
  readonly bytes: number
}

/**
 * The log of a Raft group on one node: the hard state, and the entries after the last snapshot. Entries are first
 * *appended* (visible to reads), then *written* (survive the death of the process), then *durable* (survive a power
 * loss). Send votes and acknowledgements only after the sync that covers them. After a failed write or sync, all
 * changes fail with RAFT_LOG_FAILED until the log is reopened.
 */
export interface RaftLogStore {
  /** The last deleted or covered entry; initially index 0, term 0. */
  readonly mark: EntryId
  /** `mark.index + 1`. */
  readonly firstIndex: number
  /** `mark.index` if the log is empty. */
  readonly lastIndex: number
  /** Entries up to here are durable. */
  readonly savedIndex: number
  readonly hardState: HardState

  /** @param index from `mark.index` to `lastIndex`. @throws SandboxError RAFT_LOG_COMPACTED, RAFT_LOG_OUT_OF_RANGE */
  term(index: number): number

  /**
   * Entries from `low` up to but excluding `high`, with at most `maxBytes` of data but at least one entry. Undefined if
   * `low` is not cached.
   *
   * @throws SandboxError RAFT_LOG_COMPACTED, RAFT_LOG_OUT_OF_RANGE
   */
  cachedEntries(low: number, high: number, maxBytes: number): readonly Entry[] | undefined

  /**
   * Returns the entries `[low, high)`, and reads from disk those that are not in memory.
   *
   * @throws as {@link cachedEntries}, RAFT_LOG_DAMAGED, RAFT_LOG_CLOSED, DISK_*
   */
  readEntries(low: number, high: number, maxBytes: number): Promise<readonly Entry[]>

  /**
   * Returns where an entry is on disk, or undefined for a log without files. Entries can be read there up to
   * {@link savedIndex}.
   * @throws as {@link term}
   */
  place(index: number): EntryPlace | undefined

  /** The files that contain entries, oldest first; none for a log in memory. */
  segments(): readonly SegmentShare[]

  /**
   * The index before the newest entries that have at most `maxBytes` in the log.
   *
   * @param lastIndex later entries do not count
   */
  startOfNewest(maxBytes: number, lastIndex: number): number

  /**
   * Applies an update atomically. Do not change entry data afterwards.
   *
   * @throws SandboxError INVALID_ARGUMENT for a gap, a decreasing term or commit index, a second vote in a term, or an
   * entry at or below the mark; RAFT_LOG_FAILED, RAFT_LOG_CLOSED
   */
  append(update: LogUpdate): void

  /**
   * Deletes the entries after an index. Rarely needed, because appending replaces entries as well.
   *
   * @throws SandboxError INVALID_ARGUMENT if the index is below the mark or the commit index; RAFT_LOG_FAILED,
   * RAFT_LOG_CLOSED
   */
  cutSuffix(lastIndexToKeep: number): void

  /**
   * Deletes the entries up to an index, which a durable snapshot or state must cover.
   *
   * @throws SandboxError RAFT_LOG_OUT_OF_RANGE, RAFT_LOG_FAILED, RAFT_LOG_CLOSED
   */
  cutPrefix(lastIndexToDrop: number): Promise<void>

  /**
   * Makes everything durable that was appended so far. Concurrent calls share one write and one sync (group commit).
   *
   * @param onWritten called after the write, before the sync
   * @throws SandboxError RAFT_LOG_FAILED, RAFT_LOG_CLOSED
   */
  sync(onWritten?: () => void): Promise<void>

  /** Allows the cache to drop entries up to this index. Later ones stay, even if they are large. */
  releaseUpTo(appliedIndex: number): void

  /** Makes all changes durable. @throws SandboxError RAFT_LOG_FAILED */
  close(): Promise<void>
}

/** Can be used next to the log's writer. */
export type LogReader = Pick<
  RaftLogStore,
  'firstIndex' | 'lastIndex' | 'savedIndex' | 'term' | 'readEntries' | 'place' | 'segments'
>
