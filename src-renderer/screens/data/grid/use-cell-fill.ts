import Papa from 'papaparse'
import { useI18n } from 'vue-i18n'
import { unmarkText } from '#base/strings/spreadsheet-text'
import { bytesOfEscapedText, decodeText } from '#base/strings/visible-text'
import { valueOfInput } from '#renderer/parts/tables/cell-input'
import { isTransactionalKeyView } from '#renderer/parts/tables/key-ranges'
import { lineBreaksOf, normalizeLineBreaks } from '#renderer/parts/tables/line-breaks'
import { hasOnlyReadableCells, rawKey, useRowStore, type SeenValue } from '#renderer/parts/tables/row-store'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { notice } from '#renderer/services/notice'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import type { PendingRow } from '../pending-changes'
import { conflictError, type RowChanges, type RowOverwrite } from '../rows/row-changes'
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

export type CellFill = ReturnType<typeof useCellFill>

/** Returns functions that paste into cells or clear them. Each row is saved with its own compare-and-set. */
export function useCellFill(table: () => RowTable | undefined, edit: CellEdit, changes: RowChanges) {
  const { t } = useI18n()
  const client = useApiClient()
  const rowStore = useRowStore()
  const { reportRowLosses } = useLossNotice()
  function refuse(title: string, reason: string): false {
    notice.value = { kind: 'reason', title, text: reason }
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

  async function encode(pair: PairView, seen: SeenValue, cells: ReturnType<typeof cellsOf>, typed = '') {
    const key = pair.key.bytes
    const before = await seen()
    if (before === undefined) {
      await rowStore.reread(key)
      throw conflictError(pair.key)
    }
    if (pair.row === undefined) return { before, value: bytesOfPasted(typed) }
    const request = { tableId: pair.row.tableId, cells, replaced: { key, value: before } }
    return { before, value: (await client.keyspace.encodeRow.query(request)).value }
  }

  /**
   * Queues the write of a block, whose cells are pending until then.
   * @param mayLoseExpiry whether the user has agreed that the rows lose their time to live
   */
  function write(title: string, target: FillTarget, block: CellBlock, mayLoseExpiry = false): void {
    const { columns } = target
    const definitions = table()?.columns
    const cells = block.map((texts) => cellsOf(columns, texts))
    const marks: PendingRow[] = []
    const rows: Array<RowOverwrite & { readonly pair: PairView }> = []
    const needsForm = ({ row }: PairView) =>
      definitions === undefined ? row !== undefined : !hasOnlyReadableCells(row)

    /** Binds the next lines of the block to these rows, or says why not. */
    function bind(pairs: readonly PairView[]): boolean {
      const reason = whyReadOnly(pairs) ?? (pairs.some(needsForm) ? t('data.grid.needsForm') : undefined)
      if (reason !== undefined) return refuse(title, reason)
      for (const pair of pairs) {
        const texts = block[rows.length] ?? []
        const values = cells[rows.length] ?? []
        const seen = rowStore.see(pair)
        rows.push({ pair, key: pair.key, encode: () => encode(pair, seen, values, texts[0]) })
        const valueOf = ({ source }: ListColumn, place: number) =>
          [source, typeof source === 'number' ? (values[source] ?? null) : bytesOfPasted(texts[place] ?? '')] as const
        marks.push({ key: pair.key, cells: new Map(columns.slice(0, texts.length).map(valueOf)) })
      }
      return true
    }

    if (!bind(target.listed)) return
    const isBound = target.more?.().then(bind) ?? true
    void changes.enqueue([...marks], async (queued) => {
      try {
        const fits = (await isBound) && (rows.length === block.length || refuse(title, t('data.grid.doesNotFit')))
        if (!fits) return []
        queued.pending.rows = marks
        if (!mayLoseExpiry && (await isExpiryUnknown(rows.map(({ pair }) => pair)))) {
          queued.fail({ title, warning: t('data.changeLosesExpiry'), retry: () => write(title, target, block, true) })
          return []
        }
        const changedRows = await changes.overwrite(queued, rows)
        if (changedRows.length === rows.length) reportRowLosses(definitions ?? [], cells)
        return changedRows
      } catch (thrown) {
        queued.fail({ title, error: toApiError(thrown), retry: () => write(title, target, block, mayLoseExpiry) })
        return []
      }
    })
  }

  async function isExpiryUnknown(pairs: readonly PairView[]): Promise<boolean> {
    const pair = pairs.find(({ key }) => !isTransactionalKeyView(key))
    return pair !== undefined && (await client.keyspace.expiry.query({ key: rawKey(pair.key.bytes) })) === undefined
  }

  const whyReadOnly = (pairs: readonly PairView[]) => pairs.map(edit.whyReadOnly).find(Boolean)

  /** Writes a block into these rows, and the first of these columns, or says why not. */
  function paste(target: FillTarget, block: CellBlock): void {
    const title = t('data.grid.paste')
    if (target.columns[0]?.isKey) refuse(title, whyReadOnly(target.listed) ?? t('data.grid.keyIsFixed'))
    else if (block.some((texts) => texts.length > target.columns.length)) refuse(title, t('data.grid.doesNotFit'))
    else write(title, target, block)
  }

  /** Sets cells to NULL, or says why not. */
  function clear(pairs: readonly PairView[], columns: readonly ListColumn[]): void {
    const title = t('data.grid.clear')
    const required = columns.find((column) => column.isKey || definitionOf(column)?.nullable !== true)
    const reason = whyReadOnly(pairs) ?? (required && t('data.grid.notNull', { column: required.name }))
    const block = pairs.map(() => columns.map(() => ''))
    if (reason === undefined) write(title, { listed: pairs, columns }, block)
    else refuse(title, reason)
  }

  return { paste, clear }
}
