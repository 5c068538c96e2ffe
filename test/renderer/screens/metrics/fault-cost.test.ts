import { describe, expect, it } from 'vitest'
import { groupMarks, labelSides } from '#renderer/screens/metrics/chart-marks'
import { costOfLastFault, metricsOfPeriod } from '#renderer/screens/metrics/fault-cost'
import { someMethod, someSample, someStoreSample } from '#test/renderer/support/metrics-samples'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'

const START_MS = 1_000_000
const minute = { fromMs: START_MS, toMs: START_MS + 60_000 }

/** In order of their times, in seconds after the start. */
function history(
  ...events: ReadonlyArray<readonly [kind: TimelineEvent['kind'], seconds: number, regions?: number[]]>
) {
  return events.map(([kind, seconds, regions = []], at): TimelineEvent => ({
    id: at + 1,
    atMs: START_MS + seconds * 1000,
    by: regions.length === 0 ? 'user' : 'cluster',
    kind,
    nodeIds: [kind === 'led' ? 20002 : 20001],
    regionIds: regions,
    count: 1,
  }))
}

/** Every 250 ms, with 100 writes per second except in the given seconds. */
const samples = (stoppedFrom: number, stoppedTo: number) =>
  Array.from({ length: 240 }, (_none, at) => {
    const seconds = (at + 1) / 4
    const isStopped = seconds > stoppedFrom && seconds - 0.25 < stoppedTo
    const methods = [someMethod('KvPut', isStopped ? 8 : 100, isStopped ? { errorsPerSecond: 8 } : { p99Ms: 4 })]
    return { ...someSample(START_MS + seconds * 1000, [someStoreSample(20002, methods)]), intervalMs: 250 }
  })

it('does not lower the latency of a period when writes get so slow that most samples have only reads', () => {
  const slowDisk = Array.from({ length: 240 }, (_none, at) => {
    const methods = [
      someMethod('KvGet', 4, { p99Ms: 0.2 }),
      ...(at % 4 === 3 ? [someMethod('KvPut', 4, { p99Ms: 1_000 })] : []),
    ]
    return { ...someSample(START_MS + (at + 1) * 250, [someStoreSample(20002, methods)]), intervalMs: 250 }
  })
  expect(metricsOfPeriod(slowDisk, minute)).toMatchObject({ slowestMs: 1_000, lastingMs: 1_000 })
})

