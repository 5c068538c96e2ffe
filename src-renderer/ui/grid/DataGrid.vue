<script setup lang="ts" generic="Row">
import { useElementSize } from '@vueuse/core'
import { computed, ref, shallowRef, useId, useSlots, useTemplateRef, watch, watchEffect } from 'vue'
import { useColumnDrag, withWidths, type ColumnWidths } from './column-widths'
import { columnsInView, HORIZONTAL_STEP_PX, type GridColumn, type GridRange, type GridSort } from './data-grid'
import { useFastScroll } from './fast-scroll'
import GridRow from './GridRow.vue'
import { useVirtualRows } from './virtual-rows'

/**
 * A virtualized table that draws only the rows in view. Rows that are not loaded yet are `undefined`. Space selects the
 * active row, and Enter opens it. Dragging a header's edge resizes its column; a double click there restores all
 * widths.
 */
const {
  rows,
  rowCount,
  rowAt,
  columns,
  rowHeight = 28,
  rowKey,
  selectedKey,
  sort,
  headingOf,
} = defineProps<{
  rows?: ReadonlyArray<Row | undefined>
  /** The number of rows, for a grid that gets them one by one instead of in `rows`. */
  rowCount?: number
  rowAt?: (index: number) => Row | undefined
  columns: ReadonlyArray<GridColumn<Row>>
  /** The height of a row, in px. */
  rowHeight?: number
  rowKey: (row: Row) => string | number
  selectedKey?: string | number | undefined
  sort?: GridSort | undefined
  /** Returns the text of a row that is a group heading, or undefined for other rows. */
  headingOf?: ((row: Row) => string | undefined) | undefined
  /** The label for screen readers. */
  label: string
}>()
const emit = defineEmits<{
  select: [row: Row]
  open: [row: Row]
  sort: [sort: GridSort]
  visible: [range: GridRange]
}>()
const widths = shallowRef<ColumnWidths>({})
defineSlots<Record<`cell-${string}`, (props: { row: Row }) => unknown>>()

const HEADER_HEIGHT_PX = 28
const EDGE_PX = 8
/** The row count from which rows are left blank during fast scrolling. */
const MIN_ROWS_FOR_SKIPPING = 10_000
const id = useId()
const scroller = useTemplateRef<HTMLElement>('scroller')
const totalRowCount = computed(() => rowCount ?? rows?.length ?? 0)
const getRow = (index: number): Row | undefined => (rowAt ? rowAt(index) : rows?.[index])
const {
  rows: drawn,
  isScrolling,
  heightPx,
  totalHeightPx,
  scrollTo,
  pageSize,
} = useVirtualRows(scroller, totalRowCount, () => rowHeight, HEADER_HEIGHT_PX)
const cells = useSlots()
const sizedColumns = computed(() => withWidths(columns, widths.value))
const columnDrag = useColumnDrag(widths)
const minWidth = computed(() => `${sizedColumns.value.reduce((sum, { width }) => sum + width, 2 * EDGE_PX)}px`)
const { width: widthPx } = useElementSize(scroller)
const { isFast, recordScroll } = useFastScroll(heightPx, isScrolling)
const skipsRows = computed(() => isFast.value && totalRowCount.value >= MIN_ROWS_FOR_SKIPPING)
const scrollLeftPx = ref(0)
const shownColumns = computed(() => columnsInView(sizedColumns.value, scrollLeftPx.value, widthPx.value))
const leftPx = computed(() => EDGE_PX + (shownColumns.value[0]?.leftPx ?? 0))

function onScroll(event: Event): void {
  recordScroll(event, scroller.value?.scrollTop ?? 0)
  // Round the position to avoid redraws, because one pixel rarely reveals a new column.
  const roundedLeftPx = Math.floor((scroller.value?.scrollLeft ?? 0) / HORIZONTAL_STEP_PX) * HORIZONTAL_STEP_PX
  if (roundedLeftPx !== scrollLeftPx.value) scrollLeftPx.value = roundedLeftPx
}

