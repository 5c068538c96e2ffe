<script setup lang="ts">
// Says how far each store of a DingoDB has got with garbage collection. Versions that it has not deleted slow down reads.

import { computed } from 'vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import Card from '#renderer/ui/Card.vue'
import { formatCount, formatDateTime } from '#renderer/ui/format'
import type { GarbageProgress } from '#tools/inspection/slow-requests/garbage-progress'

const { t, locale } = useClusterI18n()
const overview = useOverviewStore()
const { data: stores, error, load } = useApiQuery('inspection.garbageProgress')
const isUnsupported = computed(() => stores.value?.every(({ state }) => state === 'unsupported'))

function progressText(store: GarbageProgress): string {
  if (store.state === 'unsupported') return t('slowRequests.garbage.notReported')
  if (store.state === 'unread') return errorMessageOf(t, store.error)
  const { runCount, lastRunAtMs, scannedCount, deletedCount, regionCount, collectedUpToMs } = store
  if (lastRunAtMs === undefined) return t('slowRequests.garbage.noRun')
  const countText = (count: number) => formatCount(count, locale.value)
  const sentence = (id: 'runs' | 'reach', count: number, atMs: number) =>
    t(`slowRequests.garbage.${id}`, { count: countText(count), time: formatDateTime(atMs, locale.value) }, count)
  return [
    sentence('runs', runCount, lastRunAtMs),
    t('slowRequests.garbage.deleted', { deleted: countText(deletedCount), scanned: countText(scannedCount) }),
    collectedUpToMs === undefined ? '' : sentence('reach', regionCount, collectedUpToMs),
  ].join(' ')
}
</script>

<template>
  <ErrorCard v-if="error" :error :retry="load" />
  <p v-else-if="isUnsupported" class="small quiet">{{ t('slowRequests.garbage.unsupported') }}</p>
  <Card
    v-else-if="stores"
    class="rigid"
    :title="t('slowRequests.garbage.title')"
    :note="t('slowRequests.garbage.note')"
  >
    <dl class="stack gap-1">
      <template v-for="store in stores" :key="store.storeId">
        <dt class="bold">{{ overview.storeName(store.storeId) }}</dt>
        <dd :class="{ alarm: store.state === 'unread' }">{{ progressText(store) }}</dd>
      </template>
    </dl>
  </Card>
</template>

<style scoped>
dl {
  grid-template-columns: auto minmax(0, 1fr);
  column-gap: var(--space-4);
  padding: var(--space-3) var(--space-4);
}
</style>
