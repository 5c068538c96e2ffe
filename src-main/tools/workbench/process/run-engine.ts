import { SandboxError } from '#base/errors/sandbox-error'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/text'
import type { RunResult, TestedEngineView } from '../run-events'
import { attemptJob, observedEngineOf, toRunResult, type AttemptOptions, type JobAttempt } from './attempt-job'
import { confinementOf } from './confinement'
import type { EngineJob, ObservationStep } from './engine-job'
import { isPermissionDenied } from './permission-flags'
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
 * Finds out what an engine can do, in child processes. It tries with confinement first, and then without.
 * @throws SandboxError CANCELLED, or the error of an engine that does not load, does not open or ends its process (with
 * `end`, `doing` and `output` in the details)
 */
export async function observeInProcesses({ job, ...options }: ObserveEngineOptions): Promise<TestedEngineView> {
  const observe = async (directory: string, nodeOptions: readonly string[]): Promise<TestedEngineView> => {
    const runStep = async (run: ObservationStep) =>
      observedEngineOf(await runOnce({ ...options, job: { ...job, directory, run }, nodeOptions }, true))
    if (typeof job.engine !== 'string') await runStep('write-and-die')
    return (await runStep('observe')) as TestedEngineView
  }
  const confinement = confinementOf(job.engine, options.program, job.directory)
  let unconfined: TextValue | undefined = 'unconfined' in confinement ? confinement.unconfined : undefined
  if ('options' in confinement) {
    try {
      return await observe(`${job.directory}/confined`, confinement.options)
    } catch (thrown) {
      if (SandboxError.is(thrown, 'CANCELLED')) throw thrown
      // Do not show the error itself, which would read as if the engine did not load at all.
      const isNative = /addon|native|dlopen/i.test(SandboxError.from(thrown).message)
      unconfined = text(isNative ? 'engines.hasNativeCode' : 'engines.needsAccess')
    }
  }
  return { ...(await observe(job.directory, [])), unconfined }
}

/**
 * Runs the engine in a process of its own, and again if it crashes or does not answer ({@link toRunResult}).
 *
 * @throws SandboxError the error of an engine that does not load or open; CANCELLED
 */
export async function runEngine(options: RunEngineOptions): Promise<RunResult> {
  const { clock, job, program } = options
  const startedAtMs = clock.monotonicMs()
  const confinement = confinementOf(job.engine, program, job.directory)
  const task = typeof job.run === 'string' ? { kind: 'repeat', run: job.run } : job.run
  // The other tasks cannot be confined, because they use a second engine or measure time.
  const isConfinable = task.kind === 'repeat' || task.kind === 'replay'
  const isConfined = isConfinable && job.observed !== undefined && job.observed.unconfined === undefined
  // A confined Node process could not start strace.
  const isRecorded =
    task.kind === 'repeat' &&
    (task.run === 'power-loss' || task.run === 'disk-faults') &&
    job.observed?.usesDisk === false
  // A confined Node process would not start its inspector.
  const awaitsDebugger = job.debugging?.stop !== undefined
  let nodeOptions = isConfined && !isRecorded && !awaitsDebugger && 'options' in confinement ? confinement.options : []
  // A job with pauses is not repeated after a crash, so it reports every operation the first time.
  const isStepping = options.onPause !== undefined
  let attempt = await runOnce({ ...options, nodeOptions }, isStepping)
  if (nodeOptions.length > 0 && isPermissionDenied(attempt.output + JSON.stringify(attempt.findings))) {
    // The confinement caused the failure, not the engine, so retry without it.
    nodeOptions = []
    const directory = `${job.directory}/unconfined`
    attempt = await runOnce({ ...options, job: { ...job, directory }, nodeOptions }, false)
  }
  const rerun = () => runOnce({ ...options, job: { ...job, directory: `${job.directory}/again` }, nodeOptions }, true)
  return { ...(await toRunResult(attempt, isStepping ? undefined : rerun)), tookMs: clock.monotonicMs() - startedAtMs }
}

function runOnce(
  { program, job, nodeOptions, ...options }: RunEngineOptions & { readonly nodeOptions: readonly string[] },
  everyOperation: boolean,
): Promise<JobAttempt> {
  const request: EngineJob = { ...job, everyOperation }
  const startProcess = (onOutput: (printed: string) => void) =>
    startUserCodeProcess([...nodeOptions, program], request, onOutput).catch((cause: unknown) => {
      const errorText = text('engines.noProcess', { reason: SandboxError.from(cause).message })
      throw new SandboxError('ENGINE_NOT_AVAILABLE', errorText, { cause })
    })
  return attemptJob(startProcess, { ...options, isUnlimited: job.debugging?.isUnlimited })
}
