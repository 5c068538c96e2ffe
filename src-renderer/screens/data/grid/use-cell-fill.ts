import Papa from 'papaparse'
import { shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { SandboxError } from '#base/errors/sandbox-error'
import { bytesOfEscapedText, decodeText } from '#base/strings/visible-text'
import { text } from '#renderer/locales/text'
import { valueOfInput } from '#renderer/parts/tables/cell-input'
import { isTransactionalKeyView, keyName } from '#renderer/parts/tables/key-ranges'
import { lineBreaksOf, normalizeLineBreaks } from '#renderer/parts/tables/line-breaks'
import { hasOnlyReadableCells, isAsListed, rawKey, useRowStore } from '#renderer/parts/tables/row-store'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { notice } from '#renderer/services/notice'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import type { OverwriteRows } from '../rows/row-changes'
import type { ListColumn } from './grid-columns'
import type { CellEdit } from './use-cell-edit'

/** The texts of a rectangle of cells, row by row. */
export type CellBlock = ReadonlyArray<readonly string[]>

/** Parses the text that a spreadsheet copies. Quotes that no spreadsheet would write stay in the text. */
export function parseCellBlock(copied: string): CellBlock {
  const source = copied.replace(/\r?\n$/, '')
  // The parser's own guess of the line break takes an inch mark for an opening quote.
  const lines = source.replace(/(?<=^|[\t\r\n])("[^"]*(?:""[^"]*)*")|\r\n?/g, (_, quoted?: string) => quoted ?? '\n')
  const { data, errors } = Papa.parse<string[]>(lines, { delimiter: '\t', newline: '\n' })
  return errors.length === 0 && data.length > 0 ? data : source.split(/\r?\n/).map((line) => line.split('\t'))
}

/** Converts pasted text to a value. Only a value that is not text is copied as `\x` and hex. */
function bytesOfPasted(typed: string): Uint8Array {
  const bytes = typed.startsWith('\\x') ? bytesOfEscapedText(typed) : undefined
  return bytes !== undefined && decodeText(bytes) === undefined ? bytes : new TextEncoder().encode(typed)
}

export type CellFill = ReturnType<typeof useCellFill>

/** Returns functions that paste into cells or clear them. Each row is saved with its own compare-and-set. */
export function useCellFill(table: () => RowTable | undefined, edit: CellEdit, overwriteRows: OverwriteRows) {
  const { t } = useI18n()
  const client = useApiClient()
  const rowStore = useRowStore()
  const { reportRowLosses } = useLossNotice()
  /** A write that waits for the user's consent, because it would remove a time to live. The editor and the form say that in a note. */
  const expiryQuestion = shallowRef<{ readonly title: string; readonly confirm: () => Promise<void> }>()
  const refuse = (title: string, reason: string) => void (notice.value = { kind: 'reason', title, text: reason })
  const definitionOf = ({ source }: ListColumn) => (typeof source === 'number' ? table()?.columns[source] : undefined)

  /** Converts the texts for one row. The columns that keep their values are undefined. */
  const cellsOf = (columns: readonly ListColumn[], texts: readonly string[]) =>
    (table()?.columns ?? []).map((column, index) => {
      const typed = texts[columns.findIndex(({ source }) => source === index)]
      if (typed === undefined) return undefined
      const input = { text: normalizeLineBreaks(typed), breaks: lineBreaksOf(typed), isNull: column.nullable }
      return valueOfInput(input, column)
    })

  async function encode(pair: PairView, cells: ReturnType<typeof cellsOf>, typed = '') {
    const key = pair.key.bytes
    const stored = await rowStore.wholeValueOf(pair)
    const before = stored.value
    if (before === undefined) throw new SandboxError('CLIENT_NOT_FOUND', text('data.noSuchKey'))
    if (!isAsListed(stored, pair)) {
      await rowStore.reread(key)
      throw new SandboxError('CLIENT_CONFLICT', text('data.grid.changedMeanwhile', { key: keyName(pair.key) }))
    }
    if (pair.row === undefined) return { before, value: bytesOfPasted(typed) }
    const request = { tableId: pair.row.tableId, cells, replaced: { key, value: before } }
    return { before, value: (await client.keyspace.encodeRow.query(request)).value }
  }

  async function write(title: string, pairs: readonly PairView[], columns: readonly ListColumn[], block: CellBlock) {
    const needsForm = ({ row }: PairView) => (table() === undefined ? row !== undefined : !hasOnlyReadableCells(row))
    if (pairs.some(needsForm)) return refuse(title, t('data.grid.needsForm'))
    const cells = block.map((texts) => cellsOf(columns, texts))
    const definitions = table()?.columns ?? []
    async function overwrite(): Promise<void> {
      edit.isBusy.value = true
      const isComplete = await overwriteRows(
        pairs.map((pair, at) => ({ key: pair.key, encode: () => encode(pair, cells[at] ?? [], block[at]?.[0]) })),
      )
      edit.isBusy.value = false
      if (isComplete) reportRowLosses(definitions, cells)
    }
    edit.isBusy.value = true
    await runAction(title, async () => {
      if (await isExpiryUnknown(pairs)) expiryQuestion.value = { title, confirm: overwrite }
      else await overwrite()
    })
    edit.isBusy.value = false
  }

  async function isExpiryUnknown(pairs: readonly PairView[]): Promise<boolean> {
    const pair = pairs.find(({ key }) => !isTransactionalKeyView(key))
    return pair !== undefined && (await client.keyspace.expiry.query({ key: rawKey(pair.key.bytes) })) === undefined
  }

  const whyReadOnly = (pairs: readonly PairView[]) => pairs.map(edit.whyReadOnly).find(Boolean)

  /** Writes a block into the first of these rows and columns, or says why not. */
  async function paste(pairs: readonly PairView[], columns: readonly ListColumn[], block: CellBlock): Promise<void> {
    const title = t('data.grid.paste')
    const width = block.reduce((most, texts) => Math.max(most, texts.length), 0)
    const targets = pairs.slice(0, block.length)
    const reason = whyReadOnly(targets) ?? (columns[0]?.isKey ? t('data.grid.keyIsFixed') : undefined)
    if (reason !== undefined) refuse(title, reason)
    else if (block.length > pairs.length || width > columns.length) refuse(title, t('data.grid.doesNotFit'))
    else await write(title, targets, columns, block)
  }

  /** Sets cells to NULL, or says why not. */
  async function clear(pairs: readonly PairView[], columns: readonly ListColumn[]): Promise<void> {
    const title = t('data.grid.clear')
    const required = columns.find((column) => column.isKey || definitionOf(column)?.nullable !== true)
    const reason = whyReadOnly(pairs) ?? (required && t('data.grid.notNull', { column: required.name }))
    const block = pairs.map(() => columns.map(() => ''))
    if (reason === undefined) await write(title, pairs, columns, block)
    else refuse(title, reason)
  }

  return { paste, clear, expiryQuestion }
}
