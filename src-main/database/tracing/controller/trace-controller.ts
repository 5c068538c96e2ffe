import type { Clock, Random } from '#base/env'
import type { Freezer } from '#base/env/time/freezable-clock'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import {
  remainingStops,
  type AgentCommand,
  type AgentConnection,
  type AgentReport,
  type StepTarget,
} from '../agent-messages'
import type { Breakpoint, BreakpointView, MessageAction, StepKind, StopMode, TraceRule } from '../breakpoint'
import type { InsideStops } from '../common/inside-stops'
import type { OperationName } from '../common/stages'
import { tableJobKindOf } from '../common/table-steps'
import { sortCausally, criticalPath } from '../common/trace-order'
import type { StageEvent } from '../stage-event'
import { newTraceId, TraceAgent } from '../trace-agent'
import type { RequestTrace } from '../trace-probe'
import type { ComposedRequest, TracingControl, TracingState, TraceView, TraceUpdate } from '../tracing-views'
import { advanceRequest } from './advance-request'
import { advanceTableJob } from './advance-table-job'
import { AttachedDebuggers } from './attached-debuggers'
import { BreakpointList } from './breakpoint-list'
import { ControlledNodes } from './controlled-nodes'
import { ExpiringStops } from './expiring-stops'
import { predictStages, stepTargetsFor } from './next-stages'
import { RestartedNodes } from './restarted-nodes'
import { TracePublisher } from './trace-publisher'
import { observedLeaderOf, summaryOf, TraceStore, type Trace, type TraceLimits } from './trace-store'

/** A callback that receives the region and the decoded key of a request once they are known. */
export type OnRouted = (route: { readonly regionId: number | undefined; readonly key: string }) => void

export interface TraceControllerOptions {
  /** The controller's clock, which keeps running while the nodes' clocks are paused. */
  readonly clock: Clock
  readonly random: Random
  /** The client's clock, which is paused with the nodes' clocks so that requests do not time out. */
  readonly clientClock: Freezer & Pick<Clock, 'monotonicMs'>
  /** Sends a traced request to the cluster, and calls `onRouted` once its region and key are known. */
  readonly execute: (request: ComposedRequest, trace: RequestTrace, onRouted: OnRouted) => Promise<void>
  /** Returns the followers of a region, which are needed to predict the next stages. */
  readonly followersOf: (regionId: number, leaderId: number) => readonly number[]
  readonly leaderOf: (regionId: number) => number | undefined
  readonly limits?: Partial<TraceLimits>
}

const CLIENT_ID = 0

/**
 * Controls breakpoints, paused operations and traces for all nodes. Breakpoints pause requests only while a debugger
 * is attached. When the last one detaches, everything resumes after a grace period.
 */
export class TraceController implements TracingControl {
  readonly #options: TraceControllerOptions
  readonly #traceStore: TraceStore
  readonly #breakpoints = new BreakpointList()
  readonly #debuggers: AttachedDebuggers
  readonly #nodes: ControlledNodes
  readonly #restartedNodes: RestartedNodes
  readonly #expiringStops: ExpiringStops
  readonly #clientAgent: TraceAgent
  readonly #publisher: TracePublisher
  readonly onState: TracingControl['onState']
  readonly onStages: TracingControl['onStages']
  #mode: StopMode = 'all-stop'
  #rule: TraceRule = { oneIn: 0, regionId: undefined, keys: undefined, operation: undefined }
  #stepTargets: readonly StepTarget[] = []
  /** Running requests whose stops were sent to the nodes. A node keeps its stop even after another node has used it. */
  readonly #steppedTraceIds = new Set<string>()
  /** Requests of other clients whose store has stopped. No stage will show that they have ended. */
  readonly #orphanedTraces = new WeakSet<Trace>()
  #stopsAll = false
  #isClosed = false

