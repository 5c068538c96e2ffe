import { areSameBytes } from '#base/bytes/bytes'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import type { AcknowledgedCommand, GroupChecker } from './group-checker'

/** Checks that a node acknowledges a command only after applying it, and only one command for each index. */
export class HonestAnswers implements GroupChecker {
  readonly name = 'honest-answers'
  readonly #group: GroupRecord
  readonly #answeredIndexes = new Set<number>()

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly answered = (node: NodeRecord, { index, term, command }: AcknowledgedCommand): void => {
    const { history } = this.#group
    const place = { node: text.node(node.id), index, term }
    if (index > history.lastIndex || history.term(index) !== term) {
      this.#group.report(this.name, node.id, text('violations.answersUncommitted', place))
    } else if (!areSameBytes(history.entry(index).data, command)) {
      this.#group.report(this.name, node.id, text('violations.answersOther', place))
    } else if (node.applied < index) {
      this.#group.report(this.name, node.id, text('violations.answersUnapplied', { ...place, applied: node.applied }))
    } else if (this.#answeredIndexes.has(index)) {
      this.#group.report(this.name, node.id, text('violations.answersTwice', place))
    }
    this.#answeredIndexes.add(index)
  }
}
