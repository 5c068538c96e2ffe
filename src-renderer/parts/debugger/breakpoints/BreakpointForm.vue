<script setup lang="ts">
import { refDebounced } from '@vueuse/core'
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { raftMessageTypes } from '#database/model/raft-message-types'
import type { BreakpointView } from '#database/tracing/breakpoint'
import { messageStages, regionOperationOf } from '#database/tracing/common/stages'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { entityLabel } from '#renderer/services/messages/entity-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSteppingActions } from '#renderer/services/tracing-control'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import type { TextOrHex } from '#tools/inspection/keys/keyspace'
import { allOperations } from '../stage-catalogue'
import TraceError from '../TraceError.vue'
import {
  ANY_NODE,
  draftOfForm,
  emptyBreakpointForm,
  formOfBreakpoint,
  breakpointProblems,
  offeredStages,
} from './breakpoint-draft'
import { splitAtToken } from './condition-problem'
import { keysOfForm } from './key-scope'
import KeyScopeFields from './KeyScopeFields.vue'

/** The dialog that creates or edits a breakpoint. The server checks the condition while the user types. */
const { breakpoint } = defineProps<{
  /** The breakpoint to edit, or undefined to create one. */
  breakpoint: BreakpointView | undefined
}>()
const open = defineModel<boolean>('open', { required: true })
const emit = defineEmits<{
  /** Reports that saving has failed after the form was closed. */
  refused: [error: SerializedSandboxError]
}>()

const { t } = useI18n()
const { keyspace } = useApiClient()
const overview = useOverviewStore()
const actions = useSteppingActions()
const form = ref(emptyBreakpointForm())
useUnsavedInput(() => form.value, open)
const error = shallowRef<SerializedSandboxError>()
const condition = computed(() => form.value.condition)
const settledCondition = refDebounced(condition, 150)
const conditionCheck = useApiQuery('tracing.checkCondition', {
  input: () => (open.value && condition.value !== '' ? { condition: condition.value } : undefined),
  isEnabled: () => settledCondition.value === condition.value,
  keepsData: true,
  staysFresh: true,
})
// Ignore an error of the check, because saving will report it.
const conditionProblem = computed(() => (conditionCheck.error.value ? undefined : conditionCheck.data.value))
/** The id of the selected table, if saving has shown that it no longer exists. */
const missingTableId = ref<number>()
/** The form whose input is being saved. The dialog makes a new one each time that it opens. */
let formInFlight: typeof form.value | undefined

watch(open, (isOpen) => {
  if (!isOpen) return
  form.value = breakpoint === undefined ? emptyBreakpointForm() : formOfBreakpoint(breakpoint)
  error.value = undefined
  missingTableId.value = undefined
})

const anyOption = computed(() => ({ value: '', label: t('tracing.breakpoint.any') }))
const toOptions = (names: readonly string[]) => names.map((name) => ({ value: name, label: name }))
const stageOptions = computed(() => [anyOption.value, ...toOptions(offeredStages(form.value))])
const operationOptions = computed(() => [anyOption.value, ...toOptions(allOperations)])
const operationHint = computed(() => {
  const { operation } = form.value
  const regionOperation = operation === '' ? undefined : regionOperationOf[operation]
  return regionOperation && t('traceErrors.endsAtCoordinators', { operation: regionOperation })
})
const messageTypeOptions = computed(() => [anyOption.value, ...toOptions(raftMessageTypes)])
const nodeOptions = computed(() => [
  { value: ANY_NODE, label: t('tracing.breakpoint.any') },
  { value: 0, label: t('tracing.client') },
  ...(overview.overview?.stores ?? []).map(({ storeId, name }) => ({ value: storeId, label: name })),
  ...(overview.overview?.coordinators ?? []).map(({ nodeId }) => ({
    value: nodeId,
    label: entityLabel({ kind: 'coordinator', nodeId }, overview.overview),
  })),
])
const hasMessageStage = computed(() => {
  const { stage } = form.value
  return (stage === '' ? offeredStages(form.value) : [stage]).some((stageName) => messageStages.includes(stageName))
})
const problems = computed(() => breakpointProblems(form.value))
const conditionError = computed(() => {
  const problem = conditionProblem.value
  return problem && t(`traceErrors.expected.${problem.expected}`, { column: problem.at + 1 })
})
const marked = computed(() => conditionProblem.value && splitAtToken(form.value.condition, conditionProblem.value.at))

