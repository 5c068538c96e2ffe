<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { HeatMap } from '#tools/inspection/heat-map/common/heat-map'
import { HEAT_MIDDLE } from './heat-scale'
import HeatMarkSign from './HeatMarkSign.vue'
import { useHeatMessages } from './use-heat-messages'

/** Explains the colours, and the marks on the map. */
const { map } = defineProps<{ map: HeatMap; top: number }>()

const { t } = useI18n()
const { formatNumber } = useHeatMessages()
const kinds = computed(() => [...new Set(map.marks.map(({ kind }) => kind))].sort())
</script>

<template>
  <ul class="legend row wrap small quiet numbers" :aria-label="t('heatMap.legend')">
    <li class="row gap-2">
      {{ t(`heatMap.unit.${map.measure}`) }}
      <span class="scale flex spread">
        <span>{{ t('heatMap.few') }}</span>
        <span>{{ formatNumber(top * HEAT_MIDDLE) }}</span>
        <span>{{ formatNumber(top) }}</span>
      </span>
    </li>
    <li class="row gap-2"><i class="none" />{{ t('heatMap.none') }}</li>
    <li class="row gap-2"><i class="unknown" />{{ t('heatMap.unknown') }}</li>
    <li v-for="kind in kinds" :key="kind" class="row gap-2"><HeatMarkSign :kind />{{ t(`heatMap.kind.${kind}`) }}</li>
  </ul>
</template>

<style scoped>
.legend {
  gap: var(--space-1) var(--space-5);
  margin-top: var(--space-2);
}

.scale {
  width: 180px;
  padding-top: 12px;
  background: linear-gradient(
      to right,
      var(--color-heat-1),
      var(--color-heat-2),
      var(--color-heat-3),
      var(--color-heat-4),
      var(--color-heat-5),
      var(--color-heat-6)
    )
    top / 100% 10px no-repeat;
}

.scale span {
  flex: 1;
}

.scale :nth-child(2) {
  text-align: center;
}

.scale :last-child {
  text-align: right;
}

i {
  width: 16px;
  height: 12px;
  box-shadow: 0 0 0 1px var(--color-line);
}

.none {
  background: var(--color-heat-none);
}

.unknown {
  background: var(--heat-unknown);
}
</style>
