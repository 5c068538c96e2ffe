<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { DecisionView } from '#database/model/decision-view'
import {
  limitPresetNames,
  schedulerModes,
  type LimitPreset,
  type SchedulerMode,
  type SchedulerName,
} from '#database/model/scheduling'
import { needsStore } from '#locales/tools/decisions'
import AddStoreButton from '#renderer/parts/nodes/AddStoreButton.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useDecisionMessages } from '#renderer/parts/regions/use-decision-messages'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'

/** The settings of the schedulers and their next steps. */
const POLL_INTERVAL_MS = 2_000

const { t } = useI18n()
const client = useApiClient()
const nodeControl = useNodeControlStore()
const overview = useOverviewStore()
const { sentenceOf, describeInactivity } = useDecisionMessages()

const { data: view, error, load: reload } = useApiQuery('scheduling.get', { pollMs: () => POLL_INTERVAL_MS })

const configure = (choice: { mode?: SchedulerMode; limits?: LimitPreset }) =>
  void runAction(t('regions.scheduling.failed.configure'), () => client.scheduling.configure.mutate(choice))
const runScheduler = (scheduler: SchedulerName) =>
  void runAction(t('regions.scheduling.failed.run'), () => client.scheduling.run.mutate({ scheduler }))
const cancelDrain = (storeId: number) =>
  void runAction(t('regions.scheduling.keep', { store: overview.storeName(storeId) }), () =>
    client.scheduling.setLeaving.mutate({ storeId, isLeaving: false }),
  )

const mode = computed<SchedulerMode | 'mixed'>({
  get: () => view.value?.mode ?? 'mixed',
  set: (newMode) => newMode !== 'mixed' && configure({ mode: newMode }),
})
const modeOptions = computed(() =>
  schedulerModes.toReversed().map((value) => ({ value, label: t(`regions.scheduling.mode.${value}`) })),
)
const limits = computed<LimitPreset | 'own'>({
  get: () => view.value?.limits ?? 'own',
  set: (newPreset) => newPreset !== 'own' && configure({ limits: newPreset }),
})
const presetOptions = computed(() =>
  limitPresetNames.map((value) => ({ value, label: t(`regions.scheduling.limits.${value}`) })),
)

const leaving = computed(() => view.value?.stores.filter(({ isLeaving }) => isLeaving) ?? [])
/** Whether a drain is stuck. That is shown with the drained store, not in the list. */
const isStuckDrain = (decision: DecisionView) => decision.scheduler === 'drain' && needsStore(decision)
const hasStuckDrain = computed(() => view.value?.latest.some(isStuckDrain))
/** The decisions without a job: suggestions, and conditions that the schedulers are waiting for. */
const pendingDecisions = computed(
  () =>
    view.value?.latest.filter(
      (decision) => decision.jobId === 0 && decision.reason !== 'nothing-to-do' && !isStuckDrain(decision),
    ) ?? [],
)
const idleText = computed(() => {
  if (view.value?.isResting) return describeInactivity('resting')
  // A draining store does not count as idle, because its first replica moves within seconds.
  if (pendingDecisions.value.length > 0 || leaving.value.some(({ replicas }) => replicas > 0)) return undefined
  return describeInactivity(mode.value === 'off' ? 'off' : 'calm')
})
</script>

<template>
  <div>
    <ErrorCard v-if="error" :error :retry="reload" />
    <LoadingNote v-else-if="!view" :text="t('regions.scheduling.loading')" />
    <template v-if="view">
      <h2 class="heavy text-large">{{ t(`regions.scheduling.title.${mode}`) }}</h2>
      <p class="quiet">{{ t('regions.scheduling.text') }}</p>
      <div class="choices flex wrap">
        <div class="stack gap-1">
          <span class="small quiet" aria-hidden="true">{{ t('regions.scheduling.mode.label') }}</span>
          <SegmentedControl v-model="mode" :label="t('regions.scheduling.mode.label')" :options="modeOptions" />
        </div>
        <div class="stack gap-1">
          <span class="small quiet" aria-hidden="true">{{ t('regions.scheduling.limits.label') }}</span>
          <SegmentedControl v-model="limits" :label="t('regions.scheduling.limits.label')" :options="presetOptions" />
        </div>
      </div>

      <section v-for="{ storeId, replicas } in leaving" :key="storeId" class="leaving row wrap canvas" role="status">
        <p>
          {{
            replicas === 0
              ? t('regions.scheduling.empty', { store: overview.storeName(storeId) })
              : t('regions.scheduling.draining', { store: overview.storeName(storeId), count: replicas }, replicas)
          }}
          <template v-if="replicas > 0 && hasStuckDrain">{{ t('regions.scheduling.stuck') }}</template>
        </p>
        <AddStoreButton v-if="replicas > 0 && hasStuckDrain" />
        <ActionButton v-if="replicas === 0" @click="nodeControl.removeStore(storeId, false)">{{
          t('regions.scheduling.remove', { store: overview.storeName(storeId) })
        }}</ActionButton>
        <ActionButton quiet @click="cancelDrain(storeId)">{{
          t('regions.scheduling.keep', { store: overview.storeName(storeId) })
        }}</ActionButton>
      </section>

      <section v-if="idleText || pendingDecisions.length > 0">
        <h3 class="heavy text-large">{{ t('regions.scheduling.now') }}</h3>
        <p v-if="idleText">{{ idleText }}</p>
        <ul v-else class="stack gap-2">
          <li v-for="decision in pendingDecisions" :key="decision.scheduler" class="row wrap">
            <span>{{ sentenceOf(decision) }}</span>
            <ActionButton v-if="decision.change && mode !== 'on'" @click="runScheduler(decision.scheduler)">{{
              t('regions.scheduling.run')
            }}</ActionButton>
          </li>
        </ul>
      </section>
    </template>
  </div>
</template>

<style scoped>
h3 {
  margin: 26px 0 var(--space-2);
}

.quiet:not(span) {
  margin-top: var(--space-1);
}

.choices {
  gap: var(--space-3) var(--space-6);
  margin-top: var(--space-4);
}

.choices > div {
  justify-items: start;
}

.leaving {
  gap: var(--space-2) var(--space-3);
  margin-top: var(--space-4);
  padding: var(--space-3) var(--space-4);
}

.leaving p {
  flex: 1 1 320px;
}

li {
  gap: var(--space-1) var(--space-3);
  min-height: 32px;
}
</style>
