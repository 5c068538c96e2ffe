import { onScopeDispose, ref, shallowRef } from 'vue'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { RowValue } from '#database/model/rows/cells'
import type { Text } from '#locales/text'
import { rawKey } from '#renderer/parts/tables/row-store'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { rowNumberColumn } from '#tools/row-files/common/column-names'
import { completeDialect } from '#tools/row-files/common/csv-records'
import { detectDialect, dialectFromFileName } from '#tools/row-files/common/detect-dialect'
import type { DialectOverrides } from '#tools/row-files/common/dialect'
import type { FileTable } from '#tools/row-files/common/file-table'
import { importBatches, type BatchImportResult } from '#tools/row-files/common/import-batches'
import { ImportCounter } from '#tools/row-files/common/import-counter'
import { readRows, type FileRow } from '#tools/row-files/common/read-rows'
import { RefusedRowGroups, type RowRefusal } from '#tools/row-files/common/refused-row-groups'
import { inBatches } from '#tools/row-files/common/row-batches'
import { ANY_KEY, rowKeyChecksum } from '#tools/row-files/common/row-key'
import { toPeekableFile, fileError } from './chosen-file'
import { useRowMeter } from './use-row-meter'

interface RefusedLine {
  readonly line: number
  readonly error: SerializedSandboxError
}

interface ImportProgress {
  /** The number of rows that were written, or in a preview, that could be written. */
  readonly accepted: number
  readonly refusedCount: number
  readonly refused: readonly RowRefusal[]
}

interface Options {
  readonly replaces: boolean
  readonly replacesWithShortRows?: boolean
  readonly isDry: boolean
}

const NO_PROGRESS: ImportProgress = { accepted: 0, refusedCount: 0, refused: [] }

const PREVIEW_ROWS = 5

async function* takeFirst<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item, void, undefined> {
  for await (const item of items) {
    yield item
    return
  }
}

