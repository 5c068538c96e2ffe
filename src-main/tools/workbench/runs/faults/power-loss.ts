// Tests the crash consistency of an engine on the simulated disk.
//
// The operations run once, and the disk is copied before each of its changes. Each copy is crashed in several ways, and
// the engine must recover a prefix of the writes that includes all durable ones. Each different result then loses the
// power again: during the recovery, and after further writes.

import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk, type CrashOptions, type DiskEvent } from '#base/env/simulated'
import { type EngineOperation, type OperationList, makesDurable } from '#database/raw-engines/operations/operation'
import { formatOperation } from '#database/raw-engines/operations/operation-text'
import { text } from '#locales/tools/workbench-text'
import { packCrashImage } from '#tools/workbench/crash-image'
import { readContent, type EngineContent } from '#tools/workbench/operations/content'
import { engineErrorReason } from '#tools/workbench/operations/engine-error'
import { withEngineTimeout, launcherOn, SIMULATED_DIRECTORY } from '#tools/workbench/operations/engine-launcher'
import { EngineSession } from '#tools/workbench/operations/engine-session'
import { isListOfSyncs } from '#tools/workbench/operations/generate-syncs'
import { itemOfSeed } from '#tools/workbench/operations/swarm'
import { faultWorkloads } from '#tools/workbench/operations/workloads'
import { WriteHistory } from '#tools/workbench/operations/write-history'
import { readTree } from '#tools/workbench/recording/file-tree'
import { exactFileKey } from '#tools/workbench/recording/sparse-file'
import type { Failure } from '#tools/workbench/run-events'
import { searchAtomicBatches } from '../atomic-batches'
import { powerLossCrashContext } from '../crash-context'
import { skipUnlessSimulated, type RunContext, type WorkbenchRun } from '../run'
import type { CaseAttempt } from '../search'
import {
  recoveryFailure,
  describeCrashPoint,
  generateWrites,
  powerLossKinds,
  processCrash,
  failUnlessEmpty,
  checkContent,
  totalLoss,
  type CrashPoint,
} from './crash-point'
import { describeWritesAfterRecovery, writesAfterRecovery } from './second-power-loss'

/** The kinds of list for consecutive seeds. */
const workloads = [...faultWorkloads, 'many-syncs', 'many-syncs'] as const

/** Simulates a power loss before each change of the disk, and a second one during or after the recovery. */
export const powerLoss: WorkbenchRun = async (context) => {
  const skipOutcome = skipUnlessSimulated(context.engine)
  if (skipOutcome !== undefined) return skipOutcome
  const { declared, observed } = context.engine
  // The run flushes such an engine after each write with `sync`, which hides the loss.
  if (declared.syncWrites === undefined && observed.syncWrites === false)
    context.reportGap(text('engines.mayLoseSynced'))
  return searchAtomicBatches(context, {
    name: 'power-loss',
    seedsPerRound: workloads.length,
    generate: (random, seed) => generateWrites(random, itemOfSeed(workloads, seed), context.engine.supports.limits),
    attempt: (list, seed) => new PowerLossTest(context, list, seed).run(),
  })
}

/** The number of crash states up to which each gets every list of later writes. With more, each gets one list, to save time. */
const MAX_FULLY_TESTED_STATES = 20
/** The size of the files above which only a share of the crash states get a second power loss, to save time. */
const LARGE_STATE_BYTES = 64 * 1024
const LARGE_STATE_SHARE = 0.2

/** The disk after a power loss, and the content that the engine recovers from it. Many crash points share one state. */
interface CrashState {
  readonly disk: SimulatedDisk
  readonly content: EngineContent
  /** The number of disk changes that the recovery makes. */
  readonly recoveryChanges: number
  /** The writes that the engine may contain. It must contain the first `minWrites` of them. */
  readonly history: WriteHistory
  readonly minWrites: number
  readonly explain: (failure: Failure) => Failure
}

/** Crashes the disk, and returns a function that packs the files as they are now, even if the engine changes them later. */
function losePower(disk: SimulatedDisk, loss?: CrashOptions): Failure['packCrashImage'] {
  const fates = disk.crashAndExplain(loss)
  // The copy is only read, so it must not take numbers from the test's seed.
  const crashedDisk = disk.fork({ random: new SeededRandom(0) })
  return async () => packCrashImage(SIMULATED_DIRECTORY, await readTree(crashedDisk, SIMULATED_DIRECTORY), fates)
}

