import type { Env } from '#base/env'
import type { PauseGate } from '#base/env/time/pause-gate'
import type { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import { PausableTransport } from '#database/raft/transport/pausable-transport'
import type { RaftTransport } from '#database/raft/transport/raft-transport'
import { otherClusterRefusal, type RecentRefusals } from '#database/raft/transport/recent-refusals'
import { StreamRaftTransport } from '#database/raft/transport/stream-raft-transport'
import { withCauses } from '#database/rpc/causes'
import { ClusterIdentity } from '#database/rpc/cluster-identity'
import { CoordinatorChannel } from '#database/rpc/coordinator-channel'
import { NodeLinks, withLinks } from '#database/rpc/links'
import { withPauses } from '#database/rpc/pausable-channels'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import type { RpcTransport } from '#database/rpc/rpc-transport'
import type { ServiceRegistry } from '#database/rpc/service-registry'
import { AddressBook } from './address-book'
import type { LinkRule } from './containers/node-link'
import type { NodeConfig } from './node-config'
import type { NodeProbe } from './node-probe'

export interface NodeNetworkOptions {
  readonly env: Env
  readonly rpc: RpcTransport
  readonly probe: Pick<NodeProbe, 'events' | 'isWatched'>
  /** A wrapper with which a simulation intercepts the node's Raft messages. */
  readonly wrapTransport: ((transport: RaftTransport) => RaftTransport) | undefined
  readonly config: NodeConfig
  readonly links: readonly LinkRule[]
  /** The node's pause gate. While it is closed, nothing leaves or reaches the node. */
  readonly gate: PauseGate
  readonly onWarning: (error: SandboxError) => void
}

/** Connections to other nodes. Link rules apply to calls and to Raft messages. */
export class NodeNetwork {
  readonly addresses: AddressBook
  /** The node's cluster, which all its calls name. Its ports must check incoming calls with it. */
  readonly identity: ClusterIdentity
  readonly channels: RpcChannels
  /** The channel to the leading coordinator. */
  readonly coordinators: CoordinatorChannel
  readonly transport: PausableTransport
  readonly #streamTransport: StreamRaftTransport
  readonly #links: NodeLinks

  constructor({ env, rpc, probe, wrapTransport, config, links, gate, onWarning }: NodeNetworkOptions) {
    const { maxMessageBytes } = config.settings
    this.addresses = new AddressBook(config)
    this.#links = new NodeLinks(env.clock)
    for (const rule of links) this.setLink(rule)
    const nodeIdOf = (address: string) => this.addresses.nodeIdOf(address)
    this.identity = new ClusterIdentity(config, (reason) => {
      const refusal = otherClusterRefusal(reason)
      if (this.refusals.add(refusal)) onWarning(refusal.error)
    })
    const channels = withLinks(this.identity.guard(rpc.createChannels({ env, maxMessageBytes })), this.#links, nodeIdOf)
    this.channels = withPauses(withCauses(channels, probe.events, probe.isWatched), gate)
    this.coordinators = new CoordinatorChannel({
      channels: this.channels,
      addresses: config.coordinators.map(({ server }) => formatHostPort(server)),
      clock: env.clock,
      random: env.random.fork('coordinator channel'),
    })
    this.#streamTransport = new StreamRaftTransport({
      nodeId: config.nodeId,
      clusterId: config.clusterId,
      workspaceId: config.workspaceId,
      env,
      addressOf: (nodeId) => this.addresses.raftAddressOf(nodeId),
      links: this.#links,
      maxMessageBytes,
      openStream: (...target) => rpc.openStream(...target),
      onWarning,
    })
    this.transport = new PausableTransport(wrapTransport?.(this.#streamTransport) ?? this.#streamTransport, gate)
  }

  /** The recent contacts with nodes of other versions or clusters. */
  get refusals(): RecentRefusals {
    return this.#streamTransport.refusals
  }

  /** Accepts Raft streams, see {@link StreamRaftTransport.registerServices}. */
  registerServices(registry: ServiceRegistry): void {
    this.#streamTransport.registerServices(registry)
  }

  setLink({ peer, direction, cut, delayMs }: LinkRule): void {
    this.#links.change(peer, direction, { isCut: cut, delayMs })
  }

  /** Returns the rules of the links that are disconnected or delayed. */
  links(): readonly LinkRule[] {
    return this.#links.list().map(({ peer, direction, isCut, delayMs }) => ({ peer, direction, cut: isCut, delayMs }))
  }

  /** Closes all connections. It is safe to call twice. */
  async close(): Promise<void> {
    await Promise.all([this.transport.close(), this.channels.close()])
  }
}
