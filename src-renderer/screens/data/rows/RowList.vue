<script setup lang="ts">
import { clamp, useElementSize, useMediaQuery } from '@vueuse/core'
import { computed, nextTick, ref, useId, useTemplateRef, watch } from 'vue'
import { bytesToHex } from '#base/bytes/hex'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { useRowsStore, type RegionRows } from '#renderer/parts/tables/rows-store'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { belongsToInputMethod } from '#renderer/services/commands/key-binding'
import { onMac } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { useVirtualRows } from '#renderer/ui/grid/virtual-rows'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import type { RowTable } from '#tools/inspection/keys/row-view'
import CellEditor from '../grid/CellEditor.vue'
import ColumnHeadings from '../grid/ColumnHeadings.vue'
import { useListColumns } from '../grid/grid-columns'
import KeyCatcher from '../grid/KeyCatcher.vue'
import type { PendingCells } from '../grid/pending-cells'
import RowCells from '../grid/RowCells.vue'
import { useCellCopy } from '../grid/use-cell-copy'
import { useCellCursor } from '../grid/use-cell-cursor'
import type { CellEdit } from '../grid/use-cell-edit'
import { parseCellBlock, type CellFill } from '../grid/use-cell-fill'
import { useColumnLayout } from '../grid/use-column-layout'
import { useColumnView } from '../grid/use-column-view'
import { useRegionMessages } from '../use-region-messages'
import type { MarkedRows } from './marked-rows'
import { toListLines } from './row-lines'
import type { RowSelection } from './use-row-selection'

/** The grid of rows, grouped by region. It draws only the cells in view, and scrolling loads more rows. */
const { regions, table, tableName, selection, edit, fill, pending, isFiltered, wholeKeys } = defineProps<{
  regions: TableRegions
  /** The table whose columns are shown, or undefined to show keys and values. */
  table?: RowTable | undefined
  /** The name under which the widths of the columns are kept. */
  tableName: string
  selection: RowSelection
  edit: CellEdit
  fill: CellFill
  pending: PendingCells
  isFiltered: boolean
  /** The columns whose headings offer a filter. */
  filterColumns: readonly string[]
  /** Whether keys are shown in full, with their table. */
  wholeKeys: boolean
}>()
const emit = defineEmits<{ select: [rows: MarkedRows]; open: []; filter: [column: string] }>()

const HEIGHTS_PX = { region: 40, row: 31, rest: 31 } as const
const RESIZE_STEPS_PX: Readonly<Record<string, number>> = { ArrowRight: 24, ArrowLeft: -24 }
const { t } = useClusterI18n()
const activeId = useId()
const gridId = useId()
const rowsStore = useRowsStore()
const scroller = useTemplateRef<HTMLElement>('scroller')
const catcher = useTemplateRef<InstanceType<typeof KeyCatcher>>('catcher')
/** Whether a region needs its line although it has no listed row. A filter by value reads on by itself, and has a status. */
const hasGap = ({ regionId, next, error }: RegionRows) =>
  next !== undefined && (rowsStore.filter === undefined || error !== undefined || !rowsStore.canRead(regionId))
const lines = computed(() => toListLines(rowsStore.regions, (region) => isFiltered && !hasGap(region)))
const marked = computed(() => selection.marked.value)
const headingsPx = computed(() => (table === undefined ? 28 : 44))
/** The width of the list without its scroll bar. */
const { width: widthPx } = useElementSize(scroller)
const columns = useListColumns(
  () => table,
  () => wholeKeys,
)
const { placedColumns, resize } = useColumnLayout(columns, () => tableName, widthPx)
const {
  rows: virtualRows,
  offsetPx,
  heightPx,
  totalHeightPx,
  scrollTo,
  pageSize,
} = useVirtualRows(
  scroller,
  () => lines.value.length,
  HEIGHTS_PX.row,
  headingsPx,
  () => lines.value.map(({ kind }) => HEIGHTS_PX[kind]),
)
const drawnLines = computed(() =>
  virtualRows.value.flatMap(({ index, start }) => {
    const line = lines.value[index]
    return line === undefined ? [] : [{ line, index, start }]
  }),
)
const lastPlace = () => columns.value.findLastIndex(({ source }) => source !== 'size')
const { highlightedRows, activeIndex, activePlace, selectedPlaces, pointer, ...cursor } = useCellCursor({
  lines: () => lines.value,
  marked: () => marked.value,
  lastPlace,
  pageSize,
  select: (rows) => emit('select', rows),
  onDragEnd: (rows) => selection.select(rows),
  onOpen: () => emit('open'),
  onDoubleClick: (index, place) => void editCell(index, place),
})
const isActiveRowDrawn = computed(() => drawnLines.value.some(({ index }) => index === activeIndex.value))
const { drawnColumns, scrollLeftPx, totalWidthPx, revealActiveColumn } = useColumnView(
  scroller,
  placedColumns,
  widthPx,
  activePlace,
)
// The details of a row take a part of the width when they open.
watch(widthPx, (now, before) => now < before && marked.value.size === 1 && revealActiveColumn(), { flush: 'post' })

