import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { defineComponent, h, onUnmounted } from 'vue'
import { useRoute } from 'vue-router'
import type { SessionView } from '#app/session/session-view'
import { findCommand, provideCommands } from '#renderer/services/commands/command-registry'
import { runCommand } from '#renderer/services/commands/run-command'
import { useConnectionStore } from '#renderer/services/connection/connection-store'
import { showHoverCard } from '#renderer/services/hover-card'
import { notice } from '#renderer/services/notice'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useSystemStore } from '#renderer/services/stores/system-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import App from '#renderer/shell/App.vue'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import type { TableJob } from '#tools/inspection/tables/tables'
import type { LessonProgress } from '#tools/lessons/lesson'
import { table } from '../screens/data/some-tables'
import { someOverview, someTile } from '../support/cluster-scene'
import { copiedTexts } from '../support/copied-texts'
import { FakeApi, closedSession, apiError } from '../support/fake-api'
import { remoteSession } from '../support/remote-session'

const store = {
  nodeId: 20001,
  role: 'store',
  name: 'store-1',
  isolation: 'worker',
  serverAddress: 'a:1',
  raftAddress: 'a:2',
}
const running = {
  ...closedSession,
  phase: 'running',
  topology: { coordinators: 3, stores: 3 },
  nodes: [{ ...store, state: 'running', directory: '/w/store-1', lastError: undefined }],
  capabilities: { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true },
} as unknown as SessionView

let door: FakeApi
let left: string[]
/** Shows its route, and reports when it is removed. */
const Probe = defineComponent({
  setup() {
    const route = useRoute()
    const { path } = route
    onUnmounted(() => left.push(path))
    return () => h('p', { class: 'probe' }, route.fullPath)
  },
})

beforeEach(() => {
  left = []
  door = new FakeApi()
  door.answers.set('session.recent', () => [])
  for (const name of ['learn', 'regions', 'stores']) door.router.addRoute({ path: `/${name}`, name, component: Probe })
})

async function open(address: string, session: SessionView) {
  door.session = session
  await door.router.push(address)
  const page = mount(App, { global: { plugins: [door.plugin()] }, attachTo: document.body })
  await useConnectionStore().connect()
  await flushPromises()
  return page
}

