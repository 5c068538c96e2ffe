import { readFileSync } from 'node:fs'
import { isBuiltin, type InitializeHook, type LoadHook, type ResolveHook } from 'node:module'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { MessagePort } from 'node:worker_threads'
import { createPathsMatcher, getTsconfig } from 'get-tsconfig'
import { isTypeScript } from '#base/strings/is-typescript'
import { compileTypeScript } from './compile-typescript'
import { findImportedFile } from './find-imported-file'

// Node's module hooks for TypeScript, built as `typescript-hooks.cjs`. Node dictates the exported names. No hook reads
// the result of the next one, so they work both synchronously (`registerHooks`) and in their own thread (`register`).

/** The message that the hooks post for each file whose positions have changed in compilation. */
export type PostedSourceMap = readonly [url: string, json: string]

let sourceMapPort: MessagePort | undefined
const tsconfigCache = new Map<string, unknown>()

/** Receives the port for {@link PostedSourceMap}. */
export const initialize = ((port) => {
  sourceMapPort = port
}) satisfies InitializeHook<MessagePort>

/** Finds the imports of a TypeScript file as `tsc` does: `./log.js`, `./log` and `./log.ts` all name `log.ts`. */
export const resolve: ResolveHook = (specifier, context, next) => {
  const { parentURL = '', conditions } = context
  if (!isTypeScript(parentURL) || ![...conditions].includes('import')) return next(specifier, context)
  const targets = /^\.\.?(?:\/|$)/.test(specifier) ? [specifier] : aliasTargets(specifier, parentURL)
  const found = findImportedFile(targets, parentURL)
  if (found?.endsWith('.json') !== true) return next(found ?? specifier, context)
  return { url: new URL(found, parentURL).href, format: 'json', importAttributes: { type: 'json' }, shortCircuit: true }
}

/** Returns the URLs that a specifier can name, according to `paths` and `baseUrl` of the nearest `tsconfig.json`. */
function aliasTargets(specifier: string, parentURL: string): readonly string[] {
  if (isBuiltin(specifier) || parentURL.includes('/node_modules/')) return []
  const tsconfig = getTsconfig(fileURLToPath(new URL('.', parentURL)), 'tsconfig.json', tsconfigCache)
  const paths = (tsconfig && createPathsMatcher(tsconfig)?.(specifier)) ?? []
  // A path to declarations only gives a package its types.
  return paths.filter((path) => !/\.d\.[cm]?ts$/.test(path)).map((path) => pathToFileURL(path).href)
}

/** Loads TypeScript as an ES module, regardless of the nearest `package.json`. */
export const load: LoadHook = (url, context, next) => {
  if (!url.startsWith('file:') || !isTypeScript(url)) return next(url, context)
  // Unlike `readFileSync`, the decoder drops a byte order mark.
  const { code, map } = compileTypeScript(new TextDecoder().decode(readFileSync(new URL(url))), url)
  if (map !== undefined) sourceMapPort?.postMessage([url, map] satisfies PostedSourceMap)
  return { format: 'module', source: code, shortCircuit: true }
}
