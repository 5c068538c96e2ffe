<script setup lang="ts">
import { clamp, useElementSize, useMediaQuery } from '@vueuse/core'
import { computed, nextTick, onActivated, ref, useId, useTemplateRef, watch } from 'vue'
import { bytesToHex } from '#base/bytes/hex'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { isRead, type RegionRows } from '#renderer/parts/tables/region-rows'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { belongsToInputMethod, formatBinding } from '#renderer/services/commands/key-binding'
import { onMac } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { useVirtualRows } from '#renderer/ui/grid/virtual-rows'
import type { RowTable } from '#tools/inspection/keys/row-view'
import CellEditor from '../grid/CellEditor.vue'
import ColumnHeadings from '../grid/ColumnHeadings.vue'
import { useListColumns } from '../grid/grid-columns'
import KeyCatcher from '../grid/KeyCatcher.vue'
import RowCells from '../grid/RowCells.vue'
import { useCellCopy } from '../grid/use-cell-copy'
import { useCellCursor } from '../grid/use-cell-cursor'
import type { CellEdit } from '../grid/use-cell-edit'
import { parseCellBlock, type CellFill } from '../grid/use-cell-fill'
import { useColumnLayout } from '../grid/use-column-layout'
import { useColumnView } from '../grid/use-column-view'
import { useStrayKeys } from '../grid/use-stray-keys'
import { usePendingChanges } from '../pending-changes'
import { useRegionMessages } from '../use-region-messages'
import type { MarkedRows } from './marked-rows'
import { toListLines } from './row-lines'
import { useListGaps, useReadAhead } from './use-read-ahead'
import type { RowSelection } from './use-row-selection'

