// The filters of the list of events. None of them changes the order of the timeline.

import { hexToBytes } from '#base/bytes/hex'
import { getOrInsert } from '#base/collections'
import { storeIdsOf, type Region } from '#database/model/region'
import { keyViewOf, type TableNames } from '../keys/key-view'
import {
  isElection,
  isEngineJob,
  isRoutine,
  type EventKind,
  type NewEvent,
  type TimelineEvent,
} from './common/timeline-event'

const MAX_JOBS_OF_REGION = 50

/** A filter for events. An empty filter selects all of them. */
export interface EventFilter {
  /** The region whose events are selected, with the changes of its ancestors and the faults of its stores. */
  readonly regionId?: number | undefined
  /** The table whose events are selected, with the faults of its stores. */
  readonly tableId?: number | undefined
  readonly nodeId?: number | undefined
  /** Whether to keep all steps of elections, also those that another event includes. */
  readonly withSteps?: boolean | undefined
  /** Whether to select only flushes and compactions, each by itself. Other lists sum up those that no user has asked for. */
  readonly onlyEngineJobs?: boolean | undefined
}

/** Returns the events that a filter selects. Both lists begin with the oldest event. */
export function filterEvents(
  events: readonly TimelineEvent[],
  { regionId, tableId, nodeId, withSteps = false, onlyEngineJobs = false }: EventFilter,
  regions: readonly Region[],
): TimelineEvent[] {
  const isStep = withSteps ? () => false : findSteps(events, regionId === undefined)
  let selected = events.flatMap((event) => withRegions(event, (id) => !isStep(event, id)))
  if (regionId !== undefined || tableId !== undefined) {
    const isWanted = (each: Region) => (regionId ?? each.id) === each.id && (tableId ?? each.tableId) === each.tableId
    selected = eventsOfRegions(
      selected.filter((event) => !isEngineJob(event)),
      regions.filter(isWanted),
      regionId,
    )
  }
  if (nodeId !== undefined)
    selected = selected.filter(({ nodeIds, job }) => [...nodeIds, ...(job?.fromNodeIds ?? [])].includes(nodeId))
  return onlyEngineJobs ? selected.filter(isEngineJob) : sumUpRoutine(selected)
}

/** Joins the routine flushes between two other events into one, with the time of the last. The same goes for compactions. */
function sumUpRoutine(events: readonly TimelineEvent[]): TimelineEvent[] {
  const summed: TimelineEvent[] = []
  let runStart = 0
  for (const event of events) {
    if (!isRoutine(event)) {
      runStart = summed.push(event)
      continue
    }
    const position = summed.findLastIndex(({ kind }) => kind === event.kind)
    const [earlier] = position < runStart ? [] : summed.splice(position, 1)
    const nodeIds = [...new Set([...(earlier?.nodeIds ?? []), ...event.nodeIds])].sort((left, right) => left - right)
    summed.push(
      earlier ? { ...earlier, atMs: event.atMs, nodeIds, count: earlier.count + 1, engineJob: undefined } : event,
    )
  }
  return summed
}

/** Returns the last jobs of a region, with those of its parent up to the split, and of the regions merged into it. */
export function jobsOfRegion<Event extends NewEvent>(events: readonly Event[], regionId: number): Event[] {
  const family = new Set([regionId])
  return events
    .filter(({ job }) => job !== undefined)
    .sort((left, right) => (right.job?.id ?? 0) - (left.job?.id ?? 0))
    .filter(({ regionIds, job }) => {
      const [ancestorId = regionId] = regionIds
      const isInFamily = regionIds.some((id) => family.has(id))
      if (isInFamily && job?.state !== 'failed') family.add(ancestorId)
      return isInFamily
    })
    .slice(0, MAX_JOBS_OF_REGION)
    .reverse()
}

/** Adds the label of a split's key. */
export function withKeyLabel<Event extends NewEvent>(event: Event, names: TableNames): Event {
  const key = event.kind === 'split' && event.key !== undefined ? hexToBytes(event.key) : undefined
  return key === undefined ? event : { ...event, keyLabel: keyViewOf(key, names).text }
}

