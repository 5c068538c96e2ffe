<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { nameNodes } from '../../../../src-main/shared/words/name-nodes'
import type { StageDatum, StageEvent } from '../../../../src-main/tracing/stage-event'
import { runCommand } from '../../../services/commands/run-command'
import { textWords } from '../../../services/text-words'
import { useOverviewStore } from '../../../services/overview-store'
import ActionButton from '../../../ui/ActionButton.vue'
import EmptyState from '../../../ui/EmptyState.vue'
import { formatDurationMs } from '../../../ui/format'
import { jsonTree } from '../../../ui/json-tree'
import { nodeLabel } from '../../../services/node-label'
import TraceError from '../TraceError.vue'
import StageDatumView from './StageDatumView.vue'
import StageFacts from './StageFacts.vue'
import { tracedKey } from './traced-key'
import { useStageDetail } from './use-stage-detail'

const { stage, stages } = defineProps<{
  stage: StageEvent | undefined
  /** All stages of the request. */
  stages: readonly StageEvent[]
  isPaused: boolean
  hasBreakpoint: boolean
}>()

const { t, locale } = useI18n()
const overview = useOverviewStore()
const detail = useStageDetail(() => stage)
/** The request's key, which is highlighted in the data. */
const key = computed(() => tracedKey(stages))
const label = (nodeId: number) => nodeLabel(nodeId, overview.overview) ?? t('tracing.client')
const sentence = computed(() => detail.value && textWords(t, nameNodes(detail.value.cause, label)))
const heldText = computed(() =>
  detail.value !== undefined && detail.value.heldMs > 0
    ? t('tracing.variables.wasHeld', { time: formatDurationMs(detail.value.heldMs, locale.value) })
    : undefined,
)
const treesBefore = computed(() =>
  (detail.value?.before ?? []).flatMap(({ json }) => {
    const tree = json === undefined ? undefined : jsonTree(json)
    return tree === undefined ? [] : [tree]
  }),
)
const sections = computed(() => {
  const event = detail.value
  if (event === undefined) return []
  const section = (id: 'before' | 'after', data: readonly StageDatum[]) => ({ id, data })
  return [section('before', event.before), section('after', event.after)].filter(({ data }) => data.length > 0)
})
</script>

<template>
  <section class="variables scroll full-height" :aria-label="t('tracing.variables.label')">
    <EmptyState v-if="!detail" :title="t('tracing.variables.none')" :text="t('tracing.variables.noneText')" />
    <template v-else>
      <header class="flex gap-2 wrap">
        <h2 class="mono">{{ detail.stage }}</h2>
        <span v-if="isPaused" class="held small">{{ t('tracing.variables.held') }}</span>
        <span v-else-if="heldText" class="quiet">{{ heldText }}</span>
      </header>
      <p class="cause copyable">{{ sentence }}</p>
      <TraceError v-if="detail.error" :error="detail.error" />
      <StageFacts :stage="detail" :began-at-ms="stages[0]?.startedAtMs ?? detail.startedAtMs" />
      <ActionButton :aria-pressed="hasBreakpoint" @click="runCommand('tracing.breakpoint')">{{
        t(hasBreakpoint ? 'tracing.variables.removeBreakpoint' : 'tracing.variables.setBreakpoint')
      }}</ActionButton>
      <p v-if="sections.length === 0" class="quiet none">{{ t('tracing.variables.noData') }}</p>
      <div v-for="{ id, data } in sections" :key="id" class="data">
        <h3 class="small quiet">{{ t(`tracing.variables.${id}`, { count: data.length }) }}</h3>
        <StageDatumView
          v-for="(datum, at) in data"
          :key="`${detail.nodeId}.${detail.sequence}-${id}-${at}`"
          :datum
          :traced-key="key"
          :before="id === 'after' ? treesBefore : []"
        />
      </div>
    </template>
  </section>
</template>

<style scoped>
.variables {
  min-height: 0;
}

header {
  align-items: baseline;
}

h2 {
  font-size: var(--text);
  font-weight: 600;
}

h3 {
  padding: var(--space-2) 0 var(--space-1);
}

.held {
  color: var(--color-done-by-person);
}

.cause {
  padding: var(--space-1) 0 var(--space-2);
}

.data {
  margin-top: var(--space-3);
  border-top: 1px solid var(--color-line);
}

.quiet {
  font-size: var(--text-small);
}

.none {
  padding: var(--space-2) 0;
}
</style>
