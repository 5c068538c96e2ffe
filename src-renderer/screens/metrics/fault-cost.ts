import { maxOf } from '#base/collections'
import { nodeNameOf } from '#database/model/node-number'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import {
  COORDINATOR_GROUP_ID,
  type EventKind,
  type TimelineEvent,
} from '#tools/inspection/timeline/common/timeline-event'
import { totalsOf } from './cluster-totals'

/** A period of wall time, in ms. */
export interface Period {
  readonly fromMs: number
  readonly toMs: number
}

/** The aggregated metrics of a period. Rates and latencies are undefined if there are no samples. */
export interface PeriodMetrics {
  readonly writesPerSecond: number | undefined
  readonly errors: number | undefined
  /** The highest p99 of any sample, in ms. It is the top of the chart. */
  readonly slowestMs: number | undefined
  /** The p99 that lasted for half of the time, in ms. One slow sample does not change it, so it can show a slowdown. */
  readonly lastingMs: number | undefined
  /** The number of stores at the end of the period. */
  readonly storeCount: number
}

/** One phase of a fault, with its metrics. */
export interface Phase extends Period, PeriodMetrics {
  readonly id: 'before' | 'leaderless' | 'disturbed' | 'repaired'
}

/** The effects of a fault on the cluster's clients. */
export interface FaultCost {
  readonly event: TimelineEvent
  /** The number of faults, with this one, that began since the phase `before` and were in effect together. They share its slowdown. */
  readonly faultCount: number
  /** The period in which regions had no leader, and accepted no writes. */
  readonly leaderless: (Period & { readonly regionCount: number; readonly isOver: boolean }) | undefined
  /** The phases in order, without those that have not begun. */
  readonly phases: readonly Phase[]
}

/** The kinds of events that end each kind of fault. */
const repairs: Readonly<Partial<Record<EventKind, readonly EventKind[]>>> = {
  'node-killed': ['restarted'],
  'node-stopped': ['restarted'],
  'node-failed': ['restarted'],
  'node-paused': ['node-resumed', 'restarted'],
  'links-cut': ['links-repaired'],
  'links-slowed': ['links-repaired'],
  'disk-slowed': ['disk-repaired'],
}
/** The time after a fault within which a leader change is attributed to it. */
const CAUSED_WITHIN_MS = 30_000
/** The number of recent faults that can be the cause of an election. Each takes a pass through all events. */
const MAX_COMPARED_FAULTS = 10
/** The longest time between the job of a handover and its election. */
const HANDOVER_MS = 3_000
/** The length of the baseline phase before a fault. It fits a whole sample even in the one-hour view. */
const BASELINE_MS = 20_000

/**
 * Returns the events of the log since the cluster was last opened, oldest first. Opening has repaired the earlier faults. It leaves
 * out the elections of handovers, which are no cost of a fault.
 */
export function loggedSinceOpening(newestFirst: readonly TimelineEvent[]): readonly TimelineEvent[] {
  const events = newestFirst.toReversed()
  const handovers = events.filter(({ kind, job }) => kind === 'led' && job !== undefined && job.state !== 'failed')
  const isHandedOver = ({ kind, atMs, nodeIds: [nodeId] }: TimelineEvent, regionId: number) =>
    handovers.some(
      (each) =>
        each.regionIds[0] === regionId &&
        Math.abs(each.atMs - atMs) <= HANDOVER_MS &&
        (kind === 'leader-lost' ? each.job?.fromNodeIds : each.nodeIds)?.[0] === nodeId,
    )
  return events
    .slice(events.findLastIndex(({ kind }) => kind === 'reopened') + 1)
    .filter(({ job, period }) => (job ?? period) === undefined)
    .map((event) => ({ ...event, regionIds: event.regionIds.filter((id) => !isHandedOver(event, id)) }))
}

/** Returns the faults that no later event has ended. The events begin with the oldest. */
export const unrepairedFaults = (events: readonly TimelineEvent[]): readonly TimelineEvent[] =>
  events.filter((event) => repairs[event.kind] !== undefined && repairOf(event, events) === undefined)

const repairOf = (fault: TimelineEvent, events: readonly TimelineEvent[]): TimelineEvent | undefined =>
  events.find(
    ({ id, kind, nodeIds }) =>
      id > fault.id && repairs[fault.kind]?.includes(kind) && nodeIds.some((nodeId) => fault.nodeIds.includes(nodeId)),
  )

/**
 * Calculates the cost of the last fault in a period. If that has cost no leader, while regions were waiting for one because
 * of an earlier fault, it takes the earlier one. Returns undefined if there was no fault.
 * @param events The events of the log, oldest first, including those before the period.
 * @param loadStartedMs The start of the write load. The phase that contains it ignores the time before it.
 * @param regions The cluster's regions. A region without Raft has no elections, so the events do not name it.
 */
