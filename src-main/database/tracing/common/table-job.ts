import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { Region, RegionStateName } from '#database/model/region'
import type { ReplicaStateName } from '#database/model/replica'
import type { Text } from '#locales/text'
import type { StepStage } from './change-steps'
import {
  readTableDatum,
  type RegionInMap,
  type SavedRecord,
  type StageData,
  type TableRegionKeys,
} from './table-stages'
import {
  createReplicaSteps,
  dropReplicaSteps,
  replicaStepOf,
  tableJobKindOf,
  type ReplicaStepKind,
} from './table-steps'
import { stageId } from './trace-order'

/** The progress of a step. A store skips the Raft steps if the engine has no Raft, and steps that an earlier run has done. */
export type StepProgress = 'done' | 'now' | 'ahead' | 'skipped' | 'failed'

/** A value before and after the present step. Both are the same unless that step changes it. */
export interface BeforeAndAfter<Value> {
  readonly before: Value
  readonly after: Value
}

/** The three checks of a store's first step when it creates a replica. */
export const createChecks = ['is-new', 'range-is-valid', 'store-is-peer'] as const
export type CreateCheck = (typeof createChecks)[number]

/** The replica of a region on one store, while it is created or deleted. */
export interface TableJobReplica {
  readonly storeId: number
  /** The progress of the coordinator's command: if `sent`, it may not have arrived; if `received`, the store has begun. */
  readonly command: 'ahead' | 'now' | 'sent' | 'received'
  /** The progress of each of the store's seven steps, in order. */
  readonly steps: ReadonlyArray<{ readonly kind: ReplicaStepKind; readonly progress: StepProgress }>
  /** The three parts of step 1. The list is empty when deleting. */
  readonly checks: ReadonlyArray<{ readonly kind: CreateCheck; readonly progress: StepProgress }>
  /** The state on this store. It is undefined before a new replica is saved, and when deleting until the store has begun. */
  readonly state: BeforeAndAfter<ReplicaStateName | undefined>
  /** The epoch of the store's record. It is undefined while the store has no record, or has not begun. */
  readonly recordEpoch: BeforeAndAfter<number | undefined>
  /** Whether the store has the record `META_REGION_{id}` before the present step. */
  readonly isSaved: boolean
}

/** One region of a table that is created or deleted. */
export interface TableJobRegion {
  readonly regionId: number
  /** The region's keys; undefined if another program has sent the request. */
  readonly keys: TableRegionKeys | undefined
  readonly storeEngine: Region['storeEngine'] | undefined
  readonly addedEngine?: string | undefined
  /** The state in the coordinators' map. It is undefined while the region is only planned. */
  readonly state: BeforeAndAfter<RegionStateName | undefined>
  /** The store whose report made a new region NORMAL, or does so in the present step. */
  readonly leaderStoreId: number | undefined
  /** The stores whose deletion the coordinator has counted, including that of the present step. */
  readonly deletedOn: readonly number[]
  /** The number of reports after which the region counts as deleted: more than half of its replicas. */
  readonly neededReports: number
  /** Whether the region has a leader or counts as deleted, before the present step. */
  readonly isDone: boolean
  /** The replicas, in the order of the stores' ids. */
  readonly replicas: readonly TableJobReplica[]
}

/** The progress of creating or deleting a table. */
export interface TableJobView {
  readonly kind: 'create' | 'drop'
  /** The name of the table; undefined if another program has sent the request. */
  readonly table: string | undefined
  /** The state of our own client. It is undefined if another program has sent the request. */
  readonly client: 'asking' | 'waiting' | 'answered' | 'failed' | undefined
  /** The coordinator that ran the latest coordinator stage. It is undefined until the request has reached one. */
  readonly coordinatorId: number | undefined
  /** The node of the present step, with 0 for the client. It is undefined if nothing is paused. */
  readonly nodeId: number | undefined
  /** The first 64 regions, in the order of their ids. The list is empty until the coordinator has planned or found them. */
  readonly regions: readonly TableJobRegion[]
}

