<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import ReadPathPicture from '#renderer/parts/engines/ReadPathPicture.vue'
import { useEngineNodes, type EngineNode } from '#renderer/parts/nodes/engine-nodes'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { runAction } from '#renderer/services/commands/run-command'
import { refreshWhenStale, useUpdatedAgo } from '#renderer/services/host-age'
import { translateText } from '#renderer/services/messages/translate-text'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { pauseWhenHidden, useLastInView } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'
import { useEngineStore } from './engine-store'
import EngineCosts from './EngineCosts.vue'
import EngineProperties from './EngineProperties.vue'
import FileAside from './FileAside.vue'
import { tableStarts } from './key-axis'
import { useKeySearchMessages } from './key-search-messages'
import KeySearch from './KeySearch.vue'
import LsmTreePicture from './LsmTreePicture.vue'
import { searchPath, type SearchStep } from './search-path'
import SearchAside from './SearchAside.vue'
import { useKeySearch } from './use-key-search'
import { whyNoFiles } from './why-no-files'

/**
 * The tab Files: a node's LSM tree, with a key search. The URL holds the node, the key in hex and the open file:
 * `?store=20001&view=files&key=72…&file=000012.sst`.
 */
const { node } = defineProps<{ node: EngineNode; aside: HTMLElement | null }>()
const isDrawerOpen = defineModel<boolean>('drawer', { required: true })

const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const session = useSessionStore()
const overview = useOverviewStore()
const engineStore = useEngineStore()
const tables = useTablesStore()
const keyLine = useKeyLineStore()
const nodeControl = useNodeControlStore()
const lesson = useLessonStore()

/** The refresh interval. Each read of an engine blocks its store for a few ms. */
const REFRESH_MS = 2_000
/** The error codes that mean the node did not respond, as opposed to errors such as an invalid key. */
const UNREACHABLE_CODES: ReadonlySet<string> = new Set(['RPC_UNAVAILABLE', 'RPC_DEADLINE_EXCEEDED', 'CLIENT_TIMED_OUT'])

const { stores } = useEngineNodes()
const canStart = computed(() => session.capabilities.control)
const nodeId = computed(() => node.nodeId)
const nodeName = computed(() => node.label)
const isStore = computed(() => node.role !== 'coordinator')
const isDown = computed(() => node.isDown)
const engine = computed(() => engineStore.engineOf(nodeId.value))
const view = computed(() => engine.value.view)
const isOld = computed(() => isDown.value || engine.value.error !== undefined)
const state = computed(() => t(isDown.value ? 'storage.notRunning' : 'storage.noAnswer', { node: nodeName.value }))
const updated = useUpdatedAgo(() => view.value?.takenAtMs)

const family = computed(() => {
  // The rows of transactions are in another family than the others.
  const placeOfKey = engineStore.lookup?.location?.places.find(({ timestamp }) => timestamp !== undefined)
  const familyName = route.query['family'] ?? (isStore.value ? (placeOfKey?.columnFamily ?? 'default') : 'meta')
  const families = view.value?.columnFamilies ?? []
  return families.find((candidate) => candidate.name === familyName) ?? families[0]
})
const tableRanges = computed(() =>
  family.value?.name === 'default' ? tableStarts(keyLine.segments, nodeId.value) : [],
)
const file = computed(() => family.value?.files.find((candidate) => candidate.name === route.query['file']))
const isShowingProperties = computed(() => route.query['view'] === 'properties')

const search = useKeySearch(
  () => nodeId.value,
  () => isStore.value,
  // This value changes with each write, flush and compaction.
  () => family.value && `${family.value.memtable.activeEntries} ${family.value.files.map((each) => each.name).join()}`,
)
/** The result of the key search. It is undefined while the store is down. */
const location = computed(() => (isDown.value ? undefined : search.lookup.value?.location))
const place = computed(() => location.value?.places.find(({ columnFamily }) => columnFamily === family.value?.name))
const storedKey = computed(() => place.value?.storedKey.bytes ?? location.value?.key.bytes)
const steps = shallowRef<readonly SearchStep[]>([])
pauseWhenHidden(
  watch(
    [location, family],
    ([newLocation], [oldLocation]) => {
      const files = new Set(family.value?.files.map((candidate) => candidate.name))
      const isSameState = (place.value?.path ?? []).every((step) => step.file === undefined || files.has(step.file))
      // A read from MemEngine does not touch the LSM tree, so there is no path to draw.
      if (newLocation?.isInMemEngine === true) steps.value = []
      else if (isSameState) {
        steps.value = family.value && storedKey.value ? searchPath(family.value, storedKey.value, place.value) : []
      }
      // The store has flushed or compacted by itself. After a change of the files, the search repeats anyway.
      else if (newLocation !== oldLocation) refresh()
    },
    { immediate: true },
  ),
)
const others = computed(() => {
  const storeIds = location.value?.storeIds ?? []
  if (!isStore.value || storeIds.includes(nodeId.value)) return []
  return stores.value.filter((store) => storeIds.includes(store.nodeId)).map(({ label }) => label)
})
const { headline } = useKeySearchMessages(nodeName, place, steps, others)
const note = computed(() => {
  if (search.isIncomplete.value) return t('storage.incomplete')
  const error = search.lookup.value?.error
  if (error) return UNREACHABLE_CODES.has(error.code) ? state.value : translateText(t, error.text ?? error.message)
  return location.value === undefined ? '' : headline.value
})

