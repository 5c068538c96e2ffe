<script setup lang="ts">
// The table of all regions, with optional group headings. It loads rows as they scroll into view.

import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import IndexState from '#renderer/parts/regions/IndexState.vue'
import { downReplicasOf, useRowProblems } from '#renderer/parts/regions/region-problems'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { formatCount } from '#renderer/ui/format'
import type { GridRange, GridSort } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import type { RegionProblemKind } from '#tools/inspection/diagnosis/common/region-advice'
import type { RegionRow } from '#tools/inspection/regions/region-row'
import { useRegionRowsStore } from '../region-rows-store'
import { columnsInSet, sortedStoreIds } from './region-columns'
import { RegionLines, type RegionLine } from './region-lines'
import type { RegionChoices } from './region-query'
import { useRegionColumns } from './use-region-columns'

const { choices } = defineProps<{ choices: RegionChoices; selectedId: number | undefined }>()
const emit = defineEmits<{
  select: [regionId: number]
  open: [regionId: number]
  change: [change: Partial<RegionChoices>]
}>()

const { t, locale } = useI18n()
const rowsStore = useRegionRowsStore()
const overview = useOverviewStore()
const problemsOf = useRowProblems()
const grid = useTemplateRef('grid')
const columns = useRegionColumns(() => choices.columns)
const lines = computed(() => new RegionLines(rowsStore.totals?.groups ?? [], rowsStore.totals?.total ?? 0))
const lineOfRow = new WeakMap<RegionRow, RegionLine>()
const sort = computed<GridSort | undefined>(() => {
  const column = columnsInSet('all').find(({ sortBy }) => sortBy === choices.sortBy)
  return column && { id: column.id, descending: choices.descending }
})

function lineAt(index: number): RegionLine | undefined {
  const groupOrRowIndex = lines.value.at(index)
  if (typeof groupOrRowIndex === 'object') return { kind: 'group', group: groupOrRowIndex }
  const row = rowsStore.rowAt(groupOrRowIndex)
  return row && lineOf(row)
}

/** Returns a row's line object, cached so that the grid does not redraw the row. */
function lineOf(row: RegionRow): RegionLine {
  let line = lineOfRow.get(row)
  if (line === undefined) lineOfRow.set(row, (line = { kind: 'region', row }))
  return line
}

const keyOf = (line: RegionLine) => (line.kind === 'region' ? line.row.regionId : `group ${line.group.key}`)
const headingOf = (line: RegionLine) =>
  line.kind === 'region'
    ? undefined
    : t('regions.groupHeading', { label: line.group.label, count: formatCount(line.group.count, locale.value) })

function problemText(problem: RegionProblemKind, row: RegionRow): string {
  const downStoreIds = problem === 'degraded' ? downReplicasOf(row, (id) => overview.downStoreIds.has(id)) : []
  if (downStoreIds.length === 0) return t(`problem.${problem}.label`)
  return t('regions.storesDown', { stores: downStoreIds.map(overview.storeName).join(', ') })
}

function loadVisibleRows({ from, to }: GridRange): void {
  const range = lines.value.rowsBetween(from, to)
  rowsStore.setVisibleRange(range.from, range.to)
}

function sortBy({ id, descending }: GridSort): void {
  const sortField = columnsInSet('all').find((column) => column.id === id)?.sortBy
  if (sortField !== undefined) emit('change', { sortBy: sortField, descending })
}

defineExpose({ scrollToTop: () => grid.value?.scrollTo(0) })
</script>

<template>
  <DataGrid
    ref="grid"
    :row-count="lines.count"
    :row-at="lineAt"
    :columns
    :row-key="keyOf"
    :heading-of
    :selected-key="selectedId"
    :sort
    :label="t('regions.grid')"
    @visible="loadVisibleRows"
    @sort="sortBy"
    @select="(line) => line.kind === 'region' && emit('select', line.row.regionId)"
    @open="(line) => line.kind === 'region' && emit('open', line.row.regionId)"
  >
    <template #cell-concerns="{ row: line }">
      <template v-if="line.kind === 'region'">
        <span v-if="overview.differingRowIn(line.row.regionId)" class="concern small alarm">{{
          t('overview.rowsDiffer')
        }}</span>
        <span
          v-for="concern in problemsOf(line.row)"
          :key="concern"
          class="concern small"
          :class="{ alarm: concern === 'no-leader' || concern === 'engine-failed' }"
          :title="t(`problem.${concern}.effect`)"
          >{{ problemText(concern, line.row) }}</span
        >
      </template>
    </template>
    <template #cell-index="{ row: line }">
      <IndexState v-if="line.kind === 'region' && line.row.index" :index="line.row.index" />
    </template>
    <template #cell-leader="{ row: line }">
      <template v-if="line.kind === 'region'">
        <StoreBadge v-if="overview.leaderOf(line.row)" :store-id="line.row.leaderStoreId ?? 0" tabindex="-1" />
        <template v-else>–</template>
      </template>
    </template>
    <template #cell-replica="{ row: line }">
      <span v-if="line.kind === 'region'" class="replicas">
        <StoreBadge v-for="storeId in sortedStoreIds(line.row.storeIds)" :key="storeId" :store-id tabindex="-1" />
      </span>
    </template>
  </DataGrid>
</template>

<style scoped>
.concern {
  margin-right: var(--space-2);
}

.concern::before {
  content: '! ';
  font-weight: 700;
}

.replicas {
  display: inline-flex;
  gap: 2px;
}
</style>
