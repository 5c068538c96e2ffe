// Decodes the frames that nodes exchange. The field numbers are those of proto/sandbox/peer.proto.

import { noBytes } from '#base/bytes/bytes'
import { text } from '#locales/database/text'
import { PEER_PROTOCOL_VERSION, type PeerHello } from './peer-encoder'
import {
  NUMBERS_PER_BEAT,
  type HeartbeatsMessage,
  type PeerMessage,
  type SnapshotTransferId,
  type TracedEntryMark,
} from './peer-message'
import { readRaftMessage } from './raft-message-codec'
import { malformedDataError, WireReader } from './wire-reader'

/** One frame of a stream between nodes. The first frame carries the hello. */
export interface PeerFrame {
  readonly hello: PeerHello | undefined
  readonly messages: readonly PeerMessage[]
}

const NO_TRANSFER: SnapshotTransferId = { snapshot: { index: 0, term: 0 }, checksum: 0 }

const LONG_FRAME_BYTES = 64 * 1024

/**
 * Decodes a frame. Payloads are views into the frame, but short payloads of a long frame are copied. Messages after a
 * hello of another protocol version are skipped, because the stream will be refused.
 * @throws SandboxError INVALID_ARGUMENT for invalid bytes and unknown types
 */
export function decodeFrame(frame: Uint8Array): PeerFrame {
  const reader = new WireReader(frame)
  const isLongFrame = frame.length > LONG_FRAME_BYTES
  let hello: PeerHello | undefined
  const messages: PeerMessage[] = []
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) hello = reader.message(readHello)
    else if (hello !== undefined && hello.protocolVersion !== PEER_PROTOCOL_VERSION) break
    else if (field === 2) messages.push(reader.message(isLongFrame ? readMessageOfLongFrame : readMessageOfShortFrame))
    else reader.skip()
  }
  return { hello, messages }
}

/** Reads a message of a long frame. It is defined once, to avoid a closure per message. */
const readMessageOfLongFrame = (reader: WireReader): PeerMessage => readPeerMessage(reader, true)
const readMessageOfShortFrame = (reader: WireReader): PeerMessage => readPeerMessage(reader, false)

function readHello(reader: WireReader): PeerHello {
  let clusterId = 0
  let fromNodeId = 0
  let toNodeId = 0
  let protocolVersion = 0
  let workspaceId = 0
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) clusterId = reader.number()
    else if (field === 2) fromNodeId = reader.number()
    else if (field === 3) toNodeId = reader.number()
    else if (field === 4) protocolVersion = reader.number()
    else if (field === 5) workspaceId = reader.number()
    else reader.skip()
  }
  return { clusterId, fromNodeId, toNodeId, protocolVersion, ...(workspaceId !== 0 && { workspaceId }) }
}

function readPeerMessage(reader: WireReader, isLongFrame: boolean): PeerMessage {
  let regionId = 0
  let content: PeerMessage | undefined
  let traceMarks: TracedEntryMark[] | undefined
  let messageId = ''
  let causes: number[] | undefined
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) regionId = reader.number()
    else if (field === 9) {
      content = { kind: 'raft', regionId, message: reader.message((inner) => readRaftMessage(inner, isLongFrame)) }
    } else if (field === 3) content = reader.message(readSnapshotChunk)
    else if (field === 4) content = reader.message(readSnapshotProgress)
    else if (field === 5) {
      traceMarks ??= []
      traceMarks.push(reader.message(readTraceMark))
    } else if (field === 6) messageId = decodeText(reader.data())
    else if (field === 12) reader.numbers((causes ??= []))
    else if (field === 10 || field === 11) {
      content = { kind: 'heartbeats', areReplies: field === 11, regionId: 0, ...reader.message(readHeartbeats) }
    } else reader.skip()
  }
  if (content === undefined) {
    throw malformedDataError(text('damageReasons.peer.unknownKind'))
  }
  if (causes !== undefined) content = { ...content, causes }
  if (traceMarks !== undefined && content.kind === 'raft') return { ...content, regionId, traceMarks, messageId }
  if (content.kind === 'heartbeats') return content
  return content.regionId === regionId ? content : { ...content, regionId }
}

function readHeartbeats(reader: WireReader): Pick<HeartbeatsMessage, 'run' | 'beats'> {
  const beats: number[] = []
  let run = 0
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) reader.numbers(beats)
    else if (field === 2) run = reader.number()
    else reader.skip()
  }
  if (beats.length % NUMBERS_PER_BEAT !== 0) throw malformedDataError(text('damageReasons.peer.heartbeats'))
  return { run, beats }
}

const textDecoder = new TextDecoder()
const decodeText = (bytes: Uint8Array): string => textDecoder.decode(bytes)

function readTraceMark(reader: WireReader): TracedEntryMark {
  let index = 0
  let term = 0
  let traceId = ''
  let operation = ''
  let key: Uint8Array | undefined
  let hasKey = false
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) index = reader.number()
    else if (field === 2) term = reader.number()
    else if (field === 3) traceId = decodeText(reader.data())
    else if (field === 4) operation = decodeText(reader.data())
    else if (field === 5) key = reader.data().slice()
    else if (field === 6) hasKey = reader.boolean()
    else reader.skip()
  }
  return { index, term, traceId, operation, key: hasKey ? (key ?? noBytes) : undefined }
}

function readSnapshotChunk(reader: WireReader): PeerMessage {
  let transfer = NO_TRANSFER
  let totalBytes = 0
  let offset = 0
  let bytes = noBytes as Uint8Array
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) transfer = reader.message(readTransferId)
    else if (field === 2) totalBytes = reader.number()
    else if (field === 3) offset = reader.number()
    else if (field === 4) bytes = reader.data()
    else reader.skip()
  }
  return { kind: 'snapshot-chunk', regionId: 0, transfer, totalBytes, offset, bytes }
}

function readSnapshotProgress(reader: WireReader): PeerMessage {
  let transfer = NO_TRANSFER
  let receivedBytes = 0
  let refused = false
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) transfer = reader.message(readTransferId)
    else if (field === 2) receivedBytes = reader.number()
    else if (field === 3) refused = reader.boolean()
    else reader.skip()
  }
  return { kind: 'snapshot-progress', regionId: 0, transfer, receivedBytes, refused }
}

function readTransferId(reader: WireReader): SnapshotTransferId {
  let index = 0
  let term = 0
  let checksum = 0
  for (let field = reader.field(); field !== 0; field = reader.field()) {
    if (field === 1) index = reader.number()
    else if (field === 2) term = reader.number()
    else if (field === 3) checksum = reader.number()
    else reader.skip()
  }
  return { snapshot: { index, term }, checksum }
}
