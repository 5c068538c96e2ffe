import { isChangeOperation } from '#database/tracing/common/change-steps'
import { isOnShownStore, type InsideStops } from '#database/tracing/common/inside-stops'
import { storageModeOf, type EngineOfRegion, type StorageMode } from '#database/tracing/common/request-engine'
import { shownPhaseOf, shownPhasesOf, type ShownPhase } from '#database/tracing/common/request-phases'
import { nextStep, type RequestStep, type StepReplicas } from '#database/tracing/common/request-steps'
import { tablePhasesOf } from '#database/tracing/common/table-steps'
import { stageId } from '#database/tracing/common/trace-order'
import type { EntryIdentity, StageEvent } from '#database/tracing/stage-event'
import type { PausedOperation, TraceSummary, TraceView } from '#database/tracing/tracing-views'

/** A paused message on its link. */
export interface PausedMessage {
  readonly pauseId: string
  readonly from: number
  readonly to: number
  /** The message's position on the link, from 0 at the sender to 1 at the receiver. */
  readonly share: number
  readonly isAnswer: boolean
  readonly isKept: boolean
  /** The kind of a special message. It is undefined for entries and their acknowledgements. */
  readonly content?: 'lead' | 'snapshot' | undefined
}

/** A stop in the view "Inside a store", which has several for one step. */
export interface InsideStop {
  readonly stageId: string
  /** The stop's place in the step, from 1. */
  readonly part: number
  /** Whether the stop is one stage on the shown store. Otherwise, it is the step of another node. */
  readonly isOneStage: boolean
}

