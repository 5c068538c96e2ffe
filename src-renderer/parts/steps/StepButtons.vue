<script setup lang="ts">
import { ChevronLeft } from '@lucide/vue'
import { useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import ActionButton from '#renderer/ui/ActionButton.vue'

/** The Back and Next buttons that move through a series of steps. */
defineProps<{
  canGoBack: boolean
  canGoOn: boolean
  /** Whether Next is a secondary button, because the screen has another main one. */
  isSecondary?: boolean
  /** Whether to hide Next, because other buttons continue from here. */
  withoutNext?: boolean
}>()
const emit = defineEmits<{ back: []; next: [] }>()

const { t } = useI18n()
const next = useTemplateRef<{ readonly $el: HTMLElement }>('next')

defineExpose({
  focusNext: () => next.value?.$el.focus({ preventScroll: true }),
})
</script>

<template>
  <ActionButton :disabled="!canGoBack" large :aria-label="t('live.back')" @click="emit('back')">
    <ChevronLeft :size="15" aria-hidden="true" />{{ t('live.back') }}
  </ActionButton>
  <ActionButton v-if="!withoutNext" ref="next" :disabled="!canGoOn" large :primary="!isSecondary" @click="emit('next')">
    {{ t('live.next') }}<kbd>F10</kbd>
  </ActionButton>
</template>
