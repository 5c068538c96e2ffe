// Module hooks with which Node loads the TypeScript files of src-main itself; see `loadedByNode` in vitest.config.ts.
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
// Tests of the page replace the global one.
import { URL } from 'node:url'

const program = new URL('../../src-main/', import.meta.url).href
/** Our imports take names from package.json, which Node does not offer for JSON. */
const manifest = new URL('../../package.json?named', import.meta.url).href

/**
 * Adds the endings that our imports leave out.
 * @type {import('node:module').ResolveHook}
 */
export function resolve(specifier, context, nextResolve) {
  if (specifier.startsWith('.') && context.parentURL?.startsWith(program)) {
    if (specifier.endsWith('/package.json')) return { url: manifest, shortCircuit: true }
    const candidates = ['.ts', '/index.ts', '.js'].map((ending) => new URL(specifier + ending, context.parentURL))
    const found = candidates.find((url) => existsSync(url))
    if (found !== undefined) return { url: found.href, shortCircuit: true }
  }
  return nextResolve(specifier, context)
}

/**
 * Replaces types by spaces, so that stack traces need no source maps.
 * @type {import('node:module').LoadHook}
 */
export function load(url, context, nextLoad) {
  const read = () => readFileSync(new URL(url), 'utf8')
  if (url.startsWith(program) && url.endsWith('.ts')) {
    const { transformSync } = createRequire(import.meta.url)('amaro')
    return { format: 'module', source: transformSync(read(), { mode: 'strip-only' }).code, shortCircuit: true }
  }
  if (url === manifest) {
    return { format: 'module', source: `export const { name, version, dependencies } = ${read()}`, shortCircuit: true }
  }
  return nextLoad(url, context)
}
