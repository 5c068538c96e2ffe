import type { LogUpdate } from '#database/raft/log/raft-log-store'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import type { GroupChecker } from './group-checker'

/** Checks that committed entries never change. */
export class CommittedForGood implements GroupChecker {
  readonly name = 'committed-for-good'
  readonly #group: GroupRecord

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly commits = (node: NodeRecord, index: number): void => {
    this.#checkAgainstHistory(node, node.commit + 1, index)
  }

  readonly nodeRecovers = (node: NodeRecord): void => {
    if (node.log !== undefined) this.#checkAgainstHistory(node, node.log.firstIndex, node.log.hardState.commit)
  }

  readonly logAppends = (node: NodeRecord, { reset, entries }: LogUpdate): void => {
    const fromIndex = reset === undefined ? entries?.[0]?.index : reset.index + 1
    if (fromIndex === undefined || fromIndex > node.commit) return
    this.#group.report(
      this.name,
      node.id,
      text('violations.replacesCommitted', { node: text.node(node.id), index: fromIndex, committed: node.commit }),
    )
  }

  #checkAgainstHistory(node: NodeRecord, fromIndex: number, to: number): void {
    const { history } = this.#group
    for (let index = Math.min(to, history.lastIndex); index >= Math.max(fromIndex, history.start.index); index -= 1) {
      const term = node.termAt(index)
      // A snapshot was checked when it was installed.
      if (term === undefined) return
      if (term === history.term(index)) continue
      this.#group.report(
        this.name,
        node.id,
        text('violations.otherTermCommitted', {
          node: text.node(node.id),
          term,
          index,
          committed: history.term(index),
        }),
      )
      return
    }
  }
}
