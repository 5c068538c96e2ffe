import { describeConfChange, describeConfiguration, describeId } from '../describe'
import { RaftError, violated } from '../errors'
import { changeMembership } from '../membership'
import { decodeConfChange, leavesJoint, toConfChangeV2 } from '../model/conf-change'
import type { ConfChange } from '../model/conf-change'
import type { Entry } from '../model/entry'
import { NO_BYTES, payloadSize } from '../model/entry'
import { draftMessage } from '../model/message'
import { NO_NODE } from '../model/node-id'
import type { Refusal, RefusalCode } from '../errors'
import { isJoint } from '../tracker/progress-tracker'
import { send } from './raft-state'
import type { RaftState } from './raft-state'
import { broadcastAppend } from './replication'

/** Appends entries if this node leads. Otherwise forwards them, or refuses and names the leader. */
export function propose(raft: RaftState, entries: readonly Entry[], from = raft.id): Refusal | undefined {
  switch (raft.role) {
    case 'StateLeader':
      return proposeAsLeader(raft, entries)
    case 'StateFollower':
      return proposeAsFollower(raft, entries, from)
    case 'StateCandidate':
    case 'StatePreCandidate':
      return refuseWithoutLeader(raft)
  }
}

/** Membership changes that are not allowed now become empty entries: they are applied without effect. */
export function proposeAsLeader(raft: RaftState, entries: readonly Entry[]): Refusal | undefined {
  if (entries.length === 0) violated(raft.logger, `${describeId(raft.id)} stepped empty MsgProp`)
  if (raft.tracker.get(raft.id) === undefined) {
    return refuse(raft, 'NOT_A_MEMBER', 'This leader was removed from the group and accepts no more proposals.')
  }
  if (raft.leadTransferee !== NO_NODE) {
    raft.logger.debug(
      `${describeId(raft.id)} [term ${raft.term}] transfer leadership to ${describeId(raft.leadTransferee)} ` +
        'is in progress; dropping proposal',
    )
    return refuse(raft, 'TRANSFER_IN_PROGRESS', 'Leadership is being transferred; try again soon.')
  }
  const pendingBefore = raft.pendingConfIndex
  const refusal = appendToOwnLog(raft, checkConfChanges(raft, entries))
  if (refusal !== undefined) {
    // Nothing was appended, so no membership change is pending.
    raft.pendingConfIndex = pendingBefore
    return refusal
  }
  broadcastAppend(raft)
  return undefined
}

/** The leader counts its own acknowledgement only when the entries are durable, like any other. */
export function appendToOwnLog(raft: RaftState, proposed: readonly Entry[]): Refusal | undefined {
  const last = raft.log.lastIndex()
  if (!hasRoomInLog(raft, proposed.length)) {
    return refuse(raft, 'INDEX_EXHAUSTED', `The log ends at index ${last} and has no room for more.`)
  }
  const bytes = payloadSize(proposed)
  // Accept a single proposal of any size, and always empty ones: a new leader's first entry must not be refused.
  if (bytes > 0 && raft.uncommittedBytes > 0 && raft.uncommittedBytes + bytes > raft.config.maxUncommittedBytes) {
    raft.logger.warning(
      `${describeId(raft.id)} appending new entries to log would exceed uncommitted entry size limit; dropping proposal`,
    )
    return refuse(raft, 'UNCOMMITTED_LIMIT', 'Too many bytes are waiting to be committed; try again soon.')
  }
  raft.uncommittedBytes += bytes
  raft.log.append(
    proposed.map(({ type, data }, position) => ({ term: raft.term, index: last + 1 + position, type, data })),
  )
  const ownAck = draftMessage('MsgAppResp', raft.id)
  ownAck.index = last + proposed.length
  send(raft, ownAck)
  return undefined
}

/** Whether the log has indexes for that many entries. The index after the last one must also be a safe integer. */
export function hasRoomInLog(raft: RaftState, count: number): boolean {
  return raft.log.lastIndex() + count < Number.MAX_SAFE_INTEGER
}

export function reduceUncommitted(raft: RaftState, applied: readonly Entry[]): void {
  raft.uncommittedBytes = Math.max(0, raft.uncommittedBytes - payloadSize(applied))
}

function proposeAsFollower(raft: RaftState, entries: readonly Entry[], from: number): Refusal | undefined {
  if (raft.leader === NO_NODE) return refuseWithoutLeader(raft)
  if (!raft.config.forwardProposals) {
    raft.logger.info(
      `${describeId(raft.id)} not forwarding to leader ${describeId(raft.leader)} at term ${raft.term}; dropping proposal`,
    )
    return refuse(raft, 'NOT_LEADER', `This node is not the leader; propose to node ${raft.leader}.`)
  }
  const message = draftMessage('MsgProp', raft.leader)
  message.from = from
  message.entries = entries
  send(raft, message)
  return undefined
}

function refuseWithoutLeader(raft: RaftState): Refusal {
  raft.logger.info(`${describeId(raft.id)} no leader at term ${raft.term}; dropping proposal`)
  return refuse(raft, 'NO_LEADER', `No leader is known in term ${raft.term}; try again after the election.`)
}

function refuse(raft: RaftState, code: RefusalCode, message: string): Refusal {
  return { code, message, leader: raft.leader }
}

function checkConfChanges(raft: RaftState, entries: readonly Entry[]): readonly Entry[] {
  // Copy the list only if a membership change has to be replaced, which is rare.
  let checked: Entry[] | undefined
  for (const [position, entry] of entries.entries()) {
    if (entry.type === 'EntryNormal') continue
    const change = decodeConfChange(entry)
    const reason = misfit(raft, change)
    if (reason === undefined || !raft.config.validateConfChanges) {
      raft.pendingConfIndex = raft.log.lastIndex() + position + 1
      continue
    }
    const configuration = describeConfiguration(raft.tracker.configuration)
    raft.logger.info(
      `${describeId(raft.id)} ignoring conf change ${describeConfChange(change)} at config ${configuration}: ${reason}`,
    )
    checked ??= [...entries]
    checked[position] = { term: 0, index: 0, type: 'EntryNormal', data: NO_BYTES }
  }
  return checked ?? entries
}

/** Why a change would be refused when applied. That would stop every member, so it must not be logged. */
function misfit(raft: RaftState, change: ConfChange): string | undefined {
  const { appliedIndex } = raft.log
  if (raft.pendingConfIndex > appliedIndex) {
    return `possible unapplied conf change at index ${raft.pendingConfIndex} (applied to ${appliedIndex})`
  }
  const logged = toConfChangeV2(change)
  const joint = isJoint(raft.tracker.configuration)
  if (joint && !leavesJoint(logged)) return 'must transition out of joint config first'
  if (!joint && logged.changes.length === 0) return 'not in joint state; refusing empty conf change'
  try {
    changeMembership(raft.tracker, logged, raft.log.lastIndex(), raft.config)
    return undefined
  } catch (error) {
    if (error instanceof RaftError) return error.message
    throw error
  }
}
