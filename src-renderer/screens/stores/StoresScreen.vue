<script setup lang="ts">
import { useMediaQuery } from '@vueuse/core'
import { computed, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import LessonAside from '#renderer/parts/lessons/LessonAside.vue'
import { allNodes, healthOf } from '#renderer/parts/nodes/cluster-picture'
import { useEngineNodes } from '#renderer/parts/nodes/engine-nodes'
import NodeConditionBadge from '#renderer/parts/nodes/NodeConditionBadge.vue'
import NodePicker from '#renderer/parts/nodes/NodePicker.vue'
import { useClusterPicture } from '#renderer/parts/nodes/use-cluster-picture'
import { useQueryChange } from '#renderer/services/change-query'
import { openForLesson } from '#renderer/services/lessons'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { parseIdParam } from '#renderer/services/url-params'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { useLastInView } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import CommandsTab from './CommandsTab.vue'
import FilesTab from './files/FilesTab.vue'
import RecordsTab from './RecordsTab.vue'
import { sameViewOn, storeTabOf, storeTabs, type StoreTab } from './store-tabs'
import StoreList from './StoreList.vue'

/**
 * The Stores screen. `/stores?store=20001` shows a store and its regions, and `&view=commands` or `files` the other
 * tabs. A coordinator has only Files.
 */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const session = useSessionStore()
const overview = useOverviewStore()
const lesson = useLessonStore()
const changeQuery = useQueryChange<'view' | 'inspect'>('stores')
const { stores, coordinators, hasFiles } = useEngineNodes()
const hasList = useMediaQuery('(min-width: 1400px)')
const isDrawerOpen = ref(false)
/** The right column, which the tabs fill. They share one frame, so that the tab control keeps the focus. */
const aside = useTemplateRef<HTMLElement>('asideElement')

const askedId = computed(() => parseIdParam(route.query['store']))
const node = computed(() => {
  if (askedId.value !== undefined)
    return [...stores.value, ...coordinators.value].find(({ nodeId }) => nodeId === askedId.value)
  // In a run of the Lab, default to a running store, because a stopped one cannot be started there.
  return (session.remote?.lab && stores.value.find(({ isDown }) => !isDown)) ?? stores.value[0]
})
const picture = useClusterPicture()
/** The state of the shown node, for a window that has no room for the list. */
const health = computed(() => {
  const pictured = allNodes(picture.value).findLast(({ nodeId }) => nodeId === node.value?.nodeId)
  return pictured && healthOf(pictured, picture.value)
})
const tabs = computed(() =>
  storeTabs
    .filter((each) => (each === 'files' ? hasFiles.value : node.value?.role !== 'coordinator'))
    .map((value) => ({ value, label: t(`stores.tab.${value}`) })),
)
const tab = computed<StoreTab>({
  get: () => (tabs.value.find(({ value }) => value === storeTabOf(route.query)) ?? tabs.value[0])?.value ?? 'regions',
  // The inspector would cover the right column of the next tab.
  set: (view) => void changeQuery({ view, inspect: undefined }),
})
const isShowingProperties = computed(() => route.query['view'] === 'properties')
const hasAside = computed(() =>
  tab.value === 'files' ? !isShowingProperties.value || route.query['file'] !== undefined : tab.value === 'commands',
)

openForLesson(isDrawerOpen, () => lesson.onStorage)
watch(
  useLastInView(() => lesson.onStorage),
  (progress) => {
    if (progress !== undefined && tab.value !== 'files') void changeQuery({ view: 'files' }, 'replace')
  },
  { immediate: true },
)
</script>

<template>
  <ScreenFrame
    v-model:drawer="isDrawerOpen"
    :title="t('screen.stores')"
    :aside-label="t(tab === 'commands' ? 'stores.timeline' : 'storage.explanation')"
    flush
  >
    <template v-if="!hasList" #about>
      <NodePicker :model-value="node?.nodeId" @update:model-value="router.replace(sameViewOn($event, route.query))" />
      <NodeConditionBadge v-if="health && health !== 'running'" class="small" :condition="health" />
    </template>
    <template #commands>
      <ActionButton
        v-if="tab === 'files'"
        quiet
        @click="changeQuery({ view: isShowingProperties ? 'files' : 'properties' }, 'replace')"
      >
        {{ t(isShowingProperties ? 'storage.showPicture' : 'storage.properties') }}
      </ActionButton>
      <SegmentedControl v-model="tab" :label="t('regions.tab.label')" :options="tabs" />
    </template>

    <div class="flex full-height">
      <StoreList v-if="hasList" :selected-id="node?.nodeId" />
      <div class="tab grow scroll">
        <LoadingNote v-if="!node && stores.length === 0 && !overview.overview" :text="t('stores.loading')" />
        <EmptyState v-else-if="!node" :title="t('stores.unknown.title')" :text="t('stores.unknown.text')">
          <ActionButton v-if="stores[0]" @click="router.push(sameViewOn(stores[0].nodeId, route.query))">
            {{ t('stores.unknown.action', { store: stores[0].label }) }}
          </ActionButton>
        </EmptyState>
        <FilesTab v-else-if="tab === 'files'" v-model:drawer="isDrawerOpen" :node :aside />
        <RecordsTab v-else-if="tab === 'regions'" :key="`regions ${node.nodeId}`" :node />
        <CommandsTab v-else :key="`commands ${node.nodeId}`" :node :aside @select="isDrawerOpen = true" />
      </div>
    </div>

    <template v-if="lesson.onStorage || hasAside" #aside>
      <LessonAside v-if="lesson.onStorage" :progress="lesson.onStorage" />
      <div v-else ref="asideElement" />
    </template>
  </ScreenFrame>
</template>

<style scoped>
.tab {
  padding: 6px 24px 24px;
}
</style>
