import type { Clock, Random } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { ByteStream } from '#database/rpc/byte-stream'
import type { ClusterIds } from '#database/rpc/cluster-identity'
import { DEFAULT_MAX_MESSAGE_BYTES } from '#database/rpc/errors/call-errors'
import { NodeLinks } from '#database/rpc/links'
import type { RpcTransport } from '#database/rpc/rpc-transport'
import type { ServiceRegistry } from '#database/rpc/service-registry'
import { PeerService } from '#proto/sandbox/peer_pb'
import type { NodeId } from '../core/model/node-id'
import { IncomingPeer } from './incoming-peer'
import { OutgoingPeer } from './outgoing-peer'
import { PEER_PROTOCOL_VERSION } from './peer-encoder'
import type { PeerMessage, PeerMessageHandler } from './peer-message'
import type { RaftTransport } from './raft-transport'
import { RecentRefusals } from './recent-refusals'
import { TransportCounters } from './transport-counters'

/** The room in a frame for everything besides the command of an entry. */
const MAX_FRAME_OVERHEAD_BYTES = 1024
/** The maximum size of a frame, unless a single message is longer. */
const MAX_FRAME_BYTES = 1024 * 1024

export interface StreamRaftTransportOptions extends ClusterIds {
  readonly nodeId: NodeId
  readonly env: { readonly clock: Clock; readonly random: Random }
  /** Returns the `host:port` of a node's Raft port, or undefined if it is unknown. It is called for each connection. */
  addressOf(nodeId: NodeId): string | undefined
  /** The injected faults of this node's links. By default, there are none. */
  readonly links?: NodeLinks
  /** The size limit of a message in both directions. Default 64 MiB. */
  readonly maxMessageBytes?: number
  /** The size limit of each peer's queue. Default 32 MiB. */
  readonly maxQueueBytes?: number
  /** Called when a message is too large, and once when a node is refused, however often it calls again. */
  onWarning?(error: SandboxError): void
  readonly openStream: RpcTransport['openStream']
}

/** Carries the Raft messages of all groups over one stream per ordered pair of nodes (proto/sandbox/peer.proto). */
export class StreamRaftTransport implements RaftTransport {
  readonly nodeId: NodeId
  readonly counters = new TransportCounters()
  readonly refusals: RecentRefusals
  readonly #options: StreamRaftTransportOptions
  readonly #links: NodeLinks
  readonly #maxMessageBytes: number
  readonly #outgoingPeers = new Map<NodeId, OutgoingPeer>()
  readonly #incomingPeers = new Set<IncomingPeer>()
  #handler: PeerMessageHandler | undefined
  #isClosed = false

  constructor(options: StreamRaftTransportOptions) {
    this.nodeId = options.nodeId
    this.refusals = new RecentRefusals(options.env.clock)
    this.#options = options
    this.#links = options.links ?? new NodeLinks(options.env.clock)
    this.#maxMessageBytes = options.maxMessageBytes ?? DEFAULT_MAX_MESSAGE_BYTES
  }

  /** Registers the service that accepts the streams of peers. Call it before the server of the Raft port starts. */
  registerServices(registry: ServiceRegistry): void {
    registry.addStream(PeerService.method.exchange, (stream) => {
      this.#acceptStream(stream)
    })
  }

  get maxCommandBytes(): number {
    return Math.max(0, this.#maxMessageBytes - MAX_FRAME_OVERHEAD_BYTES)
  }

  send(to: NodeId, message: PeerMessage): void {
    if (this.#isClosed) return
    let peer = this.#outgoingPeers.get(to)
    if (peer === undefined) {
      peer = this.#createOutgoingPeer(to)
      this.#outgoingPeers.set(to, peer)
    }
    peer.send(message)
  }

  listen(handler: PeerMessageHandler): void {
    this.#handler = handler
  }

  /** Whether the node has accepted our stream. */
  isConnected(to: NodeId): boolean {
    return this.#outgoingPeers.get(to)?.isConnected ?? false
  }

  close(): Promise<void> {
    this.#isClosed = true
    this.#handler = undefined
    for (const peer of this.#outgoingPeers.values()) peer.close()
    for (const peer of [...this.#incomingPeers]) peer.close()
    return Promise.resolve()
  }

  #createOutgoingPeer(to: NodeId): OutgoingPeer {
    const { nodeId, clusterId, workspaceId, env, addressOf, maxQueueBytes, openStream } = this.#options
    // Leave room for the hello in the first frame.
    const maxMessageBytes = this.#maxMessageBytes - 64
    return new OutgoingPeer({
      hello: { clusterId, workspaceId, fromNodeId: nodeId, toNodeId: to, protocolVersion: PEER_PROTOCOL_VERSION },
      link: this.#links.link(to, 'outgoing'),
      clock: env.clock,
      random: env.random,
      counters: this.counters,
      maxQueueBytes: maxQueueBytes ?? 32 * 1024 * 1024,
      maxFrameBytes: Math.min(MAX_FRAME_BYTES, maxMessageBytes),
      maxMessageBytes,
      open: () => {
        const address = addressOf(to)
        if (address === undefined) return undefined
        return openStream(address, PeerService.method.exchange, this.#maxMessageBytes)
      },
      onWarning: (error) => this.#options.onWarning?.(error),
      onOtherCluster: (error) => this.refusals.add({ reason: error.message, error, isOtherCluster: true }),
    })
  }

  #acceptStream(stream: ByteStream): void {
    const peer = new IncomingPeer(stream, {
      clusterId: this.#options.clusterId,
      workspaceId: this.#options.workspaceId,
      nodeId: this.nodeId,
      clock: this.#options.env.clock,
      links: this.#links,
      counters: this.counters,
      accepted: (acceptedPeer, from) => {
        this.refusals.recordAccepted(from)
        // The node has reconnected, so its earlier streams are obsolete.
        for (const other of [...this.#incomingPeers]) if (other !== acceptedPeer && other.from === from) other.close()
        this.#outgoingPeers.get(from)?.resetBackOff()
      },
      deliver: (from, message) => {
        if (this.#handler === undefined) this.counters.drop('not-listening')
        else this.#handler(from, message)
      },
      ended: (endedPeer) => {
        this.#incomingPeers.delete(endedPeer)
      },
      refused: (refusal) => {
        if (this.refusals.add(refusal)) this.#options.onWarning?.(refusal.error)
      },
    })
    this.#incomingPeers.add(peer)
    if (this.#isClosed) peer.close()
  }
}
