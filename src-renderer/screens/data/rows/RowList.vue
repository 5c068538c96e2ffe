<script setup lang="ts">
import { useElementSize } from '@vueuse/core'
import { computed, useId, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { keyName } from '#renderer/parts/tables/key-ranges'
import { columnTracks, listColumns } from '#renderer/parts/tables/list-columns'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatBytes } from '#renderer/ui/format'
import { useVirtualRows } from '#renderer/ui/grid/virtual-rows'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import ColumnHeadings from '../ColumnHeadings.vue'
import { useRegionMessages } from '../use-region-messages'
import { tokenizeJson } from '../values/json-tokens'
import { previewOfPair } from '../values/value-preview'
import LockMark from './LockMark.vue'
import { useMarkedRows, type MarkedRows } from './marked-rows'
import { toListLines, type ListLine } from './row-lines'
import RowCells from './RowCells.vue'

/**
 * The virtualized list of rows, grouped by region. Arrow keys select a row, Shift extends the selection, and Enter
 * opens it. Scrolling loads more rows.
 */
const { regions, table, marked, isFiltered } = defineProps<{
  regions: TableRegions
  /** The table whose columns are shown, or undefined to show keys and values. */
  table?: RowTable | undefined
  marked: MarkedRows
  isFiltered: boolean
  /** Whether keys are shown in full, with their table. */
  wholeKeys: boolean
}>()
const emit = defineEmits<{ select: [rows: MarkedRows]; open: []; copy: [] }>()

const HEIGHTS_PX = { region: 40, row: 31, rest: 31 } as const
const HEADINGS_PX = 44
const { t, locale } = useI18n()
const id = useId()
const rowsStore = useRowsStore()
const scroller = useTemplateRef<HTMLElement>('scroller')
const lines = computed(() => toListLines(rowsStore.regions, isFiltered))
/** The width of the list without its scroll bar. */
const { width: widthPx } = useElementSize(scroller)
const columns = computed(() => table && listColumns(table))
const columnStyle = computed(
  () =>
    columns.value && {
      '--columns': columnTracks(columns.value),
      '--view-width': `${widthPx.value}px`,
      '--columns-width': `${columns.value.reduce((sum, { widthPx }) => sum + widthPx, 0)}px`,
    },
)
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
  () => (table === undefined ? 0 : HEADINGS_PX),
  () => lines.value.map(({ kind }) => HEIGHTS_PX[kind]),
)
const drawnLines = computed(() =>
  virtualRows.value.flatMap(({ index, start }) => {
    const line = lines.value[index]
    return line === undefined ? [] : [{ line, index, start }]
  }),
)
const selection = useMarkedRows(
  () => marked,
  () => lines.value,
  (newSelection) => emit('select', newSelection),
)
/** The index of the row that the user last reached, or -1. */
const activeIndex = computed(selection.lastIndex)

const { leaderOf, headingText, restText, whyNotRead, countText } = useRegionMessages(() => regions)

