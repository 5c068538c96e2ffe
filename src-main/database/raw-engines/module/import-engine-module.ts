import { withoutFolders } from '../../../base/strings/command-name'
import { SandboxError } from '../../../base/errors/sandbox-error'
import type { EngineModule } from './storage-engine'
import { text } from '../../../words/database/text'
import type { Text } from '../../../words/text'
import { quoted } from '../../../base/strings/shell-words'

/**
 * Runs the module's code, with the rights of this process.
 *
 * @param path for messages; a part of the address is enough
 * @param address a URL
 * @throws SandboxError ENGINE_NOT_AVAILABLE
 */
export async function importEngineModule(path: string, address: string): Promise<EngineModule> {
  const refuse = (reason: Text, cause?: unknown, advice?: Text) =>
    new SandboxError('ENGINE_NOT_AVAILABLE', text('engineErrors.notLoaded', { path, reason }), {
      details: { path },
      cause,
      advice,
    })
  let exported: { readonly default?: Partial<EngineModule> }
  try {
    exported = (await import(/* @vite-ignore */ address)) as typeof exported
  } catch (cause) {
    // The message of Node names the file that imports it, which belongs to this program.
    const isMissing = [path, address].some((name) => String(cause).includes(`Cannot find module '${name}'`))
    if (isMissing) throw refuse(text('engineErrors.noFile'), cause)
    // Node does not say where.
    const advice =
      cause instanceof SyntaxError && address.startsWith('file:')
        ? text('engineErrors.findLine', { path: quoted(path) })
        : undefined
    throw refuse(
      text('engineErrors.quoted', { text: `${String(cause)}${placeIn(path, address, cause)}` }),
      cause,
      advice,
    )
  }
  const module = exported.default
  if (typeof module?.open !== 'function' || typeof module.name !== 'string') {
    throw refuse(text('engineErrors.noExport'))
  }
  return module as EngineModule
}

/** Browsers based on Chromium do not know the line of a syntax error. @returns ` (my-engine.mjs:63)`, or nothing */
function placeIn(path: string, address: string, thrown: unknown): string {
  // Firefox has `lineNumber`, Safari `line`.
  const error = Object(thrown) as Partial<Error & Record<'line' | 'lineNumber', number>>
  // A stack names an ES module by its URL, which has neither backslashes nor spaces.
  const after = (name: string) => error.stack?.split(`${name}:`)[1]
  const line = error.line ?? error.lineNumber ?? Number.parseInt(after(address) ?? after(path) ?? '')
  return line > 0 ? ` (${withoutFolders(path)}:${String(line)})` : ''
}
