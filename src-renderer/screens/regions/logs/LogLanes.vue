<script setup lang="ts">
import { useElementSize } from '@vueuse/core'
import { computed, useId, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { hasRow, useEntryMessages } from '#renderer/services/messages/entry-messages'
import { formatCount } from '#renderer/ui/format'
import { termBands, type EntryState, type ReplicaWithLog, type SelectedEntry } from './compare-logs'
import { useLogCaptions } from './use-log-captions'
import { useLogView } from './use-log-view'
import type { RegionLogs } from './use-region-logs'

/** Draws the Raft logs of a region, one lane per store, aligned by index. */
const { region, selected } = defineProps<{ region: RegionLogs; selected: SelectedEntry | undefined }>()
const emit = defineEmits<{ select: [entry: SelectedEntry]; open: [] }>()

const NAME_COLUMN_PX = 118
/** The additional width for the ids of DingoDB's stores, which are longer than `S1`. */
const LONG_NAME_PX = 40

const { t, locale } = useI18n()
const nameColumnPx = computed(
  () => NAME_COLUMN_PX + (region.comparison.value.replicas.some(({ name }) => name.length > 3) ? LONG_NAME_PX : 0),
)
const id = useId()
const entryMessages = useEntryMessages()
const { roleOf, noteOf } = useLogCaptions(region)
const { width } = useElementSize(useTemplateRef<HTMLElement>('lanes'))
const { fullRange, columnCount, visibleRange, maxStartIndex, moveTo, reveal, onWheel } = useLogView(
  region,
  () => width.value - nameColumnPx.value,
)
const visibleIndexes = computed(() =>
  Array.from(
    { length: visibleRange.value.last - visibleRange.value.first + 1 },
    (_, offset) => visibleRange.value.first + offset,
  ),
)
const comparison = computed(() => region.comparison.value)
const bands = computed(() => termBands(comparison.value, visibleRange.value, region.entryAt))
const committedColumns = computed(() => comparison.value.committedIndex - visibleRange.value.first + 1)
const columnOf = (index: number) => index - visibleRange.value.first + 2

interface Cell {
  readonly index: number
  readonly span: number
  readonly state: EntryState
  /** The entry's key or, for an internal entry, its kind. */
  readonly text: string
  readonly value?: string | undefined
  readonly title: string
  readonly fill: string | undefined
  readonly isKey: boolean
}

const lanes = computed(() => comparison.value.replicas.map((replica) => ({ replica, cells: cellsOf(replica) })))

/** Returns a replica's visible cells. All compacted entries share one cell, which represents the snapshot. */
function cellsOf(replica: ReplicaWithLog): readonly Cell[] {
  const compactedCount = Math.min(replica.firstIndex - 1, visibleRange.value.last) - visibleRange.value.first + 1
  const cells = visibleIndexes.value.slice(Math.max(0, compactedCount)).map((index) => cellOf(replica, index))
  if (compactedCount <= 0 || replica.lastIndex === 0) return cells
  const title = t('regions.logs.inSnapshot', { last: formatCount(replica.firstIndex - 1, locale.value) })
  const { first } = visibleRange.value
  return [
    { index: first, span: compactedCount, state: 'snapshot', text: title, title, fill: undefined, isKey: false },
    ...cells,
  ]
}

function cellOf(replica: ReplicaWithLog, index: number): Cell {
  const state = comparison.value.stateOf(replica, index)
  const entry = region.entryAt(replica.storeId, index)
  const isKey = entry !== undefined && hasRow(entry)
  const term = entry === undefined ? '' : t('regions.term', { term: entry.term })
  return {
    index,
    span: 1,
    state,
    text: (isKey ? entry.key : entry && entryMessages.kindName(entry)) ?? '',
    value: isKey ? entry.value : undefined,
    title: [entry ? entryMessages.describeEntry(entry) : String(index), term, t(`regions.entryState.${state}`)]
      .filter(Boolean)
      .join(', '),
    fill: entry && `var(--color-term-${1 + (entry.term % 2)})`,
    isKey,
  }
}

const cellId = ({ storeId }: ReplicaWithLog, { index }: Cell) => `${id}-${storeId}-${index}`
const isSelected = ({ storeId }: ReplicaWithLog, { index, span }: Cell) =>
  selected?.storeId === storeId && selected.index >= index && selected.index < index + span
const activeCellId = computed(() => {
  const lane = lanes.value.find(({ replica }) => replica.storeId === selected?.storeId)
  const cell = lane?.cells.find((each) => isSelected(lane.replica, each))
  return lane && cell && cellId(lane.replica, cell)
})

function onKey(event: KeyboardEvent): void {
  if (selected === undefined || event.ctrlKey || event.metaKey || event.altKey) return
  const { index } = selected
  const laneIndex = lanes.value.findIndex(({ replica }) => replica.storeId === selected.storeId)
  const moves: Record<string, readonly [lane: number, index: number]> = {
    ArrowRight: [laneIndex, index + 1],
    ArrowLeft: [laneIndex, index - 1],
    ArrowDown: [laneIndex + 1, index],
    ArrowUp: [laneIndex - 1, index],
    PageDown: [laneIndex, index + columnCount.value],
    PageUp: [laneIndex, index - columnCount.value],
    Home: [laneIndex, fullRange.value.first],
    End: [laneIndex, fullRange.value.last],
  }
  const move = moves[event.key]
  if (move !== undefined) {
    const targetLane = lanes.value[Math.max(0, Math.min(lanes.value.length - 1, move[0]))]
    const targetIndex = Math.max(fullRange.value.first, Math.min(fullRange.value.last, move[1]))
    if (targetLane !== undefined) emit('select', { storeId: targetLane.replica.storeId, index: targetIndex })
  } else if (event.key === 'Enter') emit('open')
  else return
  event.preventDefault()
}

watch(
  () => selected?.index,
  (index) => index !== undefined && reveal(index),
  { immediate: true },
)
</script>

<template>
  <div class="logs canvas">
    <div
      ref="lanes"
      class="lanes relative"
      role="grid"
      tabindex="0"
      :aria-label="t('regions.logs.label')"
      :aria-colcount="fullRange.last - fullRange.first + 2"
      :aria-rowcount="lanes.length"
      :aria-activedescendant="activeCellId"
      :style="{ '--name-width': `${nameColumnPx}px`, '--columns': columnCount, '--committed': committedColumns }"
      @keydown="onKey"
      @wheel="onWheel"
    >
      <div class="line bands bold" aria-hidden="true">
        <span
          v-for="band in bands"
          :key="band.first"
          class="stack clipped nowrap"
          :style="{
            gridColumn: `${columnOf(band.first)} / ${columnOf(band.last) + 1}`,
            background: `var(--color-term-${1 + (band.term % 2)})`,
          }"
          >{{ t('regions.term', { term: band.term }) }}</span
        >
      </div>
      <div class="line indexes quiet numbers" aria-hidden="true">
        <span v-for="index in visibleIndexes" :key="index" :style="{ gridColumn: columnOf(index) }">{{
          formatCount(index, locale)
        }}</span>
      </div>
      <div
        v-for="{ replica, cells } in lanes"
        :key="replica.storeId"
        class="line lane"
        role="row"
        :class="{ silent: replica.silentSinceMs !== undefined }"
      >
        <div class="who row gap-2 nowrap shrinkable" role="rowheader">
          <StoreBadge :store-id="replica.storeId" is-past tabindex="-1" />
          <div>
            <strong class="as-block">{{ roleOf(replica) }}</strong>
            <small class="quiet">{{ noteOf(replica) }}</small>
          </div>
        </div>
        <div
          v-for="cell in cells"
          :id="cellId(replica, cell)"
          :key="cell.index"
          role="gridcell"
          class="cell stack clipped nowrap"
          :class="[cell.state, { key: cell.isKey, selected: isSelected(replica, cell) }]"
          :style="{ gridColumn: `${columnOf(cell.index)} / span ${cell.span}`, '--fill': cell.fill }"
          :aria-colindex="cell.index - fullRange.first + 2"
          :aria-selected="isSelected(replica, cell)"
          :title="cell.title"
          @click="emit('select', { storeId: replica.storeId, index: cell.index })"
        >
          <span class="clipped">{{ cell.text }}</span>
          <small v-if="cell.value" class="clipped">{{ cell.value }}</small>
        </div>
      </div>
      <div v-if="committedColumns >= 1 && committedColumns <= columnCount" class="boundary" aria-hidden="true">
        <span class="nowrap bold">{{ t('regions.logs.committed') }}</span>
      </div>
    </div>
    <input
      v-if="maxStartIndex > fullRange.first"
      class="position"
      type="range"
      :style="{ '--visible': `${(width * columnCount) / (fullRange.last - fullRange.first + 1)}px` }"
      tabindex="-1"
      :aria-label="t('regions.logs.position')"
      :min="fullRange.first"
      :max="maxStartIndex"
      :value="visibleRange.first"
      @input="moveTo(($event.target as HTMLInputElement).valueAsNumber)"
    />
  </div>
