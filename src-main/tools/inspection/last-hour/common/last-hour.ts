export const HOUR_MS = 3_600_000
/** The maximum number of events to keep. The limit applies separately to failures, changes and gaps. */
export const MAX_HOUR_EVENTS = 200

/** The kinds of failure, worst first. Saved clusters contain these names. */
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
/** The kinds of change, most notable first. Saved clusters contain these names. */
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
] as const
/** All kinds of event. A `gap` is a period in which the program did not watch the cluster. */
export const hourEventKinds = [...failureKinds, ...changeKinds, 'gap'] as const

export type FailureKind = (typeof failureKinds)[number]
export type ChangeKind = (typeof changeKinds)[number]
export type HourEventKind = (typeof hourEventKinds)[number]

/** A failure or change, without its times. */
export interface HourFinding<Kind extends HourEventKind = HourEventKind> {
  readonly kind: Kind
  /** The store ids, address or table name concerned. It is empty for the whole cluster or many subjects. */
  readonly subject: string
  /** The number of regions, tables or stores concerned. */
  readonly count: number
}

/**
 * A failure at its worst, similar changes, or a gap. The program only polls, so it knows two wall times in ms for each end: the
 * event began between `afterMs` and `fromMs`, and ended between `lastMs` and `toMs`.
 */
export interface HourEvent extends HourFinding {
  /** The id, which grows with each event. Unlike the times, it keeps the order if the clock is set back. */
  readonly id: number
  /** The time of the last poll before the event, or undefined if the event predates the first poll. */
  readonly afterMs: number | undefined
  readonly fromMs: number
  readonly lastMs: number
  /** The time of the first poll after the event. Changes have none, nor do failures that still last or ended in a gap. */
  readonly toMs: number | undefined
  readonly isLasting: boolean
  /** Whether `count` was lower at some time. */
  readonly hasVaried: boolean
  /** Whether `inspection.pastCluster` can return the cluster's state at the event's worst moment. */
  readonly hasPast: boolean
}

/** The failures and changes of a remote cluster in the last hour. Times are wall times in ms. */
export interface LastHour {
  /** The time at which the program began to watch the cluster. */
  readonly sinceMs: number
  /** The time at which the cluster was last observed. */
  readonly untilMs: number
  /** The events, oldest first. */
  readonly events: readonly HourEvent[]
}

export const isFailure = ({ kind }: HourFinding): boolean => failureKinds.some((candidate) => candidate === kind)
export const isChangeFinding = ({ kind }: HourFinding): boolean => changeKinds.some((candidate) => candidate === kind)

/** Compares events so that the worst come first, and among equally bad ones the newest. */
export const bySeverity = (one: HourEvent, other: HourEvent): number =>
  hourEventKinds.indexOf(one.kind) - hourEventKinds.indexOf(other.kind) ||
  other.count - one.count ||
  other.fromMs - one.fromMs

/**
 * Sorts events, oldest first. Beyond {@link MAX_HOUR_EVENTS}, drops the least serious failures and the oldest changes
 * and gaps.
 */
export function limitEvents<Event extends HourEvent>(events: readonly Event[]): Event[] {
  const byId = (one: Event, other: Event) => one.id - other.id
  const takeNewest = (group: Event[]) => group.sort(byId).slice(-MAX_HOUR_EVENTS)
  const failures = events.filter(isFailure)
  failures.sort((one, other) => Number(other.isLasting) - Number(one.isLasting) || bySeverity(one, other))
  return [
    ...failures.slice(0, MAX_HOUR_EVENTS),
    ...takeNewest(events.filter(isChangeFinding)),
    ...takeNewest(events.filter(({ kind }) => kind === 'gap')),
  ].sort(byId)
}
