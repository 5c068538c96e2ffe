import { defineStore } from 'pinia'
import { shallowRef, watch } from 'vue'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { isUnreadable } from '#database/model/rows/cells'
import { useApiClient } from '#renderer/services/connection/api-client'
import { LatestRequest } from '#renderer/services/connection/latest-request'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { KeyPlace } from '#tools/inspection/engines/engine'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { KeyInput, RestoreView, ExpiryOptions } from '#tools/inspection/keys/keyspace'
import type { RowView } from '#tools/inspection/keys/row-view'
import { useRowsStore } from './rows-store'

/** The row that the user has selected on the Data screen. */
export interface ShownRow {
  readonly key: KeyView
  /** The value, or its beginning; undefined if the key does not exist. */
  readonly value: Uint8Array | undefined
  /** The length of the whole value. */
  readonly valueBytes: number
  /** The decoded columns, or undefined for a plain key-value pair. */
  readonly row?: RowView | undefined
  /** The wall time in ms at which the row expires: null if it never does, and undefined if that is not known. */
  readonly expiresAtMs: number | null | undefined
  /** Whether a transaction has locked the row. */
  readonly isLocked?: boolean | undefined
}

/** A compare-and-set write of one row. */
export interface RowWrite extends ExpiryOptions {
  readonly value: Uint8Array
  /** The value that the user has seen, or undefined for a missing row. If the stored value differs, nothing is written. */
  readonly expected: Uint8Array | undefined
}

/** The currently stored value of a row. `value` is undefined if the row does not exist. */
export interface StoredValue {
  readonly value: Uint8Array | undefined
  readonly row: RowView | undefined
}

/** Whether a row's value and all its columns are loaded without truncation. */
export const isFullyLoaded = ({ value, valueBytes, row }: Pick<ShownRow, 'value' | 'valueBytes' | 'row'>): boolean =>
  value?.length === valueBytes && (row?.shortened.length ?? 0) === 0

/** Whether a row can be edited by column. Unreadable parts would be lost. */
export const hasOnlyReadableCells = (row: RowView | undefined): boolean =>
  row?.unread.length === 0 && !row.cells.some(isUnreadable)

/** Wraps the bytes of a full key as an input for the API. */
export const rawKey = (key: Uint8Array): KeyInput => ({ kind: 'raw', hex: bytesToHex(key) })

