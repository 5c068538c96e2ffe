import { createScanner, visit } from 'jsonc-parser'
import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { checkValueCount, ExactNumber, parseExactJson, withoutLongStrings } from '#base/strings/exact-json'
import { decodeText } from '#base/strings/visible-text'
import type { Cell, ScalarValue } from '#database/model/rows/cells'
import { findColumnIndex, type RowFormat, type ValueKind } from '#database/model/rows/row-columns'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { rowJsonAdvice } from './cell-json'
import { extraColumns, extraColumnName, extraColumnIndex } from './extra-columns'
import { pairFormat } from './file-table'
import { truncateForQuote } from './truncate-for-quote'

// Rows as JSON objects, in files and on the command line.

/**
 * Parses a row given as a JSON object, alone or as `row` in a line of `scan --json`. Missing columns are null.
 * @param table the table's name, for errors
 * @param convert may replace a value before it is checked against the column with this index
 * @throws SandboxError INVALID_ARGUMENT
 */
export function cellsOfJson(
  format: RowFormat,
  table: string,
  line: string,
  convert = (value: unknown, _column: number) => value,
): readonly Cell[] {
  const { columns, types } = format
  checkValueCount(line)
  const given = parseJsonObject(line)
  if (given === undefined) {
    throw (
      invalidNumberError(line) ??
      invalidArgument(text('tableErrors.notARowOf', { words: truncateForQuote(line), table }), rowJsonAdvice(format))
    )
  }
  const cellIndexOf = (name: string) => findCellIndex(format, name)
  // Every name ends in `":`, so counting these rules out duplicates cheaply for most lines.
  if (withoutLongStrings(line).match(/"\s*:/g)?.length !== Object.keys(given).length) checkNoDuplicateNames(line)
  const row = cellIndexOf('row') < 0 || isPrintedRow(given, format) ? unwrapRow(given, WRAPPER_MEMBERS) : given
  const filledIndexes = new Set<number>()
  const cells = columns.map((): Cell => null)
  for (const [name, value] of Object.entries(row)) {
    const cellIndex = cellIndexOf(name)
    if (cellIndex < 0)
      throw invalidArgument(
        text('tableErrors.noColumn', { table, column: truncateForQuote(name) }),
        rowJsonAdvice(format),
      )
    if (filledIndexes.has(cellIndex)) throw duplicateNameError(name)
    filledIndexes.add(cellIndex)
    cells[cellIndex] = cellOf(name, convert(value, cellIndex), types[cellIndex]?.kind)
  }
  return cells
}

/** Returns the error INVALID_ARGUMENT if a text is invalid JSON because of NaN or Infinity, as Python writes them. */
export function invalidNumberError(source: string): SandboxError | undefined {
  const json = withoutLongStrings(source)
  const scanner = createScanner(json)
  for (scanner.scan(); scanner.getTokenOffset() < json.length; scanner.scan()) {
    const word = /^-?(?:NaN|Infinity)/.exec(json.slice(scanner.getTokenOffset(), scanner.getTokenOffset() + 9))?.[0]
    if (word !== undefined) return invalidArgument(text('rowFiles.invalidNumber', { word }))
  }
  return undefined
}

const WRAPPER_MEMBERS = ['key', 'storeKey', 'found']

/** Distinguishes a line of `scan --json` from a row of a table that has a column named `row`. */
const isPrintedRow = ({ row, ...otherMembers }: Readonly<Record<string, unknown>>, { columns }: RowFormat): boolean =>
  isObject(row) &&
  columns.every(({ name }) => Object.hasOwn(row, name)) &&
  Object.keys(otherMembers).every((name) => WRAPPER_MEMBERS.includes(name))

/** Creates the INVALID_ARGUMENT error for a row that has two values with this name. */
export const duplicateNameError = (name: string): SandboxError =>
  invalidArgument(text('tableErrors.nameTwice', { name: truncateForQuote(name) }))

/**
 * Checks that no JSON object has two members of the same name, of which `JSON.parse` would keep only the last.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function checkNoDuplicateNames(json: string): void {
  const nameStack: Array<Set<string>> = []
  visit(withoutLongStrings(json), {
    onObjectBegin: () => void nameStack.push(new Set()),
    onObjectEnd: () => void nameStack.pop(),
    onObjectProperty(name) {
      if (nameStack.at(-1)?.has(name) === true) throw duplicateNameError(name)
      nameStack.at(-1)?.add(name)
    },
  })
}

/**
 * Returns the member `row`, in which `get --json` and `scan --json` print a row, or else the object itself.
 *
 * @param wrapperMembers the members that these commands print beside it
 * @throws SandboxError INVALID_ARGUMENT if it has others, which would be lost
 */
export function unwrapRow(
  jsonObject: Readonly<Record<string, unknown>>,
  wrapperMembers: readonly string[],
): Readonly<Record<string, unknown>> {
  const { row } = jsonObject
  if (!isObject(row) || row instanceof ExactNumber) return jsonObject
  const unexpectedName = Object.keys(jsonObject).find((name) => name !== 'row' && !wrapperMembers.includes(name))
  if (unexpectedName === undefined) return row
  throw invalidArgument(text('tableErrors.besideRow', { name: truncateForQuote(unexpectedName) }))
}

/**
 * Reverses `bytesJson`. Returns undefined for any other value, including one with extra members or with a text
 * that differs from its bytes.
 */
export function bytesOfJson(value: unknown): Uint8Array | undefined {
  if (!isObject(value) || typeof value['hex'] !== 'string') return undefined
  const { hex, text: decodedText, ...otherMembers } = value
  const bytes = Object.keys(otherMembers).length === 0 ? hexToBytes(hex) : undefined
  return bytes !== undefined && (decodedText === undefined || decodedText === decodeText(bytes)) ? bytes : undefined
}

const invalidArgument = (message: Text, advice?: Text) => new SandboxError('INVALID_ARGUMENT', message, { advice })

/** Returns the cell index of a table's column or of an extra column of its file, or -1. */
export function findCellIndex(format: RowFormat, name: string): number {
  const cellIndex = findColumnIndex(format.columns, name)
  if (cellIndex >= 0) return cellIndex
  const extra = extraColumns.find((candidate) => extraColumnName(format, candidate) === name)
  return extra === undefined || (extra === 'hex' && format !== pairFormat) ? -1 : extraColumnIndex(format, extra)
}

/** Parses an object, with an `ExactNumber` for each number. Returns undefined if the text is something else. */
export function parseJsonObject(line: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value = parseExactJson(line)
    return isObject(value) && !(value instanceof ExactNumber) ? value : undefined
  } catch {
    return undefined
  }
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Converts a JSON value to a cell, reversing `cellJson`. @throws SandboxError INVALID_ARGUMENT */
function cellOf(name: string, value: unknown, kind: ValueKind | undefined): Cell {
  if (value === null) return null
  return Array.isArray(value) ? value.map((element) => scalarOf(name, element, kind)) : scalarOf(name, value, kind)
}

function scalarOf(name: string, value: unknown, kind: ValueKind | undefined): ScalarValue {
  if (typeof value === 'string' || typeof value === 'boolean') return value
  // `encodeRow` must refuse a number for a column of text or bytes, but would accept its digits as text.
  if (value instanceof ExactNumber) return kind === 'text' || kind === 'bytes' ? Number(value.text) : value.text
  const bytes = bytesOfJson(value)
  if (bytes !== undefined) return bytes
  throw invalidArgument(
    text('tableErrors.columnCannotBe', { column: name, value: truncateForQuote(JSON.stringify(value)) }),
  )
}

/** Parses a JSON list, or returns undefined if the text is something else. */
export function listOfJson(line: string, name: string, kind: ValueKind): Cell | undefined {
  try {
    const value = parseExactJson(line)
    return Array.isArray(value) ? cellOf(name, value, kind) : undefined
  } catch {
    return undefined
  }
}
