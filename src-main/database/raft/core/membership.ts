import type { ConfChange, ConfChangeSingle } from './model/conf-change'
import { entersJoint, leavesJoint, toConfChangeV2 } from './model/conf-change'
import type { TraceControllerLimits } from './tracker/progress'
import type { Membership } from './tracker/progress-tracker'
import { RaftError } from './errors'
import type { NodeId } from './model/node-id'
import { hasId, sortedIds, isMemberId } from './model/node-id'
import { isJoint } from './tracker/progress-tracker'
import { Progress } from './tracker/progress'
import type { ConfState } from './model/conf-state'

/** @param lastIndex new members are probed from here. @throws RaftError CONF_CHANGE_REFUSED, without any change */
export function changeMembership(
  current: Membership,
  change: ConfChange,
  lastIndex: number,
  limits: TraceControllerLimits,
): Membership {
  const changer = new Changer(current, lastIndex, limits)
  const logged = toConfChangeV2(change)
  if (leavesJoint(logged)) return changer.leaveJoint()
  const joint = entersJoint(logged)
  return joint === undefined ? changer.simple(logged.changes) : changer.enterJoint(joint.autoLeave, logged.changes)
}

/** Computes the membership after a change and never modifies the original, so a refused change has no effect. */
export class Changer {
  readonly #current: Membership
  readonly #lastIndex: number
  readonly #limits: TraceControllerLimits

  /** @param lastIndex the last index of the leader's log, from which new members are probed */
  constructor(current: Membership, lastIndex: number, limits: TraceControllerLimits) {
    this.#current = current
    this.#lastIndex = lastIndex
    this.#limits = limits
  }

