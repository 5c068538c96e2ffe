import type { StepStage } from './change-steps'
import { tableOperations, type OperationName } from './stages'
import { readTableDatum, type StageData } from './table-stages'

/** The seven steps in which a store creates its replica, in order. */
export const createReplicaSteps = [
  'check-create',
  'save-record',
  'create-peer',
  'init-peer',
  'add-peer',
  'set-normal',
  'report-created',
] as const

/** The seven steps in which a store deletes its replica, in order. */
export const dropReplicaSteps = [
  'check-drop',
  'set-deleting',
  'prepare-drop',
  'remove-peer',
  'close-peer',
  'set-deleted',
  'report-deleted',
] as const

export type ReplicaStepKind = (typeof createReplicaSteps)[number] | (typeof dropReplicaSteps)[number]

const replicaStepOfStage: Readonly<Record<string, ReplicaStepKind>> = {
  'region.validateCreate': 'check-create',
  'region.saveMeta': 'save-record',
  'raft.createPeer': 'create-peer',
  'raft.initPeer': 'init-peer',
  'raftManager.add': 'add-peer',
  'region.updateState': 'set-normal',
  'region.reportLeader': 'report-created',
  'region.validateDestroy': 'check-drop',
  'region.updateMeta': 'set-deleting',
  'region.prepareDestroy': 'prepare-drop',
  'raftManager.remove': 'remove-peer',
  'raft.closePeer': 'close-peer',
  'region.reportDeleted': 'report-deleted',
}

/**
 * Returns which of a store's seven steps a stage is, or undefined for another stage.
 *
 * @param stages all stages of the trace so far, among them `event`
 */
export function replicaStepOf(event: StepStage, stages: readonly StepStage[]): ReplicaStepKind | undefined {
  if (event.stage !== 'region.updateMeta') return replicaStepOfStage[event.stage]
  // A deletion updates the record twice, the first time right after the check.
  const replicaStages = stages.filter(({ nodeId, regionId }) => nodeId === event.nodeId && regionId === event.regionId)
  const previousStage = replicaStages[replicaStages.indexOf(event) - 1]
  return previousStage?.stage === 'region.validateDestroy' ? 'set-deleting' : 'set-deleted'
}

/**
 * Returns whether a trace creates or deletes a table or a region. Returns undefined for all other requests, including a
 * replica move, which creates and deletes replicas on its way.
 */
export function tableJobKindOf(stages: ReadonlyArray<Pick<StepStage, 'operation'>>): 'create' | 'drop' | undefined {
  const operation = stages[0]?.operation as OperationName | undefined
  if (operation === undefined || !tableOperations.has(operation)) return undefined
  return operation.startsWith('Create') ? 'create' : 'drop'
}

const createPhases = ['check-table', 'plan-regions', 'save-plan', 'create-replicas', 'elect', 'answer'] as const
const createPhasesWithoutRaft = [
  'check-table',
  'plan-regions',
  'save-plan',
  'create-replicas',
  'report',
  'answer',
] as const
const dropPhases = ['check-table', 'save-plan', 'delete-replicas', 'answer'] as const
export type TablePhase = (typeof createPhases | typeof createPhasesWithoutRaft | typeof dropPhases)[number]

/** The rank that all steps of stores share. One store shows its seven steps, and the others repeat them in one. */
const STORE_RANK = 7

/** The steps other than a store's seven. Among the paused steps, the one with the lowest rank comes next. */
const jobSteps = {
  'ask-create': { phase: 'check-table', rank: 1 },
  'ask-drop': { phase: 'check-table', rank: 1 },
  'check-new-table': { phase: 'check-table', rank: 2 },
  'find-table': { phase: 'check-table', rank: 2 },
  'plan-regions': { phase: 'plan-regions', rank: 3 },
  'save-plan': { phase: 'save-plan', rank: 4 },
  'save-drop': { phase: 'save-plan', rank: 4 },
  'send-create': { phase: 'create-replicas', rank: 5 },
  'send-drop': { phase: 'delete-replicas', rank: 5 },
  'learn-leader': { phase: 'elect', rank: 6 },
  'learn-ready': { phase: 'report', rank: 6 },
  'count-deletion': { phase: 'delete-replicas', rank: 6 },
  'count-majority': { phase: 'delete-replicas', rank: 6 },
  'count-late': { phase: 'delete-replicas', rank: 6 },
  // The answer does not wait for the remaining stores.
  'table-deleted': { phase: 'answer', rank: 6.5 },
  'repeat-create': { phase: 'create-replicas', rank: STORE_RANK },
  'repeat-drop': { phase: 'delete-replicas', rank: STORE_RANK },
  'create-others': { phase: 'create-replicas', rank: 8 },
  'delete-others': { phase: 'delete-replicas', rank: 8 },
  'table-created': { phase: 'answer', rank: 9 },
  'table-failed': { phase: 'answer', rank: 9 },
} as const satisfies Readonly<Record<string, { readonly phase: TablePhase; readonly rank: number }>>

