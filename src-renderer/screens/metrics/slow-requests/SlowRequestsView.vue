<script setup lang="ts">
// Lists the slowest or the failed requests of a period, and shows the waits of one of them.

import { computed, shallowRef, watch } from 'vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { formatCount, formatDurationMs, formatTime } from '#renderer/ui/format'
import type { GridColumn } from '#renderer/ui/grid/data-grid'
import DataGrid from '#renderer/ui/grid/DataGrid.vue'
import { numericColumn } from '#renderer/ui/grid/short-grid'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { isSilence, longestWaitOf, type SlowRequest } from '#tools/inspection/slow-requests/common/slow-request'
import type { WindowMinutes } from '../sample-window'
import GarbageProgress from './GarbageProgress.vue'
import RequestWaits from './RequestWaits.vue'
import { useSlowRequestsRoute } from './slow-requests-route'
import { useExplanation } from './use-explanation'

const { minutes } = defineProps<{ minutes: WindowMinutes }>()

const LIMIT = 200

const { t, locale } = useClusterI18n()
const overview = useOverviewStore()
const { period, onlyFailed, show } = useSlowRequestsRoute()
// The list does not refresh by itself, because its rows would move while the user reads them.
const query = useApiQuery('inspection.slowRequests', {
  input: () => ({ ...(period.value ?? { lastMs: minutes * 60_000 }), onlyFailed: onlyFailed.value, limit: LIMIT }),
})
const list = query.data
const filter = computed({
  get: () => (onlyFailed.value ? 'failed' : 'all'),
  set: (value) => show(period.value, value === 'failed'),
})
const filterOptions = computed(() =>
  (['all', 'failed'] as const).map((value) => ({ value, label: t(`slowRequests.filter.${value}`) })),
)
const chosen = shallowRef<SlowRequest>()
watch(list, () => (chosen.value = undefined))
const explanation = useExplanation(() => list.value?.requests ?? [])
// Without a cause, no request is selected: its waits would look like one.
const shown = computed(() => chosen.value ?? explanation.value.request)
const positionOf = (request: SlowRequest) => list.value?.requests.indexOf(request) ?? -1

const timeText = (atMs: number) => formatTime(atMs, locale.value)
const periodText = computed(() => {
  const range =
    period.value && t('metrics.range', { from: timeText(period.value.fromMs), to: timeText(period.value.toMs) })
  if (list.value?.source !== 'own-calls') return range ?? t(`metrics.last.${minutes}`)
  return t('slowRequests.ownPeriod', { period: range ?? t(`slowRequests.last.${minutes}`) })
})

function waitText(request: SlowRequest): string {
  const wait = longestWaitOf(request)
  return wait === undefined ? '–' : t(`slowRequests.wait.${wait.kind}`)
}
const column = (
  id: 'time' | 'wait' | 'method' | 'table' | 'key' | 'store' | 'result',
  width: number,
  text: (request: SlowRequest) => string,
): GridColumn<SlowRequest> => ({ id, title: t(`slowRequests.column.${id}`), width, text })
const columns = computed(() => [
  column('time', 76, ({ endedAtMs }) => timeText(endedAtMs)),
  numericColumn<SlowRequest>('duration', t('slowRequests.column.duration'), 84, ({ durationMs }) =>
    formatDurationMs(durationMs, locale.value),
  ),
  column('wait', 172, waitText),
  column('store', 60, ({ storeId }) => (storeId === undefined ? '' : overview.storeName(storeId))),
  { ...column('method', 108, ({ method }) => method), mono: true },
  column('table', 84, ({ table = '' }) => table),
  { ...column('key', 80, ({ key = '' }) => key), mono: true, grow: true },
  column('result', 96, ({ outcome }) => t(`slowRequests.outcome.${outcome}`)),
])
</script>

<template>
  <ErrorCard v-if="query.error.value" :error="query.error.value" :retry="query.load" />
  <LoadingNote v-else-if="!list" :text="t('slowRequests.loading')" />
  <div v-else class="slow column gap-3">
    <header class="flex wrap gap-2">
      <div class="say">
        <p class="quiet">
          {{ periodText }}
          <button v-if="period" class="text-button" type="button" @click="show(undefined, onlyFailed)">
            {{ t('slowRequests.wholePeriod') }}
          </button>
        </p>
        <h2 class="headline">{{ explanation.headline }}</h2>
      </div>
      <SegmentedControl v-model="filter" :label="t('slowRequests.filter.label')" :options="filterOptions" />
      <ActionButton :disabled="query.isLoading.value" @click="query.load">{{ t('slowRequests.refresh') }}</ActionButton>
    </header>
    <p v-if="explanation.reason" class="reason">{{ explanation.reason }}</p>
    <p v-for="{ storeId, error } in list.unreadStores" :key="storeId" class="alarm" role="status">
      {{
        t(isSilence(error) ? 'slowRequests.silent' : 'slowRequests.unread', {
          store: storeId,
          reason: errorMessageOf(t, error),
        })
      }}
    </p>
    <div v-if="list.requests.length > 0" class="requests stack gap-4">
      <div class="grid framed clipped">
        <DataGrid
          :rows="list.requests"
          :columns
          :row-key="positionOf"
          :selected-key="shown && positionOf(shown)"
          :label="t('slowRequests.title')"
          @select="chosen = $event"
          @open="chosen = $event"
        >
          <template #cell-result="{ row }">
            <span class="as-block one-line" :class="{ alarm: row.outcome !== 'served' }">
              {{ t(`slowRequests.outcome.${row.outcome}`) }}
            </span>
          </template>
        </DataGrid>
      </div>
      <RequestWaits v-if="shown" :request="shown" />
    </div>
    <p class="about small quiet">
      <template v-if="list.omittedCount > 0">
        {{ t('slowRequests.omitted', { count: formatCount(list.omittedCount, locale) }, list.omittedCount) }}
      </template>
      {{ t(`slowRequests.about.${list.source}`) }}
    </p>
    <GarbageProgress v-if="list.source === 'own-calls'" />
  </div>
</template>

<style scoped>
.slow {
  min-height: 100%;
}

header {
  align-items: flex-end;
}

.say {
  flex: 1;
  min-width: 280px;
}

.say .text-button {
  margin-left: var(--space-2);
}

.requests {
  flex: 1;
  grid-template-columns: minmax(0, 1fr) 300px;
}

/* The rows scroll inside it, and must not make it taller. */
.grid {
  min-height: 280px;
  contain: size;
}

.about {
  max-width: 120ch;
}

@media (max-width: 1199px) {
  .requests {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
