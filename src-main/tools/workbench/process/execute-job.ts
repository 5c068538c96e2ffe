import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatSourceLine, type SourceLine, type StatementCoverage } from '#base/user-source'
import type { openRawEngine } from '#database/cluster/engines/open-raw-engine'
import type { UserEngine } from '#database/cluster/engines/user-engine'
import type { EngineWatcher } from '#database/raw-engines/module/engine-watcher'
import { WrittenKeys } from '#database/raw-engines/module/missing-steps'
import type { EngineModule } from '#database/raw-engines/module/storage-engine'
import type { OperationList } from '#database/raw-engines/operations/operation'
import { formatOperations, parseOperations } from '#database/raw-engines/operations/operation-text'
import type { Text, TextValue } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import { explainRefusedBatch, loweredBatchLimitError } from '../declared-limits'
import { explainMissingMethods } from '../missing-methods'
import { observeCapabilities, writeBeforeKill } from '../observe-capabilities'
import { observeEngine, type OpenTestedEngine } from '../observe-engine'
import { describeEngineError, engineErrorReason, isEngineError } from '../operations/engine-error'
import type { EngineLauncher } from '../operations/engine-launcher'
import { PendingCalls } from '../operations/pending-calls'
import { explainPoison } from '../operations/poison'
import { runRecorded } from '../recording/recorded-run'
import type { TracedEngine } from '../recording/traced-engine'
import type { ChosenSettings, CrashExcuse, Finding, ProcessEvent } from '../run-events'
import type { RunOutcome, Runs, TestedEngine } from '../runs/run'
import type { Task, TaskContext } from '../task'
import type { TestedUpperEngine } from '../upper/upper-tasks'
import { VariedSettings } from '../varied-settings'
import { isBenchJob, type EngineJob } from './engine-job'
import { JobBreakpoints, type JobBreakpointsDependencies } from './job-breakpoints'
import { prepareTask } from './prepare-task'

const PROGRESS_INTERVAL_MS = 100
/** The time for random operations, if the user sets no limit. */
const DEFAULT_RUN_MS = 10_000
/** The default time for the runs whose lists with large sizes take seconds each. */
const DEFAULT_LONG_RUN_MS = 20_000
const longRuns: ReadonlyArray<EngineJob['run']> = ['differential', 'power-loss', 'concurrency', 'volume']
/** The time after which a search gives up one list, although the engine still answers. */
const MAX_LIST_MS = 120_000
/** The number of recent engine directories that are kept. */
const KEPT_DIRECTORIES = 2

/** The services that a job needs from the place where it runs: a process of its own, or a browser worker. */
export interface JobEnvironment {
  readonly env: TaskContext['env']
  readonly stopwatch: TaskContext['stopwatch']
  readonly runs: Runs
  /** Returns the task of `engine bench`. A browser has none, because it has no real disk and no RocksDB. */
  readonly benchTask?: (rows: number) => Task
  readonly openRawEngine: typeof openRawEngine
  loadUserEngine(engine: UserEngine): Promise<EngineModule>
  /** Loads a module, and returns it if it is an Engine of the upper layer. A browser tests only raw engines. */
  readonly loadIfUpper?: (
    path: string,
    clock: Clock,
    settings: () => ChosenSettings,
  ) => Promise<TestedUpperEngine | undefined>
  /** Runs the job in another process, whose system calls strace records. */
  recordEngine(job: EngineJob): Promise<void>
  /** Starts a process for a job with `traced`, under strace with these options. */
  traceEngine(job: EngineJob, options: readonly string[], watcher: EngineWatcher): TracedEngine
  /** Serves the parent's requests inside a process that `traceEngine` has started. */
  answerTracedRequests(launcher: EngineLauncher, coverage?: StatementCoverage): Promise<void>
  /** Sends an event to the host. */
  post(event: ProcessEvent): void
  /** Finds the process to which a debugger should attach. It is undefined in a browser, where none can. */
  readonly findProcess?: JobBreakpointsDependencies['findProcess']
  /** Lets the listener receive what a module prints with `console`. */
  readonly captureConsole?: ((listener: (printed: string) => void) => void) | undefined
  /** Begins to count the statements of the user's modules. It is undefined in a browser. */
  readonly countStatements?: ((onLongLoops: (loops: readonly SourceLine[]) => void) => StatementCoverage) | undefined
  /** Returns the line of the user's module that defines a method. */
  readonly lineOfMethod?: ((method: string) => SourceLine | undefined) | undefined
  /** Resolves when the host ends a pause. */
  untilProceed(): Promise<unknown>
}

