import { computed, ref, shallowRef, watch } from 'vue'
import type { LessonProgress, LessonText } from '../../../src-main/tools/lessons/lesson'
import { useApiClient } from '../../services/connection/api-client'
import { runAction } from '../../services/commands/run-command'
import { useLessonText } from '../../services/lessons'

/** Takes a lesson from step to step, and keeps the user's guess. */
export function useLessonSteps(progress: () => LessonProgress, canContinue: () => boolean) {
  const { lessons } = useApiClient()
  const textOf = useLessonText()
  /** The user's guess, which is explained until the cluster has shown the answer. */
  const guess = shallowRef<{ readonly isRight: boolean; readonly because: LessonText }>()
  const isAsking = ref(false)
  /** The program has not reported yet what follows. */
  const passed = shallowRef<LessonProgress>()
  const isReady = computed(
    () => canContinue() && progress().state === 'waiting' && !isAsking.value && passed.value !== progress(),
  )
  watch([() => progress().part, () => progress().say.en], ([part], [before]) => {
    if (part === before || part !== 'do') guess.value = undefined
  })

  function answer(isRight: boolean, because: LessonText): void {
    guess.value = { isRight, because }
    void ask(proceed)
  }

  async function proceed(): Promise<void> {
    const from = progress()
    await lessons.next.mutate()
    passed.value = from
  }

  async function ask(work: () => Promise<unknown>): Promise<void> {
    isAsking.value = true
    await runAction(textOf(progress().title), work)
    isAsking.value = false
  }

  return { guess, isAsking, isReady, answer, proceed, ask }
}
