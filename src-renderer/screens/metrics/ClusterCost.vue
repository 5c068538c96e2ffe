<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useWriteLoad } from '#renderer/parts/requests/write-load'
import WriteLoadMenu from '#renderer/parts/requests/WriteLoadMenu.vue'
import { useEventMessages } from '#renderer/services/messages/event-messages'
import { useStoreFaults } from '#renderer/services/store-faults'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import { formatTime } from '#renderer/ui/format'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'
import ChartCard from './ChartCard.vue'
import { totalsOf } from './cluster-totals'
import { changeDuringErrors, metricsOfPeriod } from './fault-cost'
import { clusterCharts, type ChartedStore } from './metric-charts'
import { useMetricsWindow } from './metrics-window'
import type { WindowMinutes } from './sample-window'
import { useSlowRequestsRoute } from './slow-requests/slow-requests-route'
import TimeCursor from './TimeCursor.vue'
import { useCostMessages } from './use-cost-messages'
import { useShortfall } from './use-shortfall'

/** The card "What did that cost?": compares writes, errors and latency before, during and after a fault. */
const { stores, minutes } = defineProps<{ stores: readonly ChartedStore[]; minutes: WindowMinutes }>()

/** The number of reads below which no chart is shown. Looking at a few rows takes fewer. */
const MIN_CALLS = 60
const ROWS = ['writes', 'errors', 'slowest'] as const

const { t, locale } = useI18n()
const { samples, at, shownPeriod, measuredPeriod, range, cost, selectedPeriod, cursorAtMs, events, unrepaired } =
  useMetricsWindow()
const messages = useCostMessages()
const describeEvent = useEventMessages()
const writeLoad = useWriteLoad()
const slowRequests = useSlowRequestsRoute()
const shortfall = useShortfall()
const session = useSessionStore()
const overview = useOverviewStore()
const { runningStoreIds, killItem, slowDiskItem, repair } = useStoreFaults()

const isEmpty = computed(() => {
  if (cost.value !== undefined || unrepaired.value.length > 0) return false
  if (writeLoad.value !== 'off' || samples.value.some((sample) => totalsOf(sample).writesPerSecond)) return false
  const calls = samples.value.map((sample) => ((totalsOf(sample).callsPerSecond ?? 0) * sample.intervalMs) / 1000)
  return calls.reduce((total, callCount) => total + callCount, 0) < MIN_CALLS
})
const clearSelection = createEscapeHandler(
  () => selectedPeriod.value !== undefined,
  () => (selectedPeriod.value = undefined),
)
const charts = computed(() => clusterCharts(samples.value, stores))
const periodMetrics = computed(() => metricsOfPeriod(samples.value, measuredPeriod.value))
const disturbingChange = computed(() => changeDuringErrors(samples.value, events.value, measuredPeriod.value))
/** The values for screen readers, which cannot read the charts. */
const phases = computed(() => {
  const { value } = cost
  if (value === undefined)
    return [{ id: 'all', title: t('metrics.phase.average'), ...messages.formatMetrics(periodMetrics.value) }]
  return value.phases.map((phase) => ({
    id: phase.id,
    title: messages.phaseText(phase, value.event),
    ...messages.formatMetrics(phase),
  }))
})
function summaryOf(chartId: string) {
  if (cursorAtMs.value !== undefined) return undefined
  const { writes, slowest } = messages.formatMetrics(periodMetrics.value)
  if (chartId === 'response') return { value: slowest, note: t('metrics.highest') }
  // An average over the time before and after a fault would describe neither.
  return chartId === 'writes' && cost.value === undefined ? { value: writes, note: t('metrics.onAverage') } : undefined
}
const periodText = computed(() => {
  if (cursorAtMs.value !== undefined) {
    return t('metrics.cursorAt', { time: formatTime(samples.value[at.value]?.atMs ?? 0, locale.value) })
  }
  if (selectedPeriod.value !== undefined) return range.value
  const isSinceLoad = cost.value === undefined && measuredPeriod.value.fromMs > shownPeriod.value.fromMs
  return t(isSinceLoad ? 'metrics.sinceLoad' : `metrics.last.${minutes}`)
})
/** Names the last lasting fault whose cost is not shown. */
const unrepairedNote = computed(() => {
  const fault = unrepaired.value.findLast(({ id }) => id !== cost.value?.event.id)
  return fault === undefined ? '' : t('metrics.unrepaired', { fault: describeEvent(fault) })
})
/** Without writes and errors, a lasting fault is the main news. */
const isIdle = computed(() => !cost.value && !periodMetrics.value.writesPerSecond && !periodMetrics.value.errors)
const headline = computed(() =>
  isIdle.value && unrepairedNote.value !== ''
    ? t('metrics.noWritesWithFault', { note: unrepairedNote.value })
    : messages.headline(cost.value, periodMetrics.value, disturbingChange.value),
)
/** Warns that the charts can show no errors during an outage, or names a fault that the headline does not. */
const outageNote = computed(() => {
  if (cost.value?.leaderless !== undefined) return t('metrics.onlyAnswers')
  const lacksLeader = overview.overview?.tiles.some(({ concerns }) => concerns.includes('no-leader'))
  if (lacksLeader === true) return `${t('metrics.fewer.leaderless')} ${t('metrics.onlyAnswers')}`
  return isIdle.value ? '' : unrepairedNote.value
})
</script>

