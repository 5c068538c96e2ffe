import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import type { LessonProgress, LessonQuestion, LessonSummary } from '#tools/lessons/lesson'
import { useApiClient } from '../connection/api-client'
import { LatestRequest } from '../connection/latest-request'

/** The answer that the user has chosen in a step of the lesson. */
interface LessonGuess {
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
  const progress = shallowRef<LessonProgress>()
  const lessons = shallowRef<readonly LessonSummary[]>([])
  const guess = shallowRef<LessonGuess>()
  const latestRequest = new LatestRequest()
  /** The progress if the lesson plays on the Stores screen. Each lesson belongs to one of three screens. */
  const onStorage = computed(() => (progress.value?.picture === 'storage' ? progress.value : undefined))
  const inLab = computed(() => (progress.value?.lab === undefined ? undefined : progress.value))
  const onLive = computed(() => (isOnLive(progress.value) ? progress.value : undefined))
  /** Whether the user has yet to guess, so that the screen must hide the answer. */
  const isGuessing = computed(() => ['see', 'guess'].includes(progress.value?.part ?? ''))

  function receive(next: LessonProgress | undefined): void {
    latestRequest.reset()
    const hasRestarted = next?.lessonId !== progress.value?.lessonId || (next?.step ?? 0) < (progress.value?.step ?? 0)
    if (hasRestarted) guess.value = undefined
    progress.value = next
  }

  /** Loads the progress. It shows no error, because the connection reports those. */
  const load = () => latestRequest.load(client.lessons.progress.query(), receive)

  /** Loads the list of lessons. Throws if the API call fails. */
  async function loadList(): Promise<void> {
    lessons.value = await client.lessons.list.query()
  }

  return { progress, guess, onLive, onStorage, inLab, isGuessing, lessons, receive, load, loadList }
})
