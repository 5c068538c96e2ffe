import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import type { ConnectionTestStep, SavedConnection } from '#app/session/connections/connection'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#renderer/locales/text'
import { draftOf, lacksPort, ruleFor, settingsOf } from '#renderer/screens/connect/connection-draft'
import ConnectScreen from '#renderer/screens/connect/ConnectScreen.vue'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { someSession } from '#test/renderer/support/cluster-scene'
import { apiError, FakeApi } from '#test/renderer/support/fake-api'
import { remoteSession } from '#test/renderer/support/remote-session'

let api: FakeApi

const production: SavedConnection = {
  connectionId: 'c1',
  name: 'Production',
  colour: 'red',
  coordinators: ['10.20.0.11:22001'],
  addressRules: [],
  sshHost: undefined,
  secretFile: undefined,
  timeoutMs: undefined,
  timeZone: undefined,
}

const step = (name: ConnectionTestStep['step'], given: Partial<ConnectionTestStep> = {}): ConnectionTestStep => ({
  step: name,
  state: 'done',
  tookMs: 20,
  address: undefined,
  version: undefined,
  count: undefined,
  answering: undefined,
  problems: [],
  error: undefined,
  ...given,
})

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  api = new FakeApi()
  api.answers.set('connections.list', () => [production])
  return () => vi.useRealTimers()
})

