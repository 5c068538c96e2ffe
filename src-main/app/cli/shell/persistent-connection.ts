import type { KnownNodes } from '#app/session/connections/fall-back-to-stores'
import { getOrInsert } from '#base/collections'
import type { Tunnel } from '#base/env'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterIdentity } from '#database/rpc/cluster-identity'
import type { CommandContext } from '../command'

/**
 * Keeps a client and its SSH tunnel open from one command to the next. Commands use them as their own, and close them, which
 * has no effect here. Only {@link PersistentConnection.close} really closes them.
 */
export class PersistentConnection {
  readonly #context: CommandContext
  #route: string | undefined
  #tunnel: Tunnel | undefined
  /** The open clients, keyed by the options that are fixed when a client is created. */
  readonly #clients = new Map<string, Promise<ClusterClient>>()
  /** The functions that really close the clients, and then the tunnel. */
  readonly #closers: Array<() => Promise<void>> = []
  readonly #knownNodes = new Map<string, KnownNodes>()
  /** The cluster that each route first led to. It outlasts the clients, which a failed command closes. */
  readonly #identities = new Map<string, ClusterIdentity>()

  constructor(context: CommandContext) {
    this.#context = context
  }

  /**
   * Returns the overrides that make a command reuse this connection.
   * @param route the options that choose the cluster. If they have changed, the connection is closed first.
   */
  async contextOverrides(route: string): Promise<Pick<CommandContext, 'connect' | 'access' | 'knownNodes'>> {
    if (route !== this.#route) await this.close()
    this.#route = route
    const { access } = this.#context
    return {
      knownNodes: this.#knownNodes,
      connect: async (options) => {
        const key = JSON.stringify([options.coordinators, options.timeoutMs, options.retryUnknown, options.secretFile])
        const identity = getOrInsert(this.#identities, route, () => new ClusterIdentity())
        const client = await getOrInsert(this.#clients, key, () => {
          const opening = this.#context
            .connect({ ...options, identity })
            .then((opened) => [opened, takeClose(opened)] as const)
          this.#closers.unshift(() =>
            opening.then(
              ([, close]) => close(),
              () => undefined,
            ),
          )
          return opening.then(([opened]) => opened)
        })
        client.isReadOnly = options.readOnly
        return client
      },
      access: access && {
        openTunnel: (sshHost) => {
          if (this.#tunnel === undefined) {
            this.#tunnel = access.openTunnel(sshHost)
            this.#closers.push(takeClose(this.#tunnel))
          }
          return this.#tunnel
        },
        firstBytes: (...args) => access.firstBytes(...args),
        fetchPage: (...args) => access.fetchPage(...args),
      },
    }
  }

  /** Closes the connection, and lets the next command accept any cluster. Call it when the user has chosen a new one. */
  forgetClusters(): Promise<void> {
    this.#identities.clear()
    return this.close()
  }

  /**
   * Closes the clients and the tunnel, which also ends the calls that an interrupted command has left behind. The next
   * command connects again.
   */
  async close(): Promise<void> {
    this.#clients.clear()
    this.#tunnel = undefined
    for (const close of this.#closers.splice(0)) await close()
  }
}

/** Returns the function that closes a resource, and leaves the resource a `close` that does nothing. */
function takeClose(resource: { close(): Promise<void> }): () => Promise<void> {
  const close = resource.close.bind(resource)
  resource.close = () => Promise.resolve()
  return close
}
