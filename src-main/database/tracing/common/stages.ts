import type { Text } from '#locales/text'
import { partStages } from './trace-order'

/** The stages from the proposal of a command to the moment when a replica applies it. */
const replicationStages = [
  'raftNode.propose',
  'log.append',
  'log.sync',
  'raft.send',
  'raft.receive',
  'raft.ack',
  'raftNode.commit',
  'raft.announceCommit',
  'stateMachine.onApply',
] as const

/**
 * The stages of a put, in order. The page and the tests rely on the names. "Step over" skips `partStages`, "step into"
 * stops at them. Deletes and all other writes of keys have these stages, too: the operation says which request it is.
 */
export const putStages = [
  'client.kvPut',
  'service.validate',
  'storage.kvPut',
  'engine.asyncWrite',
  'raftManager.route',
  ...replicationStages,
  'rawEngine.write',
  'closure.run',
  'storage.writeCallback',
  'service.respond',
  'client.result',
] as const

/** The stages of a get, in order. */
export const getStages = [
  'client.kvGet',
  'service.validate',
  'storage.kvGet',
  'engine.newReader',
  'rawEngine.get',
  'service.respond',
  'client.result',
] as const

/** The stage that an added Engine marks in its own code, any number of times. Its cause has the name that the author gave it. */
export const CUSTOM_STAGE = 'engine.custom'

/** Returns the name under which users see a stage. For {@link CUSTOM_STAGE}, it is the name that the author gave it. */
export function stageTitle({ stage, cause }: { readonly stage: string; readonly cause?: Text }): string {
  const name = cause?.parameters['name']
  return stage === CUSTOM_STAGE && typeof name === 'string' ? name : stage
}

/** The client's stages for the calls of a transaction. {@link transactionStages} follow each of them. */
export const transactionCallStages = [
  'client.txnGet',
  'client.lockKeys',
  'client.prewrite',
  'client.commitPrimary',
  'client.commitSecondaries',
  'client.rollback',
  'client.checkStatus',
  'client.resolveLock',
] as const

/** The stages of a change to a transaction's rows or locks. Each replica decides the outcome as it applies the entry. */
export const transactionStages = [
  'service.validate',
  'raftManager.route',
  ...replicationStages,
  'rawEngine.write',
  'closure.run',
  'service.respond',
] as const

/** The stages of creating a table and its regions. */
export const createStages = [
  'coordinator.validateTable',
  'coordinator.planRegions',
  'coordinator.commitMeta',
  'coordinator.pushRegionCmd',
  'region.validateCreate',
  'region.saveMeta',
  'raft.createPeer',
  'raft.initPeer',
  'raftManager.add',
  'region.updateState',
  'region.reportLeader',
] as const

/** The stages of dropping a table and its regions. */
export const dropStages = [
  'coordinator.validateDrop',
  'coordinator.commitMeta',
  'coordinator.pushRegionCmd',
  'region.validateDestroy',
  'region.updateMeta',
  'region.prepareDestroy',
  'raftManager.remove',
  'raft.closePeer',
  'region.reportDeleted',
] as const

/** The stages of a split. Each replica splits its own records, and then starts its replica of the new region. */
export const splitStages = [
  'coordinator.validateSplit',
  'coordinator.commitMeta',
  'coordinator.pushRegionCmd',
  'region.validateSplit',
  ...replicationStages,
  'region.split',
  'rawEngine.write',
  'region.reportChange',
  'region.startChild',
  'raft.campaign',
  'coordinator.applyReport',
  'coordinator.finishJob',
] as const

/**
 * The stages of a merge. The source is frozen on all its replicas, then the target takes its keys: two log entries,
 * each with its own command.
 */
