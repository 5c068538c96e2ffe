import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import { bytesToHex } from '#base/bytes/hex'
import { isUnreadable } from '#database/model/rows/cells'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useHostNowMs } from '#renderer/services/host-age'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { KeyInput, ExpiryOptions } from '#tools/inspection/keys/keyspace'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable, RowView } from '#tools/inspection/keys/row-view'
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

/** The selected row, with what its read has found for the list of rows. */
interface RowRead {
  readonly shown: ShownRow
  readonly pair?: PairView | undefined
  readonly tables?: readonly RowTable[]
}

/** A row that the list shows while its addition is pending. */
export interface UnsavedPair extends PairView {
  readonly isUnsaved: true
}

/** The currently stored value of a row. `value` is undefined if the row does not exist. */
export interface StoredValue {
  readonly value: Uint8Array | undefined
  readonly row: RowView | undefined
}

/** Resolves to the whole value on which a queued write is based, or to undefined if the row is known to have changed. */
export type SeenValue = () => Promise<Uint8Array | undefined>

/** Whether a row's value and all its columns are loaded without truncation. */
export const isFullyLoaded = ({ value, valueBytes, row }: Pick<ShownRow, 'value' | 'valueBytes' | 'row'>): boolean =>
  value?.length === valueBytes && (row?.shortened.length ?? 0) === 0

/**
 * Whether the result of `wholeValueOf` is the value that the list shows. A shortened value is read again, so a
 * compare-and-set would not notice a change since the listing.
 */
const isAsListed = ({ value }: StoredValue, pair: PairView): boolean =>
  isFullyLoaded(pair) || (value !== undefined && crc32c(value) === pair.checksum)

/** Whether a row can be edited by column. Unreadable parts would be lost. */
export const hasOnlyReadableCells = (row: RowView | undefined): boolean =>
  row?.unread.length === 0 && !row.cells.some(isUnreadable)

/** Wraps the bytes of a full key as an input for the API. */
export const rawKey = (key: Uint8Array): KeyInput => ({ kind: 'raw', hex: bytesToHex(key) })

