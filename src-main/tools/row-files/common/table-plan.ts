// Plans a new table for a file. The CLI and the UI share this code, which needs no cluster.
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Cell } from '#database/model/rows/cells'
import { encodeRow } from '#database/model/rows/encode-row'
import { newTableCodec, type RowFormat } from '#database/model/rows/row-columns'
import {
  checkTable,
  DEFAULT_SCHEMA,
  invalidTable,
  type ColumnDescription,
} from '#database/model/rows/table-description'
import { describedRowFormat } from '#database/model/rows/table-rows'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { uniqueColumnNames, ROW_NUMBER_COLUMN, rowNumberColumn } from './column-names'
import { DuplicateKeyDetector } from './duplicate-key-detector'
import { expiryOfCells } from './extra-columns'
import { pairFormat, pairOfCells } from './file-table'
import type { PeekableFile } from './file-text'
import type { InferredColumns } from './infer-columns'
import { readRows, type FileRow } from './read-rows'

/** The user's overrides for the inferred types and key. */
export interface PlanOverrides {
  readonly columns?: readonly ColumnDescription[] | undefined
  /** The names of the key columns. An empty list, or `_row`, asks for a row number. */
  readonly keyColumns?: readonly string[] | undefined
}

/** The columns of a new table, and how its file is read. */
export interface TablePlan extends Omit<InferredColumns, 'key'> {
  readonly keyColumns: readonly string[]
}

/**
 * Applies the user's choices, and adds a row number if there is no key.
 *
 * @throws SandboxError INVALID_ARGUMENT if a choice names a column that the file lacks, or the table will have no columns
 */
export function planTable({ columns: inferred, key, ...file }: InferredColumns, overrides: PlanOverrides): TablePlan {
  if (file.isPairs && (overrides.columns ?? overrides.keyColumns) !== undefined)
    throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.pairsAreFixed'))
  const names = inferred.map(({ name }) => name)
  function nameInFile(column: string): string {
    const matchingName = names.find((name) => name.toLowerCase() === column.toLowerCase())
    if (matchingName !== undefined) return matchingName
    throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.unknownColumn', { column, columns: names.join(', ') }))
  }
  const overriddenTypes = new Map(overrides.columns?.map(({ name, sqlType }) => [nameInFile(name), sqlType]))
  const rowNumber = uniqueColumnNames([...names, ROW_NUMBER_COLUMN]).at(-1) ?? ROW_NUMBER_COLUMN
  const keyColumns = overrides.keyColumns ?? [key ?? rowNumber]
  const keysInFile = keyColumns.some((name) => name !== rowNumber) ? keyColumns.map(nameInFile) : []
  const columns = inferred.map(({ name, inKey, ...outsideKey }) => {
    const type = (keysInFile.includes(name) ? inKey : undefined) ?? outsideKey
    const sqlType = overriddenTypes.get(name) ?? type.sqlType
    return sqlType === type.sqlType ? { name, ...type } : { name, sqlType }
  })
  if (keysInFile.length > 0) return { ...file, columns, keyColumns: keysInFile }
  const addedColumn = { name: rowNumber, sqlType: 'BIGINT', remark: text('rowFiles.remark.rowNumber') }
  return { ...file, columns: [addedColumn, ...columns], keyColumns: [rowNumber] }
}

/** Returns the columns and the key of a plan, as a `TableDescription` has them. */
export const plannedColumns = ({ columns, keyColumns, isPairs }: TablePlan) =>
  isPairs ? {} : { columns: columns.map(({ name, sqlType }) => ({ name, sqlType })), keyColumns: [...keyColumns] }

/** Says which line of a CSV file is the header, if any. Returns undefined for JSON. */
export function describeHeader({ dialect, headerLine }: TablePlan): Text | undefined {
  if (dialect.format !== 'csv') return undefined
  return headerLine === undefined ? text('rowFiles.noHeader') : text('rowFiles.header', { line: headerLine })
}

/** The result of a dry run of an import into the planned table. */
export interface DryRunResult {
  /** The number of rows that can be written. */
  readonly accepted: number
  /** The number of rows that would be refused. */
  readonly refused: number
  /** The first value of each column that is not null, by the column's name. */
  readonly examples: ReadonlyMap<string, Cell>
  readonly notes: readonly Text[]
  /** The reason not to create the table. If most rows are refused, the plan or dialect is wrong, not the rows. */
  readonly objection: SandboxError | undefined
}

