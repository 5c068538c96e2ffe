// Encodes the core's messages as RaftMessage of proto/sandbox/peer.proto. Each type of message has a few numbers of
// its own, which travel as one packed list.

import { noBytes } from '#base/bytes/bytes'
import { bytesFieldSize, numberFieldSize, packedSize, type ProtobufWriter } from '#base/bytes/protobuf-writer'
import { raftMessageTypes } from '#database/model/raft-message-types'
import { text } from '#locales/database/text'
import type { Entry } from '../core/model/entry'
import type { Message, MessageType, VoteRequest } from '../core/model/message'
import type { Snapshot } from '../core/model/snapshot'
import { malformedDataError, type WireReader } from './wire-reader'

/** The message types, indexed by their number in the enum RaftMessageType. */
const TYPES_BY_NUMBER: ReadonlyArray<MessageType | undefined> = [undefined, ...raftMessageTypes]

/** The length below which a payload is copied out of a long frame, so that a cached entry does not keep the frame in memory. */
const SHORT_PAYLOAD_BYTES = 4 * 1024

/** Returns the numbers and flags that belong to a message's type, as RaftMessageType lists them. */
export function wireValuesOf(message: Message): readonly number[] {
  switch (message.type) {
    case 'AppendEntries':
      return [message.prevLogIndex, message.prevLogTerm, message.leaderCommit]
    case 'AppendEntriesReply':
      return message.success ? [1, message.matchIndex] : [0, message.prevLogIndex, message.retryIndex]
    case 'Heartbeat':
      return [message.round, message.leaderCommit, Number(message.mayQuiesce)]
    case 'HeartbeatReply':
      return [message.round, Number(message.isQuiescent)]
    case 'RequestVote':
      return [...voteRequestValues(message), Number(message.isTransfer)]
    case 'PreVote':
      return voteRequestValues(message)
    case 'RequestVoteReply':
    case 'PreVoteReply':
      return [Number(message.voteGranted), message.changeIndex, message.changeTerm]
    case 'InstallSnapshot':
    case 'TimeoutNow':
      return []
  }
}

function voteRequestValues({ lastLogIndex, lastLogTerm, commitIndex, commitTerm, changeIndex }: VoteRequest): number[] {
  return [lastLogIndex, lastLogTerm, commitIndex, commitTerm, changeIndex]
}

interface MessageFields {
  type: MessageType | undefined
  from: number
  to: number
  term: number
  readonly values: number[]
  readonly entries: Entry[]
  snapshot: Snapshot | undefined
}

/** Builds a message from decoded fields. It consumes `values` in the order of {@link wireValuesOf}. */
function buildMessage({ type, from, to, term, values, entries, snapshot }: MessageFields): Message {
  let position = 0
  const number = (): number => {
    const value = values[position++]
    if (value === undefined) throw malformedDataError(text('damageReasons.peer.incomplete'))
    return value
  }
  const nextFlag = (): boolean => number() !== 0
  switch (type) {
    case 'AppendEntries':
      return { type, from, to, term, prevLogIndex: number(), prevLogTerm: number(), entries, leaderCommit: number() }
    case 'AppendEntriesReply':
      return nextFlag()
        ? { type, from, to, term, success: true, matchIndex: number() }
        : { type, from, to, term, success: false, prevLogIndex: number(), retryIndex: number() }
    case 'Heartbeat':
      return { type, from, to, term, round: number(), leaderCommit: number(), mayQuiesce: nextFlag() }
    case 'HeartbeatReply':
      return { type, from, to, term, round: number(), isQuiescent: nextFlag() }
    case 'RequestVote':
    case 'PreVote': {
      const logState = { lastLogIndex: number(), lastLogTerm: number(), commitIndex: number(), commitTerm: number() }
      const request = { from, to, term, ...logState, changeIndex: number() }
      return type === 'PreVote' ? { type, ...request } : { type, ...request, isTransfer: nextFlag() }
    }
    case 'RequestVoteReply':
    case 'PreVoteReply':
      return { type, from, to, term, voteGranted: nextFlag(), changeIndex: number(), changeTerm: number() }
    case 'InstallSnapshot':
      if (snapshot === undefined) throw malformedDataError(text('damageReasons.peer.incomplete'))
      return { type, from, to, term, snapshot }
    case 'TimeoutNow':
      return { type, from, to, term }
    case undefined:
      throw malformedDataError(text('damageReasons.peer.unknownType'))
  }
}

/** Returns the number of bytes that {@link writeRaftMessage} writes. */
export function raftMessageSize(message: Message): number {
  let size =
    numberFieldSize(TYPES_BY_NUMBER.indexOf(message.type)) +
    numberFieldSize(message.from) +
    numberFieldSize(message.to) +
    numberFieldSize(message.term) +
    listFieldSize(wireValuesOf(message))
  if (message.type === 'AppendEntries') for (const entry of message.entries) size += bytesFieldSize(entrySize(entry))
  if (message.type === 'InstallSnapshot') size += bytesFieldSize(snapshotSize(message.snapshot))
  return size
}

