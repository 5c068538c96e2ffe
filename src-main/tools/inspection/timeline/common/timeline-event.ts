import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { DecisionView } from '#database/model/decision-view'
import type { EngineJob } from '#database/model/raw-engine-work'
import type { Sentences } from '#locales/text'

/** The id under which the coordinators' own Raft group reports its elections. */
export const COORDINATOR_GROUP_ID = 0

/** The failures that polls find, worst first. Each lasts for a period. */
export const failureKinds = [
  'no-coordinator',
  'coordinator-outage',
  'short-of-disk',
  'short-of-memory',
  'read-only',
  'forced-read-only',
  'timestamps-stalled',
  'rows-differ',
  'no-leader',
  'store-down',
  'coordinator-silent',
  'store-faulty',
  'coordinator-faulty',
  'store-stopped',
  'store-unreachable',
  'job-stuck',
  'timestamps-ahead',
  'gc-stopped',
  'safe-point-stuck',
  'switched-off',
] as const

/** The changes of nodes, tables (`created`, `deleted`) and regions, most notable first. */
export const changeKinds = [
  'restarted',
  'coordinator-elected',
  'joined',
  'deleted',
  'created',
  'moved',
  'split',
  'merged',
  'replica-removed',
  'replica-added',
  'led',
  'region-created',
  'region-deleted',
] as const

/** The faults, repairs, steps of elections and work of raw engines that only the program that runs the nodes can know. */
const ownClusterKinds = [
  'node-killed',
  'node-stopped',
  'node-paused',
  'node-resumed',
  'node-failed',
  'stalled',
  'links-cut',
  'links-slowed',
  'links-repaired',
  'disk-slowed',
  'disk-repaired',
  'warning',
  'election-started',
  'leader-lost',
  'flushed',
  'compacted',
  'reopened',
] as const

/**
 * All kinds of event. A `gap` is a period in which the program did not watch the cluster. Saved clusters and workspaces
 * contain these names, so they must not change.
 */
export const eventKinds = [...failureKinds, ...changeKinds, ...ownClusterKinds, 'gap'] as const

export type FailureKind = (typeof failureKinds)[number]
export type EventKind = (typeof eventKinds)[number]

/** An event of a cluster. It comes from a job if it has `job`, from polls if it has `period`, and otherwise from the log. */
export interface TimelineEvent {
  /** The id, which stays when the event is updated. The order of events is that of their list. */
  readonly id: number
  readonly kind: EventKind
  readonly by: 'user' | 'cluster'
  /** The wall time at which it happened, a poll first found it, or its job ended. It is 0 if it is unknown. */
  readonly atMs: number
  /** The nodes concerned. If a replica or the leadership has moved, this is the store that has got it. */
  readonly nodeIds: readonly number[]
  /** The regions concerned. The job of a split names the parent first, and that of a merge the source. */
  readonly regionIds: readonly number[]
  /** The number of regions, tables or stores concerned. A summary in the last hour has only this number. */
  readonly count: number
  /** The table's name, or the address of a coordinator. */
  readonly name?: string | undefined
  /** For a step of an election in the log, the term by region id. */
  readonly terms?: Readonly<Record<number, number>> | undefined
  /** The links that have changed, each in its new state. */
  readonly links?: ReadonlyArray<Readonly<{ from: number; to: number; isCut: boolean; delayMs: number }>> | undefined
  readonly warning?: Pick<SerializedSandboxError, 'message' | 'text' | 'advice'> | undefined
  /** The boundary that a split has made or a merge has removed, in hex. */
  readonly key?: string | undefined
  /** The key as users read it. It is added when the event is read, because its table may be unknown at first. */
  readonly keyLabel?: string | undefined
  /** The least time for which the threads of stalled nodes have done nothing, until `atMs`. */
  readonly stalledMs?: number | undefined
  /** The flush or compaction. An event that sums up several has none. */
  readonly engineJob?: EngineJob | undefined
  readonly job?: EventJob | undefined
  readonly period?: EventPeriod | undefined
}

/** The coordinators' job that makes a change. */
export interface EventJob {
  readonly id: number
  /** A cancelled job counts as failed. */
  readonly state: 'running' | 'done' | 'failed'
  /** The stores that lose the replica or the leadership to `nodeIds`. */
  readonly fromNodeIds: readonly number[]
  /** The reason for the last failed attempt. */
  readonly error?: Sentences | string | undefined
  /** The decision behind the job, if a scheduler of this program has started it. */
  readonly decision?: DecisionView | undefined
}

/** The wall times of the polls around an event. It began between `afterMs` and `atMs`, and ended between `lastMs` and `toMs`. */
export interface EventPeriod {
  /** The last poll before the event, or undefined if the event predates the first poll. */
  readonly afterMs: number | undefined
  /** The last poll that has found the event. */
  readonly lastMs: number
  /** The poll that has proved a failure to be over. A failure that lasts, or was lost in a gap, has none. */
  readonly toMs: number | undefined
  readonly isLasting: boolean
  /** Whether `count` was lower at some time. */
  readonly hasVaried: boolean
  /** Whether `inspection.pastCluster` can return the cluster's state at the event's worst moment. */
  readonly hasPast: boolean
}

/** An event that polls have found. */
export type PolledEvent = TimelineEvent & { readonly period: EventPeriod }

/** An event before it has an id. */
export type NewEvent = Omit<TimelineEvent, 'id'>

/** Creates an event. By default, the cluster has caused it, and it concerns one thing but no particular node or region. */
export const newEvent = (kind: EventKind, atMs: number, fields: Partial<NewEvent> = {}): NewEvent => ({
  kind,
  atMs,
  by: 'cluster',
  nodeIds: [],
  regionIds: [],
  count: 1,
  ...fields,
})

/** Returns the period of an event that only the poll at `atMs` has found so far. */
export const periodAt = (afterMs: number | undefined, atMs: number): EventPeriod => ({
  afterMs,
  lastMs: atMs,
  toMs: undefined,
  isLasting: false,
  hasVaried: false,
  hasPast: false,
})

type HasKind = Pick<TimelineEvent, 'kind'>

export const isPolled = (event: TimelineEvent): event is PolledEvent => event.period !== undefined
export const isFailure = ({ kind }: HasKind): boolean => failureKinds.some((each) => each === kind)
export const isChange = ({ kind }: HasKind): boolean => changeKinds.some((each) => each === kind)
export const isEngineJob = ({ kind }: HasKind): boolean => kind === 'flushed' || kind === 'compacted'
/** Whether an event is a flush or compaction that no user has asked for. A busy cluster has them all the time. */
export const isRoutine = (event: TimelineEvent): boolean => isEngineJob(event) && event.by !== 'user'

/** Whether an event reports a new leader, and is not the job of a handover. */
export const isElection = ({ kind, job }: TimelineEvent): boolean =>
  (kind === 'led' || kind === 'coordinator-elected') && job === undefined

/** Returns the emphasis of an event: `alarm` if something has failed, and otherwise `user` if the user has caused it. */
export function toneOf(event: TimelineEvent): 'plain' | 'user' | 'alarm' {
  const { kind, by, job } = event
  if (isFailure(event) || kind === 'node-failed' || kind === 'leader-lost' || job?.state === 'failed') return 'alarm'
  return by === 'user' ? 'user' : 'plain'
}

/** Compares events so that the worst come first, and among equally bad ones the newest. */
export const bySeverity = (one: TimelineEvent, other: TimelineEvent): number =>
  eventKinds.indexOf(one.kind) - eventKinds.indexOf(other.kind) || other.count - one.count || other.atMs - one.atMs