function show(query: Readonly<Record<string, string | undefined>>): void {
  void router.replace({ query: { ...route.query, ...query } })
}

function openFile(name: string | undefined): void {
  show({ file: name })
  isDrawerOpen.value = name !== undefined
}

const closeFile = createEscapeHandler(
  () => file.value !== undefined,
  () => openFile(undefined),
)

function refresh(): void {
  if (isDown.value) return
  void engineStore.load(nodeId.value)
  // A table can be replaced, or get its replicas later, while the number of tables stays the same.
  if (session.remote === undefined) void keyLine.open(undefined, undefined)
}

async function flush(): Promise<void> {
  await runAction(t('storage.flush'), () => engineStore.flush(nodeId.value))
}

async function compact(): Promise<void> {
  const columnFamily = family.value?.name
  if (columnFamily === undefined) return
  await runAction(t('storage.compact'), () => engineStore.compact(nodeId.value, columnFamily))
}

pauseWhenHidden(watch([nodeId, isDown], refresh, { immediate: true }))
// The lesson chooses the store and the row. Refresh, because it may have flushed the memtable.
watch(
  useLastInView(() => lesson.onStorage),
  (progress) => {
    if (progress?.search === undefined) return
    const { storeId, key } = progress.search
    show({ store: String(storeId), key, file: undefined, view: 'files', family: undefined })
    refresh()
  },
  { immediate: true },
)
pauseWhenHidden(
  watch(
    () => overview.overview?.tableCount,
    () => {
      void tables.load()
      void keyLine.open(undefined, undefined)
    },
    { immediate: true },
  ),
)
refreshWhenStale(() => view.value?.takenAtMs ?? 0, REFRESH_MS, refresh)

/** Whether the user may flush and compact. A remote cluster is read-only at first. */
const canWrite = computed(() => session.remote?.isReadOnly !== true)
const unavailableReason = () => {
  if (engineStore.work !== undefined) return t('storage.busy')
  return view.value === undefined || whyNoFiles(view.value) ? t('storage.noFiles') : undefined
}
provideCommands([{ id: 'stores.refresh', title: () => t('stores.refresh'), group: 'view', run: refresh }])
provideCommands(
  [
    {
      id: 'storage.flush',
      title: () => t('storage.flush'),
      group: 'cluster',
      unavailable: () => (view.value?.userEngine ? t('storage.noFlush') : unavailableReason()),
      run: flush,
    },
    {
      id: 'storage.compact',
      title: () => t('storage.compact'),
      group: 'cluster',
      unavailable: () => (view.value?.userEngine?.compact === false ? t('storage.noCompact') : unavailableReason()),
      run: compact,
    },
  ],
  () => canWrite.value,
)
</script>

<template>
  <div class="storage column" @keydown.esc="closeFile">
    <p class="quiet" :class="{ 'pb-3': view && isOld }" role="status">
      {{ view && isOld ? t('storage.old', { state, updated }) : '' }}
    </p>
    <EmptyState
      v-if="!view && isDown"
      :title="t('storage.notRunning', { node: nodeName })"
      :text="canStart ? t('storage.startText') : ''"
    >
      <ActionButton v-if="canStart" primary @click="nodeControl.runNodeAction('start', nodeId)">
        {{ t('storage.start', { node: nodeName }) }}
      </ActionButton>
    </EmptyState>
    <ErrorCard v-else-if="!view && engine.error" :error="engine.error" :retry="refresh" />
    <LoadingNote v-else-if="!view || !family" :text="t('storage.loading', { node: nodeName })" />
    <template v-else>
      <EngineProperties
        v-if="isShowingProperties"
        :view
        :family
        :file
        @choose-family="show({ family: $event, file: undefined })"
        @choose-file="show({ file: $event })"
      />
      <template v-else-if="lesson.onStorage?.traceId && lesson.onStorage.search">
        <!-- While the lesson works, its get may not have ended. -->
        <ReadPathPicture
          v-if="lesson.onStorage.state !== 'working'"
          :node-id="lesson.onStorage.search.storeId"
          :trace-id="lesson.onStorage.traceId"
        />
      </template>
      <template v-else>
        <KeySearch
          :text="search.text.value"
          :placeholder="t(isStore ? 'storage.findKeyExample' : 'storage.findKey')"
          :note
          @type="search.type"
        />
        <LsmTreePicture
          :view
          :family
          :tables="tableRanges"
          :stored-key="storedKey"
          :key-text="location?.key.text ?? ''"
          :steps
          :chosen="file?.name"
          :work="engineStore.work"
          :is-old="isOld"
          :is-down="isDown"
          :can-write="canWrite && !lesson.onStorage"
          :is-guessing="lesson.onStorage !== undefined && lesson.isGuessing"
          @choose="openFile"
          @flush="flush"
          @compact="compact"
        />
        <EngineCosts v-if="!lesson.onStorage && !isDown && whyNoFiles(view) !== 'memory'" :view :family />
      </template>
    </template>
    <Teleport v-if="aside && view" :to="aside">
      <div @keydown.esc="closeFile">
        <FileAside v-if="file" :file @close="openFile(undefined)" />
        <SearchAside
          v-else
          :node="nodeName"
          :location
          :place
          :steps
          :others
          :is-store="isStore"
          :is-user-engine="view.userEngine !== undefined"
          :reason="whyNoFiles(view)"
          @choose-file="openFile"
        /></div
    ></Teleport>
  </div>
</template>

<style scoped>
.storage {
  min-height: 100%;
}
</style>
