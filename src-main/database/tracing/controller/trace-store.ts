import { LRUCache } from 'lru-cache'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { stagesOfOperation, tableOperations, type OperationName, type StageName } from '../common/stages'
import { stageId } from '../common/trace-order'
import { activeMsBetween, idleSpansOf, type WallSpan } from '../common/trace-pauses'
import type { StageEvent } from '../stage-event'
import type { RequestProgress, StepChoices, TraceSummary } from '../tracing-views'

/** The limits above which old traces are evicted, or further stages dropped. */
export interface TraceLimits {
  readonly traces: number
  /** The maximum size of the stage data of all traces. */
  readonly bytes: number
  /** The maximum number of stages in one trace. */
  readonly stages: number
}

const DEFAULT_LIMITS: TraceLimits = { traces: 200, bytes: 64 * 1024 * 1024, stages: 4096 }
/** The estimated memory of a stage, without its data. */
const STAGE_OVERHEAD_BYTES = 512
/** The number of evicted trace ids to remember, far more than slow nodes can still report on. */
const MAX_EVICTED_IDS = 4096

/** The controller's record of one traced operation, with its stages from all nodes. */
export interface Trace {
  readonly traceId: string
  operation: OperationName | undefined
  regionId: number | undefined
  /** The request's key, as users read it. */
  key: string
  /** The first key of another client's request. Its table may become known only later. */
  storeKey?: Uint8Array | undefined
  readonly startedAtMs: number
  endedAtMs: number | undefined
  error: SerializedSandboxError | undefined
  /** The stages by id, in order of arrival. */
  readonly stages: Map<string, StageEvent>
  /** The finished pauses that delayed a request composed here, by stage id. Some may belong to other requests. */
  readonly pauses: Map<string, WallSpan>
  bytes: number
  /** The time at which a stage of the trace was last resumed, on the controller's monotonic clock. */
  resumedAtMs?: number
  /** The store that the client takes for the leader. */
  routedLeaderId?: number | undefined
  /** The choices with which the user has last advanced the request. */
  choices?: StepChoices
  taken?: RequestProgress['taken']
  rowKey?: RequestProgress['rowKey']
  /** The detector of the operation's end. Requests composed here have none, because their client reports the end. */
  readonly endDetector: TraceEndDetector | undefined
}

/** Keeps the most recent traces within {@link TraceLimits}. */
export class TraceStore {
  readonly #limits: TraceLimits
  /** The traces by id, oldest first. */
  readonly #traces = new Map<string, Trace>()
  /** The ids of finished traces that were evicted. */
  readonly #evictedIds = new LRUCache<string, true>({ max: MAX_EVICTED_IDS })
  #bytes = 0

  constructor(limits: Partial<TraceLimits> = {}) {
    this.#limits = { ...DEFAULT_LIMITS, ...limits }
  }

