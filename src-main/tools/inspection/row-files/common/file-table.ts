import type { KeyValue } from '../../../../base/bytes/bytes'
import { bytesToHex, hexToBytes } from '../../../../base/bytes/hex'
import type { Cell } from '../../../../database/model/rows/cells'
import type { RowColumn, RowFormat } from '../../../../database/model/rows/row-columns'
import { rowFormatOf } from '../../../../database/model/rows/row-columns'
import { TimeZone } from '../../../../database/model/rows/time-zone'
import { SandboxError } from '../../../../base/errors/sandbox-error'
import { decodeText } from '../../../../base/strings/visible-text'
import { text } from '../../../../words/tools/text'
import { encodeExactly } from '../../../../base/strings/well-formed-text'

export const rowFileFormats = ['csv', 'json', 'sql'] as const

/** `json`: one JSON object per line. `sql`: INSERT statements, which cannot be read again. */
export type RowFileFormat = (typeof rowFileFormats)[number]

export const rowFileEndings: Readonly<Record<RowFileFormat, string>> = { csv: '.csv', json: '.jsonl', sql: '.sql' }

/** Undefined for an unknown extension. */
export function formatOfFile(name: string): RowFileFormat | undefined {
  if (/\.(?:json|jsonl|ndjson)$/i.test(name)) return 'json'
  return rowFileFormats.find((format) => name.toLowerCase().endsWith(rowFileEndings[format]))
}

/** The table of the rows in a file. */
export interface FileTable {
  readonly schema: string
  readonly name: string
  /** {@link pairFormat} for a table without columns. */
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

/** Describes a table without columns as one with the columns `key` and `value`. */
export const pairFormat: RowFormat = rowFormatOf([pairColumn('key', 0), pairColumn('value')], new TimeZone('UTC'))

/** Bytes that are not text become hex, such as `0xcafe`. So do texts that begin with `0x`. */
export const cellsOfPair = ({ key, value }: KeyValue): readonly Cell[] => [textOfBytes(key), textOfBytes(value)]

function textOfBytes(bytes: Uint8Array): string {
  const shown = decodeText(bytes)
  return shown === undefined || /^0x/i.test(shown) ? `0x${bytesToHex(bytes)}` : shown
}

/** The opposite of {@link cellsOfPair}. @throws SandboxError INVALID_ARGUMENT */
export function pairOfCells([key = null, value = null]: readonly Cell[]): KeyValue {
  return { key: bytesOfCell(key, 'key'), value: bytesOfCell(value, 'value') }
}

function bytesOfCell(cell: Cell, column: string): Uint8Array {
  if (cell instanceof Uint8Array) return cell
  if (typeof cell === 'string' && (cell !== '' || column === 'value')) {
    return (/^0x(?:[0-9a-f]{2})*$/i.test(cell) && hexToBytes(cell)) || encodeExactly(cell)
  }
  throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.wrongValue', { column }), {
    advice: text(cell === null || cell === '' ? 'tableErrors.needs.value' : 'tableErrors.needs.text'),
    details: { name: column },
  })
}
