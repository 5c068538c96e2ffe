import * as z from 'zod/mini'
import { Emitter } from '#base/emitter'
import type { Disk } from '#base/env'
import { SerialQueue } from '#base/queues'
import { userEngineSchema, type UserEngine } from '#database/cluster/engines/user-engine'
import { parseJson } from '#database/cluster/validation'

export interface TrustedCodeParts {
  readonly disk: Pick<Disk, 'readFile' | 'replaceFile'>
  /** The path of the file with the trusted engines, in Disk's notation. */
  readonly path: string
  /** Asks the user whether an engine may run with all rights. Without it, no engine is remembered between starts. */
  readonly askPermission: ((engine: UserEngine) => Promise<boolean>) | undefined
}

/** The list of the user's engines that are allowed to run. Its entries never come from a page. */
export class TrustedCode {
  readonly #parts: TrustedCodeParts
  readonly #writeQueue = new SerialQueue()
  readonly #additions = new Emitter<UserEngine>()
  /** Fires after an engine has been added to the list. */
  readonly onAdd = this.#additions.event
  #engines: readonly UserEngine[]

  private constructor(parts: TrustedCodeParts, engines: readonly UserEngine[]) {
    this.#parts = parts
    this.#engines = engines
  }

  /** Loads the list. If its file is missing or damaged, the list is empty, so the user is asked again. */
  static async open(parts: TrustedCodeParts): Promise<TrustedCode> {
    return new TrustedCode(
      parts,
      parts.askPermission === undefined ? [] : await readTrustedEngines(parts).catch(() => []),
    )
  }

  /** The trusted engines. They are only ever added, so their positions are stable. */
  get list(): readonly UserEngine[] {
    return this.#engines
  }

  /** Adds an engine that the user has just named, unless it is known. */
  add(engine: UserEngine): void {
    if (this.indexOf(engine) >= 0) return
    this.#engines = [...this.#engines, engine]
    this.#additions.fire(engine)
  }

  /**
   * Returns whether an engine may run. It asks the user about a new engine, and remembers a yes.
   * @throws SandboxError DISK_* if the answer cannot be saved
   */
  async allow(engine: UserEngine): Promise<boolean> {
    const { askPermission, disk, path } = this.#parts
    if (this.indexOf(engine) >= 0) return true
    if (askPermission === undefined || !(await askPermission(engine))) return false
    this.add(engine)
    await this.#writeQueue.run(() => {
      const text = `${JSON.stringify({ version: 1, engines: this.#engines }, null, 2)}\n`
      return disk.replaceFile(path, new TextEncoder().encode(text))
    })
    return true
  }

  /**
   * Returns the position of an engine in the list, or -1. Other settings make it another engine, because the same code
   * may then do other things.
   */
  indexOf(engine: UserEngine): number {
    return this.#engines.findIndex((trustedEngine) => identityOf(trustedEngine) === identityOf(engine))
  }
}

const identityOf = (engine: UserEngine): string =>
  JSON.stringify(['command' in engine ? engine.command : engine.module, Object.entries(engine.settings ?? {}).sort()])

async function readTrustedEngines({ disk, path }: TrustedCodeParts): Promise<readonly UserEngine[]> {
  return parseJson(z.object({ engines: z.array(userEngineSchema) }), await disk.readFile(path), 'engines.json').engines
}
