import Papa from 'papaparse'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { unmarkText } from '#base/strings/spreadsheet-text'
import { bytesOfEscapedText, decodeText } from '#base/strings/visible-text'
import { valueOfInput } from '#renderer/parts/tables/cell-input'
import { isTransactionalKeyView } from '#renderer/parts/tables/key-ranges'
import { lineBreaksOf, normalizeLineBreaks } from '#renderer/parts/tables/line-breaks'
import { hasOnlyReadableCells, rawKey, useRowStore, type SeenValue } from '#renderer/parts/tables/row-store'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { notice } from '#renderer/services/notice'
import type { KeyView } from '#tools/inspection/keys/key-view'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import { remainingRows, type PendingChange, type PendingRow } from '../pending-changes'
import { conflictError, missingRowError, type QueuedChange, type RowChanges } from '../rows/row-changes'
import { previewOfTyped } from '../values/value-preview'
import type { ListColumn } from './grid-columns'
import { isCopyOfGrid } from './use-cell-copy'
import type { CellEdit } from './use-cell-edit'

/** The texts of a rectangle of cells, row by row. */
export type CellBlock = ReadonlyArray<readonly string[]>

/** Parses the text that a spreadsheet or the grid copies, and removes its marks. Quotes that no spreadsheet would write stay in the text. */
export function parseCellBlock(copied: string): CellBlock {
  const source = copied.replace(/\r?\n$/, '')
  // The parser's own guess of the line break takes an inch mark for an opening quote.
  const lines = source.replace(/(?<=^|[\t\r\n])("[^"]*(?:""[^"]*)*")|\r\n?/g, (_, quoted?: string) => quoted ?? '\n')
  const { data, errors } = Papa.parse<string[]>(lines, { delimiter: '\t', newline: '\n' })
  const rows = errors.length === 0 && data.length > 0 ? data : source.split(/\r?\n/).map((line) => line.split('\t'))
  return rows.map((texts) => texts.map(unmarkText))
}

/**
 * Whether a clipboard has several cells. Lines without tabs may also be one text, such as JSON, so they count only if the
 * grid or a spreadsheet has copied them. Spreadsheets add an HTML table.
 */
export function hasSeveralCells(clipboard: DataTransfer): boolean {
  const copied = clipboard.getData('text/plain')
  const block = parseCellBlock(copied)
  if (block.flat().length < 2) return false
  if (isCopyOfGrid(copied) || /<table\b/i.test(clipboard.getData('text/html'))) return true
  return block.every(({ length }) => length > 1 && length === block[0]?.length)
}

/** Converts pasted text to a value. Only a value that is not text is copied as `\x` and hex. */
function bytesOfPasted(typed: string): Uint8Array {
  const bytes = typed.startsWith('\\x') ? bytesOfEscapedText(typed) : undefined
  return bytes !== undefined && decodeText(bytes) === undefined ? bytes : new TextEncoder().encode(typed)
}

/** The cells that a paste fills. */
interface FillTarget {
  readonly listed: readonly PairView[]
  /** Reads the rows that follow the listed ones, if the paste needs more. */
  readonly more?: (() => Promise<readonly PairView[]>) | undefined
  readonly columns: readonly ListColumn[]
}

/** The number of rows whose values the card of an unsaved paste shows. */
const PREVIEW_ROWS = 20

export type CellFill = ReturnType<typeof useCellFill>

/** Returns functions that paste into cells or clear them. Each row is saved with its own compare-and-set. */
export function useCellFill(table: () => RowTable | undefined, edit: CellEdit, changes: RowChanges) {
  const { t } = useI18n()
  const client = useApiClient()
  const rowStore = useRowStore()
  const { reportRowLosses } = useLossNotice()
  function refuse(title: () => string, reason: string): false {
    notice.value = { kind: 'reason', title: title(), text: reason }
    return false
  }
  const definitionOf = ({ source }: ListColumn) => (typeof source === 'number' ? table()?.columns[source] : undefined)

  /** Converts the texts for one row. The columns that keep their values are undefined. */
  const cellsOf = (columns: readonly ListColumn[], texts: readonly string[]) =>
    (table()?.columns ?? []).map((column, index) => {
      const typed = texts[columns.findIndex(({ source }) => source === index)]
      if (typed === undefined) return undefined
      const input = { text: normalizeLineBreaks(typed), breaks: lineBreaksOf(typed), isNull: column.nullable }
      return valueOfInput(input, column)
    })

  const isStored = async ({ key }: PairView) => (await rowStore.readStoredValue(rawKey(key.bytes))).value !== undefined

  async function encode(pair: PairView, seen: SeenValue, cells: ReturnType<typeof cellsOf>, typed = '') {
    const key = pair.key.bytes
    const before = await seen()
    if (before === undefined) {
      await rowStore.reread(key)
      throw (await isStored(pair)) ? conflictError(pair.key) : missingRowError(pair)
    }
    if (pair.row === undefined) return { before, value: bytesOfPasted(typed) }
    const request = { tableId: pair.row.tableId, cells, replaced: { key, value: before } }
    return { before, value: (await client.keyspace.encodeRow.query(request)).value }
  }

  /** Queues the write of a block, whose cells are pending until then. */
  function write(title: () => string, target: FillTarget, block: CellBlock): void {
    const { columns } = target
    const definitions = table()?.columns
    const cells = block.map((texts) => cellsOf(columns, texts))
    const marks: PendingRow[] = []
    const rows = new Map<KeyView, { readonly pair: PairView; readonly line: number; seen: SeenValue }>()
    /** Whether the user has agreed that the rows lose their time to live. */
    let mayLoseExpiry = false
    const needsForm = ({ row }: PairView) =>
      definitions === undefined ? row !== undefined : !hasOnlyReadableCells(row)

    /** Binds the next lines of the block to these rows, or says why not. */
    function bind(pairs: readonly PairView[]): boolean {
      const reason = whyReadOnly(pairs) ?? (pairs.some(needsForm) ? edit.needsForm() : undefined)
      if (reason !== undefined) return refuse(title, reason)
      for (const pair of pairs) {
        const line = rows.size
        const texts = block[line] ?? []
        const values = cells[line] ?? []
        rows.set(pair.key, { pair, line, seen: rowStore.see(pair) })
        const valueOf = ({ source }: ListColumn, place: number) =>
          [source, typeof source === 'number' ? (values[source] ?? null) : bytesOfPasted(texts[place] ?? '')] as const
        marks.push({ key: pair.key, cells: new Map(columns.slice(0, texts.length).map(valueOf)) })
      }
      return true
    }

    if (!bind(target.listed)) return
    const isBound = target.more?.().then(bind) ?? true

    /** Writes the cells of the change that no later change has saved. */
    async function writeRemaining(queued: QueuedChange) {
      const remaining = remainingRows(queued.pending).flatMap(({ key, cells: marked }) => {
        const row = rows.get(key)
        const values = cells[row?.line ?? 0]?.map((value, index) => (marked?.has(index) ? value : undefined)) ?? []
        return row ? { ...row, key, encode: () => encode(row.pair, row.seen, values, block[row.line]?.[0]) } : []
      })
      if (remaining.length === 0) return []
      if (!mayLoseExpiry && (await isExpiryUnknown(remaining.map(({ pair }) => pair)))) {
        const retry = () => ((mayLoseExpiry = true), enqueueAgain(queued.pending))
        queued.fail({ title, warning: () => t('data.changeLosesExpiry'), retry })
        return []
      }
      const changedRows = await changes.overwrite(queued, remaining, (error) => describe(queued.pending, error))
      if (changedRows.length === remaining.length) reportRowLosses(definitions ?? [], cells)
      return changedRows
    }

    function describe(change: PendingChange, { code }: SerializedSandboxError) {
      const previewOf = (row: PendingRow) => previewOfTyped(row.cells?.values() ?? [])
      const values = () => remainingRows(change).slice(0, PREVIEW_ROWS).map(previewOf).join('; ')
      if (code !== 'CLIENT_CONFLICT') return { values, retry: () => enqueueAgain(change) }
      function retry(): void {
        // Since the conflict, the list has shown the stored rows.
        for (const row of rows.values()) row.seen = rowStore.see(row.pair)
        enqueueAgain(change)
      }
      return { values, retry, conflict: () => ({ kind: 'changed' as const, differences: [] }) }
    }

    function enqueue(shownRows: readonly PendingRow[], retried?: PendingChange): void {
      async function work(queued: QueuedChange) {
        try {
          const fits = (await isBound) && (rows.size === block.length || refuse(title, t('data.grid.doesNotFit')))
          if (!fits) return []
          queued.pending.rows = retried?.rows ?? marks
          return await writeRemaining(queued)
        } catch (thrown) {
          const error = toApiError(thrown)
          queued.fail({ title, error, ...describe(queued.pending, error) })
          return []
        }
      }
      void changes.enqueue(shownRows, work, retried)
    }

    const enqueueAgain = (failed: PendingChange) => enqueue(failed.rows, failed)
    enqueue([...marks])
  }

  async function isExpiryUnknown(pairs: readonly PairView[]): Promise<boolean> {
    const pair = pairs.find(({ key }) => !isTransactionalKeyView(key))
    if (pair === undefined) return false
    // A missing row has no expiry either. Its write then fails before any row is changed.
    return (await client.keyspace.expiry.query({ key: rawKey(pair.key.bytes) })) === undefined && isStored(pair)
  }

  const whyReadOnly = (pairs: readonly PairView[]) => pairs.map(edit.whyReadOnly).find(Boolean)

  /** Writes a block into these rows, and the first of these columns, or says why not. */
  function paste(target: FillTarget, block: CellBlock): void {
    const title = () => t('data.grid.paste')
    if (target.columns[0]?.isKey) refuse(title, whyReadOnly(target.listed) ?? t('data.grid.keyIsFixed'))
    else if (block.some((texts) => texts.length > target.columns.length)) refuse(title, t('data.grid.doesNotFit'))
    else write(title, target, block)
  }

  /** Sets cells to NULL, or says why not. */
  function clear(pairs: readonly PairView[], columns: readonly ListColumn[]): void {
    const title = () => t('data.grid.clear')
    const required = columns.find((column) => column.isKey || definitionOf(column)?.nullable !== true)
    const reason = whyReadOnly(pairs) ?? (required && t('data.grid.notNull', { column: required.name }))
    const block = pairs.map(() => columns.map(() => ''))
    if (reason === undefined) write(title, { listed: pairs, columns }, block)
    else refuse(title, reason)
  }

  return { paste, clear }
}
