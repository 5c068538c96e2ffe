<script setup lang="ts">
import { computed, onActivated, onDeactivated, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { ownNodeNames } from '#database/model/node-names'
import { nextStepCommand } from '#renderer/services/commands/command'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { runAction } from '#renderer/services/commands/run-command'
import { useLessonText, useOpenChallenge, useStartLesson, useSwitchLesson } from '#renderer/services/lessons'
import { describeError } from '#renderer/services/messages/describe-error'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { labChallenges } from '#tools/lab/common/lab-challenges'
import type { LessonPart, LessonProgress } from '#tools/lessons/lesson'
import ShareButtons from '../frame/ShareButtons.vue'
import { useLessonSteps } from './use-lesson-steps'

/** The side panel that guides the user through the four parts of a lesson. The cluster shows whether a guess was right. */
const { progress, canContinue = true } = defineProps<{
  progress: LessonProgress
  /** Whether the lesson may advance. It may not while the user looks back. */
  canContinue?: boolean
}>()
const emit = defineEmits<{ proceed: [] }>()

const lessonParts: readonly LessonPart[] = ['see', 'guess', 'do', 'keep']

const { t } = useI18n()
const lessonStore = useLessonStore()
const nextLesson = computed(() => lessonStore.lessons.find(({ number }) => number > progress.number))
/** The lesson's position among the available ones. The website lacks the lessons about files, and must not show gaps. */
const shownNumber = computed(() => lessonStore.lessons.filter(({ number }) => number <= progress.number).length)
/** The number of lessons, or 0 until their list has loaded. */
const count = computed(() => lessonStore.lessons.length)
const { guess, isBusy, isReady, submitGuess, proceed, perform } = useLessonSteps(
  () => progress,
  () => canContinue,
  () => emit('proceed'),
)

const textOf = useLessonText()
const switchLesson = useSwitchLesson()
const startLesson = useStartLesson()
const openChallenge = useOpenChallenge()
const currentPartIndex = computed(() => lessonParts.indexOf(progress.part))
const nextLessonAction = computed(() => {
  const { lessonId } = nextLesson.value ?? {}
  const text = t('live.lesson.nextLesson')
  return lessonId === undefined ? undefined : { text, run: () => startLesson(lessonId) }
})
const primaryAction = computed<{ readonly text: string; readonly run: () => Promise<unknown> }>(() => {
  if (progress.state === 'failed') return { text: t('live.lesson.again'), run: () => startLesson(progress.lessonId) }
  if (progress.state === 'done') {
    return nextLessonAction.value ?? { text: t('learn.challenges.title'), run: () => openChallenge(labChallenges[0]) }
  }
  const text = progress.action ? textOf(progress.action) : t('live.lesson.continue')
  return { text, run: proceed }
})
const canAdvance = computed(
  () =>
    progress.state === 'failed' ||
    progress.state === 'done' ||
    (isReady.value && (progress.question === undefined || guess.value !== undefined)),
)
if (lessonStore.lessons.length === 0) void runAction(t('screen.learn'), lessonStore.loadList)

const panel = useTemplateRef<HTMLElement>('panel')
const isAsking = computed(() => progress.question !== undefined && guess.value === undefined)

/** Focuses the first answer or the main button. While they are disabled, the panel keeps the focus for them. */
function focusControl(): void {
  const control = panel.value?.querySelector<HTMLElement>('.answers :enabled, .advance:enabled') ?? panel.value
  control?.focus({ preventScroll: control === panel.value })
}

/** Takes the focus back if a step has removed or disabled its button, but not from where the user has moved it. */
function keepFocus(): void {
  const focused = document.activeElement
  const isLost = focused === panel.value || focused?.matches('body, main, :disabled') === true
  if (isLost && canContinue) focusControl()
}
watch([panel, isAsking, isReady, isBusy, canAdvance], keepFocus, { flush: 'post' })
onActivated(keepFocus)

async function advance(): Promise<void> {
  if (isAsking.value) focusControl()
  else if (canAdvance.value && !isBusy.value) await perform(primaryAction.value.run)
}
provideCommands([{ ...nextStepCommand, title: () => t('live.next'), run: advance }], () => canContinue)

// Stop a finished lesson when the user leaves, so that the next screen shows the user's own cluster.
onDeactivated(() => {
  // The screens are also replaced when the next lesson's cluster starts.
  const isOver = ['done', 'failed'].includes(lessonStore.progress?.state ?? '')
  if (isOver && !isBusy.value) void perform(switchLesson)
})
</script>

<template>
  <div ref="panel" class="lesson column" tabindex="-1">
    <header class="row spread quiet">
      <span class="grow">{{ count === 0 ? '' : t('live.lesson.number', { number: shownNumber, count }) }}</span>
      <ShareButtons />
      <ActionButton quiet :disabled="isBusy" @click="perform(switchLesson)">{{
        t(progress.state === 'done' || progress.state === 'failed' ? 'live.lesson.close' : 'live.lesson.end')
      }}</ActionButton>
    </header>
    <h2 class="heavy">{{ textOf(progress.title) }}</h2>
    <ol class="stack">
      <li
        v-for="(part, position) in lessonParts"
        :key="part"
        class="small quiet medium"
        :class="{ done: position < currentPartIndex, now: position === currentPartIndex }"
      >
        {{ t(`live.lesson.${part}`) }}
      </li>
    </ol>
    <p class="prose" aria-live="polite">
      {{ progress.error ? describeError(t, progress.error, ownNodeNames).why : textOf(progress.say) }}
    </p>
    <p v-if="guess" class="guess prose" role="status">
      <strong class="heavy">{{ guess.text }}</strong>
      {{ guess.because }}
    </p>
    <template v-if="progress.question && isAsking">
      <h3 class="subheading">{{ textOf(progress.question.text) }}</h3>
      <div class="answers stack" role="group" :aria-label="textOf(progress.question.text)">
        <!-- The second click of a double click was meant for "Continue", which was in this place. -->
        <button
          v-for="choice in progress.question.answers"
          :key="choice.text.en"
          class="medium"
          type="button"
          :disabled="!isReady"
          @click="$event.detail < 2 && submitGuess(progress.question, choice)"
        >
          {{ textOf(choice.text) }}
        </button>
      </div>
    </template>
    <footer v-else class="stack gap-1">
      <!-- Some lessons cannot succeed, for example if RocksDB does not load. -->
      <ActionButton
        v-if="progress.state === 'failed' && nextLessonAction"
        quiet
        :disabled="isBusy"
        @click="perform(nextLessonAction.run)"
        >{{ nextLessonAction.text }}</ActionButton
      >
      <ActionButton
        class="advance"
        primary
        aria-keyshortcuts="F10"
        :disabled="isBusy || !canAdvance"
        @click="advance"
        >{{ primaryAction.text }}</ActionButton
      >
    </footer>
    <slot />
  </div>
</template>

<style scoped>
.lesson {
  gap: 14px;
  min-height: 100%;
  /* The column would clip the focus ring. */
  padding-left: var(--space-1);
  outline: none;
}

header {
  height: 20px;
  margin-bottom: -10px;
}

header :deep(button:last-child) {
  margin-right: -12px;
}

h2 {
  font-size: 17px;
  line-height: 23px;
}

ol {
  grid-template-columns: repeat(4, 1fr);
  gap: 5px;
}

li {
  padding-top: 7px;
  border-top: 3px solid var(--color-hover);
}

.done {
  border-color: var(--color-text);
  color: var(--color-text);
}

.now {
  border-color: var(--color-accent);
  color: var(--color-accent);
}

.answers {
  gap: 6px;
}

.answers button {
  min-height: 38px;
  padding: 8px 12px;
  border-radius: 9px;
  background: var(--color-canvas);
  color: var(--color-text);
  text-align: start;
}

.answers button:hover {
  background: var(--color-hover);
}

.guess {
  padding: 10px 12px;
  border-radius: 9px;
  background: var(--color-canvas);
}

footer {
  position: sticky;
  bottom: 0;
  background: var(--color-surface);
}

footer :deep(button) {
  width: 100%;
  height: auto;
  min-height: 32px;
  padding-block: var(--space-1);
  white-space: normal;
}

@media (hover: hover) {
  .advance::after {
    content: attr(aria-keyshortcuts) / '';
    font-size: var(--text-small);
    font-weight: 400;
  }
}

@media (max-width: 599px), (max-height: 479px) {
  .lesson {
    gap: 9px;
  }

  li {
    padding: 0;
    font-size: 0;
  }
}
</style>
