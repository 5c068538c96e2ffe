import { noBytes } from '#base/bytes/bytes'
import { markCovered } from '#base/coverage-points'
import type { Clock } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import { nodeOfMember } from '#database/model/member-id'
import type { Members } from '#database/model/peer'
import type { MemberChange } from '#database/raft/core/model/membership-change'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { TransferResult } from '#database/raft/node/outcome'
import type { RaftNode } from '#database/raft/node/raft-node'
import { enterStage, stageOfEntry, type OnAppended } from '#database/tracing/stage'
import type { OpenStage, RequestTrace } from '#database/tracing/trace-probe'
import { changeRefused, notLeader, refusalError } from '../engine-errors'
import type { PeerChangeOptions } from '../replication'
import { peerChangeContext } from './peers'

/** The number of entries by which a member may lag when it becomes a voter or the leader, as in DingoDB. */
const MAX_LAG_ENTRIES = 16
export const MEMBERSHIP_POLL_MS = 20

interface ChangingReplica {
  readonly regionId: number
  readonly node: Pick<
    RaftNode<unknown>,
    | 'id'
    | 'isReady'
    | 'regionId'
    | 'traceMembership'
    | 'membership'
    | 'coreStatus'
    | 'proposeMembershipChange'
    | 'transferLeadership'
  >
  readonly failure: SandboxError | undefined
  readonly lastChangeJobId: number
  readonly hasRecordedMembers: boolean
  notLeaderError(): SandboxError
}

/**
 * Changes the membership of a Raft group to a target. New members first catch up as learners. Then they replace the old
 * voters in one step of joint consensus, so that there are never more voters to lose than before. Each step depends
 * only on the current membership, so another leader can continue the change.
 */
export class PeerChange {
  readonly #replica: ChangingReplica
  readonly #clock: Clock
  readonly #targetMembers: Members
  readonly #options: PeerChangeOptions
  #catchUpStage: OpenStage | undefined
  /** The voters that failed to take over the leadership although they seem up to date, for example after a lost disk. */
  readonly #failedSuccessors = new Set<NodeId>()

  constructor(replica: ChangingReplica, clock: Clock, target: Members, options: PeerChangeOptions) {
    this.#replica = replica
    this.#clock = clock
    this.#targetMembers = target
    this.#options = options
  }

