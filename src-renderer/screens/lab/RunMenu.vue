<script setup lang="ts">
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'

/** A menu of the Lab with a quiet button. */
defineProps<{ label: string; items: readonly MenuItem[] }>()
</script>

<template>
  <span class="run">
    <DropdownMenu :label :items
      ><template v-if="$slots['default']" #default><slot /></template
    ></DropdownMenu>
  </span>
</template>

<style scoped>
.run :deep(.menu-button) {
  background: none;
  color: var(--color-text-muted);
  font-weight: 550;
}
</style>
