import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { fitLimitsToBatch, MIN_BATCH_LIMITS } from '../batch-limits'
import { capabilityFlags, capabilityLimits, unknownNames, type EngineStep } from '../common/capability-names'
import { ManagedRawEngine } from '../core/managed-raw-engine'
import { rawEngineLimits, type RawEngineLimits } from '../limits'
import { fromUserEngineError, fromUserEngineOpenError } from '../native-errors'
import type { EngineOperation } from '../operations/operation'
import type { RawEngineOptions, RawEngineSupport } from '../raw-engine'
import type { RocksInspection } from '../raw-engine-properties'
import { inspectionOfParts } from './described-files'
import type { CallEngine } from './engine-calls'
import { EngineDirectory } from './engine-directory'
import type { EngineWatcher } from './engine-watcher'
import { missingStepsOf, WrittenKeys } from './missing-steps'
import { ModuleDriver, type ModuleSnapshot } from './module-driver'
import type { EngineCapabilities, EngineModule, OptionalMethod, StorageEngine } from './storage-engine'
import { toStorageEngine } from './to-storage-engine'

export interface OpenModuleEngineOptions extends RawEngineOptions {
  readonly disk: Disk
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** The capabilities that were observed, which apply where the engine declares none. */
  readonly observed?: Partial<EngineCapabilities> | undefined
  /** Makes each call of the engine's own methods, so that a test can name the one that does not answer. */
  readonly callEngine?: CallEngine | undefined
  /** The keys that stand in for the scans of an engine without them. Default: those of this opening's writes. */
  readonly writtenKeys?: WrittenKeys | undefined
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
  /** The steps that the engine does not declare. */
  readonly missingSteps: readonly EngineStep[]
  readonly basic: StorageEngine['basic']
  /** The methods of an adapted database or driver that the program never calls. */
  readonly unusedMethods: readonly string[]
  readonly #engine: StorageEngine
  readonly #driver: ModuleDriver
  /** The running call of `describeFiles`. Callers share it, so that an engine that never answers gets no second one. */
  #describing: Promise<RocksInspection> | undefined

  constructor(driver: ModuleDriver, supports: RawEngineSupport, engine: StorageEngine) {
    super(driver.name, supports, driver)
    this.declared = engine.capabilities ?? {}
    this.ignoredCapabilities = [
      ...(engine.ignoredCapabilities ?? []),
      ...unknownNames(Object.keys(this.declared), [...capabilityFlags, 'limits', 'vary']),
      ...unknownNames(Object.keys(this.declared.limits ?? {}), capabilityLimits).map((name) => `limits.${name}`),
    ]
    this.missingMethods = optionalMethods.filter((method) => engine[method] === undefined)
    this.missingSteps = missingStepsOf(engine)
    this.basic = engine.basic
    this.unusedMethods = engine.unusedMethods ?? []
    this.#engine = engine
    this.#driver = driver
  }

  protected override operationToReport(method: 'sync' | 'flush'): EngineOperation {
    const isEmulatedByWrite = this.missingMethods.includes('flush') || (method === 'sync' && this.supports.syncWrites)
    return isEmulatedByWrite ? { kind: 'write', changes: [], sync: true } : { kind: 'flush' }
  }

  /** Bypasses `callDriver`, because a failure must not stop the store, and `close` must not wait for a picture. */
  override async inspect(): Promise<RocksInspection> {
    if (this.#engine.describeFiles === undefined) return super.inspect()
    this.assertUsable()
    this.#describing ??= this.#describeFiles().finally(() => (this.#describing = undefined))
    return this.#describing
  }

  async #describeFiles(): Promise<RocksInspection> {
    try {
      return inspectionOfParts(await this.#engine.describeFiles?.(), this.#driver.columnFamilies)
    } catch (thrown) {
      throw fromUserEngineError(this.name, thrown, 'describeFiles', this.#driver.directory)
    }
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
  const { disk, settings = {}, observed = {}, callEngine, writtenKeys = new WrittenKeys(), watcher } = options
  const { name } = module
  const engineDirectory = await EngineDirectory.open(disk, options.directory, module, options.columnFamilies ?? [])
  const { directory, columnFamilies } = engineDirectory
  try {
    const open = () => module.open({ directory, columnFamilies, disk, settings })
    const openResult: unknown = await (callEngine?.('open', open) ?? open())
    const adapted = await toStorageEngine(openResult, name, { disk, directory }, callEngine)
    const engine = adapted.capabilities?.scans === false ? writtenKeys.withScans(adapted) : adapted
    try {
      checkChoices(engine.capabilities?.vary)
      checkBatchLimits(engine)
    } catch (thrown) {
      await engine.close()
      throw thrown
    }
    const supports = {
      ...supportOf({ ...observed, ...engine.capabilities }, observed.limits),
      userMethods: { describeFiles: engine.describeFiles !== undefined, compact: engine.compact !== undefined },
    }
    const driver = new ModuleDriver(
      name,
      engine,
      engineDirectory,
      disk,
      supports,
      watcher?.debuggerHooks,
      options.onBatchSplit,
    )
    return new ModuleRawEngine(driver, supports, engine)
  } catch (thrown) {
    await engineDirectory.release()
    throw fromUserEngineOpenError(name, thrown, directory)
  }
}

/** Checks that each varied setting is a list of choices. @throws SandboxError ENGINE_OPEN_FAILED */
export function checkChoices(vary: EngineCapabilities['vary'] = {}): void {
  for (const [name, choices] of Object.entries(vary)) {
    if (Array.isArray(choices) && choices.length > 0) continue
    throw new SandboxError('ENGINE_OPEN_FAILED', text('engineErrors.noChoices', { name }))
  }
}

/** Throws if a batch limit is too low, or not a number. */
function checkBatchLimits(engine: StorageEngine): void {
  for (const name of ['maxBatchBytes', 'maxBatchOperations'] as const) {
    const min = MIN_BATCH_LIMITS[name]
    if ((engine.capabilities?.limits?.[name] ?? min) >= min) continue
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
    limits: {
      ...fitLimitsToBatch({ ...rawEngineLimits, ...observedLimits, ...known.limits }, known.limits),
      ...(known.atomicBatches === false && { maxBatchOperations: 1 }),
    },
  }
}
