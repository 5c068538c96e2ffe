import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import ColoursLink from '#renderer/screens/data/watch/ColoursLink.vue'
import { findCommand } from '#renderer/services/commands/command-registry'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import App from '#renderer/shell/App.vue'
import { EMBED_SANDBOX, embedCode } from '#renderer/shell/embed-code'
import { COLOUR_INDEX } from '#tools/examples/common/colour-vector'
import { parseLinkAddress } from '#tools/lab/common/links'
import type { LessonProgress } from '#tools/lessons/lesson'
import page from '../../../src-renderer/index.html?raw'
import { copiedTexts } from '../support/copied-texts'
import { FakeApi } from '../support/fake-api'

const colours = { tableId: 60001, schema: 'DINGO', name: 'colours', vectorIndex: COLOUR_INDEX }
const photos = { ...colours, tableId: 60002, name: 'photos' }

let api: FakeApi
let copied: readonly string[]
beforeEach(() => {
  api = new FakeApi()
  copied = copiedTexts()
})

function frameOf(code = ''): HTMLIFrameElement {
  const template = document.createElement('template')
  template.innerHTML = code
  expect(template.content.childNodes).toHaveLength(1)
  return template.content.firstChild as HTMLIFrameElement
}

async function openWebsite(): Promise<void> {
  delete document.documentElement.dataset['served']
  onTestFinished(() => void (document.documentElement.dataset['served'] = ''))
  api.answers.set('tables.tree', () => [{ tables: [colours, photos] }])
  mount(App, { global: { plugins: [api.plugin()] } })
  await useTablesStore(api.pinia).load()
}

async function embedded(address: string) {
  await api.router.push(address)
  expect(await runCommand('view.copyEmbed')).toBe(true)
  const frame = frameOf(copied.at(-1))
  return [frame.getAttribute('src')?.replace(`${window.location.origin}/`, ''), frame.title.split(': ')[1]]
}

it('copies a link that leads back to the same section of a document', async () => {
  await openWebsite()
  await api.router.push('/docs/reference/regions.md#a-full-disk')
  await runCommand('view.copyLink')
  expect(parseLinkAddress(copied.at(-1) ?? '')).toBe('/docs/reference/regions.md#a-full-disk')
  expect(parseLinkAddress('dingodb-sandbox://docs/../connect.md')).toBe('/docs')
})

describe('the embed code', () => {
  it('is one lazy iframe with the address of the website, with any title', () => {
    const title = '"><script>&amp;'
    const frame = frameOf(embedCode('https://a.example/x/?utm=1#/live', '/lab?run=a&region=1&copy=2', title))
    expect(frame.getAttribute('src')).toBe('https://a.example/x/?embed&theme=auto#/lab?run=a&region=1&copy=2')
    expect([frame.title, frame.getAttribute('loading')]).toEqual([title, 'lazy'])
  })

  it('has the sandbox that the notices recommend', () => {
    expect(new Set(page.match(/(?<=sandbox=")[^"]*/g))).toEqual(new Set([EMBED_SANDBOX]))
  })

  it('is copied for runs, lessons and searches among colours', async () => {
    await openWebsite()
    expect(await embedded('/data/60001/watch?like=teal&region=80001&step=5')).toEqual([
      '?embed&theme=auto#/data/colours/watch?like=teal&step=5',
      'A vector search, step by step',
    ])
    expect((await embedded('/data/60001?view=search&like=teal'))[0]).toMatch(/#\/data\/colours\/watch\?like=teal$/)
    const lesson = { lessonId: 'catch-up', picture: 'stores', title: { en: 'Catch up' } }
    useLessonStore(api.pinia).receive(lesson as unknown as LessonProgress)
    expect(await embedded('/live')).toEqual(['?embed&theme=auto#/learn?lesson=catch-up', 'Catch up'])
  })

  it('is refused for a run that only this tab has', async () => {
    await openWebsite()
    Object.assign(useLabStore(api.pinia), { view: { run: {} }, link: () => '/lab?long=0123456789abcdef' })
    await api.router.push('/lab')
    await runCommand('view.copyEmbed')
    expect(notice.value).toMatchObject({ error: { code: 'LINK_INVALID' } })
    expect(copied).toEqual([])
  })

  it.each([
    ['/regions', 'view.copyEmbed', 'Open a run'],
    ['/data/60002/watch?like=1', 'view.copyEmbed', 'Only searches in the example table'],
    ['/data/60002?view=search&like=1', 'view.copyLink', 'Only searches in the example table'],
  ])('says why %s has no %s', async (address, command, reason) => {
    await openWebsite()
    await api.router.push(address)
    await runCommand(command)
    expect(notice.value).toMatchObject({ text: expect.stringContaining(reason) as string })
    expect(copied).toEqual([])
  })

  it('is offered only on the website', () => {
    mount(App, { global: { plugins: [api.plugin()] } })
    expect([findCommand('view.copyLink')?.id, findCommand('view.copyEmbed')]).toEqual(['view.copyLink', undefined])
  })
})

it('creates the colours for a linked search only after a click', async () => {
  const tables: unknown[] = [photos]
  api.answers.set('tables.tree', () => [{ tables: [...tables] }])
  api.answers.set('vectors.createColours', () => tables.push(colours))
  await api.router.push(parseLinkAddress('https://a.example/#/data/colours/watch?colour=c0c020&step=all&x=1') ?? '')
  const screen = mount(ColoursLink, { global: { plugins: [api.plugin()] } })
  await flushPromises()
  expect(tables).toEqual([photos])
  await screen.get('button').trigger('click')
  await flushPromises()
  expect(api.router.currentRoute.value.fullPath).toBe('/data/60001/watch?colour=c0c020&step=all')
})
