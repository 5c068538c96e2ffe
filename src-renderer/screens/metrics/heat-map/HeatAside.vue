<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import EventList from '#renderer/parts/events/EventList.vue'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { entityAddress } from '#renderer/services/entity'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatPercentage, formatTime } from '#renderer/ui/format'
import IconButton from '#renderer/ui/IconButton.vue'
import {
  hasHeatMark,
  type HeatMark,
  type HeatSpot,
  type HeatSpotQuery,
} from '#tools/inspection/heat-map/common/heat-map'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import type { HeatLayout } from './heat-layout'
import { spotOfCell } from './heat-view'
import HeatMarkSign from './HeatMarkSign.vue'
import { useHeatMessages } from './use-heat-messages'

/** The heat map's side column: the selected spot's load, a guide to the map, and the period's events. */
const { layout, selected, spot } = defineProps<{
  layout: HeatLayout
  selected: HeatSpotQuery | undefined
  spot: HeatSpot | undefined
}>()
defineEmits<{ select: [HeatSpotQuery | undefined] }>()

const SHAPES = ['range', 'key', 'append', 'even'] as const

const { t, locale } = useI18n()
const router = useRouter()
const messages = useHeatMessages()
const keysText = useRegionKeysText()
const timeText = (atMs: number) => formatTime(atMs, locale.value)
const open = (regionId: number) => router.push(entityAddress({ kind: 'region', regionId }))
const spotOf = ({ row, atMs }: HeatMark) => spotOfCell(layout.map, row, layout.columnAt(atMs))

/** Returns an event's mark as a list of one, or an empty list if its keys are outside the map. */
function marksOf(event: TimelineEvent): readonly HeatMark[] {
  const distanceMs = ({ atMs }: HeatMark) => Math.abs(atMs - event.atMs)
  return layout.map.marks
    .filter(
      ({ kind, id, changeCount }) => hasHeatMark(event) && kind === event.kind && (changeCount > 1 || id === event.id),
    )
    .sort((left, right) => distanceMs(left) - distanceMs(right))
    .slice(0, 1)
}

const spotKeysText = computed(() => {
  const [firstRow, lastRow] = (selected && layout.rowsOf(selected.keys)) ?? []
  if (firstRow !== undefined && firstRow === lastRow && layout.map.rows[firstRow]?.isHotKey)
    return messages.keysOfRow(layout.map, firstRow)
  const { startLabel: from = '', endLabel: to = '', regionId, regionCount = 0 } = spot ?? {}
  if (from !== '' || to !== '') return keysText({ from, to }, 'sentence')
  return regionId === undefined ? '' : messages.regionsText(regionId, regionCount)
})
const marks = computed(() => [...layout.map.marks].reverse())
const selectedMarks = computed(() => marks.value.filter((mark) => layout.isMarkInSpot(mark, selected)))
/** The spot's rates. Zeros are hidden beside a mark: they describe the cell, but would seem to mean its region. */
const figures = computed(() => spot?.figures.filter(({ count }) => count > 0 || selectedMarks.value.length === 0) ?? [])
const isLocalCluster = computed(() => layout.map.source === 'own')
const hasSharedRows = computed(() => layout.map.rows.some(({ regionCount }) => regionCount > 1))
</script>

