// Starts the runs of a test ahead of their turn, one process for each processor. The test still takes their results in
// its own order, so it reports the same as on one processor. Spare processors share the seeds of each run.

import { maxOf } from '#base/collections'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { Semaphore } from '#base/queues'
import type { SeedShare } from './process/engine-job'
import type { RunName, RunResult } from './run-events'

/** The most processes for one run. Each needs about a second before its code is optimized. */
const MAX_SHARES = 4

/** Runs one part of a run in a process of its own. `share` is undefined for the whole run. */
type StartRun = (run: RunName, share: SeedShare | undefined, signal: AbortSignal) => Promise<RunResult>

/** The runs of one test that have begun ahead of their turn. */
export class ParallelRuns {
  readonly #results = new Map<RunName, Promise<RunResult>>()
  readonly #jobs: Array<Promise<unknown>> = []
  readonly #stopController: LinkedAbortController

  /**
   * Starts the runs in their order.
   * @param sharesSeeds whether several processes may share the seeds of a run
   */
  constructor(
    runs: readonly RunName[],
    options: { readonly processors: number; readonly sharesSeeds: boolean; readonly signal: AbortSignal | undefined },
    startRun: StartRun,
  ) {
    const { processors, sharesSeeds } = options
    this.#stopController = new LinkedAbortController(options.signal)
    const { signal } = this.#stopController
    const permits = new Semaphore(processors)
    const count = sharesSeeds ? Math.min(MAX_SHARES, Math.ceil(processors / runs.length)) : 1
    for (const run of runs) {
      const parts = Array.from({ length: count }, (_, index) =>
        permits.run(() => startRun(run, count === 1 ? undefined : { index, count }, signal), signal),
      )
      const result = Promise.all(parts).then(mergeResults)
      // The test gets an error when it takes the result, which it may never do.
      this.#jobs.push(Promise.allSettled([result, ...parts]))
      this.#results.set(run, result)
    }
  }

  /** Returns the result of a run, or undefined if it was not started. */
  resultOf(run: RunName): Promise<RunResult> | undefined {
    return this.#results.get(run)
  }

  /** Cancels the unfinished runs, and waits until their processes have ended. */
  async stop(): Promise<void> {
    this.#stopController.abort()
    this.#results.clear()
    await Promise.all(this.#jobs)
  }
}

/** Returns the result of a whole run. Its finding is that of the lowest seed, which one process would have met first. */
function mergeResults(parts: readonly RunResult[]): RunResult {
  const firstFailingSeed = ({ findings: [finding] }: RunResult) =>
    finding === undefined ? Number.MAX_VALUE : (finding.seed ?? Number.MAX_SAFE_INTEGER)
  const [first] = parts.toSorted((left, right) => firstFailingSeed(left) - firstFailingSeed(right)) as [RunResult]
  if (parts.length === 1 || first.findings.length > 0) return first
  const incomplete = parts.find(({ gaps = [], endedEarly }) => gaps.length > 0 || endedEarly === true)
  const checks = parts.reduce((sum, part) => sum + part.checks, 0)
  return { ...(incomplete ?? first), checks, tookMs: maxOf(parts.map(({ tookMs }) => tookMs)) }
}
