<script setup lang="ts">
import { computed } from 'vue'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import Card from '#renderer/ui/Card.vue'
import { formatCount, formatDurationMs } from '#renderer/ui/format'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { numericColumn, shortGridHeightPx } from '#renderer/ui/grid/short-grid'
import type { MethodMetrics, NodeRequestMetrics } from '#tools/inspection/metrics/brpc-metrics'

/** Lists the request rates and latencies by node and method, highest rate first. */
const { nodes } = defineProps<{ nodes: readonly NodeRequestMetrics[] }>()

interface Row extends MethodMetrics {
  readonly node: string
}

const MAX_ROWS_IN_VIEW = 14
const { t, locale } = useClusterI18n()

const rows = computed<readonly Row[]>(() =>
  nodes
    .flatMap(({ nodeId, role, methods }) =>
      methods.map((method) => ({ ...method, node: t(`metrics.requests.${role}`, { nodeId }) })),
    )
    .sort((left, right) => right.perSecond - left.perSecond),
)
// brpc rounds rates down.
const formatCallRate = ({ perSecond, averageMs }: Row) =>
  perSecond === 0 && averageMs !== undefined ? '< 1' : formatCount(perSecond, locale.value)
const formatLatency = (value: number | undefined) => (value === undefined ? '–' : formatDurationMs(value, locale.value))
const column = (id: string, title: string, text: (row: Row) => string) => numericColumn(id, title, 84, text)
const columns = computed<ReadonlyArray<GridColumn<Row>>>(() => [
  { id: 'node', title: t('metrics.requests.node'), width: 168, text: ({ node }) => node },
  {
    id: 'method',
    title: t('metrics.methods.method'),
    width: 260,
    grow: true,
    mono: true,
    text: ({ method }) => method,
  },
  column('calls', t('metrics.methods.calls'), formatCallRate),
  column('average', t('metrics.requests.average'), ({ averageMs }) => formatLatency(averageMs)),
  // brpc publishes the median only if it is configured to.
  ...(rows.value.some(({ p50Ms }) => p50Ms !== undefined)
    ? [column('p50', t('metrics.line.p50'), ({ p50Ms }) => formatLatency(p50Ms))]
    : []),
  column('p99', t('metrics.line.p99'), ({ p99Ms }) => formatLatency(p99Ms)),
  column('errors', t('metrics.methods.errors'), ({ errorsPerSecond }) => formatCount(errorsPerSecond, locale.value)),
])
</script>

<template>
  <Card :title="t('metrics.methods.title')" :note="t('metrics.requests.note')">
    <div :style="{ height: `${shortGridHeightPx(rows.length, MAX_ROWS_IN_VIEW)}px` }">
      <DataGrid
        :rows
        :columns
        :row-key="({ node, method }) => `${node} ${method}`"
        :label="t('metrics.methods.title')"
      />
    </div>
  </Card>
</template>
