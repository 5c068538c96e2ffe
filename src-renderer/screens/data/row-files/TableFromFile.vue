<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { selectableColumnTypes } from '#database/model/rows/column-types'
import { checkTable, DEFAULT_SCHEMA, tableProblem } from '#database/model/rows/table-description'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useTableCreation } from '#renderer/parts/requests/table-creation'
import { problemsByPath } from '#renderer/parts/tables/draft-problems'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { translateText } from '#renderer/services/messages/translate-text'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import SearchableField from '#renderer/ui/fields/SearchableField.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { formatCount } from '#renderer/ui/format'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import type { TableDetail } from '#tools/inspection/tables/table-view-types'
import { describeHeader, plannedColumns } from '#tools/row-files/common/table-plan'
import { previewOfCell } from '../values/value-preview'
import type { ApprovedFile } from './chosen-file'
import FileFields from './FileFields.vue'
import FileNotes from './FileNotes.vue'
import RefusalList from './RefusalList.vue'
import { tableNameOfFile, useTablePlan } from './use-table-plan'

/** Shows the table that a file would become, and creates it when the user agrees. */
const emit = defineEmits<{ created: [detail: TableDetail, approved: ApprovedFile]; close: [] }>()

const { t, locale } = useI18n()
const client = useApiClient()
const tables = useTablesStore()
const creation = useTableCreation()
const { file, dialect, plan, dryRun, examples, error, isFileColumn, setType, toggleKey } = useTablePlan()
const isOpen = ref(true)
const name = ref('')
const isCreating = ref(false)
const creationError = shallowRef<SerializedSandboxError>()

// If the user closes the dialog while the table is being created, its rows must still be imported.
watch(isOpen, (newValue) => !newValue && !isCreating.value && emit('close'))
watch(file, (now, before) => {
  if (now !== undefined && name.value === (before ? tableNameOfFile(before) : '')) name.value = tableNameOfFile(now)
})

const nameProblem = computed(() => {
  const isTaken =
    !isCreating.value && tables.tables.some((table) => table.schema === DEFAULT_SCHEMA && table.name === name.value)
  return problemsByPath(t, isTaken ? [tableProblem('name', 'nameTaken')] : checkTable({ name: name.value }))('name')
})
const header = computed(() => plan.value && describeHeader(plan.value))
const shownError = computed(() => error.value ?? creationError.value)
const canCreate = computed(() => dryRun.value !== undefined && !error.value && !nameProblem.value && !isCreating.value)
const rowsText = (outcome: 'accepted' | 'refused', count: number) =>
  t(`data.fromFile.${outcome}`, { count: formatCount(count, locale.value) }, count)
const statusText = computed(() => {
  if (isCreating.value) return t('data.fromFile.creating')
  if (file.value === undefined || error.value !== undefined) return ''
  return dryRun.value === undefined ? t('data.fromFile.reading') : rowsText('accepted', dryRun.value.accepted)
})

async function create(): Promise<void> {
  if (plan.value === undefined || file.value === undefined) return
  const approvedFile = { file: file.value, dialect: plan.value.dialect }
  isCreating.value = true
  creationError.value = undefined
  try {
    const tableId = await creation.create({ name: name.value, ...plannedColumns(plan.value) })
    emit('created', await client.tables.detail.query({ tableId }), approvedFile)
  } catch (thrown) {
    creationError.value = toApiError(thrown)
    isCreating.value = false
    isOpen.value = true
  }
}
</script>

<template>
  <ModalDialog v-model:open="isOpen" :title="t('data.fromFile.title')" wide>
    <fieldset class="stack gap-3" :disabled="isCreating">
      <FileFields v-model:file="file" v-model:dialect="dialect" :detected="plan?.dialect">
        <TextField v-model="name" :label="t('data.fromFile.name')" :error="nameProblem" required />
      </FileFields>
      <div v-if="plan">
        <p v-if="header" class="small quiet">{{ translateText(t, header) }}</p>
        <table class="small full-width" :aria-label="t('data.fromFile.columns')">
          <thead>
            <tr>
              <th
                v-for="heading in ['key', 'column', 'type', 'example', 'remark'] as const"
                :key="heading"
                scope="col"
                class="quiet"
              >
                {{ t(`data.fromFile.${heading}`) }}
              </th>
            </tr>
          </thead>
          <tbody>
            <tr v-for="{ name: column, sqlType, remark } in plan.columns" :key="column">
              <td>
                <input
                  type="checkbox"
                  :checked="plan.keyColumns.includes(column)"
                  :disabled="!isFileColumn(column)"
                  :aria-label="t('data.fromFile.inKey', { column })"
                  @change="toggleKey(column)"
                />
              </td>
              <th scope="row">{{ column }}</th>
              <td>
                <SearchableField
                  :model-value="sqlType"
                  :options="selectableColumnTypes"
                  :disabled="!isFileColumn(column)"
                  :aria-label="t('data.fromFile.typeOf', { column })"
                  @update:model-value="setType(column, $event)"
                />
              </td>
              <td>
                <p v-if="examples.has(column)" class="example mono clipped ellipsis">
                  {{ previewOfCell(examples.get(column) ?? null) }}
                </p>
              </td>
              <td class="quiet">{{ remark && translateText(t, remark) }}</td>
            </tr>
          </tbody>
        </table>
      </div>
      <div
        v-if="shownError || dryRun?.refused || dryRun?.notes.length"
        class="findings stack gap-3 scroll pt-2"
        tabindex="0"
      >
        <template v-if="dryRun">
          <p v-if="dryRun.refused > 0" class="alarm">{{ rowsText('refused', dryRun.refused) }}</p>
          <RefusalList :refusals="dryRun.refusals" />
          <FileNotes :notes="dryRun.notes" />
        </template>
        <ErrorCard v-if="shownError" :error="shownError" />
      </div>
    </fieldset>
    <template #footer>
      <p class="status grow" role="status">{{ statusText }}</p>
      <ActionButton :disabled="isCreating" @click="emit('close')">{{ t('action.cancel') }}</ActionButton>
      <ActionButton primary :disabled="!canCreate" @click="create">{{ t('data.fromFile.create') }}</ActionButton>
    </template>
  </ModalDialog>
</template>

<style scoped>
/* Errors and notes must stay in view below a long list of columns. */
.findings {
  position: sticky;
  bottom: 0;
  max-height: 24vh;
  border-top: 1px solid var(--color-line);
  background: var(--color-raised);
  box-shadow: 0 var(--space-4) var(--color-raised);
}

table {
  table-layout: fixed;
}

th,
td {
  padding: var(--space-1) var(--space-3) var(--space-1) 0;
  border-bottom: 1px solid var(--color-line);
  text-align: left;
  overflow-wrap: anywhere;
}

thead th {
  width: 19%;
}

thead th:first-child {
  width: 44px;
}

thead th:last-child {
  width: auto;
}

.status {
  align-self: center;
}
</style>
