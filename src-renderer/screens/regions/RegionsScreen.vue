<script setup lang="ts">
import { useMediaQuery } from '@vueuse/core'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import EventList from '#renderer/parts/events/EventList.vue'
import { NARROW_WINDOW_QUERY } from '#renderer/parts/frame/narrow'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import ChangeProgress from '#renderer/parts/regions/ChangeProgress.vue'
import { useRegionChangeStore } from '#renderer/parts/regions/region-change-store'
import { useRegionNames } from '#renderer/parts/regions/use-region-names'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { useEndedStore } from '#renderer/services/stores/ended-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { parseIdParam } from '#renderer/services/url-params'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { useInView } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { compareRegionMetadata } from '#tools/inspection/regions/common/region-metadata'
import RegionChangeMenu from './change/RegionChangeMenu.vue'
import type { SelectedEntry } from './logs/compare-logs'
import EntryPanel from './logs/EntryPanel.vue'
import NoLog from './logs/NoLog.vue'
import RegionLogs from './logs/RegionLogs.vue'
import { useRegionLogs } from './logs/use-region-logs'
import RegionMetadata from './metadata/RegionMetadata.vue'
import SavedRecord from './metadata/SavedRecord.vue'
import { useMetadataFormatters } from './metadata/use-region-metadata'
import { asksForAll, regionTabAddress, regionTabOf, type RegionTab } from './region-view'
import RegionList from './RegionList.vue'
import SchedulingView from './scheduling/SchedulingView.vue'
import RegionTable from './table/RegionTable.vue'

/**
 * The Regions screen. `/regions/80001` shows a region's metadata, `?view=log&store=20001&entry=7` its log, and
 * `?view=history` its events. `/regions` shows the last region. All regions are at `/regions?view=table`, the differing
 * ones at `?view=compare`, and their events at `?view=history`.
 */

/** The maximum number of regions for the list. With more, the screen opens with the table instead. */
const MAX_LISTED_REGIONS = 39

const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const session = useSessionStore()
const overview = useOverviewStore()
const { tables, titleOf, headingOf } = useRegionNames()
const names = useMetadataFormatters()
const isNarrow = useMediaQuery('(max-width: 1099px)')
const isAsideADrawer = useMediaQuery(NARROW_WINDOW_QUERY)
const isWide = useMediaQuery('(min-width: 1400px)')

const routeRegionId = computed(() => parseIdParam(route.params['regionId']))
const lastId = ref<number>()
watch(routeRegionId, (id) => (lastId.value = id ?? lastId.value), { immediate: true })
const ended = useEndedStore()
const hasEnded = (id = 0) => ended.hasEnded({ kind: 'region', regionId: id })
// A region that ends while the user looks at it stays, with a note, until the user leaves.
watch([useInView(), routeRegionId], () => hasEnded(lastId.value) && (lastId.value = undefined))
const hasManyRegions = computed(() => (overview.overview?.regionCount ?? 0) > MAX_LISTED_REGIONS)
const isOfAll = computed(() => routeRegionId.value === undefined && (asksForAll(route.query) || hasManyRegions.value))
const firstId = computed(
  () => tables.value.flatMap(({ regions }) => regions).find((tile) => !hasEnded(tile.regionId))?.regionId,
)
const regionId = computed(() => (isOfAll.value ? undefined : (routeRegionId.value ?? lastId.value ?? firstId.value)))
// Remember the default region too, or the selection would jump when a split puts another region first.
watch(regionId, (id) => (lastId.value = id ?? lastId.value), { immediate: true })

const region = useRegionLogs(() => regionId.value)
const { detail, error, isGone, isOutdated } = region
const metadata = computed(() => detail.value && compareRegionMetadata(detail.value, names))
const isWithoutRaft = computed(() => detail.value?.row.hasRaft === false)
const hasLog = computed(() => !isWithoutRaft.value && !region.hidesLogs.value)

