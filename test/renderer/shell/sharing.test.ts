import { mount } from '@vue/test-utils'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { runCommand } from '#renderer/services/commands/run-command'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import App from '#renderer/shell/App.vue'
import { parseLinkAddress } from '#tools/lab/common/links'
import type { LessonProgress } from '#tools/lessons/lesson'
import { copiedTexts } from '../support/copied-texts'
import { FakeApi } from '../support/fake-api'

let api: FakeApi
let copied: readonly string[]
beforeEach(() => {
  api = new FakeApi()
  copied = copiedTexts()
})

async function openWebsite(): Promise<void> {
  delete document.documentElement.dataset['served']
  onTestFinished(() => void (document.documentElement.dataset['served'] = ''))
  mount(App, { global: { plugins: [api.plugin()] } })
  await useTablesStore(api.pinia).load()
}

it('copies a link that leads back to the same section of a document', async () => {
  await openWebsite()
  await api.router.push('/docs/use/rescue-data.md#a-full-disk')
  await runCommand('view.copyLink')
  expect(parseLinkAddress(copied.at(-1) ?? '')).toBe('/docs/use/rescue-data.md#a-full-disk')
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
