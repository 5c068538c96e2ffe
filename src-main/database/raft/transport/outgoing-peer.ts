import { backOffMs } from '#base/back-off'
import type { Clock, Random, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ByteStream } from '#database/rpc/byte-stream'
import type { DirectedLink } from '#database/rpc/directed-link'
import { text } from '#locales/database/text'
import { LinkFilter } from './link-filter'
import { encodedSize, encodeFrame, type PeerHello } from './peer-encoder'
import type { PeerMessage } from './peer-message'
import { PeerOutbox } from './peer-outbox'
import type { TransportCounters } from './transport-counters'

const MIN_BACKOFF_MS = 50
const MAX_BACKOFF_MS = 1_000
/** Without this timeout, the operating system would wait for minutes if a machine drops all packets. */
const CONNECT_TIMEOUT_MS = 3_000

export interface OutgoingPeerOptions {
  /** Called for each stream that a node of another cluster refuses. */
  onOtherCluster(error: SandboxError): void
  readonly hello: PeerHello
  readonly link: DirectedLink
  readonly clock: Clock
  readonly random: Random
  readonly counters: TransportCounters
  readonly maxQueueBytes: number
  readonly maxFrameBytes: number
  readonly maxMessageBytes: number
  /** Opens a stream to the peer. Returns undefined if its address is unknown. */
  open(): ByteStream | undefined
  onWarning(error: SandboxError): void
}

/**
 * Sends messages to one peer over a stream. Messages of the same event-loop turn, or sent while a frame is being
 * written, share a frame. While the peer is unreachable, messages are dropped, and the first one after the back-off
 * reconnects.
 */
export class OutgoingPeer {
  readonly #options: OutgoingPeerOptions
  readonly #outbox: PeerOutbox
  readonly #linkFilter: LinkFilter<PeerMessage>
  readonly #unwatchLink: () => void
  #stream: ByteStream | undefined
  #isAccepted = false
  /** Whether the peer refused the last attempt. A series of refusals gets one warning. */
  #isRefused = false
  #isFlushDue = false
  /** The number of messages that the stream is writing. */
  #messagesInFlight = 0
  #consecutiveFailures = 0
  #backOffTimer: Timer | undefined
  #connectTimer: Timer | undefined
  #isClosed = false

