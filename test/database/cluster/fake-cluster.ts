import type { Env } from '#base/env'
import { simulatedEnv, type SimulatedClock } from '#base/env/simulated'
import { FreezableClock } from '#base/env/time/freezable-clock'
import { ClusterHost } from '#database/cluster/cluster-host'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import type { ClusterParts } from '#database/cluster/cluster-parts'
import type { NodeHandle, NodeHandleListener } from '#database/cluster/node/containers/node-handle'
import type { LinkRule } from '#database/cluster/node/containers/node-link'
import type { NodeConfig } from '#database/cluster/node/node-config'
import type { NodeCommand } from '#database/cluster/node/node-events'
import { NodeProbe } from '#database/cluster/node/node-probe'
import type { NodeExit, NodeStatus } from '#database/cluster/node/node-status'
import type { StopOptions } from '#database/cluster/node/runnable-node'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { LocalNetwork } from '#database/rpc/local/local-network'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { StoreState } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'

/** A controllable node that records its calls. */
export class FakeHandle implements NodeHandle {
  readonly calls: string[] = []
  readonly rules: LinkRule[] = []
  readonly listener: NodeHandleListener
  config: NodeConfig | undefined
  /** Answers the announcements of the log. */
  probe: NodeProbe | undefined
  /** Awaited by the start. */
  starting: Promise<unknown> = Promise.resolve()
  /** Awaited by a graceful stop. */
  stopping: Promise<unknown> = Promise.resolve()
  /** Awaited after a kill, until the node is gone. */
  closing: Promise<unknown> = Promise.resolve()
  #resolveGone: () => void = () => undefined
  /** Resolves when it has reported its end. */
  readonly gone = new Promise<void>((resolve) => (this.#resolveGone = resolve))

  constructor(listener: NodeHandleListener) {
    this.listener = listener
  }

  /** Writes files as a node would. */
  write: (config: NodeConfig) => Promise<void> = () => Promise.resolve()

  async start(config: NodeConfig, links: readonly LinkRule[]): Promise<void> {
    this.config = config
    this.calls.push('start')
    this.rules.push(...links)
    await this.starting
    await this.write(config)
  }

  trace(command: NodeCommand): Promise<void> {
    if (command.kind === 'mark') this.probe?.lock.command(command)
    return Promise.resolve()
  }

  async stop(options: StopOptions): Promise<void> {
    this.calls.push(options.handOver ? 'hand over and stop' : 'stop')
    await this.stopping
    this.exit({ kind: 'stopped', error: undefined })
  }

  kill(): Promise<void> {
    this.calls.push('kill')
    void this.closing.then(() => {
      this.exit({ kind: 'killed', error: undefined })
    })
    return Promise.resolve()
  }

  pause(): Promise<void> {
    this.calls.push('pause')
    return Promise.resolve()
  }

  resume(): Promise<void> {
    this.calls.push('resume')
    return Promise.resolve()
  }

  setLink(rule: LinkRule): Promise<void> {
    this.rules.push(rule)
    return Promise.resolve()
  }

  slowDisk(delayMs: number): Promise<void> {
    this.calls.push(`slow disk ${delayMs}`)
    return Promise.resolve()
  }

  status(): Promise<NodeStatus> {
    return Promise.reject(new Error('not asked by these tests'))
  }

  exit(exit: NodeExit): void {
    if (this.calls.includes('exit')) return
    this.calls.push('exit')
    this.listener.onExit(exit)
    this.#resolveGone()
  }
}

/** Fake nodes in a simulated environment, with controllable coordinators. */
export class FakeCluster {
  readonly #simulation = simulatedEnv({ seed: 1 })
  readonly env: Env = this.#simulation.addNode('host').env
  readonly clock: SimulatedClock = this.#simulation.clock
  /** All runs of each node by its name, newest last. */
  readonly lives = new Map<string, FakeHandle[]>()
  /** Called before each start of a node. */
  prepare: (name: string, handle: FakeHandle) => void = () => undefined
  leads: (address: string) => boolean = (address) => address.endsWith(':22001')
  /** The state of a store in the coordinators. */
  storeState: (address: string) => StoreState | undefined = () => StoreState.STORE_NORMAL
  /** Node folders that were checked for leftover processes. */
  readonly clearedAway: string[] = []
  host: ClusterHost | undefined

  async open(options: Partial<ClusterOptions> = {}): Promise<ClusterHost> {
    const all: ClusterOptions = { env: this.env, directory: '/w', isolation: 'inline', ...options }
    this.host = await ClusterHost.open(all, this.#parts())
    return this.host
  }

  /** The last run of a node. */
  life(name: string): FakeHandle {
    const life = this.lives.get(name)?.at(-1)
    if (life === undefined) throw new Error(`${name} was never started`)
    return life
  }

  /** Advances the simulated clock until the work is done. */
  async run<T>(work: Promise<T>): Promise<T> {
    let isSettled = false
    const settled = work.finally(() => {
      isSettled = true
    })
    // The caller handles rejections below.
    settled.catch(() => undefined)
    await this.clock.runUntil(() => isSettled, { timeMs: 60_000 })
    return settled
  }

  #parts(): ClusterParts {
    return {
      createHandle: (_kind, _place, listener) => {
        const handle = new FakeHandle(listener)
        handle.write = async ({ directory }) => {
          await this.env.disk.makeDirectory(directory)
          await this.env.disk.replaceFile(`${directory}/LOCK`, new Uint8Array())
        }
        const start = handle.start.bind(handle)
        handle.start = (config, links) => {
          const lives = this.lives.get(config.name) ?? []
          this.lives.set(config.name, [...lives, handle])
          handle.probe = new NodeProbe(this.env, new FreezableClock(this.env.clock), config, listener.onReport)
          this.prepare(config.name, handle)
          return start(config, links)
        }
        return handle
      },
      createChannels: () => this.#channels(),
      nodeDisk: () => this.env.disk,
      killLeftoverProcesses: (directories) => {
        this.clearedAway.push(...directories)
        return Promise.resolve()
      },
    }
  }

  #channels(): RpcChannels {
    const network = new LocalNetwork(this.clock)
    for (const address of this.host?.addresses().coordinators ?? []) {
      const registry = new ServiceRegistry(undefined, this.host?.identity)
      registry.add(CoordinatorService, {
        getStoreMap: () => {
          if (!this.leads(address)) throw dingoError(Errno.ERAFT_NOTLEADER, `${address} does not lead.`)
          return { storemap: { stores: this.#storeMap() } }
        },
      })
      network.serve(address, registry)
    }
    return network.channels('host')
  }

  #storeMap() {
    const stores = this.host?.nodes().filter(({ role }) => role === 'store') ?? []
    return stores.flatMap(({ nodeId, serverAddress }) => {
      const state = this.storeState(serverAddress)
      const [host = '', port] = serverAddress.split(':')
      return state === undefined ? [] : [{ id: BigInt(nodeId), state, serverLocation: { host, port: Number(port) } }]
    })
  }
}
