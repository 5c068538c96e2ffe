import { watch, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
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

/** Returns a function that labels the start button of a lesson that must add stores. It yields undefined for others. */
export function useAddStoresText(): (lesson: LessonSummary | undefined) => string | undefined {
  const { t } = useI18n()
  const session = useSessionStore()
  return (lesson) => {
    const runningStoreCount = session.view?.topology?.stores
    const count = runningStoreCount === undefined || lesson === undefined ? 0 : lesson.stores - runningStoreCount
    return count > 0 ? t('learn.addStores', { count }, count) : undefined
  }
}

/** Returns a function that stops the current lesson and opens a challenge in the Lab. */
export function useOpenChallenge(): (challenge: LabChallenge) => Promise<boolean> {
  const { t } = useI18n()
  const { lab, lessons } = useApiClient()
  const router = useRouter()
  return ({ exampleId }) =>
    runAction(t('learn.challenges.title'), async () => {
      await lessons.stop.mutate()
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

/** Returns a function that starts a lesson and opens its screen. A notice reports any failure. */
export function useStartLesson(): (lessonId: string) => Promise<boolean> {
  const { t } = useI18n()
  const { lessons } = useApiClient()
  const router = useRouter()
  const lessonStore = useLessonStore()
  return (lessonId) =>
    runAction(t('learn.lessons'), async () => {
      await lessons.start.mutate({ lessonId })
      const lesson = lessonStore.lessons.find((each) => each.lessonId === lessonId)
      const view = lesson && viewOfPicture[lesson.picture]
      await router.push({ name: screenOfLesson(lesson), query: view ? { view } : {} })
    })
}
