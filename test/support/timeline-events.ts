import {
  newEvent,
  type EventJob,
  type EventKind,
  type EventPeriod,
  type NewEvent,
  type PolledEvent,
  type TimelineEvent,
} from '#tools/inspection/timeline/common/timeline-event'

/** An event of the log. By default, the user has done it to S1. */
export const someFault = (kind: EventKind, atMs: number, given: Partial<TimelineEvent> = {}): TimelineEvent => ({
  id: 1,
  ...newEvent(kind, atMs, { by: 'user', nodeIds: [20_001] }),
  ...given,
})

/** A step of an election in term 3. */
export function someElection(kind: EventKind, atMs: number, nodeId: number, ...regionIds: number[]): NewEvent {
  const terms = Object.fromEntries(regionIds.map((regionId) => [regionId, 3]))
  return newEvent(kind, atMs, { nodeIds: [nodeId], regionIds, terms, count: regionIds.length })
}

/** A compaction of two files into one, which drops 6,001 versions. */
export const someEngineJob = (given: Partial<NewEvent['engineJob']> = {}): NonNullable<NewEvent['engineJob']> => ({
  kind: 'compaction',
  columnFamily: 'default',
  isManual: false,
  endedAtMs: 1,
  inputFiles: [18, 20],
  outputFiles: [21],
  outputLevel: 6,
  outputBytes: 2_048,
  inputEntries: 12_000,
  outputEntries: 5_999,
  ...given,
})

/** A finished job of region 80001. */
export const someJob = (
  kind: EventKind,
  atMs: number,
  given: Partial<NewEvent> = {},
  job: Partial<EventJob> = {},
): NewEvent =>
  newEvent(kind, atMs, { regionIds: [80_001], job: { id: 7, state: 'done', fromNodeIds: [], ...job }, ...given })

/** A split of region 80001 that the user has asked for, and that creates region 80003. */
export const someSplit = (atMs: number, job: Partial<EventJob> = {}): NewEvent =>
  someJob('split', atMs, { by: 'user', regionIds: [80_001, 80_003], keyLabel: 'people/m' }, job)

/** By default, store 20001 was silent for 30 to 50 s. */
export const someFailure = (given: Partial<TimelineEvent> = {}, period: Partial<EventPeriod> = {}): PolledEvent => ({
  ...someFault('store-down', 10_000, { by: 'cluster', ...given }),
  period: { afterMs: 0, lastMs: 40_000, toMs: 50_000, isLasting: false, hasVaried: false, hasPast: true, ...period },
})