describe('shell', () => {
  it('does not say that there is no cluster before it knows', async () => {
    const page = mount(App, { global: { plugins: [door.plugin()] }, attachTo: document.body })
    expect(page.get('.cluster-menu').text()).toBe('')
    await useConnectionStore().connect()
    await flushPromises()
    expect(page.get('.cluster-menu').text()).toContain('No cluster')
    page.unmount()
  })

  it('offers to create a cluster on screens that need one', async () => {
    const page = await open('/regions', closedSession)
    expect(page.find('.probe').exists()).toBe(false)
    expect(page.get('main').text()).toContain('No cluster is open')
    await page.get('main button').trigger('click')
    await flushPromises()
    expect(document.querySelector('[role=dialog]')?.textContent).toContain('New cluster')
    page.unmount()
  })

  it('says that the open cluster closes before a new one is created', async () => {
    const page = await open('/regions', { ...running, workspace: { directory: '/w/first', name: 'first' } })
    await runCommand('session.new')
    await flushPromises()
    expect(document.querySelector('[role=dialog]')?.textContent).toContain('first closes first.')
    page.unmount()
  })

  it('creates a cluster with an engine that the program has, also if the dialog opens before it answers', async () => {
    const page = await open('/regions', closedSession)
    const system = useSystemStore()
    const { info } = system
    system.info = undefined
    await runCommand('session.new')
    await flushPromises()
    system.info = info && { ...info, engines: info.engines.filter(({ name }) => name === 'memory') }
    await flushPromises()
    door.answers.set('session.close', () => undefined)
    document
      .querySelector('[role=dialog] form')
      ?.querySelector('input')
      ?.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true }))
    const opened = () => door.calls.find(({ procedure }) => procedure === 'session.open')?.input
    await expect.poll(opened).toMatchObject({ engine: 'memory' })
    page.unmount()
  })

  it('shows the progress of a start in place of a screen that needs the cluster', async () => {
    const progress = { phase: 'nodes', done: 2, total: 6 } as const
    const page = await open('/regions', { ...running, phase: 'starting', progress })
    expect(page.get('main').text()).toContain('Starting nodes: 2 of 6')
    page.unmount()
  })

  it('keeps screens and their selections while another one is visible', async () => {
    const page = await open('/regions?text=a', running)
    await door.router.push('/stores?text=b')
    await flushPromises()
    await page.get('nav a[aria-label="Regions"]').trigger('click')
    await flushPromises()
    expect(page.get('main .probe').text()).toBe('/regions?text=a')
    expect(left).toEqual([])
    page.unmount()
  })

  it('opens the panel, the search and screens by shortcut', async () => {
    const page = await open('/regions', running)
    const press = async (key: string, held: KeyboardEventInit = {}) => {
      const event = new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true, ...held })
      document.body.dispatchEvent(event)
      await flushPromises()
      return event.defaultPrevented
    }
    expect(await press('j', { ctrlKey: true })).toBe(true)
    expect(page.get('section[aria-label^="Events"] [role=tab][aria-selected=true]').text()).toBe('Events')
    await press('1', { ctrlKey: true })
    expect(page.get('main .probe').text()).toBe('/learn')
    await press('k', { ctrlKey: true })
    const options = () => [...document.querySelectorAll('[role=dialog] [role=option]')].map((each) => each.textContent)
    expect(options().some((text) => text?.includes('New cluster'))).toBe(true)
    page.unmount()
  })

  it('lists commands that cannot run last, with the reason', async () => {
    const page = await open('/regions', closedSession)
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'k', ctrlKey: true, bubbles: true }))
    await flushPromises()
    const options = [...document.querySelectorAll('[role=dialog] [role=option]')]
    expect(options.at(-1)?.getAttribute('aria-disabled')).toBe('true')
    expect(options.at(-1)?.textContent).toContain('No cluster is open.')
    page.unmount()
  })

  it('reports a failed node action on every screen', async () => {
    door.answers.set('nodes.kill', () => {
      throw apiError({ code: 'NODE_WRONG_STATE', message: 'store-1 is stopped.', details: {} })
    })
    const page = await open('/regions', running)
    await useNodeControlStore().runNodeAction('kill', 20_001)
    await flushPromises()
    expect(page.get('.notice').text()).toMatch(/could not be killed.*store-1 is stopped/s)
    page.unmount()
  })

  it('leads back to the last address of a screen from other screens', async () => {
    door.router.addRoute({ path: '/data/7', component: Probe })
    const page = await open('/data/7?like=5', running)
    await door.router.push('/regions')
    await flushPromises()
    expect(page.get('nav a[aria-label="Data"]').attributes('href')).toBe('/data/7?like=5')
    page.unmount()
  })

  it('recreates screens when another cluster is opened', async () => {
    const page = await open('/regions', running)
    useSessionStore().receive(closedSession)
    await flushPromises()
    useSessionStore().receive(running)
    await flushPromises()
    expect(left).toEqual(['/regions'])
    expect(page.get('main .probe').text()).toBe('/regions')
    page.unmount()
  })

  it('keeps a screen that is in use while the first cluster starts', async () => {
    const page = await open('/learn', { ...running, phase: 'starting' })
    useSessionStore().receive(running)
    await flushPromises()
    expect(left).toEqual([])
    useSessionStore().receive({ ...running, clusterId: 2 })
    await flushPromises()
    expect(left).toEqual(['/learn'])
    page.unmount()
  })

  it('opens screens without a selection in another cluster, and with it in the same one', async () => {
    const page = await open('/regions?text=a', { ...running, clusterId: 1 })
    const reopen = async (clusterId: number) => {
      useSessionStore().receive(closedSession)
      await flushPromises()
      useSessionStore().receive({ ...running, clusterId })
      await flushPromises()
      return page.get('main .probe').text()
    }
    expect(await reopen(1)).toBe('/regions?text=a')
    expect(await reopen(2)).toBe('/regions')
    page.unmount()
  })

  it('forgets the selections of a remote cluster when another one opens, on all screens', async () => {
    const page = await open('/regions?text=a', { ...running, clusterId: 1 })
    const regions = () => page.get('nav a[aria-label="Regions"]').attributes('href')
    const connect = async (given: Parameters<typeof remoteSession>[0]) => {
      await door.router.push('/regions?text=a')
      await door.router.push('/data/1001?key=72')
      useSessionStore().receive(remoteSession(given))
      await flushPromises()
      return [door.router.currentRoute.value.fullPath, regions()]
    }
    const forgotten = ['/data', '/regions']
    const kept = ['/data/1001?key=72', '/regions?text=a']
    expect(await connect({ connectionId: 'c1' })).toEqual(forgotten)
    expect(await connect({ connectionId: 'c1', state: 'reconnecting' })).toEqual(kept)
    expect(await connect({ connectionId: 'c2' })).toEqual(forgotten)
    expect(await connect({ connectionId: '', savedAtMs: 1 })).toEqual(forgotten)
    expect(await connect({ connectionId: '', savedAtMs: 2 })).toEqual(forgotten)
    const lab = (event: number) => ({ connectionId: `lab ${event}`, savedAtMs: event, lab: { branch: 'main', event } })
    expect(await connect(lab(3))).toEqual(forgotten)
    expect(await connect(lab(4))).toEqual(kept)
    page.unmount()
  })

  it('leaves a screen that another cluster does not have, and what was selected there', async () => {
    const page = await open('/live?inspect=region-80001', { ...running, clusterId: 1 })
    useSessionStore().receive(remoteSession())
    await flushPromises()
    expect(door.router.currentRoute.value.fullPath).toBe('/overview')
    page.unmount()
  })

  it('asks to reload the page if a screen cannot be loaded, as after a new version of the website', async () => {
    const page = await open('/learn', running)
    const component = () => Promise.reject(new TypeError('Failed to fetch dynamically imported module'))
    door.router.addRoute({ path: '/metrics', name: 'metrics', component })
    await page.get('nav a[aria-label="Metrics"]').trigger('click')
    await flushPromises()
    expect(page.get('.notice').text()).toContain('Reload the page, but only when you are online.')
    page.unmount()
  })

  it('hides a notice when the cluster closes, because it can no longer be undone', async () => {
    const page = await open('/regions', running)
    notice.value = { kind: 'undo', title: 'Deleted ada.', undo: () => undefined }
    useSessionStore().receive(closedSession)
    await flushPromises()
    expect(page.find('.notice').exists()).toBe(false)
    page.unmount()
  })

  it('forgets the jobs of a closed cluster', async () => {
    const page = await open('/regions', running)
    useTableJobsStore().receive({ jobId: 'j1', state: 'running', startedAtMs: 1 } as TableJob)
    useSessionStore().receive(closedSession)
    await flushPromises()
    expect(useTableJobsStore().jobs).toEqual([])
    page.unmount()
  })

  it('hides the card of a hovered entity when another screen opens', async () => {
    const page = await open('/regions', running)
    showHoverCard({ kind: 'region', regionId: 80_001 }, page.element as HTMLElement)
    await flushPromises()
    expect(page.find('.hover-card').exists()).toBe(true)
    await door.router.push('/stores')
    await flushPromises()
    expect(page.find('.hover-card').exists()).toBe(false)
    page.unmount()
  })

  it('shows the entity in the URL in the inspector, with its actions', async () => {
    const page = await open('/regions?inspect=store-20001', running)
    await vi.dynamicImportSettled()
    const inspector = page.get('aside[aria-label="Inspector"]')
    expect(inspector.text()).toContain('/w/store-1')
    await inspector.get('button[aria-label="Close the inspector"]').trigger('click')
    await flushPromises()
    expect(door.router.currentRoute.value.fullPath).toBe('/regions')
    page.unmount()
  })

  it('offers commands of the active screen only', async () => {
    const Finder = defineComponent({
      setup() {
        const { path } = useRoute()
        provideCommands([{ id: `find${path}`, title: () => path, group: 'go', run: () => undefined }])
        return () => h('p')
      },
    })
    for (const name of ['regions', 'stores']) {
      door.router.removeRoute(name)
      door.router.addRoute({ path: `/${name}`, name, component: Finder })
    }
    const page = await open('/regions', running)
    const offered = () => ['find/regions', 'find/stores'].filter((id) => findCommand(id) !== undefined)
    expect(offered()).toEqual(['find/regions'])
    await door.router.push('/stores')
    await flushPromises()
    expect(offered()).toEqual(['find/stores'])
    await door.router.push('/regions')
    await flushPromises()
    expect(offered()).toEqual(['find/regions'])
    page.unmount()
    expect(offered()).toEqual([])
  })
})

