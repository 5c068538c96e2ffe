<script setup lang="ts">
import { useDevicePixelRatio, useElementSize, useMutationObserver } from '@vueuse/core'
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatTime } from '#renderer/ui/format'
import { hasHeatMark, type HeatMark, type HeatSpotQuery } from '#tools/inspection/heat-map/common/heat-map'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import ChartMarks from '../ChartMarks.vue'
import type { HeatBox, HeatLayout } from './heat-layout'
import { neighbourSpot, type HeatNavigator } from './heat-navigator'
import { drawHeat } from './heat-scale'
import { spotOfCell, type HeatZoom } from './heat-view'
import HeatMarkSign from './HeatMarkSign.vue'
import { useHeatGestures, type HeatPoint } from './use-heat-gestures'
import { useHeatMessages } from './use-heat-messages'

/** Draws the heat map's cells, axes and marks. The slot overlays the cells. */
const { layout, events, moves, top, zoom, selected } = defineProps<{
  layout: HeatLayout
  /** The events, newest first. */
  events: readonly TimelineEvent[]
  moves: HeatNavigator
  /** The value that gets the strongest colour. */
  top: number
  zoom: HeatZoom
  selected: HeatSpotQuery | undefined
}>()
const emit = defineEmits<{ zoom: [HeatZoom]; select: [HeatSpotQuery | undefined] }>()

const MARK_PX = 12
/** The number of trailing characters that a truncated label keeps. Sequential keys differ only at the end. */
const LABEL_TAIL_LENGTH = 5
const ARROWS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
}

const { t, locale } = useI18n()
const messages = useHeatMessages()
const canvas = useTemplateRef<HTMLCanvasElement>('canvas')
const { width, height } = useElementSize(canvas)
const { pixelRatio } = useDevicePixelRatio()
const zoomTo = (newZoom: HeatZoom | undefined) => newZoom && emit('zoom', newZoom)
const { hoveredPoint, draggedBox, listeners } = useHeatGestures({
  heatNavigator: () => moves,
  zoom: zoomTo,
  pick: (point) => emit('select', hitTest(point).spot),
})

const draw = () => canvas.value && drawHeat(canvas.value, layout, top)
watch([() => layout, () => top, width, height, pixelRatio], draw, { flush: 'post' })
useMutationObserver(document.documentElement, draw, { attributeFilter: ['data-theme'] })

const percent = (fraction: number) => `${fraction * 100}%`
const positionStyle = (x: number, y: number) => ({ left: percent(x), top: percent(y) })
const boxStyle = (box: HeatBox) => ({
  ...positionStyle(box.left, box.top),
  width: percent(box.right - box.left),
  height: percent(box.bottom - box.top),
})
const markY = ({ kind, row }: HeatMark) => (kind === 'split' || kind === 'merged' ? layout.y(row) : layout.middle(row))
const time = (atMs: number) => formatTime(atMs, locale.value)

/** The events drawn as lines across the map. The others get a symbol at their keys. */
const lineEvents = computed(() => events.filter((event) => !hasHeatMark(event)))
const borders = computed(() => layout.borders())
/** The x positions of a remote cluster's column borders, which a steady load would otherwise hide. */
const columnBorders = computed(() => {
  const { source, columns } = layout.map
  return source === 'remote' && columns.length <= 30 ? columns.slice(1).map(({ fromMs }) => layout.x(fromMs)) : []
})
const selectedBox = computed(() => selected && layout.boxOf(selected))
const hotKeys = computed(() => {
  const rows = layout.map.rows.flatMap(({ isHotKey }, row) => (isHotKey ? row : []))
  return rows
    .filter((row, index) => index === 0 || (layout.y(row) - layout.y(rows[index - 1] ?? 0)) * height.value > 24)
    .map((row) => ({ row, x: layout.busyUntil(row) }))
})
const tip = computed(() => {
  const point = hoveredPoint.value
  if (point === undefined || draggedBox.value !== undefined) return undefined
  const target = hitTest(point)
  const translate = `${point.x > 0.6 ? 'calc(-100% - 12px)' : '12px'} ${point.y > 0.7 ? 'calc(-100% - 12px)' : '12px'}`
  return target.spot && { ...target, atMs: target.spot.toMs, style: { ...positionStyle(point.x, point.y), translate } }
})

