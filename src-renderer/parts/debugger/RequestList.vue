<script setup lang="ts">
// Lists the traced requests for the user to choose from, with a switch that records all requests.

import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TraceSummary } from '#database/tracing/tracing-views'
import { runAction } from '#renderer/services/commands/run-command'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { useSteppingActions } from '#renderer/services/tracing-control'
import EmptyState from '#renderer/ui/EmptyState.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { formatCount, formatDurationMs, formatTime } from '#renderer/ui/format'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'

const { traces, traceId } = defineProps<{ traces: readonly TraceSummary[]; traceId: string | undefined }>()
const emit = defineEmits<{ choose: [traceId: string] }>()

const { t, locale } = useI18n()
const tracing = useTracingStore()
const actions = useSteppingActions()
const isRecording = computed(() => (tracing.state?.rule.oneIn ?? 0) > 0)
const setRecording = (isOn: boolean) =>
  runAction(t('tracing.traces.record'), () =>
    actions.setRule({ oneIn: isOn ? 1 : 0, regionId: undefined, keys: undefined, operation: undefined }),
  )
const order = ref<'newest' | 'slowest'>('newest')
const orderOptions = computed(() =>
  (['newest', 'slowest'] as const).map((value) => ({ value, label: t(`tracing.traces.order.${value}`) })),
)
const showsJobs = ref(false)
const jobCount = computed(() => traces.filter(({ isSchedulerJob }) => isSchedulerJob).length)
const shownTraces = computed(() => {
  const shown = traces.filter(
    (trace) => showsJobs.value || !trace.isSchedulerJob || trace.state === 'held' || trace.traceId === traceId,
  )
  return order.value === 'newest' ? shown : shown.sort((one, other) => (other.durationMs ?? 0) - (one.durationMs ?? 0))
})
const ROW_HEIGHT_PX = 44
const formatTitle = ({ operation, key }: TraceSummary) => [operation ?? t('tracing.headline.unknown'), key].join(' ')

function formatDetails({ durationMs, stageCount, startedAtMs }: TraceSummary): string {
  const facts = [
    durationMs === undefined ? undefined : formatDurationMs(durationMs, locale.value),
    t('tracing.headline.stages', { count: formatCount(stageCount, locale.value) }, stageCount),
    formatTime(startedAtMs, locale.value),
  ]
  return facts.filter((fact) => fact !== undefined).join(' · ')
}
const columns = computed<Array<GridColumn<TraceSummary>>>(() => [
  {
    id: 'trace',
    title: t('tracing.traces.count', { count: formatCount(shownTraces.value.length, locale.value) }),
    width: 160,
    grow: true,
    text: (trace) => [formatTitle(trace), t(`tracing.state.${trace.state}`), formatDetails(trace)].join(', '),
  },
])
</script>

<template>
  <div class="traces column grow-down">
    <label class="row gap-2 small">
      <input type="checkbox" :checked="isRecording" @change="setRecording(!isRecording)" />
      {{ t('tracing.traces.record') }}
    </label>
    <label v-if="jobCount > 0" class="row gap-2 small">
      <input v-model="showsJobs" type="checkbox" />
      {{ t('tracing.traces.showJobs', { count: formatCount(jobCount, locale) }) }}
    </label>
    <div v-if="shownTraces.length > 1" class="flex py-1">
      <SegmentedControl v-model="order" :label="t('tracing.traces.order.label')" :options="orderOptions" />
    </div>
    <EmptyState
      v-if="shownTraces.length === 0"
      :title="t('tracing.traces.none')"
      :text="t('tracing.traces.noneText')"
    />
    <div v-else class="grid">
      <DataGrid
        :rows="shownTraces"
        :columns
        :row-height="ROW_HEIGHT_PX"
        :row-key="(trace) => trace.traceId"
        :selected-key="traceId"
        :label="t('tracing.traces.label')"
        @select="emit('choose', $event.traceId)"
        @open="emit('choose', $event.traceId)"
      >
        <template #cell-trace="{ row }">
          <span class="trace stack shrinkable">
            <span class="mono one-line small">{{ formatTitle(row) }}</span>
            <span class="one-line small quiet"
              ><span :class="row.state">{{ t(`tracing.state.${row.state}`) }}</span> {{ formatDetails(row) }}</span
            >
          </span>
        </template>
      </DataGrid>
    </div>
  </div>
</template>

<style scoped>
label {
  min-height: 32px;
}

.grid {
  flex: 1;
  min-height: 120px;
}

.trace {
  line-height: 18px;
}

.held {
  color: var(--color-done-by-person);
}

.failed,
.unknown {
  color: var(--color-alarm);
}
</style>
