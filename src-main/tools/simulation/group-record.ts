import { getOrInsert } from '#base/collections'
import type { EntryId } from '#database/raft/core/model/entry'
import { NO_MEMBERS, type Membership } from '#database/raft/core/model/membership'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { TextValue } from '#locales/text'
import { english } from '#locales/tools/text'
import { CommittedHistory } from './committed-history'
import type { CheckName } from './common/rules'
import { NodeRecord } from './node-record'
import type { Violation } from './violation'

/** The record of one Raft group in a run. All checkers share it. */
export class GroupRecord {
  readonly history: CommittedHistory
  readonly #nodes = new Map<NodeId, NodeRecord>()
  readonly #onViolation: ((violation: Violation) => void) | undefined
  readonly #ignoredChecks: readonly string[]
  #violation: Violation | undefined

  constructor(start: EntryId, onViolation?: (violation: Violation) => void, ignoredChecks: readonly string[] = []) {
    this.#ignoredChecks = ignoredChecks
    this.history = new CommittedHistory(start)
    this.#onViolation = onViolation
  }

  get nodes(): Iterable<NodeRecord> {
    return this.#nodes.values()
  }

  /** The membership at the node that has applied the most entries. */
  get membership(): Membership {
    return this.#mostAdvancedNode?.membership ?? NO_MEMBERS
  }

  has(id: NodeId): boolean {
    return this.#nodes.has(id)
  }

  /** Returns a node's record, and creates it on first use. */
  node(id: NodeId): NodeRecord {
    return getOrInsert(this.#nodes, id, () => new NodeRecord(id))
  }

  /** The first violation only, because later ones may be its consequences. */
  get violation(): Violation | undefined {
    return this.#violation
  }

  get #mostAdvancedNode(): NodeRecord | undefined {
    return [...this.nodes].reduce<NodeRecord | undefined>(
      (best, node) => (best === undefined || node.applied > best.applied ? node : best),
      undefined,
    )
  }

  /** Records a violation unless there is an earlier one. Returns false if its check is ignored. */
  report(check: CheckName, nodeId: NodeId, description: TextValue): boolean {
    if (this.#ignoredChecks.includes(check)) return false
    if (this.#violation !== undefined) return true
    this.#violation = { check, nodeId, message: english(description), text: description }
    this.#onViolation?.(this.#violation)
    return true
  }
}
