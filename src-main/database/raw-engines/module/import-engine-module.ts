import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { EngineModule } from './storage-engine'

/**
 * Imports a user's engine module of either layer, and returns its default export. The module's code runs with the rights of this process.
 * @param path the module's path, for error messages
 * @param url the module's URL
 * @param load imports the module, as Node or a browser does it
 * @param locateError finds the line of an error of `load`, such as `my-engine.ts:63`
 * @throws SandboxError ENGINE_NOT_AVAILABLE
 */
export async function importEngineModule(
  path: string,
  url: string,
  load: () => Promise<{ readonly default?: unknown }>,
  locateError: (thrown: unknown) => Promise<string | undefined> | string | undefined,
): Promise<unknown> {
  const moduleExports = await load().catch(async (cause: unknown) => {
    // Replace Node's message, which names the importing file of this program.
    const isMissing = [path, url].some((name) => String(cause).includes(`Cannot find module '${name}'`))
    if (isMissing) throw loadFailed(path, text('engineErrors.noFile'), cause)
    const location = await locateError(cause)
    const message = location === undefined ? String(cause) : `${String(cause)} (${location})`
    throw loadFailed(path, text('engineErrors.quoted', { text: message }), cause)
  })
  return moduleExports.default
}

/** Whether a default export is meant as an Engine of the upper layer, and not as a raw engine. */
export const isUpperExport = (exported: unknown): boolean =>
  typeof (exported as { readonly createEngine?: unknown } | undefined)?.createEngine === 'function'

/**
 * Checks that the default export of the module at `path` is a raw engine.
 * @throws SandboxError ENGINE_NOT_AVAILABLE
 */
export function requireRawModule(path: string, exported: unknown): EngineModule {
  const module = exported as Partial<EngineModule> | undefined
  if (typeof module?.open === 'function' && typeof module.name === 'string') return module as EngineModule
  throw loadFailed(path, text(isUpperExport(exported) ? 'addedEngines.notRaw' : 'engineErrors.noExport'))
}

/** Creates the error ENGINE_NOT_AVAILABLE for a module that does not load. */
export const loadFailed = (path: string, reason: Text, cause?: unknown): SandboxError =>
  new SandboxError('ENGINE_NOT_AVAILABLE', text('engineErrors.notLoaded', { path, reason }), {
    details: { path },
    cause,
    advice: /Cannot find package|not a valid package name|Package import specifier/.test(String(cause))
      ? text('engineErrors.packageOrAlias')
      : undefined,
  })
