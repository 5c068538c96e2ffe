<script setup lang="ts">
// Shows the lessons as cards, grouped by chapter, with the user's progress.

import { Check } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useLessonText, useOpenChallenge } from '#renderer/services/lessons'
import { usePreferencesStore } from '#renderer/services/stores/preferences-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { labChallenges } from '#tools/lab/common/lab-challenges'
import { lessonChapters } from '#tools/lessons/common/lesson-chapters'
import type { LessonSummary } from '#tools/lessons/lesson'
import LessonPicture from './LessonPicture.vue'

const { lessons } = defineProps<{
  lessons: readonly LessonSummary[]
  /** The id of the lesson to take next, which is highlighted. */
  next: string | undefined
}>()
const emit = defineEmits<{ start: [lessonId: string] }>()

/** The number of placeholders that are shown until the lessons are loaded. */
const PLACEHOLDER_COUNT = 5

const { t } = useI18n()
const session = useSessionStore()
const preferences = usePreferencesStore()

const textOf = useLessonText()
const isDone = (lessonId: string) => preferences.finishedLessons.includes(lessonId)
const progressOf = (lessonGroup: readonly LessonSummary[]) =>
  t('learn.doneOf', { done: lessonGroup.filter(({ lessonId }) => isDone(lessonId)).length, all: lessonGroup.length })
const chapters = computed(() =>
  lessonChapters
    .map((id) => ({ id, lessons: lessons.filter(({ chapter }) => chapter === id) }))
    .filter((chapter) => chapter.lessons.length > 0),
)
/** Whether a lesson can start. Its cluster cannot start while another one starts, or while the user's own closes. */
const canStart = ({ lab }: LessonSummary) =>
  session.isRunning || session.isLessonEnding || session.view?.phase === 'closed' || lab !== undefined
const startText = (lesson: LessonSummary) => t(isDone(lesson.lessonId) ? 'learn.again' : 'learn.start')
const openChallenge = useOpenChallenge()
</script>

<template>
  <section :aria-label="t('learn.lessons')">
    <p class="all flex gap-3">
      <strong>{{ t('learn.lessons') }}</strong>
      <span v-if="lessons.length > 0">{{ progressOf(lessons) }}</span>
    </p>
    <ul v-if="lessons.length === 0" aria-hidden="true">
      <li v-for="index in PLACEHOLDER_COUNT" :key="index">
        <div class="art loading-shape" />
        <div class="line loading-shape" />
      </li>
    </ul>
    <div v-for="chapter in chapters" :key="chapter.id" class="chapter stack">
      <header class="flex wrap">
        <h2>{{ t(`learn.chapter.${chapter.id}.title`) }}</h2>
        <p>{{ t(`learn.chapter.${chapter.id}.about`) }}</p>
        <p class="numbers at-end">{{ progressOf(chapter.lessons) }}</p>
      </header>
      <ul>
        <!-- The button's clicks arrive here, too. -->
        <li
          v-for="lesson in chapter.lessons"
          :key="lesson.lessonId"
          :class="{ next: lesson.lessonId === next, ready: canStart(lesson) }"
          @click="canStart(lesson) && emit('start', lesson.lessonId)"
        >
          <div class="art">
            <LessonPicture :lesson-id="lesson.lessonId" :you="t('learn.you')" />
            <ActionButton
              class="start"
              :disabled="!canStart(lesson)"
              :aria-label="t('learn.startOne', { start: startText(lesson), lesson: textOf(lesson.title) })"
              >{{ startText(lesson) }}</ActionButton
            >
          </div>
          <h3 class="flex">
            <span class="quiet">{{ lessons.indexOf(lesson) + 1 }}</span>{{ textOf(lesson.title) }}
            <Check
              v-if="isDone(lesson.lessonId)"
              class="mark at-end small nowrap"
              :size="15"
              :aria-label="t('learn.done')"
            />
            <span v-else class="quiet mark at-end small nowrap">{{
              t('learn.minutes', { count: lesson.minutes })
            }}</span>
          </h3>
          <p>
            {{ textOf(lesson.about) }}
          </p>
        </li>
      </ul>
    </div>
    <div class="chapter stack">
      <header class="flex wrap">
        <h2>{{ t('learn.challenges.title') }}</h2>
        <p>{{ t('learn.challenges.about') }}</p>
      </header>
      <div class="flex gap-2 wrap">
        <ActionButton v-for="challenge in labChallenges" :key="challenge.id" @click="openChallenge(challenge)">
          {{ t(`lab.challenges.${challenge.id}.title`) }}
          <Check v-if="isDone(challenge.id)" class="mark" :size="15" :aria-label="t('learn.done')" />
        </ActionButton>
      </div>
    </div>
  </section>
</template>

<style scoped>
.all {
  margin: 26px 0 10px;
}

.all strong {
  color: var(--color-text);
}

.chapter {
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-3);
  padding: var(--space-5) 0 var(--space-6);
  border-top: 1px solid var(--color-line);
}

header {
  align-items: baseline;
  column-gap: var(--space-3);
}

h2 {
  font-size: 17px;
  font-weight: 620;
  letter-spacing: -0.01em;
}

.quiet,
p {
  color: var(--color-text-muted);
}

ul {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(min(196px, 46%), 1fr));
  gap: 24px 16px;
}

.art {
  position: relative;
  height: 116px;
  padding: 4px;
  border-radius: 12px;
  background: var(--color-canvas);
}

.next .art {
  background: var(--color-selected);
}

.ready:hover .art:not(.loading-shape) {
  background: var(--color-hover);
}

.ready.next:hover .art {
  background: var(--color-selected);
}

.line {
  width: 60%;
  height: 16px;
  margin-top: 13px;
}

svg:not(.mark) {
  width: 100%;
  height: 100%;
}

.art .start {
  position: absolute;
  right: 6px;
  bottom: 6px;
  height: 24px;
  padding: 0 9px;
  background: var(--color-surface);
  opacity: 0;
}

.next .start,
li:hover .start,
.art .start:focus-visible {
  opacity: 1;
}

@media (hover: none) {
  .art .start {
    opacity: 1;
  }
}

h3 {
  align-items: baseline;
  gap: 7px;
  font-size: 13.5px;
  font-weight: 620;
}

li h3 {
  margin-top: 11px;
}

h3 .quiet {
  font-weight: 500;
}

.mark {
  align-self: center;
}

p {
  margin-top: 2px;
  font-size: 12.5px;
  line-height: 18px;
}
</style>
