import { create } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { SeededRandom } from '#base/env'
import { SavedHourSchema, type SavedHour } from '#proto/sandbox/saved_cluster_pb'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import type { FakeRegion } from '#test/support/fake-dingodb/regions'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import type { Trouble } from '#test/support/fake-dingodb/troubles'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'
import { readSavedHour, toSavedHour } from '#tools/inspection/saved-cluster/saved-hour'
import { HOUR_MS, MAX_HOUR_EVENTS } from '#tools/inspection/timeline/common/last-hour'
import { newEvent, periodAt, type NewEvent } from '#tools/inspection/timeline/common/timeline-event'
import { FailureTracker } from '#tools/inspection/timeline/failure-tracker'
import type { Failure, Poll } from '#tools/inspection/timeline/find-failures'
import { Timeline } from '#tools/inspection/timeline/timeline'

/** A healthy cluster after its first overview. */
async function watched(trouble: Trouble = 'gc-off') {
  const world = await troubledCluster(trouble)
  const { clock, overviews, timeline } = world
  const events = () => timeline.lastHour()?.events ?? []
  const look = async (afterMs = 10_000) => {
    await clock.advance(afterMs)
    await clock.finish(overviews.read())
    return events().map(({ kind, name, nodeIds, count }) => `${kind} ${name ?? nodeIds.join()} ${count}`)
  }
  expect(await look()).toEqual([])
  return { ...world, events, look }
}