/**
 * Runs a job and posts its events. It never rejects: errors are posted too. End the process afterwards, because the
 * engine may still be running.
 */
export async function executeJob(job: EngineJob, environment: JobEnvironment): Promise<void> {
  const { post } = environment
  const code: UserCode = {}
  // The counters would get in the way of a debugger, and slow down a benchmark.
  const isCounted = job.debugging?.isUnlimited !== true && !isBenchJob(job)
  if (typeof job.engine === 'object' && 'module' in job.engine && isCounted) {
    code.coverage = environment.countStatements?.((lines) => {
      code.longLoops = lines.map((line) => text('engines.runningLoop', { line: formatSourceLine(line) }))
      post({ kind: 'looping', loops: code.longLoops })
    })
  }
  try {
    await runJob(job, environment, code)
    if (code.coverage !== undefined) post({ kind: 'coverage', unreached: code.coverage.neverRan() })
  } catch (thrown) {
    let error = SandboxError.from(thrown)
    // Before a run has begun, only the engine's opening can fail.
    if (isEngineError(thrown) && !error.code.startsWith('ENGINE_'))
      error = new SandboxError(
        'ENGINE_OPEN_FAILED',
        text('engines.openingFailed', { reason: engineErrorReason(thrown) }),
      )
    post({ kind: 'refused', error: error.serialize() })
  }
}

/** A job's facts about the code of a user's module. */
interface UserCode {
  coverage?: StatementCoverage | undefined
  /** One sentence for each loop that was last seen to run for a long time. */
  longLoops?: readonly Text[]
}

