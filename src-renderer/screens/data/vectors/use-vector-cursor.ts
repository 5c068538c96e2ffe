import { computed, shallowRef, watch } from 'vue'
import { useStrayKeys } from '../grid/use-stray-keys'
import { useVectorAddress } from './vector-address'
import { useVectorRowsStore } from './vector-rows-store'

interface CursorOptions {
  readonly tableId: number
  /** The id at which the user wants the list to begin. */
  readonly startId: () => bigint | undefined
  readonly canWrite: () => boolean
  readonly pageSize: () => number
  /** Scrolls to a row of the list. */
  readonly reveal: (index: number) => void
}

/**
 * Moves the selection of a vector table by keyboard. A move to a row that is not listed yet waits for it, because stopping
 * at the last listed row would make the row of the next command depend on the cluster's speed.
 */
export function useVectorCursor({ tableId, startId, canWrite, pageSize, reveal }: CursorOptions) {
  const vectorRows = useVectorRowsStore()
  const { selectedId, select } = useVectorAddress()
  const stray = useStrayKeys(() => tableId)
  /** The moves that wait for rows, in rows downwards. */
  const steps = shallowRef<readonly number[]>([])
  const isWaiting = computed(() => steps.value.length > 0)
  /** The row that was selected last. After a deletion, moves begin where it was. */
  const cursorId = computed<bigint>((lastId = 0n) => selectedId.value ?? lastId)

  /** Returns the index to which the moves lead, or undefined if they need more rows. */
  function targetIndex(): number | undefined {
    const { rows = [], nextPageId } = vectorRows
    if (nextPageId !== undefined && cursorId.value >= nextPageId && steps.value[0] !== -Infinity) return undefined
    const above = rows.findLastIndex(({ id }) => id <= cursorId.value)
    let index = rows[above]?.id === cursorId.value ? above : above + 0.5
    for (const step of steps.value) {
      index = (step > 0 ? Math.floor(index) : Math.ceil(index)) + step
      if (index >= rows.length && nextPageId !== undefined) return undefined
      index = Math.max(0, Math.min(rows.length - 1, index))
    }
    return index
  }

  function advance(): void {
    if (!isWaiting.value || vectorRows.listStartId !== startId()) return
    const index = targetIndex()
    if (index === undefined) return void (vectorRows.listError ?? vectorRows.loadNextPage())
    steps.value = []
    reveal(index)
    void select(vectorRows.rows?.[index]?.id)
  }

  function moveBy(step: number): void {
    steps.value = Number.isFinite(step) ? [...steps.value, step] : [step]
    advance()
  }

  function stopWaiting(): void {
    steps.value = []
    stray.end()
  }

  watch([() => vectorRows.rows, () => vectorRows.isListLoading], advance)
  watch([cursorId, startId, () => vectorRows.formMode], stopWaiting)
  watch(
    selectedId,
    (selected) => {
      const index = vectorRows.rows?.findIndex(({ id }) => id === selected) ?? -1
      if (index >= 0) reveal(index)
    },
    { flush: 'post' },
  )

  /**
   * Keeps a key that was meant for the awaited row as an unsaved change, and returns whether it has. Escape does not end
   * that, because it would not bring the selection back on a quick cluster.
   */
  function keepKey({ key, ctrlKey, metaKey }: KeyboardEvent): boolean {
    const isShortcut = ctrlKey || metaKey
    if (!isShortcut && /^.$/u.test(key)) stray.add(key)
    else if ((isShortcut ? /^[aeiz]$/i : /^(?:Enter|F2|Delete|Backspace|Tab)$/).test(key)) stray.addKey(key)
    else if (stray.isActive.value && /^(?:Arrow|Page|Home|End|Escape)/.test(key)) stray.addKey(key)
    else return false
    steps.value = []
    return true
  }

  /** Handles a key of the list, and returns whether it has. */
  function takeKey(event: KeyboardEvent): boolean {
    // After Escape, no form would be open, so these keys reach the same row from anywhere.
    if (stray.followsEscape() && /^(?:Home|End)$/.test(event.key)) stray.end()
    if (canWrite() && (isWaiting.value || stray.isActive.value) && keepKey(event)) return true
    const page = pageSize()
    const stepsByKey: Readonly<Record<string, number>> = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: page,
      PageUp: -page,
      End: Infinity,
      Home: -Infinity,
    }
    const step = stepsByKey[event.key]
    if (step === undefined || event.altKey) return false
    moveBy(step)
    return true
  }

  return { isWaiting, moveBy, stopWaiting, takeKey }
}
