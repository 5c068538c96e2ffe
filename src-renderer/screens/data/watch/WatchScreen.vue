<script setup lang="ts">
import { watchDebounced } from '@vueuse/core'
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { isColourTable } from '../../../../src-main/shared/colour-vector'
import ErrorCard from '../../../services/ErrorCard.vue'
import { useKeyLineStore } from '../../../services/key-line-store'
import { useOverviewStore } from '../../../services/overview-store'
import { useTablesStore } from '../../../services/tables-store'
import ActionButton from '../../../ui/ActionButton.vue'
import EmptyState from '../../../ui/EmptyState.vue'
import { useInView } from '../../../ui/in-view'
import LoadingNote from '../../../ui/LoadingNote.vue'
import { searchSubjectOf } from '../vectors/use-vector-search'
import { useVectorWords } from '../vectors/use-vector-words'
import { FIRST_COLOUR, useVectorAddress } from '../vectors/vector-address'
import { useWatchedSearch } from './use-watched-search'
import { MISSING_SEARCH, useWatchAddress } from './watch-address'
import WatchFrame from './WatchFrame.vue'
import WatchView from './WatchView.vue'

/** "Watch it search": records the search of the address, and shows it. */
const { t } = useI18n()
const tables = useTablesStore()
const line = useKeyLineStore()
const overview = useOverviewStore()
const isInView = useInView()
const { tableId, efSearch, regionId, isExample, leave } = useWatchAddress()
const { subject, count } = useVectorAddress()
const words = useVectorWords()

const table = computed(() => {
  const { name = '', vectorIndex: index } = tables.tablesById.get(tableId.value) ?? {}
  return index && { tableId: tableId.value, name, index }
})
const isColours = computed(() => table.value !== undefined && isColourTable(table.value))
/** Undefined if the address has no valid query for a vector table. */
const input = computed(() => {
  const example = isExample.value && isColours.value ? MISSING_SEARCH : undefined
  const typed = example?.subject ?? subject.value ?? (isColours.value ? FIRST_COLOUR : undefined)
  const like = words.attempt(() => table.value && typed && searchSubjectOf(table.value, typed)).value
  if (like === undefined) return undefined
  const choices = {
    count: example?.count ?? count.value,
    efSearch: efSearch.value ?? example?.efSearch,
    regionId: regionId.value,
  }
  return { tableId: tableId.value, like: 'values' in like ? { values: [...like.values] } : like, ...choices }
})
const { search, waiting, error, record } = useWatchedSearch(
  () => input.value,
  () => isInView.value,
)

const isEmpty = computed(() => search.value?.drawn.length === 0 && search.value.tableAnswer.length === 0)

function load(): void {
  void line.open(tableId.value, undefined)
  void tables.load()
}
watch(tableId, load, { immediate: true })
// The leader and the state of its index may have changed.
watchDebounced([() => overview.overview, isInView], () => isInView.value && load(), { debounce: 400, maxWait: 2000 })
</script>

<template>
  <WatchView v-if="input && search && !error && !isEmpty" :search :is-colours @again="record" />
  <WatchFrame v-else :table="table?.name ?? ''">
    <div class="state">
      <ErrorCard v-if="!table && tables.error" :error="tables.error" :retry="load" />
      <EmptyState
        v-else-if="!input && tables.schemas"
        :title="t('watchSearch.noQuery')"
        :text="t('watchSearch.noQueryText')"
      >
        <ActionButton primary @click="leave">{{ t('watchSearch.toSearch') }}</ActionButton>
      </EmptyState>
      <ErrorCard v-else-if="error" :error :retry="record" />
      <EmptyState
        v-else-if="waiting"
        role="status"
        :title="t('watchSearch.waits')"
        :text="
          t('sentences', {
            first: t(`vectorData.search.waitsFor.${waiting.waitsFor}`),
            second: t('vectorData.search.retries'),
          })
        "
      />
      <EmptyState v-else-if="isEmpty" :title="t('vectorData.search.none')" :text="t('vectorData.search.noneText')" />
      <LoadingNote v-else :text="t('watchSearch.loading')" />
    </div>
  </WatchFrame>
</template>

<style scoped>
.state {
  padding: 0 var(--space-6);
}
</style>