const selected = computed<SelectedEntry | undefined>(() => {
  const storeId = parseIdParam(route.query['store'])
  const index = parseIdParam(route.query['entry'])
  if (storeId !== undefined && index !== undefined) return { storeId, index }
  const { replicas, leader, replacedIndexesOf } = region.comparison.value
  for (const replica of replicas) {
    const [replacedIndex] = replacedIndexesOf(replica)
    if (replacedIndex !== undefined) return { storeId: replica.storeId, index: replacedIndex }
  }
  const defaultReplica = leader ?? replicas.find(({ lastIndex }) => lastIndex > 0)
  return defaultReplica && { storeId: defaultReplica.storeId, index: defaultReplica.lastIndex }
})
const isShowingBytes = ref(false)

function select({ storeId, index }: SelectedEntry): void {
  const query = { ...route.query, store: storeId, entry: index }
  void router.replace({ path: `/regions/${regionId.value}`, query })
}

/** The store whose record is shown: the chosen one, or one that differs, or else the leader. */
const storeId = computed({
  get: () => {
    const replicas = detail.value?.replicas ?? []
    const replicaOn = (id: number | undefined) => replicas.find((replica) => replica.storeId === id)
    const respondingReplicas = replicas.filter(({ fields }) => fields !== undefined)
    const concerned = metadata.value?.concernedStoreIds ?? []
    const differingReplica = respondingReplicas.find((replica) => concerned.includes(replica.storeId))
    const defaultReplica = replicaOn(detail.value?.row.leaderStoreId) ?? respondingReplicas[0] ?? replicas[0]
    return (replicaOn(parseIdParam(route.query['store'])) ?? differingReplica ?? defaultReplica)?.storeId
  },
  set: (store) => void router.replace({ path: `/regions/${regionId.value}`, query: { ...route.query, store } }),
})

const tab = computed<RegionTab>({
  get: () => {
    const requestedTab = regionTabOf(route.query)
    return isOfAll.value && requestedTab === 'log' ? 'metadata' : requestedTab
  },
  set: (newTab) => void router.push(regionTabAddress(regionId.value, newTab)),
})
const tabs = computed(() => {
  const availableTabs: readonly RegionTab[] = isOfAll.value ? ['metadata', 'history'] : ['metadata', 'log', 'history']
  return availableTabs.map((value) => ({ value, label: t(`regions.tab.${value}`) }))
})
const changes = useRegionChangeStore()
/** The region that has taken over the keys, if the user has merged the shown one. */
const mergeTargetId = computed(() => {
  const { change } = changes
  if (change === undefined || change.regionId !== regionId.value || change.hasFailed) return undefined
  return change.steps.find(({ kind }) => kind === 'merge')?.otherRegionId
})
const canChange = computed(() => session.capabilities.write && !region.isGone.value && !isWithoutRaft.value)

const regionMenuItems = computed(() => [
  { id: 'all', label: t('regions.allRegions'), run: () => void router.push(regionTabAddress(undefined, tab.value)) },
  ...tables.value.flatMap(({ regions }) =>
    regions.map((tile) => ({
      id: String(tile.regionId),
      label: titleOf(tile),
      run: () => void router.push(regionTabAddress(tile.regionId, tab.value)),
    })),
  ),
])
const hasList = computed(() => !(isOfAll.value && hasManyRegions.value))
const asideKind = computed(() => {
  if (isOfAll.value) return tab.value === 'history' && session.capabilities.control ? 'scheduling' : undefined
  if (detail.value === undefined || (isGone.value && mergeTargetId.value !== undefined)) return undefined
  if (tab.value === 'metadata') return 'record'
  return tab.value === 'log' && hasLog.value && selected.value !== undefined ? 'entry' : undefined
})

const asideLabels = computed(() => ({
  record: t('regions.record.label'),
  entry: t('regions.entry.label'),
  scheduling: t('regions.scheduling.mode.label'),
}))
const isDrawerOpen = ref(false)
// A link to the schedulers or to the saved record opens the drawer, which holds them in a small window.
watch(
  () => route.query['view'] === 'scheduling' || route.query['view'] === 'record',
  (isInDrawer) => (isDrawerOpen.value = isInDrawer),
  { immediate: true },
)

/** Whether the list collapses into a menu. A small window cannot fit both it and the right column. */
const isListAMenu = computed(
  () => isNarrow.value || (isAsideADrawer.value && isDrawerOpen.value && asideKind.value !== undefined),
)