export const mergeStages = [
  'coordinator.validateMerge',
  'coordinator.commitMeta',
  'coordinator.pushRegionCmd',
  'region.validateMerge',
  ...replicationStages,
  'region.freeze',
  'region.merge',
  'region.unfreeze',
  'rawEngine.write',
  'region.reportChange',
  'region.removeSource',
  'coordinator.decideMerge',
  'coordinator.applyReport',
  'coordinator.finishJob',
] as const

/**
 * The stages of a membership change. New members first get all data with a snapshot, and a leader that is removed first
 * hands over.
 */
export const peerStages = [
  'coordinator.validatePeers',
  'coordinator.commitMeta',
  'coordinator.pushRegionCmd',
  'region.validatePeers',
  'raft.addLearner',
  'raft.catchUp',
  'snapshot.save',
  'raft.handOver',
  'raft.changeVoters',
  'raft.leaveJoint',
  'raft.removeLearner',
  'raft.confirmMembers',
  ...replicationStages,
  'snapshot.install',
  'region.peersChanged',
  'rawEngine.write',
  'region.reportChange',
  'coordinator.applyReport',
  'coordinator.finishJob',
] as const

/** The stages of a leader transfer. The new leader's first entry proves that it leads. */
export const transferStages = [
  'coordinator.validateTransfer',
  'coordinator.commitMeta',
  'coordinator.pushRegionCmd',
  'region.validateTransfer',
  'raft.handOver',
  ...replicationStages,
  'rawEngine.write',
  'coordinator.finishJob',
] as const

/** The stages of our own client when it creates or deletes a table. */
const tableClientStages = ['client.askCoordinator', 'client.result'] as const

export type PartStageName = (typeof partStages)[number]
export type StageName =
  | (typeof putStages)[number]
  | (typeof getStages)[number]
  | (typeof transactionCallStages)[number]
  | (typeof tableClientStages)[number]
  | (typeof createStages)[number]
  | (typeof dropStages)[number]
  | (typeof splitStages)[number]
  | (typeof mergeStages)[number]
  | (typeof peerStages)[number]
  | (typeof transferStages)[number]
  | typeof CUSTOM_STAGE
  | PartStageName

export const stageNames: readonly StageName[] = [
  ...new Set<StageName>([
    ...putStages,
    ...getStages,
    CUSTOM_STAGE,
    ...transactionCallStages,
    ...tableClientStages,
    ...createStages,
    ...dropStages,
    ...splitStages,
    ...mergeStages,
    ...peerStages,
    ...transferStages,
    ...partStages,
  ]),
]

/**
 * The operations that can be traced. They are named as in DingoDB's protocol, except that ChangePeerRegion is divided
 * into adding, removing and migrating a replica, and that Transaction spans several requests.
 */
export const operationNames = [
  'KvPut',
  'KvBatchPut',
  'KvPutIfAbsent',
  'KvBatchPutIfAbsent',
  'KvCompareAndSet',
  'KvBatchCompareAndSet',
  'KvBatchDelete',
  'KvDeleteRange',
  'VectorAdd',
  'VectorDelete',
  'KvGet',
  'KvBatchGet',
  'Transaction',
  'TxnGet',
  'TxnPrewrite',
  'TxnCommit',
  'TxnBatchRollback',
  'TxnPessimisticLock',
  'TxnPessimisticRollback',
  'TxnCheckTxnStatus',
  'TxnResolveLock',
  'CreateTable',
  'DropTable',
  'CreateRegion',
  'DropRegion',
  'SplitRegion',
  'MergeRegion',
  'AddPeer',
  'RemovePeer',
  'MigratePeer',
  'TransferLeaderRegion',
] as const

export type OperationName = (typeof operationNames)[number]