/** The size of the pool of row elements that Vue reuses: the most rows drawn at once so far. */
let poolSize = 1
/**
 * The rows to draw, in reading order. While scrolling, they are in the order of the reused elements, because moving
 * elements is slow.
 */
const drawnRows = computed(() => {
  poolSize = Math.max(poolSize, drawn.value.length)
  const orderedRows = drawn.value.map(({ index }) => {
    const row = skipsRows.value ? undefined : getRow(index)
    const isLoaded = row !== undefined
    return {
      place: index % poolSize,
      index,
      row,
      rowId: isLoaded ? rowKey(row) : undefined,
      heading: isLoaded ? headingOf?.(row) : undefined,
    }
  })
  return isScrolling.value ? orderedRows.sort((one, other) => one.place - other.place) : orderedRows
})

/** The index of the row with the keyboard focus. */
const activeIndex = ref(0)
const isActive = (index: number) => index === Math.min(activeIndex.value, totalRowCount.value - 1)
const isSelected = (row: Row | undefined) =>
  row !== undefined && selectedKey !== undefined && rowKey(row) === selectedKey

watch(
  () => [drawn.value[0]?.index ?? 0, (drawn.value.at(-1)?.index ?? -1) + 1] as const,
  ([from, to], before) => {
    if (before === undefined || from !== before[0] || to !== before[1]) emit('visible', { from, to })
  },
  { immediate: true },
)

/** Whether the active row tracks the selected one, even after sorting. Moving by keyboard turns this off. */
const followsSelection = ref(true)
watch([() => selectedKey, () => sort?.id, () => sort?.descending], () => (followsSelection.value = true))
watchEffect(() => {
  if (!followsSelection.value || selectedKey === undefined) return
  const index = rows?.findIndex(isSelected) ?? drawn.value.find((each) => isSelected(getRow(each.index)))?.index ?? -1
  if (index >= 0) activeIndex.value = index
})

function moveActiveRow(index: number): void {
  activeIndex.value = Math.max(0, Math.min(totalRowCount.value - 1, index))
  followsSelection.value = isSelected(getRow(activeIndex.value))
  scrollTo(activeIndex.value)
}

function rowIndexOfEvent(event: Event): number {
  const row = event.target instanceof Element ? event.target.closest('[aria-rowindex]') : null
  return Number(row?.getAttribute('aria-rowindex') ?? NaN) - 2
}

function activateRow(action: 'select' | 'open', index: number): void {
  if (!(index >= 0)) return
  const row = getRow(index)
  followsSelection.value = isSelected(row)
  activeIndex.value = index
  if (row === undefined) return
  if (action === 'select') emit('select', row)
  else emit('open', row)
}

function onKey(event: KeyboardEvent): void {
  // Leave keys to controls in cells.
  if (event.target !== scroller.value || event.ctrlKey || event.metaKey || event.altKey) return
  switch (event.key) {
    case 'ArrowDown':
      moveActiveRow(activeIndex.value + 1)
      break
    case 'ArrowUp':
      moveActiveRow(activeIndex.value - 1)
      break
    case 'PageDown':
      moveActiveRow(activeIndex.value + pageSize())
      break
    case 'PageUp':
      moveActiveRow(activeIndex.value - pageSize())
      break
    case 'Home':
      moveActiveRow(0)
      break
    case 'End':
      moveActiveRow(totalRowCount.value - 1)
      break
    case 'Enter':
      activateRow('open', activeIndex.value)
      break
    case ' ':
      activateRow('select', activeIndex.value)
      break
    default:
      return
  }
  event.preventDefault()
}

function sortBy(column: GridColumn<Row>): void {
  emit('sort', { id: column.id, descending: sort?.id === column.id && !sort.descending })
}

