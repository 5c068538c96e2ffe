import { readFileSync } from 'node:fs'
import { flushPromises, mount } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { OpenedItem } from '#app/session/file-opener'
import { SandboxError } from '#base/errors/sandbox-error'
import { english } from '#locales/text'
import { text } from '#renderer/locales/text'
import { notice } from '#renderer/services/notice'
import { openedCode } from '#renderer/services/opened-code'
import { useSystemStore } from '#renderer/services/stores/system-store'
import OpenFile from '#renderer/shell/OpenFile.vue'
import { FakeApi, someInfo } from '../support/fake-api'

let api: FakeApi
let page: ReturnType<typeof mount>
beforeEach(() => {
  api = new FakeApi()
  api.answers.set('files.open', () => '/lab')
  page = mount(OpenFile, { global: { plugins: [api.plugin()] }, attachTo: document.body })
})
afterEach(() => {
  page.unmount()
  notice.value = undefined
  openedCode.value = undefined
})

const shownPath = () => api.router.currentRoute.value.path

async function drag(type: string, files: readonly File[] = [], target: EventTarget = document.body): Promise<Event> {
  const event = Object.assign(new Event(type, { bubbles: true, cancelable: true }), {
    dataTransfer: { types: ['Files'], files },
  })
  target.dispatchEvent(event)
  await flushPromises()
  return event
}

describe('a file that is dropped on the page', () => {
  it('opens, and the page shows it', async () => {
    const event = await drag('drop', [new File(['dingo-lab 1\nseed 7\n'], 'a.lab')])
    // The browser would show the file instead of the page.
    expect(event.defaultPrevented).toBe(true)
    await expect.poll(shownPath).toBe('/lab')
    expect(api.calls).toEqual([
      { procedure: 'files.open', input: { name: 'a.lab', content: expect.any(Uint8Array) as Uint8Array } },
    ])
  })

  it('is named in one sentence if the program does not open such files, and does not leave the page', async () => {
    await drag('drop', [new File(['export default {}'], 'engine.mjs')])
    await expect
      .poll(() => notice.value)
      .toMatchObject({
        kind: 'reason',
        title: 'This file cannot be opened',
        text: 'engine.mjs is neither a run of the Lab (.lab), a saved cluster (.dingo-cluster) nor a list of operations for a raw engine (.ops).',
      })
    expect(api.calls).toEqual([])
  })

  it('is left to a field that takes files', async () => {
    const field = document.body.appendChild(document.createElement('input'))
    field.type = 'file'
    expect((await drag('dragover', [], field)).defaultPrevented).toBe(false)
    expect((await drag('drop', [new File(['a,b'], 'rows.csv')], field)).defaultPrevented).toBe(false)
    field.remove()
    expect(notice.value).toBeUndefined()
  })

  it('is accepted as soon as it enters an element', async () => {
    expect((await drag('dragenter')).defaultPrevented).toBe(true)
  })

  it('is announced while it is over the page', async () => {
    const isAnnounced = async (type: string) => {
      await drag(type)
      return document.body.textContent.includes('Drop the file to open it')
    }
    expect([await isAnnounced('dragover'), await isAnnounced('dragleave')]).toEqual([true, false])
    expect([await isAnnounced('dragover'), await isAnnounced('drop')]).toEqual([true, false])
  })
})

describe('code that is dropped on the page', () => {
  const noticeText = () => (notice.value?.kind === 'reason' ? english(notice.value.text) : '')

  const example = (path: string) => new File([readFileSync(`resources/${path}`, 'utf8')], path.split('/')[1] ?? '')
  function pretendWebsite(): void {
    delete document.documentElement.dataset['served']
    onTestFinished(() => void (document.documentElement.dataset['served'] = ''))
  }

  it('goes to the Workbench of the website', async () => {
    pretendWebsite()
    await drag('drop', [example('engines/my-engine.mjs')])
    await expect.poll(shownPath).toBe('/workbench')
    expect(openedCode.value).toBe(await example('engines/my-engine.mjs').text())
  })

  it('gets the command that tests it if the website cannot run it', async () => {
    pretendWebsite()
    await drag('drop', [example('engines/my-engine.ts')])
    await expect.poll(noticeText).toContain('run: dingo-sandbox engine test ./my-engine.ts')
  })

  it('does not run outside the website', async () => {
    await drag('drop', [example('engines/my-engine.mjs')])
    await expect.poll(noticeText).toContain('with your permissions')
    expect([openedCode.value, api.calls]).toEqual([undefined, []])
  })
})

it('opens a chosen file, and says what to do if it is damaged', async () => {
  api.answers.set('files.open', () => Promise.reject(new Error('It is damaged.')))
  const input = page.get<HTMLInputElement>('input[type=file]')
  expect(input.attributes('accept')).toBe('.lab,.dingo-cluster,.ops')
  Object.defineProperty(input.element, 'files', { value: [new File(['DINGOCLU'], 'a.dingo-cluster')] })
  await input.trigger('change')
  await expect.poll(() => notice.value).toMatchObject({ kind: 'error', title: 'Open a file …' })
})

describe('a file or link that the user opens from the desktop', () => {
  const item = (itemId: number, address: string): OpenedItem => ({ itemId, name: 'a', address, error: undefined })

  it('is shown once, whether the page was open or is loaded then', async () => {
    const system = useSystemStore(api.pinia)
    system.info = { ...someInfo, openedItem: item(1, '/lab') }
    await expect.poll(shownPath).toBe('/lab')
    system.openedItem = item(2, '/learn?lesson=one-write')
    await expect.poll(shownPath).toBe('/learn')
    await api.router.push('/system')
    // After a lost connection.
    system.info = { ...someInfo, openedItem: item(2, '/learn?lesson=one-write') }
    await flushPromises()
    expect(shownPath()).toBe('/system')
  })

  it('shows why it was not opened', async () => {
    const unknown = new SandboxError('FILE_UNKNOWN', text('sessionErrors.unknownFile', { name: 'a.txt' }))
    const failed = { itemId: 1, name: 'a.txt', address: undefined }
    useSystemStore(api.pinia).openedItem = { ...failed, error: unknown.serialize() }
    await expect.poll(() => notice.value).toMatchObject({ kind: 'reason', text: unknown.message })
    const damaged = new SandboxError('LINK_INVALID', text('labErrors.linkDamaged')).serialize()
    useSystemStore(api.pinia).openedItem = { ...failed, itemId: 2, name: '', error: damaged }
    await expect.poll(() => notice.value).toMatchObject({ kind: 'error', title: 'Open this link', error: damaged })
  })
})
