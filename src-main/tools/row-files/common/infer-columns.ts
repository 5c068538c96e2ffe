import { parseTree } from 'jsonc-parser'
import { SandboxError } from '#base/errors/sandbox-error'
import { ExactNumber, withoutLongStrings } from '#base/strings/exact-json'
import { text } from '#locales/tools/text'
import { ambiguityError, usedWidth } from './ambiguity'
import { uniqueColumnNames } from './column-names'
import { csvPages, csvRecords, valuesOf, headingsOf, type CsvRecord } from './csv-records'
import { detectDialect } from './detect-dialect'
import type { Dialect, DialectOverrides } from './dialect'
import { extraColumnName } from './extra-columns'
import { pairFormat } from './file-table'
import { errorInLine, type PeekableFile } from './file-text'
import { hasFormOfData, judgeFirstRow } from './infer-header'
import { KeyCandidate, keyRank } from './infer-key'
import { looksLikeNumberOrDate, TypeInference, valueAsText, type InferredType } from './infer-type'
import { jsonRecords } from './json-records'
import { bytesOfJson, invalidNumberError, parseJsonObject } from './row-json'

/** The maximum number of columns in a file. It leaves room for a row number within the limit of the API. */
const MAX_COLUMNS = 511
const HEADER_SAMPLE_ROWS = 50

/** A column of a file, with a name that a table can have. */
export interface InferredColumn extends InferredType {
  readonly name: string
}

/** The columns that were inferred from a whole file. */
export interface InferredColumns {
  readonly dialect: Dialect
  /** The line of a CSV file that names the columns. */
  readonly headerLine: number | undefined
  readonly columns: readonly InferredColumn[]
  /** Whether the file is the export of a table without columns that has binary data. Only such a table can hold it. */
  readonly isPairs: boolean
  /** The name of the column that is proposed as the key, if there is one. */
  readonly key: string | undefined
}

/** Returns whether a value has the form `{"hex": …}`, in which an export writes bytes that are not text. */
const isBinaryJson = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).join() === 'hex'

/** Collects the evidence for each column's type, and for a key, while a file is scanned. */
class SchemaInference {
  readonly columns: Array<{
    readonly heading: string | null
    /** The first line that has this column, if the header lacks it. */
    readonly addedInLine: number | undefined
    readonly type: TypeInference
    readonly rank: number
    readonly key: KeyCandidate | undefined
  }> = []
  rowCount = 0
  headerLine: number | undefined
  /** The forms of the values that are not strings. An export of pairs has only bytes. */
  readonly #forms = new Set<'bytes' | 'other'>()
  /** The header, if one of its fields occurs again in its column. */
  repeatedHeader: CsvRecord | undefined
  /** The error of the first row that cannot be read. The import refuses such rows, so they do not affect the types. */
  firstError: SandboxError | undefined
  readonly dialect: Dialect

  constructor(dialect: Dialect) {
    this.dialect = dialect
  }

  /** Adds a column and returns its position. */
  addColumn(heading: string | null, addedInLine?: number): number {
    if (this.columns.length === MAX_COLUMNS)
      throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.tooManyColumns', { most: MAX_COLUMNS }))
    const rank = keyRank(heading ?? '', this.columns.length)
    const type = new TypeInference(this.dialect)
    return (
      this.columns.push({
        heading,
        addedInLine,
        type,
        rank: rank ?? Infinity,
        key: rank === undefined ? undefined : new KeyCandidate(),
      }) - 1
    )
  }

  addValue(position: number, value: unknown, line: number, keepsSpaces = false): void {
    if (typeof value !== 'string') this.#forms.add(isBinaryJson(value) ? 'bytes' : 'other')
    if (value === null) return
    this.columns[position]?.type.add(value, line, keepsSpaces)
    this.columns[position]?.key?.add(
      typeof value === 'object' && !(value instanceof ExactNumber) ? '' : valueAsText(value),
    )
  }

  /** Records an unreadable row. Throws an encoding error instead, because that affects the whole file. */
  skipRow(line: number, error: SandboxError): void {
    if (error.details['encoding'] !== undefined) throw errorInLine(line, error)
    this.firstError ??= errorInLine(line, error)
  }

