import type { DebuggerHooks } from '#database/raw-engines/module/engine-watcher'
import type { ProcessEvent } from './run-events'
import type { RunContext, RunOutcome, SkippedRun } from './runs/run'

/** The context for tasks that the user follows step by step. */
export interface TaskContext extends RunContext {
  /** Sends an event to the host. */
  post(event: ProcessEvent): void
  /** Pauses the task, and resolves when the host resumes it. */
  pause(): Promise<void>
  /** The pauses for a debugger, if the user may attach one to the engine. */
  readonly debuggerHooks?: DebuggerHooks | undefined
}

/** The work of one job, such as a test run or a replay. */
export type Task = (context: TaskContext) => Promise<RunOutcome | SkippedRun>
