import type { Clock } from '#base/env'
import { untilAborted } from '#base/env/until-aborted'
import { SandboxError, type ErrorDetail } from '#base/errors/sandbox-error'
import { outputExcerpt } from '#base/strings/output-excerpt'
import type { Text, TextValue } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import { OutputLog, type EngineOutput } from '../common/engine-output'
import { withoutMiddleSteps, type FindingStep } from '../common/finding-steps'
import { withSettingsLine } from '../finding-file'
import { withoutDirectory } from '../operations/engine-error'
import type {
  ChosenSettings,
  CrashContext,
  CrashExcuse,
  Finding,
  ProcessEvent,
  RunResult,
  TestedEngineView,
} from '../run-events'
import { supervise, type UserCodeProcess } from './supervise'

/** The time after which a silent engine counts as hung. Time spent waiting for a CPU is not counted. */
const HANG_TIMEOUT_MS = 10_000
/** The events that do not reset the watchdog, because an engine that hangs can cause them, too. */
const passiveEvents: ReadonlySet<ProcessEvent['kind']> = new Set<ProcessEvent['kind']>([
  'printed',
  'calling',
  'crash-context',
  'pending',
  'looping',
  'coverage',
])

export interface AttemptOptions {
  readonly clock: Clock
  readonly onEvent: (event: ProcessEvent) => void
  /** Handles a pause of the engine's process, which resumes when the promise resolves. By default, it resumes at once. */
  readonly onPause?: (() => Promise<void>) | undefined
  readonly onOutput?: ((output: EngineOutput) => void) | undefined
  /** Whether findings include the engine's full output, which can be many megabytes. */
  readonly keepsAllOutput?: boolean | undefined
  /** Whether the engine may be silent for any time, because it can be at a breakpoint. */
  readonly isUnlimited?: boolean | undefined
  readonly signal: AbortSignal
}

/** Everything that the host has learned from running a job in one process. */
export interface JobAttempt extends Pick<RunResult, 'isInapplicable' | 'gaps'> {
  readonly observed: TestedEngineView | undefined
  readonly findings: readonly Finding[]
  readonly checks: number
  readonly notes: readonly TextValue[]
  readonly skipped: TextValue | undefined
  /** Whether the engine crashed or hung in a situation that it does not guarantee to survive. */
  readonly endedEarly?: true
  /** How the process ended, if it ended before its run did. Without a status, it was killed for not responding. */
  readonly end: { readonly status: string | undefined } | undefined
  readonly lastOperation: TextValue
  /** The operations of the process's last attempt, if the job reports every operation. */
  readonly calls: readonly TextValue[]
  readonly crashContext?: CrashContext | undefined
  /** The sentences that name the engine's call without an answer, and its loop that was still running. */
  readonly unfinished?: readonly Text[] | undefined
  /** The varied engine settings at the time of the last operation. */
  readonly settings?: ChosenSettings | undefined
  /** The important lines of the engine's latest output. */
  readonly output: string
  /** The full output, if `keepsAllOutput` is set. */
  readonly allOutput: string | undefined
}

/**
 * Starts the process of a job, and collects its events until it ends, crashes or hangs.
 * @throws SandboxError CANCELLED, or the error of an engine that does not load or open
 */
