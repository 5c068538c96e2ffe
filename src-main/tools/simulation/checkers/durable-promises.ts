import type { AppendSuccess, Message } from '#database/raft/core/model/message'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import type { GroupChecker } from './group-checker'

/** Checks that votes and acknowledgements are sent only once they are durable, and that a node votes once per term. */
export class DurablePromises implements GroupChecker {
  readonly name = 'durable-promises'
  readonly #group: GroupRecord
  /** The candidate that each node voted for, by term. */
  readonly #votesByNode = new Map<NodeId, Map<number, NodeId>>()

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly diskLost = (node: NodeRecord): void => {
    this.#votesByNode.delete(node.id)
  }

  readonly messageSent = (node: NodeRecord, to: NodeId, message: Message): void => {
    if (message.type === 'RequestVoteReply' && message.voteGranted) this.#checkVote(node, to, message.term)
    else if (message.type === 'AppendEntriesReply' && message.success) this.#checkAcknowledgement(node, message)
  }

  #checkVote(node: NodeRecord, candidate: NodeId, term: number): void {
    let voteByTerm = this.#votesByNode.get(node.id)
    if (voteByTerm === undefined) this.#votesByNode.set(node.id, (voteByTerm = new Map<number, NodeId>()))
    const earlier = voteByTerm.get(term)
    if (earlier !== undefined && earlier !== candidate) {
      this.#report(
        node,
        text('violations.votesTwice', { node: text.node(node.id), peer: text.node(candidate), term, earlier }),
      )
    }
    voteByTerm.set(term, candidate)
    const { term: durableTerm, vote } = node.durableHardState
    if (durableTerm > term || (durableTerm === term && vote === candidate)) return
    this.#report(
      node,
      text('violations.voteNotDurable', {
        node: text.node(node.id),
        peer: text.node(candidate),
        term,
        durable: durableTerm,
        vote,
      }),
    )
  }

  #checkAcknowledgement(node: NodeRecord, { matchIndex: index, term }: AppendSuccess): void {
    const { log, durableHardState } = node
    // A later term may have replaced the entries.
    if (log === undefined || log.hardState.term > term) return
    if (durableHardState.term < term) {
      this.#report(
        node,
        text('violations.termNotDurable', { node: text.node(node.id), term, durable: durableHardState.term }),
      )
    } else if (log.savedIndex < index) {
      this.#report(
        node,
        text('violations.indexNotDurable', { node: text.node(node.id), index, durable: log.savedIndex }),
      )
    }
  }

  #report(node: NodeRecord, message: Text): void {
    this.#group.report(this.name, node.id, message)
  }
}
