import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ByteStream } from '#database/rpc/byte-stream'
import { clusterTagOf, isSameTag, type ClusterIds } from '#database/rpc/cluster-identity'
import { callRefused } from '#database/rpc/errors/grpc-status'
import type { NodeLinks } from '#database/rpc/links'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { LinkFilter } from './link-filter'
import { decodeFrame } from './peer-decoder'
import { encodeWelcome, PEER_PROTOCOL_VERSION, type PeerHello } from './peer-encoder'
import type { PeerMessage } from './peer-message'
import { otherClusterRefusal, type PeerRefusal } from './recent-refusals'
import type { TransportCounters } from './transport-counters'

export interface IncomingPeerOptions extends ClusterIds {
  readonly nodeId: number
  readonly clock: Clock
  readonly links: NodeLinks
  readonly counters: TransportCounters
  /** Reports that the hello of the node `from` was valid. */
  accepted(peer: IncomingPeer, from: number): void
  deliver(from: number, message: PeerMessage): void
  ended(peer: IncomingPeer): void
  refused(refusal: PeerRefusal): void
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
      if (hello !== undefined && !isSameTag(clusterTagOf(hello), clusterTagOf(this.#options))) {
        this.#refuse(clusterRefusal(hello, this.#options))
        return
      }
      if (hello !== undefined && hello.protocolVersion !== PEER_PROTOCOL_VERSION) {
        this.#refuse(versionRefusal(hello, this.#options.nodeId))
        return
      }
      if (this.#linkFilter === undefined) this.#completeHandshake(hello)
      for (const message of messages) this.#linkFilter?.offer(message)
    } catch (thrown) {
      const { message, fullText: reason } = SandboxError.from(thrown)
      const error = callRefused('INVALID_ARGUMENT', text('nodeErrors.fromPeer', { reason, peer: this.#stream.peer }))
      this.#refuse({ reason: message, error })
    }
  }

  #refuse(refusal: PeerRefusal): void {
    this.#options.counters.refusedStreams += 1
    this.#options.refused(refusal)
    this.close(refusal.error)
  }

  #completeHandshake(hello: PeerHello | undefined): void {
    const { clusterId, nodeId, clock, links, counters, deliver, accepted } = this.#options
    checkHello(hello, nodeId)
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

function clusterRefusal(hello: PeerHello, own: IncomingPeerOptions): PeerRefusal {
  const caller = { fromNodeId: text.node(hello.fromNodeId), fromClusterId: clusterTagOf(hello) }
  return otherClusterRefusal(
    text('nodeErrors.helloOfOtherCluster', { ...caller, nodeId: text.node(own.nodeId), clusterId: clusterTagOf(own) }),
  )
}

function versionRefusal({ fromNodeId, protocolVersion }: PeerHello, nodeId: number): PeerRefusal {
  const error = callRefused(
    'INVALID_ARGUMENT',
    text('clusterErrors.otherPeerVersion', {
      peer: text.node(fromNodeId),
      peerVersion: protocolVersion,
      node: text.node(nodeId),
      version: PEER_PROTOCOL_VERSION,
    }),
  )
  return { reason: error.message, error, nodeOfOtherVersion: fromNodeId }
}

/** @throws SandboxError INVALID_ARGUMENT unless the hello comes from another node, and is meant for this one */
function checkHello(hello: PeerHello | undefined, nodeId: number): asserts hello is PeerHello {
  const refusal = (reason: Text) => new SandboxError('INVALID_ARGUMENT', reason)
  if (hello === undefined) throw refusal(text('nodeErrors.noHello'))
  const { fromNodeId, toNodeId } = hello
  if (toNodeId !== nodeId)
    throw refusal(
      text('nodeErrors.helloForOtherNode', {
        fromNodeId: text.node(fromNodeId),
        toNodeId: text.node(toNodeId),
        nodeId: text.node(nodeId),
      }),
    )
  if (fromNodeId === nodeId || fromNodeId <= 0)
    throw refusal(text('nodeErrors.helloWithWrongId', { fromNodeId, nodeId: text.node(nodeId) }))
}
