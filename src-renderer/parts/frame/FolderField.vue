<script setup lang="ts">
import { shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import ActionButton from '#renderer/ui/ActionButton.vue'
import TextField from '#renderer/ui/fields/TextField.vue'

/** A field for the path of a folder on the server's machine. */
defineProps<{ label: string; hint: string | undefined; error?: string | undefined; required?: boolean }>()
const directory = defineModel<string>({ required: true })

const { t } = useI18n()
const client = useApiClient()
/** Whether a native folder dialog is available. Browsers cannot select a folder for another program. */
const hasDialog = window.sandboxWindow !== undefined
const dialogError = shallowRef<string>()

async function choose(): Promise<void> {
  try {
    const chosenPath = await client.system.chooseDirectory.mutate()
    dialogError.value = undefined
    if (chosenPath !== undefined) directory.value = chosenPath
  } catch (thrown) {
    dialogError.value = errorMessageOf(t, toApiError(thrown))
  }
}
</script>

<template>
  <div class="folder flex gap-2">
    <TextField v-model="directory" mono :required :label :error="error ?? dialogError" :hint />
    <ActionButton v-if="hasDialog" @click="choose">{{ t('newCluster.chooseFolder') }}</ActionButton>
  </div>
</template>

<style scoped>
.folder > :first-child {
  flex: 1;
  min-width: 0;
}

/* Align with the field, below its label. */
.folder > button {
  margin-top: calc(var(--line) + var(--space-1));
}
</style>
