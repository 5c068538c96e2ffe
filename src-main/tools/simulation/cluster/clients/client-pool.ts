import type { ClusterClient } from '#database/client/cluster-client'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { StoreService } from '#proto/dingodb/store_pb'
import { whenDone } from '../invariants/internal-invariants'
import type { SimulatedCluster } from '../simulated-cluster'
import { ClientProcess, type ClientPause } from './client-process'

const CLIENT_COUNT = 3
/** The time limit of a client's operation, including its retries. */
export const OPERATION_TIMEOUT_MS = 5_000
/** The time limit for the last reads, when all faults are repaired. */
export const FINAL_READ_TIMEOUT_MS = 60_000

export interface NamedClient {
  readonly client: ClusterClient
  readonly name: string
  /** The client's simulated process, set only if the client can be paused. */
  readonly process?: ClientProcess | undefined
}

/** The simulated clients of a run, which take turns sending its requests. */
export class ClientPool {
  readonly #cluster: SimulatedCluster
  readonly #clients: readonly NamedClient[]
  /** The address of the store that last answered each client. */
  readonly #lastAddresses = new Map<string, string>()
  readonly #names = new WeakMap<ClusterClient, string>()
  /** The processes of all clients that can be paused. */
  readonly #processes: ClientProcess[] = []
  /** The clients that have resumed after a pause. They stay idle, so their routes are stale at their next request. */
  readonly #resumedClients: NamedClient[] = []
  #nextPause: ClientPause | undefined
  #lastRequestAtMs = 0
  /** The number of earlier requests in the same millisecond. */
  #requestsInSameMs = 0

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster
    this.#clients = Array.from({ length: CLIENT_COUNT }, (_, index) => this.create(`client ${index + 1}`))
  }

  /**
   * Picks the client for the next request. The choice depends on the time, so a request keeps its client when shrinking
   * removes others. After {@link pauseNext}, it is a client that will pause.
   */
  next(): NamedClient {
    const pause = this.#nextPause
    if (pause !== undefined) {
      this.#nextPause = undefined
      const pausableClient = this.#resumedClients.shift() ?? this.#createPausable()
      pausableClient.process?.plan(pause)
      return pausableClient
    }
    const nowMs = Math.floor(this.#cluster.simulation.clock.monotonicMs())
    this.#requestsInSameMs = nowMs === this.#lastRequestAtMs ? this.#requestsInSameMs + 1 : 0
    this.#lastRequestAtMs = nowMs
    const client = this.#clients[(nowMs + this.#requestsInSameMs) % this.#clients.length]
    if (client === undefined) throw new RangeError('There is no client.')
    return client
  }

  /** Gives the next request a client of its own, which pauses at the given call. */
  pauseNext(pause: ClientPause): void {
    this.#nextPause = pause
  }

  /** Resumes all clients, and cancels all planned pauses. */
  resumeAll(): void {
    this.#nextPause = undefined
    for (const process of this.#processes) process.resume()
  }

  #createPausable(): NamedClient {
    const process = new ClientProcess(this.#cluster.simulation.clock, () => this.#resumedClients.push(newClient))
    this.#processes.push(process)
    const newClient = this.create(`client ${CLIENT_COUNT + this.#processes.length}`, Infinity, process)
    return newClient
  }

  /** Creates a client, which dies after `maxCalls` calls. By default, it never does. */
  create(name: string, maxCalls = Infinity, process?: ClientProcess): NamedClient {
    const { clock, random } = this.#cluster.env
    let remainingCalls = maxCalls
    const client: ClusterClient = this.#cluster.openClient({
      clock: process?.clock ?? clock,
      random: random.fork(name),
      channels: wrapChannels(this.#cluster.createChannels(), (channel) => (method, request, options) => {
        if (remainingCalls === 0) void client.close()
        remainingCalls -= 1
        const response =
          process === undefined
            ? channel.unary(method, request, options)
            : process.wrap(channel)(method, request, options)
        // Record the address at the end: meanwhile the client may call other nodes, for other requests or to find the leader.
        return whenDone(response, () => {
          if (method.parent === StoreService) this.#lastAddresses.set(name, channel.address)
        })
      }),
      timeoutMs: OPERATION_TIMEOUT_MS,
    })
    this.#names.set(client, name)
    return { client, name, process }
  }

  nameOf(client: ClusterClient): string {
    return this.#names.get(client) ?? ''
  }

  /** Returns the `host:port` of the store that last answered a client. */
  lastAddressOf(name: string): string {
    return this.#lastAddresses.get(name) ?? ''
  }
}
