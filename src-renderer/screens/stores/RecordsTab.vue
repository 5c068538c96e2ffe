<script setup lang="ts">
import { Crown } from '@lucide/vue'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { formatEpoch } from '#database/model/epoch'
import { partitionIdOf } from '#database/model/keys/store-key'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import type { EngineNode } from '#renderer/parts/nodes/engine-nodes'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { useQueryChange } from '#renderer/services/change-query'
import { translateText } from '#renderer/services/messages/translate-text'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import { formatCount } from '#renderer/ui/format'
import type { GridColumn, GridRange } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { describeRecords, describeUnlisted } from '#tools/inspection/stores/common/store-views'
import type { StoreRecord } from '#tools/inspection/stores/store-records'
import IdFilter from './IdFilter.vue'
import ServerFacts from './ServerFacts.vue'
import { useIdFilter } from './store-tabs'
import TabHeading from './TabHeading.vue'
import { useStoreRead } from './use-store-read'

/** The tab Regions: a store's facts and its own records. It reads only the page in view and its two neighbours. */
const { node } = defineProps<{ node: EngineNode }>()

const PAGE_ROWS = 100

const { t, locale } = useI18n()
const route = useRoute()
const router = useRouter()
const keysText = useRegionKeysText()
const changeQuery = useQueryChange<'text' | 'only'>('stores')
const text = useIdFilter()
const onlyUnlisted = computed({
  get: () => route.query['only'] === 'unlisted',
  set: (isOn) => void changeQuery({ only: isOn ? 'unlisted' : undefined }, 'replace'),
})
const filterKey = computed(() => `${text.value} ${onlyUnlisted.value}`)
const offset = ref(0)
watch(filterKey, () => (offset.value = 0), { flush: 'sync' })
const server = useStoreRead('inspection.storeServer', () => ({ storeId: node.nodeId }))
const { view, error, load } = useStoreRead('inspection.storeRecords', () => ({
  storeId: node.nodeId,
  text: text.value,
  onlyUnlisted: onlyUnlisted.value,
  offset: offset.value,
  limit: 3 * PAGE_ROWS,
}))
const refresh = async () => void (await Promise.all([load(), server.load()]))
const rowAt = (index: number) => view.value?.records[index - view.value.offset]

function follow({ from }: GridRange): void {
  offset.value = Math.max(0, Math.floor(from / PAGE_ROWS) - 1) * PAGE_ROWS
}

function rangeText({ name, tableName, range, keys, bounds }: StoreRecord): string {
  // Without the table's definition, as after a drop, the stored bounds would only be partition ids.
  const partitionId = range && keys === undefined ? partitionIdOf(range.start) : undefined
  // Partition 0 has the regions that belong to no table.
  if (partitionId === 0 && name) return tableName ?? name
  if (partitionId !== undefined) return tableName ?? t('stores.unknownTable', { partition: partitionId })
  const part = range === undefined ? t('storeView.noKeys') : keys ? keysText(keys, 'short') : bounds.join(' – ')
  return tableName === undefined ? part : t('regions.title', { table: tableName, keys: part })
}

const earlierText = ({ earlierStates }: StoreRecord) => earlierStates.toReversed().join(' ← ')

/** The last known role of a store that no longer answers would be false, because others elect a new leader. */
const roleText = ({ role }: StoreRecord) => (error.value ? '–' : t(`storeView.role.${role}`))

const columns = computed(() => {
  const indexColumns = (['appliedIndex', 'firstIndex', 'lastIndex'] as const).map((id) => ({
    id,
    width: 80,
    align: 'end' as const,
    text: ({ [id]: index }: StoreRecord) => (index === undefined ? '–' : formatCount(index, locale.value)),
  }))
  const untitled: ReadonlyArray<Omit<GridColumn<StoreRecord>, 'title'>> = [
    { id: 'region', width: 80, text: ({ regionId }) => String(regionId) },
    { id: 'range', width: 190, grow: true, text: rangeText },
    { id: 'state', width: 100, text: ({ state }) => state },
    { id: 'earlier', width: 110, grow: true, text: earlierText },
    { id: 'epoch', width: 56, text: ({ epoch }) => formatEpoch(epoch) },
    { id: 'role', width: 100, text: roleText },
    ...indexColumns,
    { id: 'listing', width: 116, text: ({ listing }) => t(`storeView.listing.${listing}`) },
  ]
  return untitled.map((column) => ({ ...column, detail: column.text, title: t(`stores.column.${column.id}`) }))
})

function open({ regionId, listing }: StoreRecord): void {
  if (listing !== 'absent') void router.push(`/regions/${regionId}?store=${node.nodeId}`)
}
</script>

<template>
  <div class="column gap-3 full-height">
    <TabHeading
      :node
      :headline="view && describeRecords(view, node.label, locale)"
      :taken-at-ms="view?.takenAtMs"
      :error
      :refresh
    />
    <ServerFacts v-if="server.view.value" :server="server.view.value" />
    <template v-if="view && view.recordCount > 0">
      <p v-if="!error && view.unlistedCount !== 0" class="quiet">
        {{ translateText(t, describeUnlisted(view, locale)) }}
      </p>
      <div class="row wrap gap-4" role="search">
        <IdFilter v-model="text" :label="t('stores.findRegion')" />
        <CheckField
          v-if="view.unlistedCount || onlyUnlisted"
          v-model="onlyUnlisted"
          :label="t('stores.onlyUnlisted')"
        />
      </div>
      <EmptyState v-if="view.matchCount === 0" :title="t('stores.noMatch')" text="">
        <ActionButton @click="changeQuery({ text: undefined, only: undefined })">{{
          t('regions.filters.clear')
        }}</ActionButton>
      </EmptyState>
      <div v-else class="grid clipped numbers" :class="{ quiet: error }">
        <DataGrid
          :key="filterKey"
          :row-count="view.matchCount"
          :row-at
          :columns
          :row-key="(row) => row.regionId"
          :label="t('stores.tab.regions')"
          @visible="follow"
          @open="open"
        >
          <template #cell-region="{ row }">
            <template v-if="row.listing === 'absent'">{{ row.regionId }}</template>
            <EntityChip
              v-else
              :entity="{ kind: 'region', regionId: row.regionId }"
              :label="String(row.regionId)"
              tabindex="-1"
            />
          </template>
          <template #cell-state="{ row }">
            <span :class="{ bold: row.state !== 'NORMAL' }">{{ row.state }}</span>
          </template>
          <template #cell-earlier="{ row }">
            <span class="small quiet">{{ earlierText(row) }}</span>
          </template>
          <template #cell-role="{ row }">
            <span class="inline-row gap-1" :class="{ alarm: row.role === 'failed' }">
              {{ roleText(row) }}<Crown v-if="row.role === 'leader' && !error" :size="13" aria-hidden="true" />
            </span>
          </template>
          <template #cell-listing="{ row }">
            <span :class="row.listing === 'listed' || row.listing === 'unknown' ? 'quiet' : 'bold'">{{
              t(`storeView.listing.${row.listing}`)
            }}</span>
          </template>
        </DataGrid>
      </div>
    </template>
  </div>
</template>

<style scoped>
.grid {
  flex: 1 1 240px;
  min-height: 200px;
}
</style>
