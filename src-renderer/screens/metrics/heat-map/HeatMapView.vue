<script setup lang="ts">
import { ChevronDown, ChevronLeft, ChevronRight, ChevronUp, ZoomIn, ZoomOut } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEvents } from '#renderer/parts/events/use-events'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import WriteLoadMenu from '#renderer/parts/requests/WriteLoadMenu.vue'
import { useHostNowMs } from '#renderer/services/host-age'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { formatAge } from '#renderer/ui/format'
import PictureOrTable from '#renderer/ui/grid/PictureOrTable.vue'
import IconButton from '#renderer/ui/IconButton.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { UNKNOWN_HEAT } from '#tools/inspection/heat-map/common/heat-map'
import { HeatLayout } from './heat-layout'
import { HeatNavigator } from './heat-navigator'
import { isHeatZoomed } from './heat-view'
import HeatAside from './HeatAside.vue'
import HeatLegend from './HeatLegend.vue'
import HeatPicture from './HeatPicture.vue'
import HeatSummary from './HeatSummary.vue'
import HeatTable from './HeatTable.vue'
import { useHeatMap } from './use-heat-map'

/** The heat map on the Metrics screen, which shows which keys are busy. */
const { minutes } = defineProps<{ minutes: number }>()

/** The number of writes below which no key counts as busy. Filling the example table takes fewer. */
const MIN_WRITES = 30

const { t, locale } = useI18n()
const session = useSessionStore()
const { events } = useEvents()
const nowMs = useHostNowMs()
const {
  map,
  scaleTop: top,
  error,
  loadMap,
  measure,
  zoom,
  shownZoom,
  isZoomed,
  selectedSpot: selected,
  spot,
  spotError,
  zoomTo,
  select,
} = useHeatMap(() => minutes * 60_000)

const layout = computed(() => map.value && new HeatLayout(map.value))
const moves = computed(() => {
  if (layout.value === undefined) return undefined
  const { untilMs, ageMs = 0 } = layout.value.map
  return new HeatNavigator(layout.value, zoom.value, zoom.value.untilMs === undefined ? untilMs : nowMs.value - ageMs)
})
const measureOptions = computed(() =>
  (['writes', 'reads'] as const).map((value) => ({ value, label: t(`heatMap.measure.${value}`) })),
)
const zoomButtons = computed(() => {
  if (layout.value === undefined || moves.value === undefined) return []
  const row = (selected.value && layout.value.rowsOf(selected.value.keys)?.[0]) ?? layout.value.busiestRow()
  return [
    { id: 'closer', icon: ZoomIn, next: moves.value.zoomIn(layout.value.middle(row)) },
    { id: 'wider', icon: ZoomOut, next: moves.value.zoomOut() },
    { id: 'above', icon: ChevronUp, next: moves.value.panKeys('above') },
    { id: 'below', icon: ChevronDown, next: moves.value.panKeys('below') },
    { id: 'earlier', icon: ChevronLeft, next: moves.value.panTime(-0.5) },
    { id: 'later', icon: ChevronRight, next: moves.value.panTime(0.5) },
  ] as const
})
/** The reason why the map is empty, or undefined if there is something to draw. */
const emptyReason = computed(() => {
  if (map.value === undefined || isHeatZoomed(shownZoom.value) || map.value.marks.length > 0) return undefined
  const { measure: shownMeasure, totals, most, columns } = map.value
  if (shownMeasure === 'writes') return totals.count < MIN_WRITES && !session.view?.writeLoad ? shownMeasure : undefined
  if (shownMeasure === 'entries' && columns.length === 0) return 'waiting'
  // Draw a map with unknown cells, because only the map can show which ones they are.
  return most > 0 || map.value.cells.includes(UNKNOWN_HEAT) ? undefined : shownMeasure
})
const ageText = (ms: number) => formatAge(ms, locale.value)
</script>

<template>
  <ErrorCard v-if="!map && error" :error :retry="loadMap" />
  <LoadingNote v-else-if="!map || !layout || !moves" :text="t('heatMap.loading')" />
  <EmptyState v-else-if="map.source === 'none'" :title="t('heatMap.noMap.title')" :text="t('heatMap.noMap.text')" />
  <div v-else class="busy-keys stack gap-4">
    <header class="top all-columns">
      <div class="row wrap spread gap-2">
        <p class="quiet">{{ t('heatMap.question') }}</p>
        <WriteLoadMenu />
      </div>
      <HeatSummary :map :is-zoomed="shownZoom.keys !== undefined" />
    </header>
    <div class="map shrinkable">
      <PictureOrTable :label="t('heatMap.title')">
        <template #title>
          <div class="tools row wrap grow gap-2">
            <SegmentedControl
              v-if="map.source === 'own'"
              v-model="measure"
              :label="t('heatMap.measure.label')"
              :options="measureOptions"
            />
            <span class="row">
              <IconButton
                v-for="{ id, icon, next } in zoomButtons"
                :key="id"
                :label="t(`heatMap.move.${id}`)"
                :icon
                :size="16"
                :aria-disabled="!next"
                @click="next && zoomTo(next)"
              />
            </span>
            <ActionButton v-if="isZoomed" @click="zoomTo({})">{{ t('heatMap.everything') }}</ActionButton>
          </div>
        </template>
        <template #picture>
          <HeatPicture :layout :events :moves :top :zoom="shownZoom" :selected @zoom="zoomTo" @select="select">
            <EmptyState
              v-if="emptyReason"
              class="invitation overlay"
              :title="t(`heatMap.empty.${emptyReason}.title`)"
              :text="t(`heatMap.empty.${emptyReason}.text`, { interval: ageText(map.intervalMs) })"
            >
              <WriteLoadMenu v-if="emptyReason === 'writes'" />
            </EmptyState>
          </HeatPicture>
          <HeatLegend :map :top />
        </template>
        <template #table><HeatTable :layout @select="select" /></template>
      </PictureOrTable>
      <ErrorCard v-if="error" :error :retry="loadMap" />
      <ErrorCard v-else-if="spotError" :error="spotError" />
    </div>
    <HeatAside :layout :selected="spot?.query" :spot="spotError ? undefined : spot?.stats" @select="select">
      <p v-if="map.source === 'remote'" class="note small">
        {{ t('heatMap.remote', { interval: ageText(map.intervalMs) }) }}
        {{ map.ageMs === undefined ? '' : t('heatMap.age', { age: ageText(map.ageMs) }) }}
      </p>
      <p v-if="map.rows.some(({ regionCount }) => regionCount > 1)" class="small quiet">
        {{ t('heatMap.sharedRows') }}
        {{ map.groups.some(({ tableCount }) => tableCount > 1) ? t('heatMap.sharedTables') : '' }}
      </p>
    </HeatAside>
  </div>
</template>

<style scoped>
.busy-keys {
  grid-template-columns: minmax(0, 1fr) 264px;
  column-gap: var(--space-6);
}

.top > div {
  margin-bottom: var(--space-1);
}

.top > div,
.tools {
  min-height: 32px;
}

.icon-button {
  width: 28px;
  height: 28px;
}

[aria-disabled='true'] {
  opacity: 0.35;
}

.invitation {
  background: var(--color-canvas);
}

@media (max-width: 959px) {
  .busy-keys {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
