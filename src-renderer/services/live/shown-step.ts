// A debugger pauses before a line, but a sentence says what the line does. So the user sees a step after it has run: the
// controller records which stages "Next step" has resumed, and this file says what came of them. A confirmation can complete
// a majority or not, and a message can reach a store that has no use for it.
//
// At a breakpoint, no step was taken. Some paused stages are visible anyway, such as a message on its link. For all others,
// the shown step is the one ahead, and says so.

import { isChangeOperation } from '#database/tracing/common/change-steps'
import {
  lastCallOf,
  nextStep,
  stepDefinitions,
  type RequestStep,
  type RequestStepKind,
} from '#database/tracing/common/request-steps'
import { isClientCall, isStorageStage, type StageName } from '#database/tracing/common/stages'
import { tableJobKindOf } from '#database/tracing/common/table-steps'
import { stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import type { RequestProgress, TakenStep } from '#database/tracing/tracing-views'

/** The step that the user sees. */
export interface ShownStep extends RequestStep {
  /** The stages of the step, in order. */
  readonly stages: readonly StageEvent[]
  /** The stage that does the main work. */
  readonly stage: StageEvent
  /** Whether the user has taken the step. Otherwise, its stages are still paused. */
  readonly isTaken: boolean
  /** Whether the step has not taken effect, because a breakpoint has paused the request before it. */
  readonly isAhead: boolean
  /** Whether only `stage` has run, and not the whole step. */
  readonly isOneStage: boolean
  /** Whether the message that has brought a follower the entry has brought its commit, too. */
  readonly hasLearnedCommit?: boolean
}

/** Whether the message of a stage reaches its peer, and that peer still has the role for it. */
export type Arrives = (message: StageEvent) => boolean

/** Returns the step that the user sees, or undefined if the request runs freely or has ended. Its stages must be in order. */
export function shownStep(
  { stages, pauses, replicas, taken }: Pick<RequestProgress, 'stages' | 'pauses' | 'replicas' | 'taken'>,
  arrives: Arrives = () => true,
): ShownStep | undefined {
  const next = taken === undefined ? nextStep(pauses, stages, replicas) : undefined
  const ids = taken?.stageIds ?? next?.paused.map((pause) => pause.stageId) ?? []
  const own = ids.flatMap((id) => stages.find((stage) => stageId(stage) === id) ?? [])
  const step = (taken ?? next)?.step
  const stage = own.find((each) => each.stage === (step && mainStages[step.kind])) ?? own[0]
  if (step === undefined || stage === undefined) return undefined
  const shown = { ...step, stages: own, stage, isTaken: taken !== undefined, isAhead: false, isOneStage: false }
  if (taken !== undefined) return asLateError(outcomeOf(shown, taken, stages, arrives), stages)
  // The picture of a table job draws the change of a paused stage beside the present value.
  return tableJobKindOf(stages) === undefined ? asLateError(atPause(shown), stages) : shown
}

/** The stage that makes the sentence of a step true, for the steps that begin with another one. */
const mainStages: Readonly<Partial<Record<RequestStepKind, StageName>>> = {
  'leader-saves': 'log.sync',
  'follower-confirms': 'log.sync',
  'leader-applies': 'rawEngine.write',
  'leader-locks': 'rawEngine.write',
  'followers-apply': 'rawEngine.write',
  'followers-lock': 'rawEngine.write',
  read: 'rawEngine.get',
  refuse: 'service.respond',
  split: 'region.split',
  merge: 'region.merge',
}

const isSameEntry = ({ entry: one }: StageEvent, { entry: other }: StageEvent) =>
  one?.regionId === other?.regionId && one?.index === other?.index && one?.term === other?.term

/** Gives a step another kind. The steps that only a fault leads to have no number of their own. */
function as(shown: ShownStep, kind: RequestStepKind, nodeId = shown.nodeId, peerId?: number): ShownStep {
  const { rank = Math.floor(shown.number) + 0.5 } = stepDefinitions[kind as keyof typeof stepDefinitions] ?? {}
  return { ...shown, kind, number: rank, nodeId, peerId }
}

function asCommit(shown: ShownStep, commit: StageEvent): ShownStep {
  const step = as(shown, shown.phase === 'commit-rows' ? 'commit-all' : 'commit', commit.nodeId)
  const hasPhase = !isChangeOperation(commit.operation) && ['log', 'replicate', 'apply'].includes(shown.phase)
  return { ...step, stage: commit, phase: hasPhase ? 'commit' : shown.phase }
}

/** An error that follows the work on a write is its answer. It must not lead back to the step of the checks. */
function asLateError(shown: ShownStep, stages: readonly StageEvent[]): ShownStep {
  if (shown.kind !== 'refuse' || shown.phase !== 'check') return shown
  const isWork = ({ stage, nodeId }: StageEvent) => nodeId === shown.stage.nodeId && isStorageStage(stage)
  if (!lastCallOf(stages).some(isWork)) return shown
  const phase = stages[0]?.operation === 'Transaction' ? shown.phase : 'answer'
  return { ...shown, phase, number: stepDefinitions.answer.rank - 0.5 }
}

function atPause(shown: ShownStep): ShownStep {
  const { stage, nodeId, peerId, operation } = shown.stage
  if (stage === 'raftNode.commit') return asCommit(shown, shown.stage)
  if (stage === 'raft.announceCommit') return as(shown, 'announce-commit', nodeId)
  if (stage === 'raft.ack') return as(shown, 'follower-confirms', nodeId)
  if (isChangeOperation(operation)) return { ...shown, isAhead: true }
  if (stage === 'raft.receive') return as(shown, 'send-entry', peerId)
  const isVisible =
    isClientCall(stage) || stage === 'raft.send' || (stage === 'service.respond' && shown.kind === 'refuse')
  return { ...shown, isAhead: !isVisible }
}

function outcomeOf(shown: ShownStep, taken: TakenStep, stages: readonly StageEvent[], arrives: Arrives): ShownStep {
  const { kind, stage, nodeId } = shown
  const last = shown.stages.at(-1) ?? stage
  const [from, to = 0] = stage.stage === 'raft.receive' ? [stage.peerId, stage.nodeId] : [stage.nodeId, stage.peerId]
  const later = stages.slice(stages.indexOf(stage) + 1)
  const isAppend = (each: StageEvent) => each.stage === 'log.append' && each.nodeId === to && isSameEntry(each, stage)

  if (stage.fate === 'dropped') return as(shown, 'lose-message', to, from)
  const commit = stages.find((each) => stageId(each) === taken.commitId)
  if (commit !== undefined) return asCommit(shown, commit)
  if (kind === 'count-confirmation' || (kind === 'others-finish' && stage.stage === 'raft.ack'))
    return as(shown, shown.stages.some(arrives) ? 'count-confirmation' : 'futile-message', to, from)
  if (kind === 'learn-commit' && !(arrives(stage) && stages.some(isAppend)))
    return as(shown, 'futile-message', to, from)
  if (stage.stage === 'raft.receive' && !isChangeOperation(stage.operation)) {
    if (!later.some(isAppend)) return as(shown, 'futile-message', to, from)
    if (last === stage) return as(shown, 'follower-appends')
  }
  const hasNoEntry = kind === 'append-entry' && !stage.after.some(({ name }) => name === 'entry')
  const hasFailed = last.error !== undefined && isStorageStage(last.stage)
  if (hasNoEntry || hasFailed) return as(shown, 'cannot-continue', nodeId || last.nodeId)
  // Another stage of the same node can pause in the middle of a step.
  const isUnfinished = (mainStages[kind] ?? stage.stage) !== stage.stage
  const hasLearnedCommit =
    kind === 'others-finish' &&
    later.some((each) => each.stage === 'stateMachine.onApply' && each.nodeId === nodeId && isSameEntry(each, stage))
  return { ...shown, isOneStage: taken.isOneStage || isUnfinished, hasLearnedCommit }
}
