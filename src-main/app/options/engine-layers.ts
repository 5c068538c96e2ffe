// A store has two layers of engines, and "--engine" names either, depending on the command. Their built-in names are
// easy to confuse: "rocksdb" is a raw engine, and "rocks" an Engine.

import { isRawEngineName, rawEngineNames } from '#database/model/raw-engine-names'
import { isBuiltInEngine, resolveEngineAlias } from '#database/model/rows/table-description'
import { usageError } from './parse-options'

/** Refuses the name of a built-in Engine where a raw engine is needed. @throws SandboxError INVALID_ARGUMENT */
export function refuseEngineName(name: string): void {
  if (isRawEngineName(name) || !isBuiltInEngine(resolveEngineAlias(name))) return
  throw usageError(
    `"${name}" names an Engine, which serves a region, and not a raw engine, which stores bytes.`,
    `Use ${rawEngineNames.join(', ')}, or a path such as ./my-engine.ts. To choose the Engine of a table, use "table create TABLE --engine ${name}".`,
  )
}

/** Refuses built-in names among the values of `--add-engine`, which are paths. @throws SandboxError INVALID_ARGUMENT */
export function checkAddedEngines(paths: readonly string[]): void {
  for (const path of paths) {
    if (isBuiltInEngine(resolveEngineAlias(path)))
      throw usageError(
        `Every store has the Engine "${path}" already.`,
        'Give --add-engine the path of your own Engine.',
      )
    if (isRawEngineName(path)) {
      throw usageError(
        `"${path}" names a raw engine, which stores bytes, and not an Engine, which serves a region.`,
        `Use --engine ${path}, or give --add-engine the path of your own Engine.`,
      )
    }
  }
}
