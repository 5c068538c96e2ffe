import { compareBytes } from '#base/bytes/bytes'
import type { Env } from '#base/env'
import type { RawEngineSpec, UserEngine } from '#database/cluster/engines/user-engine'
import { fitLimitsToBatch } from '#database/raw-engines/batch-limits'
import { ModuleRawEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineCapabilities, EngineModule } from '#database/raw-engines/module/storage-engine'
import { toStorageEngine } from '#database/raw-engines/module/to-storage-engine'
import { pseudoRandomText } from '#database/raw-engines/operations/bulk-operations'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { observeEngine, probeKey, probeBatch, type OpenTestedEngine } from './observe-engine'
import { engineErrorReason } from './operations/engine-error'
import { withEngineTimeout } from './operations/engine-launcher'
import type { TestedEngineView } from './run-events'

export interface ObservationOptions {
  readonly engine: RawEngineSpec
  readonly open: OpenTestedEngine
  readonly loadUserEngine: (engine: UserEngine) => Promise<EngineModule>
  readonly env: Pick<Env, 'clock' | 'disk'>
  /** A directory on the real disk. It must be empty for {@link writeBeforeKill}, and the same for {@link observeCapabilities}. */
  readonly directory: string
  /** Reports each experiment that could crash or block, before it begins. */
  readonly doing: (experiment: Text) => void
}

const killedDirectory = (directory: string) => `${directory}/killed`
const flushedDirectory = (directory: string) => `${directory}/flushed`
/** The time for which a second opening must block before the engine counts as locking its directory. */
const LOCK_WAIT_MS = 1_000
const VALUE_STEP_BYTES = 64 * 1024
/** The longest value that is tried on a basic engine. Such engines often rewrite one file at each put. */
const MAX_BASIC_VALUE_BYTES = 4 * 1024 * 1024

/**
 * References to all opened engines. Some are never closed, and Node 26 would end the process if the garbage collector
 * had to close their files.
 */
const retainedEngines: object[] = []

async function keepAlive<Engine extends object>(opening: Promise<Engine>): Promise<Engine> {
  const engine = await opening
  retainedEngines.push(engine)
  return engine
}

/** Writes a probe key without a flush, and one with it. Kill the process afterwards; {@link observeCapabilities} looks for them. */
export async function writeBeforeKill({ open, directory, doing }: ObservationOptions): Promise<void> {
  doing(text('engines.openAndWrite'))
  const flushed = await keepAlive(open({ directory: flushedDirectory(directory) }))
  await flushed
    .write(probeBatch)
    .then(() => flushed.flush())
    .catch(() => undefined)
  await keepAlive(open({ directory: killedDirectory(directory) }))
    .then((engine) => engine.write(probeBatch))
    .catch(() => undefined)
}

/**
 * Finds out by experiment what an engine can do, and yields the results so far after each step. Errors after the first
 * opening are left to the test runs, which explain them better. Kill the process afterwards, because the engine may
 * still be open.
 * @throws the error of an engine that does not open
 */
export async function* observeCapabilities(options: ObservationOptions): AsyncGenerator<TestedEngineView, void> {
  const { engine: spec, open, env, directory, doing } = options
  doing(text('engines.writeLosePower'))
  const firstDirectory = `${directory}/first`
  await env.disk.makeDirectory(`${firstDirectory}/data`)
  const { name, declared, missingMethods, supports, usesDisk, ...known } = await observeEngine(open, firstDirectory)
  let { observed } = known
  let notReopened: Text | undefined
  const currentView = (): TestedEngineView => {
    const { limits, ...capabilities } = { ...observed, ...declared }
    return {
      name,
      declared,
      missingMethods,
      observed,
      usesDisk,
      notReopened,
      unusedMethods: known.unusedMethods,
      missingSteps: known.missingSteps,
      basic: known.basic,
      ignoredCapabilities: known.ignoredCapabilities,
      supports: {
        ...supports,
        ...capabilities,
        limits: {
          ...fitLimitsToBatch({ ...supports.limits, ...observed.limits, ...limits }, declared.limits),
          ...(declared.atomicBatches === false && { maxBatchOperations: 1 }),
        },
      },
    }
  }
  yield currentView()
  // The capabilities of the built-in engines are already known.
  if (typeof spec === 'string') return

  /** Reopens the engine and returns whether it still has the probe key, or undefined after an error, which the runs report. */
  const keepsProbe = async (engineDirectory: string) => {
    try {
      const reopenedEngine = await keepAlive(open({ directory: engineDirectory }))
      const value = await reopenedEngine.get(probeKey)
      await reopenedEngine.close()
      return value !== undefined
    } catch (thrown) {
      notReopened ??= text('engines.notReopened', { reason: engineErrorReason(thrown) })
      return undefined
    }
  }
  doing(text('engines.writeOpenAgain'))
  const reopenOptions = { directory: `${directory}/closed` }
  const persistent = await keepAlive(open(reopenOptions))
    .then(async (engine) => {
      await engine.write(probeBatch)
      await engine.close()
      return keepsProbe(reopenOptions.directory)
    })
    .catch(() => undefined)
  if (persistent !== undefined) observed = { ...observed, persistent }
  doing(text('engines.openAfterKill'))
  const survivesProcessDeath = await keepsProbe(killedDirectory(directory))
  if (survivesProcessDeath !== undefined) observed = { ...observed, survivesProcessDeath }
  // Files that do not open show no durability, but an engine that has never promised it must still be tested without it.
  if (known.missingSteps?.includes('durable') === true && declared.durable === undefined)
    observed = { ...observed, durable: (await keepsProbe(flushedDirectory(directory))) ?? false }
  yield currentView()

  // The engine may fail to open with an additional column family.
  observed = { ...observed, limits: await observeLimits(options).catch(() => ({})) }
  yield currentView()

  // Skip the lock test if the engine cannot reopen its files: a second opening would fail even without a lock.
  if (persistent === undefined) return
  doing(text('engines.openTwice'))
  const locksDirectory = await observeLock(options, spec).catch(() => undefined)
  if (locksDirectory !== undefined) observed = { ...observed, locksDirectory }
  yield currentView()
}

