import { flushPromises, mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import type { LessonProgress, LessonWatch } from '../../../../src-main/lessons/lesson'
import SearchLessonScreen from '../../../../src-renderer/screens/learn/SearchLessonScreen.vue'
import { useLessonStore } from '../../../../src-renderer/services/lesson-store'
import { FakeApi } from '../../support/fake-api'
import { colourSearch } from '../data/watch/some-searches'

const same = (text: string) => ({ en: text, zh: text })

function progressOf(isCompared: boolean): LessonProgress {
  const watch: LessonWatch = { tableId: 1, colour: '#dddd55', count: 5, efSearch: 5, isCompared }
  const texts = { title: same('Find'), say: same('Look.') }
  return { ...texts, picture: 'search', part: 'do', state: 'waiting', scene: { watch } } as LessonProgress
}

it('shows the search of a lesson, compares it with all when the lesson says so, and leads to Learn afterwards', async () => {
  const api = new FakeApi()
  api.answers.set('lessons.list', () => [])
  api.answers.set('lessons.progress', () => progressOf(false))
  api.answers.set('vectors.watch', (asked: { like: { values: number[] }; count: number; efSearch: number }) =>
    colourSearch(asked.like.values, asked.count, asked.efSearch),
  )
  await api.router.push('/learn/search')
  const screen = mount(SearchLessonScreen, { global: { plugins: [api.plugin()] } })
  await flushPromises()
  const store = useLessonStore(api.pinia)
  expect(screen.text()).toContain('step 1 of')
  expect(screen.findAll('button.primary').map((each) => each.text())).toEqual(['Next stepF10'])

  store.receive({ ...progressOf(false), part: 'guess' })
  await flushPromises()
  expect(screen.text()).not.toContain('compared')

  store.receive(progressOf(true))
  await flushPromises()
  expect(screen.get('.headline').text()).toBe('The search missed yellowgreen')
  expect(screen.findAll('caption').map((each) => each.text())).toEqual([
    'With the index: 31 compared',
    'Without it: all 139 compared',
  ])

  api.answers.set('lessons.progress', () => undefined)
  store.receive(undefined)
  await expect.poll(() => api.router.currentRoute.value.path).toBe('/learn')
  screen.unmount()
})
