import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { text } from '#renderer/locales/text'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import { allCommands, findCommand } from '#renderer/services/commands/command-registry'
import { useConnectionStore } from '#renderer/services/connection/connection-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import App from '#renderer/shell/App.vue'
import LabBar from '#renderer/shell/lab/LabBar.vue'
import { useLayoutStore } from '#renderer/shell/layout-store'
import { bestMatches } from '#renderer/shell/search/best-matches'
import { judged, someOverview, someSession, someTile } from '../support/cluster-scene'
import { apiError, FakeApi } from '../support/fake-api'
import { remoteSession } from '../support/remote-session'

let api: FakeApi

beforeEach(() => {
  api = new FakeApi()
  api.answers.set('session.recent', () => [])
  api.answers.set('connections.list', () => [{ connectionId: 'c2', name: 'Staging' }])
})

async function open(address: string, session: FakeApi['session']) {
  api.session = session
  await api.router.push(address)
  const page = mount(App, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  await useConnectionStore(api.pinia).connect()
  await flushPromises()
  const screens = () => page.findAll('nav a').map((link) => link.text())
  const menu = async (item: string) => {
    await page.get('.cluster-menu button').trigger('click')
    await flushPromises()
    const found = [...document.querySelectorAll('[role=menuitem]')].find((each) => each.textContent?.includes(item))
    found?.dispatchEvent(new MouseEvent('click', { bubbles: true }))
    await flushPromises()
  }
  return { page, screens, menu }
}

describe('remote cluster in the frame', () => {
  it('has an Overview instead of Learn and Live', async () => {
    const { page, screens } = await open('/live', remoteSession())
    expect(screens()).toEqual(['Overview', 'Data', 'Regions', 'Stores', 'Metrics', 'Workbench', 'Lab'])
    expect(api.router.currentRoute.value.path).toBe('/overview')
    expect(page.get('.cluster-menu').text()).toContain('Remote, read-only')
  })

  it('sends the commands to copy to this cluster', async () => {
    const commandOptions = ['--coordinators', '10.0.0.5:22001', '--ssh', 'jump']
    await open('/data', remoteSession({ commandOptions }))
    const props = { text: text('advice.compareRows', { region: 7 }) }
    expect(
      mount(AdviceText, { props, global: { plugins: [api.plugin()] } })
        .get('code')
        .text(),
    ).toBe('dingo-sandbox region compare 7 --rows --coordinators 10.0.0.5:22001 --ssh jump')
  })

  it('counts stores and index nodes separately', async () => {
    const { page } = await open('/data', remoteSession())
    const overview = someOverview([])
    const shownWithSilent = async (silent: number) => {
      const stores = overview.stores.map((store, at) => ({
        ...store,
        ...(at === 2 && { type: 'NODE_TYPE_INDEX' }),
        answers: at !== silent,
      }))
      useOverviewStore(api.pinia).receive({ ...overview, stores })
      await flushPromises()
      return page.get('footer .state').text()
    }
    expect(await shownWithSilent(0)).toBe('1 of 2 stores answers')
    expect(await shownWithSilent(2)).toBe('0 of 1 index node answers')
  })

  it('gives Ctrl+1 to Overview only where there is no Learn', async () => {
    const { screens } = await open('/data', remoteSession())
    expect(findCommand('view.overview')?.keys).toEqual(['Ctrl+1'])
    useSessionStore(api.pinia).receive(someSession())
    await flushPromises()
    expect(screens().slice(0, 3)).toEqual(['Learn', 'Live', 'Overview'])
    expect(findCommand('view.overview')?.keys).toEqual([])
    expect(findCommand('view.learn')?.keys).toEqual(['Ctrl+1'])
  })

  it('has only the screens that show a cluster of the Lab', async () => {
    const lab = { branch: 'main', event: 399 }
    const session = remoteSession({ savedAtMs: 9_700, lab })
    const capabilities = { ...session.capabilities, inspect: true }
    const { page, screens } = await open('/live', { ...session, capabilities })
    expect(screens()).toEqual(['Data', 'Regions', 'Stores', 'Workbench', 'Lab'])
    expect(api.router.currentRoute.value.path).toBe('/data')
    expect(page.findComponent(LabBar).exists()).toBe(true)
    await api.router.push('/lab')
    expect(page.findComponent(LabBar).exists()).toBe(false)
  })

  it('counts the problems that the panel lists', async () => {
    const { page } = await open('/data', remoteSession())
    const button = page.get('footer .state')
    const shownAfter = async (epochsDifferForMs: number) => {
      const overview = someOverview([someTile(1, { concerns: ['other-epoch'] })])
      const concerns = { ...overview.concerns, 'other-epoch': 1 }
      useOverviewStore(api.pinia).receive(judged({ ...overview, concerns }, { epochsDifferForMs }))
      await flushPromises()
      return [button.text(), page.findAll('.bottom-panel li').length]
    }
    useLayoutStore(api.pinia).togglePanel('problems')
    expect(await shownAfter(0)).toEqual(['All stores answer', 0])
    expect(await shownAfter(31_000)).toEqual(['1 problem', 1])
    useSessionStore(api.pinia).receive(someSession())
    await flushPromises()
    expect(await shownAfter(0)).toEqual(['All stores running', 0])
    expect(await shownAfter(31_000)).toEqual(['1 problem', 1])
  })

  it('offers no commands that control nodes or write', async () => {
    await open('/data', remoteSession())
    expect(allCommands().filter(({ group }) => group === 'run')).toEqual([])
    expect(findCommand('cluster.killLeader')).toBeUndefined()
    expect(findCommand('view.live')).toBeUndefined()
    useSessionStore(api.pinia).receive(someSession())
    expect(findCommand('cluster.killLeader')).toBeDefined()
  })

  it('finds the locks of its transactions through the search', async () => {
    await open('/overview', remoteSession())
    const labels = allCommands().map(({ id, title }) => ({ id, label: title() }))
    expect(bestMatches('lock', labels).map(({ id }) => id)).toEqual(['view.locks'])
    await findCommand('view.locks')?.run()
    await flushPromises()
    expect(api.router.currentRoute.value.fullPath).toBe('/data/all?view=locks')
    useSessionStore(api.pinia).receive(someSession())
    expect(findCommand('view.locks')).toBeUndefined()
  })

  it('allows changes only after the name of the cluster was typed', async () => {
    api.answers.set('connections.allowWriting', () => undefined)
    const { menu } = await open('/data', remoteSession())
    await menu('Allow changes')
    const dialog = document.querySelector('[role=dialog]')
    const confirm = [...(dialog?.querySelectorAll('button') ?? [])].find((each) => each.textContent === 'Allow changes')
    const type = async (text: string) => {
      const input = dialog?.querySelector('input') as HTMLInputElement
      input.value = text
      input.dispatchEvent(new Event('input'))
      await flushPromises()
    }
    expect(document.activeElement).toBe(dialog?.querySelector('input'))
    await type('Prod')
    expect(confirm?.disabled).toBe(true)
    expect(dialog?.textContent).not.toContain('The name of this cluster is Production.')
    await type('production')
    expect(confirm?.disabled).toBe(true)
    expect(dialog?.textContent).toContain('The name of this cluster is Production.')
    await type('Production')
    confirm?.click()
    await flushPromises()
    expect(api.calls.at(-1)).toEqual({ procedure: 'connections.allowWriting', input: { name: 'Production' } })
  })

  it('says that it reconnects, and keeps the last data', async () => {
    const error = { code: 'RPC_UNAVAILABLE', message: 'No answer from 10.0.0.5.', details: {} } as const
    const { page } = await open('/data', remoteSession({ state: 'reconnecting', error }))
    expect(page.get('[role=alert]').text()).toBe(
      'The cluster Production no longer answers. Reconnecting … No answer from 10.0.0.5.',
    )
  })

  it('says in one line what is unknown while it reads from the stores alone', async () => {
    const { page } = await open('/data', remoteSession({ state: 'stores-alone' }))
    expect(page.get('.banner[role=status]').text()).toMatch(/^Reading from the stores alone\. Column types, jobs/)
  })

  it('asks before it connects if that deletes the data of a temporary cluster', async () => {
    const { menu } = await open('/data', { ...someSession(), workspace: undefined })
    const opened: unknown[] = []
    api.answers.set('connections.open', (input) => opened.push(input))
    await menu('Staging')
    expect(opened).toEqual([])
    expect(document.body.textContent).toContain('It is temporary, so its data is deleted.')
    const confirm = [...document.querySelectorAll('button')].find((each) => each.textContent === 'Delete and continue')
    confirm?.click()
    await flushPromises()
    expect(opened).toHaveLength(1)
  })

  it('shows the connection test when a saved connection cannot be opened', async () => {
    api.answers.set('connections.open', () => {
      throw apiError({ code: 'COORDINATOR_NOT_REACHED', message: 'No answer.', details: {} })
    })
    const { menu } = await open('/data', someSession())
    await menu('Staging')
    expect(api.router.currentRoute.value.fullPath).toBe('/connect?connection=c2')
  })
})
