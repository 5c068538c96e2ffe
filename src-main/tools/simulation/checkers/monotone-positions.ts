import type { Entry } from '#database/raft/core/model/entry'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import type { GroupChecker } from './group-checker'

/** Checks that a running node's term and commit index never decrease, and that applied <= committed <= last index. */
export class MonotonePositions implements GroupChecker {
  readonly name = 'monotone-positions'
  readonly #group: GroupRecord

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly roleChanges = (node: NodeRecord, _role: NodeRecord['role'], term: number): void => {
    if (term < node.durableHardState.term) {
      this.#report(
        node,
        text('violations.oldTerm', { node: text.node(node.id), term, durable: node.durableHardState.term }),
      )
    }
  }

  readonly commits = (node: NodeRecord, index: number): void => {
    if (index < node.commit)
      this.#report(node, text('violations.commitBack', { node: text.node(node.id), before: node.commit, index }))
    const lastIndex = node.log?.lastIndex ?? 0
    if (index > lastIndex)
      this.#report(node, text('violations.commitsTooMuch', { node: text.node(node.id), index, last: lastIndex }))
  }

  readonly applies = (node: NodeRecord, entries: readonly Entry[]): void => {
    const last = entries.at(-1)?.index ?? node.applied
    if (last > node.commit)
      this.#report(
        node,
        text('violations.appliesTooMuch', { node: text.node(node.id), index: last, committed: node.commit }),
      )
  }

  #report(node: NodeRecord, message: Text): void {
    this.#group.report(this.name, node.id, message)
  }
}
