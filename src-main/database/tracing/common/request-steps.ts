// Groups the many stages of a traced request into the few steps that a user clicks through. Several nodes can be paused
// at once, so each step has a rank, and `nextStep` picks the paused stages with the lowest one. That shows a concurrent
// write in a fixed order: the leader appends, a follower confirms, the leader commits and responds, and the remaining
// followers finish. The user sees a step after its stages have run: see the page's shown-step.ts.

import {
  applyingStages,
  changePhases,
  changeStepOf,
  isChangeOperation,
  type ChangePhase,
  type ChangeStepKind,
  type StepStage,
} from './change-steps'
import { storageModeOf } from './request-engine'
import { caseOf, type StageCase } from './stage-case'
import { CUSTOM_STAGE } from './stages'
import { tableJobKindOf, tableStepsOf, type TablePhase, type TableStepKind } from './table-steps'

/** The phases of a write, in order. */
export const writePhases = ['find-leader', 'check', 'log', 'replicate', 'commit', 'apply', 'answer'] as const
/** The phases of a read, in order. */
export const readPhases = ['find-leader', 'check', 'prove', 'read', 'answer'] as const
/** The phases of a transaction, which consists of several calls, each with the steps of a write. */
export const transactionPhases = ['read-rows', 'lock', 'commit-rows', 'answer', 'unlock'] as const
export type RequestPhase =
  | (typeof writePhases)[number]
  | (typeof readPhases)[number]
  | (typeof transactionPhases)[number]
  | ChangePhase
  | TablePhase

export const isRead = (operation: string | undefined): boolean => /^(Kv|KvBatch|Txn)Get$/.test(operation ?? '')

/** Returns the phases of an operation, in order. */
export function phasesOf(operation: string | undefined): readonly RequestPhase[] {
  if (isRead(operation)) return readPhases
  if (operation === 'Transaction') return transactionPhases
  return isChangeOperation(operation) ? changePhases : writePhases
}

/**
 * The phase and rank of each step. Those from `follower-appends` to `count-confirmation` belong to the majority that the
 * response waits for; the same work on the remaining followers is `others-finish`.
 */
export const stepDefinitions = {
  'find-leader': { phase: 'find-leader', rank: 1 },
  'ask-lock': { phase: 'find-leader', rank: 1 },
  'ask-commit': { phase: 'find-leader', rank: 1 },
  'meet-lock': { phase: 'find-leader', rank: 1 },
  check: { phase: 'check', rank: 2 },
  'append-entry': { phase: 'log', rank: 3 },
  'send-entry': { phase: 'replicate', rank: 4 },
  // Only a fault leads to this step, so it has no number of its own.
  'send-again': { phase: 'replicate', rank: 4.5 },
  'leader-saves': { phase: 'log', rank: 5 },
  'follower-appends': { phase: 'replicate', rank: 6 },
  'follower-confirms': { phase: 'replicate', rank: 7 },
  'count-confirmation': { phase: 'replicate', rank: 7.5 },
  // The leader commits as soon as it has counted a majority, so these two are outcomes of the step before.
  commit: { phase: 'commit', rank: 8 },
  'commit-all': { phase: 'commit', rank: 8 },
  'announce-commit': { phase: 'commit', rank: 9 },
  'leader-applies': { phase: 'apply', rank: 10 },
  'leader-locks': { phase: 'apply', rank: 10 },
  'prove-leadership': { phase: 'prove', rank: 3 },
  read: { phase: 'read', rank: 4 },
  refuse: { phase: 'check', rank: 2 },
  'answer-request': { phase: 'answer', rank: 11 },
  answer: { phase: 'answer', rank: 11 },
  'no-answer': { phase: 'answer', rank: 11 },
  fail: { phase: 'answer', rank: 11 },
  // The response does not wait for the steps from here on.
  'ask-unlock': { phase: 'answer', rank: 12 },
  'ask-rollback': { phase: 'answer', rank: 12 },
  'others-finish': { phase: 'answer', rank: 12 },
  'learn-commit': { phase: 'answer', rank: 13 },
  'followers-apply': { phase: 'answer', rank: 14 },
  'followers-lock': { phase: 'answer', rank: 14 },
} as const satisfies Readonly<Record<string, { readonly phase: RequestPhase; readonly rank: number }>>