/** The grid of rows, grouped by region. It draws only the cells in view, and scrolling loads more rows. */
const {
  regions,
  table,
  tableId,
  tableName,
  selection,
  edit,
  fill,
  canWrite,
  isFiltered,
  isAwaited,
  isPaused,
  isFormOpen,
  wholeKeys,
} = defineProps<{
  regions: TableRegions
  /** The table whose columns are shown, or undefined to show keys and values. */
  table?: RowTable | undefined
  /** Undefined for the list of all keys. */
  tableId: number | undefined
  /** The name under which the widths of the columns are kept. */
  tableName: string
  selection: RowSelection
  edit: CellEdit
  fill: CellFill
  canWrite: boolean
  isFiltered: boolean
  /** Whether the rows that the user has asked for are still missing. The grid takes keys all the same. */
  isAwaited: boolean
  /** Whether a filter by value reads no more rows until the user continues it. */
  isPaused: boolean
  isFormOpen: boolean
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
const pending = usePendingChanges()
const scroller = useTemplateRef<HTMLElement>('scroller')
const catcher = useTemplateRef<InstanceType<typeof KeyCatcher>>('catcher')
/** Whether a region needs its line although it has no listed row. A filter by value reads on by itself, and has a status. */
const hasGap = (region: RegionRows) =>
  !isRead(region) &&
  (rowsStore.filter === undefined || region.error !== undefined || !rowsStore.canRead(region.regionId))
const lines = computed(() => toListLines(pending.regions, (region) => isFiltered && !hasGap(region)))
const gaps = useListGaps(() => isPaused)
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
  gaps: () => gaps.value,
  isListAwaited: () => isAwaited,
  isFormOpen: () => isFormOpen,
  marked: () => marked.value,
  lastPlace,
  pageSize,
  select: (rows) => emit('select', rows),
  onDragEnd: (rows) => selection.select(rows),
  onMove: (index) => reveal(index < 0 ? activeIndex.value : index),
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
/** Says why the cursor waits, because the gap's own line may be far out of view. */
const waitText = computed(() => {
  const { start } = cursor.waitingMove.value?.gap ?? {}
  if (start === undefined || isFormOpen) return undefined
  const region = rowsStore.regions[gaps.value.find((gap) => gap.start === start)?.place ?? -1]
  if (region?.error) return whyNotRead(region, errorMessageOf(t, region.error))
  return region && !rowsStore.canRead(region.regionId) ? restText(region) : t('data.grid.waiting')
})

/** Whether the rows of a line's gap would push the cursor out of view. They are read only on request. */
const isAboveCursor = (index: number) => isActiveRowDrawn.value && index < activeIndex.value
useReadAhead({
  lines: () => lines.value,
  gaps: () => gaps.value,
  cursor: () => ({ id: cursor.activeId.value, index: activeIndex.value }),
  awaitedGap: () => cursor.waitingMove.value?.gap,
  linesInView: () =>
    drawnLines.value
      .filter(({ index, start }) => start + HEIGHTS_PX.rest > offsetPx.value && !isAboveCursor(index))
      .map(({ line }) => line),
})

const topPxOf = (index: number, all = lines.value) =>
  all.slice(0, index).reduce((sum, { kind }) => sum + HEIGHTS_PX[kind], 0)
// When lines appear or vanish above the cursor, it keeps its place on the screen.
watch(
  lines,
  (now, before) => {
    const [index, oldIndex] = [now, before].map((all) => all.findIndex(({ id }) => id === cursor.activeId.value))
    if (index === undefined || oldIndex === undefined || index < 0 || oldIndex < 0 || scroller.value === null) return
    const screenPx = topPxOf(oldIndex, before) - offsetPx.value
    const topPx = topPxOf(index) - screenPx
    const wasInView = screenPx >= 0 && screenPx < heightPx.value
    const staysAtTop = offsetPx.value === 0 && topPxOf(index + 1) + headingsPx.value < heightPx.value
    if (wasInView && !staysAtTop && topPx !== offsetPx.value) scroller.value.scrollTo({ top: topPx })
  },
  { flush: 'post' },
)
/** Whether a part of the cursor's row is visible in a list of this height. */
function showsCursor(listPx: number): boolean {
  const screenPx = topPxOf(activeIndex.value) - offsetPx.value
  return screenPx > -HEIGHTS_PX.row && screenPx < listPx - headingsPx.value
}
// The next keys change the cursor's row, so the user must see it. A form, an undo or a link can put the cursor on any
// row, and an unsaved change takes a part of the height.
watch(
  [() => lines.value[activeIndex.value]?.id, heightPx],
  ([id, nowPx], [oldId, oldPx]) => {
    if (id !== undefined && !showsCursor(nowPx) && (id !== oldId || showsCursor(oldPx))) scrollTo(activeIndex.value)
  },
  { flush: 'post' },
)
// The browser forgets the position of a hidden screen.
onActivated(() => scroller.value?.scrollTo({ top: offsetPx.value, left: scrollLeftPx.value }))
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

const stray = useStrayKeys(() => tableId ?? 'all')
/** The key of the row that the form has added, while the cursor stays there. Keys are not meant for a stored row in its place. */
let addedId: string | undefined
const isAtBlockedAddition = () => addedId !== undefined && pending.hasBlockedAddition(addedId)
/** Whether the user has moved on from the selected row, to one that is not listed. */
const isRowAwaited = () => cursor.waitingMove.value !== undefined || stray.isActive.value
/** Whether a key that changes a cell has no row to change. */
const isAstray = () => stray.isActive.value || cursor.lacksRow.value || isAtBlockedAddition()
/** Whether typed text has no row. After a deletion, the keys without text do nothing, so they need not be kept. */
const isTextAstray = () => canWrite && (isAstray() || cursor.isBetweenRows.value)
function endStraying(): void {
  addedId = undefined
  stray.end()
  cursor.stopWaiting()
}
watch(cursor.activeId, (id) => {
  // An added row is known, but the column that the kept keys would have reached is not.
  if (id === addedId && id !== undefined) return
  addedId = undefined
  stray.end()
})
// The kept keys may have moved on, so the end of the waiting move is no longer the row that the user means.
watch(stray.isActive, (isActive) => isActive && cursor.stopWaiting())

async function editCell(index: number, place: number, typed?: string): Promise<void> {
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
  if (arrow !== undefined) return void cursor.moveByKey(arrow)
  if (step === 0) return void cursor.moveBy(1)
  const firstPlace = columns.value.findIndex(({ isKey }) => !isKey)
  if (place >= firstPlace && place <= lastPlace()) return editCell(activeIndex.value, place)
  const index = activeIndex.value
  const nextIndex = cursor.moveBy(step)
  if (nextIndex === index) return
  // The next keys are meant for an editor, which an answer must not open.
  if (nextIndex < 0) return stray.add('')
  cursor.moveToColumn(step > 0 ? firstPlace : lastPlace())
  await editCell(nextIndex, activePlace.value)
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
const selectedColumns = () => columns.value.slice(selectedPlaces.value.first, selectedPlaces.value.last + 1)
provideCommands([
  {
    id: 'data.copyCells',
    title() {
      const count = Math.max(1, selection.rows.value.length * selectedColumns().length)
      return t('data.grid.copy', { count }, count)
    },
    group: 'edit',
    unavailable() {
      if (isRowAwaited()) return t('data.grid.notSelectedYet')
      return selection.rows.value.length === 0 ? t('data.selectFirst') : undefined
    },
    run: async () => void (await copyCells(selection.rows.value, selectedColumns())),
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
  if (rows.length > 0 && (await copyCells(rows, cutColumns))) fill.clear(rows, cutColumns)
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
  for (let lastGapHex: string | undefined; rangesNow() === ranges;) {
    const { rows, gap: rest } = rowsFrom(firstId, count)
    if (rows.length === count || rest === undefined || bytesToHex(rest.gap.start) === lastGapHex) return rows
    lastGapHex = bytesToHex(rest.gap.start)
    await rowsStore.readMore(rest.place, rest.gap.start)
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
  const copied = event.clipboardData?.getData('text/plain')
  if (isTextAstray()) stray.add(copied ?? '')
  else paste(copied)
}

/** Whether a key types a character, also with AltGr or Option. */
const isCharacter = ({ key, ctrlKey, altKey, metaKey }: KeyboardEvent) =>
  /^.$/u.test(key) && !metaKey && (onMac ? !ctrlKey : ctrlKey === altKey)

/** Whether a character begins a value. Space opens the row, and `?` opens the help where nothing can be typed. */
function beginsValue(key: string): boolean {
  const [row] = selection.rows.value
  const canEdit = row && edit.whyReadOnly(row) === undefined && !columns.value[activePlace.value]?.isKey
  return key !== ' ' && (isTextAstray() || (activeIndex.value >= 0 && (key !== '?' || canEdit === true)))
}

const typeText = (typed: string) =>
  isTextAstray() ? stray.add(typed) : void editCell(activeIndex.value, activePlace.value, typed)

/**
 * Takes a key that would act on the wrong row, and returns whether it has. Moves count as long as nothing is typed.
 * Escape ends neither a wait nor the keeping of keys, because it would not bring the cursor back on a quick cluster.
 */
function takeStrayKey(event: KeyboardEvent): boolean {
  const { key } = event
  if (!isAstray() || !canWrite) return false
  const isShortcut = event.ctrlKey || event.metaKey
  // After Escape, no editor would be open, so these keys reach the same cell from anywhere.
  if (stray.isActive.value && stray.followsEscape() && isShortcut && !event.shiftKey && /^(?:Home|End)$/.test(key)) {
    endStraying()
    return false
  }
  const changesRow = isShortcut ? /^[ex]$/.test(key) : /^(?:Enter|F2|Delete|Backspace)$/.test(key)
  // Tab leads to the details of the row that the user has left, and to their buttons.
  const reachesOldRow = key === 'Tab' && !event.shiftKey && cursor.waitingMove.value !== undefined
  const isMove = /^(?:Arrow|Page|Home|End|Tab|Escape)/.test(key) || (isShortcut && /^[az]$/.test(key))
  if (isCharacter(event)) stray.add(key)
  else if (changesRow || reachesOldRow || (stray.isActive.value && isMove)) stray.addKey(key)
  else return false
  return true
}

function onKey(event: KeyboardEvent): void {
  if (belongsToInputMethod(event)) return
  const { key } = event
  const column = placedColumns.value[activePlace.value]
  const resizeStepPx = RESIZE_STEPS_PX[key]
  if (takeStrayKey(event) || (!event.altKey && cursor.moveByKey(event))) return event.preventDefault()
  if (key === 'Tab') return tabOut()
  if (isCharacter(event) && beginsValue(key)) typeText(key)
  else if (event.altKey) {
    if (!event.shiftKey || resizeStepPx === undefined || column === undefined) return
    resize(column, column.widthPx + resizeStepPx)
  } else if (event.ctrlKey || event.metaKey) {
    if (key === 'a') cursor.selectAll()
    else if (key === 'c') void runCommand('data.copyCells')
    else if (key === 'x') void cut()
    else return
  } else if (key === 'Enter' || key === 'F2') void editCell(activeIndex.value, activePlace.value)
  else if (key === 'Delete' || key === 'Backspace') void deleteSelection()
  else if (key === ' ' && event.shiftKey) cursor.selectAllColumns()
  else if (key === ' ') emit('open')
  else return
  event.preventDefault()
}

function onPress(index: number, event: MouseEvent): void {
  if (lines.value[index]?.kind === 'row') endStraying()
  pointer.onPress(index, event)
}

/** Prevents a long touch from opening the menu, which would not select the row first. */
function preventTouchMenu(event: PointerEvent): void {
  if (event.pointerType !== 'mouse') event.preventDefault()
}

defineExpose({
  focus,
  isRowAwaited,
  stopWaiting: cursor.stopWaiting,
  /** Keeps the next keys as an unsaved change, because the form for which they are meant cannot open yet. */
  keepKeys(): void {
    focus()
    stray.add('')
  },
  noteAddition(keyHex: string): void {
    cursor.stopWaiting()
    addedId = keyHex
  },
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
      :class="{ waiting: isRowAwaited() }"
      :style="{ '--view-width': `${widthPx}px` }"
      role="grid"
      tabindex="0"
      :aria-label="t('data.listLabel')"
      :aria-rowcount="lines.length + 1"
      :aria-colcount="columns.length"
      aria-multiselectable="true"
      :aria-activedescendant="isActiveRowDrawn ? activeId : undefined"
      @focus="passFocusToCatcher"
      @keydown.self="onKey"
    >
      <slot />
      <ColumnHeadings
        v-if="rowsStore.regions.length > 0"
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
          @mousedown="onPress(index, $event)"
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
              <ActionButton quiet @click.stop="rowsStore.readMore(line.place, line.gap.start)">{{
                t('action.retry')
              }}</ActionButton>
            </template>
            <template v-else>
              {{ restText(line.region) }}
              <ActionButton
                v-if="isAboveCursor(index) && !rowsStore.filter && rowsStore.canRead(line.region.regionId)"
                quiet
                tabindex="-1"
                @click.stop="rowsStore.readMore(line.place, line.gap.start)"
                >{{ t('data.grid.readMore') }}</ActionButton
              >
            </template>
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
      @keydown="onKey"
      @typed="typeText"
    />
    <p v-if="waitText" class="wait small" role="status">
      {{
        t('sentences', {
          first: waitText,
          second: t('data.grid.stopWaiting', { keys: formatBinding('Mod+Home', onMac) }),
        })
      }}
    </p>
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
  overflow-anchor: none;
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

.row-list.waiting:is(:focus, :has(+ :focus)) :deep(.cell[id]) {
  outline-style: dashed;
}

/* It covers rows instead of moving them, and stays above a notice. A short wait does not show it. */
.wait {
  position: absolute;
  bottom: 72px;
  z-index: 3;
  align-self: center;
  max-width: 90%;
  padding: var(--space-2) var(--space-3);
  border: 1px solid var(--color-accent);
  border-radius: var(--radius-large);
  background: var(--color-surface);
  pointer-events: none;
  animation: appear 1ms 400ms both;
}

@keyframes appear {
  from {
    visibility: hidden;
  }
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
