<script setup lang="ts">
import { ChevronLeft, ChevronRight, Pause, Play } from '@lucide/vue'
import { useMediaQuery } from '@vueuse/core'
import { useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Playback } from '#renderer/parts/steps/use-playback'
import ActionButton from '#renderer/ui/ActionButton.vue'
import IconButton from '#renderer/ui/IconButton.vue'
import TimeTools from './requests/TimeTools.vue'
import type { TimeView } from './requests/use-time-view'

/** The layout of an open run: notes, headline, diagram, controls, time bar. */
defineProps<{
  headline: string
  /** A sentence below the headline. An empty one keeps its space, so that the diagram does not move. */
  subline?: string | undefined
  /** Whether the headline keeps changing, so that screen readers should not announce it. */
  isChanging?: boolean
  playback: Playback
  isPlayPrimary: boolean
  /** The view state of the time bar, or undefined while the bar is hidden or folded. */
  timeView?: TimeView | undefined
}>()

const { t } = useI18n()
/** Whether the diagram shrinks to keep the time bar visible. On phones, the page scrolls instead. */
const isFitted = useMediaQuery(
  '(min-width: 600px) and (min-height: 480px) and (max-height: 859px), (min-width: 1400px) and (min-height: 480px)',
)
const playButton = useTemplateRef<{ $el: HTMLElement }>('playButton')
defineExpose({ focusPlay: () => playButton.value?.$el.focus() })
</script>

<template>
  <div class="lab column">
    <slot name="notes" />
    <header class="row gap-3">
      <div class="grow">
        <p class="quiet"><slot name="place" /></p>
        <h2 class="headline" :aria-live="isChanging ? 'off' : 'polite'">
          {{ headline }}
        </h2>
      </div>
      <slot name="beside" />
    </header>
    <p v-if="subline !== undefined" class="subline breaks">{{ subline }}</p>
    <slot :is-fitted />
    <div class="controls row gap-2 rigid">
      <IconButton
        :label="t('lab.before')"
        :icon="ChevronLeft"
        :size="16"
        @click="playback.seek(playback.previousStop())"
      />
      <ActionButton ref="playButton" :primary="isPlayPrimary" @click="playback.toggle">
        <component :is="playback.isPlaying.value ? Pause : Play" :size="13" aria-hidden="true" />{{
          t(playback.isPlaying.value ? 'lab.pause' : 'lab.play')
        }}
      </ActionButton>
      <IconButton :label="t('lab.next')" :icon="ChevronRight" :size="16" @click="playback.seek(playback.nextStop())" />
      <slot name="controls" />
      <TimeTools v-if="timeView" :view="timeView" />
    </div>
    <slot name="time" />
  </div>
</template>

<style scoped>
.lab {
  min-height: 100%;
  padding: 0 26px 12px 24px;
  container-type: inline-size;
}

header {
  padding: 2px 0 14px;
}

header p {
  margin-bottom: 3px;
}

header p:lang(en)::first-letter {
  text-transform: uppercase;
}

header :deep(strong) {
  color: var(--color-text);
  font-weight: 650;
}

.headline {
  min-height: 28px;
}

.subline {
  min-height: 20px;
  margin: -12px 0 10px;
  color: var(--color-text-muted);
  line-height: 20px;
}

/* If it were any shorter, its text would be too small. */
.lab :deep(.stage.fitted) {
  min-height: 270px;
}

header :deep(.menu-button) {
  height: 20px;
  background: none;
  color: var(--color-text-muted);
  font-weight: 550;
}

.controls {
  padding: 10px 0 8px;
}

.controls > :deep(.icon-button) {
  width: 34px;
  height: 32px;
  border-radius: var(--radius-large);
  background: var(--color-hover);
}

.controls > :deep(.quiet) {
  margin-left: 8px;
}

@media (max-width: 599px), (max-height: 479px) {
  .lab {
    min-height: 100%;
    padding: 0 12px 12px;
  }

  .controls {
    flex-wrap: wrap;
  }
}
</style>