const { leaderOf, headingText, restText, whyNotRead, countText } = useRegionMessages(() => regions)

/** Only visible regions count. Those above the view are not read, because their rows would push it down. */
const firstUnreadRegionIndex = computed(() => {
  if (rowsStore.filter !== undefined) return undefined
  for (const { line, start } of drawnLines.value) {
    const isReadable = line.region.error === undefined && rowsStore.canRead(line.region.regionId)
    if (line.kind === 'rest' && isReadable && start + HEIGHTS_PX.rest > offsetPx.value) return line.place
  }
  return undefined
})
pauseWhenHidden(
  watch(
    [firstUnreadRegionIndex, () => rowsStore.isLoading],
    ([regionIndex, isLoading]) => {
      if (regionIndex !== undefined && !isLoading) void rowsStore.readMore(regionIndex)
    },
    { immediate: true },
  ),
)

const topPxOf = (index: number) => lines.value.slice(0, index).reduce((sum, { kind }) => sum + HEIGHTS_PX[kind], 0)
const headingIndexOf = (regionId: number | undefined) =>
  lines.value.findIndex((line) => line.kind === 'region' && line.region.regionId === regionId)

/** The region to which the user has jumped. */
const targetRegionId = ref<number>()
/** The height of the list. It lets that region scroll to the top, so that unread ones above it stay out of view. */
const listHeightPx = computed(() => {
  const index = headingIndexOf(targetRegionId.value)
  const hasUnreadAbove = lines.value.some(({ kind }, at) => kind === 'rest' && at < index)
  return Math.max(totalHeightPx.value, hasUnreadAbove ? topPxOf(index) + heightPx.value - headingsPx.value : 0)
})

const focus = () => scroller.value?.focus()
/** A focused field would open the keyboard of a touch screen. */
const isTouchScreen = useMediaQuery('(pointer: coarse)')
let isTabbingOut = false

function passFocusToCatcher(): void {
  if (!isTabbingOut && !isTouchScreen.value) (catcher.value?.$el as HTMLElement).focus({ preventScroll: true })
}

/** Lets Tab start from the grid. Otherwise Shift+Tab would reach the grid, which passes the focus back. */
function tabOut(): void {
  isTabbingOut = true
  focus()
  isTabbingOut = false
}

function reveal(index: number): void {
  if (index >= 0) scrollTo(index)
  revealActiveColumn()
}

/** Whether a save could not move down, because the next row was not read yet. More values would then land in the wrong row. */
const isBeforeUnreadRow = ref(false)

async function editCell(index: number, place: number, typed?: string): Promise<void> {
  if (isBeforeUnreadRow.value) return edit.refuse(t('data.grid.nextRowUnread'))
  const line = lines.value[index]
  const column = placedColumns.value[place]
  if (line?.kind !== 'row' || column === undefined) return
  const isOnlyRow = () => marked.value.size === 1 && marked.value.has(line.id)
  if (!isOnlyRow()) await selection.select(new Set([line.id]))
  await nextTick()
  // The user may have chosen to keep other input.
  if (!isOnlyRow()) return
  cursor.moveToColumn(place)
  reveal(index)
  edit.begin(line.row, column, typed)
}

/**
 * Saves the edited cell. With a `step` of 1 or -1, it then edits the next or the previous cell that is not a key. With 0, it
 * selects the cell below, or the cell to which `arrow` points.
 */