  constructor(options: OutgoingPeerOptions) {
    this.#options = options
    this.#outbox = new PeerOutbox(options.maxQueueBytes)
    const { link, clock, counters } = options
    this.#linkFilter = new LinkFilter(
      link,
      clock,
      (message) => {
        this.#enqueue(message)
      },
      () => {
        counters.drop('link-cut')
      },
    )
    this.#unwatchLink = link.watch(() => {
      counters.drop('link-cut', this.#outbox.clear())
    })
  }

  /** Whether the peer has accepted the stream. */
  get isConnected(): boolean {
    return this.#isAccepted
  }

  send(message: PeerMessage): void {
    if (!this.#isClosed) this.#linkFilter.offer(message)
  }

  /** Ends the back-off, because the peer has shown that it is reachable. */
  resetBackOff(): void {
    this.#consecutiveFailures = 0
    this.#backOffTimer?.cancel()
    this.#backOffTimer = undefined
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#unwatchLink()
    this.#backOffTimer?.cancel()
    this.#connectTimer?.cancel()
    this.#outbox.clear()
    const stream = this.#stream
    this.#stream = undefined
    stream?.close(new SandboxError('CANCELLED', text('nodeErrors.transportClosed')))
  }

  #enqueue(message: PeerMessage): void {
    const { counters, maxMessageBytes, onWarning, hello } = this.#options
    if (this.#isClosed) return
    if (this.#backOffTimer !== undefined) {
      counters.drop('unreachable')
      return
    }
    const bytes = encodedSize(message)
    if (bytes > maxMessageBytes) {
      counters.drop('too-large')
      const sentence = text('nodeErrors.raftMessageTooLarge', {
        bytes,
        regionId: message.regionId,
        toNodeId: text.node(hello.toNodeId),
        maxMessageBytes,
      })
      onWarning(
        new SandboxError('NETWORK_MESSAGE_TOO_LARGE', sentence, {
          details: { regionId: message.regionId, to: hello.toNodeId, bytes, maxMessageBytes },
        }),
      )
      return
    }
    counters.drop('queue-full', this.#outbox.push(message, bytes))
    if (this.#isFlushDue || this.#messagesInFlight > 0) return
    this.#isFlushDue = true
    this.#options.clock.atEndOfTurn(this.#flush)
  }

  readonly #flush = (): void => {
    this.#isFlushDue = false
    if (this.#isClosed || this.#messagesInFlight > 0 || this.#outbox.count === 0) return
    const isFirstFrame = this.#stream === undefined
    const stream = this.#stream ?? this.#connect()
    if (stream === undefined) return
    const { counters, hello, maxFrameBytes } = this.#options
    const messages = this.#outbox.take(maxFrameBytes)
    const frame = this.#encode(isFirstFrame ? hello : undefined, messages)
    if (frame === undefined) {
      this.#flush()
      return
    }
    counters.sentFrames += 1
    this.#messagesInFlight = messages.length
    stream.write(frame, () => {
      // Until the peer has accepted the stream, the frame is only buffered.
      if (this.#stream !== stream || !this.#isAccepted) return
      this.#messagesInFlight = 0
      this.#flush()
    })
  }

  /** Encodes a frame, dropping the messages that cannot be encoded. Returns undefined if its only content was such a message. */
  #encode(hello: PeerHello | undefined, messages: readonly PeerMessage[]): Uint8Array | undefined {
    const { counters, onWarning } = this.#options
    try {
      const frame = encodeFrame(hello, messages)
      counters.sentMessages += messages.length
      return frame
    } catch (thrown) {
      const [firstMessage, ...otherMessages] = messages
      if (firstMessage === undefined || (otherMessages.length === 0 && hello === undefined)) {
        counters.drop('not-encodable', messages.length)
        onWarning(SandboxError.from(thrown))
        return undefined
      }
      const encodableMessages = messages.filter((message) => this.#isEncodable(message))
      return this.#encode(hello, encodableMessages)
    }
  }

  #isEncodable(message: PeerMessage): boolean {
    try {
      encodeFrame(undefined, [message])
      return true
    } catch (thrown) {
      this.#options.counters.drop('not-encodable')
      this.#options.onWarning(SandboxError.from(thrown))
      return false
    }
  }

  #connect(): ByteStream | undefined {
    const { clock, counters, hello, open } = this.#options
    const stream = open()
    if (stream === undefined) {
      counters.drop('unknown-peer', this.#outbox.clear())
      return undefined
    }
    counters.connects += 1
    this.#stream = stream
    this.#connectTimer = clock.setTimer(CONNECT_TIMEOUT_MS, () => {
      const node = text('nodeErrors.node', { nodeId: text.node(hello.toNodeId) })
      this.#onConnectionLost(
        new SandboxError('RPC_UNAVAILABLE', text('clusterErrors.noAnswer', { node, time: CONNECT_TIMEOUT_MS })),
      )
    })
    stream.listen({
      frame: () => {
        if (this.#stream !== stream) return
        this.#connectTimer?.cancel()
        this.#isAccepted = true
        this.#isRefused = false
        this.#consecutiveFailures = 0
        this.#messagesInFlight = 0
        this.#flush()
      },
      ended: (error) => {
        if (this.#stream === stream) this.#onConnectionLost(error)
      },
    })
    return stream
  }

  #onConnectionLost(error: SandboxError | undefined): void {
    const { clock, counters, onWarning, random } = this.#options
    this.#connectTimer?.cancel()
    const stream = this.#stream
    this.#stream = undefined
    stream?.close()
    this.#isAccepted = false
    this.#consecutiveFailures += 1
    counters.drop('connection-lost', this.#outbox.clear() + this.#messagesInFlight)
    this.#messagesInFlight = 0
    if (error?.code === 'RPC_FAILED' && !this.#isRefused) onWarning(error)
    this.#isRefused = error?.code === 'RPC_FAILED'
    if (error?.details['grpcCode'] === 'FAILED_PRECONDITION') this.#options.onOtherCluster(error)
    const pauseMs = backOffMs(this.#consecutiveFailures, MIN_BACKOFF_MS, MAX_BACKOFF_MS, random)
    this.#backOffTimer = clock.setTimer(pauseMs, () => {
      this.#backOffTimer = undefined
    })
  }
}
