import { useI18n } from 'vue-i18n'
import { compareBytes, noBytes } from '#base/bytes/bytes'
import type { RowValue } from '#database/model/rows/cells'
import type { RowColumn } from '#database/model/rows/row-columns'
import { useStepRequests } from '#renderer/parts/requests/step-request'
import { keyName } from '#renderer/parts/tables/key-ranges'
import { rawKey, useRowStore, type SeenValue } from '#renderer/parts/tables/row-store'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useHostNowMs } from '#renderer/services/host-age'
import type { ExpiryOptions } from '#tools/inspection/keys/keyspace'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { CellValues } from '../grid/grid-columns'
import { remainingRows, type ChangeFailure, type PendingChange } from '../pending-changes'
import { previewOfTyped } from '../values/value-preview'
import { missingRowError, type QueuedChange, type RowChange, type RowChanges } from './row-changes'
import { conflictOf, type WriteConflict } from './write-conflict'

/** Valid values that the user has typed for one row, in a cell or in the form. */
export interface RowWrite {
  /** The row as the user saw it. For a new row, it only has the key. */
  readonly pair: PairView
  /** The columns of the row's table, or undefined if the row is written as bytes. */
  readonly columns: readonly RowColumn[] | undefined
  readonly cells: CellValues
  /** Returns the value that the row must still have. For a new row, that is none. */
  readonly seen: SeenValue
  readonly isNew?: boolean
  /** Whether the user has typed over a value that was not shown yet. The user then has to confirm the write. */
  readonly isBlind?: boolean
  /** Whether the user wants to add the row again, which has been deleted. */
  readonly isDeleted?: boolean
  /** Whether an earlier attempt may have added the row without an answer. */
  readonly isRetry?: boolean
  readonly expiry?: ExpiryOptions
  /** Receives the trace of the write, which then pauses at each stage. */
  readonly onTrace?: ((trace: string) => Promise<void>) | undefined
}

interface Outcome {
  readonly change?: RowChange
  readonly failure?: Omit<ChangeFailure, 'title'>
}

/** Returns the cells of a change that no later change has saved, or undefined if nothing of it is left. */
const remainingCells = (change: PendingChange) => remainingRows(change)[0]?.cells
const valuesOf = ({ columns = [], cells }: RowWrite) =>
  columns.map((_, index) => cells.get(index) as RowValue | undefined)

