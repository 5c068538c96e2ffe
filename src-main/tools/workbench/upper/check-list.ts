// Runs a list of operations on an Engine, and returns the first thing that a correct one would not do.
//
// Requests run in GROUPS: usually one, or several that `&` joins. Each group must have an order that explains its answers.
//
// A BURST is a group of hundreds (burst.ts). A scan with `pause` stays open, and is judged at its `resume`.
//
// A power loss is decided afterwards. The group before it runs to its end. The test then picks a moment, keeps the
// batches that a raw engine could have had then, and starts a new engine on them. The writes that were answered by that
// moment must be there, and each of the others wholly or not at all. A write that a full disk has refused is judged alike.
//
// The delays, that moment and the refused batch are not in the list. They follow from the number of a VARIANT, and a list
// fails if any of its variants does. So it usually still fails when shrinking has removed a line and shifted all times.

import { pushAll } from '#base/collections'
import type { Clock, Random } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { formatSourceLine } from '#base/user-source'
import { shortageOf } from '#database/engine/engine-errors'
import type { DebuggerHooks } from '#database/raw-engines/module/engine-watcher'
import type { OperationResult } from '#database/raw-engines/operations/operation'
import type { RequestTrace } from '#database/tracing/trace-probe'
import type { Text, TextValue } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import { isWrongAnswer } from '../common/finding-steps'
import type { RegionName } from '../common/upper-words'
import { describeDifference, formatAnswers } from '../operations/format-answers'
import { compareRows } from '../replay/compare-rows'
import type { ComparedRows, Failure, ReplayStep } from '../run-events'
import { applyBurst, requestsOf, withoutLostWrites } from './burst'
import { findOrder, type SeenRequest } from './find-order'
import { EMPTY_REGION, execute, isSameAnswer, versionOf, type Answer, type RegionModel } from './region-model'
import type { RequestTarget } from './send-request'
import { TestStore, type UpperSubject } from './test-store'
import {
  canOverlap,
  formatUpperOperation,
  isRead,
  isRequest,
  MAX_CONCURRENT_REQUESTS,
  toBytes,
  type UpperBurst,
  type UpperEvent,
  type UpperList,
  type UpperOperation,
  type UpperRequest,
} from './upper-operation'

/** The cost of all variants of a list together, in small operations. A cheaper list therefore gets more variants. */
const COST_OF_ALL_VARIANTS = 300
const MIN_VARIANTS = 3
/** The length up to which a list records the engine's stages for its finding. Each stage costs a stack trace. */
const MAX_TRACED_OPERATIONS = 20

export interface CheckOptions {
  readonly subject: UpperSubject
  readonly clock: Clock
  /** Announces each operation, so that a crash can name it. */
  readonly doing: (operation: () => TextValue) => void
  /** Is called after each answer of a burst, which can take long as a whole. */
  readonly heartbeat?: (() => void) | undefined
  /** Is called before each variant. */
  readonly beginAttempt?: (() => void) | undefined
  readonly debuggerHooks?: DebuggerHooks | undefined
}

/** Tries the variants of a list until one fails. Returns the last that it has tried. */
export async function checkList(list: UpperList, options: CheckOptions) {
  const { operations } = list
  const entries = operations.filter(isRequest).flatMap((request) => request.entries)
  const checks = operations.reduce((sum, each) => sum + (each.kind === 'burst' ? each.count : 1), 0)
  const cost = entries.reduce((sum, { key, value }) => sum + 0.2 + (key.length + value.length) / 10_000, checks)
  // The requests of a burst already have many different delays, but a power loss has only one moment in each variant.
  const kinds = new Set(operations.map(({ kind }) => kind))
  const minCount = kinds.has('burst') && !kinds.has('power-loss') ? 1 : MIN_VARIANTS
  const count = operations.some(hasVariants) ? Math.max(minCount, COST_OF_ALL_VARIANTS / cost) : 1
  for (let variant = 0; ; variant += 1) {
    options.beginAttempt?.()
    const failure = await new ListCheck(list, variant, options).run()
    // Uncaught errors and the engine's timers need a turn of the event loop.
    await endOfTurn(options.clock)
    if (failure !== undefined || variant + 1 >= count) return { failure, variant, checks: (variant + 1) * checks }
  }
}

/** Whether a list with this operation can run in several ways. */
export const hasVariants = (operation: UpperOperation): boolean =>
  isRequest(operation) ? operation['&'] === true : operation.kind === 'disk-full' || operation.kind === 'burst'

