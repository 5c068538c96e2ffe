<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { useMetricsStore } from '#renderer/services/stores/metrics-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatCount } from '#renderer/ui/format'
import { useInView } from '#renderer/ui/in-view'
import ChartCard from './ChartCard.vue'
import { useMetricsWindow } from './metrics-window'
import { remoteCharts, requestTotals, sampleOfRequests } from './remote-requests'
import RequestGrid from './RequestGrid.vue'
import TimeCursor from './TimeCursor.vue'

/** Shows the request metrics that the nodes of a remote cluster publish, once the user has switched them on. */
const { t, locale } = useClusterI18n()
const client = useApiClient()
const session = useSessionStore()
const overview = useOverviewStore()
const metrics = useMetricsStore()
const isInView = useInView()
const { samples, at } = useMetricsWindow()

/** The one store that the user tries, or none to read all nodes. */
const choice = shallowRef<{ readonly storeId?: number }>({})
const query = useApiQuery('connections.requests', {
  input: () => choice.value,
  isManual: true,
  keepsData: true,
  onData: (response, { storeId }) =>
    storeId === undefined && overview.overview && metrics.receive(sampleOfRequests(response, overview.overview)),
})
const nodes = computed(() => query.data.value ?? [])
const isReading = query.isLoading
const switchError = shallowRef<SerializedSandboxError>()
const error = computed(() => switchError.value ?? query.error.value)
const isEnabled = computed(() => session.remote?.readsRequests === true)
const trialStore = computed(() => overview.overview?.stores.find(({ answers }) => answers))
const hasAnyResponse = computed(() => nodes.value.some(({ failure }) => failure === undefined))
const failedNodes = computed(() => nodes.value.filter(({ failure }) => failure !== undefined))
const charts = computed(() => remoteCharts(samples.value))
const headline = computed(() => {
  const sample = samples.value[at.value]
  const totals = sample && requestTotals(sample)
  if (totals === undefined) return t('metrics.requests.reading')
  const errors = Math.round(totals.errorsPerSecond)
  const count = Math.round(totals.perSecond)
  const requests = t('metrics.requests.count', { count: formatCount(count, locale.value) }, count)
  const parameters = { requests, errors }
  return errors === 0
    ? t('metrics.requests.headline', parameters)
    : t('metrics.requests.headlineErrors', parameters, errors)
})

function readMetrics(storeId?: number): Promise<void> {
  choice.value = storeId === undefined ? {} : { storeId }
  return query.refresh()
}

async function setEnabled(isOn: boolean): Promise<void> {
  if (!isOn) query.data.value = undefined
  switchError.value = await client.connections.readRequests.mutate({ isOn }).then(() => undefined, toApiError)
  if (isOn && isEnabled.value) await readMetrics()
}

// The program reads the overview of a remote cluster every 5 to 10 s.
watch(
  [isEnabled, isInView, () => overview.overview?.takenAtMs],
  ([isEnabledNow, inView, takenAtMs]) => {
    if (isEnabledNow && inView && takenAtMs !== undefined) void readMetrics()
  },
  { immediate: true },
)
</script>

<template>
  <section class="requests stack gap-4" :aria-label="t('metrics.requests.title')">
    <header class="flex gap-4 spread">
      <div>
        <p v-if="isEnabled">{{ t('metrics.requests.about') }}</p>
        <h2>{{ isEnabled ? headline : t('metrics.requests.title') }}</h2>
      </div>
      <ActionButton v-if="isEnabled" quiet @click="setEnabled(false)">{{ t('metrics.requests.stop') }}</ActionButton>
    </header>
    <template v-if="!isEnabled">
      <p>{{ t('metrics.requests.off') }}</p>
      <div class="buttons flex gap-2">
        <ActionButton v-if="hasAnyResponse" primary :disabled="isReading" @click="setEnabled(true)">
          {{ t('metrics.requests.readAll') }}
        </ActionButton>
        <ActionButton v-if="trialStore" :disabled="isReading" @click="readMetrics(trialStore.storeId)">
          {{ t('metrics.requests.try', { store: trialStore.storeId }) }}
        </ActionButton>
      </div>
    </template>
    <ErrorCard v-if="error" :error />
    <ul v-if="failedNodes.length > 0" role="status">
      <li v-for="{ nodeId, role, failure } in failedNodes" :key="`${role} ${nodeId}`" class="alarm">
        {{
          t(`metrics.requests.failure.${failure ?? 'no-answer'}`, {
            node: t(`metrics.requests.${role}`, { nodeId }),
          })
        }}
      </li>
    </ul>
    <div v-if="isEnabled && samples.length > 0" class="charts stack gap-4 relative">
      <TimeCursor />
      <ChartCard v-for="(chart, place) in charts" :key="chart.id" :chart :has-labels="place === 0" />
    </div>
    <RequestGrid v-if="hasAnyResponse" :nodes />
  </section>
</template>

<style scoped>
/* Cards are sections, too. */
.requests {
  margin-bottom: var(--space-6);
}

header {
  align-items: flex-end;
}

h2 {
  font-size: 1.5em;
  font-weight: 700;
}

p {
  max-width: 90ch;
  color: var(--color-text-muted);
}

.charts {
  grid-template-columns: repeat(3, minmax(0, 1fr));
  grid-auto-rows: 220px;
  border-radius: var(--radius-panel);
}

.charts:has(input:focus-visible) {
  outline: 2px solid var(--color-accent);
  outline-offset: 3px;
}

@media (max-width: 999px) {
  .charts {
    grid-template-columns: minmax(0, 1fr);
    grid-auto-rows: 176px;
  }
}
</style>
