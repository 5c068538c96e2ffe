<script setup lang="ts">
// The dialog that splits a region, in the middle or at a key that the user enters.

import { ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { SandboxError } from '#base/errors/sandbox-error'
import { useApiClient } from '#renderer/services/connection/api-client'
import { translateText } from '#renderer/services/messages/translate-text'
import BytesField from '#renderer/ui/fields/BytesField.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { NO_INPUT, toTypedBytes } from '#renderer/ui/fields/typed-bytes'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import ChangeButtons from './ChangeButtons.vue'
import { useRegionChangeStore } from './region-change-store'

const { regionId, hasIds } = defineProps<{
  regionId: number
  hasTable: boolean
  hasIds?: boolean
}>()
const open = defineModel<boolean>('open', { required: true })

const { t } = useI18n()
const client = useApiClient()
const changes = useRegionChangeStore()
const splitAt = ref<'middle' | 'key'>('middle')
const key = ref(NO_INPUT)
const idProblem = ref<string>()
useUnsavedInput(() => key.value.text, open)

watch(open, (isOpen) => {
  if (!isOpen) return
  splitAt.value = 'middle'
  if (hasIds) setVectorId('')
  else key.value = NO_INPUT
})

function setVectorId(text: string): void {
  key.value = { form: 'text', text }
  idProblem.value = undefined
}

function validateVectorId(): boolean {
  try {
    setVectorId(String(parseVectorId(key.value.text.trim())))
  } catch (thrown) {
    idProblem.value = translateText(t, SandboxError.from(thrown).fullText)
  }
  return idProblem.value === undefined
}

function split(isStepped = false): void {
  if (splitAt.value === 'key' && (key.value.text === '' || (hasIds && !validateVectorId()))) return
  open.value = false
  const input = splitAt.value === 'middle' ? { regionId } : { regionId, key: toTypedBytes(key.value) }
  const failureTitle = t('regions.change.failed.split')
  if (isStepped) void changes.step(failureTitle, { kind: 'split', ...input })
  else void changes.begin(failureTitle, (forceOption) => client.regions.split.mutate({ ...input, ...forceOption }))
}
</script>

<template>
  <ModalDialog v-model:open="open" :title="t('regions.change.split.title', { region: regionId })">
    <form @submit.prevent="split()">
      <p>{{ t('regions.change.split.text') }}</p>
      <fieldset>
        <legend class="unseen">{{ t('regions.change.split.where') }}</legend>
        <label v-for="choice in ['middle', 'key'] as const" :key="choice">
          <input v-model="splitAt" type="radio" name="place" :value="choice" />
          {{ t(hasIds ? `regions.change.split.ofIds.${choice}` : `regions.change.split.${choice}`) }}
        </label>
      </fieldset>
      <TextField
        v-if="splitAt === 'key' && hasIds"
        :model-value="key.text"
        :label="t('regions.change.split.ofIds.first')"
        :hint="t('regions.change.split.ofIds.hint')"
        :error="idProblem"
        mono
        required
        @update:model-value="setVectorId"
      />
      <BytesField
        v-else-if="splitAt === 'key'"
        v-model="key"
        :label="t('regions.change.split.first')"
        :hint="t(hasTable ? 'regions.change.split.tableHint' : 'regions.change.split.storeHint')"
        required
      />
    </form>
    <template #footer>
      <ChangeButtons
        :confirm-label="t('regions.change.split.confirm')"
        :disabled="splitAt === 'key' && key.text === ''"
        @cancel="open = false"
        @confirm="split()"
        @step="split(true)"
      />
    </template>
  </ModalDialog>
</template>

<style scoped src="./change-form.css"></style>
