<script setup lang="ts">
// The view of all regions: filters above a table, or above the list of differences.

import { computed, onActivated, onBeforeUnmount, onDeactivated, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { formatEntityParam, parseEntityParam } from '#renderer/services/entity'
import { refreshWhenStale, useUpdatedAgo } from '#renderer/services/host-age'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { formatCount } from '#renderer/ui/format'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import CompareView from '../compare/CompareView.vue'
import { useRegionRowsStore } from '../region-rows-store'
import { criteriaOf, isFiltered, readChoices, writeChoices, type RegionChoices } from './region-query'
import RegionFilters from './RegionFilters.vue'
import RegionGrid from './RegionGrid.vue'

/** The age at which the rows are reloaded. The overview does not report every change, such as sizes. */
const MAX_AGE_MS = 5_000

const { t, locale } = useI18n()
const route = useRoute()
const router = useRouter()
const session = useSessionStore()
const overview = useOverviewStore()
const tables = useTablesStore()
const rows = useRegionRowsStore()
const filters = useTemplateRef('filters')
const grid = useTemplateRef('grid')

const path = '/regions'
const choices = computed(() => readChoices(route.query))
const criteria = computed(() => criteriaOf(choices.value))
const selectedId = computed(() => {
  const param = route.query['inspect']
  const entity = typeof param === 'string' ? parseEntityParam(param) : undefined
  return entity?.kind === 'region' ? entity.regionId : undefined
})
const isComparing = computed(() => route.query['view'] === 'compare')
const facts = computed(() => rows.totals)
const updatedAgoText = useUpdatedAgo(() => facts.value?.takenAtMs)
const regionCountText = computed(() => {
  if (facts.value === undefined) return ''
  const { total, all } = facts.value
  const allText = t('regions.all', { count: formatCount(all, locale.value) }, all)
  if (isComparing.value || !isFiltered(choices.value)) return allText
  return t('regions.matching', { total: formatCount(total, locale.value), all: allText })
})

/** Writes changed choices to the URL. Typing adds no history entries; other changes do. */
function changeChoices(changes: Partial<RegionChoices>): void {
  const view = isComparing.value && changes.concerns === undefined ? 'compare' : 'table'
  const targetRoute = { path, query: writeChoices({ ...choices.value, ...changes }, { ...route.query, view }) }
  void ('text' in changes ? router.replace(targetRoute) : router.push(targetRoute))
}

function setComparing(isOn: boolean): void {
  const view = isOn ? 'compare' : 'table'
  void router.push({ path, query: { ...route.query, view, concern: undefined, problem: undefined } })
}

function select(regionId: number): void {
  void router.replace({ path, query: { ...route.query, inspect: formatEntityParam({ kind: 'region', regionId }) } })
}

function openRegion(regionId: number): void {
  void router.push(`/regions/${regionId}`)
}

function openTypedRegion(): void {
  const typedRegionId = Number(choices.value.text)
  if (rows.rowAt(0)?.regionId === typedRegionId) openRegion(typedRegionId)
}

function clearFilters(): void {
  changeChoices({ text: '', concerns: [], tableId: undefined, storeId: undefined })
}

watch(
  () => (session.isRunning ? JSON.stringify(criteria.value) : undefined),
  (criteriaJson) => {
    if (criteriaJson === undefined) return
    rows.setCriteria(criteria.value)
    grid.value?.scrollToTop()
  },
  { immediate: true },
)
onActivated(rows.watch)
onDeactivated(rows.unwatch)
watch(() => overview.overview, rows.refresh)
refreshWhenStale(() => facts.value?.takenAtMs, MAX_AGE_MS, rows.refresh)
watch(
  () => session.isRunning,
  (isRunning) => isRunning && void tables.load(),
  { immediate: true },
)
onBeforeUnmount(rows.unwatch)
rows.watch()

provideCommands(
  [{ id: 'regions.refreshTable', title: () => t('regions.command.refreshTable'), group: 'view', run: rows.refresh }],
  () => session.capabilities.live,
)
provideCommands([
  { id: 'regions.find', title: () => t('regions.command.find'), group: 'view', run: () => filters.value?.focus() },
  {
    id: 'regions.noLeader',
    title: () => t('regions.command.noLeader'),
    group: 'view',
    run: () => changeChoices({ concerns: ['no-leader'] }),
  },
])
</script>

<template>
  <div class="column gap-3 shrinkable full-height">
    <header class="row wrap">
      <div>
        <p class="quiet">{{ t('regions.allRegions') }}</p>
        <h2 v-if="regionCountText" class="headline numbers">{{ regionCountText }}</h2>
      </div>
      <template v-if="facts && !isComparing">
        <span class="small quiet at-end numbers">{{ updatedAgoText }}</span>
        <ActionButton v-if="session.capabilities.live" quiet @click="rows.refresh">{{
          t('regions.refresh')
        }}</ActionButton>
      </template>
    </header>

    <RegionFilters
      v-if="isComparing || (facts && facts.all > 0)"
      ref="filters"
      :choices
      :counts="facts?.concerns"
      :is-comparing
      @change="changeChoices"
      @compare="setComparing"
      @enter="openTypedRegion"
    />
    <CompareView v-if="isComparing" :choices />
    <template v-else>
      <ErrorCard v-if="rows.error" :error="rows.error" :retry="rows.refresh" />
      <LoadingNote v-if="!facts && !rows.error" :text="t('regions.loading')" />
      <template v-else-if="facts">
        <EmptyState v-if="facts.all === 0" :title="t('regions.empty.title')" :text="t('regions.empty.text')">
          <ActionButton v-if="session.capabilities.write" @click="router.push('/data/new')">{{
            t('regions.empty.action')
          }}</ActionButton>
        </EmptyState>
        <EmptyState v-else-if="facts.total === 0" :title="t('regions.noMatch.title')" :text="t('regions.noMatch.text')">
          <ActionButton @click="clearFilters">{{ t('regions.filters.clear') }}</ActionButton>
        </EmptyState>
        <div v-else class="grid clipped">
          <RegionGrid ref="grid" :choices :selected-id @select="select" @open="openRegion" @change="changeChoices" />
        </div>
      </template>
    </template>
  </div>
</template>

<style scoped>
header {
  gap: var(--space-1) var(--space-3);
  min-height: 28px;
}

.grid {
  flex: 1 1 240px;
  min-height: 200px;
  border-radius: var(--radius);
}
</style>
