import type { BoundPort, Network } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { NodeId } from '../raft/core/model/node-id'
import type { TopologyNode } from './cluster-topology'
import type { NodeRole } from './node/node-config'

export interface NodePorts {
  readonly nodeId: NodeId
  readonly serverPort: number
  readonly raftPort: number
}

/** A replacement for a taken port. */
export interface PortChange {
  readonly nodeId: NodeId
  readonly use: 'server' | 'raft'
  readonly wantedPort: number
  readonly chosenPort: number
}

export interface PortChoice {
  readonly ports: readonly NodePorts[]
  readonly changes: readonly PortChange[]
}

/** The first server port of each role, as in DingoDB's deployment scripts. */
const DEFAULT_FIRST_PORT: Readonly<Record<NodeRole, number>> = { coordinator: 22_001, store: 20_001 }
const BASE_OFFSET: Readonly<Record<NodeRole, number>> = { coordinator: 1, store: 201 }
const RAFT_PORT_OFFSET = 100
const MAX_PORT = 65_535
/** The highest base port with which all ports are valid, including the Raft ports. */
export const MAX_BASE_PORT = MAX_PORT - 201 - RAFT_PORT_OFFSET - 9

const ANY_PORT = 0

/** Returns the preferred ports of a node; see {@link ClusterOptions.basePort}. */
export function wantedPorts({ nodeId, role, index }: TopologyNode, basePort: number | undefined): NodePorts {
  if (basePort === ANY_PORT) return { nodeId, serverPort: ANY_PORT, raftPort: ANY_PORT }
  const firstPort = basePort === undefined ? DEFAULT_FIRST_PORT[role] : basePort + BASE_OFFSET[role]
  return { nodeId, serverPort: firstPort + index, raftPort: firstPort + index + RAFT_PORT_OFFSET }
}

/**
 * Chooses each node's ports: the wanted ones if they are free, and otherwise any. Another program may still take one
 * before the node listens.
 * @param otherNodePorts the ports of other nodes, which may be down
 * @throws SandboxError INVALID_ARGUMENT if `host` is another machine.
 */
export async function choosePorts(
  network: Network,
  host: string,
  preferredPorts: readonly NodePorts[],
  otherNodePorts: readonly NodePorts[] = [],
): Promise<PortChoice> {
  const reservedPorts = new Set(otherNodePorts.flatMap(({ serverPort, raftPort }) => [serverPort, raftPort]))
  const boundPorts: BoundPort[] = []
  // Ports stay bound until the end, so that none is chosen twice.
  const bindPort = async (port: number): Promise<number> => {
    const boundPort = await network.bindPort(host, port)
    boundPorts.push(boundPort)
    return reservedPorts.has(boundPort.port) ? bindPort(ANY_PORT) : boundPort.port
  }
  const isFree = async (port: number): Promise<boolean> => {
    try {
      return port !== ANY_PORT && port <= MAX_PORT && (await bindPort(port)) === port
    } catch (error) {
      if (SandboxError.is(error, 'NETWORK_ADDRESS_IN_USE')) return false
      throw error
    }
  }
  try {
    // Bind all wanted ports first, so that no replacement takes a port that another node wants.
    const availability = await Promise.all(
      preferredPorts.map(async ({ serverPort, raftPort }) => ({
        server: await isFree(serverPort),
        raft: await isFree(raftPort),
      })),
    )
    const changes: PortChange[] = []
    const ports: NodePorts[] = []
    for (const [index, { nodeId, serverPort, raftPort }] of preferredPorts.entries()) {
      const choose = async (use: 'server' | 'raft', wantedPort: number): Promise<number> => {
        if (availability[index]?.[use] === true) return wantedPort
        const chosenPort = await bindPort(ANY_PORT)
        if (wantedPort !== ANY_PORT) changes.push({ nodeId, use, wantedPort, chosenPort })
        return chosenPort
      }
      ports.push({ nodeId, serverPort: await choose('server', serverPort), raftPort: await choose('raft', raftPort) })
    }
    return { ports, changes }
  } finally {
    await Promise.all(boundPorts.map((port) => port.release()))
  }
}

/** Returns the preferred ports of a new store, which follow those of the last node in `ports`. */
export function portsAfter(ports: readonly NodePorts[], nodeId: NodeId): NodePorts {
  const lastPorts = ports.at(-1) ?? { nodeId, serverPort: ANY_PORT, raftPort: ANY_PORT }
  const distance = nodeId - lastPorts.nodeId
  return { nodeId, serverPort: lastPorts.serverPort + distance, raftPort: lastPorts.raftPort + distance }
}

/** Creates the warning that a node did not get its preferred port. */
export function portWarning({ nodeId, use, wantedPort, chosenPort }: PortChange) {
  const id = use === 'server' ? 'clusterErrors.portTaken' : 'clusterErrors.raftPortTaken'
  const errorText = text(id, { wanted: wantedPort, node: text.node(nodeId), chosen: chosenPort })
  return {
    nodeId,
    warning: new SandboxError('NETWORK_ADDRESS_IN_USE', errorText, { details: { wantedPort, chosenPort } }).serialize(),
  }
}
