import type { ConfState } from '../../../../../src-main/database/raft/core/model/conf-state'
import type { Entry } from '../../../../../src-main/database/raft/core/model/entry'
import type { Snapshot } from '../../../../../src-main/database/raft/core/model/snapshot'
import { RaftInvariantError } from '../../../../../src-main/database/raft/core/errors'
import type { HardState, LogGap, RaftStorage } from '../../../../../src-main/database/raft/core/log/storage'
import { EMPTY_HARD_STATE } from '../../../../../src-main/database/raft/core/log/storage'
import { countWithinSize } from '../../../../../src-main/database/raft/core/model/entry'
import { EMPTY_SNAPSHOT } from '../../../../../src-main/database/raft/core/model/snapshot'

/** A log in memory, with the writes that a driver needs. */
export class MemoryStorage implements RaftStorage {
  #hardState: HardState = EMPTY_HARD_STATE
  #snapshot: Snapshot = EMPTY_SNAPSHOT
  /** The entry before the first one: compacted away, but its term is still needed to compare logs. */
  #compactedIndex = 0
  #compactedTerm = 0
  #entries: Entry[] = []

  initialState(): { readonly hardState: HardState; readonly confState: ConfState } {
    return { hardState: this.#hardState, confState: this.#snapshot.confState }
  }

  firstIndex(): number {
    return this.#compactedIndex + 1
  }

  lastIndex(): number {
    return this.#compactedIndex + this.#entries.length
  }

  term(index: number): number | LogGap {
    if (index === this.#compactedIndex) return this.#compactedTerm
    if (index < this.#compactedIndex) return 'compacted'
    return this.#entries[index - this.firstIndex()]?.term ?? 'unavailable'
  }

  entries(low: number, high: number, maxBytes: number): readonly Entry[] | LogGap {
    if (low < this.firstIndex()) return 'compacted'
    if (high > this.lastIndex() + 1) {
      throw new RaftInvariantError(`entries' hi(${high}) is out of bound lastindex(${this.lastIndex()})`)
    }
    if (this.#entries.length === 0) return 'unavailable'
    const from = low - this.firstIndex()
    return this.#entries.slice(from, from + countWithinSize(this.#entries, from, high - this.firstIndex(), maxBytes))
  }

  snapshot(): Snapshot | undefined {
    return this.#snapshot
  }

  setHardState(hardState: HardState): void {
    this.#hardState = hardState
  }

  /** Replaces everything. @throws Error if the current one is at least as new */
  applySnapshot(snapshot: Snapshot): void {
    if (this.#snapshot.index >= snapshot.index) throw outOfDate()
    this.#snapshot = snapshot
    this.#compactedIndex = snapshot.index
    this.#compactedTerm = snapshot.term
    this.#entries = []
  }

  /** Keeps the log; see {@link compact}. @throws Error */
  createSnapshot(index: number, confState: ConfState | undefined, data: Uint8Array): Snapshot {
    if (index <= this.#snapshot.index) throw outOfDate()
    const term = this.term(index)
    if (typeof term === 'string') {
      throw new Error(`snapshot ${index} is out of bound lastindex(${this.lastIndex()})`)
    }
    this.#snapshot = { index, term, confState: confState ?? this.#snapshot.confState, data }
    return this.#snapshot
  }

  /** Removes applied entries up to an index. @throws Error */
  compact(index: number): void {
    if (index <= this.#compactedIndex) {
      throw new Error('requested index is unavailable due to compaction')
    }
    const term = this.term(index)
    if (typeof term === 'string') {
      throw new Error(`compact ${index} is out of bound lastindex(${this.lastIndex()})`)
    }
    this.#entries = this.#entries.slice(index - this.#compactedIndex)
    this.#compactedIndex = index
    this.#compactedTerm = term
  }

  /** Replaces entries from the same index on, and skips removed ones. @throws RaftInvariantError for a gap */
  append(entries: readonly Entry[]): void {
    const first = entries[0]
    if (first === undefined) return
    if (first.index > this.lastIndex() + 1) {
      throw new RaftInvariantError(`missing log entry [last: ${this.lastIndex()}, append at: ${first.index}]`)
    }
    const skip = Math.max(0, this.firstIndex() - first.index)
    if (skip >= entries.length) return
    const keep = first.index + skip - this.firstIndex()
    if (keep < this.#entries.length) this.#entries = this.#entries.slice(0, keep)
    for (let position = skip; position < entries.length; position += 1) {
      const entry = entries[position]
      if (entry !== undefined) this.#entries.push(entry)
    }
  }

  /** An independent copy, sharing the entries, which never change. */
  clone(): MemoryStorage {
    const copy = new MemoryStorage()
    copy.#hardState = this.#hardState
    copy.#snapshot = this.#snapshot
    copy.#compactedIndex = this.#compactedIndex
    copy.#compactedTerm = this.#compactedTerm
    copy.#entries = this.#entries.slice()
    return copy
  }
}

function outOfDate(): Error {
  return new Error('requested index is older than the existing snapshot')
}
