import { tmpdir } from 'node:os'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { hostEnv } from '#database/cluster/host-env'
import { joinDiskPath, toDiskPath } from '#database/cluster/workspace/disk-path'
import type { RunResult, TestedEngineView } from '../run-events'
import type { AttemptOptions } from './attempt-job'
import type { EngineJob } from './engine-job'
import * as engineProcess from './run-engine'

/** A request to run a job on an engine, with the listeners for its events. */
export interface EngineWork
  extends
    Pick<
      EngineJob,
      'engine' | 'run' | 'seed' | 'firstSeed' | 'share' | 'timeMs' | 'observed' | 'debugging' | 'fileSystem'
    >,
    Pick<AttemptOptions, 'onEvent' | 'onPause' | 'onOutput' | 'keepsAllOutput'> {
  /** A signal that cancels only this job. */
  readonly signal?: AbortSignal | undefined
}

/** A request to find out what an engine can do. */
export type ObservationWork = Pick<EngineWork, 'engine' | 'onEvent' | 'signal'>

/** Runs engines in isolation from the program. The browser and the tests have their own implementations. */
export interface EngineRunner {
  /**
   * Finds out what an engine can do.
   * @throws SandboxError CANCELLED, or the error of an engine that does not load
   */
  observeEngine(work: ObservationWork): Promise<TestedEngineView>
  /**
   * Runs a test or another task on an engine.
   * @throws SandboxError CANCELLED, or the error of an engine that does not load
   */
  runEngine(work: EngineWork): Promise<RunResult>
}

/**
 * Creates a runner that gives each job a child process and an empty temporary directory.
 * @param program the absolute path of `engine-process.cjs`
 * @param interruptSignal cancels all jobs
 */
export const createEngineRunner = (program: string, interruptSignal: AbortSignal): EngineRunner => ({
  observeEngine: ({ engine, signal, onEvent }) =>
    withTemporaryDirectory([interruptSignal, signal], (directory, jobSignal) =>
      engineProcess.observeInProcesses({
        program,
        clock: hostEnv().clock,
        onEvent,
        job: { engine, directory },
        signal: jobSignal,
      }),
    ),
  runEngine: ({ engine, run, seed, firstSeed, share, timeMs, observed, debugging, fileSystem, signal, ...listeners }) =>
    withTemporaryDirectory([interruptSignal, signal], (directory, jobSignal) => {
      const job = { engine, run, seed, firstSeed, share, timeMs, observed, debugging, fileSystem, directory }
      return engineProcess.runEngine({ ...listeners, program, clock: hostEnv().clock, job, signal: jobSignal })
    }),
})

/** Runs `work` in a private temporary directory, and removes it afterwards. Any of the signals cancels the work. */
async function withTemporaryDirectory<Result>(
  signals: ReadonlyArray<AbortSignal | undefined>,
  work: (directory: string, signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const { disk, random } = hostEnv()
  const name = `dingo-sandbox-engine-${random.uint32().toString(16)}${random.uint32().toString(16)}`
  const rootDirectory = joinDiskPath(toDiskPath(tmpdir()), name)
  // Use a subfolder, because the engine may sync its parent folder, which must not be shared with other programs.
  const directory = joinDiskPath(rootDirectory, 'work')
  await disk.makeDirectory(directory)
  await disk.makePrivate(rootDirectory)
  const abortController = new LinkedAbortController(...signals)
  try {
    return await work(directory, abortController.signal)
  } finally {
    abortController.unlink()
    // The engine may already have removed the directory.
    await disk.remove(rootDirectory).catch(() => undefined)
  }
}
