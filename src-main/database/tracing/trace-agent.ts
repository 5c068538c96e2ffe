import { copyBytes } from '#base/bytes/bytes'
import type { Clock, Random } from '#base/env'
import type { Freezer } from '#base/env/time/freezable-clock'
import { SandboxError } from '#base/errors/sandbox-error'
import { MAX_SAMPLED_KEY_LENGTH } from '../model/key-range'
import { isUnanswered, remainingStops, type AgentCommand, type TracingEvent, type StepTarget } from './agent-messages'
import type { MessageAction, StopMode, TraceRule } from './breakpoint'
import { BreakpointMatcher, keyMatches } from './breakpoint-matcher'
import { messageStages, type StageName } from './common/stages'
import { stageId, partStages } from './common/trace-order'
import type { EventReporter } from './events/event-source'
import { PausedStages } from './paused-stages'
import type { EntryIdentity, StageEvent } from './stage-event'
import {
  type OpenStage,
  type RequestTrace,
  type StageDescription,
  type StageOutcome,
  type TraceProbe,
} from './trace-probe'
import { TracedEntries, type TracedEntry, type TracedOperation } from './traced-entries'

export interface TraceAgentOptions {
  readonly nodeId: number
  /** The name of the node, such as `store-2`. */
  readonly nodeName: string
  readonly nameOf: (nodeId: number) => string
  /** The agent's own clock, which keeps running while the node's clock is paused. */
  readonly clock: Clock
  readonly random: Random
  /** The node's clock, which all-stop mode pauses while any operation is paused. */
  readonly nodeClock: Freezer & Pick<Clock, 'monotonicMs'>
  readonly events: EventReporter<TracingEvent>
  /** Called at each pause, and when the last paused stage of the node has resumed. */
  readonly onPauses: (hasPauses: boolean) => void
}

const NO_RULE: TraceRule = { oneIn: 0, regionId: undefined, keys: undefined, operation: undefined }
const partStageNames: ReadonlySet<StageName> = new Set<StageName>(partStages)

/** The time spent paused, by the node's clock. Overlapping pauses count once. */
interface PausedTime {
  totalMs: number
  untilMs: number
}

interface StageSubject {
  readonly operation: TracedOperation | undefined
  readonly regionId: number | undefined
  readonly entry: EntryIdentity | undefined
}

/** A node's side of the debugger: traces operations, pauses them at breakpoints and reports to the controller. */
export class TraceAgent implements TraceProbe {
  readonly #options: TraceAgentOptions
  readonly #breakpoints: BreakpointMatcher
  readonly #tracedEntries = new TracedEntries()
  readonly #pauses = new PausedStages(() => this.#options.onPauses(false))
  /** The entries of replicas that have been closed. Breakpoints ignore them, so that they cannot block the shutdown. */
  readonly #endedEntries = new WeakSet<TracedOperation>()
  /** How long each traced request and each traced log entry has been paused. */
  readonly #pausedTimes = new WeakMap<TracedOperation, PausedTime>()
  #rule = NO_RULE
  #mode: StopMode = 'all-stop'
  #stepTargets: readonly StepTarget[] = []
  #stopsAll = false
  #ruleMatchCount = 0
  #sequence = 0

  constructor(options: TraceAgentOptions) {
    this.#options = options
    this.#breakpoints = new BreakpointMatcher(options.nodeId)
  }

  get hasPauses(): boolean {
    return this.#pauses.hasAny
  }

  get isOn(): boolean {
    return !this.#tracedEntries.isEmpty || this.#rule.oneIn > 0 || this.#breakpoints.isArmed
  }

  get isStepping(): boolean {
    return this.#breakpoints.isArmed || this.#stepTargets.length > 0 || this.#stopsAll
  }

  get pausesSchedulers(): boolean {
    return this.#breakpoints.isArmed || this.#stepTargets.some(isUnanswered) || this.#stopsAll
  }

  receive(command: AgentCommand): void {
    switch (command.kind) {
      case 'configure':
        this.#breakpoints.set(command.breakpoints)
        this.#rule = command.rule
        this.#mode = command.mode
        this.#stepTargets = command.stops
        this.#stopsAll = command.stopsAll
        break
      case 'release':
        this.#pauses.release(command.pauseId, command.action)
        break
      case 'release-all':
        this.#pauses.releaseAll()
        break
      case 'freeze':
        if (command.isFrozen) this.#options.nodeClock.freeze()
        else this.#options.nodeClock.thaw()
        break
    }
  }

  /** Resumes everything and removes all breakpoints. Call it when the controller is gone. */
  detach(): void {
    this.#breakpoints.set([])
    this.#rule = NO_RULE
    this.#stepTargets = []
    this.#stopsAll = false
    this.#pauses.releaseAll()
    this.#options.nodeClock.thaw()
  }

