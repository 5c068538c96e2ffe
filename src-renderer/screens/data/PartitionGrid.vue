<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { useReportedStats } from '#renderer/services/reported-stats'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import type { PartitionView } from '#tools/inspection/tables/table-view-types'

/** A grid of a table's partitions with their ranges, replicas and sizes. The partitions must be in key order. */
const { partitions } = defineProps<{ partitions: readonly PartitionView[] }>()

const MAX_ROWS_IN_VIEW = 12
const { t } = useI18n()
const overview = useOverviewStore()
const session = useSessionStore()
const reportedStats = useReportedStats()
/** Sorts stores by id, so that they keep their places when the leader changes. */
const sortStoreIds = (storeIds: readonly number[]) => [...storeIds].sort((left, right) => left - right)
const MISSING_VALUE = '–'
const columns = computed<Array<GridColumn<PartitionView>>>(() => [
  {
    id: 'partition',
    title: t('data.structure.partition'),
    width: 72,
    mono: true,
    text: (row) => String(row.partitionId),
  },
  {
    id: 'region',
    title: 'Region',
    width: 72,
    mono: true,
    text: (row) => (row.regionId === undefined ? MISSING_VALUE : `R${row.regionId}`),
  },
  {
    id: 'from',
    title: t('data.structure.from'),
    width: 72,
    grow: true,
    mono: true,
    text: (row) => (row.userRange?.from ?? row.startKey.text) || '−∞',
  },
  {
    id: 'to',
    title: t('data.structure.to'),
    width: 72,
    grow: true,
    mono: true,
    text: (row) => (row.userRange?.to ?? row.endKey.text) || '+∞',
  },
  {
    id: 'leader',
    title: t('data.structure.leader'),
    width: 72,
    text: (row) => (overview.leaderOf(row) ? overview.storeName(row.leaderStoreId ?? 0) : t('newTable.job.noLeader')),
  },
  {
    id: 'copies',
    title: t('data.structure.copies'),
    // Remote stores need more room, because they are shown by id instead of a short name.
    width: session.remote ? 176 : 112,
    text: (row) => sortStoreIds(row.storeIds).map(overview.storeName).join(' '),
  },
  {
    id: 'state',
    title: t('data.structure.state'),
    width: 72,
    mono: true,
    text: (row) => row.state?.replace(/^REGION_/, '') ?? MISSING_VALUE,
  },
  {
    id: 'size',
    title: t('data.structure.size'),
    width: 128,
    align: 'end',
    text: (row) => reportedStats.bytes(row.sizeBytes),
  },
  {
    id: 'keys',
    title: t('data.structure.keys'),
    width: 128,
    align: 'end',
    text: (row) => reportedStats.keys(row),
  },
])
const height = computed(() => `${28 * Math.min(MAX_ROWS_IN_VIEW, partitions.length) + 40}px`)
</script>

<template>
  <div :style="{ height }">
    <DataGrid :rows="partitions" :columns :row-key="(row) => row.partitionId" :label="t('data.structure.partitions')">
      <template #cell-region="{ row }">
        <EntityChip v-if="row.regionId !== undefined" :entity="{ kind: 'region', regionId: row.regionId }" />
        <template v-else>{{ MISSING_VALUE }}</template>
      </template>
      <template #cell-leader="{ row }">
        <StoreBadge v-if="overview.leaderOf(row)" :store-id="row.leaderStoreId ?? 0" tabindex="-1" />
        <template v-else>{{ t('newTable.job.noLeader') }}</template>
      </template>
      <template #cell-copies="{ row }">
        <span class="marks flex gap-half"
          ><StoreBadge v-for="storeId in sortStoreIds(row.storeIds)" :key="storeId" :store-id tabindex="-1"
        /></span>
      </template>
    </DataGrid>
  </div>
</template>
