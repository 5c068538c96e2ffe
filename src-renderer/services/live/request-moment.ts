// The one state of a request, folded from the log. Its step gives the sentence, and `mark` the thing that the step has changed.

import { isChangeOperation } from '#database/tracing/common/change-steps'
import { storageModeOf, type EngineOfRegion, type StorageMode } from '#database/tracing/common/request-engine'
import { shownPhaseOf, shownPhasesOf, type ShownPhase } from '#database/tracing/common/request-phases'
import {
  isUnconfirmed,
  type RequestStep,
  type RequestStepKind,
  type StepReplicas,
} from '#database/tracing/common/request-steps'
import { caseOf } from '#database/tracing/common/stage-case'
import { tablePhasesOf } from '#database/tracing/common/table-steps'
import { stageId } from '#database/tracing/common/trace-order'
import type { EntryIdentity, StageEvent } from '#database/tracing/stage-event'
import type { RequestProgress, TraceSummary } from '#database/tracing/tracing-views'
import { transactionRows, type TracedRowFormatter, type TransactionRows } from '#tools/stepping/common/transaction-rows'
import { endingOf, type RequestEnding } from './request-ending'
import { EMPTY_SCENE, isRunningIn, type Scene } from './scene'
import { shownStep, type ShownStep } from './shown-step'

/** A paused message on its link. */
export interface PausedMessage {
  readonly pauseId: string
  readonly from: number
  readonly to: number
  /** The message's position on the link, from 0 at the sender to 1 at the receiver. */
  readonly share: number
  readonly isKept: boolean
  readonly content: 'entry' | 'confirmation' | 'commit' | 'lead' | 'snapshot'
  readonly entry: EntryIdentity | undefined
}

/** The thing that a step has changed or used: the client's card, the messages that these stores have sent, or a part of their cards. */
export interface StepMark {
  readonly part: 'client' | 'messages' | 'status' | 'log' | 'row'
  readonly storeIds: readonly number[]
}

/** The progress of a traced request at one moment. */
export interface RequestMoment {
  readonly summary: TraceSummary
  readonly stages: readonly StageEvent[]
  readonly replicas: StepReplicas
  /** The step that has just been taken, or undefined if the request runs freely or has ended. */
  readonly step: ShownStep | undefined
  /** The number of steps that the user has seen so far, in any view. */
  readonly stepCount: number
  readonly mark: StepMark | undefined
  /** The fate of the request, or undefined while its client waits. */
  readonly ending: RequestEnding | undefined
  readonly phases: readonly ShownPhase[]
  /** The latest phase that has begun, or undefined after the last one. */
  readonly phase: ShownPhase | undefined
  /** The way the region stores its rows, which determines the phases and texts. Defaults to `replicated`. */
  readonly keeping?: StorageMode
  /** The store key of the request's first row, in hex. */
  readonly rowKey?: string | undefined
  /** The main stage of the step, or else the last stage. */
  readonly stage: StageEvent | undefined
  /**
   * The request's latest log entry in its region. Transactions and membership changes have several entries, and merges
   * also have some in another region.
   */
  readonly entry: EntryIdentity | undefined
  readonly messages: readonly PausedMessage[]
  /** The ids of the stages at which the request is paused. */
  readonly pausedIds: readonly string[]
}

/** The position on its link, from 0 to 1, of a message paused at each stage. */
const messageShares: Readonly<Record<string, number>> = {
  'raft.send': 0.3,
  'raft.receive': 0.7,
  'raft.ack': 0.3,
  'raft.announceCommit': 0.3,
}
/** The last of the steps that find the leader and validate the request. A refused request repeats them. */
const LAST_STEP_OF_CHECK = 2

/** The facts that the page has in addition to the trace. */
interface RequestContext {
  readonly region?: EngineOfRegion | undefined
  readonly scene?: Scene
  /** The paused messages that the user is delaying. */
  readonly keptIds?: readonly string[] | undefined
}

/** Derives the state of a request from its progress, whose stages must be in order, and from its previous state. */
export function requestMoment(
  progress: Omit<RequestProgress, 'isMoving' | 'choices'>,
  previous: RequestMoment | undefined,
  { region, scene = EMPTY_SCENE, keptIds = [] }: RequestContext = {},
): RequestMoment {
  const { summary, stages, replicas, pauses, rowKey } = progress
  const step = shownStep(progress, (message) => arrives(message, scene))
  const { operation } = summary
  // Other region changes add or remove replicas, so their replica count cannot determine the storage mode.
  const keepsReplicas = !isChangeOperation(operation) || operation === 'SplitRegion' || operation === 'MergeRegion'
  const keeping = keepsReplicas ? storageModeOf(stages, region) : 'replicated'
  const hasRead = stages.some(({ stage }) => stage === 'client.txnGet')
  const phases =
    tablePhasesOf(stages) ?? shownPhasesOf(operation, keeping).filter((each) => each !== 'read-rows' || hasRead)
  const ending = endingOf(progress, scene)
  const isNewStep = step !== undefined && identityOf(step) !== identityOf(previous?.step)
  return {
    summary,
    stages,
    replicas,
    rowKey,
    step,
    stepCount: (previous?.stepCount ?? 0) + (isNewStep ? 1 : 0),
    mark: step && markOf(step),
    // The entries that have proved a fate can leave the reports.
    ending: ending === 'unknown' ? (previous?.ending ?? ending) : ending,
    phases,
    phase: step
      ? phaseOf(step, shownPhaseOf(step.phase, operation, keeping), phases, previous?.phase, stages)
      : summary.error && previous?.phase,
    keeping,
    stage: step?.stage ?? stages.at(-1),
    pausedIds: pauses.map((pause) => pause.stageId),
    entry: stages.findLast(({ entry }) => entry && entry.regionId === (summary.regionId ?? entry.regionId))?.entry,
    messages: messagesOf(progress, keptIds),
  }
}

