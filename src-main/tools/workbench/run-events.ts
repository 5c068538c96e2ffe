import type { FileSystem } from '#base/env/common/file-systems'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { EngineStep } from '#database/raw-engines/common/capability-names'
import type { EngineCapabilities, OptionalMethod, StorageEngine } from '#database/raw-engines/module/storage-engine'
import type { EngineOperation, OperationList } from '#database/raw-engines/operations/operation'
import type { RawEngineSupport } from '#database/raw-engines/raw-engine'
import type { Text, TextValue } from '#locales/text'
import { english } from '#locales/tools/workbench-text'
import type { Measurement } from './bench/common/bench-report'
import type { EngineOutput } from './common/engine-output'
import type { FailureRate } from './common/failure-rate'
import type { FindingStep } from './common/finding-steps'
import type { CodePlace, UnreachedStatements } from './common/never-ran'
import { runVerdict } from './common/run-verdict'
import type { UpperEngineParts } from './common/upper-words'
import type { CrashImage } from './crash-image'

/** The Workbench's test runs, in order of execution. The first finds most defects within a second, and explains them best. */
export const runNames = [
  'differential',
  'conformance',
  'power-loss',
  'disk-faults',
  'corruption',
  'concurrency',
  'volume',
  'resources',
] as const
export type RunName = (typeof runNames)[number]

/** One choice for each setting that the engine lets the tests vary. */
export type ChosenSettings = Readonly<Record<string, string>>

/** A defect that a run has found in the engine, with the evidence for it. */
export interface Finding {
  /** The defect in one sentence. */
  readonly title: TextValue
  /** The conformance rule that was broken. It is also a part of the title. */
  readonly rule?: string | undefined
  /** The seed with which the run can be repeated. */
  readonly seed?: number | undefined
  /** The varied engine settings of the failed run. The user's own settings are never included, as they can hold passwords. */
  readonly settings?: ChosenSettings | undefined
  /** The operations that show the defect, in the format of docs/reference/file-formats.md. */
  readonly operations?: string | undefined
  /** All operations of a crash that is shown only as `steps`. They are too many to show, and go into the replay file. */
  readonly savedOperations?: string | undefined
  /** The steps of a finding that has no `operations`, such as the calls of a rule. The last one went wrong. */
  readonly steps?: readonly FindingStep[] | undefined
  /** The progress of shrinking: how many of all the random operations are left. */
  readonly shortened?:
    | {
        readonly left: number
        readonly all: number
        /** Whether more shrinking may help, because time ran out or the operations do not fail each time. */
        readonly isUnfinished: boolean
      }
    | undefined
  /** The rate at which the finding failed when it was repeated, if that was measured. */
  readonly rate?: FailureRate | undefined
  /**
   * The expected result. A plain string is an answer as in docs/reference/file-formats.md, or a message of another
   * program.
   */
  readonly expected?: TextValue | undefined
  readonly actual?: TextValue | undefined
  /** Further lines of explanation, such as a stack trace or the files that were not synced. */
  readonly details?: readonly TextValue[] | undefined
  /** The places that failing lists have run more often than passing ones, the most suspect first. They are only a hint. */
  readonly suspects?: readonly CodePlace[] | undefined
  /** The paths whose creation, rename or removal a power loss has undone, or undefined without a power loss. */
  readonly lostNames?: readonly string[] | undefined
  /** The crash or hang, if there was one. `details` then has the engine's last output. */
  readonly crash?: EngineCrash | undefined
  /** The important lines that the engine printed in the attempt that failed. */
  readonly output?: readonly EngineOutput[] | undefined
  /** The engine's full output, for saving to a file. It is set only with `keepsAllOutput`. */
  readonly allOutput?: string | undefined
  /** The files that the engine found in its directory, if the defect needs a power loss. */
  readonly remains?: CrashImage | undefined
  /** The file system of the test, if the user has chosen one. */
  readonly fileSystem?: FileSystem | undefined
  /** The saved failure whose replay has shown the defect again. */
  readonly replayedFile?: string | undefined
  /** An earlier run that has probably found the same defect, with a simpler example. */
  readonly sameAs?: RunName | undefined
}

/** A crash or hang of the engine's process. */
export interface EngineCrash {
  /** How the process ended, such as `SIGSEGV` or `status 1`, or undefined if it hung for 10 s. */
  readonly end: string | undefined
  /** The operation during which the engine crashed or hung. */
  readonly doing: TextValue
}

/** The parts of a finding that a process reports in advance, because it cannot do so after a crash. */
export type CrashContext = Pick<
  Finding,
  'seed' | 'operations' | 'savedOperations' | 'details' | 'lostNames' | 'remains'
>

/** The note that replaces the finding if an engine crashes or hangs in a situation for which it guarantees nothing. */
export interface CrashExcuse {
  readonly note: Text
  /** The number of checks that the run has made so far. */
  readonly checks: number
}

