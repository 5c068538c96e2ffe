<script setup lang="ts">
import { ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { notice } from '#renderer/services/notice'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { askBeforeClosingPage } from '#renderer/ui/fields/unsaved-input'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'

/**
 * The dialog of an import or export. If the user closes it while the work runs, a card takes its place, and stays until the user
 * has seen the result. Both show the slot `status`.
 */
const { title, isRunning, plainResult } = defineProps<{
  title: string
  isRunning: boolean
  wide?: boolean
  /** The result, if one sentence says all of it. The dialog then closes, and a notice shows the sentence. */
  plainResult?: string | undefined
}>()
const emit = defineEmits<{ cancel: []; close: [] }>()

const { t } = useI18n()
const isOpen = ref(true)
watch(isOpen, (isNowOpen) => !isNowOpen && !isRunning && emit('close'))
watch(
  () => plainResult,
  (text) => {
    if (text === undefined || !isOpen.value) return
    notice.value = { kind: 'reason', title, text }
    emit('close')
  },
)
// Closing the window would end the work.
askBeforeClosingPage(() => isRunning)
</script>

<template>
  <ModalDialog v-model:open="isOpen" :title :wide>
    <div class="stack gap-3">
      <slot name="form" />
      <slot name="status" />
      <slot name="details" />
    </div>
    <template #footer>
      <template v-if="isRunning">
        <ActionButton @click="emit('cancel')">{{ t('action.cancel') }}</ActionButton>
        <ActionButton primary @click="isOpen = false">{{ t('data.files.inBackground') }}</ActionButton>
      </template>
      <slot v-else name="footer" />
    </template>
  </ModalDialog>
  <section v-if="!isOpen" class="transfer stack gap-2 framed" :aria-label="title">
    <header class="row gap-2">
      <strong class="clipped shrinkable grow ellipsis">{{ title }}</strong>
      <ActionButton quiet @click="isOpen = true">{{ t('data.files.details') }}</ActionButton>
      <ActionButton v-if="isRunning" quiet @click="emit('cancel')">{{ t('action.cancel') }}</ActionButton>
      <ActionButton v-else quiet @click="emit('close')">{{ t('action.close') }}</ActionButton>
    </header>
    <slot name="status" />
  </section>
</template>

<style scoped>
.transfer {
  grid-template-columns: minmax(0, 1fr);
  padding: var(--space-2) var(--space-4) var(--space-3);
  background: var(--color-raised);
  box-shadow: 0 6px 20px var(--color-shade);
}
</style>
