<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { nearbyRegions } from '#database/cluster/common/nearby-regions'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import type { RegionInStore } from '#tools/inspection/engines/store-contents'
import type { InsideView } from './use-inside-view'

/** The regions of some engines, side by side in the order of their keys. */
const { view, engines } = defineProps<{ view: InsideView; engines: readonly string[] }>()

const { t } = useI18n()
const formatKeys = useRegionKeysText()
const regions = computed(() => nearbyRegions(view.regionsOf(...engines), view.regionId.value))
const hiddenRegionCount = computed(
  () => engines.reduce((sum, engine) => sum + (view.regionCountOf(engine) ?? 0), 0) - regions.value.length,
)

/** Returns a region's key range as text, or the table's name if the region covers the whole table. */
function rangeLabelOf({ keys, tableName }: RegionInStore): string | undefined {
  const coversTable = keys === undefined || ('from' in keys && keys.from === '' && keys.to === '')
  return coversTable ? tableName : formatKeys(keys, 'short')
}
</script>

<template>
  <ul class="ranges flex">
    <li
      v-for="region in regions"
      :key="region.id"
      class="range one-line medium"
      :class="{ own: region.id === view.visit.value.regionId }"
      :title="region.tableName"
    >
      {{ [region.id, rangeLabelOf(region)].filter(Boolean).join(': ') }}
    </li>
    <li v-if="hiddenRegionCount > 0" class="rigid">
      {{ t('inside.more', { store: view.name.value, of: engines.join(), count: hiddenRegionCount }) }}
    </li>
  </ul>
</template>

<style scoped>
.ranges {
  gap: 3px;
  height: 26px;
  margin-top: auto;
  line-height: 24px;
}

li {
  align-content: center;
  padding: 0 6px;
  border: 1.5px solid transparent;
  text-align: center;
}

.range {
  flex: 1 1 auto;
  border-color: var(--color-line);
  border-radius: 7px;
  background: var(--color-canvas);
  color: var(--color-text);
  font-size: max(11.5px, var(--text-least));
}

.own {
  border-color: var(--color-done-by-person);
  color: var(--color-done-by-person);
  font-weight: 700;
}
</style>
