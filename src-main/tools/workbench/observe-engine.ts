import type { Disk } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk } from '#base/env/simulated'
import type { EngineWatcher } from '#database/raw-engines/module/engine-watcher'
import { ModuleRawEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineCapabilities } from '#database/raw-engines/module/storage-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { TestedEngine } from './runs/run'

/** A function that opens the engine under test, optionally with capabilities that experiments have found. */
export type OpenTestedEngine = (options: {
  readonly directory: string
  readonly columnFamilies?: readonly string[] | undefined
  readonly disk?: Disk | undefined
  readonly onProcess?: EngineWatcher['onProcess']
  /** The observed values for capabilities that the engine does not declare. */
  readonly observed?: Partial<EngineCapabilities>
}) => Promise<RawEngine>

/** The key, and also the value, that the capability experiments write. */
export const probeKey = new TextEncoder().encode('probe')
export const probeBatch = new RawWriteBatch().put(probeKey, probeKey)

/**
 * Finds out whether an engine accesses its files through `disk`, and then whether it obeys `sync`. It ignores errors
 * after the first opening, which the runs report.
 * @param directory must contain an empty `data` folder, in case the engine does not use `disk`
 * @param mayWrite if false, the result has only what an opening shows
 * @throws the error of an engine that does not open
 */
export async function observeEngine(open: OpenTestedEngine, directory: string, mayWrite = true): Promise<TestedEngine> {
  const disk = new SimulatedDisk({ random: new SeededRandom(1), fileSystem: 'ext4' })
  const openOptions = { directory, disk, observed: { syncWrites: true } }
  const engine = await open(openOptions)
  const { name, supports } = engine
  const isModule = engine instanceof ModuleRawEngine
  const declared = isModule ? engine.declared : supports
  const {
    missingMethods = [],
    unusedMethods = [],
    ignoredCapabilities = [],
    missingSteps,
    basic,
  } = isModule ? engine : {}
  const known = { name, declared, missingMethods, unusedMethods, ignoredCapabilities, missingSteps, basic, open }
  if (mayWrite) await engine.write(probeBatch, { sync: supports.syncWrites }).catch(() => undefined)
  // A user's engine has its files in `data`; the rest belongs to this program.
  const usesDisk = () =>
    disk.sparseFiles(`${directory}/data`).size > 0 ||
    [...disk.sparseFiles().keys()].some((path) => path.endsWith('/image'))
  if (!mayWrite || !usesDisk() || !supports.syncWrites) {
    await engine.close({ flush: mayWrite }).catch(() => undefined)
    const declaresSyncWrites = declared.syncWrites ?? false
    return { ...known, observed: {}, usesDisk: usesDisk(), supports: { ...supports, syncWrites: declaresSyncWrites } }
  }
  disk.crash({ writes: 'none', names: 'none' })
  const syncWrites = await open(openOptions)
    .then(async (reopenedEngine) => (await reopenedEngine.get(probeKey)) !== undefined)
    // An engine that cannot reopen has a defect, which says nothing about this capability.
    .catch(() => undefined)
  return {
    ...known,
    usesDisk: true,
    observed: syncWrites === undefined ? {} : { syncWrites },
    supports: { ...supports, syncWrites: declared.syncWrites ?? syncWrites ?? false },
  }
}
