import { SandboxError } from '#base/errors/sandbox-error'
import { declaredScalarType, type VectorIndexDefinition } from '#database/model/vector-index'
import { checkVectorRowId, checkVectorRowValues, type VectorRow } from '#database/model/vector-row'
import type { Text } from '#locales/text'
import { english, text } from '#locales/tools/text'
import { usedWidth } from './ambiguity'
import { csvRecords, valuesOf, headingsOf, isShortRecord, LineTally, recordError, type CsvRecord } from './csv-records'
import type { Dialect } from './dialect'
import { errorInLine, type PeekableFile } from './file-text'
import { jsonRecords } from './json-records'
import { LossyValueReporter } from './lossy-value-reporter'
import { readNpyRows } from './npy'
import { ScalarTypeInference, parseScalarText } from './parse-scalars'
import { parseVectorId, parseVectorValues, vectorValuesOf } from './parse-vectors'
import { truncateForQuote } from './truncate-for-quote'
import { parseVectorRow } from './vector-json'

/** A vector of a file, or the reason why it is invalid. In a .npy file, `line` counts the rows of the array, from 1. */
export type FileVector =
  | { readonly line: number; readonly row: VectorRow; readonly isShort?: boolean; readonly error?: undefined }
  | { readonly line: number; readonly row?: undefined; readonly isShort?: undefined; readonly error: SandboxError }

export interface VectorFileOptions {
  /** The base for generated ids. A row without an id gets this plus its position in the file. */
  readonly firstId: bigint
  /** Receives an English sentence for each guess that the user should know about, and for changed values. */
  readonly onNote: (note: string) => void
}

interface UnparsedVector {
  readonly line: number
  readonly isShort?: boolean
  /** Parses the row, and gives it `id` if it has none. */
  readonly parse: (id: bigint, lossReporter: LossyValueReporter) => VectorRow
}

const invalidArgument = (message: Text) => new SandboxError('INVALID_ARGUMENT', message)

/**
 * Parses vectors while the file is being read, and checks them against the table.
 *
 * @throws SandboxError INVALID_ARGUMENT if the file has another format; the errors of the file
 */
export async function* readVectors(
  file: PeekableFile,
  dialect: Dialect | 'npy',
  table: { readonly name: string; readonly index: VectorIndexDefinition },
  options: VectorFileOptions,
): AsyncGenerator<FileVector, void, undefined> {
  const vectors =
    dialect === 'npy'
      ? npyVectors(file, table.index)
      : (dialect.format === 'csv' ? csvVectors : jsonVectors)(file, dialect, table.index, options)
  const lossReporter = new LossyValueReporter((note) => options.onNote(english(note)))
  let id = options.firstId
  for await (const { line, isShort, parse } of vectors) {
    let fileVector: FileVector
    try {
      const row = parse(id++, lossReporter)
      checkVectorRowId(row.id)
      checkVectorRowValues(table, row.values)
      fileVector = isShort === true ? { line, row, isShort } : { line, row }
    } catch (thrown) {
      fileVector = { line, error: SandboxError.from(thrown) }
    }
    yield fileVector
  }
}

async function* npyVectors(file: PeekableFile, index: VectorIndexDefinition): AsyncIterable<UnparsedVector> {
  let line = 0
  for await (const numbers of readNpyRows(file.read())) {
    yield { line: ++line, parse: (id, lossReporter) => ({ id, values: vectorValuesOf(index, numbers, lossReporter) }) }
  }
}

async function* jsonVectors(
  file: PeekableFile,
  dialect: Dialect,
  index: VectorIndexDefinition,
  { onNote }: VectorFileOptions,
): AsyncIterable<UnparsedVector> {
  for await (const { line, source, error } of jsonRecords(file.read(), dialect, (note) => onNote(english(note)))) {
    const parse = (id: bigint, lossReporter: LossyValueReporter) => {
      if (error !== undefined) throw error
      return parseVectorRow(index, source, id, lossReporter, dialect.nullWords)
    }
    yield { line, parse }
  }
}

const parseNumber = (field: string | null): number => (field === null || field.trim() === '' ? NaN : Number(field))

