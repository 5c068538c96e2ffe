<script setup lang="ts">
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { useRegionNames } from '#renderer/parts/regions/use-region-names'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { formatCount } from '#renderer/ui/format'
import { moveFocusInList } from '#renderer/ui/move-focus'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import { regionTabAddress, type RegionTab } from './region-view'

/** Lists all regions by table, each with its leader. The whole list is a single tab stop. */
const { selectedId, selectedLeaderId } = defineProps<{
  /** The selected region, or undefined while all regions are shown. */
  selectedId: number | undefined
  /** The leader that the selected region's page shows. It has asked the replicas, which know it first. */
  selectedLeaderId: number | undefined
  /** The open tab, which stays selected in the next region. */
  tab: RegionTab
}>()

const { t, locale } = useI18n()
const overview = useOverviewStore()
const { tables, keysOf } = useRegionNames()
const list = useTemplateRef('list')
const isListed = computed(() => overview.overview?.tiles.some(({ regionId }) => regionId === selectedId) === true)
/** Returns the store that leads a region, or undefined if there is no leader or its store is down. */
const leaderOf = (tile: RegionTile) =>
  (tile.regionId === selectedId ? selectedLeaderId : undefined) ??
  (tile.concerns.includes('no-leader') ? undefined : overview.leaderOf(tile))

/** Leaves out a store that is down: it affects most regions, and the sidebar shows it. */
const shownConcernOf = ({ concerns }: RegionTile) =>
  concerns.find(
    (concern) =>
      concern === 'no-leader' ||
      concern === 'engine-failed' ||
      concern === 'rows-missing' ||
      concern === 'replication-lag',
  )

watch(
  [list, () => selectedId, () => tables.value.length],
  () => list.value?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest' }),
  { flush: 'post' },
)
</script>

<template>
  <nav ref="list" class="stack rigid scroll" :aria-label="t('regions.list')" @keydown="moveFocusInList">
    <RouterLink
      class="all row medium nowrap"
      :to="regionTabAddress(undefined, tab)"
      :class="{ selected: selectedId === undefined }"
      :aria-current="selectedId === undefined ? 'page' : undefined"
      :tabindex="isListed ? -1 : 0"
    >
      <span class="keys clipped ellipsis">{{ t('regions.allRegions') }}</span>
      <span v-if="overview.overview" class="count at-end quiet numbers">{{
        formatCount(overview.overview.regionCount, locale)
      }}</span>
    </RouterLink>
    <template v-for="{ tableId, name, regions } in tables" :key="tableId ?? 0">
      <p class="small breaks quiet">{{ name }}</p>
      <RouterLink
        v-for="region in regions"
        :key="region.regionId"
        class="row medium nowrap"
        :to="regionTabAddress(region.regionId, tab)"
        :class="{ selected: region.regionId === selectedId }"
        :aria-current="region.regionId === selectedId ? 'page' : undefined"
        :title="keysOf(region)"
        :tabindex="region.regionId === selectedId ? 0 : -1"
      >
        <small class="id rigid quiet numbers">{{ region.regionId }}</small>
        <span class="keys clipped ellipsis">{{ keysOf(region) }}</span>
        <small v-if="overview.differingRowIn(region.regionId)" class="alarm">{{ t('overview.rowsDiffer') }}</small>
        <small v-else-if="shownConcernOf(region)" class="quiet" :class="shownConcernOf(region)">{{
          t(`problem.${shownConcernOf(region)!}.label`)
        }}</small>
        <StoreBadge v-if="leaderOf(region)" :store-id="leaderOf(region) ?? 0" nested />
      </RouterLink>
    </template>
  </nav>
</template>

<style scoped>
nav {
  grid-template-columns: minmax(0, 1fr);
  gap: 2px;
  align-content: start;
  width: 220px;
  margin-top: 6px;
  padding: 0 0 20px 15px;
  scroll-padding-top: 64px;
}

p {
  padding: 12px 10px 4px;
}

.count {
  padding-right: 4px;
  font-weight: 400;
}

a {
  gap: 7px;
  height: 32px;
  padding: 0 6px 0 10px;
  border-radius: var(--radius-large);
  color: var(--color-text);
}

.all {
  position: sticky;
  top: 0;
  z-index: 1;
  background: var(--color-surface);
}

a:hover {
  background: var(--color-hover);
}

a.selected {
  background: var(--color-selected);
}

a:focus-visible {
  outline-offset: -2px;
}

small {
  font-size: max(11.5px, var(--text-least));
}

.engine-failed,
.rows-missing,
.no-leader {
  margin-left: auto;
  color: var(--color-alarm);
}

.store-mark {
  margin-left: auto;
}
</style>
