import { defineStore } from 'pinia'
import { ref, shallowRef, watch } from 'vue'
import type { VectorRow } from '#database/model/vector-row'
import { useApiClient } from '#renderer/services/connection/api-client'
import { LatestRequest } from '#renderer/services/connection/latest-request'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { VectorRowView } from '#tools/inspection/vectors/vector-view-types'

const PAGE_ROWS = 200
const MAX_ROWS_PER_REQUEST = 1000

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
  const listRequest = new LatestRequest()
  const rowRequest = new LatestRequest()
  /** The rows in the order of ids, each with only its first numbers. Undefined until the first page arrives. */
  const rows = shallowRef<readonly VectorRow[]>()
  /** The id at which the next page begins, or undefined after the last page. */
  const nextPageId = ref<bigint>()
  /** Whether scalar values were left out, because reading them could crash a DingoDB node. */
  const lacksScalars = ref(false)
  /** The selected row with all its numbers. `row` is undefined if the table has none with this id. */
  const selection = shallowRef<{ readonly id: bigint } & VectorRowView>()
  const formMode = ref<'add' | 'edit'>()
  let listed: { readonly tableId: number; readonly from: bigint | undefined } | undefined
  /** The id of the listed table if all its rows are loaded, otherwise undefined. */
  const fullyLoadedTableId = ref<number>()

  async function loadPage(
    tableId: number,
    from: bigint | undefined,
    loadedRows: readonly VectorRow[],
    limit = PAGE_ROWS,
  ): Promise<void> {
    await listRequest.load(vectors.page.query({ tableId, from, limit }), (page) => {
      rows.value = [...loadedRows, ...page.rows]
      nextPageId.value = page.next
      fullyLoadedTableId.value = listed?.from === undefined && page.next === undefined ? tableId : undefined
      lacksScalars.value = page.lacksScalars
    })
  }

  /** Loads the first page, starting at the id `from`. The old rows stay until it arrives. */
  function loadFirstPage(tableId: number, from: bigint | undefined): Promise<void> {
    // Reading the same list again should not take away the rows that the user has scrolled to.
    const shownCount = listed?.tableId === tableId && listed.from === from ? (rows.value?.length ?? 0) : 0
    listed = { tableId, from }
    return loadPage(tableId, from, [], Math.min(MAX_ROWS_PER_REQUEST, Math.max(PAGE_ROWS, shownCount)))
  }

  async function loadNextPage(): Promise<void> {
    if (listed === undefined || nextPageId.value === undefined || listRequest.isLoading.value) return
    await loadPage(listed.tableId, nextPageId.value, rows.value ?? [])
  }

  async function select(tableId: number, id: bigint | undefined): Promise<void> {
    rowRequest.reset()
    if (selection.value?.id !== id) selection.value = undefined
    if (id !== undefined) {
      await rowRequest.load(vectors.row.query({ tableId, id }), ({ row, isPartial }) => {
        selection.value = { id, row, isPartial }
      })
    }
  }

  /** Applies a write or a deletion to the loaded rows, without reloading them. */
  function applyChange(tableId: number, id: bigint, row: VectorRow | undefined): void {
    if (listed?.tableId !== tableId) return
    if (selection.value?.id === id) selection.value = { ...selection.value, row }
    if (
      rows.value === undefined ||
      id < (listed.from ?? 0n) ||
      (nextPageId.value !== undefined && id >= nextPageId.value)
    )
      return
    const otherRows = rows.value.filter((each) => each.id !== id)
    rows.value = row === undefined ? otherRows : [...otherRows, row].sort((one, other) => Number(one.id - other.id))
  }

  /**
   * Writes a row and updates the list.
   * @throws API errors; CLIENT_KEY_EXISTS if the id is taken and `replaces` is false.
   */
  async function put(tableId: number, row: VectorRow, replaces: boolean): Promise<void> {
    await vectors.put.mutate({ tableId, ...toApiRow(row), replaces })
    applyChange(tableId, row.id, row)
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
    listRequest.reset()
    rowRequest.reset()
    listed = fullyLoadedTableId.value = rows.value = nextPageId.value = selection.value = formMode.value = undefined
    lacksScalars.value = false
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  const errors = { listError: listRequest.error, rowError: rowRequest.error }
  return {
    rows,
    nextPageId,
    fullyLoadedTableId,
    lacksScalars,
    selection,
    formMode,
    ...errors,
    loadFirstPage,
    loadNextPage,
    select,
    put,
    watchPut,
    remove,
    clear,
  }
})
