import type { Membership } from '#database/raft/core/model/membership'
import type { NodeId } from '#database/raft/core/model/node-id'
import { text } from '#locales/tools/lab-text'
import type { GroupChecker } from '#tools/simulation/checkers/group-checker'
import type { GroupRecord } from '#tools/simulation/group-record'
import type { NodeRecord } from '#tools/simulation/node-record'

/** The entries that a learner may lack when it becomes a voter, plus those that others propose in the meantime. */
const MAX_LAG_ENTRIES = 64

/**
 * Checks that a replica becomes a voter only after it has caught up. Otherwise the group has fewer complete replicas
 * than voters, and the next failure can stall it or lose data.
 */
export class CaughtUpVoters implements GroupChecker {
  readonly name = 'caught-up-voters'
  readonly #group: GroupRecord
  readonly #seenVoters = new Set<NodeId>()

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly membershipChanges = (node: NodeRecord, { voters }: Membership): void => {
    const before = node.membership.voters
    const added = before.length === 0 ? [] : voters.filter((id) => !before.includes(id) && !this.#seenVoters.has(id))
    for (const id of [...before, ...voters]) this.#seenVoters.add(id)
    for (const id of added) {
      const voter = this.#group.node(id)
      const durableIndex = voter.maxDurableIndex
      // Only the entries before the promotion count. After an outage, any number of later ones can be committed together with it.
      if (durableIndex > 0 && durableIndex >= node.applied - MAX_LAG_ENTRIES) continue
      this.#group.report(
        this.name,
        id,
        text('violations.lateVoter', { node: text.node(id), index: durableIndex, committed: node.commit }),
      )
    }
  }
}
