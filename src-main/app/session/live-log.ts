import { Emitter } from '#base/emitter'
import type { Clock, Timer } from '#base/env'
import type { ClusterEvent, LoggedEvent } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { TraceController } from '#database/tracing/controller/trace-controller'
import type { CausedEvent } from '#database/tracing/events/event-source'
import type { StageEvent } from '#database/tracing/stage-event'
import type { RequestProgress } from '#database/tracing/tracing-views'
import type { TableNames } from '#tools/inspection/keys/key-view'
import { replicaMoment, rowMoment, type ReplicaMoment, type RowMoment } from '#tools/inspection/regions/live-region'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import type { LessonProgress } from '#tools/lessons/lesson'
import { BoundedLog } from './bounded-log'
import type { ClusterScene, LiveChange, LiveEntries } from './live-entry'

/** How long changes that have no moment of their own are collected. This limits the page's work, and orders nothing. */
const COLLECT_MS = 25
/** How long a region stays watched after its last subscriber. Pages reconnect and reload, and must miss nothing meanwhile. */
const LINGER_MS = 10_000
/** How long the screen describes a fault or a Raft event. An election first takes a few seconds in slow motion. */
const NEWS_MS = { cluster: 8_000, raft: 11_000 }
const NO_CLUSTER: ClusterScene = { nodes: [], cutLinks: [], delayedLinks: [], slowDisks: [] }

export interface LiveLogOptions {
  readonly clock: Clock
  /** The id by which a page tells this log from that of another cluster. */
  readonly logId: string
  readonly host: Pick<ClusterHost, 'log' | 'watchRegions'>
  readonly controller: Pick<TraceController, 'onProgress' | 'progressOf'>
  /** The tables that name the rows in the logs. */
  readonly tables: TableNames
}

/** Keeps the part of a cluster's log that pages draw, in the log's order; see docs/contributing/event-log.md. */
export class LiveLog {
  readonly #options: LiveLogOptions
  readonly #newEntries = new Emitter<LiveEntries>()
  /** Fires for each new entry. */
  readonly onEntries = this.#newEntries.event
  readonly #subscriberCounts = new Map<number, number>()
  /** For each paused request, the function that ends the watch of its region. */
  readonly #requestWatches = new Map<string, () => void>()
  /** For each watched region, the key of the request that was last stepped or chosen there. */
  readonly #rowKeys = new Map<number, string>()
  /** The changes that are being collected. Only the last state of a replica is converted for the page. */
  readonly #changedReplicas = new Map<string, () => ReplicaMoment>()
  readonly #changedRows = new Map<string, () => RowMoment>()
  readonly #changedTraceIds = new Set<string>()
  readonly #loggedStages = new WeakSet<StageEvent>()
  readonly #log: BoundedLog
  #cluster = NO_CLUSTER
  /** Whether a lesson is still creating its table. The first election of that table is not part of the lesson. */
  #isPreparingLesson = false
  /** The wall time of the latest event. */
  #atMs = 0
  #timer: Timer | undefined

  constructor(options: LiveLogOptions) {
    this.#options = options
    this.#log = new BoundedLog(options.logId)
    options.controller.onProgress(({ traceId, isMove }) => {
      if (isMove) this.#appendRequest(traceId)
      else if (this.#log.hasRequest(traceId)) this.#collect(() => this.#changedTraceIds.add(traceId))
    })
  }

  /** Watches a region for one page. Returns a function that unsubscribes, which must be called only once. */
  subscribe(regionId: number): () => void {
    this.#countSubscriber(regionId, 1)
    return () => void this.#options.clock.setTimer(LINGER_MS, () => this.#countSubscriber(regionId, -1))
  }

  /** Returns the entries that a page lacks. If it knows another log, or too old a part, it gets all. */
  read(known: Omit<LiveEntries, 'entries'> | undefined): LiveEntries {
    return this.#log.read(known)
  }

  /** Logs a request from now on, even if it never pauses. If the user has just chosen it, its result is shown again. */
  openRequest(traceId: string, isChosen: boolean): void {
    if (isChosen || !this.#log.hasRequest(traceId)) this.#appendRequest(traceId, isChosen)
  }

  /** Logs the progress of a lesson, after everything that the lesson has done. */
  addLesson(lesson: LessonProgress | undefined): void {
    // The lesson may kill a store before a page has subscribed. The watch lingers until then.
    if (lesson?.regionId !== undefined) this.subscribe(lesson.regionId)()
    this.#options.host.log.announce({ kind: 'mark' }, () => {
      this.#isPreparingLesson = lesson !== undefined && (lesson.regionId ?? lesson.traceId) === undefined
      if (lesson?.traceId !== undefined) this.openRequest(lesson.traceId, false)
      this.#append({ kind: 'lesson', lesson })
    })
  }

