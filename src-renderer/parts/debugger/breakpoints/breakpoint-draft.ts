import type { Breakpoint, BreakpointView, KeyScope } from '#database/tracing/breakpoint'
import {
  CUSTOM_STAGE,
  stageNames,
  stagesOfOperation,
  stageTitle,
  type OperationName,
  type StageName,
} from '#database/tracing/common/stages'
import type { StageEvent } from '#database/tracing/stage-event'
import type { BreakpointDraft } from '#renderer/services/tracing-control'
import { NO_INPUT } from '#renderer/ui/fields/typed-bytes'
import { allOperations } from '../stage-catalogue'
import { formOfKeys, hasInvalidHex, RAW_KEYS, type KeyScopeForm } from './key-scope'

/** The values of the breakpoint form. An empty field matches everything. */
export interface BreakpointForm extends KeyScopeForm {
  stage: StageName | ''
  /** The node's id, or {@link ANY_NODE} for any node. */
  nodeId: number
  regionId: number | undefined
  operation: OperationName | ''
  messageType: string
  condition: string
  hitCount: number | undefined
  isEnabled: boolean
}

/** The `nodeId` that means any node in the form. */
export const ANY_NODE = -1

export function emptyBreakpointForm(): BreakpointForm {
  return {
    stage: '',
    nodeId: ANY_NODE,
    regionId: undefined,
    operation: '',
    tableId: RAW_KEYS,
    prefix: NO_INPUT,
    messageType: '',
    condition: '',
    hitCount: 1,
    isEnabled: true,
  }
}

/** Returns the form values for editing a breakpoint. */
export function formOfBreakpoint(breakpoint: Breakpoint): BreakpointForm {
  return {
    stage: breakpoint.stage ?? '',
    nodeId: breakpoint.nodeId ?? ANY_NODE,
    regionId: breakpoint.regionId,
    operation: breakpoint.operation ?? '',
    ...formOfKeys(breakpoint.keys),
    messageType: breakpoint.messageType ?? '',
    condition: breakpoint.condition,
    hitCount: breakpoint.hitCount,
    isEnabled: breakpoint.isEnabled,
  }
}

const isPositiveInteger = (value: number | undefined) => value !== undefined && Number.isInteger(value) && value >= 1

type ValidatedField = 'stage' | 'regionId' | 'prefix' | 'hitCount'

/** Returns the invalid fields of the form, except the condition, which the server checks. */
export function breakpointProblems(form: BreakpointForm): ReadonlySet<ValidatedField> {
  const problems = new Set<ValidatedField>()
  if (form.stage !== '' && form.operation !== '' && !stagesOfOperation[form.operation].has(form.stage)) {
    problems.add('stage')
  }
  if (form.regionId !== undefined && !isPositiveInteger(form.regionId)) problems.add('regionId')
  if (hasInvalidHex(form)) problems.add('prefix')
  if (!isPositiveInteger(form.hitCount)) problems.add('hitCount')
  return problems
}

/** Returns the operation's stages, plus the selected stage even if it does not fit, so the form can report it. */
export function offeredStages({ stage, operation }: BreakpointForm): readonly StageName[] {
  if (operation === '') return stageNames
  const stages = [...stagesOfOperation[operation]]
  return stage === '' || stages.includes(stage) ? stages : [...stages, stage]
}

/** Converts the form to a breakpoint to save. `keys` is the result of {@link keysOfForm}. */
export function draftOfForm(form: BreakpointForm, keys: KeyScope | undefined): BreakpointDraft {
  return {
    isEnabled: form.isEnabled,
    stage: form.stage === '' ? undefined : form.stage,
    nodeId: form.nodeId === ANY_NODE ? undefined : form.nodeId,
    regionId: form.regionId,
    operation: allOperations.find((name) => name === form.operation),
    keys,
    messageType: form.messageType === '' ? undefined : form.messageType,
    condition: form.condition.trim(),
    hitCount: form.hitCount ?? 1,
  }
}

/** Returns a breakpoint without its hit counter. */
export function breakpointOf({ hits: _hits, ...breakpoint }: BreakpointView): Breakpoint {
  return breakpoint
}

/** Returns the condition that selects one of an added Engine's own stages. Other stages need none. */
export function conditionOfStage(event: StageEvent): string {
  if (event.stage !== CUSTOM_STAGE) return ''
  const name = stageTitle(event)
  // Conditions have no escapes.
  return name.includes("'") ? `stage == "${name}"` : `stage == '${name}'`
}

/** Finds the breakpoint that F9 toggles: the one with this stage and node, and no other criteria. */
export function plainBreakpointAt(
  breakpoints: readonly BreakpointView[],
  event: StageEvent,
): BreakpointView | undefined {
  return breakpoints.find(
    (breakpoint) =>
      breakpoint.stage === event.stage &&
      breakpoint.nodeId === event.nodeId &&
      breakpoint.regionId === undefined &&
      breakpoint.operation === undefined &&
      breakpoint.keys === undefined &&
      breakpoint.messageType === undefined &&
      breakpoint.condition === conditionOfStage(event) &&
      breakpoint.hitCount === 1,
  )
}
