import { groupBy } from '#base/collections'
import { Emitter } from '#base/emitter'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type {
  LoggedEvent,
  ClusterNodeInfo,
  ClusterNodeState,
  LinkState,
  SlowDisk,
} from '#database/cluster/cluster-events'
import type { LeaderChange } from '#database/cluster/node/leader-changes'
import type { CausedEvent } from '#database/tracing/events/event-source'

const MAX_EVENTS = 500
/** The time within which similar events are merged. When a store is lost, the elections of its regions take a few seconds. */
const MERGE_WINDOW_MS = 1_000

export type HistoryEventKind =
  | 'node-killed'
  | 'node-stopped'
  | 'node-started'
  | 'node-added'
  | 'node-paused'
  | 'node-resumed'
  | 'node-failed'
  | 'links-cut'
  | 'links-slowed'
  | 'links-repaired'
  | 'disk-slowed'
  | 'disk-repaired'
  | 'warning'
  /** `nodeId` asks for votes. */
  | 'election-started'
  /** `nodeId` leads the regions. */
  | 'leader-elected'
  /** `nodeId` led the regions. They have no leader until the next `leader-elected`. */
  | 'leader-lost'

/** An action of the user, or an event in the cluster. */
export interface HistoryEvent {
  /** The id, which grows with each event. An event is reported again with the same id when regions or links join it. */
  readonly id: number
  /** The wall time of the event. */
  readonly atMs: number
  readonly by: 'user' | 'cluster'
  readonly kind: HistoryEventKind
  /** The affected node, or undefined for an event about links. */
  readonly nodeId: number | undefined
  /** The links that have changed, each in its new state. */
  readonly links: readonly LinkState[]
  /** The affected regions with their terms. Region 0 is the Raft group of the coordinators. */
  readonly regions: readonly RegionTerm[]
  readonly warning?: SerializedSandboxError
}

export interface RegionTerm {
  readonly regionId: number
  readonly term: number
}

type NewEvent = Pick<HistoryEvent, 'kind' | 'by' | 'nodeId' | 'warning'> &
  Partial<Pick<HistoryEvent, 'links' | 'regions'>>

/** Records the latest events of the open cluster: node states, injected faults, elections and warnings. */
export class ClusterHistory {
  readonly #events: HistoryEvent[] = []
  readonly #eventEmitter = new Emitter<HistoryEvent>()
  /** Fires for each new event, and again when more regions or links join it. */
  readonly onEvent = this.#eventEmitter.event
  #lastId = 0
  /** The wall time of the latest event in the log. */
  #atMs = 0
  /** The last known leader of each region. */
  readonly #leaders = new Map<number, { readonly nodeId: number; readonly term: number }>()
  readonly #nodeStates = new Map<number, ClusterNodeState>()
  #slowDisks: readonly SlowDisk[] = []
  /** Whether the cluster has finished starting. Until then, the program starts the nodes, not the user. */
  #isReady = false

  #added: HistoryEvent[] = []

  /** Records an event of the cluster's log, and returns the events that it has added or joined. */
  record(event: CausedEvent<LoggedEvent>): readonly HistoryEvent[] {
    this.#added = []
    this.#onClusterEvent(event)
    return this.#added
  }

  /**
   * Returns the events that match a filter, oldest first. `regionId` leaves out other regions, but keeps the events of
   * nodes and links, which may be the cause of the region's events.
   */
  list(filter: { readonly regionId?: number | undefined; readonly sinceMs?: number | undefined }): HistoryEvent[] {
    const { regionId, sinceMs = 0 } = filter
    const events = this.#events.filter(({ atMs }) => atMs >= sinceMs)
    if (regionId === undefined) return events
    return events.flatMap((event) => {
      if (event.regions.length === 0) return event
      const regions = event.regions.filter((region) => region.regionId === regionId)
      return regions.length === 0 ? [] : { ...event, regions }
    })
  }

  #onClusterEvent({ id, atMs, body: event }: CausedEvent<LoggedEvent>): void {
    this.#atMs = Math.max(this.#atMs, Math.floor(atMs))
    switch (event.kind) {
      case 'progress':
        if (event.progress.phase === 'ready') this.#isReady = true
        break
      case 'node':
        this.#onNodeChange(event.node)
        break
      case 'links':
        this.#onLinksChange(event.changed)
        break
      case 'leaders':
        this.#onLeadersChange(id.nodeId, event.changes)
        break
      case 'disks':
        this.#onDisksChange(event.slow)
        break
      case 'warning':
        this.#addOrMerge({ kind: 'warning', by: 'cluster', nodeId: event.nodeId, warning: event.warning })
        break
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
    if (kind !== undefined) this.#addOrMerge({ kind, by, nodeId })
    // A node that has ended leads no regions. That includes a failed node, which has usually crashed.
    if (state !== 'killed' && state !== 'stopped' && state !== 'failed') return
    const ledRegions = [...this.#leaders].filter(([, leader]) => leader.nodeId === nodeId)
    this.#recordLostLeadership(
      nodeId,
      ledRegions.map(([regionId]) => regionId),
    )
  }