/** The store of the selected row. Its writes update the list of rows too, and throw API errors. */
export const useRowStore = defineStore('row', () => {
  const client = useApiClient()
  const rowList = useRowsStore()
  const nowMs = useHostNowMs()
  const session = useSessionStore()
  /** The value that the user last wrote to each row, by its key in hex. */
  const ownValues = new Map<string, { readonly value: Uint8Array | undefined }>()
  watch(
    () => session.generation,
    () => ownValues.clear(),
  )
  const selectedKey = shallowRef<Uint8Array>()
  let selectionChanges = 0
  const rowQuery = useCustomQuery(['keyspace.page', 'keyspace.expiry'], readRow, {
    input: () => selectedKey.value,
    isManual: true,
    onData: updateList,
  })
  const selectedRow = computed(() => rowQuery.data.value?.shown)
  /** The key whose full value was last requested. That read continues if the user selects another row. */
  const fullValueKey = shallowRef<Uint8Array>()
  const fullValue = useCustomQuery(['keyspace.value'], (key) => client.keyspace.value.query({ key: rawKey(key) }), {
    input: () => fullValueKey.value,
    isManual: true,
    onData: ({ key, value, row }, requestedKey) => {
      if (!isSelected(requestedKey)) return
      rowQuery.patch(({ shown }) => ({ shown: { ...shown, key, value, valueBytes: value?.length ?? 0, row } }))
    },
  })
  const wantsFullValue = () => fullValueKey.value !== undefined && isSelected(fullValueKey.value)
  const error = computed(() => rowQuery.error.value ?? (wantsFullValue() ? fullValue.error.value : undefined))
  const isLoading = computed(() => rowQuery.isLoading.value || (wantsFullValue() && fullValue.isLoading.value))

  const isSelected = (key: Uint8Array) => selectedKey.value !== undefined && compareBytes(selectedKey.value, key) === 0

  /** Selects a row and reads it. Long values are truncated; see {@link loadFullValue}. */
  function show(key: Uint8Array): Promise<void> {
    select(key)
    const listedRow = rowList.find(key)
    if (listedRow !== undefined) rowQuery.data.value ??= { shown: { ...listedRow, expiresAtMs: undefined } }
    return rowQuery.load()
  }

  function select(key: Uint8Array | undefined): void {
    if (key === undefined || !isSelected(key)) selectionChanges += 1
    selectedKey.value = key
    if (!fullValue.isLoading.value) fullValueKey.value = undefined
  }

  async function readRow(key: Uint8Array): Promise<RowRead> {
    const range = { from: key, rangeStart: key, rangeEnd: keyAfter(key) }
    const [page, expiresAtMs] = await Promise.all([
      client.keyspace.page.query({ ...range, limit: 1 }),
      client.keyspace.expiry.query({ key: rawKey(key) }),
    ])
    const pair = page.pairs[0]
    const shown = {
      key: pair?.key ?? (await client.keyspace.resolve.query({ key: rawKey(key) })),
      value: pair?.value,
      valueBytes: pair?.valueBytes ?? 0,
      row: pair?.row,
      expiresAtMs: pair && expiresAtMs,
      isLocked: pair?.isLocked,
    }
    return { shown, pair, tables: page.tables }
  }

  function updateList({ pair, tables = [] }: RowRead, key: Uint8Array): void {
    rowList.addTables(tables)
    if (pair === undefined) rowList.remove(key)
    else rowList.upsertRow(pair)
  }

  /** Loads the full value of the selected row. Returns undefined if there is no value or the call failed. */
  async function loadFullValue(): Promise<Uint8Array | undefined> {
    const key = selectedRow.value?.key.bytes
    // Wait for the first read, which also fetches the row's expiry.
    if (rowQuery.isLoading.value) await rowQuery.refresh()
    if (selectedRow.value === undefined || key === undefined || !isSelected(key)) return undefined
    if (isFullyLoaded(selectedRow.value)) return selectedRow.value.value
    fullValueKey.value = key
    await fullValue.load()
    const isRequestedValue = fullValueKey.value !== undefined && compareBytes(fullValueKey.value, key) === 0
    return isRequestedValue && fullValue.error.value === undefined ? fullValue.data.value?.value : undefined
  }

  async function readStoredValue(key: KeyInput): Promise<StoredValue> {
    const { value, row } = await client.keyspace.value.query({ key })
    return { value, row }
  }

  /** Returns the value of a listed row. It reads the row if the list has shortened the value. */
  const wholeValueOf = async (pair: PairView): Promise<StoredValue> =>
    isFullyLoaded(pair) ? { value: pair.value, row: pair.row } : readStoredValue(rawKey(pair.key.bytes))

  /**
   * Remembers a row as the user sees it now, for a write that waits in a queue. The user's own writes that end before it
   * are no conflict.
   * @param shown the row as the list shows it, which may have pending values
   * @param whole the value that the user sees, if it is not the listed one
   */
  function see(shown: PairView, whole?: Uint8Array): SeenValue {
    const pair = rowList.find(shown.key.bytes) ?? shown
    const hex = bytesToHex(pair.key.bytes)
    const ownValue = ownValues.get(hex)
    return async () => {
      if (ownValues.get(hex) !== ownValue) return ownValues.get(hex)?.value
      if (whole !== undefined || 'isUnsaved' in pair) return whole
      const stored = await wholeValueOf(pair)
      return isAsListed(stored, pair) ? stored.value : undefined
    }
  }

  /** Reads a row after a change. It ignores a failure, because the change itself has succeeded. */
  async function reread(key: Uint8Array): Promise<void> {
    if (!isSelected(key)) return rowQuery.loadOther(key)
    const changesBefore = selectionChanges
    await show(key)
    // Selecting another row has cancelled that read, so the list would keep the old value.
    if (selectionChanges !== changesBefore) await rowQuery.loadOther(key)
  }

  /** Writes or deletes a row without selecting it, and resolves to false if it no longer has the expected value. */
  async function replace(
    key: Uint8Array,
    expected: Uint8Array | undefined,
    value: Uint8Array | undefined,
    expiry?: ExpiryOptions,
  ): Promise<boolean> {
    const { isSet } = await client.keyspace.compareAndSet.mutate({ key: rawKey(key), expected, value, ...expiry })
    await reread(key)
    if (isSet) ownValues.set(bytesToHex(key), { value })
    return isSet
  }

  /** Like {@link replace}, but also succeeds if the row has the value already, as after an attempt without an answer. */
  async function ensure(...[key, expected, value, expiry]: Parameters<typeof replace>): Promise<boolean> {
    if (await replace(key, expected, value, expiry)) return true
    const stored = (await readStoredValue(rawKey(key))).value
    const hasValue = stored && value ? compareBytes(stored, value) === 0 : stored === value
    if (hasValue) ownValues.set(bytesToHex(key), { value })
    return hasValue
  }

  /**
   * Undoes a write, unless the row has changed since. It deletes a row that had no value `before`.
   * @param expiresAtMs the earlier expiry, or null for none, if the write has changed it
   */
  async function revert(
    key: Uint8Array,
    written: Uint8Array | undefined,
    before: Uint8Array | undefined,
    expiresAtMs?: number | null,
  ): Promise<'restored' | 'changed' | 'expired'> {
    if ((expiresAtMs ?? Infinity) <= nowMs.value) return 'expired'
    const expiry = expiresAtMs === null ? { timeToLiveMs: null } : { expiresAtMs }
    return (await ensure(key, written, before, expiry)) ? 'restored' : 'changed'
  }

  /** Deletes a row. The returned `putBack` undoes that, unless the row has since been written or has expired. */
  async function remove(key: Uint8Array, seen: SeenValue) {
    // An edit that the user makes right after the undo is based on this value.
    const value = await seen().catch(() => undefined)
    const { timestamp, copy } = await client.keyspace.delete.mutate({ key: rawKey(key) })
    rowList.remove(key)
    if (isSelected(key)) void show(key)
    const restore = async () => {
      if (copy === undefined) return client.keyspace.restore.mutate({ key: rawKey(key), deletedAt: timestamp })
      const { isSet } = await client.keyspace.compareAndSet.mutate({ key: rawKey(key), value: copy })
      return { result: isSet ? 'restored' : 'rewritten' } as const
    }
    const putBack = async () => {
      const { result } = await restore()
      await reread(key)
      if (result === 'restored') ownValues.set(bytesToHex(key), { value })
      return result
    }
    return { putBack, losesExpiry: copy !== undefined }
  }

  const clear = () => select(undefined)

  return {
    selectedRow,
    error,
    isLoading,
    show,
    loadFullValue,
    readStoredValue,
    wholeValueOf,
    see,
    reread,
    replace,
    ensure,
    revert,
    remove,
    clear,
  }
})
