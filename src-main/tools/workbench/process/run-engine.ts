import { SandboxError } from '#base/errors/sandbox-error'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { text } from '#locales/tools/workbench-text'
import type { RunResult, TestedEngineView } from '../run-events'
import { attemptJob, observedEngineOf, toRunResult, type AttemptOptions, type JobAttempt } from './attempt-job'
import { isBenchJob, type EngineJob, type ObservationStep } from './engine-job'
import { permissionFlags, realPathOf } from './permission-flags'
import { startUserCodeProcess } from './start-process'

export interface RunEngineOptions extends AttemptOptions {
  /** The absolute path of `engine-process.cjs`. */
  readonly program: string
  readonly job: Omit<EngineJob, 'everyOperation'>
}

export interface ObserveEngineOptions extends Omit<RunEngineOptions, 'job'> {
  readonly job: Pick<EngineJob, 'engine' | 'directory'>
}

/**
 * Finds out what an engine can do, in child processes.
 * @throws SandboxError CANCELLED, ENGINE_ACCESS_DENIED, or the error of an engine that does not load, does not open or ends its process (with
 * `end`, `doing` and `output` in the details)
 */
export async function observeInProcesses({ job, ...options }: ObserveEngineOptions): Promise<TestedEngineView> {
  const runStep = async (run: ObservationStep) =>
    observedEngineOf(await runOnce({ ...options, job: { ...job, run } }, true))
  if (typeof job.engine !== 'string') await runStep('write-and-die')
  return (await runStep('observe')) as TestedEngineView
}

/**
 * Runs the engine in a process of its own, and again if it crashes or does not answer ({@link toRunResult}).
 *
 * @throws SandboxError the error of an engine that does not load or open; ENGINE_ACCESS_DENIED; CANCELLED
 */
export async function runEngine(options: RunEngineOptions): Promise<RunResult> {
  const { clock } = options
  const startedAtMs = clock.monotonicMs()
  // A job with pauses is not repeated after a crash, so it reports every operation the first time.
  const isStepping = options.onPause !== undefined
  const attempt = await runOnce(options, isStepping)
  // A benchmark would take twice as long, and report its measurements twice.
  const rerun = isStepping || isBenchJob(options.job) ? undefined : () => runOnce(options, true, '/again')
  return { ...(await toRunResult(attempt, rerun)), tookMs: clock.monotonicMs() - startedAtMs }
}

/** Returns the Node flags that confine the module of a job. Only the user's choice leaves a module without them. */
function confinementOf({ engine, run, observed, debugging, directory }: EngineJob, program: string): readonly string[] {
  if (typeof engine === 'string' || 'command' in engine || engine.allowed?.includes('all') === true) return []
  // The user wants to attach a debugger, and a confined process would not start its inspector.
  if (debugging?.stop !== undefined) return []
  const name = typeof run === 'object' && run.kind === 'repeat' ? run.run : run
  // The processes under strace inherit these flags.
  const startsStrace =
    (name === 'power-loss' || name === 'disk-faults' || isBenchJob({ run })) && observed?.usesDisk !== true
  return [
    ...permissionFlags(engine.module, program, directory, engine.allowed),
    ...(startsStrace ? ['--allow-child-process'] : []),
  ]
}

function runOnce(
  { program, job, ...options }: RunEngineOptions,
  everyOperation: boolean,
  subfolder = '',
): Promise<JobAttempt> {
  // A confined process cannot follow a link that leads to its files, such as that of the temporary folder on macOS.
  const directory = toDiskPath(realPathOf(job.directory))
  const engine =
    typeof job.engine === 'object' && 'module' in job.engine
      ? { ...job.engine, module: realPathOf(job.engine.module) }
      : job.engine
  const request: EngineJob = { ...job, engine, directory: directory + subfolder, everyOperation }
  const nodeOptions = confinementOf({ ...request, directory }, program)
  const startProcess = (onOutput: (printed: string) => void) =>
    startUserCodeProcess([...nodeOptions, program], request, onOutput).catch((cause: unknown) => {
      const errorText = text('engines.noProcess', { reason: SandboxError.from(cause).message })
      throw new SandboxError('ENGINE_NOT_AVAILABLE', errorText, { cause })
    })
  return attemptJob(startProcess, { ...options, isUnlimited: job.debugging?.isUnlimited })
}
