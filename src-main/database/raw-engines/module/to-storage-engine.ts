import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { openAbstractLevel, type AbstractLevelDatabase } from '../abstract-level/abstract-level-engine'
import { engineFromBasic } from './basic-engine'
import { oneCallAtATime, withCallsThrough, type CallEngine } from './engine-calls'
import { engineFromDriver, type UserDriver } from './engine-from-driver'
import { withPrefixedFamilies } from './missing-steps'
import type { BasicEngine, OpenEngineOptions, StorageEngine } from './storage-engine'

const requiredMethods = ['get', 'write', 'scan', 'close']
const basicMethods = ['put', 'get', 'delete']

/**
 * Adapts the result of a module's `open` to a `StorageEngine`. Its methods show whether it is an engine, a basic one, a
 * driver or an abstract-level database.
 * @param callEngine makes each call of the engine's own methods
 * @throws SandboxError ENGINE_OPEN_FAILED if it is none of these; the error of a database that does not open
 */
export async function toStorageEngine(
  openResult: unknown,
  name: string,
  { disk, directory }: Pick<OpenEngineOptions, 'disk' | 'directory'>,
  callEngine: CallEngine = async (_method, call) => call(),
): Promise<StorageEngine> {
  const members = (openResult ?? {}) as Readonly<Record<string, unknown>>
  const missingOf = (methods: readonly string[]) => methods.filter((method) => typeof members[method] !== 'function')
  const adapt = (engine: StorageEngine) => {
    // An executable runs its calls in order by itself.
    const isSerial = engine.capabilities?.parallelCalls === false && engine.killProcess === undefined
    const called = withCallsThrough(engine, isSerial ? oneCallAtATime(callEngine) : callEngine)
    return engine.capabilities?.columnFamilies === false ? withPrefixedFamilies(called) : called
  }
  if (missingOf(['get', 'batch', 'iterator', 'keyEncoding']).length === 0) {
    const engine = await openAbstractLevel(openResult as AbstractLevelDatabase)
    await syncDirectoryTree(disk, directory)
    return adapt(engine)
  }
  if (missingOf(['get', 'write', 'openCursor', 'createSnapshot']).length === 0) {
    return adapt(engineFromDriver(openResult as UserDriver))
  }
  const lacksScans = (openResult as StorageEngine | undefined)?.capabilities?.scans === false
  const missingOfFull = missingOf(requiredMethods).filter((each) => each !== 'scan' || !lacksScans)
  if (missingOfFull.length === 0) return adapt(openResult as StorageEngine)
  const missing = members['put'] === undefined ? missingOfFull : missingOf(basicMethods)
  if (missing.length === 0) {
    const basic = openResult as BasicEngine
    const call = basic.capabilities?.parallelCalls === true ? callEngine : oneCallAtATime(callEngine)
    return withPrefixedFamilies(engineFromBasic(name, basic, call))
  }
  throw new SandboxError('ENGINE_OPEN_FAILED', text('engineErrors.noEngine', { name, methods: missing.join(', ') }))
}

/**
 * Syncs a directory and all below it. LevelDB does not sync the names of its first files (google/leveldb#189), so it
 * would not open after a power loss.
 */
async function syncDirectoryTree(disk: Disk, directory: string): Promise<void> {
  for (const { name, kind } of await disk.list(directory)) {
    if (kind === 'directory') await syncDirectoryTree(disk, `${directory}/${name}`)
  }
  await disk.syncDirectory(directory)
}