/** Parses the numbers of a record. NumPy's `savetxt` separates them with spaces unless given a delimiter. */
function parseNumbers(fields: CsvRecord['fields']): number[] {
  const [first] = fields
  const used = fields.slice(0, usedWidth(fields))
  return (fields.length === 1 && typeof first === 'string' ? first.trim().split(/\s+/) : used).map(parseNumber)
}

/** Returns whether a line is pandas' default header 0, 1, 2 and so on. A shorter one is more likely a vector. */
const isPandasHeader = (fields: CsvRecord['fields']): boolean =>
  fields.length > 2 && fields.every((field, columnIndex) => field === String(columnIndex))

async function* csvVectors(
  file: PeekableFile,
  dialect: Dialect,
  index: VectorIndexDefinition,
  { onNote }: VectorFileOptions,
): AsyncIterable<UnparsedVector> {
  const layout = dialect.hasHeader ? await inferCsvLayout(file.peek(), dialect, index) : undefined
  if (layout !== undefined) for (const note of describeLayout(layout)) onNote(note)
  const noteInEnglish = (note: Text) => onNote(english(note))
  const fieldCount = layout?.headerRecord.fields.length ?? 0
  const shortRows = new LineTally('shortRows')
  for await (const record of csvRecords(file.read(), dialect, noteInEnglish)) {
    if (record.line === layout?.headerRecord.line) continue
    if (record.error === undefined && record.fields.length < fieldCount) shortRows.add(record.line)
    yield {
      line: record.line,
      isShort: isShortRecord(record, fieldCount, dialect, true),
      parse: (id, lossReporter) =>
        vectorOfRecord(index, layout, { ...record, fields: valuesOf(record, dialect) }, id, lossReporter),
    }
  }
  shortRows.report(noteInEnglish)
}

/** The columns of a CSV file, as inferred from its first line and all its rows. */
interface CsvLayout {
  readonly headerRecord: CsvRecord
  readonly header: CsvHeader
  /** The inferred type of each scalar column that the table's schema lacks and that is not always empty, by name. */
  readonly inferredTypes: Map<string, ScalarTypeInference>
}

/**
 * Infers the columns of a CSV file, reading only as long as a row can still change a type.
 * @returns undefined if the file has only numbers, as NumPy's `savetxt` writes them
 */
async function inferCsvLayout(
  file: AsyncIterable<Uint8Array>,
  dialect: Dialect,
  index: VectorIndexDefinition,
): Promise<CsvLayout | undefined> {
  let headerRecord: CsvRecord | undefined
  let header: CsvHeader | undefined
  let undecidedColumns: CsvHeader['scalars'] = []
  const inferredTypes = new Map<string, ScalarTypeInference>()
  for await (const record of csvRecords(file, dialect)) {
    const { line, quotedPositions, error } = record
    const fields = valuesOf(record, dialect)
    if (headerRecord === undefined) {
      if (error !== undefined) throw errorInLine(line, error)
      if (!parseNumbers(fields).some(Number.isNaN) && !isPandasHeader(fields)) return undefined
      headerRecord = { ...record, fields: headingsOf(record, dialect) }
      continue
    }
    // Ignore a row that the import refuses.
    if (recordError(record, headerRecord.fields.length) !== undefined) continue
    if (header === undefined) {
      try {
        header = parseHeader(headerRecord.fields, fields)
      } catch (thrown) {
        // A short row may lack the list that shows which column has the vectors.
        if (fields.length < headerRecord.fields.length) continue
        throw thrown
      }
      undecidedColumns = header.scalars.filter(([key]) => declaredScalarType(index, key) === undefined)
    }
    for (const [key, columnIndex] of undecidedColumns) {
      const literal = fields[columnIndex] ?? null
      if (literal === null) continue
      const inference = inferredTypes.get(key) ?? new ScalarTypeInference()
      inference.add(literal, quotedPositions.includes(columnIndex))
      inferredTypes.set(key, inference)
    }
    undecidedColumns = undecidedColumns.filter(([key]) => inferredTypes.get(key)?.type !== 'STRING')
    if (undecidedColumns.length === 0) break
  }
  // The names are checked even if no row follows.
  return headerRecord && { headerRecord, header: header ?? parseHeader(headerRecord.fields, []), inferredTypes }
}