/** Imports a file of rows into a table: first its beginning as a dry run for the preview, and then all of it. */
export function useRowImport(tableId: number, fileTable: FileTable) {
  const client = useApiClient()
  const file = shallowRef<File>()
  const state = ref<'empty' | 'checking' | 'preview' | 'writing' | 'stopping' | 'done'>('empty')
  const preview = shallowRef<readonly FileRow[]>([])
  const progress = shallowRef(NO_PROGRESS)
  /** The point at which the import stopped, if it was cancelled or has failed. */
  const unfinishedImport = shallowRef<BatchImportResult>()
  const error = shallowRef<SerializedSandboxError>()
  const notes = shallowRef<readonly Text[]>([])
  let dialectOverrides: DialectOverrides = {}
  let firstId = 1n
  /** Whether the table has a row with the number that the first row of the file would get. */
  const isRowNumberTaken = ref(false)
  let refusals = new RefusedRowGroups()
  let currentController = new AbortController()
  let counter = new ImportCounter(undefined)
  const measuredProgress = useRowMeter(
    () => state.value === 'writing',
    () => counter.counts,
  )

  async function* rowsOf(source: File, signal: AbortSignal, isDry: boolean): AsyncGenerator<FileRow, void, undefined> {
    const chosen = toPeekableFile(source)
    const chunks = counter.countBytes(chosen.read())
    const names = fileTable.rows.columns.map(({ name }) => name)
    let dialect = await detectDialect(chosen, { ...dialectFromFileName(source.name), ...dialectOverrides }, names)
    // The preview checks the whole file, and only a file that has passed can be imported.
    if (isDry) dialect = await completeDialect(toPeekableFile(source, signal).peek(), dialect)
    if (!signal.aborted) dialectOverrides = { ...dialectOverrides, dayFirstByColumn: dialect.dayFirstByColumn }
    yield* readRows(chunks, dialect, fileTable, {
      firstId,
      onNote(note) {
        if (!signal.aborted) notes.value = [...notes.value, note]
      },
    })
  }

  /** Sends a batch of rows to the server, and returns those that were invalid or refused. */
  async function send(rows: readonly FileRow[], options: Options, importId: string): Promise<readonly RefusedLine[]> {
    const invalidLines: RefusedLine[] = []
    const validRows: Array<Pick<FileRow, 'line' | 'isShort' | 'openColumn'> & { readonly cells: readonly RowValue[] }> =
      []
    for (const { line, cells, isShort, openColumn, error: reason } of rows) {
      if (reason !== undefined) invalidLines.push({ line, error: reason.serialize() })
      // Files have no unreadable cells, but there can be a gap before an extra column.
      else
        validRows.push({
          line,
          cells: Array.from(cells as readonly RowValue[], (cell) => cell ?? null),
          ...(isShort === true && { isShort }),
          ...(openColumn !== undefined && { openColumn }),
        })
    }
    if (validRows.length === 0) return invalidLines
    const refusedLines = await client.keyspace.importRows
      .mutate({ tableId, importId, rows: validRows, ...options })
      .catch((thrown: unknown) => {
        throw SandboxError.deserialize(toApiError(thrown))
      })
    return [...invalidLines, ...refusedLines].sort((left, right) => left.line - right.line)
  }

  async function hasTakenRowNumber(row: FileRow | undefined): Promise<boolean> {
    // Only generated numbers are bigints: a number from the file is still text.
    if (typeof row?.cells?.[rowNumberColumn(fileTable.rows)] !== 'bigint') return false
    const cells = row.cells.slice(0, fileTable.rows.columns.length) as RowValue[]
    const { key } = await client.keyspace.encodeRow.query({ tableId, cells })
    return (await client.keyspace.value.query({ key: rawKey(key.bytes) })).value !== undefined
  }

  /** Imports a file. With `isDry`, it only checks the first rows. */
  async function importFile(source: File, options: Options, fromLine = 1): Promise<void> {
    currentController.abort()
    const controller = new AbortController()
    currentController = controller
    const { signal } = controller
    const initialProgress = progress.value
    const importId = crypto.getRandomValues(new Uint32Array(2)).join('-')
    counter = new ImportCounter(source.size, fromLine)
    unfinishedImport.value = undefined
    error.value = undefined
    notes.value = []
    if (initialProgress === NO_PROGRESS) refusals = new RefusedRowGroups()
    // Only the server knows the time zone, and so which timestamps are equal. Assume that any such keys may collide.
    const { keyColumns, types } = fileTable.rows
    const hasTimeInKey = keyColumns.some((index) => types[index]?.kind === 'timestamp')
    const batches = inBatches(rowsOf(source, signal, options.isDry))
    const result = await importBatches(options.isDry ? takeFirst(batches) : batches, {
      signal,
      fromLine,
      keyOf: (row) => (hasTimeInKey ? ANY_KEY : rowKeyChecksum(fileTable, row)),
      async write(rows) {
        const refusedLines = await send(rows, options, importId)
        if (!options.isDry) return refusedLines
        const isTaken = await hasTakenRowNumber(rows.find((row) => refusedLines.every(({ line }) => line !== row.line)))
        if (!signal.aborted) {
          isRowNumberTaken.value = isTaken
          preview.value = rows.filter(({ cells }) => cells !== undefined).slice(0, PREVIEW_ROWS)
        }
        return refusedLines
      },
      onBatch(totals, refusedLines) {
        if (currentController !== controller) return
        counter.update(totals)
        for (const row of refusedLines) refusals.add(row.line, row.error)
        progress.value = {
          accepted: initialProgress.accepted + totals.accepted,
          refusedCount: refusals.count,
          refused: refusals.list,
        }
      },
    })
    // The user has chosen another file.
    if (currentController !== controller) return
    if (result.end === 'failed') error.value = fileError(result.error)
    if (options.isDry) {
      state.value = error.value === undefined ? 'preview' : 'empty'
      return
    }
    if (SandboxError.is(result.error, 'CLIENT_ROWS_LOST')) progress.value = NO_PROGRESS
    if (result.end !== 'finished') unfinishedImport.value = result
    state.value = 'done'
  }

  /** Selects a file, and checks its beginning for the preview. */
  function chooseFile(source: File, dialect: DialectOverrides, firstRowNumber = 1): Promise<void> {
    firstId = BigInt(firstRowNumber)
    dialectOverrides = dialect
    file.value = source
    state.value = 'checking'
    preview.value = []
    progress.value = NO_PROGRESS
    return importFile(source, { replaces: false, isDry: true })
  }

  /** Writes the rows from a line on. If it continues an unfinished import, the counts continue, too. */
  async function write(options: Omit<Options, 'isDry'>, fromLine: number): Promise<void> {
    if (file.value === undefined) return
    if (state.value === 'preview') progress.value = NO_PROGRESS
    state.value = 'writing'
    await importFile(file.value, { ...options, isDry: false }, fromLine)
  }

  /** Stops the import after the rows that are in flight. */
  function stop(): void {
    currentController.abort()
    if (state.value === 'writing') state.value = 'stopping'
  }

  // Stop when unmounted: the page may then show another cluster, which can have a table with the same id.
  onScopeDispose(stop)

  return {
    isRowNumberTaken,
    state,
    preview,
    progress,
    notes,
    measuredProgress,
    unfinishedImport,
    error,
    chooseFile,
    write,
    stop,
  }
}