  /** Changes at most one voter, so that old and new quorums overlap. @throws RaftError CONF_CHANGE_REFUSED */
  simple(changes: readonly ConfChangeSingle[]): Membership {
    checkMembership(this.#current)
    const { configuration } = this.#current
    if (isJoint(configuration)) throw refused("can't apply simple config change in joint config")
    const draft = this.#draft()
    draft.apply(changes)
    const result = draft.finish(false)
    if (symmetricDifference(configuration.voters.incoming, result.configuration.voters.incoming) > 1) {
      throw refused('more than one voter changed without entering joint config')
    }
    return result
  }

  /** The changes apply to the incoming half. Then both halves must agree. @throws RaftError CONF_CHANGE_REFUSED */
  enterJoint(autoLeave: boolean, changes: readonly ConfChangeSingle[]): Membership {
    checkMembership(this.#current)
    const { configuration } = this.#current
    if (isJoint(configuration)) throw refused('config is already joint')
    // The first members of a group are added by simple changes, because there is no old configuration.
    if (configuration.voters.incoming.length === 0) throw refused("can't make a zero-voter config joint")
    const draft = this.#draft()
    for (const id of configuration.voters.incoming) draft.outgoing.add(id)
    draft.apply(changes)
    return draft.finish(autoLeave)
  }

  /** Removes outgoing voters, or makes them learners if requested. @throws RaftError CONF_CHANGE_REFUSED */
  leaveJoint(): Membership {
    checkMembership(this.#current)
    if (!isJoint(this.#current.configuration)) throw refused("can't leave a non-joint config")
    const draft = this.#draft()
    draft.leaveOutgoing()
    return draft.finish(false)
  }

  #draft(): Draft {
    return new Draft(this.#current, (isLearner) => newProgress(isLearner, this.#lastIndex, this.#limits))
  }
}

class Draft {
  readonly incoming: Set<NodeId>
  readonly outgoing: Set<NodeId>
  readonly learners: Set<NodeId>
  readonly learnersNext: Set<NodeId>
  readonly progress: Map<NodeId, Progress>
  readonly #newProgress: (isLearner: boolean) => Progress

  constructor(current: Membership, newProgress: (isLearner: boolean) => Progress) {
    this.incoming = new Set(current.configuration.voters.incoming)
    this.outgoing = new Set(current.configuration.voters.outgoing)
    this.learners = new Set(current.configuration.learners)
    this.learnersNext = new Set(current.configuration.learnersNext)
    this.progress = new Map(current.progress)
    this.#newProgress = newProgress
  }

  /** Changes apply to the incoming half; the outgoing one is the old configuration. */
  apply(changes: readonly ConfChangeSingle[]): void {
    for (const { type, nodeId } of changes) {
      if (nodeId === 0) continue
      switch (type) {
        case 'ConfChangeAddNode':
          this.#makeVoter(nodeId)
          break
        case 'ConfChangeAddLearnerNode':
          this.#makeLearner(nodeId)
          break
        case 'ConfChangeRemoveNode':
          this.#remove(nodeId)
          break
        case 'ConfChangeUpdateNode':
          break
      }
    }
    if (this.incoming.size === 0) throw refused('removed all voters')
  }

  leaveOutgoing(): void {
    for (const id of this.learnersNext) {
      this.learners.add(id)
      this.#mark(id, true)
    }
    this.learnersNext.clear()
    for (const id of this.outgoing) {
      if (!this.incoming.has(id) && !this.learners.has(id)) this.progress.delete(id)
    }
    this.outgoing.clear()
  }

  finish(autoLeave: boolean): Membership {
    const membership: Membership = {
      configuration: {
        voters: { incoming: sortedIds(this.incoming), outgoing: sortedIds(this.outgoing) },
        learners: sortedIds(this.learners),
        learnersNext: sortedIds(this.learnersNext),
        autoLeave,
      },
      progress: this.progress,
    }
    checkMembership(membership)
    return membership
  }

  #makeVoter(id: NodeId): void {
    this.learners.delete(id)
    this.learnersNext.delete(id)
    this.incoming.add(id)
    this.#mark(id, false)
  }

  #makeLearner(id: NodeId): void {
    const known = this.progress.get(id)
    if (known?.isLearner) return
    this.incoming.delete(id)
    if (known !== undefined && this.outgoing.has(id)) {
      this.learnersNext.add(id)
      return
    }
    this.learners.add(id)
    this.#mark(id, true)
  }

  #remove(id: NodeId): void {
    this.incoming.delete(id)
    this.learners.delete(id)
    this.learnersNext.delete(id)
    // A voter of the outgoing half is needed until that half is gone.
    if (!this.outgoing.has(id)) this.progress.delete(id)
  }

  /** Sets the role of a member in a copy of its progress, because the change may still be refused. */
  #mark(id: NodeId, isLearner: boolean): void {
    const known = this.progress.get(id)
    if (known === undefined) this.progress.set(id, this.#newProgress(isLearner))
    else if (known.isLearner !== isLearner) this.progress.set(id, known.clone(isLearner))
  }
}

function newProgress(isLearner: boolean, lastIndex: number, limits: TraceControllerLimits): Progress {
  // Start probing at the end of the leader's log. A new member usually has no log, so its first rejection leads to a
  // snapshot.
  const progress = new Progress(0, Math.max(lastIndex, 1), isLearner, limits)
  // Otherwise the quorum check could depose the leader before the new member has responded.
  progress.recentActive = true
  return progress
}

function symmetricDifference(left: readonly NodeId[], right: readonly NodeId[]): number {
  const only = (these: readonly NodeId[], those: readonly NodeId[]) => these.filter((id) => !hasId(those, id)).length
  return only(left, right) + only(right, left)
}

function refused(sentence: string): RaftError {
  return new RaftError('CONF_CHANGE_REFUSED', sentence)
}

/** Gives every member fresh progress. @throws RaftError INVALID_CONF_STATE if the state is inconsistent */
export function restoreMembership(confState: ConfState, lastIndex: number, limits: TraceControllerLimits): Membership {
  const configuration = {
    voters: {
      incoming: checkedIds('voters', confState.voters),
      outgoing: checkedIds('votersOutgoing', confState.votersOutgoing),
    },
    learners: checkedIds('learners', confState.learners),
    learnersNext: checkedIds('learnersNext', confState.learnersNext),
    autoLeave: confState.autoLeave,
  }
  const { voters, learners, learnersNext } = configuration
  const everybody = sortedIds([...voters.incoming, ...voters.outgoing, ...learners, ...learnersNext])
  if (everybody.length > 0 && voters.incoming.length === 0) {
    throw new RaftError('INVALID_CONF_STATE', 'removed all voters')
  }
  const progress = new Map<NodeId, Progress>()
  for (const id of everybody) {
    progress.set(id, newProgress(learners.includes(id), lastIndex, limits))
  }
  const membership = { configuration, progress }
  checkMembership(membership)
  return membership
}

function checkedIds(list: string, ids: readonly NodeId[]): readonly NodeId[] {
  const wrong = ids.find((id) => !isMemberId(id))
  if (wrong !== undefined) {
    throw new RaftError('INVALID_CONF_STATE', `${wrong} in ${list} cannot be the id of a member`)
  }
  const sorted = sortedIds(ids)
  if (sorted.length !== ids.length) throw new RaftError('INVALID_CONF_STATE', `${list} names a member twice`)
  return sorted
}

/** The empty configuration is valid: every group begins with it. @throws RaftError INVALID_CONF_STATE */
export function checkMembership(membership: Membership): void {
  const { configuration, progress } = membership
  const { voters, learners, learnersNext } = configuration

  for (const id of [...voters.incoming, ...voters.outgoing, ...learners, ...learnersNext]) {
    if (!progress.has(id)) throw contradiction(`no progress for ${id}`)
  }
  for (const id of learnersNext) {
    if (!hasId(voters.outgoing, id)) throw contradiction(`${id} is in LearnersNext, but not Voters[1]`)
    if (progress.get(id)?.isLearner) {
      throw contradiction(`${id} is in LearnersNext, but is already marked as learner`)
    }
  }
  for (const id of learners) {
    if (hasId(voters.outgoing, id)) throw contradiction(`${id} is in Learners and Voters[1]`)
    if (hasId(voters.incoming, id)) throw contradiction(`${id} is in Learners and Voters[0]`)
    if (!progress.get(id)?.isLearner) throw contradiction(`${id} is in Learners, but is not marked as learner`)
  }
  if (isJoint(configuration)) return
  if (learnersNext.length > 0) throw contradiction('LearnersNext must be empty when not joint')
  if (configuration.autoLeave) throw contradiction('AutoLeave must be false when not joint')
}

function contradiction(sentence: string): RaftError {
  return new RaftError('INVALID_CONF_STATE', sentence)
}
