import type { Disk } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk, type DiskEvent } from '#base/env/simulated'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { Text, TextValue } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import { engineErrorReason } from '../operations/engine-error'
import { isEngineFile, launcherOn, type EngineLauncher } from '../operations/engine-launcher'
import { EngineSession } from '../operations/engine-session'
import type { Finding } from '../run-events'
import { skipResources } from './applicable-runs'
import { hasCompaction, findGrowth } from './find-growth'
import { findUnreclaimedRecords, findUnreclaimedSpace } from './find-unreclaimed-space'
import {
  continueAfterErrors,
  deleteNewKeys,
  overwriteBatch,
  leakWorkloads,
  type LeakWorkloadName,
  type WorkloadRound,
} from './leak-workloads'
import type { ResourceMeter } from './machine-meter'
import type { RunContext, WorkbenchRun } from './run'

// Limits are far above what a correct engine needs, because engines differ. Most are numbers of disk operations, which do
// not depend on the machine.

/** The number of rounds in the leak check. Each overwrites the same keys, flushes and compacts. */
const ROUNDS = 60
const WARMUP_ROUNDS = 10
/** The number of new files or handles after the warm-up rounds that counts as a leak. */
const MAX_NEW_FILES = 20
/** The growth in the disk operations of an opening that counts as a leak. An opening can need several for each file. */
const MAX_NEW_OPERATIONS = 40

type LeakCheck = (meter: ResourceMeter, session: EngineSession, context: RunContext) => Promise<Finding | undefined>

/** The measurements that need the real machine, because a simulated disk cannot provide them. */
export interface MachineMeasurements {
  /** Creates a meter for an engine that accesses its files directly. */
  meter(disk: Disk, directory: string): ResourceMeter
  findMemoryLeak(context: RunContext): Promise<Finding | undefined>
  /** Returns a sentence for each resource that this system cannot measure. */
  describeUnmeasurable(isExecutable: boolean): Promise<readonly Text[]>
}

/**
 * Returns the run that looks for leaks: files, space or memory that grow although the data does not.
 * @param machine undefined in a browser, where only the simulated disk can be measured
 */
export const resourcesRun =
  (machine: MachineMeasurements | undefined): WorkbenchRun =>
  async (context) => {
    const { engine, isExecutable, doing, progress, report } = context
    const skippedRun = skipResources(engine)
    if (skippedRun !== undefined) return skippedRun
    if (!engine.usesDisk && machine === undefined) return { skipped: text('engines.noDisk') }
    const checks: ReadonlyArray<readonly [Text, LeakCheck]> = [
      [text('engines.overwriteKeys'), findFileLeaks],
      [text('engines.overwriteLarge'), findUnreclaimedSpace],
      ...Object.entries(leakWorkloads).map(([name, createWorkload]) =>
        growthCheck(text(`engines.${name as LeakWorkloadName}`), createWorkload),
      ),
      [text('engines.writeEmpty'), findUnreclaimedRecords],
      ...(engine.usesDisk ? [[text('engines.deleteNewKeys'), findKeptTombstones] as const] : []),
      ...(engine.usesDisk ? [[text('engines.continueAfterErrors'), findGrowthAfterErrors] as const] : []),
    ]
    let hasFinding = false
    for (const [index, [description, check]] of checks.entries()) {
      // The later checks would only find the same defect again.
      if (hasFinding && index > checks.findIndex(([, candidate]) => candidate === findUnreclaimedSpace)) break
      progress(index, checks.length + 1)
      doing(() => description)
      const checkFinding = await runCheck(context, machine, description, check)
      if (checkFinding !== undefined) report(checkFinding)
      hasFinding ||= checkFinding !== undefined
    }
    if (machine === undefined) return { checks: checks.length, notes: [text('engines.memoryNotMeasured')] }
    const memoryStep = text('engines.measureMemory')
    doing(() => memoryStep)
    try {
      const finding = await machine.findMemoryLeak(context)
      const isDiskSpaceLeak = english(finding?.title ?? '') === english(text('engines.keptSpace'))
      const lastStep = isDiskSpaceLeak ? text('engines.step.measure') : memoryStep
      if (finding !== undefined) report(withRoundSteps(finding, [text('engines.overwriteLarge'), 'flush'], lastStep))
    } catch (thrown) {
      report(errorFinding([text('engines.overwriteLarge'), memoryStep], memoryStep, thrown))
    }
    if (!engine.usesDisk) for (const gap of await machine.describeUnmeasurable(isExecutable)) context.reportGap(gap)
    return { checks: checks.length + 1 }
  }

async function runCheck(
  context: RunContext,
  machine: MachineMeasurements | undefined,
  description: Text,
  check: LeakCheck,
): Promise<Finding | undefined> {
  const { meter, place } = await meteredLauncher(context, machine)
  try {
    const session = await EngineSession.start(place)
    const finding = await check(meter, session, context)
    await session.close()
    const leakedHandles = meter instanceof MeteredDisk && check !== findGrowthAfterErrors ? meter.openFiles : 0
    const roundSteps = describeRound(description)
    if (finding !== undefined) return withRoundSteps(finding, roundSteps, text('engines.step.measure'))
    if (leakedHandles <= 0) return undefined
    const leak = {
      title: text('engines.leavesOpen', { count: leakedHandles }),
      expected: text('engines.openFileCount', { count: 0 }),
      actual: text('engines.openFileCount', { count: leakedHandles }),
    }
    return withRoundSteps(leak, roundSteps, text('engineErrors.close'))
  } catch (thrown) {
    return errorFinding([description], description, thrown)
  }
}

