import { SandboxError } from '#base/errors/sandbox-error'
import type { SeedResult } from '#tools/lab/lab-calls'
import { LabThread, type StartLabThread } from '#tools/lab/lab-thread'
import type { LabSearch } from '#tools/lab/lab-view'
import type { PlantedBugName } from '#tools/simulation/cluster/planted-bugs'
import { ruleOf, type CheckName, type RuleName } from '#tools/simulation/common/rules'

/** The number of events with load and faults in each run. Then everything is repaired and checked. */
const EVENTS_PER_RUN = 10_000
/** The number of further runs to try after a violation, in the hope of a lost row, which is the easiest to understand. */
const MAX_RUNS_FOR_CLEARER_VIOLATION = 12
const rulesByClarity: readonly RuleName[] = ['writes', 'reads', 'transactions']

function clarityRank(check: CheckName): number {
  const index = rulesByClarity.indexOf(ruleOf({ check }))
  return index < 0 ? rulesByClarity.length : index
}

export interface SearchOptions {
  readonly startThread: StartLabThread
  /** The number of threads, each of which simulates one run at a time. */
  readonly threads: number
  readonly firstSeed: number
  /** The bug to plant, or undefined to test the program as it is. */
  readonly bug: PlantedBugName | undefined
  /** A failing run to shrink. If it is given, the search tries no seeds. */
  readonly given?: { readonly text: string; readonly check: CheckName; readonly actions: number }
  /** The number of actions that a run must stay below to be offered. By default, any simpler run is offered. */
  readonly fewerThan?: number | undefined
  readonly onProgress: () => void
}

/** Simulates clusters until a run violates an invariant, and then shrinks that run. */
export class RunSearch {
  readonly #options: SearchOptions
  #threads: readonly LabThread[]
  #view: LabSearch
  #nextSeed: number
  #shortestRun: string | undefined
  #openedRun: string | undefined
  #isStopped = false
  #runsLeft = Infinity
  /** The number of events so far in each thread's current run. */
  readonly #eventsInFlight: number[]
  #finishedEvents = 0

  constructor(options: SearchOptions) {
    this.#options = options
    this.#nextSeed = options.firstSeed
    this.#view = { bug: options.bug, runs: 0, events: 0, broken: undefined, actions: undefined, isDone: false }
    const { given, fewerThan = Infinity } = options
    if (given !== undefined) {
      this.#shortestRun = given.text
      this.#runsLeft = 0
      this.#view = { ...this.#view, broken: given.check, actions: given.actions }
    }
    this.#eventsInFlight = Array.from({ length: options.threads }, () => 0)
    let shrinkResultCount = 0
    const createListener = (threadIndex: number) => ({
      progress: (events: number) => {
        this.#eventsInFlight[threadIndex] = events
        this.#updateView()
      },
      attempted: () => this.#updateView({ runs: this.#view.runs + 1 }),
      shorter: (text: string, actions: number) => {
        shrinkResultCount += 1
        if (text === this.#shortestRun && actions === this.#view.actions) return
        // The first result is only the given run, written differently.
        if (actions >= fewerThan || (shrinkResultCount === 1 && actions >= (given?.actions ?? Infinity))) return
        this.#shortestRun = text
        this.#updateView({ actions })
      },
      // A thread's failure needs no handler, because its pending call rejects as well.
      failed: () => undefined,
    })
    this.#threads = this.#eventsInFlight.map(
      (_, threadIndex) => new LabThread(options.startThread, createListener(threadIndex)),
    )
  }

  get view(): LabSearch {
    return this.#view
  }

  /** The text of the shortest failing run so far. */
  get shortest(): string | undefined {
    return this.#shortestRun
  }

  /** The text of the found run that the user has opened. See {@link markOpened}. */
  get opened(): string | undefined {
    return this.#openedRun
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Notes that the user has opened this run, so that only a shorter one is offered. Pass undefined for an unrelated run. */
  markOpened(text: string | undefined): void {
    this.#openedRun = text
    this.#updateView()
  }

  /**
   * Searches until a run is found and shrunk, or the search is stopped.
   * @throws SandboxError if a thread fails before a run is found.
   */
  async run(): Promise<void> {
    try {
      const thread = await Promise.any(this.#threads.map((each, threadIndex) => this.#trySeeds(each, threadIndex)))
      const otherThreads = this.#threads.filter((each) => each !== thread)
      await Promise.all(otherThreads.map((each) => each.close()))
      // Start new threads, because the old ones were in the middle of a seed. If one fails, so does its pending call.
      const helpers = otherThreads.map(() => new LabThread(this.#options.startThread, { failed: () => undefined }))
      this.#threads = [thread, ...helpers]
      if (!this.#isStopped) await thread.shrink(this.#shortestRun ?? '', helpers)
    } catch (thrown) {
      const error: unknown = thrown instanceof AggregateError ? thrown.errors[0] : thrown
      // An error matters only if no run was found: when shrinking fails, the found run is still useful.
      const isExpected = this.#isStopped && SandboxError.is(error, 'CANCELLED')
      if (!isExpected && this.#shortestRun === undefined) throw error
    } finally {
      await this.#closeThreads()
    }
    this.#updateView({ isDone: true })
  }

  /** Ends the search, including the shrinking of a run that it has found. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#closeThreads()
  }

  /** Tries seeds on one thread until the search is over, and then returns that thread, which is free again. */
  async #trySeeds(thread: LabThread, threadIndex: number): Promise<LabThread> {
    while (this.#runsLeft > 0 && !this.#isStopped) {
      const seed = String(this.#nextSeed++)
      const { bug } = this.#options
      const { events, found } = await thread.call('trySeed', seed, EVENTS_PER_RUN, { bug })
      this.#runsLeft -= 1
      this.#finishedEvents += events
      this.#eventsInFlight[threadIndex] = 0
      this.#updateView({ runs: this.#view.runs + 1 })
      if (found !== undefined) this.#keepIfClearer(found)
    }
    return thread
  }

  #keepIfClearer({ text, check }: NonNullable<SeedResult['found']>): void {
    const { broken } = this.#view
    if (broken !== undefined && clarityRank(broken) <= clarityRank(check)) return
    this.#shortestRun = text
    this.#runsLeft = clarityRank(check) === 0 ? 0 : Math.min(this.#runsLeft, MAX_RUNS_FOR_CLEARER_VIOLATION)
    this.#updateView({ broken: check })
  }

  async #closeThreads(): Promise<void> {
    await Promise.all(this.#threads.map((thread) => thread.close()))
  }

  #updateView(changes: Partial<LabSearch> = {}): void {
    const events = this.#eventsInFlight.reduce((sum, each) => sum + each, this.#finishedEvents)
    const openedState = this.#openedRun === this.#shortestRun ? 'shortest' : 'earlier'
    this.#view = { ...this.#view, events, opened: this.#openedRun === undefined ? undefined : openedState, ...changes }
    this.#options.onProgress()
  }
}
