import type { FileSystem } from '#base/env/common/file-systems'
import { untilAborted } from '#base/env/until-aborted'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import { text } from '#locales/tools/workbench-text'
import { isIntermittent, withFailureRate } from './common/failure-rate'
import { isWrongAnswer } from './common/finding-steps'
import { placesOf, unreachedInBoth, type CodePlace, type UnreachedStatements } from './common/never-ran'
import { isCompleteRun, runVerdict } from './common/run-verdict'
import { conformanceRuleOf, countBulkKeys, fileSystemOf, repeatTask } from './finding-file'
import { signatureOfFinding, symptomOfFailure } from './finding-signature'
import { readOriginalList } from './original-list'
import { ParallelRuns } from './parallel-runs'
import type { EngineRunner, EngineWork } from './process/engine-runner'
import { rankFindings, findingSize } from './rank-findings'
import { isInconclusive, reproduce } from './reproduce'
import {
  runNames,
  type Finding,
  type ProcessEvent,
  type RunName,
  type RunResult,
  type TestedEngineView,
} from './run-events'
import { skipIfInapplicable } from './runs/applicable-runs'
import type { SkippedRun } from './runs/run'
import { canBeCause, explainsRule } from './same-defect'
import { readEngineName, replaySavedFailure, type SavedFailure } from './saved-failures'

/** The result of a run, with its findings in the form that `EngineTestsOptions.keep` has returned. */
export interface TestResult<StoredFinding extends Finding> extends RunResult {
  readonly findings: readonly StoredFinding[]
}

/** The approximate maximum number of keys that the runs before `volume` write. */
const MAX_KEYS_BEFORE_VOLUME_RUN = 100

/** The runs that inject no faults. A defect that they find would fail most other runs, too. */
const basicRuns: readonly RunName[] = ['differential', 'conformance']

type Progress = Extract<ProcessEvent, { kind: 'progress' }>

/** A progress event of {@link EngineTests}. */
export type TestEvent<Kept extends Finding> =
  | { readonly kind: 'observed'; readonly engine: TestedEngineView }
  | { readonly kind: 'seeded'; readonly firstSeed: number }
  /** A saved failure is for an engine with another name, or for another file system. */
  | { readonly kind: 'not-replayed'; readonly file: string }
  | { readonly kind: 'replayed'; readonly file: string; readonly result: RunResult }
  | { readonly kind: 'begun'; readonly run: RunName | 'capabilities' }
  | { readonly kind: 'progress'; readonly run: RunName | 'capabilities'; readonly progress: Progress }
  /** The defect that this run found the last time is gone. */
  | { readonly kind: 'fixed'; readonly finding: Kept; readonly notes: RunResult['notes'] }
  | { readonly kind: 'ended'; readonly run: RunName; readonly result: TestResult<Kept> }
  /** No run has found a defect. `neverRan` has the lines that they have missed, if the engine is a module. */
  | { readonly kind: 'no-defect'; readonly neverRan: readonly CodePlace[] | undefined }
  /** A finding of a run that has ended now has fewer operations. */
  | { readonly kind: 'shortened'; readonly run: RunName; readonly result: TestResult<Kept>; readonly finding: Kept }

export interface EngineTestsOptions<Kept extends Finding> {
  readonly engine: RawEngineSpec
  readonly runs: readonly RunName[]
  /** The only seed of random operations. By default, seeds count upwards from `firstSeed` until the time is up. */
  readonly seed?: number | undefined
  /** Returns the seed at which all runs begin. It is called for each test. Default: 1. */
  readonly firstSeed?: (() => number) | undefined
  /** Returns the failures of earlier tests, which are replayed before the runs. It is called once. */
  readonly readSavedFailures?: (() => Promise<readonly SavedFailure[]>) | undefined
  /** The limit for each run. Default: 10 or 20 s for random operations, and none for `conformance`. */
  readonly timeMs?: number | undefined
  /** The file system model, which decides what a power loss can destroy. Default: `ext4`. */
  readonly fileSystem?: FileSystem | undefined
  /** The number of processes that may test at the same time. Default: 1. */
  readonly processors?: number | undefined
  /** Whether findings include the engine's full output, so that it can be saved. */
  readonly keepsAllOutput?: boolean | undefined
  /** Lets the caller store a finding. It is called for each defect, and again when its output or files have changed. */
  keep(run: RunName, finding: Finding): Kept | Promise<Kept>
  onEvent(event: TestEvent<Kept>): void | Promise<void>
}