/** Returns a function that queues a compare-and-set of a row. The change is pending until that has succeeded. */
export function useRowWrite(changes: RowChanges): (edit: RowWrite) => void {
  const { t } = useI18n()
  const client = useApiClient()
  const rowStore = useRowStore()
  const rowsStore = useRowsStore()
  const stepRequests = useStepRequests()
  const { reportRowLosses } = useLossNotice()
  const nowMs = useHostNowMs()

  /** Returns the pair to write. A new row takes the key of a stored one that differs only in its encoding. */
  async function encode(edit: RowWrite, seen: Uint8Array | undefined) {
    const { key, row } = edit.pair
    const request = { tableId: row?.tableId ?? 0, cells: valuesOf(edit) }
    if (edit.columns === undefined) return { key, value: (edit.cells.get('value') ?? seen ?? noBytes) as Uint8Array }
    if (edit.isNew) return client.keyspace.encodeRow.query(request)
    if (seen === undefined) return { key, value: noBytes }
    return client.keyspace.encodeRow.query({ ...request, replaced: { key: key.bytes, value: seen } })
  }

  function expiryOf({ pair: { expiresAtMs = 0 }, expiry = {}, isDeleted }: RowWrite): ExpiryOptions {
    // A deleted row has no stored expiry to keep.
    return isDeleted && expiry.timeToLiveMs === undefined && expiresAtMs > nowMs.value ? { expiresAtMs } : expiry
  }

  const failedWith = (thrown: unknown, edit: RowWrite, pending: PendingChange): Outcome => ({
    failure: { error: toApiError(thrown), retry: () => enqueue({ ...edit, isRetry: true }, pending) },
  })

  /** Writes the row, and returns the change, or the conflict that prevents it. @throws API errors */
  async function write(typed: RowWrite, pending: PendingChange): Promise<Outcome> {
    const cells = remainingCells(pending)
    if (cells === undefined) return {}
    const edit = { ...typed, cells }
    const { pair, columns, isNew = false, onTrace } = edit
    const seen = edit.isBlind ? undefined : await edit.seen()
    const isOutdated = seen === undefined && !isNew
    const { key, value: mine } = await encode(edit, seen)
    const before = edit.isDeleted ? undefined : seen
    const expiry = expiryOf(edit)
    const changesExpiry = before !== undefined && expiry.timeToLiveMs !== undefined
    const earlierExpiry = changesExpiry ? await client.keyspace.expiry.query({ key: rawKey(key.bytes) }) : undefined
    const change = {
      key,
      putBack: () => rowStore.revert(key.bytes, mine, before, earlierExpiry),
      isAddition: before === undefined,
      losesExpiry: changesExpiry && earlierExpiry === undefined,
    }
    const send = async () => {
      if (onTrace === undefined) return rowStore.replace(key.bytes, before, mine, expiry)
      const trace = await stepRequests.replace(rawKey(key.bytes), before, mine, expiry)
      if (trace !== undefined) await onTrace(trace)
      return trace !== undefined
    }
    try {
      if (isOutdated) await rowStore.reread(key.bytes)
      else if (await send()) {
        reportRowLosses(columns ?? [], [valuesOf(edit)])
        return onTrace === undefined ? { change } : {}
      }
    } catch (thrown) {
      if (toApiError(thrown).code !== 'CLIENT_OUTCOME_UNKNOWN') throw thrown
      return { ...failedWith(thrown, typed, pending), change: { ...change, isUnconfirmed: true } }
    }
    const present = await rowStore.readStoredValue(rawKey(key.bytes))
    // An earlier attempt can have succeeded without an answer.
    const isWritten = present.value !== undefined && compareBytes(present.value, mine) === 0
    if (isWritten && (!isNew || edit.isRetry)) return isOutdated ? {} : { change }
    const base = present.value ?? seen
    if (base === undefined && !isNew) throw missingRowError(pair)
    const isDeleted = present.value === undefined
    const again = { ...typed, seen: rowStore.see({ ...pair, key }, base), isDeleted, isBlind: false }
    const shown = isNew || edit.isBlind ? undefined : { value: pair.value, row: pair.row }
    function conflict(): WriteConflict {
      // The user can edit the stored row while the conflict is shown.
      const { value, row } = (isDeleted ? undefined : rowsStore.find(key.bytes)) ?? present
      const found = conflictOf({
        before: shown,
        present: { value, row },
        mine,
        columns,
        cells: remainingCells(pending) ?? new Map(),
      })
      return edit.isBlind && !isDeleted ? { ...found, kind: 'unread' } : found
    }
    return { failure: { conflict, retry: () => enqueue(again, pending) } }
  }

  function describe(
    { pair, columns, isNew }: RowWrite,
    pending: PendingChange,
  ): Pick<ChangeFailure, 'title' | 'values'> {
    function title(): string {
      const key = keyName(pair.key)
      const [source, ...others] = remainingCells(pending)?.keys() ?? []
      const column = typeof source === 'number' ? columns?.[source]?.name : t('data.grid.value')
      const isOneCell = !isNew && source !== undefined && others.length === 0
      return isOneCell ? t('data.grid.field', { column, key }) : t('data.grid.row', { key })
    }
    return { title, values: () => previewOfTyped(remainingCells(pending)?.values() ?? []) }
  }

  function enqueue(edit: RowWrite, retried?: PendingChange): void {
    const { pair, cells, isNew, isDeleted } = edit
    const isAddition = isNew || isDeleted
    async function work({ fail, pending }: QueuedChange): Promise<readonly RowChange[]> {
      const { change, failure } = await write(edit, pending).catch((thrown: unknown) =>
        failedWith(thrown, edit, pending),
      )
      if (failure !== undefined) fail({ ...describe(edit, pending), ...failure })
      return change === undefined ? [] : [change]
    }
    void changes.enqueue([{ key: pair.key, cells, whole: isAddition ? pair : undefined, isAddition }], work, retried)
  }

  return enqueue
}
