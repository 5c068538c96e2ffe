<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { useDataRoute } from '../data-route'
import StructureView from '../StructureView.vue'
import UnsavedChanges from '../UnsavedChanges.vue'
import { provideVectorCommands } from './use-vector-commands'
import { useVectorAddress } from './vector-address'
import { useVectorRowsStore } from './vector-rows-store'
import type { VectorTableInfo } from './vector-text'
import VectorDefinition from './VectorDefinition.vue'
import VectorRows from './VectorRows.vue'
import VectorSearch from './VectorSearch.vue'

/** Shows the rows, search or structure view of a vector table. Each table needs its own instance. */
const { table, canWrite } = defineProps<{ table: VectorTableInfo; regions: TableRegions; canWrite: boolean }>()
const emit = defineEmits<{ open: [] }>()

const { t } = useI18n()
const client = useApiClient()
const session = useSessionStore()
const vectorRows = useVectorRowsStore()
const { view } = useDataRoute()
const { selectedId } = useVectorAddress()
const shown = useTemplateRef<{ read(): Promise<void>; focus?(): void; readonly lacksScalars: boolean }>('shown')
const lacksScalars = computed(() => shown.value?.lacksScalars === true)

vectorRows.clear()
provideVectorCommands(
  table.tableId,
  () => canWrite,
  () => emit('open'),
)

async function read(): Promise<void> {
  await Promise.all([shown.value?.read(), vectorRows.select(table.tableId, selectedId.value)])
}

async function allowScalars(): Promise<void> {
  await client.vectors.allowScalars.mutate({ tableId: table.tableId })
  await read()
}

defineExpose({ read })
</script>

<template>
  <div class="column grow shrinkable-height">
    <p v-if="lacksScalars" class="unread row wrap gap-2 small quiet">
      <span class="grow">{{ t('vectorData.unread.text') }}</span>
      <ActionButton @click="runAction(t('vectorData.scalars'), allowScalars)">{{
        t('vectorData.unread.allow')
      }}</ActionButton>
    </p>
    <template v-if="view === 'structure'">
      <StructureView v-if="regions.detail.value" :detail="regions.detail.value">
        <VectorDefinition :table :regions />
      </StructureView>
      <LoadingNote v-else :text="t('data.loading')" />
    </template>
    <p v-else-if="!session.capabilities.rows" class="unread quiet">{{ t('data.notSaved') }}</p>
    <p v-else-if="session.folders && view === 'search'" class="unread quiet">{{ t('folders.needsCluster') }}</p>
    <VectorSearch v-else-if="view === 'search'" ref="shown" :table :regions />
    <VectorRows v-else ref="shown" :table :regions :can-write @open="emit('open')" />
    <UnsavedChanges :table-id="table.tableId" @decided="shown?.focus?.()" />
  </div>
</template>

<style scoped>
.unread {
  padding-top: var(--space-3);
}

.unread span {
  min-width: 240px;
}
</style>
