<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import IndexState from '#renderer/parts/regions/IndexState.vue'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import type { KeySegment } from '#tools/inspection/keys/key-line'

/** Lists the regions of a vector table with their id ranges, their leaders and, in DingoDB, the state of their indexes. */
defineProps<{ regions: TableRegions; segments: readonly KeySegment[] }>()

const MAX_REGIONS = 24
const { t } = useI18n()
</script>

<template>
  <ul class="index-list stack gap-1">
    <li v-for="segment in segments.slice(0, MAX_REGIONS)" :key="segment.regionId" class="row wrap gap-2">
      <EntityChip :entity="{ kind: 'region', regionId: segment.regionId }" />
      <span>{{ regions.rangeText(segment) }}</span>
      <StoreBadge v-if="segment.leaderStoreId !== undefined" :store-id="segment.leaderStoreId" />
      <template v-if="segment.index">
        <span class="quiet">{{ t('vectorData.index') }}</span>
        <IndexState :index="segment.index" />
      </template>
    </li>
    <li v-if="segments.length > MAX_REGIONS" class="quiet">
      {{ t('newTable.job.moreRegions', { count: segments.length - MAX_REGIONS }) }}
    </li>
  </ul>
</template>
