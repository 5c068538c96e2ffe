import { DOMWrapper, flushPromises, mount } from '@vue/test-utils'
import { beforeEach, expect, it, vi } from 'vitest'
import { defineComponent, h, KeepAlive, ref, type Component } from 'vue'
import { SandboxError } from '#base/errors/sandbox-error'
import type { PausedOperation } from '#database/tracing/tracing-views'
import { text } from '#renderer/locales/text'
import { useRegionChangeStore } from '#renderer/parts/regions/region-change-store'
import SplitDialog from '#renderer/parts/regions/SplitDialog.vue'
import RegionsScreen from '#renderer/screens/regions/RegionsScreen.vue'
import type { Language } from '#renderer/services/i18n/i18n'
import { notice } from '#renderer/services/notice'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import NoticeCard from '#renderer/shell/NoticeCard.vue'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { remoteSession } from '#test/renderer/support/remote-session'
import { someTracing } from '#test/renderer/support/some-trace'
import type { RegionJob, RegionChangeStep } from '#tools/inspection/changes/region-change'
import { someDetail, someFields } from './some-detail'

const step = (kind: RegionChangeStep['kind'], state: RegionChangeStep['state']): RegionChangeStep => ({
  kind,
  state,
  regionId: 80_001,
  otherRegionId: 80_002,
  storeIds: [20_004],
})
const someChange = (given: Partial<RegionJob>): RegionJob => ({
  jobId: 7,
  regionId: 80_001,
  isFinished: false,
  hasFailed: false,
  error: undefined,
  steps: [],
  ...given,
})

interface HappyWindow {
  readonly happyDOM: { setViewport(size: { width: number }): void }
}

let api: FakeApi
beforeEach(() => {
  // The list of regions needs room.
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1440 })
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  api = new FakeApi()
  api.answers.set('inspection.regionDetail', () => ({
    ...someDetail({}, [someFields(), someFields(), someFields()]),
    neighbours: { left: undefined, right: 80_002 },
  }))
  api.answers.set('inspection.overview', () => someOverview([someTile(80_001), someTile(80_002)]))
  notice.value = undefined
  return () => {
    document.body.innerHTML = ''
    vi.useRealTimers()
  }
})

async function open(
  session = someSession(),
  language: Language = 'en',
  address = '/regions/80001',
  tab: Component = RegionsScreen,
) {
  await api.router.push(address)
  const screen = mount(tab, { global: { plugins: [api.plugin(language)] }, attachTo: document.body })
  useSessionStore(api.pinia).receive(session)
  useOverviewStore(api.pinia).receive(someOverview([someTile(80_001), someTile(80_002)]))
  await flushPromises()
  return screen
}

const click = async (selector: string, label: RegExp) => {
  const found = [...document.querySelectorAll<HTMLElement>(selector)].filter((each) => label.test(each.textContent))
  if (found[0] === undefined) throw new Error(`There is no ${String(label)}.`)
  found[0].click()
  await flushPromises()
}
async function choose(item: RegExp) {
  const button = [...document.querySelectorAll('button')].find(({ textContent }) => textContent === 'Change')
  button?.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }))
  await flushPromises()
  await click('[role=menuitem]', item)
}
const lastCall = (router: string) => api.calls.findLast(({ procedure }) => procedure.startsWith(router))

it('splits a region in the middle, and shows what the step waits for until it is done', async () => {
  const screen = await open()
  api.answers.set('regions.split', () => someChange({ steps: [step('split', 'running')] }))
  await choose(/^Split/)
  await click('[role=dialog] button', /^Split$/)
  expect(lastCall('regions')).toEqual({ procedure: 'regions.split', input: { regionId: 80_001 } })
  expect(screen.get('section.change').text()).toMatch(
    /Splitting region 80001.*Waiting until region 80002 has a leader/s,
  )

  const warnings = [{ id: 'regionErrors.rowsNotChecked', parameters: { region: 80_002 } }] as const
  api.answers.set('regions.change', () => someChange({ isFinished: true, steps: [step('split', 'done')], warnings }))
  await vi.advanceTimersByTimeAsync(1_000)
  await flushPromises()
  expect(screen.get('section.change').text()).toMatch(/Region 80001 was split.*region 80002 were not checked/s)
  expect(api.calls.filter(({ procedure }) => procedure === 'regions.change')).toHaveLength(1)
})

it('splits a region with vectors only at a valid id', async () => {
  api.answers.set('regions.split', () => someChange({}))
  const props = { regionId: 80_001, hasTable: true, hasIds: true, open: false }
  await mount(SplitDialog, { props, global: { plugins: [api.plugin()] }, attachTo: document.body }).setProps({
    open: true,
  })
  await flushPromises()
  await new DOMWrapper(document.querySelector<HTMLInputElement>('[role=dialog] [value=key]')).setValue()
  const field = new DOMWrapper(document.querySelector<HTMLInputElement>('[role=dialog] input[type=text]'))
  await field.setValue('1,000')
  await click('[role=dialog] button', /^Split$/)
  expect(document.querySelector('[role=dialog]')?.textContent).toContain('not "1,000"')
  await field.setValue(' 1000 ')
  await click('[role=dialog] button', /^Split$/)
  expect(api.calls.filter(({ procedure }) => procedure === 'regions.split')).toMatchObject([{ input: { key: '1000' } }])
})