const prefixesOf = (tableId: number, text: TextOrHex) => keyspace.prefixes.query({ tableId, text })

async function save(): Promise<void> {
  if (problems.value.size > 0 || formInFlight === form.value) return
  const openForm = form.value
  formInFlight = openForm
  const isStillOpen = () => open.value && form.value === openForm
  // Copy the form, because it may change before the response arrives.
  const submittedForm = { ...form.value }
  const editedBreakpoint = breakpoint
  const keepsMessageType = hasMessageStage.value
  try {
    const draft = draftOfForm(submittedForm, await keysOfForm(submittedForm, prefixesOf))
    const newBreakpoint = keepsMessageType ? draft : { ...draft, messageType: undefined }
    if (editedBreakpoint === undefined) await actions.addBreakpoint(newBreakpoint)
    else await actions.changeBreakpoint({ ...newBreakpoint, breakpointId: editedBreakpoint.breakpointId })
    if (isStillOpen()) open.value = false
  } catch (thrown) {
    const apiError = toApiError(thrown)
    if (!isStillOpen()) emit('refused', apiError)
    else if (apiError.code === 'CLIENT_NOT_FOUND') missingTableId.value = submittedForm.tableId
    else error.value = apiError
  } finally {
    if (formInFlight === openForm) formInFlight = undefined
  }
}
</script>

<template>
  <ModalDialog v-model:open="open" :title="breakpoint ? t('tracing.breakpoint.change') : t('tracing.breakpoint.new')">
    <form id="breakpoint-form" class="stack gap-3" @submit.prevent="save">
      <SelectField
        v-model="form.operation"
        :label="t('tracing.breakpoint.operation')"
        :options="operationOptions"
        :hint="operationHint"
      />
      <SelectField
        v-model="form.stage"
        :label="t('tracing.breakpoint.stage')"
        :options="stageOptions"
        :error="problems.has('stage') ? t('traceErrors.neverThere', form) : undefined"
      />
      <SelectField v-model="form.nodeId" :label="t('tracing.breakpoint.node')" :options="nodeOptions" />
      <NumberField
        v-model="form.regionId"
        :label="t('tracing.breakpoint.region')"
        :hint="t('tracing.breakpoint.empty')"
        :error="problems.has('regionId') ? t('tracing.breakpoint.wrongId') : undefined"
        :min="1"
      />
      <KeyScopeFields
        v-model:table-id="form.tableId"
        v-model:prefix="form.prefix"
        :missing="missingTableId === form.tableId"
      />
      <SelectField
        v-model="form.messageType"
        :label="t('tracing.breakpoint.message')"
        :options="messageTypeOptions"
        :disabled="!hasMessageStage"
        :hint="t('tracing.breakpoint.messageHint')"
      />
      <div class="all-columns">
        <TextField
          v-model="form.condition"
          mono
          :label="t('tracing.breakpoint.condition')"
          :hint="t('tracing.breakpoint.conditionHint')"
          :error="conditionError"
        />
        <p v-if="marked" class="place mono small breaks" aria-hidden="true">
          {{ marked.before }}<mark class="alarm">{{ marked.at }}</mark>{{ marked.after }}
        </p>
      </div>
      <NumberField
        v-model="form.hitCount"
        :label="t('tracing.breakpoint.hitCount')"
        :hint="t('tracing.breakpoint.hitCountHint')"
        :error="problems.has('hitCount') ? t('traceErrors.wrongCount') : undefined"
        :min="1"
      />
      <CheckField v-model="form.isEnabled" :label="t('tracing.breakpoint.enabled')" />
    </form>
    <TraceError v-if="error" :error />
    <template #footer>
      <ActionButton @click="open = false">{{ t('action.cancel') }}</ActionButton>
      <ActionButton primary type="submit" form="breakpoint-form" :disabled="conditionProblem !== undefined">{{
        t('tracing.breakpoint.set')
      }}</ActionButton>
    </template>
  </ModalDialog>
</template>

<style scoped>
form {
  grid-template-columns: 1fr 1fr;
  align-items: start;
}

.place {
  padding: var(--space-1) var(--space-2);
  white-space: pre-wrap;
}

mark {
  background: var(--color-alarm-surface);
  text-decoration: underline wavy;
}
</style>
