<script setup lang="ts">
// Lists the replicas whose stores do not respond, each with its error and advice.

import { useI18n } from 'vue-i18n'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import { useProblemMessages } from '#renderer/parts/problems/problem-messages'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { ReplicaView } from '#tools/inspection/regions/region-detail'

defineProps<{
  replicas: ReadonlyArray<Pick<ReplicaView, 'storeId' | 'error'>>
  /** Whether a headline says already that these stores do not answer. */
  isAnnounced?: boolean
}>()

const { t } = useI18n()
const session = useSessionStore()
const overview = useOverviewStore()
const describeProblem = useProblemMessages()
/** Returns the advice for a silent store outside the Lab. Only a remote store can be running yet unreachable. */
const adviceFor = (storeId: number) => {
  const isRunning = session.remote !== undefined && overview.storesById.get(storeId)?.state === 'STORE_NORMAL'
  return describeProblem(isRunning ? 'store-not-reached' : 'store-offline', 1, { storeId }).advice
}
</script>

<template>
  <ul v-if="replicas.length > 0" class="silent">
    <li v-for="{ storeId, error } in replicas" :key="storeId" class="row gap-2 wrap">
      <EntityChip :entity="{ kind: 'store', storeId }" />
      <span v-if="!isAnnounced">{{ t('regions.replica.silent') }}</span>
      <code v-if="error" class="small" :title="errorMessageOf(t, error)">{{ error.code }}</code>
      <p v-if="session.labEvent === undefined">{{ adviceFor(storeId) }}</p>
    </li>
  </ul>
</template>

<style scoped>
.silent {
  padding: var(--space-2) var(--space-3);
  border: 1px dashed var(--color-line-strong);
  border-radius: var(--radius);
  color: var(--color-stale);
}

li {
  min-height: 24px;
}
</style>