class PowerLossTest {
  readonly #context: RunContext
  readonly #list: OperationList
  readonly #seed: number
  readonly #random: SeededRandom
  readonly #testsOnlySyncs: boolean
  readonly #history = new WriteHistory()
  readonly #crashPoints: CrashPoint[] = []
  readonly #crashStates = new Map<string, CrashState>()

  constructor(context: RunContext, list: OperationList, seed: number) {
    this.#context = context
    this.#list = list
    this.#seed = seed
    this.#testsOnlySyncs = isListOfSyncs(list)
    this.#random = new SeededRandom(seed)
  }

  async run(): Promise<CaseAttempt> {
    let checks = 0
    let failure = await this.#recordCrashPoints()
    for (const crashPoint of this.#crashPoints) {
      const isSynced = crashPoint.disk.unsyncedFiles().length === 0
      const losses = this.#testsOnlySyncs ? [totalLoss] : [processCrash, ...powerLossKinds]
      for (const loss of isSynced ? [processCrash] : losses) {
        if (failure !== undefined) break
        checks += 1
        failure = await this.#testCrash(crashPoint, loss)
      }
    }
    if (this.#testsOnlySyncs) return { checks, failure }
    for (const [index, crashState] of [...this.#crashStates.values()].entries()) {
      if (failure !== undefined) break
      if (crashState.disk.allocatedBytes > LARGE_STATE_BYTES && !this.#random.chance(LARGE_STATE_SHARE)) continue
      checks += 1
      await this.#prepareForCrash(crashState.explain)
      failure = await this.#testCrashDuringRecovery(crashState)
      for (const [turn, operations] of writesAfterRecovery.entries()) {
        if (this.#crashStates.size > MAX_FULLY_TESTED_STATES && index % writesAfterRecovery.length !== turn) continue
        checks += 1
        failure ??= await this.#testCrashAfterRecovery(crashState, operations)
      }
      failure &&= crashState.explain(failure)
    }
    return { checks, failure }
  }

  /** Runs the operations once, and keeps a copy of the disk at each crash point. */
  async #recordCrashPoints(): Promise<Failure | undefined> {
    let at = -1
    let resolvedWrites = 0
    let durable = 0
    const keep = (nextEvent?: DiskEvent) => {
      const begunWrites = this.#history.length
      if (this.#testsOnlySyncs && (nextEvent !== undefined || durable < begunWrites)) return
      this.#crashPoints.push({ disk: this.#fork(disk), nextEvent, at, begunWrites, resolvedWrites, durable })
    }
    const { fileSystem } = this.#context
    const disk = new SimulatedDisk({ random: this.#random, fileSystem, silentAfterEnd: true, beforeMutation: keep })
    try {
      const session = await this.#startSession(disk, this.#list)
      for (const operation of this.#list.operations) {
        at += 1
        this.#context.doing(() => formatOperation(operation))
        if (operation.kind === 'write') this.#history.write(operation.changes)
        if (operation.kind === 'reopen') {
          await this.#withTimeout(session.close())
          durable = this.#history.length
          await this.#withTimeout(session.open(operation.adding))
        } else await this.#withTimeout(session.run(operation))
        resolvedWrites = this.#history.length
        if (makesDurable(operation)) durable = resolvedWrites
        keep()
      }
      await this.#withTimeout(session.close({ flush: false }))
      return undefined
    } catch (thrown) {
      return { title: engineErrorReason(thrown), at }
    }
  }

  async #testCrash(crashPoint: CrashPoint, loss: CrashOptions): Promise<Failure | undefined> {
    const { at, begunWrites, resolvedWrites, durable } = crashPoint
    const disk = this.#fork(crashPoint.disk)
    const packImage = losePower(disk, loss)
    const isProcessCrash = loss === processCrash
    const minWrites = isProcessCrash && this.#context.engine.supports.survivesProcessDeath ? resolvedWrites : durable
    const history = this.#history.prefix(begunWrites)
    const explain = (failure: Failure): Failure => {
      const details = [...describeCrashPoint(crashPoint, isProcessCrash), ...(failure.details ?? [])]
      const lostNames = [...disk.lostNames, ...(failure.lostNames ?? [])]
      return { ...failure, at, details, lostNames, packCrashImage: failure.packCrashImage ?? packImage }
    }
    const diskFingerprint = [...disk.sparseFiles()]
      .map(([path, content]) => `${path} ${exactFileKey(content)}`)
      .sort()
      .join('\n')
    let crashState = this.#crashStates.get(diskFingerprint)
    if (crashState === undefined) {
      await this.#prepareForCrash(explain)
      let recoveryChanges = 0
      const countChange = () => {
        recoveryChanges += 1
      }
      const content = await this.#recoverAndRead(
        disk.fork({ random: this.#random, silentAfterEnd: true, beforeMutation: countChange }),
      )
      if ('title' in content) return failUnlessEmpty(this.#context, history.hadData(minWrites), explain(content))
      crashState = { disk, content, recoveryChanges, history, minWrites, explain }
      this.#crashStates.set(diskFingerprint, crashState)
    }
    const failure = checkContent(history, minWrites, crashState.content)
    return failure && explain(failure)
  }

  async #testCrashDuringRecovery({
    disk,
    recoveryChanges,
    history,
    minWrites,
  }: CrashState): Promise<Failure | undefined> {
    if (recoveryChanges === 0) return undefined
    const recoveringDisk = this.#fork(disk)
    const crashReached = new Promise<void>((onCrash) => {
      recoveringDisk.crashAt({ mutation: this.#random.integer(1, recoveryChanges), moment: 'before', onCrash })
    })
    await Promise.race([this.#recoverAndRead(recoveringDisk), crashReached])
    recoveringDisk.crashAt(undefined)
    const namesLostEarlier = recoveringDisk.lostNames
    const packImage = losePower(recoveringDisk)
    const lostNames = [...namesLostEarlier, ...recoveringDisk.lostNames]
    const content = await this.#recoverAndRead(recoveringDisk)
    const failure =
      'title' in content
        ? failUnlessEmpty(this.#context, history.hadData(minWrites), content)
        : checkContent(history, minWrites, content)
    const details = [text('engines.recoveryInterrupted'), ...(failure?.details ?? [])]
    return failure && { ...failure, details, lostNames, packCrashImage: packImage }
  }

  /** Recovers, writes more, and loses the power again. The new writes must not depend on data that the recovery ignored. */
  async #testCrashAfterRecovery(
    crashState: CrashState,
    operations: readonly EngineOperation[],
  ): Promise<Failure | undefined> {
    this.#context.doing(() => text('engines.writeAfterRecovery'))
    const disk = this.#fork(crashState.disk)
    const history = crashState.history.prefix(
      crashState.history.matchingPrefixLength(crashState.content, crashState.minWrites) ?? 0,
    )
    let { minWrites } = crashState
    try {
      const session = await this.#startSession(disk)
      for (const operation of operations) {
        if (operation.kind === 'write') history.write(operation.changes)
        await this.#withTimeout(session.run(operation))
        if (makesDurable(operation)) minWrites = history.length
      }
    } catch (thrown) {
      const title = text('engines.cannotWriteAfterRecovery', { reason: engineErrorReason(thrown) })
      return { title, details: describeWritesAfterRecovery(operations) }
    }
    const packImage = losePower(disk)
    const content = await this.#recoverAndRead(disk)
    const failure = 'title' in content ? content : checkContent(history, minWrites, content)
    const details = [
      ...describeWritesAfterRecovery(operations),
      text('engines.laterPowerLoss'),
      ...(failure?.details ?? []),
    ]
    const simpler = { ...this.#list, operations }
    return failure && { ...failure, details, simpler, lostNames: disk.lostNames, packCrashImage: packImage }
  }

  async #prepareForCrash(explain: CrashState['explain']): Promise<void> {
    const { expectsCrash = false, setCrashContext } = this.#context
    if (expectsCrash)
      await setCrashContext?.(() => powerLossCrashContext(this.#list, this.#seed, explain({ title: '' })))
  }

  async #recoverAndRead(disk: SimulatedDisk): Promise<EngineContent | Failure> {
    this.#context.doing(() => text('engines.openAfterPowerLoss'))
    let phase: 'open' | 'readData' | 'close' = 'open'
    try {
      const { engine } = await this.#startSession(disk)
      phase = 'readData'
      const content = await this.#withTimeout(readContent(engine))
      phase = 'close'
      await this.#withTimeout(engine.close({ flush: false }))
      return content
    } catch (thrown) {
      return recoveryFailure(phase, thrown)
    }
  }

  #startSession(disk: SimulatedDisk, list?: OperationList): Promise<EngineSession> {
    return this.#withTimeout(
      EngineSession.start(launcherOn(disk, this.#context.engine, this.#list.columnFamilies), list),
    )
  }

  #fork(disk: SimulatedDisk): SimulatedDisk {
    return disk.fork({ random: this.#random, silentAfterEnd: true })
  }

  #withTimeout<T>(call: Promise<T>): Promise<T> {
    return withEngineTimeout(this.#context.env.clock, call, this.#context.engine.calls)
  }
}
