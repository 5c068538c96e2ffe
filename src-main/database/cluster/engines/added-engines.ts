import { SandboxError } from '#base/errors/sandbox-error'
import { formatSourceLine, type UserSource } from '#base/user-source'
import {
  ANSWER_TIMEOUT_MS,
  GuardedEngine,
  type GuardedEngineOptions,
  type LoadedEngine,
} from '#database/engine/added/guarded-engine'
import { replicatedEngine } from '#database/engine/added/replicated-engine'
import type { RegisteredEngine } from '#database/engine/engine'
import type { NodeFault } from '#database/model/node-fault'
import type { OfferedEngine } from '#database/model/store'
import { loadFailed } from '#database/raw-engines/module/import-engine-module'
import type { AddedEngineSet, EngineDependencies } from '#database/store/store-node-options'
import { english, text } from '#locales/database/text'
import { isList, isText, type TextValue } from '#locales/text'
import type { NodeConfig } from '../node/node-config'
import { blockingModulesOf } from '../node/runnable-node'

/** Access to the modules of users' Engines. Paths are absolute, in the system's notation. */
export interface UserModules {
  /** Runs a module. @throws SandboxError ENGINE_NOT_AVAILABLE */
  load(path: string): Promise<LoadedEngine>
  sourceOf(path: string): UserSource
  /** Reports the stack of code that blocks the node's thread for `limitMs`. Returns a function that stops watching. */
  watchBlocking(limitMs: number, onBlocked: (stack: Error) => void): () => void
}

type NodeParts = Pick<GuardedEngineOptions, 'clock' | 'storeId' | 'probe' | 'settings' | 'onFailure'>

/** The limit for importing a module. It is generous, because all stores compile it while the cluster starts. */
const LOAD_TIMEOUT_MS = 3 * ANSWER_TIMEOUT_MS
const MAX_REPORTED_FAILURES = 3

/** The user's own Engines in one run of a store. Only the node's configuration names their files; no request does. */
export class AddedEngines implements AddedEngineSet {
  readonly #node: NodeParts
  /** The source of each module that has begun to run. The keys of all three maps are paths. */
  readonly #sources = new Map<string, UserSource>()
  readonly #loaded = new Map<string, LoadedEngine>()
  readonly #loadErrors = new Map<string, SandboxError>()
  readonly #engines: GuardedEngine[] = []
  #hasUserRawEngine = false
  #stopWatching: (() => void) | undefined

  constructor(node: NodeParts) {
    this.#node = node
  }