/**
 * Finds the longest key and value that the engine accepts and reads back. A limit stays unknown if the engine corrupts
 * data instead of refusing it: that is a defect, which the runs find.
 */
async function observeLimits({ open, directory, doing }: ObservationOptions): Promise<EngineCapabilities['limits']> {
  // An engine may store the column family's name in each key.
  const columnFamily = 'f'.repeat(63)
  const engine = await keepAlive(open({ directory: `${directory}/limits`, columnFamilies: [columnFamily] }))
  const { maxKeyBytes, maxValueBytes } = engine.supports.limits
  const basic = engine instanceof ModuleRawEngine ? engine.basic : undefined
  // As text, the highest bytes are the longest.
  const storesText = basic?.storesText === true
  const observe = async (maxBytes: number, step: number, lengthsOf: (bytes: number) => readonly [number, number]) => {
    let isDamaged = false
    const maxAcceptedBytes = await findMaxAccepted(maxBytes, step, async (bytes) => {
      const [keyBytes, valueBytes] = lengthsOf(bytes)
      doing(text('engines.writeLongest', { keyBytes, valueBytes }))
      const key = new Uint8Array(keyBytes).fill(storesText ? 0xff : 0x61)
      const value = storesText ? new Uint8Array(valueBytes).fill(0xff) : pseudoRandomText(valueBytes)
      try {
        await engine.write(new RawWriteBatch().put(key, value, columnFamily))
        const storedValue = await engine.get(key, { columnFamily }).catch(() => undefined)
        isDamaged ||= storedValue === undefined || compareBytes(storedValue, value) !== 0
        await engine.write(new RawWriteBatch().delete(key, columnFamily))
        return true
      } catch {
        return false
      }
    })
    return isDamaged ? undefined : maxAcceptedBytes
  }
  const longestKey = await observe(maxKeyBytes, 1, (bytes) => [bytes, 1])
  const longestValue = await observe(
    basic ? Math.min(maxValueBytes, MAX_BASIC_VALUE_BYTES) : maxValueBytes,
    VALUE_STEP_BYTES,
    (bytes) => [1, bytes],
  )
  // Leave the engine open: if it has not really deleted the values, closing would save tens of megabytes.
  return {
    ...(longestKey !== undefined && { maxKeyBytes: longestKey }),
    ...(longestValue !== undefined && { maxValueBytes: longestValue }),
  }
}

/**
 * Finds the greatest accepted length by binary search, to within `step`. Returns undefined if even one byte is refused,
 * which is a different problem that the runs report.
 */
async function findMaxAccepted(
  maxBytes: number,
  step: number,
  accepts: (bytes: number) => Promise<boolean>,
): Promise<number | undefined> {
  if (await accepts(maxBytes)) return maxBytes
  if (!(await accepts(step))) return step > 1 ? findMaxAccepted(step, 1, accepts) : undefined
  let acceptedBytes = step
  let refusedBytes = maxBytes
  while (refusedBytes - acceptedBytes > step) {
    const middleBytes = acceptedBytes + step * Math.floor((refusedBytes - acceptedBytes) / 2 / step)
    if (await accepts(middleBytes)) acceptedBytes = middleBytes
    else refusedBytes = middleBytes
  }
  return acceptedBytes
}

/** Observes whether the engine locks its directory itself, without the lock of this program. */
async function observeLock(
  { env: { clock, disk }, loadUserEngine, directory }: ObservationOptions,
  spec: UserEngine,
): Promise<boolean> {
  const module = await loadUserEngine(spec)
  const sharedDirectory = `${directory}/twice`
  await disk.makeDirectory(sharedDirectory)
  const { settings = {} } = spec
  const options = { directory: sharedDirectory, columnFamilies: ['default'], disk, settings }
  const open = async () => keepAlive(toStorageEngine(await module.open(options), module.name, options))
  const startedMs = clock.monotonicMs()
  await open()
  // A slow opening is no evidence of a lock.
  const waitMs = LOCK_WAIT_MS + 2 * (clock.monotonicMs() - startedMs)
  const isRefused = open().then(
    () => false,
    () => true,
  )
  // A timeout counts as a lock, because an engine may wait for its lock instead of failing.
  return withEngineTimeout(clock, isRefused, undefined, waitMs).catch(() => true)
}
