import type { HardState } from '#database/raft/core/model/storage'
import type { RaftLogStore } from '#database/raft/log/raft-log-store'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import type { GroupChecker } from './group-checker'

/** Checks that the durable term, vote, commit index and entries survive a restart. */
export class DurableRecovery implements GroupChecker {
  readonly name = 'durable-recovery'
  readonly #group: GroupRecord
  /** Each node's log from before its restart, kept because the node's record already has the new log. */
  readonly #previousLogs = new WeakMap<NodeRecord, RaftLogStore>()

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly nodeRecovers = (node: NodeRecord): void => {
    const { log } = node
    if (log === undefined) return
    const previousLog = this.#previousLogs.get(node)
    this.#previousLogs.set(node, log)
    this.#compareHardStates(node, node.durableHardState, log.hardState)
    if (previousLog !== undefined) this.#compareEntries(node, previousLog, log)
  }

  readonly diskLost = (node: NodeRecord): void => {
    this.#previousLogs.delete(node)
  }

  #compareHardStates(node: NodeRecord, durable: HardState, recoveredState: HardState): void {
    const { start } = this.#group.history
    // A member that has not taken part yet has nothing to remember. Its store may bootstrap it again.
    if (durable.vote === 0 && durable.term <= start.term && durable.commit <= start.index) return
    const hasRegressed =
      recoveredState.term < durable.term ||
      recoveredState.commit < durable.commit ||
      (recoveredState.term === durable.term && durable.vote !== 0 && recoveredState.vote !== durable.vote)
    if (!hasRegressed) return
    this.#group.report(
      this.name,
      node.id,
      text('violations.restartsWith', {
        node: text.node(node.id),
        term: recoveredState.term,
        vote: recoveredState.vote,
        commit: recoveredState.commit,
        durableTerm: durable.term,
        durableVote: durable.vote,
        durableCommit: durable.commit,
      }),
    )
  }

  #compareEntries(node: NodeRecord, previousLog: RaftLogStore, recoveredLog: RaftLogStore): void {
    const lastDurableIndex = Math.min(node.durableLastIndex, node.unsyncedFrom - 1)
    for (let index = lastDurableIndex; index > recoveredLog.mark.index && index > previousLog.mark.index; index -= 1) {
      if (index <= recoveredLog.lastIndex && recoveredLog.term(index) === previousLog.term(index)) continue
      this.#group.report(
        this.name,
        node.id,
        text('violations.restartsWithout', { node: text.node(node.id), index, term: previousLog.term(index) }),
      )
      return
    }
  }
}
