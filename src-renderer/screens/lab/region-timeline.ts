import { groupBy, lowerBound } from '#base/collections'
import type { ClusterNodeState } from '#database/cluster/cluster-events'
import { EMPTY_SCENE, sceneAfter, type Scene, type SceneChange } from '#renderer/services/live/scene'
import type { LabResponse, LabBranch } from '#tools/lab/lab-view'
import type { RecordedCluster, RecordedMessage, RecordedReplica, RegionRecording } from '#tools/lab/recording'

/** The number of events for which a message in flight is shown. One that takes longer was probably lost. */
const MAX_EVENTS_IN_FLIGHT = 2_000

/** The number of changes between two scenes that are kept, so that a jump replays only a few. */
const CHECKPOINT_CHANGES = 64

/** The scene at one event of a run, with the messages in flight. */
export interface RegionFrame extends Scene, Partial<Pick<RecordedCluster, 'brokenDisks'>> {
  /** The replicas by store, without the stores that have deleted theirs. */
  readonly replicas: ReadonlyMap<number, RecordedReplica>
  readonly messages: readonly RecordedMessage[]
}

/** Returns the last item at or before an event, in a list that is sorted by `at`. */
export function lastAt<Item extends { readonly at: number }>(items: readonly Item[], event: number): Item | undefined {
  return items[upperBound(items, event, ({ at }) => at) - 1]
}

/** Returns how many items of a sorted list come at or before an event, by binary search. */
export function upperBound<Item>(items: ArrayLike<Item>, event: number, eventOf: (item: Item) => number): number {
  return lowerBound(items, (item) => eventOf(item) <= event)
}

/**
 * Returns the event at which a branch goes wrong, or undefined if all invariants hold. For a wrong answer, that is long
 * before the final check notices it.
 */
export const failingEventOf = ({
  story,
  violation,
}: Pick<LabBranch, 'story'> & { readonly violation: { readonly event: number } | undefined }): number | undefined =>
  violation && (story?.at(-1)?.event ?? violation.event)

/** Returns the first event at which a log index gets an entry of another term, or Infinity if that never happens. */
export function firstIndexReuse(replicas: readonly RecordedReplica[]): number {
  const termsByIndex = new Map<number, number>()
  for (const { at, entries } of replicas) {
    for (const { index, term } of entries) {
      if ((termsByIndex.get(index) ?? term) !== term) return at
      termsByIndex.set(index, term)
    }
  }
  return Infinity
}

/** An index of a region's recording, which gives its state at any event without a request to the server. */
export class RegionTimeline {
  readonly byStore: ReadonlyMap<number, readonly RecordedReplica[]>
  readonly onlyCopy: RegionRecording['onlyCopy']
  readonly #messages: readonly RecordedMessage[]
  /** The recording as a log, like that of Live. */
  readonly #changes: ReadonlyArray<SceneChange & { readonly at: number }>
  readonly #checkpoints: Scene[] = [EMPTY_SCENE]

  constructor({ replicas, messages, onlyCopy }: RegionRecording, clusters: readonly RecordedCluster[] = []) {
    const clusterChanges = clusters.map((cluster) => ({ kind: 'cluster', cluster, at: cluster.at, atMs: 0 }) as const)
    this.#changes = [...replicas.map(changeOf), ...clusterChanges].sort((one, other) => one.at - other.at)
    const byStore = groupBy(replicas, ({ storeId }) => storeId)
    this.byStore = new Map([...byStore].sort(([left], [right]) => left - right))
    this.#messages = messages
    this.onlyCopy = onlyCopy
  }