export function costOfLastFault(
  samples: readonly MetricsSample[],
  events: readonly TimelineEvent[],
  { fromMs, toMs }: Period,
  loadStartedMs = 0,
  regions: readonly RegionTile[] = [],
): FaultCost | undefined {
  const pastEvents = events.filter(({ atMs }) => atMs <= toMs)
  const leaderlessOf = (fault: TimelineEvent) => {
    const repairedMs = repairOf(fault, pastEvents)?.atMs
    const stoppedNodeId = fault.kind.startsWith('node-') ? fault.nodeIds[0] : undefined
    const strandedIds = regions.flatMap(({ regionId, hasRaft, storeIds, createdAtMs = 0 }) =>
      !hasRaft && storeIds[0] === stoppedNodeId && createdAtMs <= (repairedMs ?? toMs) ? regionId : [],
    )
    return leaderlessAfter(fault, pastEvents, strandedIds, repairedMs, toMs)
  }
  const faults = pastEvents.filter(({ kind, atMs }) => repairs[kind] !== undefined && atMs >= fromMs)
  const last = faults.at(-1)
  if (last === undefined) return undefined
  const event =
    faults.slice(-MAX_COMPARED_FAULTS).findLast((each) => (leaderlessOf(each)?.toMs ?? -1) >= last.atMs) ?? last
  const repair = repairOf(event, pastEvents)
  const leaderless = leaderlessOf(event)
  const settledMs = leaderless?.toMs ?? event.atMs
  const clampToLoadStart = (period: Period): Period =>
    loadStartedMs < period.toMs ? { ...period, fromMs: Math.max(period.fromMs, loadStartedMs) } : period
  const periods: ReadonlyArray<Period & { readonly id: Phase['id'] }> = [
    { id: 'before', fromMs: Math.max(fromMs, event.atMs - BASELINE_MS), toMs: event.atMs },
    { id: 'leaderless', fromMs: event.atMs, toMs: settledMs },
    { id: 'disturbed', fromMs: settledMs, toMs: repair?.atMs ?? toMs },
    { id: 'repaired', fromMs: Math.max(settledMs, repair?.atMs ?? toMs), toMs },
  ]
  const overlapping = faults.filter(
    (each) => each.atMs >= event.atMs - BASELINE_MS && (repairOf(each, pastEvents)?.atMs ?? Infinity) >= event.atMs,
  )
  return {
    event,
    faultCount: overlapping.length,
    leaderless,
    phases: periods
      .filter((period) => period.toMs > period.fromMs)
      .map((period) => ({ ...period, ...metricsOfPeriod(samples, clampToLoadStart(period)) })),
  }
}

/**
 * Returns the period from a fault until all regions that it left without a leader have a new one.
 * @param strandedIds The regions that have no leader until the fault is repaired.
 */
function leaderlessAfter(
  event: TimelineEvent,
  events: readonly TimelineEvent[],
  strandedIds: readonly number[],
  repairedMs: number | undefined,
  toMs: number,
): FaultCost['leaderless'] {
  // The regions' Raft groups need no coordinator.
  if (event.nodeIds.length > 0 && event.nodeIds.every((nodeId) => nodeNameOf(nodeId).startsWith('coordinator')))
    return undefined
  const untilMs = Math.min(repairedMs ?? toMs, event.atMs + CAUSED_WITHIN_MS)
  const previouslyLedRegions = regionsLedBefore(event, events)
  /** The time at which each affected region got a new leader, or undefined if it has none yet. */
  const electedAtByRegion = new Map(strandedIds.map((regionId) => [regionId, repairedMs]))
  for (const { id, kind, atMs, regionIds } of events) {
    for (const regionId of regionIds) {
      if (regionId === COORDINATOR_GROUP_ID || id < event.id) continue
      if (kind === 'leader-lost') {
        if (atMs <= untilMs && !electedAtByRegion.has(regionId)) electedAtByRegion.set(regionId, undefined)
      } else if (kind === 'led') {
        // Followers elect a new leader before a disconnected leader notices its loss.
        const isCaused = electedAtByRegion.has(regionId) || (atMs <= untilMs && previouslyLedRegions.has(regionId))
        if (isCaused && electedAtByRegion.get(regionId) === undefined) electedAtByRegion.set(regionId, atMs)
      }
    }
  }
  if (electedAtByRegion.size === 0) return undefined
  const electionTimes = [...electedAtByRegion.values()]
  const isOver = !electionTimes.includes(undefined)
  const endMs = isOver ? maxOf(electionTimes.map((atMs) => atMs ?? toMs)) : toMs
  // If some regions had to wait for the repair, the period is theirs. The others have had a leader for most of it.
  const waitingCount = electionTimes.filter((atMs = Infinity) => atMs >= (repairedMs ?? Infinity)).length
  return { fromMs: event.atMs, toMs: endMs, regionCount: waitingCount || electionTimes.length, isOver }
}