describe('the last hour of a remote cluster', () => {
  it('can be saved and read again in the middle of a poll', async () => {
    const { polls, timeline, begin, look } = await watched('store-down')
    await begin()
    await look()
    const saved: SavedHour[] = []
    vi.spyOn(polls.growth, 'update').mockImplementation(async () => void saved.push(toSavedHour(timeline.lastHour()!)))
    await look()
    expect(readSavedHour(saved[0]!).events).not.toEqual([])
  })

  it('keeps the worst of a failure, after its cause, with the cluster as it was then', async () => {
    const { cluster, clock, polls, begin, look, events } = await watched('two-stores-down')
    await begin()
    await look()
    await look()
    await cluster.start(cluster.store(20_002))
    await look()
    await cluster.start(cluster.store(20_003))
    const all = cluster.regions.size
    expect((await look()).filter((each) => !each.startsWith('led'))).toEqual([
      'store-down 20002 1',
      'store-down 20003 1',
      `no-leader  ${all}`,
    ])
    expect(events().filter(({ period }) => period.isLasting)).toEqual([])
    const past = await clock.finish(polls.past(events().find(({ kind }) => kind === 'no-leader')!.id))
    expect(past?.regions.concerns['no-leader']).toBe(all)
  })

  it.each([
    ['disk-nearly-full', 'short-of-disk 20002 1'],
    ['read-only-by-hand', 'forced-read-only  1'],
    ['store-unreachable', 'store-unreachable 20003 1'],
  ] as const)('has the trouble %s', async (trouble, event) => {
    const { begin, look } = await watched(trouble)
    await begin()
    for (let looks = 0; looks < 3; looks += 1) await look(19_000)
    expect(await look()).toEqual([event])
  })

  it('ends the failure of a store when its heartbeats resume, before this program has connected again', async () => {
    const { cluster, clock, begin, look, events } = await watched('store-down')
    await begin()
    await look(19_000)
    await cluster.start(cluster.store(20_003))
    cluster.store(20_003).behaviour = 'silent'
    await look()
    expect(events().filter(({ kind }) => kind !== 'led')).toMatchObject([
      { kind: 'store-down', period: { toMs: clock.wallTimeMs() } },
    ])
  })

  it('blames no store while the coordinators do not answer, and takes slow checks for no gap', async () => {
    const { cluster, clock, polls, look, events } = await watched()
    for (const node of cluster.nodes) await cluster.stop(node)
    await clock.finish(polls.recordCheck(() => clock.sleep(45_000).then(() => false)))
    await look()
    for (const node of cluster.nodes) await cluster.start(node)
    expect(await look()).toEqual(['no-coordinator  1'])
    expect(events()[0]?.period.toMs).toBe(clock.wallTimeMs())
    await clock.finish(polls.recordCheck(() => Promise.resolve(true)))
    expect(await look(25_000)).toContain('gap  1')
  })

  it('finds splits, merges and moves in the maps', async () => {
    const { cluster, look } = await watched()
    const regions = cluster.regions as Map<number, FakeRegion>
    const region = [...regions.values()].find(({ name }) => name.startsWith('T_'))!
    const { start, end } = region.range
    const middle = Uint8Array.of(...start, 0x80)
    region.range = { start, end: middle }
    regions.set(999_999, { ...region, id: 999_999, range: { start: middle, end } })
    await look()
    regions.delete(999_999)
    region.range = { start, end }
    await look()
    const [leaving = 0, coming = 0] = region.storeIds.filter((id) => id !== region.leaderStoreId)
    const without = (storeId: number) => region.storeIds.filter((id) => id !== storeId)
    region.storeIds = without(coming)
    await look()
    region.storeIds = [...region.storeIds, coming]
    await look()
    region.storeIds = without(leaving)
    expect(await look()).toEqual([
      expect.stringMatching(/^split \w+ 1$/),
      expect.stringMatching(/^merged \w+ 1$/),
      `replica-removed ${coming} 1`,
      `replica-added ${coming} 1`,
      `moved ${coming} 1`,
    ])
  })

  it('shows a time without overviews as a gap, and does not claim that a failure lasted through it', async () => {
    const { begin, look, events } = await watched()
    await begin()
    await look()
    expect(await look(600_000)).toEqual(['gc-stopped  1', 'gap  1', 'gc-stopped  1'])
    const [before, gap, after] = events()
    expect(before?.period).toMatchObject({ isLasting: false, toMs: undefined })
    expect(gap).toMatchObject({ atMs: before?.period.lastMs, period: { toMs: after?.atMs } })
    expect(after?.period).toMatchObject({ isLasting: true, afterMs: undefined })
  })

  it('is saved with the cluster', async () => {
    const { begin, look, timeline } = await watched()
    await begin()
    await look()
    await look(600_000)
    const lastHour = timeline.lastHour()!
    const options = { name: 'a', keysPerRegion: 0, hideKeys: false, lastHour }
    // Compressing takes real time.
    const cluster = await FakeDingoDB.open()
    onTestFinished(() => cluster.close())
    const { clock } = cluster
    const { bytes } = await saveCluster(cluster.client(), clock, options)
    expect(openSavedCluster(bytes, { clock, random: new SeededRandom(1) }).lastHour).toEqual({
      ...lastHour,
      events: lastHour.events.map((event, id) => ({ ...event, id, period: { ...event.period, hasPast: false } })),
    })
  })
})

