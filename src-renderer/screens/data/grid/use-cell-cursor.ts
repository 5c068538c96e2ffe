import { clamp, useEventListener } from '@vueuse/core'
import { computed, ref, shallowRef, watch } from 'vue'
import { useMarkedRows, type MarkedRows } from '../rows/marked-rows'
import type { ListLine } from '../rows/row-lines'

/** Unread keys `[start, end)`, in hex. */
export interface CursorGap {
  readonly start: string
  readonly end: string | undefined
  /** Whether the cursor may pass the keys, because they cannot be read and nothing can be typed. A selection may not. */
  readonly isPassable?: boolean
}

/** A gap at which the cursor waits, and the rows of it that the cursor needs. */
export interface AwaitedGap extends CursorGap {
  readonly needs: 'first' | 'last' | 'all'
}

/** A move by a number of rows. A negative number moves up, and an infinite one reaches the first or the last row. */
interface Step {
  readonly rows: number
  readonly isExtending: boolean
}

/** The user's steps since the cursor was last at a known row. */
interface Move {
  /** The key at which the steps begin, or undefined without a cursor. */
  readonly fromId: string | undefined
  /** The key at which the selection began then. */
  readonly anchorId: string | undefined
  readonly steps: readonly Step[]
  /** Whether all rows are selected after the steps. */
  readonly selectsAll?: boolean
}

/** Ids that sort before and after every key in hex. */
const BEFORE_ALL = ''
const AFTER_ALL = '~'
const WHOLE_LIST: AwaitedGap = { start: BEFORE_ALL, end: undefined, needs: 'first' }

interface CursorOptions {
  readonly lines: () => readonly ListLine[]
  /** Returns the unread keys, in order. */
  readonly gaps: () => readonly CursorGap[]
  /** Whether the list that the user has asked for is still missing. `lines` may be those of an earlier search. */
  readonly isListAwaited: () => boolean
  /** Whether a form is open. Another selection would close it, so a waiting move continues only afterwards. */
  readonly isFormOpen: () => boolean
  readonly marked: () => MarkedRows
  /** Returns the place of the last column that can be selected. */
  readonly lastPlace: () => number
  readonly pageSize: () => number
  /** Asks for other rows to be selected, which the user may still refuse. */
  readonly select: (rows: MarkedRows) => void
  /** Selects the rows of a drag, and resolves when that is done or refused. */
  readonly onDragEnd: (rows: MarkedRows) => Promise<void>
  /** Receives the index of the line that a key has reached, or -1 if the cursor has stayed in its row. */
  readonly onMove: (index: number) => void
  readonly onOpen: () => void
  readonly onDoubleClick: (index: number, place: number) => void
}