/** Returns the mark or cell at a point. A nearby mark takes priority over the cell. */
function hitTest({ x, y }: HeatPoint) {
  const mark = layout.map.marks.find(
    (each) => Math.hypot((layout.x(each.atMs) - x) * width.value, (markY(each) - y) * height.value) <= MARK_PX,
  )
  const row = mark?.row ?? layout.rowAt(y)
  const column = layout.columnAt(mark?.atMs ?? layout.timeAt(x))
  const isShared = mark === undefined && (layout.map.rows[row]?.regionCount ?? 1) > 1
  return { mark, row, isShared, value: layout.value(row, column), spot: spotOfCell(layout.map, row, column) }
}

function onArrow([right, down]: readonly [number, number], movesMap: boolean): void {
  const nextSpot = movesMap ? undefined : neighbourSpot(layout, selected, [right, down])
  if (nextSpot !== undefined) emit('select', nextSpot)
  else zoomTo(right === 0 ? moves.panKeys(down < 0 ? 'above' : 'below') : moves.panTime(right / 2))
}

function onKey(event: KeyboardEvent): void {
  if (event.ctrlKey || event.metaKey || event.altKey) return
  const arrow = ARROWS[event.key]
  const box = selectedBox.value
  if (arrow !== undefined) onArrow(arrow, event.shiftKey)
  else if (event.key === '+' || event.key === '=') {
    zoomTo(moves.zoomIn(box ? (box.top + box.bottom) / 2 : layout.middle(layout.busiestRow())))
  } else if (event.key === '-') zoomTo(moves.zoomOut())
  else if (event.key === '0' || event.key === 'Home') zoomTo({})
  else if (event.key === 'Escape' && selected !== undefined) emit('select', undefined)
  else return
  event.preventDefault()
}
</script>

<template>
  <div class="picture stack small">
    <div class="keys relative" aria-hidden="true">
      <span
        v-for="{ id, text = '', group, isBusy, y } in layout.labels(height || 400)"
        :key="id"
        class="one-line"
        :class="group === undefined ? 'key flex quiet' : isBusy ? 'heavy' : 'medium quiet'"
        :style="{ top: percent(y) }"
      >
        <template v-if="group === undefined">
          <span class="one-line">{{ Array.from(text).slice(0, -LABEL_TAIL_LENGTH).join('') }}</span>
          <span class="rigid">{{ Array.from(text).slice(-LABEL_TAIL_LENGTH).join('') }}</span>
        </template>
        <template v-else>{{ messages.table(layout.map.groups[group]) }}</template>
      </span>
    </div>
    <div class="relative">
      <div
        class="cells"
        :class="{ zoomed: zoom.keys }"
        role="application"
        tabindex="0"
        :aria-label="t('heatMap.picture')"
        v-on="listeners"
        @keydown="onKey"
      >
        <canvas
          ref="canvas"
          class="full-width full-height as-block"
          :width="Math.round(width * pixelRatio)"
          :height="Math.round(height * pixelRatio)"
        />
        <div aria-hidden="true">
          <b v-for="x in columnBorders" :key="x" :style="positionStyle(x, 0)" />
          <i v-for="row in borders.regions" :key="row" class="region" :style="positionStyle(0, layout.y(row))" />
          <i v-for="row in borders.tables" :key="-row" class="table" :style="positionStyle(0, layout.y(row))" />
          <span
            v-for="{ row, x } in hotKeys"
            :key="row"
            class="hot flex gap-1 medium"
            :class="{ leftward: x > 0.5 }"
            :style="positionStyle(x, layout.middle(row))"
          >
            <span>↑</span><span class="one-line">{{ messages.keysOfRow(layout.map, row) }}</span>
          </span>
          <span v-if="selectedBox" class="selected" :style="boxStyle(selectedBox)" />
          <HeatMarkSign
            v-for="(mark, index) in layout.map.marks"
            :key="index"
            class="mark"
            :class="{ chosen: layout.isMarkInSpot(mark, selected) }"
            :kind="mark.kind"
            :style="positionStyle(layout.x(mark.atMs), markY(mark))"
          />
          <span v-if="draggedBox" class="dragged" :style="boxStyle(draggedBox)" />
          <div v-if="tip" class="tip breaks" :style="tip.style">
            <strong>{{ tip.mark ? messages.mark(tip.mark) : messages.rate(layout.map.measure, tip.value) }}</strong>
            <p v-if="tip.isShared">{{ messages.regionOfRow(layout.map, tip.row) }}</p>
            <p>{{ messages.tableOfRow(layout.map, tip.row) }} · {{ messages.keysOfRow(layout.map, tip.row) }}</p>
            <p class="quiet numbers">{{ time(tip.mark?.atMs ?? tip.atMs) }}</p>
          </div>
        </div>
      </div>
      <ChartMarks
        class="lines"
        :events="lineEvents"
        :shown="{ fromMs: layout.fromMs, toMs: layout.map.untilMs }"
        :width-px="width"
        has-labels
      />
      <slot />
    </div>
    <div class="spans relative quiet numbers" aria-hidden="true">
      <span
        v-for="span in layout.regionSpans(height || 400)"
        :key="span.regionId"
        class="row one-line"
        :style="{ top: percent(span.top), bottom: percent(1 - span.bottom) }"
      >
        R{{ span.regionId }}
      </span>
    </div>
    <span class="corner quiet one-line" aria-hidden="true">{{ t('heatMap.axes') }}</span>
    <div class="times relative quiet numbers" aria-hidden="true">
      <span v-for="atMs in layout.ticks(width)" :key="atMs" class="tick" :style="{ left: percent(layout.x(atMs)) }">
        {{ time(atMs) }}
      </span>
      <span class="end medium">
        {{ zoom.untilMs === undefined && layout.map.source === 'own' ? t('heatMap.now') : time(layout.map.untilMs) }}
      </span>
    </div>
  </div>
