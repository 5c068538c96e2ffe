import type { Breakpoint, MessageAction, StopMode, TraceRule } from './breakpoint'
import type { StageEvent } from './stage-event'

/** Where a traced operation stops next, besides breakpoints. */
export interface StepTarget {
  readonly traceId: string
  /**
   * `stage`: the next stage. `part`: the next stage or part. `commit`, `apply`, `response`: raftNode.commit,
   * stateMachine.onApply, service.respond. `each`: every stage; unlike the others, it applies again and again.
   */
  readonly at: 'stage' | 'part' | 'commit' | 'apply' | 'response' | 'each'
  /** Undefined for any node. */
  readonly nodeId: number | undefined
  /** Whether the request has ended. Followers that are late still stop, but the schedulers no longer wait. */
  readonly isAnswered?: boolean | undefined
}

/** Whether the request of the stop has no answer yet. */
export const isUnanswered = (stop: StepTarget): boolean => stop.isAnswered !== true

/** The stops that remain after a traced operation has stopped. */
export function remainingStops(
  stops: readonly StepTarget[],
  stoppedTraceId: string | undefined,
): readonly StepTarget[] {
  return stops.filter(({ traceId, at }) => traceId !== stoppedTraceId || at === 'each')
}

/** A command of the controller to a node. */
export type AgentCommand =
  /** Replaces the whole configuration. */
  | {
      readonly kind: 'configure'
      readonly breakpoints: readonly Breakpoint[]
      readonly rule: TraceRule
      readonly mode: StopMode
      readonly stops: readonly StepTarget[]
      /** Pause all traced operations. */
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

/** A report of a node to the controller. */
export type AgentReport =
  /** Reports at most 256 stages. `lost` says how many were dropped. */
  | { readonly kind: 'stages'; readonly events: readonly StageEvent[]; readonly lost: number }
  | { readonly kind: 'held'; readonly held: PausedStage }
  | { readonly kind: 'released'; readonly pauseId: string }
  /** How often each breakpoint was hit since the last report. */
  | { readonly kind: 'hits'; readonly hits: ReadonlyArray<readonly [breakpointId: string, count: number]> }

/** The controller's connection to a node. */
export interface AgentConnection {
  readonly nodeId: number
  readonly name: string
  /** Never rejects, also if the node has stopped. */
  send(command: AgentCommand): Promise<void>
}
