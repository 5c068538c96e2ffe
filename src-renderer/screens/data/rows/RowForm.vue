<script setup lang="ts">
import { computed, nextTick, onMounted, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { bytesToHex } from '#base/bytes/hex'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { MAX_KEY_LENGTH } from '#database/model/key-range'
import type { RowColumn } from '#database/model/rows/row-columns'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useStepRequests } from '#renderer/parts/requests/step-request'
import {
  inputOfCell,
  isUnchanged,
  newCellInput,
  valueOfInput,
  type ColumnError,
} from '#renderer/parts/tables/cell-input'
import ColumnFields from '#renderer/parts/tables/ColumnFields.vue'
import { parseKey } from '#renderer/parts/tables/key-text'
import { isFullyLoaded, rawKey, useRowStore, type StoredValue, type ShownRow } from '#renderer/parts/tables/row-store'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useHostNowMs } from '#renderer/services/host-age'
import { describeError } from '#renderer/services/messages/describe-error'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import BytesField from '#renderer/ui/fields/BytesField.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import { submitOnEnter } from '#renderer/ui/fields/submit-on-enter'
import type { BytesInput } from '#renderer/ui/fields/typed-bytes'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { formatBytes, formatCount, formatDateTime } from '#renderer/ui/format'
import type { KeyInput, ExpiryOptions } from '#tools/inspection/keys/keyspace'
import { formOfValue, EMPTY_VALUE_FORM, MAX_EDITED_BYTES, parseValue, type ValueForm } from '../values/value-input'
import { decodeValueText, parseJson } from '../values/value-kind'
import ValueField from '../values/ValueField.vue'
import type { RowChange } from './row-changes'
import { conflictOf, type WriteConflict } from './write-conflict'
import WriteConflictNote from './WriteConflictNote.vue'

/** The form that adds or edits a row. Its state belongs to one row, so give it a different Vue `key` for each. */
const {
  tableId,
  row,
  columns,
  isTransactional = false,
  focusedColumn,
} = defineProps<{
  /** The table's id, or undefined if the user enters whole keys. */
  tableId: number | undefined
  /** The row to change, or undefined to add one. */
  row?: ShownRow | undefined
  /** The table's columns, or undefined to enter a key and a value. */
  columns?: readonly RowColumn[] | undefined
  /** Whether the table is for transactions. Such rows cannot expire, and their requests cannot be watched. */
  isTransactional?: boolean
  /** The index of the column whose field gets the focus, unless it is part of the key. */
  focusedColumn?: number | undefined
}>()
const emit = defineEmits<{ saved: [hex: string]; edited: [change: RowChange]; cancel: [] }>()

const { t, locale } = useI18n()
const router = useRouter()
const client = useApiClient()
const rowStore = useRowStore()
const rowsStore = useRowsStore()
const session = useSessionStore()
const stepRequests = useStepRequests()
const { reportRowLosses } = useLossNotice()
const nowMs = useHostNowMs()
const form = useTemplateRef<HTMLFormElement>('form')
const key = shallowRef<BytesInput>({ form: tableId === undefined ? 'hex' : 'text', text: '' })
const isTooLarge = (row?.valueBytes ?? 0) > MAX_EDITED_BYTES
const initialValueForm: ValueForm = isTooLarge
  ? { format: 'file', text: '' }
  : row?.value
    ? formOfValue(row.value)
    : EMPTY_VALUE_FORM
const valueForm = shallowRef(initialValueForm)
/** The input of each column. It is undefined until the row has loaded. */
const cells = shallowRef(columns !== undefined && row === undefined ? columns.map(newCellInput) : undefined)
const columnError = shallowRef<ColumnError>()
watch(cells, () => (columnError.value = undefined))
/** The stored row on which the edit is based, from which unchanged columns are kept. It is undefined until it has loaded. */
const baseValue = shallowRef<StoredValue>()
/** The value that the user last saw, which the compare-and-set expects. It starts as undefined for a new row. */
const seen = shallowRef<StoredValue>()
const conflict = shallowRef<WriteConflict>()
const expiresAtMs = ref(row === undefined ? null : row.expiresAtMs)
// The expiry arrives after the row. For a deleted row, the last known one stays.
watch(
  () => rowStore.selectedRow,
  (shownRow) => {
    if (row !== undefined && shownRow?.value !== undefined) expiresAtMs.value = shownRow.expiresAtMs
  },
  { immediate: true },
)
/** The time to live in seconds. Undefined leaves it unchanged. */
const timeToLiveSeconds = ref<number>()
const removesExpiry = ref(false)
const isSaving = ref(false)
/** Whether the user has tried to save. Validation errors are shown only from then on. */
const wasSubmitted = ref(false)
const error = shallowRef<SerializedSandboxError>()

