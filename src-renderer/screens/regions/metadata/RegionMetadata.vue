<script setup lang="ts">
import { computed } from 'vue'
import { RouterLink, useRoute, useRouter } from 'vue-router'
import { useComparisonStore } from '#renderer/parts/problems/comparison-store'
import { regionProblems } from '#renderer/parts/regions/region-problems'
import RegionProblems from '#renderer/parts/regions/RegionProblems.vue'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { rawJson } from '#renderer/services/raw-json'
import { useReportedStats } from '#renderer/services/reported-stats'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import CopyButton from '#renderer/ui/CopyButton.vue'
import { formatCount } from '#renderer/ui/format'
import { isReplicaSilent } from '#tools/inspection/regions/common/region-metadata'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import ReplicaPlacement from '../change/ReplicaPlacement.vue'
import FieldTable from '../FieldTable.vue'
import SilentReplicas from '../SilentReplicas.vue'
import { rawFieldRows } from './raw-field-rows'
import ReplicaStates from './ReplicaStates.vue'
import RowCheck from './RowCheck.vue'
import { useCountedRows } from './use-counted-rows'
import { useRegionMetadata } from './use-region-metadata'

/** The Metadata tab: whether the nodes agree about a region, its state on each of them, and its fields. */
const {
  detail,
  isGone = false,
  isOutdated = false,
} = defineProps<{
  detail: RegionDetail
  /** Whether the region no longer exists, so that `detail` is its last known state. */
  isGone?: boolean
  /** Whether the region cannot be read at the moment, so that no verdict is given. */
  isOutdated?: boolean
}>()

const { t, locale } = useClusterI18n()
const session = useSessionStore()
const overview = useOverviewStore()
const comparison = useComparisonStore()
const statsFormatter = useReportedStats()
const { metadata, rows } = useRegionMetadata(() => detail)
const route = useRoute()
const router = useRouter()
/** Whether the raw protocol fields are shown. It is kept in the URL, so that links preserve it. */
const isRaw = computed({
  get: () => route.query['view'] === 'fields',
  set: (isOn) => void router.replace({ query: { ...route.query, view: isOn ? 'fields' : undefined } }),
})

const countedRows = useCountedRows(() => detail)
const sizeText = computed(() => {
  const { row } = detail
  const bytes = statsFormatter.bytes(row.sizeBytes)
  if (row.hasVectors) return t('regions.fields.size', { bytes })
  const counted = countedRows()
  const rows = counted === undefined ? statsFormatter.keys(row) : formatCount(counted, locale.value)
  return t('regions.fields.rowsAndSize', { rows, bytes })
})
/** Whether entries were applied since the size was measured, which stores do only periodically. */
const isSizeOld = computed(() => {
  const { sizeBytes, metricsIndex = Infinity } = detail.row
  return sizeBytes !== undefined && detail.replicas.some(({ raft }) => (raft?.appliedIndex ?? 0) > metricsIndex)
})
const silent = computed(() => detail.replicas.filter(isReplicaSilent))
const hasAdvice = computed(
  () => silent.value.length > 0 || regionProblems(detail, comparison.comparison?.differences ?? []).size > 0,
)
/** Whether the headline names the silent stores. The advice then does not announce them again. */
const namesSilentStores = computed(() => !isOutdated && metadata.value.headline.id === 'regionMetadata.headline.silent')
/** The problem that the headline names already. */
const announced = computed(() => {
  if (namesSilentStores.value) return 'degraded'
  return !isOutdated && metadata.value.headline.id === 'regionMetadata.headline.noLeader' ? 'no-leader' : undefined
})
/** The silent replicas for which the region's problems have no advice yet. */
const otherSilent = computed(() => {
  const problems = regionProblems(detail, [], overview.downStoreIds)
  const advised = problems.has('no-leader') ? overview.downStoreIds : problems.get('degraded')
  return silent.value.filter(({ storeId }) => advised?.has(storeId) !== true)
})
const canWatch = computed(
  () => !metadata.value.agrees && detail.row.hasRaft && session.remote === undefined && session.capabilities.live,
)
const knownDifference = computed(() => overview.differingRowIn(detail.row.regionId))
const headline = computed(() => {
  if (isGone) return t('regions.unknown.title', { region: detail.row.regionId })
  if (isOutdated) return t('regions.lastKnown')
  const { agrees, headline: ofMetadata } = metadata.value
  return agrees && knownDifference.value !== undefined ? t('regions.rowCheck.differ') : translateText(t, ofMetadata)
})
const canMove = computed(() => {
  if (isGone || !detail.row.hasRaft || !session.capabilities.write) return false
  return overview.storesLike(detail.replicas.map(({ storeId }) => storeId)).length > detail.replicas.length
})
</script>

