import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { fitLimitsToBatch, MIN_BATCH_LIMITS } from '../batch-limits'
import { capabilityFlags, capabilityLimits, unknownNames } from '../common/capability-names'
import { ManagedRawEngine } from '../core/managed-raw-engine'
import { rawEngineLimits, type RawEngineLimits } from '../limits'
import { fromUserEngineOpenError } from '../native-errors'
import type { EngineOperation } from '../operations/operation'
import type { RawEngineOptions, RawEngineSupport } from '../raw-engine'
import { EngineDirectory } from './engine-directory'
import type { EngineWatcher } from './engine-watcher'
import { ModuleDriver, type ModuleSnapshot } from './module-driver'
import type { EngineCapabilities, EngineModule, OptionalMethod, StorageEngine } from './storage-engine'
import { toStorageEngine } from './to-storage-engine'

export interface OpenModuleEngineOptions extends RawEngineOptions {
  readonly disk: Disk
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** The capabilities that were observed, which apply where the engine declares none. */
  readonly observed?: Partial<EngineCapabilities> | undefined
  /** Called after each call that the engine has answered. */
  readonly onAnswer?: (() => void) | undefined
  /** Called before a batch is written in parts, because it is above the engine's limit. */
  readonly onBatchSplit?: (() => void) | undefined
  readonly watcher?: EngineWatcher | undefined
}

/** The raw engine that wraps a user's engine. */
export class ModuleRawEngine extends ManagedRawEngine<ModuleSnapshot> {
  /** The capabilities that the engine declares. */
  readonly declared: Partial<EngineCapabilities>
  /** The declared names that the program does not know, such as misspelled ones. */
  readonly ignoredCapabilities: readonly string[]
  /** The optional methods that the engine lacks, for which the program has a fallback. */
  readonly missingMethods: readonly OptionalMethod[]
  /** The methods of an adapted database or driver that the program never calls. */
  readonly unusedMethods: readonly string[]
  readonly #engine: StorageEngine
  readonly #driver: ModuleDriver

  constructor(driver: ModuleDriver, supports: RawEngineSupport, engine: StorageEngine) {
    super(driver.name, supports, driver)
    this.declared = engine.capabilities ?? {}
    this.ignoredCapabilities = [
      ...(engine.ignoredCapabilities ?? []),
      ...unknownNames(Object.keys(this.declared), [...capabilityFlags, 'limits', 'vary']),
      ...unknownNames(Object.keys(this.declared.limits ?? {}), capabilityLimits).map((name) => `limits.${name}`),
    ]
    this.missingMethods = optionalMethods.filter((method) => engine[method] === undefined)
    this.unusedMethods = engine.unusedMethods ?? []
    this.#engine = engine
    this.#driver = driver
  }

  protected override operationToReport(method: 'sync' | 'flush'): EngineOperation {
    const isEmulatedByWrite = this.missingMethods.includes('flush') || (method === 'sync' && this.supports.syncWrites)
    return isEmulatedByWrite ? { kind: 'write', changes: [], sync: true } : { kind: 'flush' }
  }

  /** Returns how many calls began inside the engine while it ran a write, since it was opened. */
  async countOverlaps(): Promise<number> {
    if (this.#engine.killProcess === undefined) return this.#driver.overlaps
    // Calls can wait in the pipe of an executable, so only its process knows.
    return (await this.#engine.countOverlaps?.()) ?? 0
  }

  /** Kills the engine's own process. An engine without one is closed without a flush. */
  async kill(): Promise<void> {
    try {
      await this.#engine.killProcess?.()
    } finally {
      await this.close({ flush: false })
    }
  }
}

const optionalMethods: readonly OptionalMethod[] = ['flush', 'compact', 'snapshot']

/**
 * Opens a user's engine in its directory, checks its capabilities, and wraps it as a raw engine.
 * @throws SandboxError ENGINE_NOT_AVAILABLE, ENGINE_LOCKED, ENGINE_OPEN_FAILED, INVALID_ARGUMENT, DISK_*
 */
export async function openModuleEngine(
  module: EngineModule,
  options: OpenModuleEngineOptions,
): Promise<ModuleRawEngine> {
  const { disk, settings = {}, observed = {}, onAnswer, watcher } = options
  const { name } = module
  const engineDirectory = await EngineDirectory.open(disk, options.directory, module, options.columnFamilies ?? [])
  const { directory, columnFamilies } = engineDirectory
  try {
    const openResult: unknown = await module.open({ directory, columnFamilies, disk, settings })
    const engine = await toStorageEngine(openResult, name, { disk, directory })
    await checkChoices(engine)
    await checkBatchLimits(engine)
    const supports = supportOf({ ...observed, ...engine.capabilities }, observed.limits)
    const driver = new ModuleDriver(
      name,
      engine,
      engineDirectory,
      disk,
      supports,
      onAnswer,
      watcher?.debuggerHooks,
      options.onBatchSplit,
    )
    return new ModuleRawEngine(driver, supports, engine)
  } catch (thrown) {
    await engineDirectory.release()
    throw fromUserEngineOpenError(name, thrown, directory)
  }
}

/** Closes the engine and throws if a setting in `vary` is not a list of choices. */
async function checkChoices(engine: StorageEngine): Promise<void> {
  for (const [name, choices] of Object.entries(engine.capabilities?.vary ?? {})) {
    if (Array.isArray(choices) && choices.length > 0) continue
    await engine.close()
    throw new SandboxError('ENGINE_OPEN_FAILED', text('engineErrors.noChoices', { name }))
  }
}

/** Closes the engine and throws if a batch limit is too low, or not a number. */
async function checkBatchLimits(engine: StorageEngine): Promise<void> {
  for (const name of ['maxBatchBytes', 'maxBatchOperations'] as const) {
    const min = MIN_BATCH_LIMITS[name]
    if ((engine.capabilities?.limits?.[name] ?? min) >= min) continue
    await engine.close()
    throw new SandboxError('ENGINE_OPEN_FAILED', text('engineErrors.lowBatchLimit', { name, min }))
  }
}

/** Completes an engine's capabilities with cautious defaults, with which the program flushes more often. */
function supportOf(known: Partial<EngineCapabilities>, observedLimits?: Partial<RawEngineLimits>): RawEngineSupport {
  return {
    persistent: known.persistent ?? true,
    survivesProcessDeath: known.survivesProcessDeath ?? false,
    syncWrites: known.syncWrites ?? false,
    nativeColumnFamilies: true,
    nativeDeleteRange: known.nativeDeleteRange ?? false,
    inspection: false,
    limits: fitLimitsToBatch({ ...rawEngineLimits, ...observedLimits, ...known.limits }, known.limits),
  }
}
