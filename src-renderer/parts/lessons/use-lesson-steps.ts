import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useLessonText } from '#renderer/services/lessons'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import type { LessonProgress, LessonQuestion } from '#tools/lessons/lesson'

/** Returns the actions that advance a lesson, whether it is ready for them, and the text about the user's guess. */
export function useLessonSteps(progress: () => LessonProgress, canContinue: () => boolean, onProceed: () => void) {
  const { lessons } = useApiClient()
  const textOf = useLessonText()
  const { t } = useI18n()
  const lessonStore = useLessonStore()
  const isBusy = ref(false)
  /** The progress from which the user has last advanced. While it is still current, the next step has not arrived. */
  const advancedFrom = shallowRef<LessonProgress>()
  const isReady = computed(
    () => canContinue() && progress().state === 'waiting' && !isBusy.value && advancedFrom.value !== progress(),
  )
  /** The text about the user's guess. It gains a verdict once the cluster has shown the answer, and then disappears. */
  const guess = computed(() => {
    if (!lessonStore.guess) return undefined
    const { step: questionStep, question, answer: chosenAnswer } = lessonStore.guess
    const { step, state } = progress()
    const verdictStep = questionStep + 1 + question.verdictAfter
    if (step < questionStep || step > verdictStep || state === 'failed') return undefined
    const textParameters = { guess: textOf(chosenAnswer.text) }
    if (step < verdictStep || state === 'working') return { text: t('live.lesson.yourGuess', textParameters) }
    return {
      text: t(chosenAnswer.isRight ? 'live.lesson.right' : 'live.lesson.wrong', textParameters),
      because: textOf(question.because),
    }
  })

  function submitGuess(question: LessonQuestion, chosenAnswer: LessonQuestion['answers'][number]): void {
    lessonStore.guess = { lessonId: progress().lessonId, step: progress().step, question, answer: chosenAnswer }
    void perform(proceed)
  }

  async function proceed(): Promise<void> {
    const currentProgress = progress()
    onProceed()
    await lessons.next.mutate()
    advancedFrom.value = currentProgress
  }

  async function perform(work: () => Promise<unknown>): Promise<void> {
    isBusy.value = true
    await runAction(textOf(progress().title), work)
    isBusy.value = false
  }

  return { guess, isBusy, isReady, submitGuess, proceed, perform }
}