/** Returns the regions that had a working leader when a fault began. The others cannot have lost theirs through it. */
function regionsLedBefore(fault: TimelineEvent, events: readonly TimelineEvent[]): ReadonlySet<number> {
  const earlier = events.filter(({ id }) => id < fault.id)
  const leaders = new Map<number, number | undefined>()
  for (const { kind, regionIds, nodeIds } of earlier) {
    if (kind === 'led') for (const regionId of regionIds) leaders.set(regionId, nodeIds[0])
    if (kind === 'leader-lost') for (const regionId of regionIds) leaders.delete(regionId)
  }
  // A paused leader cannot report that it no longer leads.
  const pausedIds = unrepairedFaults(earlier).flatMap(({ kind, nodeIds }) => (kind === 'node-paused' ? nodeIds : []))
  return new Set([...leaders].flatMap(([regionId, nodeId = 0]) => (pausedIds.includes(nodeId) ? [] : regionId)))
}

const disturbingChanges = ['split', 'merged', 'moved', 'led'] as const
/** A kind of region change that can briefly cause client errors. */
export type DisturbingChange = (typeof disturbingChanges)[number]
/** The time after a change during which clients may get errors, until they have fetched the new route. */
const ERRORS_WITHIN_MS = 5_000

/** Returns the kind of change during which all errors of a period occurred; undefined if there is no such kind. */
export function changeDuringErrors(
  samples: readonly MetricsSample[],
  events: readonly TimelineEvent[],
  { fromMs, toMs }: Period,
): DisturbingChange | undefined {
  const samplesWithErrors = samples.filter(
    (sample) => sample.atMs > fromMs && sample.atMs <= toMs && (totalsOf(sample).errorsPerSecond ?? 0) > 0,
  )
  if (samplesWithErrors.length === 0) return undefined
  return disturbingChanges.find((kind) => {
    const timesMs = events.flatMap((event) => (event.job !== undefined && event.kind === kind ? event.atMs : []))
    return samplesWithErrors.every(({ atMs, intervalMs }) =>
      timesMs.some((changedMs) => changedMs <= atMs && atMs - intervalMs < changedMs + ERRORS_WITHIN_MS),
    )
  })
}

/** Aggregates the metrics of the samples that are completely inside a period. */
export function metricsOfPeriod(samples: readonly MetricsSample[], { fromMs, toMs }: Period): PeriodMetrics {
  const periodSamples = samples.filter(({ atMs, intervalMs }) => atMs - intervalMs >= fromMs && atMs <= toMs)
  const totals = periodSamples.map((sample) => ({ ...totalsOf(sample), seconds: sample.intervalMs / 1000 }))
  const known = totals.filter(({ writesPerSecond }) => writesPerSecond !== undefined)
  const seconds = sum(known.map((sampleTotals) => sampleTotals.seconds))
  const latenciesMs = latenciesInFlight(totals).sort((left, right) => left - right)
  return {
    writesPerSecond:
      seconds === 0 ? undefined : sum(known.map((each) => (each.writesPerSecond ?? 0) * each.seconds)) / seconds,
    errors: seconds === 0 ? undefined : sum(known.map((each) => (each.errorsPerSecond ?? 0) * each.seconds)),
    slowestMs: latenciesMs.at(-1),
    lastingMs: latenciesMs[Math.floor(latenciesMs.length / 2)],
    storeCount: periodSamples.at(-1)?.stores.length ?? 0,
  }
}

/**
 * Returns the latency of each sample that has one. A slow request counts in all samples through which it has waited. It ends in
 * only one of them, and the others have just the quick reads, so that a slow disk would seem to lower the latency.
 */
function latenciesInFlight(totals: ReadonlyArray<{ slowestMs: number | undefined; seconds: number }>): number[] {
  let waiting: Array<{ latencyMs: number; remainingMs: number }> = []
  return totals.toReversed().flatMap(({ slowestMs, seconds }) => {
    if (slowestMs !== undefined) waiting.push({ latencyMs: slowestMs, remainingMs: slowestMs })
    const latenciesMs = waiting.map(({ latencyMs }) => latencyMs)
    for (const request of waiting) request.remainingMs -= seconds * 1000
    waiting = waiting.filter(({ remainingMs }) => remainingMs > 0)
    return latenciesMs.length === 0 ? [] : maxOf(latenciesMs)
  })
}

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0)
