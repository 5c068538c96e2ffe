import type { Clock } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import {
  SimulatedClock,
  SimulatedDisk,
  type ActiveDiskFault,
  type CrashOptions,
  type DiskFault,
} from '#base/env/simulated'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { ModuleRawEngine } from '#database/raw-engines/module/open-module-engine'
import {
  type EngineOperation,
  type OperationList,
  makesDurable,
  fullScanOf,
} from '#database/raw-engines/operations/operation'
import { formatOperation } from '#database/raw-engines/operations/operation-text'
import { text } from '#locales/tools/workbench-text'
import { hasStep } from '../common/tested-steps'
import { readContent } from '../operations/content'
import { engineErrorReason } from '../operations/engine-error'
import {
  ENGINE_TIMEOUT_MS,
  EngineTimeoutError,
  launcherOn,
  createTimeoutCheck,
  type EngineLauncher,
} from '../operations/engine-launcher'
import { EngineSession } from '../operations/engine-session'
import { concurrentWorkloads, generateConcurrent, isWholeGroup, probesOf } from '../operations/generate-concurrent'
import { findLostWrite, findRace, type RecordedCall, type Race } from '../operations/parallel-history'
import type { PendingCalls } from '../operations/pending-calls'
import { itemOfSeed } from '../operations/swarm'
import type { Failure } from '../run-events'
import { skipConcurrency } from './applicable-runs'
import { emptyEngineLauncher } from './differential'
import { failUnlessEmpty } from './faults/crash-point'
import type { WorkbenchRun, RunContext } from './run'
import { searchForFailure } from './search'

const OPERATIONS_PER_LIST = 50
const MAX_CALLS_IN_FLIGHT = 6
/** The number of operations in one attempt. The list is repeated with different delays until it is reached. */
const OPERATIONS_PER_ATTEMPT = 4 * OPERATIONS_PER_LIST
/**
 * The factor by which attempts are longer when a defect is replayed or shrunk. They must begin with the same delays as
 * before.
 */
const REPLAY_EFFORT_FACTOR = 5
/** The number of power losses at random moments. */
const RANDOM_POWER_LOSSES = 3
/** The approximate number of power losses directly after a flush or compaction, before a later sync hides its omissions. */
const TARGETED_POWER_LOSSES = 5
/**
 * The possible maximum delays in ms. Each kind of disk operation gets its own, so that background work can end during a
 * slow read.
 */
const maxDelaysMs = [3, 3, 30] as const
/** A delay so long that writes, a flush and a whole compaction can overtake a single read or sync. */
const stallFault: DiskFault = { kind: 'delay', delayMs: 1_000 }
/** The choices for the kind of disk operation that stalls. Each test picks one at random. */
const stalledKinds = [undefined, 'read', 'sync', 'read'] as const
const SYNC_STALL_PROBABILITY = 0.15
/** The maximum number of pairs of gets during one write. */
const MAX_PROBES = 8
/** The number of calls that must overlap a write before a search counts as having tested concurrency. */
const MIN_OVERLAPS = 10

/**
 * Runs operations concurrently and checks that they are linearizable. An engine that uses `disk` also gets random
 * delays and power losses.
 */
export const concurrency: WorkbenchRun = async (context) => {
  const { parallelCalls } = context.engine.declared
  const isSerial = context.isExecutable && parallelCalls !== true
  const isSearch = context.operations === undefined
  const skipOutcome = skipConcurrency(context.engine, isSearch)
  if (skipOutcome !== undefined) return skipOutcome
  let overlapCount = 0
  const operationBudget = OPERATIONS_PER_ATTEMPT * (context.operations === undefined ? 1 : REPLAY_EFFORT_FACTOR)
  const outcome = await searchForFailure(context, {
    name: 'concurrency',
    isNondeterministic: true,
    seedsPerRound: concurrentWorkloads.length,
    generate: (random, seed) =>
      generateConcurrent(
        random,
        OPERATIONS_PER_LIST,
        context.engine.supports.limits,
        itemOfSeed(concurrentWorkloads, seed),
      ),
    refuses: ({ operations }) => (operations.every(isWholeGroup) ? undefined : text('engines.needsGroups')),
    attempt: async (originalList, seed) => {
      const list = { ...originalList, operations: withoutFinalReads(originalList.operations) }
      let checks = 0
      const cost = list.operations.reduce((sum, operation) => sum + costOf(operation), 0)
      for (let usedBudget = 0; usedBudget < operationBudget; usedBudget += cost) {
        const test = new ParallelTest(context, list, `${seed} ${checks}`)
        const failure = await test.run()
        overlapCount += test.overlaps
        checks += list.operations.length
        if (failure === undefined) continue
        const details = [...(failure.details ?? []), text('engines.atOnce', { count: MAX_CALLS_IN_FLIGHT })]
        return { checks, failure: { ...failure, details } }
      }
      return { checks, failure: undefined }
    },
  })
  // A shrunk list may need no overlapping calls, but a replay must at least allow them.
  if ('skipped' in outcome || (!isSearch && (!isSerial || parallelCalls === false))) return outcome
  const count = overlapCount.toLocaleString('en')
  if (overlapCount >= MIN_OVERLAPS) return { ...outcome, notes: [text('engines.overlaps', { count })] }
  context.reportGap(isSerial ? text('engines.parallelUndeclared') : text('engines.fewOverlaps', { count }))
  return outcome
}