/** The number of last steps whose stages a finding lists. */
const MAX_STAGE_NOTES = 8

/** The requests that ran last, and the regions before them. */
interface Group {
  readonly seen: readonly SeenRequest[]
  readonly models: ReadonlyMap<RegionName, RegionModel>
  readonly beganAt: number
  readonly isBurst?: boolean
}

/** A scan that waits for its `resume`, and the region and the time at which it was opened. */
interface PausedScan {
  readonly model: RegionModel
  readonly nowMs: number
  /** Lets the scan read its other pages, or else only closes it. */
  finish(readsOn: boolean): Promise<SeenRequest>
}

/** One run of a list in one variant. */
export class ListCheck {
  readonly #operations: readonly UpperOperation[]
  readonly #options: CheckOptions
  readonly #variant: number
  readonly #store: TestStore
  #models = new Map<RegionName, RegionModel>()
  #lastGroup: Group | undefined
  readonly #pausedScans = new Map<RegionName, PausedScan>()
  /** The scan that the last operation has resumed. */
  #resumedScan: (PausedScan & { readonly seen: SeenRequest }) | undefined
  #burstCount = 0
  #isDiskFilling = false
  #hasLostPower = false
  /** The engine's own stages in the last group, with their lines. */
  readonly #stages = new Map<string, string>()