  /** All kept traces, newest first. */
  get traces(): readonly Trace[] {
    return [...this.#traces.values()].reverse()
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Returns a trace, or undefined if it is unknown or was evicted. */
  find(traceId: string): Trace | undefined {
    return this.#traces.get(traceId)
  }

  /**
   * Returns a trace that must exist.
   * @throws SandboxError TRACE_NOT_FOUND
   */
  get(traceId: string): Trace {
    const trace = this.#traces.get(traceId)
    if (trace !== undefined) return trace
    throw new SandboxError('TRACE_NOT_FOUND', text('traceErrors.noTrace', { trace: traceId }), { details: { traceId } })
  }

  /** Starts a new trace. With `isComposed`, the caller sets its end; otherwise the end is detected from its stages. */
  begin(
    traceId: string,
    start: Pick<Trace, 'operation' | 'regionId' | 'key' | 'startedAtMs'>,
    { isComposed = false }: { readonly isComposed?: boolean } = {},
  ): Trace {
    const trace: Trace = {
      ...start,
      traceId,
      endedAtMs: undefined,
      error: undefined,
      stages: new Map(),
      pauses: new Map(),
      bytes: 0,
      endDetector: isComposed ? undefined : new TraceEndDetector(),
    }
    this.#traces.set(traceId, trace)
    this.#evict()
    return trace
  }

  /** Adds or updates a stage, at which the operation may be paused. Returns its trace, or undefined if none is kept. */
  add(event: StageEvent, { isPaused = false }: { readonly isPaused?: boolean } = {}): Trace | undefined {
    const { traceId, stage, operation, regionId, startedAtMs } = event
    // Late stages must not restart an evicted trace: it would never end.
    if (traceId === undefined || this.#evictedIds.has(traceId)) return undefined
    const trace = this.#traces.get(traceId) ?? this.begin(traceId, { operation, regionId, key: '', startedAtMs })
    trace.operation ??= operation
    trace.storeKey ??= event.key
    // Stores name only their part of an operation of the coordinators, and may report it first.
    if (operation !== undefined && operation !== trace.operation && stage.startsWith('coordinator.')) {
      trace.operation = operation
      trace.regionId = regionId
    }
    if (trace.operation === undefined || !tableOperations.has(trace.operation)) trace.regionId ??= regionId
    if (trace.endDetector !== undefined) {
      trace.endDetector.add(event, isPaused)
      trace.endedAtMs = trace.endDetector.end?.atMs
      trace.error = trace.endDetector.end?.error
    }
    const id = stageId(event)
    const previousEvent = trace.stages.get(id)
    if (previousEvent === undefined && trace.stages.size >= this.#limits.stages) return trace
    trace.stages.set(id, event)
    const addedBytes = sizeOf(event) - (previousEvent === undefined ? 0 : sizeOf(previousEvent))
    trace.bytes += addedBytes
    this.#bytes += addedBytes
    this.#evict()
    return trace
  }

  /** Records that the pause at a stage ended at the wall time `toMs`. `stopsAll` says whether it had paused all clocks. */
  recordPause(event: StageEvent, toMs: number, { stopsAll }: { readonly stopsAll: boolean }): void {
    for (const { traceId, endDetector, endedAtMs, pauses } of this.#traces.values()) {
      const isDelayed = endedAtMs === undefined && (stopsAll || traceId === event.traceId)
      if (isDelayed && endDetector === undefined) pauses.set(stageId(event), { fromMs: event.startedAtMs, toMs })
    }
  }

  /** Returns the stages that a node has not reported since their pause, each with the length of that pause. */
  unreportedPauses(nodeId: number): readonly StageEvent[] {
    return this.traces.flatMap(({ pauses, stages }) =>
      [...pauses].flatMap(([id, { fromMs, toMs }]) => {
        const event = stages.get(id)
        const isUnreported = event?.nodeId === nodeId && event.heldMs === 0 && toMs > fromMs
        return isUnreported ? { ...event, endedAtMs: toMs, heldMs: toMs - fromMs } : []
      }),
    )
  }

  clear(): void {
    this.#traces.clear()
    this.#evictedIds.clear()
    this.#bytes = 0
  }

  #evict(): void {
    for (const [traceId, { bytes, endedAtMs }] of this.#traces) {
      const isFull = this.#traces.size > this.#limits.traces || this.#bytes > this.#limits.bytes
      // Always keep the newest trace, however large it is.
      if (!isFull || this.#traces.size === 1) return
      this.#traces.delete(traceId)
      this.#bytes -= bytes
      if (endedAtMs !== undefined) this.#evictedIds.set(traceId, true)
    }
  }
}

function sizeOf({ before, after }: StageEvent): number {
  let bytes = STAGE_OVERHEAD_BYTES
  for (const datum of before) bytes += datum.bytes.length + (datum.json?.length ?? 0)
  for (const datum of after) bytes += datum.bytes.length + (datum.json?.length ?? 0)
  return bytes
}

const validationStagePattern = /^(service\.validate|region\.validate(Split|Merge|Peers|Transfer))$/

/** Returns the last node that received the request as the presumed leader: earlier ones may have refused it. */
export function observedLeaderOf({ stages }: Trace): number | undefined {
  let leaderId: number | undefined
  for (const { stage, nodeId } of stages.values()) if (validationStagePattern.test(stage)) leaderId = nodeId
  return leaderId
}

/** Summarizes a trace for lists. `isPaused` says whether any of its stages is paused. */
export function summaryOf(trace: Trace, isPaused: boolean, describeKey?: (key: Uint8Array) => string): TraceSummary {
  const { traceId, operation, regionId, key, storeKey, startedAtMs, endedAtMs, error, stages, endDetector } = trace
  const isJob = operation !== undefined && !stagesOfOperation[operation].has('service.validate')
  return {
    traceId,
    operation,
    regionId,
    key: key || (storeKey && describeKey?.(storeKey)) || '',
    ...(isJob && endDetector?.hasCoordinatorStages === false && { isSchedulerJob: true }),
    startedAtMs,
    durationMs: durationOf(trace),
    state: isPaused ? 'held' : endedAtMs === undefined ? 'running' : error === undefined ? 'done' : stateOf(error),
    error,
    stageCount: stages.size,
  }
}

/** Returns the duration of a request without its pauses, which all screens and commands show. */
function durationOf({ startedAtMs, endedAtMs, stages, pauses }: Trace): number | undefined {
  if (endedAtMs === undefined) return undefined
  // A node reports a stage only some time after its pause.
  const unreportedSpans = [...pauses].flatMap(([id, span]) => ((stages.get(id)?.heldMs ?? 0) > 0 ? [] : span))
  return activeMsBetween(startedAtMs, endedAtMs, idleSpansOf([...stages.values()], unreportedSpans))
}

function stateOf({ code }: SerializedSandboxError): 'failed' | 'unknown' {
  return code === 'CLIENT_OUTCOME_UNKNOWN' ? 'unknown' : 'failed'
}

export interface TraceEnd {
  /** The wall time at which the operation ended. */
  readonly atMs: number
  readonly error: SerializedSandboxError | undefined
}

const commandStartStages: ReadonlySet<StageName> = new Set<StageName>([
  'region.validateCreate',
  'region.validateDestroy',
])
const commandEndStages: ReadonlySet<StageName> = new Set<StageName>(['region.reportLeader', 'region.reportDeleted'])
/** The last stage that a store has for a command to split, merge, change peers or hand over. */
const changeEndStages: ReadonlySet<StageName> = new Set<StageName>([
  'region.reportChange',
  'region.freeze',
  'region.unfreeze',
  'raft.handOver',
])

/**
 * Detects the end of an operation that another program has sent. A call ends with its last response. A table or region
 * operation ends when every store has finished its commands, or when the coordinators refuse it. If the coordinators do not
 * trace a job, as for a scheduler's, each command is a trace of its own, which ends with the store's part.
 */
export class TraceEndDetector {
  /** The commands of the operation, each as `<store> <region>`. */
  readonly #commands = new Set<string>()
  /** The number of commands that the coordinators committed, or 0 until known. A busy store may receive its command late. */
  #committedCount = 0
  readonly #completedCommands = new Set<string>()
  #lastAtMs = -Infinity
  /** Whether the coordinators have finished the job, for jobs that wait for the effect of their commands. */
  #isFinished = false
  #hasCoordinatorStages = false
  #end: TraceEnd | undefined

  /** The end of the operation, or undefined while it is in flight. */
  get end(): TraceEnd | undefined {
    return this.#end
  }

  /** Whether a client has asked the coordinators for the operation. */
  get hasCoordinatorStages(): boolean {
    return this.#hasCoordinatorStages
  }

  /** Adds or updates a stage; they can arrive in any order. `isPaused` says whether the operation is paused there. */
  add({ stage, nodeId, peerId, regionId, endedAtMs, cause, error }: StageEvent, isPaused: boolean): void {
    this.#hasCoordinatorStages ||= stage.startsWith('coordinator.')
    if (stage === 'service.respond') {
      // Stores that do not lead refuse first, so the latest response counts.
      if (!isPaused && endedAtMs >= (this.#end?.atMs ?? -Infinity)) this.#end = { atMs: endedAtMs, error }
    } else if (stage === 'coordinator.finishJob') {
      this.#isFinished = true
      this.#end = { atMs: endedAtMs, error }
    } else if (this.#isFinished) {
      return
    } else if (stage === 'coordinator.commitMeta') {
      const { commands } = cause.parameters
      if (error !== undefined) this.#end = { atMs: endedAtMs, error }
      else if (typeof commands === 'number') {
        this.#committedCount = commands
        this.#lastAtMs = Math.max(this.#lastAtMs, endedAtMs)
        this.#updateEnd()
      }
    } else if (stage === 'coordinator.pushRegionCmd') {
      this.#commands.add(commandKey(peerId, cause.parameters['regionId']))
      this.#updateEnd()
    } else if (commandStartStages.has(stage) || commandEndStages.has(stage)) {
      const command = commandKey(nodeId, regionId)
      this.#commands.add(command)
      if (commandEndStages.has(stage) && error !== undefined) this.#completedCommands.delete(command)
      else if (commandEndStages.has(stage) && !isPaused) {
        this.#completedCommands.add(command)
        this.#lastAtMs = Math.max(this.#lastAtMs, endedAtMs)
      }
      this.#updateEnd()
    } else if (!this.#hasCoordinatorStages && !isPaused) {
      const isRefused = error !== undefined && stage.startsWith('region.validate')
      if (isRefused || changeEndStages.has(stage)) this.#end = { atMs: endedAtMs, error }
    }
  }

  #updateEnd(): void {
    const isDone =
      this.#completedCommands.size === this.#commands.size && this.#completedCommands.size >= this.#committedCount
    this.#end = isDone ? { atMs: this.#lastAtMs, error: undefined } : undefined
  }
}

const commandKey = (storeId: unknown, regionId: unknown) => `${String(storeId)} ${String(regionId)}`
