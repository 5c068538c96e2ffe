import type { TimeZone } from './time-zone'

/** The properties of a table's column that encoding and decoding its rows need. */
export interface RowColumn {
  readonly name: string
  /** The name of the type, such as `VARCHAR`, in upper or lower case. */
  readonly sqlType: string
  /** The type of the elements of an ARRAY, LIST or MULTISET. */
  readonly elementType: string | undefined
  /** The total number of digits of a DECIMAL, or undefined if the table does not specify it. */
  readonly precision: number | undefined
  /** The number of digits after the point of a DECIMAL. */
  readonly scale: number | undefined
  readonly nullable: boolean
  /** The column's position in the key, from 0; undefined if it is not part of the key. */
  readonly keyPosition: number | undefined
  /** Whether the SQL layer added the column, as it does for indexes and for tables without a primary key. */
  readonly isHidden: boolean
  /** The default value as an SQL expression, such as `'none'` or `7`. */
  readonly defaultValue: string | undefined
}

/** Whether users see the column. In a table without a primary key, they need the hidden one to identify a row. */
export const isVisibleColumn = ({ isHidden, keyPosition }: RowColumn): boolean => !isHidden || keyPosition !== undefined

/** Returns the index of a column, or -1. As in SQL, names are case-insensitive. */
export function findColumnIndex(columns: ReadonlyArray<Pick<RowColumn, 'name'>>, name: string): number {
  // Other clients can create columns whose names differ only in their case.
  const exactIndex = columns.findIndex((column) => column.name === name)
  return exactIndex >= 0 ? exactIndex : columns.findIndex((column) => column.name.toLowerCase() === name.toLowerCase())
}

/** The storage type of a value. `time` counts ms of the day, `date` and `timestamp` ms since 1970. */
export type ValueKind =
  | 'boolean'
  | 'int'
  | 'long'
  | 'float'
  | 'double'
  | 'decimal'
  | 'text'
  | 'bytes'
  | 'date'
  | 'time'
  | 'timestamp'

/** The storage type of a column: a single value or a list. */
export interface ColumnType {
  /** The kind of the value, or of the elements of a list. */
  readonly kind: ValueKind
  readonly isList: boolean
}

/** Whether a column of this type keeps DingoDB's SQL layer from loading its list of tables. */
export const breaksSqlLayer = (sqlType: string): boolean => /^\s*(?:TINYINT|SMALLINT)\b/i.test(sqlType)

const kindsBySqlType: Readonly<Record<string, ValueKind | undefined>> = {
  BOOLEAN: 'boolean',
  BOOL: 'boolean',
  TINYINT: 'int',
  SMALLINT: 'int',
  INT: 'int',
  INTEGER: 'int',
  BIGINT: 'long',
  LONG: 'long',
  BIT: 'long',
  FLOAT: 'float',
  DOUBLE: 'double',
  REAL: 'double',
  DECIMAL: 'decimal',
  CHAR: 'text',
  VARCHAR: 'text',
  STRING: 'text',
  TEXT: 'text',
  JSON: 'text',
  VECTOR: 'text',
  DATE: 'date',
  TIME: 'time',
  TIMESTAMP: 'timestamp',
  DATETIME: 'timestamp',
  BINARY: 'bytes',
  VARBINARY: 'bytes',
  BYTES: 'bytes',
  BLOB: 'bytes',
  // These types hold serialized Java objects.
  MAP: 'bytes',
  TUPLE: 'bytes',
  DICT: 'bytes',
  OBJECT: 'bytes',
  ANY: 'bytes',
}

const listTypes: ReadonlySet<string> = new Set(['ARRAY', 'LIST', 'MULTISET'])

/** Returns the storage type for an SQL type, or undefined if DingoDB's rows have no such type. */
export function columnTypeOf({
  sqlType,
  elementType,
}: Pick<RowColumn, 'sqlType' | 'elementType'>): ColumnType | undefined {
  const isList = listTypes.has(sqlType.toUpperCase())
  const kind = kindsBySqlType[(isList ? (elementType ?? '') : sqlType).toUpperCase()]
  // Lists of bytes do not exist.
  return kind === undefined || (isList && kind === 'bytes') ? undefined : { kind, isList }
}

/** The names under which the SQL layer stores some types, and which its clients expect. */
const storedNames: Readonly<Record<string, string | undefined>> = {
  TEXT: 'VARCHAR',
  JSON: 'VARCHAR',
  BLOB: 'VARBINARY',
  MAP: 'ANY',
}

/** Splits a type such as `VARCHAR(40)`, `DECIMAL(10, 2)` or `INT ARRAY` into its parts. An invalid text gives an empty name. */
export function splitSqlType(text: string) {
  const [, name = '', first, scaleText, list] =
    /^\s*(\w+)\s*(?:\(\s*(\d+)\s*(?:,\s*(\d+)\s*)?\))?(?:\s+(ARRAY|MULTISET))?\s*$/i.exec(text) ?? []
  const [precision, scale] = [first, scaleText].map((digits) => (digits === undefined ? undefined : Number(digits)))
  return { name, precision, scale, list }
}

