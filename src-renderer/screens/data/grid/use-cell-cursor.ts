import { clamp, useEventListener } from '@vueuse/core'
import { computed, ref, shallowRef } from 'vue'
import { useMarkedRows, type MarkedRows } from '../rows/marked-rows'
import type { ListLine } from '../rows/row-lines'

interface CursorOptions {
  readonly lines: () => readonly ListLine[]
  readonly marked: () => MarkedRows
  /** Returns the place of the last column that can be selected. */
  readonly lastPlace: () => number
  readonly pageSize: () => number
  /** Asks for other rows to be selected, which the user may still refuse. */
  readonly select: (rows: MarkedRows) => void
  /** Selects the rows of a drag, and resolves when that is done or refused. */
  readonly onDragEnd: (rows: MarkedRows) => Promise<void>
  readonly onOpen: () => void
  readonly onDoubleClick: (index: number, place: number) => void
}

/** Selects cells with keys and the pointer. The selection consists of a range of columns in each of the marked rows. */
export function useCellCursor(options: CursorOptions) {
  const { lines, marked, lastPlace, pageSize, select, onOpen, onDoubleClick } = options
  /** The rows of a drag. They are selected only at its end, or their details would cover the cells under the pointer. */
  const draggedRows = shallowRef<MarkedRows>()
  const highlightedRows = computed(() => draggedRows.value ?? marked())
  const rows = useMarkedRows(
    () => highlightedRows.value,
    lines,
    (ids) => (draggedRows.value ? (draggedRows.value = ids) : select(ids)),
  )
  /** The index of the line that the user last reached, or -1. */
  const activeIndex = computed(rows.lastIndex)
  const activePlace = ref(0)
  const anchorPlace = ref(0)
  const selectedPlaces = computed(() => ({
    first: Math.min(anchorPlace.value, activePlace.value),
    last: Math.max(anchorPlace.value, activePlace.value),
  }))

  /** Whether whole rows are selected. One cell never counts as a row, even in a table with a single column. */
  const hasWholeRows = ref(false)

  function moveToColumn(place: number, isExtending = false): void {
    activePlace.value = clamp(place, 0, lastPlace())
    if (!isExtending) anchorPlace.value = activePlace.value
    hasWholeRows.value = Math.abs(activePlace.value - anchorPlace.value) === Math.max(1, lastPlace())
  }

  function moveTo(index: number, place: number, isExtending = false): void {
    const line = lines()[index]
    if (line?.kind !== 'row') return
    moveToColumn(place, isExtending)
    if (!isExtending) select(new Set([line.id]))
    else if (index !== activeIndex.value) rows.extendTo(index)
  }

  function selectAllColumns(): void {
    activePlace.value = 0
    anchorPlace.value = lastPlace()
    hasWholeRows.value = true
  }

  function selectAll(): void {
    selectAllColumns()
    rows.markAll()
  }

  const firstRow = (from = 0) => lines().findIndex(({ kind }, index) => kind === 'row' && index >= from)
  const lastRow = (to = Infinity) => lines().findLastIndex(({ kind }, index) => kind === 'row' && index <= to)

  /** Returns the index of the nearest row at least `step` lines from the active one, or of the row at that end of the list. */
  function rowAfter(step: number): number {
    const to = activeIndex.value + step
    const rowIndex = step > 0 ? firstRow(to) : lastRow(to)
    if (rowIndex >= 0) return rowIndex
    return step > 0 ? lastRow() : firstRow()
  }

  /** Moves as a navigation key asks, and returns the index of the line. Returns undefined for other keys. */
  function moveByKey({ key, shiftKey, ctrlKey, metaKey }: KeyboardEvent): number | undefined {
    const step = ctrlKey || metaKey ? Infinity : 1
    const page = pageSize()
    const toCorner = step === Infinity ? step : 0
    const down = { ArrowDown: step, ArrowUp: -step, PageDown: page, PageUp: -page, End: toCorner, Home: -toCorner }[key]
    const right = { ArrowRight: step, ArrowLeft: -step, End: Infinity, Home: -Infinity }[key]
    if (down === undefined && right === undefined) return undefined
    const index = rowAfter(down ?? 0)
    moveTo(index, activePlace.value + (right ?? 0), shiftKey)
    return index
  }

  /** The cell on which the button was last pressed. */
  let pressed: { readonly index: number; readonly place: number; isDragged: boolean } | undefined

  function placeOf({ target }: Event): number {
    const number = (target as Element).closest('[aria-colindex]')?.getAttribute('aria-colindex')
    return number ? Math.min(Number(number) - 1, lastPlace()) : activePlace.value
  }

  const isPlain = (event: MouseEvent) => event.button === 0 && !event.shiftKey && !event.ctrlKey && !event.metaKey

  function onPress(index: number, event: MouseEvent): void {
    if (isPlain(event) && lines()[index]?.kind === 'row') pressed = { index, place: placeOf(event), isDragged: false }
  }

  function onDrag(index: number, event: MouseEvent): void {
    if (pressed === undefined || event.buttons !== 1 || lines()[index]?.kind !== 'row') return
    pressed.isDragged ||= index !== pressed.index || placeOf(event) !== pressed.place
    if (!pressed.isDragged) return
    anchorPlace.value = pressed.place
    moveToColumn(placeOf(event), true)
    draggedRows.value ??= marked()
    rows.extendTo(index, pressed.index)
  }

  async function endDrag(): Promise<void> {
    if (draggedRows.value !== undefined) await options.onDragEnd(draggedRows.value)
    draggedRows.value = undefined
  }
  useEventListener(window, 'mouseup', () => void endDrag())

  function onClick(index: number, event: MouseEvent): void {
    const line = lines()[index]
    if (line?.kind !== 'row' || pressed?.isDragged === true) return
    if (event.shiftKey || isPlain(event)) moveTo(index, placeOf(event), event.shiftKey)
    else rows.toggle(line.id)
    if (isPlain(event)) onOpen()
  }

  /** Selects the cell under the pointer before the context menu opens, because the menu acts on the selection. */
  function onContextMenu(index: number, event: MouseEvent): void {
    const line = lines()[index]
    const place = placeOf(event)
    const { first, last } = selectedPlaces.value
    if (line?.kind !== 'row') event.stopPropagation()
    else if (!marked().has(line.id)) moveTo(index, place)
    else if (place < first || place > last) moveToColumn(place)
  }

  // The first click of a double click opens the row's details, so the second one may land on one of their buttons.
  function catchSecondClick(event: MouseEvent): void {
    if (event.type === 'mousedown' && event.detail !== 2) pressed = undefined
    if (pressed === undefined || event.detail !== 2) return
    event.preventDefault()
    event.stopPropagation()
    if (event.type === 'mousedown') onDoubleClick(pressed.index, pressed.place)
  }
  useEventListener(window, ['mousedown', 'click'], catchSecondClick, { capture: true })

  const pointer = { onPress, onDrag, onClick, onContextMenu }
  return {
    highlightedRows,
    activeIndex,
    activePlace,
    selectedPlaces,
    hasWholeRows,
    moveTo,
    moveToColumn,
    moveByKey,
    rowAfter,
    selectAllColumns,
    selectAll,
    pointer,
  }
}
