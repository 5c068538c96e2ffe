<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { stageTitle } from '#database/tracing/common/stages'
import { stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import type { Entity } from '#renderer/services/entity'
import type { RequestMoment } from '#renderer/services/live/request-moment'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { namingNodes, translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatStageMs, stageSpans } from '../stage-times'
import TraceError from '../TraceError.vue'
import { useBreakpointAt } from '../use-breakpoint'

/** Shows why, where and when a stage ran, and offers a breakpoint at it. The slot replaces the stage's own explanation. */
const { stage, request } = defineProps<{
  stage: StageEvent
  request: RequestMoment
  title: string
  /** Whether to omit the place and time, which the diagram already shows. The link to the log entry stays. */
  isBrief?: boolean
}>()

const { t, locale } = useI18n()
const overview = useOverviewStore()
const breakpoint = useBreakpointAt(() => stage)
const tracing = useTracingStore()
const span = computed(() => stageSpans(request, tracing.state?.frozenTimes ?? [])(stage))
const isPaused = computed(() => request.pausedIds.includes(stageId(stage)))
const isFromPeer = computed(() => stage.stage === 'raft.receive' || stage.stage === 'coordinator.applyReport')
const nodeNameOf = (nodeId: number) => nodeLabel(nodeId, overview.overview) ?? t('tracing.client')
const namingT = namingNodes(t, () => ({ short: nodeNameOf }))

function entityOf(nodeId: number): Entity {
  const isCoordinator = overview.overview?.coordinators.some((coordinator) => coordinator.nodeId === nodeId) === true
  return isCoordinator ? { kind: 'coordinator', nodeId } : { kind: 'store', storeId: nodeId }
}
const logEntryLink = computed(() => {
  if (stage.entry === undefined || stage.nodeId === 0) return undefined
  const { regionId, term, index } = stage.entry
  return {
    entity: { kind: 'entry', regionId, storeId: stage.nodeId, index } as const,
    label: t('live.fact.entryText', { index, term }),
  }
})
</script>

<template>
  <section class="stage-facts stack">
    <h2 class="subheading">{{ title }}</h2>
    <slot>
      <p class="copyable breaks prose">{{ translateText(namingT, stage.cause) }}</p>
    </slot>
    <TraceError v-if="stage.error" :error="stage.error" />
    <dl v-if="!isBrief" class="stack">
      <dt>{{ t('live.fact.stage') }}</dt>
      <dd class="mono breaks">{{ stageTitle(stage) }}</dd>
      <dt>{{ t('live.fact.node') }}</dt>
      <dd>
        <EntityChip v-if="stage.nodeId !== 0" :entity="entityOf(stage.nodeId)" />
        <template v-else>{{ t('tracing.client') }}</template>
        <template v-if="stage.peerId !== undefined">
          <span aria-hidden="true">{{ isFromPeer ? '←' : '→' }}</span>
          <span class="unseen">{{ isFromPeer ? t('tracing.fact.from') : t('tracing.fact.to') }}</span>
          <EntityChip :entity="entityOf(stage.peerId)" />
        </template>
      </dd>
      <template v-if="stage.regionId !== undefined && stage.regionId > 0">
        <dt>{{ t('tracing.fact.region') }}</dt>
        <dd><EntityChip :entity="{ kind: 'region', regionId: stage.regionId }" /></dd>
      </template>
      <template v-if="logEntryLink">
        <dt>{{ t('live.fact.entry') }}</dt>
        <dd><EntityChip :entity="logEntryLink.entity" :label="logEntryLink.label" /></dd>
      </template>
      <template v-if="!isPaused">
        <dt>{{ t('tracing.fact.began') }}</dt>
        <dd>{{ formatStageMs(span.fromMs, locale) }}</dd>
        <dt>{{ t('tracing.fact.took') }}</dt>
        <dd>{{ formatStageMs(span.toMs - span.fromMs, locale) }}</dd>
      </template>
      <template v-if="stage.fate">
        <dt>{{ t('tracing.fact.message') }}</dt>
        <dd class="by-user">{{ t(`tracing.fate.${stage.fate}`) }}</dd>
      </template>
    </dl>
    <EntityChip v-else-if="logEntryLink" :entity="logEntryLink.entity" :label="logEntryLink.label" />
    <ActionButton :aria-pressed="breakpoint !== undefined" @click="runCommand('tracing.breakpoint')">{{
      t(breakpoint ? 'tracing.variables.removeBreakpoint' : 'tracing.variables.setBreakpoint')
    }}</ActionButton>
  </section>
</template>

<style scoped>
.stage-facts {
  gap: 14px;
  justify-items: start;
}

dl {
  grid-template-columns: auto minmax(0, 1fr);
  gap: 5px 16px;
  font-size: 12.5px;
}

dt {
  color: var(--color-text-muted);
}

dd {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 0 6px;
}
</style>