/** Returns the share of an attempt that an operation uses up. A large batch counts as one operation for each 100 changes. */
const costOf = (operation: EngineOperation): number =>
  operation.kind === 'write' ? Math.max(1, operation.changes.length / 100) : 1

/**
 * Removes the trailing scans and reopenings, which the test adds anyway. A saved defect lists the one that got a wrong
 * answer.
 */
function withoutFinalReads(operations: readonly EngineOperation[]): readonly EngineOperation[] {
  const last = operations.findLastIndex((operation) => !/^(?:reopen|scan [\w.-]+)$/.test(formatOperation(operation)))
  return operations.slice(0, Math.max(last, 0) + 1)
}

/** One concurrent execution of a list of operations, with its own random delays and power losses. */
class ParallelTest {
  readonly #context: RunContext
  readonly #list: OperationList
  readonly #random: SeededRandom
  readonly #calls: RecordedCall[] = []
  readonly #powerLosses: Array<{ readonly disk: SimulatedDisk; readonly at: number; readonly loss: CrashOptions }> = []
  readonly #stalledKind: (typeof stalledKinds)[number]
  /** The fault that delays the first disk read of a call in flight. */
  #slowReadFault: ActiveDiskFault | undefined
  #logicalTime = 0
  /** The extra reads that are not in the list, each with the index of the write during which it began. */
  readonly #probes: Array<RecordedCall & { readonly during: number }> = []
  /** The number of calls that began inside the engine while it ran a write. */
  overlaps = 0

  constructor(context: RunContext, list: OperationList, seed: string) {
    this.#context = context
    this.#list = list
    this.#random = new SeededRandom(seed)
    this.#stalledKind = this.#random.pick(stalledKinds)
  }