it('copies a link to what is in front: a lesson, an event of a run, or a screen', async () => {
  const copied = copiedTexts()
  door.answers.set('lab.link', () => '/lab?run=abc&event=8')
  await open('/regions/80001?inspect=store-1', running)
  await runCommand('view.copyLink')
  expect(notice.value).toMatchObject({ text: 'Copied' })
  await door.router.push('/lab')
  await runCommand('view.copyLink')
  useLessonStore(door.pinia).receive({
    lessonId: 'catch-up',
    picture: 'stores',
    title: {},
  } as unknown as LessonProgress)
  await runCommand('view.copyLink')
  await door.router.push('/live')
  await runCommand('view.copyLink')
  const addresses = ['/regions', '/lab?run=abc&event=8', '/lab?run=abc&event=8', '/learn?lesson=catch-up']
  expect(copied).toEqual(addresses.map((address) => `${window.location.origin}/#${address}`))
  // The window's links open it from other programs.
  vi.stubGlobal('sandboxWindow', { kind: 'electron', onCommand: () => () => undefined })
  await runCommand('view.copyLink')
  vi.unstubAllGlobals()
  expect(copied.at(-1)).toBe('dingodb-sandbox://learn?lesson=catch-up')
})

it('opens a link only once, not again from the sidebar', async () => {
  const page = await open('/learn?lesson=catch-up', running)
  expect(page.get('.probe').text()).toBe('/learn?lesson=catch-up')
  await door.router.push('/stores')
  await runCommand('view.learn')
  await flushPromises()
  expect(page.get('.probe').text()).toBe('/learn')
})