  /**
   * Loads the modules of a configuration, except for those that have blocked the last runs. It never rejects: a module that
   * does not load becomes a {@link fault}, and the store runs without it.
   * @param onBlocked gets an error with which the host must restart the store, because an engine does not leave a loop
   */
  async load(
    { addedEngines: paths = [], engine, blockingEngines = [] }: NodeConfig,
    modules: UserModules,
    onBlocked: (error: SandboxError) => void,
  ): Promise<void> {
    if (paths.length === 0) return
    this.#hasUserRawEngine = typeof engine === 'object'
    this.#stopWatching = modules.watchBlocking(ANSWER_TIMEOUT_MS, (stack) => {
      const error = this.#blockedError(stack)
      if (error !== undefined) onBlocked(error)
    })
    for (const path of paths) {
      try {
        const blocking = blockingEngines.find((error) => blockingModulesOf(error).includes(path))
        if (blocking !== undefined) throw SandboxError.deserialize(blocking)
        this.#sources.set(path, modules.sourceOf(path))
        const loaded = await this.#withinTimeLimit(path, modules.load(path))
        const { name } = loaded.module
        const isTaken = [...this.#loaded.values()].some(({ module }) => module.name === name)
        if (isTaken) throw loadFailed(path, text('addedEngines.nameTaken', { name }))
        this.#loaded.set(path, loaded)
      } catch (thrown) {
        this.#refuse(path, SandboxError.from(thrown, 'ENGINE_NOT_AVAILABLE'))
      }
    }
  }

  /** Fails the engines from which an uncaught error may come. Returns false if it may come from anywhere else. */
  absorbUncaught(thrown: unknown): boolean {
    const paths = this.#suspectsOf(thrown)
    for (const path of paths) {
      const engine = this.#engines.find(({ name }) => name === this.#loaded.get(path)?.module.name)
      if (engine !== undefined) engine.failAll(thrown)
      else
        this.#refuse(path, loadFailed(path, text('engineErrors.quoted', { text: SandboxError.from(thrown).message })))
    }
    return paths.length > 0
  }

  /** Stops looking for endless loops. Call it after the store has closed its engines. */
  stopWatching(): void {
    this.#stopWatching?.()
  }

  create(dependencies: EngineDependencies, raft: RegisteredEngine | undefined): readonly RegisteredEngine[] {
    return [...this.#loaded]
      .filter(([path]) => !this.#loadErrors.has(path))
      .map(([, loaded]) => {
        const { name, replicated } = loaded.module
        return this.#add({ ...this.#node, ...dependencies, name, loaded }, replicated === true ? raft : undefined)
      })
  }

  createStandIn(name: string, dependencies: EngineDependencies, raft: RegisteredEngine | undefined): RegisteredEngine {
    const isLoaded = [...this.#loaded].some(([path, { module }]) => module.name === name && !this.#loadErrors.has(path))
    const otherKind = text(raft === undefined ? 'addedEngines.nowReplicated' : 'addedEngines.noLongerReplicated', {
      name,
    })
    // A module that does not load cannot say its name, so any of them may be the missing engine.
    const loadErrors = isLoaded ? [new SandboxError('ENGINE_NOT_AVAILABLE', otherKind)] : [...this.#loadErrors.values()]
    return this.#add({ ...this.#node, ...dependencies, name, loaded: undefined, loadErrors }, raft)
  }

  reportLeadership(regionId: number, isLeader: boolean): void {
    for (const engine of this.#engines) engine.reportLeadership(regionId, isLeader)
  }

  offered(): readonly OfferedEngine[] {
    const modules = [...this.#loaded.values()].map(({ module }) => module)
    return this.#engines
      .filter(({ isRunning }) => isRunning)
      .map(({ name, transactions, isReplicated }) => ({
        name,
        hasTransactions: transactions !== undefined,
        isReplicated,
        isInMemory: !isReplicated && modules.some((module) => module.name === name && module.persistent === false),
      }))
  }

  /** The fault that the store reports while a module is not loaded, or an engine or one of its regions has failed. */
  get fault(): NodeFault | undefined {
    const errors = [...this.#loadErrors.values(), ...this.#engines.flatMap(({ failures }) => failures)]
    const reasons = errors
      .slice(0, MAX_REPORTED_FAILURES)
      .map((error) => english(withoutThrownMessage(error.text ?? error.message)))
    const regionIds = this.#engines.flatMap(({ failedRegionIds }) => failedRegionIds)
    return errors.length === 0 ? undefined : { kind: 'node-engine-failed', reason: reasons.join(' '), regionIds }
  }

  #refuse(path: string, error: SandboxError): void {
    if (this.#loadErrors.has(path)) return
    this.#loadErrors.set(path, error)
    this.#node.onFailure(error)
  }

  /** Returns the modules that have the most lines in an error's stack. If only a package has any, that is all of them. */
  #suspectsOf(thrown: unknown): readonly string[] {
    const sources = [...this.#sources]
    const counts = sources.map(([, source]) => source.countLinesIn(thrown))
    const maxCount = counts.reduce((max, count) => Math.max(max, count), 0)
    // This program throws nothing but errors.
    const isFromUser = !(thrown instanceof Error) || sources.some(([, source]) => source.lineOf(thrown) !== undefined)
    if (maxCount === 0 && (this.#hasUserRawEngine || !isFromUser)) return []
    return sources.filter((_, index) => counts[index] === maxCount).map(([path]) => path)
  }

  #blockedError(stack: Error): SandboxError | undefined {
    const paths = this.#suspectsOf(stack)
    const [line] = paths.map((path) => this.#sources.get(path)?.lineOf(stack))
    if (line === undefined) return undefined
    const description = text('addedEngines.blocked', {
      line: formatSourceLine(line),
      seconds: ANSWER_TIMEOUT_MS / 1000,
    })
    return new SandboxError('ENGINE_NOT_AVAILABLE', description, {
      details: { blockingModules: paths },
    })
  }

  #add(options: GuardedEngineOptions, raft: RegisteredEngine | undefined): RegisteredEngine {
    const engine = new GuardedEngine(raft === undefined ? options : { ...options, raft, listener: undefined })
    this.#engines.push(engine)
    return raft === undefined ? engine : replicatedEngine(engine, raft)
  }

  #withinTimeLimit(path: string, loading: Promise<LoadedEngine>): Promise<LoadedEngine> {
    return new Promise((resolve, reject) => {
      const reason = text('addedEngines.stillLoading', { seconds: LOAD_TIMEOUT_MS / 1000 })
      const timer = this.#node.clock.setTimer(LOAD_TIMEOUT_MS, () => reject(loadFailed(path, reason)))
      void loading.then(resolve, reject).finally(() => timer.cancel())
    })
  }
}

/** Shortens an engine's error to its class. Its message can quote rows, and faults reach assistants and saved clusters. */
function withoutThrownMessage(content: TextValue): TextValue {
  if (!isText(content)) return isList(content) ? content.map(withoutThrownMessage) : content
  // It has seen no rows yet, and there may be no table whose requests would show the message.
  if (content.parameters['method'] === 'createEngine') return content
  const parameters = Object.entries(content.parameters).map(
    ([name, value]) =>
      [
        name,
        name === 'error' ? `${/^\w*Error: /.exec(english(value))?.[0] ?? ''}…` : withoutThrownMessage(value),
      ] as const,
  )
  return { ...content, parameters: Object.fromEntries(parameters) }
}
