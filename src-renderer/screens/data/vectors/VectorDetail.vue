<script setup lang="ts">
import { Pencil, Search, Trash2, X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CopyButton from '#renderer/ui/CopyButton.vue'
import IconButton from '#renderer/ui/IconButton.vue'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import DefinitionTable from '#renderer/ui/values/DefinitionTable.vue'
import { vectorValuesJson } from '#tools/row-files/common/vector-json'
import { useVectorAddress } from './vector-address'
import { useVectorRowsStore } from './vector-rows-store'
import { formatVector, isPreview, otherScalars, formatScalar, vectorLabel, type VectorTableInfo } from './vector-text'
import VectorForm from './VectorForm.vue'

/** The right column of a vector table: the selected row with its whole vector, or the form for a row. */
defineProps<{ table: VectorTableInfo; canWrite: boolean }>()
const emit = defineEmits<{ close: [] }>()

const { t } = useI18n()
const store = useVectorRowsStore()
const { selectedId, select, findSimilar } = useVectorAddress()
const row = computed(() => store.selection?.row)
const definitions = computed(() => [
  { term: t('vectorData.id'), value: String(selectedId.value), exact: true },
  ...Object.entries(row.value ? otherScalars(row.value) : {}).map(([term, cell]) => ({
    term,
    value: formatScalar(cell),
  })),
])

async function onSaved(id: bigint): Promise<void> {
  store.formMode = undefined
  await select(id)
}

async function close(): Promise<void> {
  await select(undefined)
  emit('close')
}
</script>

<template>
  <VectorForm
    v-if="store.formMode && canWrite"
    :key="store.formMode"
    :table
    :row="store.formMode === 'edit' ? row : undefined"
    @saved="onSaved"
    @cancel="store.formMode = undefined"
  />
  <article v-else-if="selectedId !== undefined" class="stack gap-3">
    <header class="row gap-1">
      <h2 class="headline grow one-line">{{ row ? vectorLabel(row) : selectedId }}</h2>
      <template v-if="canWrite && row">
        <IconButton :label="t('data.edit')" :icon="Pencil" :size="15" @click="runCommand('data.edit')" />
        <IconButton :label="t('data.delete', 1)" :icon="Trash2" :size="15" @click="runCommand('data.delete')" />
      </template>
      <IconButton :label="t('action.close')" :icon="X" :size="16" @click="close" />
    </header>
    <ErrorCard v-if="store.rowError" :error="store.rowError" :retry="() => store.select(table.tableId, selectedId)" />
    <template v-else-if="row">
      <ActionButton @click="findSimilar(row.id)"
        ><Search :size="15" aria-hidden="true" />{{ t('vectorData.rows.findSimilar') }}</ActionButton
      >
      <p v-if="row.hasBadDimension" class="alarm" role="alert">
        {{ t('indexSummary.invalidVectors', { ids: String(row.id) }, 1) }}
      </p>
      <DefinitionTable :definitions />
      <div class="row spread">
        <h3 class="bold">{{ t('vectorData.vector') }}</h3>
        <CopyButton
          v-if="!isPreview(row, table.index)"
          :text="vectorValuesJson(row.values)"
          :label="t('vectorData.rows.copy')"
          :done-label="t('action.copied')"
        />
      </div>
      <LoadingNote v-if="isPreview(row, table.index)" :text="t('data.loading')" />
      <p v-else class="values canvas mono small copyable">{{ formatVector(row.values) }}</p>
    </template>
    <p v-else-if="store.selection" class="quiet">{{ t('vectorData.rows.missing') }}</p>
    <LoadingNote v-else :text="t('data.loading')" />
  </article>
  <p v-else-if="store.rows?.length" class="hint quiet">{{ t('vectorData.rows.selectHint') }}</p>
</template>

<style scoped>
article {
  grid-template-columns: minmax(0, 1fr);
}

.values {
  padding: var(--space-3);
}

.hint {
  padding-top: var(--space-6);
}
</style>