/** Loads the engine, builds the context through which a task reports to the host, and runs the job's task. */
async function runJob(job: EngineJob, environment: JobEnvironment, code: UserCode): Promise<void> {
  const { env, stopwatch, runs, openRawEngine, loadUserEngine, recordEngine, post, untilProceed } = environment
  const { clock, disk } = env
  const pause = async () => {
    post({ kind: 'paused' })
    await untilProceed()
  }
  const { findProcess } = environment
  const debuggerHooks =
    job.debugging && findProcess && new JobBreakpoints(job.debugging, { clock, findProcess, post, pause })
  let currentOperation: () => TextValue = () => text('engines.itsStart')
  /** The index of the current operation in its attempt. */
  let operationIndex = -1
  const describeCurrent = () => {
    const description = currentOperation()
    return typeof description === 'string' ? description.slice(0, 200) : description
  }
  const onOutput = (printed: string) => {
    post({ kind: 'printed', output: { printed, during: describeCurrent(), at: operationIndex } })
  }
  environment.captureConsole?.(onOutput)
  const writtenKeys = new WrittenKeys()
  const expectKeysOf = ({ operations }: OperationList) => {
    for (const operation of operations) if (operation.kind === 'write') writtenKeys.add(operation.changes)
  }
  /** The time at which a search gives up its list. Once a list has failed, its finding matters more than the time. */
  let listDeadlineMs: number | undefined = typeof job.run === 'string' && job.run !== 'resources' ? Infinity : undefined
  let giveUp: (outcome: RunOutcome) => void = () => undefined
  const calls = new PendingCalls(environment.lineOfMethod ?? (() => undefined), (hasAnswered) => {
    if (job.everyOperation) post({ kind: 'pending', call: calls.describe() })
    if (hasAnswered) reportProgress(false)
  })
  const beginAttempt = () => {
    writtenKeys.clear()
    listDeadlineMs &&= clock.monotonicMs() + MAX_LIST_MS
    currentOperation = () => text('engines.itsStart')
    operationIndex = -1
    post({ kind: 'attempt' })
  }
  // Report a protocol error to the host, which ends the job. A run would mistake it for a wrong answer or detected corruption.
  const onBrokenProtocol = (error: SandboxError) => {
    post({ kind: 'refused', error: error.serialize() })
  }
  let directories = 0
  const directory = async () => {
    directories += 1
    const pathOf = (number: number) => `${job.directory}/${number}`
    // Remove old directories, because a run can need thousands.
    if (directories > KEPT_DIRECTORIES) await disk.remove(pathOf(directories - KEPT_DIRECTORIES)).catch(() => undefined)
    await disk.makeDirectory(pathOf(directories))
    return pathOf(directories)
  }
  // This is replaced once the engine is open and has declared which settings can be varied.
  let varied = new VariedSettings(job)
  const open: OpenTestedEngine = ({ disk: engineDisk = disk, columnFamilies = [], onProcess, ...options }) =>
    openRawEngine(varied.engine, {
      disk: engineDisk,
      columnFamilies,
      observed: job.observed?.observed,
      ...options,
      watcher: { onOutput, onBrokenProtocol, debuggerHooks, onProcess },
      callEngine: calls.callEngine,
      writtenKeys,
    }).then((openedEngine) => {
      const limitError = job.observed && loweredBatchLimitError(openedEngine, job.observed)
      if (limitError) onBrokenProtocol(limitError)
      return openedEngine
    })
  const loadEngine = async (): Promise<TestedEngine> => {
    const knownEngine = job.observed !== undefined ? { ...job.observed, open } : undefined
    // When debugging, open the engine once anyway, so that the breakpoints learn which program its command starts.
    if (knownEngine !== undefined && debuggerHooks === undefined) return knownEngine
    const engineDirectory = await directory()
    await disk.makeDirectory(`${engineDirectory}/data`)
    // A module keeps its variables across openings, so the probe write could change a replay. Only a replay with `kill`
    // needs the probe's result.
    const isPlainReplay =
      typeof job.run === 'object' && job.run.kind === 'replay' && !/^\s*kill\b/m.test(job.run.operations)
    const probedEngine = await observeEngine(open, engineDirectory, !isPlainReplay)
    return knownEngine ?? probedEngine
  }
  let lastReportAtMs = -Infinity
  let progressCounts = { done: 0, total: undefined as number | undefined }
  let excuse: CrashExcuse | undefined
  const reportProgress = (isForced: boolean) => {
    const nowMs = stopwatch.monotonicMs()
    if (!isForced && nowMs - lastReportAtMs < PROGRESS_INTERVAL_MS) return
    lastReportAtMs = nowMs
    if (job.timeMs === undefined && listDeadlineMs !== undefined && clock.monotonicMs() > listDeadlineMs) {
      post({ kind: 'gap', gap: text('engines.tooSlow', { seconds: MAX_LIST_MS / 1000, doing: describeCurrent() }) })
      listDeadlineMs = undefined
      giveUp({ checks: 0 })
    }
    post({ kind: 'progress', ...progressCounts, doing: describeCurrent(), excuse, settings: varied.chosen })
  }
  const calling = (operation: TextValue) => {
    if (job.everyOperation) post({ kind: 'calling', operation })
  }
  const doing = (operation: () => TextValue, newExcuse?: CrashExcuse) => {
    // An excuse allows the engine to crash in one operation. Report its start and end at once, or the host could apply
    // it to the wrong operation.
    const isForced = job.everyOperation || excuse !== undefined || newExcuse !== undefined
    currentOperation = operation
    operationIndex += 1
    debuggerHooks?.beforeOperation(english(describeCurrent()))
    excuse = newExcuse
    reportProgress(isForced)
    if (job.everyOperation) calling(describeCurrent())
  }
  reportProgress(true)
  if (job.recorded !== undefined) {
    // Pass `sync` unless the engine declares that it ignores it. A flush in its place would leave the option untested.
    const observed = { ...job.observed?.observed, syncWrites: true }
    await runRecorded(parseOperations(job.recorded), job.directory, {
      open: (options) => open({ ...options, observed }),
      disk,
      doing,
    })
    return
  }
  if (job.traced !== undefined) {
    const { columnFamilies, operations } = job.traced
    if (operations !== undefined) expectKeysOf(parseOperations(operations))
    const launcher = { open: () => open({ directory: job.directory, columnFamilies }) }
    await environment.answerTracedRequests(launcher, code.coverage)
    return
  }
  const isKnownAsRaw = job.observed !== undefined && job.observed.upper === undefined
  const modulePath = typeof job.engine === 'object' && 'module' in job.engine ? job.engine.module : undefined
  const upper =
    isKnownAsRaw || modulePath === undefined
      ? undefined
      : await environment.loadIfUpper?.(modulePath, clock, () => varied.settings)
  if (job.run === 'write-and-die' || job.run === 'observe') {
    const observation = {
      engine: job.engine,
      env,
      open,
      loadUserEngine,
      directory: job.directory,
      doing: (experiment: Text) => {
        doing(() => experiment)
      },
    }
    if (upper !== undefined) {
      post({ kind: 'opened', engine: upper.view })
      post({ kind: 'ended', checks: 0 })
    } else if (job.run === 'observe') {
      for await (const view of observeCapabilities(observation)) post({ kind: 'opened', engine: view })
    } else {
      await writeBeforeKill(observation)
      post({ kind: 'ended', checks: 0 })
    }
    return
  }
  const engine = { ...(upper?.view ?? (await loadEngine())), open, calls }
  const lacksScans = engine.missingSteps?.includes('scans') === true
  varied = new VariedSettings(job, engine.declared.vary)
  if (varied.chosen !== undefined) reportProgress(true)
  const task = upper === undefined ? prepareTask(job.run, runs, environment.benchTask) : upper.prepareTask(job.run)
  if (task === undefined) {
    post({ kind: 'skipped', reason: text('engines.noRun') })
    return
  }
  const startedAtMs = clock.monotonicMs()
  const { share = { index: 0, count: 1 } } = job
  let timeLimitMs = job.timeMs ?? (longRuns.includes(job.run) ? DEFAULT_LONG_RUN_MS : DEFAULT_RUN_MS) / share.count
  const remainingMs = () => (job.seed === undefined ? startedAtMs + timeLimitMs - clock.monotonicMs() : Infinity)
  const chooseSettings = (seed: number) => {
    varied.choose(seed)
    // Report at once, so that the host can name the settings if the engine crashes.
    if (varied.chosen !== undefined) reportProgress(true)
  }
  const seeds = function* (minCount = 0, roundLength = 1) {
    if (job.seed !== undefined) yield job.seed
    else {
      let count = 0
      // The default time is extended, so that a slow engine gets each kind of list, too.
      for (
        let seed = Math.ceil(((job.firstSeed ?? 1) - 1) / roundLength) * roundLength + 1;
        remainingMs() > 0 || (count < minCount && job.timeMs === undefined);
        seed += 1, count += 1
      ) {
        // The kinds of list repeat in rounds. Each round is shifted by one, so that each share gets all kinds.
        const round = Math.max(1, minCount)
        if (((count % round) + Math.floor(count / round)) % share.count !== share.index) continue
        chooseSettings(seed)
        yield seed
      }
      if (count < minCount) post({ kind: 'gap', gap: text('engines.listsLeft', { done: count, all: minCount }) })
    }
  }
  const report = (finding: Finding) => {
    const isSilent = /"(?:engines\.noAnswer|addedEngines\.silent)"/.test(
      JSON.stringify([finding.title, finding.actual]),
    )
    const details = isSilent && code.longLoops ? [...(finding.details ?? []), ...code.longLoops] : finding.details
    const explained = explainMissingMethods(explainRefusedBatch(explainPoison({ ...finding, details })), engine)
    post({ kind: 'finding', finding: varied.addTo(explained) })
  }
  for (const note of varied.notes) post({ kind: 'note', note })
  /** Returns the job for another process, which must open the engine with the same settings. */
  const childJobIn = (engineDirectory: string): EngineJob => ({
    ...job,
    engine: varied.engine,
    directory: engineDirectory,
    debugging: undefined,
  })
  const postedNotes = new Set<string>()
  beginAttempt()
  debuggerHooks?.begin()
  const running = task({
    engine,
    coverage: code.coverage,
    isExecutable: typeof job.engine === 'object' && 'command' in job.engine,
    env: debuggerHooks === undefined ? env : { ...env, clock: debuggerHooks.clock },
    fileSystem: job.fileSystem ?? 'ext4',
    stopwatch,
    seeds,
    chooseFirstSettings: () => {
      chooseSettings(1)
    },
    remainingMs,
    limitMs: job.timeMs,
    directory,
    record: (list, engineDirectory, changesBootId) => {
      if (lacksScans) expectKeysOf(list)
      return recordEngine({ ...childJobIn(engineDirectory), recorded: formatOperations(list), changesBootId })
    },
    trace: (engineDirectory, list, options, onPrinted) => {
      if (lacksScans) expectKeysOf(list)
      const traced = {
        columnFamilies: list.columnFamilies,
        operations: lacksScans ? formatOperations(list) : undefined,
      }
      return environment.traceEngine({ ...childJobIn(engineDirectory), traced }, options, {
        onOutput: onPrinted,
        onBrokenProtocol,
        // No debugger can attach to a process that strace traces.
        debuggerHooks: undefined,
      })
    },
    reportOutput: (output) => {
      post({ kind: 'printed', output })
    },
    doing,
    calling,
    expectsCrash: job.everyOperation,
    setCrashContext: async (describe) => {
      const beganAtMs = stopwatch.monotonicMs()
      post({ kind: 'crash-context', context: await describe() })
      timeLimitMs += stopwatch.monotonicMs() - beganAtMs
    },
    heartbeat: () => {
      reportProgress(false)
    },
    beginAttempt,
    keepAttempt: () => {
      listDeadlineMs = undefined
      post({ kind: 'attempt-failed' })
    },
    holdFinding: () => {
      post({ kind: 'finding-held' })
    },
    progress: (done, total) => {
      progressCounts = { done, total }
    },
    report,
    note: (note) => {
      if (!postedNotes.has(note.id)) post({ kind: 'note', note })
      postedNotes.add(note.id)
    },
    reportGap: (gap) => {
      if (!postedNotes.has(english(gap))) post({ kind: 'gap', gap })
      postedNotes.add(english(gap))
    },
    post,
    pause,
    debuggerHooks,
  }).catch((thrown: unknown) => {
    if (!isEngineError(thrown)) throw thrown
    // The engine has loaded, so report a finding instead of failing: the other runs can explain more.
    report({ title: describeEngineError(thrown), steps: [{ operation: describeCurrent() }] })
    return { checks: 0 }
  })
  const outcome = await Promise.race([running, new Promise<RunOutcome>((resolve) => (giveUp = resolve))])
  post(
    'skipped' in outcome
      ? { kind: 'skipped', reason: outcome.skipped, isInapplicable: outcome.isInapplicable }
      : { kind: 'ended', ...outcome },
  )
}
