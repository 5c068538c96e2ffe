<script setup lang="ts">
// The Data screen, where users browse and edit the rows, vectors and locks of the cluster's tables.

import { Plus, RotateCw } from '@lucide/vue'
import { useMediaQuery, watchDebounced } from '@vueuse/core'
import { computed, nextTick, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { bytesToHex } from '#base/bytes/hex'
import { rangeContains } from '#database/model/key-range'
import FailureBoundary from '#renderer/parts/frame/FailureBoundary.vue'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import { boundsOf, isSqlKey } from '#renderer/parts/tables/key-ranges'
import { useRowStore } from '#renderer/parts/tables/row-store'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { useRegions } from '#renderer/parts/tables/use-regions'
import { runCommand } from '#renderer/services/commands/run-command'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { mayDiscardVisible } from '#renderer/ui/fields/unsaved-input'
import IconButton from '#renderer/ui/IconButton.vue'
import { pauseWhenHidden, onShownAgain, useInView } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ConfirmDialog from '#renderer/ui/overlays/ConfirmDialog.vue'
import { tableLabel } from '#tools/inspection/common/table-label'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { PairView } from '#tools/inspection/keys/pair-page'
import { provideDataCommands } from './data-commands'
import { useDataRoute } from './data-route'
import DeletionDialog from './DeletionDialog.vue'
import IncompleteTables from './IncompleteTables.vue'
import KeyNames from './KeyNames.vue'
import MissingRows from './MissingRows.vue'
import NewTable from './new-table/NewTable.vue'
import RowTransfers from './row-files/RowTransfers.vue'
import LockList from './rows/LockList.vue'
import type { MarkedRows } from './rows/marked-rows'
import { useRowChanges } from './rows/row-changes'
import RowDetail from './rows/RowDetail.vue'
import RowFormPane from './rows/RowFormPane.vue'
import RowsView from './rows/RowsView.vue'
import SelectedRows from './rows/SelectedRows.vue'
import { useRowList } from './rows/use-row-list'
import { useRowRemoval } from './rows/use-row-removal'
import { useRowSelection } from './rows/use-row-selection'
import { useRowSummary } from './rows/use-row-summary'
import { useRowWrite, type RowWrite } from './rows/use-row-write'
import StructureView from './StructureView.vue'
import TableDropdown from './TableDropdown.vue'
import TableHeading from './TableHeading.vue'
import TableMenu from './TableMenu.vue'
import { useDataViews } from './use-data-views'
import { useOpenOnLive } from './use-open-on-live'
import { useReadOnlyReason } from './use-read-only-reason'
import { useTableRedirect } from './use-table-redirect'
import { useVectorTable, VectorAside, VectorTableViews } from './use-vector-table'

const { t } = useI18n()
const session = useSessionStore()
const overview = useOverviewStore()
const tables = useTablesStore()
const keyLineStore = useKeyLineStore()
const jobs = useTableJobsStore()
const rowsStore = useRowsStore()
const row = useRowStore()
const isInView = useInView()
const isNarrow = useMediaQuery('(max-width: 1099px)')
const dataRoute = useDataRoute()
const { table, key, keyHex, regionId, where, openTable, updateQuery } = dataRoute

const tableId = computed(() => (typeof table.value === 'number' ? table.value : undefined))
const regions = useRegions(() => tableId.value)
/** The open table or index. The list of tables has no indexes, so the loaded detail takes precedence. */
const node = computed(() => regions.detail.value?.table ?? tables.tablesById.get(tableId.value ?? 0))
const { table: vectors, hasVectors, ...vectorTableState } = useVectorTable(tableId, node, regions)
const hasDocuments = computed(() => node.value?.rowFormat === 'documents')
const listedTable = computed(() => (table.value === 'new' ? undefined : table.value))
/** Whether the open table's definition is still unknown. The form of a new row needs it. */
const lacksDefinition = computed(() => tableId.value !== undefined && regions.detail.value === undefined)
const list = useRowList(
  () => (hasVectors.value || hasDocuments.value ? undefined : listedTable.value),
  // Rows invite the user to type, so they wait for the definition. If it cannot be read, they are listed without it.
  () => (lacksDefinition.value && tables.detailError === undefined ? [] : regions.segments.value),
  () => where.value,
)
const rowsView = useTemplateRef<InstanceType<typeof RowsView>>('rowsView')
const transfers = useTemplateRef<InstanceType<typeof RowTransfers>>('transfers')
const lockList = useTemplateRef<InstanceType<typeof LockList>>('lockList')
const vectorViews = useTemplateRef<{ read(): Promise<void> }>('vectorViews')
const selection = useRowSelection(dataRoute)
const isAdding = ref(false)
/** The row as it was when its form opened. The form keeps it even if other clients change or delete the row. */
const editedRow = shallowRef<PairView>()
const focusedColumn = ref<number>()
const isDrawerOpen = ref(false)
const changes = useRowChanges(
  () => ({ id: table.value, name: name.value }),
  (keys) => void selectRestoredRows(keys),
)
const writeRow = useRowWrite(changes)
const prepareLive = useOpenOnLive()
const { rowsToDelete, isConfirmingDelete, countToDelete, remove, removeSelected } = useRowRemoval(
  changes,
  selection,
  close,
)

const canWrite = computed(() => session.capabilities.write)
const readOnlyReason = useReadOnlyReason()
const whyReadOnly = computed(() => {
  const { source = 'coordinator', tenant } = node.value ?? {}
  if (hasDocuments.value) return t('data.ofDocuments')
  if (source === 'regions') return t('data.noDefinition')
  if (source !== 'coordinator') return t('data.managedBySql')
  return tenant === undefined ? undefined : t('data.ofTenant', { tenant })
})
const canChangeTable = computed(() => canWrite.value && whyReadOnly.value === undefined)
const canChangeRow = computed(() => canChangeTable.value && !(row.selectedRow && isSqlKey(row.selectedRow.key)))
const hintText = computed(() => {
  const first = t('data.selectHint')
  return canChangeTable.value ? t('sentences', { first, second: t('data.editHint') }) : first
})
const hasColumns = computed(() => node.value?.rowFormat === 'columns')
const rowTable = computed(() => rowsStore.tables.get(tableId.value ?? 0) ?? regions.detail.value?.newRows?.rowTable)
const name = computed(() => (table.value === 'all' ? t('data.allKeys') : node.value ? tableLabel(node.value) : ''))
/** Whether the table does not exist, because the URL is old or another client has deleted it. */
const isGone = computed(
  () =>
    tableId.value !== undefined &&
    (tables.detailError?.code === 'CLIENT_NOT_FOUND' ||
      (list.error.value?.code === 'CLIENT_NOT_FOUND' && list.error.value.details['tableId'] === tableId.value)),
)
const error = computed(() => list.error.value ?? keyLineStore.error ?? tables.error)
const { rowCount, isEmpty, isFiltered, summaryText } = useRowSummary(list, regions, rowTable)
const regionOfKey = computed(() => {
  const selectedKey = key.value
  return selectedKey && keyLineStore.segments.find((segment) => rangeContains(boundsOf(segment), selectedKey))?.regionId
})
/** Whether the row of the address may still arrive in the list. */
const isRowAwaited = computed(() => {
  const selectedKey = key.value
  if (selectedKey === undefined || !showsRows.value || selection.rows.value.length > 0) return false
  return (
    list.isAwaited.value || rowsStore.regions.some(({ gaps }) => gaps.some((gap) => rangeContains(gap, selectedKey)))
  )
})
const { canBeLocked, views, view } = useDataViews(dataRoute, regions, hasVectors, hasDocuments)

const showsRows = computed(() => listedTable.value !== undefined && view.value === 'rows' && !isGone.value)
/** Whether the table's columns get the full width, which they do while no row is selected or being added. */
const needsFullWidth = computed(() => hasColumns.value && !isAdding.value && selection.marked.value.size === 0)
const hasAside = computed(() => showsRows.value && !needsFullWidth.value)

/** The cluster and the table whose definition is being read. */
let definitionRequest: string | undefined
async function loadDefinition(id: number): Promise<void> {
  const request = `${session.generation} ${id}`
  // Each overview would restart a slow first read, which then never ends.
  if (request === definitionRequest && lacksDefinition.value) return
  definitionRequest = request
  await tables.loadDetail(id)
  if (definitionRequest === request) definitionRequest = undefined
}

function load(): void {
  void keyLineStore.open(tableId.value, regionId.value)
  void tables.load()
  if (tableId.value !== undefined) void loadDefinition(tableId.value)
}
watch([() => session.generation, tableId], load, { immediate: true })
// Reload with each overview, because leaders, sizes and tables may have changed.
watchDebounced([() => overview.overview, isInView], () => isInView.value && load(), { debounce: 400, maxWait: 2000 })
pauseWhenHidden(
  watch(
    () => jobs.jobs.filter(({ state }) => state === 'running').length,
    (runningCount, previousCount) => runningCount < previousCount && load(),
  ),
)

function showSelectedKey(): void {
  isAdding.value = false
  editedRow.value = undefined
  if (key.value === undefined || hasVectors.value) row.clear()
  else if (row.selectedRow === undefined || bytesToHex(row.selectedRow.key.bytes) !== keyHex.value)
    void row.show(key.value)
}
// The row store may still have the row of an earlier visit.
row.clear()
watch([keyHex, table, () => session.generation], showSelectedKey, { immediate: true })
watch(selection.isSeveral, (isSeveral) => isSeveral && showSelectedKey())

const firstTable = useTableRedirect(dataRoute, isInView)
watch(
  [regionId, () => rowsStore.regions, isInView],
  ([targetRegionId]) => {
    if (targetRegionId === undefined || rowsStore.regions.length === 0 || !isInView.value) return
    rowsView.value?.scrollToRegion(targetRegionId)
    void updateQuery({ region: undefined })
  },
  { flush: 'post' },
)

function selectRows(markedRows: MarkedRows): void {
  const isOpenRow = markedRows.size === 1 && markedRows.has(keyHex.value ?? '')
  if (!isOpenRow) void selection.select(markedRows)
  else if (isAdding.value) void mayDiscardVisible().then((mayDiscard) => mayDiscard && showSelectedKey())
}

async function selectRestoredRows(keys: readonly KeyView[]): Promise<void> {
  if (keys.length === 0) return
  // If the cursor waits in such a row, selecting it would not end the wait.
  rowsView.value?.stopWaiting()
  const ids = keys.map(({ bytes }) => bytesToHex(bytes))
  // Only the selection of a single row moves the cursor, which must not stay outside the selection.
  await selection.select(new Set(ids.slice(0, 1)))
  await nextTick()
  if (ids.length > 1) await selection.select(new Set(ids))
}

async function add(): Promise<void> {
  if (rowsView.value?.finishEdit() === false) return
  if (isAdding.value || !(await mayDiscardVisible())) return
  selection.dropSeveral()
  void updateQuery({ view: undefined })
  editedRow.value = undefined
  isAdding.value = true
  isDrawerOpen.value = true
}

async function edit(): Promise<void> {
  if (rowsView.value?.finishEdit() === false) return
  if (editedRow.value !== undefined) return
  if (isAdding.value && !(await mayDiscardVisible())) return
  isAdding.value = false
  const source = rowsView.value?.activeColumn()?.source
  focusedColumn.value = typeof source === 'number' ? source : undefined
  editedRow.value = selection.rows.value[0] ?? openPair()
  isDrawerOpen.value = true
}

/** Returns the row whose details are open. A filter may hide it from the list. */
function openPair(): PairView | undefined {
  const { key: openKey, value, valueBytes = 0, row: cells } = row.selectedRow ?? {}
  return openKey && value && { key: openKey, value, valueBytes, row: cells }
}

function removeOpenRow(): void {
  const pair = selection.rows.value[0] ?? openPair()
  if (pair !== undefined) void remove([pair])
}

async function closeForm(): Promise<void> {
  showSelectedKey()
  // The first row of a table brings the grid.
  await nextTick()
  rowsView.value?.focus()
}

/** Closes the form and selects its row at once, so that the user's next keys do not depend on the cluster. */
function saveForm(write: RowWrite, isWatched: boolean): void {
  writeRow({ ...write, onTrace: isWatched ? prepareLive() : undefined })
  const savedHex = bytesToHex(write.pair.key.bytes)
  if (write.isNew) rowsView.value?.noteAddition(savedHex)
  void closeForm()
  void updateQuery({ key: savedHex })
}

function close(): void {
  isDrawerOpen.value = false
  void selection.select(new Set())
  rowsView.value?.focus()
}

function readOpenRow(): void {
  if (key.value !== undefined && !hasVectors.value) void row.show(key.value)
}

function reloadWith(readList: () => Promise<void>): void {
  void ((vectorViews.value ?? lockList.value)?.read() ?? readList())
  readOpenRow()
}
const reload = () => reloadWith(list.read)
const refresh = () => reloadWith(list.refresh)
onShownAgain(refresh)
// Reload on returning to the rows, because they stay in memory, and go stale, while another view is open.
watch(view, (shownView) => shownView === 'rows' && !hasVectors.value && refresh(), { flush: 'post' })

const newTable = () => void openTable('new')
const tableFromFile = () => transfers.value?.tableFromFile()
provideDataCommands({
  canWrite,
  whyReadOnly,
  lacksDefinition,
  isRowAwaited: () => isRowAwaited.value || rowsView.value?.isRowAwaited() === true,
  keepKeys: () => rowsView.value?.keepKeys(),
  selection,
  canUndo: changes.canUndo,
  endsWithStrayKeys: changes.endsWithStrayKeys,
  add,
  edit,
  remove: removeSelected,
  undo: changes.undo,
  newTable,
  tableFromFile,
  reload,
})
</script>

<template>
  <ScreenFrame
    v-model:drawer="isDrawerOpen"
    :title="t('screen.data')"
    :aside-label="t('data.detail')"
    :aside-width="344"
    flush
  >
    <template #about>
      <TableDropdown v-if="isNarrow" :name />
    </template>
    <template #commands>
      <span v-if="session.remote && session.capabilities.live && !isNarrow" class="note">{{
        t('data.safeReads')
      }}</span>
      <!-- Those of all tables: a user who waits for one does not know its table. -->
      <ActionButton v-if="keyLineStore.segments.some(canBeLocked)" quiet @click="openTable('all', { view: 'locks' })">{{
        t('data.allLocks')
      }}</ActionButton>
      <IconButton
        v-if="listedTable && view !== 'structure' && session.capabilities.live"
        :label="t('data.reload')"
        :icon="RotateCw"
        @click="reload"
      />
      <ActionButton v-if="canWrite" quiet @click="openTable('new')"
        ><Plus :size="15" aria-hidden="true" />{{ t('data.newTable') }}</ActionButton
      >
    </template>
    <div class="data stack full-height" :class="{ narrow: isNarrow }">
      <IncompleteTables class="whole-width all-columns" />
      <TableMenu
        v-if="!isNarrow"
        :selected="table"
        :counted="hasVectors ? vectorTableState.rowCount.value : isFiltered ? undefined : rowCount"
      />
      <div v-if="table === 'new'" class="main scroll column">
        <NewTable
          @from-file="tableFromFile"
          @created="openTable($event, {}, 'replace')"
          @cancel="openTable(undefined, {}, 'replace')"
        />
      </div>
      <EmptyState v-else-if="isGone" :title="t('data.gone', { table: tableId ?? '' })" :text="t('data.goneText')">
        <ActionButton @click="openTable(undefined)">{{ t('data.showTables') }}</ActionButton>
      </EmptyState>
      <div v-else-if="table !== undefined" class="main column">
        <TableHeading
          v-model="view"
          :name
          :about="hasVectors ? vectorTableState.summaryText.value : summaryText"
          :is-estimate="rowCount?.isExact === false"
          :views
          :deletable="canChangeTable ? node : undefined"
          @deleted="openTable(undefined, {}, 'replace')"
        />
        <p v-if="whyReadOnly" class="note">{{ whyReadOnly }}</p>
        <p v-if="regions.detail.value?.lacksRegions" class="alarm" role="alert">{{ t('data.lacksRegions') }}</p>
        <MissingRows v-if="session.remote" :table-id :has-vectors />
        <ErrorCard v-if="error" :error :retry="() => (load(), list.read())" />
        <VectorTableViews
          v-if="vectors"
          :key="vectors.tableId"
          ref="vectorViews"
          :table="vectors"
          :regions
          :can-write="canChangeTable"
          @open="isDrawerOpen = true"
        />
        <template v-else-if="view === 'structure'">
          <StructureView v-if="regions.detail.value" :detail="regions.detail.value" />
          <LoadingNote v-else-if="!error" :text="t('data.loading')" />
        </template>
        <!-- The regions of an index belong to its table. -->
        <FailureBoundary v-else-if="view === 'locks'">
          <LockList ref="lockList" :table-id="tableId && (regions.segments.value[0]?.tableId ?? tableId)" :regions />
        </FailureBoundary>
        <RowsView
          v-else
          ref="rowsView"
          :regions
          :table-id
          :node
          :table="rowTable"
          :list
          :where
          :selection
          :selected-region-id="regionOfKey"
          :whole-keys="table === 'all'"
          :is-empty
          :why-read-only="readOnlyReason ?? whyReadOnly"
          :is-form-open="isAdding || editedRow !== undefined"
          :changes
          @select="selectRows"
          @open="isDrawerOpen = true"
          @add="runCommand('data.add')"
          @where="updateQuery({ where: $event || undefined, key: undefined }, 'push')"
          @save-all="(saved, conditions) => transfers?.saveAll(saved, conditions)"
          @import-rows="transfers?.importRows($event)"
        />
      </div>
      <EmptyState
        v-else-if="tables.schemas && firstTable === undefined"
        :title="t(session.remote ? 'data.noTablesRemote' : 'data.noTables')"
        :text="t(session.remote ? 'data.noTablesRemoteText' : 'data.noTablesText')"
      >
        <ActionButton v-if="canWrite" primary @click="openTable('new')">{{ t('data.newTable') }}</ActionButton>
        <ActionButton v-if="canWrite" @click="tableFromFile">{{ t('data.fromFile.title') }}</ActionButton>
      </EmptyState>
      <ErrorCard v-else-if="error" :error :retry="load" />
      <LoadingNote v-else :text="t('data.loading')" />
    </div>
    <ConfirmDialog
      v-model:open="isConfirmingDelete"
      danger
      :title="t('data.deleteRows', countToDelete)"
      :confirm-label="t('data.delete', countToDelete, rowsToDelete.length)"
      @confirm="remove(rowsToDelete)"
    >
      <KeyNames :keys="rowsToDelete.map((each) => each.key)" />
    </ConfirmDialog>
    <DeletionDialog />
    <RowTransfers
      ref="transfers"
      @created="openTable($event, {}, table === 'new' ? 'replace' : 'push')"
      @written="$event === tableId && list.read()"
      @import-closed="rowsView?.focus()"
    />
    <template v-if="hasAside" #aside>
      <div class="aside" :class="{ narrow: isNarrow }">
        <VectorAside v-if="vectors" :table="vectors" :can-write="canChangeTable" @close="isDrawerOpen = false" />
        <RowFormPane
          v-else-if="isAdding || editedRow"
          :key="editedRow?.key.text ?? ''"
          :detail="regions.detail.value"
          :row="editedRow"
          :focused-column
          :settled="changes.settled"
          @save="saveForm"
          @cancel="closeForm"
        />
        <SelectedRows v-else-if="selection.isSeveral.value" :rows="selection.rows.value" @close="close" />
        <RowDetail
          v-else-if="keyHex !== undefined"
          :key="keyHex"
          :regions
          :region-id="regionOfKey"
          :can-write="canChangeRow"
          @edit="edit"
          @remove="removeOpenRow"
          @close="close"
        />
        <p v-else-if="!isEmpty" class="hint">{{ hintText }}</p>
      </div>
    </template>
  </ScreenFrame>
</template>

<style scoped>
.data {
  grid-template-columns: 184px minmax(0, 1fr);
  grid-template-rows: auto minmax(0, 1fr);
}

.data.narrow {
  grid-template-columns: minmax(0, 1fr);
}

.data > :not(.whole-width) {
  grid-row: 2;
}

.main {
  min-width: 0;
  padding: 0 28px;
}

.note,
.hint {
  min-height: 20px;
  color: var(--color-text-muted);
}

.hint {
  padding-top: var(--space-6);
}

.aside {
  padding-left: 20px;
}

.aside.narrow {
  padding-left: 0;
}
</style>
