import { maxOf } from '#base/collections'
import { NO_MEMBERS, type Membership } from '#database/raft/core/model/membership'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { Role } from '#database/raft/core/model/status'
import type { HardState } from '#database/raft/core/model/storage'
import type { RaftLogStore } from '#database/raft/log/raft-log-store'

const EMPTY_HARD_STATE: HardState = { term: 0, vote: 0, commit: 0 }

/** The state that the simulation has observed of one node, across its restarts. */
export class NodeRecord {
  readonly id: NodeId
  /** The node's log. While the node is down, this is the log of its last run, whose durable part still counts. */
  log: RaftLogStore | undefined
  isRunning = false
  role: Role = 'follower'
  /** The node's term, which outlasts its restarts. */
  term = 0
  /** The last term in which the node has led, over all its runs; 0 if there is none. */
  lastLedTerm = 0
  /** The commit index since the node last started. */
  commit = 0
  /** The applied index since the node last started. */
  applied = 0
  membership: Membership = NO_MEMBERS
  /** The hard state as of the last completed sync. */
  durableHardState: HardState = EMPTY_HARD_STATE
  /** The last index as of the last completed sync. */
  durableLastIndex = 0
  /** Logs that were lost with their disks. Their durable entries may have been acknowledged, so they still count. */
  readonly #lostLogs: RaftLogStore[] = []
  /** The lowest index that has changed since the last completed sync; infinite if there is none. */
  unsyncedFrom = Number.POSITIVE_INFINITY

  constructor(id: NodeId) {
    this.id = id
  }

  get isLeader(): boolean {
    return this.isRunning && this.role === 'leader'
  }

  /** Returns the term of the entry at `index`: 0 after the end of the log, and undefined before its start. */
  termAt(index: number): number | undefined {
    const { log } = this
    if (log === undefined || index > log.lastIndex) return 0
    return index < log.mark.index ? undefined : log.term(index)
  }

  /** Whether the node has the entry durably, or had it before its disk was lost. */
  holdsDurably(index: number, term: number): boolean {
    return holdsDurably(this.log, index, term) || this.#lostLogs.some((log) => holdsDurably(log, index, term))
  }

  /** The highest durable index, including disks that were lost; 0 if there was none. */
  get maxDurableIndex(): number {
    return maxOf(
      this.#lostLogs.map(({ savedIndex }) => savedIndex),
      this.durableLastIndex,
    )
  }

  /** The term of the last durable entry, or 0 if there is none. */
  get durableLastTerm(): number {
    const { log } = this
    const index = Math.min(this.durableLastIndex, this.unsyncedFrom - 1)
    return log === undefined || index < log.mark.index ? 0 : log.term(index)
  }

  /** Resets the record after the node has lost its disk. The lost log is kept for {@link holdsDurably}. */
  recordDiskLoss(): void {
    if (this.log !== undefined) this.#lostLogs.push(this.log)
    this.log = undefined
    this.durableHardState = EMPTY_HARD_STATE
    this.durableLastIndex = 0
    this.unsyncedFrom = Number.POSITIVE_INFINITY
    this.commit = 0
    this.applied = 0
    this.membership = NO_MEMBERS
  }
}

function holdsDurably(log: RaftLogStore | undefined, index: number, term: number): boolean {
  if (log === undefined || index > log.savedIndex) return false
  return index < log.mark.index || log.term(index) === term
}
