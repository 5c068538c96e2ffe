<script setup lang="ts">
import { useMediaQuery } from '@vueuse/core'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { provideCommands } from '../../services/commands/command-registry'
import { useOverviewStore } from '../../services/overview-store'
import { rawJson } from '../../services/raw-json'
import ScreenFrame from '../../services/ScreenFrame.vue'
import { useSessionStore } from '../../services/session-store'
import { idInAddress } from '../../services/address-number'
import ActionButton from '../../ui/ActionButton.vue'
import { copyText } from '../../ui/copy-text'
import DropdownMenu from '../../ui/DropdownMenu.vue'
import EmptyState from '../../ui/EmptyState.vue'
import ErrorCard from '../../services/ErrorCard.vue'
import LoadingNote from '../../ui/LoadingNote.vue'
import type { MenuItem } from '../../ui/menu-item'
import SegmentedControl from '../../ui/SegmentedControl.vue'
import ChangeProgress from './change/ChangeProgress.vue'
import { useRegionChangeStore } from './change/region-change-store'
import RegionChangeMenu from './change/RegionChangeMenu.vue'
import CompareView from './compare/CompareView.vue'
import type { SelectedEntry } from './logs/compare-logs'
import EntryPanel from './logs/EntryPanel.vue'
import RegionList from './logs/RegionList.vue'
import RegionLogs from './logs/RegionLogs.vue'
import { useRegionLogs } from './logs/use-region-logs'
import MoreView from './more/MoreView.vue'
import { moreViews } from './more/more-views'
import SchedulingView from './scheduling/SchedulingView.vue'
import RegionTable from './table/RegionTable.vue'
import { useRegionNames } from './use-region-names'

/**
 * `/regions/80001?store=20001&entry=7` shows the logs of a region, `/regions` those of the last one, and `view` another
 * view of it. `/regions?view=table` shows all regions, `/regions?view=compare` where coordinators and stores disagree, and
 * `/regions?view=scheduling` why regions split and move.
 */

/** With more regions, the table comes first. */
const MAX_LISTED_REGIONS = 39

const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const session = useSessionStore()
const overview = useOverviewStore()
const { tables, titleOf } = useRegionNames()
const isNarrow = useMediaQuery('(max-width: 1099px)')

const askedId = computed(() => idInAddress(route.params['regionId']))
const lastId = ref<number>()
watch(askedId, (id) => (lastId.value = id ?? lastId.value), { immediate: true })
const isComparison = computed(() => askedId.value === undefined && route.query['view'] === 'compare')
const isScheduling = computed(() => askedId.value === undefined && route.query['view'] === 'scheduling')
const isTable = computed(() => {
  if (askedId.value !== undefined || isComparison.value || isScheduling.value) return false
  return route.query['view'] === 'table' || (overview.overview?.regionCount ?? 0) > MAX_LISTED_REGIONS
})
const firstId = computed(() => tables.value[0]?.regions[0]?.regionId)
const isOfAll = computed(() => isTable.value || isComparison.value || isScheduling.value)
const regionId = computed(() => (isOfAll.value ? undefined : (askedId.value ?? lastId.value ?? firstId.value)))
// After a split, another region may come first.
watch(regionId, (id) => (lastId.value = id ?? lastId.value), { immediate: true })

const region = useRegionLogs(() => regionId.value)
const { detail, error, isGone } = region
const isWithoutRaft = computed(() => detail.value?.row.hasRaft === false)
const view = computed(
  () => moreViews.find((name) => name === route.query['view']) ?? (region.hidesLogs.value ? 'fields' : undefined),
)

/** Whether the details are shown in place of the logs, because the region hides those. */
const isOnlyView = computed(() => region.hidesLogs.value && route.query['view'] === undefined)

const selected = computed<SelectedEntry | undefined>(() => {
  const [storeId, index] = [idInAddress(route.query['store']), idInAddress(route.query['entry'])]
  if (storeId !== undefined && index !== undefined) return { storeId, index }
  const { replicas, leader, replacedOf } = region.comparison.value
  for (const replica of replicas) {
    const [replaced] = replacedOf(replica)
    if (replaced !== undefined) return { storeId: replica.storeId, index: replaced }
  }
  const shown = leader ?? replicas.find(({ lastIndex }) => lastIndex > 0)
  return shown && { storeId: shown.storeId, index: shown.lastIndex }
})
const isShowingBytes = ref(false)

function select({ storeId, index }: SelectedEntry): void {
  void router.replace({ path: `/regions/${regionId.value}`, query: { ...route.query, store: storeId, entry: index } })
}