/** The kind of a step of a table job. A store whose engine has no Raft ends with `report-ready`. */
export type TableStepKind = keyof typeof jobSteps | ReplicaStepKind | 'report-ready'

/** A user-visible step in creating or deleting a table. */
export interface TableStep {
  readonly kind: TableStepKind
  readonly phase: TablePhase
  /** The rank of the step, from 1. All steps of stores have the same rank. */
  readonly number: number
  /** The node on which the step happens. It is 0 for the client, and for the regions that the user does not follow. */
  readonly nodeId: number
  /** The store whose report the coordinator applies. */
  readonly peerId?: number | undefined
  /** The position of the step among a store's seven, from 1. */
  readonly storeStep?: number | undefined
  /** The stores that repeat the seven steps together. */
  readonly storeIds?: readonly number[] | undefined
}

/** The part of a StageEvent that decides its step. */
export interface TableStepStage extends StepStage {
  readonly peerId?: number | undefined
  readonly heldMs?: number
  readonly before?: StageData
  readonly after?: StageData
}

/** Returns the phases of creating or deleting a table, or undefined for the stages of any other request. */
export function tablePhasesOf(stages: readonly TableStepStage[]): readonly TablePhase[] | undefined {
  const kind = tableJobKindOf(stages)
  if (kind === 'create') return hasRaft(stages) ? createPhases : createPhasesWithoutRaft
  return kind && dropPhases
}

/** Raft is assumed until a node names the table's engine, because the client names it only for its own tables. */
function hasRaft(stages: readonly TableStepStage[]): boolean {
  const engine =
    plannedRegions(stages)[0]?.storeEngine ?? readTableDatum(stages[0]?.before ?? [], 'record')?.storeEngine
  if (engine !== undefined) return engine === 'STORE_ENG_RAFT_STORE'
  return readTableDatum(stages[0]?.before ?? [], 'table')?.hasRaft ?? true
}

function plannedRegions(stages: readonly TableStepStage[]) {
  const regionMapStage = stages.findLast(
    ({ stage, after = [] }) => stage !== 'coordinator.applyReport' && after.some(({ name }) => name === 'region map'),
  )
  return readTableDatum(regionMapStage?.after ?? [], 'region map') ?? []
}

/**
 * Returns the region whose steps the user sees: `wantedRegionId` if the table has it, otherwise its first region. Returns
 * undefined until the regions are known.
 */
export function followedRegionOf(stages: readonly TableStepStage[], wantedRegionId?: number): number | undefined {
  const regionIds = plannedRegions(stages).map(({ regionId }) => regionId)
  return regionIds.find((regionId) => regionId === wantedRegionId) ?? regionIds[0] ?? stages[0]?.regionId
}

/**
 * Orders the paused stages of a table job by their steps. The first one has the step that comes next.
 *
 * @param stages all stages of the job so far
 * @param wantedRegionId as for {@link followedRegionOf}
 */
export function tableStepsOf<Paused extends StepStage>(
  pausedStages: readonly Paused[],
  stages: readonly TableStepStage[],
  wantedRegionId: number | undefined,
): Array<{ readonly paused: Paused; readonly step: TableStep }> {
  const followedRegionId = followedRegionOf(stages, wantedRegionId)
  const steps = pausedStages.map((pause) => {
    const matchesPause = ({ stage, nodeId, regionId }: StepStage) =>
      stage === pause.stage && nodeId === pause.nodeId && regionId === pause.regionId
    return { paused: pause, step: stepOf(stages.findLast(matchesPause) ?? pause, stages, followedRegionId) }
  })
  steps.sort((one, other) => one.step.number - other.step.number || one.step.nodeId - other.step.nodeId)
  const waitingIds = steps.flatMap(({ step }) => (step.storeStep === undefined ? [] : step.nodeId))
  const storeIds = repeatingStoresOf(waitingIds, stages, followedRegionId)
  const kind = tableJobKindOf(stages) === 'create' ? 'repeat-create' : 'repeat-drop'
  return steps.map(({ paused, step }) => ({
    paused,
    step: storeIds.includes(step.nodeId) ? { ...jobStep(kind, step.nodeId), storeIds } : step,
  }))
}

