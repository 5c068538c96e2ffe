<script setup lang="ts">
import { DropdownMenuContent, DropdownMenuPortal, DropdownMenuRoot, DropdownMenuTrigger } from 'reka-ui'
import { closesWithCluster } from './closes-with-cluster'
import { closesWithScreen } from './closes-with-screen'
import type { MenuItem } from './menu-item'
import MenuItems from './MenuItems.vue'

/** A button that opens a menu. The slot replaces its label. Attributes go to the button; style it with `:deep()`. */
defineOptions({ inheritAttrs: false })
defineProps<{ label: string; items: readonly MenuItem[] }>()
const isOpen = closesWithScreen()
closesWithCluster(() => (isOpen.value = false))
</script>

<template>
  <DropdownMenuRoot v-model:open="isOpen" :modal="false">
    <DropdownMenuTrigger
      v-bind="$attrs"
      class="menu-button inline-row gap-1 nowrap"
      :class="{ bare: $slots['default'] }"
      :aria-label="label"
    >
      <slot>
        <span>{{ label }}</span>
        <svg viewBox="0 0 10 10" aria-hidden="true"><path d="M2 3.5 5 6.5 8 3.5" /></svg>
      </slot>
    </DropdownMenuTrigger>
    <DropdownMenuPortal v-if="items.length > 0">
      <DropdownMenuContent class="menu" align="start" :side-offset="4" :collision-padding="8" loop>
        <MenuItems :items />
      </DropdownMenuContent>
    </DropdownMenuPortal>
  </DropdownMenuRoot>
</template>

<style scoped>
.menu-button {
  height: 32px;
  padding: 0 var(--space-2) 0 var(--space-3);
  border: 0;
  border-radius: var(--radius-large);
  background: var(--color-hover);
  color: var(--color-text);
  font: inherit;
  font-weight: 550;
}

.bare {
  justify-content: center;
  min-width: 24px;
  height: 24px;
  padding: 0 var(--space-1);
  background: transparent;
}

.menu-button:hover,
.menu-button[data-state='open'] {
  background: var(--color-hover);
}

.menu-button > svg:not([class]) {
  width: 10px;
  height: 10px;
  fill: none;
  stroke: currentcolor;
  stroke-width: 1.5;
}
</style>
