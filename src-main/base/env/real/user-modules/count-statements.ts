import Module from 'node:module'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { Clock } from '#base/env/time/clock'
import { addCounters } from '#base/statement-counters/add-counters'
import { StatementCounters, type OriginalSource } from '#base/statement-counters/statement-counters'
import type { SourceLine, StatementCoverage } from '#base/user-source'
import * as counterHooks from './counter-hooks'
import { addModuleHooks, originalPosition } from './import-user-module'
import { readLines } from './module-source'

/**
 * Makes Node add counters to the user's modules in this thread. Call it once, before they are imported.
 * @param onLongLoops is called from inside a loop, each second for as long as it runs
 */
export function countStatements(
  clock: Pick<Clock, 'monotonicMs'>,
  onLongLoops: (loops: readonly SourceLine[]) => void,
): StatementCoverage {
  addModuleHooks('counter-hooks.cjs', counterHooks)
  // Before Node 22.15, no hook gets the code of CommonJS files.
  const prototype = Module.prototype as unknown as { _compile(code: string, path: string, format?: string): unknown }
  const compile = prototype._compile
  prototype._compile = function (code, path, format) {
    const { href } = pathToFileURL(path)
    const isCounted = format !== 'module' && counterHooks.isOwnCode(href)
    return compile.call(this, isCounted ? addCounters(code, href, 'commonjs') : code, path, format)
  }
  return new StatementCounters(clock, sourceOf, onLongLoops)
}

function sourceOf(url: string): OriginalSource {
  const path = fileURLToPath(url)
  return { path, lines: readLines(path), originalPosition: (line, column) => originalPosition(url, line, column) }
}