/** The progress of a traced request at one moment. */
export interface RequestMoment {
  readonly summary: TraceSummary
  readonly stages: readonly StageEvent[]
  readonly replicas: StepReplicas
  /** The next step, or undefined if nothing is paused. */
  readonly step: RequestStep | undefined
  /** The latest phase that has begun, or undefined after the last one. */
  readonly phase: ShownPhase | undefined
  /** The way the region stores its rows, which determines the phases and texts. Defaults to `replicated`. */
  readonly keeping?: StorageMode
  /** The stop within the step, if the moment was reached in the view "Inside a store". */
  readonly inside?: InsideStop | undefined
  /** The stage that the next step begins with, or else the last stage. */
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
const messageShares: Readonly<Record<string, number>> = { 'raft.send': 0.3, 'raft.receive': 0.7, 'raft.ack': 0.3 }
/** The last of the steps that find the leader and validate the request. A refused request repeats them. */
const LAST_STEP_OF_CHECK = 2

/** The facts that the page has in addition to the trace. */
interface RequestContext {
  readonly region?: EngineOfRegion | undefined
  readonly inside?: InsideStops | undefined
}

/**
 * Derives a request's progress from its trace, its paused operations and its previous moment.
 * @param keptIds The paused messages that the user is delaying.
 */
export function requestMoment(
  { summary, stages, replicas }: Pick<TraceView, 'summary' | 'stages' | 'replicas'>,
  pausedOperations: readonly PausedOperation[],
  keptIds: readonly string[],
  previousMoment: RequestMoment | undefined,
  { region, inside }: RequestContext = {},
): RequestMoment {
  const undelayedPauses = pausedOperations.filter(({ pauseId }) => !keptIds.includes(pauseId))
  const next = nextStep(undelayedPauses.length > 0 ? undelayedPauses : pausedOperations, stages, replicas)
  const stageById = new Map(stages.map((event) => [stageId(event), event]))
  const entries = stages.flatMap(({ entry }) => entry ?? [])
  const { operation } = summary
  // Other region changes add or remove replicas, so their replica count cannot determine the storage mode.
  const keepsReplicas = !isChangeOperation(operation) || operation === 'SplitRegion' || operation === 'MergeRegion'
  const keeping = keepsReplicas ? storageModeOf(stages, region) : 'replicated'
  const tablePhases = tablePhasesOf(stages)
  const phases = tablePhases ?? shownPhasesOf(operation, keeping)
  // When a table is created or deleted, each stage on a store is a step already.
  const insideStops = tablePhases === undefined ? inside : undefined
  const firstPause = next?.paused[0]
  return {
    summary,
    stages,
    replicas,
    step: next?.step,
    phase: next
      ? phaseOf(next.step, shownPhaseOf(next.step.phase, operation, keeping), phases, previousMoment?.phase)
      : summary.error && previousMoment?.phase,
    keeping,
    inside: insideStops &&
      firstPause && {
        stageId: firstPause.stageId,
        part: partOf(next.step, firstPause, previousMoment),
        isOneStage: isOnShownStore(firstPause, insideStops),
      },
    stage: next === undefined ? stages.at(-1) : stageById.get(firstPause?.stageId ?? ''),
    pausedIds: pausedOperations.map((pause) => pause.stageId),
    entry: entries.findLast(({ regionId }) => regionId === (summary.regionId ?? regionId)),
    messages: pausedOperations.flatMap(({ pauseId, stage, nodeId, stageId: id }) => {
      const peerId = stageById.get(id)?.peerId
      const share = messageShares[stage]
      if (peerId === undefined || share === undefined) return []
      const [from, to] = stage === 'raft.receive' ? [peerId, nodeId] : [nodeId, peerId]
      const content = contentOf(stageById.get(id)?.cause.id ?? '')
      return [{ pauseId, from, to, share, content, isAnswer: stage === 'raft.ack', isKept: keptIds.includes(pauseId) }]
    }),
  }
}

function partOf(step: RequestStep, firstPause: PausedOperation, before: RequestMoment | undefined): number {
  if (before?.inside === undefined || before.step?.kind !== step.kind || before.step.nodeId !== step.nodeId) return 1
  return before.inside.stageId === firstPause.stageId ? before.inside.part : before.inside.part + 1
}

/** Classifies a message by `causeId`, the id of the text that explains its stage. */
function contentOf(causeId: string): PausedMessage['content'] {
  if (causeId.endsWith('Snapshot')) return 'snapshot'
  return causeId === 'causes.raft.askToLead' || causeId === 'causes.raft.campaign' ? 'lead' : undefined
}

/** Whether the request has its result, and the stores have finished it, too. */
export const hasEnded = (request: RequestMoment | undefined): boolean =>
  request?.step === undefined && ['done', 'failed', 'unknown'].includes(request?.summary.state ?? '')

const clientStateByStep = { answer: 'answering', 'no-answer': 'givingUp', fail: 'failing' } as const

/** Returns the request's state as its client sees it. Followers can still be paused after the response. */
export function clientStateOf({ summary: { state, error, durationMs }, step }: RequestMoment) {
  if (error?.code === 'CLIENT_CLOSED') return 'stopped'
  if (state === 'held' && durationMs !== undefined) {
    return error === undefined ? 'done' : error.code === 'CLIENT_OUTCOME_UNKNOWN' ? 'unknown' : 'failed'
  }
  const kind = step?.kind
  return kind === 'answer' || kind === 'no-answer' || kind === 'fail' ? clientStateByStep[kind] : state
}

/** The steps that begin a round of replication. A move replicates a snapshot and several entries in turn. */
const roundStartKinds = new Set<RequestStep['kind']>(['replicate-change', 'leave-joint', 'catch-up', 'send-snapshot'])

/** Returns the phase to show. Phases overlap, so it never goes back unless the client retries or a new round begins. */
function phaseOf(
  { kind, number }: RequestStep,
  phase: ShownPhase,
  phases: readonly ShownPhase[],
  previousPhase: ShownPhase | undefined,
): ShownPhase {
  if (previousPhase === undefined || number <= LAST_STEP_OF_CHECK || roundStartKinds.has(kind)) return phase
  // Keep the phase on a failure, or the skipped phases would get a tick although they have not happened.
  if (kind === 'no-answer' || kind === 'fail') return previousPhase
  return phases.indexOf(previousPhase) > phases.indexOf(phase) ? previousPhase : phase
}
