import { groupBy } from '#base/collections'
import { bySeverity, isChange, isEngineJob, isFailure, type PolledEvent, type TimelineEvent } from './timeline-event'

export const HOUR_MS = 3_600_000
/** The maximum number of events in the last hour. The limit applies separately to failures, changes and gaps. */
export const MAX_HOUR_EVENTS = 200
/** The maximum number of stores or tables that are named for one kind of change in one poll. */
const MAX_SUBJECTS = 3
/** The time within which similar changes add up to one event, such as balancing moves. */
const MERGE_WINDOW_MS = 60_000
/** The longest span of one summary. Steady balancing would otherwise be one event without a useful time. */
const MAX_SUMMARY_SPAN_MS = 5 * 60_000

/** The wall times in ms at which the program began to poll a cluster, and last polled it. */
export interface WatchedPeriod {
  readonly sinceMs: number
  readonly untilMs: number
}

/** The failures and changes of a remote cluster in the last hour. */
export interface LastHour extends WatchedPeriod {
  /** The events, oldest first. Similar changes are one event, which names no regions. */
  readonly events: readonly PolledEvent[]
}

/** Sums up polled events, oldest first, for the last hour. */
export function summarizeHour(events: readonly PolledEvent[]): readonly PolledEvent[] {
  const subjectOf = ({ nodeIds, name }: TimelineEvent) => name ?? nodeIds.join()
  const sameKindAndPoll = groupBy(events.filter(isChange), ({ kind, atMs }) => `${kind} ${atMs}`).values()
  const unnamed = new Set([...sameKindAndPoll].filter((all) => new Set(all.map(subjectOf)).size > MAX_SUBJECTS).flat())
  const summaries: PolledEvent[] = []
  /** The positions of the summaries that can still grow, by their kind and subject. */
  const positions = new Map<string, number>()
  for (const event of events) {
    if (!isChange(event)) {
      // Never merge across a failure: earlier changes may be its cause, and later ones its effect.
      positions.clear()
      summaries.push(event)
      continue
    }
    const named = { ...event, regionIds: [], key: undefined }
    const change = unnamed.has(event) ? { ...named, nodeIds: [], name: undefined } : named
    const group = `${change.kind} ${subjectOf(change)}`
    const position = positions.get(group) ?? -1
    const last = summaries[position]
    if (last === undefined || !canAddUp(last, change)) positions.set(group, summaries.push(change) - 1)
    else {
      const lastMs = Math.max(last.period.lastMs, change.period.lastMs)
      summaries[position] = { ...last, count: last.count + change.count, period: { ...last.period, lastMs } }
    }
  }
  return limitEvents(summaries, MAX_HOUR_EVENTS)
}

const canAddUp = (summary: PolledEvent, { atMs }: PolledEvent): boolean =>
  atMs - summary.atMs <= MAX_SUMMARY_SPAN_MS && atMs - summary.period.lastMs < MERGE_WINDOW_MS

const MAX_LOGGED_EVENTS = 500
const MAX_ENGINE_JOBS = 200
/** The coordinators keep as many jobs. */
const MAX_JOBS = 1_000

/**
 * Drops the events beyond the limit of their source, so that thousands of changes cannot push out a failure. The oldest
 * go first; of failures, the least serious.
 */
export function limitEvents<Event extends TimelineEvent>(events: readonly Event[], maxPolledChanges: number): Event[] {
  const limits = {
    log: MAX_LOGGED_EVENTS,
    job: MAX_JOBS,
    engineJob: MAX_ENGINE_JOBS,
    change: maxPolledChanges,
    failure: MAX_HOUR_EVENTS,
    gap: MAX_HOUR_EVENTS,
  }
  const groups = groupBy(events, (event): keyof typeof limits => {
    if (isEngineJob(event)) return 'engineJob'
    if (event.period === undefined) return event.job === undefined ? 'log' : 'job'
    return isFailure(event) ? 'failure' : event.kind === 'gap' ? 'gap' : 'change'
  })
  const lastingRank = ({ period }: Event) => Number(period?.isLasting)
  groups.get('failure')?.sort((one, other) => lastingRank(one) - lastingRank(other) || bySeverity(other, one))
  const dropped = new Set([...groups].flatMap(([group, members]) => members.slice(0, -limits[group])))
  return events.filter((event) => !dropped.has(event))
}
