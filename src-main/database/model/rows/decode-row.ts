import { noBytes } from '#base/bytes/bytes'
import { memoize } from '#base/collections'
import { ByteReader } from './byte-reader'
import type { Cell, ScalarValue } from './cells'
import { decodeDecimal } from './decimals'
import {
  hasLengthInKey,
  KEY_SUFFIX_BYTES,
  newTableCodec,
  fixedWidths,
  type CodecVersion,
  type ColumnType,
  type RowColumn,
  type RowFormat,
} from './row-columns'
import { toDisplayValue, toStoredValue } from './stored-value'

/** The cells of a row, with the versions in which it was written. */
export interface DecodedRow {
  readonly codecVersion: CodecVersion
  /** The schema version that the table had when the row was written; undefined if the value is damaged. */
  readonly schemaVersion: number | undefined
  /** One cell for each column. */
  readonly cells: readonly Cell[]
  /** The byte ranges that belong to no column of the table. */
  readonly unread: readonly UnreadBytes[]
}

/** A range `[start, end)` of bytes in a row's key or value that no column explains. */
export interface UnreadBytes {
  readonly of: 'key' | 'value'
  readonly start: number
  readonly end: number
}

/** Reads a column. It throws RangeError if the column has no known end, and returns undefined if only its content is damaged. */
type CellReader = (reader: ByteReader) => Cell | undefined

/** The way to read one column. */
interface ColumnReader {
  readonly index: number
  /** It is undefined if the type is unknown. */
  readonly read: CellReader | undefined
  /** The cell of a row that is older than the column. */
  readonly defaultCell: Cell
}

/** The way to read the rows of one codec version. */
interface RowReader {
  readonly keyColumns: readonly ColumnReader[]
  /** The number of bytes at the end of a key that repeat the lengths of its columns. */
  readonly keyLengthBytes: number
  readonly valueColumns: readonly ColumnReader[]
  /** The value columns by their index in the table. */
  readonly valueColumnAt: ReadonlyArray<ColumnReader | undefined>
}

/** Returns the readers of a table's rows. They are prepared once, because everything but the bytes is the same for each row. */
const rowReadersOf = memoize(
  (format: RowFormat) => ({ 1: prepareRowReader(format, 1), 2: prepareRowReader(format, 2) }),
  new WeakMap(),
)

function prepareRowReader(format: RowFormat, codecVersion: CodecVersion): RowReader {
  const prepare = (indexes: readonly number[], readerOf: typeof keyCellReader) =>
    indexes.map((index): ColumnReader => {
      const column = format.columns[index] as RowColumn
      const type = format.types[index]
      return {
        index,
        read: type && readerOf(format, column, type, codecVersion),
        defaultCell: defaultOf(format, column, type),
      }
    })
  const valueColumns = prepare(format.valueColumns, valueCellReader)
  const valueColumnAt: ColumnReader[] = []
  for (const column of valueColumns) valueColumnAt[column.index] = column
  const kinds = format.keyColumns.flatMap((index) => format.types[index]?.kind ?? [])
  return {
    keyColumns: prepare(format.keyColumns, keyCellReader),
    keyLengthBytes: 4 * kinds.filter((kind) => hasLengthInKey(kind, codecVersion)).length,
    valueColumns,
    valueColumnAt,
  }
}

/** Returns the codec version in a key's last byte, or undefined if the key does not end like that of a row. */
function codecVersionOf(key: Uint8Array): CodecVersion | undefined {
  const end = key.length - KEY_SUFFIX_BYTES
  const version = key[key.length - 1]
  if (end < 0 || (version !== 1 && version !== 2)) return undefined
  return key[end] === 0 && key[end + 1] === 0 && key[end + 2] === 0 ? version : undefined
}

/**
 * Decodes a row of DingoDB's SQL layer. An unreadable column does not prevent reading the others, as far as their
 * positions are known.
 * @param key the key without namespace and partition id
 * @param isTruncated whether the value may have been truncated, so that the columns at its end are unreadable
 * @returns undefined if the key does not end like the key of a row
 */
export function decodeRow(
  format: RowFormat,
  key: Uint8Array,
  value: Uint8Array,
  isTruncated = false,
): DecodedRow | undefined {
  const codecVersion = codecVersionOf(key)
  if (codecVersion === undefined) return undefined
  const cells = new Array<Cell>(format.columns.length).fill(null)
  const unread: UnreadBytes[] = []
  const rowReader = rowReadersOf(format)[codecVersion]
  decodeKey(rowReader, key, cells, unread)
  const reader = new ByteReader(value)
  const schemaVersion = value.length < 4 ? undefined : reader.uint32()
  reader.offset = Math.min(4, value.length)
  if (codecVersion === 1) decodeValueV1(rowReader, reader, cells, unread, isTruncated)
  else decodeValueV2(rowReader, value, cells, unread, isTruncated)
  return { codecVersion, schemaVersion, cells, unread }
}

