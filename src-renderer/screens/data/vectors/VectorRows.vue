<script setup lang="ts">
import { Plus } from '@lucide/vue'
import { watchDebounced } from '@vueuse/core'
import { computed, nextTick, onScopeDispose, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { nameKeyOf, type VectorRow } from '#database/model/vector-row'
import { text } from '#renderer/locales/text'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { belongsToInputMethod, formatBinding } from '#renderer/services/commands/key-binding'
import { onMac, onWebsite } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import type { GridColumn, GridRange } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import { useScalarEdit } from './use-scalar-edit'
import { useVectorCursor } from './use-vector-cursor'
import { useVectorMessages } from './use-vector-messages'
import { parseVectorIdParam, useVectorAddress } from './vector-address'
import { useVectorRowsStore } from './vector-rows-store'
import { formatVectorPreview, otherScalars, formatScalar, vectorNameOf, type VectorTableInfo } from './vector-text'

/**
 * Lists the rows of a vector table by id. It loads the next page when the user scrolls near the end.
 * A double click or F2 edits a scalar value.
 */
const { table, regions, canWrite } = defineProps<{ table: VectorTableInfo; regions: TableRegions; canWrite: boolean }>()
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
const importCommand = computed(() => text.command`dingo-sandbox table import ${table.name} vectors.csv`)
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
      stateless: true,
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

const scalarColumns = computed(() => columns.value.slice(1, -1))
const { cell: editedCell, ...edit } = useScalarEdit(() => table)
const list = useTemplateRef<HTMLElement>('list')
const focusGrid = () => list.value?.querySelector<HTMLElement>('[role=grid]')?.focus()
const grid = useTemplateRef<{ scrollTo(index: number): void; pageSize(): number }>('grid')
const { isWaiting, ...cursor } = useVectorCursor({
  tableId: table.tableId,
  startId: () => startId.value,
  canWrite: () => canWrite,
  pageSize: () => grid.value?.pageSize() ?? 1,
  reveal: (index) => grid.value?.scrollTo(index),
})
// A form, and the buttons of a row's details, take the focus with them when they close.
watch(
  () => vectorRows.formMode,
  (mode) => mode ?? focusGrid(),
  { flush: 'post' },
)
watch(selectedId, (id) => id === undefined && document.activeElement === document.body && focusGrid(), {
  flush: 'post',
})

/** Takes keys before the grid, whose own moves leave the selection behind. */
function onListKey(event: KeyboardEvent): void {
  if (event.target instanceof HTMLTextAreaElement || !cursor.takeKey(event)) return
  event.preventDefault()
  event.stopPropagation()
}

const keyOf = (row: VectorRow, { id, title }: GridColumn<VectorRow>) =>
  id === 'name' ? (nameKeyOf(row.scalars) ?? nameKeyOf(vectorRows.rows?.find(vectorNameOf)?.scalars) ?? 'name') : title
const isEdited = (row: VectorRow, column: GridColumn<VectorRow>) =>
  editedCell.value?.id === row.id && editedCell.value.key === keyOf(row, column) && columnId.value === column.id
const isSaving = (row: VectorRow, column: GridColumn<VectorRow>) =>
  vectorRows.queued.some(({ id, key = keyOf(row, column) }) => id === row.id && key === keyOf(row, column))
/** The column that was last edited. */
const columnId = ref<string>()

function editCell(id: bigint | undefined, column: GridColumn<VectorRow> | undefined): void {
  const row = vectorRows.rows?.find((each) => each.id === id)
  if (!canWrite || row === undefined || column === undefined || editedCell.value !== undefined) return
  columnId.value = column.id
  edit.begin(row, keyOf(row, column))
}

function onEditorKey(event: KeyboardEvent, row: VectorRow, place: number): void {
  const { key, shiftKey } = event
  if (belongsToInputMethod(event) || !(key === 'Escape' || key === 'Tab' || (key === 'Enter' && !shiftKey))) return
  event.preventDefault()
  event.stopPropagation()
  if (key === 'Escape') edit.close()
  else if (!edit.save()) return
  focusGrid()
  if (key === 'Tab') editCell(row.id, scalarColumns.value[place + (shiftKey ? -1 : 1)])
  else if (key === 'Enter') cursor.moveBy(1)
}

async function focusEditor({ el }: { el: unknown }): Promise<void> {
  if (!(el instanceof HTMLTextAreaElement)) return
  el.focus({ preventScroll: true })
  // `v-model` fills the field only after this hook.
  await nextTick()
  el.select()
}
// By now, the user has agreed to discard the input.
watch(selectedId, edit.close)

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

defineExpose({ read, focus: focusGrid, lacksScalars: computed(() => vectorRows.lacksScalars) })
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
    <div
      v-else-if="vectorRows.rows"
      ref="list"
      class="list grow"
      @keydown.capture="onListKey"
      @keydown.f2="editCell(selectedId, scalarColumns[0])"
    >
      <DataGrid
        ref="grid"
        :key="String(startId)"
        :rows="vectorRows.rows"
        :columns
        :row-height="32"
        :row-key="(row) => String(row.id)"
        :selected-key="selectedId?.toString()"
        :label="t('data.view.rows')"
        @select="(cursor.stopWaiting(), select($event.id))"
        @open="openRow"
        @visible="prefetchRows"
      >
        <template v-for="(column, place) in scalarColumns" :key="column.id" #[`cell-${column.id}`]="{ row }">
          <textarea
            v-if="editedCell && isEdited(row, column)"
            v-model="editedCell.text"
            class="as-block full-width"
            rows="1"
            spellcheck="false"
            :aria-label="t('data.grid.field', { column: column.title, key: String(row.id) })"
            @vue:mounted="focusEditor"
            @keydown="onEditorKey($event, row, place)"
            @blur="isEdited(row, column) && edit.save()"
            @dblclick.stop
          />
          <div
            v-else
            class="scalar one-line"
            :aria-busy="isSaving(row, column) || undefined"
            @dblclick="canWrite && ($event.stopPropagation(), editCell(row.id, column))"
          >
            {{ column.text(row) }}
          </div>
        </template>
        <template #cell-vector="{ row }">
          <span v-if="row.hasBadDimension" class="alarm">{{ t('indexState.invalidMark') }}&nbsp;</span>
          {{ formatVectorPreview(row.values) }}
        </template>
      </DataGrid>
    </div>
    <LoadingNote v-else-if="!vectorRows.listError" :text="t('data.loading')" />
    <p v-if="isWaiting" class="small py-1" role="status">
      {{
        t('sentences', {
          first: t('data.grid.waiting'),
          second: t('data.grid.stopWaiting', { keys: formatBinding('Mod+Home', onMac) }),
        })
      }}
    </p>
    <p v-if="editedCell && vectorRows.selection?.isPartial" class="small py-1">{{ t('vectorData.form.loses') }}</p>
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

/* An empty cell must take a double click, too. */
.scalar {
  height: 32px;
  line-height: 32px;
}

.scalar[aria-busy] {
  color: var(--color-text-muted);
  font-style: italic;
  text-decoration: underline dotted;
}

textarea {
  padding: 2px 4px;
  border: 2px solid var(--color-accent);
  border-radius: var(--radius-small);
  background: var(--color-surface);
  color: inherit;
  font: inherit;
  white-space: pre;
  scrollbar-width: none;
  outline: none;
  resize: none;
}
</style>
