import type { KnownNodes } from '#app/session/connections/fall-back-to-stores'
import { getOrInsert } from '#base/collections'
import type { Tunnel } from '#base/env'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterIdentity } from '#database/rpc/cluster-identity'
import type { CommandContext } from '../command'

/** Keeps a client and its SSH tunnel open from one command to the next. */
export class PersistentConnection {
  readonly #context: CommandContext
  #route: string | undefined
  #tunnel: Tunnel | undefined
  /** The open clients, keyed by the options that are fixed when a client is created. */
  readonly #clients = new Map<string, Promise<ClusterClient>>()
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
  async contextOverrides(
    route: string,
  ): Promise<Pick<CommandContext, 'connect' | 'access' | 'keepsConnection' | 'knownNodes'>> {
    if (route !== this.#route) await this.close()
    this.#route = route
    const { access } = this.#context
    return {
      keepsConnection: true,
      knownNodes: this.#knownNodes,
      connect: async (options) => {
        const key = JSON.stringify([options.coordinators, options.timeoutMs, options.retryUnknown])
        const clientPromise =
          this.#clients.get(key) ??
          this.#context.connect({
            ...options,
            identity: getOrInsert(this.#identities, route, () => new ClusterIdentity()),
          })
        this.#clients.set(key, clientPromise)
        const client = await clientPromise
        client.isReadOnly = options.readOnly
        return client
      },
      access: access && {
        openTunnel: (sshHost) => (this.#tunnel ??= access.openTunnel(sshHost)),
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
    const clientResults = Promise.allSettled(this.#clients.values())
    const tunnel = this.#tunnel
    this.#clients.clear()
    this.#tunnel = undefined
    for (const result of await clientResults) {
      if (result.status === 'fulfilled') await result.value.close()
    }
    await tunnel?.close()
  }
}
