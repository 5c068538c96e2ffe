<script setup lang="ts">
import { computed } from 'vue'
import type { Cell } from '#database/model/rows/cells'
import { keyName } from '#renderer/parts/tables/key-ranges'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import ActionButton from '#renderer/ui/ActionButton.vue'
import WriteConflictNote from '../rows/WriteConflictNote.vue'
import { previewOfCell, previewOfValue } from '../values/value-preview'
import type { PendingCells } from './pending-cells'

/** Lists the typed values whose writes have failed. It never takes the focus, because the user may be typing elsewhere. */
const { pending, tableId } = defineProps<{
  pending: PendingCells
  /** The open table, or undefined for the list of all keys. */
  tableId: number | undefined
}>()
const emit = defineEmits<{ decided: [] }>()

const { t } = useClusterI18n()
const cells = computed(() => pending.failed.value.filter(({ key }) => tableId === undefined || key.tableId === tableId))
const previewOf = (value: Cell) => (value instanceof Uint8Array ? previewOfValue(value) : previewOfCell(value))
</script>

<template>
  <section v-if="cells.length > 0" class="scroll rigid stack gap-2 small" :aria-label="t('data.grid.unsaved')">
    <div
      v-for="cell in cells"
      :key="`${cell.key.text} ${cell.column.id}`"
      class="unsaved-cell stack gap-2 one-column"
      role="alert"
    >
      <div class="row wrap gap-2">
        <strong>{{ t('data.grid.field', { column: cell.column.name, key: keyName(cell.key) }) }}</strong>
        <code class="grow one-line copyable">= {{ previewOf(cell.value) }}</code>
        <ActionButton @click="(cell.failure?.retry(), emit('decided'))">{{
          t(cell.failure?.conflict ? `data.form.conflict.${cell.failure.conflict.kind}Anyway` : 'action.retry')
        }}</ActionButton>
        <ActionButton @click="(pending.settle(cell), emit('decided'))">{{ t('unsaved.discard') }}</ActionButton>
      </div>
      <p v-if="cell.failure?.error" class="alarm">{{ errorMessageOf(t, cell.failure.error) }}</p>
      <WriteConflictNote v-if="cell.failure?.conflict" :conflict="cell.failure.conflict" />
    </div>
  </section>
</template>

<style scoped>
section {
  max-height: 40%;
  padding: var(--space-2) 0;
  border-top: 1px solid var(--color-alarm-line);
}
</style>
