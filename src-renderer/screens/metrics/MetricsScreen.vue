<script setup lang="ts">
// The Metrics screen: the cost of the last fault, the charts of all metrics, the heat map of keys, or the slow requests.

import { useMediaQuery } from '@vueuse/core'
import { computed, defineAsyncComponent, onBeforeUnmount, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { ownNodeNames } from '#database/model/node-names'
import { storeNumber } from '#database/model/node-number'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { onWebsite } from '#renderer/services/commands/platform'
import { useMetricsStore } from '#renderer/services/stores/metrics-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { useInView } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import AllMetrics from './AllMetrics.vue'
import ClusterCost from './ClusterCost.vue'
import type { ChartedStore } from './metric-charts'
import { provideMetricsWindow } from './metrics-window'
import RemoteRequests from './RemoteRequests.vue'
import ReportedStats from './ReportedStats.vue'
import { WINDOW_MINUTES } from './sample-window'

const HeatMapView = defineAsyncComponent(() => import('./heat-map/HeatMapView.vue'))
const SlowRequestsView = defineAsyncComponent(() => import('./slow-requests/SlowRequestsView.vue'))

const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const session = useSessionStore()
const metrics = useMetricsStore()
const overview = useOverviewStore()
const isInView = useInView()
/** Whether the window is as narrow as a phone, whose title row has no room for the view switch. */
const isPhone = useMediaQuery('(max-width: 599px)')

watch(isInView, (inView) => (metrics.isDrawn = inView), { immediate: true })
onBeforeUnmount(() => (metrics.isDrawn = false))
void metrics.load()

const showsHeatMap = computed(() => route.query['view'] === 'keys')
const showsSlowRequests = computed(() => route.query['view'] === 'slow' && session.capabilities.live)
const showsCharts = computed(() => !showsHeatMap.value && !showsSlowRequests.value)
// In the heat map of a large remote cluster, one column is five minutes wide.
const defaultMinutes = computed(() => (showsSlowRequests.value || (showsHeatMap.value && session.remote) ? 60 : 1))
const minutes = computed(
  () => WINDOW_MINUTES.find((windowMinutes) => String(windowMinutes) === route.query['window']) ?? defaultMinutes.value,
)
const windowParam = computed({
  get: () => String(minutes.value),
  set(param) {
    const zoom = { span: undefined, until: undefined, from: undefined, to: undefined }
    void router.replace({ query: { ...route.query, window: param, ...zoom } })
  },
})
const windowOptions = computed(() =>
  WINDOW_MINUTES.map((each) => ({ value: String(each), label: t(`metrics.window.${each}`) })),
)
const view = computed({
  get: () => (showsHeatMap.value ? 'keys' : showsSlowRequests.value ? 'slow' : 'cost'),
  set: (newView) =>
    void router.push({ query: { window: route.query['window'], view: newView === 'cost' ? undefined : newView } }),
})
const viewOptions = computed(() => [
  ...(['cost', 'keys'] as const).map((value) => ({ value, label: t(`heatMap.views.${value}`) })),
  ...(session.capabilities.live ? [{ value: 'slow', label: t('slowRequests.title') } as const] : []),
])
const showsAll = computed(() => route.query['view'] === 'all')
const { samples } = provideMetricsWindow(() => minutes.value)

/** The stores, in the order that determines their colours. */
const stores = computed<readonly ChartedStore[]>(() => {
  const overviewStores = overview.overview?.stores
  if (overviewStores !== undefined) return overviewStores
  const storeNodes = session.view?.nodes.filter(({ role }) => role === 'store') ?? []
  return storeNodes.map(({ nodeId }) => ({
    storeId: nodeId,
    ordinal: storeNumber(nodeId),
    name: ownNodeNames.short(nodeId),
  }))
})

const toggleAll = () => router.push({ query: { ...route.query, view: showsAll.value ? undefined : 'all' } })
</script>

<template>
  <ScreenFrame :title="t('screen.metrics')">
    <template v-if="!session.capabilities.recorded && !isPhone" #about>
      <SegmentedControl v-model="view" :label="t('heatMap.views.label')" :options="viewOptions" />
    </template>
    <template v-if="!showsCharts || !session.remote || session.remote.readsRequests" #commands>
      <ActionButton v-if="!session.remote && showsCharts" quiet @click="toggleAll">{{
        t(showsAll ? 'metrics.summary' : 'metrics.all')
      }}</ActionButton>
      <SegmentedControl v-model="windowParam" :label="t('metrics.window.label')" :options="windowOptions" />
    </template>
    <div v-if="!session.capabilities.recorded && isPhone" class="flex mb-3">
      <SegmentedControl v-model="view" :label="t('heatMap.views.label')" :options="viewOptions" />
    </div>
    <HeatMapView v-if="showsHeatMap" :minutes />
    <SlowRequestsView v-else-if="showsSlowRequests" :minutes />
    <template v-else-if="session.remote">
      <RemoteRequests v-if="session.remote.readsRequests !== undefined && !session.capabilities.inspect" />
      <ReportedStats />
    </template>
    <ErrorCard v-else-if="metrics.samples.length === 0 && metrics.error" :error="metrics.error" :retry="metrics.load" />
    <LoadingNote v-else-if="samples.length === 0" :text="t('metrics.noSamples')" />
    <template v-else>
      <p v-if="onWebsite()" class="small quiet">{{ t('metrics.inTab') }}</p>
      <AllMetrics v-if="showsAll" :stores />
      <ClusterCost v-else :stores :minutes />
    </template>
  </ScreenFrame>
</template>
