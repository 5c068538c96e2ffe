<script setup lang="ts">
// Lists the replicas whose stores do not respond, each with its error and advice.

import { useI18n } from 'vue-i18n'
import type { TextValue } from '#locales/text'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import { useShowProblem } from '#renderer/parts/problems/shown-problems'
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
const show = useShowProblem()
/** Returns the advice for a silent store, once the verdict has its problem. */
function adviceFor(storeId: number): TextValue {
  const problem = overview.overview?.verdict.problems.find(({ impacts }) =>
    impacts.some(({ storeIds }) => storeIds?.includes(storeId)),
  )
  return problem ? show(problem).advice : t('problem.store-stopped.advice')
}
</script>

<template>
  <ul v-if="replicas.length > 0" class="silent">
    <li v-for="{ storeId, error } in replicas" :key="storeId" class="row gap-2 wrap">
      <EntityChip :entity="{ kind: 'store', storeId }" />
      <span v-if="!isAnnounced">{{ t('regions.replica.silent') }}</span>
      <code v-if="error" class="small" :title="errorMessageOf(t, error)">{{ error.code }}</code>
      <p v-if="session.labEvent === undefined"><AdviceText :text="adviceFor(storeId)" /></p>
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
