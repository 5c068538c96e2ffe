import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, expect, it } from 'vitest'
import type { Component } from 'vue'
import { SandboxError } from '#base/errors/sandbox-error'
import SearchLessonScreen from '#renderer/screens/learn/SearchLessonScreen.vue'
import { findCommand } from '#renderer/services/commands/command-registry'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { LessonProgress, LessonWatch } from '#tools/lessons/lesson'
import { colourSearch } from '../data/watch/some-searches'

const same = (text: string) => ({ en: text, zh: text })

function progressOf(changed: Partial<LessonWatch> = {}): LessonProgress {
  const watch: LessonWatch = { tableId: 1, colour: '#dddd55', count: 5, efSearch: 5, isCompared: false, ...changed }
  const texts = { title: same('Find'), say: same('Look.') }
  return {
    ...texts,
    lessonId: 'find',
    picture: 'search',
    part: 'do',
    state: 'waiting',
    scene: { watch },
  } as LessonProgress
}

let api: FakeApi
beforeEach(() => {
  api = new FakeApi()
  api.answers.set('lessons.list', () => [])
  api.answers.set('lessons.progress', () => progressOf())
  api.answers.set('vectors.watch', (asked: { like: { values: number[] }; count: number; efSearch: number }) =>
    colourSearch(asked.like.values, asked.count, asked.efSearch),
  )
})

async function open(shown: Component = SearchLessonScreen) {
  await api.router.push('/learn/search')
  const screen = mount(shown, { global: { plugins: [api.plugin()] } })
  await flushPromises()
  return screen
}

function receive(progress: LessonProgress | undefined): Promise<unknown> {
  useLessonStore(api.pinia).receive(progress)
  return flushPromises()
}

function failSearches(): void {
  api.answers.set('vectors.watch', () => {
    throw new SandboxError('RPC_FAILED', 'The store is gone.')
  })
}

it('shows the search of a lesson, compares it with all when the lesson says so, and leads to Learn afterwards', async () => {
  const screen = await open()
  expect(screen.text()).toContain('step 1 of')
  expect(screen.findAll('button.primary').map((each) => each.text())).toEqual(['Next stepF10'])
  await findCommand('tracing.over')?.run()
  await flushPromises()
  expect(screen.text()).toContain('step 2 of')

  await receive({ ...progressOf(), part: 'guess' })
  expect(screen.text()).not.toContain('compared')
  expect(findCommand('tracing.over')).toBeUndefined()

  await receive(progressOf({ isCompared: true }))
  expect(screen.get('.headline').text()).toBe('The search missed yellowgreen')
  expect(screen.findAll('caption').map((each) => each.text())).toEqual([
    'With the index: 31 compared',
    'Without it: all 139 compared',
  ])

  api.answers.set('lessons.progress', () => undefined)
  await receive(undefined)
  await expect.poll(() => api.router.currentRoute.value.path).toBe('/learn')
})

it('does not show the narrow search beside the text about the wide one', async () => {
  const screen = await open()
  await receive(progressOf({ isCompared: true }))
  api.answers.set('vectors.watch', () => new Promise(() => undefined))
  await receive(progressOf({ isCompared: true, efSearch: 10 }))
  expect(screen.get('.lesson-search').text()).toBe('Recording the search …')
})

it('says why its search has to wait', async () => {
  api.answers.set('vectors.watch', () => ({ waitsFor: 'leader' }))
  const screen = await open()
  expect(screen.get('.lesson-search').text()).toContain('no reachable leader')
})

it("makes the lesson's button the main one when the picture is gone", async () => {
  const screen = await open()
  failSearches()
  await receive(progressOf({ colour: '#55aa44' }))
  expect(screen.findAll('.lesson button.primary')).toHaveLength(1)
})
