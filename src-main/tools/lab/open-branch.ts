import { DEFAULT_EPOCH_MS } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { indexes, regions as regionTable, tables } from '#database/coordinator/meta/meta-table'
import { engineNameOf, storeIdsOf } from '#database/model/region'
import { text } from '#locales/tools/lab-text'
import type { Action } from '../simulation/cluster/actions'
import type { Replay } from '../simulation/cluster/replay'
import { SETTLE_MS, type Position, type SimulationRun, type RunAction } from '../simulation/cluster/run-file'
import type { RunSettings } from '../simulation/cluster/run-settings'
import { isReplicated } from '../simulation/cluster/simulated-engines'
import { formatStatement } from '../simulation/common/statements'
import type { BranchRecording, LabResponse, LabBranch, LabCause, LabFailure, LabViolation } from './lab-view'
import type { RecordedRegion, RegionRecording } from './recording'
import type { RecordedPart } from './run-recorder'
import type { ActionJournal } from './story/action-journal'
import { findWriteMissingOnLeader } from './story/explain-violation'
import { finalChecksEventOf, tellStory } from './story/tell-story'
import { describeWriteOutcome } from './story/write-outcome'

/** The part of a run's text that belongs to one branch. */
export type Timeline = Pick<SimulationRun, 'actions' | 'notes' | 'end' | 'violation'>

/** A branch of the open run. */
export interface OpenBranch {
  readonly name: string
  readonly parent: OpenBranch | undefined
  /** The planned start of the branch. The text of a run may give only a time. */
  readonly from: Position
  fromEvent: number
  /** The plan from `fromEvent` on. Some actions have only a time. */
  readonly planned: Timeline
  /** All actions since the start of the run, with their event numbers. */
  actions: readonly RunAction[]
  /** The number of `actions` that come from the parent. */
  sharedActions: number
  /** The actions that did not happen, because a broken rule has ended the branch before them. */
  unreached: readonly RunAction[]
  readonly endMs: number
  /** The recording of this branch itself, from `fromEvent` on. */
  part: RecordedPart | undefined
  isDone: boolean
  lastEvent: number
  lastMs: number
  traceHash: string
  violation: LabViolation | undefined
  story?: LabBranch['story']
  writeOutcome?: LabBranch['writeOutcome']
  cause: LabCause | undefined
  isDifferent: boolean
  regions: readonly RecordedRegion[]
  requests: BranchRecording['requests']
  coordinators: readonly string[]
}

/** Returns the time in ms at which a run ends. A shrunk run may fail later than its text says, so it gets extra time. */
export function endMsOf({ actions, end, violation }: Timeline): number {
  const lastMs = Math.max(violation?.atMs ?? 0, actions.at(-1)?.atMs ?? 0)
  return violation === undefined && end?.atMs !== undefined ? end.atMs : lastMs + SETTLE_MS
}

/** Whether a simulated branch differs from what its text has recorded. */
export const differsFromRecording = ({ planned: { end, violation }, ...simulatedBranch }: OpenBranch): boolean =>
  (end !== undefined && end.traceHash !== simulatedBranch.traceHash) ||
  (violation !== undefined && violation.check !== simulatedBranch.violation?.check)

/** Returns a branch's timeline for the run's text: as planned until it is recorded, then with positions and hashes. */
export function timelineOf(branch: OpenBranch): Timeline {
  const { planned, actions, sharedActions, unreached, lastEvent, lastMs, traceHash, violation, isDone } = branch
  if (!isDone) return planned
  const position = { event: lastEvent, atMs: lastMs }
  const later = unreached.map(({ traceHash: _old, ...each }) => ({ ...each, event: Math.max(each.event, lastEvent) }))
  return {
    actions: [...actions.slice(sharedActions), ...later],
    notes: planned.notes,
    end: { ...position, traceHash },
    ...(violation && { violation: { ...position, check: violation.check, message: violation.message } }),
  }
}

/** Returns the actions that a fork at `event` inherits from a branch. The fork runs the final checks itself. */
export const actionsUpTo = ({ actions }: OpenBranch, event: number): readonly RunAction[] =>
  actions.filter((runAction) => runAction.event <= event && runAction.action.form !== 'finish')

/** Returns the event at which a branch forks. Its text may give only a time, or an event that the parent never reaches. */
export const resolveForkEvent = (parent: OpenBranch, { event, atMs = 0 }: Position): number =>
  Math.min(event || eventAt(parent, atMs), parent.lastEvent, finalChecksEventOf(parent))