function decodeKey(
  { keyColumns, keyLengthBytes }: RowReader,
  key: Uint8Array,
  cells: Cell[],
  unreadRanges: UnreadBytes[],
): void {
  const reader = new ByteReader(key, 0, key.length - KEY_SUFFIX_BYTES)
  // The lengths at the end of the key are redundant, so only their number is checked.
  if (readInOrder(keyColumns, reader, cells, false) && reader.end - reader.offset !== keyLengthBytes) {
    unreadRanges.push({ of: 'key', start: reader.offset, end: reader.end })
  }
}

function keyCellReader(
  format: RowFormat,
  { nullable, precision = 0, scale = 0 }: RowColumn,
  { kind, isList }: ColumnType,
  codecVersion: CodecVersion,
): CellReader {
  const read: CellReader = (reader) => {
    if (kind === 'decimal' && codecVersion === 2) {
      const bytes = reader.keyBytes()
      return bytes && decodeDecimal(bytes, precision, scale)
    }
    const storedValue = reader.keyValue(kind)
    return storedValue === undefined ? undefined : toDisplayValue(storedValue, kind, format)
  }
  if (!isList)
    return nullable || (codecVersion === 2 && kind === 'bytes') ? withNullMarker(read, fixedWidths[kind]) : read
  return () => {
    throw new RangeError('Keys have no lists.')
  }
}

function valueCellReader(
  format: RowFormat,
  { nullable }: RowColumn,
  { kind, isList }: ColumnType,
  codecVersion: CodecVersion,
): CellReader {
  const readScalar = (reader: ByteReader): ScalarValue | undefined => {
    const storedValue = reader.value(kind)
    return storedValue === undefined ? undefined : toDisplayValue(storedValue, kind, format)
  }
  const readList: CellReader = (reader) => {
    const count = reader.uint32()
    // Do not allocate memory for a damaged count.
    if (count > reader.end - reader.offset) throw new RangeError('The list is too long.')
    const elements = Array.from({ length: count }, () => readScalar(reader))
    return elements.includes(undefined) ? undefined : (elements as ScalarValue[])
  }
  const read = isList ? readList : readScalar
  return nullable && codecVersion === 1 ? withNullMarker(read, isList ? 0 : fixedWidths[kind]) : read
}

/** Reads a byte before the value, which is 0 for NULL. A NULL still takes `width` bytes. */
const withNullMarker =
  (read: CellReader, width = 0): CellReader =>
  (reader) => {
    if (reader.uint8() !== 0) return read(reader)
    reader.take(width)
    return null
  }

/** Decodes the key columns, in key order. Returns undefined if the key does not end like that of a row. */
export function decodeRowKey(format: RowFormat, key: Uint8Array): readonly Cell[] | undefined {
  const codecVersion = codecVersionOf(key)
  if (codecVersion === undefined) return undefined
  const cells: Cell[] = []
  decodeKey(rowReadersOf(format)[codecVersion], key, cells, [])
  return format.keyColumns.map((index) => cells[index] ?? null)
}

/** Decodes the first key columns from a partition boundary. Returns undefined unless the bytes end exactly after a column. */
export function decodeKeyPrefix(format: RowFormat, prefix: Uint8Array): readonly Cell[] | undefined {
  for (const codecVersion of [2, 1] as const) {
    const { cells, end } = firstKeyCells(format, prefix, codecVersion)
    if (cells.length > 0 && end === prefix.length) return cells
  }
  return undefined
}

/** Decodes the first columns of a truncated key. The last value can be the beginning of a text. */
export function decodeTruncatedKey(format: RowFormat, key: Uint8Array): readonly Cell[] {
  const { cells, end } = firstKeyCells(format, key, newTableCodec(format))
  const index = format.keyColumns[cells.length] ?? -1
  if (format.types[index]?.kind !== 'text') return cells
  const groups = key.subarray(format.columns[index]?.nullable === true ? end + 1 : end)
  // Every ninth byte is a marker, and zeros fill the last group. As a stream, the decoder omits a cut character.
  const bytes = groups.filter((byte, offset) => offset % 9 !== 8 && byte !== 0)
  return [...cells, new TextDecoder().decode(bytes, { stream: true })]
}

function firstKeyCells(format: RowFormat, key: Uint8Array, codecVersion: CodecVersion) {
  const reader = new ByteReader(key)
  const cells: Cell[] = []
  let end = 0
  for (const { read } of rowReadersOf(format)[codecVersion].keyColumns) {
    if (read === undefined || end === key.length) break
    const cell = tryRead(read, reader)
    if (cell === undefined) break
    cells.push(cell)
    end = reader.offset
  }
  return { cells, end }
}

/**
 * Decodes a value of codec 1, whose columns follow each other. A value that ends early predates the remaining columns,
 * which get their defaults.
 */
function decodeValueV1(
  { valueColumns }: RowReader,
  reader: ByteReader,
  cells: Cell[],
  unread: UnreadBytes[],
  isTruncated: boolean,
) {
  const isWhole = readInOrder(valueColumns, reader, cells, !isTruncated)
  if (isWhole && reader.offset < reader.end) unread.push({ of: 'value', start: reader.offset, end: reader.end })
}

