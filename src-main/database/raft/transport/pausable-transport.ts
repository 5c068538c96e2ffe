import type { PauseGate } from '#base/env/time/pause-gate'
import type { NodeId } from '../core/model/node-id'
import type { PeerMessage, PeerMessageHandler } from './peer-message'
import type { RaftTransport } from './raft-transport'

/** The limit of the incoming queue, which holds about as much as the socket buffers of a stopped process. */
const MAX_WAITING_MESSAGES = 10_000
const MAX_WAITING_BYTES = 32 * 1024 * 1024

/** Queues messages in both directions during a pause, and drops incoming ones above the limit. */
export class PausableTransport implements RaftTransport {
  /** While this is set, all messages are dropped, in both directions. */
  isSilent = false
  readonly #transport: RaftTransport
  readonly #gate: PauseGate
  #isClosed = false
  #waitingMessages = 0
  #waitingBytes = 0

  constructor(transport: RaftTransport, gate: PauseGate) {
    this.#transport = transport
    this.#gate = gate
  }

  get nodeId(): NodeId {
    return this.#transport.nodeId
  }

  get maxCommandBytes(): number | undefined {
    return this.#transport.maxCommandBytes
  }

  send(to: NodeId, message: PeerMessage): void {
    if (this.isSilent) return
    if (!this.#gate.isClosed) this.#transport.send(to, message)
    else {
      this.#gate.runOrQueue(() => {
        this.#transport.send(to, message)
      })
    }
  }

  listen(handler: PeerMessageHandler): void {
    this.#transport.listen((from, message) => {
      if (this.isSilent) return
      if (!this.#gate.isClosed) handler(from, message)
      else this.#enqueueIncoming(from, message, handler)
    })
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#transport.close()
  }

  #enqueueIncoming(from: NodeId, message: PeerMessage, handler: PeerMessageHandler): void {
    const bytes = payloadBytes(message)
    if (this.#waitingMessages >= MAX_WAITING_MESSAGES || this.#waitingBytes + bytes > MAX_WAITING_BYTES) return
    this.#waitingMessages += 1
    this.#waitingBytes += bytes
    this.#gate.runOrQueue(() => {
      this.#waitingMessages -= 1
      this.#waitingBytes -= bytes
      if (!this.#isClosed) handler(from, message)
    })
  }
}

function payloadBytes(message: PeerMessage): number {
  if (message.kind === 'snapshot-chunk') return message.bytes.length
  if (message.kind === 'snapshot-progress') return 0
  if (message.kind === 'heartbeats') return message.beats.length * Float64Array.BYTES_PER_ELEMENT
  if (message.message.type !== 'AppendEntries') return 0
  let bytes = 0
  for (const { data } of message.message.entries) bytes += data.length
  return bytes
}