export async function attemptJob(
  startProcess: (onOutput: (text: string) => void) => Promise<UserCodeProcess>,
  { clock, onEvent, onPause, onOutput, keepsAllOutput = false, isUnlimited = false, signal }: AttemptOptions,
): Promise<JobAttempt> {
  if (signal.aborted) throw cancelledError()
  let currentLog = new OutputLog()
  let failedAttemptLog: OutputLog | undefined
  const addOutput = (output: EngineOutput) => {
    currentLog.add(output)
    onOutput?.(output)
  }
  const allOutputOf = (outputLog: OutputLog) => (keepsAllOutput ? outputLog.fileText || undefined : undefined)
  const withOutput = (finding: Finding, outputLog: OutputLog): Finding => {
    const output = outputLog.excerpts
    return output.length === 0 ? finding : { ...finding, output, allOutput: allOutputOf(outputLog) }
  }
  const engineProcess = await startProcess((printed) => {
    addOutput({ printed })
  })
  const whenAborted = untilAborted(signal)
  const findings: Finding[] = []
  const pendingFindingLogs: OutputLog[] = []
  const notes: TextValue[] = []
  const gaps: TextValue[] = []
  let excuse: CrashExcuse | undefined
  let settings: ChosenSettings | undefined
  let observed: TestedEngineView | undefined
  let lastEvent: ProcessEvent | undefined
  let lastOperation: TextValue = text('engines.itsStart')
  let crashContext: CrashContext | undefined
  let calls: TextValue[] = []
  let pendingCall: Text | undefined
  let runningLoops: readonly Text[] = []
  const status = await supervise(engineProcess, clock, signal, async (watchdog) => {
    if (isUnlimited) watchdog.end()
    for await (const event of engineProcess.events) {
      if (event.kind === 'printed') addOutput(event.output)
      if (event.kind === 'calling') calls.push(event.operation)
      if (event.kind === 'crash-context') crashContext = event.context
      if (event.kind === 'pending') pendingCall = event.call
      if (event.kind === 'looping') runningLoops = event.loops
      if (event.kind === 'coverage') onEvent(event)
      if (passiveEvents.has(event.kind)) continue
      runningLoops = []
      if (event.kind === 'attempt') {
        calls = []
        crashContext = undefined
      }
      watchdog.end()
      lastEvent = event
      if (event.kind === 'refused') break
      if (event.kind === 'paused') {
        await Promise.race([onPause?.(), whenAborted])
        engineProcess.proceed()
      }
      if (!isUnlimited) watchdog.begin(HANG_TIMEOUT_MS)
      if (event.kind === 'opened') observed = event.engine
      if (event.kind === 'attempt') currentLog = new OutputLog()
      if (event.kind === 'attempt-failed') failedAttemptLog = currentLog
      if (event.kind === 'finding-held') {
        pendingFindingLogs.push(failedAttemptLog ?? currentLog)
        failedAttemptLog = undefined
      }
      if (event.kind === 'finding') {
        const finding = withOutput(event.finding, pendingFindingLogs.shift() ?? failedAttemptLog ?? currentLog)
        findings.push(finding)
        // Keep the log for a shrunk finding, because thorough shrinking reports the same attempt again at its end.
        failedAttemptLog = finding.shortened === undefined ? undefined : failedAttemptLog
      }
      if (event.kind === 'gap') gaps.push(event.gap)
      if (event.kind === 'note') notes.push(event.note)
      if (event.kind === 'progress') {
        lastOperation = event.doing
        excuse = event.excuse
        // A child process that runs under strace does not report its settings, so keep the last known ones.
        settings = event.settings ?? settings
      }
      onEvent(event.kind === 'finding' ? { ...event, finding: findings.at(-1) ?? event.finding } : event)
    }
  })
  if (signal.aborted) throw cancelledError()
  if (lastEvent?.kind === 'refused') {
    const { code, text: errorText, message, details, advice } = SandboxError.deserialize(lastEvent.error)
    throw new SandboxError(code, errorText === undefined ? message : withoutDirectory(errorText), { details, advice })
  }
  const output = outputExcerpt(currentLog.printed)
  const isDone = lastEvent?.kind === 'ended' || lastEvent?.kind === 'skipped'
  const end = isDone ? undefined : { status }
  if (end !== undefined && excuse !== undefined) {
    notes.push(text('engines.excusedCrash', { crash: describeProcessEnd(end, lastOperation), excuse: excuse.note }))
    return {
      observed,
      findings,
      checks: excuse.checks,
      notes,
      gaps,
      skipped: undefined,
      endedEarly: true,
      end: undefined,
      lastOperation,
      calls,
      output,
      allOutput: undefined,
    }
  }
  return {
    observed,
    findings,
    checks: lastEvent?.kind === 'ended' ? lastEvent.checks : 0,
    notes: lastEvent?.kind === 'ended' ? [...(lastEvent.notes ?? []), ...notes] : notes,
    skipped: lastEvent?.kind === 'skipped' ? lastEvent.reason : undefined,
    isInapplicable: lastEvent?.kind === 'skipped' ? lastEvent.isInapplicable : undefined,
    gaps,
    end,
    lastOperation,
    calls,
    crashContext,
    unfinished: status === undefined ? [pendingCall ?? [], runningLoops].flat() : [],
    settings,
    output,
    allOutput: allOutputOf(currentLog),
  }
}

