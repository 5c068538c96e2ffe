<script setup lang="ts">
import { Ellipsis, Funnel, ListFilter, Plus } from '@lucide/vue'
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { columnTypeOf, isVisibleColumn } from '#database/model/rows/row-columns'
import { isSqlKey } from '#renderer/parts/tables/key-ranges'
import RangeBar from '#renderer/parts/tables/RangeBar.vue'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { findCommand, provideCommands } from '#renderer/services/commands/command-registry'
import { formatBinding } from '#renderer/services/commands/key-binding'
import { onMac } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { formatList } from '#renderer/ui/format'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ContextMenu from '#renderer/ui/overlays/ContextMenu.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { RowTable } from '#tools/inspection/keys/row-view'
import type { TableDetail, TableNode } from '#tools/inspection/tables/table-view-types'
import { useCellEdit } from '../grid/use-cell-edit'
import { useCellFill } from '../grid/use-cell-fill'
import { useRowFiles } from '../row-files/use-row-files'
import UnsavedChanges from '../UnsavedChanges.vue'
import FilterConditions from './FilterConditions.vue'
import FilterStatus from './FilterStatus.vue'
import type { MarkedRows } from './marked-rows'
import type { RowChanges } from './row-changes'
import RowList from './RowList.vue'
import type { RowListFilter } from './use-row-list'
import type { RowSelection } from './use-row-selection'

/** The rows view of a table: the bar of its regions, a filter, and the list of rows. */
const { list, where, regions, tableId, node, table, selection, wholeKeys, isEmpty, whyReadOnly, isFormOpen, changes } =
  defineProps<{
    list: RowListFilter
    /** The conditions of the filter by value, or an empty text. */
    where: string
    regions: TableRegions
    /** Undefined for the list of all keys. */
    tableId: number | undefined
    /** The open table, as soon as it is known. */
    node?: TableNode | undefined
    /** The table's column definitions, or undefined for a key-value table. */
    table?: RowTable | undefined
    selection: RowSelection
    selectedRegionId: number | undefined
    /** Whether keys are shown in full with their table, and the filter takes hex. */
    wholeKeys: boolean
    /** Whether all rows are read, and there are none. */
    isEmpty: boolean
    /** The reason why the rows cannot be changed, if there is one. */
    whyReadOnly: string | undefined
    /** Whether the form of a row is open. No cell can be edited then, because the two writes would conflict. */
    isFormOpen: boolean
    changes: RowChanges
  }>()
const emit = defineEmits<{
  select: [rows: MarkedRows]
  open: []
  add: []
  where: [where: string]
  saveAll: [table: TableNode, where?: string]
  importRows: [detail: TableDetail]
}>()

const { t, locale } = useI18n()
const rowsStore = useRowsStore()
const rowList = useTemplateRef<InstanceType<typeof RowList>>('rowList')
const canWrite = computed(() => whyReadOnly === undefined)
const tableName = computed(() => (node === undefined ? '' : `${node.schema}.${node.name}`))
const edit = useCellEdit(
  () => table,
  ({ key }) => {
    if (isFormOpen) return t('data.grid.formIsOpen')
    return whyReadOnly ?? (isSqlKey(key) ? t('data.managedBySql') : undefined)
  },
  changes,
)
const fill = useCellFill(() => table, edit, changes)
// By now, the user has agreed to discard the input.
watch(selection.marked, edit.close)
/** An open editor keeps the list, even if another client has deleted its last row. */
const showsEmptyState = computed(() => isEmpty && edit.cell.value === undefined)
const prefix = computed({ get: () => list.prefix.value, set: (newPrefix) => list.filter(newPrefix) })
const isFiltered = computed(() => list.listedPrefix.value !== '' || where !== '')
const conditions = useTemplateRef<InstanceType<typeof FilterConditions>>('conditions')
/** The columns that the filter by value offers. A table without columns has its keys and values. */
const filterColumns = computed(() => {
  const columns = regions.detail.value?.columns
  if (node === undefined || columns === undefined || node.rowFormat === 'documents') return []
  return node.rowFormat === 'columns' ? columns.filter(isVisibleColumn).map(({ name }) => name) : ['key', 'value']
})
const addCondition = (column = filterColumns.value[node?.rowFormat === 'columns' ? 0 : 1]) =>
  void conditions.value?.add(column)
