import { bytesFieldSize, numberFieldSize, packedSize, ProtobufWriter } from '../../../base/bytes/protobuf-writer'
import { assert } from '../../../base/errors/assert'
import { confStateSize, writeConfState } from '../common/encode-conf-state'
import type { Entry } from '../core/model/entry'
import type { Message } from '../core/model/message'
import type { Snapshot } from '../core/model/snapshot'
import type { TracedEntryMark, PeerMessage, SnapshotTransferId } from './peer-message'
import { entryTypeNumbers, messageTypeNumbers } from './message-types'

export interface PeerHello {
  readonly clusterId: number
  readonly fromNodeId: number
  readonly toNodeId: number
}

/**
 * Calculates all sizes first, so that each payload is copied only once.
 *
 * @throws SandboxError INVALID_ARGUMENT for numbers that are not whole or negative
 */
export function encodeFrame(hello: PeerHello | undefined, messages: readonly PeerMessage[]): Uint8Array {
  const sizes = messages.map(contentSize)
  let size = hello === undefined ? 0 : bytesFieldSize(helloSize(hello))
  messages.forEach((message, position) => {
    size += bytesFieldSize(peerMessageSize(message, sizes[position] ?? 0))
  })
  const writer = new ProtobufWriter(unfilled(size))
  if (hello !== undefined) {
    writer.begin(1, helloSize(hello))
    writer.number(1, hello.clusterId)
    writer.number(2, hello.fromNodeId)
    writer.number(3, hello.toNodeId)
  }
  messages.forEach((message, position) => {
    writePeerMessage(writer, message, sizes[position] ?? 0)
  })
  assert(writer.position === size, 'the calculated size of a frame is correct')
  return writer.bytes
}

/** The bytes that a message takes in a frame. */
export function encodedSize(message: PeerMessage): number {
  return bytesFieldSize(peerMessageSize(message, contentSize(message)))
}

function helloSize({ clusterId, fromNodeId, toNodeId }: PeerHello): number {
  return numberFieldSize(clusterId) + numberFieldSize(fromNodeId) + numberFieldSize(toNodeId)
}

function peerMessageSize(message: PeerMessage, size: number): number {
  const plainSize = numberFieldSize(message.regionId) + bytesFieldSize(size)
  if (message.kind !== 'raft' || message.followed === undefined) return plainSize
  let followedSize = dataFieldSize(textBytes(message.messageId ?? ''))
  for (const mark of message.followed) followedSize += bytesFieldSize(markSize(mark))
  return plainSize + followedSize
}

function markSize({ index, term, traceId, operation, key }: TracedEntryMark): number {
  return (
    numberFieldSize(index) +
    numberFieldSize(term) +
    dataFieldSize(textBytes(traceId)) +
    dataFieldSize(textBytes(operation)) +
    (key === undefined ? 0 : dataFieldSize(key) + numberFieldSize(1))
  )
}

function writeMark(writer: ProtobufWriter, mark: TracedEntryMark): void {
  writer.begin(5, markSize(mark))
  writer.number(1, mark.index)
  writer.number(2, mark.term)
  writeData(writer, 3, textBytes(mark.traceId))
  writeData(writer, 4, textBytes(mark.operation))
  if (mark.key === undefined) return
  writeData(writer, 5, mark.key)
  writer.boolean(6, true)
}

const textEncoder = new TextEncoder()
const textBytes = (text: string): Uint8Array => textEncoder.encode(text)

function contentSize(message: PeerMessage): number {
  switch (message.kind) {
    case 'raft':
      return raftSize(message.message)
    case 'snapshot-chunk':
      return (
        bytesFieldSize(transferSize(message.transfer)) +
        numberFieldSize(message.totalBytes) +
        numberFieldSize(message.offset) +
        dataFieldSize(message.bytes)
      )
    case 'snapshot-progress':
      return (
        bytesFieldSize(transferSize(message.transfer)) +
        numberFieldSize(message.receivedBytes) +
        numberFieldSize(message.refused ? 1 : 0)
      )
    case 'heartbeats':
      return numberFieldSize(message.run) + (message.beats.length === 0 ? 0 : bytesFieldSize(packedSize(message.beats)))
  }
}

