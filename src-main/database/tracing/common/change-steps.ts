import type { Text } from '#locales/text'
import { caseOf } from './stage-case'
import type { OperationName, StageName } from './stages'
import type { StageData } from './table-stages'

/** The phases of a split, merge, membership change or leader transfer, in order. */
export const changePhases = ['plan', 'check', 'replicate', 'apply', 'report'] as const
export type ChangePhase = (typeof changePhases)[number]

/** The steps in which users see a change of regions. Each has several stages. `table-steps.ts` has those of whole tables. */
const steps = {
  'plan-change': { phase: 'plan', rank: 1 },
  'send-command': { phase: 'check', rank: 2 },
  'check-command': { phase: 'check', rank: 3 },
  'leave-joint': { phase: 'replicate', rank: 4 },
  'replicate-change': { phase: 'replicate', rank: 4 },
  'save-change': { phase: 'replicate', rank: 5 },
  'catch-up': { phase: 'replicate', rank: 6 },
  'send-snapshot': { phase: 'replicate', rank: 6 },
  'hand-over': { phase: 'replicate', rank: 6 },
  'take-over': { phase: 'replicate', rank: 6 },
  'count-confirmation': { phase: 'replicate', rank: 7 },
  'announce-commit': { phase: 'replicate', rank: 7.3 },
  'others-learn': { phase: 'replicate', rank: 7.6 },
  split: { phase: 'apply', rank: 8 },
  freeze: { phase: 'apply', rank: 8 },
  unfreeze: { phase: 'apply', rank: 8 },
  merge: { phase: 'apply', rank: 8 },
  members: { phase: 'apply', rank: 8 },
  lead: { phase: 'apply', rank: 8 },
  'create-replica': { phase: 'apply', rank: 10 },
  campaign: { phase: 'apply', rank: 11 },
  'remove-replica': { phase: 'apply', rank: 12 },
  'report-change': { phase: 'report', rank: 9 },
  'decide-merge': { phase: 'report', rank: 13 },
  'update-map': { phase: 'report', rank: 13 },
  'finish-change': { phase: 'report', rank: 14 },
  'give-up-change': { phase: 'report', rank: 14 },
} as const satisfies Readonly<Record<string, { readonly phase: ChangePhase; readonly rank: number }>>

export type ChangeStepKind = keyof typeof steps

/** The steps that all replicas take together, and that are shown as one. */
const sharedSteps: ReadonlySet<ChangeStepKind> = new Set<ChangeStepKind>([
  'catch-up',
  'save-change',
  'count-confirmation',
  'others-learn',
  'freeze',
  'unfreeze',
  'members',
  'lead',
  'report-change',
])

const kindOfStage: Readonly<Partial<Record<StageName, ChangeStepKind>>> = {
  'coordinator.pushRegionCmd': 'send-command',
  'coordinator.decideMerge': 'decide-merge',
  'coordinator.applyReport': 'update-map',
  'coordinator.finishJob': 'finish-change',
  'region.reportChange': 'report-change',
  'region.unfreeze': 'unfreeze',
  'raft.announceCommit': 'others-learn',
  'raft.receive': 'save-change',
  'raft.ack': 'count-confirmation',
  'raft.catchUp': 'catch-up',
  'snapshot.save': 'catch-up',
  'snapshot.install': 'catch-up',
  'raft.leaveJoint': 'leave-joint',
  'raft.handOver': 'hand-over',
  'raft.campaign': 'campaign',
  'region.validateDestroy': 'remove-replica',
  'region.updateMeta': 'remove-replica',
  'region.prepareDestroy': 'remove-replica',
  'raftManager.remove': 'remove-replica',
  'raft.closePeer': 'remove-replica',
  'region.reportDeleted': 'remove-replica',
  'region.removeSource': 'remove-replica',
  'region.validateCreate': 'create-replica',
  'region.saveMeta': 'create-replica',
  'raft.createPeer': 'create-replica',
  'raft.initPeer': 'create-replica',
  'raftManager.add': 'create-replica',
  'region.updateState': 'create-replica',
  'region.reportLeader': 'create-replica',
  'region.startChild': 'create-replica',
}

/** The stages in which a replica applies a log entry. */
export const applyingStages: ReadonlySet<string> = new Set<StageName>([
  'stateMachine.onApply',
  'region.split',
  'region.freeze',
  'region.merge',
  'region.peersChanged',
  'rawEngine.write',
  'rawEngine.columnFamily',
])

const isLogStage = (stage: string): boolean => stage.startsWith('log.') || stage === 'raft.send'

/** The step in which a replica applies the log entry of a change, by operation. */
const applySteps: Readonly<Partial<Record<OperationName, ChangeStepKind>>> = {
  SplitRegion: 'split',
  AddPeer: 'members',
  RemovePeer: 'members',
  MigratePeer: 'members',
  TransferLeaderRegion: 'lead',
}