<template>
  <EmptyState v-if="isEmpty" :title="t('metrics.empty')" :text="t('metrics.emptyText')">
    <ActionButton primary @click="writeLoad = 'steady'">{{ t('metrics.emptyAction') }}</ActionButton>
  </EmptyState>
  <div v-else class="cost column" @keydown.esc="clearSelection">
    <header class="flex wrap gap-2">
      <div class="say">
        <p class="quiet">
          {{ periodText }}
          <ActionButton v-if="selectedPeriod" class="back" quiet @click="selectedPeriod = undefined">
            {{ t('metrics.showNow') }}
          </ActionButton>
          <ActionButton v-if="selectedPeriod" class="back" quiet @click="slowRequests.show(selectedPeriod)">
            {{ t('slowRequests.ofPeriod') }}
          </ActionButton>
        </p>
        <!-- Other headlines change all the time. -->
        <h2 class="headline" :aria-live="cost?.leaderless?.isOver ? 'polite' : 'off'">
          {{ headline }}
        </h2>
      </div>
      <div class="row wrap gap-2" role="toolbar" :aria-label="t('live.tools')">
        <ActionButton v-if="session.view?.needsRepair" quiet @click="repair">{{
          t('live.tool.repairAll')
        }}</ActionButton>
        <DropdownMenu :label="t('live.tool.kill')" :items="runningStoreIds.map(killItem)" />
        <DropdownMenu :label="t('live.tool.slowDisk')" :items="runningStoreIds.map(slowDiskItem)" />
      </div>
      <WriteLoadMenu />
    </header>
    <div class="unseen">
      <table class="phases">
        <thead>
          <tr>
            <td />
            <th v-for="{ id, title } in phases" :key="id" scope="col">{{ title }}</th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="row in ROWS" :key="row">
            <th scope="row">{{ t(`metrics.phaseRow.${row}`) }}</th>
            <td v-for="phase in phases" :key="phase.id">{{ phase[row] }}</td>
          </tr>
        </tbody>
      </table>
    </div>
    <p class="shortfall small quiet">{{ shortfall ?? outageNote }}</p>
    <div class="charts stack gap-4 relative">
      <TimeCursor />
      <ChartCard
        v-for="(chart, place) in charts"
        :key="chart.id"
        :chart
        :has-labels="place === 0"
        :summary="summaryOf(chart.id)"
      />
    </div>
    <p class="small quiet pt-2">{{ t('slowRequests.chartHint') }}</p>
  </div>
</template>

<style scoped>
.cost {
  min-height: 100%;
}

header {
  align-items: flex-end;
}

.say {
  flex: 1;
  min-width: 320px;
}

.back {
  height: 20px;
  padding: 0 6px;
  color: var(--color-accent);
}

/* Also while it is empty, so that the charts do not jump. */
.shortfall {
  min-height: 18px;
  margin: 4px 0 8px;
  line-height: 18px;
}

.charts {
  flex: 1;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  grid-auto-rows: minmax(190px, 1fr);
  border-radius: var(--radius-panel);
}

.charts:has(input:focus-visible) {
  outline: 2px solid var(--color-accent);
  outline-offset: 3px;
}

@media (max-width: 799px) {
  .charts {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
