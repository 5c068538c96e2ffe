import { Emitter } from '#base/emitter'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { NodeConfig } from '../node/node-config'

/** Access to the files of users' modules. Paths are absolute, in the system's notation. */
export interface ModuleFiles {
  /** Returns a text that changes with the module, and with each file that it imports by a relative path. */
  versionOf(path: string): string
  /** Calls back when a module may have changed. Returns a function that stops watching. */
  watch(paths: readonly string[], onChange: () => void): () => void
}

/** Modules that have changed since some nodes have loaded them. */
export interface EngineEdit {
  readonly paths: readonly string[]
  readonly nodeIds: readonly NodeId[]
}

/** A line that the process of a node with a user's code has printed. */
export interface PrintedLine {
  readonly nodeId: NodeId
  readonly line: string
}

/** Returns the modules that a node loads: its added Engines, and a raw engine of the user. */
export const modulesOf = ({ addedEngines = [], engine }: NodeConfig): readonly string[] => [
  ...addedEngines,
  ...(typeof engine === 'object' && 'module' in engine ? [engine.module] : []),
]

/** Follows the user's modules in the nodes of a cluster: what they print, and whether their files have changed since. */
export class UserCode {
  readonly #files: ModuleFiles | undefined
  /** The version of each module at the last start of each node. */
  readonly #loaded = new Map<NodeId, ReadonlyMap<string, string>>()
  readonly #edits = new Emitter<EngineEdit | undefined>()
  readonly #output = new Emitter<PrintedLine>()
  /** Fires for each line that a node with a user's module prints. */
  readonly onOutput = this.#output.event
  #edit: EngineEdit | undefined
  #isWatched = false
  #stopWatching: (() => void) | undefined

  constructor(files: ModuleFiles | undefined) {
    this.#files = files
  }

  /** Whether any node has loaded a user's module. */
  get exists(): boolean {
    return this.#loaded.size > 0
  }

  /** The modules that nodes run in an older version. It is known only after {@link onEdit}. */
  get edit(): EngineEdit | undefined {
    return this.#edit
  }

  /** Watches the files, and calls back when {@link edit} changes. */
  onEdit(listener: (edit: EngineEdit | undefined) => void): void {
    this.#edits.event(listener)
    this.#isWatched = true
    this.#watch()
  }

  /** Notes that a node is about to load its modules. */
  noteStart(config: NodeConfig): void {
    const files = this.#files
    const paths = modulesOf(config)
    if (files === undefined || paths.length === 0) return
    this.#loaded.set(config.nodeId, new Map(paths.map((path) => [path, files.versionOf(path)])))
    this.#watch()
  }

  /** Notes that a node is down. It loads the present files when it starts again. */
  noteEnd(nodeId: NodeId): void {
    if (this.#loaded.has(nodeId)) this.#loaded.set(nodeId, new Map())
    if (this.#edit !== undefined) this.#compare()
  }

  print(nodeId: NodeId, line: string): void {
    this.#output.fire({ nodeId, line })
  }

  close(): void {
    this.#isWatched = false
    this.#stopWatching?.()
  }

  #watch(): void {
    const paths = new Set([...this.#loaded.values()].flatMap((versions) => [...versions.keys()]))
    if (!this.#isWatched || paths.size === 0) return
    this.#stopWatching?.()
    this.#stopWatching = this.#files?.watch([...paths], () => this.#compare())
    this.#compare()
  }

  #compare(): void {
    const outdated = [...this.#loaded].flatMap(([nodeId, versions]) =>
      [...versions].flatMap(([path, version]) => (this.#files?.versionOf(path) === version ? [] : { nodeId, path })),
    )
    const paths = [...new Set(outdated.map(({ path }) => path))]
    const edit = paths.length === 0 ? undefined : { paths, nodeIds: [...new Set(outdated.map(({ nodeId }) => nodeId))] }
    if (JSON.stringify(edit) === JSON.stringify(this.#edit)) return
    this.#edit = edit
    this.#edits.fire(edit)
  }
}
