import { minOf } from '#base/collections'
import type { SeedOptions, SeedResult } from '#tools/lab/lab-calls'
import { LabThread } from '#tools/lab/lab-thread'
import type { CommandContext } from '../command'

/** The default number of events in a run. A seed gives the same run only with the same number. */
export const DEFAULT_EVENTS = 20_000

interface SeedSearchOptions extends SeedOptions {
  readonly first: number
  readonly seeds: number
  /** The number of events in each run. */
  readonly events: number
  /** Returns whether to begin no further seed. */
  readonly isOver?: () => boolean
}

interface FailingRun {
  readonly seed: string
  readonly result: SeedResult
  /** The text of the run. */
  readonly run: string
}

/**
 * Simulates one cluster per seed, on all processors.
 *
 * @returns the violation with the lowest seed, as if the seeds had run one after the other
 * @throws SandboxError CANCELLED
 */
export async function searchSeeds(
  { startLabThread, processors, signal }: Pick<CommandContext, 'startLabThread' | 'processors' | 'signal'>,
  { first, seeds, events, isOver, ...options }: SeedSearchOptions,
  onResult: (result: SeedResult, seed: number) => void,
): Promise<FailingRun | undefined> {
  const threads = Array.from(
    { length: Math.min(processors, seeds) },
    // A thread's failure needs no handler, because its pending call rejects as well.
    () => new LabThread(startLabThread, { failed: () => undefined }),
  )
  const closeThreads = async (): Promise<void> => void (await Promise.all(threads.map((thread) => thread.close())))
  const onAbort = (): void => void closeThreads()
  const failingRuns = new Map<number, FailingRun>()
  let nextSeed = first
  async function trySeeds(thread: LabThread): Promise<void> {
    // After a violation, the seeds in flight still finish, because a lower one may also fail.
    while (nextSeed < first + seeds && failingRuns.size === 0 && isOver?.() !== true) {
      const seed = nextSeed++
      const result = await thread.call('trySeed', String(seed), events, options)
      onResult(result, seed)
      if (result.found !== undefined) failingRuns.set(seed, { seed: String(seed), result, run: result.found.text })
    }
  }
  signal.addEventListener('abort', onAbort, { once: true })
  if (signal.aborted) onAbort()
  try {
    await Promise.all(threads.map(trySeeds))
    return failingRuns.get(minOf(failingRuns.keys()))
  } finally {
    signal.removeEventListener('abort', onAbort)
    await closeThreads()
  }
}
