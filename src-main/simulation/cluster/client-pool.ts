import { ClusterClient } from '../../client/cluster-client'
import { wrapChannels } from '../../rpc/rpc-channel'
import type { SimulatedCluster } from './simulated-cluster'

const CLIENTS = 3
/** How long a client may try, in ms. */
export const OPERATION_MS = 5_000
/** For the last reads, when all faults are repaired. */
export const LAST_READ_MS = 60_000

export interface NamedClient {
  readonly client: ClusterClient
  readonly name: string
}

/** Several clients that take turns. */
export class ClientPool {
  readonly #cluster: SimulatedCluster
  readonly #clients: readonly NamedClient[]
  /** By client: the last node that it has called. */
  readonly #lastAddresses = new Map<string, string>()
  #lastTurnMs = 0
  /** In that millisecond. */
  #turns = 0

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster
    this.#clients = Array.from({ length: CLIENTS }, (_, place) => this.create(`client ${String(place + 1)}`))
  }

  /** The client whose turn it is. That depends on the time, so that a request keeps its client if others are removed. */
  next(): NamedClient {
    const nowMs = Math.floor(this.#cluster.simulation.clock.monotonicMs())
    this.#turns = nowMs === this.#lastTurnMs ? this.#turns + 1 : 0
    this.#lastTurnMs = nowMs
    const client = this.#clients[(nowMs + this.#turns) % this.#clients.length]
    if (client === undefined) throw new RangeError('There is no client.')
    return client
  }

  /** @param calls after which the client dies. Default: never */
  create(name: string, calls = Infinity): NamedClient {
    const { clock, random } = this.#cluster.env
    let left = calls
    const client: ClusterClient = new ClusterClient({
      clock,
      random: random.fork(name),
      channels: wrapChannels(this.#cluster.createChannels(), (channel) => (method, request, options) => {
        if (left === 0) void client.close()
        left -= 1
        this.#lastAddresses.set(name, channel.address)
        return channel.unary(method, request, options)
      }),
      coordinators: this.#cluster.host.addresses().coordinators,
      timeoutMs: OPERATION_MS,
    })
    return { client, name }
  }

  /** `host:port` of the node that a client has called last. */
  lastAddressOf(name: string): string {
    return this.#lastAddresses.get(name) ?? ''
  }
}