  async run(): Promise<Failure | undefined> {
    const { engine, env, fileSystem } = this.#context
    if (!engine.usesDisk || !engine.supports.persistent) return this.#runOnRealDisk()
    const clock = new SimulatedClock()
    const randomLatency = () => ({ kind: 'uniform', minMs: 0, maxMs: this.#random.pick(maxDelaysMs) }) as const
    const latency = { read: randomLatency(), write: randomLatency(), name: randomLatency(), sync: randomLatency() }
    const disk = new SimulatedDisk({ random: this.#random, fileSystem, clock, latency, silentAfterEnd: true })
    if (this.#stalledKind === 'sync')
      disk.faults.add({ operations: ['sync'], fault: stallFault, probability: SYNC_STALL_PROBABILITY })
    try {
      await driveUntilSettled(
        clock,
        env.clock,
        engine.calls,
        this.#runConcurrently(launcherOn(disk, engine, this.#list.columnFamilies), disk, clock),
      )
    } catch (thrown) {
      disk.crash()
      return { title: text('engines.parallel', { reason: engineErrorReason(thrown) }) }
    }
    return this.#findRace() ?? (await this.#checkPowerLosses())
  }

  async #runOnRealDisk(): Promise<Failure | undefined> {
    try {
      await this.#runConcurrently(await emptyEngineLauncher(this.#context, this.#list.columnFamilies), undefined)
    } catch (thrown) {
      return { title: text('engines.parallel', { reason: engineErrorReason(thrown) }) }
    }
    return this.#findRace()
  }

  #findRace(): Failure | undefined {
    const race = findRace([...this.#calls, ...this.#probes])
    if (race === undefined) return undefined
    const details = [...(race.details ?? []), ...(this.#probes.length === 0 ? [] : [text('engines.probed')])]
    return { ...race, details, wrong: this.#wrongOperation(race) }
  }

  /** Locates a race's wrong call in the list, inserting it first if it was a probe or a final read. */
  #wrongOperation({ wrongCall }: Race): Failure['wrong'] {
    const { operations, columnFamilies } = this.#list
    const probe = this.#probes[wrongCall - this.#calls.length]
    if (probe !== undefined) {
      const at = probe.during + 1
      return { operations: operations.toSpliced(at, 0, probe.operation), at }
    }
    const call = this.#calls[wrongCall]
    if (call === undefined || wrongCall < operations.length) return { operations, at: wrongCall }
    const isReopened = wrongCall > operations.length + columnFamilies.length
    const extendedOperations = [...operations, ...(isReopened ? [{ kind: 'reopen' } as const] : []), call.operation]
    return { operations: extendedOperations, at: extendedOperations.length - 1 }
  }

  /** Runs the list with up to six calls in flight, then reads all rows before and after any reopening. */
  async #runConcurrently(
    launcher: EngineLauncher,
    disk: SimulatedDisk | undefined,
    clock?: SimulatedClock,
  ): Promise<void> {
    const { doing } = this.#context
    const session = await EngineSession.start(launcher)
    // Probe only when nothing stalls: a probe would use up the stall that is meant for a read in the list.
    const isProbing = disk === undefined ? this.#random.chance(0.5) : this.#stalledKind === undefined
    const callsInFlight = new Set<Promise<void>>()
    const randomLossIndexes = new Set(
      Array.from({ length: RANDOM_POWER_LOSSES }, () => this.#random.integer(0, this.#list.operations.length)),
    )
    const maintenanceIndexes = this.#list.operations.flatMap(({ kind }, index) =>
      kind === 'flush' || kind === 'compact' ? [index] : [],
    )
    const targetedLossIndexes = new Set(
      maintenanceIndexes.filter(() => this.#random.fraction() * maintenanceIndexes.length < TARGETED_POWER_LOSSES),
    )
    for (const [index, operation] of this.#list.operations.entries()) {
      // The reads from a snapshot must end before it is released.
      if (operation.kind === 'release') await Promise.all(callsInFlight)
      // Allow at least two calls during a stalled read, so that other operations can overtake it.
      while (callsInFlight.size >= this.#random.integer(this.#slowReadFault?.hits === 1 ? 2 : 1, MAX_CALLS_IN_FLIGHT))
        await Promise.race(callsInFlight)
      doing(() => formatOperation(operation))
      const startCall = () =>
        isProbing ? this.#runWithProbes(session, operation, index, clock) : this.#runAndRecord(session, operation)
      let isAnswered = false
      const call = this.#withStalledRead(operation, disk, startCall)
        .then(() => {
          isAnswered = true
          if (disk === undefined || !targetedLossIndexes.has(index) || disk.unsyncedFiles().length === 0) return
          this.#capturePowerLoss(disk, { writes: 'none', names: this.#random.pick(['none', 'all'] as const) })
        })
        .finally(() => {
          // A failed call stays in the set. Otherwise its error could be lost to a `Promise.race` that another call has just won.
          if (isAnswered) callsInFlight.delete(call)
        })
      callsInFlight.add(call)
      if (disk !== undefined && randomLossIndexes.has(index)) this.#capturePowerLoss(disk, {})
    }
    await Promise.all(callsInFlight)
    const { engine } = session
    this.overlaps = engine instanceof ModuleRawEngine ? await engine.countOverlaps() : overlapsIn(this.#calls)
    const readAll = async () => {
      for (const family of ['default', ...this.#list.columnFamilies])
        await this.#runAndRecord(session, fullScanOf(family))
    }
    await readAll()
    if (this.#context.engine.supports.persistent) {
      await session.run({ kind: 'reopen' })
      await readAll()
    }
    await session.close({ flush: false })
  }

  async #withStalledRead(
    { kind }: EngineOperation,
    disk: SimulatedDisk | undefined,
    call: () => Promise<void>,
  ): Promise<void> {
    const isRead = kind === 'get' || kind === 'scan'
    if (disk === undefined || this.#stalledKind !== 'read' || !isRead || this.#slowReadFault !== undefined)
      return call()
    const slowRead = disk.faults.add({ operations: ['read'], fault: stallFault, count: 1 })
    this.#slowReadFault = slowRead
    await call().finally(() => {
      slowRead.remove()
      this.#slowReadFault = undefined
    })
  }

  /** Copies the disk for a power loss at this moment. The copy is crashed and checked later. */
  #capturePowerLoss(disk: SimulatedDisk, loss: CrashOptions): void {
    this.#logicalTime += 1
    this.#powerLosses.push({
      disk: disk.fork({ random: this.#random, silentAfterEnd: true }),
      at: this.#logicalTime,
      loss,
    })
  }

  /**
   * Runs a write and meanwhile reads its first and last key in turn: once one has changed, the other must not be old.
   * Scans and snapshots cannot test that, because the driver makes them wait for writes in flight.
   */
  async #runWithProbes(
    session: EngineSession,
    operation: EngineOperation,
    index: number,
    clock?: SimulatedClock,
  ): Promise<void> {
    const call = this.#runAndRecord(session, operation)
    const probe = async () => {
      for (let round = 0; round < MAX_PROBES && this.#calls[index]?.returnedAt === Infinity; round += 1) {
        for (const get of probesOf(operation)) await this.#runAndRecord(session, get, index)
        // Sleep between probes, because reads from memory take no simulated time.
        if (clock !== undefined) await Promise.race([call, clock.sleep(2 ** round)])
      }
    }
    await Promise.all([call, probe()])
  }

  /** Runs an operation and records its call and return. For a probe, `during` is the index of its write. */
  async #runAndRecord(session: EngineSession, operation: EngineOperation, during?: number): Promise<void> {
    this.#logicalTime += 1
    const call: RecordedCall = { operation, calledAt: this.#logicalTime, returnedAt: Infinity, answer: undefined }
    if (during === undefined) this.#calls.push(call)
    else this.#probes.push(Object.assign(call, { during }))
    call.answer = await session.run(operation)
    this.#logicalTime += 1
    call.returnedAt = this.#logicalTime
  }

  async #checkPowerLosses(): Promise<Failure | undefined> {
    if (!hasStep(this.#context.engine, 'durable')) return undefined
    for (const { disk, at, loss } of this.#powerLosses) {
      this.#context.doing(() => text('engines.openAfterPowerLoss'))
      disk.crash(loss)
      const launcher = launcherOn(disk, this.#context.engine, this.#list.columnFamilies)
      try {
        const session = await EngineSession.start(launcher)
        const failure = findLostWrite(this.#calls, at, await readContent(session.engine))
        if (failure !== undefined) return { ...failure, lostNames: disk.lostNames }
        await session.close({ flush: false })
      } catch (thrown) {
        const title = text('engines.parallelPowerLoss', { reason: engineErrorReason(thrown) })
        const failure = failUnlessEmpty(this.#context, hadDurableData(this.#calls, at), {
          title,
          lostNames: disk.lostNames,
        })
        if (failure !== undefined) return failure
      }
    }
    return undefined
  }
}

/** Counts the calls that began during a write. A built-in engine receives each call at once. */
function overlapsIn(calls: readonly RecordedCall[]): number {
  const writes = calls.filter(({ operation }) => operation.kind === 'write')
  return calls.filter(({ calledAt }) =>
    writes.some((write) => write.calledAt < calledAt && calledAt < write.returnedAt),
  ).length
}

/** Whether a put was acknowledged as durable before this event. */
function hadDurableData(calls: readonly RecordedCall[], logicalTime: number): boolean {
  const endedCalls = calls.filter(({ returnedAt }) => returnedAt < logicalTime)
  const puts = endedCalls.filter(
    ({ operation }) => operation.kind === 'write' && operation.changes.some(({ kind }) => kind === 'put'),
  )
  return endedCalls
    .filter(({ operation }) => makesDurable(operation))
    .some((sync) => puts.some((put) => put === sync || put.returnedAt < sync.calledAt))
}

const IDLE_POLL_MS = 10

/** Runs the events of the simulated disk until the work is done. The engine can also wait for something else, such as a timer. */
async function driveUntilSettled(
  simulatedClock: SimulatedClock,
  clock: Clock,
  calls: PendingCalls | undefined,
  work: Promise<void>,
): Promise<void> {
  let isSettled = false
  const markSettled = () => {
    isSettled = true
  }
  work.then(markSettled, markSettled)
  for (let hasTimedOut: (() => boolean) | undefined; ;) {
    await endOfTurn(clock)
    if (isSettled) return work
    if (simulatedClock.step()) hasTimedOut = undefined
    else {
      await clock.sleep(IDLE_POLL_MS)
      hasTimedOut ??= createTimeoutCheck(clock, ENGINE_TIMEOUT_MS, IDLE_POLL_MS, calls)
      if (hasTimedOut()) throw new EngineTimeoutError(calls)
    }
  }
}
