<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf, minOf } from '#base/collections'
import { formatCount, formatDateTime, formatMeasurement } from '#renderer/ui/format'
import { SIZE_FACTOR, type BenchReport } from '#tools/workbench/bench/common/bench-report'
import { formatCell, shownRuns, type BenchCell, type BenchTable } from '#tools/workbench/bench/common/bench-table'

/** Draws one metric: for each workload and run, a bar for the small database and a bar for the large one. */
const { table, report } = defineProps<{ table: BenchTable; report: BenchReport }>()

/** The least factor between two runs that is pointed out. Times differ more than counts, even without an edit. */
const MIN_COUNT_CHANGE = 1.1
const MIN_TIME_CHANGE = 1.5
/** The ratio of the largest value to the smallest, above which a linear scale would hide most bars. */
const MAX_LINEAR_RANGE = 200

const { t, locale } = useI18n()
const runs = computed(() => shownRuns(report))
const sizes = computed(() =>
  [report.rows / SIZE_FACTOR, report.rows].map((rows) =>
    t('workbench.bench.rows', { rows: formatCount(rows, locale.value) }),
  ),
)

/** Returns the factor by which a value has changed since the previous run, if it is notable and both databases had the same writes. */
function changeOf(now: BenchCell, before: BenchCell | undefined): string | undefined {
  if (!now.value || !before?.value || now.rows !== before.rows) return undefined
  if (now.followsPartialChange || before.followsPartialChange) return undefined
  // The files that a workload leaves depend on how far it has got.
  if (table.metric === 'spaceAmplification' && (now.isPartial || before.isPartial)) return undefined
  const factor = now.value / before.value
  const isCount = /Amplification|syncs/.test(table.metric)
  if (Math.max(factor, 1 / factor) < (isCount ? MIN_COUNT_CHANGE : MIN_TIME_CHANGE)) return undefined
  return factor > 1 ? `×${formatMeasurement(factor, locale.value)}` : `÷${formatMeasurement(1 / factor, locale.value)}`
}

/** The scale that all bars of the table share. */
const scale = computed(() => {
  const values = table.rows.flatMap(({ cells }) => cells.flat().flatMap(({ value }) => (value ? [value] : [])))
  const min = minOf(values)
  const max = table.metric === 'protocolShare' ? 1 : maxOf(values)
  const isLogarithmic = table.metric !== 'protocolShare' && max / min > MAX_LINEAR_RANGE
  const shareOf = (value: number) => (isLogarithmic ? Math.log(value / min) / Math.log(max / min) : value / max)
  return { isLogarithmic, shareOf }
})

const rows = computed(() =>
  table.rows.map(({ workload, cells }) => {
    const previous = cells[runs.value.indexOf('previous')]
    const bars = cells.map((sizeCells, run) =>
      sizeCells.map((cell, size) => ({
        text: formatCell(table.metric, cell, locale.value, t('bench.unknown')),
        // A bar would invite a comparison with databases of the full size.
        fewerRows: cell.hasFewerRows && t('workbench.bench.rows', { rows: formatCount(cell.rows ?? 0, locale.value) }),
        width: cell.value ? `max(2px, ${100 * scale.value.shareOf(cell.value)}%)` : '0',
        change: run === 0 ? changeOf(cell, previous?.[size]) : undefined,
      })),
    )
    return { workload, bars }
  }),
)
</script>

<template>
  <h3 :id="`bench-${table.metric}`">
    {{ t(`bench.metric.${table.metric}`) }}
    <span class="regular quiet">{{ t(`bench.unit.${table.metric}`) }}</span>
    <span v-if="scale.isLogarithmic" class="regular small quiet">{{ t('workbench.bench.logarithmic') }}</span>
  </h3>
  <div class="scroll relative" tabindex="0" role="group" :aria-labelledby="`bench-${table.metric}`">
    <table class="full-width" :aria-labelledby="`bench-${table.metric}`">
      <thead class="small quiet">
        <tr>
          <th scope="col" class="workload">{{ t('workbench.bench.workload') }}</th>
          <th scope="col" class="size">{{ t('workbench.bench.size') }}</th>
          <template v-for="run in runs" :key="run">
            <th v-if="run === 'previous'" scope="col" class="change" :title="t('workbench.bench.sincePrevious')">
              {{ t('workbench.bench.change') }}
            </th>
            <th scope="col" :title="formatDateTime(report[run]?.atMs ?? NaN, locale)">
              {{ run === 'previous' ? t('workbench.bench.previous') : report[run]?.name }}
            </th>
          </template>
        </tr>
      </thead>
      <tbody v-for="{ workload, bars } in rows" :key="workload">
        <tr v-for="(size, at) in sizes" :key="at">
          <th v-if="at === 0" scope="rowgroup" rowspan="2">
            {{ t(`bench.call.${workload}`) }}<span class="as-block small quiet">{{ workload }}</span>
          </th>
          <th scope="row" class="small quiet nowrap">{{ size }}</th>
          <template v-for="(run, column) in runs" :key="run">
            <td v-if="run === 'previous'">
              <span class="small bold by-user">{{ bars[0]?.[at]?.change }}</span>
            </td>
            <td :class="run">
              <span class="cell">
                <span class="value numbers">{{ bars[column]?.[at]?.text }}</span>
                <span v-if="bars[column]?.[at]?.fewerRows" class="small quiet nowrap">{{
                  bars[column]?.[at]?.fewerRows
                }}</span>
                <span v-else aria-hidden="true"><i :style="{ width: bars[column]?.[at]?.width }" /></span>
              </span>
            </td>
          </template>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
h3 {
  margin: var(--space-6) 0 var(--space-1);
}

h3 span {
  margin-left: var(--space-2);
}

table {
  min-width: 800px;
  table-layout: fixed;
}

th,
td {
  padding: 2px var(--space-2) 2px 0;
  font-weight: 400;
  text-align: start;
}

tbody {
  border-top: 1px solid var(--color-line);
}

.workload {
  width: 190px;
}

.change {
  width: 56px;
}

.size {
  width: 92px;
}

/* The runs share the remaining width equally, so that their bars have one scale. */
.cell {
  display: grid;
  grid-template-columns: 62px minmax(0, 1fr);
  gap: var(--space-2);
  align-items: center;
}

.value {
  text-align: end;
}

td:not(.engine) {
  color: var(--color-text-muted);
}

i {
  display: block;
  height: 8px;
  border-radius: 2px;
  background: var(--color-line-strong);
}

.engine i {
  background: var(--color-accent);
}

.previous i {
  background: none;
  box-shadow: inset 0 0 0 1px var(--color-accent);
}
</style>
