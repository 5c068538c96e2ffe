<script setup lang="ts">
import { Plus } from '@lucide/vue'
import { watchDebounced } from '@vueuse/core'
import { computed, onScopeDispose, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { shellQuote } from '#base/strings/shell-words'
import type { VectorRow } from '#database/model/vector-row'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { onWebsite } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import type { GridColumn, GridRange } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { parseVectorId } from '#tools/inspection/row-files/common/parse-vectors'
import { useVectorMessages } from './use-vector-messages'
import { parseVectorIdParam, useVectorAddress } from './vector-address'
import { useVectorRowsStore } from './vector-rows-store'
import { formatVectorPreview, otherScalars, formatScalar, vectorNameOf, type VectorTableInfo } from './vector-text'

/** Lists the rows of a vector table by id. It loads the next page when the user scrolls near the end. */
const { table, regions } = defineProps<{ table: VectorTableInfo; regions: TableRegions; canWrite: boolean }>()
const emit = defineEmits<{ open: [] }>()

const MAX_SCALAR_COLUMNS = 12
const PREFETCH_ROWS = 50

const { t } = useI18n()
const vectorRows = useVectorRowsStore()
const messages = useVectorMessages()
const { selectedId, select } = useVectorAddress()
const session = useSessionStore()
/** Whether to suggest the import command, which reaches neither a cluster in a browser tab nor a remote one. */
const canImport = computed(() => !onWebsite() && session.remote === undefined)
const importCommand = computed(() => `dingo-sandbox table import ${shellQuote(table.name)} vectors.csv`)
const startIdInput = ref('')
const startId = computed(() => parseVectorIdParam(startIdInput.value.trim()))
const startIdProblem = computed(() => {
  const typedId = startIdInput.value.trim()
  return typedId === '' ? undefined : messages.tryParse(() => parseVectorId(typedId)).problem
})

const columns = computed(() => {
  const rows = vectorRows.rows ?? []
  const keys = [...new Set(rows.flatMap((row) => Object.keys(otherScalars(row))))].sort().slice(0, MAX_SCALAR_COLUMNS)
  const idWidth = Math.max(64, 20 + 8 * String(rows.at(-1)?.id ?? '').length)
  const allColumns: Array<GridColumn<VectorRow>> = [
    { id: 'id', title: t('vectorData.id'), width: idWidth, mono: true, text: ({ id }) => String(id) },
    { id: 'name', title: t('vectorData.name'), width: 190, stateless: true, text: (row) => vectorNameOf(row) ?? '' },
    ...keys.map((key, index) => ({
      id: `scalar-${index}`,
      title: key,
      width: 110,
      text: (row: VectorRow) => formatScalar(otherScalars(row)[key]),
    })),
    {
      id: 'vector',
      title: t('vectorData.vector'),
      width: 200,
      mono: true,
      text: (row) => formatVectorPreview(row.values),
    },
  ]
  const hasNames = rows.some((row) => vectorNameOf(row) !== undefined)
  return allColumns.filter(({ id }) => hasNames || id !== 'name')
})

const read = () => vectorRows.loadFirstPage(table.tableId, startId.value)
void read()
watchDebounced(startId, read, { debounce: 120 })
// Retry a failed read when a leader changes, because the new one may respond.
pauseWhenHidden(
  watch(
    () => regions.segments.value.map(({ leaderStoreId }) => leaderStoreId).join(),
    () => vectorRows.listError && read(),
  ),
)
watch(selectedId, (id) => ((vectorRows.formMode = undefined), vectorRows.select(table.tableId, id)))
void vectorRows.select(table.tableId, selectedId.value)
onScopeDispose(() => (vectorRows.formMode = undefined))

function prefetchRows({ to }: GridRange): void {
  if (to + PREFETCH_ROWS >= (vectorRows.rows?.length ?? 0)) void vectorRows.loadNextPage()
}

async function openRow({ id }: VectorRow): Promise<void> {
  await select(id)
  emit('open')
}

defineExpose({ read, lacksScalars: computed(() => vectorRows.lacksScalars) })
</script>

<template>
  <EmptyState
    v-if="vectorRows.rows?.length === 0 && startIdInput === '' && !vectorRows.listError"
    :title="t('data.noRows')"
    :text="t('vectorData.rows.emptyText')"
  >
    <div v-if="canWrite" class="import stack gap-2">
      <ActionButton primary @click="runCommand('data.add')">{{ t('data.addRow') }}</ActionButton>
      <template v-if="canImport"
        ><p class="small quiet">{{ t('vectorData.rows.importHint') }}</p>
        <p><AdviceText :text="importCommand" /></p
      ></template>
    </div>
  </EmptyState>
  <template v-else>
    <div class="tools flex gap-2 spread">
      <TextField v-model="startIdInput" :label="t('vectorData.rows.from')" :error="startIdProblem" mono />
      <ActionButton v-if="canWrite" primary @click="runCommand('data.add')"
        ><Plus :size="15" aria-hidden="true" />{{ t('data.addRow') }}</ActionButton
      >
    </div>
    <ErrorCard v-if="vectorRows.listError" :error="vectorRows.listError" :retry="read" />
    <EmptyState
      v-if="vectorRows.rows?.length === 0 && startId"
      :title="t('vectorData.rows.noneFrom', { id: String(startId) })"
      :text="t('vectorData.rows.noneFromText')"
    />
    <div v-else-if="vectorRows.rows" class="list grow">
      <DataGrid
        :key="String(startId)"
        :rows="vectorRows.rows"
        :columns
        :row-height="32"
        :row-key="(row) => String(row.id)"
        :selected-key="selectedId?.toString()"
        :label="t('data.view.rows')"
        @select="select($event.id)"
        @open="openRow"
        @visible="prefetchRows"
      >
        <template #cell-vector="{ row }">
          <span v-if="row.hasBadDimension" class="alarm">{{ t('indexState.invalidMark') }}&nbsp;</span>
          {{ formatVectorPreview(row.values) }}
        </template>
      </DataGrid>
    </div>
    <LoadingNote v-else-if="!vectorRows.listError" :text="t('data.loading')" />
  </template>
</template>

<style scoped>
.tools {
  align-items: flex-end;
  padding: var(--space-3) 0;
}

.tools > .field {
  width: 200px;
}

.import {
  justify-items: center;
}

.list {
  min-height: 160px;
}
</style>
