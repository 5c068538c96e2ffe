<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isIndexConcern, regionConcerns, type RegionConcern } from '#database/model/region-choices'
import { formatCount } from '#renderer/ui/format'

/** Filters for concerns. A region is listed if it has any of the chosen ones. */
const { chosen, counts } = defineProps<{
  chosen: readonly RegionConcern[]
  /** The counts for the whole cluster; undefined until loaded. */
  counts: Readonly<Record<RegionConcern, number>> | undefined
  /** Whether the "Find mismatches" filter is on. It queries the stores, and replaces the other filters. */
  isComparing: boolean
}>()
const emit = defineEmits<{ change: [concerns: readonly RegionConcern[]]; compare: [isOn: boolean] }>()

const { t, locale } = useI18n()
/** The filters to offer. One that would match no region is left out. */
const offeredConcerns = computed(() =>
  regionConcerns.filter(
    (each) =>
      chosen.includes(each) ||
      (counts === undefined
        ? !isIndexConcern(each) && each !== 'engine-failed' && each !== 'rows-missing'
        : counts[each] > 0),
  ),
)

function toggle(concern: RegionConcern): void {
  emit(
    'change',
    regionConcerns.filter((candidate) => (candidate === concern) !== chosen.includes(candidate)),
  )
}
</script>

<template>
  <div class="flex gap-1 wrap" role="group" :aria-label="t('regions.filters.concerns')">
    <button
      v-for="concern in offeredConcerns"
      :key="concern"
      class="inline-row gap-2 nowrap quiet"
      type="button"
      :class="{
        urgent:
          (concern === 'no-leader' || concern === 'engine-failed' || isIndexConcern(concern)) &&
          (counts?.[concern] ?? 0) > 0,
      }"
      :aria-pressed="chosen.includes(concern)"
      :title="t(`problem.${concern}.effect`)"
      @click="toggle(concern)"
    >
      {{ t(`problem.${concern}.label`) }}
      <span class="count numbers small">{{ counts === undefined ? '–' : formatCount(counts[concern], locale) }}</span>
    </button>
    <button
      class="nowrap quiet"
      type="button"
      :aria-pressed="isComparing"
      :title="t('regions.compare.label')"
      @click="emit('compare', !isComparing)"
    >
      {{ t('regions.compare.filter') }}
    </button>
  </div>
</template>

<style scoped>
button {
  height: 30px;
  padding: 0 10px;
  border: 1px solid var(--color-line);
  border-radius: var(--radius-large);
  background: var(--color-surface);
}

button:hover {
  color: var(--color-text);
}

[aria-pressed='true'] {
  border-color: var(--color-accent);
  background: var(--color-selected);
  color: var(--color-text);
}

.urgent .count {
  color: var(--color-alarm);
  font-weight: 600;
}
</style>
