<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { useTableDraftStore } from '#renderer/parts/requests/table-draft-store'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { formatCount } from '#renderer/ui/format'
import { moveFocusInList } from '#renderer/ui/move-focus'
import type { TableChoice } from './data-route'
import { useJobProgressText } from './job-progress-text'
import type { RowCount } from './rows/row-lines'

/** The navigation of the Data screen: all tables with their row counts, the running jobs, and a link to all keys. */
const { selected, counted } = defineProps<{
  selected: TableChoice | undefined
  /** The number of rows in the selected table. */
  counted: RowCount | undefined
}>()

const { t, locale } = useI18n()
const tables = useTablesStore()
const keyLineStore = useKeyLineStore()
const rows = useRowsStore()
const draft = useTableDraftStore()
const jobs = useTableJobsStore()
const describeProgress = useJobProgressText()

const showsSchemaHeadings = computed(() =>
  tables.tables.some(({ schema, tenant }) => tenant !== undefined || schema !== tables.tables[0]?.schema),
)
const items = computed(() =>
  tables.tables.map(({ tableId, name, schema }, index) => {
    const selectedRowCount = tableId === selected ? counted : undefined
    // Hide an estimate of 0, which may be wrong because stores report new rows late.
    const estimate = keyLineStore.line?.keyCounts.get(tableId) || undefined
    const count = selectedRowCount?.count ?? (tableId === selected && rows.counts ? undefined : estimate)
    const countText = count === undefined ? '' : formatCount(count, locale.value)
    return {
      tableId,
      name,
      /** The schema's name, above the first table of each schema, if there are several. */
      heading: showsSchemaHeadings.value && schema !== tables.tables[index - 1]?.schema ? schema : undefined,
      count: countText === '' || selectedRowCount?.isExact ? countText : t('data.about', { count: countText }),
    }
  }),
)
const runningJobs = computed(() => jobs.jobs.filter(({ state }) => state === 'running'))
const focusableTableId = computed(() =>
  selected === 'all' ? 'all' : (items.value.find(isSelected) ?? items.value[0])?.tableId,
)
const isSelected = ({ tableId }: { readonly tableId: number }) => tableId === selected
</script>

<template>
  <nav class="column scroll" :aria-label="t('data.tables')" @keydown="moveFocusInList">
    <template v-for="item in items" :key="item.tableId">
      <h2 v-if="item.heading" class="rigid small quiet clipped">{{ item.heading }}</h2>
      <RouterLink
        :to="`/data/${item.tableId}`"
        :class="{ selected: isSelected(item) }"
        :aria-current="isSelected(item) || undefined"
        :tabindex="item.tableId === focusableTableId ? 0 : -1"
        :title="item.name"
      >
        <span class="name clipped ellipsis">{{ item.name }}</span
        ><span class="count at-end small numbers">{{ item.count }}</span>
      </RouterLink>
    </template>
    <p v-if="selected === 'new'" class="draft selected">
      <span class="name clipped ellipsis">{{ draft.form.name || t('data.newTable') }}</span
      ><span class="count at-end small quiet">{{ t('newTable.isNew') }}</span>
    </p>
    <p v-for="job in runningJobs" :key="job.jobId" class="job small quiet" role="status">
      <span class="medium">{{ t(`newTable.job.${job.kind}`, { table: job.table }) }}</span><br />
      {{ describeProgress(job) }}
    </p>
    <RouterLink
      to="/data/all"
      class="all small"
      :class="{ selected: selected === 'all' }"
      :aria-current="selected === 'all' || undefined"
      :tabindex="focusableTableId === 'all' || items.length === 0 ? 0 : -1"
      :title="t('data.allKeysHint')"
      >{{ t('data.allKeys') }}</RouterLink
    >
  </nav>
</template>

<style scoped>
nav {
  gap: 2px;
  min-height: 0;
  padding: var(--space-1) 2px var(--space-4) 15px;
}

a,
.draft {
  display: flex;
  flex: none;
  align-items: center;
  gap: var(--space-2);
  height: 32px;
  padding: 0 10px;
  border-radius: var(--radius-large);
  color: var(--color-text-muted);
  font-weight: 550;
  white-space: nowrap;
}

a:hover {
  color: var(--color-text);
}

.selected {
  background: var(--color-hover);
  color: var(--color-text);
}

.count {
  font-weight: 500;
}

/* Without the line, a schema looks like a table: SQL names both in capitals. */
h2 {
  margin: 0 10px;
  padding: var(--space-3) 0 2px;
  border-bottom: 1px solid var(--color-line);
  font-weight: 500;
  text-overflow: ellipsis;
}

h2:first-child {
  padding-top: var(--space-1);
}

.job {
  padding: var(--space-1) 10px;
}

.all {
  margin-top: var(--space-4);
  font-weight: 500;
}
</style>
