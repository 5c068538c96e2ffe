import type { Message } from '#database/raft/core/model/message'
import type { NodeId } from '#database/raft/core/model/node-id'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import type { GroupChecker } from './group-checker'

/** Checks that there is at most one leader per term (Raft paper, section 5.2). */
export class ElectionSafety implements GroupChecker {
  readonly name = 'election-safety'
  readonly #group: GroupRecord
  readonly #leaderByTerm = new Map<number, NodeId>()

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly roleChanges = (node: NodeRecord, role: NodeRecord['role'], term: number): void => {
    if (role === 'leader') this.#recordLeader(node, term)
  }

  readonly messageSent = (node: NodeRecord, _to: NodeId, message: Message): void => {
    const { type } = message
    if (type === 'AppendEntries' || type === 'Heartbeat' || type === 'InstallSnapshot')
      this.#recordLeader(node, message.term)
  }

  #recordLeader(node: NodeRecord, term: number): void {
    const leader = this.#leaderByTerm.get(term)
    if (leader === node.id) return
    if (leader === undefined) {
      this.#leaderByTerm.set(term, node.id)
      return
    }
    this.#group.report(
      this.name,
      node.id,
      text('violations.secondLeader', { node: text.node(node.id), term, peer: text.node(leader) }),
    )
  }
}