<template>
  <div class="side column gap-4 shrinkable">
    <div aria-live="polite">
      <section v-if="selected && spot" class="spot canvas stack gap-2">
        <header class="flex spread gap-2">
          <div class="breaks">
            <h3>{{ spot.tableName || t('heatMap.noTable') }}</h3>
            <p>{{ spotKeysText }}</p>
            <p class="quiet small numbers">
              {{ t('metrics.range', { from: timeText(selected.fromMs), to: timeText(selected.toMs) }) }}
            </p>
          </div>
          <IconButton :label="t('heatMap.deselect')" :icon="X" @click="$emit('select', undefined)" />
        </header>
        <p v-if="!layout.boxOf(selected)" class="medium">{{ t('heatMap.outside') }}</p>
        <p v-for="(mark, at) in selectedMarks" :key="at" class="breaks medium">{{ messages.mark(mark) }}</p>
        <p v-for="{ measure, perSecond, share } in figures" :key="measure" class="stack numbers">
          <strong class="text-large">{{
            messages.rate(measure, spot.isIncomplete && perSecond === 0 ? -1 : perSecond)
          }}</strong>
          <span v-if="share > 0" class="quiet small">{{
            t('heatMap.share', { share: formatPercentage(share, locale) })
          }}</span>
        </p>
        <p v-if="spot.isEstimate && figures.length > 0" class="quiet small">{{ t('heatMap.estimate') }}</p>
        <p v-if="spot.isIncomplete" class="quiet small">{{ t('heatMap.incomplete') }}</p>
        <p v-if="spot.regionCount > 1" class="quiet small">
          {{ t('heatMap.sumOf', { count: messages.formatNumber(spot.regionCount) }) }}
        </p>
        <p v-if="spot.regionId === undefined" class="quiet small">{{ t('heatMap.gone') }}</p>
        <p v-else>
          <ActionButton @click="open(spot.regionId)">{{ t('heatMap.open', { region: spot.regionId }) }}</ActionButton>
        </p>
      </section>
    </div>
    <details>
      <summary class="bold">{{ t('heatMap.howToRead') }}</summary>
      <div class="reading stack gap-2 small">
        <p class="quiet">{{ t('heatMap.reading') }}</p>
        <p v-for="shape in isLocalCluster ? SHAPES : []" :key="shape" class="row gap-3">
          <i class="rigid" :class="shape" />{{ t(`heatMap.shape.${shape}`) }}
        </p>
        <p v-if="isLocalCluster && !hasSharedRows" class="quiet">{{ t('heatMap.ownRows') }}</p>
        <p class="quiet mouse">{{ t('heatMap.mouse') }}</p>
        <p class="quiet touch">{{ t('heatMap.touch') }}</p>
      </div>
    </details>
    <slot />
    <section class="stack gap-2">
      <h3>{{ t('history.list.title') }}</h3>
      <EventList
        v-slot="{ event }"
        class="changes scroll small"
        :since-ms="layout.fromMs"
        :until-ms="layout.map.untilMs"
      >
        <button
          v-for="mark in marksOf(event)"
          :key="mark.kind"
          type="button"
          class="flex"
          :title="t('heatMap.showOnMap')"
          :aria-label="t('heatMap.showOnMap')"
          @click="$emit('select', spotOf(mark))"
        >
          <HeatMarkSign :kind="mark.kind" />
        </button>
      </EventList>
    </section>
  </div>
</template>

<style scoped>
.side > div:empty {
  margin-bottom: calc(-1 * var(--space-4));
}

.spot {
  padding: 14px 16px;
}

summary {
  padding-block: 6px;
  cursor: pointer;
}

.reading {
  margin-top: var(--space-1);
}

i {
  --none: var(--color-heat-none);

  width: 40px;
  height: 26px;
  box-shadow: 0 0 0 1px var(--color-line);
}

.range {
  background: linear-gradient(var(--none) 35%, var(--color-heat-5) 0 68%, var(--none) 0);
}

.key {
  background: linear-gradient(var(--none) 12px, var(--color-heat-6) 0 14px, var(--none) 0);
}

.append {
  background: linear-gradient(to top right, var(--none) 43%, var(--color-heat-5) 45% 55%, var(--none) 57%);
}

.even {
  background: var(--color-heat-3);
}

.changes {
  max-height: max(260px, 100vh - 340px);
}

.changes button {
  padding: 2px;
  border-radius: 50%;
  outline-offset: -2px;
}

.changes button:hover {
  background: var(--color-hover);
}

.touch {
  display: none;
}

/* Below the map, the selection would be out of view. The newest columns, on the right, stay free. */
@media (max-width: 959px) {
  .spot {
    position: fixed;
    z-index: 2;
    inset: auto auto var(--space-5) 72px;
    width: 264px;
    background: var(--color-raised);
    box-shadow: var(--shadow-raised);
  }
}

@media (max-width: 599px) {
  .spot {
    inset: auto var(--space-2) var(--space-2);
    width: auto;
  }
}

@media (pointer: coarse) {
  .touch {
    display: block;
  }

  .mouse {
    display: none;
  }
}
</style>
