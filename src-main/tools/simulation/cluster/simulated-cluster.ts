import { memoize } from '#base/collections'
import type { Env, Random } from '#base/env'
import type { CrashOptions, Simulation, SimulatedDisk, SimulatedNode } from '#base/env/simulated'
import { ClusterClient, type ClusterClientOptions } from '#database/client/cluster-client'
import { ClusterHost } from '#database/cluster/cluster-host'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import type { ClusterParts } from '#database/cluster/cluster-parts'
import { InlineNodeHandle } from '#database/cluster/node/containers/inline-node-handle'
import { GENERATION_FILE_NAME } from '#database/cluster/workspace/folder-generations'
import type { NodeId } from '#database/raft/core/model/node-id'
import { methodName } from '#database/rpc/errors/call-errors'
import { LocalNetwork } from '#database/rpc/local/local-network'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { PeerService } from '#proto/sandbox/peer_pb'
import { REORDER_FACTOR } from './fault-injecting-transport'
import { inspect, type Inspection, type InspectionQuery } from './inspect'
import { machineOf, simulatedNodeFactory, type SimulatedNodeOptions } from './simulated-node-process'

/** The machine of the cluster's host and of its clients. */
const HOST = 'host'
/** The streaming method, whose messages arrive in order. It is never reordered: a late one would delay all others. */
const ORDERED_METHOD = methodName(PeerService.method.exchange)

export interface SimulatedClusterOptions
  extends
    Partial<Pick<ClusterOptions, 'topology' | 'settings' | 'schedulers'>>,
    Pick<SimulatedNodeOptions, 'hooks' | 'onEnd' | 'engine' | 'engineSettings' | 'engines' | 'startGapMs'> {
  /** The range of a message's latency, in ms. Default 0.2 to 0.6. */
  readonly travelMs?: readonly [min: number, max: number]
  /** The probability that a request or response arrives much later. Default 0. */
  readonly reorder?: number
}

interface LatencyModel {
  rangeMs: readonly [min: number, max: number]
  reorder: number
  randomOf: ReturnType<typeof forksOf>
}

/** Caches a random generator for each link and method. Joining the three names for each message would be slow. */
const forksOf = (random: Random) =>
  memoize((from: string) =>
    memoize((to: string) => memoize((method: string) => random.fork(`${from} ${to} ${method}`))),
  )

/**
 * The nodes of {@link ClusterHost} on simulated machines: time passes only in {@link run}, and the same seed and calls
 * give the same run.
 */
export class SimulatedCluster {
  readonly simulation: Simulation
  readonly network: LocalNetwork
  readonly host: ClusterHost
  readonly #latency: LatencyModel

  private constructor(simulation: Simulation, network: LocalNetwork, host: ClusterHost, latency: LatencyModel) {
    this.simulation = simulation
    this.network = network
    this.host = host
    this.#latency = latency
  }

  /** Creates the cluster and chooses its ports, without starting any node. */
  static open(simulation: Simulation, options: SimulatedClusterOptions = {}): Promise<SimulatedCluster> {
    return simulation.clock.finish(SimulatedCluster.create(simulation, options))
  }

  /** Does the same as {@link open} in a simulation whose time is already passing. */
  static async create(simulation: Simulation, options: SimulatedClusterOptions = {}): Promise<SimulatedCluster> {
    const { travelMs = [0.2, 0.6], reorder = 0, topology, settings } = options
    const latency: LatencyModel = { rangeMs: travelMs, reorder, randomOf: forksOf(simulation.random.fork('network')) }
    const network = new LocalNetwork(simulation.clock, {
      travelMs: ({ from, to, method }) => {
        const [minMs, maxMs] = latency.rangeMs
        const random = latency.randomOf(from)(to)(method)
        const isLate = latency.reorder > 0 && method !== ORDERED_METHOD && random.chance(latency.reorder)
        return minMs + random.fraction() * (isLate ? maxMs * REORDER_FACTOR : maxMs - minMs)
      },
    })
    const { env } = simulation.addNode(HOST)
    const createNode = simulatedNodeFactory({ ...options, simulation, network })
    const parts: ClusterParts = {
      createHandle: (_kind, _place, listener) => new InlineNodeHandle(createNode, listener),
      createChannels: () => network.channels(HOST),
      nodeDisk: (name) => machineOf(simulation, name).disk,
      killLeftoverProcesses: () => Promise.resolve(),
    }
    const host = await ClusterHost.open(
      {
        env,
        directory: '/cluster',
        engine: 'memory',
        isolation: 'inline',
        topology,
        settings,
        schedulers: options.schedulers,
      },
      parts,
    )
    for (const { name } of host.nodes()) machineOf(simulation, name)
    return new SimulatedCluster(simulation, network, host, latency)
  }