async function open(address: string) {
  await api.router.push(address)
  const page = mount(ConnectScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  await flushPromises()
  const button = (name: string) => page.findAll('button').find((each) => each.text() === name)
  const type = async (label: string, text: string) => {
    const field = page.findAll('label').find((each) => each.text() === label)
    await page.get(`#${field?.attributes('for') ?? ''}`).setValue(text)
    vi.advanceTimersByTime(1_000)
    await flushPromises()
  }
  const report = async (...steps: readonly ConnectionTestStep[]) => {
    for (const each of steps) api.subscriptions.at(-1)?.onData(each)
    await flushPromises()
  }
  return { page, button, type, report }
}

describe('screen Connect', () => {
  it.each([
    [undefined, 'Do you know another address of the leading coordinator?'],
    [{ from: 'inside', to: '10.20.0.11' }, 'Reach the leading coordinator at 10.20.0.11 instead?'],
  ])('names the leading coordinator, not a store, if it cannot be reached', async (suggestion, question) => {
    const { page, button, type, report } = await open('/connect')
    await type('Coordinator or store', '10.20.0.11:22001')
    const problems = [{ nodeId: 0, announced: 'inside:22001', reason: 'no-answer', suggestion } as const]
    await report(step('stores', { state: 'question', problems }))
    expect(page.text()).toContain('The leading coordinator does not answer at inside:22001.')
    expect(page.text()).toContain(question)
    expect(page.text()).not.toMatch(/store 0|0 of 0/i)
    expect(button('Skip this store')).toBeUndefined()
  })

  it('tests a connection when its address is complete, and again after each change', async () => {
    const { type } = await open('/connect')
    await type('Coordinator or store', '10.20.0.11')
    expect(api.subscriptions).toHaveLength(0)
    await type('Coordinator or store', '10.20.0.11:22001')
    expect(api.subscriptions.at(-1)?.input).toMatchObject({ coordinators: ['10.20.0.11:22001'], name: '10.20.0.11' })
    await type('Coordinator or store', '10.20.0.12:22001')
    expect(api.subscriptions.map(({ isClosed }) => isClosed)).toEqual([true, false])
  })

  it('explains addresses that cannot be right, and accepts one copied from a browser', async () => {
    const { page, type } = await open('/connect')
    for (const typing of ['10.20.0.11', '10.20.0.11:', '10.20.0.11:2', '[::1']) {
      await type('Coordinator or store', typing)
      expect(page.find('[aria-invalid]').exists()).toBe(false)
    }
    await type('Coordinator or store', '10.20.0.11:99999')
    expect(page.text()).toContain('The port in 10.20.0.11:99999 does not exist: the highest one is 65535.')
    await type('Coordinator or store', '10.20.0.11:port')
    expect(page.text()).toContain('“10.20.0.11:port” is not an address.')
    expect(api.subscriptions).toHaveLength(0)
    await type('Coordinator or store', 'http://127.0.0.1:42971/')
    expect(api.subscriptions.at(-1)?.input).toMatchObject({ coordinators: ['127.0.0.1:42971'] })
  })

  it('names the page that helps with a failed step', async () => {
    const { page, type, report } = await open('/connect')
    await type('Coordinator or store', '10.20.0.11:22001')
    const error = { code: 'COORDINATOR_NOT_REACHED', message: 'Nothing answers.', details: {} } as const
    await report(step('coordinator', { state: 'failed', error }))
    expect(page.get('li.failed a').attributes('href')).toContain('docs/use/inspect-a-cluster.md')
  })

  it('offers to go to the cluster of this program instead of connecting to it', async () => {
    const { page, button, type, report } = await open('/connect')
    expect(button('Test again')).toBeUndefined()
    await type('Coordinator or store', '127.0.0.1:22001')
    const details = { address: '127.0.0.1:22001' }
    const error = { code: 'CLUSTER_IS_OWN', message: 'It is open.', details } as const
    await report(step('coordinator', { state: 'failed', error }))
    expect(button('Test again')).toBeDefined()
    expect(page.text()).toContain('This is your own cluster')
    await button('Go to this cluster')?.trigger('click')
    await flushPromises()
    expect(api.router.currentRoute.value.path).toBe('/live')
  })

  it('says that the cluster of this program closes first, and where to open it again', async () => {
    const { page } = await open('/connect')
    expect(page.text()).not.toContain('closes first')
    useSessionStore(api.pinia).receive(someSession())
    await flushPromises()
    expect(page.text()).toContain('w closes first. You can open it again from the menu at the top left.')
    useSessionStore(api.pinia).receive(remoteSession())
    await flushPromises()
    expect(page.text()).not.toContain('closes first')
  })

  it('does not save an address that was typed after the last test', async () => {
    const { page, report } = await open('/connect?connection=c1')
    vi.advanceTimersByTime(1_000)
    await report(step('coordinator'))
    await page.get('input[placeholder="10.0.0.5:22001"]').setValue('10.20.0.111:22001')
    await page.get('form').trigger('submit')
    await flushPromises()
    expect(api.calls.map(({ procedure }) => procedure)).not.toContain('connections.save')
  })

  it('connects as soon as one coordinator answers', async () => {
    api.answers.set('connections.save', () => production)
    api.answers.set('connections.open', () => undefined)
    const { page, button, type, report } = await open('/connect')
    await type('Coordinator or store', '10.20.0.11:22001')
    expect(button('Connect')?.attributes('disabled')).toBeDefined()
    await report(step('coordinator', { address: '10.20.0.11:22001' }), step('version', { state: 'running' }))
    expect(button('Connect')?.attributes('disabled')).toBeUndefined()
    await page.get('form').trigger('submit')
    await flushPromises()
    expect(api.calls.find(({ procedure }) => procedure === 'connections.open')?.input).toEqual({
      connectionId: 'c1',
      accept: false,
    })
    expect(api.router.currentRoute.value.path).toBe('/overview')
  })

  it('suggests another address for a store that announces the own computer, and tests it', async () => {
    const { page, button, type, report } = await open('/connect')
    await type('Coordinator or store', '10.20.0.11:22001')
    const suggestion = { from: '127.0.0.1', to: '10.20.0.27' }
    const problem = { nodeId: 1007, announced: '127.0.0.1:20001', reason: 'local-address', suggestion } as const
    await report(step('stores', { state: 'question', count: 9, answering: 8, problems: [problem] }))
    expect(page.text()).toContain('8 of 9 stores answer')
    expect(page.text()).toContain('Reach store 1007 at 10.20.0.27 instead?')
    await button('Use 10.20.0.27')?.trigger('click')
    vi.advanceTimersByTime(1_000)
    await flushPromises()
    expect(api.subscriptions.at(-1)?.input).toMatchObject({ addressRules: [suggestion] })
  })

  it('opens a different cluster than last time only after the user has confirmed it', async () => {
    api.answers.set('connections.save', () => production)
    api.answers.set('connections.open', () => {
      throw apiError({ code: 'CLUSTER_NOT_THE_SAME', message: 'Another cluster answers.', details: {} })
    })
    const { page, button, report } = await open('/connect?connection=c1')
    vi.advanceTimersByTime(1_000)
    await flushPromises()
    expect(api.subscriptions.at(-1)?.input).toMatchObject({ connectionId: 'c1' })
    const error = { code: 'CLUSTER_NOT_THE_SAME', message: 'Another cluster answers.', details: {} } as const
    await report(step('coordinator'), step('version'), step('stores', { state: 'failed', error }))
    expect(page.text()).toContain('This is not the same cluster as last time')
    expect(button('Connect')?.attributes('disabled')).toBeDefined()
    await button('Yes, use this cluster')?.trigger('click')
    vi.advanceTimersByTime(1_000)
    await flushPromises()
    await report(step('coordinator'))
    await page.get('form').trigger('submit')
    await flushPromises()
    expect(api.calls.find(({ procedure }) => procedure === 'connections.open')?.input).toMatchObject({ accept: true })
  })

  it('says what to do when no coordinator answers', async () => {
    const { page, type, report } = await open('/connect')
    await type('Coordinator or store', '10.20.0.11:22001')
    const values = { address: '10.20.0.11:22001', seconds: 5, ssh: '' }
    const error = new SandboxError('COORDINATOR_NOT_REACHED', text('sessionErrors.notReached.no-answer', values), {
      advice: text('sessionErrors.reach.no-answer'),
    })
    await report(step('coordinator', { state: 'failed', error: error.serialize() }))
    expect(page.get('li.failed p').text()).toBe(
      'No answer from 10.20.0.11:22001 after 5 s. Is the port open, or do you need SSH?',
    )
  })
})

describe('settings of a connection', () => {
  it('are complete with an SSH host and the port of each coordinator', () => {
    const draft = { ...draftOf(undefined), coordinators: 'a:22001, [::1]:22002' }
    expect(settingsOf(draft)).toMatchObject({ coordinators: ['a:22001', '[::1]:22002'], name: 'a', sshHost: undefined })
    expect(settingsOf({ ...draft, coordinators: 'a:22001 b' })).toBeUndefined()
    expect(settingsOf({ ...draft, coordinators: 'a:99999' })).toBeUndefined()
    expect(['', 'a', 'a:22001'].map((coordinators) => lacksPort({ ...draft, coordinators }))).toEqual([
      false,
      true,
      false,
    ])
    expect(settingsOf({ ...draft, route: 'ssh' })).toBeUndefined()
    expect(settingsOf({ ...draft, route: 'ssh', sshHost: 'bastion' })).toMatchObject({ sshHost: 'bastion' })
  })

  it('map the whole host unless the user enters a port', () => {
    const problem = { nodeId: 1, announced: '127.0.0.1:20001', reason: 'local-address', suggestion: undefined } as const
    expect(ruleFor(problem, '10.0.0.5')).toEqual({ from: '127.0.0.1', to: '10.0.0.5' })
    expect(ruleFor(problem, '10.0.0.5:30001')).toEqual({ from: '127.0.0.1:20001', to: '10.0.0.5:30001' })
  })
})
