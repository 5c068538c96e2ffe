<script setup lang="ts">
import { ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { translateText } from '#renderer/services/messages/translate-text'
import { notice } from '#renderer/services/notice'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import type { CancelPlan } from '#tools/operations/cancel-job'
import { useRegionChangeStore } from './region-change-store'

/** A button that cancels a region job. It asks for confirmation if cancelling would leave something behind. */
const { jobId } = defineProps<{ jobId: number }>()

const { t } = useI18n()
const client = useApiClient()
const regionChanges = useRegionChangeStore()
const plan = shallowRef<CancelPlan>()
const isOpen = ref(false)
const isBusy = ref(false)
const cleanUp = ref(true)

async function attempt(work: () => Promise<void>): Promise<void> {
  isBusy.value = true
  try {
    await work()
  } catch (thrown) {
    const error = toApiError(thrown)
    const messageKey = error.details['isCancelled'] === true ? 'notCleanedUp' : 'notCancelled'
    notice.value = { kind: 'error', title: t(`regions.change.progress.${messageKey}`), error }
  } finally {
    isBusy.value = false
  }
}

async function cancel(): Promise<void> {
  isOpen.value = false
  const shouldCleanUp = cleanUp.value && plan.value?.orphanId !== undefined
  regionChanges.receive(await client.regions.cancel.mutate({ jobId, cleanUp: shouldCleanUp }))
}

async function requestCancel(): Promise<void> {
  plan.value = await client.regions.planCancel.query({ jobId })
  if (plan.value.remains === undefined) await cancel()
  else isOpen.value = true
}
</script>

<template>
  <div>
    <ActionButton :disabled="isBusy" @click="attempt(requestCancel)">{{
      t('regions.change.progress.cancel')
    }}</ActionButton>
    <ModalDialog v-model:open="isOpen" :title="t('regions.change.cancel.title')">
      <div v-if="plan?.remains" class="stack gap-3">
        <p>{{ translateText(t, plan.remains) }}</p>
        <CheckField
          v-if="plan.orphanId"
          v-model="cleanUp"
          :label="t('regions.change.cancel.cleanUp', { region: plan.orphanId })"
        />
      </div>
      <template #footer>
        <ActionButton @click="isOpen = false">{{ t('regions.change.cancel.keep') }}</ActionButton>
        <ActionButton danger @click="attempt(cancel)">{{ t('regions.change.progress.cancel') }}</ActionButton>
      </template>
    </ModalDialog>
  </div>
</template>
