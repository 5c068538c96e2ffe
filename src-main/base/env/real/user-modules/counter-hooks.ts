import type { LoadFnOutput, LoadHook } from 'node:module'
import { pathToFileURL } from 'node:url'
import { addCounters } from '#base/statement-counters/add-counters'

// Node's module hook that adds counters to a user's ES modules, built as `counter-hooks.cjs`. It runs after the hooks for
// TypeScript. The next hook answers at once with `registerHooks`, and with a promise in the thread of `register`.

/** Whether a file is the user's own code: neither a package nor a part of this program. */
export const isOwnCode = (url: string): boolean =>
  url.startsWith('file:') && !url.includes('/node_modules/') && !url.startsWith(`${pathToFileURL(__dirname).href}/`)

/** Adds the counters to an ES module of the user. */
export const load: LoadHook = (url, context, next) => {
  const withCounters = (loaded: LoadFnOutput): LoadFnOutput => {
    const { format, source } = loaded
    if (format !== 'module' || source === undefined || !isOwnCode(url)) return loaded
    const code = typeof source === 'string' ? source : new TextDecoder().decode(source)
    return { ...loaded, source: addCounters(code, url, 'module') }
  }
  const loaded = next(url, context)
  return loaded instanceof Promise ? loaded.then(withCounters) : withCounters(loaded)
}
