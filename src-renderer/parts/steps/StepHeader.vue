<script setup lang="ts">
import { ChevronLeft } from '@lucide/vue'
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import ActionButton from '#renderer/ui/ActionButton.vue'

/**
 * The header of Live, the lessons and the Lab. Back, Next step and a third button (the default slot) have fixed places
 * at the left edge, so that neither a text nor the width of the right column can move them. The slot `about` is beside the buttons, and `offer` beside the headline.
 */
const { headline } = defineProps<{
  readonly headline: string
  readonly canGoBack: boolean
  readonly canGoOn: boolean
  /** Whether Next step is a secondary button, because the screen has another main one. */
  readonly isSecondary?: boolean
  /** Whether the headline keeps changing, so that screen readers should not announce it. */
  readonly isChanging?: boolean
}>()
const emit = defineEmits<{ back: []; next: [] }>()

/** The length of the longest headline in large type. A Chinese character counts as two. */
const MAX_SINGLE_LINE_LENGTH = 48

const { t } = useI18n()
const isLong = computed(() => headline.replace(/[^ -~]/g, '--').length > MAX_SINGLE_LINE_LENGTH)
const next = useTemplateRef<{ readonly $el: HTMLElement }>('next')
defineExpose({ focusNext: () => next.value?.$el.focus({ preventScroll: true }) })
</script>

<template>
  <header class="step-header rigid">
    <div class="buttons">
      <ActionButton :disabled="!canGoBack" :aria-label="t('live.back')" @click="emit('back')">
        <ChevronLeft :size="15" aria-hidden="true" />{{ t('live.back') }}
      </ActionButton>
      <ActionButton ref="next" :disabled="!canGoOn" :primary="!isSecondary" @click="emit('next')">
        {{ t('live.next') }}<kbd>F10</kbd>
      </ActionButton>
      <slot />
    </div>
    <div class="about quiet"><slot name="about" /></div>
    <div class="say row gap-2">
      <h2 class="headline grow" :class="{ long: isLong }" :aria-live="isChanging ? 'off' : 'polite'">{{ headline }}</h2>
      <slot name="offer" />
    </div>
  </header>
</template>

<style scoped>
/* A scroll bar that appears would move the picture. */
:global(.content:has(.step-header)) {
  scrollbar-gutter: stable;
}

header {
  display: grid;
  grid-template: 32px minmax(40px, auto) / auto minmax(0, 1fr);
  column-gap: 14px;
  padding: 4px 0 0;
}

.about {
  align-self: center;
  line-height: 16px;
}

.about :deep(p) {
  display: -webkit-box;
  overflow: hidden;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
}

.buttons {
  display: grid;
  grid-template-columns: 72px 108px 176px;
  gap: 6px;
}

.buttons :deep(button) {
  gap: 5px;
  padding: 0 4px;
}

.buttons :deep(kbd) {
  font: 500 11px/16px var(--font-ui);
}

.say {
  grid-column: 1 / -1;
}

.say :deep(button) {
  min-width: 176px;
  height: 28px;
}

.long {
  font-size: 17px;
  line-height: 20px;
}

@container (max-width: 620px) {
  .about {
    font-size: var(--text-small);
  }
}

@container (max-width: 500px) {
  header {
    grid-template: 32px minmax(24px, auto) minmax(40px, auto) / minmax(0, 1fr);
  }

  .buttons {
    grid-template-columns: 2fr 3fr 5fr;
  }
}

/* On a phone, the buttons stay at the bottom of the screen. */
@media (max-width: 599px) {
  header {
    display: contents;
  }

  .about {
    align-self: stretch;
  }

  .say {
    flex-wrap: wrap;
    padding: 3px 0 8px;
  }

  .headline {
    flex-basis: 100%;
    font-size: 17px;
    line-height: 22px;
  }

  .buttons {
    position: sticky;
    bottom: 0;
    z-index: 1;
    grid-template-columns: minmax(0, 2fr) repeat(2, minmax(0, 3fr));
    order: 1;
    padding: 8px 0;
    background: var(--color-surface);
  }

  .buttons :deep(button) {
    height: 48px;
    white-space: normal;
  }
}
</style>