it('keeps showing the region when its new first part comes before it', async () => {
  const screen = await open(someSession(), 'en', '/regions')
  const keys = { from: 'm', to: '' }
  useOverviewStore(api.pinia).receive(
    someOverview([someTile(80_001, { keys }), someTile(80_004, { keys: { from: '', to: 'm' } })]),
  )
  await flushPromises()
  expect(screen.findAll('nav a').map((link) => link.text())).toEqual([
    'All regions2',
    '80004before mS1',
    '80001from mS1',
  ])
  expect(screen.get('nav [aria-current]').text()).toBe('80001from mS1')
})

it('merges a region with a neighbour, and then shows that neighbour', async () => {
  await open()
  const done = [step('freeze', 'done'), step('merge', 'done')]
  api.answers.set('regions.merge', () => someChange({ isFinished: true, steps: done }))
  await choose(/region after/)
  await click('[role=dialog] button', /^Merge$/)
  expect(lastCall('regions')).toEqual({ procedure: 'regions.merge', input: { regionId: 80_001, targetId: 80_002 } })
  expect(api.router.currentRoute.value.path).toBe('/regions/80002')
})

it('shows the neighbour only when the user returns, if a merge ends while another screen is visible', async () => {
  const isShown = ref(true)
  const tab = defineComponent(() => () => h(KeepAlive, () => (isShown.value ? h(RegionsScreen) : undefined)))
  await open(someSession(), 'en', '/regions/80001', tab)
  api.answers.set('regions.merge', () => someChange({ steps: [step('freeze', 'running')] }))
  await choose(/region after/)
  await click('[role=dialog] button', /^Merge$/)
  isShown.value = false
  await api.router.push('/metrics')
  api.answers.set('regions.change', () => someChange({ isFinished: true, steps: [step('merge', 'done')] }))
  await vi.advanceTimersByTimeAsync(1_000)
  await flushPromises()
  expect(api.router.currentRoute.value.path).toBe('/metrics')
  await api.router.push('/regions/80001')
  isShown.value = true
  await flushPromises()
  expect(api.router.currentRoute.value.path).toBe('/regions/80002')
})

it('offers to add a store when all have a replica, and then moves a follower there', async () => {
  await open()
  await choose(/^Move/)
  const dialog = document.querySelector('[role=dialog]')
  expect(dialog?.textContent).toMatch(/Every store already has a replica.*Add a store/s)

  const overview = someOverview([someTile(80_001), someTile(80_002)])
  const [first] = overview.stores
  useOverviewStore(api.pinia).receive({
    ...overview,
    stores: [...overview.stores, { ...first!, storeId: 20_004, name: 'S4' }],
  })
  await flushPromises()
  api.answers.set('regions.move', () => someChange({ steps: [step('create', 'running')] }))
  await click('[role=dialog] button', /^Move$/)
  expect(lastCall('regions')?.input).toEqual({ regionId: 80_001, from: 20_003, to: 20_004 })
})

it('reports why the cluster refuses a change, until it accepts one', async () => {
  await open()
  const notices = mount(NoticeCard, { global: { plugins: [api.plugin()] } })
  await choose(/^Split/)
  await click('[role=dialog] button', /^Split$/)
  expect(notices.text()).toContain('The region was not split')
  api.answers.set('regions.split', () => someChange({}))
  await choose(/^Split/)
  await click('[role=dialog] button', /^Split$/)
  expect(notices.text()).not.toContain('The region was not split')
})

it('offers no changes while a cluster is read-only', async () => {
  const session = someSession()
  const screen = await open({ ...session, capabilities: { ...session.capabilities, write: false } })
  expect(screen.findAll('button').map((button) => button.text())).not.toContain('Change')
})

it('moves a replica by keyboard to a store without one', async () => {
  await open(someSession(), 'en', '/regions/80001')
  const overview = someOverview([someTile(80_001)])
  const [first] = overview.stores
  useOverviewStore(api.pinia).receive({
    ...overview,
    stores: [...overview.stores, { ...first!, storeId: 20_004, name: 'S4' }],
  })
  await flushPromises()
  const places = 'section[aria-label="Stores with a replica"] button'
  expect(document.querySelectorAll(`${places}[tabindex="0"]`)).toHaveLength(1)
  // A store without a replica has nothing to move.
  await click(places, /No replica/)
  expect(document.querySelector('[role=dialog]')).toBeNull()
  await click(places, /Leader/)
  await click(places, /No replica/)
  api.answers.set('regions.move', () => someChange({ steps: [step('create', 'running')] }))
  await click('[role=dialog] button', /^Move$/)
  expect(lastCall('regions')?.input).toEqual({ regionId: 80_001, from: 20_001, to: 20_004 })
})