  /**
   * Takes steps until the group has the target members.
   * @throws SandboxError the errors of `Replication.changePeers`
   */
  async run(): Promise<void> {
    const { node } = this.#replica
    node.traceMembership(this.#options.trace)
    try {
      while (await this.#step());
    } finally {
      node.traceMembership(undefined)
      this.#catchUpStage?.leave()
    }
  }

  /** Takes the next step towards the target, and returns whether more steps are needed. */
  async #step(): Promise<boolean> {
    const { regionId, node } = this.#replica
    if (!this.#options.mayContinue()) throw changeRefused(regionId)
    if (!node.isReady) throw this.#replica.notLeaderError()
    const { voters, oldVoters, learners } = node.membership
    // The group leaves a joint configuration by itself.
    if (oldVoters.length > 0) return this.#waitBeforeRetry()
    const target = this.#targetMembers
    const memberIds = [...voters, ...learners]
    const newIds = [...target.voters, ...target.learners].filter((id) => !memberIds.includes(id))
    // Learners are added one at a time, which needs no joint configuration.
    if (newIds[0] !== undefined) return this.#proposeRole('learner', [newIds[0]]) // @stage raft.addLearner
    const promotedIds = target.voters.filter((id) => !voters.includes(id))
    if (!promotedIds.every((id) => this.#hasCaughtUp(id))) return this.#waitForCatchUp(promotedIds)
    this.#catchUpStage?.leave()
    const removedIds = voters.filter((id) => !target.voters.includes(id))
    if (removedIds.includes(node.id)) {
      // Only a voter can take over, so a group of one briefly has two voters, and needs both.
      const hasNoSuccessor = removedIds.length === voters.length
      return hasNoSuccessor ? this.#proposeRole('voter', promotedIds) : this.#transferLeadership()
    }
    if (promotedIds.length + removedIds.length > 0) {
      const changes = [
        ...promotedIds.map((id) => ({ id, becomes: 'voter' }) as const),
        ...removedIds.map((id) => this.#demotionOf(id)),
      ]
      return this.#proposeChanges(changes) // @stage raft.changeVoters
    }
    const surplusLearner = learners.find((id) => !target.learners.includes(id))
    if (surplusLearner !== undefined) return this.#proposeRole('removed', [surplusLearner]) // @stage raft.removeLearner
    const { lastChangeJobId, hasRecordedMembers } = this.#replica
    // Wait for the replica to confirm the removal, which it does on its own.
    if (!hasRecordedMembers) return this.#waitBeforeRetry()
    if (lastChangeJobId >= this.#options.jobId) return false
    // Record the job although the members stay the same: stores may still have commands of earlier jobs, which must
    // have no effect from now on.
    return this.#proposeRole('voter', [node.id])
  }

  #demotionOf(id: NodeId): MemberChange {
    const becomes = this.#targetMembers.learners.includes(id) ? 'learner' : 'removed'
    return { id, becomes }
  }

  /** Waits one interval for members to catch up. A trace shows all these waits as one stage. */
  async #waitForCatchUp(ids: readonly NodeId[]): Promise<true> {
    const { trace } = this.#options
    const { followers, log } = this.#replica.node.coreStatus()
    this.#catchUpStage ??= trace && enterStage(trace, 'raft.catchUp', { followers, ids, lastIndex: log.lastIndex })
    await this.#catchUpStage?.resumed
    return this.#waitBeforeRetry()
  }

  #hasCaughtUp(id: NodeId): boolean {
    const { followers, log } = this.#replica.node.coreStatus()
    const member = followers.find((each) => each.id === id)
    return member !== undefined && member.isPipelined && log.lastIndex - member.matchIndex <= MAX_LAG_ENTRIES // @stage raft.catchUp
  }

  /**
   * Transfers leadership to a voter that stays, because a leader that removed itself would leave the group without one.
   * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER once this replica no longer leads
   */
  async #transferLeadership(): Promise<boolean> {
    const { regionId, node } = this.#replica
    const { voters } = node.membership
    const candidates = this.#targetMembers.voters.filter((id) => voters.includes(id) && this.#hasCaughtUp(id))
    const successor = candidates.find((id) => !this.#failedSuccessors.has(id))
    if (successor === undefined) {
      this.#failedSuccessors.clear()
      return this.#waitBeforeRetry()
    }
    const result = await transferLeadershipTraced(this.#options.trace, node, successor)
    if (result.kind === 'transferred') {
      markCovered('a leader hands over before it leaves its group')
      throw notLeader(regionId, result.leader)
    }
    markCovered('a voter does not take over the leadership')
    this.#failedSuccessors.add(successor)
    if (!node.isReady) throw this.#replica.notLeaderError()
    return this.#waitBeforeRetry()
  }

  #proposeRole(becomes: MemberChange['becomes'], ids: readonly NodeId[]): Promise<boolean> {
    return this.#proposeChanges(ids.map((id) => ({ id, becomes })))
  }

  async #proposeChanges(changes: readonly MemberChange[]): Promise<boolean> {
    const { regionId, node, failure } = this.#replica
    const change = { members: changes, context: peerChangeContext(this.#options.jobId) }
    const { membership } = node
    const propose = (onAppended?: OnAppended) => node.proposeMembershipChange(change, onAppended)
    const result = await stageOfEntry(this.#options.trace, stageOf(changes), { regionId, membership, changes }, propose)
    // After any other failure, the next step checks the members again, because the change may have taken effect.
    if (result.kind === 'refused' && result.code === 'NODE_STOPPED') throw refusalError(regionId, result, failure)
    return result.kind === 'applied' || this.#waitBeforeRetry()
  }

  async #waitBeforeRetry(): Promise<true> {
    await this.#clock.sleep(MEMBERSHIP_POLL_MS)
    return true
  }
}

/**
 * Proposes a change that keeps the members. A store that accepts it knows that earlier changes are committed, so the region's record can
 * forget removed members; see `peersAfterChange`.
 */
export function confirmMembers(
  node: Pick<RaftNode<unknown>, 'id' | 'regionId' | 'membership' | 'proposeMembershipChange'>,
  trace: RequestTrace | undefined,
) {
  const change = { members: [{ id: node.id, becomes: 'voter' }], context: noBytes } as const // @stage raft.confirmMembers
  const propose = (onAppended?: OnAppended) => node.proposeMembershipChange(change, onAppended)
  return stageOfEntry(trace, 'raft.confirmMembers', node, propose)
}

/** Transfers leadership to `target` as a stage of the trace, which then also covers the new leader's first entry. */
export function transferLeadershipTraced(
  trace: RequestTrace | undefined,
  node: Pick<RaftNode<unknown>, 'regionId' | 'transferLeadership'>,
  target: NodeId,
): Promise<TransferResult> {
  const transfer = (onAppended?: OnAppended) => node.transferLeadership(target, onAppended)
  return stageOfEntry(trace, 'raft.handOver', { regionId: node.regionId, storeId: nodeOfMember(target) }, transfer)
}

/** Returns the trace stage of a membership change. A learner is always added or removed in a change of its own. */
function stageOf(changes: readonly MemberChange[]) {
  const [first, second] = changes
  if (second !== undefined || first?.becomes === 'voter') return 'raft.changeVoters'
  return first?.becomes === 'learner' ? 'raft.addLearner' : 'raft.removeLearner'
}
