<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '#base/collections'
import { formatTime } from '#renderer/ui/format'
import type { HeatSpotQuery } from '#tools/inspection/heat-map/common/heat-map'
import type { HeatLayout } from './heat-layout'
import { spotOfCell } from './heat-view'
import { useHeatMessages } from './use-heat-messages'

/** The rows of the map, busiest first, for screen readers and for copying. A row's button selects its busiest moment. */
const { layout } = defineProps<{ layout: HeatLayout }>()
defineEmits<{ select: [HeatSpotQuery | undefined] }>()

const HEADS = ['table', 'keys', 'region', 'latest', 'average', 'most', 'mostAt'] as const

const { t, locale } = useI18n()
const messages = useHeatMessages()
const formatCell = (value: number) => (value >= 0 ? messages.formatNumber(value) : t('heatMap.unknown'))

const rowsInKeyOrder = computed(() => {
  const { map } = layout
  return map.rows.map(({ start }, row) => {
    const values = map.columns.map((_column, column) => layout.value(row, column))
    let sum = 0
    let knownMs = 0
    for (const [column, { fromMs, toMs }] of map.columns.entries()) {
      if (layout.value(row, column) < 0) continue
      sum += layout.value(row, column) * (toMs - fromMs)
      knownMs += toMs - fromMs
    }
    const peak = maxOf(values, -1)
    const spot = spotOfCell(map, row, values.lastIndexOf(peak))
    return {
      start,
      spot,
      average: knownMs > 0 ? sum / knownMs : -1,
      table: messages.tableOfRow(map, row),
      keys: messages.keysOfRow(map, row),
      rest: [
        messages.regionOfRow(map, row),
        ...[values.at(-1) ?? -1, sum / knownMs, peak].map(formatCell),
        spot && peak > 0 ? formatTime(spot.toMs, locale.value) : '–',
      ],
    }
  })
})

/**
 * Whether the table has the focus, which freezes the row order. A row that moves loses the focus, and under an even
 * load the rows swap places every second.
 */
const hasFocus = ref(false)
const rows = computed<typeof rowsInKeyOrder.value>((previousRows = []) => {
  const frozenIndexes = new Map(hasFocus.value ? previousRows.map(({ start }, index) => [start, index]) : [])
  const placeOf = ({ start }: { start: string }) => frozenIndexes.get(start) ?? frozenIndexes.size
  return rowsInKeyOrder.value.toSorted((left, right) => placeOf(left) - placeOf(right) || right.average - left.average)
})

/** Handles `focusout`. The order stays frozen while the focus moves between rows, as it does during a click. */
function onFocusOut({ currentTarget, relatedTarget }: FocusEvent): void {
  hasFocus.value = relatedTarget instanceof Node && (currentTarget as Node).contains(relatedTarget)
}
</script>

<template>
  <div class="rows scroll">
    <table class="full-width numbers copyable">
      <caption class="quiet small">
        {{ t(`heatMap.unit.${layout.map.measure}`) }}
      </caption>
      <thead>
        <tr>
          <th v-for="head in HEADS" :key="head" class="quiet small" scope="col">{{ t(`heatMap.head.${head}`) }}</th>
        </tr>
      </thead>
      <tbody @focusin="hasFocus = true" @focusout="onFocusOut">
        <tr v-for="{ start, spot, table, keys, rest } in rows" :key="start">
          <td class="breaks">{{ table }}</td>
          <th scope="row">
            <button type="button" class="breaks full-width text-button as-block" @click="$emit('select', spot)">
              {{ keys }}
            </button>
          </th>
          <td v-for="(text, index) in rest" :key="index">{{ text }}</td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.rows {
  height: clamp(324px, 100vh - 346px, 924px);
  margin-top: var(--space-2);
  padding-right: var(--space-2);
}

table {
  min-width: 680px;
  table-layout: fixed;
}

tr {
  height: var(--row);
  border-bottom: 1px solid var(--color-line);
}

thead :nth-child(-n + 3) {
  width: 19%;
}

thead :nth-child(2) {
  width: 25%;
}

thead :last-child {
  width: 88px;
}

tr > :nth-child(-n + 3) {
  padding-right: var(--space-2);
}

tr > :nth-child(n + 4) {
  text-align: right;
}

caption,
button {
  text-align: left;
}
</style>
