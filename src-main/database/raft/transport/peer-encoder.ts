// Encodes the frames that nodes exchange. The field numbers are those of proto/sandbox/peer.proto.

import { bytesFieldSize, numberFieldSize, ProtobufWriter } from '#base/bytes/protobuf-writer'
import { assert } from '#base/errors/assert'
import type { ClusterIds } from '#database/rpc/cluster-identity'
import type { TracedEntryMark, PeerMessage, SnapshotTransferId } from './peer-message'
import { dataFieldSize, listFieldSize, raftMessageSize, writeData, writeRaftMessage } from './raft-message-codec'

/**
 * The version of the protocol between nodes. Raise it if a message, a log entry or a snapshot changes.
 * Nodes with different versions refuse each other.
 */
export const PEER_PROTOCOL_VERSION = 4

/** The handshake that opens a stream. The receiver checks the cluster, both nodes and the version. */
export interface PeerHello extends ClusterIds {
  readonly fromNodeId: number
  readonly toNodeId: number
  readonly protocolVersion: number
}

/**
 * Encodes messages as one frame. It calculates all sizes first, so that each payload is copied only once.
 * @throws SandboxError INVALID_ARGUMENT for a negative or fractional number
 */
export function encodeFrame(hello: PeerHello | undefined, messages: readonly PeerMessage[]): Uint8Array {
  const contentSizes = messages.map(contentSize)
  let frameBytes = hello === undefined ? 0 : bytesFieldSize(helloSize(hello))
  messages.forEach((message, position) => {
    frameBytes += bytesFieldSize(peerMessageSize(message, contentSizes[position] ?? 0))
  })
  const writer = new ProtobufWriter(allocateUninitialized(frameBytes))
  if (hello !== undefined) {
    writer.begin(1, helloSize(hello))
    writer.number(1, hello.clusterId)
    writer.number(2, hello.fromNodeId)
    writer.number(3, hello.toNodeId)
    writer.number(4, hello.protocolVersion)
    writer.number(5, hello.workspaceId ?? 0)
  }
  messages.forEach((message, position) => {
    writePeerMessage(writer, message, contentSizes[position] ?? 0)
  })
  assert(writer.position === frameBytes, 'the calculated size of a frame is correct')
  return writer.bytes
}

/** Returns the number of bytes that a message takes in a frame. */
export function encodedSize(message: PeerMessage): number {
  return bytesFieldSize(peerMessageSize(message, contentSize(message)))
}

function helloSize({ clusterId, fromNodeId, toNodeId, protocolVersion, workspaceId = 0 }: PeerHello): number {
  return (
    numberFieldSize(clusterId) +
    numberFieldSize(fromNodeId) +
    numberFieldSize(toNodeId) +
    numberFieldSize(protocolVersion) +
    numberFieldSize(workspaceId)
  )
}

function peerMessageSize(message: PeerMessage, contentBytes: number): number {
  const causesSize = message.causes === undefined ? 0 : listFieldSize(message.causes)
  const untracedSize = numberFieldSize(message.regionId) + causesSize + bytesFieldSize(contentBytes)
  if (message.kind !== 'raft' || message.traceMarks === undefined) return untracedSize
  let traceSize = dataFieldSize(encodeText(message.messageId ?? ''))
  for (const mark of message.traceMarks) traceSize += bytesFieldSize(traceMarkSize(mark))
  return untracedSize + traceSize
}

function traceMarkSize({ index, term, traceId, operation, key }: TracedEntryMark): number {
  return (
    numberFieldSize(index) +
    numberFieldSize(term) +
    dataFieldSize(encodeText(traceId)) +
    dataFieldSize(encodeText(operation)) +
    (key === undefined ? 0 : dataFieldSize(key) + numberFieldSize(1))
  )
}

function writeTraceMark(writer: ProtobufWriter, mark: TracedEntryMark): void {
  writer.begin(5, traceMarkSize(mark))
  writer.number(1, mark.index)
  writer.number(2, mark.term)
  writeData(writer, 3, encodeText(mark.traceId))
  writeData(writer, 4, encodeText(mark.operation))
  if (mark.key === undefined) return
  writeData(writer, 5, mark.key)
  writer.boolean(6, true)
}

const textEncoder = new TextEncoder()
const encodeText = (text: string): Uint8Array => textEncoder.encode(text)

/** Returns the encoded size of a message's content, without its region id and trace marks. */
function contentSize(message: PeerMessage): number {
  switch (message.kind) {
    case 'raft':
      return raftMessageSize(message.message)
    case 'snapshot-chunk':
      return (
        bytesFieldSize(transferIdSize(message.transfer)) +
        numberFieldSize(message.totalBytes) +
        numberFieldSize(message.offset) +
        dataFieldSize(message.bytes)
      )
    case 'snapshot-progress':
      return (
        bytesFieldSize(transferIdSize(message.transfer)) +
        numberFieldSize(message.receivedBytes) +
        numberFieldSize(message.refused ? 1 : 0)
      )
    case 'heartbeats':
      return numberFieldSize(message.run) + listFieldSize(message.beats)
  }
}

function writePeerMessage(writer: ProtobufWriter, message: PeerMessage, contentBytes: number): void {
  writer.begin(2, peerMessageSize(message, contentBytes))
  writer.number(1, message.regionId)
  if (message.causes !== undefined) writer.packed(12, message.causes)
  switch (message.kind) {
    case 'raft':
      writer.begin(9, contentBytes)
      writeRaftMessage(writer, message.message)
      if (message.traceMarks === undefined) return
      for (const mark of message.traceMarks) writeTraceMark(writer, mark)
      writeData(writer, 6, encodeText(message.messageId ?? ''))
      return
    case 'snapshot-chunk':
      writer.begin(3, contentBytes)
      writeTransferId(writer, message.transfer)
      writer.number(2, message.totalBytes)
      writer.number(3, message.offset)
      writeData(writer, 4, message.bytes)
      return
    case 'snapshot-progress':
      writer.begin(4, contentBytes)
      writeTransferId(writer, message.transfer)
      writer.number(2, message.receivedBytes)
      writer.boolean(3, message.refused)
      return
    case 'heartbeats':
      writer.begin(message.areReplies ? 11 : 10, contentBytes)
      writer.packed(1, message.beats)
      writer.number(2, message.run)
  }
}

function transferIdSize({ snapshot, checksum }: SnapshotTransferId): number {
  return numberFieldSize(snapshot.index) + numberFieldSize(snapshot.term) + numberFieldSize(checksum)
}

function writeTransferId(writer: ProtobufWriter, transfer: SnapshotTransferId): void {
  writer.begin(1, transferIdSize(transfer))
  writer.number(1, transfer.snapshot.index)
  writer.number(2, transfer.snapshot.term)
  writer.number(3, transfer.checksum)
}

/** Allocates memory without clearing it. The caller must write every byte. */
function allocateUninitialized(size: number): Uint8Array {
  const buffer = Buffer.allocUnsafe(size)
  return new Uint8Array(buffer.buffer, buffer.byteOffset, size)
}

/** Encodes the reply with which a node accepts a stream. */
export function encodeWelcome(clusterId: number, nodeId: number): Uint8Array {
  const writer = new ProtobufWriter(allocateUninitialized(numberFieldSize(clusterId) + numberFieldSize(nodeId)))
  writer.number(1, clusterId)
  writer.number(2, nodeId)
  return writer.bytes
}
