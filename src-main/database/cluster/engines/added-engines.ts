import { SandboxError } from '#base/errors/sandbox-error'
import {
  ANSWER_TIMEOUT_MS,
  GuardedEngine,
  type GuardedEngineOptions,
  type LoadedEngine,
} from '#database/engine/added/guarded-engine'
import type { NodeFault } from '#database/model/node-fault'
import type { OfferedEngine } from '#database/model/store'
import { loadFailed } from '#database/raw-engines/module/import-engine-module'
import type { AddedEngineSet, EngineDependencies } from '#database/store/store-node-options'
import { english, text } from '#locales/database/text'

/**
 * Loads the module of a user's Engine from an absolute path in the system's notation.
 * @throws SandboxError ENGINE_NOT_AVAILABLE
 */
export type LoadUpperEngine = (path: string) => Promise<LoadedEngine>

type NodeParts = Pick<GuardedEngineOptions, 'clock' | 'storeId' | 'probe' | 'onFailure'>

/** The limit for importing a module. It is generous, because all stores compile it while the cluster starts. */
const LOAD_TIMEOUT_MS = 3 * ANSWER_TIMEOUT_MS
const MAX_REPORTED_FAILURES = 3

/** The user's own Engines in one run of a store. Only the node's configuration names their files; no request does. */
export class AddedEngines implements AddedEngineSet {
  readonly #node: NodeParts
  readonly #loaded = new Map<string, LoadedEngine>()
  readonly #loadErrors: SandboxError[] = []
  readonly #engines: GuardedEngine[] = []

  constructor(node: NodeParts) {
    this.#node = node
  }

  /** Loads the modules. It never rejects: a module that does not load becomes a {@link fault}, and the store runs without it. */
  async load(paths: readonly string[], loadEngine: LoadUpperEngine): Promise<void> {
    for (const path of paths) {
      try {
        const engine = await this.#withinTimeLimit(path, loadEngine(path))
        const { name } = engine.module
        if (this.#loaded.has(name)) throw loadFailed(path, text('addedEngines.nameTaken', { name }))
        this.#loaded.set(name, engine)
      } catch (thrown) {
        const error = SandboxError.from(thrown, 'ENGINE_NOT_AVAILABLE')
        this.#loadErrors.push(error)
        this.#node.onFailure(error)
      }
    }
  }

  create(dependencies: EngineDependencies): readonly GuardedEngine[] {
    return [...this.#loaded].map(([name, loaded]) => this.#add({ ...this.#node, ...dependencies, name, loaded }))
  }

  createStandIn(name: string, dependencies: EngineDependencies): GuardedEngine {
    return this.#add({ ...this.#node, ...dependencies, name, loaded: undefined })
  }

  offered(): readonly OfferedEngine[] {
    return this.#engines
      .filter(({ isRunning }) => isRunning)
      .map(({ name, transactions }) => ({ name, hasTransactions: transactions !== undefined }))
  }

  /** The fault that the store reports while a module is not loaded, or an engine or one of its regions has failed. */
  get fault(): NodeFault | undefined {
    const errors = [...this.#loadErrors, ...this.#engines.flatMap(({ failures }) => failures)]
    const reasons = errors.slice(0, MAX_REPORTED_FAILURES).map((error) => english(error.text ?? error.message))
    return errors.length === 0 ? undefined : { kind: 'node-engine-failed', reason: reasons.join(' ') }
  }

  #add(options: GuardedEngineOptions): GuardedEngine {
    const engine = new GuardedEngine(options)
    this.#engines.push(engine)
    return engine
  }

  #withinTimeLimit(path: string, loading: Promise<LoadedEngine>): Promise<LoadedEngine> {
    return new Promise((resolve, reject) => {
      const reason = text('addedEngines.stillLoading', { seconds: LOAD_TIMEOUT_MS / 1000 })
      const timer = this.#node.clock.setTimer(LOAD_TIMEOUT_MS, () => reject(loadFailed(path, reason)))
      void loading.then(resolve, reject).finally(() => timer.cancel())
    })
  }
}