provideCommands(
  [{ id: 'data.where', title: () => t('data.where.title'), group: 'view', run: () => addCondition() }],
  () => filterColumns.value.length > 0,
)
/** Applies conditions. The same ones are read again. */
const applyWhere = (newWhere: string) => (newWhere === where ? void list.read() : emit('where', newWhere))
const isInMemory = computed(() => node?.engine === 'memory')
const emptyText = computed(() => {
  if (isInMemory.value) return t('data.noRowsInMemoryText')
  if (node?.rowFormat !== 'columns') return t('data.noRowsText')
  // `table` arrives with the rows, so an empty table has only its definition.
  const names = filterColumns.value
  return names.length === 0 ? '' : t('data.noRowsWithColumnsText', { columns: formatList(names, locale.value) })
})
const keyColumn = computed(() => table?.columns.find(({ keyPosition }) => keyPosition === 0))
const keyColumnKind = computed(() => keyColumn.value && columnTypeOf(keyColumn.value)?.kind)
/** Whether the filter matches a prefix of the key, instead of needing the whole value of its column. */
const matchesPrefix = computed(() => keyColumnKind.value === undefined || keyColumnKind.value === 'text')
const filterLabel = computed(() => {
  if (keyColumn.value === undefined) return t(wholeKeys ? 'data.hexFilter' : 'data.filter')
  return t(matchesPrefix.value ? 'data.columnStartsWith' : 'data.columnIs', { column: keyColumn.value.name })
})
const filterError = computed(() => {
  if (!list.isWrong.value) return undefined
  if (keyColumn.value === undefined || keyColumnKind.value === undefined) return t('data.form.keyProblem.notHex')
  return t('data.onlyColumn', { column: keyColumn.value.name, needs: t(`tableErrors.needs.${keyColumnKind.value}`) })
})
const noMatchText = computed(() => {
  if (keyColumn.value === undefined) return t('data.noMatchText')
  return t(matchesPrefix.value ? 'data.noStartText' : 'data.noValueText', { column: keyColumn.value.name })
})
const session = useSessionStore()

/** The table to export from, or undefined if the format of its rows is unknown. Folders then give its pairs. */
const fileTable = computed(() => (node?.rowFormat === 'unknown' && !session.folders ? undefined : node))
const importRows = () => regions.detail.value && emit('importRows', regions.detail.value)
const { fileMenu, selectionMenu } = useRowFiles({
  table: () => fileTable.value,
  columns: () => table,
  rows: () => selection.rows.value,
  canWrite: () => canWrite.value && regions.detail.value !== undefined,
  saveAll: () => fileTable.value && emit('saveAll', fileTable.value),
  canSaveMatches: () => rowsStore.filter !== undefined && list.listedPrefix.value === '' && list.scan.mayReadAll.value,
  saveMatches: () => fileTable.value && emit('saveAll', fileTable.value, where),
  importRows,
})

function commandMenuItems(id: string, appearance: Pick<MenuItem, 'danger' | 'separated'> = {}): readonly MenuItem[] {
  const command = findCommand(id)
  if (command === undefined) return []
  const run = () => void runCommand(id)
  return [
    {
      id,
      label: command.title(),
      keys: command.keys?.[0] && formatBinding(command.keys[0], onMac),
      disabledReason: command.unavailable?.(),
      run,
      ...appearance,
    },
  ]
}
const rowMenu = computed(() => [
  ...commandMenuItems('data.edit'),
  ...commandMenuItems('data.copyCells'),
  ...(fileTable.value === undefined ? [] : selectionMenu.value),
  ...commandMenuItems('data.delete', { danger: true, separated: true }),
])

defineExpose({
  finishEdit: edit.save,
  focus: () => rowList.value?.focus(),
  isRowAwaited: () => rowList.value?.isRowAwaited() === true,
  stopWaiting: () => rowList.value?.stopWaiting(),
  keepKeys: () => rowList.value?.keepKeys(),
  noteAddition: (keyHex: string) => rowList.value?.noteAddition(keyHex),
  activeColumn: () => rowList.value?.activeColumn(),
  scrollToRegion: (regionId: number) => void rowList.value?.scrollToRegion(regionId),
})
</script>

