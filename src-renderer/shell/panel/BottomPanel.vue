<script setup lang="ts">
// The bottom panel, with tabs for events, problems, table jobs, and the output of a user's engines.

import { X } from '@lucide/vue'
import { computed, watchEffect } from 'vue'
import { useI18n } from 'vue-i18n'
import EventList from '#renderer/parts/events/EventList.vue'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import IconButton from '#renderer/ui/IconButton.vue'
import TabStrip from '#renderer/ui/TabStrip.vue'
import { useLayoutStore } from '../layout-store'
import EngineOutput from './EngineOutput.vue'
import JobsList from './JobsList.vue'
import ProblemsList from './ProblemsList.vue'
import { useProblems } from './use-problems'

const { t } = useI18n()
const layout = useLayoutStore()
const jobs = useTableJobsStore()
const { problems, currentProblemCount, isChecked } = useProblems()
const session = useSessionStore()

const engineOutput = computed(() => session.view?.engineOutput)
const runningJobCount = computed(() => jobs.jobs.filter(({ state }) => state === 'running').length)
const noteOf = (count: number) => (count === 0 ? {} : { note: String(count) })
const tabs = computed(() => [
  { id: 'events' as const, label: t('panel.events') },
  { id: 'problems' as const, label: t('panel.problems'), ...noteOf(currentProblemCount.value) },
  { id: 'jobs' as const, label: t('panel.jobs'), ...noteOf(runningJobCount.value) },
  ...(engineOutput.value === undefined ? [] : [{ id: 'output' as const, label: t('panel.output') }]),
])
watchEffect(() => {
  if (layout.panelTab === 'output' && engineOutput.value === undefined) layout.panelTab = 'events'
})
</script>

<template>
  <section class="bottom-panel stack rigid" :aria-label="t('panel.title')">
    <header class="row spread">
      <TabStrip v-model="layout.panelTab" :tabs :label="t('panel.title')" />
      <IconButton :label="t('panel.close')" :icon="X" @click="layout.isPanelOpen = false" />
    </header>
    <div class="body clipped shrinkable-height">
      <EventList v-if="layout.panelTab === 'events'" class="events scroll full-height" />
      <ProblemsList v-else-if="layout.panelTab === 'problems'" :problems :is-checked />
      <EngineOutput v-else-if="layout.panelTab === 'output'" :lines="engineOutput ?? []" />
      <JobsList v-else />
    </div>
  </section>
</template>

<style scoped>
.bottom-panel {
  grid-template-rows: 32px minmax(0, 1fr);
  height: 240px;
  border-top: 1px solid var(--color-line);
  background: var(--color-surface);
}

header {
  padding: 0 var(--space-4) 0 24px;
  border-bottom: 1px solid var(--color-line);
}

header :deep(.tab-strip) {
  border: 0;
}

.events {
  padding: var(--space-1) 24px;
}

.body :deep(.panel-note) {
  padding: var(--space-3) var(--space-4);
  color: var(--color-text-muted);
}
</style>