/** Reschedules actions for a branch that forks at `event`: at their times, or else at their event numbers. */
export function rescheduleActions(event: number, actions: readonly RunAction[]): readonly RunAction[] {
  let minEvent = event
  return actions.map(({ event: plannedEvent, atMs, action }) => {
    if (atMs !== undefined) return { event: minEvent, atMs, action }
    minEvent = Math.max(minEvent, plannedEvent)
    return { event: minEvent, action }
  })
}

/** Returns the recorded parts of a branch and its ancestors, each valid up to an exclusive `end`. */
export function partsOf(branch: OpenBranch): ReadonlyArray<{ readonly part: RecordedPart; readonly end: number }> {
  const { parent, fromEvent, part } = branch
  const ancestorParts = parent === undefined ? [] : partsOf(parent)
  return [
    ...ancestorParts
      .filter((segment) => segment.part.firstEvent < fromEvent)
      .map((segment) => ({ ...segment, end: Math.min(segment.end, fromEvent) })),
    ...(part === undefined ? [] : [{ part, end: Infinity }]),
  ]
}

export const firstEventOf = (branch: OpenBranch): number => partsOf(branch)[0]?.part.firstEvent ?? 0

/** Returns the time of an event, in ms since the start of the run. */
export function timeAt(branch: OpenBranch, event: number): number {
  const { part } = partsOf(branch).findLast((each) => each.part.firstEvent <= event) ?? {}
  return part?.timesMs[event - part.firstEvent] ?? 0
}

/** Returns the last event at or before a time. */
function eventAt(branch: OpenBranch, atMs: number): number {
  const { part } = partsOf(branch).findLast((each) => (each.part.timesMs[0] ?? Infinity) <= atMs) ?? {}
  return part === undefined ? 0 : part.firstEvent + part.timesMs.findLastIndex((each) => each <= atMs)
}

function responseTo({ part, parent, fromEvent }: OpenBranch, action: Action): LabResponse | LabFailure | undefined {
  const response = part?.answers.get(action)
  if (response !== undefined || parent === undefined) return response
  const parentResponse = responseTo(parent, action)
  return parentResponse !== undefined && parentResponse.event <= fromEvent ? parentResponse : undefined
}

/** Converts a branch to the plain data that the screen gets. */
export function branchViewOf(branch: OpenBranch): LabBranch {
  const { name, parent, fromEvent, isDone, lastEvent, lastMs, actions, violation } = branch
  return {
    name,
    parent: parent?.name,
    fromEvent,
    state: isDone ? 'done' : 'running',
    firstEvent: firstEventOf(branch),
    lastEvent,
    lastMs,
    actions: (isDone ? actions : []).map(({ event, atMs = 0, action }) => {
      const answer = responseTo(branch, action)
      const shown = { event, atMs, text: formatStatement(action) }
      return answer && 'error' in answer ? { ...shown, answer: undefined, failure: answer } : { ...shown, answer }
    }),
    violation,
    story: branch.story,
    writeOutcome: branch.writeOutcome,
    cause: branch.cause,
    isDifferent: branch.isDifferent,
  }
}

/** Lists the regions, including those that were dropped or merged away, whose tables may be unknown. */
export function recordedRegionsOf({ metadata }: Replay, parts: ReturnType<typeof partsOf>): readonly RecordedRegion[] {
  const tableNamesById = new Map(metadata?.list(tables).map((table) => [table.id, table.name]))
  for (const { id, definition } of metadata?.list(indexes) ?? []) tableNamesById.set(id, definition.name)
  const tableNamesByRegion = new Map(
    metadata?.list(regionTable).map(({ id, tableId, indexId }) => [id, tableNamesById.get(tableId || indexId) ?? '']),
  )
  const recordedRegionIds = parts.flatMap(({ part }) => [...part.regions.keys()])
  return [...new Set([...tableNamesByRegion.keys(), ...recordedRegionIds])].map((regionId) => {
    const region = metadata?.get(regionTable, regionId)
    const [storeId] = region === undefined || isReplicated(region) ? [] : storeIdsOf(region)
    return {
      regionId,
      tableName: tableNamesByRegion.get(regionId) ?? '',
      ...(region && storeId !== undefined && { onlyCopy: { storeId, engine: engineNameOf(region) } }),
    }
  })
}