/** The failure of one attempt with a list of operations, before it is shrunk and reported as a {@link Finding}. */
export interface Failure extends Pick<Finding, 'title' | 'expected' | 'actual' | 'details' | 'lostNames'> {
  /** The index of the last operation that matters. By default, all do. */
  readonly at?: number
  /** Packs the files that a power loss has left. It is lazy, because only the reported failure is worth the work. */
  readonly packCrashImage?: (() => Promise<CrashImage>) | undefined
  /** Alternative operations for a failure that needs two power losses. With them, one may be enough. */
  readonly simpler?: OperationList | undefined
  /** The operation with the wrong answer, if it need not be the last one. */
  readonly wrong?:
    | {
        /** The operations of the attempt, including the extra read that went wrong, if any. */
        readonly operations: readonly EngineOperation[]
        readonly at: number
      }
    | undefined
}

/** The position of an operation in a run, which may contain equal operations. */
export interface RunPosition {
  /** The description of the operation, in English. */
  readonly doing: string
  /** The occurrence among equal operations, from 1. */
  readonly count: number
}

/** An event that the engine's process sends to the host, as plain JSON. */
export type ProcessEvent =
  /** The engine has opened. This event is sent again when more capabilities are known. */
  | { readonly kind: 'opened'; readonly engine: TestedEngineView }
  /** The engine does not load or open, or breaks the protocol. Later events do not count. */
  | { readonly kind: 'refused'; readonly error: SerializedSandboxError }
  /** Sent at least every 100 ms while the engine answers. */
  | {
      readonly kind: 'progress'
      readonly done: number
      readonly total?: number | undefined
      readonly doing: TextValue
      readonly settings?: ChosenSettings | undefined
      readonly excuse?: CrashExcuse | undefined
    }
  | { readonly kind: 'finding'; readonly finding: Finding }
  /** The context applies until the next context or attempt. */
  | { readonly kind: 'crash-context'; readonly context: CrashContext }
  | { readonly kind: 'note'; readonly note: Text }
  | { readonly kind: 'gap'; readonly gap: Text }
  | { readonly kind: 'step'; readonly step: ReplayStep }
  | { readonly kind: 'measured'; readonly measurement: Measurement }
  /** Whether a benchmark has seen the engine read and write its files through a mapping. */
  | { readonly kind: 'mapped'; readonly read: boolean; readonly written: boolean }
  | { readonly kind: 'printed'; readonly output: EngineOutput }
  /** Sent before each operation, if the job reports all of them. */
  | { readonly kind: 'calling'; readonly operation: TextValue }
  /** The engine's call that has no answer yet. Sent before and after each one, if the job reports all operations. */
  | { readonly kind: 'pending'; readonly call: Text | undefined }
  /** Loops of the user's code have run for a second. */
  | { readonly kind: 'looping'; readonly loops: readonly Text[] }
  | { readonly kind: 'coverage'; readonly unreached: UnreachedStatements }
  /** Earlier output does not belong to the operations that follow. */
  | { readonly kind: 'attempt' }
  /** The next finding is about this attempt, unless a later one fails, too. */
  | { readonly kind: 'attempt-failed' }
  /** A finding is complete, but is reported after other attempts. It keeps the output that it would have now. */
  | { readonly kind: 'finding-held' }
  /** For a debugger: an operation begins. */
  | { readonly kind: 'reached'; readonly place: RunPosition }
  /** For a debugger: the engine has opened in this process. */
  | { readonly kind: 'process'; readonly pid: number }
  /** The next pause is for attaching a debugger. */
  | { readonly kind: 'waiting'; readonly pid: number }
  /** The process waits for a line on its standard input. */
  | { readonly kind: 'paused' }
  | { readonly kind: 'skipped'; readonly reason: TextValue; readonly isInapplicable?: boolean | undefined }
  | { readonly kind: 'ended'; readonly checks: number; readonly notes?: readonly TextValue[] }

/** The declared and observed capabilities of the engine under test, as plain data. */
export interface TestedEngineView {
  readonly name: string
  readonly declared: Partial<EngineCapabilities>
  /** The declared names that the program does not know, such as misspelled ones. */
  readonly ignoredCapabilities?: readonly string[] | undefined
  readonly observed: Partial<EngineCapabilities>
  /** The capabilities that the program assumes: the declared ones, else the observed ones, else conservative defaults. */
  readonly supports: RawEngineSupport
  /** Whether the engine accesses its files through `disk`, so they can be simulated. */
  readonly usesDisk: boolean
  readonly missingMethods: readonly OptionalMethod[]
  /** The steps that a user's raw engine does not declare. `hasStep` says which the runs test. */
  readonly missingSteps?: readonly EngineStep[] | undefined
  /** The options of an engine that has `put` and `delete` instead of `write`. */
  readonly basic?: StorageEngine['basic'] | undefined
  /** The methods of an abstract-level database or a driver that the program never calls. */
  readonly unusedMethods?: readonly string[] | undefined
  /** The reason why the engine could not be reopened, which leaves unknown what data it keeps. */
  readonly notReopened?: TextValue | undefined
  /** The reason why the engine's process can access all of the user's files, or undefined if Node confines it. */
  readonly unconfined?: TextValue | undefined
  /** The optional parts of an Engine of the upper layer. It is undefined for a raw engine. */
  readonly upper?: UpperEngineParts | undefined
}

