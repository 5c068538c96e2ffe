import { ref, watch } from 'vue'
import type { ListLine } from './row-lines'

/** The keys of the selected rows, in hex. */
export type MarkedRows = ReadonlySet<string>

/**
 * Selects several rows as file managers do: Shift extends the selection, Ctrl adds and removes single rows.
 *
 * @param select asks for another selection, which the user may still refuse
 */
export function useMarkedRows(
  markedRows: () => MarkedRows,
  lines: () => readonly ListLine[],
  select: (rows: MarkedRows) => void,
) {
  /** The row at which a Shift selection begins. */
  const anchorId = ref<string>()
  const activeId = ref<string>()
  watch(
    markedRows,
    (selectedIds) => {
      const [firstId] = selectedIds
      if (selectedIds.size <= 1 || !selectedIds.has(anchorId.value ?? '')) anchorId.value = firstId
      if (selectedIds.size <= 1 || activeId.value === undefined) activeId.value = firstId
    },
    { immediate: true },
  )
  const indexOf = (id: string | undefined) => lines().findIndex((line) => line.kind === 'row' && line.id === id)
  const idsOf = (range: readonly ListLine[]) => new Set(range.flatMap((line) => (line.kind === 'row' ? [line.id] : [])))

  /** Returns the index of the row that the user last reached, or -1. */
  const lastIndex = () => indexOf(activeId.value)

  function extendTo(index: number, from = indexOf(anchorId.value)): void {
    activeId.value = lines()[index]?.id
    anchorId.value = lines()[from]?.id
    const [startIndex, endIndex] = from < 0 || from > index ? [index, Math.max(from, index)] : [from, index]
    select(idsOf(lines().slice(startIndex, endIndex + 1)))
  }

  function toggle(id: string): void {
    // Keep only the listed rows, because a filter may hide the open one.
    const newSelection = new Set([...idsOf(lines())].filter((rowId) => markedRows().has(rowId)))
    if (!newSelection.delete(id)) newSelection.add(id)
    anchorId.value = id
    activeId.value = id
    select(newSelection)
  }

  const markAll = () => select(idsOf(lines()))

  return { activeId, anchorId, lastIndex, extendTo, toggle, markAll }
}