function valueTokens(pair: PairView) {
  const text = previewOfPair(pair)
  return /^[[{]/.test(text) ? tokenizeJson(text) : [{ text, isQuiet: false }]
}

/** Only visible regions count. Those above the view are not read, because their rows would push it down. */
const firstUnreadRegionIndex = computed(() => {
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

/** The extra space below the list. It lets every region scroll to the top, so that unread ones above it stay out of view. */
const bottomSpacePx = computed(() => (rowsStore.regions.some(({ next }) => next !== undefined) ? heightPx.value : 0))

const firstRow = (from = 0) => lines.value.findIndex(({ kind }, lineIndex) => kind === 'row' && lineIndex >= from)
const lastRow = (to = Infinity) => lines.value.findLastIndex(({ kind }, lineIndex) => kind === 'row' && lineIndex <= to)

/** Returns the index of the nearest row at least `step` lines from the active one, or of the row at that end of the list. */
function rowAfter(step: number): number {
  const to = activeIndex.value + step
  const rowIndex = step > 0 ? firstRow(to) : lastRow(to)
  if (rowIndex >= 0) return rowIndex
  return step > 0 ? lastRow() : firstRow()
}

/** Returns the index of the row to which a navigation key moves, or undefined for other keys. */
function targetOf(key: string): number | undefined {
  switch (key) {
    case 'ArrowDown':
      return rowAfter(1)
    case 'ArrowUp':
      return rowAfter(-1)
    case 'PageDown':
      return rowAfter(pageSize())
    case 'PageUp':
      return rowAfter(-pageSize())
    case 'Home':
      return firstRow()
    case 'End':
      return lastRow()
    default:
      return undefined
  }
}

function moveTo(index: number, isExtending: boolean): void {
  const line = lines.value[index]
  if (line?.kind !== 'row') return
  if (isExtending) selection.extendTo(index)
  else select(line.id)
  scrollTo(index)
}

const select = (id: string) => emit('select', new Set([id]))

function onKey(event: KeyboardEvent): void {
  if (event.target !== scroller.value || event.altKey) return
  const target = targetOf(event.key)
  if (event.ctrlKey || event.metaKey) {
    if (event.key === 'a') selection.markAll()
    else if (event.key === 'c') emit('copy')
    else return
  } else if (target !== undefined) moveTo(target, event.shiftKey)
  else if (event.key === 'Enter') emit('open')
  else return
  event.preventDefault()
}

function onRowClick(line: ListLine, index: number, event: MouseEvent): void {
  if (line.kind !== 'row') return
  if (event.shiftKey) selection.extendTo(index)
  else if (event.ctrlKey || event.metaKey) selection.toggle(line.id)
  else {
    select(line.id)
    emit('open')
  }
}

/** Selects the row under the pointer before the context menu opens, because the menu acts on the selection. */
function selectForContextMenu(line: ListLine, event: MouseEvent): void {
  if (line.kind !== 'row') event.stopPropagation()
  else if (!marked.has(line.id)) select(line.id)
}

/** Prevents a long touch from opening the menu, which would bypass {@link selectForContextMenu}. */
function preventTouchMenu(event: PointerEvent): void {
  if (event.pointerType !== 'mouse') event.preventDefault()
}

/** Prevents the browser from selecting the text between two rows on Shift + click. */
function preventTextSelection(event: MouseEvent): void {
  if (!event.shiftKey) return
  event.preventDefault()
  scroller.value?.focus()
}

defineExpose({
  focus: () => scroller.value?.focus(),
  scrollToRegion(regionId: number): void {
    const index = lines.value.findIndex((line) => line.kind === 'region' && line.region.regionId === regionId)
    if (index >= 0) scrollTo(index, 'start')
  },
})
</script>

<template>
  <div
    ref="scroller"
    class="row-list scroll relative grow-down"
    :class="{ whole: wholeKeys, typed: columns }"
    :style="columnStyle"
    role="grid"
    tabindex="0"
    :aria-label="t('data.listLabel')"
    :aria-rowcount="lines.length"
    aria-multiselectable="true"
    :aria-activedescendant="activeIndex < 0 ? undefined : `${id}-${activeIndex}`"
    @keydown="onKey"
  >
    <ColumnHeadings v-if="columns" :columns />
    <div role="rowgroup" class="lines relative" :style="{ height: `${totalHeightPx + bottomSpacePx}px` }">
      <div
        v-for="{ line, index, start } in drawnLines"
        :id="`${id}-${index}`"
        :key="line.id"
        role="row"
        class="line"
        :class="[line.kind, { stale: !rowsStore.canRead(line.region.regionId) }]"
        :style="{ transform: `translateY(${start}px)` }"
        :aria-rowindex="index + 1"
        :aria-selected="line.kind === 'row' ? marked.has(line.id) : undefined"
        @pointerdown="preventTouchMenu"
        @mousedown="preventTextSelection"
        @contextmenu="selectForContextMenu(line, $event)"
        @click="onRowClick(line, index, $event)"
      >
        <RowCells v-if="line.kind === 'row' && columns" :pair="line.row" :columns />
        <template v-else-if="line.kind === 'row'">
          <span role="gridcell" class="key mono bold small" :title="line.row.key.text"
            ><LockMark v-if="line.row.isLocked" />{{ wholeKeys ? line.row.key.text : keyName(line.row.key) }}</span
          >
          <span role="gridcell" class="value mono small"
            ><span v-for="(token, at) in valueTokens(line.row)" :key="at" :class="{ quiet: token.isQuiet }">{{
              token.text
            }}</span></span
          >
          <span role="gridcell" class="size small numbers quiet">{{ formatBytes(line.row.valueBytes, locale) }}</span>
        </template>
        <span v-else-if="line.kind === 'region'" role="gridcell" class="heading small quiet">
          <StoreBadge v-if="leaderOf(line.region) !== undefined" :store-id="leaderOf(line.region) ?? 0" tabindex="-1" />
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
</template>

<style scoped>
.row-list {
  margin: 0 -8px;
  padding: 0 8px;
  contain: strict;
}

.row-list:focus-visible {
  outline-offset: -2px;
  border-radius: var(--radius-large);
}

/* The selected row shows the focus. */
.row-list[aria-activedescendant]:focus-visible {
  outline: none;
}

.row-list:focus-visible [aria-selected='true']::after {
  position: absolute;
  z-index: 1;
  inset: 0;
  border-radius: inherit;
  box-shadow: inset 0 0 0 2px var(--color-accent);
  content: '';
}

.line {
  position: absolute;
  inset: 0 0 auto;
  padding: 0 10px;
}

.row {
  display: grid;
  grid-template-columns: clamp(118px, 19%, 240px) minmax(0, 1fr) 64px;
  align-items: center;
  height: 31px;
  border-radius: var(--radius-large);
}

.whole .row {
  grid-template-columns: minmax(0, 2fr) minmax(0, 3fr) 64px;
}

.typed {
  margin: 0;
  padding: 0;
}

.typed .lines {
  min-width: var(--columns-width);
}

.typed .line {
  padding: 0;
}

.typed .row {
  align-items: stretch;
  grid-template-columns: var(--columns);
  border-radius: 0;
  background: var(--color-surface);
}

.typed .stale {
  color: var(--color-text-muted);
}

/* Region headings stay in view when columns scroll sideways. */
.typed .heading {
  position: sticky;
  left: 0;
  width: var(--view-width);
  padding-right: 10px;
  padding-left: 10px;
}

.row:hover {
  background: var(--color-canvas);
}

.row[aria-selected='true'] {
  background: var(--color-selected);
}

.key,
.value,
.keys {
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: pre;
}

.key {
  padding-right: var(--space-3);
}

.size,
.count {
  text-align: right;
}

.heading {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  height: 31px;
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

.quiet,
.stale .key,
.stale .value {
  color: var(--color-text-muted);
}
</style>