  #onLinksChange(changedLinks: readonly LinkState[]): void {
    const linksByKind = groupBy(changedLinks, ({ isCut, delayMs }) =>
      isCut ? 'links-cut' : delayMs > 0 ? 'links-slowed' : 'links-repaired',
    )
    for (const [kind, links] of linksByKind) this.#addOrMerge({ kind, by: 'user', nodeId: undefined, links })
  }

  #onDisksChange(slowDisks: readonly SlowDisk[]): void {
    const previousSlowDisks = this.#slowDisks
    this.#slowDisks = slowDisks
    const includesDisk = (disks: readonly SlowDisk[], { nodeId, delayMs }: SlowDisk) =>
      disks.some((disk) => disk.nodeId === nodeId && disk.delayMs === delayMs)
    for (const disk of slowDisks)
      if (!includesDisk(previousSlowDisks, disk))
        this.#addOrMerge({ kind: 'disk-slowed', by: 'user', nodeId: disk.nodeId })
    for (const { nodeId } of previousSlowDisks) {
      if (!slowDisks.some((disk) => disk.nodeId === nodeId))
        this.#addOrMerge({ kind: 'disk-repaired', by: 'user', nodeId })
    }
  }

  #onLeadersChange(nodeId: number, changes: readonly LeaderChange[]): void {
    for (const [kind, regions] of groupBy(changes, (change) => change.kind)) {
      const regionIds = regions.map(({ regionId }) => regionId)
      switch (kind) {
        case 'election-started':
          this.#addOrMerge({ kind, by: 'cluster', nodeId, regions: regions.map(regionTerm) })
          break
        case 'elected':
          for (const { regionId, term } of regions) this.#leaders.set(regionId, { nodeId, term })
          this.#addOrMerge({ kind: 'leader-elected', by: 'cluster', nodeId, regions: regions.map(regionTerm) })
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
    if (regions.length > 0) this.#addOrMerge({ kind: 'leader-lost', by: 'cluster', nodeId, regions })
  }

  #addOrMerge({ links = [], regions = [], ...fields }: NewEvent): void {
    const mergeIndex = this.#findMergeTarget({ ...fields, links, regions })
    const mergeTarget = mergeIndex === undefined ? undefined : this.#events[mergeIndex]
    const event: HistoryEvent =
      mergeTarget === undefined
        ? { id: ++this.#lastId, atMs: this.#atMs, ...fields, links, regions }
        : { ...mergeTarget, links: [...mergeTarget.links, ...links], regions: [...mergeTarget.regions, ...regions] }
    if (mergeIndex === undefined) this.#events.push(event)
    else this.#events[mergeIndex] = event
    if (this.#events.length > MAX_EVENTS) this.#events.shift()
    this.#added.push(event)
    this.#eventEmitter.fire(event)
  }

  /** Returns the index of a recent event of the same kind to merge with, unless its links or regions have changed since. */
  #findMergeTarget({ kind, nodeId, links, regions }: Omit<HistoryEvent, 'id' | 'atMs'>): number | undefined {
    const regionIds = new Set(regions.map(({ regionId }) => regionId))
    const sinceMs = this.#atMs - MERGE_WINDOW_MS
    for (let index = this.#events.length - 1; index >= 0; index--) {
      const event = this.#events[index]
      if (event === undefined || event.atMs < sinceMs) return undefined
      if (event.regions.some(({ regionId }) => regionIds.has(regionId))) return undefined
      const isSameKindAndNode = event.kind === kind && event.nodeId === nodeId
      if (isSameKindAndNode && links.length + regions.length > 0) return index
      if (event.links.length > 0 && links.length > 0) return undefined
    }
    return undefined
  }
}

const regionTerm = ({ regionId, term }: LeaderChange): RegionTerm => ({ regionId, term })

function nodeEventOf(state: ClusterNodeState, before: ClusterNodeState | undefined): HistoryEventKind | undefined {
  switch (state) {
    case 'killed':
      return 'node-killed'
    case 'failed':
      return 'node-failed'
    case 'paused':
      return 'node-paused'
    case 'starting':
      return before === undefined ? 'node-added' : 'node-started'
    case 'running':
      return before === 'paused' ? 'node-resumed' : undefined
    case 'stopping':
      return 'node-stopped'
    case 'stopped':
      // After `stopping`, the stop has already been reported.
      return before === 'stopping' ? undefined : 'node-stopped'
  }
}
