<script setup lang="ts">
import { Pause, Play } from '@lucide/vue'
import { useMediaQuery } from '@vueuse/core'
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import StepHeader from '#renderer/parts/steps/StepHeader.vue'
import type { Playback } from '#renderer/parts/steps/use-playback'
import { nextStepCommand } from '#renderer/services/commands/command'
import { runCommand } from '#renderer/services/commands/run-command'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import TimeTools from './requests/TimeTools.vue'
import type { TimeView } from './requests/use-time-view'

/** The layout of an open run: header, notes, diagram, controls, time bar. */
const { playback, isAtLesson } = defineProps<{
  headline: string
  /** A sentence below the headline. An empty one keeps its space, so that the diagram does not move. */
  subline?: string | undefined
  /** Whether the headline keeps changing, so that screen readers should not announce it. */
  isChanging?: boolean
  playback: Playback
  isPlayPrimary: boolean
  /** Whether the run waits at its start, where the user is asked to play it. */
  isUnplayed: boolean
  /** Whether the cursor is where a lesson has put it. "Next step" then continues the lesson. */
  isAtLesson: boolean
  /** The view state of the time bar, or undefined while the bar is hidden or folded. */
  timeView?: TimeView | undefined
}>()

const { t } = useI18n()
const lab = useLabStore()
const lesson = useLessonStore()
const canGoOn = computed(() => (isAtLesson ? lesson.inLab?.state === 'waiting' : playback.nextStop() !== undefined))

/** Whether the diagram shrinks to keep the time bar visible. On phones, the page scrolls instead. */
const isFitted = useMediaQuery(
  '(min-width: 600px) and (min-height: 480px) and (max-height: 859px), (min-width: 1400px) and (min-height: 480px)',
)
const playButton = useTemplateRef<{ $el: HTMLElement }>('playButton')
defineExpose({ focusPlay: () => playButton.value?.$el.focus() })
</script>

<template>
  <div class="lab column">
    <StepHeader
      :headline
      :is-changing="isChanging === true"
      :can-go-back="playback.previousStop() !== undefined"
      :can-go-on
      :is-secondary="isUnplayed || isAtLesson"
      @back="playback.seek(playback.previousStop())"
      @next="runCommand(nextStepCommand.id)"
    >
      <template #about
        ><p><slot name="place" /></p
      ></template>
      <ActionButton
        v-if="lesson.inLab && lesson.inLab.lab === lab.view?.exampleId"
        :disabled="isAtLesson"
        @click="lab.goTo(lesson.inLab.position ?? {})"
        >{{ t('live.toNow') }}</ActionButton
      >
      <ActionButton v-else ref="playButton" :primary="isPlayPrimary" @click="playback.toggle">
        <component :is="playback.isPlaying.value ? Pause : Play" :size="13" aria-hidden="true" />{{
          t(playback.isPlaying.value ? 'lab.pause' : 'lab.play')
        }}
      </ActionButton>
      <template #offer><slot name="beside" /></template>
    </StepHeader>
    <p v-if="subline !== undefined" class="subline breaks">{{ subline }}</p>
    <slot name="notes" />
    <slot :is-fitted />
    <div class="controls row gap-2 rigid">
      <slot name="controls" />
      <TimeTools v-if="timeView" :view="timeView" />
    </div>
    <slot name="time" />
  </div>
</template>

<style scoped>
.lab {
  min-height: 100%;
  padding: 0 16px 12px 24px;
  container-type: inline-size;
}

header p:lang(en)::first-letter {
  text-transform: uppercase;
}

header :deep(strong) {
  color: var(--color-text);
  font-weight: 650;
}

.subline {
  min-height: 20px;
  margin: -4px 0 6px;
  color: var(--color-text-muted);
  line-height: 20px;
}

/* If it were any shorter, its text would be too small. */
.lab :deep(.stage.fitted) {
  min-height: 320px;
}

.controls {
  flex-wrap: wrap;
  row-gap: 0;
  min-height: 36px;
}

@media (max-width: 599px), (max-height: 479px) {
  .lab {
    min-height: 100%;
    padding: 0 12px 12px;
  }
}
</style>
