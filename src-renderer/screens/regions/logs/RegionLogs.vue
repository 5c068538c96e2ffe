<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount, formatList } from '#renderer/ui/format'
import PictureOrTable from '#renderer/ui/grid/PictureOrTable.vue'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import FieldTable from '../FieldTable.vue'
import type { SelectedEntry } from './compare-logs'
import LogLanes from './LogLanes.vue'
import LogTable from './LogTable.vue'
import { useRaftStateRows } from './use-raft-state-rows'
import type { RegionLogs } from './use-region-logs'
import { useVerdict } from './use-verdict'

/** The Log tab: the entries and the Raft state of each replica. */
const { region, detail } = defineProps<{
  region: RegionLogs
  detail: RegionDetail
  selected: SelectedEntry | undefined
}>()
const emit = defineEmits<{ select: [entry: SelectedEntry]; open: [] }>()

const MAX_LISTED_INDEXES = 3
const { t, locale } = useI18n()
const session = useSessionStore()
const verdict = useVerdict(region)
const rows = useRaftStateRows(() => detail)
const showsAll = ref(useRoute().query['view'] === 'positions')

/** Formats indexes, such as `12 and 13` or `12–20`. */
function formatIndexes(indexes: readonly number[]): string {
  const numbers = indexes.map((index) => formatCount(index, locale.value))
  return numbers.length <= MAX_LISTED_INDEXES ? formatList(numbers, locale.value) : `${numbers[0]}–${numbers.at(-1)}`
}

const repairNotes = computed(() => {
  const { leader, replicas, replacedIndexesOf } = region.comparison.value
  if (leader === undefined) return []
  return replicas.flatMap((replica) => {
    const replacedIndexes = replacedIndexesOf(replica)
    if (replacedIndexes.length === 0) return []
    const isCutOff = session.view?.cutLinks.some(
      ({ from, to }) => [from, to].includes(leader.storeId) && [from, to].includes(replica.storeId),
    )
    const parameters = { leader: leader.name, store: replica.name, entries: formatIndexes(replacedIndexes) }
    return [t(`regions.repair.${isCutOff ? 'willReplace' : 'replaces'}`, parameters, replacedIndexes.length)]
  })
})
</script>

<template>
  <div>
    <PictureOrTable :label="t('regions.tab.log')">
      <template #title>
        <h2 class="headline">{{ region.isOutdated.value ? t('regions.lastKnown') : verdict }}</h2>
      </template>
      <template #picture>
        <LogLanes class="entries mt-3" :region :selected @select="emit('select', $event)" @open="emit('open')" />
      </template>
      <template #table><LogTable class="entries mt-3" :region /></template>
    </PictureOrTable>
    <p v-for="repair in repairNotes" :key="repair" class="entries mt-3">{{ repair }}</p>
    <h3 class="heavy">{{ t('regions.raft.title') }}</h3>
    <FieldTable
      :label="t('regions.raft.title')"
      :rows="rows.filter(({ isMain }) => showsAll || isMain)"
      :replicas="detail.replicas"
      :leader-store-id="region.comparison.value.leader?.storeId"
    />
    <button class="medium accent" type="button" :aria-expanded="showsAll" @click="showsAll = !showsAll">
      {{ t(showsAll ? 'regions.fields.showMain' : 'regions.raft.showAll') }}
    </button>
  </div>
</template>

<style scoped>
button {
  min-height: 32px;
}

h3 {
  margin-top: var(--space-6);
  font-size: var(--text-large);
}
</style>
