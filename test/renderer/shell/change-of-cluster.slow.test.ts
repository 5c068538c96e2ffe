// A lesson's cluster has the same ids as the user's cluster, and all screens are recreated when one replaces the other.

import { flushPromises, mount } from '@vue/test-utils'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { defineComponent, h, ref } from 'vue'
import LessonAside from '#renderer/parts/lessons/LessonAside.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { useConnectionStore } from '#renderer/services/connection/connection-store'
import { useOpenChallenge, useStartLesson } from '#renderer/services/lessons'
import { notice } from '#renderer/services/notice'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTourStore } from '#renderer/services/stores/tour-store'
import App from '#renderer/shell/App.vue'
import { discardQuestion, useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { labChallenges } from '#tools/lab/common/lab-challenges'
import type { LessonProgress } from '#tools/lessons/lesson'
import { someSession } from '../support/cluster-scene'
import { FakeApi } from '../support/fake-api'

const same = (text: string) => ({ en: text, zh: text })
const progress = {
  lessonId: 'a',
  title: same('A'),
  part: 'see',
  say: same('Look.'),
  state: 'waiting',
} as LessonProgress
const overlays = () => [...document.querySelectorAll('[role=dialog], [role=menu], .inspector')]

async function type(selector: string, text: string): Promise<void> {
  const field = document.querySelector<HTMLInputElement>(selector)!
  field.value = text
  field.dispatchEvent(new Event('input', { bubbles: true }))
  await flushPromises()
}

async function openLesson() {
  const api = new FakeApi()
  const typed = ref('')
  const Screen = defineComponent(() => {
    useUnsavedInput(() => typed.value)
    const openChallenge = useOpenChallenge()
    const startLesson = useStartLesson()
    return () => [
      h('button', { onClick: () => openChallenge(labChallenges[0]) }, 'Challenge'),
      h('button', { onClick: () => startLesson('in-lab') }, 'Lab lesson'),
      h(LessonAside, { progress }),
    ]
  })
  api.answers.set('session.recent', () => [])
  api.answers.set('lessons.list', () => [{ lessonId: 'in-lab', lab: '1-power-cut', title: same('B'), about: same('') }])
  for (const call of ['lessons.start', 'lessons.stop', 'lab.openExample']) api.answers.set(call, () => undefined)
  for (const name of ['learn', 'stores']) api.router.addRoute({ path: `/${name}`, name, component: Screen })
  api.session = { ...someSession(), clusterId: 2, isLesson: true }
  await api.router.push('/learn')
  const page = mount(App, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  onTestFinished(() => {
    discardQuestion.value?.answer(false)
    page.unmount()
  })
  await useConnectionStore().connect()
  useLessonStore().receive(progress)
  await flushPromises()
  async function endElsewhere(): Promise<void> {
    api.session = { ...someSession(), clusterId: 1 }
    useSessionStore().receive(api.session)
    await flushPromises()
  }
  return { api, page, typed, endElsewhere }
}

type Lesson = Awaited<ReturnType<typeof openLesson>>

describe('a lesson that ends in another tab', () => {
  it.each<[string, (lesson: Lesson) => unknown]>([
    ['the confirmation to remove a store', () => (useNodeControlStore().storeToRemove = 20_001)],
    [
      'the dialog of a link, even with a typed delay',
      async ({ api }) => {
        await api.router.push('/stores?link=20001-20002')
        await flushPromises()
        await type('[role=dialog] .delay input', '50')
      },
    ],
    ['the search', () => runCommand('go.search')],
    ['the dialog that saves the cluster', () => runCommand('session.save')],
    ['the inspector', ({ api }) => api.router.push('/learn?inspect=store-20001')],
    [
      'the question before the cluster closes',
      ({ typed }) => {
        typed.value = 'ada'
        void runCommand('session.close')
      },
    ],
  ])('closes %s', async (_what, open) => {
    const lesson = await openLesson()
    await open(lesson)
    await flushPromises()
    expect(overlays()).toHaveLength(1)
    await lesson.endElsewhere()
    expect(overlays().map(({ textContent }) => textContent)).toEqual([])
  })

  it.each(['session.new', 'help.keys'])('keeps the dialog of %s, which names nothing of a cluster', async (command) => {
    const { endElsewhere } = await openLesson()
    await runCommand(command)
    await endElsewhere()
    expect(overlays()).toHaveLength(1)
  })

  it('offers no Undo for a store that was still being added', async () => {
    const { api, endElsewhere } = await openLesson()
    api.answers.set('nodes.addStore', () => endElsewhere().then(() => ({ nodeId: 20_004 })))
    await useNodeControlStore().addStore()
    await flushPromises()
    expect(notice.value).toBeUndefined()
  })
})

describe('unsaved input during a lesson', () => {
  async function click(selector: string, label: string): Promise<void> {
    const all = [...document.querySelectorAll<HTMLElement>(selector)]
    all.find(({ textContent }) => textContent.includes(label))!.click()
    await flushPromises()
  }
  const lessonCalls = ({ api }: Lesson) =>
    api.calls.filter(({ procedure }) => /^lessons\.st|^lab\.open/.test(procedure))

  it.each<[string, (lesson: Lesson) => unknown]>([
    [
      'End in the menu of clusters',
      async ({ page }) => {
        await page.get('.cluster-menu button').trigger('keydown', { key: 'Enter' })
        await flushPromises()
        await click('[role=menuitem]', 'End')
      },
    ],
    ['End beside the lesson', () => click('.lesson button', 'End')],
    ['a challenge', () => click('button', 'Challenge')],
    ['a lesson in the Lab', () => click('button', 'Lab lesson')],
    ['the tour', () => useTourStore().show(1)],
  ])('is discarded by %s only if the user agrees', async (_what, end) => {
    const lesson = await openLesson()
    lesson.typed.value = 'ada'
    for (const isDiscarded of [false, true]) {
      await end(lesson)
      await vi.dynamicImportSettled()
      await flushPromises()
      expect(lessonCalls(lesson)).toEqual([])
      discardQuestion.value!.answer(isDiscarded)
      await flushPromises()
      expect(lessonCalls(lesson).length > 0).toBe(isDiscarded)
      if (!isDiscarded) expect(useTourStore().statement).toBeUndefined()
    }
  })

  it('needs no question if the lesson plays in the Lab, because the screens stay', async () => {
    const lesson = await openLesson()
    await lesson.endElsewhere()
    lesson.typed.value = 'ada'
    await click('.lesson button', 'End')
    expect(lessonCalls(lesson)).toHaveLength(1)
  })
})
