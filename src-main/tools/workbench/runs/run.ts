import type { Clock, Disk, Env } from '#base/env'
import type { FileSystem } from '#base/env/common/file-systems'
import type { StatementCoverage } from '#base/user-source'
import type { EngineWatcher } from '#database/raw-engines/module/engine-watcher'
import type { OperationList } from '#database/raw-engines/operations/operation'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { EngineOutput } from '../common/engine-output'
import type { FailureRate } from '../common/failure-rate'
import { hasStep } from '../common/tested-steps'
import type { PendingCalls } from '../operations/pending-calls'
import type { TracedEngine } from '../recording/traced-engine'
import type { CrashContext, CrashExcuse, Finding, RunName, TestedEngineView } from '../run-events'

/** The engine under test, in this process. */
export interface TestedEngine extends TestedEngineView {
  /** The calls of a user's engine that have no answer yet. */
  readonly calls?: PendingCalls | undefined
  /** Opens the engine in a directory, by default on the real disk. */
  open(options: {
    readonly directory: string
    readonly columnFamilies?: readonly string[] | undefined
    readonly disk?: Disk | undefined
    readonly onProcess?: EngineWatcher['onProcess']
  }): Promise<RawEngine>
}

/** Everything that a test run receives: the engine, its limits, and the callbacks that report to the host. */
export interface RunContext {
  readonly engine: TestedEngine
  /** Whether the engine runs in a process of its own. */
  readonly isExecutable: boolean
  /** The clock is for time limits: where the system allows it, it does not count waits for a CPU. */
  readonly env: Pick<Env, 'clock' | 'disk' | 'memory'>
  /** The counters of a module's statements. They are missing for other engines, in a browser, and for a debugger. */
  readonly coverage?: StatementCoverage | undefined
  /** The file system model, which decides what a power loss can destroy. */
  readonly fileSystem: FileSystem
  /** The clock that measures how long calls take. */
  readonly stopwatch: Pick<Clock, 'monotonicMs'>
  /**
   * Yields the seeds for random operations: the one that the user has given, or consecutive ones until the time is up.
   * @param minCount the number of seeds without which the run is incomplete. The default time is extended for them.
   * @param roundLength makes a search begin at the next round of this many seeds. The first round begins at 1.
   */
  seeds(minCount?: number, roundLength?: number): Iterable<number>
  /** Takes the first choice of each varied setting, which is the smallest, until the next seed. */
  chooseFirstSettings?(): void
  /** Returns the time that is left for random operations, or Infinity for a given seed. */
  remainingMs(): number
  /** The time limit for a run without random operations. Default: none. */
  readonly limitMs?: number | undefined
  /** The operations that replace the random ones when a finding is repeated. */
  readonly operations?: OperationList | undefined
  /** The rate at which `operations` have failed before, if it is known. */
  readonly savedRate?: FailureRate | undefined
  /** The text of the longer list from which `operations` were shrunk, if their file has it. */
  readonly originalList?: string | undefined
  /** Whether to shrink `operations` further. */
  readonly isShortening?: boolean | undefined
  /** Whether to shrink without a time limit, and to report each shorter list as a finding. */
  readonly isThorough?: boolean | undefined
  /** The only rule of `conformance` to run, when a finding is repeated. */
  readonly rule?: string | undefined
  /** Creates an empty directory on the real disk. Only the last two are kept. */
  directory(): Promise<string>
  /**
   * Runs operations on the engine in another process, which strace records, and closes the engine. Its files and the
   * trace stay in the directory, as recording/recorded-run.ts describes.
   * @param directory a directory on the real disk, either empty or with files for the engine
   */
  record(list: OperationList, directory: string, changesBootId: boolean): Promise<void>
  /**
   * Starts another process for the engine, under strace with these options. The caller must kill it.
   * @param directory the engine's directory on the real disk
   */
  trace(
    directory: string,
    list: OperationList,
    options: readonly string[],
    onOutput: (output: string) => void,
  ): TracedEngine
  /** Forwards the output of a traced process, to be attached to the next finding. */
  reportOutput?(output: EngineOutput): void
  /**
   * Announces the engine's next operation, so that a crash or hang can name it. Call it before each operation.
   * @param operation describes the operation; it is called only if the description is needed
   * @param excuse the result of the run after such a crash, if the engine does not guarantee to survive the operation
   */
  doing(operation: () => TextValue, excuse?: CrashExcuse): void
  /** Announces an engine call within a conformance rule, so that the finding of a crash can list the calls. */
  calling?(operation: TextValue): void
  /** Marks the start of a list of operations or a rule, so that a finding gets only the output of its own attempt. */
  beginAttempt?(): void
  /** Keeps the output of a failed attempt for the next finding, even if other attempts come before the report. */
  keepAttempt?(): void
  /** Reserves the current output for a finding that is reported after other attempts. Report such findings in the same order. */
  holdFinding?(): void
  /** Signals progress during long work of the program itself, so that the engine does not seem to hang. */
  readonly heartbeat?: (() => void) | undefined
  /** Sends the host the context that a finding needs if the engine crashes later. This does not count against the time limit. */
  readonly setCrashContext?: ((describe: () => CrashContext | Promise<CrashContext>) => Promise<void>) | undefined
  /** Whether the run is being repeated to explain a crash, so that an expensive crash context is worthwhile. */
  readonly expectsCrash?: boolean | undefined
  /** Reports the progress of a run with a known length. */
  progress(done: number, total: number): void
  /** Reports a defect. */
  report(finding: Finding): void
  /** Reports a weakness that breaks no guarantee of the engine. The user sees only the first note with each text id. */
  note(note: Text): void
  /** Reports, in a sentence, what the run could not test. The run is then incomplete, unless it finds a defect. */
  reportGap(gap: Text): void
}

/** The summary that a run returns. Its findings go through `RunContext.report`. */
export interface RunOutcome {
  readonly checks: number
  /** Sentences that explain the result to the user. */
  readonly notes?: readonly TextValue[]
}

/** The result of a run that did not take place. */
export interface SkippedRun {
  /** The reason why the engine cannot be tested this way. */
  readonly skipped: TextValue
  /** Whether the engine declares that it lacks what the run tests. Otherwise the skipped run counts as incomplete. */
  readonly isInapplicable?: boolean
}

/** One kind of engine test, such as `differential` or `power-loss`. */
export type WorkbenchRun = (context: RunContext) => Promise<RunOutcome | SkippedRun>

export type Runs = Readonly<Record<RunName, WorkbenchRun>>

/**
 * Returns a skipped result unless the engine is persistent. If it loses its data without declaring that, it may be
 * broken, so the run is incomplete.
 */
export function skipUnlessPersistent({ supports, declared }: TestedEngineView): SkippedRun | undefined {
  if (supports.persistent) return undefined
  return declared.persistent === false
    ? { skipped: text('engines.notPersistent'), isInapplicable: true }
    : { skipped: text('engines.keptNothing') }
}

/** Returns a skipped result unless the engine keeps its data after a crash, or at least promises that. */
export function skipUnlessDurable(engine: TestedEngineView): SkippedRun | undefined {
  const notDurable = { skipped: text('engines.notDurable'), isInapplicable: true }
  if (engine.declared.durable === false) return notDurable
  return skipUnlessPersistent(engine) ?? (hasStep(engine, 'durable') ? undefined : notDurable)
}

/** Returns a skipped result unless the engine is durable and can use a simulated disk. */
export const skipUnlessSimulated = (engine: TestedEngineView): SkippedRun | undefined =>
  skipUnlessDurable(engine) ?? (engine.usesDisk ? undefined : { skipped: text('engines.noDisk') })