const parsedKey = computed(() => (row === undefined ? parseKey(key.value, tableId) : { input: rawKey(row.key.bytes) }))
const parsedValue = computed(() => parseValue(valueForm.value))
/** Whether a new row's value is empty. Users may empty an existing value, but should not add an empty one by accident. */
const isValueMissing = computed(() => row === undefined && parsedValue.value.bytes?.length === 0)
const isTimeToLiveInvalid = computed(() => timeToLiveSeconds.value !== undefined && !(timeToLiveSeconds.value >= 0.001))
const keyError = computed(() =>
  wasSubmitted.value && parsedKey.value.problem
    ? t(`data.form.keyProblem.${parsedKey.value.problem}`, { most: formatCount(MAX_KEY_LENGTH, locale.value) })
    : undefined,
)
const valueError = computed(() => {
  const problem = isValueMissing.value ? 'empty' : parsedValue.value.problem
  return wasSubmitted.value && problem ? t(`data.form.valueProblem.${problem}`) : undefined
})
const valueHint = computed(() => {
  if (isTooLarge && valueForm.value.format === 'file')
    return t('data.form.tooLarge', { size: formatBytes(row?.valueBytes ?? 0, locale.value) })
  const isJson = (bytes: Uint8Array | undefined) => bytes !== undefined && parseJson(decodeValueText(bytes, true) ?? '')
  const breaksJson = !isTooLarge && isJson(initialValueForm.filled) && !isJson(parsedValue.value.bytes)
  if (breaksJson) return t('data.form.noLongerJson')
  return valueForm.value.format === 'text' ? t('data.form.newLine') : undefined
})
const timeToLiveHint = computed(() =>
  typeof expiresAtMs.value === 'number'
    ? t('data.form.timeToLiveNow', { time: formatDateTime(expiresAtMs.value, locale.value) })
    : t('data.form.timeToLiveHint'),
)
const isExpiryUnknown = computed(
  () => baseValue.value?.value !== undefined && expiresAtMs.value === undefined && !rowStore.isLoading,
)
const submitLabel = computed(() => {
  if (conflict.value !== undefined) return t(`data.form.conflict.${conflict.value.kind}Anyway`)
  return t(row === undefined ? 'data.addRow' : 'data.form.save')
})

// A different key is a different row, to which an earlier conflict does not apply.
const typedKey = () => {
  const keyCells = cells.value?.filter((_, index) => columns?.[index]?.keyPosition !== undefined)
  return JSON.stringify([key.value.form, key.value.text, keyCells?.map(({ text }) => text)])
}
watch(typedKey, () => {
  if (row === undefined) seen.value = conflict.value = undefined
})

const typedValue = () => {
  const { text, file, filled: originalBytes } = valueForm.value
  return originalBytes !== undefined || text === initialValueForm.text ? file?.name : text
}
const typedCells = () =>
  cells.value?.filter((input) => !isUnchanged(input)).map(({ text, isNull }) => [text, isNull]) ?? []
const unsavedInput = useUnsavedInput(() => [
  key.value.text,
  typedValue(),
  typedCells(),
  timeToLiveSeconds.value,
  removesExpiry.value,
])
const cancel = () => unsavedInput.leave(() => emit('cancel'))

const focusField = (selector: string) => form.value?.querySelector<HTMLElement>(selector)?.focus()
const FIRST_FIELD = ':is(input, textarea, select):not([disabled], [data-format])'
onMounted(async () => {
  if (row === undefined || columns === undefined) focusField(FIRST_FIELD)
  if (row === undefined) return
  await loadRow(row)
  // The fields of columns appear only now.
  await nextTick()
  if (columns === undefined) return
  const isKey = focusedColumn === undefined || columns[focusedColumn]?.keyPosition !== undefined
  focusField(isKey ? FIRST_FIELD : `.column-field:nth-of-type(${focusedColumn + 1}) ${FIRST_FIELD}`)
})
// In a wide table, the refused column can be far from the buttons.
watch(columnError, (refusal) => refusal && focusField('[aria-invalid]'), { flush: 'post' })