  get result(): InferredColumns {
    const { rowCount, headerLine } = this
    const isCsv = this.dialect.format === 'csv'
    const names = uniqueColumnNames(this.columns.map(({ heading }) => heading))
    // The scan has met no line that these would change.
    const dialect = {
      ...this.dialect,
      hasQuotes: this.dialect.hasQuotes ?? true,
      skipsComments: this.dialect.skipsComments ?? false,
      dayFirstByColumn: new Map(
        this.columns.map(({ type }, at) => [isCsv ? at : (names[at] ?? '').toLowerCase(), type.dateOrder.isDayFirst]),
      ),
    }
    const namedColumns = this.columns
      .map((column, position) => ({
        ...column,
        ...column.type.result(),
        name: names[position] ?? '',
      }))
      // In an export, this column says when the rows expire.
      .filter(({ name }) => name !== extraColumnName({ columns: [] }, 'expires_at'))
    const heading = namedColumns.map(({ name }) => name).join()
    const hasBytes = this.#forms.has('bytes') && !this.#forms.has('other')
    if (heading === `key,value,${extraColumnName(pairFormat, 'hex')}` || (heading === 'key,value' && hasBytes)) {
      const columns = pairFormat.columns.map(({ name }) => ({ name, sqlType: 'VARBINARY' }))
      return { dialect, headerLine, columns, key: 'key', isPairs: true }
    }
    const [keyColumn] = namedColumns
      .filter((column) => column.key?.canBeKey(column.sqlType, rowCount))
      .sort((left, right) => left.rank - right.rank)
    const columns = namedColumns.map(({ name, heading, sqlType, remark, inKey, addedInLine }) => {
      if (addedInLine !== undefined)
        return { name, sqlType, inKey, remark: text('rowFiles.remark.longRow', { line: addedInLine }) }
      const isRenamed = dialect.hasHeader && name !== heading
      return { name, sqlType, inKey, remark: remark ?? (isRenamed ? text('rowFiles.remark.renamed') : undefined) }
    })
    return { dialect, headerLine, columns, key: keyColumn?.name, isPairs: false }
  }
}

/**
 * Scans a whole file, and infers its dialect, the type of each column, and a key.
 *
 * @throws SandboxError INVALID_ARGUMENT if the file has another encoding or format, no columns, more than 511, or
 *   lines that can be read in two ways; the errors of the file
 */
export async function inferColumns(file: PeekableFile, overrides: DialectOverrides): Promise<InferredColumns> {
  const detectedDialect = await detectDialect(file, overrides)
  const inference = await (detectedDialect.format === 'csv'
    ? scanCsvWithBestDialect(file, detectedDialect, overrides)
    : scanJson(file, detectedDialect))
  if (inference.repeatedHeader !== undefined && overrides.hasHeader === undefined)
    throw ambiguityError('header', detectedDialect.delimiter, inference.repeatedHeader)
  if (inference.columns.length > 0) return inference.result
  throw inference.firstError ?? new SandboxError('INVALID_ARGUMENT', text('rowFiles.noRows'))
}

/** Returns whether the first line of the table names its columns. @throws SandboxError INVALID_ARGUMENT if that is unclear */
async function detectHeader(file: PeekableFile, dialect: Dialect): Promise<boolean> {
  const sample: CsvRecord[] = []
  for await (const record of csvRecords(file.peek(), dialect)) {
    // The beginning of a value shows its kind, and the whole values may not fit into memory.
    const fields = valuesOf(record, dialect).map((field) => field && [...field.slice(0, 100)].join(''))
    if (sample.push({ ...record, fields }) === HEADER_SAMPLE_ROWS) break
  }
  const rows = sample.map(({ fields }) => fields)
  const verdict = judgeFirstRow(rows)
  const isUnclear = verdict === 'unclear' || (verdict === 'text' && hasFormOfData(rows))
  if (isUnclear && sample[0] !== undefined) throw ambiguityError('header', dialect.delimiter, sample[0])
  return verdict !== 'data'
}