describe('the last hour of a timeline', () => {
  const failure = (kind: Failure['kind'], given: Partial<Failure> = {}): Failure => ({
    kind,
    isOver: () => true,
    ...given,
  })
  const leaderless = (count: number) => (count === 0 ? [] : [failure('no-leader', { count, weight: count })])

  function recorded() {
    const timeline = new Timeline(new AbortController().signal)
    const tracker = new FailureTracker(timeline)
    timeline.commit(0)
    const poll = (atMs: number, failures: readonly Failure[]) => {
      tracker.record('nodes', failures, atMs, {} as Poll)
      timeline.commit(atMs)
    }
    const change = (kind: NewEvent['kind'], atMs: number, given: Partial<NewEvent>) => {
      timeline.add(newEvent(kind, atMs, { ...given, period: periodAt(atMs - 1, atMs) }))
      timeline.commit(atMs)
    }
    return { poll, change, events: () => timeline.lastHour()?.events ?? [] }
  }

  it('keeps the highest count of a failure, and lists it again when it returns', () => {
    const { poll, events } = recorded()
    for (const [at, count] of [0, 3, 54, 7, 0, 7, 0].entries()) poll(at * 2_000, leaderless(count))
    expect(events()).toMatchObject([
      { count: 54, atMs: 2_000, period: { hasVaried: true, afterMs: 0, lastMs: 6_000, toMs: 8_000 } },
      { count: 7, atMs: 10_000, period: { hasVaried: false, afterMs: 8_000, lastMs: 10_000, toMs: 12_000 } },
    ])
  })

  it('keeps the order of events if the clock is set back', () => {
    const { change, events } = recorded()
    change('created', 600_000, { name: 'first' })
    change('created', 10_000, { name: 'second' })
    expect(events().map(({ name }) => name)).toEqual(['first', 'second'])
  })

  it('joins similar changes, but not across the beginning of a failure', () => {
    const { poll, change, events } = recorded()
    const move = (atMs: number) => change('moved', atMs, { nodeIds: [1], regionIds: [7, 8], count: 2 })
    move(10)
    move(20)
    poll(30, leaderless(1))
    move(40)
    expect(events().map(({ kind, count }) => `${kind} ${count}`)).toEqual(['moved 4', 'no-leader 1', 'moved 2'])
  })

  it('names no store if one poll has found changes of many', () => {
    const { change, events } = recorded()
    for (const storeId of [1, 2, 3, 4]) change('moved', 10, { nodeIds: [storeId], regionIds: [storeId] })
    expect(events()).toMatchObject([{ kind: 'moved', count: 4, nodeIds: [], regionIds: [] }])
  })

  it('forgets what is older than an hour, but not what still fails', () => {
    const { poll, events } = recorded()
    poll(0, [failure('gc-stopped'), failure('read-only')])
    for (const atMs of [10, HOUR_MS + 20]) poll(atMs, [failure('gc-stopped')])
    expect(events()).toMatchObject([{ kind: 'gc-stopped' }])
  })

  it('keeps the worst of too many failures', () => {
    const { poll, events } = recorded()
    const stores = Array.from({ length: 500 }, (_, at) => failure('store-unreachable', { identity: String(at) }))
    poll(0, [...stores, failure('read-only')])
    expect(events()).toHaveLength(MAX_HOUR_EVENTS)
    expect(events().at(-1)?.kind).toBe('read-only')
  })
})

describe('the last hour in a file', () => {
  const event = { kind: 'split', subject: '', fromMs: 1, lastMs: 2 }
  const read = (events: ReadonlyArray<typeof event>) =>
    readSavedHour(create(SavedHourSchema, { untilMs: 5, events: [...events] })).events

  it('has the ids of stores and the names of tables in one field, as earlier releases have saved them', () => {
    const subjects = {
      'short-of-disk': '1, 2, 3 …',
      led: '20002',
      created: '2024',
      'coordinator-silent': '10.0.0.1:22001',
    }
    expect(read(Object.entries(subjects).map(([kind, subject]) => ({ ...event, kind, subject })))).toMatchObject([
      { nodeIds: [1, 2, 3], name: undefined },
      { nodeIds: [20_002], name: undefined },
      { nodeIds: [], name: '2024' },
      { nodeIds: [], name: '10.0.0.1:22001' },
    ])
  })

  it('is limited, and leaves out unknown kinds', () => {
    const events = read(Array.from({ length: 5_000 }, () => ({ ...event, subject: 'x'.repeat(1_000) })))
    expect([events.length, events[0]?.name?.length]).toEqual([MAX_HOUR_EVENTS, 200])
    expect(read([{ ...event, kind: '__proto__' }])).toEqual([])
  })

  it.each([NaN, -Infinity, 3])('is refused with an event that begins at %d and ends at 2', (fromMs) => {
    expect(() => read([{ ...event, fromMs }])).toThrow(expect.objectContaining({ code: 'SAVED_CLUSTER_DAMAGED' }))
  })
})