  begin({ operation, regionId, key, mark }: Parameters<TraceProbe['begin']>[0]): RequestTrace | undefined {
    const isTraced =
      mark !== undefined ||
      this.#isSampled(operation, regionId, key) ||
      this.#breakpoints.mayStop(operation, regionId, key)
    if (!isTraced) return undefined
    const traceId = mark?.traceId ?? newTraceId(this.#options.random)
    const traced: TracedOperation = { traceId, operation, key }
    const pausedTime: PausedTime = { totalMs: 0, untilMs: -Infinity }
    this.#pausedTimes.set(traced, pausedTime)
    return {
      traceId,
      operation,
      get pausedMs() {
        return pausedTime.totalMs
      },
      enter: (stage, describe) => this.#enter({ operation: traced, regionId, entry: undefined }, stage, describe),
      linkEntry: (entry) => {
        const tracedEntry = { ...traced, ...entry }
        this.#pausedTimes.set(tracedEntry, pausedTime)
        this.#tracedEntries.add(tracedEntry)
      },
    }
  }

  entries(regionId: number, firstIndex: number, lastIndex: number): readonly TracedEntry[] {
    return this.#tracedEntries.within(regionId, firstIndex, lastIndex)
  }

  follow(entries: readonly TracedEntry[]): void {
    for (const entry of entries) this.#tracedEntries.add(entry)
  }

  enterEntry(entry: TracedEntry, stage: StageName, describe: () => StageDescription): OpenStage {
    const { regionId, term, index } = entry
    return this.#enter({ operation: entry, regionId, entry: { regionId, term, index } }, stage, describe)
  }

  appended(regionId: number, index: number, term: number): void {
    this.#tracedEntries.forgetReplaced(regionId, index, term)
  }

  applied(regionId: number, index: number): void {
    this.#tracedEntries.forgetUpTo(regionId, index)
  }

  endRegion(regionId: number): void {
    for (const entry of this.#tracedEntries.within(regionId, 0, Infinity)) this.#endedEntries.add(entry)
    this.#tracedEntries.forgetUpTo(regionId, Infinity)
    this.#pauses.releaseRegion(regionId)
  }

  wantsMessage(messageType: string): boolean {
    return this.#breakpoints.mayStopMessage(messageType)
  }

  enterMessage(regionId: number, stage: StageName, describe: () => StageDescription): OpenStage {
    return this.#enter({ operation: undefined, regionId, entry: undefined }, stage, describe)
  }

  #isSampled(operation: string, regionId: number | undefined, key: Uint8Array | undefined): boolean {
    const rule = this.#rule
    if (rule.oneIn === 0) return false
    if (rule.operation !== undefined && rule.operation !== operation) return false
    if (rule.regionId !== undefined && rule.regionId !== regionId) return false
    if (!keyMatches(rule.keys, key)) return false
    this.#ruleMatchCount += 1
    return this.#ruleMatchCount % rule.oneIn === 0
  }

  /** Opens a stage, and pauses it at a breakpoint or step target. The stage is reported when the caller leaves it. */
  #enter(subject: StageSubject, stage: StageName, describe: () => StageDescription): OpenStage {
    const description = describe()
    const { clock, nodeId, events } = this.#options
    this.#sequence += 1
    const monotonicStartMs = clock.monotonicMs()
    const startedAtMs = events.wallTimeMs
    const logicalTime = events.nextLogicalTime()
    const key = stage === 'service.validate' ? subject.operation?.key : undefined
    let heldMs = 0
    const buildEvent = (endedAtMs: number, outcome: StageOutcome): StageEvent => ({
      sequence,
      logicalTime,
      nodeId,
      stage,
      traceId: subject.operation?.traceId,
      operation: subject.operation?.operation,
      regionId: subject.regionId,
      entry: subject.entry,
      ...(key && { key: copyBytes(key.subarray(0, MAX_SAMPLED_KEY_LENGTH)) }),
      peerId: description.peerId,
      messageId: description.messageId,
      fate: outcome.fate,
      startedAtMs,
      endedAtMs,
      heldMs,
      before: description.before,
      after: outcome.after ?? description.after ?? [],
      cause: outcome.cause ?? description.cause,
      ...(description.source && { source: description.source }),
      error: outcome.error === undefined ? undefined : SandboxError.from(outcome.error).serialize(),
    })
    const sequence = this.#sequence
    const stopAt = () => this.#decidePause(subject, stage, description)
    // The leader applies and answers while the news of its commit is on its way, so that stage pauses outside the queue.
    const traceId = stage === 'raft.announceCommit' ? undefined : subject.operation?.traceId
    // A stage that queues after a paused one checks the breakpoints only when it is next, because each check counts a hit.
    const breakpointId = traceId !== undefined && this.#pauses.isPaused(traceId) ? '' : stopAt()
    let resumed: Promise<MessageAction> | undefined
    if (breakpointId !== undefined) {
      const pausedFromMs = this.#options.nodeClock.monotonicMs()
      resumed = this.#pause(
        breakpointId,
        traceId,
        messageStages.includes(stage),
        stopAt,
        buildEvent(startedAtMs, {}),
      ).then((action) => {
        heldMs = clock.monotonicMs() - monotonicStartMs
        this.#addPausedTime(subject.operation, pausedFromMs)
        return action
      })
    }
    let hasLeft = false
    return {
      resumed,
      leave: (outcome) => {
        if (hasLeft) return
        hasLeft = true
        const endedAtMs = startedAtMs + (clock.monotonicMs() - monotonicStartMs)
        const emit = (result: StageOutcome) => {
          events.report({ kind: 'stage', stage: buildEvent(endedAtMs, result) })
        }
        const result = outcome?.() ?? {}
        if (!(result instanceof Promise)) emit(result)
        else {
          result.then(emit, (error: unknown) => {
            emit({ error })
          })
        }
      },
    }
  }

  #addPausedTime(operation: TracedOperation | undefined, fromMs: number): void {
    const pausedTime = operation && this.#pausedTimes.get(operation)
    if (pausedTime === undefined) return
    const nowMs = this.#options.nodeClock.monotonicMs()
    pausedTime.totalMs += nowMs - Math.max(fromMs, pausedTime.untilMs)
    pausedTime.untilMs = nowMs
  }

  /** Decides whether a stage pauses. Returns the id of a breakpoint, '' for a step or pause request, or undefined to continue. */
  #decidePause(
    subject: StageSubject,
    stage: StageName,
    { messageType, peerId, cause }: StageDescription,
  ): string | undefined {
    const { nodeId, nodeName, nameOf } = this.#options
    const { operation, regionId, entry } = subject
    if (operation !== undefined && this.#endedEntries.has(operation)) return undefined
    const breakpoint = this.#breakpoints.match({
      stage,
      cause,
      nodeName,
      regionId,
      operation: operation?.operation,
      key: operation?.key,
      index: entry?.index,
      term: entry?.term,
      messageType,
      peerName: peerId === undefined ? undefined : nameOf(peerId),
    })
    const hits = this.#breakpoints.takeHits()
    if (hits.length > 0) this.#options.events.report({ kind: 'hits', hits })
    if (breakpoint !== undefined) return breakpoint.breakpointId
    if (operation === undefined) return undefined
    if (this.#stopsAll && !partStageNames.has(stage)) return ''
    if (!this.#stepTargets.some((target) => stopsHere(target, operation.traceId, nodeId, stage, entry !== undefined)))
      return undefined
    this.#stepTargets = remainingStops(this.#stepTargets, operation.traceId)
    return ''
  }

  #pause(
    breakpointId: string,
    traceId: string | undefined,
    isMessage: boolean,
    stopAt: () => string | undefined,
    event: StageEvent,
  ): Promise<MessageAction> {
    const pauseId = stageId(event)
    return new Promise((resolve) => {
      const onPaused = (hitBreakpointId: string | undefined) => {
        // The controller pauses the other nodes.
        if (this.#mode === 'all-stop') this.#options.nodeClock.freeze()
        this.#options.onPauses(true)
        this.#options.events.reportNow({
          kind: 'held',
          held: { pauseId, breakpointId: hitBreakpointId, isMessage, event },
        })
      }
      const onReleased = (action: MessageAction) => {
        this.#options.events.reportNow({ kind: 'released', pauseId })
        resolve(action)
      }
      this.#pauses.add({ pauseId, traceId, regionId: event.regionId, stopAt, onPaused, onReleased }, breakpointId)
    })
  }
}

function stopsHere(target: StepTarget, traceId: string, nodeId: number, stage: StageName, hasEntry: boolean): boolean {
  if (target.traceId !== traceId || (target.nodeId !== undefined && target.nodeId !== nodeId)) return false
  // Without Raft, the write is both commit and apply.
  const isPlainWrite = stage === 'rawEngine.write' && !hasEntry
  switch (target.at) {
    case 'each':
      return !partStageNames.has(stage)
    // These targets are used up, and the request would run to its end beside a paused announcement.
    case 'stage':
      return !partStageNames.has(stage) && stage !== 'raft.announceCommit'
    case 'part':
      return stage !== 'raft.announceCommit'
    case 'commit':
      return stage === 'raftNode.commit' || isPlainWrite
    case 'apply':
      return stage === 'stateMachine.onApply' || isPlainWrite
    case 'response':
      return stage === 'service.respond'
  }
}

/** Generates a random trace id of 32 hexadecimal digits. */
export const newTraceId = (random: Random): string =>
  [0, 0, 0, 0].map(() => random.uint32().toString(16).padStart(8, '0')).join('')