  /** Returns the state of the region at an event. */
  at(event: number): RegionFrame {
    const messages: RecordedMessage[] = []
    for (let index = upperBound(this.#messages, event, ({ sentAt }) => sentAt) - 1; index >= 0; index -= 1) {
      const message = this.#messages[index]
      if (message === undefined || message.sentAt < event - MAX_EVENTS_IN_FLIGHT) break
      if (event < (message.arrivedAt ?? message.sentAt + 1)) messages.push(message)
    }
    const scene = this.#sceneAfter(upperBound(this.#changes, event, ({ at }) => at))
    // A scene keeps the replicas and the cluster that it is given, with their recorded fields.
    return { ...scene, replicas: scene.replicas as RegionFrame['replicas'], messages }
  }

  #sceneAfter(changeCount: number): Scene {
    const checkpoint = Math.min(Math.floor(changeCount / CHECKPOINT_CHANGES), this.#checkpoints.length - 1)
    let scene = this.#checkpoints[checkpoint] ?? EMPTY_SCENE
    for (const [at, change] of this.#changes.slice(checkpoint * CHECKPOINT_CHANGES, changeCount).entries()) {
      scene = sceneAfter(scene, change)
      if ((at + 1) % CHECKPOINT_CHANGES === 0) this.#checkpoints.push(scene)
    }
    return scene
  }

  /** Whether a message is the first that its sender sends to its receiver at that event. */
  isFirstOfEvent(message: RecordedMessage): boolean {
    const { from, to, sentAt } = message
    for (let index = upperBound(this.#messages, sentAt - 1, (sentMessage) => sentMessage.sentAt); ; index += 1) {
      const candidate = this.#messages[index]
      if (candidate === undefined || (candidate.from === from && candidate.to === to)) return candidate === message
    }
  }
}

function changeOf(replica: RecordedReplica): SceneChange & { readonly at: number } {
  const { at, atMs, storeId, isGone, event } = replica
  if (isGone) return { kind: 'unknown', storeId, at, atMs }
  return event === undefined ? { kind: 'replicas', replicas: [replica], at, atMs } : { kind: 'raft', replica, at, atMs }
}

/** The state of a node as its track in the time bar shows it. */
export type TrackState = 'leader' | 'candidate' | 'follower' | 'paused' | 'down'

/** A span of events in which a node keeps one state. */
export interface TrackPart {
  readonly from: number
  readonly to: number
  readonly state: TrackState
}

/** Returns the states of a store in a region over time, for the time bar. */
export function trackOf(
  storeId: number,
  states: readonly RecordedReplica[],
  clusters: readonly RecordedCluster[],
  lastEvent: number,
): readonly TrackPart[] {
  const changeEvents = [...new Set([...states.map(({ at }) => at), ...clusters.map(({ at }) => at)])]
    .filter((at) => at <= lastEvent)
    .sort((left, right) => left - right)
  const parts: Array<{ from: number; to: number; state: TrackState }> = []
  for (const [index, from] of changeEvents.entries()) {
    const state = stateAt(storeId, lastAt(states, from), lastAt(clusters, from))
    const to = changeEvents[index + 1] ?? lastEvent
    const lastPart = parts.at(-1)
    if (state === undefined) continue
    if (lastPart?.state === state && lastPart.to === from) lastPart.to = to
    else parts.push({ from, to, state })
  }
  return parts
}

function stateAt(
  storeId: number,
  replica: RecordedReplica | undefined,
  cluster: RecordedCluster | undefined,
): TrackState | undefined {
  if (replica === undefined || replica.isGone) return undefined
  const nodeState = cluster?.nodes.find(({ nodeId }) => nodeId === storeId)?.state
  if (nodeState === 'paused') return 'paused'
  if (nodeState !== undefined && isDown(nodeState)) return 'down'
  if (replica.role === 'leader') return 'leader'
  return replica.role === 'candidate' || replica.role === 'pre-candidate' ? 'candidate' : 'follower'
}

/** Whether a node is neither running nor paused. A starting node counts as down too. */
const isDown = (state: ClusterNodeState): boolean => state !== 'running' && state !== 'paused'

/** A notable event of a run, at which users want to stop. */
export interface NotableEvent {
  readonly event: number
  readonly kind: (typeof kindsByImportance)[number]
  /** The state of the replica after the event, if the event has changed one. */
  readonly replica?: RecordedReplica | undefined
  readonly message?: RecordedMessage | undefined
  /** The store that has started or ended. */
  readonly storeId?: number
  /** The text of an action. */
  readonly text?: string
  /** The time of an action. Actions at the same event can have different times. */
  readonly atMs?: number
  readonly answer?: LabResponse
}

/** The kinds of notable event, the most important first. */
const kindsByImportance = [
  ...(['violation', 'action', 'ended', 'restarted', 'answer', 'raft', 'lost', 'gone'] as const),
  ...(['committed', 'saved', 'added', 'sent', 'applied'] as const),
] as const

/** Lists the notable events of a branch in order. Among those at the same event number, the most important comes first. */
export function notableEventsOf(
  branch: LabBranch,
  region: RegionTimeline,
  messages: readonly RecordedMessage[],
  clusters: readonly RecordedCluster[],
): readonly NotableEvent[] {
  const notable: NotableEvent[] = branch.actions.map(({ event, atMs, text }) => ({ event, atMs, kind: 'action', text }))
  for (const { answer, text } of branch.actions) {
    if (answer !== undefined) notable.push({ event: answer.event, kind: 'answer', text, answer })
  }
  if (branch.violation !== undefined) notable.push({ event: branch.violation.event, kind: 'violation' })
  for (const states of region.byStore.values()) {
    for (const [index, replica] of states.entries()) {
      const kind = changeBetween(states[index - 1], replica)
      if (kind !== undefined) notable.push({ event: replica.at, kind, replica })
    }
  }
  for (const message of withoutRepeatedConfirmations(messages))
    notable.push({ event: message.sentAt, kind: 'sent', message })
  // The first start of an added store is not a restart.
  const endedStoreIds = new Set<number>()
  for (const [index, { at: event, nodes }] of clusters.entries()) {
    for (const { nodeId: storeId, state } of nodes) {
      const previousState = clusters[index - 1]?.nodes.find(({ nodeId }) => nodeId === storeId)?.state
      if (previousState === undefined || !region.byStore.has(storeId)) continue
      if (isDown(state) && !isDown(previousState)) {
        endedStoreIds.add(storeId)
        notable.push({ event, kind: 'ended', storeId })
      }
      if (isDown(previousState) && !isDown(state) && endedStoreIds.has(storeId))
        notable.push({ event, kind: 'restarted', storeId })
    }
  }
  return notable.sort((left, right) => left.event - right.event || rankOf(left) - rankOf(right))
}

const isConfirmation = (message: RecordedMessage | undefined) => message?.kind === 'saved' && !message.isRefusal

/** A store with a planted bug confirms an entry as it adds it. The commit that follows needs that confirmation as its cause. */
const rankOf = ({ kind, message }: NotableEvent): number =>
  isConfirmation(message) ? kindsByImportance.indexOf('added') - 0.5 : kindsByImportance.indexOf(kind)

/** A follower confirms an entry once more when it hears of the commit. That would look as if the commit had come first. */
function withoutRepeatedConfirmations(messages: readonly RecordedMessage[]): readonly RecordedMessage[] {
  const delivered = new Set<string>()
  return messages.filter((message) => {
    const key = [message.from, message.term, message.index].join()
    if (!isConfirmation(message)) return true
    if (delivered.has(key)) return false
    if (message.arrivedAt !== undefined) delivered.add(key)
    return true
  })
}

function changeBetween(before: RecordedReplica | undefined, now: RecordedReplica): NotableEvent['kind'] | undefined {
  if (now.isGone) return 'gone'
  if (now.event !== undefined) return 'raft'
  if (before === undefined || before.isGone) return undefined
  // A log can be shorter after a restart.
  if (now.lastIndex < before.lastIndex) return 'lost'
  if (now.role === 'leader' && now.committedIndex > before.committedIndex) return 'committed'
  if (now.lastIndex > before.lastIndex) return 'added'
  if (now.savedIndex > before.savedIndex) return 'saved'
  return now.appliedIndex > before.appliedIndex ? 'applied' : undefined
}

/** Splits a part of a track where two branches fork. `forkedAt` is undefined if none are compared. */
export function splitAtFork(
  part: TrackPart,
  forkedAt: number | undefined,
): ReadonlyArray<TrackPart & { readonly isSame: boolean }> {
  if (forkedAt === undefined || part.from >= forkedAt) return [{ ...part, isSame: false }]
  if (part.to <= forkedAt) return [{ ...part, isSame: true }]
  return [
    { ...part, to: forkedAt, isSame: true },
    { ...part, from: forkedAt, isSame: false },
  ]
}