</template>

<style scoped>
.logs {
  padding: 14px 22px 20px 18px;
}

.lanes {
  border-radius: var(--radius-large);
}

.lanes:focus-visible {
  outline-offset: 6px;
}

.line {
  display: grid;
  grid-template-columns: var(--name-width) repeat(var(--columns), minmax(0, 1fr));
  gap: 8px;
}

.bands {
  height: 22px;
  margin-bottom: 6px;
  font-size: max(11.5px, var(--text-least));
}

.bands span,
.cell {
  place-items: center;
  min-width: 0;
}

.bands span {
  border-radius: var(--radius);
}

.indexes {
  height: 20px;
  font-size: max(11px, var(--text-least));
  text-align: center;
}

.lane {
  align-items: center;
  margin-top: 20px;
}

.who {
  font-size: 12.5px;
  line-height: 17px;
}

.who small {
  display: block;
  font-size: max(11px, var(--text-least));
  line-height: 14px;
}

.who :deep(.store-mark) {
  min-width: 34px;
  height: 28px;
  font-size: 14px;
}

.silent {
  color: var(--color-stale);
}

.silent .who :deep(.store-mark) {
  --hue: var(--color-stale) !important;
  --hue-soft: var(--color-hover) !important;
}

.cell {
  height: 56px;
  padding: 0 2px;
  border-radius: var(--radius-large);
  background: var(--fill);
  color: var(--color-text-muted);
  font-size: max(11px, var(--text-least));
  line-height: 15px;
}

