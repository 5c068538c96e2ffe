import { flushPromises, mount } from '@vue/test-utils'
import type { Window as HappyWindow } from 'happy-dom'
import { expect, it } from 'vitest'
import type { App } from 'vue'
import type { TracingState } from '#database/tracing/tracing-views'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import LiveScreen from '#renderer/screens/live/LiveScreen.vue'
import RequestAside from '#renderer/screens/live/RequestAside.vue'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { FakeLiveLog, pausedAt, someProgress } from '#test/renderer/support/fake-live-log'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import type { LessonProgress } from '#tools/lessons/lesson'

const atCommit = pausedAt('raftNode.commit')

async function mountScreen(overview = someOverview([someTile(80_001)])) {
  // Other files have changed it.
  ;(window as unknown as HappyWindow).happyDOM.setViewport({ width: 1024 })
  const api = new FakeApi()
  const log = new FakeLiveLog(api)
  api.answers.set('lessons.list', () => [])
  await api.router.push('/live')
  const install = (app: App) => {
    api.plugin().install(app)
    app.runWithContext(() => {
      useSessionStore().receive(someSession())
      useOverviewStore().receive(overview)
    })
  }
  const screen = mount(LiveScreen, { global: { plugins: [{ install }] }, attachTo: document.body })
  async function showRequest(given: object, ...stages: readonly object[]): Promise<void> {
    const summary = { traceId: 'a1', key: 'people/ada', ...given }
    const request = someProgress(summary, stages)
    await api.router.push({ query: { ...api.router.currentRoute.value.query, trace: summary.traceId } })
    log.add({ kind: 'request', request })
    await flushPromises()
  }
  return { api, log, screen, showRequest }
}

it('shows the paused request if the address names none', async () => {
  const { api } = await mountScreen()
  const pause = { pauseId: 'p', traceId: 'a1', stageId: '0.1', stage: 'client.kvPut', nodeId: 0 }
  useTracingStore().receive({ pauses: [pause], traces: [], breakpoints: [] } as unknown as TracingState)
  await flushPromises()
  expect(api.router.currentRoute.value.query).toEqual({ trace: 'a1' })
  // The button that began it is gone, and the keyboard needs a place to continue.
  expect(document.activeElement?.outerHTML).toMatch(/^<button[^>]*>[^<]*Next step/)
})

it('shows the request of a breakpoint that was hit while another screen was in front', async () => {
  const { api } = await mountScreen()
  const pause = {
    pauseId: 'p',
    traceId: 'b2',
    stageId: '1.1',
    stage: 'coordinator.validateDrop',
    nodeId: 22_001,
    breakpointId: '2',
  }
  await api.router.push('/live?trace=a1')
  await api.router.push('/data?trace=a1')
  useTracingStore().receive({ pauses: [pause], traces: [], breakpoints: [] } as unknown as TracingState)
  await flushPromises()
  expect(api.router.currentRoute.value.name).not.toBe('live')
  await api.router.push('/live?trace=a1')
  await flushPromises()
  expect(api.router.currentRoute.value.query).toEqual({ trace: 'b2' })
  // The user can still look at the earlier request.
  await api.router.push('/live?trace=a1')
  await flushPromises()
  expect(api.router.currentRoute.value.query).toEqual({ trace: 'a1' })
})

it('moves the focus to the next step also if the request was paused before the region is known', async () => {
  const { screen } = await mountScreen(someOverview([]))
  const pause = { pauseId: 'p', traceId: 'a1', stageId: '0.1', stage: 'client.kvPut', nodeId: 0 }
  useTracingStore().receive({ pauses: [pause], traces: [], breakpoints: [] } as unknown as TracingState)
  await flushPromises()
  expect(screen.text()).not.toContain('Next step')
  useOverviewStore().receive(someOverview([someTile(80_001)]))
  await flushPromises()
  expect(document.activeElement?.outerHTML).toMatch(/^<button[^>]*>[^<]*Next step/)
})

it('shows the question and first sentence of the explanation in a narrow window, in which the right column is closed', async () => {
  const { screen, showRequest } = await mountScreen()
  await showRequest({ state: 'held' }, atCommit)
  expect(screen.get('.why').text()).toMatch(/^What does committed mean\? [^.]+\.$/)
})

it('agrees with each step about the answer', async () => {
  const { screen, showRequest } = await mountScreen()
  for (const [stage, summary, state] of [
    [atCommit, {}, 'waiting for the answer'],
    [pausedAt('client.result', 0), {}, 'waiting for the answer'],
    [pausedAt('log.append', 20_003), { durationMs: 4 }, 'has its answer'],
    [
      pausedAt('rawEngine.write', 20_003),
      { durationMs: 4, error: { code: 'CLIENT_OUTCOME_UNKNOWN' } },
      'got no answer',
    ],
  ] as const) {
    await showRequest({ state: 'held', ...summary }, stage)
    expect(screen.get('.you small').text()).toBe(state)
  }
})