export type RequestStepKind =
  | keyof typeof stepDefinitions
  | 'call-engine'
  | 'engine-stage'
  | 'lose-message'
  | 'futile-message'
  | 'cannot-continue'
  | ChangeStepKind
  | TableStepKind

/** A step of a request as the user sees it, which covers one or more traced stages. */
export interface RequestStep {
  readonly kind: RequestStepKind
  readonly phase: RequestPhase
  /** The number of the step, from 1; a write to three replicas has 16. The answer is step 11, even for a read. */
  readonly number: number
  /** The node on which the step happens, or 0 for the client. */
  readonly nodeId: number
  /** The store at the other end of the step's message, or whose report about a table the coordinator applies. */
  readonly peerId?: number | undefined
  /** The position, from 1, among the seven steps that a store takes when a table is created or deleted. */
  readonly storeStep?: number | undefined
  /** The stores that repeat those seven steps together. */
  readonly storeIds?: readonly number[] | undefined
}

/** The roles of the replicas that serve a request. */
export interface StepReplicas {
  /** The leader's store, or undefined if it is unknown. */
  readonly leaderId: number | undefined
  /** While a table is created or deleted, the region that the user follows; by default its first one. */
  readonly followedRegionId?: number | undefined
}

const leaderSteps: Readonly<Record<string, keyof typeof stepDefinitions>> = {
  'client.kvPut': 'find-leader',
  'client.kvGet': 'find-leader',
  'client.txnGet': 'find-leader',
  'client.lockKeys': 'ask-lock',
  'client.prewrite': 'ask-lock',
  'client.commitPrimary': 'ask-commit',
  'client.commitSecondaries': 'ask-unlock',
  'client.rollback': 'ask-rollback',
  'client.checkStatus': 'meet-lock',
  'client.resolveLock': 'meet-lock',
  'service.validate': 'check',
  'storage.kvPut': 'check',
  'storage.kvGet': 'check',
  'engine.asyncWrite': 'check',
  'raftManager.route': 'check',
  'raftNode.propose': 'append-entry',
  'raft.send': 'send-entry',
  'raftNode.commit': 'announce-commit',
  'raft.announceCommit': 'learn-commit',
  'engine.newReader': 'prove-leadership',
  'rawEngine.get': 'read',
  'closure.run': 'answer',
  'storage.writeCallback': 'answer',
  'service.respond': 'answer',
  'client.result': 'answer',
}

const followerSteps: Readonly<Record<string, keyof typeof stepDefinitions>> = {
  'raft.receive': 'follower-appends',
  'raft.ack': 'count-confirmation',
}

/** The progress of an entry before a stage. */
interface EntryProgress {
  /** The store that last sent or committed the entry. After an election, it is not the one that the client asked. */
  readonly leaderId: number | undefined
  /** Whether a leader has heard from a majority. A confirmation that was only sent may never arrive. */
  readonly hasMajority: boolean
  /**
   * Whether sending the entry counts as a retry: it was sent to this peer before, or by another leader, or this leader
   * has already saved it.
   */
  readonly isResend: boolean
  /** Whether the entry was sent to any follower. */
  readonly isSent: boolean
  /** The number of other followers that have applied the entry. */
  readonly appliedFollowerCount: number
}

