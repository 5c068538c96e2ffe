<script setup lang="ts">
import { Check, Minus } from '@lucide/vue'

/** Lists the rules that a run does not violate. A rule with `whyOpen` was not checked, and has no tick. */
defineProps<{
  rules: ReadonlyArray<{ readonly text: string; readonly whyOpen: string | undefined }>
}>()
</script>

<template>
  <ul class="stack gap-half">
    <li v-for="{ text, whyOpen } in rules" :key="text" class="flex gap-3" :class="{ open: whyOpen }">
      <component :is="whyOpen ? Minus : Check" class="rigid quiet" :size="15" aria-hidden="true" />
      <span class="stack">
        {{ text }}
        <small v-if="whyOpen" class="small quiet">{{ whyOpen }}</small>
      </span>
    </li>
  </ul>
</template>

<style scoped>
li {
  padding: 8px 0;
}

svg {
  margin-top: 2px;
}
</style>
