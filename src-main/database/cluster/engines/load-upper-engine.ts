import { ModuleSource } from '#base/env/real/user-modules/module-source'
import type { UpperEngineModule } from '#database/engine/added/upper-engine-module'
import { isAddedEngineName } from '#database/model/rows/table-description'
import { isUpperExport, loadFailed } from '#database/raw-engines/module/import-engine-module'
import { loadDefaultExport } from '#database/raw-engines/module/load-engine-module'
import { text } from '#locales/database/text'
import type { LoadUpperEngine } from './added-engines'

/** Loads the module of a user's Engine in Node. Its code runs with the rights of this process. */
export const loadUpperEngine: LoadUpperEngine = async (path) => {
  const exported = await loadDefaultExport(path)
  if (!isUpperExport(exported)) throw loadFailed(path, text('addedEngines.notUpper'))
  const module = exported as UpperEngineModule
  if (typeof module.name !== 'string' || !isAddedEngineName(module.name))
    throw loadFailed(path, text('addedEngines.invalidName'))
  return { module, source: new ModuleSource(path) }
}
