import { fromBinary, toBinary } from '@bufbuild/protobuf'
import { nodeUnavailable } from '#database/rpc/errors/call-errors'
import { callRefused } from '#database/rpc/errors/grpc-status'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { text } from '#locales/database/text'
import {
  reportLeadersWhenInspected,
  readLocallyWhenInspected,
} from '../simulation/cluster/clients/inspection-overrides'
import { EngineStages } from '../simulation/cluster/engine-stages'
import { Replay, type ReplayOptions } from '../simulation/cluster/replay'
import type { RunAction } from '../simulation/cluster/run-file'
import type { RunSettings } from '../simulation/cluster/run-settings'
import { reportUnhandledRejections } from '../simulation/cluster/simulate-cluster'
import { namesUserEngine, type SimulatedEngines } from '../simulation/cluster/simulated-engines'
import type { LabNodeRequest } from './lab-calls'
import { RunRecorder } from './run-recorder'
import { ActionJournal } from './story/action-journal'

/** The timeout of an RPC to a simulated node. Its clock is paused, so it answers at once or never. */
const RPC_TIMEOUT_MS = 1_000

interface ReplayState {
  isStopped: boolean
  isInspected: boolean
  readonly hasUserEngine: boolean
}

/** A replay that can continue to any later event, on any branch that shares its past. */
export class LabReplay {
  readonly replay: Replay
  readonly recorder: RunRecorder
  readonly journal: ActionJournal
  /** The actions that were performed, with the events at which they happened, and the trace hashes there. */
  readonly performed: RunAction[] = []
  /** Whether an inspection may have changed the cluster, in which case the replay must not continue. */
  #isTainted = false
  /** Whether the final checks have begun and not ended yet. */
  #isFinishing = false

  readonly #state: ReplayState

  private constructor(replay: Replay, recorder: RunRecorder, state: ReplayState, stages: EngineStages) {
    this.replay = replay
    this.recorder = recorder
    this.#state = state
    recorder.follow(replay)
    this.journal = new ActionJournal(replay, (regionId) => recorder.leaderOf(regionId), stages)
    recorder.onPerformed = (action, response) => {
      this.journal.recordEnd(action, response)
    }
  }

  /**
   * Starts a simulated cluster, which `signal` can end at any time.
   * @throws SandboxError CLUSTER_NOT_READY, CANCELLED
   */
  static async start(
    settings: RunSettings,
    signal?: AbortSignal,
    onYield?: ReplayOptions['onTurn'],
    engines?: SimulatedEngines,
  ): Promise<LabReplay> {
    const recorder = new RunRecorder()
    const state = { isStopped: false, isInspected: false, hasUserEngine: namesUserEngine(settings) }
    const stages = new EngineStages(() => replay.event)
    const replay: Replay = await Replay.start(settings, {
      engines: stages.wrap(engines),
      observer: recorder,
      onTurn: onYield,
      onOpen: (node) => {
        if (settings.addedEngines !== undefined) stages.watch(node)
        const isInspected = () => state.isInspected
        readLocallyWhenInspected(node, isInspected)
        reportLeadersWhenInspected(node, isInspected, (regionId) => recorder.leaderOf(regionId))
      },
      signal: {
        get aborted() {
          return state.isStopped || signal?.aborted === true
        },
      },
    })
    return new LabReplay(replay, recorder, state, stages)
  }

  get event(): number {
    return this.replay.event
  }

  /** Makes {@link runTo} reject with CANCELLED. */
  stop(): void {
    this.#state.isStopped = true
  }

  /**
   * Returns whether the replay can continue to `event`: it has not passed it, and has followed `plan` so far.
   * @param plan the branch's actions; those up to `event` must have their event number
   */
  canReach(plan: readonly RunAction[], event: number): boolean {
    if (this.#isTainted || this.#state.isStopped || this.event > event) return false
    if (!this.performed.every((action, index) => action === plan[index])) return false
    return (plan[this.performed.length]?.event ?? Infinity) >= this.event
  }

  /**
   * Performs all actions up to an event, and continues to that event. Stops early at a violation.
   * @param plan the branch's actions; those up to `event` have their event number, later ones may have only a time
   * @returns false if nothing is left to run, because the final checks are over
   * @throws SandboxError CANCELLED
   */
  async runTo(plan: readonly RunAction[], event: number): Promise<boolean> {
    let isUnfinished = true
    await reportUnhandledRejections(this.replay, async () => {
      isUnfinished = await this.#performActionsUntil(plan, event)
    })
    return isUnfinished
  }

  async #performActionsUntil(plan: readonly RunAction[], event: number): Promise<boolean> {
    const { replay, performed } = this
    while (replay.violation === undefined) {
      if (this.#isFinishing) {
        if (!(await replay.finishUntil(event))) return true
        this.#isFinishing = false
      }
      const nextAction = plan[performed.length]
      if (nextAction === undefined || nextAction.event > event) break
      await replay.runTo(nextAction)
      if (this.#isViolated()) break
      const { event: actualEvent, atMs, traceHash } = replay
      const isExact = nextAction.event === actualEvent && nextAction.atMs === atMs && nextAction.traceHash === traceHash
      performed.push(isExact ? nextAction : { event: actualEvent, atMs, action: nextAction.action, traceHash })
      this.journal.recordStart(nextAction.action)
      this.recorder.starting(nextAction.action)
      if (nextAction.action.form === 'finish') this.#isFinishing = true
      else replay.act(nextAction.action)
    }
    const isOver = performed.at(-1)?.action.form === 'finish'
    if (event < Infinity && !isOver) await replay.runTo({ event })
    return !isOver
  }

  /** Sends RPCs while the run's clock is stopped. */
  async inspect<T>(query: (channels: RpcChannels) => Promise<T>): Promise<T> {
    let result: { readonly value: T } | undefined
    let failure: unknown
    this.#state.isInspected = true
    const { hasSideEffects } = await this.replay.cluster.inspect(async (channels) => {
      try {
        result = { value: await query(channels) }
      } catch (thrown) {
        failure = thrown
      }
    })
    this.#state.isInspected = false
    // A read can fill a cache of a user's engine, unnoticed.
    this.#isTainted ||= hasSideEffects || this.#state.hasUserEngine
    if (result === undefined) throw failure
    return result.value
  }

  /** Sends an encoded RPC while the run's clock is stopped. The node itself knows how to decode the methods that it serves. */
  async ask({ address, path, request, timeoutMs = RPC_TIMEOUT_MS }: LabNodeRequest): Promise<Uint8Array> {
    const server = this.replay.cluster.network.findServer(address)
    if (server === undefined) throw nodeUnavailable(address, path.slice(1), false, text('requestErrors.noNode'))
    const { method } = server.registry.findUnary(path) ?? {}
    if (method === undefined)
      throw callRefused('UNIMPLEMENTED', text('nodeErrors.noMethod', { path }), { method: path.slice(1) })
    const options = { timeoutMs: Math.min(timeoutMs, RPC_TIMEOUT_MS) }
    const response = await this.inspect((channels) =>
      channels.to(address).unary(method, fromBinary(method.input, request), options),
    )
    return toBinary(method.output, response)
  }

  #isViolated(): boolean {
    return this.replay.violation !== undefined
  }
}
