<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { toApiError } from '#renderer/services/connection/api-client'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { useRemoteConnectionsStore } from '#renderer/services/stores/remote-connections-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'

/** Asks for the cluster's name before this program may change it. */
const { name } = defineProps<{ name: string }>()
const open = defineModel<boolean>('open', { required: true })

const { t } = useI18n()
const connections = useRemoteConnectionsStore()
const typedName = ref('')
const error = shallowRef<SerializedSandboxError>()
const isConfirmed = computed(() => typedName.value === name)
const problem = computed(
  () =>
    (error.value && errorMessageOf(t, error.value)) ??
    (name.startsWith(typedName.value) ? undefined : t('remote.allow.otherName', { name })),
)

watch(open, () => {
  typedName.value = ''
  error.value = undefined
})

async function allow(): Promise<void> {
  if (!isConfirmed.value) return
  try {
    await connections.allowWriting(typedName.value)
    open.value = false
  } catch (thrown) {
    error.value = toApiError(thrown)
  }
}
</script>

<template>
  <ModalDialog v-model:open="open" :title="t('remote.allow.title', { name })">
    <p class="text pb-3">{{ t('remote.allow.text') }}</p>
    <TextField v-model="typedName" :label="t('remote.allow.type', { name })" :error="problem" @keydown.enter="allow" />
    <template #footer>
      <ActionButton @click="open = false">{{ t('action.cancel') }}</ActionButton>
      <ActionButton danger :disabled="!isConfirmed" @click="allow">{{ t('remote.allow.confirm') }}</ActionButton>
    </template>
  </ModalDialog>
</template>
