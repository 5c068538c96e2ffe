<script setup lang="ts">
import { computed, onMounted, reactive, ref, shallowRef, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { isValidWallTime } from '#database/model/keys/timestamp'
import { nameKeyOf, type VectorRow } from '#database/model/vector-row'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { toApiError } from '#renderer/services/connection/api-client'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { submitOnEnter } from '#renderer/ui/fields/submit-on-enter'
import TextField from '#renderer/ui/fields/TextField.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { formatDateTime } from '#renderer/ui/format'
import { parsePastedVector, parseVectorId } from '#tools/row-files/common/parse-vectors'
import { parseScalarCells, reportLossyScalarCells, scalarCellsJson } from '#tools/row-files/common/vector-json'
import NumbersField from './NumbersField.vue'
import { useVectorMessages } from './use-vector-messages'
import { useVectorRowsStore } from './vector-rows-store'
import { formatVector, otherScalars, vectorNameOf, type VectorTableInfo } from './vector-text'

/** The form that adds a row to a vector table, or edits `row` as it was when the form opened. */
const { table, row } = defineProps<{ table: VectorTableInfo; row: VectorRow | undefined }>()
const emit = defineEmits<{ saved: [id: bigint]; cancel: [] }>()

const EXAMPLE_SCALARS = '{"year": 1843}'

const { t, locale } = useI18n()
const router = useRouter()
const session = useSessionStore()
const vectorRows = useVectorRowsStore()
const messages = useVectorMessages()
const { reportLosses } = useLossNotice()
const originalRow = row
const isNew = originalRow === undefined
const nameKey = nameKeyOf((row ?? vectorRows.rows?.[0])?.scalars) ?? 'name'
/** The next free id, or an empty string while the list has unread pages. */
const freeId = vectorRows.nextPageId === undefined ? (vectorRows.rows?.at(-1)?.id ?? 0n) + 1n : ''
const form = reactive({
  id: String(row?.id ?? freeId),
  name: (row && vectorNameOf(row)) ?? '',
  numbers: row ? formatVector(row.values) : '',
  others: row ? scalarCellsJson(otherScalars(row)).replace(/^\{\}$/, '') : '',
})
const unsavedGuard = useUnsavedInput(() => form)
const nameField = useTemplateRef<InstanceType<typeof TextField>>('nameField')
const wasSubmitted = ref(false)
const isSaving = ref(false)
const error = shallowRef<SerializedSandboxError>()

const parsedId = computed(() => messages.tryParse(() => parseVectorId(form.id.trim())))
const parsedValues = computed(() => messages.tryParse(() => parsePastedVector(table, form.numbers)))
const parsedScalars = computed(() => messages.tryParse(() => parseScalarCells(form.others.trim() || '{}')))
const visibleProblem = (problem: string | undefined) => (wasSubmitted.value ? problem : undefined)

const contentOf = ({ values, scalars = {} }: VectorRow) => formatVector(values) + scalarCellsJson(scalars)

onMounted(() => nameField.value?.focus())

/** Builds a row from the form and passes it to `write`, unless a field is invalid or a save is running. */
async function submit(write: (newRow: VectorRow) => Promise<void>): Promise<void> {
  wasSubmitted.value = true
  const rowId = parsedId.value.value
  const numbers = parsedValues.value.value
  const cells = parsedScalars.value.value
  if (rowId === undefined || numbers === undefined || cells === undefined || isSaving.value) return
  const hasName = form.name !== '' || originalRow?.scalars?.[nameKey] === ''
  const scalars = hasName ? { ...cells, [nameKey]: form.name } : cells
  isSaving.value = true
  error.value = undefined
  try {
    if (!isNew)
      await vectorRows.readUnchanged(table.tableId, rowId, (stored) => contentOf(stored) === contentOf(originalRow))
    await write({ ...originalRow, id: rowId, values: numbers, scalars })
    reportLosses((reporter) => {
      parsePastedVector(table, form.numbers, reporter)
      reportLossyScalarCells(table.index, originalRow ?? {}, form.others, reporter)
    })
  } catch (thrown) {
    error.value = toApiError(thrown)
  } finally {
    isSaving.value = false
  }
}

const save = () =>
  submit(async (newRow) => {
    await vectorRows.put(table.tableId, newRow, !isNew)
    unsavedGuard.markSaved()
    emit('saved', newRow.id)
  })

const saveInSteps = () =>
  submit(async (newRow) => {
    const trace = await vectorRows.watchPut(table.tableId, newRow, !isNew)
    unsavedGuard.markSaved()
    emit('cancel')
    await router.push({ name: 'live', query: { trace } })
  })
</script>

<template>
  <form
    class="stack gap-3 one-column"
    @keydown.enter.exact="submitOnEnter"
    @submit.prevent="save"
    @keydown.esc.stop="unsavedGuard.leave(() => emit('cancel'))"
  >
    <h2 class="headline one-line">{{ t(isNew ? 'data.addRow' : 'data.edit') }}</h2>
    <TextField
      v-model="form.id"
      :label="t('vectorData.id')"
      :error="visibleProblem(parsedId.problem)"
      :disabled="!isNew"
      mono
      required
    />
    <TextField ref="nameField" v-model="form.name" :label="t('vectorData.name')" />
    <NumbersField
      v-model="form.numbers"
      :label="t('vectorData.vector')"
      :hint="messages.numbersHint(table.index)"
      :error="visibleProblem(parsedValues.problem)"
    />
    <NumbersField
      v-model="form.others"
      :label="t('vectorData.form.others')"
      :hint="t('vectorData.form.othersHint', { example: EXAMPLE_SCALARS })"
      :error="visibleProblem(parsedScalars.problem)"
    />
    <p v-if="!isNew && vectorRows.selection?.isPartial" class="small">{{ t('vectorData.form.loses') }}</p>
    <p v-if="originalRow?.expiresAtMs !== undefined && isValidWallTime(originalRow.expiresAtMs)" class="small quiet">
      {{ t('data.expires', { time: formatDateTime(originalRow.expiresAtMs, locale) }) }}
    </p>
    <ErrorCard v-if="error" :error />
    <div class="row wrap gap-2">
      <ActionButton primary type="submit" :disabled="isSaving">{{ t('vectorData.form.save') }}</ActionButton>
      <ActionButton v-if="session.remote === undefined" :disabled="isSaving" @click="saveInSteps">{{
        t('data.form.watch')
      }}</ActionButton>
      <ActionButton quiet @click="emit('cancel')">{{ t('action.cancel') }}</ActionButton>
    </div>
  </form>
</template>
