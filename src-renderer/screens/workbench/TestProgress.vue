<script setup lang="ts">
import { useTimestamp } from '@vueuse/core'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RunView } from '#app/session/workbench/workbench-view'
import { formatExactAge } from '#renderer/ui/format'

/** Shows which test is running, and for how long the tests have run. The bar has one part for each test. */
const { runs, startedAtMs, endedRuns } = defineProps<{
  runs: readonly RunView[]
  startedAtMs: number
  endedRuns: number
}>()

const { t, locale } = useI18n()
const nowMs = useTimestamp({ interval: 1_000 })
const time = computed(() => formatExactAge(Math.max(0, nowMs.value - startedAtMs), locale.value))
const share = computed(() => runs.find(({ state }) => state === 'running')?.progress)
</script>

<template>
  <div v-if="endedRuns < runs.length" class="stack gap-2 mt-5">
    <p class="row gap-2 numbers">
      <span class="bold">{{ t('workbench.testOf', { at: endedRuns + 1, all: runs.length }) }}</span>
      <span v-if="share !== undefined" class="quiet">{{
        t('workbench.progress', { percent: Math.round(100 * share) })
      }}</span>
      <span class="at-end quiet">{{ t('workbench.elapsed', { time }) }}</span>
    </p>
    <div class="flex gap-1" aria-hidden="true">
      <i v-for="({ run }, at) in runs" :key="run" :class="{ ended: at < endedRuns, current: at === endedRuns }" />
    </div>
  </div>
</template>

<style scoped>
i {
  flex: 1;
  height: 6px;
  border-radius: 3px;
  background: var(--color-line);
}

.ended {
  background: var(--color-accent);
}

.current {
  background: color-mix(in srgb, var(--color-accent) 40%, transparent);
}
</style>
