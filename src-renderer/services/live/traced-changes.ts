import { nodeOfMember } from '#database/model/member-id'
import { followedRegionOf, tableJobKindOf } from '#database/tracing/common/table-steps'
import { stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import type { RequestMoment } from './request-moment'

const roundOfStage = {
  'raft.addLearner': 'addLearner',
  'raft.changeVoters': 'changeVoters',
  'raft.leaveJoint': 'leaveJoint',
  'raft.removeLearner': 'removeMember',
  'raft.confirmMembers': 'confirmMembers',
} as const

function datumOf(stage: StageEvent | undefined, name: string): unknown {
  const json = stage?.before.concat(stage.after).find((datum) => datum.name === name)?.json
  return json === undefined ? undefined : JSON.parse(json)
}

/** Returns the stage that proposed the shown step's entry, if that entry changes the members. */
function proposalOf({ stage: shown, stages }: RequestMoment): StageEvent | undefined {
  if (shown === undefined || shown.stage in roundOfStage) return shown
  return stages.find((stage) => {
    const entry = stage.stage in roundOfStage ? (datumOf(stage, 'entry') as StageEvent['entry']) : undefined
    return entry !== undefined && entry.index === shown.entry?.index && entry.term === shown.entry.term
  })
}

/** Returns the round of a membership change that the shown step belongs to. Each round replicates one entry. */
export function memberRoundOf(request: RequestMoment) {
  const proposal = proposalOf(request)
  return proposal && roundOfStage[proposal.stage as keyof typeof roundOfStage]
}

/** Returns the stores that have a vote after the shown round of a membership change, in order. */
export function proposedVotersOf(request: RequestMoment): readonly number[] {
  const proposal = proposalOf(request)
  const { voters = [] } = (datumOf(proposal, 'members') ?? {}) as { voters?: number[] }
  const changes = (datumOf(proposal, 'changes') ?? []) as Array<{ id: number; becomes: string }>
  const unchanged = voters.filter((voter) => !changes.some(({ id }) => id === voter))
  const promoted = changes.flatMap(({ id, becomes }) => (becomes === 'voter' ? id : []))
  return [...unchanged, ...promoted].map(nodeOfMember).sort((one, other) => one - other)
}

interface RangeCommand {
  readonly split_request?: { readonly split_to_region_id: string; readonly split_watershed_key: string }
  readonly merge_request?: { readonly source_region_id: string; readonly target_region_id: string }
}

/** Returns the command with which the coordinators asked for a split or merge. It is empty for other requests. */
export function rangeCommandOf(stages: readonly StageEvent[]): RangeCommand {
  const check = stages.find(({ stage }) => stage === 'region.validateSplit' || stage === 'region.validateMerge')
  return datumOf(check, 'command') ?? {}
}

/** Returns the stores that have removed their replica of a merged region. The coordinators still list those replicas. */
export const emptiedStoresOf = ({ stages, pausedIds }: RequestMoment): readonly number[] =>
  stages.flatMap((each) =>
    each.stage === 'region.removeSource' && !pausedIds.includes(stageId(each)) ? each.nodeId : [],
  )

/** Returns the region in which a request is shown. A transaction can span regions, and has that of its first row. */
export function regionOfRequest({ summary, stages }: Pick<RequestMoment, 'summary' | 'stages'>): number | undefined {
  if (tableJobKindOf(stages) !== undefined) return followedRegionOf(stages)
  const firstCall =
    summary.operation === 'Transaction' ? stages.find(({ stage }) => stage === 'service.validate') : undefined
  return firstCall?.regionId ?? summary.regionId
}
