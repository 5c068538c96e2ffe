import type { Entry } from '../model/entry'
import type { Message, MessageDraft } from '../model/message'
import { draftMessage } from '../model/message'
import { APPEND_THREAD, APPLY_THREAD } from '../model/node-id'
import type { Snapshot } from '../model/snapshot'
import type { RaftState } from './raft-state'
import type { Ready } from '../ready'
import { describeConfiguration } from '../describe'
import { confChangeEntryType, encodeConfChange, LEAVE_JOINT } from '../model/conf-change'
import { entriesSize } from '../model/entry'
import { proposeAsLeader, reduceUncommitted } from './proposal'

type Writes = Pick<Ready, 'entries' | 'hardState' | 'snapshot'>

/** Whether the append thread has work: writes, or messages that wait for earlier writes. */
export function needsStorageAppend(raft: RaftState, writes: Writes): boolean {
  return (
    writes.entries.length > 0 ||
    writes.hardState !== undefined ||
    writes.snapshot !== undefined ||
    raft.messagesAfterAppend.length > 0
  )
}

/** Creates the order to the append thread. Without responses, the write need not be durable. */
export function storageAppendMessage(raft: RaftState, writes: Writes): Message {
  const order = draftMessage('MsgStorageAppend', APPEND_THREAD)
  order.from = raft.id
  order.entries = writes.entries
  if (writes.hardState !== undefined) {
    order.term = writes.hardState.term
    order.vote = writes.hardState.vote
    order.commit = writes.hardState.commit
  }
  order.snapshot = writes.snapshot ?? null
  const acknowledgement = storageAppendResponse(raft, writes.snapshot)
  // This node's own votes and acknowledgements first: the terms of entries are cheap to look up while they are in
  // memory.
  order.responses =
    acknowledgement === undefined ? raft.messagesAfterAppend : [...raft.messagesAfterAppend, acknowledgement]
  return order
}

/**
 * Creates the response of the append thread for when all writes up to now are durable; undefined if there is nothing
 * to acknowledge.
 *
 * It names the last entry of the log, and is sent as long as any entry is not durable, even if this Ready writes none.
 * The reason: acknowledgements of earlier terms are ignored, because an entry may have been replaced and restored
 * while the older write was still in flight. A new term always causes another write, so a valid acknowledgement
 * follows.
 */
export function storageAppendResponse(raft: RaftState, snapshot: Snapshot | undefined): Message | undefined {
  const hasEntries = raft.log.unstable.length > 0
  if (!hasEntries && snapshot === undefined) return undefined
  const response = draftMessage('MsgStorageAppendResp', raft.id)
  response.from = APPEND_THREAD
  response.term = raft.term
  if (hasEntries) {
    const last = raft.log.lastEntryId()
    response.index = last.index
    response.logTerm = last.term
  }
  response.snapshot = snapshot ?? null
  return response
}

/** Creates the order to the apply thread: apply, then deliver the response. Nothing needs to be durable. */
export function storageApplyMessage(raft: RaftState, entries: readonly Entry[]): Message {
  const order = draftMessage('MsgStorageApply', APPLY_THREAD)
  order.from = raft.id
  order.entries = entries
  order.responses = [storageApplyResponse(raft, entries)]
  return order
}

export function storageApplyResponse(raft: RaftState, entries: readonly Entry[]): Message {
  const response: MessageDraft = draftMessage('MsgStorageApplyResp', raft.id)
  response.from = APPLY_THREAD
  response.entries = entries
  return response
}

export function handleStorageAppended(raft: RaftState, response: Message): void {
  if (response.index !== 0) raft.log.unstable.stableTo({ term: response.logTerm, index: response.index })
  acceptSnapshot(raft, response)
}

/**
 * Handles a storage acknowledgement of an earlier term. Ignores its entries: they may have been replaced and then
 * restored, while an older write is still in flight that would overwrite them. The next acknowledgement of the current
 * term covers them. A snapshot only has committed state, so it counts.
 */
export function handleOutdatedStorageAppended(raft: RaftState, response: Message): void {
  if (response.index !== 0) {
    raft.config.markCovered('a write to the log ends in a later term')
    raft.logger.info(
      `${raft.id.toString(16)} [term: ${raft.term}] ignored entry appends from a ${response.type} message ` +
        `with lower term [term: ${response.term}]`,
    )
  }
  acceptSnapshot(raft, response)
}

export function handleStorageApplied(raft: RaftState, response: Message): void {
  const last = response.entries.at(-1)
  if (last === undefined) return
  appliedTo(raft, last.index, entriesSize(response.entries))
  reduceUncommitted(raft, response.entries)
}

function acceptSnapshot(raft: RaftState, response: Message): void {
  if (response.snapshot === null) return
  raft.log.unstable.stableSnapshotTo(response.snapshot.index)
  appliedTo(raft, response.snapshot.index, 0)
  raft.config.onEvent({ kind: 'snapshot-installed', index: response.snapshot.index })
}

function appliedTo(raft: RaftState, index: number, bytes: number): void {
  raft.log.appliedTo(Math.max(index, raft.log.appliedIndex), bytes)
  leaveJointIfDue(raft)
}

/**
 * Proposes to leave a joint configuration with automatic leave once the leader has applied it. During a leadership
 * transfer the proposal is refused; it is repeated when the transfer fails, or by the next leader.
 */
export function leaveJointIfDue(raft: RaftState): void {
  const { configuration } = raft.tracker
  if (!configuration.autoLeave || raft.log.appliedIndex < raft.pendingConfIndex || raft.role !== 'StateLeader') return
  const entry = { term: 0, index: 0, type: confChangeEntryType(LEAVE_JOINT), data: encodeConfChange(LEAVE_JOINT) }
  const refusal = proposeAsLeader(raft, [entry]) // @stage raft.leaveJoint
  const described = describeConfiguration(configuration)
  if (refusal === undefined) {
    raft.config.markCovered('a group leaves the joint configuration of two changes')
    raft.logger.info(`initiating automatic transition out of joint configuration ${described}`)
  } else {
    raft.logger.debug(
      `not initiating automatic transition out of joint configuration ${described}: raft proposal dropped`,
    )
  }
}
