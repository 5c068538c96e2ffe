import type { Entry } from '#database/raft/core/model/entry'
import type { NodeId } from '#database/raft/core/model/node-id'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import { isSameEntry } from '../same-entry'
import type { GroupChecker } from './group-checker'

/** Checks that every state machine applies the committed history in order, with the same results (Raft paper, section 5.4.3). */
export class StateMachineSafety implements GroupChecker {
  readonly name = 'state-machine-safety'
  readonly #group: GroupRecord
  readonly #describeResult: (result: unknown) => string
  /** The result at each index, with the first node that applied it. */
  readonly #resultByIndex: Array<{ readonly result: string; readonly nodeId: NodeId }> = []

  /** Creates the checker. `describeResult` must return the same text only for equal results. */
  constructor(group: GroupRecord, describeResult: (result: unknown) => string) {
    this.#group = group
    this.#describeResult = describeResult
  }

  readonly applies = (node: NodeRecord, entries: readonly Entry[], results: readonly unknown[]): void => {
    entries.forEach((entry, position) => {
      this.#checkAppliedEntry(node, entry, node.applied + 1 + position, results[position])
    })
  }

  #checkAppliedEntry(node: NodeRecord, entry: Entry, expectedIndex: number, result: unknown): void {
    const { history } = this.#group
    const place = { node: text.node(node.id), index: entry.index, term: entry.term }
    if (entry.index !== expectedIndex) {
      this.#group.report(this.name, node.id, text('violations.appliesOutOfOrder', { ...place, next: expectedIndex }))
      return
    }
    if (entry.index > history.lastIndex || !isSameEntry(entry, history.entry(entry.index))) {
      this.#group.report(this.name, node.id, text('violations.appliesOther', place))
      return
    }
    const resultText = this.#describeResult(result)
    const firstResult = (this.#resultByIndex[entry.index] ??= { result: resultText, nodeId: node.id })
    if (firstResult.result !== resultText) {
      const results = { result: resultText, peer: text.node(firstResult.nodeId), peerResult: firstResult.result }
      this.#group.report(this.name, node.id, text('violations.otherResult', { ...place, ...results }))
    }
  }
}