/** The part of a StageEvent that `tableJobOf` reads. */
export interface TableJobStage extends StepStage {
  readonly sequence: number
  readonly peerId: number | undefined
  readonly before: StageData
  readonly after: StageData
  readonly cause: Text
  readonly error: SerializedSandboxError | undefined
}

/** The stages of a table job's trace at one moment. */
interface JobStages {
  readonly kind: TableJobView['kind']
  readonly all: readonly TableJobStage[]
  /** The stages that are not paused. */
  readonly passed: readonly TableJobStage[]
  readonly now: TableJobStage | undefined
  /** The paused stages of the stores that take the present step together. */
  readonly alsoNow: readonly TableJobStage[]
}

/**
 * Describes the progress of creating or deleting a table. It returns undefined for the stages of any other request.
 *
 * @param pausedIds the ids of the stages that are paused, which have not taken effect
 * @param shown the stage of the present step, such as `RequestMoment.stage`; by default the first one that is paused
 * @param storeIds the stores that take the present step together
 */
export function tableJobOf(
  stages: readonly TableJobStage[],
  pausedIds: readonly string[],
  shown?: Pick<TableJobStage, 'nodeId' | 'sequence'>,
  storeIds: readonly number[] = [],
): TableJobView | undefined {
  const kind = tableJobKindOf(stages)
  if (kind === undefined) return undefined
  const paused = stages.filter((stage) => pausedIds.includes(stageId(stage)))
  const currentStage = shown === undefined ? paused[0] : paused.find((stage) => stageId(stage) === stageId(shown))
  const alsoNow = paused.filter(({ nodeId }) => storeIds.includes(nodeId))
  const job = {
    kind,
    all: stages,
    passed: stages.filter((stage) => !paused.includes(stage)),
    now: currentStage,
    alsoNow,
  }
  const requestStage = stages.find(({ stage }) => stage === 'client.askCoordinator')
  const table = readTableDatum(requestStage?.before ?? [], 'table')
  const client = requestStage && clientStateOf(job, requestStage)
  const regionMapBefore = regionMapAfter(job.passed.filter(hasTakenEffect), stages)
  const after = new Map(regionMapBefore)
  for (const region of readTableDatum(currentStage?.after ?? [], 'region map') ?? []) after.set(region.regionId, region)
  const regions = [...after.values()].sort((one, other) => one.regionId - other.regionId)
  return {
    kind,
    table: table?.name,
    client,
    coordinatorId: stages.findLast(({ stage }) => stage.startsWith('coordinator.'))?.nodeId,
    nodeId: currentStage?.nodeId,
    regions: regions.map((region, index) => {
      const regionView = regionOf(job, regionMapBefore.get(region.regionId), region, table?.keys[index])
      return client === 'answered' && !regionView.isDone ? asDone(kind, regionView) : regionView
    }),
  }
}

function clientStateOf({ passed, now }: JobStages, requestStage: TableJobStage): TableJobView['client'] {
  if (!passed.includes(requestStage)) return 'asking'
  const resultStage = [...passed, now].find((stage) => stage?.stage === 'client.result')
  if (resultStage === undefined) return 'waiting'
  return resultStage.cause.id === 'causes.client.tableDone' ? 'answered' : 'failed'
}

/** Whether a stage has taken effect. A coordinator that was killed while it was paused has not committed its change. */
const hasTakenEffect = ({ stage, cause, error }: TableJobStage): boolean =>
  error === undefined && (stage !== 'coordinator.commitMeta' || cause.id === 'causes.coordinator.committed')

/**
 * Reconstructs the coordinators' region map after some stages. If only stores have traced the request, the map has just
 * the region of the first stage.
 */
