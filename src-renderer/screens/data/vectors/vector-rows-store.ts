import { defineStore } from 'pinia'
import { computed, ref, shallowReactive, shallowRef, watch } from 'vue'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ScalarCells, VectorRow } from '#database/model/vector-row'
import { text } from '#renderer/locales/text'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { VectorPage, VectorRowView } from '#tools/inspection/vectors/vector-view-types'
import { usePendingChanges, type ChangeFailure } from '../pending-changes'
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

/** A change of one row, which the list shows until it is saved. */
export interface VectorChange {
  readonly tableId: number
  readonly id: bigint
  /** The name of the scalar value, if only one changes. */
  readonly key?: string
  /** Returns the row as it will be. Undefined is no row. */
  readonly apply: (row: VectorRow | undefined) => VectorRow | undefined
  /** Names the change if it fails. */
  readonly description: Pick<ChangeFailure, 'title' | 'values'>
}

/** Returns a row in which one scalar value is set or removed. */
export function withScalar(row: VectorRow, key: string, value: ScalarCells[string] | undefined): VectorRow {
  const others = Object.fromEntries(Object.entries(row.scalars ?? {}).filter(([name]) => name !== key))
  return { ...row, scalars: value === undefined ? others : { ...others, [key]: value } }
}

const withRow = (rows: readonly VectorRow[], id: bigint, row: VectorRow | undefined): readonly VectorRow[] =>
  rows
    .filter((each) => each.id !== id)
    .concat(row ?? [])
    .sort((one, other) => Number(one.id - other.id))

const isListed = ({ start, next }: VectorList, id: bigint) =>
  id >= (start.from ?? 0n) && (next === undefined || id < next)

function toApiRow({ id, values, scalars = {}, tableData, scalarTypes, expiresAtMs }: VectorRow) {
  const cells = Object.entries(scalars).map(([key, cell]) => {
    return [key, typeof cell === 'object' && !(cell instanceof Uint8Array) ? [...cell] : cell] as const
  })
  return { id, values: [...values], scalars: Object.fromEntries(cells), tableData, scalarTypes, expiresAtMs }
}

/** A row that was read in order to replace it. The write checks by the fingerprint that it is still the same. */
export interface ReplacedRow {
  readonly row: VectorRow
  readonly fingerprint: bigint | undefined
}

const conditionOf = (replaced: ReplacedRow | undefined) => ({
  replaces: replaced !== undefined,
  ...(replaced?.fingerprint !== undefined && { fingerprint: replaced.fingerprint }),
})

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
  const pending = usePendingChanges()
  /** The changes that are queued, oldest first. */
  const queued = shallowReactive<VectorChange[]>([])
  let queue: Promise<unknown> = Promise.resolve()
  /** The rows as the user sees them, in the order of ids, each with only its first numbers. Undefined until the first page arrives. */
  const rows = computed(() => {
    const shown = list.data.value
    const changes = queued.filter(({ tableId, id }) => tableId === shown?.start.tableId && isListed(shown, id))
    return (
      shown &&
      changes.reduce((all, { id, apply }) => withRow(all, id, apply(all.find((row) => row.id === id))), shown.rows)
    )
  })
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
  /** The selected row as the user sees it. Until it is read, this is the listed row, which may have only its first numbers. */
  const shownSelection = computed(() => {
    const { tableId, id } = selected.value ?? {}
    if (id === undefined) return undefined
    const listedRow = list.data.value?.rows.find((row) => row.id === id)
    const stored = selection.data.value ?? (listedRow && { id, row: listedRow, isPartial: false })
    const changes = queued.filter((change) => change.tableId === tableId && change.id === id)
    if (changes.length === 0) return stored
    return { id, isPartial: false, ...stored, row: changes.reduce((row, { apply }) => apply(row), stored?.row) }
  })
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
    const wantedCount = Math.max(PAGE_ROWS, loadedRows.length)
    const readFrom = (from: bigint | undefined, count: number) =>
      vectors.page.query({ ...start, from, limit: Math.min(MAX_ROWS_PER_REQUEST, count) })
    let page = await readFrom(start.from, wantedCount)
    while (page.next !== undefined && page.rows.length < loadedRows.length) {
      const more = await readFrom(page.next, wantedCount - page.rows.length)
      page = { ...more, rows: [...page.rows, ...more.rows] }
    }
    return { ...page, start }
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
    list.patch((shown) => (isListed(shown, id) ? { ...shown, rows: withRow(shown.rows, id, row) } : shown))
  }

  /**
   * Shows a change at once, and runs its work after that of the earlier ones. If that fails, the change stays on the screen
   * as unsaved.
   * @returns the result of the work, or undefined if it has failed or another cluster is open by then
   */
  function enqueue<Result>(change: VectorChange, work: () => Promise<Result>): Promise<Result | undefined> {
    const { generation } = session
    const unsaved = pending.add(change.tableId, [])
    queued.push(change)
    const result = queue.then(async () => {
      try {
        return session.generation === generation ? await work() : undefined
      } catch (thrown) {
        unsaved.failure = { ...change.description, error: toApiError(thrown), retry: () => void enqueue(change, work) }
        return undefined
      } finally {
        queued.shift()
        pending.settle(unsaved)
      }
    })
    queue = result
    return result
  }

  /**
   * Writes a row, updates the list, and returns the row as it is stored.
   * @throws API errors; CLIENT_KEY_EXISTS if the id is taken and nothing is `replaced`; CLIENT_CONFLICT if that has changed.
   */
  async function put(tableId: number, row: VectorRow, replaced?: ReplacedRow): Promise<VectorRow> {
    await vectors.put.mutate({ tableId, ...toApiRow(row), ...conditionOf(replaced) })
    // The store may convert a value, and the next edit must expect the stored one. If this read fails, the write still counts.
    const { row: storedRow = row } = await vectors.row.query({ tableId, id: row.id }).catch(() => ({ row: undefined }))
    applyChange(tableId, row.id, storedRow)
    return storedRow
  }

  /**
   * Reads a row and its fingerprint, in order to replace it.
   * @throws API errors; CLIENT_CONFLICT if the row is gone, or `isExpected` is false for it.
   */
  async function readUnchanged(
    tableId: number,
    id: bigint,
    isExpected: (row: VectorRow) => boolean,
  ): Promise<ReplacedRow> {
    const { row, fingerprint } = await vectors.row.query({ tableId, id })
    if (row !== undefined && isExpected(row)) return { row, fingerprint }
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
    const replaced = await readUnchanged(
      tableId,
      id,
      ({ scalars }) => formatScalar(scalars?.[key]) === formatScalar(expected),
    )
    return put(tableId, withScalar(replaced.row, key, value), replaced)
  }

  /** Starts a {@link put} that pauses at each stage, and returns its trace id. */
  async function watchPut(tableId: number, row: VectorRow, replaced?: ReplacedRow): Promise<string> {
    return (await vectors.watchPut.mutate({ tableId, ...toApiRow(row), ...conditionOf(replaced) })).traceId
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
    selection: shownSelection,
    queued,
    enqueue,
    formMode,
    undo,
    listStartId: computed(() => list.data.value?.start.from),
    isListLoading: list.isLoading,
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