/**
 * Returns the engine capabilities that an attempt has observed.
 * @throws SandboxError ENGINE_OPEN_FAILED if the process ended before reporting any, with `end`, `doing` and `output`
 * in the details
 */
export function observedEngineOf({
  observed,
  end,
  lastOperation,
  output,
  unfinished = [],
}: JobAttempt): TestedEngineView | undefined {
  if (end === undefined || observed !== undefined) return observed
  const ending = describeProcessEnd(end, lastOperation)
  const what = unfinished.length === 0 ? ending : text('engines.about', { what: ending, detail: unfinished })
  const trimmedOutput = output.trim()
  const description = trimmedOutput === '' ? what : text('engineErrors.lastMessages', { what, output: trimmedOutput })
  const details = { end: end.status ?? null, doing: lastOperation as ErrorDetail, output: trimmedOutput }
  throw new SandboxError('ENGINE_OPEN_FAILED', description, { details })
}

/**
 * Converts an attempt to the result of a run, in which a crash or a hang becomes a finding.
 * @param rerun repeats the attempt with a report of each operation, to identify the one that crashes
 */
export async function toRunResult(
  attempt: JobAttempt,
  rerun: (() => Promise<JobAttempt>) | undefined,
): Promise<Omit<RunResult, 'tookMs'>> {
  let shown = attempt
  if (attempt.end !== undefined && rerun !== undefined) {
    const secondAttempt = await rerun()
    // A crash counts even if it does not recur. A hang must recur, because a busy disk can make an engine seem silent.
    if (secondAttempt.end !== undefined || attempt.end.status === undefined) shown = secondAttempt
  }
  const { findings, checks, notes, skipped, isInapplicable, gaps, end, lastOperation, output, allOutput } = shown
  if (end === undefined)
    return {
      findings,
      checks,
      notes,
      skipped,
      isInapplicable,
      gaps,
      ...(shown.endedEarly === true && { endedEarly: true }),
    }
  const { crashContext: context, settings } = shown
  const withSettings = (operations: string | undefined) =>
    operations && settings ? withSettingsLine(operations, settings) : operations
  const crash: Finding = {
    ...context,
    operations: withSettings(context?.operations),
    savedOperations: withSettings(context?.savedOperations),
    title: describeProcessEnd(end, lastOperation),
    steps: context?.operations === undefined ? stepsToCrash(shown) : undefined,
    details: [
      ...(context?.details ?? []),
      ...(shown.unfinished ?? []),
      ...(output.trim() === '' ? [] : output.trim().split('\n')),
    ],
    crash: { end: end.status, doing: lastOperation },
    allOutput,
    settings,
  }
  return { findings: [...findings, crash], checks, notes, skipped }
}

function stepsToCrash({ calls, lastOperation }: JobAttempt): readonly FindingStep[] {
  // The title of a rule comes before its calls.
  const beginsWithRuleTitle = calls[0] === lastOperation && calls.at(-1) !== lastOperation
  const operations = calls.length === 0 ? [lastOperation] : calls.slice(beginsWithRuleTitle ? 1 : 0)
  const different = operations.filter((operation, index) => english(operation) !== english(operations[index + 1] ?? ''))
  return withoutMiddleSteps(different.map((operation) => ({ operation })))
}

const cancelledError = (): SandboxError => new SandboxError('CANCELLED', text('engines.interrupted'))

function describeProcessEnd({ status }: { readonly status: string | undefined }, doing: TextValue): Text {
  const did = status === undefined ? text('engines.silent') : text('engines.ended', { end: status })
  return text('engines.during', { did, doing })
}
