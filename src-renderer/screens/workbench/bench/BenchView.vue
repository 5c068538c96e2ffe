<script setup lang="ts">
import { TrendingUp } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { BenchmarkView } from '#app/session/workbench/benchmark'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { runAction } from '#renderer/services/commands/run-command'
import { useWorkbenchStore } from '#renderer/services/stores/workbench-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatDateTime } from '#renderer/ui/format'
import { benchTables } from '#tools/workbench/bench/common/bench-table'
import { useEngineMessages } from '../use-engine-messages'
import MetricTable from './MetricTable.vue'

/** Shows what an engine costs, beside RocksDB and its previous run, and lets the user measure it. */
const { name, benchmark } = defineProps<{ name: string; benchmark: BenchmarkView | undefined }>()

const { t, locale } = useI18n()
const workbench = useWorkbenchStore()
const engineText = useEngineMessages()
const report = computed(() => benchmark?.report)
const failure = computed(() => report.value?.failure)
const headline = computed(() => {
  if (benchmark?.running) return t('workbench.bench.running', { name })
  if (report.value === undefined) return t('workbench.bench.question', { name })
  if (failure.value) return t('workbench.bench.failed', { name })
  const count = report.value.growth.length
  return count === 0 ? t('workbench.bench.measured', { name }) : t('workbench.bench.growing', { count }, count)
})
const start = () => runAction(t('workbench.bench.start'), workbench.startBench)
</script>

<template>
  <section class="bench">
    <h2 class="headline breaks">{{ headline }}</h2>
    <p v-if="!report" class="quiet prose">{{ t('workbench.bench.introduction') }}</p>
    <p v-else-if="benchmark?.isOutdated" class="bold">{{ t('workbench.bench.outdated') }}</p>
    <p v-else-if="!failure" class="quiet">
      {{ t('workbench.bench.allRight', { time: formatDateTime(report.engine.atMs, locale) }) }}
    </p>
    <div class="row gap-3 wrap mt-3">
      <template v-if="benchmark?.running">
        <ActionButton large @click="runAction(t('workbench.bench.stop'), workbench.stopBench)">
          {{ t('workbench.bench.stop') }}
        </ActionButton>
        <progress :value="benchmark.running.share" :aria-label="headline" />
        <span v-if="benchmark.running.doing" class="quiet">{{ engineText(benchmark.running.doing) }}</span>
      </template>
      <ActionButton v-else :primary="!report || benchmark?.isOutdated === true" large @click="start">
        {{ t(report ? 'workbench.bench.again' : 'workbench.bench.start') }}
      </ActionButton>
    </div>
    <ErrorCard v-if="benchmark?.error" class="mt-5" :error="benchmark.error" />

    <div v-if="failure" class="stack gap-2 mt-5 breaks copyable" role="alert">
      <p class="alarm bold">{{ engineText(failure.title) }}</p>
      <p v-if="failure.expected">{{ t('workbench.bench.expected', { answer: engineText(failure.expected) }) }}</p>
      <p v-if="failure.actual">{{ t('workbench.bench.actual', { answer: engineText(failure.actual) }) }}</p>
      <p v-for="(detail, at) in failure.details" :key="at" class="quiet">{{ engineText(detail) }}</p>
    </div>
    <template v-else-if="report">
      <ul v-if="report.growth.length > 0" class="growth canvas stack gap-2 mt-5 copyable">
        <li v-for="{ workload, sentence } in report.growth" :key="workload" class="flex gap-2">
          <TrendingUp class="rigid accent" :size="16" aria-hidden="true" />{{ engineText(sentence) }}
        </li>
        <li class="small quiet">{{ t('workbench.bench.onlyNotes') }}</li>
      </ul>
      <p v-for="(note, at) in report.notes" :key="at" class="small quiet breaks mt-2">{{ engineText(note) }}</p>
      <MetricTable v-for="table in benchTables(report)" :key="table.metric" :table :report />
    </template>
  </section>
</template>

<style scoped>
.bench {
  max-width: 960px;
}

.growth {
  padding: var(--space-3) var(--space-4);
}

progress {
  width: 160px;
  accent-color: var(--color-accent);
}
</style>