function regionMapAfter(done: readonly TableJobStage[], allStages: readonly TableJobStage[]): Map<number, RegionInMap> {
  const regionMap = new Map<number, RegionInMap>()
  for (const { stage, after } of done) {
    const listedRegions = readTableDatum(after, 'region map')
    // Replace the whole map, because planned region ids are not reserved: another request can take them until the commit.
    if (listedRegions !== undefined && stage !== 'coordinator.applyReport') regionMap.clear()
    for (const region of listedRegions ?? []) regionMap.set(region.regionId, region)
  }
  const [first] = allStages
  const { storeEngine, addedEngine } = readTableDatum(first?.before ?? [], 'record') ?? {}
  if (first?.regionId !== undefined && storeEngine !== undefined && regionMap.size === 0) {
    regionMap.set(first.regionId, {
      regionId: first.regionId,
      storeIds: [first.nodeId],
      storeEngine,
      addedEngine,
      deletedOn: [],
    })
  }
  return regionMap
}

const finalStates = { create: 'REGION_NORMAL', drop: 'REGION_DELETED' } as const

function regionOf(
  job: JobStages,
  regionBefore: RegionInMap | undefined,
  regionAfter: RegionInMap,
  keys: TableRegionKeys | undefined,
): TableJobRegion {
  const { regionId, storeEngine, addedEngine, storeIds } = regionAfter
  return {
    regionId,
    keys,
    storeEngine,
    addedEngine,
    state: { before: regionBefore?.state, after: regionAfter.state },
    leaderStoreId: regionAfter.leaderStoreId,
    deletedOn: regionAfter.deletedOn,
    neededReports: Math.floor(storeIds.length / 2) + 1,
    isDone: regionBefore?.state === finalStates[job.kind],
    replicas: storeIds.toSorted((one, other) => one - other).map((storeId) => replicaOf(job, regionAfter, storeId)),
  }
}

/** A new coordinator leader does not trace the job, but the client's response proves how it ended. */
function asDone(kind: TableJobView['kind'], region: TableJobRegion): TableJobRegion {
  return { ...region, isDone: true, state: { before: finalStates[kind], after: finalStates[kind] } }
}

const raftSteps: ReadonlySet<ReplicaStepKind> = new Set<ReplicaStepKind>([
  'create-peer',
  'init-peer',
  'add-peer',
  'remove-peer',
  'close-peer',
])

const savedStates: Readonly<Partial<Record<ReplicaStepKind, ReplicaStateName>>> = {
  'save-record': 'NEW',
  'set-normal': 'NORMAL',
  'set-deleting': 'DELETING',
  'set-deleted': 'DELETED',
}

/** Derives a replica's progress and saved state from the stages that its store has reported. */
function replicaOf(job: JobStages, region: RegionInMap, storeId: number): TableJobReplica {
  const replicaStages = job.all.filter(({ nodeId, regionId }) => nodeId === storeId && regionId === region.regionId)
  const stepKinds: readonly ReplicaStepKind[] = job.kind === 'create' ? createReplicaSteps : dropReplicaSteps
  // After a restart, a store repeats its steps, so only its latest stage says where it is.
  const lastStage = replicaStages.at(-1)
  const lastKind = lastStage && replicaStepOf(lastStage, replicaStages)
  const reachedIndex = lastKind === undefined ? -1 : stepKinds.indexOf(lastKind)
  const lastProgress = lastStage === undefined ? 'ahead' : progressOf(job, lastStage)
  const takenSteps = new Set(replicaStages.map((stage) => replicaStepOf(stage, replicaStages)))
  const steps = stepKinds.map((kind, index): TableJobReplica['steps'][number] => {
    if (raftSteps.has(kind) && region.storeEngine !== 'STORE_ENG_RAFT_STORE') return { kind, progress: 'skipped' }
    if (index >= reachedIndex) return { kind, progress: index === reachedIndex ? lastProgress : 'ahead' }
    return { kind, progress: takenSteps.has(kind) ? 'done' : 'skipped' }
  })
  const record = readTableDatum([...(lastStage?.after ?? []), ...(lastStage?.before ?? [])], 'record') ?? {}
  const nextRecord = lastProgress === 'now' && lastKind !== undefined ? recordAfter(record, lastKind) : record
  const error = lastProgress === 'failed' ? lastStage?.error : undefined
  // The state DELETED appears in no record, because the step that sets it also removes the record.
  const isRemoved = job.kind === 'drop' && lastStage !== undefined && record.state === undefined
  const replica: TableJobReplica = {
    storeId,
    command: lastStage === undefined ? commandProgressOf(job, region.regionId, storeId) : 'received',
    steps,
    checks: job.kind === 'create' ? checksOf(steps[0]?.progress ?? 'ahead', error) : [],
    state: isRemoved ? { before: 'DELETED', after: 'DELETED' } : { before: record.state, after: nextRecord.state },
    recordEpoch: { before: record.recordEpoch, after: nextRecord.recordEpoch },
    isSaved: record.state !== undefined,
  }
  return region.deletedOn.includes(storeId) && !isRemoved && lastProgress !== 'now' ? asDeleted(replica) : replica
}