describe('the cost of a disturbance', () => {
  it.each([
    ['just before it', 2, history(['links-slowed', 24], ['disk-slowed', 25])],
    ['before its baseline', 1, history(['links-slowed', 2], ['disk-slowed', 25])],
    ['and ended before it', 1, history(['links-slowed', 20], ['links-repaired', 22], ['disk-slowed', 25])],
  ])('with a fault that began %s belongs to %i faults', (_when, faultCount, events) => {
    expect(costOfLastFault(samples(0, 0), events, minute)).toMatchObject({ faultCount })
  })

  it('compares writes before a store was killed, without a leader, with fewer stores, and after its return', () => {
    const events = history(
      ['led', -100, [7]],
      ['node-killed', 25],
      ['leader-lost', 25, [7]],
      ['led', 27, [7]],
      ['restarted', 45],
    )
    const cost = costOfLastFault(samples(25, 27), events, minute)
    expect(cost?.leaderless).toEqual({
      fromMs: START_MS + 25_000,
      toMs: START_MS + 27_000,
      regionCount: 1,
      isOver: true,
    })
    expect(cost?.phases).toMatchObject([
      { id: 'before', writesPerSecond: 100, errors: 0, slowestMs: 4 },
      { id: 'leaderless', writesPerSecond: 0, errors: 16 },
      { id: 'disturbed', writesPerSecond: 100, errors: 0, toMs: START_MS + 45_000 },
      { id: 'repaired', writesPerSecond: 100, errors: 0 },
    ])
  })

  it.each([
    ['node-killed', 22_002],
    ['node-killed', 20_003],
    ['node-paused', 20_003],
    ['links-cut', 22_002],
  ] as const)(
    'blames an election on the fault %s of the leader, and not on a later kill of node %d',
    (kind, nodeId) => {
      const lost = kind === 'node-killed' ? [['leader-lost', 25, [7]] as [TimelineEvent['kind'], number, number[]]] : []
      const events = history(['led', -100, [7]], [kind, 25], ...lost, ['node-killed', 26], ['led', 27, [7]]).map(
        (event, at) => ({
          ...event,
          nodeIds: at === 0 ? [20_001] : event.atMs === START_MS + 26_000 ? [nodeId] : event.nodeIds,
        }),
      )
      expect(costOfLastFault(samples(25, 27), events, minute)).toMatchObject({
        event: { kind, nodeIds: [20_001] },
        leaderless: { fromMs: START_MS + 25_000, toMs: START_MS + 27_000 },
      })
    },
  )

  it('does not count the time before the write load started', () => {
    const before = (loadStartedMs: number) =>
      costOfLastFault(samples(0, 20), history(['node-killed', 25]), minute, loadStartedMs)?.phases[0]?.writesPerSecond
    expect(before(0)).toBeCloseTo(25)
    expect(before(START_MS + 20_000)).toBe(100)
    expect(before(START_MS + 40_000)).toBeCloseTo(25)
  })

  it('does not count that time either if the load started after a repair', () => {
    const events = history(['node-killed', 5], ['restarted', 10])
    const phases = costOfLastFault(samples(0, 50), events, minute, START_MS + 50_000)?.phases
    expect(phases?.at(-1)).toMatchObject({ id: 'repaired', writesPerSecond: 100 })
  })

  it('counts a region as leaderless until the end if it has no new leader', () => {
    const events = history(['node-killed', 25], ['leader-lost', 25, [7, 8]], ['led', 27, [8]])
    const cost = costOfLastFault(samples(25, 60), events, minute)
    expect(cost?.leaderless).toMatchObject({ toMs: minute.toMs, regionCount: 1, isOver: false })
    expect(cost?.phases.map(({ id }) => id)).toEqual(['before', 'leaderless'])
  })

  it('notices a new leader even if the old one is cut off and does not know it', () => {
    const events = history(['led', -100, [7]], ['links-cut', 10], ['led', 12, [7]])
    expect(costOfLastFault([], events, minute)?.leaderless).toMatchObject({ toMs: START_MS + 12_000, isOver: true })
  })

  it('ignores new regions, later changes of leaders, and coordinators', () => {
    const events = history(
      ['led', -100, [7]],
      ['node-killed', 10],
      ['leader-lost', 10, [0]],
      ['led', 12, [9]],
      ['led', 50, [7]],
    )
    expect(costOfLastFault([], events, minute)?.leaderless).toBeUndefined()
  })

  it('takes the last disturbance in the selected period', () => {
    const events = history(['node-killed', 10], ['restarted', 20], ['node-paused', 40])
    expect(costOfLastFault([], events, minute)?.event.kind).toBe('node-paused')
    expect(costOfLastFault([], events, { ...minute, toMs: START_MS + 30_000 })?.event.kind).toBe('node-killed')
    expect(costOfLastFault([], events, { ...minute, fromMs: START_MS + 50_000 })).toBeUndefined()
  })
})

describe('marks', () => {
  it('groups marks that would overlap, and names the action of the user first', () => {
    const marks = [100, 103, 107, 200].map((leftPx) => ({ leftPx, label: '', isByUser: leftPx === 103 }))
    expect(groupMarks(marks).map((group) => group.map(({ leftPx }) => leftPx))).toEqual([[103, 100], [107], [200]])
  })

  it('places labels where they do not overlap, and leaves out those without room', () => {
    const sides = (...places: number[]) => {
      const marks = places.map((leftPx) => ({ leftPx, label: 'S1 killed', isByUser: false }))
      return labelSides(marks, 500)
    }
    expect(sides(200, 215, 375)).toEqual(['left', 'right', 'right'])
    expect(sides(200, 210, 220, 475)).toEqual(['left', undefined, 'right', 'left'])
  })

  it('finds room left of a mark at any fraction of a pixel', () => {
    const places = Array.from({ length: 200 }, (_none, at) => 470 + at / 7)
    const sides = places.map((leftPx) => labelSides([{ leftPx, label: 'S1 leads in people +1', isByUser: false }], 500))
    expect(new Set(sides.flat())).toEqual(new Set(['left']))
  })

  it('names what the user did, also where elections follow at once', () => {
    const marks = [
      { leftPx: 60, label: 'S3 leads', isByUser: false },
      { leftPx: 90, label: 'S3 killed', isByUser: true },
      { leftPx: 100, label: 'S2 leads', isByUser: false },
    ]
    expect(labelSides(marks, 500)).toEqual(['left', 'right', undefined])
  })
})
