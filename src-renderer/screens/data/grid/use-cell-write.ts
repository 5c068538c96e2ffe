import { useI18n } from 'vue-i18n'
import { compareBytes, noBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Cell, RowValue } from '#database/model/rows/cells'
import type { RowColumn } from '#database/model/rows/row-columns'
import { text } from '#renderer/locales/text'
import { inputOfCell, type CellInput } from '#renderer/parts/tables/cell-input'
import { rawKey, useRowStore, type SeenValue } from '#renderer/parts/tables/row-store'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useHostNowMs } from '#renderer/services/host-age'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowChange, RowChanges } from '../rows/row-changes'
import { conflictOf } from '../rows/write-conflict'
import type { ListColumn } from './grid-columns'
import type { CellFailure } from './pending-cells'

/** A valid value with the row and the column in which it was typed. */
interface CellWrite {
  readonly pair: PairView
  readonly column: ListColumn
  readonly input: CellInput
  readonly seen: SeenValue
  readonly value: Cell
  /** The columns of the row's table, or undefined for a pair. */
  readonly columns: readonly RowColumn[] | undefined
  /** Whether the user wants to add the row again, which has been deleted. */
  readonly isAddition?: boolean
}

/** Returns a function that queues a compare-and-set of a cell's row. The cell is pending until that has succeeded. */
export function useCellWrite(changes: RowChanges) {
  const { t } = useI18n()
  const client = useApiClient()
  const rowStore = useRowStore()
  const { reportRowLosses } = useLossNotice()
  const nowMs = useHostNowMs()

  async function encode({ pair, column, columns, value }: CellWrite, before: Uint8Array): Promise<Uint8Array> {
    if (value instanceof Uint8Array) return value
    const cells = (columns ?? []).map((_, index) => (index === column.source ? (value as RowValue) : undefined))
    const replaced = { key: pair.key.bytes, value: before }
    return (await client.keyspace.encodeRow.query({ tableId: pair.row?.tableId ?? 0, cells, replaced })).value
  }

  /** Writes the cell, and returns the change, or the conflict that prevents it. @throws API errors */
  async function write(edited: CellWrite): Promise<{ readonly change?: RowChange; readonly failure?: CellFailure }> {
    const { pair, column, columns, input, isAddition = false } = edited
    const key = pair.key.bytes
    const seen = await edited.seen()
    const mine = seen === undefined && pair.row !== undefined ? noBytes : await encode(edited, seen ?? noBytes)
    const before = isAddition ? undefined : seen
    // A deleted row has no stored expiry to keep.
    const { expiresAtMs = 0 } = pair
    const expiry = isAddition && expiresAtMs > nowMs.value ? { expiresAtMs } : {}
    const change = { key: pair.key, putBack: () => rowStore.revert(key, mine, before), isAddition }
    if (seen === undefined) await rowStore.reread(key)
    else if (await rowStore.replace(key, before, mine, expiry)) {
      const definition = columns?.filter((_, index) => index === column.source) ?? []
      reportRowLosses(definition, [[edited.value as RowValue]])
      return { change }
    }
    const present = await rowStore.readStoredValue(rawKey(key))
    // An earlier attempt can have succeeded without an answer.
    if (present.value !== undefined && compareBytes(present.value, mine) === 0)
      return seen === undefined ? {} : { change }
    const base = present.value ?? seen
    if (base === undefined) throw new SandboxError('CLIENT_NOT_FOUND', text('data.noSuchKey'))
    const inputs = present.row?.cells.map((stored, index) => (index === column.source ? input : inputOfCell(stored)))
    const again = { ...edited, seen: rowStore.see(pair, base), isAddition: present.value === undefined }
    const conflict = conflictOf({ before: { value: pair.value, row: pair.row }, present, mine, columns, inputs })
    return { failure: { conflict, retry: () => enqueue(again) } }
  }

  function enqueue(edited: CellWrite): void {
    const cell = { key: edited.pair.key, column: edited.column, value: edited.value }
    changes.pending.add(cell)
    void changes.enqueue(async (table) => {
      const { change, failure } = await write(edited).catch((thrown: unknown) => ({
        change: undefined,
        failure: { error: toApiError(thrown), retry: () => enqueue(edited) },
      }))
      changes.pending.settle(cell, failure)
      if (failure !== undefined && !table.isShown())
        table.notify({ kind: 'reason', isProblem: true, title: t('data.grid.edit'), text: t('data.grid.notSaved') })
      return change === undefined ? [] : [change]
    })
  }

  return enqueue
}