/** One stage can be shown twice: while it is paused, and after it has run. */
const identityOf = (step: ShownStep | undefined) =>
  step && `${stageId(step.stage)} ${step.isTaken && !step.kind.startsWith('commit')}`

function arrives({ stage, nodeId, peerId = 0, regionId }: StageEvent, scene: Scene): boolean {
  if (!isRunningIn(scene, peerId) || scene.cutLinks.some(({ from, to }) => from === nodeId && to === peerId))
    return false
  const receiver = scene.replicas.get(peerId)
  if (receiver === undefined || receiver.regionId !== regionId) return true
  return stage === 'raft.ack' ? receiver.role === 'leader' : receiver.leaderId === nodeId
}

function messagesOf(
  { pauses, stages, taken }: Pick<RequestProgress, 'pauses' | 'stages' | 'taken'>,
  keptIds: readonly string[],
): readonly PausedMessage[] {
  return pauses.flatMap(({ pauseId, stage, nodeId, stageId: id }) => {
    const event = stages.find((each) => stageId(each) === id)
    const share = messageShares[stage]
    // Sending is a step of its own. At a breakpoint, the message is drawn, so that the user can lose it.
    if (event?.peerId === undefined || share === undefined || (stage === 'raft.send' && taken !== undefined)) return []
    const [from, to] = stage === 'raft.receive' ? [event.peerId, nodeId] : [nodeId, event.peerId]
    return {
      pauseId,
      from,
      to,
      share,
      content: contentOf(event),
      entry: event.entry,
      isKept: keptIds.includes(pauseId),
    }
  })
}

function contentOf(event: StageEvent): PausedMessage['content'] {
  if (event.stage === 'raft.ack') return 'confirmation'
  if (event.stage === 'raft.announceCommit') return 'commit'
  return caseOf(event) === 'snapshot' ? 'snapshot' : caseOf(event) === 'hand-over' ? 'lead' : 'entry'
}

/** The steps by the part that they mark. All others mark the client, or the status line of their store. */
const stepsByPart = {
  messages: ['send-entry', 'send-again', 'announce-commit', 'send-snapshot', 'hand-over'],
  log: [
    'append-entry',
    'leader-saves',
    'follower-appends',
    'follower-confirms',
    'commit',
    'commit-all',
    'others-finish',
    'learn-commit',
    'replicate-change',
    'leave-joint',
    'save-change',
    'others-learn',
  ],
  row: [
    'read',
    'leader-applies',
    'leader-locks',
    'followers-apply',
    'followers-lock',
    'split',
    'merge',
    'freeze',
    'unfreeze',
    'members',
    'lead',
  ],
} satisfies Partial<Record<StepMark['part'], readonly RequestStepKind[]>>

function markOf({ kind, nodeId, stages, stage, isAhead }: ShownStep): StepMark | undefined {
  if (isAhead) return undefined
  if (kind === 'refuse' || (nodeId === 0 && !isChangeOperation(stage.operation)))
    return { part: 'client', storeIds: [] }
  const part = (['messages', 'log', 'row'] as const).find((each) => stepsByPart[each].some((other) => other === kind))
  const actorOf = (each: StageEvent) => (kind === 'others-learn' ? (each.peerId ?? 0) : each.nodeId)
  return { part: part ?? 'status', storeIds: nodeId === 0 ? [...new Set(stages.map(actorOf))] : [nodeId] }
}

/** Whether the request has its result, and the stores have finished it, too. */
export const hasEnded = (request: RequestMoment | undefined): boolean =>
  request?.step === undefined && ['done', 'failed', 'unknown'].includes(request?.summary.state ?? '')

/** Returns the request's state as its client sees it. Followers can still be paused after the response. */
export function clientStateOf({ summary: { error }, ending }: RequestMoment) {
  if (ending === undefined || ending === 'stopped') return ending ?? 'running'
  return error === undefined ? 'done' : error.code === 'CLIENT_OUTCOME_UNKNOWN' ? 'unknown' : 'failed'
}

/** Returns a transaction's rows. Returns undefined for other requests, and if it only writes a single row. */
export function transactionOf(
  { summary, stages, phases }: RequestMoment,
  formatRow?: TracedRowFormatter,
): TransactionRows | undefined {
  if (summary.operation !== 'Transaction') return undefined
  const transaction = transactionRows(stages, formatRow)
  const hasRead = phases.includes('read-rows')
  return transaction.rows.length > 1 || hasRead ? transaction : undefined
}

/** The steps that begin a round of replication. A move replicates a snapshot and several entries in turn. */
const roundStartKinds = new Set<RequestStep['kind']>(['replicate-change', 'leave-joint', 'catch-up', 'send-snapshot'])

/** Returns the phase to show. Phases overlap, so it never goes back unless the client retries or a new round begins. */
function phaseOf(
  { kind, number }: RequestStep,
  phase: ShownPhase,
  phases: readonly ShownPhase[],
  previousPhase: ShownPhase | undefined,
  stages: readonly StageEvent[],
): ShownPhase {
  if (previousPhase === undefined || number <= LAST_STEP_OF_CHECK || roundStartKinds.has(kind)) return phase
  // Keep the phase on a failure, or the skipped phases would get a tick although they have not happened.
  if (kind === 'no-answer' || kind === 'fail' || (kind === 'refuse' && isUnconfirmed(stages))) return previousPhase
  if (phase === 'answer' && stages.some((stage) => caseOf(stage) === 'no-answer')) return previousPhase
  return phases.indexOf(previousPhase) > phases.indexOf(phase) ? previousPhase : phase
}
