import { useTimeoutFn } from '@vueuse/core'
import { shallowRef } from 'vue'
import type { HistoryEvent } from '#app/session/cluster-history'
import { isChangeOperation } from '#database/tracing/common/change-steps'
import { tableJobKindOf } from '#database/tracing/common/table-steps'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { LessonProgress } from '#tools/lessons/lesson'
import {
  compareCausally,
  isLedByOther,
  isNotableEvent,
  isOnlyHeartbeat,
  type Moment,
  type MomentEvent,
  type ShownHeartbeat,
  type MomentState,
} from './moment'
import { MomentTimeline } from './moment-timeline'
import { hasEnded, type RequestMoment } from './request-moment'

/** The time for which reports are batched, because an earlier event of another store may arrive later. */
const BATCH_WINDOW_MS = 60

const EMPTY_STATE: MomentState = {
  replicas: new Map(),
  nodes: new Map(),
  cutLinks: [],
  delayedLinks: [],
  slowDisks: [],
  request: undefined,
  lesson: undefined,
  leaderlessSinceMs: undefined,
}

interface RecorderClock {
  /** Returns the server's wall time. */
  readonly nowMs: () => number
  /** Returns the time between two wall times, excluding pauses. */
  readonly runningMs: (fromMs: number, toMs: number) => number
}

