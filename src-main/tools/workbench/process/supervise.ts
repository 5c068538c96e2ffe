import type { Clock } from '#base/env'
import type { ProcessEvent } from '../run-events'
import { SilenceWatchdog } from './silence-watchdog'

// A user's engine may crash, block or use up the memory. So the program, here called the host, runs each job in a new
// process (start-process.ts and serve-host.ts), or in a new browser worker (app/browser/engine-runner.ts). The host sends
// the job, and the process responds with events. attempt-job.ts decides what a crash or a timeout means.

/** The time limit for the start of the process, before it loads the user's code. It is long because the disk can be busy. */
const START_TIMEOUT_MS = 60_000

/** A process or browser worker that runs one job with a user's code. */
export interface UserCodeProcess {
  /** The events of the process, until it ends or is killed. */
  readonly events: AsyncIterable<ProcessEvent>
  /** Resolves with the signal or exit status of the process, after its last output. */
  readonly ended: Promise<string>
  /** Resumes the process when it is waiting for its host. */
  proceed(): void
  /** Kills the process and those that the user's code has started. It is safe to call this again. */
  kill(): void
  /** Returns how long the process has waited for a processor since the last call, or 0 if the system does not say. */
  readonly waitedMs: () => Promise<number>
}

/**
 * Watches a process while `readEvents` reads its events. Kills it when it is silent for too long, when `signal` aborts, and
 * at the latest when `readEvents` ends. The process has ended when this function returns or throws.
 * @param readEvents restarts the watchdog with the time limit for each event. The first event has a minute.
 * @returns the signal or exit status of the process, or undefined if it was killed for its silence
 */
export async function supervise(
  child: UserCodeProcess,
  clock: Clock,
  signal: AbortSignal,
  readEvents: (watchdog: SilenceWatchdog) => Promise<void>,
): Promise<string | undefined> {
  const kill = () => child.kill()
  signal.addEventListener('abort', kill)
  if (signal.aborted) kill()
  let hasTimedOut = false
  const watchdog = new SilenceWatchdog(clock, child.waitedMs, () => {
    hasTimedOut = true
    kill()
  })
  watchdog.begin(START_TIMEOUT_MS)
  try {
    await readEvents(watchdog)
  } finally {
    watchdog.end()
    signal.removeEventListener('abort', kill)
    // Kill the group even after a crash, because processes that the user's code has started may still be running.
    kill()
    // Wait for the exit, because the caller may remove the files of the process next.
    await child.ended
  }
  return hasTimedOut ? undefined : child.ended
}