it('names the stores of DingoDB by their ids where a replica is dragged', async () => {
  await open(writableRemote())
  const overview = someOverview([someTile(80_001)])
  const withFreeStore = [...overview.stores, { ...overview.stores[0]!, storeId: 20_004 }]
  const stores = withFreeStore.map((store) => ({ ...store, name: String(store.storeId) }))
  useOverviewStore(api.pinia).receive({ ...overview, stores, hasOwnNodes: false })
  await flushPromises()
  const marks = document.querySelectorAll('section[aria-label="Stores with a replica"] .store-mark')
  expect(Array.from(marks, (mark) => mark.textContent)).toEqual(['20001', '20002', '20003', '20004'])
})

it('makes a change step by step on Live', async () => {
  await open()
  api.answers.set('regions.step', () => ({ traceId: 'a1' }))
  await choose(/^Split/)
  await click('[role=dialog] button', /^Step by step$/)
  expect(lastCall('regions')?.input).toEqual({ kind: 'split', regionId: 80_001 })
  expect(api.router.currentRoute.value.fullPath).toBe('/live?trace=a1')
})

it('resumes a paused request before a change in steps, which would wait for it', async () => {
  await open()
  const pause = { pauseId: 'p', stageId: '0.1', stage: 'client.kvPut', nodeId: 0 } as PausedOperation
  useTracingStore().receive(someTracing({ pauses: [pause] }))
  api.answers.set('tracing.continueAll', () => undefined)
  api.answers.set('regions.step', () => ({ traceId: 'a1' }))
  await choose(/^Split/)
  await click('[role=dialog] button', /^Step by step$/)
  const names = api.calls.map(({ procedure }) => procedure).filter((name) => /continueAll|step$/.test(name))
  expect(names).toEqual(['tracing.continueAll', 'regions.step'])
})

function writableRemote() {
  const session = remoteSession()
  return { ...session, capabilities: { ...session.capabilities, write: true } }
}

it('says what a cancelled split leaves behind in DingoDB, and cleans it up', async () => {
  const screen = await open(writableRemote())
  const steps = [step('create', 'running'), step('split', 'waiting')]
  const remains = text('regionErrors.remains.orphan', { region: 80_001, orphan: 80_002 })
  api.answers.set('regions.split', () => someChange({ steps }))
  api.answers.set('regions.planCancel', () => ({ isUndone: false, remains, orphanId: 80_002 }))
  api.answers.set('regions.cancel', () => someChange({ steps, isFinished: true, hasFailed: true }))
  await choose(/^Split/)
  await click('[role=dialog] button', /^Split$/)
  await click('section.change button', /^Cancel the change/)
  expect(document.querySelector('[role=dialog]')?.textContent).toContain('the new region 80002 stays behind')
  await click('[role=dialog] button', /^Cancel the change/)
  expect(lastCall('regions')).toEqual({ procedure: 'regions.cancel', input: { jobId: 7, cleanUp: true } })
  expect(screen.get('section.change').text()).toContain('Region 80001 was not split')
})

it('offers to force a transfer in a remote cluster, and says if its rows were not checked', async () => {
  await open(writableRemote())
  api.answers.set('regions.transfer', () => [{ id: 'regionErrors.rowsNotChecked', parameters: { region: 80_001 } }])
  await choose(/^Choose another leader/)
  await click('[role=dialog] label', /^\s*Force it/)
  await click('[role=dialog] button', /^Transfer$/)
  expect(lastCall('regions')).toMatchObject({ procedure: 'regions.transfer', input: { force: true } })
  expect(notice.value).toMatchObject({
    isProblem: true,
    text: expect.stringMatching(/ now leads region 80001\. The rows of region 80001 were not checked\.$/) as string,
  })
})

it('confirms that the leadership was transferred', async () => {
  await open()
  api.answers.set('regions.transfer', () => [])
  await choose(/^Choose another leader/)
  await click('[role=dialog] button', /^Transfer$/)
  expect(notice.value).toMatchObject({ isProblem: false, text: 'S2 now leads region 80001.' })
})

it('changes a region of an unknown table only after the user has forced it', async () => {
  await open(writableRemote())
  mount(NoticeCard, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  api.answers.set('regions.split', () => {
    const owner = text('regionErrors.owner.table', { region: 80_001, id: '7' })
    throw new SandboxError('INVALID_ARGUMENT', owner, { details: { needsForce: true } })
  })
  await choose(/^Split/)
  await click('[role=dialog] button', /^Split$/)
  expect(document.querySelector('.notice')?.textContent).toContain('which this program cannot list')
  api.answers.set('regions.split', () => someChange({}))
  await click('.notice button', /Force the change/)
  expect(lastCall('regions')).toEqual({ procedure: 'regions.split', input: { regionId: 80_001, force: true } })
})

it.each([
  ['split', 80_001, false],
  ['merge', 80_002, true],
] as const)('after a %s, with only region %i left, keeps its card: %s', async (kind, regionId, isKept) => {
  await open()
  const changes = useRegionChangeStore(api.pinia)
  changes.receive(someChange({ isFinished: true, steps: [step(kind, 'done')] }))
  await flushPromises()
  useOverviewStore(api.pinia).receive(someOverview([someTile(regionId)]))
  await flushPromises()
  expect(changes.change !== undefined).toBe(isKept)
})