/** A store that restarts can finish a deletion without tracing it, but its report proves the deletion. */
function asDeleted(replica: TableJobReplica): TableJobReplica {
  return {
    ...replica,
    command: 'received',
    steps: replica.steps.map(({ kind, progress }) => ({ kind, progress: progress === 'skipped' ? progress : 'done' })),
    state: { before: 'DELETED', after: 'DELETED' },
    recordEpoch: { before: undefined, after: undefined },
    isSaved: false,
  }
}

/** Returns the progress of a stage. If the store was killed or stopped while it was paused there, the stage is still ahead. */
function progressOf({ now, alsoNow }: JobStages, stage: TableJobStage): StepProgress {
  if (stage === now || alsoNow.includes(stage)) return 'now'
  if (stage.error !== undefined) return stage.error.code === 'CANCELLED' ? 'ahead' : 'failed'
  return readTableDatum(stage.after, 'record') === undefined ? 'ahead' : 'done'
}

/** Returns the record that a step is about to save. A step that is repeated after a restart leaves it unchanged. */
function recordAfter(record: SavedRecord, kind: ReplicaStepKind): SavedRecord {
  const state = savedStates[kind]
  if (state === undefined || state === record.state) return record
  if (kind === 'save-record') return { state, recordEpoch: 0 }
  // A replica that has never served is removed without a change of state.
  if (kind !== 'set-normal' && record.state === 'NEW') return record
  return { state, recordEpoch: (record.recordEpoch ?? 0) + 1 }
}

function commandProgressOf({ passed, now }: JobStages, regionId: number, storeId: number): TableJobReplica['command'] {
  const isPush = ({ stage, peerId, cause }: TableJobStage) =>
    stage === 'coordinator.pushRegionCmd' && peerId === storeId && cause.parameters['regionId'] === regionId
  if (passed.some(isPush)) return 'sent'
  // One step sends the commands to all stores.
  return now?.stage === 'coordinator.pushRegionCmd' ? 'now' : 'ahead'
}

const checkOfError: Readonly<Record<string, CreateCheck>> = {
  EREGION_EXIST: 'is-new',
  ERANGE_INVALID: 'range-is-valid',
  EILLEGAL_PARAMTETERS: 'store-is-peer',
}

function checksOf(progress: StepProgress, error: SerializedSandboxError | undefined): TableJobReplica['checks'] {
  if (progress !== 'failed') return createChecks.map((kind) => ({ kind, progress }))
  const failedCheck = checkOfError[String(error?.details['name'])]
  return createChecks.map((kind) => ({ kind, progress: kind === failedCheck ? 'failed' : 'ahead' }))
}
