import { ModuleSource } from '#base/env/real/user-modules/module-source'
import { watchBlocking } from '#base/env/real/user-modules/watch-blocking'
import type { LoadedEngine } from '#database/engine/added/guarded-engine'
import type { UpperEngineModule } from '#database/engine/added/upper-engine-module'
import { isAddedEngineName } from '#database/model/rows/table-description'
import { isUpperExport, loadFailed } from '#database/raw-engines/module/import-engine-module'
import { loadDefaultExport } from '#database/raw-engines/module/load-engine-module'
import { text } from '#locales/database/text'
import type { UserModules } from './added-engines'

/**
 * Loads the module of a user's Engine in Node. Its code runs with the rights of this process.
 * @throws SandboxError ENGINE_NOT_AVAILABLE
 */
export async function loadUpperEngine(path: string): Promise<LoadedEngine> {
  const exported = await loadDefaultExport(path)
  if (!isUpperExport(exported)) throw loadFailed(path, text('addedEngines.notUpper'))
  const module = exported as UpperEngineModule
  if (typeof module.name !== 'string' || !isAddedEngineName(module.name))
    throw loadFailed(path, text('addedEngines.invalidName'))
  return { module, source: new ModuleSource(path) }
}

/** The modules on this machine's disk. */
export const realUserModules: UserModules = {
  load: loadUpperEngine,
  sourceOf: (path) => new ModuleSource(path),
  watchBlocking,
}
