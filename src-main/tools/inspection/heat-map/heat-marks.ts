import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { lowerBound } from '#base/collections'
import type { HeatMark, HeatRow } from '#database/model/heat-map'
import { commandsOf, type Job } from '#database/model/job'
import type { Plain } from '#database/rpc/messages/plain'
import type { Decision } from '#proto/sandbox/scheduling_pb'
import { decisionView } from '../changes/scheduling-view'
import type { TableNames } from '../keys/key-view'
import type { AxisPart } from './key-axis'
import type { PlacedChange } from './log-growth'

const MAX_MARKS = 200
/** The number of marks that fit side by side in a window. Changes that are closer together share a mark. */
const MARKS_ACROSS = 60

/** A change of a region that has no position on the key axis yet. Only splits and merges know their key. */
export interface UnplacedChange extends Omit<PlacedChange, 'key'> {
  readonly key?: string | undefined
}

/** The known changes of a cluster that this program runs. */
export interface OwnChanges {
  readonly decisions: ReadonlyArray<Plain<Decision>>
  /** Jobs that were started by a scheduler or a user. */
  readonly jobs: readonly Job[]
}

/** Finds the keys of the changes, oldest first. Leaves out those of dropped tables. */
export function placeOwnChanges(
  { decisions, jobs }: OwnChanges,
  axis: readonly AxisPart[],
  names: TableNames,
): PlacedChange[] {
  const byJob = new Map(jobs.map((job) => [job.id, changeOfJob(job)]))
  for (const rawDecision of decisions) {
    const decision = decisionView(rawDecision, names)
    const { change: kind, regionId, atMs, toStoreId } = decision
    const key = kind === 'split' ? bytesToHex(rawDecision.splitKey) : byJob.get(rawDecision.id)?.key
    byJob.set(rawDecision.id, kind && { kind, atMs, key, regionId, toStoreId: toStoreId || undefined, decision })
  }
  for (const { id, status, finishedAtMs } of jobs) if (finishedAtMs !== undefined && status !== 'DONE') byJob.delete(id)
  const changes = [...byJob.values()].filter((change) => change !== undefined)
  const starts = new Map(changes.length === 0 ? [] : axis.map(({ region, start }) => [region.entry.id, start]))
  const placedChanges: PlacedChange[] = []
  // Newest first, so that a region which was merged since is found in its neighbour.
  for (const change of changes.sort((left, right) => left.atMs - right.atMs).reverse()) {
    const { kind, regionId, decision } = change
    const key = change.key ?? starts.get(kind === 'merge' ? (decision?.targetRegionId ?? 0) : regionId)
    if (key === undefined) continue
    if (kind === 'merge' && !starts.has(regionId)) starts.set(regionId, key)
    placedChanges.push({ ...change, key })
  }
  return placedChanges.reverse()
}

/** Returns the change that a job made, or undefined if it gets no mark, such as a job that only adds a replica. */
function changeOfJob(job: Job): UnplacedChange | undefined {
  const commands = commandsOf(job)
  for (const command of commands) {
    const made = {
      atMs: Math.max(job.finishedAtMs ?? 0, command.createdAtMs),
      regionId: command.regionId,
      toStoreId: undefined,
      decision: undefined,
    }
    if (command.type === 'CMD_SPLIT') return { ...made, kind: 'split', key: bytesToHex(command.key) }
    if (command.type === 'CMD_TRANSFER_LEADER') return { ...made, kind: 'transfer', toStoreId: command.peer.storeId }
    if (command.type === 'CMD_CREATE' && commands.some(({ type }) => type === 'CMD_DELETE')) {
      return { ...made, kind: 'move', toStoreId: command.storeId }
    }
    if (command.type === 'CMD_MERGE' && command.source !== undefined) {
      const { start, end } = command.source.range
      // The last step checks that the target has the keys of both.
      const mergedRange = job.steps.at(-1)?.[0]?.check?.range
      const boundary = mergedRange !== undefined && compareBytes(mergedRange.start, start) === 0 ? end : start
      return { ...made, kind: 'merge', regionId: command.sourceId, key: bytesToHex(boundary) }
    }
  }
  return undefined
}

/** Groups a window's changes, which must be oldest first, into ever coarser marks until there are few enough. */
export function heatMarks(
  changes: readonly PlacedChange[],
  rows: readonly HeatRow[],
  fromMs: number,
  spanMs: number,
): HeatMark[] {
  const ungroupedMarks = changes.flatMap(({ key, ...change }) => {
    const row = lowerBound(rows, ({ end }) => end <= key)
    const isInWindow = change.atMs >= fromMs && change.atMs <= fromMs + spanMs && (rows[row]?.start ?? 'z') <= key
    return isInWindow ? { ...change, row, count: 1 } : []
  })
  for (let coarseness = 1; ; coarseness *= 2) {
    const marks = new Map<string, HeatMark>()
    for (const mark of ungroupedMarks) {
      const timeBucket = Math.floor((mark.atMs * MARKS_ACROSS) / (spanMs * coarseness))
      const groupKey = [mark.kind, Math.floor(mark.row / coarseness), timeBucket].join()
      marks.set(groupKey, { ...mark, count: 1 + (marks.get(groupKey)?.count ?? 0) })
    }
    if (marks.size <= MAX_MARKS) return [...marks.values()].sort((left, right) => left.atMs - right.atMs)
  }
}