/**
 * Selects cells with keys and the pointer. The selection consists of a range of columns in each of the marked rows.
 *
 * The cursor is a key and a column, so it stays in place when the list changes, even if its row leaves the list. A move
 * never skips unread rows, and a selection never lacks any: both wait, and end when the rows have arrived.
 */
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
  /** Whether whole rows are selected. One cell never counts as a row, even in a table with a single column. */
  const hasWholeRows = ref(false)
  const selectedPlaces = computed(() => ({
    first: hasWholeRows.value ? 0 : Math.min(anchorPlace.value, activePlace.value),
    last: hasWholeRows.value ? lastPlace() : Math.max(anchorPlace.value, activePlace.value),
  }))

  /** The key from which the next move begins. It outlasts the selection, which a deletion or closing the details ends. */
  const lastId = ref<string>()
  watch(rows.activeId, (id) => (lastId.value = id ?? lastId.value), { immediate: true, flush: 'sync' })
  /** Whether the selection has ended at a row that has left the list, as after its deletion. */
  const isBetweenRows = computed(
    () =>
      lastId.value !== undefined && rows.activeId.value === undefined && !lines().some(({ id }) => id === lastId.value),
  )

  /** The move that has met a gap, and the row at which the cursor waits. */
  const waitingMove = shallowRef<Move & { readonly gap: AwaitedGap; readonly reachedId: string | undefined }>()
  /** Whether the row that the user means is not in the list. */
  const lacksRow = computed(
    () =>
      waitingMove.value !== undefined ||
      (rows.activeId.value !== undefined && (activeIndex.value < 0 || options.isListAwaited())),
  )

  /** The changes of the selected columns that wait for the list, because the columns come with it. */
  const columnChanges: Array<() => void> = []
  const changeColumns = (change: () => void) => void (options.isListAwaited() ? columnChanges.push(change) : change())

  function moveToColumn(place: number, isExtending = false): void {
    if (isExtending && place === activePlace.value && hasWholeRows.value) return
    activePlace.value = clamp(place, 0, lastPlace())
    if (!isExtending) anchorPlace.value = activePlace.value
    hasWholeRows.value = Math.abs(activePlace.value - anchorPlace.value) === Math.max(1, lastPlace())
  }

  function moveTo(index: number, place: number): void {
    const line = lines()[index]
    if (line?.kind !== 'row') return
    stopWaiting()
    moveToColumn(place)
    select(new Set([line.id]))
  }

  const selectAllColumns = () => changeColumns(() => (hasWholeRows.value = true))

  const selectAll = () => void carryOut({ ...currentMove(), selectsAll: true })

  /** Returns the index of the last line that `count` rows from a key reach, or -1, and the gap that stops the move. */
  function follow(fromId: string | undefined, count: number): { readonly index: number; readonly gap?: AwaitedGap } {
    if (options.isListAwaited()) return { index: -1, gap: WHOLE_LIST }
    if (count === Infinity) return follow(AFTER_ALL, -1)
    if (count === -Infinity) return follow(BEFORE_ALL, 1)
    // Without a cursor, the first Down or Up selects the first row.
    if (fromId === undefined) return follow(BEFORE_ALL, Math.max(1, count))
    const all = lines()
    const direction = Math.sign(count)
    const gaps = options.gaps().filter(({ isPassable }) => !isPassable)
    const gap =
      direction > 0
        ? gaps.find(({ end }) => end === undefined || end > fromId)
        : gaps.findLast(({ start }) => start < fromId)
    const isBeyond = (id: string, bound: string) => (direction > 0 ? id > bound : id < bound)
    let index = -1
    let remaining = Math.abs(count)
    for (let at = direction > 0 ? 0 : all.length - 1; remaining > 0 && all[at] !== undefined; at += direction) {
      const { kind, id } = all[at] as ListLine
      if (kind !== 'row' || !isBeyond(id, fromId)) continue
      if (gap !== undefined && isBeyond(id, gap.start)) break
      index = at
      remaining -= 1
    }
    if (remaining > 0 && gap !== undefined) return { index, gap: { ...gap, needs: direction > 0 ? 'first' : 'last' } }
    // At the end of the list, a cursor whose row is gone takes the nearest one.
    const indexOfStart = all.findIndex(({ id }) => id === fromId)
    return { index: index >= 0 ? index : indexOfStart >= 0 || count === 0 ? indexOfStart : edgeRow(direction) }
  }

  const edgeRow = (direction: number) =>
    lines()[direction > 0 ? 'findLastIndex' : 'findIndex'](({ kind }) => kind === 'row')

  function gapBetween(...ids: readonly [string, string]): AwaitedGap | undefined {
    if (options.isListAwaited()) return WHOLE_LIST
    const [low = '', high = ''] = ids.toSorted()
    const gap = options.gaps().find(({ start, end }) => start < high && (end === undefined || end > low))
    return gap && { ...gap, needs: 'all' }
  }

  /** Takes the steps of a move until one meets a gap. */
  function walk({ fromId, anchorId: firstAnchorId, steps }: Move) {
    let id = fromId
    let anchorId = firstAnchorId
    let index = -1
    for (const { rows: count, isExtending } of steps) {
      const reached = follow(id, count)
      if (reached.index >= 0) index = reached.index
      id = lines()[index]?.id ?? id
      anchorId = isExtending ? (anchorId ?? id) : id
      if (reached.gap !== undefined) return { index, anchorId, gap: reached.gap }
    }
    return { index, anchorId, gap: undefined }
  }

  /** Makes as much of a move as the listed rows allow. Returns the index of its last line, or -1 if it has to wait. */
  function carryOut(move: Move): number {
    const { index, anchorId, gap: gapOnWay } = walk(move)
    const id = lines()[index]?.id
    const isRange = id !== undefined && anchorId !== undefined && anchorId !== id
    const gapInside = move.selectsAll
      ? gapBetween(BEFORE_ALL, AFTER_ALL)
      : isRange
        ? gapBetween(anchorId, id)
        : undefined
    const gap = gapOnWay ?? gapInside
    const reachedId = (gapInside === undefined ? id : undefined) ?? rows.activeId.value
    const isStillWaiting =
      gap !== undefined && waitingMove.value !== undefined && reachedId === waitingMove.value.reachedId
    if (gapInside === undefined && !isStillWaiting) {
      const anchorIndex = lines().findIndex((line) => line.id === anchorId)
      if (move.selectsAll) {
        selectAllColumns()
        rows.markAll()
      } else if (id !== undefined && move.steps.at(-1)?.isExtending !== true) select(new Set([id]))
      else if (id !== undefined && (index !== activeIndex.value || anchorId !== rows.anchorId.value))
        rows.extendTo(index, anchorIndex)
      if (!move.selectsAll) options.onMove(index)
    }
    waitingMove.value = gap && { ...move, gap, reachedId }
    return gap === undefined ? index : -1
  }
  watch([options.isFormOpen, lines, options.gaps, options.isListAwaited], ([isFormOpen], [wasFormOpen]) => {
    if (!options.isListAwaited()) for (const change of columnChanges.splice(0)) change()
    const move = waitingMove.value
    if (move === undefined || isFormOpen) return
    const selectsSeveral = move.selectsAll === true || move.steps.at(-1)?.isExtending === true
    if (!wasFormOpen || !selectsSeveral) return void carryOut(move)
    // Opening the form would have ended that selection.
    stopWaiting()
    select(new Set())
  })
  watch(rows.activeId, (id) => waitingMove.value && id !== waitingMove.value.reachedId && stopWaiting())

  function stopWaiting(): void {
    waitingMove.value = undefined
    columnChanges.length = 0
  }

  const currentMove = (): Move =>
    waitingMove.value ?? { fromId: lastId.value, anchorId: rows.anchorId.value, steps: [] }

  /**
   * Moves by a number of rows and of columns. An infinite number reaches the first or the last one.
   * @returns the index of the row's line, or -1 if it is not listed yet
   */
  function moveBy(count: number, columns = 0, isExtending = false): number {
    changeColumns(() => moveToColumn(activePlace.value + columns, isExtending))
    const { fromId, anchorId, steps } = currentMove()
    const step = { rows: count, isExtending }
    // A jump to the first or the last row need not wait for the steps before it.
    return carryOut({ fromId, anchorId, steps: Number.isFinite(count) || isExtending ? [...steps, step] : [step] })
  }

  /** Moves as a navigation key asks, and returns whether it is one. */
  function moveByKey({ key, shiftKey, ctrlKey, metaKey }: KeyboardEvent): boolean {
    const step = ctrlKey || metaKey ? Infinity : 1
    const page = pageSize()
    const toCorner = step === Infinity ? step : 0
    const down = { ArrowDown: step, ArrowUp: -step, PageDown: page, PageUp: -page, End: toCorner, Home: -toCorner }[key]
    const right = { ArrowRight: step, ArrowLeft: -step, End: Infinity, Home: -Infinity }[key]
    if (down === undefined && right === undefined) return false
    moveBy(down ?? 0, right, shiftKey)
    return true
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
    moveToColumn(pressed.place)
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
    if (event.shiftKey) {
      moveToColumn(placeOf(event), true)
      carryOut({ fromId: line.id, anchorId: rows.anchorId.value, steps: [{ rows: 0, isExtending: true }] })
    } else if (isPlain(event)) moveTo(index, placeOf(event))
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
    activeId: rows.activeId,
    waitingMove,
    lacksRow,
    isBetweenRows,
    stopWaiting,
    moveToColumn,
    moveBy,
    moveByKey,
    selectAllColumns,
    selectAll,
    pointer,
  }
}
