<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { criticalPath, stageId } from '../../../src-main/shared/trace-order'
import { useOwnRequestAddress } from '../../services/own-request'
import ActionButton from '../../ui/ActionButton.vue'
import { useOverviewStore } from '../../services/overview-store'
import EmptyState from '../../ui/EmptyState.vue'
import { formatDurationMs } from '../../ui/format'
import { lanesOf } from './lanes'
import { longestWait } from './longest-wait'
import StageTable from './timeline/StageTable.vue'
import StageWaterfall from './timeline/StageWaterfall.vue'
import WaterfallLegend from './timeline/WaterfallLegend.vue'
import { useSelectedStage } from './use-selected-stage'

/** Where the time of a request went: all its stages until the shown moment. */
const emit = defineEmits<{ select: [] }>()
const { t, locale } = useI18n()
const own = useOwnRequestAddress()
const { request, stage: shownStage, select } = useSelectedStage()
const overview = useOverviewStore()
const selectedId = computed(() => shownStage.value && stageId(shownStage.value))
const lanes = computed(() => (request.value === undefined ? [] : lanesOf(request.value, overview.overview)))

const trace = computed(() => {
  const { stages = [], pausedIds = [] } = request.value ?? {}
  return { stages, criticalPath: criticalPath(stages), pausedIds: new Set(pausedIds) }
})
const duration = (ms: number) => formatDurationMs(ms, locale.value)
const summary = computed(() => {
  const { summary: { durationMs } = {} } = request.value ?? {}
  const { stages } = trace.value
  if (durationMs === undefined) return t('tracing.summary.soFar', { count: stages.length }, stages.length)
  const took = t('tracing.summary.took', { time: duration(durationMs), count: stages.length }, stages.length)
  const longest = longestWait(stages, trace.value.criticalPath)
  if (longest === undefined) return took
  const { stage, nodeId } = longest.event
  const node = lanes.value.find((lane) => lane.nodeId === nodeId)?.label || t('tracing.client')
  return `${took} ${t('tracing.summary.longest', { stage, node, time: duration(longest.ms) })}`
})
async function choose(stage: string): Promise<void> {
  await select(stage)
  emit('select')
}
</script>

<template>
  <section class="debugger column">
    <header class="row wrap gap-2">
      <p class="grow">{{ request ? summary : t('tracing.empty.title') }}</p>
      <ActionButton v-if="request && !own.unavailable()" @click="own.open()">{{
        t('tracing.own.suggest')
      }}</ActionButton>
    </header>
    <EmptyState v-if="!request" :title="t('tracing.empty.title')" :text="t('tracing.empty.text')" />
    <template v-else>
      <WaterfallLegend />
      <StageWaterfall :trace :lanes :paused-ids="trace.pausedIds" :chosen-id="selectedId" @choose="choose" />
      <StageTable class="stages" :trace :lanes :paused-ids="trace.pausedIds" :chosen-id="selectedId" @choose="choose" />
    </template>
  </section>
</template>

<style scoped>
.debugger {
  flex: 1;
  gap: 10px;
  min-height: 400px;
  padding: 14px 16px;
  border-radius: var(--radius-panel);
  background: var(--color-canvas);
}

.stages {
  flex: 1 0 auto;
}
</style>
