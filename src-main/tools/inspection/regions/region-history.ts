import { hexToBytes } from '#base/bytes/hex'
import type { DecisionView } from '#database/model/decision-view'
import { commandsOf, type Job } from '#database/model/job'
import { storeIdsOf } from '#database/model/region'
import type { CommandOf, CommandType } from '#database/model/region-command'
import type { Sentences } from '#locales/text'
import type { ClusterReader } from '../cluster-reader'
import type { UnplacedChange } from '../heat-map/heat-marks'
import { keyViewOf, type TableNames } from '../keys/key-view'
import { lastFailureOf } from './read-job'

const MAX_EVENTS = 50

/** The state before or after a change: the regions concerned, or the stores of one region. */
export interface HistorySide {
  readonly regionIds: readonly number[]
  readonly storeIds: readonly number[]
}

/** Changes of regions, newest first. */
export type RegionHistory = RegionHistoryEvent[]

/** A change of a region, and the job that made it. */
export interface RegionHistoryEvent extends Change {
  /** The job's id, or 0 if the change had no job or the program only saw its result. */
  readonly jobId: number
  /** The region of the job's first command. */
  readonly regionId: number
  /** Wall time at which the job ended or, while it runs, was created. */
  readonly atMs: number | undefined
  /** Wall time at which the job was created; undefined without a job. */
  readonly startedAtMs?: number | undefined
  /** A cancelled job counts as failed. */
  readonly state: 'running' | 'done' | 'failed'
  /** The reason for the last failed attempt. */
  readonly error: Sentences | string | undefined
  /** The scheduler's decision, if a scheduler of this program made the change. */
  readonly decision?: DecisionView | undefined
}

interface Change {
  readonly kind: 'create' | 'delete' | 'split' | 'merge' | 'move' | 'add' | 'remove' | 'leader'
  readonly before: HistorySide
  readonly after: HistorySide
  /** The split key, which is the new start key of the region that was split. Only a split has one. */
  readonly key?: string
}

/**
 * Returns the changes of a region, newest first. Includes those of its parent up to the split, and those of regions
 * that were merged into it.
 */
export function historyOf(jobs: readonly Job[], regionId: number, names: TableNames): RegionHistory {
  return changesOfRegion(changesOfJobs(jobs, names), regionId)
}

/** Picks a region's history, as {@link historyOf} describes it, from the changes that jobs made. */
export function changesOfRegion(changes: RegionHistory, regionId: number): RegionHistory {
  /** The regions in this history, each with the id of its last job that belongs to the history. */
  const lastJobIds = new Map([[regionId, Infinity]])
  return changes
    .toSorted((left, right) => right.jobId - left.jobId)
    .filter(({ jobId, state, before, after, ...change }) => {
      const isInHistory = (id: number) => jobId <= (lastJobIds.get(id) ?? -1)
      if (![change.regionId, ...before.regionIds, ...after.regionIds].some(isInHistory)) return false
      for (const id of state === 'failed' ? [] : before.regionIds) if (!lastJobIds.has(id)) lastJobIds.set(id, jobId)
      return true
    })
    .slice(0, MAX_EVENTS)
}

/** Returns the changes that jobs made to any region, newest first. */
export function changesOfJobs(jobs: readonly Job[], names: TableNames): RegionHistory {
  return jobs
    .toSorted((left, right) => right.id - left.id)
    .flatMap((job): RegionHistory => {
      const change = changeOf(job, names)
      const [first] = commandsOf(job)
      if (change === undefined || first === undefined) return []
      const state = job.finishedAtMs === undefined ? 'running' : job.status === 'DONE' ? 'done' : 'failed'
      const startedAtMs = job.createdAtMs || undefined
      // Prefer the end time: a job can wait for hours for a store that is down.
      const atMs = (job.finishedAtMs ?? 0) || startedAtMs
      return [
        { ...change, jobId: job.id, regionId: first.regionId, atMs, startedAtMs, state, error: lastFailureOf(job) },
      ]
    })
}

/** Returns a change that had no job, or that the program noticed between two region maps. */
export function changeWithoutJob(observedChange: UnplacedChange, names: TableNames): RegionHistoryEvent {
  const { kind, regionId, atMs, toStoreId } = observedChange
  const key = kind === 'split' && observedChange.key !== undefined ? hexToBytes(observedChange.key) : undefined
  return {
    kind: kind === 'transfer' ? 'leader' : kind,
    jobId: 0,
    regionId,
    atMs,
    state: 'done',
    error: undefined,
    before: storesSide([]),
    after: storesSide(toStoreId === undefined ? [] : [toStoreId]),
    ...(key && { key: keyViewOf(key, names).text }),
  }
}

const regionsSide = (...regionIds: readonly number[]): HistorySide => ({ regionIds, storeIds: [] })
const storesSide = (storeIds: Iterable<number>): HistorySide => ({
  regionIds: [],
  storeIds: [...storeIds].sort((a, b) => a - b),
})

/** Derives a job's change from its commands. Returns undefined if nothing visible changes, as for a snapshot. */
function changeOf(job: Job, names: TableNames): Change | undefined {
  const commands = commandsOf(job)
  const commandsOfType = <Type extends CommandType>(type: Type) =>
    commands.filter((command): command is CommandOf<Type> => command.type === type)
  const storeIdsWithCommand = (type: CommandType) => commandsOfType(type).map(({ storeId }) => storeId)
  const [split] = commandsOfType('CMD_SPLIT')
  if (split !== undefined) {
    const { regionId: parentId, childId } = split
    const key = keyViewOf(split.key, names).text
    return { kind: 'split', before: regionsSide(parentId), after: regionsSide(childId, parentId), key }
  }
  const [merge] = commandsOfType('CMD_MERGE')
  if (merge !== undefined) {
    return { kind: 'merge', before: regionsSide(merge.sourceId, merge.targetId), after: regionsSide(merge.targetId) }
  }
  const [peerChange] = commandsOfType('CMD_CHANGE_PEER')
  if (peerChange !== undefined) {
    const newStoreIds = storeIdsOf(peerChange.region)
    const added = storeIdsWithCommand('CMD_CREATE')
    const before = new Set([...newStoreIds.filter((id) => !added.includes(id)), ...storeIdsWithCommand('CMD_DELETE')])
    const kind = before.size === newStoreIds.length ? 'move' : before.size < newStoreIds.length ? 'add' : 'remove'
    return { kind, before: storesSide(before), after: storesSide(newStoreIds) }
  }
  const [transfer] = commandsOfType('CMD_TRANSFER_LEADER')
  if (transfer !== undefined) {
    return { kind: 'leader', before: storesSide([transfer.storeId]), after: storesSide([transfer.peer.storeId]) }
  }
  const created = storeIdsWithCommand('CMD_CREATE')
  if (created.length > 0) return { kind: 'create', before: storesSide([]), after: storesSide(created) }
  const deleted = storeIdsWithCommand('CMD_DELETE')
  return deleted.length === 0 ? undefined : { kind: 'delete', before: storesSide(deleted), after: storesSide([]) }
}

/**
 * Reads a region's history. This is expensive: it fetches all jobs of the last days.
 * @throws the errors of the client
 */
export async function readRegionHistory(reader: ClusterReader, regionId: number): Promise<RegionHistory> {
  const [jobs, names] = await Promise.all([reader.client.inspection.jobs({ finished: true }), reader.catalogue()])
  return historyOf(jobs, regionId, names)
}
