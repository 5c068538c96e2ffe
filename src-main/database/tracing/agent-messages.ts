import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { Breakpoint, MessageAction, StopMode, TraceRule } from './breakpoint'
import type { StageEvent } from './stage-event'

/** The point at which a step of the debugger pauses a traced operation, in addition to the breakpoints. */
export interface StepTarget {
  readonly traceId: string
  /**
   * The kind of target. `stage` is the next stage, and `part` the next stage or part of one. `commit`, `apply` and
   * `response` are raftNode.commit, stateMachine.onApply and service.respond. `each` is every stage, and unlike the
   * others is not used up.
   */
  readonly at: 'stage' | 'part' | 'commit' | 'apply' | 'response' | 'each'
  /** The node on which to pause, or undefined for any node. */
  readonly nodeId: number | undefined
  /** Whether the request has ended. Lagging followers still pause, but the schedulers no longer wait. */
  readonly isAnswered?: boolean | undefined
}

/** Whether the request of a step target is still in flight. */
export const isUnanswered = (target: StepTarget): boolean => target.isAnswered !== true

/** Returns the step targets that remain after a traced operation has paused. */
export function remainingStops(
  targets: readonly StepTarget[],
  stoppedTraceId: string | undefined,
): readonly StepTarget[] {
  return targets.filter(({ traceId, at }) => traceId !== stoppedTraceId || at === 'each')
}

/** A command from the debugger's controller to the tracing agent of a node. */
export type AgentCommand =
  /** Replaces the whole configuration. */
  | {
      readonly kind: 'configure'
      readonly breakpoints: readonly Breakpoint[]
      readonly rule: TraceRule
      readonly mode: StopMode
      readonly stops: readonly StepTarget[]
      /** Whether to pause all traced operations. */
      readonly stopsAll: boolean
    }
  | { readonly kind: 'release'; readonly pauseId: string; readonly action: MessageAction }
  | { readonly kind: 'release-all' }
  | { readonly kind: 'freeze'; readonly isFrozen: boolean }

/** A paused stage, as recorded so far. */
export interface PausedStage {
  readonly pauseId: string
  readonly breakpointId: string | undefined
  readonly isMessage: boolean
  readonly event: StageEvent
}

/** An event of a traced operation. */
export type TracingEvent =
  /** A stage has ended. */
  | { readonly kind: 'stage'; readonly stage: StageEvent }
  | { readonly kind: 'held'; readonly held: PausedStage }
  | { readonly kind: 'released'; readonly pauseId: string }
  /** How often each breakpoint was hit since the last such event. */
  | { readonly kind: 'hits'; readonly hits: ReadonlyArray<readonly [breakpointId: string, count: number]> }
  /** The program's own client has the result of a request. */
  | { readonly kind: 'ended'; readonly traceId: string; readonly error: SerializedSandboxError | undefined }

const tracingEventKinds: ReadonlySet<string> = new Set<TracingEvent['kind']>([
  'stage',
  'held',
  'released',
  'hits',
  'ended',
])

/** Whether an event of the log belongs to the debugger. */
export const isTracingEvent = (body: { readonly kind: string }): body is TracingEvent =>
  tracingEventKinds.has(body.kind)

/** The controller's connection to a node. */
export interface AgentConnection {
  readonly nodeId: number
  readonly name: string
  /** Sends a command to the node. Never rejects, even if the node has stopped. */
  send(command: AgentCommand): Promise<void>
}
