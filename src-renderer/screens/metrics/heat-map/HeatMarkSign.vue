<script setup lang="ts">
import { ArrowRight, Crown, Merge, Scissors } from '@lucide/vue'
import type { HeatMark } from '#tools/inspection/heat-map/common/heat-map'

/** The symbol for a split, merge, move or transfer. */
defineProps<{ kind: HeatMark['kind'] }>()
const icons = { split: Scissors, merged: Merge, moved: ArrowRight, led: Crown }
</script>

<template>
  <span class="sign inline-row rigid" aria-hidden="true"><component :is="icons[kind]" :size="12" /></span>
</template>

<style scoped>
.sign {
  justify-content: center;
  width: 20px;
  height: 20px;
  border: 1px solid var(--color-line-strong);
  border-radius: 50%;
  background: var(--color-raised);
  color: var(--color-text);
}
</style>