/** The capabilities that a cluster needs. Without the others, the program flushes more or locks the directory itself. */
export const neededByCluster: Partial<EngineCapabilities> = {
  scans: true,
  atomicBatches: true,
  durable: true,
  persistent: true,
  // These limits cover the cluster's own records. The data of clients may need more.
  limits: { maxKeyBytes: 100, maxValueBytes: 64 * 1024, maxBatchBytes: 128 * 1024 },
}

/** One operation of a replayed file, with its result and its effect on the engine. */
export interface ReplayStep {
  readonly operation: string
  /** The engine's answer. For an operation that returns nothing, it is empty or a note. */
  readonly answer: TextValue
  /** The correct answer, if the engine's answer is wrong. */
  readonly expected: TextValue | undefined
  /** The changes to the engine's files, such as `log-1: 48 -> 96 bytes`. */
  readonly files: readonly string[]
  /** The contents of all files after this step. */
  readonly contents: readonly FileContent[]
  /** The rows that a read returned, or all rows after other operations. Long recordings and debugging omit them. */
  readonly rows: ComparedRows | undefined
  /** The line of the first stage that an Engine has marked in this step, such as `cached.ts:42`. */
  readonly stageLine?: string | undefined
  /** Whether the step of an Engine is wrong for another reason than the rows that it has read. The finding's title says why. */
  readonly breaksRule?: boolean | undefined
}

/** The rows of an engine beside those of a correct one, in the order of their keys. */
export interface ComparedRows {
  /** Whether the engine's rows could be read without an error. */
  readonly isReadable: boolean
  /** The rows to show, at most 6. */
  readonly shown: readonly ComparedRow[]
  /** The number of rows that are not shown. */
  readonly more: number
  /** Whether all the rows that are not shown are known to be correct. */
  readonly isMoreEqual: boolean
}

/** A row as the engine has it and as it should be, in the notation of docs/reference/file-formats.md. */
export interface ComparedRow {
  readonly family: string
  readonly key: string
  /** The engine's value, or undefined if it lacks the row. */
  readonly actual: string | undefined
  readonly expected: string | undefined
}

/** The size and the first bytes of one of the engine's files. */
export interface FileContent {
  /** The file's path, such as `data/log-1`. */
  readonly path: string
  readonly bytes: number
  /** The first 512 bytes in hex. */
  readonly start: string
}

/** The result of one test run on an engine. */
export interface RunResult {
  readonly findings: readonly Finding[]
  readonly checks: number
  /** Sentences that qualify the result. */
  readonly notes: readonly TextValue[]
  /** The reason why the run was skipped, if it was. */
  readonly skipped: TextValue | undefined
  /** Whether the run was skipped because it does not apply to this engine. Any other skipped run is incomplete. */
  readonly isInapplicable?: boolean | undefined
  /** Sentences about what the run could not test. They make it incomplete. */
  readonly gaps?: readonly TextValue[] | undefined
  /** The basic run whose defect must be fixed before this run starts. */
  readonly waitsFor?: RunName | undefined
  readonly tookMs: number
  /** Whether the run should have continued after an excused crash, but could not. */
  readonly endedEarly?: boolean
}

/** Translates a finding into English, for the command line and files. */
export function findingInEnglish(finding: Finding) {
  const { title, expected, actual, details, crash, output } = finding
  return {
    ...finding,
    title: english(title),
    expected: expected === undefined ? undefined : english(expected),
    actual: actual === undefined ? undefined : english(actual),
    steps: finding.steps?.map(({ operation, answer }) => ({
      operation: english(operation),
      answer: answer === undefined ? undefined : english(answer),
    })),
    details: details?.map(english),
    remains: finding.remains && { ...finding.remains, contents: undefined },
    crash: crash && { ...crash, doing: english(crash.doing) },
    output: output?.map(({ during, printed }) => ({
      during: during === undefined ? undefined : english(during),
      printed,
    })),
    allOutput: undefined,
    savedOperations: undefined,
  }
}

/** Translates a result into English, and adds its verdict. */
export const resultInEnglish = (result: RunResult) => ({
  verdict: runVerdict(result),
  ...result,
  findings: result.findings.map(findingInEnglish),
  notes: result.notes.map(english),
  gaps: (result.gaps ?? []).map(english),
  skipped: result.skipped === undefined ? undefined : english(result.skipped),
})
