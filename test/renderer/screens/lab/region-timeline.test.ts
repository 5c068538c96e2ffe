import { describe, expect, it } from 'vitest'
import { lastAt, notableEventsOf, RegionTimeline, trackOf } from '#renderer/screens/lab/region-timeline'
import type { LabBranch } from '#tools/lab/lab-view'
import type { RecordedCluster, RecordedMessage } from '#tools/lab/recording'
import { replica } from './recorded-replica'

const message = (sentAt: number, arrivedAt: number | undefined): RecordedMessage => ({
  kind: 'entries',
  from: 20_001,
  to: 20_002,
  index: 3,
  term: 2,
  isRefusal: false,
  sentAt,
  arrivedAt,
})

const cluster = (at: number, state: 'running' | 'killed'): RecordedCluster => ({
  at,
  nodes: [{ nodeId: 20_001, name: 'store-1', state }],
  cutLinks: [],
  delayedLinks: [],
  slowDisks: [],
  brokenDisks: [],
})

describe('RegionTimeline', () => {
  it('has the last state of each replica at an event, without those that were deleted', () => {
    const timeline = new RegionTimeline({
      regionId: 1001,
      replicas: [
        replica(10),
        replica(12, { storeId: 20_002 }),
        replica(20, { lastIndex: 3 }),
        replica(30, { isGone: true }),
      ],
      messages: [],
    })
    const lastIndexes = (event: number) =>
      [...timeline.at(event).replicas].map(([storeId, { lastIndex }]) => [storeId, lastIndex])
    expect(lastIndexes(9)).toEqual([])
    expect(lastIndexes(19)).toEqual([
      [20_001, 2],
      [20_002, 2],
    ])
    expect(lastIndexes(20)[0]).toEqual([20_001, 3])
    expect(lastIndexes(30)).toEqual([[20_002, 2]])
  })

  it('gives the same scene in any order of jumps, also across its checkpoints', () => {
    // Each store reports only once, so a change that a jump skips is missing from the scene.
    const replicas = Array.from({ length: 300 }, (_, at) => replica(at + 1, { storeId: at + 1 }))
    const events = [1, 63, 64, 65, 127, 128, 200, 256, 300]
    for (const jumps of [events, events.toReversed(), [65, 64, 200, 1, 128, 127, 300, 63, 256]]) {
      const timeline = new RegionTimeline({ regionId: 1001, replicas, messages: [] }, [cluster(150, 'killed')])
      for (const event of jumps) {
        const scene = timeline.at(event)
        expect([...scene.replicas.values()]).toEqual(replicas.slice(0, event))
        expect(scene.nodes.get(20_001)).toBe(event < 150 ? undefined : 'killed')
      }
    }
  })

  it('has messages from their sending until their arrival, and lost ones only at first', () => {
    const messages = [message(10, 14), message(11, undefined)]
    const timeline = new RegionTimeline({ regionId: 1001, replicas: [], messages })
    const sentAt = (event: number) => timeline.at(event).messages.map((each) => each.sentAt)
    expect([9, 10, 11, 13, 14].map(sentAt)).toEqual([[], [10], [11, 10], [10], []])
  })
})

it('finds the last item at or before an event', () => {
  const items = [{ at: 3 }, { at: 5 }, { at: 5 }, { at: 9 }]
  expect([2, 3, 6, 100].map((event) => items.indexOf(lastAt(items, event) ?? { at: 0 }))).toEqual([-1, 0, 2, 3])
})

it('knows the first message that a store sends to another one at an event', () => {
  const back = { ...message(20, 30), from: 20_002, to: 20_001 }
  const messages = [message(10, 30), back, message(20, 25), message(20, 30)]
  const region = new RegionTimeline({ regionId: 1001, replicas: [], messages })
  expect(messages.map((each) => region.isFirstOfEvent(each))).toEqual([true, true, true, false])
})

it('divides the time of a store by its role, and by whether it runs', () => {
  const moments = [replica(10), replica(20, { role: 'leader' }), replica(25, { role: 'leader', lastIndex: 3 })]
  const parts = trackOf(20_001, moments, [cluster(5, 'running'), cluster(30, 'killed')], 50)
  expect(parts).toEqual([
    { from: 10, to: 20, state: 'follower' },
    { from: 20, to: 30, state: 'leader' },
    { from: 30, to: 50, state: 'down' },
  ])
  expect(trackOf(20_001, moments, [cluster(5, 'running')], 18)).toEqual([{ from: 10, to: 18, state: 'follower' }])
})

it('lists what happened by event, the most important first', () => {
  const region = {
    regionId: 1001,
    replicas: [
      replica(10, { role: 'leader' }),
      replica(20, { role: 'leader', lastIndex: 3 }),
      replica(22, { role: 'leader', lastIndex: 3, savedIndex: 3 }),
      replica(25, { role: 'leader', lastIndex: 3, savedIndex: 3, committedIndex: 3 }),
      replica(26, { role: 'leader', lastIndex: 3, savedIndex: 3, committedIndex: 3, appliedIndex: 3 }),
    ],
    messages: [message(20, 24)],
  }
  const branch = {
    actions: [{ event: 20, atMs: 1, text: 'put people/ada 1', answer: undefined }],
    violation: { event: 25, check: 'linearizability', message: '', nodeId: 0, regionId: undefined },
  } as unknown as LabBranch
  const news = notableEventsOf(branch, new RegionTimeline(region), region.messages, [
    cluster(10, 'running'),
    cluster(24, 'killed'),
  ])
  expect(news.map(({ event, kind }) => `${event} ${kind}`)).toEqual([
    ...['20 action', '20 added', '20 sent', '22 saved', '24 ended', '25 violation', '25 committed', '26 applied'],
  ])
})

it('names a confirmation before the commit that it causes, and not again afterwards', () => {
  const confirmation = (sentAt: number) => ({ ...message(sentAt, sentAt + 1), kind: 'saved' }) as const
  const messages = [confirmation(20), confirmation(24)]
  const timeline = new RegionTimeline({
    regionId: 1001,
    replicas: [replica(10), replica(20, { lastIndex: 3 })],
    messages,
  })
  const news = notableEventsOf({ actions: [] } as unknown as LabBranch, timeline, messages, [])
  expect(news.map(({ event, kind }) => `${event} ${kind}`)).toEqual(['20 sent', '20 added'])
})
