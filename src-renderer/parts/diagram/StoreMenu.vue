<script setup lang="ts">
import { EllipsisVertical } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'

/** The button on a store's card that opens its menu of faults. */
defineProps<{ name: string; actions: readonly MenuItem[] }>()

const { t } = useI18n()
</script>

<template>
  <DropdownMenu v-if="actions.length > 0" :label="t('live.actionsOf', { store: name })" :items="actions">
    <EllipsisVertical class="quiet" :size="15" aria-hidden="true" />
  </DropdownMenu>
</template>
