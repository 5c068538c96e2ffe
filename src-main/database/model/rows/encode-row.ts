import { pooledBytes, type KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { isWellFormed } from '#base/strings/well-formed-text'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { encodeKey } from '../keys/memcomparable'
import { isUnreadable, type Cell, type ScalarValue } from './cells'
import { localTimeProblem, type LocalTimeProblem } from './date-time'
import { encodeDecimal, normalizeDecimal, withGivenDigits } from './decimals'
import {
  hasLengthInKey,
  fixedWidths,
  type CodecVersion,
  type RowColumn,
  type RowFormat,
  type ValueKind,
} from './row-columns'
import { toStoredValue, type StoredValue } from './stored-value'

/** The versions that an encoded row records. */
export interface RowVersions {
  readonly codecVersion: CodecVersion
  /** The version of the table's definition. */
  readonly schemaVersion: number
}

/**
 * Encodes a row as DingoDB's SQL layer does. The key has no namespace and partition id.
 * @param cells for each column, its value as `decodeRow` returns it, or its text
 * @throws SandboxError INVALID_ARGUMENT with the index of the column in `details.column` and its name in `details.name`
 */
export function encodeRow(format: RowFormat, cells: readonly Cell[], versions: RowVersions): KeyValue {
  return { key: encodeRowKey(format, cells, versions.codecVersion), value: encodeRowValue(format, cells, versions) }
}

/** Works like {@link encodeRow}, but encodes only the value. */
export function encodeRowValue(format: RowFormat, cells: readonly Cell[], versions: RowVersions): Uint8Array {
  const writer = sharedWriter.reset()
  writer.uint32(versions.schemaVersion)
  if (versions.codecVersion === 1) {
    for (const index of format.valueColumns) writeColumnV1(writer, format, index, cells)
  } else {
    writeColumnsV2(writer, format, cells)
  }
  return writer.finish()
}

/** Works like {@link encodeRow}, but encodes only the key. */
export function encodeRowKey(format: RowFormat, cells: readonly Cell[], codecVersion: CodecVersion): Uint8Array {
  const writer = sharedWriter.reset()
  const lengths = format.keyColumns.map((index) => writeKeyColumn(writer, format, index, cells, codecVersion))
  for (const length of lengths.reverse()) if (length !== undefined) writer.uint32LittleEndian(length)
  writer.uint32(codecVersion)
  return writer.finish()
}

/**
 * Returns the prefix of all keys whose first columns have these values, such as the boundary of a partition.
 * @throws SandboxError the errors of {@link encodeRow}
 */
export function encodeKeyPrefix(format: RowFormat, values: readonly Cell[], codecVersion: CodecVersion): Uint8Array {
  const writer = sharedWriter.reset()
  const cells: Cell[] = []
  for (const [position, value] of values.entries()) {
    const index = format.keyColumns[position]
    if (index === undefined) break
    cells[index] = value
    writeKeyColumn(writer, format, index, cells, codecVersion)
  }
  return writer.finish()
}

/** Writes one key column. Returns its encoded length if the end of the key must repeat it. */
function writeKeyColumn(
  writer: ByteWriter,
  format: RowFormat,
  index: number,
  cells: readonly Cell[],
  codecVersion: CodecVersion,
): number | undefined {
  const column = format.columns[index] as RowColumn
  const type = format.types[index]
  if (type === undefined || type.isList) throw invalidValueError(index, column, unknownTypeAdvice(column))
  const { kind } = type
  const hasNullMarker = column.nullable || (codecVersion === 2 && kind === 'bytes')
  const value = toStoredCell(format, index, cells)
  if (hasNullMarker) writer.uint8(value === null ? 0 : 1)
  const width = fixedWidths[kind]
  if (value === null) {
    writer.zeros(width ?? 0)
    return hasLengthInKey(kind, codecVersion) ? 0 : undefined
  }
  if (width !== undefined) {
    writer.keyValue(value as StoredValue, kind)
    return undefined
  }
  const encodedBytes = encodeKey(bytesInKey(value as StoredValue, index, column, kind, codecVersion))
  writer.bytes(encodedBytes)
  return hasLengthInKey(kind, codecVersion) ? encodedBytes.length : undefined
}

function bytesInKey(
  value: StoredValue,
  index: number,
  column: RowColumn,
  kind: ValueKind,
  codecVersion: CodecVersion,
): Uint8Array {
  if (kind !== 'decimal' || codecVersion === 1) return bytesOf(value)
  const { precision = 0, scale = 0 } = column
  const bytes = precision === 0 ? undefined : encodeDecimal(String(value), precision, scale)
  if (bytes !== undefined) return bytes
  throw invalidValueError(index, column, text('tableErrors.needs.decimal'))
}

function writeColumnV1(writer: ByteWriter, format: RowFormat, index: number, cells: readonly Cell[]): void {
  const column = format.columns[index] as RowColumn
  const type = format.types[index]
  const value = cellToWrite(format, index, cells)
  if (column.nullable) writer.uint8(value === null ? 0 : 1)
  if (value === null) writer.zeros(type === undefined || type.isList ? 0 : (fixedWidths[type.kind] ?? 0))
  else writer.cell(value, type?.kind ?? 'text')
}

const NULL_OFFSET = 0xffffffff

function writeColumnsV2(writer: ByteWriter, format: RowFormat, cells: readonly Cell[]): void {
  const values = format.valueColumns.map((index) => cellToWrite(format, index, cells))
  const nullCount = values.filter((value) => value === null).length
  writer.uint16(values.length - nullCount)
  writer.uint16(nullCount)
  for (const index of format.valueColumns) writer.uint16(index)
  const offsetsStart = writer.length
  writer.zeros(4 * values.length)
  for (const [position, index] of format.valueColumns.entries()) {
    const value = values[position] ?? null
    writer.uint32At(offsetsStart + 4 * position, value === null ? NULL_OFFSET : writer.length)
    if (value !== null) writer.cell(value, format.types[index]?.kind ?? 'text')
  }
}

/** Works like {@link toStoredCell}, but an ordinary text stays a string: the writer encodes it without a copy. */
function cellToWrite(format: RowFormat, index: number, cells: readonly Cell[]): ReturnType<typeof toStoredCell> {
  const cell = cells[index]
  const type = format.types[index]
  const isOrdinaryText = type?.kind === 'text' && !type.isList && format.columns[index]?.sqlType !== 'CHAR'
  return isOrdinaryText && typeof cell === 'string' && isWellFormed(cell) ? cell : toStoredCell(format, index, cells)
}

/** Returns a cell in the form in which it is stored. Equal values of a key have the same form, so that the keys are equal. */
export function toStoredCell(
  format: RowFormat,
  index: number,
  cells: readonly Cell[],
): StoredValue | readonly StoredValue[] | null {
  const column = format.columns[index] as RowColumn
  const type = format.types[index]
  const cell = cells[index] ?? null
  if (type === undefined) throw invalidValueError(index, column, unknownTypeAdvice(column))
  if (cell === null) {
    if (column.nullable) return null
    throw invalidValueError(index, column, text('tableErrors.needs.value'))
  }
  if (isUnreadable(cell)) throw invalidValueError(index, column, expectedTypeAdvice(type))
  const isList = typeof cell === 'object' && !(cell instanceof Uint8Array)
  if (isList !== type.isList) throw invalidValueError(index, column, expectedTypeAdvice(type))
  return isList ? cell.map((one) => storedScalar(format, index, type, one)) : storedScalar(format, index, type, cell)
}

type ColumnType = NonNullable<RowFormat['types'][number]>

const expectedTypeAdvice = ({ isList, kind }: ColumnType): Text => text(`tableErrors.needs.${isList ? 'list' : kind}`)

function storedScalar(format: RowFormat, index: number, type: ColumnType, value: ScalarValue): StoredValue {
  const column = format.columns[index] as RowColumn
  if (typeof value === 'string' && !isWellFormed(value))
    throw invalidValueError(index, column, text('inputErrors.notWellFormed'))
  const stored = toStoredValue(value, type.kind, format)
  if (stored !== undefined) return format.hasStoredValues ? stored : normalizeValue(stored, index, column, type.kind)
  const problem = type.kind === 'timestamp' ? localTimeProblem(String(value).trim(), format.timeZone) : undefined
  throw invalidValueError(index, column, problem === undefined ? expectedTypeAdvice(type) : localTimeAdvice(problem))
}

function normalizeValue(value: StoredValue, index: number, column: RowColumn, kind: ValueKind): StoredValue {
  if (kind === 'decimal') {
    const digits =
      column.precision === undefined && column.keyPosition === undefined
        ? withGivenDigits(String(value))
        : normalizeDecimal(String(value), column.precision, column.scale)
    if (digits === undefined) throw invalidValueError(index, column, text('tableErrors.needs.decimal'))
    return digits
  }
  // In SQL, blanks at the end of a CHAR do not count.
  if (column.sqlType === 'CHAR') return trimTrailingBlanks(value as Uint8Array)
  // DingoDB writes negative zero in a key in a way that reads as NaN.
  return value === 0 && column.keyPosition !== undefined ? 0 : value
}

function trimTrailingBlanks(text: Uint8Array): Uint8Array {
  let end = text.length
  while (text[end - 1] === BLANK) end -= 1
  return text.subarray(0, end)
}

const BLANK = 0x20

const unknownTypeAdvice = ({ sqlType }: RowColumn): Text => text('tableErrors.needs.unknown', { type: sqlType })

const localTimeAdvice = ({ kind, choices: [first = '', second = ''] }: LocalTimeProblem): Text =>
  kind === 'skipped' ? text('tableErrors.needs.skippedTime') : text('tableErrors.needs.repeatedTime', { first, second })

const invalidValueError = (index: number, { name }: RowColumn, advice: Text): SandboxError =>
  new SandboxError('INVALID_ARGUMENT', text('tableErrors.wrongValue', { column: name }), {
    advice,
    details: { column: index, name },
  })

const textEncoder = new TextEncoder()

const bytesOf = (value: StoredValue): Uint8Array =>
  value instanceof Uint8Array ? value : textEncoder.encode(String(value))

/** Writes a text as UTF-8, and returns its length in bytes. For a short text of ASCII, a loop is faster than a call to the encoder. */
function encodeTextInto(target: Uint8Array, offset: number, input: string): number {
  let at = 0
  if (input.length <= MAX_LOOPED_LENGTH)
    for (; at < input.length && input.charCodeAt(at) < 0x80; at += 1) target[offset + at] = input.charCodeAt(at)
  return at === input.length ? at : textEncoder.encodeInto(input, target.subarray(offset)).written
}

const MAX_LOOPED_LENGTH = 64
/** V8 keeps arrays up to this length on its heap. A longer one needs memory of its own, which takes longer than encoding a row. */
const MAX_HEAP_ARRAY_BYTES = 64
const INITIAL_BUFFER_BYTES = 4_096

/** A growing buffer for encoding a row. Numbers are big-endian unless a method's name says otherwise. */
class ByteWriter {
  #bytes = new Uint8Array(INITIAL_BUFFER_BYTES)
  #view = new DataView(this.#bytes.buffer)
  length = 0

  /** Discards the written bytes, including those of a failed encoding. */
  reset(): this {
    this.length = 0
    if (this.#bytes.length > INITIAL_BUFFER_BYTES) this.#setBuffer(new Uint8Array(INITIAL_BUFFER_BYTES))
    return this
  }

  uint8(value: number): void {
    const offset = this.#reserve(1)
    this.#view.setUint8(offset, value)
  }

  uint16(value: number): void {
    const offset = this.#reserve(2)
    this.#view.setUint16(offset, value)
  }

  uint32(value: number): void {
    const offset = this.#reserve(4)
    this.#view.setUint32(offset, value)
  }

  uint32At(offset: number, value: number): void {
    this.#view.setUint32(offset, value)
  }

  uint32LittleEndian(value: number): void {
    const offset = this.#reserve(4)
    this.#view.setUint32(offset, value, true)
  }

  zeros(count: number): void {
    const offset = this.#reserve(count)
    this.#bytes.fill(0, offset, this.length)
  }

  bytes(bytes: Uint8Array): void {
    const offset = this.#reserve(bytes.length)
    this.#bytes.set(bytes, offset)
  }

  cell(value: StoredValue | readonly StoredValue[], kind: ValueKind): void {
    if (typeof value !== 'object' || value instanceof Uint8Array) {
      this.value(value, kind)
      return
    }
    this.uint32(value.length)
    for (const element of value) this.value(element, kind)
  }

  /** Writes a column in the encoding of a row's value, not of its key. */
  value(value: StoredValue, kind: ValueKind): void {
    const width = fixedWidths[kind]
    // A text is encoded in place if it surely fits, at up to 3 bytes for each character.
    if (width === undefined && typeof value === 'string' && this.length + 4 + 3 * value.length <= this.#bytes.length) {
      const written = encodeTextInto(this.#bytes, this.length + 4, value)
      this.uint32(written)
      this.length += written
      return
    }
    if (width === undefined) {
      const bytes = bytesOf(value)
      this.uint32(bytes.length)
      this.bytes(bytes)
      return
    }
    const offset = this.#reserve(width)
    if (kind === 'boolean') this.#view.setUint8(offset, value === true ? 1 : 0)
    else if (kind === 'int') this.#view.setInt32(offset, Number(value))
    else if (kind === 'float') this.#view.setFloat32(offset, Number(value))
    else if (kind === 'double') this.#view.setFloat64(offset, Number(value))
    else this.#view.setBigInt64(offset, BigInt(value as bigint | number))
  }

  /** Writes a column of a row's key, in a form that keeps the order. The type must have a fixed length. */
  keyValue(value: StoredValue, kind: ValueKind): void {
    const offset = this.length
    this.value(value, kind)
    if (kind === 'boolean') return
    const isNegativeFloat = (kind === 'float' || kind === 'double') && Number(value) < 0
    const bytes = this.#bytes
    if (!isNegativeFloat) bytes[offset] = (bytes[offset] as number) ^ 0x80
    else for (let at = offset; at < this.length; at += 1) bytes[at] = ~(bytes[at] as number)
  }

  finish(): Uint8Array {
    if (this.length <= MAX_HEAP_ARRAY_BYTES) return this.#bytes.slice(0, this.length)
    const bytes = pooledBytes(this.length)
    bytes.set(this.#bytes.subarray(0, this.length))
    return bytes
  }

  /** Reserves `count` bytes, growing the buffer if needed, and returns their offset. */
  #reserve(count: number): number {
    const offset = this.length
    this.length += count
    if (this.length > this.#bytes.length) {
      const grownBuffer = new Uint8Array(Math.max(this.length, 2 * this.#bytes.length))
      grownBuffer.set(this.#bytes)
      this.#setBuffer(grownBuffer)
    }
    return offset
  }

  #setBuffer(bytes: Uint8Array<ArrayBuffer>): void {
    this.#bytes = bytes
    this.#view = new DataView(bytes.buffer)
  }
}

/** The writer that all encodings share, because allocating a buffer takes longer than encoding a row. Encodings never nest. */
const sharedWriter = new ByteWriter()