function writePeerMessage(writer: ProtobufWriter, message: PeerMessage, size: number): void {
  writer.begin(2, peerMessageSize(message, size))
  writer.number(1, message.regionId)
  switch (message.kind) {
    case 'raft':
      writer.begin(2, size)
      writeRaft(writer, message.message)
      if (message.followed === undefined) return
      for (const mark of message.followed) writeMark(writer, mark)
      writeData(writer, 6, textBytes(message.messageId ?? ''))
      return
    case 'snapshot-chunk':
      writer.begin(3, size)
      writeTransfer(writer, message.transfer)
      writer.number(2, message.totalBytes)
      writer.number(3, message.offset)
      writeData(writer, 4, message.bytes)
      return
    case 'snapshot-progress':
      writer.begin(4, size)
      writeTransfer(writer, message.transfer)
      writer.number(2, message.receivedBytes)
      writer.boolean(3, message.refused)
      return
    case 'heartbeats':
      writer.begin(message.areAnswers ? 8 : 7, size)
      writer.packed(1, message.beats)
      writer.number(2, message.run)
  }
}

function raftSize(message: Message): number {
  let size =
    numberFieldSize(messageTypeNumbers[message.type]) +
    numberFieldSize(message.to) +
    numberFieldSize(message.from) +
    numberFieldSize(message.term) +
    numberFieldSize(message.logTerm) +
    numberFieldSize(message.index) +
    numberFieldSize(message.commit) +
    numberFieldSize(message.vote) +
    numberFieldSize(message.reject ? 1 : 0) +
    numberFieldSize(message.rejectHint) +
    dataFieldSize(message.context) +
    numberFieldSize(message.leaseTime)
  for (const entry of message.entries) size += bytesFieldSize(entrySize(entry))
  if (message.snapshot !== null) size += bytesFieldSize(snapshotSize(message.snapshot))
  for (const response of message.responses) size += bytesFieldSize(raftSize(response))
  return size
}

function writeRaft(writer: ProtobufWriter, message: Message): void {
  writer.number(1, messageTypeNumbers[message.type])
  writer.number(2, message.to)
  writer.number(3, message.from)
  writer.number(4, message.term)
  writer.number(5, message.logTerm)
  writer.number(6, message.index)
  for (const entry of message.entries) {
    writer.begin(7, entrySize(entry))
    writer.number(1, entry.term)
    writer.number(2, entry.index)
    writer.number(3, entryTypeNumbers[entry.type])
    writeData(writer, 4, entry.data)
  }
  writer.number(8, message.commit)
  writer.number(9, message.vote)
  if (message.snapshot !== null) writeSnapshot(writer, message.snapshot)
  writer.boolean(11, message.reject)
  writer.number(12, message.rejectHint)
  writeData(writer, 13, message.context)
  writer.number(14, message.leaseTime)
  for (const response of message.responses) {
    writer.begin(15, raftSize(response))
    writeRaft(writer, response)
  }
}

function entrySize(entry: Entry): number {
  return (
    numberFieldSize(entry.term) +
    numberFieldSize(entry.index) +
    numberFieldSize(entryTypeNumbers[entry.type]) +
    dataFieldSize(entry.data)
  )
}

function snapshotSize(snapshot: Snapshot): number {
  return (
    numberFieldSize(snapshot.index) +
    numberFieldSize(snapshot.term) +
    bytesFieldSize(confStateSize(snapshot.confState)) +
    dataFieldSize(snapshot.data)
  )
}

function writeSnapshot(writer: ProtobufWriter, snapshot: Snapshot): void {
  const { confState } = snapshot
  writer.begin(10, snapshotSize(snapshot))
  writer.number(1, snapshot.index)
  writer.number(2, snapshot.term)
  writer.begin(3, confStateSize(confState))
  writeConfState(writer, confState)
  writeData(writer, 4, snapshot.data)
}

function transferSize({ snapshot, checksum }: SnapshotTransferId): number {
  return numberFieldSize(snapshot.index) + numberFieldSize(snapshot.term) + numberFieldSize(checksum)
}

function writeTransfer(writer: ProtobufWriter, transfer: SnapshotTransferId): void {
  writer.begin(1, transferSize(transfer))
  writer.number(1, transfer.snapshot.index)
  writer.number(2, transfer.snapshot.term)
  writer.number(3, transfer.checksum)
}

/** An empty field is left out. */
function writeData(writer: ProtobufWriter, field: number, data: Uint8Array): void {
  if (data.length > 0) writer.data(field, data)
}

/** Memory that is not cleared, because every byte is written. */
function unfilled(size: number): Uint8Array {
  const buffer = Buffer.allocUnsafe(size)
  return new Uint8Array(buffer.buffer, buffer.byteOffset, size)
}

function dataFieldSize(data: Uint8Array): number {
  return data.length === 0 ? 0 : bytesFieldSize(data.length)
}

export function encodeWelcome(clusterId: number, nodeId: number): Uint8Array {
  const writer = new ProtobufWriter(unfilled(numberFieldSize(clusterId) + numberFieldSize(nodeId)))
  writer.number(1, clusterId)
  writer.number(2, nodeId)
  return writer.bytes
}
