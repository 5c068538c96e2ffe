import type {
  Breakpoint,
  BreakpointView,
  MessageAction,
  StepKind,
  StopMode,
  TraceRule,
} from '#database/tracing/breakpoint'
import type { OperationName } from '#database/tracing/common/stages'
import type { ComposedRequest } from '#database/tracing/tracing-views'
import { useApiClient } from './connection/api-client'

/** A breakpoint before the server assigns its id. */
export type BreakpointDraft = Omit<Breakpoint, 'breakpointId'>

/** The debugger's actions. They throw if the API call fails, and events report their effects. */
export interface SteppingActions {
  /** Starts a traced operation and returns its trace id without waiting. */
  run(
    operation: OperationName,
    json: string,
    step: boolean | 'each',
    options?: Pick<ComposedRequest, 'expiresAtMs' | 'expected'>,
  ): Promise<string>
  /** Resumes a paused operation for one step. */
  step(pauseId: string, kind: StepKind): Promise<void>
  /** Resumes a paused message with the user's choice, such as delivering or dropping it. */
  release(pauseId: string, action: MessageAction): Promise<void>
  pause(): Promise<void>
  /** Resumes everything that is paused. */
  continueAll(): Promise<void>
  setMode(mode: StopMode): Promise<void>
  setRule(rule: TraceRule): Promise<void>
  addBreakpoint(breakpoint: BreakpointDraft): Promise<BreakpointView>
  changeBreakpoint(breakpoint: Breakpoint): Promise<BreakpointView>
  removeBreakpoint(breakpointId: string): Promise<void>
}

export function useSteppingActions(): SteppingActions {
  const { tracing } = useApiClient()
  return {
    run: async (operation, json, step, options) =>
      (await tracing.run.mutate({ operation, json, step, ...options })).traceId,
    step: (pauseId, kind) => tracing.step.mutate({ pauseId, kind }),
    release: (pauseId, action) => tracing.release.mutate({ pauseId, action }),
    pause: () => tracing.pause.mutate(),
    continueAll: () => tracing.continueAll.mutate(),
    setMode: (mode) => tracing.setMode.mutate({ mode }),
    setRule: (rule) => tracing.setRule.mutate(rule),
    addBreakpoint: (breakpoint) => tracing.addBreakpoint.mutate(breakpoint),
    changeBreakpoint: (breakpoint) => tracing.changeBreakpoint.mutate(breakpoint),
    removeBreakpoint: (breakpointId) => tracing.removeBreakpoint.mutate({ breakpointId }),
  }
}
