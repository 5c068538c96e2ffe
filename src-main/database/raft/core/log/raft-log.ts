import type { RaftLogger } from '../errors'
import { violated } from '../errors'
import type { Entry, EntryId } from '../model/entry'
import { NO_ENTRIES, NO_LIMIT, entriesSize } from '../model/entry'
import type { Snapshot } from '../model/snapshot'
import type { RaftStorage } from './storage'
import { UnstableLog } from './unstable-log'

/** Consecutive entries as a leader sends them, with the id of the entry before. */
export interface LogSlice {
  readonly previous: EntryId
  readonly entries: readonly Entry[]
}

/**
 * The whole log of a node: stored entries, entries being written, and the committed and applied indexes.
 *
 * Invariant: firstIndex - 1 <= applied <= applying <= committed <= lastIndex.
 */
export class RaftLog {
  readonly #storage: RaftStorage
  readonly #logger: RaftLogger
  readonly #maxApplyingBytes: number
  readonly #onReplaced: (from: number, to: number) => void
  readonly unstable: UnstableLog
  #committedIndex: number
  #applyingIndex: number
  #appliedIndex: number
  #applyingBytes = 0
  #applyingPaused = false

  /**
   * @param maxApplyingBytes most bytes of entries being applied; more than 0
   * @param onReplaced called when a leader has replaced these entries
   */
  constructor(
    storage: RaftStorage,
    logger: RaftLogger,
    maxApplyingBytes: number,
    onReplaced: (from: number, to: number) => void = () => undefined,
  ) {
    this.#storage = storage
    this.#logger = logger
    this.#maxApplyingBytes = maxApplyingBytes
    this.#onReplaced = onReplaced
    this.unstable = new UnstableLog(storage.lastIndex() + 1, logger)
    // Removed entries are committed and applied. The caller sets anything beyond that.
    this.#committedIndex = storage.firstIndex() - 1
    this.#applyingIndex = this.#committedIndex
    this.#appliedIndex = this.#committedIndex
  }

  get committedIndex(): number {
    return this.#committedIndex
  }

  /** The highest index that was handed out for applying. */
  get applyingIndex(): number {
    return this.#applyingIndex
  }

  /** The highest index whose application was acknowledged. */
  get appliedIndex(): number {
    return this.#appliedIndex
  }

  firstIndex(): number {
    return this.unstable.firstIndex() ?? this.#storage.firstIndex()
  }

  /** The last index of the log, durable or not. */
  lastIndex(): number {
    return this.unstable.lastIndex() ?? this.#storage.lastIndex()
  }

