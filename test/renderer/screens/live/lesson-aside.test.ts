import { flushPromises, mount } from '@vue/test-utils'
import { afterEach, expect, it } from 'vitest'
import { h, KeepAlive, shallowReactive } from 'vue'
import LessonAside from '#renderer/parts/lessons/LessonAside.vue'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import type { LessonProgress } from '#tools/lessons/lesson'

afterEach(() => sessionStorage.clear())

const same = (text: string) => ({ en: text, zh: text })
const question = {
  text: same('How many?'),
  answers: [
    { text: same('One'), isRight: false },
    { text: same('Two'), isRight: true },
  ],
  because: same('Two are a majority.'),
  verdictAfter: 2,
}

async function open(first: Partial<LessonProgress>) {
  const api = new FakeApi()
  for (const call of ['lessons.next', 'lessons.stop', 'lessons.start', 'lab.openExample']) {
    api.answers.set(call, () => undefined)
  }
  const lesson = (lessonId: string, number: number, stores: number) => ({ lessonId, number, stores, title: same('') })
  api.answers.set('lessons.list', () => [lesson('a', 1, 3), lesson('b', 2, 4), lesson('c', 3, 3)])
  const base = { lessonId: 'a', number: 1, title: same('A'), part: 'see', say: same('Look.'), state: 'waiting' }
  const props = shallowReactive({ progress: { ...base, ...first } as LessonProgress, isShown: true })
  const page = mount(
    { render: () => h(KeepAlive, () => (props.isShown ? h(LessonAside, { progress: props.progress }) : undefined)) },
    { global: { plugins: [api.plugin()] } },
  )
  useLessonStore(api.pinia).receive(props.progress)
  const topology = { coordinators: 1, stores: 3 }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', topology })
  await flushPromises()
  return {
    page,
    calls: () =>
      api.calls.map(({ procedure }) => procedure).filter((name) => !['lessons.list', 'session.get'].includes(name)),
    async change(fields: Partial<LessonProgress>) {
      props.progress = { ...props.progress, ...fields }
      await flushPromises()
    },
    async leave() {
      props.isShown = false
      await flushPromises()
    },
    async press(text: string) {
      await page
        .findAll('button')
        .find((button) => button.text() === text)!
        .trigger('click')
      await flushPromises()
    },
  }
}

it.each([
  ['One', 'Your guess “One” was wrong.'],
  ['Two', 'Your guess “Two” was right.'],
])('judges the guess %s only when the experiment has shown the answer', async (guess, verdict) => {
  const { page, calls, press, change } = await open({ part: 'guess', step: 2, question })
  await press(guess)
  expect(calls()).toEqual(['lessons.next'])
  for (const progress of [{ step: 3 }, { step: 4 }, { step: 5, state: 'working' }] as const) {
    await change({ part: 'do', question: undefined, ...progress })
    expect(page.get('.guess').text()).toBe(`Your guess: ${guess}`)
  }
  await change({ state: 'waiting' })
  expect(page.get('.guess').text()).toBe(`${verdict} Two are a majority.`)
  await change({ step: 6 })
  expect(page.find('.guess').exists()).toBe(false)
})

it('keeps the guess after a reload, but not when the lesson starts again', async () => {
  await (await open({ part: 'guess', step: 2, question })).press('Two')
  expect((await open({ part: 'do', step: 3 })).page.get('.guess').text()).toBe('Your guess: Two')
  await open({ step: 1 })
  expect((await open({ part: 'do', step: 3 })).page.find('.guess').exists()).toBe(false)
})

it('offers a step only once, also before the program reports what follows', async () => {
  const { calls, press, change } = await open({ part: 'do', action: same('Lose it') })
  await press('Lose it')
  await press('Lose it')
  expect(calls()).toEqual(['lessons.next'])
  await change({ action: same('Send it again') })
  await press('Send it again')
  expect(calls()).toEqual(['lessons.next', 'lessons.next'])
})

it('starts the next lesson, and offers challenges after the last one', async () => {
  const { calls, press, change } = await open({ state: 'done', part: 'keep' })
  await press('Next lesson')
  expect(calls()).toEqual(['lessons.start'])
  await change({ lessonId: 'c', number: 3 })
  await press('Challenges in the Lab')
  expect(calls().slice(1)).toEqual(['lessons.stop', 'lab.openExample'])
})

it('lets the user continue after a lesson that has failed', async () => {
  const { page } = await open({ state: 'failed' })
  expect(page.findAll('footer button').map((button) => button.text())).toEqual(['Next lesson', 'Start again'])
})

it('ends a lesson that is done when the user leaves its screen, but no other', async () => {
  const begun = await open({ state: 'waiting' })
  await begun.leave()
  expect(begun.calls()).toEqual([])
  const done = await open({ state: 'done', part: 'keep' })
  await done.leave()
  expect(done.calls()).toEqual(['lessons.stop'])
})