/**
 * Writes the content of a RaftMessage.
 * @throws SandboxError INVALID_ARGUMENT for a negative or fractional number
 */
export function writeRaftMessage(writer: ProtobufWriter, message: Message): void {
  writer.number(1, TYPES_BY_NUMBER.indexOf(message.type))
  writer.number(2, message.from)
  writer.number(3, message.to)
  writer.number(4, message.term)
  writer.packed(5, wireValuesOf(message))
  if (message.type === 'AppendEntries') for (const entry of message.entries) writeEntry(writer, entry)
  if (message.type === 'InstallSnapshot') writeSnapshot(writer, message.snapshot)
}

/**
 * Reads the content of a RaftMessage.
 * @throws SandboxError INVALID_ARGUMENT if it is malformed
 */
export function readRaftMessage(reader: WireReader, isLongFrame: boolean): Message {
  const fields: MessageFields = {
    type: undefined,
    from: 0,
    to: 0,
    term: 0,
    values: [],
    entries: [],
    snapshot: undefined,
  }
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) fields.type = TYPES_BY_NUMBER[reader.number()]
    else if (field === 2) fields.from = reader.number()
    else if (field === 3) fields.to = reader.number()
    else if (field === 4) fields.term = reader.number()
    else if (field === 5) reader.numbers(fields.values)
    else if (field === 6) fields.entries.push(reader.message((nestedReader) => readEntry(nestedReader, isLongFrame)))
    else if (field === 7) fields.snapshot = reader.message(readSnapshot)
    else reader.skip()
  }
  return buildMessage(fields)
}

function entrySize({ term, index, type, data }: Entry): number {
  return (
    numberFieldSize(term) +
    numberFieldSize(index) +
    numberFieldSize(type === 'membership' ? 1 : 0) +
    dataFieldSize(data)
  )
}

function writeEntry(writer: ProtobufWriter, entry: Entry): void {
  writer.begin(6, entrySize(entry))
  writer.number(1, entry.term)
  writer.number(2, entry.index)
  writer.boolean(3, entry.type === 'membership')
  writeData(writer, 4, entry.data)
}

function readEntry(reader: WireReader, isLongFrame: boolean): Entry {
  let term = 0
  let index = 0
  let type: Entry['type'] = 'command'
  let data: Uint8Array = noBytes
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) term = reader.number()
    else if (field === 2) index = reader.number()
    else if (field === 3) type = reader.boolean() ? 'membership' : 'command'
    else if (field === 4) data = reader.data()
    else reader.skip()
  }
  return { term, index, type, data: isLongFrame && data.length < SHORT_PAYLOAD_BYTES ? data.slice() : data }
}

function snapshotSize({ index, term, membership, data }: Snapshot): number {
  const { voters, oldVoters, learners } = membership
  const membershipSize = listFieldSize(voters) + listFieldSize(oldVoters) + listFieldSize(learners)
  return numberFieldSize(index) + numberFieldSize(term) + membershipSize + dataFieldSize(data)
}

function writeSnapshot(writer: ProtobufWriter, snapshot: Snapshot): void {
  writer.begin(7, snapshotSize(snapshot))
  writer.number(1, snapshot.index)
  writer.number(2, snapshot.term)
  writer.packed(3, snapshot.membership.voters)
  writer.packed(4, snapshot.membership.oldVoters)
  writer.packed(5, snapshot.membership.learners)
  writeData(writer, 6, snapshot.data)
}

function readSnapshot(reader: WireReader): Snapshot {
  const membership: Record<keyof Snapshot['membership'], number[]> = { voters: [], oldVoters: [], learners: [] }
  const snapshot = { index: 0, term: 0, membership, data: noBytes as Uint8Array }
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) snapshot.index = reader.number()
    else if (field === 2) snapshot.term = reader.number()
    else if (field === 3) reader.numbers(membership.voters)
    else if (field === 4) reader.numbers(membership.oldVoters)
    else if (field === 5) reader.numbers(membership.learners)
    else if (field === 6) snapshot.data = reader.data()
    else reader.skip()
  }
  return snapshot
}

/** Writes a field of bytes, unless it is empty. */
export function writeData(writer: ProtobufWriter, field: number, data: Uint8Array): void {
  if (data.length > 0) writer.data(field, data)
}

/** Returns the number of bytes that {@link writeData} writes. */
export function dataFieldSize(data: Uint8Array): number {
  return data.length === 0 ? 0 : bytesFieldSize(data.length)
}

/** Returns the number of bytes in a field of packed numbers. An empty one is left out. */
export function listFieldSize(numbers: readonly number[]): number {
  return numbers.length === 0 ? 0 : bytesFieldSize(packedSize(numbers))
}
