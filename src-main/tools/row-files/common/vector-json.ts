import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { ExactNumber, jsonText, parseExactJson } from '#base/strings/exact-json'
import { shortFloat } from '#base/strings/short-float'
import { cellText } from '#database/model/rows/cells'
import { declaredScalarType, isScalarTypeName, type VectorIndexDefinition } from '#database/model/vector-index'
import type { ScalarCells, ScalarItem, VectorRow } from '#database/model/vector-row'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { LossyValueReporter } from './lossy-value-reporter'
import { parseVectorId, vectorValuesOf } from './parse-vectors'
import { bytesOfJson, checkNoDuplicateNames, duplicateNameError, invalidNumberError, unwrapRow } from './row-json'
import { truncateForQuote } from './truncate-for-quote'

const invalidArgument = (message: Text) => new SandboxError('INVALID_ARGUMENT', message)

function valuesOfJson(index: VectorIndexDefinition, list: unknown, changes?: LossyValueReporter): VectorRow['values'] {
  if (!Array.isArray(list) || !list.every((component) => component instanceof ExactNumber)) {
    throw invalidArgument(text('vectorTables.notAList'))
  }
  const numbers = list.map((component) => Number(component.text))
  return vectorValuesOf(index, numbers, changes)
}

function tryParseJson(source: string): unknown {
  try {
    return parseExactJson(source)
  } catch {
    return undefined
  }
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof ExactNumber)

/**
 * Parses the output of {@link vectorRowJson}, even inside `{"row": ...}`. Members other than `id`, `vector` and
 * `scalars` become scalar values, except those of {@link detailsOfJson} in a row that has `scalars`.
 * @param defaultId the id for a row that has none, or for a bare list
 * @param nullWords scalar values that are read as null
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseVectorRow(
  index: VectorIndexDefinition,
  source: string,
  defaultId?: bigint,
  lossReporter?: LossyValueReporter,
  nullWords: readonly unknown[] = [],
): VectorRow {
  const json = tryParseJson(source)
  const row = Array.isArray(json) ? { vector: json } : isRecord(json) ? unwrapRow(json, ['id', 'found']) : json
  const notARow = () => invalidArgument(text('vectorTables.notARow', { words: truncateForQuote(source) }))
  if (!isRecord(row)) throw invalidNumberError(source) ?? notARow()
  checkNoDuplicateNames(source)
  const { id: jsonId, vector, scalars = {}, ...otherMembers } = row
  const idText = jsonId instanceof ExactNumber ? jsonId.text : jsonId
  const id = typeof idText === 'string' ? parseVectorId(idText) : idText === undefined ? defaultId : undefined
  if (id === undefined || vector === undefined || !isRecord(scalars)) throw notARow()
  // Without `scalars`, the row is from the user's own file, whose columns can have any name.
  const { rest, ...details } = 'scalars' in row ? detailsOfJson(otherMembers) : { rest: otherMembers }
  const duplicateName = Object.keys(rest).find((name) => Object.hasOwn(scalars, name))
  if (duplicateName !== undefined) throw duplicateNameError(duplicateName)
  const members = { ...rest, ...scalars }
  for (const [key, value] of Object.entries(members)) if (nullWords.includes(value)) members[key] = null
  const parsedRow = { id, values: valuesOfJson(index, vector, lossReporter), scalars: cellsOfJson(members), ...details }
  if (lossReporter !== undefined) reportLossyScalars(index, parsedRow, members, lossReporter)
  return parsedRow
}

function reportLossyScalars(
  index: VectorIndexDefinition,
  { scalarTypes }: Pick<VectorRow, 'scalarTypes'>,
  members: Readonly<Record<string, unknown>>,
  lossReporter: LossyValueReporter,
): void {
  for (const [key, value] of Object.entries(members)) {
    if (value === null) lossReporter.reportNull(key)
    const isFloat = (declaredScalarType(index, key) ?? scalarTypes?.[key]) === 'FLOAT32'
    for (const item of [value].flat()) {
      if (item instanceof ExactNumber && (isFloat || /[.e]/i.test(item.text)))
        lossReporter.checkNumber(key, item.text, isFloat ? 'float' : 'double')
    }
  }
}

/** Extracts the optional members that an export writes beside the scalars, and returns the others as `rest`. */
function detailsOfJson({ scalarTypes, tableData, expiresAtMs, ...rest }: Readonly<Record<string, unknown>>) {
  const wrong = (member: string) => invalidArgument(text('vectorTables.wrongDetail', { member }))
  const details: { -readonly [Name in 'scalarTypes' | 'tableData' | 'expiresAtMs']?: VectorRow[Name] } = {}
  if (scalarTypes !== undefined) {
    if (!isRecord(scalarTypes) || !Object.values(scalarTypes).every(isScalarTypeName)) throw wrong('scalarTypes')
    details.scalarTypes = scalarTypes as VectorRow['scalarTypes']
  }
  if (tableData !== undefined) {
    const [tableKey, tableValue] = isRecord(tableData) ? [tableData['key'], tableData['value']].map(bytesOfJson) : []
    if (tableKey === undefined || tableValue === undefined) throw wrong('tableData')
    details.tableData = { tableKey, tableValue }
  }
  if (expiresAtMs !== undefined) {
    details.expiresAtMs = expiresAtMs instanceof ExactNumber ? Number(expiresAtMs.text) : NaN
    if (!Number.isSafeInteger(details.expiresAtMs)) throw wrong('expiresAtMs')
  }
  return { rest, ...details }
}

