import { create } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SeededRandom } from '#base/env'
import { SavedHourSchema } from '#proto/sandbox/saved_cluster_pb'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import type { FakeRegion } from '#test/support/fake-dingodb/regions'
import { troubledCluster } from '#test/support/fake-dingodb/troubled-cluster'
import type { Trouble } from '#test/support/fake-dingodb/troubles'
import { HOUR_MS, MAX_HOUR_EVENTS } from '#tools/inspection/last-hour/common/last-hour'
import { createFailure } from '#tools/inspection/last-hour/find-failures'
import { HourLog } from '#tools/inspection/last-hour/hour-log'
import { openSavedCluster } from '#tools/inspection/saved-cluster/open-saved-cluster'
import { saveCluster } from '#tools/inspection/saved-cluster/save-cluster'
import { readSavedHour } from '#tools/inspection/saved-cluster/saved-hour'

/** A healthy cluster after its first overview. */
async function watched(trouble: Trouble = 'gc-off') {
  const world = await troubledCluster(trouble)
  const { clock, overviews } = world
  const events = () => overviews.lastHour.view()?.events ?? []
  const look = async (afterMs = 10_000) => {
    await clock.advance(afterMs)
    await clock.finish(overviews.read())
    return events().map(({ kind, subject, count }) => `${kind} ${subject} ${count}`)
  }
  expect(await look()).toEqual([])
  return { ...world, events, look }
}

describe('the last hour of a remote cluster', () => {
  it('keeps the worst of a failure, after its cause, with the cluster as it was then', async () => {
    const { cluster, clock, overviews, begin, look, events } = await watched('two-stores-down')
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
    expect(events().filter(({ isLasting }) => isLasting)).toEqual([])
    const past = await clock.finish(overviews.lastHour.past(events().find(({ kind }) => kind === 'no-leader')!.id))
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
      { kind: 'store-down', toMs: clock.wallTimeMs() },
    ])
  })

  it('blames no store while the coordinators do not answer, and takes slow checks for no gap', async () => {
    const { cluster, clock, overviews, look, events } = await watched()
    for (const node of cluster.nodes) await cluster.stop(node)
    await clock.finish(overviews.lastHour.recordCheck(() => clock.sleep(45_000).then(() => false)))
    await look()
    for (const node of cluster.nodes) await cluster.start(node)
    expect(await look()).toEqual(['no-coordinator  1'])
    expect(events()[0]?.toMs).toBe(clock.wallTimeMs())
    await clock.finish(overviews.lastHour.recordCheck(() => Promise.resolve(true)))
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
    expect(before).toMatchObject({ isLasting: false, toMs: undefined })
    expect(gap).toMatchObject({ fromMs: before?.lastMs, toMs: after?.fromMs })
    expect(after).toMatchObject({ isLasting: true, afterMs: undefined })
  })

  it('is saved with the cluster', async () => {
    const { begin, look, overviews } = await watched()
    await begin()
    await look()
    await look(600_000)
    const lastHour = overviews.lastHour.view()!
    const options = { name: 'a', keysPerRegion: 0, hideKeys: false, lastHour }
    // Compressing takes real time.
    const cluster = await FakeDingoDB.open()
    onTestFinished(() => cluster.close())
    const { clock } = cluster
    const { bytes } = await saveCluster(cluster.client(), clock, options)
    expect(openSavedCluster(bytes, { clock, random: new SeededRandom(1) }).lastHour).toEqual({
      ...lastHour,
      events: lastHour.events.map((event, id) => ({ ...event, id, hasPast: false })),
    })
  })
})

describe('HourLog', () => {
  const leaderless = (count: number) => (count === 0 ? [] : [createFailure('no-leader', { count, weight: count })])

  it('keeps the highest count of a failure, and lists it again when it returns', () => {
    const log = new HourLog(0)
    for (const [at, count] of [0, 3, 54, 7, 0, 7, 0].entries())
      log.recordFailures('regions', leaderless(count), at * 2_000)
    expect(log.view.events).toMatchObject([
      { count: 54, hasVaried: true, afterMs: 0, fromMs: 2_000, lastMs: 6_000, toMs: 8_000 },
      { count: 7, hasVaried: false, afterMs: 8_000, fromMs: 10_000, lastMs: 10_000, toMs: 12_000 },
    ])
  })

  it('keeps the order of events if the clock is set back', () => {
    const log = new HourLog(0)
    log.recordChanges([{ kind: 'created', subject: 'first', count: 1 }], 500_000, 600_000)
    log.recordChanges([{ kind: 'created', subject: 'second', count: 1 }], 600_000, 10_000)
    expect(log.view.events.map(({ subject }) => subject)).toEqual(['first', 'second'])
  })

  it('joins similar changes, but not across the beginning of a failure', () => {
    const log = new HourLog(0)
    const move = (atMs: number) => log.recordChanges([{ kind: 'moved', subject: '1', count: 2 }], atMs - 1, atMs)
    move(10)
    move(20)
    log.recordFailures('regions', leaderless(1), 30)
    move(40)
    expect(log.view.events.map(({ kind, count }) => `${kind} ${count}`)).toEqual(['moved 4', 'no-leader 1', 'moved 2'])
  })

  it('forgets what is older than an hour, but not what still fails', () => {
    const log = new HourLog(0)
    log.recordFailures('nodes', [createFailure('gc-stopped'), createFailure('read-only')], 0)
    for (const atMs of [10, HOUR_MS + 20]) log.recordFailures('nodes', [createFailure('gc-stopped')], atMs)
    expect(log.view.events).toMatchObject([{ kind: 'gc-stopped' }])
  })

  it('keeps the worst of too many failures', () => {
    const log = new HourLog(0)
    const stores = Array.from({ length: 500 }, (_, at) => createFailure('store-unreachable', { key: String(at) }))
    log.recordFailures('nodes', [...stores, createFailure('read-only')], 0)
    expect(log.view.events).toHaveLength(MAX_HOUR_EVENTS)
    expect(log.view.events.at(-1)?.kind).toBe('read-only')
  })
})

describe('the last hour in a file', () => {
  const event = { kind: 'split', fromMs: 1, lastMs: 2 }
  const read = (events: ReadonlyArray<typeof event>) =>
    readSavedHour(create(SavedHourSchema, { untilMs: 5, events: [...events] })).events

  it('is limited, and leaves out unknown kinds', () => {
    const events = read(Array.from({ length: 5_000 }, () => ({ ...event, subject: 'x'.repeat(1_000) })))
    expect([events.length, events[0]?.subject.length]).toEqual([MAX_HOUR_EVENTS, 200])
    expect(read([{ ...event, kind: '__proto__' }])).toEqual([])
  })

  it.each([NaN, -Infinity, 3])('is refused with an event that begins at %d and ends at 2', (fromMs) => {
    expect(() => read([{ ...event, fromMs }])).toThrow(expect.objectContaining({ code: 'SAVED_CLUSTER_DAMAGED' }))
  })
})
