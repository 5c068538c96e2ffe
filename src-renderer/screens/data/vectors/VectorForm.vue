<script setup lang="ts">
import { computed, onMounted, reactive, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { isValidWallTime } from '#database/model/keys/timestamp'
import { nameKeyOf, type VectorRow } from '#database/model/vector-row'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { submitOnEnter } from '#renderer/ui/fields/submit-on-enter'
import TextField from '#renderer/ui/fields/TextField.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { formatDateTime } from '#renderer/ui/format'
import { parsePastedVector, parseVectorId } from '#tools/row-files/common/parse-vectors'
import { parseScalarCells, reportLossyScalarCells, scalarCellsJson } from '#tools/row-files/common/vector-json'
import { useOpenOnLive } from '../use-open-on-live'
import NumbersField from './NumbersField.vue'
import { useVectorMessages } from './use-vector-messages'
import { useVectorRowsStore, type ReplacedRow } from './vector-rows-store'
import { formatVector, isPreview, otherScalars, vectorNameOf, type VectorTableInfo } from './vector-text'

/**
 * The form that adds a row to a vector table, or edits `row` as it was when the form opened. If `row` has only its first
 * numbers, their field is empty until all are read, and a save keeps the stored ones.
 */
const { table, row } = defineProps<{ table: VectorTableInfo; row: VectorRow | undefined }>()
const emit = defineEmits<{ saved: [id: bigint]; cancel: [] }>()

const EXAMPLE_SCALARS = '{"year": 1843}'

const { t, locale } = useI18n()
const prepareLive = useOpenOnLive()
const session = useSessionStore()
const vectorRows = useVectorRowsStore()
const messages = useVectorMessages()
const { reportLosses } = useLossNotice()
const originalRow = row
const isNew = originalRow === undefined
const nameKey = nameKeyOf((row ?? vectorRows.rows?.[0])?.scalars) ?? 'name'
/** The next free id, or an empty string while the list has unread pages. */
const freeId = vectorRows.nextPageId === undefined ? (vectorRows.rows?.at(-1)?.id ?? 0n) + 1n : ''
/** The whole vector that the user has seen, once it is read. */
const seenValues = shallowRef(row && !isPreview(row, table.index) ? row.values : undefined)
const seenNumbers = computed(() => (seenValues.value ? formatVector(seenValues.value) : ''))
const form = reactive({
  id: String(row?.id ?? freeId),
  name: (row && vectorNameOf(row)) ?? '',
  numbers: seenNumbers.value,
  others: row ? scalarCellsJson(otherScalars(row)).replace(/^\{\}$/, '') : '',
})
watch(
  () => row,
  (readRow) => {
    if (isNew || seenValues.value || readRow === undefined || isPreview(readRow, table.index)) return
    seenValues.value = readRow.values
    form.numbers ||= seenNumbers.value
  },
)
const keepsUnreadValues = computed(() => !isNew && seenValues.value === undefined && form.numbers === '')
const unsavedGuard = useUnsavedInput(() => ({ ...form, numbers: form.numbers !== seenNumbers.value && form.numbers }))
const nameField = useTemplateRef<InstanceType<typeof TextField>>('nameField')
const wasSubmitted = ref(false)

const parsedId = computed(() => messages.tryParse(() => parseVectorId(form.id.trim())))
const parsedValues = computed(() =>
  messages.tryParse(() => (keepsUnreadValues.value ? originalRow?.values : parsePastedVector(table, form.numbers))),
)
const parsedScalars = computed(() => messages.tryParse(() => parseScalarCells(form.others.trim() || '{}')))
const visibleProblem = (problem: string | undefined) => (wasSubmitted.value ? problem : undefined)

/** Whether a stored row is the one that the user has seen. Of an unread vector, that is only the beginning. */
function isAsSeen({ values, scalars = {} }: VectorRow): boolean {
  const seen = seenValues.value ?? originalRow?.values ?? values
  const hasSameValues = formatVector(seenValues.value ? values : values.subarray(0, seen.length)) === formatVector(seen)
  return hasSameValues && scalarCellsJson(scalars) === scalarCellsJson(originalRow?.scalars ?? {})
}

onMounted(() => nameField.value?.focus())

/** Queues the write of the form's row, unless a field is invalid. It does not wait for the cluster. */
function submit(write: (newRow: VectorRow, replaced: ReplacedRow | undefined) => Promise<unknown>): void {
  wasSubmitted.value = true
  const id = parsedId.value.value
  const numbers = parsedValues.value.value
  const cells = parsedScalars.value.value
  if (id === undefined || numbers === undefined || cells === undefined) return
  const hasName = form.name !== '' || originalRow?.scalars?.[nameKey] === ''
  const scalars = hasName ? { ...cells, [nameKey]: form.name } : cells
  const keepsValues = keepsUnreadValues.value
  // The listed row also lacks the fields that the form does not show, so they come from the row that is replaced.
  const apply = (old: VectorRow | undefined) => ({
    ...old,
    id,
    values: keepsValues && old ? old.values : numbers,
    scalars,
  })
  const { tableId, index } = table
  const values = `${scalarCellsJson(scalars)} ${form.numbers}`
  const description = { title: () => t('data.grid.row', { key: String(id) }), values: () => values }
  void vectorRows.enqueue({ tableId, id, apply, description }, async () => {
    const replaced = isNew ? undefined : await vectorRows.readUnchanged(tableId, id, isAsSeen)
    await write(apply(replaced?.row), replaced)
    reportLosses((reporter) => {
      if (!keepsValues) parsePastedVector(table, form.numbers, reporter)
      reportLossyScalarCells(index, originalRow ?? {}, form.others, reporter)
    })
  })
  vectorRows.undo = undefined
  unsavedGuard.markSaved()
  emit('saved', id)
}

const save = () => submit((...rows) => vectorRows.put(table.tableId, ...rows))

function saveInSteps(): void {
  const openOnLive = prepareLive()
  submit(async (...rows) => openOnLive(await vectorRows.watchPut(table.tableId, ...rows)))
}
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
      :hint="keepsUnreadValues ? t('data.grid.loading') : messages.numbersHint(table.index)"
      :error="visibleProblem(parsedValues.problem)"
    />
    <NumbersField
      v-model="form.others"
      :label="t('vectorData.form.others')"
      :hint="t('vectorData.form.othersHint', { example: EXAMPLE_SCALARS })"
      :error="visibleProblem(parsedScalars.problem)"
    />
    <p v-if="!isNew && vectorRows.selection?.isPartial" class="small">{{ t('vectorData.form.loses') }}</p>
    <p v-if="row?.expiresAtMs !== undefined && isValidWallTime(row.expiresAtMs)" class="small quiet">
      {{ t('data.expires', { time: formatDateTime(row.expiresAtMs, locale) }) }}
    </p>
    <div class="row wrap gap-2">
      <ActionButton primary type="submit">{{ t('vectorData.form.save') }}</ActionButton>
      <ActionButton v-if="session.remote === undefined" @click="saveInSteps">{{ t('data.form.watch') }}</ActionButton>
      <ActionButton quiet @click="emit('cancel')">{{ t('action.cancel') }}</ActionButton>
    </div>
  </form>
</template>