/** Parses an SQL type to the fields that a table stores. An unknown type is returned as written, in `sqlType`. */
export function parseSqlType(text: string): Pick<RowColumn, 'sqlType' | 'elementType' | 'precision' | 'scale'> {
  const { name, precision, scale, list } = splitSqlType(text)
  const storedName = storedNames[name.toUpperCase()] ?? name.toUpperCase()
  const type = list === undefined ? { sqlType: storedName } : { sqlType: list.toUpperCase(), elementType: storedName }
  const column = { elementType: undefined, ...type }
  if (columnTypeOf(column) === undefined) {
    return { sqlType: text.trim(), elementType: undefined, precision: undefined, scale: undefined }
  }
  // As in SQL, DECIMAL(10) has no digits after the point.
  const isDecimal = precision !== undefined && storedName === 'DECIMAL'
  return { ...column, precision, scale: isDecimal ? (scale ?? 0) : undefined }
}

/** The columns of a table, prepared for decoding and encoding many rows. */
export interface RowFormat {
  readonly columns: readonly RowColumn[]
  /** The storage type of each column, or undefined where it is unknown. */
  readonly types: ReadonlyArray<ColumnType | undefined>
  /** The indexes of the key columns, in key order. */
  readonly keyColumns: readonly number[]
  /** The indexes of the columns that are not part of the key. */
  readonly valueColumns: readonly number[]
  /** The time zone of the columns of type TIMESTAMP. */
  readonly timeZone: TimeZone
  /** Whether cells hold values in their stored form, for computing, rather than in their form for display. */
  readonly hasStoredValues: boolean
}

/** The greatest length or precision of any DingoDB type. */
export const MAX_TYPE_PRECISION = 65_535

/** Prepares the columns of a table for decoding and encoding rows. */
export function rowFormatOf(describedColumns: readonly RowColumn[], timeZone: TimeZone): RowFormat {
  const columns = describedColumns.map(withValidPrecision)
  const keyColumns: number[] = []
  const valueColumns: number[] = []
  for (const [index, { keyPosition }] of columns.entries()) {
    ;(keyPosition === undefined ? valueColumns : keyColumns).push(index)
  }
  keyColumns.sort((left, right) => (columns[left]?.keyPosition ?? 0) - (columns[right]?.keyPosition ?? 0))
  return {
    columns,
    types: columns.map(columnTypeOf),
    keyColumns,
    valueColumns,
    timeZone,
    hasStoredValues: false,
  }
}

/** Drops an impossible precision and scale. A cluster can report any numbers, and values and keys are padded to them. */
function withValidPrecision(column: RowColumn): RowColumn {
  const { precision = 0, scale = 0 } = column
  return precision <= MAX_TYPE_PRECISION && scale <= precision
    ? column
    : { ...column, precision: undefined, scale: undefined }
}

/** Whether a key repeats the encoded length of such a column at its end. */
export const hasLengthInKey = (kind: ValueKind, codecVersion: CodecVersion): boolean =>
  kind === 'bytes' || kind === 'decimal' || (kind === 'text' && codecVersion === 1)

/** The version of the row encoding. DingoDB writes 1 up to release 1.0, and 2 from 3.0 on. Newer releases read both. */
export type CodecVersion = 1 | 2

/**
 * Chooses the codec version for a new table. All DingoDB releases read version 1, but its keys hold a DECIMAL as text,
 * which puts 10.00 before 5.00. Tables with such keys therefore get version 2.
 */
export function newTableCodec({ columns, types, keyColumns }: RowFormat): CodecVersion {
  const decimals = keyColumns.filter((index) => types[index]?.kind === 'decimal')
  // Version 2 needs the number of digits.
  return decimals.length > 0 && decimals.every((index) => columns[index]?.precision !== undefined) ? 2 : 1
}

/** Whether the keys sort like texts although their first column holds numbers. */
export const isSortedAsText = (format: RowFormat | undefined, codecVersion: CodecVersion): boolean =>
  codecVersion === 1 && format?.types[format.keyColumns[0] ?? -1]?.kind === 'decimal'

/** The length of the suffix that ends each key: three zeros and the codec version. */
export const KEY_SUFFIX_BYTES = 4

/** The size in bytes of each kind of value, or undefined if it varies. */
export const fixedWidths: Readonly<Record<ValueKind, number | undefined>> = {
  boolean: 1,
  int: 4,
  long: 8,
  float: 4,
  double: 8,
  decimal: undefined,
  text: undefined,
  bytes: undefined,
  date: 8,
  time: 8,
  timestamp: 8,
}