  constructor(options: TraceControllerOptions) {
    this.#options = options
    this.#traceStore = new TraceStore(options.limits)
    this.#restartedNodes = new RestartedNodes(this.#traceStore)
    const { clock, random, clientClock } = options
    this.#publisher = new TracePublisher(clock, {
      state: () => this.state,
      updateOf: (traceId) => {
        const trace = this.#traceStore.find(traceId)
        return trace && this.#updateOf(trace)
      },
    })
    this.onState = this.#publisher.onState
    this.onStages = this.#publisher.onStages
    this.#debuggers = new AttachedDebuggers(
      clock,
      (hasAny) => void (hasAny ? this.#broadcastConfiguration() : this.continueAll()),
    )
    this.#nodes = new ControlledNodes(clock)
    this.#expiringStops = new ExpiringStops(clock, (traceId) => {
      this.#stepTargets = this.#stepTargets.filter((target) => target.traceId !== traceId)
      void this.#broadcastConfiguration()
    })
    this.#clientAgent = new TraceAgent({
      nodeId: CLIENT_ID,
      nodeName: 'client',
      nameOf: (nodeId) => this.#nodes.nameOf(nodeId),
      clock,
      random,
      nodeClock: clientClock,
      report: (report) => {
        this.report(CLIENT_ID, report)
      },
    })
    this.attach({
      nodeId: CLIENT_ID,
      name: 'client',
      send: (command) => {
        this.#clientAgent.receive(command)
        return Promise.resolve()
      },
    })
  }

  get state(): TracingState {
    return {
      mode: this.#mode,
      isFrozen: this.#nodes.isFrozen,
      frozenTimes: this.#nodes.frozenTimes,
      breakpoints: this.#breakpoints.all,
      pauses: this.#nodes.pausedOperations,
      rule: this.#rule,
      traces: this.#traceStore.traces.map((trace) => summaryOf(trace, this.#isPaused(trace.traceId))),
    }
  }

  attach(connection: AgentConnection): void {
    this.#expiringStops.expireAll()
    this.#restartedNodes.recordStart(connection.nodeId)
    this.#nodes.attach(connection, this.#buildConfiguration())
    this.#publisher.schedulePublish()
  }

  detach(nodeId: number): void {
    this.#recordResumed(nodeId)
    for (const event of this.#traceStore.unreportedPauses(nodeId)) this.#addStage(event)
    this.#nodes.detach(nodeId)
    for (const trace of this.#traceStore.traces) {
      if (trace.endDetector !== undefined && observedLeaderOf(trace) === nodeId) this.#orphanedTraces.add(trace)
    }
    this.#announceFinishedRequests()
    this.#resumeClocksIfNothingIsPaused()
    this.#publisher.schedulePublish()
  }

  report(nodeId: number, report: AgentReport): void {
    if (!this.#nodes.has(nodeId) || this.#isClosed) return
    switch (report.kind) {
      case 'stages':
        for (const event of report.events) this.#addStage(this.#restartedNodes.renumber(event))
        this.#announceFinishedRequests()
        break
      case 'held': {
        const event = this.#restartedNodes.renumber(report.held.event)
        this.#addStage(event, { isPaused: true })
        this.#nodes.addPause(nodeId, { ...report.held, event })
        // The first node that reaches a stop uses it up for all.
        this.#stepTargets = remainingStops(this.#stepTargets, event.traceId)
        this.#watchIdleStops()
        if (this.#mode === 'all-stop') this.#nodes.setFrozen(true)
        // Publish at once, because a user is waiting for this pause.
        this.#publisher.publish()
        return
      }
      case 'released':
        this.#recordResumed(nodeId, report.pauseId)
        this.#nodes.removePause(nodeId, report.pauseId)
        this.#watchIdleStops()
        this.#resumeClocksIfNothingIsPaused()
        break
      case 'hits':
        this.#breakpoints.addHits(report.hits)
        break
    }
    this.#publisher.schedulePublish()
  }

  /** Attaches a debugger, and returns a function that detaches it. */
  watch(): () => void {
    return this.#debuggers.attach()
  }

  trace(traceId: string): TraceView {
    const trace = this.#traceStore.get(traceId)
    const stages = sortCausally(trace.stages.values())
    return { ...this.#updateOf(trace), stages, criticalPath: criticalPath(stages) }
  }

  /** Returns the traces that are paused, or were within the last `ms` milliseconds. */
  tracesPausedWithin(ms: number): readonly TraceView[] {
    const sinceMs = this.#options.clock.monotonicMs() - ms
    return this.#traceStore.traces
      .filter(({ traceId, resumedAtMs = -Infinity }) => resumedAtMs >= sinceMs || this.#isPaused(traceId))
      .map(({ traceId }) => this.trace(traceId))
  }

  async advance(traceId: string, keptIds: readonly string[], regionId?: number, inside?: InsideStops): Promise<void> {
    // A late click must not make a finished request pause again.
    if (this.trace(traceId).summary.state !== 'held') return
    // If a breakpoint or another kind of step paused the request, make it pause at every stage from now on.
    if (!this.#stepTargets.some((target) => target.traceId === traceId && target.at === 'each')) {
      const otherTargets = this.#stepTargets.filter((target) => target.traceId !== traceId)
      this.#stepTargets = [...otherTargets, { traceId, at: 'each', nodeId: undefined }]
      await this.#nodes.broadcast(this.#buildConfiguration())
    }
    const { clock } = this.#options
    const isTableJob = tableJobKindOf(this.trace(traceId).stages) !== undefined
    if (isTableJob) await advanceTableJob(this, clock, traceId, regionId)
    else await advanceRequest(this, clock, traceId, new Set(keptIds), inside)
  }

  stage(traceId: string, id: string): StageEvent {
    const stage = this.#traceStore.get(traceId).stages.get(id)
    if (stage !== undefined) return stage
    throw new SandboxError('TRACE_STAGE_NOT_FOUND', text('traceErrors.noStage', { trace: traceId, stage: id }), {
      details: { traceId, stageId: id },
    })
  }

  run(request: ComposedRequest, { step }: { readonly step: boolean | 'each' }): Promise<{ readonly traceId: string }> {
    const { execute } = this.#options
    return this.#startTrace(request.operation, step, (trace, onRouted) => execute(request, trace, onRouted))
  }

  /**
   * Traces arbitrary work as {@link run} traces a request: a region change, or a transaction that reads what it writes.
   * `key` is the decoded key to show.
   */
  runWork(
    operation: OperationName,
    regionId: number | undefined,
    work: (trace: RequestTrace, onRouted: OnRouted) => Promise<void>,
    { step, key = '' }: { readonly step: boolean | 'each'; readonly key?: string },
  ): Promise<{ readonly traceId: string }> {
    return this.#startTrace(operation, step, (trace, onRouted) => {
      onRouted({ regionId, key })
      return work(trace, onRouted)
    })
  }

  /** Starts a traced operation in the background, and returns its trace id. With `step`, it pauses at its first stage. */
  async #startTrace(
    operation: OperationName,
    step: boolean | 'each',
    execute: (trace: RequestTrace, onRouted: OnRouted) => Promise<void>,
  ): Promise<{ readonly traceId: string }> {
    const startedAtMs = this.#clientAgent.wallTimeMs
    const traceId = newTraceId(this.#options.random)
    const mark = { traceId }
    const requestTrace = this.#clientAgent.begin({ operation, regionId: undefined, key: undefined, mark })
    if (requestTrace === undefined) throw new SandboxError('INTERNAL', 'A request with a trace id was not traced.')
    const traceStart = { operation, regionId: undefined, key: '', startedAtMs }
    const trace = this.#traceStore.begin(traceId, traceStart, { isComposed: true })
    if (step !== false) {
      // A store that was cut off gets the entries of earlier requests late. They must not pause this one.
      const otherTargets = this.#stepTargets.filter((target) => this.#isRunning(target.traceId))
      this.#stepTargets = [...otherTargets, { traceId, at: step === 'each' ? 'each' : 'stage', nodeId: undefined }]
      await this.#broadcastConfiguration()
    }
    const onEnded = (error: unknown) => {
      // A finished trace must have all client stages.
      this.#clientAgent.flush()
      trace.endedAtMs = this.#clientAgent.wallTimeMs
      trace.error = error === undefined ? undefined : SandboxError.from(error).serialize()
      // The stops stay for a moment, because the followers may still be at work.
      this.#announceFinishedRequests()
      this.#publisher.schedulePublish()
    }
    const onRouted: OnRouted = ({ regionId, key }) => {
      trace.regionId = regionId
      trace.key = key
      this.#publisher.schedulePublish()
    }
    void execute(requestTrace, onRouted).then(() => {
      onEnded(undefined)
    }, onEnded)
    this.#publisher.schedulePublish()
    return { traceId }
  }

  async setMode(mode: StopMode): Promise<void> {
    this.#mode = mode
    await this.#broadcastConfiguration()
    if (mode === 'non-stop') this.#nodes.setFrozen(false)
    else if (this.#nodes.hasPauses) this.#nodes.setFrozen(true)
  }

  async setRule(rule: TraceRule): Promise<void> {
    this.#rule = rule
    await this.#broadcastConfiguration()
  }

  async addBreakpoint(breakpoint: Omit<Breakpoint, 'breakpointId'>): Promise<BreakpointView> {
    const newBreakpoint = this.#breakpoints.add(breakpoint)
    await this.#broadcastConfiguration()
    return newBreakpoint
  }

  async changeBreakpoint(breakpoint: Breakpoint): Promise<BreakpointView> {
    const changedBreakpoint = this.#breakpoints.change(breakpoint)
    await this.#broadcastConfiguration()
    return changedBreakpoint
  }

  async removeBreakpoint(breakpointId: string): Promise<void> {
    this.#breakpoints.remove(breakpointId)
    await this.#broadcastConfiguration()
    // Resume the stages that this breakpoint has paused, because nothing would explain their pause any more.
    for (const pausedStage of [...this.#nodes.pauses()]) {
      if (pausedStage.breakpointId === breakpointId) await this.#nodes.release(pausedStage, { kind: 'deliver' })
    }
  }

  async step(pauseId: string, kind: StepKind): Promise<void> {
    const pausedStage = this.#nodes.requirePause(pauseId)
    const { traceId } = pausedStage.event
    // The trace may have been evicted.
    const trace = traceId === undefined ? undefined : this.#traceStore.find(traceId)
    // Use only a leader seen in the trace: the operation may never reach a guessed one.
    const leaderId = trace && observedLeaderOf(trace)
    const otherTargets = this.#stepTargets.filter((target) => target.traceId !== traceId)
    this.#stepTargets = [...otherTargets, ...stepTargetsFor(pausedStage, kind, leaderId)]
    // All nodes must know the next stop before the operation resumes.
    await this.#nodes.broadcast(this.#buildConfiguration())
    await this.#nodes.release(pausedStage, { kind: 'deliver' })
  }

  async release(pauseId: string, action: MessageAction): Promise<void> {
    const pausedStage = this.#nodes.requirePause(pauseId)
    if (!pausedStage.isMessage && action.kind !== 'deliver') {
      throw new SandboxError('INVALID_ARGUMENT', text('traceErrors.onlyMessages', { stage: pausedStage.event.stage }), {
        details: { pauseId, action: action.kind },
      })
    }
    await this.#nodes.release(pausedStage, action)
  }

  async pause(): Promise<void> {
    this.#stopsAll = true
    await this.#broadcastConfiguration()
  }

  async continueAll(): Promise<void> {
    this.#stopsAll = false
    this.#stepTargets = []
    this.#watchIdleStops()
    await this.#broadcastConfiguration()
    await this.#nodes.broadcast({ kind: 'release-all' })
    // Resumed operations may already be at the next breakpoint.
    this.#resumeClocksIfNothingIsPaused()
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    await this.continueAll()
    // A node that hangs may not have resumed.
    this.#nodes.setFrozen(false)
    this.#isClosed = true
    this.#debuggers.close()
    this.#clientAgent.detach()
    this.#traceStore.clear()
    this.#publisher.close()
  }

  #addStage(event: StageEvent, pause?: { readonly isPaused: boolean }): void {
    const trace = this.#traceStore.add(event, pause)
    if (trace !== undefined) this.#publisher.addStage(trace.traceId, event)
  }

  #buildConfiguration(): AgentCommand {
    const isAttached = this.#debuggers.hasAny
    const stops = this.#stepTargets.map((target) => ({ ...target, isAnswered: !this.#isRunning(target.traceId) }))
    for (const { traceId, isAnswered } of stops) if (!isAnswered) this.#steppedTraceIds.add(traceId)
    return {
      kind: 'configure',
      // Without a debugger, breakpoints are disabled instead of removed, so that nodes keep their hit counts.
      breakpoints: isAttached
        ? this.#breakpoints.all
        : this.#breakpoints.all.map((breakpoint) => ({ ...breakpoint, isEnabled: false })),
      rule: this.#rule,
      mode: this.#mode,
      stops: isAttached ? stops : [],
      stopsAll: isAttached && this.#stopsAll,
    }
  }

  async #broadcastConfiguration(): Promise<void> {
    this.#publisher.schedulePublish()
    await this.#nodes.broadcast(this.#buildConfiguration())
  }

  /** Notifies the nodes when a stepped request has ended, so that the schedulers resume. */
  #announceFinishedRequests(): void {
    const finishedIds = [...this.#steppedTraceIds].filter((traceId) => !this.#isRunning(traceId))
    for (const traceId of finishedIds) this.#steppedTraceIds.delete(traceId)
    if (finishedIds.length > 0 && !this.#isClosed) void this.#broadcastConfiguration()
    this.#watchIdleStops()
  }

  /** Records the end of a node's pause in its trace, or of all its pauses if `endedId` is undefined. */
  #recordResumed(nodeId: number, endedId?: string): void {
    for (const { event, pauseId } of this.#nodes.pauses()) {
      if (event.nodeId !== nodeId || pauseId !== (endedId ?? pauseId)) continue
      this.#traceStore.recordPause(event, this.#clientAgent.wallTimeMs, { stopsAll: this.#nodes.isFrozen })
      const trace = this.#traceStore.find(event.traceId ?? '')
      if (trace !== undefined) trace.resumedAtMs = this.#options.clock.monotonicMs()
    }
  }

  #watchIdleStops(): void {
    const idleTargets = this.#stepTargets.filter(({ traceId }) => !this.#isRunning(traceId) && !this.#isPaused(traceId))
    this.#expiringStops.update(idleTargets.flatMap(({ traceId }) => this.#traceStore.find(traceId) ?? []))
  }

  #resumeClocksIfNothingIsPaused(): void {
    if (!this.#nodes.hasPauses) this.#nodes.setFrozen(false)
  }

  #isRunning(traceId: string): boolean {
    const trace = this.#traceStore.find(traceId)
    return trace !== undefined && trace.endedAtMs === undefined && !this.#orphanedTraces.has(trace)
  }

  #isPaused(traceId: string): boolean {
    return [...this.#nodes.pauses()].some(({ event }) => event.traceId === traceId)
  }

  #replicasOf(trace: Trace): TraceView['replicas'] {
    const { leaderOf, followersOf } = this.#options
    const { regionId } = trace
    const leaderId = observedLeaderOf(trace) ?? (regionId === undefined ? undefined : leaderOf(regionId))
    return {
      leaderId,
      followerIds: leaderId === undefined || regionId === undefined ? [] : followersOf(regionId, leaderId),
    }
  }

  #updateOf(trace: Trace): Omit<TraceUpdate, 'stages'> {
    const replicas = this.#replicasOf(trace)
    const isOver = trace.endedAtMs !== undefined
    return {
      summary: summaryOf(trace, this.#isPaused(trace.traceId)),
      ahead: isOver ? [] : predictStages(trace.operation, replicas, trace.stages.values()),
      replicas,
    }
  }
}
