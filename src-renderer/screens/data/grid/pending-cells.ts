import { computed, shallowReactive, watch } from 'vue'
import { bytesToHex } from '#base/bytes/hex'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { Cell } from '#database/model/rows/cells'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { askBeforeLeavingCluster } from '#renderer/ui/fields/unsaved-input'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { WriteConflict } from '../rows/write-conflict'
import type { ListColumn } from './grid-columns'

/** The reason why a typed value was not saved. */
export interface CellFailure {
  readonly error?: SerializedSandboxError
  readonly conflict?: WriteConflict
  /** Writes the value again. After a conflict, it overwrites the stored one. */
  readonly retry: () => void
}

/** A value that the user has entered in a cell, and that is not saved yet. */
export interface PendingCell {
  readonly key: KeyView
  readonly column: ListColumn
  /** The value of a column, or the bytes of a pair's value. */
  readonly value: Cell
  readonly failure?: CellFailure
}

export type PendingCells = ReturnType<typeof usePendingCells>

/** Keeps the latest unsaved value of each cell, in all tables. */
export function usePendingCells() {
  const session = useSessionStore()
  const cells = shallowReactive(new Map<string, PendingCell>())
  const idOf = (key: KeyView, source: ListColumn['source']) => `${bytesToHex(key.bytes)} ${source}`
  const at = (key: KeyView, source: ListColumn['source']) =>
    cells.size === 0 ? undefined : cells.get(idOf(key, source))
  watch(
    () => session.generation,
    () => cells.clear(),
  )
  askBeforeLeavingCluster(
    () => cells.size > 0,
    () => cells.clear(),
  )

  /** Removes a cell, or marks it as failed. It does nothing if the user has entered another value since. */
  function settle(cell: PendingCell, failure?: CellFailure): void {
    const id = idOf(cell.key, cell.column.source)
    if (cells.get(id) !== cell) return
    if (failure === undefined) cells.delete(id)
    else cells.set(id, { ...cell, failure })
  }

  /** Returns a row as the grid shows it, with its pending values. */
  function applyTo(pair: PairView): PairView {
    const { key, row } = pair
    if (cells.size === 0) return pair
    if (row === undefined) {
      const value = at(key, 'value')?.value
      return value instanceof Uint8Array ? { ...pair, value, valueBytes: value.length } : pair
    }
    const pending = row.cells.map((_, index) => at(key, index))
    const values = row.cells.map((stored, index) => (pending[index] ? pending[index].value : stored))
    return { ...pair, row: { ...row, cells: values, shortened: row.shortened.filter((index) => !pending[index]) } }
  }

  return {
    at,
    add: (cell: PendingCell) => void cells.set(idOf(cell.key, cell.column.source), cell),
    settle,
    applyTo,
    failed: computed(() => [...cells.values()].filter(({ failure }) => failure !== undefined)),
  }
}
