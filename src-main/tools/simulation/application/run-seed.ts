// Runs a user's function on one seed. The function is in another thread, and the two take turns: the cluster runs until
// the function has an answer or a timer, and then pauses until the function waits again. So the speed of neither
// thread affects the run.
//
// Only actions reach the cluster. The timers of the function and of the faults are not events of the cluster's clock,
// because the Lab repeats the actions without them.

import { SimulatedClock } from '#base/env/simulated'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterTopology } from '#database/cluster/cluster-topology'
import { DEFAULT_NODE_SETTINGS } from '#database/cluster/node/node-settings'
import { jobs } from '#database/coordinator/meta/meta-table'
import { nodesOf } from '#tools/library-api/cluster-faults'
import type { ClusterNode } from '#tools/library-api/library-types'
import type { FaultKind } from '#tools/library-api/simulate-types'
import { action, type Action } from '../cluster/actions'
import { Replay, type ReplayOptions } from '../cluster/replay'
import type { RunAction, SimulationRun } from '../cluster/run-file'
import { defaultDisk, defaultNetwork, type RunSettings } from '../cluster/run-settings'
import { programVersion, reportOf, reportUnhandledRejections } from '../cluster/simulate-cluster'
import type { CallStatement } from '../common/application-calls'
import { AimedFaults, type PlacedFault, type StruckFault } from './aimed-faults'
import type { HandleDescription } from './application'
import type { GatedMessage } from './call-gates'
import { ApplicationCall } from './call-records'

/** The number of turns after which a function counts as endless. A loop of calls that fail at once lets no time pass. */
const MAX_TURNS = 20_000

/** This exceeds the time of a vote. Two split votes in a row would use up the time limit of a call. */
const START_GAP_MS = 7

/** The news for the function. The first turn of a run starts it. Without answers, its next timer is due. */
export interface Turn {
  /** The seed and the wall time at the start, in the first turn only. */
  readonly start?: { readonly seed: string; readonly epochMs: number } | undefined
  readonly nowMs: number
  readonly nodes: readonly ClusterNode[]
  readonly handles: readonly HandleDescription[]
  readonly answers: ReadonlyArray<{
    readonly id: number
    readonly result?: string | undefined
    readonly error?: SerializedSandboxError | undefined
  }>
}

/** A request of the function. Each has an id, and gets an answer. */
export type FunctionRequest = { readonly id: number } & (
  | { readonly kind: 'call'; readonly statement: CallStatement }
  | { readonly kind: 'begin-faults' | 'end-faults' }
)

/** The things that the function has done in a turn. */
export interface TurnResult {
  readonly requests: readonly FunctionRequest[]
  readonly nextTimerMs: number | undefined
  /** Set once the function has returned or thrown. */
  readonly end?: { readonly failure: Failure | undefined } | undefined
}

/** The reason why a seed has not passed. */
export interface Failure {
  /** `thrown`: the function's error. `stuck`: it waits for nothing. `endless`: it passed a limit. `cluster`: a check failed. */
  readonly kind: 'thrown' | 'stuck' | 'endless' | 'cluster'
  /** The code or class of the error, or the name of the check. Shrinking keeps it. */
  readonly name: string
  readonly message: string
}

export interface SeedOptions extends ReplayOptions {
  readonly settings: RunSettings
  /** The time limit of each operation of the client. */
  readonly timeoutMs: number
  /** The simulated time that the function may take. */
  readonly timeLimitMs: number
  readonly faults: readonly FaultKind[]
  /** The only faults that may happen. Default: all that the seed draws. */
  readonly only?: readonly PlacedFault[] | undefined
  /** Gives the function a turn, and resolves when it waits again. */
  readonly takeTurn: (turn: Turn) => Promise<TurnResult>
}

export interface SeedResult {
  readonly run: SimulationRun
  readonly failure: Failure | undefined
  readonly calls: readonly ApplicationCall[]
  /** The faults of `withFaults` that have happened. */
  readonly faults: readonly StruckFault[]
  /** The response to each action that has ended. */
  readonly responses: ReadonlyMap<Action, unknown>
}

