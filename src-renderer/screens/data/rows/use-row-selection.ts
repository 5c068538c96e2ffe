import { computed, shallowRef, watch, type ComputedRef } from 'vue'
import { bytesToHex } from '#base/bytes/hex'
import { rangeContains } from '#database/model/key-range'
import { useRowStore } from '#renderer/parts/tables/row-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { mayDiscardVisible } from '#renderer/ui/fields/unsaved-input'
import { useInView } from '#renderer/ui/in-view'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { useDataRoute } from '../data-route'
import { usePendingChanges } from '../pending-changes'
import type { MarkedRows } from './marked-rows'

/** The selected rows of the Data screen. */
export interface RowSelection {
  readonly marked: ComputedRef<MarkedRows>
  /** The marked rows that belong to the list, in its order and with their pending values. A filter or another view can hide the open row. */
  readonly rows: ComputedRef<readonly PairView[]>
  readonly isSeveral: ComputedRef<boolean>
  /** Changes the selection. It asks first if that would discard the input of a form. */
  readonly select: (newSelection: MarkedRows) => Promise<void>
  /** Ends a selection of several rows. */
  readonly dropSeveral: () => void
}

/**
 * Returns the selection that the list marks, the right column shows, and commands act on. A single selected row is kept
 * in the URL; several are not.
 */
export function useRowSelection({ table, view, keyHex, updateQuery }: ReturnType<typeof useDataRoute>): RowSelection {
  const pending = usePendingChanges()
  const rowStore = useRowStore()
  const session = useSessionStore()
  const isInView = useInView()
  const multiSelection = shallowRef<MarkedRows>()
  const isSeveral = computed(() => multiSelection.value !== undefined)
  const marked = computed<MarkedRows>(
    () => multiSelection.value ?? new Set(keyHex.value === undefined ? [] : [keyHex.value]),
  )

  const rows = computed<readonly PairView[]>(() => {
    if (view.value !== 'rows' || marked.value.size === 0) return []
    const isMarked = ({ key }: Pick<PairView, 'key'>) => marked.value.has(bytesToHex(key.bytes))
    const listedRows = pending.regions.flatMap((region) => region.rows.filter(isMarked))
    const { selectedRow } = rowStore
    if (listedRows.length > 0 || selectedRow?.value === undefined || !isMarked(selectedRow)) return listedRows
    // A link can open a row further down than the list has read.
    const isFurtherDown = pending.regions.some(({ range }) => rangeContains(range, selectedRow.key.bytes))
    return isFurtherDown
      ? [
          {
            ...selectedRow,
            value: selectedRow.value,
            isLocked: selectedRow.isLocked === true,
            expiresAtMs: selectedRow.expiresAtMs ?? undefined,
          },
        ]
      : []
  })

  const dropSeveral = () => void (multiSelection.value = undefined)

  async function select(newSelection: MarkedRows): Promise<void> {
    if (newSelection.size > 1) {
      if (!(await mayDiscardVisible())) return
      multiSelection.value = newSelection
      await updateQuery({ key: undefined })
      return
    }
    const [key] = newSelection
    if (key === undefined) dropSeveral()
    await updateQuery({ key }, marked.value.size === 0 && key !== undefined ? 'push' : 'replace')
  }

  watch([table, view, () => session.generation], dropSeveral)
  watch(keyHex, (hex) => hex !== undefined && dropSeveral())
  // Rows that leave the list leave the selection.
  watch([rows, isInView], ([listedRows]) => {
    if (multiSelection.value === undefined || listedRows.length === multiSelection.value.size) return
    const remainingKeys = new Set(listedRows.map(({ key }) => bytesToHex(key.bytes)))
    if (remainingKeys.size > 1) multiSelection.value = remainingKeys
    else void select(remainingKeys)
  })

  return { marked, rows, isSeveral, select, dropSeveral }
}
