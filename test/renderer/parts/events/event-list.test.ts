import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, expect, it } from 'vitest'
import EventList from '#renderer/parts/events/EventList.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTimelineStore } from '#renderer/services/stores/timeline-store'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { fakeTimeline } from '#test/renderer/support/fake-timeline'
import { someElection, someFailure, someFault, someJob, someSplit } from '#test/support/timeline-events'
import type { NewEvent } from '#tools/inspection/timeline/common/timeline-event'

let api: FakeApi
beforeEach(() => {
  api = new FakeApi()
})

const tiles = [someTile(80_001, { tableId: 1 }), someTile(80_002, { tableId: 2, storeIds: [20_002] })]

async function open(events: NewEvent[] | undefined, props = {}) {
  if (events !== undefined) fakeTimeline(api, events)
  const list = mount(EventList, { props, global: { plugins: [api.plugin()] } })
  useSessionStore().receive(someSession())
  useOverviewStore().receive(someOverview(tiles))
  await flushPromises()
  return list
}
const sentences = (list: Awaited<ReturnType<typeof open>>) => list.findAll('.sentence').map((each) => each.text())
const killed = someFault('node-killed', 1000)
const elected = (...regionIds: number[]) => someElection('led', 2000, 20_002, ...regionIds)

it('lists faults, elections and changes of regions together, newest first', async () => {
  const list = await open([killed, someSplit(1500), elected(80_001)])
  expect(sentences(list)).toEqual([
    'S2 was elected leader of region 80001 in term 3',
    'Region 80001 was split at people/m into 80003 and 80001, as you asked',
    'You killed S1',
  ])
  expect(list.findAll('li.user')).toHaveLength(2)
})

it.each(['closed', 'starting'] as const)('is empty as soon as the session is %s', async (phase) => {
  const list = await open([killed])
  useSessionStore().receive({ ...someSession(), phase })
  await flushPromises()
  expect(sentences(list)).toEqual([])
})

it('names the store in each job that deletes a region', async () => {
  const deletions = [20_001, 20_002].map((storeId) => someJob('region-deleted', 1000, { nodeIds: [storeId] }))
  expect(sentences(await open(deletions))).toEqual([
    'Region 80001 was deleted from S2',
    'Region 80001 was deleted from S1',
  ])
})

it('shows only the last step of an election', async () => {
  const lost = someElection('leader-lost', 1000, 20_001, 80_001, 80_002)
  expect(
    sentences(await open([lost, someElection('election-started', 1500, 20_002, 80_001), elected(80_001)])),
  ).toEqual(['S2 was elected leader of region 80001 in term 3', 'S1 no longer leads region 80002'])
})

it.each([1500, 2500])('shows a handover that ends at %i and its election as one event', async (atMs) => {
  const handover = someJob('led', atMs, { by: 'user', nodeIds: [20_002] }, { fromNodeIds: [20_001] })
  const events = [killed, handover, elected(80_001)].sort((left, right) => left.atMs - right.atMs)
  expect(sentences(await open(events))).toEqual([
    'S1 handed the leadership of region 80001 over to S2, as you asked',
    'You killed S1',
  ])
})

it.each([
  [{ regionId: 80_001 }, ['S2 was elected leader of term 3', 'You killed S1']],
  [{ tableId: 2 }, ['S2 was elected leader of region 80002 in term 3']],
  [{ nodeId: 20_001 }, ['You killed S1']],
  [{ untilMs: 1000 }, ['You killed S1']],
])('selects the events for %o', async (props, expected) => {
  expect(sentences(await open([killed, elected(80_001, 80_002)], props))).toEqual(expected)
})

it('leaves out the faults from before a region was created', async () => {
  const events = [killed, someJob('region-created', 1500, { nodeIds: [20_001] })]
  expect(sentences(await open(events, { regionId: 80_001 }))).toEqual(['Region 80001 was created on S1'])
})

it('lists the first election of a new region only in the events of that region', async () => {
  const events = [killed, someSplit(1500), elected(80_003), someElection('led', 3000, 20_001, 80_003)]
  expect(sentences(await open(events))).toEqual([
    'S1 was elected leader of region 80003 in term 3',
    expect.stringContaining('was split'),
    'You killed S1',
  ])
  expect(sentences(await open(events, { regionId: 80_003 }))).toHaveLength(3)
})

it('reads the failures of a remote store again after a poll', async () => {
  const events: NewEvent[] = []
  const list = await open(events, { nodeId: 20_003 })
  const failure = someFailure({ nodeIds: [20_003] })
  events.push(failure)
  useTimelineStore().receive({ lastHour: { sinceMs: 0, untilMs: 60_000, events: [failure] } })
  await flushPromises()
  expect(list.get('li.alarm').text()).toContain('S3 did not answer')
})

it('does not say that a failed change was made', async () => {
  const list = await open([someSplit(1500, { state: 'failed', error: 'No leader.' })])
  expect(sentences(list)[0]).toMatch(/^Split region 80001 at people\/m\s+· failed\s+· No leader\.$/)
})

it('reads the changes again when the regions have changed, and not otherwise', async () => {
  const events: NewEvent[] = []
  const list = await open(events)
  events.push(someSplit(1500))
  useOverviewStore().receive(someOverview(tiles))
  await flushPromises()
  expect(list.text()).toContain('The program has seen no events yet.')
  useOverviewStore().receive(someOverview([...tiles, someTile(80_003)]))
  await flushPromises()
  expect(sentences(list)).toHaveLength(1)
})

it('says that changes may be missing if they cannot be read', async () => {
  const error = { code: 'RPC_UNAVAILABLE', message: 'No answer.', details: {} }
  api.answers.set('inspection.events', () => ({ events: [killed], error }))
  const list = await open(undefined)
  expect(list.text()).toContain('Splits, merges and moves may be missing.')
  expect(sentences(list)).toEqual(['You killed S1'])
})

it('shows older events on request', async () => {
  const list = await open(Array.from({ length: 51 }, () => killed))
  expect(list.get('button').text()).toBe('Show 1 older event')
  await list.get('button').trigger('click')
  expect(sentences(list)).toHaveLength(51)
})
