<script setup lang="ts">
import { ChevronRight } from '@lucide/vue'
import { computed, defineAsyncComponent } from 'vue'
import { useI18n } from 'vue-i18n'
import type { LessonProgress } from '../../../src-main/lessons/lesson'
import { useLessonSteps } from '../../screens/live/use-lesson-steps'
import { useApiClient } from '../../services/api-client'
import { useLessonText } from '../../services/lessons'
import ActionButton from '../../ui/ActionButton.vue'
import EmbedFrame from './EmbedFrame.vue'

/** A lesson that has started. The answers of a question take the place of its button. */
const { progress } = defineProps<{ progress: LessonProgress }>()

const onLive = defineAsyncComponent(() => import('./EmbedLessonLive.vue'))
const pictures = {
  stores: onLive,
  ranges: onLive,
  lab: defineAsyncComponent(() => import('./EmbedLessonLab.vue')),
  search: defineAsyncComponent(() => import('./EmbedLessonSearch.vue')),
  // The website has no such lessons, because they need RocksDB.
  storage: undefined,
}

const { t } = useI18n()
const { lessons } = useApiClient()
const textOf = useLessonText()
const { guess, isAsking, isReady, answer, proceed, ask } = useLessonSteps(
  () => progress,
  () => true,
)
const question = computed(() => (guess.value === undefined ? progress.question : undefined))
const isOver = computed(() => progress.state === 'done' || progress.state === 'failed')
const text = computed(() => {
  const say = textOf(progress.say)
  if (question.value !== undefined) return t('sentences', { first: say, second: textOf(question.value.text) })
  if (guess.value === undefined) return say
  const first = t(guess.value.isRight ? 'live.lesson.right' : 'live.lesson.seeForYourself')
  return t('sentences', { first, second: textOf(guess.value.because) })
})
const label = computed(() => {
  if (guess.value === undefined && isOver.value) return t('live.lesson.again')
  return guess.value === undefined && progress.action ? textOf(progress.action) : t('live.lesson.continue')
})
const canGoOn = computed(() => !isAsking.value && (isOver.value || isReady.value))

function goOn(): void {
  if (!canGoOn.value) return
  // There is no room for the reason of an answer and the next text together.
  if (guess.value !== undefined) guess.value = undefined
  else void ask(isOver.value ? () => lessons.start.mutate({ lessonId: progress.lessonId }) : proceed)
}
</script>

<template>
  <EmbedFrame :text :error="progress.error" is-long>
    <component :is="pictures[progress.picture]" v-if="pictures[progress.picture]" />
    <template v-if="question" #buttons>
      <ActionButton
        v-for="{ text: choice, isRight } in question.answers"
        :key="choice.en"
        class="answer"
        :disabled="!isReady"
        @click="answer(isRight, question.because)"
      >
        {{ textOf(choice) }}
      </ActionButton>
    </template>
    <template v-else #buttons>
      <ActionButton primary :aria-disabled="!canGoOn" @click="goOn">
        {{ label }}<ChevronRight :size="14" aria-hidden="true" />
      </ActionButton>
    </template>
  </EmbedFrame>
</template>

<style scoped>
button.answer {
  height: auto;
  min-height: 28px;
  padding: 2px 10px;
  text-align: left;
  white-space: normal;
}
</style>
