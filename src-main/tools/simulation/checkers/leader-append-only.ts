import type { LogUpdate } from '#database/raft/log/raft-log-store'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import type { GroupChecker } from './group-checker'

/** Checks that a leader never replaces or deletes its own entries (Raft paper, section 5.3). */
export class LeaderAppendOnly implements GroupChecker {
  readonly name = 'leader-append-only'
  readonly #group: GroupRecord

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly logAppends = (node: NodeRecord, { hardState, reset, entries }: LogUpdate): void => {
    const { log } = node
    const firstEntry = entries?.[0]
    if (log === undefined || node.lastLedTerm === 0 || (reset === undefined && firstEntry === undefined)) return
    // A write can reach the log after the leader stepped down.
    const term = hardState?.term ?? log.hardState.term
    if (term !== node.lastLedTerm) return
    const firstReplacedIndex = reset?.index ?? firstEntry?.index ?? 0
    if (reset === undefined && firstReplacedIndex > log.lastIndex) return
    this.#group.report(
      this.name,
      node.id,
      text('violations.leaderReplaces', {
        node: text.node(node.id),
        index: firstReplacedIndex,
        term,
        last: log.lastIndex,
      }),
    )
  }
}
