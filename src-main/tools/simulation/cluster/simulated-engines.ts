import { SandboxError } from '#base/errors/sandbox-error'
import { visibleText } from '#base/strings/visible-text'
import type { LoadedEngine } from '#database/engine/added/guarded-engine'
import type { Region } from '#database/model/region'
import type { EngineModule } from '#database/raw-engines/module/storage-engine'
import { text } from '#locales/tools/lab-text'
import type { EngineNames } from './run-settings'

/** The engines that a user names. Paths are in the system's notation, and may be relative to the working directory. */
export interface EngineChoice {
  /** The raw engine: the path of a module, or `memory`. */
  readonly engine?: { readonly name: string; readonly settings?: EngineNames['engineSettings'] } | undefined
  readonly addedEngines?: readonly string[] | undefined
  /** Settings in addition to those of `engine`. All engines get both. */
  readonly settings?: EngineNames['engineSettings']
}

/** The loaded code of a user's engines. */
export interface EngineModules {
  readonly raw?: EngineModule | undefined
  readonly added?: readonly LoadedEngine[] | undefined
}

/** The engines that a user has given to simulations. */
export interface SimulatedEngines extends EngineModules {
  /** The settings with which a new run uses them. A recorded run has its own. */
  readonly settings: EngineNames
  /** Whether the raw engine cannot make a single write durable, so that only a Raft log protects the last writes. */
  readonly lacksSyncWrites?: boolean
}

/** Whether a run needs code of the user's. */
export const namesUserEngine = ({ rawEngine, addedEngines = [] }: EngineNames): boolean =>
  rawEngine !== undefined || addedEngines.length > 0

/**
 * Returns the modules that a run names, out of those that the user has given.
 * @throws SandboxError ENGINE_NOT_AVAILABLE if one is missing
 */
export function modulesOfRun({ rawEngine, addedEngines = [] }: EngineNames, given: EngineModules = {}): EngineModules {
  const missing = (name: string, option: string) =>
    new SandboxError('ENGINE_NOT_AVAILABLE', text('labErrors.engineNotGiven', { name: visibleText(name) }), {
      advice: text('labErrors.giveEngine', { option }),
    })
  if (rawEngine !== undefined && given.raw?.name !== rawEngine) throw missing(rawEngine, '--engine')
  const added = addedEngines.map((name) => {
    const loaded = given.added?.find(({ module }) => module.name === name)
    if (loaded === undefined) throw missing(name, '--add-engine')
    return loaded
  })
  return { raw: rawEngine === undefined ? undefined : given.raw, added }
}

/** Whether a region has a Raft group. The others have one replica, whose rows may be in a format of the user's. */
export const isReplicated = ({ storeEngine }: Pick<Region, 'storeEngine'>): boolean =>
  storeEngine === 'STORE_ENG_RAFT_STORE'

/** Whether the tables of a run are on an Engine that keeps only one replica. */
export const hasSingleReplicas = ({ tableEngine }: EngineNames, { added = [] }: EngineModules = {}): boolean =>
  added.some(({ module }) => module.name === tableEngine && module.replicated !== true)