async function saveCell(step: number, arrow?: KeyboardEvent): Promise<void> {
  const place = (edit.cell.value?.column.place ?? 0) + step
  if (!edit.save()) return
  focus()
  // The row has left the list, so it has no neighbours.
  if (activeIndex.value < 0) return
  const movesDown = arrow === undefined ? step === 0 || place > lastPlace() : arrow.key === 'ArrowDown'
  const nextLine = lines.value.find(({ kind }, index) => index > activeIndex.value && kind !== 'region')
  isBeforeUnreadRow.value = movesDown && nextLine?.kind === 'rest'
  if (isBeforeUnreadRow.value) return
  if (arrow !== undefined) return reveal(cursor.moveByKey(arrow) ?? -1)
  if (step === 0) {
    const indexBelow = cursor.rowAfter(1)
    cursor.moveTo(indexBelow, activePlace.value)
    return reveal(indexBelow)
  }
  const firstPlace = columns.value.findIndex(({ isKey }) => !isKey)
  const nextIndex = cursor.rowAfter(step)
  if (place >= firstPlace && place <= lastPlace()) await editCell(activeIndex.value, place)
  else if (nextIndex !== activeIndex.value) await editCell(nextIndex, step > 0 ? firstPlace : lastPlace())
}

function cancelEdit(): void {
  edit.close()
  focus()
}

/** The catcher covers the active cell, so that an input method shows its candidates there. */
const catcherStyle = computed(() => {
  const { leftPx = 0, widthPx: columnPx = 0 } = placedColumns.value[activePlace.value] ?? {}
  const topPx = headingsPx.value + topPxOf(Math.max(0, activeIndex.value)) - offsetPx.value
  const left = clamp(leftPx - scrollLeftPx.value, 0, Math.max(0, widthPx.value - columnPx))
  const top = clamp(topPx, 0, heightPx.value - HEIGHTS_PX.row)
  return { left: `${left}px`, top: `${top}px`, minWidth: `${Math.min(columnPx, widthPx.value)}px` }
})

/** The distance of the edited row from the top of the list. A deleted row keeps its last one. */
const editedTopPx = computed<number>((lastPx = 0) => {
  const id = edit.cell.value && bytesToHex(edit.cell.value.pair.key.bytes)
  const index = lines.value.findIndex((line) => line.id === id)
  return index < 0 ? lastPx : topPxOf(index)
})

const copyCells = useCellCopy(() => wholeKeys)
const shownRows = () => selection.rows.value.map(pending.applyTo)
const selectedColumns = () => columns.value.slice(selectedPlaces.value.first, selectedPlaces.value.last + 1)
provideCommands([
  {
    id: 'data.copyCells',
    title() {
      const count = Math.max(1, selection.rows.value.length * selectedColumns().length)
      return t('data.grid.copy', { count }, count)
    },
    group: 'edit',
    unavailable: () => (selection.rows.value.length === 0 ? t('data.selectFirst') : undefined),
    run: async () => void (await copyCells(shownRows(), selectedColumns())),
  },
])

/** Deletes the selected rows, or clears the selected cells. */
async function deleteSelection(): Promise<void> {
  if (cursor.hasWholeRows.value) await runCommand('data.delete')
  else if (selection.rows.value.length > 0) fill.clear(selection.rows.value, selectedColumns())
}

async function cut(): Promise<void> {
  const rows = selection.rows.value
  const cutColumns = selectedColumns()
  if (rows.length > 0 && (await copyCells(shownRows(), cutColumns))) fill.clear(rows, cutColumns)
}

/** Pastes one value into every selected cell, or a block of values from the first selected cell on. */
function paste(copied: string | undefined): void {
  const first = lines.value.findIndex(({ id }) => marked.value.has(id))
  if (!copied || first < 0) return
  const block = parseCellBlock(copied)
  if (block.flat().length === 1) {
    const texts = selectedColumns().map(() => block[0]?.[0] ?? '')
    const filled = selection.rows.value.map(() => texts)
    return fill.paste({ listed: selection.rows.value, columns: selectedColumns() }, filled)
  }
  const firstId = lines.value[first]?.id
  const listed = rowsFrom(firstId, block.length).rows
  const more = async () => (await readRowsFrom(firstId, block.length)).slice(listed.length)
  const pastedColumns = columns.value.slice(selectedPlaces.value.first, lastPlace() + 1)
  fill.paste({ listed, more: listed.length < block.length ? more : undefined, columns: pastedColumns }, block)
}

/** Returns up to `count` rows from a line on. They end at a `gap` of unread rows, or values would land in the wrong rows. */
function rowsFrom(firstId: string | undefined, count: number) {
  const first = lines.value.findIndex(({ id }) => id === firstId)
  const below = first < 0 ? [] : lines.value.slice(first)
  const gap = below.find((line) => line.kind === 'rest')
  const rows = below.slice(0, gap && below.indexOf(gap)).flatMap((line) => ('row' in line ? [line.row] : []))
  return { rows: rows.slice(0, count), gap }
}