const tab = computed<'logs' | 'table' | 'compare' | 'scheduling' | 'more'>({
  get: () => {
    if (isComparison.value) return 'compare'
    if (isScheduling.value) return 'scheduling'
    if (isTable.value) return 'table'
    return view.value === undefined || isOnlyView.value ? 'logs' : 'more'
  },
  set: (next) => {
    const id = regionId.value ?? lastId.value ?? firstId.value
    if (next === 'compare' || next === 'scheduling') void router.push(`/regions?view=${next}`)
    else void router.push(next === 'table' || id === undefined ? '/regions?view=table' : `/regions/${id}`)
  },
})
const tabs = computed(() => [
  { value: 'logs' as const, label: t(region.hidesLogs.value ? 'regions.tab.replicas' : 'regions.tab.logs') },
  { value: 'table' as const, label: t('regions.tab.table') },
  { value: 'compare' as const, label: t('regions.tab.compare') },
  ...(session.view?.capabilities.control === true
    ? [{ value: 'scheduling' as const, label: t('regions.tab.scheduling') }]
    : []),
])
/** Only the stores of this program have them. */
const ownViews: readonly string[] = ['entries', 'record']
const more = computed<readonly MenuItem[]>(() => [
  ...moreViews
    .filter((name) => !region.hidesLogs.value || !ownViews.includes(name))
    .map((name) => ({
      id: name,
      label: t(`regions.more.view.${name}`),
      run: () => void router.push({ path: `/regions/${regionId.value}`, query: { view: name } }),
    })),
  {
    id: 'rows',
    label: t('regions.more.rows'),
    separated: true,
    run: () => void router.push(`/data?region=${regionId.value}`),
  },
  { id: 'copy', label: t('regions.more.copy'), run: () => copyText(rawJson(detail.value)) },
])
const changes = useRegionChangeStore()
/** The region that has taken over the keys, if the user has merged the shown one. */
const mergedInto = computed(() => {
  const { change } = changes
  if (change === undefined || change.regionId !== regionId.value || change.hasFailed) return undefined
  return change.steps.find(({ kind }) => kind === 'merge')?.otherRegionId
})
const canChange = computed(
  () => session.view?.capabilities.write === true && !region.isGone.value && !isWithoutRaft.value,
)

const choices = computed(() =>
  tables.value.flatMap(({ regions }) =>
    regions.map((each) => ({
      id: String(each.regionId),
      label: titleOf(each),
      run: () => void router.push(`/regions/${each.regionId}`),
    })),
  ),
)

provideCommands(
  [{ id: 'regions.refresh', title: () => t('regions.command.refresh'), group: 'view', run: region.load }],
  () => !session.neverChanges,
)
</script>

<template>
  <ScreenFrame :title="t('screen.regions')" :aside-label="t('regions.entry.label')" flush>
    <template #about>
      <DropdownMenu v-if="isNarrow && !isOfAll" :label="t('regions.choose')" :items="choices" />
    </template>
    <template #commands>
      <RegionChangeMenu v-if="!isOfAll && detail && canChange" :detail />
      <DropdownMenu v-if="!isOfAll && detail" :label="t('regions.more.label')" :items="more" />
      <SegmentedControl v-model="tab" class="tabs" :label="t('regions.tab.label')" :options="tabs" />
    </template>

    <CompareView v-if="isComparison" />
    <SchedulingView v-else-if="isScheduling" />
    <RegionTable v-else-if="isTable" />
    <div v-else class="flex full-height">
      <RegionList v-if="!isNarrow" :selected-id="regionId" />
      <div class="content grow scroll">
        <ChangeProgress v-if="changes.change" :change="changes.change" @dismiss="changes.dismiss" />
        <EmptyState
          v-if="overview.overview?.regionCount === 0"
          :title="t('regions.empty.title')"
          :text="t('regions.empty.text')"
        >
          <ActionButton v-if="session.view?.capabilities.write" primary @click="router.push('/data/new')">{{
            t('regions.empty.action')
          }}</ActionButton>
        </EmptyState>
        <EmptyState
          v-else-if="isGone && mergedInto"
          :title="t('regions.unknown.title', { region: regionId ?? '' })"
          :text="t('regions.unknown.merged', { other: mergedInto })"
        >
          <ActionButton primary @click="router.push(`/regions/${mergedInto}`)">{{
            t('regions.unknown.showOther', { other: mergedInto })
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
          <p v-if="isGone" class="gone quiet" role="status">{{ t('regions.gone') }}</p>
          <ErrorCard v-else-if="error" :error :retry="region.load" />
          <LoadingNote v-else-if="!detail" :text="t('regions.loadingRegion')" />
          <template v-if="detail">
            <MoreView v-if="view || isWithoutRaft" :view :region :detail />
            <RegionLogs v-else :region :detail :selected @select="select" @open="isShowingBytes = true" />
          </template>
        </template>
      </div>
    </div>

    <template v-if="detail && selected && regionId && !view && !isWithoutRaft && !(isGone && mergedInto)" #aside>
      <EntryPanel v-model:bytes="isShowingBytes" :region :region-id :selected />
    </template>
  </ScreenFrame>
</template>

<style scoped>
.tabs :deep(.label) {
  position: absolute;
  clip-path: inset(50%);
}

.content {
  padding: 6px 24px 24px 28px;
}

.gone {
  padding-bottom: var(--space-3);
}
</style>
