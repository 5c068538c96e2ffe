<script setup lang="ts">
import { HardDrive, Power, Unplug } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import ActionButton from '#renderer/ui/ActionButton.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'

/** A store that the toolbar can break. */
export interface ToolbarStore {
  readonly storeId: number
  readonly name: string
  readonly isRunning: boolean
  readonly isLeader: boolean
}

/** The toolbar of Live, the lessons and the Lab, which injects faults and repairs them. The slot adds a screen's own tools. */
const { stores, diskItem } = defineProps<{
  stores: readonly ToolbarStore[]
  /** Returns the item that slows a store's disk, or repairs it. */
  diskItem: (storeId: number) => MenuItem
  needsRepair: boolean
}>()
const isSplitting = defineModel<boolean>('splitting', { required: true })
const emit = defineEmits<{ kill: [storeId: number]; isolate: [storeId: number]; repair: [] }>()

const { t } = useI18n()

const runningStores = computed(() => stores.filter(({ isRunning }) => isRunning))
const killMenu = computed(() =>
  runningStores.value.map(({ storeId, name, isLeader }) => ({
    id: String(storeId),
    label: t(isLeader ? 'live.tool.killLeader' : 'live.tool.killOne', { store: name }),
    run: () => emit('kill', storeId),
  })),
)
const partitionMenu = computed(() => [
  { id: 'draw', label: t('live.tool.drawLine'), run: () => (isSplitting.value = true) },
  ...runningStores.value.map(({ storeId, name }) => ({
    id: String(storeId),
    label: t('live.tool.isolateOne', { store: name }),
    run: () => emit('isolate', storeId),
  })),
])
const diskMenu = computed(() => runningStores.value.map(({ storeId }) => diskItem(storeId)))
</script>

<template>
  <div class="tools row wrap nowrap" role="toolbar" :aria-label="t('live.tools')">
    <DropdownMenu :label="t('live.tool.kill')" :items="killMenu">
      <Power :size="15" aria-hidden="true" />{{ t('live.tool.kill') }}
    </DropdownMenu>
    <DropdownMenu :label="t('live.tool.split')" :items="partitionMenu">
      <Unplug :size="15" aria-hidden="true" />{{ t('live.tool.split') }}
    </DropdownMenu>
    <DropdownMenu :label="t('live.tool.slowDisk')" :items="diskMenu">
      <HardDrive :size="15" aria-hidden="true" />{{ t('live.tool.slowDisk') }}
    </DropdownMenu>
    <ActionButton class="repair" quiet :disabled="!needsRepair" @click="emit('repair')">{{
      t('live.tool.repairAll')
    }}</ActionButton>
    <hr />
    <slot />
  </div>
</template>

<style scoped>
.tools {
  justify-content: center;
  gap: 2px;
  max-width: 100%;
  min-height: 38px;
  padding: 4px;
  border-radius: 12px;
  background: var(--color-raised);
  box-shadow: var(--shadow-card);
}

.tools[role] :deep(button) {
  gap: 7px;
  height: 30px;
  padding: 0 10px;
  font-size: 12.5px;
  font-weight: 550;
}

.tools :deep(:is(svg, :disabled)) {
  color: var(--color-text-muted);
}

.tools :deep(button:enabled) {
  color: var(--color-text);
}

.tools button.repair:enabled {
  color: var(--color-accent);
}

hr {
  width: 1px;
  height: 18px;
  margin: 0 4px;
  border: 0;
  background: var(--color-line);
}

/* So that all tools fit into one line. */
@container (max-width: 720px) {
  .tools {
    gap: 0;
  }

  .tools[role] :deep(button) {
    padding: 0 6px;
  }

  .tools :deep(svg),
  hr {
    display: none;
  }
}

/* One line, which scrolls. */
@container (max-width: 440px) {
  .tools {
    flex-wrap: nowrap;
    justify-content: start;
    overflow: auto hidden;
    scrollbar-width: none;
  }

  .tools > :deep(*) {
    flex: none;
  }
}
</style>