provideCommands(
  [{ id: 'regions.refresh', title: () => t('regions.command.refresh'), group: 'view', run: region.load }],
  () => session.capabilities.live,
)
</script>

<template>
  <ScreenFrame
    v-model:drawer="isDrawerOpen"
    :title="t('screen.regions')"
    :aside-label="asideKind && asideLabels[asideKind]"
    :aside-width="asideKind === 'scheduling' || (asideKind === 'record' && isWide) ? 344 : 300"
    flush
  >
    <template #about>
      <DropdownMenu v-if="isListAMenu && hasList" :label="t('regions.choose')" :items="regionMenuItems" />
    </template>
    <template #commands>
      <RegionChangeMenu v-if="!isOfAll && detail && canChange" :detail />
      <SegmentedControl v-model="tab" :label="t('regions.tab.label')" :options="tabs" />
    </template>

    <div class="flex full-height">
      <RegionList
        v-if="!isListAMenu && hasList"
        :selected-id="regionId"
        :selected-leader-id="metadata?.leaderStoreId"
        :tab
      />
      <div v-if="isOfAll && tab === 'history'" class="content grow scroll">
        <p class="quiet">{{ t('regions.allRegions') }}</p>
        <h2 class="headline mb-3">{{ t('regions.historyOfAll') }}</h2>
        <EventList roomy />
      </div>
      <RegionTable v-else-if="isOfAll" class="content grow scroll" />
      <div v-else class="content grow scroll">
        <ChangeProgress v-if="changes.change" :change="changes.change" @dismiss="changes.dismiss" />
        <EmptyState
          v-if="overview.overview?.regionCount === 0 || (overview.overview && regionId === undefined)"
          :title="t('regions.empty.title')"
          :text="t('regions.empty.text')"
        >
          <ActionButton v-if="session.capabilities.write" primary @click="router.push('/data/new')">{{
            t('regions.empty.action')
          }}</ActionButton>
        </EmptyState>
        <EmptyState
          v-else-if="isGone && mergeTargetId"
          :title="t('regions.unknown.title', { region: regionId ?? '' })"
          :text="t('regions.unknown.merged', { other: mergeTargetId })"
        >
          <ActionButton primary @click="router.push(`/regions/${mergeTargetId}`)">{{
            t('regions.unknown.showOther', { other: mergeTargetId })
          }}</ActionButton>
        </EmptyState>
        <EmptyState
          v-else-if="isGone && !detail"
          :title="t('regions.unknown.title', { region: regionId ?? '' })"
          :text="t('regions.unknown.text')"
        >
          <ActionButton @click="router.push('/regions?view=table')">{{ t('regions.unknown.action') }}</ActionButton>
        </EmptyState>
        <template v-else>
          <p v-if="isGone" class="gone quiet pb-3" role="status">{{ t('regions.gone') }}</p>
          <ErrorCard v-else-if="error" :error :retry="region.load" />
          <LoadingNote v-else-if="!detail" :text="t('regions.loadingRegion')" />
          <template v-if="detail">
            <p class="quiet">{{ headingOf(detail.row) }}</p>
            <RegionMetadata v-if="tab === 'metadata'" :detail :is-gone :is-outdated />
            <template v-else-if="tab === 'history'">
              <h2 class="headline mb-3">{{ t('regions.historyOfOne') }}</h2>
              <EventList :key="detail.row.regionId" :region-id="detail.row.regionId" roomy />
            </template>
            <RegionLogs v-else-if="hasLog" :region :detail :selected @select="select" @open="isShowingBytes = true" />
            <NoLog v-else :detail />
          </template>
        </template>
      </div>
    </div>

    <template v-if="asideKind" #aside>
      <SchedulingView v-if="asideKind === 'scheduling'" />
      <SavedRecord v-else-if="asideKind === 'record' && detail" v-model:store-id="storeId" :detail />
      <EntryPanel
        v-else-if="detail && selected"
        v-model:bytes="isShowingBytes"
        :region
        :region-id="detail.row.regionId"
        :selected
      />
    </template>
  </ScreenFrame>
</template>

<style scoped>
.content {
  padding: 6px 24px 24px 28px;
}
</style>
