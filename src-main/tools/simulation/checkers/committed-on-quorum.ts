import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import { isQuorum } from '../quorum-members'
import type { GroupChecker } from './group-checker'

/**
 * Checks that an entry is first committed by the leader of its term, once it is durable on a quorum of the current
 * membership. It also extends the committed history, against which all other nodes are checked.
 */
export class CommittedOnQuorum implements GroupChecker {
  readonly name = 'committed-on-quorum'
  readonly #group: GroupRecord
  readonly #needsOwnTerm: () => boolean

  /**
   * Creates the checker. If `needsOwnTerm` returns false, any node may commit an entry that is on a quorum, which shows
   * the harm that follows.
   */
  constructor(group: GroupRecord, needsOwnTerm = () => true) {
    this.#group = group
    this.#needsOwnTerm = needsOwnTerm
  }

  readonly commits = (node: NodeRecord, index: number): void => {
    if (index > this.#group.history.lastIndex) this.#extendHistory(node, index)
  }

  readonly snapshotInstalled = (node: NodeRecord, index: number, term: number): void => {
    const { history } = this.#group
    if (index <= history.lastIndex && history.term(index) === term) return
    this.#group.report(
      this.name,
      node.id,
      text('violations.snapshotNotCommitted', { node: text.node(node.id), index, term }),
    )
  }

  #extendHistory(leader: NodeRecord, index: number): void {
    const { history } = this.#group
    const term = leader.termAt(index)
    const place = { node: text.node(leader.id), index, term: term ?? 0 }
    if (term === undefined || ((term === 0 || term !== leader.lastLedTerm) && this.#needsOwnTerm())) {
      this.#group.report(this.name, leader.id, text('violations.commitsOtherTerm', place))
      return
    }
    if (
      leader.membership.voters.length === 0 ||
      !isQuorum(leader.membership, (id) => this.#group.node(id).holdsDurably(index, term))
    ) {
      const voters = [...new Set([...leader.membership.voters, ...leader.membership.oldVoters])]
      const isReported = this.#group.report(
        this.name,
        leader.id,
        text('violations.notOnQuorum', { ...place, voters: text.node(voters) }),
      )
      if (isReported) return
    }
    const entries = leader.log?.cachedEntries(history.lastIndex + 1, index + 1, Number.POSITIVE_INFINITY)
    if (entries?.length === index - history.lastIndex) history.append(entries)
    else this.#group.report(this.name, leader.id, text('violations.commitsWithGap', place))
  }
}
