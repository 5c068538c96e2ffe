import {
  describeConfState,
  describeId,
  describeProgress,
  quoteBytes,
} from '../../../../src-main/database/raft/core/describe'
import { RaftError } from '../../../../src-main/database/raft/core/errors'
import type { HardState } from '../../../../src-main/database/raft/core/log/storage'
import type { ConfChangeSingle, ConfChangeType } from '../../../../src-main/database/raft/core/model/conf-change'
import { decodeConfChange, toConfChangeV2 } from '../../../../src-main/database/raft/core/model/conf-change'
import type { Entry } from '../../../../src-main/database/raft/core/model/entry'
import type { Message } from '../../../../src-main/database/raft/core/model/message'
import type { NodeId } from '../../../../src-main/database/raft/core/model/node-id'
import { APPEND_THREAD, APPLY_THREAD, NO_NODE, sortedIds } from '../../../../src-main/database/raft/core/model/node-id'
import type { Snapshot } from '../../../../src-main/database/raft/core/model/snapshot'
import { isEmptySnapshot } from '../../../../src-main/database/raft/core/model/snapshot'
import type { AckedIndexes, JointVoters } from '../../../../src-main/database/raft/core/quorum'
import type { ReadState, Ready, SoftState } from '../../../../src-main/database/raft/core/ready'
import type { Progress } from '../../../../src-main/database/raft/core/tracker/progress'

/** The sender or receiver of a message, with names for the storage threads and for 0. */
export function describeTarget(id: NodeId): string {
  switch (id) {
    case NO_NODE:
      return 'None'
    case APPEND_THREAD:
      return 'AppendThread'
    case APPLY_THREAD:
      return 'ApplyThread'
    default:
      return describeId(id)
  }
}

/** One line `id: progress` for each member, in order of ids, each ended by a line break. */
export function describeProgressMap(members: ReadonlyMap<NodeId, Progress>): string {
  return [...members]
    .sort(([left], [right]) => left - right)
    .map(([id, progress]) => `${id}: ${describeProgress(progress)}\n`)
    .join('')
}

const changeLetters: Readonly<Record<ConfChangeType, string>> = {
  ConfChangeAddNode: 'v',
  ConfChangeRemoveNode: 'r',
  ConfChangeUpdateNode: 'u',
  ConfChangeAddLearnerNode: 'l',
}

/** The steps of a change in short: `v1 l2 r3 u4` for voter, learner, removed, updated. */
export function describeConfChanges(changes: readonly ConfChangeSingle[]): string {
  return changes.map(({ type, nodeId }) => `${changeLetters[type]}${nodeId}`).join(' ')
}

/** Shows the data of an ordinary entry; a caller who knows the commands can show more than bytes. */
export type EntryFormatter = (data: Uint8Array) => string

/** An entry in one line: `term/index type data`, for example `1/4 EntryConfChange v3`. */
export function describeEntry(entry: Entry, format: EntryFormatter = quoteBytes): string {
  const content = entry.type === 'EntryNormal' ? format(entry.data) : describeChange(entry)
  const head = `${entry.term}/${entry.index} ${entry.type}`
  return content === '' ? head : `${head} ${content}`
}

export function describeEntries(entries: readonly Entry[], format?: EntryFormatter): string {
  return entries.map((entry) => `${describeEntry(entry, format)}\n`).join('')
}

function describeChange(entry: Entry): string {
  try {
    return describeConfChanges(toConfChangeV2(decodeConfChange(entry)).changes)
  } catch (error) {
    // A description is for looking at things that may be wrong; it shows the fault instead of failing with it.
    if (error instanceof RaftError) return error.message
    throw error
  }
}

/** A message: `from->to type Term:t Log:logTerm/index` and other fields, over several lines if necessary. */
export function describeMessage(message: Message, format?: EntryFormatter): string {
  return describeIndented('', message, format)
}

export function describeSnapshot(snapshot: Snapshot): string {
  return `Index:${snapshot.index} Term:${snapshot.term} ConfState:${describeConfState(snapshot.confState)}`
}

