<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RegionDetail } from '../../../../src-main/inspection/region-detail'
import RegionProblems from '../../../services/RegionProblems.vue'
import { useSessionStore } from '../../../services/session-store'
import ReplicaPlaces from '../change/ReplicaPlaces.vue'
import type { RegionLogs } from '../logs/use-region-logs'
import { useRegionNames } from '../use-region-names'
import LogTable from './LogTable.vue'
import type { MoreViewName } from './more-views'
import NoRaft from './NoRaft.vue'
import PeersAndJobs from './PeersAndJobs.vue'
import PersistedRecord from './PersistedRecord.vue'
import RaftPositions from './RaftPositions.vue'
import RegionStates from './RegionStates.vue'
import ReplicaComparison from './ReplicaComparison.vue'

const { region, detail, view } = defineProps<{
  region: RegionLogs
  detail: RegionDetail
  /** Undefined for the logs of a region that has none. */
  view: MoreViewName | undefined
}>()

const { t } = useI18n()
const session = useSessionStore()
const { headingOf } = useRegionNames()
const hasRaft = computed(() => detail.row.hasRaft)
const canMove = computed(
  () => hasRaft.value && (view === 'fields' || view === 'peers') && session.view?.capabilities.write === true,
)
const isMissing = computed(() => !hasRaft.value && (view === undefined || view === 'positions' || view === 'entries'))
</script>

<template>
  <div class="more stack gap-4">
    <header>
      <p class="quiet">{{ headingOf(detail.row) }}</p>
      <h2 v-if="view" class="headline">{{ t(`regions.more.view.${view}`) }}</h2>
      <p v-if="view !== 'fields' && detail.row.concerns.includes('no-leader')" class="alarm medium">
        {{ t('regions.more.noLeader') }}
      </p>
      <p v-if="region.hidesLogs.value" class="quiet">{{ t('regions.more.noLogs') }}</p>
    </header>
    <ReplicaPlaces v-if="canMove" :detail />
    <RegionProblems v-if="view === 'fields'" :detail />
    <NoRaft v-if="isMissing" :detail />
    <ReplicaComparison v-else-if="view === 'fields'" :detail />
    <RaftPositions v-else-if="view === 'positions'" :detail />
    <LogTable v-else-if="view === 'entries'" :region />
    <RegionStates v-else-if="view === 'states'" :detail />
    <PeersAndJobs v-else-if="view === 'peers'" :detail />
    <PersistedRecord v-else-if="view === 'record'" :detail />
  </div>
</template>

<style scoped>
.more {
  grid-template-columns: minmax(0, 1fr);
}
</style>