/** Returns the step that a stage of a read or write belongs to. `calledStoreId` is the store that the client called. */
function stepOfStage(
  event: StepStage,
  calledStoreId: number | undefined,
  { leaderId = calledStoreId, hasMajority, isResend, isSent, appliedFollowerCount }: EntryProgress,
): RequestStep {
  const { stage, nodeId, peerId } = event
  const isFollower = leaderId !== undefined && nodeId !== leaderId && nodeId !== 0
  const baseKind = stage === 'raftNode.commit' && !isSent ? 'leader-applies' : stepKindOf(event, isFollower)
  const isLate = hasMajority && followerSaveSteps.has(baseKind)
  const isRepeated = baseKind === 'send-entry' && (isResend || hasMajority)
  const finalKind: keyof typeof stepDefinitions = isLate ? 'others-finish' : isRepeated ? 'send-again' : baseKind
  const { phase, rank } = stepDefinitions[finalKind]
  if (finalKind === 'send-again') return { kind: finalKind, phase, number: rank, nodeId, peerId }
  const number = rank >= stepDefinitions['learn-commit'].rank ? rank + 2 * appliedFollowerCount : rank
  if (finalKind === 'learn-commit') return { kind: finalKind, phase, number, nodeId: peerId ?? 0, peerId: nodeId }
  // Any node can prepare the response, but the step belongs to the client, which receives it.
  return { kind: finalKind, phase, number, nodeId: rank === stepDefinitions.answer.rank ? 0 : nodeId }
}

/** Returns the step of a stage that only an added Engine has, or that means something else in it; otherwise undefined. */
function stepInAddedEngine(event: StepStage, stages: readonly StepStage[]): RequestStep | undefined {
  const { stage, nodeId, operation } = event
  if (storageModeOf(stages, undefined) !== 'added') {
    if (stage !== CUSTOM_STAGE) return undefined
    // In a replicated Engine, the author's stages come before or after the part that RaftKvEngine does.
    const earlier = lastCallOf(stages.slice(0, stages.indexOf(event)))
    const isAfterRaft = earlier.some((each) => each.stage === 'engine.newReader' || each.stage === 'closure.run')
    const { phase, rank } = stepDefinitions[isAfterRaft ? (isRead(operation) ? 'read' : 'answer') : 'check']
    return { kind: 'engine-stage', phase, number: rank, nodeId }
  }
  const { phase, rank } = stepDefinitions[isRead(operation) ? 'read' : 'leader-applies']
  const place = { phase, number: rank, nodeId }
  if (stage === CUSTOM_STAGE) return { kind: 'engine-stage', ...place }
  // The engine may never use the raw engine, so its call is not yet the step that reads or writes the row.
  if (stage.startsWith('engine.')) return { kind: 'call-engine', ...place }
  // A callback without a result has an error. The engine can throw even after its rows were written.
  if (stage === 'storage.writeCallback' && event.before?.length === 0)
    return { kind: 'refuse', phase: 'check', number: stepDefinitions.refuse.rank, nodeId }
  // A RocksEngine inside the added one ends its write with this stage, and more of the author's stages can follow.
  const endsRawWrite = stage === 'closure.run' && stages[stages.indexOf(event) - 1]?.stage.startsWith('rawEngine.')
  return endsRawWrite === true ? { kind: 'leader-applies', ...place } : undefined
}

const stepOfCase: Readonly<Partial<Record<StageCase, keyof typeof stepDefinitions>>> = {
  'error-response': 'refuse',
  'no-answer': 'no-answer',
  failure: 'fail',
}

function stepKindOf(event: StepStage, isFollower: boolean): keyof typeof stepDefinitions {
  const { stage } = event
  const kindOfCase = stepOfCase[caseOf(event)]
  if (kindOfCase !== undefined) return kindOfCase
  if (stage === 'engine.newReader' && caseOf(event) === 'only-replica') return 'read'
  if (applyingStages.has(stage)) return isFollower ? 'followers-apply' : 'leader-applies'
  // A client that does not know the leader may call a follower, which then passes the leader's first stages.
  if (isFollower) return followerSteps[stage] ?? leaderSteps[stage] ?? 'follower-confirms'
  return leaderSteps[stage] ?? 'leader-saves'
}

/** The steps that have another name in the requests that commit the rows of a transaction, and in those that lock them. */
const commitOverrides: Readonly<Partial<Record<RequestStepKind, keyof typeof stepDefinitions>>> = {
  answer: 'answer-request',
}
const lockOverrides: typeof commitOverrides = {
  answer: 'answer-request',
  'leader-applies': 'leader-locks',
  'followers-apply': 'followers-lock',
}

