import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import type { GroupChecker } from './group-checker'

/**
 * Checks that a leader has all entries committed in earlier terms (Raft paper, section 5.4). Because of log matching,
 * checking the last one is enough.
 */
export class LeaderCompleteness implements GroupChecker {
  readonly name = 'leader-completeness'
  readonly #group: GroupRecord

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly roleChanges = (node: NodeRecord, role: NodeRecord['role'], term: number): void => {
    if (role === 'leader' && node.lastLedTerm !== term)
      this.#checkHasCommittedEntry(node, this.#group.history.lastIndex, term)
  }

  /** Checks the leaders of later terms again: an entry's quorum may have been complete before they were elected. */
  readonly commits = (node: NodeRecord): void => {
    const { history } = this.#group
    if (history.lastIndex === 0) return
    const committedTerm = history.term(history.lastIndex)
    for (const otherNode of this.#group.nodes) {
      if (otherNode !== node && otherNode.isLeader && otherNode.lastLedTerm > committedTerm) {
        this.#checkHasCommittedEntry(otherNode, history.lastIndex, otherNode.lastLedTerm)
      }
    }
  }

  #checkHasCommittedEntry(leader: NodeRecord, index: number, leaderTerm: number): void {
    const committedTerm = this.#group.history.term(index)
    // Late votes can still elect a leader of an earlier term.
    if (committedTerm > leaderTerm) return
    const entryTerm = leader.termAt(index)
    if (entryTerm === undefined || entryTerm === committedTerm) return
    this.#group.report(
      this.name,
      leader.id,
      text('violations.leadsWithout', {
        node: text.node(leader.id),
        leads: leaderTerm,
        index,
        term: committedTerm,
        held: entryTerm === 0 ? text('violations.nothing') : text('violations.ofTerm', { term: entryTerm }),
      }),
    )
  }
}