/** Reruns an engine's tests while its author changes it, and keeps the last findings to retry and shrink them. */
export class EngineTests<Kept extends Finding> {
  readonly #runner: EngineRunner
  readonly #options: EngineTestsOptions<Kept>
  #engineView: TestedEngineView | undefined
  /** Whether {@link observe} has probed the engine since the last test. */
  #isObserved = false
  #firstSeed = 1
  /** The runs of the present test that have begun ahead of their turn. */
  #parallelRuns: ParallelRuns | undefined
  /** The run whose result is the next. Only its progress is reported. */
  #awaitedRun: RunName | undefined
  /** The statements that no process of the present test has reached. */
  #unreached: UnreachedStatements = {}
  /** The saved failures that have not passed yet. */
  #savedFailures: Set<SavedFailure> | undefined
  /** The latest result of each run. */
  readonly #results = new Map<RunName, TestResult<Kept>>()
  /**
   * The placeholder results of runs that are skipped until a basic run passes. Their earlier results are kept, because
   * those findings are not known to be fixed.
   */
  readonly #skippedResults = new Map<RunName, TestResult<Kept>>()

  constructor(runner: EngineRunner, options: EngineTestsOptions<Kept>) {
    this.#runner = runner
    this.#options = options
  }

  /** Loads the engine and returns what it is, which the next {@link run} then need not do. @throws the errors of {@link run} */
  async observe(signal: AbortSignal | undefined): Promise<TestedEngineView> {
    const view = await this.#probeCapabilities(signal)
    this.#isObserved = true
    return view
  }

  /**
   * Runs the tests, starting with the saved failures and the runs that failed last time. If a basic run fails, it reports
   * only its simplest finding, and the later runs are skipped.
   * @param runsAll whether to start the later runs even after a basic run has failed
   * @returns the results in the order of the runs
   * @throws SandboxError CANCELLED, or the error of an engine that does not load
   */
  async run(signal: AbortSignal | undefined, runsAll = false): Promise<ReadonlyMap<RunName, TestResult<Kept>>> {
    try {
      return await this.#runInOrder(signal, runsAll)
    } finally {
      await this.#parallelRuns?.stop()
      this.#parallelRuns = undefined
    }
  }

