import type { Random } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk, type DiskEvent, type DiskFaultRule } from '#base/env/simulated'
import {
  type OperationResult,
  type EngineOperation,
  type OperationList,
  makesDurable,
  fullScans,
} from '#database/raw-engines/operations/operation'
import { formatOperationResult, formatOperation } from '#database/raw-engines/operations/operation-text'
import type { Text } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import { readContent, type EngineContent } from '#tools/workbench/operations/content'
import { engineErrorReason } from '#tools/workbench/operations/engine-error'
import {
  withEngineTimeout,
  isEngineFile,
  EngineTimeoutError,
  launcherOn,
  type SimulatedLauncher,
} from '#tools/workbench/operations/engine-launcher'
import { EngineSession } from '#tools/workbench/operations/engine-session'
import { formatBeginning } from '#tools/workbench/operations/format-answers'
import { generateOperations } from '#tools/workbench/operations/generate-operations'
import type { Outcome } from '#tools/workbench/operations/outcome'
import { itemOfSeed } from '#tools/workbench/operations/swarm'
import { faultWorkloads, type WorkloadName } from '#tools/workbench/operations/workloads'
import { WriteHistory } from '#tools/workbench/operations/write-history'
import type { Failure } from '#tools/workbench/run-events'
import { searchAtomicBatches } from '../atomic-batches'
import { skipUnlessSimulated, type RunContext, type TestedEngine, type WorkbenchRun } from '../run'
import type { CaseAttempt } from '../search'
import { failUnlessEmpty } from './crash-point'

/** The sizes are low, because each list runs again for each of its disk operations. */
const sizes = { maxBatchOperations: 320, maxKeyBytes: 320, maxValueBytes: 80_000, usualValueBytes: 4_096 }
const mix = { write: 10, get: 1, scan: 1, flush: 2, sync: 1, compact: 1, reopen: 1 }
/** The number of failed writes after which a test ends, because each one doubles the number of possible states. */
export const MAX_FAILED_WRITES = 4
/** The maximum number of power losses during the operations. One more follows after them. */
const MAX_POWER_LOSSES = 2

type Fault = Pick<DiskFaultRule, 'operations' | 'fault' | 'count'>

const failOnce = (operation: DiskEvent['operation'], extent: 'none' | 'part' | 'all'): Fault => ({
  operations: [operation],
  fault: { kind: 'fail', extent },
  count: 1,
})

const faults: readonly Fault[] = [
  failOnce('write', 'part'),
  failOnce('write', 'all'),
  failOnce('sync', 'none'),
  failOnce('sync', 'part'),
  ...(['rename', 'sync-directory', 'create', 'remove', 'truncate', 'open', 'read'] as const).map((operation) =>
    failOnce(operation, 'none'),
  ),
  { operations: ['write', 'create'], fault: { kind: 'fail', code: 'DISK_FULL', extent: 'part' } },
]

/** Generates a short list of operations, many of which access the disk. */
export function generateForFaults(
  random: Random,
  workload: WorkloadName,
  { supports: { limits } }: TestedEngine,
): OperationList {
  const count = workload === 'mixed' ? 10 : 5
  return generateOperations(random, { workload, count, sizes, limits, mix, syncProbability: 0.5 })
}

/** Injects each kind of fault into the first disk operation, then into the second, and so on, and checks the engine each time. */
export const diskFaults: WorkbenchRun = async (context) => {
  const skipOutcome = skipUnlessSimulated(context.engine)
  if (skipOutcome !== undefined) return skipOutcome
  return searchAtomicBatches(context, {
    name: 'disk-faults',
    seedsPerRound: faultWorkloads.length,
    generate: (random, seed) => generateForFaults(random, itemOfSeed(faultWorkloads, seed), context.engine),
    attempt: async (list, seed): Promise<CaseAttempt> => {
      let checks = 0
      for (const fault of faults) {
        // Fail only every fourth read, because there are many and most are alike.
        const step = fault.operations?.includes('read') === true ? 4 : 1
        for (let skip = seed % step, hasFaultStruck = true; hasFaultStruck; skip += step) {
          const test = new FaultTest(context, list, { ...fault, skip }, seed)
          const failure = await test.run()
          if (test.hasFaultStruck) checks += 1
          if (failure !== undefined) return { checks, failure }
          hasFaultStruck = test.hasFaultStruck
        }
      }
      return { checks, failure: undefined }
    },
  })
}

/** The error that ends a test at its first failure. */
class TestFailure extends Error {
  readonly failure: Failure
  /** Whether the failure can lose data. It is false if the engine cannot open but had no durable data. */
  readonly isDataLoss: boolean

  constructor(failure: Failure, isDataLoss = true) {
    super(english(failure.title))
    this.failure = failure
    this.isDataLoss = isDataLoss
  }
}