.cell > * {
  max-width: 100%;
  font-size: inherit;
  text-overflow: ellipsis;
}

.key {
  align-content: center;
}

.key span {
  color: var(--color-text);
  font-weight: 620;
}

.silent .cell {
  background: color-mix(in srgb, var(--fill, transparent) 40%, transparent);
  color: var(--color-stale);
}

.cell.pending,
.cell.undecided {
  border: 1.5px dashed var(--color-line-strong);
  background: none;
}

.cell.missing {
  border: 1.5px dotted color-mix(in srgb, var(--color-line-strong) 40%, transparent);
}

.cell.replaced {
  background: repeating-linear-gradient(-45deg, var(--fill) 0 4px, transparent 4px 8px);
  color: var(--color-stale);
  text-decoration: line-through;
}

.cell.snapshot {
  border: 1px dashed color-mix(in srgb, var(--color-line-strong) 60%, transparent);
  line-height: 14px;
  text-align: center;
  white-space: normal;
}

.cell.selected {
  outline: 2px solid var(--color-accent);
  outline-offset: -2px;
  color: var(--color-text);
}

.boundary {
  position: absolute;
  top: 50px;
  bottom: -4px;
  left: calc(var(--name-width) + 3px + (100% - var(--name-width)) * var(--committed) / var(--columns));
  width: 2px;
  border-radius: 1px;
  background: var(--color-line-strong);
  pointer-events: none;
}

.boundary span {
  position: absolute;
  top: -2px;
  right: 4px;
  padding: 0 3px;
  background: var(--color-canvas);
  font-size: max(11px, var(--text-least));
  line-height: 14px;
}

.position {
  display: block;
  width: calc(100% - 126px);
  height: 8px;
  margin: 14px 0 -6px 126px;
  appearance: none;
  background: none;
}

/* Like the thumb of a scroll bar. */
.position::-webkit-slider-thumb {
  width: max(32px, var(--visible));
  height: 6px;
  border-radius: 3px;
  appearance: none;
  background: color-mix(in srgb, var(--color-line-strong) 50%, transparent);
}

.position:hover::-webkit-slider-thumb {
  background: var(--color-line-strong);
}
</style>
