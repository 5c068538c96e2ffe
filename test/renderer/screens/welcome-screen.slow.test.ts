import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { loadBinding } from '#database/raw-engines/load-binding'
import WelcomeScreen from '#renderer/screens/welcome/WelcomeScreen.vue'
import { useConnectionStore } from '#renderer/services/connection/connection-store'
import type { Language } from '#renderer/services/i18n/i18n'
import App from '#renderer/shell/App.vue'
import { someSession } from '../support/cluster-scene'
import { copiedTexts } from '../support/copied-texts'
import { FakeApi, closedSession, apiError, someInfo } from '../support/fake-api'
import { remoteSession } from '../support/remote-session'

let door: FakeApi
beforeEach(() => {
  document.body.innerHTML = ''
  door = new FakeApi()
  door.session = { ...closedSession, workspace: { directory: '/home/me/workspace', name: 'workspace' } }
})

async function open(language: Language = 'en') {
  door.router.addRoute({ path: '/system', name: 'system', component: WelcomeScreen })
  await door.router.push('/system')
  const page = mount(App, { global: { plugins: [door.plugin(language)] } })
  await useConnectionStore().connect()
  await flushPromises()
  return page
}

/** @param words of the loader */
async function withProblem(words: string) {
  const loading = loadBinding('rocksdb-native', () => Promise.reject(new Error(words)))
  const error = await loading.catch((thrown: unknown) => SandboxError.from(thrown).serialize())
  return { ...someInfo, engines: [{ ...someInfo.engines[0]!, error }, someInfo.engines[1]!] }
}
const noLibrary = 'libatomic.so.1: cannot open shared object file'

describe('system screen', () => {
  it('shows version, folder and engines', async () => {
    const page = await open()
    expect(page.get('main h2').text()).toBe('Ready on this machine')
    expect(page.findAll('tbody tr').map((row) => row.findAll('th, td').map((cell) => cell.text()))).toEqual([
      ['RocksDB', expect.any(String), 'rocksdb-native', '3.18.1', 'Loaded'],
      ['Memory', expect.any(String), 'built in', '0.1.0', 'Loaded'],
    ])
    expect(page.text()).toContain('2 of 2 loaded')
    expect(page.get('main').text()).toContain('/home/me/workspace')
    expect(page.get('main').text()).toContain('20.1.2')
    expect(page.find('article').exists()).toBe(false)
  })

  it.each([
    ['No cluster is open.', closedSession],
    ['This cluster is temporary', { ...someSession(), workspace: { directory: undefined, name: 'temporary' } }],
    ['This program does not run the open cluster', remoteSession()],
  ])('says "%s" instead of a folder', async (words, session) => {
    door.session = session
    expect((await open()).get('main .none').text()).toContain(words)
  })

  it('shows the system screen in Chinese', async () => {
    const page = await open('zh-CN')
    expect(page.get('main h2').text()).toBe('本机已就绪')
    expect(page.get('main').text()).not.toMatch(/Loaded|Engine|Version|Workspace|Folder/)
  })

  it.each([
    ['en', 'does not load on this machine', 'libatomic.so.1 is missing', 'sudo apt-get install libatomic1'],
    ['zh-CN', '底层引擎无法在本机加载', '缺少系统库 libatomic.so.1', 'sudo apt-get install libatomic1'],
  ] as const)('explains in %s why an engine does not load, and what to do', async (language, what, why, next) => {
    door.info = await withProblem(noLibrary)
    const page = await open(language)
    const card = page.get('article')
    for (const words of [what, why, next, 'ENGINE_NOT_AVAILABLE']) expect(card.text()).toContain(words)
    expect(page.get('main h2').text()).not.toMatch(/Ready|就绪/)
  })

  it.each([
    ['libfoo.so.1: cannot open shared object file', /libfoo\.so\.1.*contains this/s],
    ['No native build was found', /rocksdb-native is not installed.*npm ci/s],
    ['invalid ELF header', /invalid ELF header.*npm ci/s],
  ])('explains “%s”', async (problem, words) => {
    door.info = await withProblem(problem)
    expect((await open()).get('article').text()).toMatch(words)
  })

  it('copies an error with all details for a bug report', async () => {
    const copied = copiedTexts()
    door.info = await withProblem(noLibrary)
    const page = await open()
    await page.get('article button').trigger('click')
    expect(JSON.parse(copied[0] ?? '')).toMatchObject({ code: 'ENGINE_NOT_AVAILABLE', details: { words: noLibrary } })
    expect(page.get('article button').text()).toBe('Copied')
    await page.get('article button').trigger('blur')
    expect(page.get('article button').text()).toBe('Copy details')
  })
})

describe('missing server', () => {
  it('explains that the server does not answer, and retries', async () => {
    door.failure = new TypeError('Failed to fetch')
    const page = await open()
    expect(page.get('article').text()).toContain('The program does not answer')
    expect(page.get('article').text()).toContain('open the address that it prints')
    door.failure = undefined
    await page.get('article footer button').trigger('click')
    await flushPromises()
    expect(page.get('main h2').text()).toBe('Ready on this machine')
  })

  it('explains in the window how to restart the program', async () => {
    vi.stubGlobal('sandboxWindow', { kind: 'electron', onCommand: () => () => undefined })
    door.failure = new TypeError('Failed to fetch')
    expect((await open()).get('article').text()).toContain('Quit the program')
    vi.unstubAllGlobals()
  })

  it('shows the message of an unknown connection error', async () => {
    door.failure = apiError({ code: 'DISK_IO', message: 'The device reports an error at /d.', details: {} })
    expect((await open()).get('article').text()).toMatch(
      /disk reports an error.*DISK_IO.*The device reports an error at \/d\./s,
    )
  })
})

describe('connection banner', () => {
  it('shows the banner only while the server is missing, also to screen readers', async () => {
    const page = await open()
    door.stream.onConnectionStateChange({ state: 'pending', error: null })
    await flushPromises()
    expect(page.find('[role=alert]').exists()).toBe(false)
    door.stream.onError(new Error('gone'))
    await flushPromises()
    expect(page.get('[role=alert]').text()).toContain('no longer answers')
    expect(page.get('main').text()).toContain('Ready on this machine')
  })
})

describe('preferences', () => {
  async function openSettings() {
    const page = await open()
    await page.get('button[aria-label="Settings"]').trigger('click')
    await flushPromises()
  }
  async function choose(value: string) {
    const input = document.querySelector<HTMLInputElement>(`.settings input[value="${value}"]`)
    input!.checked = true
    input!.dispatchEvent(new Event('change'))
    await flushPromises()
  }
  const status = () => document.querySelector('.settings [role=status]')?.textContent

  it('saves preferences on the server', async () => {
    await openSettings()
    await choose('dark')
    await choose('zh-CN')
    expect(door.changes).toEqual([{ theme: 'dark' }, { language: 'zh-CN' }])
  })

  it('reports that a preference was not saved, until one is', async () => {
    await openSettings()
    door.failure = apiError({ code: 'DISK_FULL', message: 'No space is left.', details: {} })
    await choose('dark')
    expect(status()).toBe('The settings were not saved: No space is left.')
    door.failure = undefined
    await choose('light')
    expect(status()).toBeUndefined()
  })
})
