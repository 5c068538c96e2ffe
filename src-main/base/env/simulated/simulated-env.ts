import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import type { Random } from '../random'
import { SeededRandom, type RandomSeed } from '../seeded-random'
import type { DiskLatency } from './disk-device'
import type { DiskEvent } from './disk-event'
import { SimulatedClock } from './simulated-clock'
import { SimulatedDisk } from './simulated-disk'
import { SimulatedNetwork } from './simulated-network'
import { SimulatedNode } from './simulated-node'
import type { NodeClockOptions } from './simulated-node-clock'
import { TimedRandom } from './timed-random'

/** A disk operation of a node, `atMs` after the start of the simulation. */
export interface SimulationEvent {
  readonly atMs: number
  readonly node: string
  readonly event: DiskEvent
}

export interface SimulationOptions {
  /** The seed of all randomness. The same seed and code give the same run. */
  readonly seed: RandomSeed
  /** Whether to use {@link TimedRandom}, which makes a failing run easier to shrink. The default is false. */
  readonly drawsByTime?: boolean
  /** The wall time at the start. The default is 2026-01-01. */
  readonly epochMs?: number
  /** The clock of another simulation, so that two clusters with the same names of nodes can run side by side. */
  readonly clock?: SimulatedClock
  /** The latency of all disks. Default: none. */
  readonly diskLatency?: DiskLatency
  readonly trace?: (event: SimulationEvent) => void
}

/** A deterministic simulation of machines that share a clock and a network. */
export class Simulation {
  readonly clock: SimulatedClock
  readonly network = new SimulatedNetwork()
  /** A generator for the test itself. Its use does not affect the generators of the simulation. */
  readonly random: Random
  readonly #rootRandom: Random
  readonly #options: SimulationOptions
  readonly #nodes = new Map<string, SimulatedNode>()

  constructor(options: SimulationOptions) {
    this.#options = options
    this.clock = options.clock ?? new SimulatedClock(options.epochMs === undefined ? {} : { epochMs: options.epochMs })
    const { seed, drawsByTime = false } = options
    this.#rootRandom = drawsByTime ? new TimedRandom(this.clock, String(seed)) : new SeededRandom(seed)
    this.random = this.#rootRandom.fork('staging')
  }

  get nodes(): readonly SimulatedNode[] {
    return [...this.#nodes.values()]
  }

  /**
   * Adds a node with an empty disk and a running process.
   * @throws SandboxError INVALID_ARGUMENT if the name is taken
   */
  addNode(name: string, clockOptions: NodeClockOptions = {}): SimulatedNode {
    if (this.#nodes.has(name)) {
      throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.nodeExists', { name }))
    }
    const { trace, diskLatency } = this.#options
    const disk = new SimulatedDisk({
      random: this.#rootRandom.fork(`disk ${name}`),
      clock: this.clock,
      windowsRules: true,
      ...(diskLatency !== undefined && { latency: diskLatency }),
      ...(trace !== undefined && {
        trace: (event: DiskEvent) => {
          trace({ atMs: this.clock.monotonicMs(), node: name, event })
        },
      }),
    })
    const node = new SimulatedNode(name, this, disk, this.#rootRandom.fork(`node ${name}`), clockOptions)
    this.#nodes.set(name, node)
    return node
  }

  /**
   * Returns the node with this name.
   * @throws SandboxError INVALID_ARGUMENT if there is none.
   */
  node(name: string): SimulatedNode {
    const node = this.#nodes.get(name)
    if (node !== undefined) return node
    throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.noNode', { name }))
  }
}

export function simulatedEnv(options: SimulationOptions): Simulation {
  return new Simulation(options)
}