async function loadRow(opened: ShownRow): Promise<void> {
  // Load even a value that is too large to edit, because saving compares with it.
  const whole = isFullyLoaded(opened) ? opened.value : await rowStore.loadFullValue()
  if (whole === undefined) return
  baseValue.value = seen.value = { value: whole, row: isFullyLoaded(opened) ? opened.row : rowStore.selectedRow?.row }
  if (columns !== undefined) cells.value = baseValue.value.row?.cells.map(inputOfCell)
  else if (!isTooLarge && valueForm.value === initialValueForm) valueForm.value = formOfValue(whole)
}

const cellValues = () =>
  cells.value?.flatMap((input, index) => (columns?.[index] ? [valueOfInput(input, columns[index])] : [])) ?? []

interface EncodedPair {
  readonly input: KeyInput
  readonly bytes: Uint8Array
}

/**
 * Encodes the form as a key and a value, or returns undefined if an input is missing or invalid.
 * @throws API errors
 */
async function encodePair(): Promise<EncodedPair | undefined> {
  if (row !== undefined && baseValue.value === undefined) await loadRow(row)
  if (row !== undefined && baseValue.value === undefined) return undefined
  if (columns === undefined) {
    const { input } = parsedKey.value
    const { bytes } = parsedValue.value
    return isValueMissing.value ? undefined : input && bytes && { input, bytes }
  }
  if (tableId === undefined || cells.value === undefined) return undefined
  const replaced = row && baseValue.value?.value && { key: row.key.bytes, value: baseValue.value.value }
  const encodedRow = await client.keyspace.encodeRow.query({ tableId, cells: cellValues(), replaced })
  return { input: rawKey(encodedRow.key.bytes), bytes: encodedRow.value }
}

function expiryOptions(): ExpiryOptions {
  if (timeToLiveSeconds.value) return { timeToLiveMs: Math.round(timeToLiveSeconds.value * 1000) }
  if (row === undefined || removesExpiry.value) return { timeToLiveMs: null }
  // The row was deleted, so there is no stored expiry to keep. Send the last known one.
  if (seen.value?.value === undefined && typeof expiresAtMs.value === 'number' && expiresAtMs.value > nowMs.value) {
    return { expiresAtMs: expiresAtMs.value }
  }
  return {}
}

/** Validates the form and runs `write`. Errors are shown at their field or below the form. */
async function submitWith(write: (pair: EncodedPair) => Promise<void>): Promise<void> {
  wasSubmitted.value = true
  error.value = undefined
  columnError.value = undefined
  if (isTimeToLiveInvalid.value || isSaving.value) return
  isSaving.value = true
  try {
    const pair = await encodePair()
    if (pair !== undefined) await write(pair)
  } catch (thrown) {
    const failure = toApiError(thrown)
    const { column } = failure.details
    if (columns !== undefined && typeof column === 'number')
      columnError.value = { column, reason: describeError(t, failure).next }
    else error.value = failure
  } finally {
    isSaving.value = false
  }
}

/** Shows the stored value beside the user's. Saving again then overwrites it. */
function showConflict(present: StoredValue, mine: Uint8Array): void {
  conflict.value = conflictOf({ before: baseValue.value, present, mine, columns, inputs: cells.value })
  seen.value = present
  if (row === undefined || present.value === undefined) return
  baseValue.value = present
  const storedInputs = present.row?.cells.map(inputOfCell)
  if (storedInputs !== undefined)
    cells.value = cells.value?.map((input, index) => (isUnchanged(input) ? (storedInputs[index] ?? input) : input))
}

/** Discards the user's changes in favour of the stored value. */
function useStoredValue(): void {
  if (baseValue.value?.value === undefined) return
  conflict.value = undefined
  cells.value = baseValue.value.row?.cells.map(inputOfCell)
  valueForm.value = formOfValue(baseValue.value.value)
}

