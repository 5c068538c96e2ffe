<script setup lang="ts">
import { computed } from 'vue'
import { storeHue } from './store-hue'

/** A badge in a store's colour. It always has a label, so that it does not rely on colour alone. */
const { ordinal } = defineProps<{
  /** The store's number in the order of ids, from 1. */
  ordinal: number
  label: string
  /** The address that makes the badge a link. */
  href?: string | undefined
}>()

const hue = computed(() => storeHue(ordinal))
</script>

<template>
  <component
    :is="href === undefined ? 'span' : 'a'"
    :href
    class="store-mark mono nowrap rigid"
    :style="{ '--hue': hue.line, '--hue-soft': hue.fill }"
    >{{ label }}</component
  >
</template>

<style scoped>
.store-mark {
  display: inline-grid;
  place-items: center;
  min-width: 26px;
  height: 20px;
  padding: 0 5px;
  border-radius: 6px;
  background: var(--hue-soft);
  box-shadow: inset 0 0 0 1.5px var(--hue);
  color: var(--color-text);
  font: 650 max(11.5px, var(--text-least)) / 1 var(--font-ui);
}

a.store-mark:hover {
  text-decoration: underline;
}
</style>
