import type { Sentences } from '../shared/words/text'
import type { Job } from '../shared/model/job'
import { commandsOf } from '../shared/model/job'
import type { CommandOf, CommandType } from '../shared/model/region-command'
import { storeIdsOf } from '../shared/model/region'
import type { TableNames } from './key-view'
import { keyViewOf } from './key-view'
import type { ClusterReader } from './cluster-reader'
import { lastFailureOf } from './read-job'

const MAX_EVENTS = 50

/** The regions that a change concerns, or the stores of one region. */
export interface HistorySide {
  readonly regionIds: readonly number[]
  readonly storeIds: readonly number[]
}

/** The last 50 changes of a region, newest first. */
export type RegionHistory = RegionHistoryEvent[]

/** A change of a region, and the job that made it. */
export interface RegionHistoryEvent extends Change {
  readonly jobId: number
  /** The region of the job's first command. */
  readonly regionId: number
  /** Wall time at which the job was created. */
  readonly atMs: number | undefined
  /** A cancelled job counts as failed. */
  readonly state: 'running' | 'done' | 'failed'
  /** Why the last failed attempt failed. */
  readonly error: Sentences | string | undefined
}

interface Change {
  readonly kind: 'create' | 'delete' | 'split' | 'merge' | 'move' | 'add' | 'remove' | 'leader'
  readonly before: HistorySide
  readonly after: HistorySide
  /** Set for a split: the new start key of the region that was split. */
  readonly key?: string
}

/**
 * The changes of a region, newest first. Includes those of the region that it was split from, up to the split, and of regions
 * that were merged into it.
 */
export function historyOf(jobs: readonly Job[], regionId: number, names: TableNames): RegionHistory {
  /** The last job of each region that is part of this history. */
  const until = new Map([[regionId, Infinity]])
  const newestFirst = [...jobs].sort((left, right) => right.id - left.id)
  return newestFirst
    .flatMap((job) => {
      const jobId = job.id
      const change = changeOf(job, names)
      const concerned =
        change === undefined ? [] : [...change.before.regionIds, ...change.after.regionIds, ...regionsOf(job)]
      const isKnown = (id: number) => jobId <= (until.get(id) ?? -1)
      if (change === undefined || !concerned.some(isKnown)) return []
      const isFinished = job.finishedAtMs !== undefined
      const state = !isFinished ? 'running' : job.status === 'DONE' ? 'done' : 'failed'
      for (const id of state === 'failed' ? [] : change.before.regionIds) if (!until.has(id)) until.set(id, jobId)
      const event = {
        jobId,
        regionId: regionsOf(job)[0] ?? regionId,
        atMs: job.createdAtMs || undefined,
        state,
      } as const
      return [{ ...event, ...change, error: lastFailureOf(job) }]
    })
    .slice(0, MAX_EVENTS)
}

const regionsOf = (job: Job): readonly number[] => commandsOf(job).map(({ regionId }) => regionId)

const regionsSide = (...regionIds: readonly number[]): HistorySide => ({ regionIds, storeIds: [] })
const storesSide = (storeIds: Iterable<number>): HistorySide => ({
  regionIds: [],
  storeIds: [...storeIds].sort((a, b) => a - b),
})

/** Undefined for jobs that change nothing that users see, such as snapshots. */
function changeOf(job: Job, names: TableNames): Change | undefined {
  const commands = commandsOf(job)
  const of = <Type extends CommandType>(type: Type) =>
    commands.filter((command): command is CommandOf<Type> => command.type === type)
  const storesWith = (type: CommandType) => of(type).map(({ storeId }) => storeId)
  const [split] = of('CMD_SPLIT')
  if (split !== undefined) {
    const { regionId: parentId, childId } = split
    const key = keyViewOf(split.key, names).text
    return { kind: 'split', before: regionsSide(parentId), after: regionsSide(childId, parentId), key }
  }
  const [merge] = of('CMD_MERGE')
  if (merge !== undefined) {
    return { kind: 'merge', before: regionsSide(merge.sourceId, merge.targetId), after: regionsSide(merge.targetId) }
  }
  const [peerChange] = of('CMD_CHANGE_PEER')
  if (peerChange !== undefined) {
    const after = storeIdsOf(peerChange.region)
    const added = storesWith('CMD_CREATE')
    const before = new Set([...after.filter((id) => !added.includes(id)), ...storesWith('CMD_DELETE')])
    const kind = before.size === after.length ? 'move' : before.size < after.length ? 'add' : 'remove'
    return { kind, before: storesSide(before), after: storesSide(after) }
  }
  const [transfer] = of('CMD_TRANSFER_LEADER')
  if (transfer !== undefined) {
    return { kind: 'leader', before: storesSide([transfer.storeId]), after: storesSide([transfer.peer.storeId]) }
  }
  const created = storesWith('CMD_CREATE')
  if (created.length > 0) return { kind: 'create', before: storesSide([]), after: storesSide(created) }
  const deleted = storesWith('CMD_DELETE')
  return deleted.length === 0 ? undefined : { kind: 'delete', before: storesSide(deleted), after: storesSide([]) }
}

/** Reads all jobs of the last days, so call it only to show the history. @throws the errors of the client */
export async function readRegionHistory(reader: ClusterReader, regionId: number): Promise<RegionHistory> {
  const [jobs, names] = await Promise.all([reader.client().inspection.jobs({ finished: true }), reader.catalogue()])
  return historyOf(jobs, regionId, names)
}
