import { flushPromises, mount } from '@vue/test-utils'
import type { Window as HappyWindow } from 'happy-dom'
import { beforeEach, expect, it } from 'vitest'
import type { App } from 'vue'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import StoresScreen from '#renderer/screens/stores/StoresScreen.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { useMetricsStore } from '#renderer/services/stores/metrics-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someOverview, someSession } from '#test/renderer/support/cluster-scene'
import { apiError, FakeApi } from '#test/renderer/support/fake-api'
import { keyBytes } from '#test/renderer/support/key-views'
import { someSample } from '#test/renderer/support/metrics-samples'
import { remoteSession } from '#test/renderer/support/remote-session'

const overview = someOverview([])
const { takenAtMs } = overview
const server = { takenAtMs, storeId: 20_001, serverAddress: 'a:1', raftAddress: 'a:2', hasCoordinators: false }
let api: FakeApi
beforeEach(() => {
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
})

async function open(address: string, session = remoteSession()) {
  await api.router.push(address)
  const install = (app: App) => {
    api.plugin().install(app)
    app.runWithContext(() => {
      useSessionStore(api.pinia).receive(session)
      useOverviewStore(api.pinia).receive(overview)
    })
  }
  const screen = mount(StoresScreen, { global: { plugins: [{ install }] } })
  await flushPromises()
  return screen
}
const inputsOf = (name: string) => api.calls.filter(({ procedure }) => procedure === name).map(({ input }) => input)

const noRecords = { takenAtMs, recordCount: 0, leaderCount: 0, matchCount: 0, offset: 0, records: [] }

it('Stores opens on the regions, and names their tables instead of stored bounds', async () => {
  const range = { start: keyBytes(1012, ''), end: keyBytes(1013, '') }
  const record = { range, bounds: ['r/1012', 'r/1013'], state: 'DELETED', earlierStates: [], role: 'none' }
  const records = ['orders', undefined].map((tableName, regionId) => {
    return { ...record, regionId, tableName, epoch: { confVersion: 1, version: 1 }, listing: 'absent' }
  })
  api.answers.set('inspection.storeRecords', () => ({ ...noRecords, recordCount: 2, matchCount: 2, records }))
  const text = (await open('/stores')).get('[role=grid]').text()
  expect(text).toMatch(/orders.*Unknown table, partition 1012/s)
  expect(text).not.toContain('r/1012')
})

it('Stores shows the name of a region that belongs to no table, as Regions does', async () => {
  const range = { start: keyBytes(0, ''), end: keyBytes(1, '') }
  const record = { regionId: 1001, name: 'meta[1001]', range, state: 'NORMAL', earlierStates: [], role: 'none' }
  const records = [{ ...record, epoch: { confVersion: 1, version: 1 }, listing: 'listed' }]
  api.answers.set('inspection.storeRecords', () => ({ ...noRecords, recordCount: 1, matchCount: 1, records }))
  expect((await open('/stores')).get('[role=grid]').text()).toContain('meta[1001]')
})

it('Stores does not call a store a leader once it no longer answers', async () => {
  const epoch = { confVersion: 1, version: 1 }
  const records = [{ regionId: 1, epoch, state: 'NORMAL', earlierStates: [], role: 'leader', listing: 'listed' }]
  api.answers.set('inspection.storeRecords', () => ({ ...noRecords, recordCount: 1, matchCount: 1, records }))
  const screen = await open('/stores')
  expect(screen.get('[role=grid]').text()).toContain('leader')
  api.answers.set('inspection.storeRecords', () => {
    throw apiError({ code: 'RPC_UNAVAILABLE', message: 'The store does not answer.', details: {} })
  })
  await runCommand('stores.refresh')
  await flushPromises()
  expect(screen.get('[role=grid]').text()).not.toContain('leader')
})

it('Stores has no Files for DingoDB, and says what is unknown without coordinators', async () => {
  api.answers.set('inspection.storeServer', () => ({ ...server, answer: { recordCount: 1_200, leaderCount: 1 } }))
  api.answers.set('inspection.storeRecords', () => ({ ...noRecords, recordCount: 1_200, leaderCount: 1 }))
  const screen = await open('/stores?view=files')
  expect(screen.get('h2').text()).toBe('S1 has records of 1,200 regions, and leads 1.')
  expect(screen.get('dl').text()).toContain('unknown without the coordinators')
  expect(screen.text()).not.toMatch(/Files|Coordinators/)
})

