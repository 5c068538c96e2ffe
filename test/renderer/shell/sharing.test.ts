import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import ColoursLink from '#renderer/screens/data/watch/ColoursLink.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import App from '#renderer/shell/App.vue'
import { COLOUR_INDEX } from '#tools/examples/common/colour-vector'
import { parseLinkAddress } from '#tools/lab/common/links'
import type { LessonProgress } from '#tools/lessons/lesson'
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

async function openWebsite(): Promise<void> {
  delete document.documentElement.dataset['served']
  onTestFinished(() => void (document.documentElement.dataset['served'] = ''))
  api.answers.set('tables.tree', () => [{ tables: [colours, photos] }])
  mount(App, { global: { plugins: [api.plugin()] } })
  await useTablesStore(api.pinia).load()
}

it('copies a link that leads back to the same section of a document', async () => {
  await openWebsite()
  await api.router.push('/docs/reference/regions.md#a-full-disk')
  await runCommand('view.copyLink')
  expect(parseLinkAddress(copied.at(-1) ?? '')).toBe('/docs/reference/regions.md#a-full-disk')
  expect(parseLinkAddress('dingodb-sandbox://docs/../connect.md')).toBe('/docs')
})

it('copies a link to the lesson that is shown', async () => {
  await openWebsite()
  const lesson = { lessonId: 'catch-up', picture: 'stores', title: { en: 'Catch up' } }
  useLessonStore(api.pinia).receive(lesson as unknown as LessonProgress)
  await api.router.push('/live')
  await runCommand('view.copyLink')
  expect(parseLinkAddress(copied.at(-1) ?? '')).toBe('/learn?lesson=catch-up')
})

it('says why a search in another table than the example has no link', async () => {
  await openWebsite()
  await api.router.push('/data/60002?view=search&like=1')
  await runCommand('view.copyLink')
  expect(notice.value).toMatchObject({ text: expect.stringContaining('Only searches in the example table') as string })
  expect(copied).toEqual([])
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
