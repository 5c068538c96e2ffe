<script setup lang="ts">
// Lists the jobs that create or drop tables, with their progress.

import { computed } from 'vue'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { formatDurationMs, formatTime } from '#renderer/ui/format'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import type { TableJob } from '#tools/inspection/tables/tables'

const { t, locale } = useClusterI18n()
const jobs = useTableJobsStore()

const progressText = (job: TableJob) => t('panel.jobProgress', { ready: job.ready, total: job.total })
const errorText = ({ error }: TableJob) => (error ? errorMessageOf(t, error) : '')
const columns = computed<ReadonlyArray<GridColumn<TableJob>>>(() => [
  {
    id: 'time',
    title: t('panel.begun'),
    width: 92,
    mono: true,
    text: (job) => formatTime(job.startedAtMs, locale.value),
  },
  {
    id: 'job',
    title: t('panel.job'),
    width: 240,
    text: (job) => t(`panel.jobKind.${job.kind}`, { table: `${job.schema}.${job.table}` }),
  },
  { id: 'state', title: t('panel.state'), width: 110, text: (job) => t(`panel.jobState.${job.state}`) },
  { id: 'progress', title: t('panel.progress'), width: 190, mono: true, text: progressText },
  {
    id: 'elapsed',
    title: t('panel.elapsed'),
    width: 90,
    align: 'end',
    mono: true,
    text: (job) => formatDurationMs(job.elapsedMs, locale.value),
  },
  { id: 'note', title: '', width: 160, grow: true, text: errorText },
])
</script>

<template>
  <p v-if="jobs.jobs.length === 0" class="panel-note">{{ t('panel.noJobs') }}</p>
  <DataGrid v-else :rows="jobs.jobs" :columns :row-height="24" :row-key="({ jobId }) => jobId" :label="t('panel.jobs')">
    <template #cell-state="{ row }"><span :class="row.state">{{ t(`panel.jobState.${row.state}`) }}</span></template>
    <template #cell-progress="{ row }">
      <progress :value="row.ready" :max="Math.max(1, row.total)" aria-hidden="true" /> {{ progressText(row) }}
    </template>
    <template #cell-note="{ row }">
      <span v-if="row.error" class="failed alarm">{{ errorText(row) }}</span>
      <EntityChip
        v-else-if="row.kind === 'create' && row.state === 'done' && row.tableId !== undefined"
        :entity="{ kind: 'table', tableId: row.tableId }"
        :label="row.table"
      />
    </template>
  </DataGrid>
</template>

<style scoped>
progress {
  width: 80px;
  height: 4px;
  margin-right: var(--space-1);
  border: 0;
  border-radius: 2px;
  background: var(--color-line);
  appearance: none;
  vertical-align: middle;
}

progress::-webkit-progress-bar {
  border-radius: 2px;
  background: var(--color-line);
}

progress::-webkit-progress-value {
  border-radius: 2px;
  background: var(--color-accent);
}
</style>
