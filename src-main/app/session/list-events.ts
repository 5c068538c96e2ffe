// Turns the record of a cluster into the list that screens show. Nothing here changes the order of the record.

import { getOrInsert } from '#base/collections'
import { storeIdsOf, type Region } from '#database/model/region'
import { isFailure, type HourEvent } from '#tools/inspection/last-hour/common/last-hour'
import { changesOfRegion, type RegionHistoryEvent } from '#tools/inspection/regions/region-history'
import type { HistoryEvent } from './cluster-history'

/** An event of the cluster, in the form that lists, charts and the heat map show. */
export type ListedEvent = EventSource & {
  readonly id: string
  /** The wall time in ms, if it is known. */
  readonly atMs: number | undefined
  /** The emphasis of the event: `user` if the user caused it, and `alarm` if something failed. */
  readonly tone: 'plain' | 'user' | 'alarm'
  readonly nodeIds: readonly number[]
  /** The regions concerned. It is empty for events of nodes and links, which concern every region. */
  readonly regionIds: readonly number[]
}

type EventSource =
  | { readonly source: 'history'; readonly history: HistoryEvent }
  | { readonly source: 'change'; readonly change: RegionHistoryEvent }
  | { readonly source: 'hour'; readonly hour: HourEvent }

/** A filter for events. An empty filter selects all of them. */
export interface EventFilter {
  /** The region whose events are selected, with the changes of its ancestors and the faults of its stores. */
  readonly regionId?: number | undefined
  /** The table whose events are selected, with the faults of its stores. */
  readonly tableId?: number | undefined
  readonly nodeId?: number | undefined
}

/** Converts an event of the log. */
export function fromHistory(history: HistoryEvent): ListedEvent {
  const { id, atMs, by, kind, nodeId, links, regions } = history
  const hasFailed = kind === 'node-failed' || kind === 'leader-lost'
  return {
    source: 'history',
    history,
    id: `history-${id}`,
    atMs,
    tone: by === 'user' ? 'user' : hasFailed ? 'alarm' : 'plain',
    nodeIds: nodeId === undefined ? links.flatMap(({ from, to }) => [from, to]) : [nodeId],
    regionIds: regions.map(({ regionId }) => regionId),
  }
}

/** Converts a change of a region. In the program's own cluster, the user requested those that no scheduler decided. */
export function fromChange(change: RegionHistoryEvent, isOwnCluster: boolean): ListedEvent {
  const { jobId, regionId, atMs, kind, state, before, after, decision } = change
  // Regions are created and deleted with their tables, also by the program itself.
  const isByUser = isOwnCluster && decision === undefined && kind !== 'create' && kind !== 'delete'
  return {
    source: 'change',
    change,
    id: `change-${jobId}-${regionId}-${kind}-${atMs ?? 0}`,
    atMs,
    tone: state === 'failed' ? 'alarm' : isByUser ? 'user' : 'plain',
    nodeIds: [...before.storeIds, ...after.storeIds],
    regionIds: [...new Set([regionId, ...before.regionIds, ...after.regionIds])],
  }
}

/** Converts an event that polls have found. */
export function fromHour(hour: HourEvent): ListedEvent {
  const { id, fromMs, kind, subject } = hour
  // Only these kinds have store ids as their subject. The others have addresses or table names.
  const isAboutStores = /^(store|short|replica)-|^(joined|restarted|moved|led)$/.test(kind)
  const nodeIds = isAboutStores ? (subject.match(/\d+/g) ?? []).map(Number) : []
  const tone = isFailure(hour) ? 'alarm' : 'plain'
  return { source: 'hour', hour, id: `hour-${id}`, atMs: fromMs, tone, nodeIds, regionIds: [] }
}

/** Inserts changes into a record, oldest first. The coordinators' jobs have no other link to the record than their times. */
export function insertChanges(record: readonly ListedEvent[], changes: readonly ListedEvent[]): ListedEvent[] {
  const laterChanges = changes.toSorted((left, right) => (left.atMs ?? 0) - (right.atMs ?? 0))
  const events = record.flatMap((event) => {
    const firstLater = laterChanges.findIndex(({ atMs = 0 }) => atMs > (event.atMs ?? 0))
    return [...laterChanges.splice(0, firstLater === -1 ? Infinity : firstLater), event]
  })
  return [...events, ...laterChanges]
}

/**
 * Returns the events that a filter selects, newest first.
 * @param events all events, oldest first
 * @param watchedSinceMs the wall time at which the record begins. It has no effects of earlier changes.
 */
