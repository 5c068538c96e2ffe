<script setup lang="ts">
import { ContextMenuContent, ContextMenuPortal, ContextMenuRoot, ContextMenuTrigger } from 'reka-ui'
import { closesWithCluster } from './closes-with-cluster'
import { closesWithScreen } from './closes-with-screen'
import type { MenuItem } from './menu-item'
import MenuItems from './MenuItems.vue'

/** A context menu for the one element in its slot. It also opens by menu key and Shift+F10. */
defineProps<{ label: string; items: readonly MenuItem[] }>()
const isOpen = closesWithScreen()
closesWithCluster(() => (isOpen.value = false))

/** Leaves the focus in a form or dialog that a menu item has opened, instead of returning it to the trigger. */
function keepFocus(event: Event): void {
  if (document.activeElement?.closest('form, [role=dialog]')) event.preventDefault()
}
</script>

<template>
  <ContextMenuRoot v-model:open="isOpen" :modal="false">
    <ContextMenuTrigger as-child><slot /></ContextMenuTrigger>
    <ContextMenuPortal v-if="items.length > 0">
      <ContextMenuContent class="menu" :aria-label="label" :collision-padding="8" loop @close-auto-focus="keepFocus">
        <MenuItems :items />
      </ContextMenuContent>
    </ContextMenuPortal>
  </ContextMenuRoot>
</template>