<template>
  <div class="metadata stack gap-4 one-column">
    <header class="stack gap-1">
      <h2 class="headline">{{ headline }}</h2>
      <p v-if="!metadata.agrees && !isGone" class="reason">
        {{ translateText(t, metadata.reason) }}
        <RouterLink v-if="canWatch" class="link nowrap" :to="`/live?region=${detail.row.regionId}`">{{
          t('regions.entry.watch')
        }}</RouterLink>
      </p>
    </header>
    <details v-if="hasAdvice && !isGone" class="advice" open>
      <summary class="heavy">{{ t('regions.advice') }}</summary>
      <div class="stack gap-2 mt-2">
        <RegionProblems class="problems" :detail :announced />
        <SilentReplicas :replicas="otherSilent" :is-announced="namesSilentStores" />
      </div>
    </details>
    <RowCheck
      v-if="detail.replicas.length > 1 && !isGone && !session.folders"
      :key="`${detail.row.regionId} ${detail.replicas.length}`"
      :region-id="detail.row.regionId"
      :known="knownDifference"
    />
    <ReplicaStates :detail :metadata />
    <div>
      <FieldTable
        :class="{ stepped: detail.row.isStepped && !hasAdvice }"
        :label="t('regions.fields.label')"
        :rows="isRaw ? rawFieldRows(detail, overview.storesById) : rows"
        :replicas="detail.replicas"
        :leader-store-id="metadata.leaderStoreId"
        :is-raw
      />
      <p class="small quiet mt-2">{{ t('regions.fields.epochs') }}</p>
      <footer class="row wrap">
        <button class="link" type="button" @click="isRaw = !isRaw">
          {{ t(isRaw ? 'regions.fields.showMain' : 'regions.fields.showAll') }}
        </button>
        <RouterLink v-if="!isGone" class="link" :to="`/data?region=${detail.row.regionId}`">{{
          t('regions.fields.showRows')
        }}</RouterLink>
        <CopyButton
          class="copy"
          :text="rawJson(detail)"
          :label="t('regions.fields.copy')"
          :done-label="t('action.copied')"
        />
        <span v-if="!session.folders" class="at-end small quiet numbers">{{
          isSizeOld ? t('regions.fields.outdated', { figures: sizeText }) : sizeText
        }}</span>
      </footer>
    </div>
    <ReplicaPlacement v-if="canMove" :detail />
  </div>
</template>

<style scoped>
/* The replicas differ only because the user has paused their change. */
.stepped {
  --color-alarm: var(--color-done-by-person);
  --color-alarm-surface: var(--color-done-by-person-surface);
}

.advice {
  padding: var(--space-3) var(--space-4);
  border: 1px solid var(--color-alarm-line);
  border-radius: var(--radius-panel);
}

.advice .problems {
  padding: 0;
}

.reason {
  max-width: 80ch;
}

footer {
  gap: 0 var(--space-5);
  margin-top: var(--space-1);
}

.link,
footer .copy.copy {
  padding: 0;
  background: none;
  color: var(--color-accent);
  font-weight: 550;
}
</style>
