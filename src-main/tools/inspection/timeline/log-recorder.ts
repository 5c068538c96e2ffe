import { groupBy } from '#base/collections'
import type {
  ClusterNodeInfo,
  ClusterNodeState,
  LinkState,
  LoggedEvent,
  SlowDisk,
} from '#database/cluster/cluster-events'
import type { LeaderChange } from '#database/cluster/node/leader-changes'
import type { CausedEvent } from '#database/tracing/events/event-source'
import {
  COORDINATOR_GROUP_ID,
  newEvent,
  type EventKind,
  type NewEvent,
  type TimelineEvent,
} from './common/timeline-event'
import type { Timeline } from './timeline'

/** The time within which similar events are merged. When a store is lost, the elections of its regions take a few seconds. */
const MERGE_WINDOW_MS = 1_000

type RegionTerm = Pick<LeaderChange, 'regionId' | 'term'>

/** Records the faults, elections, warnings, flushes and compactions of a cluster that this program runs. It needs all events from the start. */
export class LogRecorder {
  readonly #timeline: Timeline
  /** The events that the current event of the log has added or changed. */
  readonly #news: TimelineEvent[] = []
  /** The wall time of the latest event in the log. */
  #atMs = 0
  /** The last known leader of each region. */
  readonly #leaders = new Map<number, { readonly nodeId: number; readonly term: number }>()
  readonly #nodeStates = new Map<number, ClusterNodeState>()
  #slowDisks: readonly SlowDisk[] = []
  /** Whether the cluster has finished starting. Until then, the program starts the nodes, not the user. */
  #isReady = false

  constructor(timeline: Timeline) {
    this.#timeline = timeline
  }

  /** Records an event of the log, and returns the events of the timeline that it has added or changed. */
  record({ id, atMs, body }: CausedEvent<LoggedEvent>): readonly TimelineEvent[] {
    this.#atMs = Math.max(this.#atMs, Math.floor(atMs))
    this.#onEvent(id.nodeId, body)
    if (this.#news.length > 0) this.#timeline.commit()
    return this.#news.splice(0)
  }

