import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { effectScope } from 'vue'
import { SandboxError } from '#base/errors/sandbox-error'
import { text as textOf } from '#renderer/locales/text'
import LearnScreen from '#renderer/screens/learn/LearnScreen.vue'
import WhereItRuns from '#renderer/screens/learn/WhereItRuns.vue'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { useLiveStore } from '#renderer/services/live/live-store'
import { notice } from '#renderer/services/notice'
import { usePreferencesStore } from '#renderer/services/stores/preferences-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useSystemStore } from '#renderer/services/stores/system-store'
import { FakeApi, closedSession, someInfo } from '#test/renderer/support/fake-api'
import { FakeLiveLog } from '#test/renderer/support/fake-live-log'
import { parseLinkAddress } from '#tools/lab/common/links'

const lesson = {
  lessonId: 'one-write',
  number: 1,
  chapter: 'replication',
  title: { en: 'One write', zh: '一次写入' },
  about: { en: 'Follow a row.', zh: '跟随一行数据。' },
  minutes: 3,
  stores: 3,
}

let api: FakeApi
beforeEach(() => {
  notice.value = undefined
  api = new FakeApi()
  api.answers.set('session.recent', () => [])
})

describe('first screen', () => {
  it('shows no state of the cluster and no lessons until the server answers', async () => {
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    await flushPromises()
    expect(page.find('.hero h2').exists()).toBe(false)
    expect(page.text()).not.toContain('0 of 0')
    expect(notice.value).toBeUndefined()
    api.answers.set('lessons.list', () => [lesson])
    useSessionStore(api.pinia).receive(closedSession)
    await flushPromises()
    expect(page.get('.hero h2').text()).toBe('No cluster is open')
    expect(page.get('h3').text()).toContain('One write')
  })

  it('lists the lessons in their chapters, and ends with the challenges', async () => {
    api.answers.set('lessons.list', () => [{ ...lesson, lessonId: 'three-engines', chapter: 'store' }, lesson])
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running' })
    await flushPromises()
    const chapters = page.findAll('.chapter').map((each) => [each.get('h2').text(), each.findAll('li').length])
    expect(chapters).toEqual([
      ['The store', 1],
      ['Replication', 1],
      ['Challenges in the Lab', 0],
    ])
  })

  it('offers the next lesson after the first one', async () => {
    const next = {
      ...lesson,
      lessonId: 'choose-a-leader',
      number: 2,
      title: { en: 'Choose a leader', zh: '选 leader' },
    }
    api.answers.set('lessons.list', () => [lesson, next])
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running' })
    await flushPromises()
    expect(page.get('.hero button').text()).toBe('Write a row, step by step')
    usePreferencesStore(api.pinia).receive({ theme: 'system', language: 'system', finishedLessons: ['one-write'] })
    await flushPromises()
    expect(page.get('.hero button').text()).toBe('Next lesson: Choose a leader')
    expect(page.get('.hero button:last-child').text()).toBe('Kill the leader')
  })

  it('offers the lesson of a link, and starts it only when the user wants', async () => {
    const linked = { ...lesson, lessonId: 'catch-up', number: 3, title: { en: 'Catch up', zh: '追上' } }
    api.answers.set('lessons.list', () => [lesson, linked])
    await api.router.push('/learn?lesson=catch-up')
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running' })
    await flushPromises()
    expect(page.get('.hero button').text()).toBe('Next lesson: Catch up')
    expect(page.get('li.next h3').text()).toContain('Catch up')
    expect(api.calls.some(({ procedure }) => procedure === 'lessons.start')).toBe(false)
    await api.router.push('/learn?lesson=nosuch')
    await flushPromises()
    expect(page.text()).toContain('There is no lesson nosuch.')
    expect(page.get('.hero button').text()).toBe('Write a row, step by step')
  })

  it('starts the lesson of a link after a click', async () => {
    api.answers.set('lessons.list', () => [lesson])
    api.answers.set('lessons.start', () => undefined)
    await api.router.push(parseLinkAddress('https://a.example/#/learn?lesson=one-write') ?? '')
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running' })
    await flushPromises()
    expect(page.get('.hero button').text()).toContain('One write')
    await page.get('.hero button').trigger('click')
    await flushPromises()
    const start = api.calls.find(({ procedure }) => procedure === 'lessons.start')
    expect(start?.input).toEqual({ lessonId: 'one-write' })
  })

  it('starts a lesson with a click anywhere on its card, and has one button for it', async () => {
    api.answers.set('lessons.list', () => [lesson])
    api.answers.set('lessons.start', () => undefined)
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    const starts = () => api.calls.filter(({ procedure }) => procedure === 'lessons.start').length
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'starting' })
    await flushPromises()
    await page.get('h3').trigger('click')
    await flushPromises()
    expect(starts()).toBe(0)
    const topology = { coordinators: 3, stores: 3 }
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', topology })
    await flushPromises()
    await page.get('h3').trigger('click')
    await flushPromises()
    expect(starts()).toBe(1)
    expect(page.findAll('li .start')).toHaveLength(1)
    await page.get('li button').trigger('click')
    await flushPromises()
    expect(starts()).toBe(2)
  })

  it.each(['li h3', '.hero button'])('starts a lesson with a click on "%s" while the last one ends', async (target) => {
    api.answers.set('lessons.list', () => [lesson])
    api.answers.set('lessons.start', () => undefined)
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'closing', isLesson: true })
    await api.router.push('/learn?lesson=one-write')
    await flushPromises()
    await page.get(target).trigger('click')
    await flushPromises()
    expect(api.calls.map(({ procedure }) => procedure)).toContain('lessons.start')
  })

  it('keeps its scroll position when a change of cluster recreates it', () => {
    const open = () => mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    const page = open()
    page.get('.content').element.scrollTop = 700
    page.unmount()
    expect(open().get('.content').element.scrollTop).toBe(700)
  })

  it('starts a lesson in the Lab without an open cluster', async () => {
    api.answers.set('lessons.list', () => [{ ...lesson, stores: 0, lab: '1-power-cut', picture: 'lab' }])
    api.answers.set('lessons.start', () => undefined)
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive(closedSession)
    await flushPromises()
    await page.get('h3').trigger('click')
    await flushPromises()
    expect(api.router.currentRoute.value.path).toBe('/lab')
  })

  it('says during a lesson whose cluster is shown, and offers to end the lesson', async () => {
    api.answers.set('lessons.list', () => [lesson])
    api.answers.set('lessons.stop', () => undefined)
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', isLesson: true })
    await flushPromises()
    expect(page.get('.hero h2').text()).toBe('The lesson has its own cluster')
    await page.get('.hero button:last-child').trigger('click')
    expect(api.calls.map(({ procedure }) => procedure)).toContain('lessons.stop')
  })

  it('says on the website why each cluster ends with the tab, and offers to delete only useless data', async () => {
    const text = async (notKept: SandboxError) => {
      api.info = { ...someInfo, notKept: notKept.serialize() }
      await useSystemStore(api.pinia).load()
      return page.text()
    }
    const page = mount(WhereItRuns, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running' })
    expect(page.text()).toContain('The cluster runs in this browser tab')
    expect(await text(new SandboxError('BROWSER_DATA_IN_USE', 'Another tab has it.'))).not.toContain('Delete')
    const code = 'BROWSER_DATA_UNREADABLE'
    const advice = textOf('diskErrors.reloadPage')
    expect(await text(new SandboxError(code, textOf('diskErrors.newerData'), { advice }))).not.toContain('Delete')
    const damage = textOf('diskErrors.damagedData', { position: 7 })
    expect(await text(new SandboxError(code, damage))).toContain('damaged at byte 7. Nothing was changed.')
    expect(page.get('button').text()).toBe('Delete the old data …')
  })

  it('opens the run of a challenge in the Lab', async () => {
    api.answers.set('lessons.list', () => [lesson])
    api.answers.set('lessons.stop', () => undefined)
    api.answers.set('lab.openExample', () => undefined)
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    await flushPromises()
    const challenge = page.findAll('button').find((each) => each.text().startsWith('Make this cluster lose a write'))
    await challenge?.trigger('click')
    await flushPromises()
    expect(api.calls.at(-1)).toMatchObject({ procedure: 'lab.openExample', input: { exampleId: '7-lose-a-write' } })
    expect(api.router.currentRoute.value.path).toBe('/lab')
  })
})

