import type { FileSystem } from '#base/env/common/file-systems'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { CodePlace } from '#tools/workbench/common/never-ran'
import type { ReplayStep, RunName, RunResult, TestedEngineView } from '#tools/workbench/run-events'
import type { BenchmarkView } from './benchmark'
import type { CalledSource } from './engine-source'
import type { OperationsFileView } from './operations-file'

/** An engine that the user can choose to test. */
export interface EngineChoice {
  readonly engineId: string
  /** The name that is shown, such as `rocksdb` or `my-engine.mjs`. */
  readonly title: string
  readonly kind: 'built-in' | 'example' | 'own'
  /** The path or command; in a browser tab, only the name of the file; undefined for a built-in engine. */
  readonly location: string | undefined
  /** Whether the engine is a module, so that its location is a text file. */
  readonly isModule: boolean
}

/** A step of a replayed finding, with the engine's code for it. */
export interface ShownStep extends ReplayStep {
  /** The code that the step called, or undefined for an executable. */
  readonly source: CalledSource | undefined
}

/** The state of one kind of test on the chosen engine. */
export interface RunView {
  readonly run: RunName
  readonly state: 'waiting' | 'running' | 'ended'
  /** The progress from 0 to 1, or undefined if the length of the run is unknown. */
  readonly progress: number | undefined
  /** The latest result, which stays while the run is repeated. */
  readonly result: RunResult | undefined
  /** Whether the code has changed since the result. */
  readonly isOutdated: boolean
}

/** The engine under test and its findings. */
export interface WorkbenchView {
  readonly engines: readonly EngineChoice[]
  readonly engine: EngineChoice | undefined
  /** Whether the engine was named at the program's start, and is not tested until the screen opens and chooses it. */
  readonly isDeferred?: boolean
  /** The simulated file system, which decides what a power loss can destroy in the tests. */
  readonly fileSystem: FileSystem
  /** The engine's capabilities, as they were last observed. */
  readonly observed: TestedEngineView | undefined
  /** The capabilities that a cluster needs from an engine. */
  readonly needed: TestedEngineView['declared']
  readonly runs: readonly RunView[]
  /** The progress of the tests, or undefined unless they are running or shrinking their findings. */
  readonly testing?: { readonly startedAtMs: number; readonly endedRuns: number } | undefined
  /** The lines that the latest test has not reached. It is set once that has ended without a defect. */
  readonly neverRan?: { readonly places: readonly CodePlace[] | undefined } | undefined
  /** Whether the user has stopped the latest tests. */
  readonly isStopped?: boolean
  /** The seed at which the runs of the latest test begin. */
  readonly firstSeed?: number | undefined
  /** Why the engine cannot be tested, such as a syntax error. */
  readonly error: SerializedSandboxError | undefined
  readonly benchmark?: BenchmarkView | undefined
  /** The file of operations that the user opened last. */
  readonly file: OperationsFileView | undefined
}