/** Scans a CSV file after guessing whether it has a header. Retries a TSV file with errors without quoting. */
async function scanCsvWithBestDialect(
  file: PeekableFile,
  detected: Dialect,
  overrides: DialectOverrides,
): Promise<SchemaInference> {
  const dialect = { ...detected, hasHeader: overrides.hasHeader ?? (await detectHeader(file, detected)) }
  const inference = await scanCsv(file, dialect)
  if (inference.firstError === undefined || dialect.delimiter !== '\t' || overrides.hasQuotes !== undefined)
    return inference
  const unquotedInference = await scanCsv(file, { ...dialect, hasQuotes: false })
  const hasQuotedHeading = unquotedInference.columns.some(({ heading }) => /^".*"$/.test(heading ?? ''))
  return unquotedInference.firstError === undefined && !hasQuotedHeading ? unquotedInference : inference
}

async function scanCsv(file: PeekableFile, dialect: Dialect): Promise<SchemaInference> {
  const inference = new SchemaInference(dialect)
  let header: CsvRecord | undefined
  /** The headings that are words. `judgeFirstRow` has already judged numbers, which often occur in their column by chance. */
  let headingWords: ReadonlyArray<string | undefined> = []
  for await (const page of csvPages(file.peek(), dialect))
    for (const record of page) {
      if (record.error !== undefined) {
        inference.skipRow(record.line, record.error)
        if (inference.columns.length === 0) return inference
        continue
      }
      if (inference.columns.length === 0) {
        for (const heading of headingsOf(record, dialect)) inference.addColumn(dialect.hasHeader ? heading : null)
        if (dialect.hasHeader) {
          inference.headerLine = record.line
          header = record
          headingWords = valuesOf(record, dialect).map((field) =>
            field?.trim() && !looksLikeNumberOrDate(field) ? field.trim() : undefined,
          )
          continue
        }
      }
      while (inference.columns.length < usedWidth(record.fields)) inference.addColumn(null, record.line)
      inference.rowCount += 1
      for (const [at, field] of valuesOf(record, dialect).entries()) {
        if (field !== null && field.trim() === headingWords[at]) inference.repeatedHeader = header
        inference.addValue(at, field, record.line, field !== record.fields[at] || record.quotedPositions.includes(at))
      }
    }
  return inference
}

async function scanJson(file: PeekableFile, dialect: Dialect): Promise<SchemaInference> {
  const inference = new SchemaInference(dialect)
  /** The column positions by lower-case name. As in SQL, case does not matter. */
  const positionByName = new Map<string, number>()
  let isWrapperObject = false
  for await (const { line, source, error } of jsonRecords(file.peek(), dialect)) {
    const row = error === undefined ? parseJsonObject(source) : undefined
    if (row === undefined) {
      inference.skipRow(
        line,
        error ?? invalidNumberError(source) ?? new SandboxError('INVALID_ARGUMENT', text('rowFiles.notJsonRows')),
      )
      continue
    }
    inference.rowCount += 1
    isWrapperObject = dialect.format === 'json' && inference.rowCount === 1 && enclosesRows(row)
    const names = Object.keys(row)
    for (const name of names.every((each) => positionByName.has(each.toLowerCase())) ? names : namesInOrder(source)) {
      const position = positionByName.get(name.toLowerCase()) ?? inference.addColumn(name)
      positionByName.set(name.toLowerCase(), position)
      if (!dialect.nullWords.some((word) => word === row[name])) inference.addValue(position, row[name], line)
    }
  }
  if (isWrapperObject) throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.notJsonRows'))
  return inference
}

/**
 * Returns whether an object holds a whole table, like a web API's `{"data": [{…}, {…}]}`, or the columns that pandas and R
 * write. Such a file is often on one line, and would become a single row.
 */
function enclosesRows(object: Readonly<Record<string, unknown>>): boolean {
  const values = Object.values(object)
  const isNested = (value: unknown) => typeof value === 'object' && /^[[{]/.test(valueAsText(value))
  if (values.length > 1 && values.every((value) => bytesOfJson(value) === undefined && isNested(value))) return true
  return (
    !('id' in object) &&
    values.some((value) => Array.isArray(value) && value.length > 1 && valueAsText(value).startsWith('[{'))
  )
}

/** Returns a JSON object's member names in source order. `Object.keys` would put names like `1962` first. */
const namesInOrder = (objectJson: string): readonly string[] =>
  (parseTree(withoutLongStrings(objectJson))?.children ?? []).map((member) => String(member.children?.[0]?.value))
