<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { isIndexSearchable } from '#database/model/index-summary'
import { isExactIndex } from '#database/model/vector-index'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useRegionProblem } from '#renderer/parts/problems/region-problem'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import EmptyState from '#renderer/ui/EmptyState.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import IndexList from './IndexList.vue'
import SearchForm from './SearchForm.vue'
import SimilarList from './SimilarList.vue'
import { useVectorMessages } from './use-vector-messages'
import { parseSearchSubject, useVectorSearch } from './use-vector-search'
import { useVectorAddress, type VectorQueryInput } from './vector-address'
import { vectorLabel, type VectorTableInfo } from './vector-text'

/** The view that searches for rows similar to a row or a vector. The query is kept in the URL. */
const { table, regions } = defineProps<{ table: VectorTableInfo; regions: TableRegions }>()

const { t } = useI18n()
const messages = useVectorMessages()
const address = useVectorAddress()
const { count, subject } = address
/** The parsed query, or undefined if the URL has no valid one. The form then says why. */
const like = computed(() => messages.tryParse(() => subject.value && parseSearchSubject(table, subject.value)).value)
const { result, waitsFor, error, isLoading, run } = useVectorSearch(
  table.tableId,
  () => like.value,
  () => count.value,
)
/** Whether the form has refused the last query. Earlier results are then hidden, or they would seem to belong to it. */
const isQueryRefused = ref(false)
watch([subject, count], () => (isQueryRefused.value = false))
const isZeroCosineQuery = computed(
  () => table.index.metric === 'cosine' && result.value?.values.every((component) => component === 0),
)

const heading = computed(() => {
  const row = result.value?.like
  return t('vectorData.search.like', { subject: row ? vectorLabel(row) : t('vectorData.search.yourNumbers') })
})
const notes = computed(() => {
  const regionCount = regions.regionCount.value ?? 1
  const mayMiss = !isExactIndex(table.index) && regions.segments.value.some(({ index }) => index !== undefined)
  return [
    t('vectorData.search.nearer'),
    ...(mayMiss ? [t('vectorData.search.mayMiss')] : []),
    ...(regionCount > 1 ? [t('vectorData.search.merged', { count: regionCount })] : []),
  ].reduce((first, second) => t('sentences', { first, second }))
})
const unreadyRegions = computed(() => regions.segments.value.filter(({ index }) => index && !isIndexSearchable(index)))
const incomplete = computed(() => unreadyRegions.value.filter(({ index }) => index?.state === 'incomplete'))
const describeProblem = useRegionProblem()
const incompleteMessages = computed(() =>
  describeProblem('index-incomplete', incomplete.value.length, { regionId: incomplete.value[0]?.regionId }),
)

/** Starts a search by changing the URL, or directly if the query is the same as before. */
async function search(query: VectorQueryInput, resultCount: number): Promise<void> {
  isQueryRefused.value = false
  const isSameQuery = query.by === subject.value?.by && query.text === subject.value.text && resultCount === count.value
  await (isSameQuery ? run() : address.search(query, resultCount))
}

defineExpose({ read: run, lacksScalars: computed(() => result.value?.lacksScalars === true) })
</script>

<template>
  <div class="vector-search grow scroll">
    <div class="parts stack one-column">
      <SearchForm :table :subject :count @search="search" @refuse="isQueryRefused = true" />
      <div v-if="incomplete.length > 0" class="waiting canvas stack gap-2" role="alert">
        <p class="bold alarm">{{ incompleteMessages.title }}</p>
        <IndexList :regions :segments="incomplete" />
        <p><AdviceText :text="[incompleteMessages.effect, incompleteMessages.advice]" /></p>
      </div>
      <p v-if="isQueryRefused" class="quiet">{{ t('vectorData.search.hint') }}</p>
      <p v-else-if="error?.code === 'CLIENT_NOT_FOUND'" class="alarm" role="alert">
        {{ messages.errorMessageOf(error) }}
      </p>
      <ErrorCard v-else-if="error" :error :retry="run" />
      <div v-else-if="waitsFor" class="waiting canvas stack gap-2" role="status">
        <p class="bold">{{ t(`vectorData.search.waitsFor.${waitsFor}`) }}</p>
        <IndexList v-if="unreadyRegions.length > 0" :regions :segments="unreadyRegions" />
        <p class="quiet">{{ t('vectorData.search.retries') }}</p>
      </div>
      <EmptyState
        v-else-if="result?.rows.length === 0"
        :title="t('vectorData.search.none')"
        :text="t('vectorData.search.noneText')"
      />
      <section
        v-else-if="result"
        class="stack gap-2 one-column"
        :class="{ outdated: isLoading }"
        :aria-busy="isLoading"
      >
        <header>
          <h3 class="one-line heavy text-large" aria-live="polite">{{ heading }}</h3>
        </header>
        <p v-if="isZeroCosineQuery" class="alarm" role="alert">{{ t('vectorData.search.noDirection') }}</p>
        <SimilarList :table :rows="result.rows" :label="heading" @choose="address.findSimilar" />
        <p class="small quiet">{{ notes }}</p>
      </section>
      <LoadingNote v-else-if="isLoading" :text="t('vectorData.search.running')" />
      <p v-else class="quiet">{{ t('vectorData.search.hint') }}</p>
    </div>
  </div>
</template>

<style scoped>
/* The margin leaves room for the focus rings. */
.vector-search {
  margin: 0 -4px;
  padding: 14px 4px var(--space-6);
}

.parts {
  gap: var(--space-6);
  max-width: 640px;
}

/* Only after a while, so that quick answers do not flicker. */
.outdated {
  opacity: 0.6;
  transition: opacity 0s 400ms;
}

.waiting {
  padding: var(--space-4);
}
</style>
