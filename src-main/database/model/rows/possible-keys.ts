import { bytesToHex } from '#base/bytes/hex'
import { pushAll } from '#base/collections'
import { encodedKeyLength, unpaddedKeyLength } from '../keys/memcomparable'
import type { Cell } from './cells'
import { normalizeDecimal } from './decimals'
import { encodeKeyPrefix, encodeRowKey, toStoredCell } from './encode-row'
import type { CodecVersion, RowColumn, RowFormat } from './row-columns'

// DingoDB's programs write equal values in several forms: a DECIMAL with the digits that they were given, a CHAR with or
// without blanks at its end. To find a row, try the keys with all forms.

/** The maximum number of candidate keys for a row. Each costs a call to a store. */
const MAX_CANDIDATE_KEYS = 100

/**
 * Returns the keys that a row with these values can have, beginning with that of a new row. The list is incomplete if
 * several columns have many forms. Arguments and errors are those of `encodeRow`.
 */
export function equivalentRowKeys(
  format: RowFormat,
  cells: readonly Cell[],
  codecVersion: CodecVersion,
): readonly Uint8Array[] {
  if (format.keyColumns.every((index) => hasOneForm(format, index))) return [encodeRowKey(format, cells, codecVersion)]
  const formsByColumn = format.keyColumns.map((index) => storedFormsOf(format, cells, index, codecVersion))
  const limit = Math.floor(MAX_CANDIDATE_KEYS ** (1 / formsByColumn.filter(({ length }) => length > 1).length))
  let rows: ReadonlyArray<readonly Cell[]> = [format.columns.map(() => null)]
  for (const [position, index] of format.keyColumns.entries()) {
    rows = rows.flatMap((row) => formsByColumn[position]?.slice(0, limit).map((form) => row.with(index, form)) ?? [])
  }
  return rows.map((row) => encodeRowKey(asStored(format), row, codecVersion))
}

/** Returns {@link equivalentRowKeys} in both codec versions, `codecVersion` first, because a table can mix them. */
export const possibleRowKeys = (format: RowFormat, cells: readonly Cell[], codecVersion: CodecVersion) =>
  inBothVersions(codecVersion, (version) => equivalentRowKeys(format, cells, version))

/** Returns a row that has these values in its first key columns, and is null otherwise. */
export const cellsOfKey = ({ columns, keyColumns }: RowFormat, values: readonly Cell[]): readonly Cell[] =>
  columns.map((_, index) => values[keyColumns.indexOf(index)] ?? null)

/**
 * Returns the prefixes of all keys whose first columns have these values. If the last is a text, it may continue.
 * @param codecVersion the version of new rows, whose prefixes come first
 * @throws SandboxError the errors of `encodeRow`
 */
export function possibleKeyPrefixes(
  format: RowFormat,
  values: readonly string[],
  codecVersion: CodecVersion,
): readonly Uint8Array[] {
  const cells = cellsOfKey(format, values)
  const last = format.keyColumns[values.length - 1] ?? 0
  const text = format.types[last]?.kind === 'text' ? (toStoredCell(format, last, cells) as Uint8Array) : undefined
  const paddingLength = text === undefined ? 0 : encodedKeyLength(text.length) - unpaddedKeyLength(text.length)
  return inBothVersions(codecVersion, (version) => {
    let starts: ReadonlyArray<readonly Cell[]> = [[]]
    for (const index of format.keyColumns.slice(0, values.length)) {
      const forms = index === last && text !== undefined ? [text] : storedFormsOf(format, cells, index, version)
      starts = starts.flatMap((start) => forms.map((form) => [...start, form])).slice(0, MAX_CANDIDATE_KEYS)
    }
    const prefixes = starts.map((start) => encodeKeyPrefix(asStored(format), start, version))
    return prefixes.map((prefix) => prefix.subarray(0, prefix.length - paddingLength))
  })
}

function inBothVersions(
  codecVersion: CodecVersion,
  keysOf: (version: CodecVersion) => readonly Uint8Array[],
): readonly Uint8Array[] {
  const keys = [...keysOf(codecVersion)]
  try {
    pushAll(keys, keysOf(codecVersion === 1 ? 2 : 1))
  } catch {
    // Rows of the other version cannot have these values.
  }
  return [...new Map(keys.map((key) => [bytesToHex(key), key])).values()]
}

const asStored = (format: RowFormat): RowFormat => ({ ...format, hasStoredValues: true })

/** Whether {@link storedFormsOf} returns one form for every value of a column. */
function hasOneForm({ columns, types }: RowFormat, index: number): boolean {
  const kind = types[index]?.kind
  return kind !== 'decimal' && kind !== 'float' && kind !== 'double' && columns[index]?.sqlType !== 'CHAR'
}

/** Returns up to 100 stored forms of a column's value, the likely ones first: that of a new row, then the shortest. */
function storedFormsOf(
  format: RowFormat,
  cells: readonly Cell[],
  index: number,
  version: CodecVersion,
): readonly Cell[] {
  const column = format.columns[index] as RowColumn
  const kind = format.types[index]?.kind
  if (kind === 'decimal' && version === 1 && (cells[index] ?? null) !== null) {
    // DingoDB does not check the number of digits in this version.
    const unboundedColumn = { ...column, precision: undefined, scale: undefined }
    const text = String(toStoredCell({ ...format, columns: format.columns.with(index, unboundedColumn) }, index, cells))
    const { length: needed } = /(?<=\.)\d+/.exec(text)?.[0] ?? ''
    const limit = Math.max(needed, column.scale ?? 0)
    const others = Array.from({ length: Math.min(limit - needed, MAX_CANDIDATE_KEYS - 1) }, (_, more) => needed + more)
    return [limit, ...others].map((scale) => normalizeDecimal(text, undefined, scale) ?? text)
  }
  const value = toStoredCell(format, index, cells)
  // Negative zero in a key reads as NaN.
  if (Number.isNaN(value)) return [value, -0]
  if (column.sqlType !== 'CHAR' || !(value instanceof Uint8Array)) return [value]
  const text = new TextDecoder().decode(value)
  return [value, new TextEncoder().encode(text.padEnd(column.precision ?? 0))]
}
