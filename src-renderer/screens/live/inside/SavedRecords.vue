<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { nearbyRegions } from '#database/cluster/common/nearby-regions'
import type { InsideView } from './use-inside-view'

/** The records that StoreRegionMeta has saved, and how the shown step changes one of them. */
const { view } = defineProps<{ view: InsideView }>()

const { t } = useI18n()

/** The replica that the request creates or deletes on this store. Its stages know the record before and after the step. */
const changingReplica = computed(() => {
  const { regionId, now } = view.visit.value
  const replica = now && view.jobRegion.value?.replicas.find(({ storeId }) => storeId === view.storeId.value)
  return regionId === undefined || replica?.recordEpoch.after === undefined ? undefined : { id: regionId, ...replica }
})

const formatTransition = (before: string | number | undefined, after: string | number | undefined) =>
  before === undefined || before === after ? String(after) : `${before} → ${after}`

const records = computed(() => {
  const savedRecords = view.regionsOf(...view.engines.value).map(({ id, state, recordEpoch }) => ({
    id,
    state: String(state),
    epoch: String(recordEpoch),
    isChanging: false,
  }))
  if (changingReplica.value === undefined) return nearbyRegions(savedRecords, view.regionId.value)
  const { id, state, recordEpoch } = changingReplica.value
  const own = {
    id,
    state: formatTransition(state.before, state.after),
    epoch: formatTransition(recordEpoch.before, recordEpoch.after),
    isChanging: state.before !== state.after,
  }
  const position = savedRecords.findIndex((each) => each.id === id)
  return nearbyRegions(position < 0 ? [...savedRecords, own] : savedRecords.with(position, own), id)
})
const more = computed(() => {
  const storeRegions = view.regionsOf(...view.engines.value)
  const shownRecords = records.value.filter(({ id }) => storeRegions.some((region) => region.id === id))
  return view.engines.value.reduce((sum, each) => sum + (view.regionCountOf(each) ?? 0), 0) - shownRecords.length
})
</script>

<template>
  <ul class="records stack gap-2">
    <li v-for="{ id, state, epoch, isChanging } in records" :key="id" :class="{ changing: isChanging }">
      <code class="full-width">META_REGION_{{ id }}</code>
      <b class="heavy">{{ state }}</b>
      <span>{{ t('inside.recordEpoch', { store: view.name.value, region: String(id), state, epoch }) }}</span>
    </li>
    <li v-if="more > 0">
      {{ t('inside.more', { store: view.name.value, of: view.engines.value.join(), count: more }) }}
    </li>
  </ul>
</template>

<style scoped>
.records {
  grid-template-columns: repeat(auto-fill, minmax(150px, 1fr));
  margin-top: 8px;
}

li {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 1px 5px;
}

code {
  padding: 0;
  background: none;
  color: var(--color-text);
  font: max(11px, var(--text-least)) / 16px var(--font-mono);
}

b {
  padding: 0 5px;
  border-radius: 6px;
  background: var(--color-hover);
  color: var(--color-text);
  font-size: max(11px, var(--text-least));
  line-height: 18px;
}

.changing,
.changing code,
.changing b {
  color: var(--color-done-by-person);
  font-weight: 620;
}

.changing b {
  background: var(--color-done-by-person-surface);
}
</style>
