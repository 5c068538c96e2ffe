import type { Clock } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { ByteStream } from '#database/rpc/byte-stream'
import { callRefused } from '#database/rpc/errors/grpc-status'
import type { NodeLinks } from '#database/rpc/links'
import { text } from '#locales/database/text'
import { LinkFilter } from './link-filter'
import { decodeFrame } from './peer-decoder'
import { encodeWelcome, PEER_PROTOCOL_VERSION, type PeerHello } from './peer-encoder'
import type { PeerMessage } from './peer-message'
import type { StreamRefusal } from './recent-refusals'
import type { TransportCounters } from './transport-counters'

export interface IncomingPeerOptions {
  readonly clusterId: number
  readonly nodeId: number
  readonly clock: Clock
  readonly links: NodeLinks
  readonly counters: TransportCounters
  /** Reports that the hello of the node `from` was valid. */
  accepted(peer: IncomingPeer, from: number): void
  deliver(from: number, message: PeerMessage): void
  ended(peer: IncomingPeer): void
  refused(refusal: StreamRefusal): void
}

/** Receives messages over a stream that a peer has opened. */
export class IncomingPeer {
  readonly #stream: ByteStream
  readonly #options: IncomingPeerOptions
  #linkFilter: LinkFilter<PeerMessage> | undefined
  #peerId: number | undefined
  #isClosed = false

  constructor(stream: ByteStream, options: IncomingPeerOptions) {
    this.#stream = stream
    this.#options = options
    stream.listen({
      frame: (bytes) => {
        this.#receive(bytes)
      },
      ended: () => {
        this.close()
      },
    })
  }

  get from(): number | undefined {
    return this.#peerId
  }

  close(error?: SandboxError): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#stream.close(error)
    this.#options.ended(this)
  }

  #receive(bytes: Uint8Array): void {
    if (this.#isClosed) return
    try {
      const { hello, messages } = decodeFrame(bytes)
      if (hello !== undefined && hello.protocolVersion !== PEER_PROTOCOL_VERSION) {
        this.#refuse(versionRefusal(hello, this.#options.nodeId))
        return
      }
      if (this.#linkFilter === undefined) this.#completeHandshake(hello)
      for (const message of messages) this.#linkFilter?.offer(message)
    } catch (thrown) {
      const reason = thrown instanceof Error ? thrown.message : String(thrown)
      const error = callRefused('INVALID_ARGUMENT', text('nodeErrors.fromPeer', { reason, peer: this.#stream.peer }))
      this.#refuse({ reason, error })
    }
  }

  #refuse(refusal: StreamRefusal): void {
    this.#options.counters.refusedStreams += 1
    this.#options.refused(refusal)
    this.close(refusal.error)
  }

  #completeHandshake(hello: PeerHello | undefined): void {
    const { clusterId, nodeId, clock, links, counters, deliver, accepted } = this.#options
    const refusal = checkHello(hello, clusterId, nodeId)
    if (hello === undefined || refusal !== undefined) throw new Error(refusal)
    const from = hello.fromNodeId
    this.#peerId = from
    this.#linkFilter = new LinkFilter(
      links.link(from, 'incoming'),
      clock,
      (message) => {
        if (!this.#isClosed) deliver(from, message)
      },
      () => {
        counters.drop('link-cut')
      },
    )
    this.#stream.write(encodeWelcome(clusterId, nodeId))
    accepted(this, from)
  }
}

function versionRefusal({ fromNodeId, protocolVersion }: PeerHello, nodeId: number): StreamRefusal {
  const error = callRefused(
    'INVALID_ARGUMENT',
    text('clusterErrors.otherPeerVersion', {
      peer: String(fromNodeId),
      peerVersion: protocolVersion,
      node: String(nodeId),
      version: PEER_PROTOCOL_VERSION,
    }),
  )
  return { reason: error.message, error, nodeOfOtherVersion: fromNodeId }
}

/** Returns why a hello is refused, or undefined if it is valid. */
function checkHello(hello: PeerHello | undefined, clusterId: number, nodeId: number): string | undefined {
  if (hello === undefined) return 'The first frame has no hello.'
  if (hello.clusterId !== clusterId) {
    return `Node ${hello.fromNodeId} of cluster ${hello.clusterId} called node ${nodeId} of cluster ${clusterId}: check its configuration.`
  }
  if (hello.toNodeId !== nodeId) {
    return `Node ${hello.fromNodeId} called node ${hello.toNodeId}, but this is node ${nodeId}: its list of addresses is outdated.`
  }
  if (hello.fromNodeId === nodeId || hello.fromNodeId <= 0) {
    return `A node with the id ${hello.fromNodeId} called node ${nodeId}: each node needs a unique id from 1.`
  }
  return undefined
}