  async #runInOrder(
    signal: AbortSignal | undefined,
    runsAll: boolean,
  ): Promise<ReadonlyMap<RunName, TestResult<Kept>>> {
    const { runs, onEvent } = this.#options
    const hasFailed = (run: RunName) =>
      !this.#skippedResults.has(run) && (this.#results.get(run)?.findings.length ?? 0) > 0
    // Probe the capabilities lazily, so that the last defects are retried first: that takes only milliseconds.
    let hasProbed = this.#isObserved
    this.#isObserved = false
    const probeOnce = async () => {
      if (!hasProbed) await this.#probeCapabilities(signal)
      hasProbed = true
    }
    this.#unreached = {}
    this.#firstSeed = this.#options.firstSeed?.() ?? 1
    if (this.#engineView === undefined) await probeOnce()
    if (this.#options.seed === undefined) await onEvent({ kind: 'seeded', firstSeed: this.#firstSeed })
    const replays = await this.#replaySavedFailures(signal, runsAll, probeOnce)
    const order = [...runs.filter(hasFailed), ...runs.filter((candidate) => !hasFailed(candidate))]
    /** Whether a run has no finding to try again, which could make its search unnecessary. */
    const searchesAtOnce = (run: RunName) =>
      [this.#results.get(run), ...(replays.get(run) ?? [])].every((result) => (result?.findings.length ?? 0) === 0)
    for (const [position, run] of order.entries()) {
      const earlierBasicRuns = basicRuns.slice(0, runNames.indexOf(run))
      const waitsFor = runsAll ? undefined : earlierBasicRuns.find(hasFailed)
      if (waitsFor !== undefined) {
        await this.#parallelRuns?.stop()
        // The last known capabilities decide. Probing a broken engine would fail, and hide the finding.
        const inapplicable = this.#skipIfInapplicable(run)
        const skip = inapplicable ?? { skipped: text('engines.waitsFor', { run: waitsFor }), waitsFor }
        const result = { findings: [], checks: 0, notes: [], ...skip, tookMs: 0 }
        this.#skippedResults.set(run, result)
        await onEvent({ kind: 'ended', run, result })
        continue
      }
      await onEvent({ kind: 'begun', run })
      // For the other runs, the author may have fixed the defect by withdrawing a guarantee.
      if (run !== 'differential') await probeOnce()
      const replaysOfRun = replays.get(run) ?? []
      const failedReplay = replaysOfRun.find(({ findings }) => findings.length > 0)
      let repeated = failedReplay && (await this.#keepFindings(run, failedReplay, signal, true))
      // Repeating one rule would hide the others that are broken.
      if (!runsAll || run !== 'conformance') repeated ??= await this.#retryLastFinding(run, signal)
      let result = repeated
      if (result === undefined || result.findings.length === 0) {
        // The code may have changed what the engine can do.
        await probeOnce()
        this.#parallelRuns ??= this.#startInParallel([run, ...order.slice(position + 1).filter(searchesAtOnce)], signal)
        this.#awaitedRun = run
        const searched = await (this.#parallelRuns?.resultOf(run) ?? this.#runTask(run, run, signal))
        result = await this.#keepFindings(run, searched, signal, !runsAll && basicRuns.includes(run))
        result = { ...result, gaps: [result, repeated, ...replaysOfRun].flatMap((each) => each?.gaps ?? []) }
      }
      this.#skippedResults.delete(run)
      this.#results.set(run, result)
      await onEvent({ kind: 'ended', run, result })
    }
    const isMeasured = Object.keys(this.#unreached).length > 0
    if (!runs.some(hasFailed))
      await onEvent({ kind: 'no-defect', neverRan: isMeasured ? placesOf(this.#unreached) : undefined })
    return this.#orderedResults()
  }

  #skipIfInapplicable(run: RunName): SkippedRun | undefined {
    const { engine } = this.#options
    const isExecutable = typeof engine === 'object' && 'command' in engine
    return this.#engineView && skipIfInapplicable(run, this.#engineView, isExecutable)
  }

  /** Starts runs on all processors, unless the engine could use something that its processes share, such as a port or a file. */
  #startInParallel(runs: readonly RunName[], signal: AbortSignal | undefined): ParallelRuns | undefined {
    const { engine, seed, processors = 1 } = this.#options
    const isIsolated = typeof engine === 'string' || ('module' in engine && (engine.allowed ?? []).length === 0)
    if (processors === 1 || !isIsolated || this.#engineView?.usesDisk !== true) return undefined
    // `resources` measures times and memory, so it gets the machine to itself.
    const started = runs.filter((run) => run !== 'resources' && this.#skipIfInapplicable(run) === undefined)
    // The runs of a raw engine do more than try seeds.
    const sharesSeeds = this.#engineView.upper !== undefined && seed === undefined
    return new ParallelRuns(started, { processors, sharesSeeds, signal }, (run, share, runSignal) => {
      const isShown = () => this.#awaitedRun === run && (share?.index ?? 0) === 0
      return this.#runTask(run, run, runSignal, seed, { share, isShown })
    })
  }

  /**
   * Shrinks the operations of all findings while the user reads the results, until it finds no shorter list.
   * @param isThorough whether to continue even after 10 seconds without progress, as `engine shrink` does
   * @returns the results in the order of the runs
   * @throws SandboxError CANCELLED
   */
  async shrink(signal: AbortSignal | undefined, isThorough = false): Promise<ReadonlyMap<RunName, TestResult<Kept>>> {
    for (const run of this.#options.runs.filter((candidate) => !this.#skippedResults.has(candidate))) {
      for (const index of this.#results.get(run)?.findings.keys() ?? []) {
        while (await this.#shrinkOnce(run, index, signal, isThorough));
      }
    }
    return this.#orderedResults()
  }

  /** Makes one attempt to shrink a finding. Returns whether it succeeded, so that another may be worthwhile. */
  async #shrinkOnce(
    run: RunName,
    index: number,
    signal: AbortSignal | undefined,
    isThorough: boolean,
  ): Promise<boolean> {
    const lastResult = this.#results.get(run)
    const last = lastResult?.findings[index]
    if (lastResult === undefined || last?.shortened?.isUnfinished !== true || last.sameAs !== undefined) return false
    // Shrinking an intermittent `volume` finding is too slow: each candidate needs several attempts of some seconds.
    if (run === 'volume' && isIntermittent(last.rate) && !isThorough) return false
    const task = { kind: 'repeat', run, rule: undefined, operations: last.operations, isShortening: true } as const
    const isShorter = (finding: Finding) => finding.shortened !== undefined && findingSize(finding) < findingSize(last)
    let { findings } = await this.#runTask(run, task, signal, last.seed)
    if (isThorough && !findings.some(isShorter) && findings[0]?.shortened?.isUnfinished === true) {
      findings = (await this.#runTask(run, { ...task, isThorough }, signal, last.seed)).findings
    }
    // Take the last finding, not the shortest: the search may have abandoned a shorter list that hardly ever fails.
    const finalFinding = findings.findLast(({ shortened }) => shortened !== undefined)
    const shorterFinding = finalFinding !== undefined && isShorter(finalFinding) ? finalFinding : undefined
    const { all } = last.shortened
    const finding: Kept =
      shorterFinding?.shortened === undefined
        ? { ...last, shortened: { ...last.shortened, isUnfinished: false } }
        : await this.#options.keep(run, { ...shorterFinding, shortened: { ...shorterFinding.shortened, all } })
    const result = { ...lastResult, findings: lastResult.findings.with(index, finding) }
    this.#results.set(run, result)
    if (shorterFinding !== undefined) await this.#options.onEvent({ kind: 'shortened', run, result, finding })
    return shorterFinding !== undefined
  }

  #orderedResults(): ReadonlyMap<RunName, TestResult<Kept>> {
    return new Map(
      this.#options.runs
        .flatMap((run) => [[run, this.#skippedResults.get(run) ?? this.#results.get(run)] as const])
        .filter(isPresent),
    )
  }

  async #probeCapabilities(signal: AbortSignal | undefined): Promise<TestedEngineView> {
    const { engine, onEvent } = this.#options
    await onEvent({ kind: 'begun', run: 'capabilities' })
    const engineView = await this.#runner.observeEngine({
      engine,
      signal,
      onEvent: this.#progressListener('capabilities'),
    })
    const hasChanged = JSON.stringify(engineView) !== JSON.stringify(this.#engineView)
    this.#engineView = engineView
    if (hasChanged) await onEvent({ kind: 'observed', engine: engineView })
    return engineView
  }

  /**
   * Repeats only the operations or the rule of the run's last finding, which is much faster than the run.
   * @returns undefined if the last defect is gone or there was none, and a result without findings if the attempt was
   * inconclusive
   */
  async #retryLastFinding(run: RunName, signal: AbortSignal | undefined): Promise<TestResult<Kept> | undefined> {
    const isRule = ({ rule, crash }: Finding) => rule !== undefined && !crash
    const last = this.#results
      .get(run)
      ?.findings.find(
        (each) =>
          ((each.operations ?? each.savedOperations) !== undefined || isRule(each)) && each.sameAs === undefined,
      )
    if (last === undefined) return undefined
    const task = repeatTask(run, conformanceRuleOf(run, last), last.operations ?? last.savedOperations)
    const result = await reproduce({ run: task, seed: last.seed }, (work) =>
      this.#runTask(run, work.run, signal, work.seed),
    )
    const [finding] = result.findings
    // An engine that crashes or hangs may never have reached the last defect.
    if (finding?.crash !== undefined && last.crash === undefined)
      return { ...result, findings: [await this.#options.keep(run, finding)] }
    // The crash has become a wrong answer, which a full run can shrink.
    if (finding !== undefined && finding.crash === undefined && last.crash !== undefined) return undefined
    // Keep the old finding if it depends on timing: the new failure may be at another operation, or in the unshrunk list.
    const dependsOnTiming = isIntermittent(last.rate) || readOriginalList(last.operations) !== undefined
    if (finding !== undefined) {
      // The old finding does not describe another error, such as a syntax error. Only its operations stay, for the next retry.
      const isOtherError = !isWrongAnswer(finding) && symptomOfFailure(finding) !== symptomOfFailure(last)
      if (dependsOnTiming && !isOtherError) return { ...result, findings: [last] }
      const { output, remains } = finding
      const { operations, savedOperations } = last
      // The lines of the suspects may have moved.
      let again: Kept = {
        ...last,
        ...(isOtherError && { expected: undefined, actual: undefined, details: undefined }),
        ...finding,
        operations,
        savedOperations,
        rate: last.rate,
        output,
        remains,
        suspects: undefined,
      }
      // A change of the code can make a defect rarer.
      const { rate } = finding
      if (rate !== undefined) again = withFailureRate(again, rate)
      // The saved output and files are those of the earlier code.
      const isOutdated = [last, finding].some((each) => each.output !== undefined || each.remains !== undefined)
      return { ...result, findings: [isOutdated || rate ? await this.#options.keep(run, again) : again] }
    }
    if (isInconclusive(result)) return { ...result, findings: [] }
    if (isCompleteRun(result)) await this.#options.onEvent({ kind: 'fixed', finding: last, notes: result.notes })
    return undefined
  }

  /** Replays the saved failures of each run until one of them fails, and returns the results. */
  async #replaySavedFailures(
    signal: AbortSignal | undefined,
    runsAll: boolean,
    probeOnce: () => Promise<void>,
  ): Promise<ReadonlyMap<RunName, readonly RunResult[]>> {
    const { runs, fileSystem, readSavedFailures, onEvent } = this.#options
    const name = this.#engineView?.name
    const replays = new Map<RunName, readonly RunResult[]>()
    const runsLeft = new Set(runs)
    this.#savedFailures ??= new Set(await readSavedFailures?.())
    for (const failure of this.#savedFailures) {
      const { run, file, content } = failure
      // The operations of another engine may exceed the limits of this one.
      const applies = (readEngineName(content) ?? name) === name && (fileSystemOf(content) ?? fileSystem) === fileSystem
      if (!runsLeft.has(run)) continue
      if (!applies) {
        await onEvent({ kind: 'not-replayed', file })
        continue
      }
      if (run !== 'differential') await probeOnce()
      const result = await replaySavedFailure(failure, (work) => this.#runTask(run, work.run, signal, work.seed))
      replays.set(run, [...(replays.get(run) ?? []), result])
      await onEvent({ kind: 'replayed', file, result })
      if (runVerdict(result) === 'passed') this.#savedFailures.delete(failure)
      if (result.findings.length === 0) continue
      if (!runsAll && basicRuns.includes(run)) break
      runsLeft.delete(run)
    }
    return replays
  }

  async #keepFindings(
    run: RunName,
    result: RunResult,
    signal: AbortSignal | undefined,
    onlySimplest: boolean,
  ): Promise<TestResult<Kept>> {
    const findings: Kept[] = []
    const candidateFindings = rankFindings(run, result.findings)
    for (const finding of onlySimplest ? candidateFindings.slice(0, 1) : candidateFindings) {
      const sameAs = await this.#findExplainingRun(run, finding, signal)
      findings.push(await this.#options.keep(run, sameAs === undefined ? finding : { ...finding, sameAs }))
    }
    return { ...result, findings }
  }

  /** Returns an earlier failed run whose defect explains this finding too, if there is one. */
  async #findExplainingRun(
    run: RunName,
    laterFinding: Finding,
    signal: AbortSignal | undefined,
  ): Promise<RunName | undefined> {
    const { operations, crash, seed } = laterFinding
    for (const earlier of runNames.slice(0, runNames.indexOf(run))) {
      const own = (this.#results.get(earlier)?.findings ?? []).filter(
        (each) => each.sameAs === undefined && canBeCause(earlier, each, run, laterFinding),
      )
      if (crash !== undefined) {
        if (own.some((finding) => finding.crash !== undefined && finding.crash.end === crash.end)) return earlier
      } else if (run === 'conformance') {
        if (own.some((finding) => explainsRule(finding, laterFinding))) return earlier
      } else if (run === 'volume' && countBulkKeys(operations ?? '') > MAX_KEYS_BEFORE_VOLUME_RUN) {
        // No earlier run writes as many keys.
        return undefined
      } else if (operations !== undefined && own.some((finding) => finding.operations !== undefined)) {
        const result = await this.#runTask(run, repeatTask(earlier, undefined, operations), signal, seed)
        const knownSignatures = own.map((candidate) => signatureOfFinding(earlier, candidate))
        const isKnownDefect = (repeatedFinding: Finding) => {
          const { symptom, needs } = signatureOfFinding(earlier, { ...repeatedFinding, operations })
          // Runs with faults read data without listing a `get` or `scan`, so assume both.
          const used = [...needs, 'get', 'scan']
          return knownSignatures.some(
            (known) => known.symptom === symptom && known.needs.every((need) => used.includes(need)),
          )
        }
        if (result.findings.some(isKnownDefect)) return earlier
      }
    }
    return undefined
  }

  async #runTask(
    runName: RunName,
    run: EngineWork['run'],
    signal: AbortSignal | undefined,
    seed = this.#options.seed,
    parallel?: { readonly share: EngineWork['share']; readonly isShown: () => boolean },
  ): Promise<RunResult> {
    const { engine, timeMs, keepsAllOutput, fileSystem } = this.#options
    const onEvent = this.#progressListener(runName, parallel?.isShown)
    const observed = this.#engineView
    const result = await this.#runner.runEngine({
      engine,
      run,
      seed,
      firstSeed: this.#firstSeed,
      share: parallel?.share,
      timeMs,
      keepsAllOutput,
      fileSystem,
      observed,
      onEvent,
      signal,
    })
    // A crash has no list of operations in which to record the file system.
    if (fileSystem !== 'strict') return result
    return { ...result, findings: result.findings.map((finding) => ({ ...finding, fileSystem })) }
  }

  #progressListener(run: RunName | 'capabilities', isShown = () => true) {
    return (event: ProcessEvent) => {
      if (event.kind === 'coverage') this.#unreached = unreachedInBoth(this.#unreached, event.unreached)
      if (event.kind === 'progress' && isShown()) void this.#options.onEvent({ kind: 'progress', run, progress: event })
    }
  }
}

const isPresent = <Key, Value>(entry: readonly [Key, Value | undefined]): entry is readonly [Key, Value] =>
  entry[1] !== undefined

/**
 * Runs `work` now and after each change of the code, until `signal` aborts.
 * @param watch subscribes to changes, and returns a function that unsubscribes
 * @param work receives a signal that aborts at the next change
 */
export async function rerunOnChange(
  watch: (onChange: () => void) => () => void,
  signal: AbortSignal,
  work: (change: AbortSignal) => Promise<void>,
): Promise<void> {
  while (!signal.aborted) {
    const change = new AbortController()
    const stopWatching = watch(() => {
      change.abort()
    })
    try {
      await work(change.signal)
      await Promise.race([untilAborted(change.signal), untilAborted(signal)])
    } finally {
      stopWatching()
    }
  }
}