/** Runs a list of operations with one injected disk fault, and checks the engine's answers and durability. */
class FaultTest {
  readonly #context: RunContext
  readonly #list: OperationList
  readonly #random: SeededRandom
  readonly #disk: SimulatedDisk
  readonly #launcher: SimulatedLauncher
  #history = new WriteHistory()
  /** The number of writes that were acknowledged as durable. */
  #durableWrites = 0
  #powerLossCount = 0
  #failedOperation: DiskEvent | undefined
  /** The call of the engine during which that operation has failed, and how the call ended. */
  #failedDuring: { readonly call: Text; readonly outcome: Text } | undefined
  /** Whether the fault is over. From then on, the engine must work again. */
  #isFaultOver = false
  #operationIndex = 0
  #hasOpened = false

  constructor(context: RunContext, list: OperationList, rule: DiskFaultRule, seed: number) {
    this.#context = context
    this.#list = list
    this.#random = new SeededRandom(seed)
    const trace = (event: DiskEvent) => {
      if (event.error === 'DISK_IO' || event.error === 'DISK_FULL') this.#failedOperation ??= event
    }
    this.#disk = new SimulatedDisk({
      random: this.#random,
      fileSystem: context.fileSystem,
      trace,
      silentAfterEnd: true,
    })
    this.#disk.faults.add({ ...rule, path: isEngineFile })
    this.#launcher = this.#launcherOn(this.#disk)
  }

  get hasFaultStruck(): boolean {
    return this.#failedOperation !== undefined
  }

  async run(): Promise<Failure | undefined> {
    try {
      await this.#runScenario()
      return undefined
    } catch (thrown) {
      this.#launcher.kill()
      if (!(thrown instanceof TestFailure)) throw thrown
      const failedOperation = this.#failedOperation
      const details = [...(thrown.failure.details ?? [])]
      if (failedOperation !== undefined && this.#failedDuring !== undefined) {
        const operation = `${failedOperation.operation} ${failedOperation.path}`
        details.unshift(text('engines.failedDiskOperation', { operation, ...this.#failedDuring }))
      }
      return failUnlessEmpty(this.#context, thrown.isDataLoss, { ...thrown.failure, at: this.#operationIndex, details })
    }
  }

  async #runScenario(): Promise<void> {
    const session = await this.#openWithRetry(() => EngineSession.start(this.#launcher))
    this.#hasOpened = true
    for (const operation of this.#list.operations) {
      this.#context.doing(() => formatOperation(operation))
      await (operation.kind === 'reopen' ? this.#reopen(session) : this.#runOperation(session, operation))
      if (this.#history.failures === MAX_FAILED_WRITES) break
      this.#operationIndex += 1
    }
    if (this.hasFaultStruck) await this.#checkAfterPowerLoss()
    // The fault can also hit this reopening. The next one checks that any repairs were saved.
    await this.#reopen(session)
    this.#disk.faults.clear()
    await this.#reopen(session)
    this.#isFaultOver = true
    await this.#runOperation(session, lastWrite)
    await this.#checkAllData(session)
    await this.#call('close', session.close({ flush: false })).catch((thrown: unknown) => {
      this.#failUnlessCausedByFault(thrown)
    })
  }

  async #runOperation(session: EngineSession, operation: EngineOperation): Promise<void> {
    if (operation.kind === 'write') this.#history.write(operation.changes)
    let answer: OperationResult
    try {
      answer = await this.#call(operation.kind, session.run(operation))
    } catch (thrown) {
      this.#failUnlessCausedByFault(thrown)
      if (operation.kind !== 'write') return
      this.#history.markLastFailed()
      await this.#checkAllData(session)
      return
    }
    if (makesDurable(operation)) {
      this.#durableWrites = this.#history.length
      // Check the durability now, because a later flush could hide a false acknowledgement.
      if (this.hasFaultStruck && !this.#isFaultOver && this.#powerLossCount < MAX_POWER_LOSSES)
        await this.#checkAfterPowerLoss()
    }
    if (operation.kind !== 'get' && operation.kind !== 'scan') return
    if (this.#history.accepts(operation, answer)) return
    const expected = formatOperationResult(this.#history.answer(operation))
    const title = text('engines.diskErrorAnswer', { operation: formatOperation(operation) })
    throw new TestFailure({ title, expected, actual: formatOperationResult(answer) })
  }

  async #checkAllData(session: EngineSession): Promise<void> {
    for (const scan of fullScans(this.#list)) await this.#runOperation(session, scan)
  }

  async #reopen(session: EngineSession): Promise<void> {
    try {
      await this.#call('close', session.close())
      this.#durableWrites = this.#history.length
    } catch (thrown) {
      this.#failUnlessCausedByFault(thrown)
      this.#launcher.kill()
    }
    await this.#openWithRetry(() => session.open())
    const areAllWritesDurable = this.#durableWrites === this.#history.length
    if (!areAllWritesDurable && !this.#context.engine.supports.survivesProcessDeath) {
      // The close has failed, so a caller knows that the writes which were not durable may be gone.
      const content = await this.#call('scan', readContent(session.engine)).catch((thrown: unknown) => {
        this.#failUnlessCausedByFault(thrown)
      })
      const survivingWrites = content && this.#history.matchingPrefixLength(content, this.#durableWrites)
      if (survivingWrites !== undefined) this.#history = this.#history.prefix(survivingWrites)
    }
    await this.#checkAllData(session)
  }

  async #checkAfterPowerLoss(): Promise<void> {
    this.#powerLossCount += 1
    const disk = this.#disk.fork({ random: this.#random, silentAfterEnd: true })
    disk.crash({ writes: 'none', names: 'none' })
    const { lostNames } = disk
    let content: EngineContent
    try {
      const { engine } = await this.#withTimeout(EngineSession.start(this.#launcherOn(disk)))
      content = await this.#withTimeout(readContent(engine))
      await this.#withTimeout(engine.close({ flush: false }))
    } catch (thrown) {
      const title = text('engines.diskErrorAndPowerLoss', { reason: engineErrorReason(thrown) })
      const failure = failUnlessEmpty(this.#context, this.#history.hadData(this.#durableWrites), { title, lostNames })
      if (failure === undefined) return
      throw new TestFailure(failure)
    }
    if (this.#history.matchingPrefixLength(content, this.#durableWrites) !== undefined) return
    const { title, ...difference } = this.#history.explain(content, this.#durableWrites)
    throw new TestFailure({ title: text('engines.alsoPowerLoss', { what: title }), ...difference, lostNames })
  }

  /** Opens the engine. If the fault prevents that, it retries in a new process on a working disk, which must succeed. */
  async #openWithRetry<T>(open: () => Promise<T>): Promise<T> {
    try {
      return await this.#call('open', open())
    } catch (thrown) {
      this.#failUnlessCausedByFault(thrown)
    }
    this.#disk.faults.clear()
    this.#launcher.kill()
    try {
      return await this.#call('open', open())
    } catch (thrown) {
      const kept = this.#context.engine.supports.survivesProcessDeath ? this.#history.length : this.#durableWrites
      const title = text('engines.diskErrorOpening', { reason: engineErrorReason(thrown) })
      throw new TestFailure({ title }, this.#history.hadData(kept))
    }
  }

  #failUnlessCausedByFault(thrown: unknown): void {
    if (this.hasFaultStruck && !this.#isFaultOver && !(thrown instanceof EngineTimeoutError)) return
    const reason = engineErrorReason(thrown)
    throw new TestFailure({ title: this.hasFaultStruck ? text('engines.diskError', { reason }) : reason })
  }

  #launcherOn(disk: SimulatedDisk): SimulatedLauncher {
    return launcherOn(disk, this.#context.engine, this.#list.columnFamilies)
  }

  /** Waits for a call of the engine. If it is the first to end after the fault, a finding names it and its outcome. */
  async #call<T>(method: string, call: Promise<T>): Promise<T> {
    try {
      const result = await this.#withTimeout(call)
      this.#noteOutcome(method, { answer: Array.isArray(result) ? (result as OperationResult) : undefined })
      return result
    } catch (thrown) {
      this.#noteOutcome(method, { error: engineErrorReason(thrown) })
      throw thrown
    }
  }

  #noteOutcome(method: string, outcome: Outcome): void {
    if (!this.hasFaultStruck || this.#failedDuring !== undefined) return
    const step = this.#operationIndex + 1
    let call = text('engines.callOfStep', { method, step })
    if (!this.#hasOpened) call = text('engines.callBeforeSteps', { method })
    else if (step > this.#list.operations.length) call = text('engines.callAfterSteps', { method })
    this.#failedDuring = { call, outcome: describeOutcome(outcome) }
  }

  #withTimeout<T>(call: Promise<T>): Promise<T> {
    return withEngineTimeout(this.#context.env.clock, call, this.#context.engine.calls)
  }
}

/** Says how a call has ended, as the end of a sentence about it. */
export function describeOutcome(outcome: Outcome): Text {
  if ('error' in outcome) return text('engines.callFailed', { reason: outcome.error })
  const answer = formatBeginning(outcome.answer)
  return answer === '' ? text('engines.callSucceeded') : text('engines.callAnswered', { answer })
}

/** A final write that shows whether the engine works again once the disk does. */
export const lastWrite: Extract<EngineOperation, { readonly kind: 'write' }> = {
  kind: 'write',
  changes: [{ kind: 'put', columnFamily: 'default', key: Uint8Array.of(0x61), value: Uint8Array.of(0x61) }],
  sync: true,
}