/** Whether a stage is the one in which a node receives the leader's request to take over. */
const isTakeOver = (event: StepStage): boolean => event.stage === 'raft.receive' && caseOf(event) === 'hand-over'

/** Whether an operation changes tables or regions, not rows. */
export const isChangeOperation = (operation: string | undefined): boolean =>
  operation !== undefined && !/^(Kv|Vector|T(xn|ransaction$))/.test(operation)

/** Whether an operation splits, merges or moves a region. */
export const changesRanges = (operation: string | undefined): boolean =>
  /^(SplitRegion|MergeRegion|(Add|Remove|Migrate)Peer)$/.test(operation ?? '')

/** The fields of a traced stage that decide which step it belongs to. */
export interface StepStage {
  /** The name of the stage; see database/tracing/common/stages.ts. */
  readonly stage: string
  readonly nodeId: number
  /** A traced stage is identified by its sequence number, and a paused operation by the id of its stage. */
  readonly sequence?: number
  readonly stageId?: string
  readonly peerId?: number | undefined
  readonly regionId?: number | undefined
  readonly operation?: string | undefined
  readonly entry?: { readonly index: number } | undefined
  readonly cause?: Text
  /** The stage's input. */
  readonly before?: StageData
}

/** Returns the step of a region change that a stage belongs to. `passedStages` has the operation's stages so far. */
export function changeStepOf(event: StepStage, passedStages: readonly StepStage[]) {
  const kind = kindOf(event, passedStages)
  return { kind, phase: steps[kind].phase, number: steps[kind].rank, nodeId: sharedSteps.has(kind) ? 0 : event.nodeId }
}

/**
 * Returns which entry of a merge a replica is applying. The source's log gets the freeze, then the target's gets the
 * merge. If the merge is cancelled, the source gets an unfreeze.
 */
function mergeApplyStepOf({ regionId, entry }: StepStage, passedStages: readonly StepStage[]): ChangeStepKind {
  const isCommand = ({ stage }: StepStage) => stage === 'region.validateMerge'
  if (passedStages.find(isCommand)?.regionId !== regionId) return 'merge'
  const proposedAt = passedStages.findIndex((each) => each.regionId === regionId && each.entry?.index === entry?.index)
  const command = (entry === undefined ? passedStages : passedStages.slice(0, proposedAt)).findLast(isCommand)
  return caseOf(command) === 'cancelled' ? 'unfreeze' : 'freeze'
}

/**
 * Returns the step in which a replica applies an entry. A leader that is moved away hands over first, and its
 * successor's first entry changes no members.
 */
function applyStepOf(event: StepStage, passedStages: readonly StepStage[]): ChangeStepKind {
  const { entry, operation } = event
  if (entry !== undefined && passedStages.findLast(isTakeOver)?.entry?.index === entry.index) return 'lead'
  return applySteps[operation as OperationName] ?? mergeApplyStepOf(event, passedStages)
}

function kindOf(event: StepStage, passedStages: readonly StepStage[]): ChangeStepKind {
  const { nodeId, regionId } = event
  const stage = event.stage as StageName
  const fixedKind = kindOfStage[stage]
  // Some messages carry no entries but pass through the same stages, so their cause decides.
  if (caseOf(event) === 'snapshot') return stage === 'raft.send' ? 'send-snapshot' : 'catch-up'
  if (caseOf(event) === 'hand-over') return stage === 'raft.send' ? 'hand-over' : 'take-over'
  if (stage === 'coordinator.finishJob' && caseOf(event) === 'cancelled') return 'give-up-change'
  if (stage === 'raftNode.commit') {
    const isSent = passedStages.some((each) => each.stage === 'raft.send' && each.regionId === regionId)
    return isSent ? 'announce-commit' : applyStepOf(event, passedStages)
  }
  if (fixedKind !== undefined) return fixedKind
  if (stage.startsWith('coordinator.')) return 'plan-change'
  if (stage.startsWith('region.validate')) return 'check-command'
  if (applyingStages.has(stage)) return applyStepOf(event, passedStages)
  // The leader sends the commit index to the followers.
  const last = passedStages.findLast((passedStage) => passedStage.nodeId === nodeId && !isLogStage(passedStage.stage))
  if (stage === 'raft.send' && last?.stage === 'raftNode.commit') return 'announce-commit'
  // A log stage is a follower's if the node received the entry. Its role cannot decide that: it may lead the other
  // region of a merge, or be elected later.
  const origin = passedStages.findLast(
    (each) =>
      each.nodeId === nodeId && each.regionId === regionId && /^(raft.receive|raftNode.propose)$/.test(each.stage),
  )
  const hasReceived = origin?.stage === 'raft.receive' && !isTakeOver(origin)
  return hasReceived ? 'save-change' : 'replicate-change'
}
