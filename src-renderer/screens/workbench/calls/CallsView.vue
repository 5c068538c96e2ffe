<script setup lang="ts">
import { Circle, Pause, Play } from '@lucide/vue'
import { computed, onActivated, onDeactivated, onUnmounted, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { useEngineName } from '#renderer/parts/nodes/engine-name'
import { useEngineNodes } from '#renderer/parts/nodes/engine-nodes'
import NodePicker from '#renderer/parts/nodes/NodePicker.vue'
import { runAction } from '#renderer/services/commands/run-command'
import { useEngineCallsStore, type NumberedCall } from '#renderer/services/stores/engine-calls-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { formatBytes, formatCount, formatDurationMs, formatMoment } from '#renderer/ui/format'
import type { GridColumn, GridSort } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import RecordingCard from './RecordingCard.vue'
import { useCallMessages } from './use-call-messages'

/** The calls of a node to its raw engine, as they happen. */
const { nodeId, traceId } = defineProps<{
  /** The node's id. Default: the first store. */
  nodeId: number | undefined
  /** A traced request. If set, only its calls are shown, including earlier ones. */
  traceId: string | undefined
}>()
const emit = defineEmits<{ node: [nodeId: number]; open: []; all: [] }>()
const chosenCall = defineModel<NumberedCall | undefined>('chosen', { required: true })

const { t, locale } = useI18n()
const router = useRouter()
const session = useSessionStore()
const engineCalls = useEngineCallsStore()
const engineName = useEngineName()
const { describeCall } = useCallMessages()
const { stores, coordinators } = useEngineNodes()

const node = computed(
  () => [...stores.value, ...coordinators.value].find((each) => each.nodeId === nodeId) ?? stores.value[0],
)
const pickedNodeId = computed({
  get: () => node.value?.nodeId,
  set: (id) => id !== undefined && emit('node', id),
})
const engine = computed(() => engineName(session.engineOf(node.value?.nodeId) ?? ''))

const isInFront = ref(true)
onActivated(() => (isInFront.value = true))
onDeactivated(() => (isInFront.value = false))
onUnmounted(() => {
  engineCalls.watch(undefined)
})
watch(
  () => (isInFront.value && session.isRunning ? node.value?.nodeId : undefined),
  (id) => {
    engineCalls.watch(id)
  },
  { immediate: true },
)
if (engineCalls.recording === undefined) void engineCalls.loadRecording()

/** The frozen list of calls while the user has paused it, otherwise undefined. */
const frozenCalls = shallowRef<readonly NumberedCall[]>()
watch(
  () => node.value?.nodeId,
  () => {
    frozenCalls.value = undefined
    chosenCall.value = undefined
  },
)
const tracedCalls = shallowRef<readonly NumberedCall[]>()
watch(
  [() => node.value?.nodeId, () => traceId],
  async ([id, requestedTraceId]) => {
    tracedCalls.value = undefined
    if (id === undefined || requestedTraceId === undefined) return
    await runAction(t('workbench.calls.title'), async () => {
      const calls = await engineCalls.callsOfRequest(id, requestedTraceId)
      if (traceId === requestedTraceId && node.value?.nodeId === id) tracedCalls.value = calls
    })
  },
  { immediate: true },
)
const title = computed(() => {
  const { label = '', isDown = false } = node.value ?? {}
  const count = traceId === undefined ? engineCalls.count : (tracedCalls.value?.length ?? 0)
  if (isDown) return t('workbench.calls.down', { node: label })
  if (traceId !== undefined && tracedCalls.value === undefined) return t('workbench.calls.title')
  const params = { node: label, engine: engine.value, count: formatCount(count, locale.value) }
  if (traceId === undefined) return t(`workbench.calls.${count === 0 ? 'none' : 'count'}`, params, count)
  return t(`workbench.calls.${count === 0 ? 'requestNone' : 'requestCount'}`, params, count)
})
const filter = ref('')
const sort = ref<GridSort>({ id: 'time', descending: true })
const rows = computed(() => {
  const wanted = filter.value.trim().toLowerCase()
  const calls = (traceId === undefined ? (frozenCalls.value ?? engineCalls.calls) : (tracedCalls.value ?? []))
    .map((call) => ({ ...call, description: describeCall(call) }))
    .filter(
      ({ description, keys }) =>
        wanted === '' ||
        description.toLowerCase().includes(wanted) ||
        keys.some(({ key, columnFamily }) => [key, columnFamily].some((text) => text?.toLowerCase().includes(wanted))),
    )
  const { id, descending } = sort.value
  if (id === 'time') return descending ? calls : calls.reverse()
  const sortValueOf = (call: NumberedCall) => (id === 'took' ? call.tookUs : call.valueBytes)
  return calls.sort((one, other) => (sortValueOf(one) - sortValueOf(other)) * (descending ? -1 : 1))
})
type Row = (typeof rows.value)[number]

const columns = computed<ReadonlyArray<GridColumn<Row>>>(() => [
  {
    id: 'time',
    title: t('workbench.calls.time'),
    width: 92,
    mono: true,
    sortable: true,
    text: ({ atMs }) => formatMoment(atMs, locale.value),
  },
  {
    id: 'call',
    title: t('workbench.calls.call'),
    width: 220,
    grow: true,
    mono: true,
    text: ({ description }) => description,
  },
  {
    id: 'size',
    title: t('workbench.calls.size'),
    width: 80,
    align: 'end',
    mono: true,
    sortable: true,
    text: ({ valueBytes }) => (valueBytes === 0 ? '' : formatBytes(valueBytes, locale.value)),
  },
  {
    id: 'took',
    title: t('workbench.calls.took'),
    width: 92,
    align: 'end',
    mono: true,
    sortable: true,
    text: ({ tookUs }) => formatDurationMs(tookUs / 1000, locale.value),
  },
])

function choose(call: NumberedCall): void {
  chosenCall.value = call
  emit('open')
}

const isRecording = computed(() => engineCalls.recording?.isRunning === true)
async function startRecording(): Promise<void> {
  const id = node.value?.nodeId
  if (id !== undefined) await runAction(t('workbench.calls.record'), () => engineCalls.record(id))
}
</script>

<template>
  <EmptyState v-if="!node" :title="t('workbench.calls.noCluster')" :text="t('workbench.calls.noClusterText')" />
  <section v-else class="calls column full-height">
    <p class="quiet">{{ t('workbench.calls.about', { engine }) }}</p>
    <h2 class="headline">{{ title }}</h2>
    <div class="tools row gap-2 wrap">
      <NodePicker v-model="pickedNodeId" />
      <input
        v-model="filter"
        class="control"
        type="search"
        spellcheck="false"
        :aria-label="t('workbench.calls.filter')"
        :placeholder="t('workbench.calls.filterShort')"
      />
      <ActionButton v-if="traceId" @click="emit('all')">{{ t('workbench.calls.all') }}</ActionButton>
      <ActionButton v-else-if="frozenCalls" @click="frozenCalls = undefined">
        <Play :size="14" aria-hidden="true" />{{ t('workbench.calls.resume') }}
      </ActionButton>
      <ActionButton v-else :disabled="engineCalls.calls.length === 0" @click="frozenCalls = engineCalls.calls">
        <Pause :size="14" aria-hidden="true" />{{ t('workbench.calls.pause') }}
      </ActionButton>
      <ActionButton v-if="!isRecording && !traceId" :disabled="node.isDown" @click="startRecording">
        <Circle :size="12" fill="currentcolor" aria-hidden="true" />{{ t('workbench.calls.record') }}
      </ActionButton>
    </div>
    <RecordingCard v-if="engineCalls.recording" :recording="engineCalls.recording" />
    <EmptyState
      v-if="rows.length === 0 && filter.trim() !== ''"
      :title="t('workbench.calls.noMatch', { text: filter.trim() })"
      :text="t('workbench.calls.noMatchText')"
    />
    <EmptyState
      v-else-if="rows.length === 0 && traceId"
      :title="t('workbench.calls.title')"
      :text="t('workbench.calls.requestText')"
    />
    <EmptyState
      v-else-if="rows.length === 0"
      :title="t('workbench.calls.waiting')"
      :text="t('workbench.calls.waitingText')"
    >
      <ActionButton @click="router.push('/live')">{{ t('workbench.calls.live') }}</ActionButton>
    </EmptyState>
    <div v-else class="grid">
      <DataGrid
        :rows
        :columns
        :row-key="({ number }) => number"
        :selected-key="chosenCall?.number"
        :sort
        :label="t('workbench.calls.title')"
        @sort="sort = $event"
        @select="choose"
        @open="choose"
      />
    </div>
  </section>
</template>

<style scoped>
.calls {
  min-height: 420px;
}

.tools {
  margin: 14px 0;
}

.tools :deep(.stores) {
  margin-left: 0;
}

input {
  flex: 1;
  min-width: 120px;
  max-width: 280px;
}

.grid {
  flex: 1;
  min-height: 200px;
}
</style>