export function listEvents(
  events: readonly ListedEvent[],
  { regionId, tableId, nodeId }: EventFilter,
  regions: readonly Region[],
  watchedSinceMs: number,
): ListedEvent[] {
  const isPart = findParts(events, watchedSinceMs, regionId === undefined)
  let listed = events.flatMap((event) => withRegions(event, (id) => !isPart(event, id))).reverse()
  if (regionId !== undefined || tableId !== undefined) {
    const selected = regions.filter(
      (each) => (regionId ?? each.id) === each.id && (tableId ?? each.tableId) === each.tableId,
    )
    listed = eventsOfRegions(listed, selected, regionId)
  }
  return listed.filter(({ nodeIds }) => nodeId === undefined || nodeIds.includes(nodeId))
}

/**
 * Returns a test for whether an event is, in one of its regions, only a part of another event: a step of an election
 * that has gone on, the election of a handover, or the first election of a new region.
 */
function findParts(events: readonly ListedEvent[], watchedSinceMs: number, hidesFirstElections: boolean) {
  const parts = new Set<string>()
  /** For each region, the steps of its running election by their kind. */
  const steps = new Map<number, Map<string, ListedEvent>>()
  /** For each region, its last election, handover or creation, unless that has been paired. */
  const unpaired = new Map<number, ListedEvent>()

  function pair(event: ListedEvent, regionId: number): void {
    const previous = unpaired.get(regionId)
    unpaired.set(regionId, event)
    if (previous === undefined || isElection(previous) === isElection(event)) return
    const [election, change] = isElection(event) ? [event, previous] : [previous, event]
    // A job can end before or after the election that it causes. A handover lists the new leader last.
    const isCause =
      newRegionOf(change) === regionId ? hidesFirstElections : change.nodeIds.at(-1) === election.nodeIds[0]
    if (!isCause) return
    parts.add(`${election.id} ${regionId}`)
    unpaired.delete(regionId)
  }

  for (const event of events) {
    if (event.source === 'change' && event.change.state !== 'failed' && (event.atMs ?? 0) >= watchedSinceMs) {
      const regionId = event.change.kind === 'leader' ? event.change.regionId : newRegionOf(event)
      if (regionId !== undefined) pair(event, regionId)
    }
    if (event.source !== 'history') continue
    for (const regionId of event.regionIds) {
      const earlierSteps = getOrInsert(steps, regionId, () => new Map<string, ListedEvent>())
      for (const [kind, step] of earlierSteps)
        if (isElection(event) || kind === event.history.kind) parts.add(`${step.id} ${regionId}`)
      if (isElection(event)) {
        steps.delete(regionId)
        pair(event, regionId)
      } else earlierSteps.set(event.history.kind, event)
    }
  }
  return ({ id }: ListedEvent, regionId: number) => parts.has(`${id} ${regionId}`)
}

/** Whether an event reports a new leader: in the log, or as a change that polls have seen, which has no job. */
const isElection = (event: ListedEvent): boolean =>
  event.source === 'history'
    ? event.history.kind === 'leader-elected'
    : event.source === 'change' && event.change.kind === 'leader' && event.change.jobId === 0

/** Returns the region that an event has created, if any. */
function newRegionOf(event: ListedEvent): number | undefined {
  if (event.source !== 'change') return undefined
  const { kind, regionId, after } = event.change
  return kind === 'split' ? after.regionIds[0] : kind === 'create' ? regionId : undefined
}

/** Returns an event with only the wanted regions of an election, or no event if none of its regions is wanted. */
function withRegions(event: ListedEvent, isWanted: (regionId: number) => boolean): ListedEvent[] {
  if (event.regionIds.length > 0 && !event.regionIds.some(isWanted)) return []
  if (event.source !== 'history') return [event]
  return [
    fromHistory({ ...event.history, regions: event.history.regions.filter(({ regionId }) => isWanted(regionId)) }),
  ]
}

/** Keeps the events of some regions, and those of their stores. For one region, that begins with its creation. */
function eventsOfRegions(
  newestFirst: readonly ListedEvent[],
  regions: readonly Region[],
  regionId: number | undefined,
) {
  const regionIds = new Set(regionId === undefined ? regions.map(({ id }) => id) : [regionId])
  const storeIds = new Set(regions.flatMap(storeIdsOf))
  const jobChanges = newestFirst.flatMap((event) =>
    event.source === 'change' && event.change.jobId > 0 ? event.change : [],
  )
  const ancestry = new Set(regionId === undefined ? [] : changesOfRegion(jobChanges, regionId))
  const creationIndex = regionId === undefined ? -1 : newestFirst.findIndex((event) => newRegionOf(event) === regionId)
  return newestFirst.flatMap((event, index) => {
    if (event.source === 'change' && ancestry.has(event.change)) return [event]
    if (event.regionIds.length > 0) return withRegions(event, (id) => regionIds.has(id))
    const isBeforeCreation = creationIndex !== -1 && index > creationIndex
    return !isBeforeCreation && event.nodeIds.some((id) => storeIds.has(id)) ? [event] : []
  })
}
