import { computed, ref, shallowRef, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { bytesToHex } from '#base/bytes/hex'
import { formatCount } from '#renderer/ui/format'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { TableChoice } from '../data-route'
import { useRowChanges } from './row-changes'
import type { RowSelection } from './use-row-selection'

interface RowRemovalOptions {
  readonly table: Readonly<Ref<TableChoice | undefined>>
  readonly selection: RowSelection
  /** Whether the form for a new row is open. */
  readonly isAdding: Readonly<Ref<boolean>>
  /** Clears the selection, and closes its details. */
  readonly close: () => void
}

/** Deletes rows for the Data screen. It asks for confirmation if there are several, and updates the selection afterwards. */
export function useRowRemoval({ table, selection, isAdding, close }: RowRemovalOptions) {
  const { locale } = useI18n()
  const toMarkedRows = (keys: readonly KeyView[]) => new Set(keys.map(({ bytes }) => bytesToHex(bytes)))
  const changes = useRowChanges((restoredKeys) => {
    // The user may have opened another table meanwhile.
    const keysInOpenTable = restoredKeys.filter((key) => table.value === 'all' || table.value === key.tableId)
    if (keysInOpenTable.length > 0) void selection.select(toMarkedRows(keysInOpenTable))
  })
  /** The rows that the confirmation dialog names. They stay the same even if the list changes behind it. */
  const keysToDelete = shallowRef<readonly KeyView[]>([])
  const isConfirmingDelete = ref(false)
  const countToDelete = computed(() => ({ count: formatCount(keysToDelete.value.length, locale.value) }))

  async function remove(keys: readonly KeyView[]): Promise<void> {
    selection.dropSeveral()
    const tableBefore = table.value
    const remainingKeys = await changes.remove(keys)
    // The user may have selected other rows meanwhile.
    const requestedKeys = toMarkedRows(keys)
    const isSameSelection = [...selection.marked.value].every((hex) => requestedKeys.has(hex))
    if (remainingKeys === undefined || table.value !== tableBefore || !isSameSelection || isAdding.value) return
    if (remainingKeys.length === 0) close()
    else await selection.select(toMarkedRows(remainingKeys))
  }

  async function removeSelected(): Promise<void> {
    keysToDelete.value = selection.rows.value.map((row) => row.key)
    if (keysToDelete.value.length > 1) isConfirmingDelete.value = true
    else await remove(keysToDelete.value)
  }

  return { ...changes, keysToDelete, isConfirmingDelete, countToDelete, remove, removeSelected }
}
