<script setup lang="ts">
import { computed, onMounted, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { MAX_KEY_LENGTH } from '#database/model/key-range'
import { toStoredCell } from '#database/model/rows/encode-row'
import { rowFormatOf } from '#database/model/rows/row-columns'
import { TimeZone } from '#database/model/rows/time-zone'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import {
  inputOfCell,
  isUnchanged,
  newCellInput,
  valueOfInput,
  type ColumnError,
} from '#renderer/parts/tables/cell-input'
import ColumnFields from '#renderer/parts/tables/ColumnFields.vue'
import { parseKey } from '#renderer/parts/tables/key-text'
import { rawKey, useRowStore } from '#renderer/parts/tables/row-store'
import { toApiError } from '#renderer/services/connection/api-client'
import { describeError } from '#renderer/services/messages/describe-error'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import BytesField from '#renderer/ui/fields/BytesField.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import { submitOnEnter } from '#renderer/ui/fields/submit-on-enter'
import { bytesOfInput, type BytesInput } from '#renderer/ui/fields/typed-bytes'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { formatBytes, formatCount, formatDateTime } from '#renderer/ui/format'
import type { ExpiryOptions } from '#tools/inspection/keys/keyspace'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import type { NewRowLayout } from '#tools/inspection/tables/table-view-types'
import { formOfValue, EMPTY_VALUE_FORM, MAX_EDITED_BYTES, parseValue, type ValueForm } from '../values/value-input'
import { decodeValueText, parseJson } from '../values/value-kind'
import ValueField from '../values/ValueField.vue'
import { newPair, newRow } from './new-row'
import type { RowWrite } from './use-row-write'

/**
 * The form that adds or edits a row. It never waits for the cluster: it checks the values itself, and its owner queues the
 * write. Its state belongs to one row, so give it a different Vue `key` for each.
 */
const { layout, row, table, isTransactional, focusedColumn, settled } = defineProps<{
  /** How the keys of the open table are encoded, or undefined if the user enters whole keys. */
  layout: NewRowLayout | undefined
  /** The row to change as the list shows it, or undefined to add one. */
  row: PairView | undefined
  /** The row's table, or undefined to enter a key and a value. */
  table: RowTable | undefined
  /** Whether the table is for transactions. Such rows cannot expire, and their requests cannot be watched. */
  isTransactional: boolean
  /** The index of the column whose field gets the focus, unless it is part of the key. */
  focusedColumn: number | undefined
  /** Resolves when the earlier changes are saved. */
  settled: () => Promise<unknown>
}>()
const emit = defineEmits<{ save: [edit: RowWrite, isWatched: boolean]; cancel: [] }>()

const { t, locale } = useI18n()
const rowStore = useRowStore()
const session = useSessionStore()
const form = useTemplateRef<HTMLFormElement>('form')
const columns = table?.columns
const seen = row === undefined ? () => Promise.resolve(undefined) : rowStore.see(row)
const key = shallowRef<BytesInput>({ form: layout === undefined ? 'hex' : 'text', text: '' })
const isTooLarge = (row?.valueBytes ?? 0) > MAX_EDITED_BYTES
/** Whether the list has only the beginning of the value. Its field is then empty until the value is read, like those of `unreadColumns`. */
const isShortened = columns === undefined && row !== undefined && !isTooLarge && row.value.length < row.valueBytes
const unreadColumns = (columns && row?.row?.shortened) ?? []
const isLoading = ref(isShortened || unreadColumns.length > 0)
/** Whether the user has typed in a field before its value was read. */
let isBlind = false
let initialValueForm: ValueForm = isTooLarge
  ? { format: 'file', text: '' }
  : row && !isShortened
    ? formOfValue(row.value)
    : EMPTY_VALUE_FORM
const valueForm = shallowRef(initialValueForm)
/** The input of each column. */
const cells = shallowRef(
  (row === undefined
    ? columns?.map(newCellInput)
    : columns && row.row?.cells.map((cell, index) => inputOfCell(unreadColumns.includes(index) ? '' : cell))) ?? [],
)
const columnError = shallowRef<ColumnError>()
watch(cells, () => (columnError.value = undefined))
const expiresAtMs = ref<number | null | undefined>(row === undefined ? null : row.expiresAtMs)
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
/** Whether the user has tried to save. Validation errors are shown only from then on. */
const wasSubmitted = ref(false)
const error = shallowRef<SerializedSandboxError>()

const keyProblem = computed(() => (row === undefined ? parseKey(key.value, layout?.tableId).problem : undefined))
const parsedValue = computed(() => parseValue(valueForm.value))
/** Whether a new row's value is empty. Users may empty an existing value, but should not add an empty one by accident. */
const isValueMissing = computed(() => row === undefined && parsedValue.value.bytes?.length === 0)
const isTimeToLiveInvalid = computed(() => timeToLiveSeconds.value !== undefined && !(timeToLiveSeconds.value >= 0.001))
const keyError = computed(() =>
  wasSubmitted.value && keyProblem.value
    ? t(`data.form.keyProblem.${keyProblem.value}`, { most: formatCount(MAX_KEY_LENGTH, locale.value) })
    : undefined,
)
const valueError = computed(() => {
  const problem = isValueMissing.value ? 'empty' : parsedValue.value.problem
  return wasSubmitted.value && problem ? t(`data.form.valueProblem.${problem}`) : undefined
})
const valueHint = computed(() => {
  if (isLoading.value) return t('data.grid.loading')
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
  () =>
    row !== undefined &&
    rowStore.selectedRow?.value !== undefined &&
    expiresAtMs.value === undefined &&
    !rowStore.isLoading,
)

const typedValue = () => {
  const { text, file, filled: originalBytes } = valueForm.value
  return originalBytes !== undefined || text === initialValueForm.text ? file?.name : text
}
const typedCells = () => cells.value.filter((input) => !isUnchanged(input)).map(({ text, isNull }) => [text, isNull])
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
onMounted(() => {
  const isKey = focusedColumn === undefined || columns?.[focusedColumn]?.keyPosition !== undefined
  const hasOwnField = row !== undefined && columns !== undefined && !isKey
  focusField(hasOwnField ? `.column-field:nth-of-type(${focusedColumn + 1}) ${FIRST_FIELD}` : FIRST_FIELD)
  if (row !== undefined && isLoading.value) void fillUnreadFields(row)
})
// In a wide table, the refused column can be far from the buttons.
watch(columnError, (refusal) => refusal && focusField('[aria-invalid]'), { flush: 'post' })

const hasTypedInUnreadField = () =>
  isShortened
    ? valueForm.value !== initialValueForm
    : cells.value.some((input, index) => unreadColumns.includes(index) && !isUnchanged(input))

/** Fills the fields whose values the list has shortened, except those in which the user has typed. */
async function fillUnreadFields(opened: PairView): Promise<void> {
  try {
    await settled()
    const { value, row: whole } = await rowStore.readStoredValue(rawKey(opened.key.bytes))
    if (value === undefined) return
    isBlind = hasTypedInUnreadField()
    isLoading.value = false
    if (isShortened && !isBlind) valueForm.value = initialValueForm = formOfValue(value)
    cells.value = cells.value.map((input, index) =>
      unreadColumns.includes(index) && isUnchanged(input) ? inputOfCell(whole?.cells[index] ?? null) : input,
    )
  } catch (thrown) {
    error.value = toApiError(thrown)
  }
}

type TypedRow = Pick<RowWrite, 'pair' | 'cells'>

/** Returns the row with its typed value, or undefined if the key or the value is invalid. */
function typedPair(): TypedRow | undefined {
  const { bytes } = parsedValue.value
  const keyBytes = bytesOfInput(key.value)
  if (keyProblem.value || isValueMissing.value || bytes === undefined || keyBytes === undefined) return undefined
  const isUnread = isLoading.value && !hasTypedInUnreadField()
  return { pair: row ?? newPair(keyBytes, layout), cells: new Map(isUnread ? [] : [['value', bytes]]) }
}

/** Returns the row with its changed cells. @throws SandboxError INVALID_ARGUMENT with the index in `details.column` */
function typedRow({ columns: definitions, timeZone }: RowTable): TypedRow | undefined {
  const format = rowFormatOf(definitions, new TimeZone(timeZone))
  const values = definitions.map((column, index) => valueOfInput(cells.value[index] ?? newCellInput(column), column))
  const changed = new Map(values.flatMap((value, index) => (value === undefined ? [] : [[index, value] as const])))
  const allValues = values.map((value) => value ?? null)
  for (const index of changed.keys()) toStoredCell(format, index, allValues)
  const pair = row ?? (layout && newRow(allValues, layout))
  return pair && { pair, cells: changed }
}

function expiryOptions(): ExpiryOptions {
  if (timeToLiveSeconds.value) return { timeToLiveMs: Math.round(timeToLiveSeconds.value * 1000) }
  return row === undefined || removesExpiry.value ? { timeToLiveMs: null } : {}
}

/** Emits the write, or shows errors at their field or below the form. */
function save(isWatched = false): void {
  wasSubmitted.value = true
  error.value = columnError.value = undefined
  if (isTimeToLiveInvalid.value) return
  try {
    const typed = table === undefined ? typedPair() : typedRow(table)
    if (typed === undefined) return
    const pair = { ...typed.pair, expiresAtMs: expiresAtMs.value ?? undefined }
    isBlind ||= isLoading.value && hasTypedInUnreadField()
    unsavedInput.markSaved()
    emit(
      'save',
      { ...typed, pair, columns, seen, isBlind, isNew: row === undefined, expiry: expiryOptions() },
      isWatched,
    )
  } catch (thrown) {
    const failure = toApiError(thrown)
    const { column } = failure.details
    if (typeof column === 'number') columnError.value = { column, reason: describeError(t, failure).next }
    else error.value = failure
  }
}
</script>

<template>
  <form
    ref="form"
    class="stack gap-3 one-column"
    @submit.prevent="save()"
    @keydown.esc.stop="cancel"
    @keydown.enter.exact="submitOnEnter"
    @keydown.ctrl.enter.prevent="save()"
    @keydown.meta.enter.prevent="save()"
  >
    <template v-if="columns">
      <ColumnFields
        v-model="cells"
        :columns
        :table
        :is-key-fixed="row !== undefined"
        :wrong="columnError"
        :unread="isLoading ? unreadColumns : []"
      />
    </template>
    <template v-else>
      <BytesField v-if="row === undefined" v-model="key" :label="t('data.form.key')" :error="keyError" required />
      <ValueField v-model="valueForm" :error="valueError" :hint="valueHint" />
    </template>
    <p v-if="isExpiryUnknown" class="quiet">{{ t('data.form.expiryUnknown') }}</p>
    <footer class="stack gap-3 one-column">
      <ErrorCard v-if="error" :error />
      <div class="flex gap-2 wrap">
        <ActionButton primary type="submit">{{ t(row === undefined ? 'data.addRow' : 'data.form.save') }}</ActionButton>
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
        <ActionButton v-if="session.remote === undefined" @click="save(true)">{{ t('data.form.watch') }}</ActionButton>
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