/**
 * Returns a test for whether an event is, in one of its regions, only a step of another event: a step of an election
 * that has gone on, the election of a handover, or the first election of a new region.
 */
function findSteps(events: readonly TimelineEvent[], hidesFirstElections: boolean) {
  const hidden = new Set<string>()
  /** For each region, the steps of its running election by their kind. */
  const stepsByRegion = new Map<number, Map<EventKind, TimelineEvent>>()
  /** For each region, its last election, handover or creation, unless that has been paired. */
  const unpaired = new Map<number, TimelineEvent>()

  function pair(event: TimelineEvent, regionId: number): void {
    const previous = unpaired.get(regionId)
    unpaired.set(regionId, event)
    if (previous === undefined || isElection(previous) === isElection(event)) return
    // A job can end before or after the election that it causes.
    const [election, change] = isElection(event) ? [event, previous] : [previous, event]
    if (change.kind === 'led' ? change.nodeIds[0] !== election.nodeIds[0] : !hidesFirstElections) return
    hidden.add(`${election.id} ${regionId}`)
    unpaired.delete(regionId)
  }

  // The effects of a job from before the record are not in it.
  const [first] = events.filter(({ job }) => job === undefined)
  const recordedSinceMs = first?.period?.afterMs ?? first?.atMs ?? Infinity
  for (const event of events) {
    if (event.kind === 'reopened') unpaired.clear()
    else if (event.job !== undefined) {
      const regionId = event.kind === 'led' ? event.regionIds[0] : newRegionOf(event)
      if (regionId !== undefined && event.job.state !== 'failed' && event.atMs >= recordedSinceMs) pair(event, regionId)
    } else if (isElection(event) || event.terms !== undefined) {
      for (const regionId of event.regionIds) {
        const steps = getOrInsert(stepsByRegion, regionId, () => new Map<EventKind, TimelineEvent>())
        for (const [kind, step] of steps)
          if (isElection(event) || kind === event.kind) hidden.add(`${step.id} ${regionId}`)
        if (isElection(event)) {
          steps.clear()
          pair(event, regionId)
        } else steps.set(event.kind, event)
      }
    }
  }
  return ({ id }: TimelineEvent, regionId: number) => hidden.has(`${id} ${regionId}`)
}

/** Returns the region that a job has created, if any. */
function newRegionOf({ kind, regionIds, job }: TimelineEvent): number | undefined {
  return job !== undefined && (kind === 'split' || kind === 'region-created') ? regionIds.at(-1) : undefined
}

/** Returns an event with only the wanted regions, or no event if none of its regions is wanted. A job stays whole. */
function withRegions(event: TimelineEvent, isWanted: (regionId: number) => boolean): TimelineEvent[] {
  const regionIds = event.regionIds.filter(isWanted)
  if (regionIds.length === event.regionIds.length) return [event]
  if (regionIds.length === 0) return []
  return [event.job === undefined ? { ...event, regionIds, count: regionIds.length } : event]
}

/** Keeps the events of some regions, and those of their stores. For one region, that begins with its creation. */
function eventsOfRegions(events: readonly TimelineEvent[], regions: readonly Region[], regionId: number | undefined) {
  const regionIds = new Set(regionId === undefined ? regions.map(({ id }) => id) : [regionId])
  const storeIds = new Set(regions.flatMap(storeIdsOf))
  const ancestry = new Set(regionId === undefined ? [] : jobsOfRegion(events, regionId))
  const creationIndex = regionId === undefined ? -1 : events.findLastIndex((event) => newRegionOf(event) === regionId)
  return events.flatMap((event, index) => {
    if (ancestry.has(event)) return [event]
    if (event.regionIds.length > 0) return withRegions(event, (id) => regionIds.has(id))
    const concernsStores = event.kind === 'reopened' || event.nodeIds.some((id) => storeIds.has(id))
    return index > creationIndex && concernsStores ? [event] : []
  })
}
