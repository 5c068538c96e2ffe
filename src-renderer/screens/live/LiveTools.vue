<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import AddStoreButton from '#renderer/parts/nodes/AddStoreButton.vue'
import WriteLoadMenu from '#renderer/parts/requests/WriteLoadMenu.vue'
import FaultToolbar, { type ToolbarStore } from '#renderer/parts/steps/FaultToolbar.vue'
import { useStoreFaults } from '#renderer/services/store-faults'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useSessionStore } from '#renderer/services/stores/session-store'

/** The toolbar of faults for the open cluster. It also adds load or a store. */
defineProps<{
  stores: readonly ToolbarStore[]
  /** The table that receives the write load. */
  tableId: number | undefined
  hasVectors?: boolean
}>()
const isSplitting = defineModel<boolean>('splitting', { required: true })
const emit = defineEmits<{ isolate: [storeId: number] }>()

const { t } = useI18n()
const session = useSessionStore()
const nodeControl = useNodeControlStore()
const { slowDiskItem, repair } = useStoreFaults()
</script>

<template>
  <FaultToolbar
    v-model:splitting="isSplitting"
    :stores
    :disk-item="slowDiskItem"
    :needs-repair="session.view?.needsRepair === true"
    @kill="nodeControl.runNodeAction('kill', $event)"
    @isolate="emit('isolate', $event)"
    @repair="repair"
  >
    <WriteLoadMenu v-slot="{ load }" :table-id :refusal="hasVectors ? t('indexState.noLoad') : undefined">
      {{ t('live.tool.writeLoad')
      }}<span v-if="load !== 'off'" class="rate small by-user">{{ t(`live.load.${load}`) }}</span>
    </WriteLoadMenu>
    <AddStoreButton quiet />
  </FaultToolbar>
</template>

<style scoped>
.tools .write-load :deep(.menu-button:not(:hover, [data-state='open'])) {
  background: none;
}

.write-load {
  position: relative;
}

/* On the toolbar's edge, because a longer label would move the other tools. */
.rate {
  position: absolute;
  top: -14px;
  left: 50%;
  padding: 0 7px;
  border-radius: 9px;
  background: var(--color-done-by-person-surface);
  line-height: 18px;
  translate: -50%;
}

/* Here the toolbar scrolls, and would cut it off. */
@container (max-width: 440px) {
  .rate {
    position: static;
    translate: none;
  }
}
</style>
