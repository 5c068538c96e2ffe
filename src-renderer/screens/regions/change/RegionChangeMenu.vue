<script setup lang="ts">
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import ChangeButtons from '#renderer/parts/regions/ChangeButtons.vue'
import { useRegionChangeStore } from '#renderer/parts/regions/region-change-store'
import ReplicaDialog from '#renderer/parts/regions/ReplicaDialog.vue'
import SplitDialog from '#renderer/parts/regions/SplitDialog.vue'
import { useChangeMenu } from '#renderer/parts/regions/use-change-menu'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useLastInView } from '#renderer/ui/in-view'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'

/** The menu that splits or merges a region, moves its replicas, or transfers its leadership. */
const { detail } = defineProps<{ detail: RegionDetail }>()

const { t } = useI18n()
const router = useRouter()
const client = useApiClient()
const changes = useRegionChangeStore()
const { items, dialog } = useChangeMenu(() => detail)
const regionId = computed(() => detail.row.regionId)

/** The region to merge into. It keeps its last value, so that the dialog does not change while closing. */
const targetId = computed<number>((before) => (dialog.value?.kind === 'merge' ? dialog.value.targetId : (before ?? 0)))
const dialogOpenModel = (kind: 'split' | 'merge' | 'replica') =>
  computed({
    get: () => dialog.value?.kind === kind,
    set: (open) => {
      if (!open) dialog.value = undefined
    },
  })
const isSplitOpen = dialogOpenModel('split')
const isMergeOpen = dialogOpenModel('merge')
const isReplicaOpen = dialogOpenModel('replica')

function merge(isStepped = false): void {
  isMergeOpen.value = false
  const input = { regionId: regionId.value, targetId: targetId.value }
  const failureTitle = t('regions.change.failed.merge')
  if (isStepped) void changes.step(failureTitle, { kind: 'merge', ...input })
  else void changes.begin(failureTitle, (forceOption) => client.regions.merge.mutate({ ...input, ...forceOption }))
}

// After a merge, go to the target region, because the shown one no longer exists.
watch(
  useLastInView(() => changes.change),
  (change) => {
    const mergeStep = change?.steps.find(({ kind }) => kind === 'merge')
    if (change?.isFinished && !change.hasFailed && mergeStep?.otherRegionId && change.regionId === regionId.value) {
      void router.replace(`/regions/${mergeStep.otherRegionId}`)
    }
  },
)
</script>

<template>
  <DropdownMenu :label="t('regions.change.menu.label')" :items />
  <SplitDialog
    v-model:open="isSplitOpen"
    :region-id
    :has-table="detail.row.tableId !== undefined"
    :has-ids="detail.row.hasVectors === true"
  />
  <ModalDialog
    v-model:open="isMergeOpen"
    :title="t('regions.change.merge.title', { source: regionId, target: targetId })"
  >
    <p>{{ t('regions.change.merge.text', { source: regionId, target: targetId }) }}</p>
    <template #footer>
      <ChangeButtons
        :confirm-label="t('regions.change.merge.confirm')"
        @cancel="isMergeOpen = false"
        @confirm="merge()"
        @step="merge(true)"
      />
    </template>
  </ModalDialog>
  <ReplicaDialog
    v-model:open="isReplicaOpen"
    :detail
    :action="dialog?.kind === 'replica' ? dialog.action : undefined"
  />
</template>