<template>
  <RangeBar
    v-if="regions.segments.value.length > 0"
    :regions
    :selected-id="selectedRegionId"
    @select="rowList?.scrollToRegion($event)"
  />
  <EmptyState
    v-if="showsEmptyState && !isFiltered"
    :title="t(isInMemory ? 'data.noRowsInMemory' : 'data.noRows')"
    :text="emptyText"
  >
    <template v-if="canWrite">
      <ActionButton primary @click="emit('add')">{{ t('data.addRow') }}</ActionButton>
      <ActionButton v-if="regions.detail.value" @click="importRows">{{ t('data.files.import') }}</ActionButton>
    </template>
  </EmptyState>
  <template v-else>
    <div class="tools flex gap-2">
      <label class="filter row grow quiet" :class="{ wrong: filterError }">
        <ListFilter :size="14" aria-hidden="true" />
        <input
          v-model="prefix"
          class="grow"
          type="text"
          spellcheck="false"
          autocomplete="off"
          :aria-invalid="filterError ? true : undefined"
          :aria-label="filterLabel"
          :placeholder="filterLabel"
          @keydown.esc.stop="prefix = ''"
          @keydown.down.prevent="rowList?.focus()"
        />
      </label>
      <ActionButton v-if="filterColumns.length > 0" @click="addCondition()"
        ><Funnel :size="15" aria-hidden="true" />{{ t('data.where.title') }}</ActionButton
      >
      <DropdownMenu
        v-if="fileTable"
        class="files"
        :label="t('data.files.menu')"
        :title="t('data.files.menu')"
        :items="fileMenu"
        ><Ellipsis :size="16" aria-hidden="true"
      /></DropdownMenu>
      <ActionButton v-if="canWrite" primary :disabled="!wholeKeys && !regions.detail.value" @click="emit('add')"
        ><Plus :size="15" aria-hidden="true" />{{ t('data.addRow') }}</ActionButton
      >
    </div>
    <p v-if="filterError" class="problem alarm" role="alert">{{ filterError }}</p>
    <FilterConditions
      ref="conditions"
      :key="tableName"
      v-slot="{ isEdited }"
      :where
      :columns="filterColumns"
      :error="list.whereError.value"
      @apply="applyWhere"
    >
      <FilterStatus
        v-if="rowsStore.filter"
        :scan="list.scan"
        :is-edited
        :lacks-regions="
          regions.regionCount.value !== regions.segments.value.length || regions.detail.value?.lacksRegions === true
        "
      />
    </FilterConditions>
    <p v-if="table?.isSortedAsText" class="order quiet">{{ t('data.sortedAsText', { column: keyColumn?.name }) }}</p>
    <EmptyState
      v-if="showsEmptyState && where === ''"
      :title="t(keyColumn ? 'data.noRowMatches' : 'data.noMatch', { prefix: list.listedPrefix.value })"
      :text="noMatchText"
    >
      <ActionButton @click="prefix = ''">{{ t('data.showAll') }}</ActionButton>
    </EmptyState>
    <ContextMenu
      v-else-if="rowsStore.regions.length > 0 || list.isAwaited.value"
      :label="t('data.rowMenu')"
      :items="rowMenu"
    >
      <div class="list column grow-down">
        <RowList
          ref="rowList"
          :key="tableId ?? 'all'"
          :table-name
          :selection
          :edit
          :fill
          :table-id
          :can-write
          :regions
          :table
          :is-filtered
          :is-form-open
          :is-paused="list.scan.pause.value !== undefined"
          :is-awaited="list.isAwaited.value"
          :whole-keys
          :filter-columns
          @select="emit('select', $event)"
          @open="emit('open')"
          @filter="addCondition"
        >
          <LoadingNote v-if="rowsStore.regions.length === 0 && !list.error.value" :text="t('data.loading')" />
        </RowList>
      </div>
    </ContextMenu>
  </template>
  <UnsavedChanges :table-id @decided="rowList?.focus()" />
</template>

<style scoped>
.tools {
  padding-bottom: 6px;
}

.tools > button {
  height: 34px;
}

.tools > :deep(.files) {
  width: 34px;
  height: 34px;
}

.filter {
  gap: 9px;
  height: 34px;
  padding: 0 11px;
  border-radius: 9px;
  background: var(--color-canvas);
}

.filter:focus-within {
  outline: 2px solid var(--color-accent);
}

.filter.wrong {
  outline: 1px solid var(--color-alarm);
}

.problem,
.order {
  padding-bottom: 6px;
}

input {
  border: 0;
  background: none;
  color: var(--color-text);
  font: inherit;
  text-overflow: ellipsis;
  outline: none;
}

input::placeholder {
  color: var(--color-text-muted);
  opacity: 1;
}
</style>
