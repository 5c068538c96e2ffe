import { memoize } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { codecForNewRows } from '#database/client/table-description'
import type { Cell } from '#database/model/rows/cells'
import { decodeRow } from '#database/model/rows/decode-row'
import { encodeKeyPrefix } from '#database/model/rows/encode-row'
import { findColumnIndex, isVisibleColumn, type RowFormat } from '#database/model/rows/row-columns'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { type PossibleKeys, typedKeys, typedRowKeys } from '#tools/inspection/keys/typed-key'
import { assertTableWritable, type CatalogueTable } from '#tools/inspection/tables/catalogue'
import { fullName } from '#tools/operations/find-table'
import { expectPairFits } from '#tools/operations/rows'
import { duplicateNameError } from '#tools/row-files/common/row-json'
import { withZone } from '#tools/row-files/common/write-rows'
import { pairOfRow } from '#tools/row-files/row-files'
import type { Bytes, Row, RowKey, RowScanOptions, ScanOptions, TypedRow } from './library-types'
import { readBytes, readOptions, scanOptions } from './read-options'

// Encodes the keys, values and rows that users pass to a table, and decodes its rows. All throw INVALID_ARGUMENT.

/** A value with the keys under which it may be stored. */
export type Write = PossibleKeys & { readonly value: Uint8Array }

/** Returns the keys that a user's key can mean. */
export const keysOf = (table: CatalogueTable, key: Bytes): PossibleKeys => ({
  table,
  keys: typeof key === 'string' ? typedKeys(table, key) : [readBytes(key)],
})

export function writeOfPair(table: CatalogueTable, key: Bytes, value: Bytes): Write {
  const pair = { key: readBytes(key), value: readBytes(value) }
  assertTableWritable(table)
  expectPairFits(table, pair, ['Use putRow(), putRows() or putRowIfAbsent().'])
  return { table, keys: [pair.key], value: pair.value }
}

/** Returns the keys that a row with these values of its key columns can have. */
export const keysOfRow = (table: CatalogueTable, key: RowKey): PossibleKeys => ({
  table,
  keys: typedRowKeys(table, cellsOfKey(table, key)),
})

/** Encodes a row. Missing columns are NULL. */
export function writeOfRow(table: CatalogueTable, row: TypedRow): Write {
  const { columns } = formatOf(table)
  assertTableWritable(table)
  if (typeof row !== 'object' || row === null || Symbol.iterator in row)
    throw invalid('A row must be an object with the names of its columns.')
  const cells = new Map<number, Cell>()
  for (const [name, value] of Object.entries(row)) {
    const index = findColumnIndex(columns, name)
    if (index < 0) throw invalid(text('tableErrors.noColumn', { table: fullName(table), column: name }))
    if (cells.has(index)) throw duplicateNameError(name)
    cells.set(index, cellOf(name, value))
  }
  return {
    table,
    ...pairOfRow(
      table,
      columns.map((_, index) => cells.get(index) ?? null),
    ),
  }
}

/** Returns the function that decodes a table's pairs, whose keys have no partition. */
const rowDecoderOf = memoize((table: CatalogueTable): ((pair: Row) => TypedRow) => {
  const format = formatOf(table)
  const columns = format.columns.flatMap((column, index) =>
    isVisibleColumn(column) ? { name: column.name, index, kind: format.types[index]?.kind } : [],
  )
  // A copy of this object has all columns as its own properties, even one named `__proto__`.
  const emptyRow = Object.fromEntries(columns.map(({ name }): [string, Cell] => [name, null]))
  return ({ key, value }) => {
    const cells = decodeRow(format, key, value)?.cells
    if (cells === undefined)
      throw invalid(`The table ${fullName(table)} has a key that belongs to no row. Read it with scan().`)
    const row = { ...emptyRow }
    for (const { name, index, kind } of columns) row[name] = withZone(cells[index] ?? null, kind, format.timeZone)
    return row
  }
}, new WeakMap())

export const rowOfPair = (table: CatalogueTable, pair: Row): TypedRow => rowDecoderOf(table)(pair)

/** Converts the options of `scanRows`, whose bounds are values of the first key columns. */
export function pairScanOptions(table: CatalogueTable, options: RowScanOptions = {}): ScanOptions {
  readOptions(options, 'scanRows', scanOptions)
  formatOf(table)
  const [start, end] = [options.start, options.end].map((key) =>
    key === undefined ? undefined : boundaryOf(table, key),
  )
  return { ...options, start, end }
}

/** Returns the first possible key of the rows whose first key columns have these values. */
export const boundaryOf = (table: CatalogueTable, key: RowKey): Uint8Array =>
  encodeKeyPrefix(formatOf(table), cellsOfKey(table, key), codecForNewRows(table.definition))

/** Whether a key of `leaderOf` or `split` is given as values of the key columns, and not as in `get`. */
export const isRowKey = (table: CatalogueTable, key: RowKey): boolean =>
  table.rows !== undefined && typeof key !== 'string' && !(key instanceof Uint8Array)

function cellsOfKey(table: CatalogueTable, key: RowKey): readonly Cell[] {
  const { columns, keyColumns } = formatOf(table)
  const names = keyColumns.map((index) => columns[index]?.name ?? '')
  const values = [key].flat()
  if (values.length <= names.length) return values.map((value, position) => cellOf(names[position] ?? '', value))
  throw invalid(text('tableErrors.keyColumns', { table: fullName(table), keyColumnNames: names.join(', ') }))
}

function formatOf(table: CatalogueTable): RowFormat {
  if (table.rows !== undefined) return table.rows
  throw invalid(text('tableErrors.noColumns', { table: fullName(table) }))
}

/** Reads the argument of a method that takes many keys, pairs or rows. */
export function listOf<Item>(method: string, items: Iterable<Item>): Item[] {
  // A string and a Buffer are iterable, too.
  if (typeof items === 'object' && items !== null && Symbol.iterator in items && !ArrayBuffer.isView(items))
    return [...items]
  throw invalid(`${method}() takes a list.`)
}

const isScalar = (value: unknown) =>
  ['boolean', 'number', 'bigint', 'string'].includes(typeof value) || value instanceof Uint8Array

/** Reads the value of a column, which the codec then checks against its type. */
export function cellOf(column: string, value: unknown): Cell {
  if (value === undefined || value === null) return null
  if (Array.isArray(value) ? value.every(isScalar) : isScalar(value)) return value as Cell
  throw invalid(
    `The value for ${column} must be a string, number, bigint, boolean or Uint8Array, a list of these, or null. Give a date as text.`,
  )
}

const invalid = (message: Text | string) => new SandboxError('INVALID_ARGUMENT', message)