  #onEvent(sourceId: number, event: LoggedEvent): void {
    switch (event.kind) {
      case 'progress':
        if (event.progress.phase === 'ready') this.#isReady = true
        return
      case 'node':
        return this.#onNodeChange(event.node)
      case 'links':
        return this.#onLinksChange(event.changed)
      case 'leaders':
        return this.#onLeadersChange(sourceId, event.changes)
      case 'disks':
        return this.#onDisksChange(event.slow)
      case 'stall':
        return this.#onStall(sourceId, event.durationMs)
      case 'engine-job': {
        const { job: engineJob } = event
        const { endedAtMs: atMs } = engineJob
        const by = event.isByUser ? 'user' : 'cluster'
        return this.#add(engineJob.kind === 'flush' ? 'flushed' : 'compacted', {
          by,
          atMs,
          nodeIds: [sourceId],
          engineJob,
        })
      }
      case 'warning': {
        const { message, text, advice } = event.warning
        const nodeIds = event.nodeId === undefined ? [] : [event.nodeId]
        return this.#add('warning', { nodeIds, warning: { message, text, advice } })
      }
      default:
    }
  }

  #onNodeChange({ nodeId, state }: ClusterNodeInfo): void {
    const previousState = this.#nodeStates.get(nodeId)
    this.#nodeStates.set(nodeId, state)
    if (state === previousState || !this.#isReady) return
    const kind = nodeEventOf(state, previousState)
    // The program kills a node that does not stop in time, and a failed one before it starts again.
    const isKilledByProgram = state === 'killed' && (previousState === 'stopping' || previousState === 'failed')
    const by = state === 'failed' || isKilledByProgram ? 'cluster' : 'user'
    if (kind !== undefined) this.#add(kind, { by, nodeIds: [nodeId] })
    // A node that has ended leads no regions. That includes a failed node, which has usually crashed.
    if (state === 'killed' || state === 'stopped' || state === 'failed')
      this.#recordLostLeadership(nodeId, [...this.#leaders.keys()])
  }

  #onStall(nodeId: number, durationMs: number): void {
    // Round down, because the sentence gives a lower bound.
    const stalledMs = Math.floor(durationMs / 100) * 100
    const recent = this.#timeline.events.filter(({ atMs }) => atMs >= this.#atMs - MERGE_WINDOW_MS - durationMs)
    // A node that the user has paused notices a stall, too.
    const isResumed = recent.some(({ kind, nodeIds }) => kind === 'node-resumed' && nodeIds.includes(nodeId))
    if (isResumed || this.#nodeStates.get(nodeId) === 'paused') return
    // Nodes that share a thread or a machine stall together.
    const together = recent.findLast(
      ({ kind, atMs, nodeIds }) =>
        kind === 'stalled' && atMs >= this.#atMs - MERGE_WINDOW_MS && !nodeIds.includes(nodeId),
    )
    if (together === undefined) return this.#add('stalled', { nodeIds: [nodeId], stalledMs })
    const nodeIds = [...together.nodeIds, nodeId].sort((left, right) => left - right)
    const merged = { ...together, nodeIds, stalledMs: Math.min(stalledMs, together.stalledMs ?? Infinity) }
    this.#timeline.replace(merged)
    this.#news.push(merged)
  }

  #onLinksChange(changedLinks: readonly LinkState[]): void {
    const linksByKind = groupBy(changedLinks, ({ isCut, delayMs }) =>
      isCut ? 'links-cut' : delayMs > 0 ? 'links-slowed' : 'links-repaired',
    )
    for (const [kind, links] of linksByKind) this.#add(kind, { by: 'user', links, nodeIds: endsOf(links) })
  }

  #onDisksChange(slowDisks: readonly SlowDisk[]): void {
    const previousDelays = new Map(this.#slowDisks.map(({ nodeId, delayMs }) => [nodeId, delayMs]))
    this.#slowDisks = slowDisks
    for (const { nodeId, delayMs } of slowDisks) {
      if (previousDelays.get(nodeId) !== delayMs) this.#add('disk-slowed', { by: 'user', nodeIds: [nodeId] })
      previousDelays.delete(nodeId)
    }
    for (const nodeId of previousDelays.keys()) this.#add('disk-repaired', { by: 'user', nodeIds: [nodeId] })
  }

  #onLeadersChange(nodeId: number, changes: readonly LeaderChange[]): void {
    for (const [kind, regions] of groupBy(changes, (change) => change.kind)) {
      const regionIds = regions.map(({ regionId }) => regionId)
      switch (kind) {
        case 'election-started':
          this.#addElectionStep(kind, nodeId, regions)
          break
        case 'elected':
          for (const { regionId, term } of regions) this.#leaders.set(regionId, { nodeId, term })
          this.#addElectionStep(regionIds[0] === COORDINATOR_GROUP_ID ? 'coordinator-elected' : 'led', nodeId, regions)
          break
        case 'stepped-down':
          this.#recordLostLeadership(nodeId, regionIds)
          break
        case 'region-removed':
          for (const id of regionIds) if (this.#leaders.get(id)?.nodeId === nodeId) this.#leaders.delete(id)
          break
      }
    }
  }

  /** Records that a node no longer leads these regions, except for those that already have another leader. */
  #recordLostLeadership(nodeId: number, regionIds: readonly number[]): void {
    const regions = regionIds.flatMap((regionId) => {
      const leader = this.#leaders.get(regionId)
      if (leader?.nodeId !== nodeId) return []
      this.#leaders.delete(regionId)
      return { regionId, term: leader.term }
    })
    if (regions.length > 0) this.#addElectionStep('leader-lost', nodeId, regions)
  }

  #addElectionStep(kind: EventKind, nodeId: number, regions: readonly RegionTerm[]): void {
    const regionIds = regions.map(({ regionId }) => regionId)
    const terms = Object.fromEntries(regions.map(({ regionId, term }) => [regionId, term]))
    this.#add(kind, { nodeIds: [nodeId], regionIds, terms, count: regionIds.length })
  }

  #add(kind: EventKind, fields: Partial<NewEvent>): void {
    const event = newEvent(kind, this.#atMs, fields)
    const earlier = this.#findMergeTarget(event)
    const merged = earlier && mergeEvents(earlier, event)
    if (merged !== undefined) this.#timeline.replace(merged)
    this.#news.push(merged ?? this.#timeline.add(event))
  }

  /** Returns a recent event to which the links or regions of a new one can be added, unless they have changed since. */
  #findMergeTarget({ kind, nodeIds, regionIds, links, terms }: NewEvent): TimelineEvent | undefined {
    if ((links ?? terms) === undefined) return undefined
    const isSimilar = (event: TimelineEvent) =>
      event.kind === kind && (links !== undefined || event.nodeIds[0] === nodeIds[0])
    const isObstacle = (event: TimelineEvent) =>
      event.kind === 'reopened' ||
      event.atMs < this.#atMs - MERGE_WINDOW_MS ||
      regionIds.some((regionId) => event.terms?.[regionId] !== undefined) ||
      (links !== undefined && event.links !== undefined && event.kind !== kind)
    const found = this.#timeline.events.findLast(
      (each) => !each.job && !each.engineJob && (isObstacle(each) || isSimilar(each)),
    )
    return found === undefined || isObstacle(found) ? undefined : found
  }
}

const endsOf = (links: readonly LinkState[]): number[] => [...new Set(links.flatMap(({ from, to }) => [from, to]))]

function mergeEvents(earlier: TimelineEvent, later: NewEvent): TimelineEvent {
  const links = [...(earlier.links ?? []), ...(later.links ?? [])]
  if (links.length > 0) return { ...earlier, links, nodeIds: endsOf(links) }
  const regionIds = [...earlier.regionIds, ...later.regionIds]
  return { ...earlier, regionIds, count: regionIds.length, terms: { ...earlier.terms, ...later.terms } }
}

function nodeEventOf(state: ClusterNodeState, before: ClusterNodeState | undefined): EventKind | undefined {
  switch (state) {
    case 'killed':
      return 'node-killed'
    case 'failed':
      return 'node-failed'
    case 'paused':
      return 'node-paused'
    case 'starting':
      return before === undefined ? 'joined' : 'restarted'
    case 'running':
      return before === 'paused' ? 'node-resumed' : undefined
    case 'stopping':
      return 'node-stopped'
    case 'stopped':
      // After `stopping`, the stop has already been reported.
      return before === 'stopping' ? undefined : 'node-stopped'
  }
}
