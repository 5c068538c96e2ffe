import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, expect, it } from 'vitest'
import type { HistoryEvent } from '#app/session/cluster-history'
import { fromHistory, fromHour } from '#app/session/list-events'
import EventList from '#renderer/parts/events/EventList.vue'
import { useHistoryStore } from '#renderer/services/stores/history-store'
import { useLastHourStore } from '#renderer/services/stores/last-hour-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { someHourEvent } from '#test/renderer/support/hour-event'
import { answerEvents, someChange, someSplit } from '#test/renderer/support/region-changes'
import type { RegionHistoryEvent } from '#tools/inspection/regions/region-history'

let api: FakeApi
let changes: RegionHistoryEvent[]
beforeEach(() => {
  api = new FakeApi()
  changes = []
  answerEvents(api, () => changes)
})

const tiles = [someTile(80_001, { tableId: 1 }), someTile(80_002, { tableId: 2, storeIds: [20_002] })]

async function open(history: ReadonlyArray<Partial<HistoryEvent>>, props = {}) {
  const list = mount(EventList, { props, global: { plugins: [api.plugin()] } })
  useSessionStore().receive(someSession())
  useOverviewStore().receive(someOverview(tiles))
  const usual = { by: 'cluster', kind: 'leader-elected', nodeId: 20_002, links: [], regions: [] } as const
  for (const [at, event] of history.entries()) {
    useHistoryStore().receive({ ...usual, id: at, atMs: 1000 * (at + 1), ...event })
  }
  await flushPromises()
  return list
}
const sentences = (list: Awaited<ReturnType<typeof open>>) => list.findAll('.sentence').map((each) => each.text())
const regions = (...ids: number[]) => ids.map((regionId) => ({ regionId, term: 3 }))
const killed = { kind: 'node-killed', by: 'user', nodeId: 20_001 } as const

it('lists faults, elections and changes of regions together, newest first', async () => {
  changes = [someSplit(1500)]
  const list = await open([killed, { regions: regions(80_001) }])
  expect(sentences(list)).toEqual([
    'S2 was elected leader of region 80001 in term 3',
    'Region 80001 was split at people/m into 80003 and 80001, as you asked',
    'You killed S1',
  ])
  expect(list.findAll('li.user')).toHaveLength(2)
})

it('names the store in each job that deletes a region', async () => {
  const deletion = (jobId: number, storeId: number) =>
    someChange({ kind: 'delete', jobId, atMs: 1000 * jobId, before: { regionIds: [], storeIds: [storeId] } })
  changes = [deletion(2, 20_002), deletion(1, 20_001)]
  expect(sentences(await open([]))).toEqual(['Region 80001 was deleted from S2', 'Region 80001 was deleted from S1'])
})

it('counts an election as a part of the handover that ends after it', async () => {
  const sides = { before: { regionIds: [], storeIds: [20_001] }, after: { regionIds: [], storeIds: [20_002] } }
  changes = [someChange({ kind: 'leader', startedAtMs: 500, atMs: 1500, ...sides })]
  expect(sentences(await open([{ regions: regions(80_001) }]))).toHaveLength(1)
})

it('shows only the last step of an election', async () => {
  const lost = { kind: 'leader-lost', nodeId: 20_001, regions: regions(80_001, 80_002) } as const
  const list = await open([lost, { kind: 'election-started', regions: regions(80_001) }, { regions: regions(80_001) }])
  expect(sentences(list)).toEqual([
    'S2 was elected leader of region 80001 in term 3',
    'S1 no longer leads region 80002',
  ])
})

it('shows a handover and its election as one event', async () => {
  const side = (storeId: number) => ({ regionIds: [], storeIds: [storeId] })
  changes = [someChange({ kind: 'leader', jobId: 7, atMs: 900, before: side(20_001), after: side(20_002) })]
  const list = await open([{ regions: regions(80_001) }])
  expect(sentences(list)).toEqual(['S1 handed the leadership of region 80001 over to S2, as you asked'])
})

it.each([
  [{ regionId: 80_001 }, ['S2 was elected leader of term 3', 'You killed S1']],
  [{ tableId: 2 }, ['S2 was elected leader of region 80002 in term 3']],
  [{ nodeId: 20_001 }, ['You killed S1']],
  [{ untilMs: 1000 }, ['You killed S1']],
])('selects the events for %o', async (props, expected) => {
  expect(sentences(await open([killed, { regions: regions(80_001, 80_002) }], props))).toEqual(expected)
})

it('leaves out the faults from before a region was created', async () => {
  changes = [someChange({ kind: 'create', atMs: 1500, after: { regionIds: [], storeIds: [20_001] } })]
  expect(sentences(await open([killed], { regionId: 80_001 }))).toEqual(['Region 80001 was created on S1'])
})

it('lists the first election of a new region only in the events of that region', async () => {
  changes = [someSplit(500)]
  const elections = [{ regions: regions(80_003) }, { nodeId: 20_001, regions: regions(80_003) }]
  expect(sentences(await open(elections))).toEqual([
    'S1 was elected leader of region 80003 in term 3',
    expect.stringContaining('was split'),
  ])
  expect(sentences(await open(elections, { regionId: 80_003 }))).toHaveLength(3)
})

it('reads the failures of a remote store again after a poll', async () => {
  const list = await open([], { nodeId: 20_003 })
  const failure = someHourEvent({ id: 1, kind: 'store-down', subject: '20003' })
  api.answers.set('inspection.events', () => ({ events: [fromHour(failure)] }))
  useLastHourStore().receive({ sinceMs: 0, untilMs: 60_000, events: [failure] })
  await flushPromises()
  expect(list.get('li.alarm').text()).toContain('S3 does not answer')
})

it('does not say that a failed change was made', async () => {
  changes = [{ ...someSplit(1500), state: 'failed', error: 'No leader.' }]
  expect(sentences(await open([]))[0]).toMatch(/^Split region 80001 at people\/m\s+· failed\s+· No leader\.$/)
})

it('reads the changes again when the regions have changed, and not otherwise', async () => {
  const list = await open([])
  changes = [someSplit(1500)]
  useOverviewStore().receive(someOverview(tiles))
  await flushPromises()
  expect(list.text()).toContain('The program has seen no events yet.')
  useOverviewStore().receive(someOverview([...tiles, someTile(80_003)]))
  await flushPromises()
  expect(sentences(list)).toHaveLength(1)
})

it('says that changes may be missing if they cannot be read', async () => {
  const events = [fromHistory({ ...killed, id: 1, atMs: 0, links: [], regions: [] })]
  const error = { code: 'RPC_UNAVAILABLE', message: 'No answer.', details: {} }
  api.answers.set('inspection.events', () => ({ events, error }))
  const list = await open([])
  expect(list.text()).toContain('Splits, merges and moves may be missing.')
  expect(sentences(list)).toEqual(['You killed S1'])
})

it('shows older events on request', async () => {
  const list = await open(Array.from({ length: 51 }, () => killed))
  expect(list.get('button').text()).toBe('Show 1 older event')
  await list.get('button').trigger('click')
  expect(sentences(list)).toHaveLength(51)
})