const coordinatorCreation: readonly StageName[] = createStages.filter((stage) => stage.startsWith('coordinator.'))
const coordinatorDropStages: readonly StageName[] = dropStages.filter((stage) => stage.startsWith('coordinator.'))
const peerStageSet: ReadonlySet<StageName> = new Set<StageName>([...peerStages, ...partStages])
const writeStageSet: ReadonlySet<StageName> = new Set<StageName>([...putStages, CUSTOM_STAGE, ...partStages])
const transactionStageSet: ReadonlySet<StageName> = new Set<StageName>([...transactionStages, ...partStages])
const readStageSet: ReadonlySet<StageName> = new Set<StageName>([...getStages, CUSTOM_STAGE])
const transactionReadStageSet: ReadonlySet<StageName> = new Set<StageName>([
  'client.txnGet',
  'service.validate',
  'engine.newReader',
  'rawEngine.get',
  'service.respond',
  'client.result',
])

/** The stages that handle a Raft message, which the user can also drop, delay or duplicate. */
export const messageStages: readonly StageName[] = ['raft.send', 'raft.receive', 'raft.ack', 'raft.announceCommit']

/** Whether a stage is a call from the client to a node. */
export const isClientCall = (stage: string): boolean => stage.startsWith('client.') && stage !== 'client.result'

/** Whether a stage is work of a store's Raft log or raw engine. */
export const isStorageStage = (stage: string): boolean => /^(log|rawEngine)\./.test(stage)

/**
 * The stages that an operation can reach. Table operations end at the coordinators; stores continue them as region
 * operations.
 */
export const stagesOfOperation: Readonly<Record<OperationName, ReadonlySet<StageName>>> = {
  KvPut: writeStageSet,
  KvBatchPut: writeStageSet,
  KvPutIfAbsent: writeStageSet,
  KvBatchPutIfAbsent: writeStageSet,
  KvCompareAndSet: writeStageSet,
  KvBatchCompareAndSet: writeStageSet,
  KvBatchDelete: writeStageSet,
  KvDeleteRange: writeStageSet,
  VectorAdd: writeStageSet,
  VectorDelete: writeStageSet,
  KvGet: readStageSet,
  KvBatchGet: readStageSet,
  Transaction: new Set<StageName>([...transactionCallStages, 'client.result']),
  TxnGet: transactionReadStageSet,
  TxnPrewrite: transactionStageSet,
  TxnCommit: transactionStageSet,
  TxnBatchRollback: transactionStageSet,
  TxnPessimisticLock: transactionStageSet,
  TxnPessimisticRollback: transactionStageSet,
  TxnCheckTxnStatus: transactionStageSet,
  TxnResolveLock: transactionStageSet,
  CreateTable: new Set(['client.askCoordinator', ...coordinatorCreation, 'coordinator.applyReport', 'client.result']),
  DropTable: new Set(['client.askCoordinator', ...coordinatorDropStages, 'coordinator.applyReport', 'client.result']),
  CreateRegion: new Set([...createStages, 'coordinator.applyReport']),
  DropRegion: new Set([...dropStages, 'coordinator.applyReport']),
  SplitRegion: new Set<StageName>([...splitStages, ...partStages]),
  MergeRegion: new Set<StageName>([...mergeStages, ...partStages]),
  AddPeer: peerStageSet,
  RemovePeer: peerStageSet,
  MigratePeer: peerStageSet,
  TransferLeaderRegion: new Set<StageName>([...transferStages, ...partStages]),
}

/** Returns the operation of a membership change, from the number of replicas before and after it. */
export function peerOperation(oldReplicaCount: number, after: number): OperationName {
  return oldReplicaCount === after ? 'MigratePeer' : oldReplicaCount < after ? 'AddPeer' : 'RemovePeer'
}

/** The region operation with which the stores continue each table operation. */
export const regionOperationOf: Readonly<Partial<Record<OperationName, OperationName>>> = {
  CreateTable: 'CreateRegion',
  DropTable: 'DropRegion',
}

/** Operations that concern many regions and continue after the response. */
export const tableOperations: ReadonlySet<OperationName> = new Set<OperationName>([
  'CreateTable',
  'DropTable',
  'CreateRegion',
  'DropRegion',
])
