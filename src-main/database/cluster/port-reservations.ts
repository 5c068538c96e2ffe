import type { NodeLocation } from '#base/strings/host-port'
import type { ReservedPort } from '../rpc/grpc/reserved-port'
import type { NodeConfig } from './node/node-config'

/**
 * The reservations of one node's ports, from its first start until the cluster closes. While the node is down, the host listens
 * on them and resets each connection, so that no other program gets them, and clients fail at once.
 */
export class PortReservations {
  readonly #reserve: (endpoint: NodeLocation) => ReservedPort
  readonly #ports = new Map<number, ReservedPort>()

  constructor(reserve: (endpoint: NodeLocation) => ReservedPort) {
    this.#reserve = reserve
  }

  /** Reserves the ports of a node that is about to start. */
  reserve({ server, raft }: NodeConfig): Promise<void> {
    for (const endpoint of [server, raft])
      if (!this.#ports.has(endpoint.port)) this.#ports.set(endpoint.port, this.#reserve(endpoint))
    return this.holdAll()
  }

  /** Holds the ports of a node that no longer listens. */
  async holdAll(): Promise<void> {
    await Promise.all([...this.#ports.values()].map((port) => port.hold()))
  }

  readonly onPortUse = async (port: number, isNeeded: boolean): Promise<void> => {
    const reserved = this.#ports.get(port)
    await (isNeeded ? reserved?.handOver() : reserved?.hold())
  }

  async release(): Promise<void> {
    const ports = [...this.#ports.values()]
    this.#ports.clear()
    await Promise.all(ports.map((port) => port.close()))
  }
}