  constructor({ operations }: UpperList, variant: number, options: CheckOptions) {
    this.#operations = operations
    this.#options = options
    this.#variant = variant
    this.#store = new TestStore(
      options.subject,
      options.clock,
      operations.some(({ kind }) => kind === 'power-loss'),
    )
  }

  /**
   * Runs the list up to its first failure.
   * @param onStep receives each operation that has run, and a function that reads the rows after it
   */
  async run(
    onStep?: (step: ShownAnswer, readRows: () => Promise<ComparedRows>) => Promise<void>,
  ): Promise<Failure | undefined> {
    const store = this.#store
    let failure: Failure | undefined
    const stageNotes: Text[] = []
    await this.#options.debuggerHooks?.beforeOpen()
    for (const operation of this.#operations)
      if ('region' in operation) this.#models.set(operation.region, EMPTY_REGION)
    for (const region of this.#models.keys()) await store.createRegion(region).catch(store.noteError)
    for (let index = 0; index < this.#operations.length && failure === undefined;) {
      const operations = groupAt(this.#operations, index)
      index += operations.length
      const groupFailure = await this.#runGroupOrEvent(operations).catch(store.noteError)
      pushAll(stageNotes, this.#describeStages(index))
      const found = store.violation ?? groupFailure
      if (found)
        failure = {
          ...found,
          at: index - 1,
          details: [
            ...(found.details ?? []),
            ...describeBursts(this.#operations.slice(0, index)),
            ...stageNotes.slice(-MAX_STAGE_NOTES),
          ],
        }
      for (const [position, operation] of operations.entries()) {
        const seen = isRequest(operation) ? this.#lastGroup?.seen[position] : undefined
        const ownFailure = position === operations.length - 1 ? failure : undefined
        await onStep?.({ ...showAnswer(operation, seen, ownFailure), stageLine: [...this.#stages.values()][0] }, () =>
          this.#compareRows(operations.length === 1 ? (seen ?? this.#resumedScan?.seen) : undefined),
        )
      }
    }
    // A debugger waits before the last operation that was announced, which must be the wrong one.
    if (failure === undefined) this.#options.doing(() => text('engines.itsClosing'))
    await this.#closePausedScans()
    await store.close().catch(store.noteError)
    return failure ?? (store.violation && { ...store.violation, at: this.#operations.length - 1 })
  }

  async #runGroupOrEvent(operations: readonly UpperOperation[]): Promise<Failure | undefined> {
    const lastGroup = this.#lastGroup
    this.#lastGroup = undefined
    this.#resumedScan = undefined
    this.#stages.clear()
    for (const operation of operations) this.#options.doing(() => formatUpperOperation(operation))
    await this.#options.debuggerHooks?.beforeCall()
    if (!operations.every(isRequest)) return this.#runEvent(operations[0] as UpperEvent, lastGroup)
    return operations[0]?.pause === undefined ? this.#runGroup(operations) : this.#runUntilPause(operations[0])
  }

  /** Runs a scan up to its pause. A scan that ends before that is judged at once. */
  async #runUntilPause(request: UpperRequest): Promise<Failure | undefined> {
    await this.#pausedScans.get(request.region)?.finish(false)
    this.#pausedScans.delete(request.region)
    const opened = { model: this.#modelOf(request), nowMs: this.#store.nowMs }
    const ended = await new Promise<SeenRequest | undefined>((resolve) => {
      const pause = () =>
        new Promise<boolean>((resume) => {
          const finish = (readsOn: boolean) => {
            resume(readsOn)
            return sent
          }
          this.#pausedScans.set(request.region, { ...opened, finish })
          resolve(undefined)
        })
      const sent = this.#send(request, pause)
      void sent.then(resolve)
    })
    return ended && this.#judgeAnswers([ended])
  }

  async #resumeScan(region: RegionName): Promise<Failure | undefined> {
    const paused = this.#pausedScans.get(region)
    if (paused === undefined) return undefined
    this.#pausedScans.delete(region)
    const { model, nowMs } = paused
    const seen = await paused.finish(true)
    this.#resumedScan = { ...paused, seen }
    if (findOrder(model, [seen], nowMs) !== undefined) return undefined
    const failure = wrongAnswer(model, seen, nowMs)
    return { ...failure, details: [text('upperTests.scanSnapshot'), ...(failure.details ?? [])] }
  }

  /** Closes the open scans, as a store does before it removes a region or stops. */
  async #closePausedScans(): Promise<void> {
    for (const paused of this.#pausedScans.values()) await paused.finish(false)
    this.#pausedScans.clear()
  }

  async #runBurst(burst: UpperBurst): Promise<Failure | undefined> {
    const store = this.#store
    const before = { models: new Map(this.#models), beganAt: store.tick(), isBurst: true }
    this.#burstCount += 1
    const requests = requestsOf(burst, this.#modelOf(burst), this.#burstCount)
    // Each request waits for a delay before it begins. Without one, all are in flight before the first has an answer.
    const sent = requests.map((request) => this.#send(request).finally(this.#options.heartbeat))
    store.delays = this.#random('delays')
    const seen = await Promise.all(sent)
    store.delays = undefined
    this.#lastGroup = { ...before, seen }
    const { model, wrong } = applyBurst(this.#modelOf(burst), seen, store.nowMs)
    this.#models.set(burst.region, model)
    return wrong && explainAnswers(model, wrong, store.nowMs, this.#hasLostPower)
  }

  async #runGroup(requests: readonly UpperRequest[]): Promise<Failure | undefined> {
    const store = this.#store
    const before = { models: new Map(this.#models), beganAt: store.tick() }
    if (requests.length > 1) store.delays = this.#random('delays')
    // An interrupted transaction would leave its locks, which only a client resolves.
    if (this.#isDiskFilling && requests[0]?.region !== 'txn-region') store.batchesUntilFull = this.#variant % 3
    const seen = await Promise.all(requests.map((request) => this.#send(request)))
    const wasFull = store.batchesUntilFull < 0
    store.delays = undefined
    store.batchesUntilFull = Infinity
    this.#isDiskFilling = false
    this.#lastGroup = { ...before, seen }
    if (store.violation !== undefined) return undefined
    // A collector may leave its work to another call that runs at the same time.
    const hiddenVersions = seen.length === 1 ? (seen[0]?.reply?.hiddenVersions ?? 0) : 0
    if (hiddenVersions > 0 && !wasFull) {
      const actual = text('upperTests.hiddenVersions', { count: hiddenVersions })
      return { title: text('upperTests.garbageLeft'), expected: text('upperTests.oneVersion'), actual }
    }
    return wasFull ? this.#judgeFault(seen, text('upperTests.afterFullDisk')) : this.#judgeAnswers(seen)
  }

  async #send(request: UpperRequest, pause?: RequestTarget['pause']): Promise<SeenRequest> {
    const store = this.#store
    const ago = request.kind === 'collect' ? (request.ago ?? 0) : request.ago
    await store.delay()
    const beganAt = store.tick()
    const ts = versionOf(this.#modelOf(request), ago)?.ts
    const reply = await store.send(request, ts, this.#trace(), pause).catch((thrown: unknown) => {
      if (store.batchesUntilFull >= 0 || shortageOf(thrown) === undefined) store.noteError(thrown)
      return undefined
    })
    return { request, beganAt, endedAt: store.tick(), reply }
  }

  async #runEvent(event: UpperEvent, lastGroup: Group | undefined): Promise<Failure | undefined> {
    if (event.kind === 'burst') return this.#runBurst(event)
    if (event.kind === 'resume') return this.#resumeScan(event.region)
    if (event.kind !== 'wait' && event.kind !== 'disk-full') await this.#closePausedScans()
    if (event.kind === 'wait') this.#store.nowMs += 1000 * event.seconds
    else if (event.kind === 'disk-full') this.#isDiskFilling = true
    else if (event.kind === 'recreate') {
      this.#models.set(event.region, EMPTY_REGION)
      await this.#store.createRegion(event.region)
    } else if (!this.#options.subject.isPersistent) {
      for (const region of this.#models.keys()) this.#models.set(region, EMPTY_REGION)
      await this.#store.restart()
    } else if (event.kind === 'reopen') await this.#store.restart()
    else return this.#losePower(lastGroup?.seen.at(-1)?.request['&'] === true ? lastGroup : undefined)
    return undefined
  }

  /** Cuts the power now, or at some moment of the group that it interrupts. */
  async #losePower(interrupted: Group | undefined): Promise<Failure | undefined> {
    const { journal } = this.#store
    const random = this.#random('power')
    const now = this.#store.tick()
    const lostAt = random.integer(interrupted?.beganAt ?? now, now)
    const syncedCount = journal.filter(({ syncedAt }) => syncedAt <= lostAt).length
    const writtenCount = journal.filter(({ writtenAt }) => writtenAt <= lostAt).length
    const keptCount = this.#variant % 2 === 0 ? syncedCount : random.integer(syncedCount, writtenCount)
    await this.#store.restart(journal.slice(0, keptCount))
    if (interrupted !== undefined) this.#models = new Map(interrupted.models)
    const writes = (interrupted?.seen ?? [])
      .filter(({ request }) => !isRead(request))
      .map((write) => (write.endedAt <= lostAt ? write : { ...write, reply: undefined }))
    const failure = await this.#judgeFault(writes, text('upperTests.afterPowerLoss'), interrupted?.isBurst)
    this.#hasLostPower = true
    const batches = text('upperTests.keptBatches', { written: writtenCount, synced: syncedCount, kept: keptCount })
    return failure && { ...failure, details: [...(failure.details ?? []), batches] }
  }

  #judgeAnswers(allSeen: readonly SeenRequest[]): Failure | undefined {
    const { nowMs } = this.#store
    for (const [region, model] of this.#models) {
      const seen = allSeen.filter(({ request }) => request.region === region)
      const next = findOrder(model, seen, nowMs)
      if (next === undefined) return explainAnswers(model, seen, nowMs, this.#hasLostPower)
      this.#models.set(region, next)
    }
    return undefined
  }

  /** Reads all rows after a fault, and looks for an outcome of the interrupted writes that explains them. */
  async #judgeFault(allSeen: readonly SeenRequest[], title: Text, isBurst = false): Promise<Failure | undefined> {
    const { nowMs } = this.#store
    for (const [region, before] of this.#models) {
      const inRegion = allSeen.filter(({ request }) => request.region === region)
      const isCertain = inRegion.every(({ reply }) => reply !== undefined)
      const scan = await this.#send(fullScan(region))
      // The rows show which writes of a burst have taken effect, so no search is needed.
      const burst = isBurst ? withoutLostWrites(before, inRegion, scan.reply?.answer ?? '') : []
      const { model } = applyBurst(before, burst, nowMs)
      const seen = isBurst ? [] : inRegion
      const next = findOrder(model, [...seen, scan], nowMs)
      if (next === undefined) {
        const complete = findOrder(model, seen, nowMs)
        if (complete === undefined) return explainAnswers(model, seen, nowMs, this.#hasLostPower)
        const details = isCertain ? [] : [text('upperTests.wholeOrNothing')]
        const compared = compareAnswers(complete, scan, nowMs)
        return { title, ...compared, details: [...(compared.details ?? []), ...details] }
      }
      // Several outcomes can leave the same rows, so the older versions are unknown.
      this.#models.set(region, isCertain ? next : [{ rows: next[0].rows, ts: undefined }])
    }
    return undefined
  }

  /** Compares the rows of a read with those of the model. After any other operation, it scans all regions. */
  async #compareRows(seen: SeenRequest | undefined): Promise<ComparedRows> {
    const reads: Array<Pick<SeenRequest, 'request' | 'reply'>> = typeof seen?.reply?.answer === 'object' ? [seen] : []
    for (const request of reads.length === 0 ? [...this.#models.keys()].map(fullScan) : []) {
      // The rows of a failed region are shown as unreadable.
      reads.push({ request, reply: await this.#store.send(request).catch(() => undefined) })
    }
    const { model, nowMs } = this.#resumedScan ?? { model: undefined, nowMs: this.#store.nowMs }
    const expected = reads.map(
      ({ request }) =>
        [request.region, pairsOf(execute(model ?? this.#modelOf(request), request, nowMs).answer)] as const,
    )
    const actual = reads.map(({ request, reply }) => [request.region, pairsOf(reply?.answer ?? '')] as const)
    return compareRows(reads.every(({ reply }) => reply !== undefined) ? new Map(actual) : undefined, new Map(expected))
  }

  /** Returns a trace that notes the engine's own stages. It would change the timing, so concurrent requests get none. */
  #trace(): RequestTrace | undefined {
    if (this.#operations.length > MAX_TRACED_OPERATIONS || this.#store.delays !== undefined) return undefined
    const enter: RequestTrace['enter'] = (stage, describe) => {
      const { cause, source } = describe()
      const name = stage === 'engine.custom' ? english(cause.parameters['name'] ?? '') : stage
      const isOwn = stage === 'engine.custom' || stage === 'rawEngine.write'
      if (isOwn && source !== undefined) this.#stages.set(name, formatSourceLine(source))
      return { resumed: undefined, leave: () => undefined }
    }
    return { traceId: 'test', operation: 'KvPut', pausedMs: 0, enter, linkEntry: () => undefined }
  }

  #describeStages(step: number): readonly Text[] {
    const stages = [...this.#stages].map(([name, line]) => `${name} (${line})`).join(', ')
    return stages === '' ? [] : [text('upperTests.stages', { step, stages })]
  }

  #modelOf({ region }: Pick<UpperRequest, 'region'>): RegionModel {
    return this.#models.get(region) as RegionModel
  }

  /** Returns the same numbers for each group, so that its timing does not depend on the lines before it. */
  #random(purpose: string): Random {
    return new SeededRandom(this.#variant).fork(purpose)
  }
}

const fullScan = (region: RegionName): UpperRequest => ({ kind: 'scan', region, entries: [] })

/** Says what a burst is, if a finding has one. */
const describeBursts = (operations: readonly UpperOperation[]): readonly Text[] =>
  operations.some(({ kind }) => kind === 'burst') ? [text('upperTests.burst')] : []

/** Returns the operation at an index, with the requests that run at the same time. */
function groupAt(operations: readonly UpperOperation[], start: number): readonly UpperOperation[] {
  let end = start + 1
  const joinsNext = (last: UpperOperation | undefined) =>
    canOverlap(last) && last['&'] === true && canOverlap(operations[end])
  while (end - start < MAX_CONCURRENT_REQUESTS && joinsNext(operations[end - 1])) end += 1
  return operations.slice(start, end)
}

/** Says why no order explains the answers of one region. */
function explainAnswers(
  model: RegionModel,
  seen: readonly SeenRequest[],
  nowMs: number,
  hasLostPower: boolean,
): Failure {
  const [only, second] = seen
  const isAnswerRight = findOrder(model, seen, nowMs, false) !== undefined
  const writes = seen.flatMap((each) => (each.reply?.ts === undefined ? [] : [{ ...each, ts: each.reply.ts }]))
  for (const { request, ts, beganAt } of isAnswerRight ? writes : []) {
    const others = writes.filter((other) => other.request !== request && (other.endedAt < beganAt || other.ts === ts))
    const earlierTs = [model[0].ts, ...others.map((other) => other.ts)].find((other) => ts <= (other ?? 0n))
    if (earlierTs === undefined) continue
    return {
      // A lost write that changed no row shows only in the timestamps.
      title: text(hasLostPower ? 'upperTests.timestampAfterPowerLoss' : 'upperTests.timestampOrder'),
      expected: text('upperTests.timestampAbove', { ts: String(earlierTs) }),
      actual: text('upperTests.timestampOf', {
        ts: String(ts),
        request: formatUpperOperation({ ...request, '&': false }),
      }),
    }
  }
  if (only !== undefined && second === undefined) return wrongAnswer(model, only, nowMs)
  const times = seen.flatMap(({ beganAt, endedAt }) => [beganAt, endedAt]).sort((left, right) => left - right)
  const details = seen.map(({ request, beganAt, endedAt, reply }) =>
    text('upperTests.overlap', {
      request: formatUpperOperation({ ...request, '&': false }),
      began: times.indexOf(beganAt) + 1,
      ended: times.indexOf(endedAt) + 1,
      answer:
        reply === undefined
          ? text('upperTests.diskFull')
          : formatAnswer(request, reply.answer) || text('engines.noError'),
    }),
  )
  // Timestamps say in which order the writes took effect, and so which of them has the wrong answer.
  let state = model
  for (const write of writes.length < seen.filter(({ request }) => !isRead(request)).length
    ? []
    : writes.toSorted((left, right) => Number(left.ts - right.ts))) {
    const { answer, next } = execute(state, write.request, nowMs, write.ts)
    if (!isSameAnswer(answer, write.reply?.answer ?? ''))
      return { ...wrongAnswer(state, write, nowMs), details: [text('upperTests.byTimestamps'), ...details] }
    state = next
  }
  return {
    title: text('upperTests.noOrder'),
    expected: text('upperTests.someOrder'),
    actual: text('upperTests.theseAnswers'),
    details,
  }
}

const wrongAnswer = (model: RegionModel, seen: SeenRequest, nowMs: number): Failure => ({
  title: text('engines.wrongAnswer', { operation: formatUpperOperation({ ...seen.request, '&': false }) }),
  ...compareAnswers(model, seen, nowMs),
})

function compareAnswers(
  model: RegionModel,
  { request, reply }: SeenRequest,
  nowMs: number,
): Pick<Failure, 'expected' | 'actual' | 'details'> {
  const { answer: expected } = execute(model, request, nowMs)
  const actual = reply?.answer ?? ''
  if (typeof expected === 'string' || typeof actual === 'string') {
    const noError = text('engines.noError')
    const describe = (answer: Answer) => labelKeyStates(request, formatAnswer(request, answer) || noError)
    const details = expected === 'EKEY_NOT_FOUND' ? [text('upperTests.howToRefuse')] : []
    return { expected: describe(expected), actual: describe(actual), details }
  }
  const withoutExpiry = (rows: typeof actual) => rows.map(({ key, value }) => ({ key, value }))
  if (!isSameAnswer(withoutExpiry(expected), withoutExpiry(actual))) {
    const results = [resultOf(request, expected), resultOf(request, actual)] as const
    const keys = request.entries.map(({ key }) => toBytes(key))
    return { ...formatAnswers(...results), details: describeDifference(...results, keys) }
  }
  const expiries = (rows: typeof actual) =>
    `expiresAtMs ${rows.map(({ expiresAtMs }) => String(expiresAtMs)).join(', ')}`
  return { expected: expiries(expected), actual: expiries(actual) }
}

/** An operation with its answer, as a replay shows it. */
export type ShownAnswer = Pick<ReplayStep, 'operation' | 'answer' | 'expected' | 'stageLine' | 'breaksRule'>

function showAnswer(
  operation: UpperOperation,
  seen: SeenRequest | undefined,
  failure: Failure | undefined,
): ShownAnswer {
  const answer =
    seen && (seen.reply === undefined ? text('upperTests.refused') : formatAnswer(seen.request, seen.reply.answer))
  return {
    operation: formatUpperOperation(operation),
    answer: labelKeyStates(operation, failure?.actual ?? answer ?? ''),
    breaksRule: failure && !(isWrongAnswer(failure) && typeof seen?.reply?.answer === 'object'),
    expected: failure?.expected,
  }
}

/** Says what the `yes` or `no` for each key of a write means. Returns any other answer unchanged. */
const labelKeyStates = ({ kind }: UpperOperation, answer: TextValue): TextValue =>
  typeof answer === 'string' && /^(?:yes|no)(?: yes| no)*$/.test(answer)
    ? text(kind === 'delete' ? 'upperTests.keyExisted' : 'upperTests.keyWasSet', { states: answer })
    : answer

const formatAnswer = (request: UpperRequest, answer: Answer): string =>
  typeof answer === 'string' ? answer : formatAnswers([], resultOf(request, answer)).actual

const resultOf = ({ kind }: UpperRequest, rows: Exclude<Answer, string>): OperationResult =>
  kind === 'get' ? rows.map(({ value }) => (value === undefined ? undefined : toBytes(value))) : pairsOf(rows)

const pairsOf = (answer: Answer) =>
  typeof answer === 'string'
    ? []
    : answer.flatMap(({ key, value }) => (value === undefined ? [] : [{ key: toBytes(key), value: toBytes(value) }]))