/** Parses the output of {@link scalarCellsJson}. @throws SandboxError INVALID_ARGUMENT */
export function parseScalarCells(source: string): ScalarCells {
  const json = tryParseJson(source)
  if (!isRecord(json)) throw invalidArgument(text('vectorTables.notScalars'))
  checkNoDuplicateNames(source)
  return cellsOfJson(json)
}

/** Reports the values in the input of {@link parseScalarCells} that a row cannot keep as they are. */
export function reportLossyScalarCells(
  index: VectorIndexDefinition,
  row: Pick<VectorRow, 'scalarTypes'>,
  source: string,
  lossReporter: LossyValueReporter,
): void {
  const json = tryParseJson(source)
  if (isRecord(json)) reportLossyScalars(index, row, json, lossReporter)
}

function cellsOfJson(members: Readonly<Record<string, unknown>>): ScalarCells {
  const cells = Object.entries(members)
    .filter(([, value]) => value !== null)
    .map(([key, value]) => [key, Array.isArray(value) ? value.map((item) => itemOf(key, item)) : itemOf(key, value)])
  return Object.fromEntries(cells) as ScalarCells
}

function itemOf(key: string, value: unknown): ScalarItem {
  if (typeof value === 'string' || typeof value === 'boolean') return value
  if (value instanceof ExactNumber) return parseScalarNumber(key, value.text)
  const special = isRecord(value) && Object.keys(value).length === 1 ? value['number'] : undefined
  if (special === 'NaN' || special === 'Infinity' || special === '-Infinity') return Number(special)
  const bytes = bytesOfJson(value)
  if (bytes === undefined) throw invalidArgument(text('vectorTables.scalarType', { key }))
  return bytes
}

/**
 * Parses a JSON number. An integer keeps all its digits. `key` names the value in errors.
 * @throws SandboxError INVALID_ARGUMENT if it would become Infinity or 0
 */
export function parseScalarNumber(key: string, literal: string): bigint | number {
  const number = Number(literal)
  if (!Number.isFinite(number) || (number === 0 && /^[^e]*[1-9]/i.test(literal))) {
    throw invalidArgument(text('vectorTables.numberRange', { key, word: truncateForQuote(literal) }))
  }
  return /^-?\d+$/.test(literal) ? BigInt(literal) : number
}

/** Formats a vector's numbers as a JSON list. */
export const vectorValuesJson = (values: VectorRow['values']): string =>
  `[${Array.from(values, (component) => (Object.is(component, -0) ? '-0.0' : jsonText(shortFloat(component)))).join()}]`

/** Formats a scalar as JSON that keeps its type: integers have all digits and no point, floats a point or exponent. */
export function scalarCellJson(cell: ScalarCells[string]): string {
  if (cell instanceof Uint8Array) return JSON.stringify({ hex: bytesToHex(cell) })
  if (typeof cell === 'object') return `[${cell.map(scalarCellJson).join()}]`
  if (typeof cell === 'bigint') return String(cell)
  if (typeof cell !== 'number') return JSON.stringify(cell)
  return Number.isFinite(cell) ? cellText(cell).replace(/^-?\d+$/, '$&.0') : JSON.stringify({ number: String(cell) })
}

/** Formats the cells as a JSON object, sorted by name, each as {@link scalarCellJson} does. */
export function scalarCellsJson(cells: ScalarCells = {}): string {
  const members = Object.entries(cells).sort(([left], [right]) => (left < right ? -1 : 1))
  return `{${members.map(([key, cell]) => `${JSON.stringify(key)}:${scalarCellJson(cell)}`).join()}}`
}

/** Formats a row as JSON on one line. The id is a string, because many parsers lose the digits of large numbers. */
export function vectorRowJson({ id, values, scalars, scalarTypes, tableData, expiresAtMs }: VectorRow): string {
  const tableDataJson = tableData && {
    key: { hex: bytesToHex(tableData.tableKey) },
    value: { hex: bytesToHex(tableData.tableValue) },
  }
  const details = JSON.stringify({ scalarTypes, tableData: tableDataJson, expiresAtMs }).slice(1, -1)
  return `{"id":"${id}","vector":${vectorValuesJson(values)},"scalars":${scalarCellsJson(scalars)}${details && `,${details}`}}`
}
