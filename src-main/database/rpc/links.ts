import { getOrInsert } from '#base/collections'
import type { Clock } from '#base/env'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { text } from '#locales/database/text'
import { DirectedLink, type LinkFaults } from './directed-link'
import { callCancelled, methodName, nodeUnavailable } from './errors/call-errors'
import { wrapChannels, type RpcChannels } from './rpc-channel'

/** The direction of a link, as seen by the node that owns it. */
export type LinkDirection = 'outgoing' | 'incoming'

/** The faults of a link to a peer. Only links that are disconnected or delayed have such a state. */
export interface NodeLinkState extends LinkFaults {
  readonly peer: number
  readonly direction: LinkDirection
}

/**
 * The links between a node and its peers, where network faults are injected. All transports and channels of the node
 * share them, so one change affects all traffic with a peer.
 */
export class NodeLinks {
  readonly clock: Clock
  readonly #links: Readonly<Record<LinkDirection, Map<number, DirectedLink>>> = {
    outgoing: new Map(),
    incoming: new Map(),
  }

  constructor(clock: Clock) {
    this.clock = clock
  }

  /**
   * Disconnects, reconnects or delays the link to or from a peer.
   * @throws SandboxError INVALID_ARGUMENT
   */
  change(peer: number, direction: LinkDirection, faults: Partial<LinkFaults>): void {
    this.link(peer, direction).change(faults)
  }

  /** Reconnects all links, and removes their delays. */
  reconnectAll(): void {
    for (const links of [this.#links.outgoing, this.#links.incoming]) {
      for (const link of links.values()) link.change({ isCut: false, delayMs: 0 })
    }
  }

  /** Returns the links that are disconnected or delayed. */
  list(): readonly NodeLinkState[] {
    return (['outgoing', 'incoming'] as const).flatMap((direction) =>
      [...this.#links[direction]]
        .filter(([, link]) => link.isCut || link.delayMs > 0)
        .map(([peer, { isCut, delayMs }]) => ({ peer, direction, isCut, delayMs })),
    )
  }

  /** Returns the link to or from a peer, and creates it on first use. */
  link(peer: number, direction: LinkDirection): DirectedLink {
    const links = this.#links[direction]
    return getOrInsert(links, peer, () => new DirectedLink())
  }
}

/**
 * Wraps channels so that the faults of a node's links apply to their calls. Calls over a disconnected link fail with
 * RPC_UNAVAILABLE, including those in flight.
 * @param nodeIdOf returns undefined for addresses that have no link
 */
export function withLinks(
  channels: RpcChannels,
  links: NodeLinks,
  nodeIdOf: (address: string) => number | undefined,
): RpcChannels {
  return wrapChannels(channels, (channel) => async (method, request, options = {}) => {
    const peer = nodeIdOf(channel.address)
    if (peer === undefined) return channel.unary(method, request, options)
    const outgoing = links.link(peer, 'outgoing')
    const incoming = links.link(peer, 'incoming')
    const abort = new LinkedAbortController(options.signal)
    let isSent = false
    let disconnectError: Error | undefined
    const onDisconnect = (): void => {
      disconnectError ??= nodeUnavailable(
        channel.address,
        methodName(method),
        isSent,
        text('requestErrors.linkToNodeDisconnected', { node: text.node(peer) }),
      )
      abort.abort()
    }
    const unsubscribers = [outgoing.watch(onDisconnect), incoming.watch(onDisconnect)]
    try {
      if (options.signal?.aborted === true) throw callCancelled(channel.address, methodName(method))
      if (outgoing.isCut) onDisconnect()
      if (disconnectError === undefined && outgoing.delayMs > 0) await links.clock.sleep(outgoing.delayMs, abort.signal)
      if (disconnectError !== undefined) throw disconnectError
      isSent = true
      const response = await channel.unary(method, request, { ...options, signal: abort.signal })
      if (incoming.isCut) onDisconnect()
      if (disconnectError === undefined && incoming.delayMs > 0) await links.clock.sleep(incoming.delayMs, abort.signal)
      if (disconnectError !== undefined) throw disconnectError
      return response
    } catch (thrown) {
      throw disconnectError ?? thrown
    } finally {
      for (const unsubscribe of unsubscribers) unsubscribe()
      abort.unlink()
    }
  })
}
