<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import ActionButton from '../ActionButton.vue'
import ModalDialog from './ModalDialog.vue'

/** Asks before an action that cannot be undone, or that changes much at once. The slot lists the effects. */
defineProps<{
  title: string
  text?: string
  /** The label of the confirming button, which begins with a verb. */
  confirmLabel: string
  danger?: boolean
}>()
const open = defineModel<boolean>('open', { required: true })
const emit = defineEmits<{ confirm: [] }>()

const { t } = useI18n()

function confirm(): void {
  open.value = false
  emit('confirm')
}
</script>

<template>
  <ModalDialog v-model:open="open" :title>
    <p v-if="text">{{ text }}</p>
    <slot />
    <template #footer>
      <ActionButton @click="open = false">{{ t('action.cancel') }}</ActionButton>
      <ActionButton :danger :primary="!danger" @click="confirm">{{ confirmLabel }}</ActionButton>
    </template>
  </ModalDialog>
</template>
