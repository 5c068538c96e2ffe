import { Emitter } from '#base/emitter'
import type { Clock, Random, Timer } from '#base/env'
import type { Freezer } from '#base/env/time/freezable-clock'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import {
  remainingStops,
  type AgentCommand,
  type AgentConnection,
  type TracingEvent,
  type PausedStage,
  type StepTarget,
} from '../agent-messages'
import type { Breakpoint, BreakpointView, MessageAction, StepKind, StopMode, TraceRule } from '../breakpoint'
import type { InsideStops } from '../common/inside-stops'
import { nextStep } from '../common/request-steps'
import type { OperationName } from '../common/stages'
import { tableJobKindOf } from '../common/table-steps'
import { sortCausally, criticalPath, stageId } from '../common/trace-order'
import type { CausedEvent, EventReporter } from '../events/event-source'
import type { StageEvent } from '../stage-event'
import { newTraceId, TraceAgent } from '../trace-agent'
import type { RequestTrace } from '../trace-probe'
import type { ComposedRequest, RequestProgress, TracingControl, TracingState, TraceView } from '../tracing-views'
import { advanceRequest } from './advance-request'
import { advanceTableJob } from './advance-table-job'
import { AttachedDebuggers } from './attached-debuggers'
import { BreakpointList } from './breakpoint-list'
import { ControlledNodes } from './controlled-nodes'
import { ExpiringStops } from './expiring-stops'
import { RestartedNodes } from './restarted-nodes'
import { stepTargetsFor } from './step-targets'
import { TraceMoves, type StepControl } from './trace-moves'
import { observedLeaderOf, summaryOf, TraceStore, type Trace, type TraceLimits } from './trace-store'

/** A callback that receives the region and the decoded key of a request once they are known. */
export type OnRouted = (route: {
  readonly regionId: number | undefined
  readonly key: string
  readonly leaderId?: number | undefined
  readonly rowKey?: RequestProgress['rowKey']
}) => void

export interface TraceControllerOptions {
  /** The controller's clock, which keeps running while the nodes' clocks are paused. */
  readonly clock: Clock
  readonly random: Random
  /** The log of events, to which the client reports. Its owner passes the events on to `receive`. */
  readonly log: { readonly program: EventReporter<TracingEvent>; catchUp(): Promise<void> }
  /** The client's clock, which is paused with the nodes' clocks so that requests do not time out. */
  readonly clientClock: Freezer & Pick<Clock, 'monotonicMs'>
  /** Sends a traced request to the cluster, and calls `onRouted` once its region and key are known. */
  readonly execute: (request: ComposedRequest, trace: RequestTrace, onRouted: OnRouted) => Promise<void>
  /** Names the key of another client's request. */
  readonly describeKey?: (key: Uint8Array) => string
  /** Whether another program runs the nodes. The requests that it records would push out this program's traces. */
  readonly isGuest?: boolean | undefined
  readonly limits?: Partial<TraceLimits>
}