describe('returning to a screen', () => {
  const before = someOverview([someTile(81, { tableId: 7 }), someTile(82, { tableId: 8 })])
  const receiveJob = (kind: string) => () =>
    useTableJobsStore().receive({ jobId: 'j', kind, state: 'done', tableId: 7, regions: [] } as unknown as TableJob)
  const merge = () => useOverviewStore().receive({ ...before, tiles: before.tiles.slice(1) })
  const removeStore = () => useOverviewStore().receive({ ...before, stores: before.stores.slice(1) })
  const switchCluster = () => useSessionStore().receive({ ...running, clusterId: 2 })
  function dropElsewhere(): void {
    door.answers.set('tables.tree', () => [])
    merge()
  }
  async function reopen(): Promise<void> {
    useSessionStore().receive(closedSession)
    await flushPromises()
    useSessionStore().receive({ ...running, clusterId: 1 })
  }

  it.each<[string, string, string, () => unknown]>([
    ['a finished form', '/data/new?job=j', '/data/7', receiveJob('create')],
    ['a deleted table', '/data/7?key=72', '/data', receiveJob('drop')],
    ['a table that another program has deleted', '/data/7', '/data', dropElsewhere],
    ['the region of a deleted table', '/regions/81', '/regions', receiveJob('drop')],
    ['the filter for a deleted table', '/regions?view=table&table=7', '/regions?view=table', receiveJob('drop')],
    ['a merged region', '/regions/81?view=log', '/regions', merge],
    ['the details of a merged region', '/live?region=82&inspect=region-81', '/live?region=82', merge],
    ['a removed store', '/stores?store=20001&view=files', '/stores?view=files', removeStore],
    ['a table of another cluster', '/data/7', '/data', switchCluster],
    ['a trace from before a restart', '/live?trace=abc', '/live', reopen],
  ])('does not lead to %s, by the sidebar or by Back', async (_what, address, expected, end) => {
    door.answers.set('inspection.overview', () => before)
    door.answers.set('tables.tree', () => [{ name: 'DINGO', tables: [table(7)] }])
    const page = await open(address, { ...running, clusterId: 1 })
    const links = () => page.findAll('nav a').map((link) => link.attributes('href'))
    await door.router.push('/learn')
    expect(links()).toContain(address)
    await end()
    await flushPromises()
    expect(links()).toContain(expected)
    door.router.back()
    await expect.poll(() => door.router.currentRoute.value.fullPath).toBe(expected)
    page.unmount()
  })
})