/** Returns the step that a stage of a transaction belongs to. `stages` are those of the trace so far. */
function stepInTransaction(
  event: StepStage,
  stages: readonly StepStage[],
  replicas: StepReplicas,
  progress: EntryProgress & { readonly isAnswered: boolean },
): RequestStep {
  const { isAnswered } = progress
  const { stage, operation, regionId } = event
  // Each region has its own leader.
  const validateStage = stages.findLast((each) => each.stage === 'service.validate' && each.regionId === regionId)
  const leaderId = validateStage?.nodeId ?? replicas.leaderId
  const step = stepInAddedEngine(event, stages) ?? stepOfStage(event, leaderId, progress)
  if (stage === 'client.result') return step
  const isReading = operation === 'TxnGet' || stage === 'client.txnGet'
  const isCommit = operation === 'TxnCommit' || stage === 'client.commitPrimary'
  const kindOverrides = isCommit ? commitOverrides : lockOverrides
  return {
    ...step,
    phase: isAnswered ? 'unlock' : isCommit ? 'commit-rows' : isReading ? 'read-rows' : 'lock',
    kind: kindOverrides[step.kind] ?? step.kind,
  }
}

const followerSaveSteps: ReadonlySet<RequestStepKind> = new Set<RequestStepKind>([
  'follower-appends',
  'follower-confirms',
  'count-confirmation',
])

/**
 * Returns the step that comes next, with the paused stages that belong to it, or undefined if nothing is paused.
 * @param stages all stages of the request so far
 */
export function nextStep<Paused extends StepStage>(
  pausedStages: readonly Paused[],
  stages: readonly StepStage[],
  replicas: StepReplicas,
): { readonly step: RequestStep; readonly paused: readonly Paused[] } | undefined {
  if (tableJobKindOf(stages) !== undefined) {
    const [firstCandidate] = tableStepsOf(pausedStages, stages, replicas.followedRegionId)
    return firstCandidate && { step: firstCandidate.step, paused: [firstCandidate.paused] }
  }
  const isTransaction = stages[0]?.operation === 'Transaction'
  // The client's pause comes last: it continues when all stores have finished its previous request.
  const storePauses = isTransaction ? pausedStages.filter(({ nodeId }) => nodeId !== 0) : []
  const isPaused = (candidate: StepStage) => pausedStages.some((other) => isSameStage(candidate, other))
  const isAnswered = stages.some((candidate) => candidate.stage === 'client.result' && !isPaused(candidate))
  const candidates = (storePauses.length > 0 ? storePauses : pausedStages).map((stage) => {
    const tracedStage = stages.findLast((candidate) => isSameStage(candidate, stage))
    const event = tracedStage ?? stage
    if (isChangeOperation(event.operation)) return { stage, step: changeStepOf(event, stages) }
    if (isRefusal(event, stages))
      return {
        stage,
        step: { kind: 'refuse', phase: 'check', number: stepDefinitions.refuse.rank, nodeId: event.nodeId } as const,
      }
    const progress = progressOf(event, stages, pausedStages)
    const step = isTransaction
      ? stepInTransaction(event, stages, replicas, { ...progress, isAnswered })
      : (stepInAddedEngine(event, stages) ?? stepOfStage(event, replicas.leaderId, progress))
    return { stage, step }
  })
  // Show one follower after the other, beginning with the one that has got furthest.
  const followerIds = candidates.filter(({ step }) => followerSaveSteps.has(step.kind)).map(({ step }) => step.nodeId)
  const countStagesOn = (nodeId: number) => stages.filter((stage) => stage.nodeId === nodeId).length
  const [furthest] = followerIds.sort((one, other) => countStagesOn(other) - countStagesOn(one) || one - other)
  const orderOf = ({ kind, number, nodeId }: RequestStep) => {
    if (followerSaveSteps.has(kind) && nodeId !== furthest) return stepDefinitions.commit.rank
    // A follower applies the entry before the next one learns of the commit.
    return kind === 'learn-commit' ? number + 1.5 : number
  }
  // If a step involves all replicas, sorting by node lets the view inside a store show them one after the other.
  candidates.sort((one, other) => one.stage.nodeId - other.stage.nodeId)
  candidates.sort((one, other) => orderOf(one.step) - orderOf(other.step) || one.step.nodeId - other.step.nodeId)
  const [first] = candidates
  if (first === undefined) return undefined
  const same = candidates.filter(({ step }) => step.kind === first.step.kind && step.nodeId === first.step.nodeId)
  return { step: first.step, paused: same.map(({ stage }) => stage) }
}

