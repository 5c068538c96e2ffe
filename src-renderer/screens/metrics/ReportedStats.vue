<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { useReportedStats } from '#renderer/services/reported-stats'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { formatCount, formatPercentage } from '#renderer/ui/format'
import LoadingNote from '#renderer/ui/LoadingNote.vue'

/** Lists the stats that a remote cluster's stores report to the coordinators. Their requests cannot be measured from here. */
const { t, locale } = useI18n()
const overview = useOverviewStore()
const heartbeatAge = useHeartbeatAge()
const reportedStats = useReportedStats()
const columns = ['store', 'leaders', 'regions', 'disk', 'memory', 'heartbeat'] as const

const rows = computed(() =>
  overview.overview?.stores.map((store) => {
    const { freeBytes, totalBytes } = store
    const heartbeatAgeMs = overview.heartbeatAgeOf(store)
    // The stats of a store that is down are stale.
    const isRunning = store.state === 'STORE_NORMAL'
    const unknownText = t('metrics.reported.unknown')
    const diskText =
      freeBytes === undefined || totalBytes === undefined
        ? t('reported.notYet')
        : t('metrics.reported.diskText', {
            used: formatPercentage(1 - freeBytes / totalBytes, locale.value),
            total: reportedStats.bytes(totalBytes),
          })
    return {
      store: store.name,
      leaders: formatCount(store.leaderCount, locale.value),
      regions: formatCount(store.regionCount, locale.value),
      disk: isRunning ? diskText : unknownText,
      memory: isRunning ? reportedStats.bytes(store.peakMemoryBytes) : unknownText,
      heartbeat: heartbeatAgeMs === undefined ? unknownText : heartbeatAge(heartbeatAgeMs),
    }
  }),
)
</script>

<template>
  <LoadingNote v-if="!rows" :text="t('metrics.noSamples')" />
  <template v-else>
    <p class="quiet">{{ t('metrics.reported.lead') }}</p>
    <table class="numbers full-width">
      <thead>
        <tr>
          <th v-for="column in columns" :key="column" class="small quiet" scope="col">
            {{ t(`metrics.reported.${column}`) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row in rows" :key="row.store">
          <td v-for="column in columns" :key="column">{{ row[column] }}</td>
        </tr>
      </tbody>
    </table>
  </template>
</template>

<style scoped>
p {
  max-width: 90ch;
  padding-bottom: var(--space-4);
}

table {
  border-spacing: 0;
  border-collapse: separate;
}

th,
td {
  height: 29px;
  padding: 0 10px;
  text-align: end;
  white-space: nowrap;
}

th:first-child,
td:first-child {
  padding-left: 0;
  text-align: start;
}

td:first-child {
  font-weight: 600;
}
</style>