const CLIENT_ID = 0
/** The window within which changes of the state are batched into one update. */
const PUBLISH_DELAY_MS = 30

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
  readonly #moves: TraceMoves
  readonly #progress = new Emitter<{ readonly traceId: string; readonly isMove: boolean }>()
  /** Fires at once when a trace has changed. `isMove` says that it has begun or ended a step. */
  readonly onProgress = this.#progress.event
  readonly #states = new Emitter<TracingState>()
  readonly onState = this.#states.event
  #publishTimer: Timer | undefined
  #mode: StopMode = 'all-stop'
  #rule: TraceRule = { oneIn: 0, regionId: undefined, keys: undefined, operation: undefined }
  #stepTargets: readonly StepTarget[] = []
  /** Running requests whose stops were sent to the nodes. A node keeps its stop even after another node has used it. */
  readonly #steppedTraceIds = new Set<string>()
  /** Requests of other clients whose store has stopped. No stage will show that they have ended. */
  readonly #orphanedTraces = new WeakSet<Trace>()
  /** How often the user has resumed everything. */
  #resumeCount = 0
  #stopsAll = false
  #isClosed = false

  constructor(options: TraceControllerOptions) {
    this.#options = options
    this.#traceStore = new TraceStore(options.limits)
    this.#restartedNodes = new RestartedNodes(this.#traceStore)
    const { clock, random, clientClock, log } = options
    this.#moves = new TraceMoves(
      clock,
      () => log.catchUp(),
      (traceId) => this.#progress.fire({ traceId, isMove: true }),
    )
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
      events: log.program,
      onPauses: (hasPauses) => this.setHasPauses(CLIENT_ID, hasPauses),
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
      traces: this.#traceStore.traces.map((trace) =>
        summaryOf(trace, this.#isPaused(trace.traceId), this.#options.describeKey),
      ),
    }
  }

  /** Whether a breakpoint is set, or a request pauses at its stages. */
  get isStepping(): boolean {
    return this.#clientAgent.isStepping
  }

  attach(connection: AgentConnection): void {
    this.#expiringStops.expireAll()
    this.#nodes.attach(connection, this.#buildConfiguration())
    this.#schedulePublish()
  }

  detach(nodeId: number): void {
    this.#nodes.detach(nodeId)
    this.#updateClocks()
  }

  /** Takes a node's signal that it has paused stages, or no longer has any. */
  setHasPauses(nodeId: number, hasPauses: boolean): void {
    this.#nodes.setHasPauses(nodeId, hasPauses)
    this.#updateClocks()
  }

  /** Takes the next event of the log. */
  receive({ id, atMs, body }: CausedEvent<TracingEvent | { readonly kind: 'closed' }>): void {
    if (this.#isClosed) return
    switch (body.kind) {
      case 'stage':
        this.#addStage(this.#restartedNodes.renumber(body.stage))
        if (this.#traceStore.find(body.stage.traceId ?? '')?.choices) this.#moves.noteStage(body.stage.traceId ?? '')
        break
      case 'held':
        this.#addPause({ ...body.held, event: this.#restartedNodes.renumber(body.held.event) })
        break
      case 'released':
        this.#endPauses(({ pauseId }) => pauseId === body.pauseId, atMs)
        break
      case 'hits':
        this.#breakpoints.addHits(body.hits)
        break
      case 'ended':
        this.#endTrace(body, atMs)
        break
      case 'closed':
        this.#forgetRun(id.nodeId, atMs)
    }
    this.#announceFinishedRequests()
    // A user is waiting for each pause.
    if (body.kind === 'held') this.#publish()
    else this.#schedulePublish()
  }

  /** Returns the state of a request, with its stages in no particular order; undefined if its trace is not kept. */
  progressOf(traceId: string): RequestProgress | undefined {
    const trace = this.#traceStore.find(traceId)
    if (trace === undefined) return undefined
    const pauses = this.#nodes.pausedOperations.filter((pause) => pause.traceId === traceId)
    return {
      summary: summaryOf(trace, pauses.length > 0, this.#options.describeKey),
      stages: [...trace.stages.values()],
      replicas: { leaderId: observedLeaderOf(trace) ?? trace.routedLeaderId },
      pauses,
      isMoving: this.#moves.isMoving(traceId),
      choices: trace.choices,
      taken: trace.taken,
      rowKey: trace.rowKey,
    }
  }

  /** Attaches a debugger, and returns a function that detaches it. */
  watch(): () => void {
    return this.#debuggers.attach()
  }

  trace(traceId: string): TraceView {
    const trace = this.#traceStore.get(traceId)
    const stages = sortCausally(trace.stages.values())
    const summary = summaryOf(trace, this.#isPaused(traceId), this.#options.describeKey)
    return {
      summary,
      replicas: { leaderId: observedLeaderOf(trace) ?? trace.routedLeaderId },
      stages,
      criticalPath: criticalPath(stages),
    }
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
    if (this.trace(traceId).summary.state !== 'held') return this.#leaveLastSteps()
    // If a breakpoint or another kind of step paused the request, make it pause at every stage from now on.
    if (!this.#stepTargets.some((target) => target.traceId === traceId && target.at === 'each')) {
      const otherTargets = this.#stepTargets.filter((target) => target.traceId !== traceId)
      this.#stepTargets = [...otherTargets, { traceId, at: 'each', nodeId: undefined }]
      await this.#nodes.broadcast(this.#buildConfiguration())
    }
    const isTableJob = tableJobKindOf(this.trace(traceId).stages) !== undefined
    const trace = this.#traceStore.get(traceId)
    const control: StepControl = {
      pauses: () => this.#nodes.pausedOperations.filter((pause) => pause.traceId === traceId),
      trace: () => this.trace(traceId),
      isRunning: (nodeId) => this.#nodes.isAttached(nodeId),
      release: (pauseId) => this.#nodes.release(this.#nodes.requirePause(pauseId), { kind: 'deliver' }),
    }
    const choices = (trace.choices = { keptIds, regionId, inside })
    await this.#moves.move(traceId, async (settle) => {
      if (isTableJob) return advanceTableJob(control, settle, regionId)
      const resumeCount = this.#resumeCount
      const taken = await advanceRequest(control, settle, choices, trace.taken === undefined)
      // The user may have finished the request meanwhile.
      if (resumeCount === this.#resumeCount) trace.taken = taken ?? trace.taken
    })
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
    const { program } = this.#options.log
    const startedAtMs = program.wallTimeMs
    const traceId = newTraceId(this.#options.random)
    const mark = { traceId }
    const requestTrace = this.#clientAgent.begin({ operation, regionId: undefined, key: undefined, mark })
    assert(requestTrace !== undefined, 'a request with a trace id is traced')
    const traceStart = { operation, regionId: undefined, key: '', startedAtMs }
    const trace = this.#traceStore.begin(traceId, traceStart, { isComposed: true })
    if (step !== false) {
      this.#leaveLastSteps()
      // A store that was cut off gets the entries of earlier requests late. They must not pause this one.
      const otherTargets = this.#stepTargets.filter((target) => this.#isRunning(target.traceId))
      this.#stepTargets = [...otherTargets, { traceId, at: step === 'each' ? 'each' : 'stage', nodeId: undefined }]
      await this.#broadcastConfiguration()
    }
    const onEnded = (thrown: unknown) => {
      const error = thrown === undefined ? undefined : SandboxError.from(thrown).serialize()
      program.reportNow({ kind: 'ended', traceId, error })
    }
    const onRouted: OnRouted = ({ regionId, key, leaderId, rowKey }) => {
      trace.rowKey = rowKey
      trace.routedLeaderId = leaderId
      trace.regionId = regionId
      trace.key = key
      this.#progress.fire({ traceId, isMove: false })
      this.#schedulePublish()
    }
    void execute(requestTrace, onRouted).then(() => {
      onEnded(undefined)
    }, onEnded)
    this.#schedulePublish()
    return { traceId }
  }

  async setMode(mode: StopMode): Promise<void> {
    this.#mode = mode
    await this.#broadcastConfiguration()
    this.#updateClocks()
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
    await this.#resumeAs(trace ? [trace] : [], undefined, () => this.#nodes.release(pausedStage, { kind: 'deliver' }))
  }

  async release(pauseId: string, action: MessageAction): Promise<void> {
    const pausedStage = this.#nodes.requirePause(pauseId)
    if (!pausedStage.isMessage && action.kind !== 'deliver') {
      throw new SandboxError('INVALID_ARGUMENT', text('traceErrors.onlyMessages', { stage: pausedStage.event.stage }), {
        details: { pauseId, action: action.kind },
      })
    }
    // While the user steps through a request, each message that they deliver or lose is a step.
    const trace = this.#traceStore.find(pausedStage.event.traceId ?? '')
    if (trace?.taken === undefined) return this.#nodes.release(pausedStage, action)
    const { stages, replicas } = this.trace(trace.traceId)
    const step = nextStep([pausedStage.event], stages, replicas)?.step
    const taken = step && { step, stageIds: [stageId(pausedStage.event)], isOneStage: false }
    await this.#resumeAs([trace], taken, () => this.#nodes.release(pausedStage, action))
  }

  async pause(): Promise<void> {
    this.#stopsAll = true
    await this.#broadcastConfiguration()
  }

  async continueAll(): Promise<void> {
    this.#resumeCount += 1
    this.#stopsAll = false
    this.#stepTargets = []
    this.#watchIdleStops()
    await this.#broadcastConfiguration()
    await this.#resumeAs(this.#traceStore.traces, undefined, () => this.#nodes.broadcast({ kind: 'release-all' }))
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
    this.#publishTimer?.cancel()
    this.#states.clear()
  }

  /** Resumes stages, and replaces the last step of their requests in the same move, so that no state in between is shown. */
  async #resumeAs(traces: readonly Trace[], taken: Trace['taken'], resume: () => Promise<void>): Promise<void> {
    let markResumed = (): void => undefined
    const resumed = new Promise<void>((resolve) => (markResumed = resolve))
    for (const trace of traces.filter((each) => each.taken !== undefined)) {
      void this.#moves.move(trace.traceId, () => resumed)
      trace.taken = taken
    }
    await resume().finally(markResumed)
  }

  /** Lets the requests that have nothing left to do show their results instead of their last steps. */
  #leaveLastSteps(): void {
    for (const trace of this.#traceStore.traces) {
      if (trace.taken === undefined || this.#isRunning(trace.traceId) || this.#isPaused(trace.traceId)) continue
      trace.taken = undefined
      this.#progress.fire({ traceId: trace.traceId, isMove: true })
    }
  }

  #addStage(event: StageEvent, pause?: { readonly isPaused: boolean }): void {
    const isWanted = this.#options.isGuest !== true || pause?.isPaused === true || this.#rule.oneIn > 0
    if (!isWanted && this.#traceStore.find(event.traceId ?? '') === undefined) return
    const trace = this.#traceStore.add(event, pause)
    if (trace === undefined) return
    this.#progress.fire({ traceId: trace.traceId, isMove: false })
  }

  #addPause(pausedStage: PausedStage): void {
    const { event } = pausedStage
    this.#moves.change(event.traceId, () => {
      this.#addStage(event, { isPaused: true })
      this.#nodes.addPause(pausedStage)
      // These come without a step: a new leader commits by itself, and a heartbeat repeats lost news. A running step
      // records itself afterwards.
      const trace = this.#traceStore.find(event.traceId ?? '')
      const isRepeated = event.stage === 'raft.announceCommit' && trace?.taken?.step.kind !== 'announce-commit'
      const isNews = event.stage === 'raftNode.commit' || isRepeated
      if (trace && (pausedStage.breakpointId !== undefined || isNews)) trace.taken = undefined
    })
    // The user may have removed the breakpoint while this event was on its way.
    const { breakpointId } = pausedStage
    if (breakpointId !== undefined && this.#breakpoints.all.every((each) => each.breakpointId !== breakpointId))
      queueMicrotask(() => void this.#nodes.release(pausedStage, { kind: 'deliver' }))
    // The first node that reaches a stop uses it up for all.
    this.#stepTargets = remainingStops(this.#stepTargets, event.traceId)
  }

  /** Removes some pauses, and records in the traces that they have ended at the wall time `atMs`. */
  #endPauses(hasEnded: (pausedStage: PausedStage) => boolean, atMs: number): void {
    for (const { event, pauseId } of [...this.#nodes.pauses()].filter(hasEnded)) {
      this.#moves.change(event.traceId, () => this.#nodes.removePause(pauseId))
      this.#traceStore.recordPause(event, atMs, { stopsAll: this.#mode === 'all-stop' })
      const trace = this.#traceStore.find(event.traceId ?? '')
      if (trace !== undefined) trace.resumedAtMs = this.#options.clock.monotonicMs()
    }
  }

  #endTrace({ traceId, error }: Extract<TracingEvent, { kind: 'ended' }>, atMs: number): void {
    const trace = this.#traceStore.find(traceId)
    if (trace === undefined) return
    // Only a request that has paused may pause again, on its followers.
    this.#moves.change(trace.resumedAtMs === undefined ? undefined : traceId, () => {
      trace.endedAtMs = atMs
      trace.error = error
    })
    this.#progress.fire({ traceId, isMove: false })
  }

  #forgetRun(nodeId: number, atMs: number): void {
    this.#endPauses(({ event }) => event.nodeId === nodeId, atMs)
    for (const event of this.#traceStore.unreportedPauses(nodeId)) this.#addStage(event)
    this.#restartedNodes.recordEnd(nodeId)
    for (const trace of this.#traceStore.traces) {
      if (trace.endDetector !== undefined && observedLeaderOf(trace) === nodeId) this.#orphanedTraces.add(trace)
    }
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
    this.#schedulePublish()
    await this.#nodes.broadcast(this.#buildConfiguration())
  }

  /** Notifies the nodes when a stepped request has ended, so that the schedulers resume. */
  #announceFinishedRequests(): void {
    const finishedIds = [...this.#steppedTraceIds].filter((traceId) => !this.#isRunning(traceId))
    for (const traceId of finishedIds) this.#steppedTraceIds.delete(traceId)
    if (finishedIds.length > 0 && !this.#isClosed) void this.#broadcastConfiguration()
    this.#watchIdleStops()
  }

  #watchIdleStops(): void {
    const idleTargets = this.#stepTargets.filter(({ traceId }) => !this.#isRunning(traceId) && !this.#isPaused(traceId))
    this.#expiringStops.update(idleTargets.flatMap(({ traceId }) => this.#traceStore.find(traceId) ?? []))
  }

  #updateClocks(): void {
    this.#nodes.setFrozen(this.#mode === 'all-stop' && this.#nodes.hasPauses && !this.#isClosed)
    this.#schedulePublish()
  }

  #isRunning(traceId: string): boolean {
    const trace = this.#traceStore.find(traceId)
    return trace !== undefined && trace.endedAtMs === undefined && !this.#orphanedTraces.has(trace)
  }

  #isPaused(traceId: string): boolean {
    return [...this.#nodes.pauses()].some(({ event }) => event.traceId === traceId)
  }

  #schedulePublish(): void {
    if (!this.#isClosed) this.#publishTimer ??= this.#options.clock.setTimer(PUBLISH_DELAY_MS, () => this.#publish())
  }

  #publish(): void {
    this.#publishTimer?.cancel()
    this.#publishTimer = undefined
    if (this.#states.hasListeners) this.#states.fire(this.state)
  }
}
