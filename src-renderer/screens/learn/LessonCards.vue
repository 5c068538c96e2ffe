<script setup lang="ts">
import { Check } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { LessonSummary } from '../../../src-main/lessons/lesson'
import { labChallenges } from '../../../src-main/shared/lab-challenges'
import { useAddStoresText, useLessonText, useOpenChallenge } from '../../services/lessons'
import { usePreferencesStore } from '../../services/preferences-store'
import { useSessionStore } from '../../services/session-store'
import ActionButton from '../../ui/ActionButton.vue'
import LessonPicture from './LessonPicture.vue'

const { lessons, next } = defineProps<{
  lessons: readonly LessonSummary[]
  /** The id of the lesson to take next, which is highlighted. */
  next: string | undefined
}>()
const emit = defineEmits<{ start: [lessonId: string] }>()

/** The number of placeholders that are shown until the lessons are loaded. */
const LESSONS = 22

const { t } = useI18n()
const session = useSessionStore()
const preferences = usePreferencesStore()

const textOf = useLessonText()
const isDone = (lessonId: string) => preferences.finishedLessons.includes(lessonId)
const doneCount = computed(() => lessons.filter(({ lessonId }) => isDone(lessonId)).length)
/** Lessons in the Lab bring their own cluster. */
const isReady = ({ lab }: LessonSummary) => session.isRunning || lab !== undefined
const addStoresText = useAddStoresText()
const startText = (lesson: LessonSummary) =>
  addStoresText(lesson) ?? t(isDone(lesson.lessonId) ? 'learn.again' : 'learn.start')
const openChallenge = useOpenChallenge()
</script>

<template>
  <section :aria-label="t('learn.lessons')">
    <header class="flex gap-3">
      <h2>{{ t('learn.lessons') }}</h2>
      <span v-if="lessons.length > 0">{{ t('learn.doneOf', { done: doneCount, all: lessons.length }) }}</span>
    </header>
    <ul v-if="lessons.length === 0" aria-hidden="true">
      <li v-for="place in LESSONS" :key="place">
        <div class="art loading-shape" />
        <div class="line loading-shape" />
      </li>
    </ul>
    <ul v-else>
      <!-- The button's clicks arrive here, too. -->
      <li
        v-for="lesson in lessons"
        :key="lesson.lessonId"
        :class="{ next: lesson.lessonId === next, ready: isReady(lesson) }"
        @click="isReady(lesson) && emit('start', lesson.lessonId)"
      >
        <div class="art">
          <LessonPicture :lesson-id="lesson.lessonId" :you="t('learn.you')" />
          <ActionButton
            class="start"
            :primary="lesson.lessonId === next"
            :disabled="!isReady(lesson)"
            :aria-label="t('learn.startOne', { start: startText(lesson), lesson: textOf(lesson.title) })"
            >{{ startText(lesson) }}</ActionButton
          >
        </div>
        <h3 class="flex">
          <span class="quiet">{{ lesson.number }}</span>{{ textOf(lesson.title) }}
          <Check
            v-if="isDone(lesson.lessonId)"
            class="mark at-end small nowrap"
            :size="15"
            :aria-label="t('learn.done')"
          />
          <span v-else class="quiet mark at-end small nowrap">{{ t('learn.minutes', { count: lesson.minutes }) }}</span>
        </h3>
        <p>
          {{ addStoresText(lesson) ? t('learn.needsStores', { count: lesson.stores }) : textOf(lesson.about) }}
        </p>
      </li>
    </ul>
    <header>
      <h2>{{ t('learn.challenges') }}</h2>
    </header>
    <div class="flex gap-2 wrap">
      <ActionButton v-for="challenge in labChallenges" :key="challenge.id" large @click="openChallenge(challenge)">
        {{ t(`lab.challenges.${challenge.id}.title`) }}
        <Check v-if="isDone(challenge.id)" class="mark" :size="15" :aria-label="t('learn.done')" />
      </ActionButton>
    </div>
  </section>
</template>

<style scoped>
header {
  align-items: baseline;
  margin: 30px 0 14px;
}

h2 {
  font-size: 17px;
  font-weight: 620;
  letter-spacing: -0.01em;
}

header span,
.quiet,
p {
  color: var(--color-text-muted);
}

ul {
  display: grid;
  grid-template-columns: repeat(4, minmax(0, 1fr));
  gap: 24px 16px;
}

@media (max-width: 1099px) {
  ul {
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }
}

.art {
  position: relative;
  height: 136px;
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

.start {
  position: absolute;
  right: 6px;
  bottom: 6px;
  height: 24px;
  padding: 0 9px;
  opacity: 0;
}

.next .start,
li:hover .start,
.start:focus-visible {
  opacity: 1;
}

@media (hover: none) {
  .start {
    opacity: 1;
  }
}

h3 {
  align-items: baseline;
  gap: 7px;
  margin-top: 11px;
  font-size: 13.5px;
  font-weight: 620;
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