/** Turns the reports about one region, its stores and the user's request into the moments of a timeline. */
export class MomentRecorder {
  readonly timeline = new MomentTimeline(() => this.#recordAndShowMoment(undefined))
  /** The last heartbeat of each receiver. Heartbeats are not part of any moment. */
  readonly heartbeats = shallowRef<ReadonlyMap<number, ShownHeartbeat>>(new Map())
  readonly #clock: RecorderClock
  readonly #batchTimer = useTimeoutFn(() => this.#refreshLastMoment(), BATCH_WINDOW_MS, { immediate: false })
  #state = EMPTY_STATE
  #pendingReports: ReplicaMoment[] = []
  #pendingLesson: { readonly progress: LessonProgress | undefined } | undefined
  #isRequestMoving = false

  constructor(clock: RecorderClock) {
    this.#clock = clock
  }

  /** Queues a replica's report. One that only adds a heartbeat just updates {@link heartbeats}. */
  receiveReplica(replica: ReplicaMoment): void {
    const { storeId, leaderId: from, heartbeats: count = 0 } = replica
    const known = this.#pendingReports.findLast((each) => each.storeId === storeId) ?? this.#state.replicas.get(storeId)
    if (count !== this.heartbeats.value.get(storeId)?.count) {
      this.heartbeats.value = new Map(this.heartbeats.value).set(storeId, { from, count })
      // Do not queue a mere heartbeat, or the whole screen would be redrawn for each one.
      if (known !== undefined && isOnlyHeartbeat(known, replica)) return
    }
    this.#pendingReports.push(replica)
    this.#scheduleRefresh()
  }

  /** Records the state of nodes, links and disks. `isWatching` says whether replicas have been reporting changes. */
  receiveNodes(
    cluster: Pick<MomentState, 'nodes' | 'cutLinks' | 'delayedLinks' | 'slowDisks'>,
    isWatching: boolean,
  ): void {
    const replicas = [...this.#state.replicas].filter(([storeId]) => {
      const state = cluster.nodes.get(storeId)
      // Drop stale reports: a restarting store has lost its role, and an unwatched one has not reported its latest log.
      return state !== 'starting' && (isWatching || state === this.#state.nodes.get(storeId))
    })
    this.#patchState({ ...cluster, replicas: new Map(replicas) })
    this.#scheduleRefresh()
  }

  /** Queues a lesson's progress, so that its text appears together with the moment that it describes. */
  receiveLesson(progress: LessonProgress | undefined): void {
    this.#pendingLesson = { progress }
    this.#scheduleRefresh()
  }

  /** Records an event of the cluster's history. If `isFault` is true, the event gets its own moment. */
  receiveHistory(event: HistoryEvent, isFault: boolean): void {
    if (event.kind === 'node-started') this.#dropReportBeforeRestart(event)
    const { moments } = this.timeline
    const isOfEvent = ({ trigger: lastReport }: Moment) =>
      lastReport?.kind === 'fault' && lastReport.event.id === event.id
    const trigger = { kind: 'fault', event } as const
    // The same event is sent again when more links are added to it.
    if (moments.value.some(isOfEvent))
      moments.value = moments.value.map((moment) => (isOfEvent(moment) ? { ...moment, trigger } : moment))
    else if (isFault) this.#recordAndShowMoment(trigger, event.atMs)
    else this.#scheduleRefresh()
  }

  /** Records the wall time at which the region lost its leader. */
  noteLeaderLost(atMs: number): void {
    this.#patchState({ leaderlessSinceMs: atMs })
  }

  /**
   * Records a request's progress, adding a moment for each new step and for its result.
   * @param isMoving Whether the request is between two steps, so that the diagram waits for the next one.
   */
  receiveRequest(request: RequestMoment | undefined, isMoving: boolean): void {
    this.#flushReports()
    this.#isRequestMoving = isMoving
    const previousRequest = this.#state.request
    const isSameTrace = previousRequest?.summary.traceId === request?.summary.traceId
    if (!isSameTrace && request !== undefined && !this.timeline.isFollowing.value) this.timeline.show(undefined)
    const isSameStep = isSameTrace && JSON.stringify(previousRequest?.step) === JSON.stringify(request?.step)
    const isNewPart = (request?.inside?.part ?? 1) > (previousRequest?.inside?.part ?? 1)
    const isNewResult = hasEnded(request) && !(isSameTrace && hasEnded(previousRequest))
    this.#patchState({ request })
    if (request?.step !== undefined && (!isSameStep || isNewPart)) this.#recordAndShowMoment({ kind: 'step' })
    else if (isNewResult) this.#recordAndShowMoment({ kind: 'result' })
    else if (request === undefined && previousRequest !== undefined) this.#recordAndShowMoment(undefined)
    else this.#scheduleRefresh()
  }

  /** Drops the pending reports, and ends the last election or fault with an idle moment, as later events are missed. */
  stopWatching(): void {
    this.#pendingReports = []
    const kind = this.timeline.moments.value.at(-1)?.trigger?.kind
    if (kind === 'raft' || kind === 'fault') this.#recordAndShowMoment(undefined)
  }

  /** Drops all moments, and the request. */
  forgetCluster(): void {
    this.#patchState({ replicas: new Map(), request: undefined, leaderlessSinceMs: undefined })
    this.timeline.moments.value = []
  }

  /** Begins the moments of another region. The request stays, because it may have selected that region. */
  beginRegion(): void {
    this.heartbeats.value = new Map()
    this.#patchState({ replicas: new Map(), leaderlessSinceMs: undefined })
    const { request } = this.#state
    // Keep a table job's moments: it begins before its regions exist, and the user can switch between them.
    const isOfJob = (moment: Moment) => moment.request?.summary.traceId === request?.summary.traceId
    // A merge begins in one region and ends in another.
    const spansRegions = this.#showsTableJob() || request?.summary.operation === 'MergeRegion'
    const keptMoments = spansRegions ? this.timeline.moments.value.filter(isOfJob) : []
    this.timeline.moments.value = keptMoments.map((moment) => ({ ...moment, replicas: new Map() }))
    if (keptMoments.length === 0 && request?.step !== undefined) this.#appendMoment({ kind: 'step' })
    else if (keptMoments.length === 0 && hasEnded(request)) this.#appendMoment({ kind: 'result' })
    this.timeline.show(undefined)
  }

  /** Whether a running store leads the region, and this event is not its election. */
  #hasEstablishedLeader({ event }: ReplicaMoment): boolean {
    const { replicas, nodes } = this.#state
    const isRunningLeader = ({ role, storeId }: ReplicaMoment) => role === 'leader' && nodes.get(storeId) === 'running'
    return event?.kind !== 'elected' && [...replicas.values()].some(isRunningLeader)
  }

