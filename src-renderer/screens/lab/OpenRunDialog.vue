<script setup lang="ts">
import { ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { toApiError } from '#renderer/services/connection/api-client'
import { useLabStore } from '#renderer/services/stores/lab-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'

/** Opens a run from its text or link. */
const open = defineModel<boolean>('open', { required: true })

const { t } = useI18n()
const lab = useLabStore()
const text = ref('')
useUnsavedInput(() => text.value, open)
const error = shallowRef<SerializedSandboxError>()

async function openRun(): Promise<void> {
  error.value = undefined
  try {
    await lab.openText(text.value)
    open.value = false
    text.value = ''
  } catch (thrown) {
    error.value = toApiError(thrown)
  }
}
</script>

<template>
  <ModalDialog v-model:open="open" :title="t('lab.openText')" wide>
    <p>{{ t('lab.openTextAbout') }}</p>
    <textarea v-model="text" class="mono small" rows="16" spellcheck="false" :aria-label="t('lab.openText')" />
    <ErrorCard v-if="error" class="mt-2" role="alert" :error />
    <template #footer>
      <ActionButton primary :disabled="text.trim() === ''" @click="openRun">{{ t('lab.open') }}</ActionButton>
    </template>
  </ModalDialog>
</template>

<style scoped>
textarea {
  width: 100%;
  margin-top: 12px;
  padding: 10px;
  border: 1px solid var(--color-line);
  border-radius: var(--radius);
  background: var(--color-canvas);
  color: var(--color-text);
  resize: vertical;
}
</style>