const ariaSort = (column: GridColumn<Row>) => {
  if (!column.sortable) return undefined
  if (sort?.id !== column.id) return 'none'
  return sort.descending ? 'descending' : 'ascending'
}

defineExpose({ scrollTo: moveActiveRow, pageSize })
</script>

<template>
  <div
    ref="scroller"
    class="data-grid relative scroll full-height"
    role="grid"
    tabindex="0"
    :aria-label="label"
    :aria-rowcount="totalRowCount + 1"
    :aria-colcount="columns.length"
    :aria-activedescendant="totalRowCount > 0 ? `${id}-${Math.min(activeIndex, totalRowCount - 1)}` : undefined"
    @keydown="onKey"
    @scroll.passive="onScroll"
  >
    <div role="rowgroup" class="grid-head small quiet">
      <div role="row" aria-rowindex="1" class="row" :style="{ minWidth, paddingLeft: `${leftPx}px` }">
        <div
          v-for="{ column, place, style } in shownColumns"
          :key="column.id"
          role="columnheader"
          class="cell relative"
          :class="column.align"
          :style
          :aria-colindex="place"
          :aria-sort="ariaSort(column)"
          :title="column.hint"
          :data-column="column.id"
        >
          <button v-if="column.sortable" type="button" class="sort inline-row gap-1" @click="sortBy(column)">
            <span>{{ column.title }}</span>
            <span class="arrow" aria-hidden="true">{{
              sort?.id !== column.id ? '' : sort.descending ? '↓' : '↑'
            }}</span>
          </button>
          <template v-else>{{ column.title }}</template>
          <span
            v-if="columns.length > 1"
            class="edge"
            aria-hidden="true"
            @pointerdown="columnDrag.start($event, column.id)"
            @pointermove="columnDrag.move"
            @lostpointercapture="columnDrag.end"
            @dblclick="widths = {}"
          />
        </div>
      </div>
    </div>
    <div
      role="rowgroup"
      class="grid-body relative"
      :style="{ height: `${totalHeightPx}px`, minWidth }"
      @click="activateRow('select', rowIndexOfEvent($event))"
      @dblclick="activateRow('open', rowIndexOfEvent($event))"
    >
      <GridRow
        v-for="{ place, index, row, rowId, heading } in drawnRows"
        :id="`${id}-${index}`"
        :key="place"
        :index
        :row-id
        :row
        :heading
        :columns="shownColumns"
        :column-count="columns.length"
        :left-px
        :height-px="rowHeight"
        :is-active="isActive(index)"
        :is-selected="isSelected(row)"
        :cells
      />
    </div>
  </div>
</template>

<style scoped src="./grid-cells.css"></style>
<style scoped>
/* Must be unique: the parent's styles reach this element. */
.data-grid {
  min-height: 0;
  background: var(--color-surface);
  contain: strict;
}

.data-grid:focus-visible {
  outline-offset: -2px;
}

.data-grid:focus-visible :deep(.row.active) {
  box-shadow: inset 2px 0 0 var(--color-accent);
}

.grid-head {
  position: sticky;
  top: 0;
  z-index: 1;
  min-width: 100%;
  width: max-content;
  background: var(--color-bar);
  border-bottom: 1px solid var(--color-line);
}

.grid-head > .row {
  height: 27px;
}

.grid-head .cell {
  line-height: 27px;
}

.edge {
  position: absolute;
  inset: 0 0 0 auto;
  width: 8px;
  background: linear-gradient(var(--color-line), var(--color-line)) right center / 1px 14px no-repeat;
  cursor: col-resize;
  touch-action: none;
  user-select: none;
}

.edge:hover,
.edge:active {
  background: linear-gradient(var(--color-accent), var(--color-accent)) right center / 2px 100% no-repeat;
}

.sort {
  vertical-align: top;
  max-width: 100%;
  height: 27px;
}

.sort:hover {
  color: var(--color-text);
}

.arrow {
  width: 1ch;
}
</style>