function describeIndented(indent: string, message: Message, format: EntryFormatter | undefined): string {
  let text =
    `${indent}${describeTarget(message.from)}->${describeTarget(message.to)} ${message.type} ` +
    `Term:${message.term} Log:${message.logTerm}/${message.index}`
  if (message.reject) text += ` Rejected (Hint: ${message.rejectHint})`
  if (message.commit !== 0) text += ` Commit:${message.commit}`
  if (message.vote !== 0) text += ` Vote:${message.vote}`

  const entries = message.entries.map((entry) => describeEntry(entry, format))
  if (entries.length === 1) text += ` Entries:[${entries[0]}]`
  else if (entries.length > 1) {
    text += ` Entries:[${entries.map((entry) => `\n${indent}  ${entry}`).join('')}\n${indent}]`
  }
  if (message.snapshot !== null && !isEmptySnapshot(message.snapshot)) {
    text += `\n${indent}  Snapshot: ${describeSnapshot(message.snapshot)}`
  }
  if (message.responses.length > 0) {
    const responses = message.responses.map((response) => `\n${describeIndented(`${indent}  `, response, format)}`)
    text += ` Responses:[${responses.join('')}\n${indent}]`
  }
  return text
}

export function describeHardState(state: HardState): string {
  const vote = state.vote === 0 ? '' : ` Vote:${state.vote}`
  return `Term:${state.term}${vote} Commit:${state.commit}`
}

export function describeSoftState(state: SoftState): string {
  return `Lead:${state.leader} State:${state.role}`
}

/** All non-empty fields of a Ready, over several lines. */
export function describeReady(ready: Ready, format?: EntryFormatter): string {
  let text = ''
  if (ready.softState !== undefined) text += `${describeSoftState(ready.softState)}\n`
  if (ready.hardState !== undefined) text += `HardState ${describeHardState(ready.hardState)}\n`
  if (ready.readStates.length > 0) text += `ReadStates [${ready.readStates.map(describeReadState).join(' ')}]\n`
  if (ready.entries.length > 0) text += `Entries:\n${describeEntries(ready.entries, format)}`
  if (ready.snapshot !== undefined && !isEmptySnapshot(ready.snapshot)) {
    text += `Snapshot ${describeSnapshot(ready.snapshot)}\n`
  }
  if (ready.committedEntries.length > 0) {
    text += `CommittedEntries:\n${describeEntries(ready.committedEntries, format)}`
  }
  if (ready.messages.length > 0) {
    text += `Messages:\n${ready.messages.map((message) => `${describeMessage(message, format)}\n`).join('')}`
  }
  return text === '' ? '<empty Ready>' : `Ready MustSync=${ready.mustSync}:\n${text}`
}

function describeReadState(state: ReadState): string {
  return `{${state.index} [${state.context.join(' ')}]}`
}

/** Shows the acknowledged index of each voter. A voter's bar is longer the more voters have a lower index. */
export function describeMajority(voters: readonly NodeId[], acked: AckedIndexes): string {
  if (voters.length === 0) return '<empty majority quorum>'
  const count = voters.length
  const indexes = voters.map((id) => acked.ackedIndex(id) ?? 0)
  let text = `${' '.repeat(count)}    idx\n`
  for (const id of voters) {
    const known = acked.ackedIndex(id)
    const index = known ?? 0
    const bar = indexes.filter((other) => other < index).length
    const chart = known === undefined ? `?${' '.repeat(count)}` : `${'x'.repeat(bar)}>${' '.repeat(count - bar)}`
    text += `${chart} ${String(index).padStart(5)}    (id=${id})\n`
  }
  return text
}

export function describeJoint(voters: JointVoters, acked: AckedIndexes): string {
  return describeMajority(sortedIds([...voters.incoming, ...voters.outgoing]), acked)
}

/** An index held by a quorum; infinite without voters. */
export function describeCommittedIndex(index: number): string {
  return Number.isFinite(index) ? String(index) : '∞'
}
