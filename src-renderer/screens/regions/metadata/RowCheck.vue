<script setup lang="ts">
import { useAsyncState } from '@vueuse/core'
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { DifferingRow } from '#database/client/common/differing-rows'
import { text } from '#renderer/locales/text'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatList } from '#renderer/ui/format'
import type { RegionRowComparison } from '#tools/inspection/comparison/compare-replica-rows'
import RowDifference from './RowDifference.vue'

/** Compares the rows of a region's replicas on request. `known` is the difference that the stores report. */
const { regionId, known } = defineProps<{ regionId: number; known: DifferingRow | undefined }>()

const { t, locale } = useI18n()
const client = useApiClient()
const session = useSessionStore()
const overview = useOverviewStore()

const rowComparison = useAsyncState(
  async () => {
    const results = await client.regions.compareRows.mutate({ regionId })
    await overview.load()
    return results
  },
  [],
  // The card below shows the error.
  { immediate: false, onError: () => undefined },
)
const { state: results, isLoading, error } = rowComparison
// The result is out of date once the stores report something else.
watch(
  () => known?.foundAtMs,
  () => {
    if (!isLoading.value) results.value = []
  },
  { flush: 'sync' },
)

/** The difference that the check found, or else the reported one. Stores report only their first differences. */
const difference = computed(() => results.value.find((each) => each.difference)?.difference ?? known)
const lacking = computed(() => results.value[0]?.lacking)
const isCounted = computed(() => !session.capabilities.ownNodes)
/** Counting only reads, but the check of our nodes adds a log entry. */
const isAvailable = computed(() => (isCounted.value ? !session.capabilities.recorded : session.capabilities.write))

function sentencesOf(result: RegionRowComparison) {
  const { outcome, comparedStoreIds, logIndex = 0, versionCount, notCompared, onlyNumbers, onlyEnds } = result
  if (outcome === 'different' || comparedStoreIds.length < 2) return notCompared
  const stores = formatList(
    comparedStoreIds.map((storeId) => overview.names.short(storeId)),
    locale.value,
  )
  const values = { stores, index: logIndex, count: versionCount }
  if (onlyEnds === true)
    return [...notCompared, text('rowComparison.count.sameEnds', { stores }), text('rowComparison.count.onlyEnds')]
  if (onlyNumbers !== true) return [...notCompared, text('rowComparison.equal', values)]
  return [...notCompared, text('rowComparison.count.equal', values), text('rowComparison.count.onlyNumbers')]
}

const statusText = computed(() => {
  if (isLoading.value) return t('regions.rowCheck.running')
  if (results.value.length > 0) return translateText(t, results.value.flatMap(sentencesOf))
  if (difference.value !== undefined) return ''
  if (!isAvailable.value) return t('regions.rowCheck.readOnly')
  return isCounted.value ? t('regions.rowCheck.byCounting') : t('regions.rowCheck.onRequest')
})
</script>

<template>
  <section class="stack gap-2" :aria-label="t('regions.rowCheck.label')">
    <RowDifference v-if="difference" :row="difference" />
    <div v-if="lacking" class="lacking stack gap-2 breaks" role="alert">
      <p class="heavy">{{ t('regions.rowCheck.differ') }}</p>
      <p>{{ translateText(t, lacking.description) }}</p>
    </div>
    <div class="row gap-3">
      <ActionButton v-if="isAvailable" class="nowrap" :disabled="isLoading" @click="rowComparison.execute()">{{
        t('regions.rowCheck.compare')
      }}</ActionButton>
      <p :class="{ quiet: results.length === 0 }" aria-live="polite">{{ statusText }}</p>
    </div>
    <ErrorCard v-if="error" :error="toApiError(error)" />
  </section>
</template>

<style scoped>
.lacking {
  padding: var(--space-3) var(--space-4);
  border: 1px solid var(--color-alarm-line);
  border-radius: var(--radius-panel);
}
</style>