  /** The environment in which clients run. */
  get env(): Env {
    return this.simulation.node(HOST).env
  }

  /** Creates RPC channels for a client of this cluster. A named `caller` gets network links of its own. */
  createChannels(caller = HOST): RpcChannels {
    return this.host.identity.guard(this.network.channels(caller))
  }

  /** Opens a client of this cluster. By default, it has the host's clock, randomness and links. */
  openClient(options: Partial<Omit<ClusterClientOptions, 'coordinators'>> = {}): ClusterClient {
    const { clock, random } = this.env
    const { channels = this.createChannels() } = options
    return new ClusterClient({ clock, random, ...options, channels, coordinators: this.host.addresses().coordinators })
  }

  /**
   * Sends RPCs while the run's clock is stopped, so that a screen can show the cluster at any event. The query must use the
   * clock and the random generator that it is given. If the result has `hasSideEffects`, as after a scan, the run must not
   * continue: replay it from its seed.
   *
   * @throws the errors of the query
   */
  inspect<T>(query: InspectionQuery<T>): Promise<Inspection<T>> {
    return inspect(this.simulation, this.network, query)
  }

  /** Lets time pass until the work is done. */
  run<T>(work: Promise<T>): Promise<T> {
    return this.simulation.clock.finish(work)
  }

  /** Sets the latency, and the chance of reordering, of the messages that are sent from now on. */
  setLatency(travelMs: readonly [min: number, max: number], reorder = 0): void {
    this.#latency.rangeMs = travelMs
    this.#latency.reorder = reorder
  }

  /** Reseeds the network, so that messages get different latencies from now on. */
  reseed(seed: string): void {
    this.#latency.randomOf = forksOf(this.simulation.random.fork(`network ${seed}`))
  }

  machine(nodeId: NodeId): SimulatedNode {
    return this.simulation.node(this.host.nodes().find((node) => node.nodeId === nodeId)?.name ?? '')
  }

  /** Cuts a node's power, which loses unsynced data as {@link CrashOptions} describes. */
  async losePower(nodeId: NodeId, options?: CrashOptions): Promise<void> {
    this.machine(nodeId).crash(options)
    await this.host.killNode(nodeId)
  }

  /**
   * Plans a power loss right before one of a node's syncs. Some of the unsynced data survives, mostly torn.
   * @param minDiskChanges the least number of disk changes before the loss
   * @param onLost called at the loss; it must also kill the node
   */
  losePowerIn(nodeId: NodeId, minDiskChanges: number, onLost: () => void): void {
    const machine = this.machine(nodeId)
    const onCrash = () => {
      machine.kill()
      onLost()
    }
    const mutation = machine.disk.mutationCount + minDiskChanges
    const options = { writes: 'subset', tearProbability: 0.8 } as const
    machine.disk.crashAt({ mutation, operation: 'sync', moment: 'before', options, onCrash })
  }

  /** Makes the restored folder of a stopped node look current, as it does if the record of its generation is restored with it. */
  hideRestore(nodeId: NodeId): Promise<void> {
    const { directory = '' } = this.host.nodes().find((node) => node.nodeId === nodeId) ?? {}
    const generation = new TextEncoder().encode(String(Math.floor(this.env.clock.wallTimeMs())))
    return this.machine(nodeId).disk.replaceFile(`${directory}/${GENERATION_FILE_NAME}`, generation)
  }

  /** Returns a copy of a node's disk, for {@link loseDisk}. */
  backUp(nodeId: NodeId): SimulatedDisk {
    const { clock, random } = this.simulation
    return this.machine(nodeId).disk.fork({ clock, random: random.fork('backups') })
  }

  /** Replaces a node's disk with an empty one or with a backup, and kills the node. */
  async loseDisk(nodeId: NodeId, backup?: SimulatedDisk): Promise<void> {
    this.machine(nodeId).replaceDisk(backup)
    await this.host.killNode(nodeId)
  }
}
