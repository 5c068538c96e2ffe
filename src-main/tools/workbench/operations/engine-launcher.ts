import type { Clock, Disk } from '#base/env'
import type { SimulatedDisk } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { text } from '#locales/tools/workbench-text'
import type { TestedEngine } from '../runs/run'
import type { PendingCalls } from './pending-calls'

/** Opens an engine on the same files each time, so that a test can restart it. */
export interface EngineLauncher {
  /** Opens the engine with these column families, by default with all that the operations use. */
  open(columnFamilies?: readonly string[]): Promise<RawEngine>
  /** Simulates the death of the engine's process, even if the engine is closed. Absent if that would end the test. */
  kill?(): void
  readonly calls?: PendingCalls | undefined
}

/** An {@link EngineLauncher} on a simulated disk, which can always kill its engine. */
export type SimulatedLauncher = EngineLauncher & { kill(): void }

const TICK_MS = 100
/** The time limit for a call to an engine on a simulated disk. */
export const ENGINE_TIMEOUT_MS = 3_000

/** The engine's directory on a simulated disk. */
export const SIMULATED_DIRECTORY = '/engine'

/**
 * Returns a launcher for an engine on a simulated disk. Each simulated process has its own mount, until it is killed or
 * the power is lost.
 */
export function launcherOn(
  disk: SimulatedDisk,
  engine: Pick<TestedEngine, 'open' | 'calls'>,
  allFamilies: readonly string[],
): SimulatedLauncher {
  // Timers of a killed engine still run. They must not reach the disk of the next process.
  let mount: Disk | undefined
  return {
    calls: engine.calls,
    open: (columnFamilies = allFamilies) => {
      mount ??= disk.mount()
      return engine.open({ directory: SIMULATED_DIRECTORY, columnFamilies, disk: mount })
    },
    kill: () => {
      if (mount !== undefined) disk.unmount(mount)
      mount = undefined
    },
  }
}

/** Returns a launcher for an engine in a directory of the real disk. */
export const launcherIn = (
  directory: string,
  engine: Pick<TestedEngine, 'open'>,
  allFamilies: readonly string[],
): EngineLauncher => ({ open: (columnFamilies = allFamilies) => engine.open({ directory, columnFamilies }) })

/** Whether a file belongs to the engine, and is not the program's own record beside its files. */
export const isEngineFile = (path: string): boolean =>
  path.startsWith(`${SIMULATED_DIRECTORY}/`) && !path.startsWith(`${SIMULATED_DIRECTORY}/engine.json`)

/** The error for an engine call that has exceeded its time limit. */
export class EngineTimeoutError extends SandboxError {
  constructor(calls: PendingCalls | undefined) {
    super('ENGINE_IO', [text('engines.noAnswer'), ...[calls?.describe() ?? []].flat()])
  }
}

/**
 * Awaits an operation with a time limit. The default suits only engines on a simulated disk, which responds at once.
 * @param calls the engine's own calls. The limit begins again whenever one of them ends.
 * @throws EngineTimeoutError after `timeoutMs`, by default 3 s
 */
export function withEngineTimeout<T>(
  clock: Clock,
  call: Promise<T>,
  calls: PendingCalls | undefined,
  timeoutMs = ENGINE_TIMEOUT_MS,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const hasTimedOut = createTimeoutCheck(clock, timeoutMs, TICK_MS, calls)
    const timer = clock.setRepeatingTimer(TICK_MS, () => {
      if (!hasTimedOut()) return
      timer.cancel()
      reject(new EngineTimeoutError(calls))
    })
    call.then(resolve, reject).finally(() => {
      timer.cancel()
    })
  })
}

/**
 * Returns a function to call after each pause of `tickMs`, which says whether `limitMs` has passed without an answer
 * to any of the `calls`.
 *
 * Timers also fire while the engine waits for a CPU, and the clock also runs while the engine computes in this thread.
 * So the limit is reached only if both the ticks and the clock say so.
 */
export function createTimeoutCheck(
  clock: Pick<Clock, 'monotonicMs'>,
  limitMs: number,
  tickMs: number,
  calls?: PendingCalls,
): () => boolean {
  let answerCount = calls?.answerCount
  let tickedMs = 0
  let beganMs: number | undefined
  return () => {
    if (answerCount !== calls?.answerCount) {
      answerCount = calls?.answerCount
      tickedMs = 0
      beganMs = undefined
    }
    tickedMs += tickMs
    // Most waits end before they need the clock.
    if (tickedMs < limitMs / 3) return false
    beganMs ??= clock.monotonicMs() - tickedMs
    return tickedMs >= limitMs && clock.monotonicMs() - beganMs >= limitMs
  }
}