/** Returns the settings of a test's cluster. They are as close to those of a real cluster as a run can be. */
export const testSettings = (seed: number, choices: ClusterTopology & Partial<RunSettings>): RunSettings => ({
  seed: String(seed),
  network: defaultNetwork,
  disk: defaultDisk,
  engine: 'durable',
  startGapMs: START_GAP_MS,
  program: programVersion,
  ...choices,
  overrides: { keepVersionsMs: String(DEFAULT_NODE_SETTINGS.keepVersionsMs), ...choices.overrides },
})

/** Starts a cluster, and runs the function on it. @throws SandboxError CLUSTER_NOT_READY; the errors of `takeTurn` */
export async function runSeed(options: SeedOptions): Promise<SeedResult> {
  return new SeedRun(await Replay.start(options.settings, options), options).run()
}

interface QueuedAction {
  readonly action: Action
  readonly onEnd: (response: unknown) => void
}

class SeedRun {
  readonly #replay: Replay
  readonly #options: SeedOptions
  readonly #faults: AimedFaults
  readonly #faultClock = new SimulatedClock()
  readonly #actions: RunAction[] = []
  readonly #responses = new Map<Action, unknown>()
  /** The work that waits while the cluster is paused. Faults go before calls, so that they hit their own message. */
  readonly #messages: GatedMessage[] = []
  readonly #faultActions: QueuedAction[] = []
  readonly #callActions: QueuedAction[] = []
  readonly #answers: Array<Turn['answers'][number]> = []
  #unansweredCount = 0
  #sentHandleCount = 0
  #turnCount = 0

