import type { KeyValue } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import { decodeText } from '#base/strings/visible-text'
import { encodeExactly } from '#base/strings/well-formed-text'
import type { Cell } from '#database/model/rows/cells'
import { rowFormatOf, type RowColumn, type RowFormat } from '#database/model/rows/row-columns'
import { TimeZone } from '#database/model/rows/time-zone'
import { text } from '#locales/tools/text'
import { extraColumnName, extraColumnIndex, invalidCellError } from './extra-columns'

export const rowFileFormats = ['csv', 'tsv', 'json'] as const

/** The format of a file of rows. `json` has one object per line. */
export type RowFileFormat = (typeof rowFileFormats)[number]

export const rowFileExtensions: Readonly<Record<RowFileFormat, string>> = {
  csv: '.csv',
  tsv: '.tsv',
  json: '.jsonl',
}

/** Returns the format that a file's extension implies, or undefined for an unknown extension. */
export function formatOfFile(name: string): RowFileFormat | undefined {
  if (/\.(?:json|jsonl|ndjson)$/i.test(name)) return 'json'
  return rowFileFormats.find((format) => name.toLowerCase().endsWith(rowFileExtensions[format]))
}

/** The table that a file's rows are imported into or exported from. */
export interface FileTable {
  readonly schema: string
  readonly name: string
  /** The row format, which is {@link pairFormat} for a table without columns. */
  readonly rows: RowFormat
}

const pairColumn = (name: string, keyPosition?: number): RowColumn => ({
  name,
  sqlType: 'VARCHAR',
  elementType: undefined,
  precision: undefined,
  scale: undefined,
  nullable: false,
  keyPosition,
  isHidden: false,
  defaultValue: undefined,
})

/** The row format that presents a key-value table as having the columns `key` and `value`. */
export const pairFormat: RowFormat = rowFormatOf([pairColumn('key', 0), pairColumn('value')], new TimeZone('UTC'))

/** Returns a key and its value as texts, or as bytes if they are not text. */
export const cellsOfPair = ({ key, value }: KeyValue): readonly Cell[] => [
  decodeText(key) ?? key,
  decodeText(value) ?? value,
]

/** Reverses {@link cellsOfPair}. A text is hex only if the extra column says so. @throws SandboxError INVALID_ARGUMENT */
export function pairOfCells(cells: readonly Cell[]): KeyValue {
  const inHex = cells[extraColumnIndex(pairFormat, 'hex')] ?? ''
  if (typeof inHex !== 'string' || !['', 'key', 'value', 'key value'].includes(inHex)) {
    throw invalidCellError(extraColumnName(pairFormat, 'hex'), text('tableErrors.needs.hexColumns'))
  }
  if (cells[0] === '') throw invalidCellError('key', text('tableErrors.needs.value'))
  return { key: bytesOfCell(cells[0] ?? null, 'key', inHex), value: bytesOfCell(cells[1] ?? null, 'value', inHex) }
}

function bytesOfCell(cell: Cell, column: string, hexColumns: string): Uint8Array {
  if (cell instanceof Uint8Array) return cell
  if (typeof cell !== 'string')
    throw invalidCellError(column, text(`tableErrors.needs.${cell === null ? 'value' : 'text'}`))
  const bytes = hexColumns.includes(column) ? hexToBytes(cell) : encodeExactly(cell)
  if (bytes === undefined) throw invalidCellError(column, text('tableErrors.needs.bytes'))
  return bytes
}