/** The store of the selected row. Its writes update the list of rows too, and throw API errors. */
export const useRowStore = defineStore('row', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const rowList = useRowsStore()
  const selectedRow = shallowRef<ShownRow>()
  /** The row's location in each store's engine, by store id. It is undefined for a store that does not report one. */
  const locationsByStore = shallowRef<ReadonlyMap<number, KeyPlace | undefined>>(new Map())
  const latestRequest = new LatestRequest()
  const { error, isLoading } = latestRequest
  const latestLocationRequest = new LatestRequest()

  const selectedKeyHex = () => selectedRow.value && bytesToHex(selectedRow.value.key.bytes)
  const isSelected = (key: Uint8Array) =>
    selectedRow.value !== undefined && compareBytes(selectedRow.value.key.bytes, key) === 0

  let pendingSelection = Promise.resolve()

  /** Selects a row and reads it. Long values are truncated; see {@link loadFullValue}. */
  function show(key: Uint8Array): Promise<void> {
    pendingSelection = selectAndRead(key)
    return pendingSelection
  }

  async function selectAndRead(key: Uint8Array): Promise<void> {
    if (!isSelected(key)) {
      const listedRow = rowList.find(key)
      selectedRow.value = listedRow && { ...listedRow, expiresAtMs: undefined }
      locationsByStore.value = new Map()
    }
    await latestRequest.load(readRow(key), (row) => {
      selectedRow.value = row
    })
  }

  /** Reads a row, and updates it in the list too. */
  async function readRow(key: Uint8Array): Promise<ShownRow> {
    const range = { from: key, rangeStart: key, rangeEnd: keyAfter(key) }
    const [page, expiresAtMs] = await Promise.all([
      client.keyspace.page.query({ ...range, limit: 1 }),
      client.keyspace.expiry.query({ key: rawKey(key) }),
    ])
    rowList.addTables(page.tables)
    const row = page.pairs[0]
    const keyView = row?.key ?? (await client.keyspace.resolve.query({ key: rawKey(key) }))
    if (row === undefined) rowList.remove(key)
    else rowList.upsertRow(row)
    return {
      key: keyView,
      value: row?.value,
      valueBytes: row?.valueBytes ?? 0,
      row: row?.row,
      expiresAtMs: row && expiresAtMs,
      isLocked: row?.isLocked,
    }
  }

  /** Loads the full value of the selected row. Returns undefined if there is no value or the call failed. */
  async function loadFullValue(): Promise<Uint8Array | undefined> {
    const requestedKey = selectedRow.value?.key.bytes
    // Wait for the first read, which also fetches the row's expiry.
    await pendingSelection
    const currentRow = selectedRow.value
    if (currentRow === undefined || requestedKey === undefined || !isSelected(requestedKey)) return undefined
    if (isFullyLoaded(currentRow)) return currentRow.value
    const request = client.keyspace.value.query({ key: rawKey(currentRow.key.bytes) })
    await latestRequest.load(request, ({ key, value, row }) => {
      selectedRow.value = { ...currentRow, key, value, valueBytes: value?.length ?? 0, row }
    })
    return request.then(
      ({ value }) => value,
      () => undefined,
    )
  }

  /** Asks each store where its raw engine keeps a key. */
  async function locate(key: Uint8Array, storeIds: readonly number[]): Promise<void> {
    const isLatest = latestLocationRequest.begin()
    const locations = await Promise.all(
      storeIds.map(async (nodeId) => {
        try {
          const location = await client.inspection.locate.query({ nodeId, key: rawKey(key) })
          return [nodeId, location.places.find(({ value }) => value !== undefined)] as const
        } catch {
          // The store is down, or cannot report the location.
          return [nodeId, undefined] as const
        }
      }),
    )
    if (isLatest()) locationsByStore.value = new Map(locations)
  }

  /** Selects a row that was changed, unless the user has selected another one meanwhile. */
  async function showChanged(key: Uint8Array, previousKeyHex: string | undefined): Promise<void> {
    if (selectedKeyHex() === previousKeyHex) await show(key)
    // The change itself has succeeded.
    else await readRow(key).catch(() => undefined)
  }

  /** Writes a row if it still has the expected value. Otherwise, `present` in the result has the value that is stored. */
  async function write(
    input: KeyInput,
    rowWrite: RowWrite,
  ): Promise<{ readonly key: KeyView; readonly present?: StoredValue | undefined }> {
    const previousKeyHex = selectedKeyHex()
    const view = await client.keyspace.resolve.query({ key: input })
    const key = rawKey(view.bytes)
    const { isSet } = await client.keyspace.compareAndSet.mutate({ key, ...rowWrite })
    const present = isSet ? undefined : await readStoredValue(key)
    await showChanged(view.bytes, previousKeyHex)
    return { key: view, present }
  }

  async function readStoredValue(key: KeyInput): Promise<StoredValue> {
    const { value, row } = await client.keyspace.value.query({ key })
    return { value, row }
  }

  /** Reads a row after a change. It ignores a failure, because the change itself has succeeded. */
  const reread = (key: Uint8Array) => (isSelected(key) ? show(key) : readRow(key).catch(() => undefined))

  /** Undoes a write, unless the row has changed since. */
  async function revert(key: Uint8Array, written: Uint8Array, before: Uint8Array): Promise<'restored' | 'changed'> {
    const { isSet } = await client.keyspace.compareAndSet.mutate({ key: rawKey(key), expected: written, value: before })
    await reread(key)
    return isSet ? 'restored' : 'changed'
  }

  /** Deletes a row. The returned `putBack` undoes that, unless the row has since been written or has expired. */
  async function remove(key: Uint8Array) {
    const { timestamp, copy } = await client.keyspace.delete.mutate({ key: rawKey(key) })
    rowList.remove(key)
    if (isSelected(key)) clear()
    const restore = async (): Promise<RestoreView> => {
      if (copy === undefined) return client.keyspace.restore.mutate({ key: rawKey(key), deletedAt: timestamp })
      const { isSet } = await client.keyspace.compareAndSet.mutate({ key: rawKey(key), value: copy })
      return { result: isSet ? 'restored' : 'rewritten' }
    }
    const putBack = async () => {
      const { result } = await restore()
      await reread(key)
      return result
    }
    return { putBack, losesExpiry: copy !== undefined }
  }

  function clear(): void {
    latestRequest.reset()
    latestLocationRequest.reset()
    selectedRow.value = undefined
    error.value = undefined
    isLoading.value = false
    locationsByStore.value = new Map()
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  return {
    selectedRow,
    error,
    isLoading,
    locationsByStore,
    show,
    loadFullValue,
    readStoredValue,
    locate,
    write,
    revert,
    remove,
    clear,
  }
})
