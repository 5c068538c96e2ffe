<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import ConfirmDialog from '#renderer/ui/overlays/ConfirmDialog.vue'

/** The dialog that asks for confirmation before a store is removed. */
const { t } = useI18n()
const nodeControl = useNodeControlStore()
const overview = useOverviewStore()

const isDialogOpen = computed({
  get: () => nodeControl.storeToRemove !== undefined,
  set: (isOpen) => {
    if (!isOpen) nodeControl.storeToRemove = undefined
  },
})
// Keep the previous store, so that the texts do not change while the dialog closes.
const storeId = computed<number>((previousId) => nodeControl.storeToRemove ?? previousId ?? 0)
const replicaCount = computed(() => overview.storesById.get(storeId.value)?.regionCount ?? 0)
const text = computed(() =>
  replicaCount.value === 0
    ? t('cluster.store.removeText')
    : t('cluster.store.removeLostText', { count: replicaCount.value }, replicaCount.value),
)
</script>

<template>
  <ConfirmDialog
    v-model:open="isDialogOpen"
    danger
    :title="t('cluster.store.removeTitle', { store: nodeLabel(storeId, overview.overview) })"
    :text
    :confirm-label="t('cluster.store.removeConfirm')"
    @confirm="nodeControl.removeStore(storeId, replicaCount > 0)"
  />
</template>