  constructor(replay: Replay, options: SeedOptions) {
    const { application } = replay.workload
    this.#replay = replay
    this.#options = options
    application.keepsResults = true
    application.onMessage = (message) => this.#messages.push(message)
    this.#faults = new AimedFaults({
      seed: options.settings.seed,
      kinds: options.faults,
      only: options.only,
      clock: {
        sleep: (delayMs, signal) => {
          this.#faultClock.skipTo(replay.atMs)
          return this.#faultClock.sleep(delayMs, signal)
        },
      },
      host: replay.cluster.host,
      placeOf: (key) => application.placeOf(key),
      perform: (action) => new Promise((onEnd) => this.#faultActions.push({ action, onEnd })),
      hasJobs: () => (replay.metadata?.list(jobs).length ?? 0) > 0,
      watchCalls() {
        const { event } = replay
        return () => !application.hasCallsFrom(event)
      },
    })
  }

  async run(): Promise<SeedResult> {
    const replay = this.#replay
    const { application } = replay.workload
    let failure: Failure | undefined
    await reportUnhandledRejections(replay, async () => {
      await this.#act({ action: action('connect MS', String(this.#options.timeoutMs)), onEnd: () => undefined })
      failure = await this.#runFunction()
      if (failure === undefined || replay.violation !== undefined) return
      await this.#act({
        action: action('fail DIGEST TEXT', application.digest, failure.message),
        onEnd: () => undefined,
      })
    })
    const { run } = reportOf(replay, {
      settings: this.#options.settings,
      actions: this.#actions,
      notes: [],
      branches: [],
    })
    return { run, failure, calls: application.calls, faults: this.#faults.struck, responses: this.#responses }
  }

  async #runFunction(): Promise<Failure | undefined> {
    const replay = this.#replay
    const { settings, timeLimitMs } = this.#options
    const limitMs = replay.atMs + timeLimitMs
    const queues = [this.#messages, this.#faultActions, this.#callActions, this.#answers]
    let last = await this.#takeTurn({ seed: settings.seed, epochMs: replay.cluster.simulation.clock.epochMs })
    while (last.end === undefined) {
      const { nextTimerMs = Infinity } = last
      if (this.#unansweredCount === 0 && nextTimerMs === Infinity) return this.#limitFailure('stuck')
      if (replay.atMs >= limitMs || this.#turnCount >= MAX_TURNS) return this.#limitFailure('endless')
      // The condition is first checked when all promises have settled, so a fault may have set a timer since.
      const faultTimerMs = this.#faultClock.nextEventMs
      const hasWork = () => queues.some((queue) => queue.length > 0) || this.#faultClock.nextEventMs !== faultTimerMs
      await replay.runTo({ event: 0, atMs: Math.min(nextTimerMs, faultTimerMs ?? Infinity, limitMs) }, hasWork)
      if (replay.violation !== undefined) break
      this.#faultClock.skipTo(replay.atMs)
      for (const message of this.#messages.splice(0)) this.#faults.aimAt(message)
      const queued = this.#faultActions.shift() ?? this.#callActions.shift()
      if (queued !== undefined) await this.#act(queued)
      else if ((this.#faultClock.nextEventMs ?? Infinity) <= replay.atMs) this.#faultClock.step()
      else if (this.#answers.length > 0 || nextTimerMs <= replay.atMs) last = await this.#takeTurn()
    }
    const { violation } = replay
    return violation ? { kind: 'cluster', name: violation.check, message: violation.message } : last.end?.failure
  }

  /** Records an action and begins it, exactly as a replay of the record will. */
  async #act({ action, onEnd }: QueuedAction): Promise<void> {
    const replay = this.#replay
    const position = { event: replay.event, atMs: replay.atMs }
    await replay.runTo(position)
    this.#actions.push({ ...position, action, traceHash: replay.traceHash })
    replay.act(action, (response) => {
      this.#responses.set(action, response)
      onEnd(response)
    })
  }

  async #takeTurn(start?: Turn['start']): Promise<TurnResult> {
    const { atMs, cluster, workload } = this.#replay
    const handles = workload.application.handles.slice(this.#sentHandleCount)
    const answers = this.#answers.splice(0)
    this.#sentHandleCount += handles.length
    this.#turnCount += 1
    const result = await this.#options.takeTurn({ start, nowMs: atMs, nodes: nodesOf(cluster.host), handles, answers })
    this.#unansweredCount += result.requests.length - answers.length
    for (const request of result.requests) this.#accept(request)
    return result
  }

  #accept(request: FunctionRequest): void {
    const answer = (call?: unknown) => {
      const outcome = call instanceof ApplicationCall ? { result: call.result, error: call.error?.serialize() } : {}
      this.#answers.push({ id: request.id, ...outcome })
      if (call instanceof ApplicationCall) call.result = undefined
    }
    if (request.kind === 'call') {
      const { site, target, method, args } = request.statement
      const call = action('call SITE TARGET METHOD ARGUMENTS', site, target, method, args)
      const perform = () => new Promise((onEnd) => this.#callActions.push({ action: call, onEnd }))
      const response = target === 'cluster' ? this.#faults.without(perform) : perform()
      response.then(answer, this.#replay.reportError)
    } else if (request.kind === 'begin-faults') answer(this.#faults.begin())
    else this.#faults.end().then(answer, this.#replay.reportError)
  }

  #limitFailure(kind: 'stuck' | 'endless'): Failure {
    const { statement, error } = this.#replay.workload.application.calls.findLast(({ endedAt }) => endedAt) ?? {}
    const thrown = error === undefined ? '' : `, and threw ${error.code}`
    const where = statement === undefined ? 'No call has ended.' : `Its last call was at ${statement.site}${thrown}.`
    const limit =
      this.#turnCount >= MAX_TURNS
        ? `${MAX_TURNS} answers and timers`
        : `${this.#options.timeLimitMs / 1000} s of simulated time (timeLimitMs)`
    const reason =
      kind === 'stuck'
        ? 'waits for something that never comes, or for the outside world: it has no call in flight, and no timer'
        : `has not ended after ${limit}`
    return { kind, name: kind, message: `The function ${reason}. ${where}` }
  }
}