  lastEntryId(): EntryId {
    const index = this.lastIndex()
    const term = this.term(index)
    if (term === undefined) violated(this.#logger, `the term of the last entry ${index} is unknown`)
    return { term, index }
  }

  /** The term of an entry, undefined if it was removed or is beyond the end. */
  term(index: number): number | undefined {
    const unstable = this.unstable.term(index)
    if (unstable !== undefined) return unstable
    // The term of the entry just before the first one is still known; it is needed to compare logs.
    if (index + 1 < this.firstIndex() || index > this.lastIndex()) return undefined
    const stored = this.#storage.term(index)
    return typeof stored === 'string' ? undefined : stored
  }

  /** Whether the log has this entry, and so all earlier entries of its leader's log. */
  matchTerm(id: EntryId): boolean {
    return this.term(id.index) === id.term
  }

  /** Whether a log that ends with this entry is at least as complete as this one (section 5.4.1 of the paper). */
  isUpToDate(last: EntryId): boolean {
    const own = this.lastEntryId()
    return last.term > own.term || (last.term === own.term && last.index >= own.index)
  }

  /** If the entries continue this log, appends them, updates the commit index and returns the last index sent. */
  maybeAppend(slice: LogSlice, leaderCommit: number): number | undefined {
    if (!this.matchTerm(slice.previous)) return undefined
    const lastNew = slice.previous.index + slice.entries.length
    const conflict = this.#findConflict(slice.entries)
    if (conflict !== 0) {
      if (conflict <= this.#committedIndex) {
        violated(this.#logger, `entry ${conflict} conflict with committed entry [committed(${this.#committedIndex})]`)
      }
      const last = this.lastIndex()
      this.append(slice.entries, conflict - slice.previous.index - 1)
      if (conflict <= last) this.#onReplaced(conflict, last)
    }
    this.commitTo(Math.min(leaderCommit, lastNew))
    return lastNew
  }

  /** Appends `entries[from..]`. @throws RaftInvariantError if a committed entry would be replaced */
  append(entries: readonly Entry[], from = 0): void {
    const first = entries[from]
    if (first === undefined) return
    if (first.index <= this.#committedIndex) {
      violated(this.#logger, `after(${first.index - 1}) is out of range [committed(${this.#committedIndex})]`)
    }
    this.unstable.truncateAndAppend(entries, from)
  }

  /** The index of the first entry that is not here already, 0 if all are. */
  #findConflict(entries: readonly Entry[]): number {
    for (const entry of entries) {
      const term = this.term(entry.index)
      if (term === entry.term) continue
      if (entry.index <= this.lastIndex()) {
        this.#logger.info(
          `found conflict at index ${entry.index} [existing term: ${term ?? 0}, conflicting term: ${entry.term}]`,
        )
      }
      return entry.index
    }
    return 0
  }

  /**
   * Returns the highest entry up to `index` whose term is not above `term`: the best guess where this log and another
   * one still agree. Terms only increase along a log, so they cannot agree above it. Skipping whole terms saves a
   * round trip per entry.
   *
   * @returns the guess with its term, or term 0 if it is unknown here
   */
  findConflictByTerm(index: number, term: number): EntryId {
    for (let guess = index; guess > 0; guess -= 1) {
      const termHere = this.term(guess)
      if (termHere === undefined) return { index: guess, term: 0 }
      if (termHere <= term) return { index: guess, term: termHere }
    }
    return { index: 0, term: 0 }
  }

  commitTo(index: number): void {
    if (index <= this.#committedIndex) return
    const last = this.lastIndex()
    if (index > last) {
      violated(
        this.#logger,
        `tocommit(${index}) is out of range [lastIndex(${last})]. Was the raft log corrupted, truncated, or lost?`,
      )
    }
    this.#committedIndex = index
  }

  /**
   * Commits up to an entry that a quorum has, if it is of the leader's own term. Entries of earlier terms are only
   * committed together with one (section 5.4.2 of the paper: a quorum alone does not make them safe).
   *
   * @returns whether the commit index changed
   */
  maybeCommit(index: number, term: number): boolean {
    if (index <= this.#committedIndex || term === 0 || this.term(index) !== term) return false
    this.commitTo(index)
    return true
  }

  /** Application up to an index is acknowledged. @param bytes the size of the entries acknowledged */
  appliedTo(index: number, bytes: number): void {
    if (index > this.#committedIndex || index < this.#appliedIndex) {
      violated(
        this.#logger,
        `applied(${index}) is out of range [prevApplied(${this.#appliedIndex}), committed(${this.#committedIndex})]`,
      )
    }
    this.#appliedIndex = index
    this.#applyingIndex = Math.max(this.#applyingIndex, index)
    this.#applyingBytes = Math.max(0, this.#applyingBytes - bytes)
    this.#applyingPaused = this.#applyingBytes >= this.#maxApplyingBytes
  }

  /** Entries up to an index were handed out for applying. */
  acceptApplying(index: number, bytes: number, allowUnstable: boolean): void {
    if (index > this.#committedIndex) {
      violated(
        this.#logger,
        `applying(${index}) is out of range [prevApplying(${this.#applyingIndex}), committed(${this.#committedIndex})]`,
      )
    }
    this.#applyingIndex = index
    this.#applyingBytes += bytes
    // Pause also if the limit cut the entries off: then the next one would go beyond it.
    this.#applyingPaused =
      this.#applyingBytes >= this.#maxApplyingBytes || index < this.#maxAppliableIndex(allowUnstable)
  }

  /**
   * Whether {@link nextCommittedEntries} would return any. Nothing is applied while a snapshot waits to be stored,
   * because the snapshot replaces those entries.
   *
   * @param allowUnstable whether to include entries that are not durable on this node yet. A quorum has them, so this
   * is safe if the caller stores them before it applies them
   */
  hasNextCommittedEntries(allowUnstable: boolean): boolean {
    if (this.#applyingPaused || this.unstable.snapshot !== undefined) return false
    return this.#applyingIndex < this.#maxAppliableIndex(allowUnstable)
  }

  nextCommittedEntries(allowUnstable: boolean): readonly Entry[] {
    if (!this.hasNextCommittedEntries(allowUnstable)) return NO_ENTRIES
    const bytesLeft = this.#maxApplyingBytes - this.#applyingBytes
    if (bytesLeft <= 0) {
      violated(
        this.#logger,
        `applying entry size (${this.#maxApplyingBytes}-${this.#applyingBytes})=${bytesLeft} not positive`,
      )
    }
    const entries = this.#slice(this.#applyingIndex + 1, this.#maxAppliableIndex(allowUnstable) + 1, bytesLeft)
    if (entries === undefined) violated(this.#logger, 'unexpected error when getting unapplied entries (compacted)')
    return entries
  }

  #maxAppliableIndex(allowUnstable: boolean): number {
    return allowUnstable ? this.#committedIndex : Math.min(this.#committedIndex, this.unstable.offset - 1)
  }

  /** Returns the entries from an index on, within the size limit but at least one. Undefined if they were removed. */
  entries(from: number, maxBytes: number): readonly Entry[] | undefined {
    const last = this.lastIndex()
    return from > last ? NO_ENTRIES : this.#slice(from, last + 1, maxBytes)
  }

  /** Visits `[from, to)` in pages of limited size until the visitor returns true; returns whether it did. */
  scan(from: number, to: number, pageBytes: number, visit: (entry: Entry) => boolean): boolean {
    let next = from
    while (next < to) {
      const page = this.#slice(next, to, pageBytes)
      if (page === undefined || page.length === 0) {
        violated(this.#logger, `error scanning unapplied entries [${from}, ${to}): nothing at ${next}`)
      }
      if (page.some(visit)) return true
      next += page.length
    }
    return false
  }

  #slice(low: number, high: number, maxBytes: number): readonly Entry[] | undefined {
    this.#assertInBounds(low, high)
    if (low < this.firstIndex()) return undefined
    if (low === high) return NO_ENTRIES
    const offset = this.unstable.offset
    if (low >= offset) return this.unstable.slice(low, high, maxBytes)

    const cut = Math.min(high, offset)
    const stored = this.#storage.entries(low, cut, maxBytes)
    if (stored === 'compacted') return undefined
    if (stored === 'unavailable') {
      violated(this.#logger, `entries[${low}:${cut}) is unavailable from storage`)
    }
    // A shorter answer than asked for means that the next entry does not fit.
    if (high <= offset || stored.length < cut - low) return stored
    const bytesLeft = maxBytes === NO_LIMIT ? NO_LIMIT : maxBytes - entriesSize(stored)
    if (bytesLeft <= 0) return stored
    const unstable = this.unstable.slice(offset, high, bytesLeft)
    // The limit may only be exceeded by a single entry, and there are already others.
    if (unstable.length === 1 && entriesSize(unstable) > bytesLeft) return stored
    return stored.concat(unstable)
  }

  #assertInBounds(low: number, high: number): void {
    if (low > high) violated(this.#logger, `invalid slice ${low} > ${high}`)
    const last = this.lastIndex()
    if (high > last + 1) {
      violated(this.#logger, `slice[${low},${high}) out of bound [${this.firstIndex()},${last}]`)
    }
  }

  snapshot(): Snapshot | undefined {
    return this.unstable.snapshot ?? this.#storage.snapshot()
  }

  /** Replaces the whole log by a snapshot that a leader sent. It still has to be stored and applied. */
  restore(snapshot: Snapshot): void {
    this.#logger.info(
      `log [${this.describe()}] starts to restore snapshot [index: ${snapshot.index}, term: ${snapshot.term}]`,
    )
    this.#committedIndex = snapshot.index
    this.unstable.restore(snapshot)
  }

  describe(): string {
    return (
      `committed=${this.#committedIndex}, applied=${this.#appliedIndex}, applying=${this.#applyingIndex}, ` +
      `unstable.offset=${this.unstable.offset}, unstable.offsetInProgress=${this.unstable.offsetInProgress}, ` +
      `len(unstable.Entries)=${this.unstable.length}`
    )
  }
}
