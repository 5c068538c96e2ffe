import type { Random } from '#base/env'
import { isPartOfLock } from '#base/env/disk'
import { SimulatedDisk } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import type { OperationList } from '#database/raw-engines/operations/operation'
import { withEngineTimeout, launcherOn, SIMULATED_DIRECTORY, type EngineLauncher } from '../operations/engine-launcher'
import { readTree, treeFingerprint, writeTree, type FileTree } from '../recording/file-tree'
import type { RunContext } from './run'

/** The maximum number of attempts to read a consistent copy of files that the engine keeps changing. */
const MAX_READ_ATTEMPTS = 100

/** The files of an engine, from which a test takes copies to corrupt. */
interface EngineFiles {
  /** The launcher for the engine on the original files. There are none at first. */
  readonly launcher: EngineLauncher
  /** Copies the files to a simulated disk. Make all data durable first. */
  copy(): Promise<SimulatedDisk>
  /** Returns a launcher that opens the engine on a copy. */
  launcherFor(copy: SimulatedDisk): EngineLauncher
}

/** Returns a wrapper that times out calls to an engine on a simulated disk. Other engines are left to the host's watchdog. */
export const timeoutWrapperFor =
  ({ engine: { usesDisk, calls }, env: { clock } }: RunContext) =>
  <T>(call: Promise<T>): Promise<T> =>
    usesDisk ? withEngineTimeout(clock, call, calls) : call

/** The files of an engine that runs on a simulated disk. */
export class SimulatedFiles implements EngineFiles {
  readonly launcher: EngineLauncher
  readonly #disk: SimulatedDisk
  readonly #random: Random
  readonly launcherFor: (copy: SimulatedDisk) => EngineLauncher

  constructor({ engine }: RunContext, { columnFamilies }: OperationList, random: Random) {
    this.#random = random
    this.#disk = new SimulatedDisk({ random, silentAfterEnd: true })
    this.launcherFor = (copy) => launcherOn(copy, engine, columnFamilies)
    this.launcher = this.launcherFor(this.#disk)
  }

  copy(): Promise<SimulatedDisk> {
    return Promise.resolve(this.#disk.fork({ random: this.#random }))
  }
}

/** The files of an engine that accesses them directly. Copies are changed on a simulated disk and written back. */
export class RealFiles implements EngineFiles {
  readonly launcher: EngineLauncher
  readonly #context: RunContext
  readonly #list: OperationList
  readonly #random: Random
  readonly #directory: string

  private constructor(context: RunContext, list: OperationList, random: Random, directory: string) {
    this.#context = context
    this.#list = list
    this.#random = random
    this.#directory = directory
    this.launcher = { open: () => this.#openEngine() }
  }

  static async create(context: RunContext, list: OperationList, random: Random): Promise<RealFiles> {
    return new RealFiles(context, list, random, await context.directory())
  }

  async copy(): Promise<SimulatedDisk> {
    const copy = new SimulatedDisk({ random: this.#random })
    // The lock of an open engine names this process, which is still alive, so no engine could open the copy.
    const tree = new Map([...(await this.#readStableTree())].filter(([path]) => !isPartOfLock(path)))
    await writeTree(copy, SIMULATED_DIRECTORY, tree)
    return copy
  }

  launcherFor(copy: SimulatedDisk): EngineLauncher {
    return {
      open: async () => {
        await writeTree(this.#context.env.disk, this.#directory, await readTree(copy, SIMULATED_DIRECTORY))
        return this.#openEngine()
      },
    }
  }

  /** Reads a consistent copy of the files. The engine may be compacting them, so it reads until two results are equal. */
  async #readStableTree(): Promise<FileTree> {
    let lastFingerprint: string | undefined
    for (let attempt = 1; ; attempt += 1) {
      try {
        const tree = await readTree(this.#context.env.disk, this.#directory, this.#context.heartbeat)
        const fingerprint = treeFingerprint(tree)
        if (fingerprint === lastFingerprint || attempt >= MAX_READ_ATTEMPTS) return tree
        lastFingerprint = fingerprint
      } catch (thrown) {
        // The engine has removed a file meanwhile.
        if (!SandboxError.is(thrown, 'DISK_NOT_FOUND') || attempt >= MAX_READ_ATTEMPTS) throw thrown
      }
    }
  }

  #openEngine() {
    const { columnFamilies } = this.#list
    return this.#context.engine.open({ directory: this.#directory, columnFamilies })
  }
}
