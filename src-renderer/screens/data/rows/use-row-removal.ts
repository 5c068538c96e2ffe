import { useEventListener } from '@vueuse/core'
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
  readonly tableName: () => string
  readonly selection: RowSelection
  /** Whether the form for a new row is open. */
  readonly isAdding: Readonly<Ref<boolean>>
  /** Clears the selection, and closes its details. */
  readonly close: () => void
}

/** Deletes rows for the Data screen. It asks for confirmation if there are several, and updates the selection afterwards. */
export function useRowRemoval({ table, tableName, selection, isAdding, close }: RowRemovalOptions) {
  const { locale } = useI18n()
  const toMarkedRows = (keys: readonly KeyView[]) => new Set(keys.map(({ bytes }) => bytesToHex(bytes)))
  let inputCount = 0
  useEventListener(window, ['keydown', 'pointerdown'], () => (inputCount += 1), { capture: true })
  /** Returns a function that says whether the user has done nothing since. Only then may a finished write move the cursor. */
  function watchForInput(): () => boolean {
    const countBefore = inputCount
    const tableBefore = table.value
    const markedBefore = selection.marked.value
    return () =>
      inputCount === countBefore &&
      table.value === tableBefore &&
      !isAdding.value &&
      [...selection.marked.value].every((hex) => markedBefore.has(hex))
  }
  const changes = useRowChanges(
    () => ({ id: table.value, name: tableName() }),
    () => {
      const isIdle = watchForInput()
      return (restoredKeys) => {
        // The button of a notice can restore rows of another table.
        const keysInOpenTable = restoredKeys.filter((key) => table.value === 'all' || table.value === key.tableId)
        if (keysInOpenTable.length > 0 && isIdle()) void selection.select(toMarkedRows(keysInOpenTable))
      }
    },
  )
  /** The rows that the confirmation dialog names. They stay the same even if the list changes behind it. */
  const keysToDelete = shallowRef<readonly KeyView[]>([])
  const isConfirmingDelete = ref(false)
  const countToDelete = computed(() => ({ count: formatCount(keysToDelete.value.length, locale.value) }))

  async function remove(keys: readonly KeyView[]): Promise<void> {
    const isIdle = watchForInput()
    selection.dropSeveral()
    const remainingKeys = await changes.remove(keys)
    if (remainingKeys === undefined || !isIdle()) return
    if (remainingKeys.length === 0) close()
    else await selection.select(toMarkedRows(remainingKeys))
  }

  async function removeSelected(): Promise<void> {
    keysToDelete.value = selection.rows.value.map((row) => row.key)
    if (keysToDelete.value.length > 1) isConfirmingDelete.value = true
    else await remove(keysToDelete.value)
  }

  return { changes, keysToDelete, isConfirmingDelete, countToDelete, remove, removeSelected }
}