</template>

<style scoped>
.picture {
  grid-template: clamp(300px, min(100vh - 356px, 110vw), 900px) 24px / clamp(84px, 13%, 180px) minmax(0, 1fr) 56px;
  margin-top: 26px;
}

.picture .lines {
  --ground-of-marks: var(--color-surface);

  inset: -20px 0 0;
}

.keys > span,
.times span,
.cells,
.cells div > :not(strong, p) {
  position: absolute;
}

.keys > span {
  right: 0;
  left: 0;
  padding-right: var(--space-2);
  background: linear-gradient(var(--color-line-strong) 0 0) top right / 5px 1px no-repeat;
  line-height: 16px;
}

.spans span {
  position: absolute;
  right: 0;
  left: 4px;
  margin-block: 2px;
  padding-left: 5px;
  border-left: 2px solid var(--color-line-strong);
}

.key {
  justify-content: flex-end;
}

.key span {
  white-space: pre;
}

.cells {
  inset: 0;
  background: var(--heat-unknown);
  box-shadow: 0 0 0 1px var(--color-line);
  cursor: crosshair;
  touch-action: pan-y;
  user-select: none;
}

.zoomed {
  touch-action: none;
}

i {
  right: 0;
  border-top: 1px solid var(--color-line-strong);
}

b {
  bottom: 0;
  border-left: 1px solid var(--color-surface);
}

.region {
  border-top-style: dashed;
  opacity: 0.6;
}

.hot {
  width: max-content;
  max-width: 50%;
  padding: 0 var(--space-2);
  border-radius: 10px;
  background: var(--color-raised);
  box-shadow: 0 0 0 1px var(--color-line-strong);
  translate: -16px 6px;
}

.leftward {
  flex-direction: row-reverse;
  translate: -100% 6px;
}

.mark {
  translate: -50% -50%;
}

.selected,
.chosen {
  box-shadow:
    0 0 0 1px var(--color-surface),
    0 0 0 3px var(--color-accent),
    0 0 0 4px var(--color-surface);
}

.dragged {
  border: 1px solid var(--color-accent);
  background: color-mix(in srgb, var(--color-accent) 20%, transparent);
}

.tip {
  z-index: 1;
  width: max-content;
  max-width: min(300px, 55%);
  padding: var(--space-2) var(--space-3);
  border-radius: var(--radius-large);
  background: var(--color-raised);
  box-shadow: var(--shadow-raised);
  pointer-events: none;
}

.corner,
.times {
  padding-top: var(--space-1);
}

.tick {
  translate: -50%;
}

.end {
  right: 0;
  color: var(--color-text);
}

@media (max-width: 599px) {
  .picture {
    grid-template-columns: 84px minmax(0, 1fr);
  }

  .spans {
    display: none;
  }
}
</style>