it('finds the written row again although its name is not its key, as in a table with columns', async () => {
  const { api, screen, showRequest } = await mountScreen()
  api.answers.set('tables.tree', () => [{ tables: [{ tableId: 7, name: 'orders' }] }])
  api.answers.set('keyspace.resolve', () => ({ bytes: new TextEncoder().encode('7') }))
  screen.findComponent(ScreenFrame).vm.$emit('update:drawer', true)
  const hex = '72000000000000ea620180000007'
  const put = { stage: 'client.kvPut', before: [{ json: JSON.stringify({ kv: { key: `\\x${hex}` } }) }], after: [] }
  await showRequest({ key: 'orders/7', state: 'done', durationMs: 4 }, put)
  const suggestions = screen.getComponent(RequestAside).props('suggestions')
  suggestions.find(({ id }) => id === 'data')?.run()
  await flushPromises()
  expect(api.router.currentRoute.value.fullPath).toContain(hex)
})

it('stops explaining a request that has ended when something else happens', async () => {
  const { screen, log, showRequest } = await mountScreen()
  const isAboutRequest = () => [screen.findComponent(RequestAside).exists(), screen.find('path.request').exists()]
  screen.findComponent(ScreenFrame).vm.$emit('update:drawer', true)
  await showRequest({ state: 'done', durationMs: 4 })
  expect(isAboutRequest()).toEqual([true, true])
  const live = useLiveStore()
  log.kill(20_001)
  await flushPromises()
  expect(isAboutRequest()).toEqual([false, false])
  live.move(-1)
  await flushPromises()
  expect(isAboutRequest()).toEqual([true, true])
})

it('never shows another region while the one of a lesson is newer than the overview', async () => {
  const { api, screen } = await mountScreen()
  const shown = () => screen.get('.title-row .quiet').text()
  expect(shown()).not.toBe('')
  let answer: (overview: ClusterOverview) => void = () => undefined
  api.answers.set('inspection.overview', () => new Promise<ClusterOverview>((resolve) => (answer = resolve)))
  const text = { en: '', zh: '' }
  useLessonStore().receive({ lessonId: 'a', part: 'see', title: text, say: text, regionId: 80_002 } as LessonProgress)
  await flushPromises()
  expect(shown()).toBe('')
  expect(screen.get('h2').text()).toBe('Loading the region …')
  answer(someOverview([someTile(80_001), someTile(80_002)]))
  await flushPromises()
  expect(useLiveStore().regionId).toBe(80_002)
})

it('shows a lesson in a cluster that has no table', async () => {
  const { screen } = await mountScreen(someOverview([]))
  const text = { en: 'You create a table.', zh: '' }
  useLessonStore().receive({ lessonId: 'a', part: 'see', title: text, say: text } as LessonProgress)
  await flushPromises()
  expect(screen.text()).toContain(text.en)
  expect(screen.text()).not.toContain('Write a row')
})

const parts = [
  someTile(80_001, { keys: { from: '', to: 'g' } }),
  someTile(80_002, { keys: { from: 'g', to: 'k' } }),
  someTile(80_003, { keys: { from: 'k', to: '' } }),
]

it('follows the keys of a region that is merged, says so, and drops the request that it had', async () => {
  const { log, api, screen } = await mountScreen(someOverview(parts))
  const summary = { traceId: 'a1', operation: 'KvPut', key: 'users/hedy', state: 'done', regionId: 80_002 }
  log.request(summary, [])
  useTracingStore().receive({ pauses: [], traces: [summary], breakpoints: [] } as unknown as TracingState)
  await api.router.push('/live?trace=a1')
  await flushPromises()
  expect([useLiveStore().regionId, screen.find('.gone').exists()]).toEqual([80_002, false])
  useOverviewStore().receive(someOverview([parts[0]!, someTile(80_003, { keys: { from: 'g', to: '' } })]))
  await flushPromises()
  expect(useLiveStore().regionId).toBe(80_003)
  expect(screen.get('.gone').text()).toMatch(/^Region 80002 was merged .* Now showing users, keys from g/)
  expect(api.router.currentRoute.value.query).toEqual({})
})

it('keeps the region of a deleted table, until the form for another request needs one that exists', async () => {
  const { log, api } = await mountScreen()
  const regions = [{ regionId: 80_009, storeIds: [20_001], storeEngine: 'STORE_ENG_RAFT_STORE', deletedOn: [] }]
  const stage = {
    stage: 'coordinator.validateDrop',
    operation: 'DropTable',
    nodeId: 22_001,
    sequence: 1,
    before: [],
    after: [{ name: 'region map', json: JSON.stringify(regions) }],
    cause: { id: 'causes.coordinator.commit', parameters: {} },
  }
  const summary = { traceId: 'a1', operation: 'DropTable', key: 'books', state: 'done' }
  api.answers.set('inspection.overview', () => someOverview([someTile(80_001)]))
  log.request(summary, [stage])
  await api.router.push('/live?trace=a1')
  await flushPromises()
  expect(useLiveStore().regionId).toBe(80_009)
  await api.router.push('/live?trace=a1&own=write')
  await flushPromises()
  expect(useLiveStore().regionId).toBe(80_001)
})

