import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { commandsOf, type Job } from '#database/model/job'
import { storeIdsOf } from '#database/model/region'
import type { CommandOf, CommandType } from '#database/model/region-command'
import { lastFailureOf } from '../regions/read-job'
import { newEvent, type EventJob, type NewEvent } from './common/timeline-event'

/** The change that a job makes, before it has an id. */
export type JobEvent = NewEvent & { readonly job: EventJob }

type Change = Pick<NewEvent, 'kind'> & Partial<NewEvent> & { readonly fromNodeIds?: readonly number[] }

/** Returns the changes that jobs make, in the order of the jobs' ids. A job that changes nothing visible has none. */
export function eventsOfJobs(jobs: readonly Job[]): JobEvent[] {
  return jobs
    .toSorted((left, right) => left.id - right.id)
    .flatMap((job) => {
      const { fromNodeIds = [], kind, ...change } = changeOf(job) ?? {}
      const [first] = commandsOf(job)
      if (kind === undefined || first === undefined) return []
      const state = job.finishedAtMs === undefined ? 'running' : job.status === 'DONE' ? 'done' : 'failed'
      // Prefer the end time: a job can wait for hours for a store that is down.
      const event = newEvent(kind, (job.finishedAtMs ?? 0) || job.createdAtMs, {
        regionIds: [first.regionId],
        ...change,
      })
      return { ...event, job: { id: job.id, state, fromNodeIds, error: lastFailureOf(job) } } as const
    })
}

/** Derives a job's change from its commands. */
function changeOf(job: Job): Change | undefined {
  const commandsOfType = <Type extends CommandType>(type: Type) =>
    commandsOf(job).filter((command): command is CommandOf<Type> => command.type === type)
  const storeIdsWith = (type: CommandType) =>
    [...new Set(commandsOfType(type).map(({ storeId }) => storeId))].sort((left, right) => left - right)
  const [split] = commandsOfType('CMD_SPLIT')
  if (split !== undefined)
    return { kind: 'split', regionIds: [split.regionId, split.childId], key: bytesToHex(split.key) }
  const merges = commandsOfType('CMD_MERGE')
  const merge = merges.find(({ source }) => source !== undefined) ?? merges[0]
  if (merge !== undefined)
    return { kind: 'merged', regionIds: [merge.sourceId, merge.targetId], key: boundaryOfMerge(job, merge) }
  const created = storeIdsWith('CMD_CREATE')
  const deleted = storeIdsWith('CMD_DELETE')
  const [peerChange] = commandsOfType('CMD_CHANGE_PEER')
  if (peerChange !== undefined) {
    const removed = deleted.filter((storeId) => !storeIdsOf(peerChange.region).includes(storeId))
    if (created.length === 0) return { kind: 'replica-removed', nodeIds: removed }
    return { kind: removed.length === 0 ? 'replica-added' : 'moved', nodeIds: created, fromNodeIds: removed }
  }
  const [transfer] = commandsOfType('CMD_TRANSFER_LEADER')
  if (transfer !== undefined) return { kind: 'led', nodeIds: [transfer.peer.storeId], fromNodeIds: [transfer.storeId] }
  if (created.length > 0) return { kind: 'region-created', nodeIds: created }
  return deleted.length === 0 ? undefined : { kind: 'region-deleted', nodeIds: deleted }
}

function boundaryOfMerge({ steps }: Job, { source }: CommandOf<'CMD_MERGE'>): string | undefined {
  if (source === undefined) return undefined
  const { start, end } = source.range
  // The last step checks that the target has the keys of both.
  const mergedRange = steps.at(-1)?.[0]?.check?.range
  return bytesToHex(mergedRange !== undefined && compareBytes(mergedRange.start, start) === 0 ? end : start)
}