it('Stores has only Files for a coordinator', async () => {
  const screen = await open('/stores?store=22001', someSession())
  expect(screen.findAll('[role=radiogroup] label').map((tab) => tab.text())).toEqual(['Files'])
  expect(inputsOf('inspection.engine')).toEqual([{ nodeId: 22_001 }])
})

it('Stores lists each store with its state and its number of regions', async () => {
  const screen = await open('/stores?store=22001', someSession())
  expect(screen.get('nav a').text()).toMatch(/^S1\s*Running\s*0 regions$/)
})

it.each([
  ['node-disk-slow', 'Slow disk'],
  ['node-links-slow', 'Slow links'],
  ['node-cut-off', 'Cut off'],
  ['node-engine-failed', 'Engine failed'],
  ['node-lost-writes', 'Has a fault'],
] as const)('Stores does not call a store healthy that reports %s', async (kind, state) => {
  const screen = await open('/stores')
  const { storeId, serverAddress: address } = overview.stores[0]!
  useOverviewStore(api.pinia).receive({ ...overview, faults: [{ kind, reason: '', storeId, address }] })
  await flushPromises()
  expect(
    screen
      .findAll('nav a .condition')
      .slice(0, 2)
      .map((badge) => badge.text()),
  ).toEqual([state, 'Running'])
})

it.each([1440, 1000])('Stores shows a disk that the user has slowed, in a window of %d px', async (width) => {
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width })
  const screen = await open('/stores', { ...someSession(), slowDisks: [{ nodeId: 20_001, delayMs: 500 }] })
  expect(screen.get('.condition').text()).toBe('Slow disk')
})

it('Stores shows no other store in place of an unknown one', async () => {
  expect((await open('/stores?store=7')).text()).toContain('The store was not found')
})

it('Stores asks for the records that pass the filters, also if they change during a request', async () => {
  let respond: () => void = () => undefined
  const response = new Promise<void>((resolve) => (respond = resolve))
  const page = { takenAtMs, recordCount: 5, leaderCount: 0, unlistedCount: 2, matchCount: 0, offset: 0, records: [] }
  api.answers.set('inspection.storeRecords', () => response.then(() => page))
  const screen = await open('/stores?view=regions')
  await api.router.replace('/stores?view=regions&text=80&only=unlisted')
  await flushPromises()
  respond()
  await flushPromises()
  expect(inputsOf('inspection.storeRecords')).toMatchObject([{ text: '' }, { text: '80', onlyUnlisted: true }])
  expect(screen.text()).toContain('The coordinators lack 2 of them')
})

it.each([
  [1, 2],
  [10_000, 1],
])('Stores shows a timeline, and reads a list of %i commands %i times in 10 s', async (count, reads) => {
  api.answers.set('inspection.storeCommands', () => ({
    takenAtMs,
    count,
    matchCount: count,
    commands: [{ commandId: '5', jobId: 4, regionId: 3, type: 'CMD_SPLIT', description: 'Split', status: 'done' }],
    timelines: new Map([[4, [{ time: '2026-12-31 16:43:56.007', afterMs: 0, event: 'Applied' }]]]),
  }))
  const screen = await open('/stores?view=commands')
  expect(screen.get('aside').text()).toMatch(/16:43:56\.007 on the store's clock.*Applied/)
  for (const afterMs of [5_000, 10_000]) {
    useMetricsStore(api.pinia).receive(someSample(takenAtMs + afterMs))
    await flushPromises()
  }
  expect(inputsOf('inspection.storeCommands')).toHaveLength(reads)
})

it.each([false, true])("a store's badge leads to Stores (inside another link: %s)", async (nested) => {
  await mount(StoreBadge, { props: { storeId: 20_002, nested }, global: { plugins: [api.plugin()] } }).trigger('click')
  await flushPromises()
  expect(api.router.currentRoute.value.fullPath).toBe('/stores?store=20002')
})
