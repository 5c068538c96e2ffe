import { StorageSerializers, useSessionStorage } from '@vueuse/core'
import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import type { LessonProgress, LessonQuestion, LessonSummary } from '#tools/lessons/lesson'
import { useApiClient } from '../connection/api-client'
import { useApiQuery } from '../connection/queries'

/** The answer that the user has chosen in a step of the lesson. */
interface LessonGuess {
  readonly lessonId: string
  readonly step: number
  readonly question: LessonQuestion
  readonly answer: LessonQuestion['answers'][number]
}

/** Whether a lesson plays on Live, and not on Stores or in the Lab. */
export const isOnLive = (progress: LessonProgress | undefined): boolean =>
  progress?.picture !== 'storage' && progress?.lab === undefined

/** The list of lessons, the running lesson's progress, and the user's guess. */
export const useLessonStore = defineStore('lesson', () => {
  const client = useApiClient()
  // The error of this query is not shown, because the connection reports it.
  const { data: progress, load } = useApiQuery('lessons.progress', {
    isManual: true,
    outlastsCluster: true,
    onData: receive,
  })
  const lessons = shallowRef<readonly LessonSummary[]>([])
  /** The user's guess, which a reload keeps. */
  const guess = useSessionStorage<LessonGuess | undefined>('lesson-guess', undefined, {
    serializer: StorageSerializers.object,
    flush: 'sync',
  })
  /** The progress if the lesson plays on the Stores screen. Each lesson belongs to one of three screens. */
  const onStorage = computed(() => (progress.value?.picture === 'storage' ? progress.value : undefined))
  const inLab = computed(() => (progress.value?.lab === undefined ? undefined : progress.value))
  const onLive = computed(() => (isOnLive(progress.value) ? progress.value : undefined))
  /** Whether the user has yet to guess, so that the screen must hide the answer. */
  const isGuessing = computed(() => ['see', 'guess'].includes(progress.value?.part ?? ''))

  function receive(next: LessonProgress | undefined): void {
    const hasRestarted = next?.lessonId !== guess.value?.lessonId || (next?.step ?? 0) < (guess.value?.step ?? 0)
    if (hasRestarted) guess.value = undefined
    progress.value = next
  }

  /** Loads the list of lessons. Throws if the API call fails. */
  async function loadList(): Promise<void> {
    lessons.value = await client.lessons.list.query()
  }

  return { progress, guess, onLive, onStorage, inLab, isGuessing, lessons, receive, load, loadList }
})