/** Whether a stage is the callback of a write that the store has not applied, which precedes its error response. */
function isRefusal({ stage, nodeId }: StepStage, stages: readonly StepStage[]): boolean {
  if (stage !== 'storage.writeCallback') return false
  const last = stages.findLast((each) => each.nodeId === nodeId && /^(closure.run|service.validate)$/.test(each.stage))
  return last?.stage === 'service.validate'
}

/** Returns the stages since a store began to check the client's last call. */
export function lastCallOf<Stage extends Pick<StepStage, 'stage'>>(stages: readonly Stage[]): readonly Stage[] {
  const firstIndex = stages.findLastIndex(({ stage }) => stage === 'service.validate')
  return stages.slice(Math.max(0, firstIndex))
}

/**
 * Whether the last store that the client called has logged the write but not applied it. After an error, the write may
 * then still take effect.
 */
export function isUnconfirmed(stages: readonly StepStage[]): boolean {
  const [validateStage, ...later] = lastCallOf(stages)
  if (validateStage?.stage !== 'service.validate') return false
  const own = later.filter(({ nodeId }) => nodeId === validateStage?.nodeId)
  return own.some(({ stage }) => stage.startsWith('log.')) && !own.some(({ stage }) => stage === 'closure.run')
}

const idOf = ({ stageId, nodeId, sequence }: StepStage) => stageId ?? `${nodeId}.${sequence}`
const isSameStage = (one: StepStage, other: StepStage): boolean =>
  one.stage === other.stage && idOf(one) === idOf(other)

/** Returns the progress of a stage's log entry. Transactions and clients that retry have several entries. */
function progressOf(event: StepStage, stages: readonly StepStage[], pausedStages: readonly StepStage[]): EntryProgress {
  const entryStages = stages.filter(
    ({ regionId, entry }) => regionId === event.regionId && entry?.index === event.entry?.index,
  )
  const leaderId = entryStages.findLast(({ stage }) => stage === 'raft.send' || stage === 'raftNode.commit')?.nodeId
  const passedStages = entryStages.filter((stage) => !pausedStages.some((candidate) => isSameStage(candidate, stage)))
  const otherApplyStages = passedStages.filter(
    ({ stage, nodeId }) => applyingStages.has(stage) && nodeId !== leaderId && nodeId !== event.nodeId,
  )
  const otherSends = entryStages.filter((candidate) => candidate.stage === 'raft.send' && candidate !== event)
  const syncIndex = entryStages.findIndex(({ stage, nodeId }) => stage === 'log.sync' && nodeId === event.nodeId)
  const wasSaved = syncIndex >= 0 && syncIndex < entryStages.indexOf(event)
  return {
    leaderId,
    hasMajority: entryStages.some(({ stage, nodeId }) => stage === 'raftNode.commit' && nodeId === leaderId),
    isSent: entryStages.some(({ stage }) => stage === 'raft.send'),
    isResend: wasSaved || otherSends.some(({ nodeId, peerId }) => nodeId !== event.nodeId || peerId === event.peerId),
    appliedFollowerCount: new Set(otherApplyStages.map(({ nodeId }) => nodeId)).size,
  }
}

/** Whether the client got no response, or a later leader has committed the entry. The steps then have no fixed order. */
export const hasLostLeader = (stages: readonly StepStage[]): boolean =>
  stages.some((stage) => caseOf(stage) === 'no-answer' || caseOf(stage) === 'earlier-term')