  /** Drops a restarted store's old report. A restart can be so quick that the page never sees it starting. */
  #dropReportBeforeRestart({ nodeId, atMs: startedAtMs }: HistoryEvent): void {
    this.#flushReports()
    const replicas = [...this.#state.replicas].filter(([id, { atMs }]) => id !== nodeId || atMs >= startedAtMs)
    this.#patchState({ replicas: new Map(replicas) })
  }

  #showsTableJob(): boolean {
    return tableJobKindOf(this.#state.request?.stages ?? []) !== undefined
  }

  #patchState(patch: Partial<MomentState>): void {
    this.#state = { ...this.#state, ...patch }
  }

  #scheduleRefresh(): void {
    if (!this.#batchTimer.isPending.value) this.#batchTimer.start()
  }

  /** Merges the changes that need no moment of their own into the last moment. */
  #refreshLastMoment(): void {
    this.#flushReports()
    const { moments } = this.timeline
    const lastMoment = moments.value.at(-1)
    const hasLeftStep = lastMoment?.trigger?.kind === 'step' && this.#state.request?.step === undefined
    if (lastMoment === undefined || (hasLeftStep && !this.#isRequestMoving)) this.#appendMoment(undefined)
    else if (!this.#isRequestMoving) moments.value = [...moments.value.slice(0, -1), { ...lastMoment, ...this.#state }]
    this.timeline.follow()
  }

  /** Puts the waiting reports into moments, in the order in which they happened. */
  #flushReports(): void {
    this.#batchTimer.stop()
    for (const replica of this.#pendingReports.splice(0).sort(compareCausally)) {
      const lastReport = this.#state.replicas.get(replica.storeId)
      if (lastReport === undefined || lastReport.atMs <= replica.atMs) {
        this.#patchState({ replicas: new Map(this.#state.replicas).set(replica.storeId, replica) })
      }
      // Hide votes while a table job is shown. They only come from a first replica that campaigns before the others
      // exist, or from one that is created after the region has a leader.
      if (this.#showsTableJob() && (!hasEnded(this.#state.request) || this.#hasEstablishedLeader(replica))) continue
      const hasOtherLeader = isLedByOther(replica, this.#state)
      // Skip the repeated pre-votes of a store that is cut off from a working leader.
      if (hasOtherLeader && lastReport?.role === 'pre-candidate') continue
      const leaderlessMs = hasOtherLeader ? undefined : this.#trackLeaderless(replica)
      if (isNotableEvent(replica)) this.#appendMoment({ kind: 'raft', replica, leaderlessMs }, replica.atMs)
    }
    if (this.#pendingLesson !== undefined) this.#patchState({ lesson: this.#pendingLesson.progress })
    this.#pendingLesson = undefined
  }

  /** Tracks since when the region has had no leader. Once it has one again, returns how long that took. */
  #trackLeaderless({ atMs, silentMs, role, event, leaderId }: ReplicaMoment): number | undefined {
    const sinceMs = this.#state.leaderlessSinceMs
    // Only a store's first timeout shows when it last heard from the leader.
    if (event?.kind === 'election-timeout' && leaderId !== 0)
      this.#patchState({ leaderlessSinceMs: sinceMs ?? atMs - silentMs })
    if (role !== 'leader' || sinceMs === undefined || atMs < sinceMs) return undefined
    this.#patchState({ leaderlessSinceMs: undefined })
    return this.#clock.runningMs(sinceMs, atMs)
  }

  #recordAndShowMoment(trigger: MomentEvent | undefined, atMs = this.#clock.nowMs()): void {
    // Flush first, so that the new moment includes the pending reports.
    this.#flushReports()
    this.#appendMoment(trigger, atMs)
    this.timeline.follow()
  }

  #appendMoment(trigger: MomentEvent | undefined, atMs = this.#clock.nowMs()): void {
    const { request } = this.#state
    // A Raft event hides the step that a moving read or write has left. In a region change, a vote can be part of it.
    const hasLeftStep =
      this.#isRequestMoving && trigger?.kind === 'raft' && !isChangeOperation(request?.summary.operation)
    const shownRequest =
      hasLeftStep && request ? { ...request, step: undefined, inside: undefined, messages: [], pausedIds: [] } : request
    this.timeline.push({ ...this.#state, request: shownRequest }, trigger, atMs)
  }
}