  /** Logs an event of the cluster. `news` is what the timeline has made of it. */
  record({ id: { nodeId }, atMs, body }: CausedEvent<LoggedEvent>, news: readonly TimelineEvent[]): void {
    this.#atMs = Math.max(this.#atMs, atMs)
    switch (body.kind) {
      case 'replica': {
        if (!this.#subscriberCounts.has(body.regionId)) return
        const convert = () => replicaMoment(nodeId, atMs, body, this.#options.tables)
        if (body.event !== undefined && !this.#isPreparingLesson)
          return this.#appendNews({ kind: 'raft', replica: convert() })
        return this.#collect(() => this.#changedReplicas.set(`${body.regionId} ${nodeId}`, convert))
      }
      case 'row':
        return this.#collect(() =>
          this.#changedRows.set(`${body.regionId} ${nodeId}`, () => rowMoment(nodeId, body, this.#options.tables)),
        )
      case 'missing':
        return this.#append({ kind: 'unknown', storeId: nodeId })
      case 'node':
      case 'removed':
      case 'links':
      case 'disks': {
        // A store that restarts has lost its role, and perhaps entries.
        if (body.kind === 'node' && body.node.state === 'starting')
          this.#append({ kind: 'unknown', storeId: body.node.nodeId })
        const cluster = (this.#cluster = clusterAfter(this.#cluster, body))
        const faults = news.filter(({ regionIds }) => regionIds.length === 0)
        if (faults.length === 0) this.#append({ kind: 'cluster', cluster })
        for (const fault of faults)
          this.#appendNews({ kind: 'cluster', cluster, fault, regionIds: [...this.#subscriberCounts.keys()] })
        return
      }
      default:
    }
  }

  #collect(addChange: () => void): void {
    addChange()
    this.#timer ??= this.#options.clock.setTimer(COLLECT_MS, () => this.#appendCollected())
  }

  #appendCollected(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    const replicas = [...this.#changedReplicas.values()].map((convert) => convert())
    const rows = [...this.#changedRows.values()].map((convert) => convert())
    const traceIds = [...this.#changedTraceIds]
    this.#changedRows.clear()
    this.#changedReplicas.clear()
    this.#changedTraceIds.clear()
    if (replicas.length > 0) this.#append({ kind: 'replicas', replicas })
    for (const row of rows) this.#append({ kind: 'row', row })
    for (const traceId of traceIds) {
      // A request that moves is not drawn until it has come to rest.
      if (this.#options.controller.progressOf(traceId)?.isMoving === false) this.#appendRequest(traceId)
    }
  }

  #append(change: LiveChange): void {
    this.#appendCollected()
    this.#newEntries.fire(this.#log.append(change, this.#atMs))
  }

  #appendNews(change: Extract<LiveChange, { kind: 'raft' | 'cluster' }>): void {
    this.#append(change)
    const upTo = this.#log.lastPosition
    this.#options.clock.setTimer(NEWS_MS[change.kind], () => this.#append({ kind: 'quiet', upTo }))
  }

  #appendRequest(traceId: string, isReopened = false): void {
    const request = this.#options.controller.progressOf(traceId)
    this.#changedTraceIds.delete(traceId)
    this.#appendCollected()
    if (request !== undefined) {
      const stages = request.stages.filter((stage) => !this.#loggedStages.has(stage) || !this.#log.hasRequest(traceId))
      // A late stage of an earlier request must not take the watch from the present one.
      if (isReopened || request.isMoving || stages.some(({ nodeId }) => nodeId === 0)) this.#watchRow(request)
      for (const stage of stages) this.#loggedStages.add(stage)
      this.#append({ kind: 'request', request: { ...request, stages }, isReopened })
    }
    this.#watchWhilePaused(traceId, request)
  }

  /** The user can step on any screen, and go back through these steps on Live. */
  #watchWhilePaused(traceId: string, request: RequestProgress | undefined): void {
    const endEarlierWatch = this.#requestWatches.get(traceId)
    const regionId =
      request?.isMoving === true || request?.summary.state === 'held' ? request.summary.regionId : undefined
    if (regionId === undefined) this.#requestWatches.delete(traceId)
    else this.#requestWatches.set(traceId, this.subscribe(regionId))
    endEarlierWatch?.()
  }

  #countSubscriber(regionId: number, delta: 1 | -1): void {
    const count = (this.#subscriberCounts.get(regionId) ?? 0) + delta
    if (count > 0) this.#subscriberCounts.set(regionId, count)
    else {
      this.#subscriberCounts.delete(regionId)
      this.#append({ kind: 'unknown', regionId })
    }
    if (count === 0 || count === delta) this.#updateWatch()
  }

  #watchRow({ summary: { regionId }, rowKey }: RequestProgress): void {
    if (regionId === undefined || rowKey === undefined || this.#rowKeys.get(regionId) === rowKey) return
    this.#rowKeys.set(regionId, rowKey)
    this.#updateWatch()
  }

  #updateWatch(): void {
    const rows = [...this.#rowKeys].flatMap(([regionId, key]) =>
      this.#subscriberCounts.has(regionId) ? { regionId, key } : [],
    )
    this.#options.host.watchRegions([...this.#subscriberCounts.keys()], rows)
  }
}

function clusterAfter(
  cluster: ClusterScene,
  event: Exclude<ClusterEvent, { kind: 'progress' | 'warning' }>,
): ClusterScene {
  const { nodes, cutLinks, delayedLinks, slowDisks } = cluster
  if (event.kind === 'disks') return { ...cluster, slowDisks: event.slow }
  if (event.kind === 'node') {
    const { nodeId, state } = event.node
    return { ...cluster, nodes: [...nodes.filter((node) => node.nodeId !== nodeId), { nodeId, state }] }
  }
  const { changed = [], nodeId: removedId } = { changed: undefined, nodeId: undefined, ...event }
  const isKept = ({ from, to }: (typeof cutLinks)[number]) =>
    from !== removedId && to !== removedId && !changed.some((link) => link.from === from && link.to === to)
  return {
    nodes,
    cutLinks: [...cutLinks.filter(isKept), ...changed.filter(({ isCut }) => isCut)],
    delayedLinks: [...delayedLinks.filter(isKept), ...changed.filter(({ delayMs }) => delayMs > 0)],
    slowDisks: slowDisks.filter(({ nodeId }) => nodeId !== removedId),
  }
}