/** Reads on until {@link rowsFrom} has `count` rows. It returns fewer if the list ends, fails, or shows other rows by then. */
async function readRowsFrom(firstId: string | undefined, count: number) {
  const rangesNow = () => JSON.stringify(rowsStore.regions.map(({ range }) => range))
  const ranges = rangesNow()
  for (let lastGapKey: Uint8Array | undefined; rangesNow() === ranges;) {
    const { rows, gap } = rowsFrom(firstId, count)
    if (rows.length === count || gap === undefined || gap.region.next === lastGapKey) return rows
    lastGapKey = gap.region.next
    await rowsStore.readMore(gap.place)
  }
  return []
}

function pasteOverEdit(copied: string): void {
  cancelEdit()
  paste(copied)
}

function onPaste(event: ClipboardEvent): void {
  // A cell's editor takes a paste itself.
  if (edit.cell.value !== undefined) return
  event.preventDefault()
  if (isBeforeUnreadRow.value) edit.refuse(t('data.grid.nextRowUnread'))
  else paste(event.clipboardData?.getData('text/plain'))
}

/** Whether a key types a character, also with AltGr or Option. Space and `?` remain shortcuts. */
const isCharacter = ({ key, ctrlKey, altKey, metaKey }: KeyboardEvent) =>
  /^[^ ?]$/u.test(key) && !metaKey && (onMac ? !ctrlKey : ctrlKey === altKey)

function onKey(event: KeyboardEvent): void {
  if (belongsToInputMethod(event)) return
  const { key } = event
  const reachedIndex = event.altKey ? undefined : cursor.moveByKey(event)
  const column = placedColumns.value[activePlace.value]
  const resizeStepPx = RESIZE_STEPS_PX[key]
  isBeforeUnreadRow.value &&= reachedIndex === undefined
  if (reachedIndex !== undefined) reveal(reachedIndex)
  else if (isCharacter(event) && activeIndex.value >= 0) void editCell(activeIndex.value, activePlace.value, key)
  else if (event.altKey) {
    if (!event.shiftKey || resizeStepPx === undefined || column === undefined) return
    resize(column, column.widthPx + resizeStepPx)
  } else if (event.ctrlKey || event.metaKey) {
    if (key === 'a') cursor.selectAll()
    else if (key === 'c') void runCommand('data.copyCells')
    else if (key === 'x') void cut()
    else return
  } else if (key === 'Enter' || key === 'F2') void editCell(activeIndex.value, activePlace.value)
  else if (key === 'Delete' || key === 'Backspace') {
    if (isBeforeUnreadRow.value) edit.refuse(t('data.grid.nextRowUnread'))
    else void deleteSelection()
  } else if (key === ' ' && event.shiftKey) cursor.selectAllColumns()
  else if (key === ' ') emit('open')
  else return
  event.preventDefault()
}

/** Prevents a long touch from opening the menu, which would not select the row first. */
function preventTouchMenu(event: PointerEvent): void {
  if (event.pointerType !== 'mouse') event.preventDefault()
}

defineExpose({
  focus,
  activeColumn: () => columns.value[activePlace.value],
  async scrollToRegion(regionId: number): Promise<void> {
    targetRegionId.value = regionId
    await nextTick()
    const index = headingIndexOf(regionId)
    if (index >= 0) scrollTo(index, 'start')
  },
})
</script>

