import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { Breakpoint, BreakpointView, MessageAction, StepKind, StopMode, TraceRule } from './breakpoint'
import type { InsideStops } from './common/inside-stops'
import type { RequestStep, StepReplicas } from './common/request-steps'
import type { OperationName, StageName } from './common/stages'
import type { StageEvent } from './stage-event'

/** An operation that waits at a stage until the user resumes it. */
export interface PausedOperation {
  readonly pauseId: string
  readonly traceId: string | undefined
  readonly stageId: string
  readonly stage: StageName
  /** The author's name for the stage, if an added Engine has marked it. */
  readonly customName?: string
  readonly nodeId: number
  readonly regionId: number | undefined
  /** The wall time at which the pause began. */
  readonly sinceMs: number
  /** The breakpoint that caused the pause, or undefined after a step. */
  readonly breakpointId: string | undefined
  /** Whether the stage handles a Raft message, which the user can also drop, delay or duplicate. */
  readonly isMessage: boolean
}

/** The overview of a trace, without its stages. */
export interface TraceSummary {
  readonly traceId: string
  readonly operation: OperationName | undefined
  readonly regionId: number | undefined
  /** The request's key, as users read it. */
  readonly key: string
  /** Whether it is a store's part of a change that the coordinators have begun by themselves. */
  readonly isSchedulerJob?: true
  readonly startedAtMs: number
  /**
   * The time until the client had its response, without pauses. A table operation that another program started is
   * measured until the stores have finished.
   */
  readonly durationMs: number | undefined
  readonly state: 'running' | 'held' | 'done' | 'failed' | 'unknown'
  readonly error: SerializedSandboxError | undefined
  readonly stageCount: number
}

/** A period in which the nodes' clocks were stopped, in wall time. `toMs` is undefined while they are still stopped. */
export interface FrozenTime {
  readonly fromMs: number
  readonly toMs: number | undefined
}

/** The state of the debugger, published at each change. */
export interface TracingState {
  readonly mode: StopMode
  /** Whether the clocks of all nodes are stopped. */
  readonly isFrozen: boolean
  /** The latest periods in which the clocks were paused, oldest first. */
  readonly frozenTimes: readonly FrozenTime[]
  readonly breakpoints: readonly BreakpointView[]
  readonly pauses: readonly PausedOperation[]
  readonly rule: TraceRule
  /** The summaries of the kept traces, newest first. */
  readonly traces: readonly TraceSummary[]
}

/** A trace with the stages of all nodes, in order of time and causality. */
export interface TraceView {
  readonly summary: TraceSummary
  readonly stages: readonly StageEvent[]
  /** The ids of the stages that the response waited for, in order. */
  readonly criticalPath: readonly string[]
  readonly replicas: StepReplicas
}

/** A user-composed request: a StoreService method and its protobuf JSON. Its `context` is filled in automatically. */
export interface ComposedRequest {
  readonly operation: OperationName
  readonly json: string
  /** The wall time at which the values of a write with a `ttl` expire, however long the write is paused. */
  readonly expiresAtMs?: number | undefined
  /** The value that the first row must still have. Only a `Transaction` can ensure that, so other writes are refused. */
  readonly expected?: Uint8Array | undefined
}

/** The user's choices that decide which paused stages make up the next step; see {@link TracingControl.advance}. */
export interface StepChoices {
  readonly keptIds: readonly string[]
  readonly regionId: number | undefined
  readonly inside: InsideStops | undefined
}

/** The step that the user has last taken. `shownStep` says what came of it. */
export interface TakenStep {
  readonly step: RequestStep
  /** The stages that the step has resumed, in order. */
  readonly stageIds: readonly string[]
  /** The stage `raftNode.commit`, if the step has led to one. */
  readonly commitId?: string | undefined
  /** Whether the step has resumed only one layer's stage, for the view "Inside a store". */
  readonly isOneStage: boolean
}

/** The state of a request as of the last event in the log. */
export interface RequestProgress extends Pick<TraceView, 'summary' | 'stages' | 'replicas'> {
  readonly pauses: readonly PausedOperation[]
  /** Whether the request is between two steps. */
  readonly isMoving: boolean
  /** The choices with which the user has last advanced the request. */
  readonly choices: StepChoices | undefined
  /** The last step. It is undefined at a breakpoint, and once the user has finished the request. */
  readonly taken?: TakenStep | undefined
  /** The store key of the request's first row, in hex. It is known only for the requests of this program. */
  readonly rowKey?: string | undefined
}

/** The debugger's API for the page and the command line. */
export interface TracingControl {
  readonly state: TracingState
  /** Subscribes to changes of the state, and returns a function that unsubscribes. */
  onState(listener: (state: TracingState) => void): () => void
  /**
   * Returns a trace with its stages in causal order.
   * @throws SandboxError TRACE_NOT_FOUND
   */
  trace(traceId: string): TraceView
  /** Returns a stage with its data. @throws SandboxError TRACE_NOT_FOUND, TRACE_STAGE_NOT_FOUND */
  stage(traceId: string, stageId: string): StageEvent
  /** Starts a traced operation and returns at once. With `step` it pauses at the first stage, or at each one. */
  run(request: ComposedRequest, options: { readonly step: boolean | 'each' }): Promise<{ readonly traceId: string }>
  setMode(mode: StopMode): Promise<void>
  setRule(rule: TraceRule): Promise<void>
  addBreakpoint(breakpoint: Omit<Breakpoint, 'breakpointId'>): Promise<BreakpointView>
  changeBreakpoint(breakpoint: Breakpoint): Promise<BreakpointView>
  removeBreakpoint(breakpointId: string): Promise<void>
  /**
   * Resumes a paused operation until the target of a command such as "step over".
   * @throws SandboxError PAUSED_REQUEST_NOT_FOUND
   */
  step(pauseId: string, kind: StepKind): Promise<void>
  /**
   * Takes the next step of a paused request (database/tracing/common/request-steps.ts). After the last step, it shows the result.
   * @param keepPausedIds the stages that must stay paused, such as messages that the user delays
   * @param regionId the region that the user follows while a table is created or deleted
   * @param inside if set, the request also stops in every layer of the shown store
   * @throws SandboxError TRACE_NOT_FOUND
   */
  advance(traceId: string, keepPausedIds: readonly string[], regionId?: number, inside?: InsideStops): Promise<void>
  /**
   * Resumes a paused stage, or drops, delays or duplicates its message.
   * @throws SandboxError PAUSED_REQUEST_NOT_FOUND; INVALID_ARGUMENT if the action needs a message and the stage has
   * none
   */
  release(pauseId: string, action: MessageAction): Promise<void>
  /** Pauses all traced operations at their next stage. */
  pause(): Promise<void>
  /** Resumes all paused operations, but keeps the breakpoints. */
  continueAll(): Promise<void>
}
