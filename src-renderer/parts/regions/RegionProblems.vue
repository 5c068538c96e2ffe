<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TextValue } from '#locales/text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import type { RegionDifference } from '#tools/inspection/comparison/common/region-differences'
import type { RegionProblemKind } from '#tools/inspection/diagnosis/common/region-advice'
import { voterStateOf, type Voter } from '#tools/inspection/overview/common/voters'
import { isReplicaMissing } from '#tools/inspection/regions/common/region-metadata'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import StoreBadge from '../nodes/StoreBadge.vue'
import AdviceText from '../notices/AdviceText.vue'
import { useComparisonStore } from '../problems/comparison-store'
import { useRegionProblem } from '../problems/region-problem'
import { regionProblems } from './region-problems'

/** Lists the problems of a region, each with its effect and advice. */
const { detail, announced } = defineProps<{
  detail: RegionDetail
  /** The problem that a headline names already. It gets no label. */
  announced?: RegionProblemKind | undefined
}>()

const { t } = useI18n()
const comparison = useComparisonStore()
const overview = useOverviewStore()
const describeProblem = useRegionProblem()
const problemsWith = (differences: readonly RegionDifference[]) =>
  regionProblems(detail, differences, overview.downStoreIds, overview.overview?.changes)
const problems = computed(() => problemsWith(comparison.comparison?.differences ?? []))
const voters = computed(() =>
  detail.replicas
    .filter(({ role }) => role === 'voter')
    .map((replica): Voter => {
      const { storeId, fields, raft } = replica
      if (isReplicaMissing(replica)) return { storeId, state: 'empty' }
      return { storeId, state: fields === undefined ? 'silent' : voterStateOf(raft?.state) }
    }),
)
function textOf(kind: RegionProblemKind, [storeId]: Iterable<number>): TextValue {
  const location = { regionId: detail.row.regionId, region: detail.row, storeId, voters: voters.value }
  const isFromComparison = !problemsWith([]).has(kind)
  const { effect, advice } = describeProblem(kind, 1, { ...location, isFromComparison })
  // The headline about a missing leader comes with the effect.
  return kind === 'no-leader' && announced === kind ? advice : [effect, advice]
}
</script>

<template>
  <ul v-if="problems.size > 0" class="stack gap-2" :aria-label="t('regions.filters.concerns')">
    <li v-for="[kind, storeIds] in problems" :key="kind">
      <template v-if="kind !== announced">
        <strong class="alarm">{{ t(`problem.${kind}.label`) }}</strong>
        <StoreBadge v-for="storeId in storeIds" :key="storeId" :store-id />
      </template>
      <p><AdviceText :text="textOf(kind, storeIds)" /></p>
    </li>
  </ul>
</template>

<style scoped>
ul {
  max-width: 90ch;
  padding: 0 0 var(--space-3);
}

strong + .store-mark {
  margin-left: var(--space-2);
}

.store-mark {
  margin-right: 2px;
}

strong {
  display: inline-block;
}

strong:lang(en)::first-letter {
  text-transform: uppercase;
}
</style>
