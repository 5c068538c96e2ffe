<script setup lang="ts">
// Lets the user pick a store or a coordinator.

import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import StoreMark from '#renderer/ui/StoreMark.vue'
import { useEngineNodes } from './engine-nodes'

/** The number of stores shown as buttons. A menu has the others, and the coordinators, which also have an engine. */
const MAX_BUTTONS = 8

const nodeId = defineModel<number | undefined>({ required: true })

const { t } = useI18n()
const { stores, coordinators } = useEngineNodes()

const storeButtons = computed(() =>
  stores.value.slice(0, MAX_BUTTONS).map((store) => ({ ...store, value: String(store.nodeId) })),
)
const chosen = computed({
  get: () => String(nodeId.value ?? ''),
  set: (id) => (nodeId.value = Number(id)),
})
const menuItems = computed(() =>
  [
    ...stores.value.slice(MAX_BUTTONS),
    ...coordinators.value.map((node) => ({ ...node, label: t('storage.coordinator', { name: node.label }) })),
  ].map(({ nodeId: id, label }) => ({ id: String(id), label, run: () => (nodeId.value = id) })),
)
const menuLabel = computed(
  () =>
    menuItems.value.find(({ id }) => id === chosen.value)?.label ??
    t(stores.value.length > MAX_BUTTONS ? 'stores.more' : 'storage.others'),
)
</script>

<template>
  <SegmentedControl v-model="chosen" class="stores" :label="t('storage.nodes')" :options="storeButtons">
    <template #option="{ option }">
      <StoreMark
        :ordinal="option.ordinal"
        :label="option.label"
        :class="{ down: option.isDown }"
        :title="option.isDown ? t('storage.notRunning', { node: option.label }) : undefined"
      />
    </template>
  </SegmentedControl>
  <span v-if="menuItems.length > 0" class="others"><DropdownMenu :label="menuLabel" :items="menuItems" /></span>
</template>

<style scoped>
.stores {
  margin-left: 6px;
}

.stores :deep(label) {
  padding: 0 5px;
}

/* Only the chosen store has its colour. */
.stores :deep(label:not(.chosen) .store-mark) {
  background: none;
  box-shadow: none;
  color: inherit;
}

.down {
  --hue: var(--color-stale) !important;
  --hue-soft: var(--color-hover) !important;

  color: var(--color-text-muted);
  text-decoration: line-through;
}

.others :deep(.menu-button) {
  background: none;
  color: var(--color-text-muted);
}
</style>
