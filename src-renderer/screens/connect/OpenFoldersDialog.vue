<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import FolderField from '#renderer/parts/frame/FolderField.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { toApiError } from '#renderer/services/connection/api-client'
import { useFolders } from '#renderer/services/folders'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'

/** Asks for the folders of stopped nodes, and opens them. It begins with those that are open, so that one can be added. */
const isOpen = defineModel<boolean>('open', { required: true })

const { t } = useI18n()
const session = useSessionStore()
const folders = useFolders()
const fields = ref<string[]>([...(session.folders ?? []), ''])
const paths = computed(() => fields.value.map((path) => path.trim()).filter((path) => path !== ''))
const error = shallowRef<SerializedSandboxError>()
const isOpening = ref(false)
const unsavedInput = useUnsavedInput(() => paths.value, isOpen)

// The last field is always empty, for one more folder.
watch(paths, () => fields.value.at(-1) === '' || fields.value.push(''))

async function submit(): Promise<void> {
  if (isOpening.value || paths.value.length === 0) return
  isOpening.value = true
  error.value = undefined
  unsavedInput.markSaved()
  try {
    await folders.open(paths.value)
    isOpen.value = false
  } catch (thrown) {
    error.value = toApiError(thrown)
  } finally {
    isOpening.value = false
  }
}
</script>

<template>
  <ModalDialog v-model:open="isOpen" :title="t('openFolders.title')">
    <form id="open-folders" class="stack one-column gap-3" @submit.prevent="submit">
      <p>{{ t('openFolders.lead') }}</p>
      <FolderField
        v-for="(path, at) in fields"
        :key="at"
        :model-value="path"
        :label="at === 0 ? t('openFolders.first') : t('openFolders.further', { number: at + 1 })"
        :hint="at === fields.length - 1 ? t(at === 0 ? 'openFolders.firstHint' : 'openFolders.furtherHint') : undefined"
        @update:model-value="fields[at] = $event"
      />
      <ErrorCard v-if="error" :error />
    </form>
    <template #footer>
      <ActionButton @click="isOpen = false">{{ t('action.cancel') }}</ActionButton>
      <ActionButton primary type="submit" form="open-folders" :disabled="isOpening || paths.length === 0">
        {{ t(isOpening ? 'openFolders.opening' : 'openFolders.confirm') }}
      </ActionButton>
    </template>
  </ModalDialog>
</template>
