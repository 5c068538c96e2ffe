<script setup lang="ts">
// Lists an engine's test runs with their progress or verdict, and lets the user choose one.

import { Activity, Gauge } from '@lucide/vue'
import { useMediaQuery } from '@vueuse/core'
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RunView } from '#app/session/workbench/workbench-view'
import { NARROW_WINDOW_QUERY } from '#renderer/parts/frame/narrow'
import { formatCount, formatDurationMs } from '#renderer/ui/format'
import { useRovingTabindex } from '#renderer/ui/move-focus'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import { runVerdict } from '#tools/workbench/common/run-verdict'
import type { RunName } from '#tools/workbench/run-events'
import TestRow from './TestRow.vue'

const { runs, isStopped, hasBench } = defineProps<{
  runs: readonly RunView[]
  isStopped: boolean
  /** Whether the engine's costs can be measured. */
  hasBench: boolean
  chosen: RunName | 'calls' | 'bench' | undefined
}>()
const emit = defineEmits<{ choose: [run: RunName | 'calls' | 'bench'] }>()

const { t, locale } = useI18n()
const list = useTemplateRef<HTMLElement>('list')
useRovingTabindex(list, 'button')

const results = computed(() => runs.flatMap(({ result, isOutdated }) => (result && !isOutdated ? [result] : [])))
const waitsFor = computed(() => results.value.find((result) => result.waitsFor)?.waitsFor)
const totalsText = computed(() =>
  t('workbench.total', {
    checks: formatCount(
      results.value.reduce((sum, { checks }) => sum + checks, 0),
      locale.value,
    ),
    time: formatDurationMs(
      results.value.reduce((sum, { tookMs }) => sum + tookMs, 0),
      locale.value,
    ),
  }),
)

const rows = computed(() =>
  runs.map(({ run, state, progress, isOutdated, ...runView }) => {
    const result = isOutdated ? undefined : runView.result
    const bugCount = result?.findings.filter(({ sameAs }) => sameAs === undefined).length ?? 0
    const bugsLabel = bugCount === 0 ? t('workbench.state.sameBug') : t('workbench.state.bugs', bugCount)
    const verdict = result && !result.waitsFor ? runVerdict(result) : 'waiting'
    const status = state === 'running' ? 'running' : verdict === 'failed' ? 'bugs' : verdict
    const label = status === 'bugs' ? bugsLabel : t(`workbench.state.${isStopped && !result ? 'stopped' : status}`)
    const summary =
      status === 'running'
        ? progress === undefined
          ? label
          : t('workbench.progress', { percent: Math.round(100 * progress) })
        : status === 'passed'
          ? formatCount(result?.checks ?? 0, locale.value)
          : status === 'waiting' && !result && !isStopped
            ? ''
            : label
    return { run, status, label, summary, share: progress } as const
  }),
)

/** Whether the window is so narrow that the list becomes a menu. */
const isNarrow = useMediaQuery(NARROW_WINDOW_QUERY)
const items = computed<readonly MenuItem[]>(() => [
  ...rows.value.map(({ run, label }) => ({
    id: run,
    label: t('engines.about', { what: t(`workbench.run.${run}.name`), detail: label }),
    run: () => emit('choose', run),
  })),
  { id: 'calls', label: t('workbench.calls.title'), separated: true, run: () => emit('choose', 'calls') },
  ...(hasBench ? [{ id: 'bench', label: t('workbench.bench.title'), run: () => emit('choose', 'bench') }] : []),
])
</script>

<template>
  <section v-if="isNarrow" :aria-label="t('workbench.runs')">
    <DropdownMenu :label="items.find(({ id }) => id === chosen)?.label ?? t('workbench.runs')" :items />
  </section>
  <section v-else class="runs" :aria-label="t('workbench.runs')">
    <p class="small quiet">{{ results.some(({ checks }) => checks > 0) ? totalsText : t('workbench.runs') }}</p>
    <ul ref="list" class="stack gap-half">
      <li v-for="{ run, status, label, summary, share } in rows" :key="run">
        <TestRow :status :label :summary :share :is-chosen="run === chosen" @click="emit('choose', run)">
          {{ t(`workbench.run.${run}.name`) }}
        </TestRow>
      </li>
      <li v-if="waitsFor" class="reason small quiet">
        {{ t('workbench.laterTestsWait', { run: t(`workbench.run.${waitsFor}.name`) }) }}
      </li>
      <li class="other">
        <TestRow :icon="Activity" :is-chosen="chosen === 'calls'" @click="emit('choose', 'calls')">
          {{ t('workbench.calls.title') }}
        </TestRow>
      </li>
      <li v-if="hasBench">
        <TestRow :icon="Gauge" :is-chosen="chosen === 'bench'" @click="emit('choose', 'bench')">
          {{ t('workbench.bench.title') }}
        </TestRow>
      </li>
    </ul>
  </section>
</template>

<style scoped>
p {
  padding: 0 9px 8px;
}

.reason {
  padding: 8px 9px 0;
}

.other {
  margin-top: 14px;
}
</style>