interface DryRunOptions {
  /** The name of the table. */
  readonly name: string
  /** Whether a row may repeat the key of an earlier one. */
  readonly replaces: boolean
  /** Whether the table is for transactions, whose rows cannot expire. */
  readonly isTransactional: boolean
  /** The wall time in ms. Rows that have expired by then are refused. */
  readonly nowMs: number
  readonly onRefused: (row: { readonly line: number; readonly error: SandboxError }) => void | Promise<void>
}

/**
 * Encodes every row of the file as the import will, without writing it.
 *
 * @throws SandboxError INVALID_ARGUMENT if no table can have this name or these columns; the errors of `readRows`
 */
export async function dryRunPlan(file: PeekableFile, plan: TablePlan, options: DryRunOptions): Promise<DryRunResult> {
  const { name, replaces, onRefused } = options
  const description = { name, ...plannedColumns(plan) }
  const problems = checkTable(description)
  if (problems.length > 0) throw invalidTable(name, problems)
  const rows = describedRowFormat(description) ?? pairFormat
  const notes: Text[] = plan.dialect.hasQuotes === false ? [text('rowFiles.noQuotes')] : []
  if (plan.isPairs) notes.push(text('rowFiles.ofPairs'))
  const onNote = (note: Text) => void (isNoteShownInPlan(note, plan) || notes.push(note))
  const duplicateKeys = replaces ? undefined : new DuplicateKeyDetector(onNote)
  const firstValues = plan.columns.map((): Cell => null)
  let accepted = 0
  let refused = 0
  let expiringCount = 0
  for await (const row of readRows(file.peek(), plan.dialect, { schema: DEFAULT_SCHEMA, name, rows }, { onNote })) {
    const error = errorOfRow(row, rows, duplicateKeys, options)
    if (error === undefined && expiryOfCells(rows, row.cells ?? []) !== undefined) expiringCount += 1
    if (error === undefined) accepted += 1
    else {
      refused += 1
      await onRefused({ line: row.line, error })
    }
    if (firstValues.includes(null)) row.cells?.forEach((cell, columnIndex) => (firstValues[columnIndex] ??= cell))
  }
  if (expiringCount > 0) notes.push(text('rowFiles.expiring', { count: expiringCount }))
  const fileColumnCount = rows.columns.length - (rowNumberColumn(rows) < 0 ? 0 : 1)
  if (plan.dialect.format === 'csv' && fileColumnCount === 1) notes.push(text('rowFiles.oneColumn'))
  const counts = { refused, rows: accepted + refused }
  const objection =
    refused > accepted ? new SandboxError('INVALID_ARGUMENT', text('rowFiles.mostlyRefused', counts)) : undefined
  const examples = new Map(plan.columns.map((column, columnIndex) => [column.name, firstValues[columnIndex] ?? null]))
  return { accepted, refused, examples, notes, objection }
}

const isNoteShownInPlan = ({ id, parameters }: Text, { columns }: TablePlan): boolean =>
  id === 'rowFiles.storedAsJson' &&
  columns.some(({ name, remark }) => name === parameters['column'] && remark !== undefined)

function errorOfRow(
  { line, cells, error }: FileRow,
  rowFormat: RowFormat,
  duplicateKeys: DuplicateKeyDetector | undefined,
  { isTransactional, nowMs }: DryRunOptions,
): SandboxError | undefined {
  if (cells === undefined) return error
  try {
    const { key } =
      rowFormat === pairFormat
        ? pairOfCells(cells)
        : encodeRow(rowFormat, cells, { codecVersion: newTableCodec(rowFormat), schemaVersion: 1 })
    const expiresAtMs = expiryOfCells(rowFormat, cells)
    if (expiresAtMs !== undefined && (isTransactional || expiresAtMs <= nowMs)) {
      return new SandboxError(
        'INVALID_ARGUMENT',
        text(`tableErrors.${isTransactional ? 'cannotExpire' : 'rowExpired'}`),
      )
    }
    return duplicateKeys?.add(bytesToHex(key), line)
  } catch (thrown) {
    if (SandboxError.is(thrown, 'INVALID_ARGUMENT')) return thrown
    throw thrown
  }
}