const save = () =>
  submitWith(async ({ input, bytes }) => {
    const writeOptions = { value: bytes, expected: seen.value?.value, ...expiryOptions() }
    const changesExpiry = writeOptions.expected !== undefined && writeOptions.timeToLiveMs !== undefined
    const earlierExpiry = changesExpiry ? await client.keyspace.expiry.query({ key: input }) : undefined
    const { key: writtenKey, present } = await rowStore.write(input, writeOptions)
    if (present !== undefined) return showConflict(present, bytes)
    reportRowLosses(columns ?? [], [cellValues()])
    const before = writeOptions.expected
    const putBack = () => rowStore.revert(writtenKey.bytes, bytes, before, earlierExpiry)
    const losesExpiry = changesExpiry && earlierExpiry === undefined
    emit('edited', { key: writtenKey, putBack, isAddition: before === undefined, losesExpiry })
    emit('saved', bytesToHex(writtenKey.bytes))
  })

const watchWrite = () =>
  submitWith(async ({ input, bytes }) => {
    const trace = await stepRequests.replace(input, seen.value?.value, bytes, expiryOptions())
    if (trace === undefined) {
      showConflict(await rowStore.readStoredValue(input), bytes)
      return
    }
    reportRowLosses(columns ?? [], [cellValues()])
    emit('cancel')
    await router.push({ name: 'live', query: { trace } })
  })
</script>

<template>
  <form
    ref="form"
    class="stack gap-3 one-column"
    @submit.prevent="save"
    @keydown.esc.stop="cancel"
    @keydown.enter.exact="submitOnEnter"
    @keydown.ctrl.enter="save"
    @keydown.meta.enter="save"
  >
    <template v-if="columns">
      <ColumnFields
        v-if="cells"
        v-model="cells"
        :columns
        :table="rowsStore.tables.get(tableId ?? 0)"
        :is-key-fixed="row !== undefined"
        :wrong="columnError"
      />
    </template>
    <template v-else>
      <BytesField v-if="row === undefined" v-model="key" :label="t('data.form.key')" :error="keyError" required />
      <ValueField v-model="valueForm" :error="valueError" :hint="valueHint" />
    </template>
    <p v-if="isExpiryUnknown" class="quiet">{{ t('data.form.expiryUnknown') }}</p>
    <footer class="stack gap-3 one-column">
      <WriteConflictNote v-if="conflict" :conflict />
      <ErrorCard v-if="error" :error />
      <div class="flex gap-2 wrap">
        <ActionButton primary :disabled="isSaving" type="submit">{{ submitLabel }}</ActionButton>
        <ActionButton v-if="conflict?.kind === 'changed'" @click="useStoredValue">{{
          t('data.form.conflict.takePresent')
        }}</ActionButton>
        <ActionButton quiet @click="emit('cancel')">{{ t('action.cancel') }}</ActionButton>
      </div>
    </footer>
    <details v-if="!isTransactional || session.remote === undefined">
      <summary class="quiet py-1">{{ t('data.form.options') }}</summary>
      <div class="options stack gap-3 pt-2">
        <template v-if="!isTransactional">
          <NumberField
            v-model="timeToLiveSeconds"
            :label="t('data.form.timeToLive')"
            :hint="timeToLiveHint"
            :error="isTimeToLiveInvalid ? t('data.form.timeToLiveWrong') : undefined"
            :min="1"
            :disabled="removesExpiry"
            unit="s"
          />
          <CheckField
            v-if="typeof expiresAtMs === 'number'"
            v-model="removesExpiry"
            :label="t('data.form.staysForever')"
          />
        </template>
        <ActionButton v-if="session.remote === undefined" :disabled="isSaving" @click="watchWrite">{{
          t('data.form.watch')
        }}</ActionButton>
      </div>
    </details>
  </form>
</template>

<style scoped>
form,
.options {
  align-content: start;
}

/* The buttons stay in view in a long form. They cover the bottom padding of the right column. */
footer {
  position: sticky;
  bottom: -20px;
  margin-block: calc(-1 * var(--space-2));
  padding-block: var(--space-2);
  background: var(--color-surface);
}

form :deep(.control) {
  scroll-margin-bottom: 80px;
}

.options > :last-child {
  justify-self: start;
}
</style>