describe('"Kill the leader" on the first screen', () => {
  const running = { ...closedSession, phase: 'running', topology: { coordinators: 3, stores: 3 } } as const

  async function openAndClick() {
    api.answers.set('lessons.list', () => [lesson])
    api.answers.set('tables.jobs', () => [])
    api.answers.set('tables.tree', () => [
      { tables: [{ name: 'people', tableId: 1, rowFormat: 'key-value', isExample: true }] },
    ])
    const run = vi.fn<() => void>()
    const scope = effectScope()
    scope.run(() => provideCommands([{ id: 'cluster.killLeader', title: () => '', group: 'cluster', run }]))
    onTestFinished(() => scope.stop())
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    useSessionStore(api.pinia).receive(running)
    await flushPromises()
    await page.get('.hero button:last-child').trigger('click')
    await flushPromises()
    expect(api.router.currentRoute.value.path).toBe('/live')
    return run
  }

  async function drawLeader() {
    const log = new FakeLiveLog(api)
    useLiveStore(api.pinia).look({ regionId: 80_001, traceId: undefined })
    log.replica({ storeId: 20_001, role: 'leader' })
    await flushPromises()
  }

  it('opens Live, and kills the leader only when Live shows it', async () => {
    const run = await openAndClick()
    expect(run).not.toHaveBeenCalled()
    await drawLeader()
    expect(run).toHaveBeenCalledOnce()
  })

  it('kills nothing if the user has left Live by then', async () => {
    const run = await openAndClick()
    await api.router.push('/data')
    await drawLeader()
    expect(run).not.toHaveBeenCalled()
  })

  it('can be clicked only if the other stores can elect a new leader', async () => {
    api.answers.set('lessons.list', () => [lesson])
    const page = mount(LearnScreen, { global: { plugins: [api.plugin()] } })
    const offered = async (change: object) => {
      useSessionStore(api.pinia).receive({ ...running, ...change })
      await flushPromises()
      return page.get('.hero button:last-child').text()
    }
    expect(await offered({})).toBe('Kill the leader')
    expect(await offered({ needsRepair: true })).toBe('Kill the leader')
    expect(page.get('.hero button:last-child').attributes('disabled')).toBeDefined()
    expect(await offered({ topology: { coordinators: 1, stores: 1 } })).toBe('Look around')
  })
})