/** Checks that a branch is fully recorded and contains the event. @throws SandboxError INVALID_ARGUMENT */
export function checkEvent(branch: OpenBranch, event: number): void {
  if (branch.isDone && event >= firstEventOf(branch) && event <= branch.lastEvent) return
  const { name, lastEvent: last } = branch
  const message = branch.isDone
    ? text('labErrors.noEvent', { branch: name, first: firstEventOf(branch), last })
    : text('labErrors.simulating', { branch: name })
  throw new SandboxError('INVALID_ARGUMENT', message)
}

/** Joins the recorded parts of a branch and its ancestors into one recording. */
export function recordingOf(branch: OpenBranch): BranchRecording {
  const parts = partsOf(branch)
  const timesMs = parts.flatMap(({ part, end }) => part.timesMs.slice(0, end - part.firstEvent))
  return {
    firstEvent: firstEventOf(branch),
    timesMs: Float64Array.from(timesMs),
    clusters: parts.flatMap(({ part, end }) => part.clusters.filter(({ at }) => at < end)),
    regions: branch.regions,
    requests: branch.requests,
    coordinators: branch.coordinators,
    epochMs: DEFAULT_EPOCH_MS,
  }
}

/** Joins one region's replica states and messages from a branch and its ancestors. */
export function regionRecordingOf(branch: OpenBranch, regionId: number): RegionRecording {
  const parts = partsOf(branch).map(({ part, end }) => {
    const { replicas = [], messages = [] } = part.regions.get(regionId) ?? {}
    return {
      // The next part repeats the states at `end`, but not their Raft events, so keep the records that have one.
      replicas: replicas.filter(({ at, event }) => at < end || (at === end && event !== undefined)),
      // Messages that were still in flight at `end` belong to the next part.
      messages: messages.filter(({ arrivedAt = Infinity }) => arrivedAt <= end),
    }
  })
  return {
    regionId,
    onlyCopy: branch.regions.find((region) => region.regionId === regionId)?.onlyCopy,
    replicas: parts.flatMap(({ replicas }) => replicas),
    messages: parts.flatMap(({ messages }) => messages).sort((one, other) => one.sentAt - other.sentAt),
  }
}

/** Completes a violation with facts that only the recording and the requests of its branch show. */
export function violationOfBranch(branch: OpenBranch, violation: LabViolation): LabViolation {
  const { check, regionId } = violation
  if (check !== 'leader-completeness' || regionId === undefined) return violation
  const { replicas } = regionRecordingOf(branch, regionId)
  return { ...violation, isWriteLost: findWriteMissingOnLeader(violation, branch.requests, replicas) !== undefined }
}

/** Builds the story of a recorded branch. */
export function storyOfBranch(branch: OpenBranch, settings: RunSettings, journal: ActionJournal): LabBranch['story'] {
  const { actions, violation } = branch
  const { firstEvent, clusters } = recordingOf(branch)
  const regions = branch.regions.map(({ regionId }) => regionRecordingOf(branch, regionId))
  return tellStory({ settings, actions, journal, violation, firstEvent, clusters, regions })
}

/** Says what became of the write in a recorded fork. Returns undefined for the original run, or without a write. */
export function writeOutcomeOf(branch: OpenBranch, journal: ActionJournal): LabBranch['writeOutcome'] {
  const { parent, fromEvent, actions, violation } = branch
  if (parent === undefined) return undefined
  const requests = journal.requestsOf(actions)
  const lostWrite =
    violation?.isWriteLost === true && violation.regionId !== undefined
      ? findWriteMissingOnLeader(violation, requests, regionRecordingOf(branch, violation.regionId).replicas)
      : undefined
  return describeWriteOutcome(requests, fromEvent, lostWrite)
}

/** Returns each region's state at an event: its replicas, and the messages that had not arrived, including lost ones. */
export const regionsAt = (branch: OpenBranch, event: number): readonly RegionRecording[] =>
  branch.regions.map(({ regionId }) => {
    const { replicas, messages } = regionRecordingOf(branch, regionId)
    const last = new Map(replicas.filter(({ at }) => at <= event).map((replica) => [replica.storeId, replica]))
    return {
      regionId,
      replicas: [...last.values()],
      messages: messages.filter(({ sentAt, arrivedAt = Infinity }) => sentAt <= event && arrivedAt > event),
    }
  })
