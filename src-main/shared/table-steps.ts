import type { StepStage } from './change-steps'
import type { OperationName } from './stages'
import { tableOperations } from './stages'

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
  const own = stages.filter(({ nodeId, regionId }) => nodeId === event.nodeId && regionId === event.regionId)
  const previous = own[own.indexOf(event) - 1]
  return previous?.stage === 'region.validateDestroy' ? 'set-deleting' : 'set-deleted'
}

/**
 * Says whether the stages of a trace create or delete a table or a region. It returns undefined for all other requests, also for a
 * move, which creates and deletes replicas on its way.
 */
export function tableJobKindOf(stages: ReadonlyArray<Pick<StepStage, 'operation'>>): 'create' | 'drop' | undefined {
  const operation = stages[0]?.operation as OperationName | undefined
  if (operation === undefined || !tableOperations.has(operation)) return undefined
  return operation.startsWith('Create') ? 'create' : 'drop'
}
