// A run repeats only if all that an engine waits for is simulated. Two checks refuse other engines: a look at their
// source, which also sees code that runs rarely, and a trial on a simulated disk, which also sees into packages.

import { resolve } from 'node:path'
import { ModuleSource } from '#base/env/real/user-modules/module-source'
import { simulatedEnv } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatSourceLine } from '#base/user-source'
import { loadUpperEngine } from '#database/cluster/engines/load-upper-engine'
import { EXECUTABLE_PREFIX } from '#database/cluster/engines/user-engine'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import type { LoadedEngine } from '#database/engine/added/guarded-engine'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { describeLackingSteps, stepsThatClusterLacks } from '#database/raw-engines/common/capability-names'
import { loadFailed } from '#database/raw-engines/module/import-engine-module'
import { loadEngineModule } from '#database/raw-engines/module/load-engine-module'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { EngineChoice, SimulatedEngines } from './simulated-engines'

/** An import of one of Node's modules for files, processes, networks or timers, or a call of a global that waits. */
const OUTSIDE_WORLD =
  /(?<=\b(?:from|import|require)[\s(]*['"])(?:node:)?(?:fs|sqlite|child_process|worker_threads|net|https?|timers)(?:\/promises)?(?=['"])|(?<![\w.#])(?:setTimeout|setInterval|setImmediate)(?=\()/

/**
 * Loads a user's engines in this thread, and checks that they can be simulated. Their code runs with the rights of this process.
 * @throws SandboxError ENGINE_NOT_SUPPORTED with the reason; ENGINE_NOT_AVAILABLE if a module does not load
 */
export async function loadSimulatedEngines(choice: EngineChoice): Promise<SimulatedEngines> {
  const { engine, addedEngines = [] } = choice
  const engineSettings = { ...choice.settings, ...engine?.settings }
  const isMemory = engine?.name === 'memory'
  const { raw, lacksSyncWrites = isMemory } =
    engine === undefined || isMemory ? {} : await loadRawEngine(engine.name, engineSettings)
  const added: LoadedEngine[] = []
  for (const path of addedEngines.map((each) => resolve(each))) {
    refuseOutsideWorld(path)
    const loaded = await loadUpperEngine(path)
    const { name } = loaded.module
    if (added.some(({ module }) => module.name === name))
      throw loadFailed(path, text('addedEngines.nameTaken', { name }))
    added.push(loaded)
  }
  const settings = {
    ...(isMemory && ({ engine: 'memory' } as const)),
    ...(raw !== undefined && { engine: undefined, rawEngine: raw.name }),
    ...(added.length > 0 && { addedEngines: added.map(({ module }) => module.name) }),
    ...(Object.keys(engineSettings).length > 0 && { engineSettings }),
  }
  return { raw, added, settings, lacksSyncWrites }
}

async function loadRawEngine(given: string, settings: Readonly<Record<string, string>>) {
  if (given.startsWith(EXECUTABLE_PREFIX)) throw refusal(given, text('labErrors.notSimulated.executable'))
  if (rawEngineNames.some((name) => name === given)) throw refusal(given, text('labErrors.notSimulated.native'))
  const path = resolve(given)
  refuseOutsideWorld(path)
  const module = await loadEngineModule(path)
  const simulation = simulatedEnv({ seed: 1 })
  const { disk } = simulation.addNode('trial')
  // No real folder can be below the module's file, so an engine that uses real files fails, and leaves none behind.
  const directory = toDiskPath(path)
  let lacksSyncWrites = false
  const tryEngine = async (): Promise<TextValue | undefined> => {
    const engine = await openModuleEngine(module, { disk, directory, settings })
    const lacking = stepsThatClusterLacks(engine.missingSteps)
    lacksSyncWrites = !engine.supports.syncWrites
    const key = Uint8Array.of(1)
    await engine.write(new RawWriteBatch().put(key, key))
    await engine.get(key)
    await engine.close({ flush: true })
    if (lacking.length > 0) return describeLackingSteps(engine.name, lacking)
    const hasFiles = disk.sparseFiles(`${directory}/data`).size > 0
    return hasFiles ? undefined : text('labErrors.notSimulated.noFiles')
  }
  let reason: TextValue | undefined = text('labErrors.notSimulated.waits')
  let hasEnded = false
  void tryEngine()
    .catch((thrown: unknown) => text('labErrors.notSimulated.fails', { reason: SandboxError.from(thrown).fullText }))
    .then((result) => {
      reason = result
      hasEnded = true
    })
  await simulation.clock.runUntil(() => hasEnded)
  if (reason !== undefined) throw refusal(path, reason)
  return { raw: module, lacksSyncWrites }
}

function refuseOutsideWorld(path: string): void {
  const found = new ModuleSource(path).find(OUTSIDE_WORLD)
  if (found !== undefined)
    throw refusal(path, text('labErrors.notSimulated.uses', { line: formatSourceLine(found), name: found.match }))
}

const refusal = (engine: string, reason: TextValue): SandboxError =>
  new SandboxError('ENGINE_NOT_SUPPORTED', text('labErrors.notSimulated.refused', { engine, reason }), {
    advice: text('labErrors.notSimulated.advice'),
  })
