<script setup lang="ts">
import { Check, Circle, LoaderCircle, TriangleAlert, X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatList } from '#renderer/ui/format'
import IconButton from '#renderer/ui/IconButton.vue'
import type { RegionJob, RegionChangeStep } from '#tools/inspection/changes/region-change'
import CancelChange from './CancelChange.vue'

/** Shows the steps of a region change, and what the current step is waiting for. */
const { change } = defineProps<{ change: RegionJob }>()
const emit = defineEmits<{ dismiss: [] }>()

const { t, locale } = useI18n()
const overview = useOverviewStore()
const session = useSessionStore()
const icons = { done: Check, running: LoaderCircle, waiting: Circle, failed: TriangleAlert } as const
const state = computed(() => {
  if (!change.isFinished) return 'running'
  return change.hasFailed ? 'failed' : 'done'
})
const titleKindByStep: Partial<Record<RegionChangeStep['kind'], 'split' | 'merge'>> = {
  split: 'split',
  freeze: 'merge',
  merge: 'merge',
}
const title = computed(() => {
  const definingStep = change.steps.find(({ kind }) => kind in titleKindByStep)
  const kind = (definingStep && titleKindByStep[definingStep.kind]) ?? 'replicas'
  return t(`regions.change.progress.${kind}.${state.value}`, {
    region: change.regionId,
    other: definingStep?.otherRegionId ?? '',
  })
})
/** The names of the stores that the current step needs but that are not running. */
const missing = computed(() => {
  const isUnavailable = (storeId: number) => {
    if (session.remote !== undefined)
      return (overview.storesById.get(storeId)?.state ?? 'STORE_NORMAL') !== 'STORE_NORMAL'
    const state = session.view?.nodes.find(({ nodeId }) => nodeId === storeId)?.state
    return state !== undefined && state !== 'running' && state !== 'starting'
  }
  const step = change.steps.find((candidate) => candidate.state === 'running')
  const names = change.isFinished ? [] : (step?.storeIds ?? []).filter(isUnavailable).map(overview.storeName)
  return formatList(names, locale.value)
})
const messageParametersOf = ({ regionId, otherRegionId, storeIds }: RegionChangeStep) => ({
  region: regionId,
  other: otherRegionId ?? '',
  stores: formatList(storeIds.map(overview.storeName), locale.value),
})
</script>

<template>
  <section class="change" :aria-label="t('regions.change.progress.label')">
    <header class="row spread">
      <strong role="status">{{ title }}</strong>
      <IconButton :icon="X" :label="t('action.close')" @click="emit('dismiss')" />
    </header>
    <ol class="stack gap-1">
      <li v-for="(step, index) in change.steps" :key="index" class="flex gap-2" :class="step.state">
        <component :is="icons[step.state]" :size="15" aria-hidden="true" />
        <span>
          {{ t(`regions.change.step.${step.kind}`, messageParametersOf(step)) }}
          <small v-if="step.state === 'running' && !change.isFinished" class="small as-block">{{
            t(`regions.change.wait.${step.kind}`, messageParametersOf(step))
          }}</small>
        </span>
      </li>
    </ol>
    <p v-if="missing" class="missing breaks pt-2">{{ t('regions.change.progress.missing', { stores: missing }) }}</p>
    <p v-else-if="change.error && state !== 'done'" class="error breaks pt-2">
      {{ t('regions.change.progress.error', { error: translateText(t, change.error) }) }}
    </p>
    <p v-if="change.warnings" class="breaks pt-2" role="alert">{{ translateText(t, change.warnings) }}</p>
    <CancelChange v-if="!change.isFinished" :key="change.jobId" class="cancel mt-2" :job-id="change.jobId" />
  </section>
</template>

<style scoped>
.change {
  margin-bottom: var(--space-4);
  padding: var(--space-2) var(--space-3) var(--space-3) var(--space-4);
  border-radius: var(--radius-panel);
  background: var(--color-surface);
  box-shadow: var(--shadow-panel);
}

header {
  min-height: 28px;
}

li > svg {
  flex: none;
  margin-top: 3px;
}

.waiting,
small,
.error {
  color: var(--color-text-muted);
}
</style>