<template>
  <div class="column relative grow-down" @paste.capture="onPaste">
    <div
      :id="gridId"
      ref="scroller"
      class="row-list scroll relative grow-down"
      :style="{ '--view-width': `${widthPx}px` }"
      role="grid"
      tabindex="0"
      :aria-label="t('data.listLabel')"
      :aria-rowcount="lines.length + 1"
      :aria-colcount="columns.length"
      aria-multiselectable="true"
      :aria-activedescendant="isActiveRowDrawn ? activeId : undefined"
      @focus="passFocusToCatcher"
      @mousedown="isBeforeUnreadRow = false"
      @keydown.self="onKey"
    >
      <ColumnHeadings
        :columns="drawnColumns"
        :style="{ height: `${headingsPx}px`, minWidth: `${totalWidthPx}px` }"
        :filter-columns
        @filter="emit('filter', $event)"
        @fit="resize($event, undefined)"
      />
      <div
        role="rowgroup"
        class="lines relative"
        :style="{ height: `${listHeightPx}px`, minWidth: `${totalWidthPx}px` }"
      >
        <div
          v-for="{ line, index, start } in drawnLines"
          :key="line.id"
          role="row"
          class="line"
          :class="[line.kind, { stale: !rowsStore.canRead(line.region.regionId) }]"
          :style="{ transform: `translateY(${start}px)` }"
          :aria-rowindex="index + 2"
          :aria-selected="line.kind === 'row' ? highlightedRows.has(line.id) : undefined"
          @pointerdown="preventTouchMenu"
          @mousedown="pointer.onPress(index, $event)"
          @mouseover="pointer.onDrag(index, $event)"
          @contextmenu="pointer.onContextMenu(index, $event)"
          @click="pointer.onClick(index, $event)"
        >
          <RowCells
            v-if="line.kind === 'row'"
            :pair="line.row"
            :columns="drawnColumns"
            :selected="highlightedRows.has(line.id) ? selectedPlaces : undefined"
            :active-place="index === activeIndex ? activePlace : undefined"
            :active-id
            :pending
            :saving-text="t('data.grid.saving')"
          />
          <span v-else-if="line.kind === 'region'" role="gridcell" class="heading small quiet">
            <StoreBadge
              v-if="leaderOf(line.region) !== undefined"
              :store-id="leaderOf(line.region) ?? 0"
              tabindex="-1"
            />
            <strong class="rigid medium">{{ t('data.region', { region: line.region.regionId }) }}</strong>
            <span class="keys">{{ headingText(line.region) }}</span>
            <span class="count rigid small numbers quiet at-end">{{ countText(line.region) }}</span>
          </span>
          <span v-else role="gridcell" class="heading small quiet">
            <template v-if="line.region.error">
              <span class="keys" :title="errorMessageOf(t, line.region.error)">{{
                whyNotRead(line.region, errorMessageOf(t, line.region.error))
              }}</span>
              <ActionButton quiet @click.stop="rowsStore.readMore(line.place)">{{ t('action.retry') }}</ActionButton>
            </template>
            <template v-else>{{ restText(line.region) }}</template>
          </span>
        </div>
      </div>
    </div>
    <KeyCatcher
      ref="catcher"
      :style="catcherStyle"
      :aria-label="t('data.listLabel')"
      :aria-controls="gridId"
      :aria-activedescendant="isActiveRowDrawn ? activeId : undefined"
      @keydown="$event.key === 'Tab' && !$event.isComposing ? tabOut() : onKey($event)"
      @typed="editCell(activeIndex, activePlace, $event)"
    />
    <CellEditor
      v-if="edit.cell.value"
      :edit
      :cell="edit.cell.value"
      :left-px="(placedColumns[edit.cell.value.column.place]?.leftPx ?? 0) - scrollLeftPx"
      :top-px="headingsPx + editedTopPx - offsetPx"
      :view-width-px="widthPx"
      :view-height-px="heightPx"
      :row-height-px="HEIGHTS_PX.row"
      @save="saveCell"
      @cancel="cancelEdit"
      @paste-block="pasteOverEdit"
    />
  </div>
</template>

<style scoped>
.row-list {
  margin-bottom: 2px;
  user-select: none;
  contain: strict;
}

/* The active cell shows the focus, if there is one. The rows would cover a ring inside the list. */
.row-list:not([aria-activedescendant]):has(+ :focus) {
  outline: 2px solid var(--color-accent);
  border-radius: var(--radius-small);
}

.row-list:is(:focus, :has(+ :focus)) :deep(.cell[id]) {
  outline: 2px solid var(--color-accent);
  outline-offset: -2px;
}

.line {
  position: absolute;
  inset: 0 0 auto;
}

.row {
  height: 31px;
  background: var(--color-surface);
}

.row:hover,
.row[aria-selected='true'] {
  background: var(--color-canvas);
}

.keys {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: pre;
}

/* Region headings stay in view when columns scroll sideways. */
.heading {
  position: sticky;
  left: 0;
  display: flex;
  align-items: center;
  gap: var(--space-2);
  width: var(--view-width);
  height: 31px;
  padding: 0 10px;
}

.store-mark {
  font-size: var(--text-small);
}

.region .heading {
  height: 40px;
  padding-top: var(--space-2);
}

strong {
  color: var(--color-text);
}

.stale {
  color: var(--color-text-muted);
}
</style>
