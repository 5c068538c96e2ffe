import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatCount } from '#renderer/ui/format'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowChanges } from './row-changes'
import type { RowSelection } from './use-row-selection'

/**
 * Deletes the selected rows, and asks for confirmation if there are several.
 * @param close clears the selection, and closes its details
 */
export function useRowRemoval(changes: RowChanges, selection: RowSelection, close: () => void) {
  const { locale } = useI18n()
  /** The rows that the confirmation dialog names. They stay the same even if the list changes behind it. */
  const rowsToDelete = shallowRef<readonly PairView[]>([])
  const isConfirmingDelete = ref(false)
  const countToDelete = computed(() => ({ count: formatCount(rowsToDelete.value.length, locale.value) }))

  function remove(rows: readonly PairView[]): Promise<void> {
    close()
    return changes.remove(rows)
  }

  async function removeSelected(): Promise<void> {
    rowsToDelete.value = selection.rows.value
    if (rowsToDelete.value.length > 1) isConfirmingDelete.value = true
    else await remove(rowsToDelete.value)
  }

  return { rowsToDelete, isConfirmingDelete, countToDelete, remove, removeSelected }
}