/**
 * Reads columns one after the other into `cells`. After a column without a known end, the others are unreadable.
 * @param mayEndEarly whether the columns after the end of the bytes get their defaults
 * @returns whether all columns have a known end
 */
function readInOrder(
  columns: readonly ColumnReader[],
  reader: ByteReader,
  cells: Cell[],
  mayEndEarly: boolean,
): boolean {
  let isPositionUnknown = false
  for (const { index, read, defaultCell } of columns) {
    const start = reader.offset
    if (isPositionUnknown) {
      cells[index] = { problem: 'after-unreadable', bytes: noBytes }
    } else if (read === undefined) {
      cells[index] = { problem: 'unknown-type', bytes: reader.bytes.subarray(start, reader.end) }
      isPositionUnknown = true
    } else {
      try {
        const cell = mayEndEarly && start === reader.end ? defaultCell : read(reader)
        cells[index] = cell === undefined ? damagedCell(reader.bytes, start, reader.offset) : cell
      } catch (thrown) {
        if (!(thrown instanceof RangeError)) throw thrown
        cells[index] = damagedCell(reader.bytes, start, reader.end)
        isPositionUnknown = true
      }
    }
  }
  return !isPositionUnknown
}

/** Decodes a value of codec 2, which begins with a list of columns and their offsets. */
function decodeValueV2(
  { valueColumns, valueColumnAt }: RowReader,
  value: Uint8Array,
  cells: Cell[],
  unreadRanges: UnreadBytes[],
  isTruncated: boolean,
) {
  let listedColumns: readonly ListedColumn[]
  try {
    listedColumns = readColumnList(value, isTruncated)
  } catch (thrown) {
    if (!(thrown instanceof RangeError)) throw thrown
    for (const { index } of valueColumns) cells[index] = damagedCell(value, 0, 0)
    unreadRanges.push({ of: 'value', start: 0, end: value.length })
    return
  }
  const unlistedColumns = [...valueColumnAt]
  for (const { index, start, end } of listedColumns) {
    const column = unlistedColumns[index]
    if (column === undefined) {
      if (start < end) unreadRanges.push({ of: 'value', start, end })
      continue
    }
    unlistedColumns[index] = undefined
    if (start === end) {
      cells[index] = null
    } else if (column.read === undefined) {
      cells[index] = { problem: 'unknown-type', bytes: value.subarray(start, end) }
    } else {
      const reader = new ByteReader(value, start, Math.min(end, value.length))
      cells[index] = tryRead(column.read, reader) ?? damagedCell(value, start, end)
      if (reader.offset < end) unreadRanges.push({ of: 'value', start: reader.offset, end })
    }
  }
  for (const column of unlistedColumns) if (column !== undefined) cells[column.index] = column.defaultCell
}

interface ListedColumn {
  readonly index: number
  readonly start: number
  /** The offset after the column's bytes, which equals `start` if the value is null. */
  readonly end: number
}

const NULL_OFFSET = 0xffffffff

/** Parses the header of codec 2: the counts of non-null and null columns, their indexes, then their offsets. */
function readColumnList(value: Uint8Array, isTruncated: boolean): readonly ListedColumn[] {
  if (value.length === 4) return []
  const reader = new ByteReader(value, 4)
  const count = reader.uint16() + reader.uint16()
  const indexesOffset = reader.offset
  const dataOffset = indexesOffset + 6 * count
  const listedColumns: ListedColumn[] = []
  // The columns' bytes are in the order of the list, so each column ends where the next one begins.
  let end = isTruncated ? Infinity : value.length
  for (let position = count - 1; position >= 0; position -= 1) {
    reader.offset = indexesOffset + 2 * position
    const index = reader.uint16()
    reader.offset = indexesOffset + 2 * count + 4 * position
    const offset = reader.uint32()
    const start = offset === NULL_OFFSET ? end : offset
    if (start < dataOffset || start > end) throw new RangeError('An offset is wrong.')
    listedColumns.push({ index, start, end })
    end = start
  }
  return listedColumns.reverse()
}

function tryRead(read: CellReader, reader: ByteReader): Cell | undefined {
  try {
    return read(reader)
  } catch (thrown) {
    if (thrown instanceof RangeError) return undefined
    throw thrown
  }
}

const damagedCell = (bytes: Uint8Array, start: number, end: number): Cell => ({
  problem: 'damaged',
  bytes: bytes.subarray(start, end),
})

/** Returns a column's default value. The catalogue stores default texts both with and without quotes. */
function defaultOf(format: RowFormat, { defaultValue = '' }: RowColumn, type: ColumnType | undefined): Cell {
  const text = defaultValue.trim()
  if (text === '' || text.toUpperCase() === 'NULL') return null
  const [, quotedText] = /^'(.*)'$/s.exec(text) ?? []
  const literal = quotedText?.replaceAll("''", "'") ?? text
  const displayFormat = { ...format, hasStoredValues: false }
  const stored = type === undefined || type.isList ? undefined : toStoredValue(literal, type.kind, displayFormat)
  const shown = stored === undefined || type === undefined ? undefined : toDisplayValue(stored, type.kind, format)
  return shown ?? { problem: 'unknown-default', bytes: noBytes }
}
