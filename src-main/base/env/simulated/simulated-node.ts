import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import type { Disk } from '../disk'
import type { Env, MemoryUsage } from '../env'
import type { Network } from '../network'
import type { Random } from '../random'
import type { CrashOptions } from './crash-options'
import type { SimulatedClock } from './simulated-clock'
import type { SimulatedDisk } from './simulated-disk'
import { SimulatedNodeClock, type NodeClockOptions } from './simulated-node-clock'

const GIB = 2 ** 30
/** The memory usage that every node reports. It is constant, so that equal seeds give equal runs. */
const FIXED_MEMORY_USAGE: MemoryUsage = {
  totalBytes: 8 * GIB,
  freeBytes: 4 * GIB,
  heapUsedBytes: GIB / 16,
  externalBytes: GIB / 16,
  residentBytes: GIB / 4,
  peakResidentBytes: GIB / 4,
}

interface ProcessRun {
  readonly env: Env
  readonly clock: SimulatedNodeClock
  readonly disk: Disk
}

/** The clock and network that all nodes of a simulation share. */
export interface SimulationParts {
  readonly clock: SimulatedClock
  readonly network: Network
}

/**
 * A simulated machine: a permanent disk, and a process that can be killed, crashed and restarted. Each run gets a new
 * Env. The old one is harmless: its timers never fire, and its disk fails.
 */
export class SimulatedNode {
  readonly name: string
  readonly disk: SimulatedDisk
  readonly #parts: SimulationParts
  readonly #random: Random
  #clockOptions: NodeClockOptions
  #currentRun: ProcessRun | undefined
  #runCount = 0

  constructor(name: string, parts: SimulationParts, disk: SimulatedDisk, random: Random, clock: NodeClockOptions) {
    this.name = name
    this.disk = disk
    this.#parts = parts
    this.#random = random
    this.#clockOptions = clock
    this.start()
  }

  get isRunning(): boolean {
    return this.#currentRun !== undefined
  }

  get runCount(): number {
    return this.#runCount
  }

  /**
   * The environment of the running process.
   * @throws SandboxError INVALID_ARGUMENT if the process is not running.
   */
  get env(): Env {
    return this.#requireRun().env
  }

  /**
   * The clock of the running process, with which a test can pause it or change its time.
   * @throws SandboxError INVALID_ARGUMENT if it is not running
   */
  get clock(): SimulatedNodeClock {
    return this.#requireRun().clock
  }

  /**
   * Starts the process, and returns its new environment.
   * @throws SandboxError INVALID_ARGUMENT if the process is already running.
   */
  start(): Env {
    if (this.#currentRun !== undefined) {
      throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.nodeRuns', { name: this.name }))
    }
    this.#runCount++
    const clock = new SimulatedNodeClock(this.#parts.clock, this.#clockOptions)
    const { network } = this.#parts
    const disk = this.disk.mount(clock)
    const random = this.#random.fork(`run ${this.#runCount}`)
    this.#currentRun = { clock, disk, env: { clock, random, disk, network, memory: () => FIXED_MEMORY_USAGE } }
    return this.#currentRun.env
  }

  /** Kills the process like SIGKILL: written data remains, synced or not. */
  kill(): void {
    const run = this.#currentRun
    if (run === undefined) return
    this.#currentRun = undefined
    run.clock.stop()
    this.disk.unmount(run.disk)
  }

  /** Simulates a power loss; see {@link SimulatedDisk.crash}. */
  crash(options: CrashOptions = {}): void {
    this.kill()
    this.disk.crash(options)
  }

  /** Kills the process, and gives the node an empty disk. */
  replaceDisk(backup?: SimulatedDisk): void {
    this.kill()
    this.disk.replace(backup)
  }

  /** Schedules a power loss before or after a disk mutation, counted from 1; see {@link SimulatedDisk.mutationCount}. */
  crashAt(mutation: number, moment: 'before' | 'after', options: CrashOptions = {}): void {
    this.disk.crashAt({
      mutation,
      moment,
      options,
      onCrash: () => {
        this.kill()
      },
    })
  }

  get clockOptions(): NodeClockOptions {
    return this.#clockOptions
  }

  /** Kills the process if it runs, and starts a new one. */
  restart(): Env {
    this.kill()
    return this.start()
  }

  /** Sets the offset and rate of the clock, with effect from the next start. */
  setClockOptions(options: NodeClockOptions): void {
    this.#clockOptions = options
  }

  #requireRun(): ProcessRun {
    if (this.#currentRun !== undefined) return this.#currentRun
    throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.nodeStopped', { name: this.name }))
  }
}