const describeRound = (description: Text): readonly TextValue[] => [
  description.id === 'engines.overwriteKeys' ? text('engines.step.overwrite') : description,
  'flush',
  'compact',
]

const errorFinding = (operations: readonly Text[], doing: Text, thrown: unknown): Finding => ({
  title: text('engines.whileTrying', { doing, reason: engineErrorReason(thrown) }),
  steps: [text('engines.open'), ...operations].map((operation) => ({ operation })),
})

/**
 * Adds steps to a finding: one round, a note that it repeats, and the final measurement. Listing all rounds would take
 * thousands of steps.
 */
const withRoundSteps = (finding: Finding, roundSteps: readonly TextValue[], lastStep: Text): Finding => ({
  ...finding,
  steps: [...roundSteps, text('engines.step.repeat'), lastStep].map((operation) => ({ operation })),
})

const growthCheck = (name: Text, createWorkload: () => WorkloadRound): readonly [Text, LeakCheck] => [
  name,
  (meter, session, context) => findGrowth(meter, session, context, createWorkload(), name),
]

/** Checks for growth while disk operations fail. Open files are not counted, because they are closed with the process. */
const findGrowthAfterErrors: LeakCheck = async (meter, session, context) => {
  if (!(meter instanceof MeteredDisk)) return undefined
  const name = text('engines.continueAfterErrors')
  return findGrowth(meter, session, context, continueAfterErrors(meter), name, ['files', 'usedBytes'])
}

/** Checks that compaction drops tombstones. It is only for engines on `disk`, because a library may leave its last level as it is. */
const findKeptTombstones: LeakCheck = async (meter, session, context) =>
  (await hasCompaction(meter, session.engine))
    ? findGrowth(meter, session, context, deleteNewKeys, text('engines.deleteNewKeys'), ['usedBytes'])
    : undefined

/** Prefers a simulated disk, whose operation counts do not depend on the machine. */
async function meteredLauncher(
  { engine, env: { disk }, directory }: RunContext,
  machine: MachineMeasurements | undefined,
): Promise<{ readonly meter: ResourceMeter; readonly place: EngineLauncher }> {
  if (engine.usesDisk || machine === undefined) {
    const meter = new MeteredDisk()
    return { meter, place: launcherOn(meter, engine, []) }
  }
  const path = await directory()
  return { meter: machine.meter(disk, path), place: { open: () => engine.open({ directory: path }) } }
}

class MeteredDisk extends SimulatedDisk implements ResourceMeter {
  openFiles = 0

  constructor() {
    const countEvent = ({ operation, error }: DiskEvent) => {
      if (error !== undefined) return
      if (operation === 'open' || operation === 'create') this.openFiles += 1
      if (operation === 'close') this.openFiles -= 1
    }
    super({ random: new SeededRandom(0), trace: countEvent })
  }

  usage() {
    const files = [...this.sparseFiles().keys()].filter(isEngineFile).length
    return Promise.resolve({ files, usedBytes: this.allocatedBytes, openFiles: this.openFiles })
  }

  fingerprint(): Promise<number> {
    return Promise.resolve(this.mutationCount)
  }
}

/** Reports an engine whose open files, files or cost of opening grow while the same keys are overwritten. */
async function findFileLeaks(
  meter: ResourceMeter,
  session: EngineSession,
  { doing }: RunContext,
): Promise<Finding | undefined> {
  const measure = async () => {
    const { files, openFiles } = await meter.usage()
    await session.close()
    const operationsBefore = meter.operationCount
    await session.open()
    return { files, openFiles, operations: meter.operationCount - operationsBefore }
  }
  let baseline = { files: 0, openFiles: 0, operations: 0 }
  for (let round = 1; round <= ROUNDS; round += 1) {
    doing(() => text('engines.overwriteRound', { round }))
    await session.engine.write(overwriteBatch(session.engine, 50, 100, round))
    await session.engine.get(Uint8Array.of(0x61, 0))
    await readFirstAfter(session.engine, Uint8Array.of(0x61))
    await session.engine.flush()
    await session.engine.compact()
    if (round === WARMUP_ROUNDS) baseline = await measure()
  }
  const finalUsage = await measure()
  const growthFinding = (
    metric: 'files' | 'openFiles' | 'openingOperations',
    before: number,
    after: number,
    maxGrowth: number,
  ): Finding | undefined =>
    after - before < maxGrowth
      ? undefined
      : {
          title: text('engines.grows', { what: text(`engines.${metric}`) }),
          expected: text('engines.before', { count: before, rounds: WARMUP_ROUNDS }),
          actual: text('engines.now', { count: after, rounds: ROUNDS }),
        }
  const leak = growthFinding('openFiles', baseline.openFiles, finalUsage.openFiles, MAX_NEW_FILES)
  if (leak !== undefined || !(await hasCompaction(meter, session.engine))) return leak
  return (
    growthFinding('files', baseline.files, finalUsage.files, MAX_NEW_FILES) ??
    growthFinding('openingOperations', baseline.operations, finalUsage.operations, MAX_NEW_OPERATIONS)
  )
}

async function readFirstAfter(engine: RawEngine, key: Uint8Array): Promise<void> {
  const iterator = engine.iterate({ range: { start: Uint8Array.from([...key, 0xff, 0xff]) }, limit: 1 })
  await iterator.next()
  await iterator.close()
}