it('says that the region in the address is gone', async () => {
  const { api, screen } = await mountScreen()
  api.answers.set('inspection.overview', () => someOverview([someTile(80_001)]))
  await api.router.push('/live?region=80009')
  await flushPromises()
  expect(useLiveStore().regionId).toBe(80_001)
  expect(screen.get('.gone').text()).toContain('Region 80009')
})

it('never shows a paused request on another region', async () => {
  const { api, screen } = await mountScreen(someOverview(parts))
  const query = () => api.router.currentRoute.value.query
  const choose = (at: number) => {
    screen.findComponent(DropdownMenu).props('items')[at]?.run()
    return flushPromises()
  }
  await choose(1)
  const pause = { pauseId: 'p', traceId: 'a1', stageId: '0.1', stage: 'raft.send', nodeId: 20_001, regionId: 80_001 }
  useTracingStore().receive({ pauses: [pause], traces: [], breakpoints: [] } as unknown as TracingState)
  await flushPromises()
  expect(query()).toEqual({ trace: 'a1' })
  await choose(2)
  expect(query()).toEqual({ region: '80003' })
  await choose(0)
  expect(query()).toEqual({ region: '80001', trace: 'a1' })
})

it('opens the right column of a narrow window while a lesson runs', async () => {
  const { screen } = await mountScreen()
  const isOpen = () => screen.findComponent(ScreenFrame).props('drawer')
  expect(isOpen()).toBe(false)
  const text = { en: '', zh: '' }
  useLessonStore().receive({ lessonId: 'a', part: 'see', title: text, say: text } as LessonProgress)
  await flushPromises()
  expect(isOpen()).toBe(true)
  useLessonStore().receive(undefined)
  await flushPromises()
  expect(isOpen()).toBe(false)
})

it('writes a row to the table of the shown region, and stays in Stages', async () => {
  const { api, screen } = await mountScreen()
  api.answers.set('tables.jobs', () => [])
  await api.router.push('/live?view=stages')
  const tables = [{ tableId: 60_001, name: 'users', rowFormat: 'key-value' }]
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'dingo', tables }])
  const segment = { regionId: 80_001, startKey: { bytes: Uint8Array.of(0) }, endKey: { bytes: Uint8Array.of(2) } }
  api.answers.set('keyspace.line', () => ({ segments: [segment] }))
  api.answers.set('inspection.locate', () => ({ places: [] }))
  api.answers.set('keyspace.resolve', () => ({ bytes: new Uint8Array([1]) }))
  api.answers.set('tracing.run', () => ({ traceId: 'a1' }))
  await screen
    .findAll('button')
    .find((each) => each.text().startsWith('Write a row'))
    ?.trigger('click')
  await flushPromises()
  expect(api.router.currentRoute.value.query).toEqual({ view: 'stages', trace: 'a1' })
  const written = api.calls.findLast(({ procedure }) => procedure === 'keyspace.resolve')
  expect(written?.input).toMatchObject({ key: { tableId: 60_001, text: 'ada-sandbox' } })
})

async function mountWithAside() {
  const mounted = await mountScreen()
  mounted.screen.findComponent(ScreenFrame).vm.$emit('update:drawer', true)
  await flushPromises()
  return mounted
}

it('suggests only what no button on the screen offers', async () => {
  const { api, screen, showRequest } = await mountWithAside()
  const suggested = () => screen.findAll('aside li').map((each) => each.text())
  expect(screen.text()).not.toContain('Try it now')
  await showRequest({ state: 'held' }, atCommit)
  expect(suggested()).toEqual([])
  await api.router.push('/live?view=stages')
  await showRequest({ state: 'held' }, atCommit)
  expect(suggested()).toEqual(['Cut S1 off from the others'])
})

it('gives the button for a request the same name before and after one', async () => {
  const { screen, showRequest } = await mountScreen()
  expect(screen.get('.step-header').text()).toContain('Your own request')
  await showRequest({ state: 'done', durationMs: 4 })
  expect(screen.get('.step-header').text()).toContain('Your own request')
})

it('keeps the selected tab through a fault and the next request', async () => {
  const { screen, log, showRequest } = await mountWithAside()
  await showRequest({ state: 'done', durationMs: 4 })
  await screen.get('[role=tab]:last-child').trigger('click')
  log.kill(20_001)
  await flushPromises()
  await showRequest({ traceId: 'b2', state: 'held' }, atCommit)
  expect(screen.get('[role=tab][aria-selected=true]').text()).toBe('Code')
})

it('keeps the selected tab after a reload', async () => {
  const before = await mountWithAside()
  await before.showRequest({ state: 'done', durationMs: 4 })
  await before.screen.get('[role=tab]:last-child').trigger('click')
  before.screen.unmount()
  const { screen, showRequest } = await mountWithAside()
  await showRequest({ state: 'done', durationMs: 4 })
  expect(screen.get('[role=tab][aria-selected=true]').text()).toBe('Code')
})
