import type { Clock } from '#base/env'
import type { RaftCore } from '../core/raft-core'

/** The moment from which a leader could apply some entries: a majority had saved them, and so had its own disk. */
interface CommitTiming {
  readonly firstIndex: number
  readonly lastIndex: number
  /** The time of the commit, on the monotonic clock. */
  readonly atMs: number
}

/** A few commits are enough, because a write looks up its commit as soon as it is applied. */
const MAX_RECENT_COMMITS = 32

/** Remembers when a leader committed its last entries. It costs one clock read per commit, not per entry. */
export class RecentCommits {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #commits: CommitTiming[] = []
  #readyIndex = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Records the entries that have become ready to apply. Call it whenever the core may have committed entries. */
  update(core: RaftCore): void {
    // The followers can be a majority by themselves, but the leader applies only what it has saved.
    const lastIndex = Math.min(core.commitIndex, core.savedIndex)
    const firstIndex = this.#readyIndex + 1
    this.#readyIndex = lastIndex
    if (lastIndex < firstIndex || !core.isLeader) return
    const atMs = this.#clock.monotonicMs()
    this.#commits.push({ firstIndex, lastIndex, atMs })
    if (this.#commits.length > MAX_RECENT_COMMITS) this.#commits.shift()
  }

  /** Returns the time at which an entry was committed, or undefined if it is too old or this node did not commit it as leader. */
  timeOf(index: number): number | undefined {
    return this.#commits.findLast(({ firstIndex, lastIndex }) => firstIndex <= index && index <= lastIndex)?.atMs
  }
}