function* describeLayout({ headerRecord: { line, fields }, inferredTypes }: CsvLayout): Iterable<string> {
  if (isPandasHeader(fields)) {
    yield `Line ${line} is read as the names of the columns, as pandas writes them. If it is a vector, use --no-header.`
  }
  for (const [columnIndex, name] of fields.entries()) {
    if (name === null || name === '') yield `Column ${columnIndex + 1} has no name, so it is not imported.`
  }
  if (inferredTypes.size === 0) return
  const types = Array.from(inferredTypes, ([key, { type }]) => `${truncateForQuote(key)} is ${type}`)
  yield `Types chosen from the file: ${types.join(', ')}. For other types, create the table with --column NAME:TYPE.`
}

/** The positions of the id, vector and scalar columns in a CSV file. */
interface CsvHeader {
  readonly id: number | undefined
  /** The column that has the whole vector as a list, or one column for each of its numbers. */
  readonly vector: number | readonly number[]
  readonly scalars: ReadonlyArray<readonly [name: string, at: number]>
}

const isList = (field: string): boolean => /^\s*[[{]\s*(?:[-+.\d]|np\.)/.test(field)

/** Finds the id, vector and scalar columns in a header. `firstRow` reveals the vector column if no name does. */
function parseHeader(fields: CsvRecord['fields'], firstRow: CsvRecord['fields']): CsvHeader {
  const others = new Map<string, number>()
  for (const [columnIndex, field] of fields.entries()) {
    const column = (field ?? '').replace(/^(?:id|vector)$/i, (name) => name.toLowerCase())
    if (others.has(column)) throw invalidArgument(text('tableErrors.columnTwice', { column }))
    // pandas writes the numbers of its rows into a column without a name.
    if (column !== '') others.set(column, columnIndex)
  }
  const takeColumn = (name: string): number | undefined => {
    const columnIndex = others.get(name)
    others.delete(name)
    return columnIndex
  }
  const id = takeColumn('id')
  // A list instead of a column name means that the file has no header line.
  const listColumns = [...others].filter(([name, columnIndex]) => isList(firstRow[columnIndex] ?? '') && !isList(name))
  const onlyListName = listColumns.length === 1 && !others.has('0') ? listColumns[0]?.[0] : undefined
  const listIndex = takeColumn('vector') ?? (onlyListName === undefined ? undefined : takeColumn(onlyListName))
  const numbered: number[] = []
  if (listIndex === undefined) {
    for (let at = takeColumn('0'); at !== undefined; at = takeColumn(String(numbered.length))) numbered.push(at)
    if (numbered.length === 0) throw invalidArgument(text('vectorTables.noVectorColumn'))
  }
  return { id, vector: listIndex ?? numbered, scalars: [...others] }
}

function vectorOfRecord(
  index: VectorIndexDefinition,
  layout: CsvLayout | undefined,
  record: CsvRecord,
  defaultId: bigint,
  lossReporter: LossyValueReporter,
): VectorRow {
  const { fields } = record
  const error = recordError(record, (layout?.headerRecord ?? record).fields.length)
  if (error !== undefined) throw error
  if (layout === undefined) return { id: defaultId, values: vectorValuesOf(index, parseNumbers(fields), lossReporter) }
  const { id, vector, scalars } = layout.header
  const cells = scalars.flatMap(([key, columnIndex]) => {
    const type = declaredScalarType(index, key) ?? layout.inferredTypes.get(key)?.type ?? 'STRING'
    const literal = fields[columnIndex] === '' && type !== 'STRING' ? null : (fields[columnIndex] ?? null)
    if (literal !== null && (type === 'FLOAT32' || type === 'DOUBLE'))
      lossReporter.checkNumber(key, literal, type === 'DOUBLE' ? 'double' : 'float')
    return literal === null ? [] : [[key, parseScalarText(key, literal, type)] as const]
  })
  return {
    id: id === undefined ? defaultId : parseVectorId(fields[id] ?? ''),
    values:
      typeof vector === 'number'
        ? parseVectorValues(index, fields[vector] ?? '', lossReporter)
        : vectorValuesOf(
            index,
            vector.map((columnIndex) => parseNumber(fields[columnIndex] ?? null)),
            lossReporter,
          ),
    scalars: Object.fromEntries(cells),
  }
}
