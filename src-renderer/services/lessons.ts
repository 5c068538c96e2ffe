import { until } from '@vueuse/core'
import { nextTick, watch, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter, type RouteLocationRaw } from 'vue-router'
import { mayDiscardAll } from '#renderer/ui/fields/unsaved-input'
import type { LabChallenge } from '#tools/lab/common/lab-challenges'
import type { LessonProgress, LessonSummary, LessonText } from '#tools/lessons/lesson'
import { runAction } from './commands/run-command'
import { useApiClient } from './connection/api-client'
import { useLessonStore } from './stores/lesson-store'
import { useSessionStore } from './stores/session-store'

/** Returns a function that picks a lesson text in the user's language. */
export function useLessonText(): (text: LessonText) => string {
  const { locale } = useI18n()
  return ({ en, zh }) => (locale.value === 'zh-CN' ? zh : en)
}

/**
 * Returns a function that starts a lesson, or ends the lesson if it gets no id. It resolves when the page shows the
 * right cluster, because the change of cluster would cancel an earlier navigation. It resolves to false, and changes
 * nothing, if the user wants to keep unsaved input.
 */
export function useSwitchLesson(): (lessonId?: string) => Promise<boolean> {
  const { lessons } = useApiClient()
  const session = useSessionStore()
  const lessonStore = useLessonStore()
  return async (lessonId) => {
    const lesson = lessonStore.lessons.find((each) => each.lessonId === lessonId)
    const startsCluster = lessonId !== undefined && lesson?.lab === undefined
    // All screens start afresh when a lesson's cluster comes or goes.
    if ((startsCluster || session.isLesson) && !(await mayDiscardAll())) return false
    await (lessonId === undefined ? lessons.stop.mutate() : lessons.start.mutate({ lessonId }))
    await session.load()
    // An earlier event may have overtaken the response.
    await until(() => session.isLesson && !session.isRunning).toBe(false)
    await nextTick()
    return true
  }
}

/** Returns a function that stops the current lesson and opens a challenge in the Lab. */
export function useOpenChallenge(): (challenge: LabChallenge) => Promise<boolean> {
  const { t } = useI18n()
  const { lab } = useApiClient()
  const switchLesson = useSwitchLesson()
  const router = useRouter()
  return ({ exampleId }) =>
    runAction(t('learn.challenges.title'), async () => {
      if (!(await switchLesson())) return
      await lab.openExample.mutate({ exampleId })
      await router.push('/lab')
    })
}

/** Opens the right column of a screen while it has a lesson. */
export function openForLesson(isDrawerOpen: Ref<boolean>, lesson: () => LessonProgress | undefined): void {
  watch(
    () => lesson()?.lessonId,
    (lessonId) => (isDrawerOpen.value = lessonId !== undefined),
    { immediate: true },
  )
}

const routeOfPicture = {
  stores: 'live',
  inside: 'live',
  ranges: 'live',
  storage: 'stores',
  lab: 'lab',
} as const
const viewOfPicture: Readonly<Partial<Record<LessonSummary['picture'], string>>> = {
  inside: 'inside',
  storage: 'files',
}

/** Returns the name of the route that shows a lesson's picture. */
export const screenOfLesson = (lesson: Pick<LessonSummary, 'picture'> | undefined): string =>
  routeOfPicture[lesson?.picture ?? 'stores']

/** Returns the screen and the view that show a lesson's picture. */
export function routeOfLesson(lesson: Pick<LessonSummary, 'picture'> | undefined): RouteLocationRaw {
  const view = lesson && viewOfPicture[lesson.picture]
  return { name: screenOfLesson(lesson), query: view ? { view } : {} }
}

/** Returns a function that starts a lesson and opens its screen. A notice reports any failure. */
export function useStartLesson(): (lessonId: string) => Promise<boolean> {
  const { t } = useI18n()
  const switchLesson = useSwitchLesson()
  const router = useRouter()
  const lessonStore = useLessonStore()
  return (lessonId) =>
    runAction(t('learn.lessons'), async () => {
      const lesson = lessonStore.lessons.find((each) => each.lessonId === lessonId)
      if (await switchLesson(lessonId)) await router.push(routeOfLesson(lesson))
    })
}