/**
 * Returns the paused stores that take all their steps at once, because the user has seen them on another store. In a
 * deletion, those that complete the majority go first, so that the user sees the answer come before the others finish.
 */
function repeatingStoresOf(
  waitingIds: readonly number[],
  stages: readonly TableStepStage[],
  regionId: number | undefined,
): readonly number[] {
  const finishedIds = storesAtLastStep(stages, regionId).filter((storeId) => !waitingIds.includes(storeId))
  const hasShownSteps = stages.some(({ nodeId, heldMs = 0 }) => heldMs > 0 && finishedIds.includes(nodeId))
  if (!hasShownSteps) return []
  const replicaCount = plannedRegions(stages).find((region) => region.regionId === regionId)?.storeIds.length ?? 0
  const missingCount = Math.floor(replicaCount / 2) + 1 - finishedIds.length
  return tableJobKindOf(stages) === 'drop' && missingCount > 0 ? waitingIds.slice(0, missingCount) : waitingIds
}

/** Returns the stores that have reached or passed the last of their seven steps for a region. */
export function storesAtLastStep(stages: readonly StepStage[], regionId: number | undefined): readonly number[] {
  const reports = stages.filter(({ stage }) => stage === 'region.reportLeader' || stage === 'region.reportDeleted')
  return [...new Set(reports.filter((report) => report.regionId === regionId).map(({ nodeId }) => nodeId))]
}

/** Whether a step belongs to the regions that the user does not follow. */
export const isOfOtherRegions = ({ kind }: TableStep): boolean => kind === 'create-others' || kind === 'delete-others'

function stepOf(event: TableStepStage, stages: readonly TableStepStage[], followedId: number | undefined): TableStep {
  const isCreation = tableJobKindOf(stages) === 'create'
  const isReport = event.stage === 'coordinator.applyReport'
  const replicaStep = replicaStepOf(event, stages)
  const regionId = isReport ? event.cause?.parameters['regionId'] : event.regionId
  if ((isReport || replicaStep !== undefined) && regionId !== followedId) {
    return jobStep(isCreation ? 'create-others' : 'delete-others', 0)
  }
  if (isReport) return { ...jobStep(reportStepKindOf(event, stages), event.nodeId), peerId: event.peerId }
  if (replicaStep === undefined) return jobStep(jobStepKindOf(event, isCreation), event.nodeId)
  const stepKinds: readonly ReplicaStepKind[] = isCreation ? createReplicaSteps : dropReplicaSteps
  return {
    kind: replicaStep === 'report-created' && !hasRaft(stages) ? 'report-ready' : replicaStep,
    phase: isCreation ? 'create-replicas' : 'delete-replicas',
    number: STORE_RANK,
    nodeId: event.nodeId,
    storeStep: stepKinds.indexOf(replicaStep) + 1,
  }
}

function jobStep(kind: keyof typeof jobSteps, nodeId: number): TableStep {
  return { kind, phase: jobSteps[kind].phase, number: jobSteps[kind].rank, nodeId }
}

function jobStepKindOf({ stage, cause }: StepStage, isCreation: boolean): keyof typeof jobSteps {
  switch (stage) {
    case 'client.askCoordinator':
      return isCreation ? 'ask-create' : 'ask-drop'
    case 'coordinator.planRegions':
      return 'plan-regions'
    case 'coordinator.commitMeta':
      return isCreation ? 'save-plan' : 'save-drop'
    case 'coordinator.pushRegionCmd':
      return isCreation ? 'send-create' : 'send-drop'
    case 'client.result':
      if (cause?.id === 'causes.client.failed') return 'table-failed'
      return isCreation ? 'table-created' : 'table-deleted'
    default:
      return isCreation ? 'check-new-table' : 'find-table'
  }
}

function reportStepKindOf(report: TableStepStage, stages: readonly TableStepStage[]): keyof typeof jobSteps {
  if (tableJobKindOf(stages) === 'create') return hasRaft(stages) ? 'learn-leader' : 'learn-ready'
  const isDeleted = (data: StageData = []) => readTableDatum(data, 'region map')?.[0]?.state === 'REGION_DELETED'
  if (isDeleted(report.before)) return 'count-late'
  return isDeleted(report.after) ? 'count-majority' : 'count-deletion'
}
