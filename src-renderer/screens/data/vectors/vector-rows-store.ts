import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ScalarCells, VectorRow } from '#database/model/vector-row'
import { text } from '#renderer/locales/text'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { VectorPage, VectorRowView } from '#tools/inspection/vectors/vector-view-types'
import { formatScalar } from './vector-text'

const PAGE_ROWS = 200
const MAX_ROWS_PER_REQUEST = 1000

interface ListStart {
  readonly tableId: number
  readonly from: bigint | undefined
}

interface VectorList extends Pick<VectorPage, 'check'> {
  readonly start: ListStart
  readonly rows: readonly VectorRow[]
  readonly next?: bigint | undefined
  readonly lacksScalars: boolean
}

function toApiRow({ id, values, scalars = {}, tableData, scalarTypes, expiresAtMs }: VectorRow) {
  const cells = Object.entries(scalars).map(([key, cell]) => {
    return [key, typeof cell === 'object' && !(cell instanceof Uint8Array) ? [...cell] : cell] as const
  })
  return { id, values: [...values], scalars: Object.fromEntries(cells), tableData, scalarTypes, expiresAtMs }
}

/** The Pinia store with the loaded rows of the open vector table, and the selected row. */
export const useVectorRowsStore = defineStore('vectorRows', () => {
  const { vectors } = useApiClient()
  const session = useSessionStore()
  const listed = shallowRef<ListStart>()
  /** Whether the latest read of the list adds a page to it. */
  let isExtending = false
  const list = useCustomQuery(['vectors.page'], readPage, {
    input: () => listed.value,
    isManual: true,
    keepsData: true,
  })
  /** The rows in the order of ids, each with only its first numbers. Undefined until the first page arrives. */
  const rows = computed(() => list.data.value?.rows)
  /** The id at which the next page begins, or undefined after the last page. */
  const nextPageId = computed(() => list.data.value?.next)
  /** Whether scalar values were left out, because reading them could crash a DingoDB node. */
  const lacksScalars = computed(() => list.data.value?.lacksScalars === true)
  const check = computed(() => list.data.value?.check)
  /** The id of the listed table if all its rows are loaded, otherwise undefined. */
  const fullyLoadedTableId = computed(() => {
    const { start, next } = list.data.value ?? {}
    return start?.from === undefined && next === undefined ? start?.tableId : undefined
  })
  const selected = shallowRef<{ readonly tableId: number; readonly id: bigint }>()
  /** The selected row with all its numbers. `row` is undefined if the table has none with this id. */
  const selection = useCustomQuery(
    ['vectors.row'],
    async (input) => ({ id: input.id, ...(await vectors.row.query(input)) }),
    { input: () => selected.value, isManual: true },
  )
  const formMode = ref<'add' | 'edit'>()
  /** Undoes the latest change, if that is possible. Each write resets it, so that it never undoes an earlier change. */
  const undo = shallowRef<() => Promise<unknown>>()

  async function readPage(start: ListStart): Promise<VectorList> {
    const shown = list.data.value
    const loadedRows = shown?.start.tableId === start.tableId && shown.start.from === start.from ? shown.rows : []
    if (isExtending) {
      const page = await vectors.page.query({ tableId: start.tableId, from: shown?.next, limit: PAGE_ROWS })
      return { ...page, start, rows: [...loadedRows, ...page.rows] }
    }
    // Reading the same list again should not take away the rows that the user has scrolled to.
    const limit = Math.min(MAX_ROWS_PER_REQUEST, Math.max(PAGE_ROWS, loadedRows.length))
    return { ...(await vectors.page.query({ ...start, limit })), start }
  }

  /** Loads the first page, starting at the id `from`. The old rows stay until it arrives. */
  function loadFirstPage(tableId: number, from: bigint | undefined): Promise<void> {
    listed.value = { tableId, from }
    isExtending = false
    return list.load()
  }

  async function loadNextPage(): Promise<void> {
    if (nextPageId.value === undefined || list.isLoading.value) return
    listed.value = list.data.value?.start
    isExtending = true
    await list.load()
  }

  function select(tableId: number, id: bigint | undefined): Promise<void> {
    selected.value = id === undefined ? undefined : { tableId, id }
    return selection.load()
  }

  /** Applies a write or a deletion to the loaded rows, without reloading them. */
  function applyChange(tableId: number, id: bigint, row: VectorRow | undefined): void {
    if (listed.value?.tableId !== tableId) return
    if (selected.value?.id === id) selection.patch((shown) => ({ ...shown, row }))
    list.patch((shown) => {
      if (id < (shown.start.from ?? 0n) || (shown.next !== undefined && id >= shown.next)) return shown
      const otherRows = shown.rows.filter((each) => each.id !== id)
      return { ...shown, rows: otherRows.concat(row ?? []).sort((one, other) => Number(one.id - other.id)) }
    })
  }

  /**
   * Writes a row, updates the list, and returns the row as it is stored.
   * @throws API errors; CLIENT_KEY_EXISTS if the id is taken and `replaces` is false.
   */
  async function put(tableId: number, row: VectorRow, replaces: boolean): Promise<VectorRow> {
    const storedRow = await write(tableId, row, replaces)
    undo.value = undefined
    return storedRow
  }

  async function write(tableId: number, row: VectorRow, replaces: boolean): Promise<VectorRow> {
    await vectors.put.mutate({ tableId, ...toApiRow(row), replaces })
    // The store may convert a value, and the next edit must expect the stored one. If this read fails, the write still counts.
    const { row: storedRow = row } = await vectors.row.query({ tableId, id: row.id }).catch(() => ({ row: undefined }))
    applyChange(tableId, row.id, storedRow)
    return storedRow
  }

  /**
   * Reads a row just before it is replaced, because the protocol has no conditional write.
   * @throws API errors; CLIENT_CONFLICT if the row is gone, or `isExpected` is false for it.
   */
  async function readUnchanged(tableId: number, id: bigint, isExpected: (row: VectorRow) => boolean) {
    const { row } = await vectors.row.query({ tableId, id })
    if (row !== undefined && isExpected(row)) return row
    applyChange(tableId, id, row)
    throw new SandboxError('CLIENT_CONFLICT', text('data.grid.changedMeanwhile', { key: String(id) }))
  }

  /**
   * Sets or removes one scalar value, and returns the written row. The other values stay as they are stored now.
   * @throws as {@link readUnchanged}, if the row no longer has the value `expected`.
   */
  async function replaceScalar(
    tableId: number,
    id: bigint,
    key: string,
    expected: ScalarCells[string] | undefined,
    value: ScalarCells[string] | undefined,
  ): Promise<VectorRow> {
    const row = await readUnchanged(
      tableId,
      id,
      ({ scalars }) => formatScalar(scalars?.[key]) === formatScalar(expected),
    )
    const others = Object.fromEntries(Object.entries(row.scalars ?? {}).filter(([name]) => name !== key))
    return write(tableId, { ...row, scalars: value === undefined ? others : { ...others, [key]: value } }, true)
  }

  /** Starts a {@link put} that pauses at each stage, and returns its trace id. */
  async function watchPut(tableId: number, row: VectorRow, replaces: boolean): Promise<string> {
    return (await vectors.watchPut.mutate({ tableId, ...toApiRow(row), replaces })).traceId
  }

  /** Deletes a row and returns it. Throws if the API call fails. */
  async function remove(tableId: number, id: bigint): Promise<VectorRowView> {
    const deletion = await vectors.delete.mutate({ tableId, id })
    applyChange(tableId, id, undefined)
    return deletion
  }

  function clear(): void {
    listed.value = selected.value = formMode.value = undo.value = undefined
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  return {
    rows,
    nextPageId,
    fullyLoadedTableId,
    lacksScalars,
    check,
    selection: selection.data,
    formMode,
    undo,
    listError: list.error,
    rowError: selection.error,
    loadFirstPage,
    loadNextPage,
    select,
    put,
    readUnchanged,
    replaceScalar,
    watchPut,
    remove,
    clear,
  }
})
