<script setup lang="ts">
import { computed } from 'vue'
import { formatBinding } from '#renderer/services/commands/key-binding'
import { onMac } from '#renderer/services/commands/platform'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { usePendingChanges, type PendingChange } from './pending-changes'
import WriteConflictNote from './rows/WriteConflictNote.vue'

/** Lists the changes that have failed, the latest first. It never takes the focus, because the user may be typing elsewhere. */
const { tableId } = defineProps<{
  /** The open table, or undefined for the list of all keys. */
  tableId: number | undefined
}>()
const emit = defineEmits<{ decided: [] }>()

const { t } = useClusterI18n()
const pending = usePendingChanges()
const isOfTable = ({ table, rows }: PendingChange) =>
  tableId === undefined || table === tableId || rows.some(({ key }) => key.tableId === tableId)
const failures = computed(() =>
  pending.failed
    .filter(isOfTable)
    .toReversed()
    .flatMap((change) => {
      if (change.failure === undefined) return []
      const { title, values, conflict, warning, ...rest } = change.failure
      return { ...rest, change, title: title(), values: values?.(), conflict: conflict?.(), warning: warning?.() }
    }),
)

function decide(change: PendingChange, retry?: () => void): void {
  pending.discard(change)
  retry?.()
  emit('decided')
}
</script>

<template>
  <section v-if="failures.length > 0" class="scroll rigid stack gap-2 small" :aria-label="t('data.grid.unsaved')">
    <div
      v-for="{ change, title, values, error, conflict, warning, strayText, takesKeys, retry } in failures"
      :key="change.id"
      class="unsaved-change stack gap-2 one-column"
      role="alert"
    >
      <div class="row wrap gap-2">
        <strong>{{ title }}</strong>
        <code class="grow one-line copyable">{{ values ? `= ${values}` : '' }}</code>
        <ActionButton v-if="retry" @click="decide(change, retry)">{{
          t(
            conflict
              ? `data.form.conflict.${conflict.kind}Anyway`
              : warning
                ? 'data.form.conflict.changedAnyway'
                : 'action.retry',
          )
        }}</ActionButton>
        <ActionButton @click="decide(change)">{{ t('unsaved.discard') }}</ActionButton>
      </div>
      <p v-if="error" class="alarm">{{ errorMessageOf(t, error) }}</p>
      <p v-if="warning" class="alarm">{{ warning }}</p>
      <WriteConflictNote v-if="conflict && !error" :conflict />
      <template v-if="strayText !== undefined">
        <p>{{ t('data.grid.strayWhy') }}</p>
        <!-- The line keeps its space. Otherwise the rows could move during the click that hides it. -->
        <p class="alarm" :style="{ visibility: takesKeys ? 'visible' : 'hidden' }">
          {{ t('data.grid.strayContinue', { keys: formatBinding('Mod+Home', onMac) }) }}
        </p>
        <textarea class="control mono" readonly aria-live="off" :aria-label="title" :value="strayText" />
      </template>
    </div>
  </section>
</template>

<style scoped>
/* The space at the bottom is for a notice, which would cover a change and its buttons. */
section {
  max-height: 40%;
  padding: var(--space-2) 0 64px;
  border-top: 1px solid var(--color-alarm-line);
}

textarea.control {
  height: 72px;
  padding: var(--space-1) var(--space-2);
  resize: none;
}
</style>
