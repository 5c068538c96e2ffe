import { pathToFileURL } from 'node:url'
import { importUserModule, locateImportError } from '#base/env/real/user-modules/import-user-module'
import { importEngineModule, requireRawModule } from './import-engine-module'
import type { EngineModule } from './storage-engine'

/**
 * Loads the default export of a user's engine module in Node, from an absolute path in the system's notation.
 * @throws SandboxError the errors of {@link importEngineModule}
 */
export const loadDefaultExport = (path: string): Promise<unknown> =>
  importEngineModule(path, pathToFileURL(path).href, () => importUserModule(path), locateImportError)

/**
 * Loads the module of a raw engine.
 * @throws SandboxError ENGINE_NOT_AVAILABLE
 */
export const loadEngineModule = async (path: string): Promise<EngineModule> =>
  requireRawModule(path, await loadDefaultExport(path))
