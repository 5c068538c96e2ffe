<script setup lang="ts">
import { ref } from 'vue'
import { text } from '#renderer/locales/text'
import CompareReplicasField from '#renderer/parts/tables/CompareReplicasField.vue'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import { saveFile } from '#renderer/ui/save-file'
import type { ReadCheck } from '#tools/inspection/comparison/check-read'
import type { MissingParts } from '#tools/inspection/saved-cluster/save-cluster'

const KEYS_PER_REGION = 100

/** The command and dialog that save the open cluster to a file. */
const { t, locale } = useClusterI18n()
const client = useApiClient()
const session = useSessionStore()
const isOpen = ref(false)
const hidesBoundaries = ref(false)
const includesRows = ref(false)
const comparesReplicas = ref(true)
const isSaving = ref(false)

provideCommands([
  {
    id: 'session.save',
    title: () => t('savedCluster.save'),
    group: 'file',
    unavailable: () => {
      if (!session.isRunning) return t('shell.noCluster')
      if (session.remote?.state === 'stores-alone') return t('savedCluster.needsCoordinators')
      if (session.folders) return t('folders.needsCluster')
      return session.capabilities.recorded ? t('savedCluster.isSaved') : undefined
    },
    run: () => {
      // Reset the option each time, so that rows are never saved by mistake.
      includesRows.value = false
      comparesReplicas.value = true
      isOpen.value = true
    },
  },
])

async function save(): Promise<void> {
  isSaving.value = true
  const isSaved = await runAction(t('savedCluster.save'), async () => {
    const { fileName, bytes, missing, check } = await client.savedClusters.save.mutate({
      hideKeys: hidesBoundaries.value && !includesRows.value,
      keysPerRegion: includesRows.value ? KEYS_PER_REGION : 0,
      ...(!comparesReplicas.value && { skipsComparison: true }),
    })
    saveFile(fileName, bytes)
    const parts = describeMissingParts(missing, check)
    if (parts !== '')
      notice.value = { kind: 'reason', isProblem: true, title: t('savedCluster.incomplete'), text: parts }
  })
  isSaving.value = false
  if (isSaved) isOpen.value = false
}

function describeMissingParts({ storeIds, regionIds, sqlTables }: MissingParts, check: ReadCheck | undefined): string {
  const stores = text.node(storeIds)
  return [
    ...(storeIds.length > 0 ? [t('savedCluster.missing.stores', { stores }, storeIds.length)] : []),
    ...(regionIds.length > 0 ? [t('savedCluster.missing.rows', regionIds.length)] : []),
    ...(sqlTables ? [t('savedCluster.missing.sqlTables')] : []),
    ...(check?.notes ?? []).map((note) => translateText(t, note)),
  ].join(locale.value.startsWith('zh') ? '' : ' ')
}
</script>

<template>
  <ModalDialog v-model:open="isOpen" :title="t('savedCluster.title')">
    <div class="choices stack gap-4 pb-3">
      <p>{{ t('savedCluster.content') }}</p>
      <CheckField
        v-model="hidesBoundaries"
        :label="t('savedCluster.hide')"
        :hint="t('savedCluster.hideHint')"
        :disabled="includesRows"
      />
      <CheckField
        v-model="includesRows"
        :label="t('savedCluster.rows', KEYS_PER_REGION)"
        :hint="t('savedCluster.rowsHint')"
      />
      <CompareReplicasField v-if="includesRows" v-model="comparesReplicas" />
    </div>
    <template #footer>
      <ActionButton @click="isOpen = false">{{ t('action.cancel') }}</ActionButton>
      <ActionButton primary :disabled="isSaving" @click="save">
        {{ isSaving ? t('savedCluster.saving') : t('savedCluster.confirm') }}
      </ActionButton>
    </template>
  </ModalDialog>
</template>
