import type { VectorIndexDefinition } from '../model/vector-index'
import type { VectorRow } from '../model/vector-row'
import { checkRowId, checkRowValues } from '../model/vector-row'
import { SandboxError } from '../sandbox-error'
import type { Text } from '../words/text'
import { text } from '../words/text'
import type { CsvRecord } from './csv-records'
import { readNpyRows } from './npy'
import { csvRecords, fileLines, fileTexts } from './read-rows'
import { parseScalarWord, parseVectorId, parseVectorRow, parseVectorValues, vectorValuesOf } from './vector-json'

/** A vector of a file, or the reason why it is invalid. In a .npy file, `line` counts the rows of the array, from 1. */
export type FileVector =
  | { readonly line: number; readonly row: VectorRow; readonly error?: undefined }
  | { readonly line: number; readonly row?: undefined; readonly error: SandboxError }

export type VectorFileFormat = 'csv' | 'json' | 'npy'

interface Unparsed {
  readonly line: number
  /** @param id for a row that has none */
  readonly parse: (id: bigint) => VectorRow
}

const invalid = (words: Text) => new SandboxError('INVALID_ARGUMENT', words)

/**
 * Parses vectors while the file is being read, and checks them against the table.
 *
 * @param firstId rows without an id get this one plus their position in the file
 * @throws SandboxError INVALID_ARGUMENT if the file has another format; the errors of the file
 */
export async function* readVectors(
  file: AsyncIterable<Uint8Array>,
  format: VectorFileFormat,
  table: { readonly name: string; readonly index: VectorIndexDefinition },
  firstId: bigint,
): AsyncGenerator<FileVector, void, undefined> {
  let id = firstId
  for await (const { line, parse } of { csv: csvVectors, json: jsonVectors, npy: npyVectors }[format](
    file,
    table.index,
  )) {
    let found: FileVector
    try {
      const row = parse(id++)
      checkRowId(row.id)
      checkRowValues(table, row.values)
      found = { line, row }
    } catch (thrown) {
      found = { line, error: SandboxError.from(thrown) }
    }
    yield found
  }
}

async function* npyVectors(file: AsyncIterable<Uint8Array>, index: VectorIndexDefinition): AsyncIterable<Unparsed> {
  let line = 0
  for await (const numbers of readNpyRows(file)) {
    yield { line: ++line, parse: (id) => ({ id, values: vectorValuesOf(index, numbers) }) }
  }
}

async function* jsonVectors(file: AsyncIterable<Uint8Array>, index: VectorIndexDefinition): AsyncIterable<Unparsed> {
  for await (const { line, words } of fileLines(fileTexts(file))) {
    const parse = (id: bigint) => {
      if (/^\s*\[\s*[[{]/.test(words)) throw invalid(text('vectorTables.notJsonLines'))
      return parseVectorRow(index, words, id)
    }
    if (words.trim() !== '') yield { line, parse }
  }
}

const numberIn = (field: string | null): number => (field === null || field.trim() === '' ? NaN : Number(field))

/** NumPy's `savetxt` separates them with spaces unless it is given a delimiter. */
function numbersIn(fields: CsvRecord['fields']): number[] {
  const [first] = fields
  return (fields.length === 1 && typeof first === 'string' ? first.trim().split(/\s+/) : fields).map(numberIn)
}

/** pandas names the columns of an array 0, 1, 2 and so on. A shorter line of that kind is more likely a vector. */
const isNumbering = (fields: CsvRecord['fields']): boolean =>
  fields.length > 2 && fields.every((field, at) => field === String(at))

/** The first line names the columns, unless all lines are only numbers, as NumPy's `savetxt` writes them. */
async function* csvVectors(file: AsyncIterable<Uint8Array>, index: VectorIndexDefinition): AsyncIterable<Unparsed> {
  let names: CsvRecord['fields'] | undefined
  let header: CsvHeader | 'none' | undefined
  for await (const record of csvRecords(fileTexts(file))) {
    const { line, fields } = record
    if (fields.length === 1 && fields[0] === null) continue
    if ((header ?? names) === undefined && (numbersIn(fields).some(Number.isNaN) || isNumbering(fields))) {
      names = fields
      continue
    }
    const columns = (header ??= names === undefined ? 'none' : headerOf(names, fields))
    if (columns === 'none') yield { line, parse: (id) => ({ id, values: vectorValuesOf(index, numbersIn(fields)) }) }
    else yield { line, parse: (id) => vectorOfRecord(index, columns, record, id) }
  }
  // The names are checked even if no row follows.
  if (header === undefined && names !== undefined) headerOf(names, [])
}

/** The positions of the columns. */
interface CsvHeader {
  readonly length: number
  readonly id: number | undefined
  /** Of a list, or of each number. */
  readonly vector: number | readonly number[]
  readonly scalars: ReadonlyArray<readonly [name: string, at: number]>
}

const isList = (field: string): boolean => /^\s*[[{]\s*(?:[-+.\d]|np\.)/.test(field)

/** @param firstRow shows which column has the vectors, if no name does */
function headerOf(fields: CsvRecord['fields'], firstRow: CsvRecord['fields']): CsvHeader {
  const others = new Map<string, number>()
  for (const [at, field] of fields.entries()) {
    const column = (field ?? '').replace(/^(?:id|vector)$/i, (name) => name.toLowerCase())
    if (others.has(column)) throw invalid(text('tableErrors.columnTwice', { column }))
    // pandas writes the numbers of its rows into a column without a name.
    if (column !== '') others.set(column, at)
  }
  const take = (name: string): number | undefined => {
    const at = others.get(name)
    others.delete(name)
    return at
  }
  const id = take('id')
  // A list instead of a column name means that the file has no header line.
  const lists = [...others].filter(([name, at]) => isList(firstRow[at] ?? '') && !isList(name))
  const onlyList = lists.length === 1 && !others.has('0') ? lists[0]?.[0] : undefined
  const list = take('vector') ?? (onlyList === undefined ? undefined : take(onlyList))
  const numbered: number[] = []
  if (list === undefined) {
    for (let at = take('0'); at !== undefined; at = take(String(numbered.length))) numbered.push(at)
    if (numbered.length === 0) throw invalid(text('vectorTables.noVectorColumn'))
  }
  return { length: fields.length, id, vector: list ?? numbered, scalars: [...others] }
}

function vectorOfRecord(
  index: VectorIndexDefinition,
  { length, id, vector, scalars }: CsvHeader,
  { fields, isBroken }: CsvRecord,
  defaultId: bigint,
): VectorRow {
  if (isBroken) throw invalid(text('tableErrors.wrongQuotes'))
  if (fields.length !== length)
    throw invalid(text('tableErrors.valueCount', { count: fields.length, expected: length }))
  const cells = scalars.flatMap(([key, at]) => {
    const word = fields[at] ?? null
    return word === null ? [] : [[key, parseScalarWord(index, key, word)] as const]
  })
  return {
    id: id === undefined ? defaultId : parseVectorId(fields[id] ?? ''),
    values:
      typeof vector === 'number'
        ? parseVectorValues(index, fields[vector] ?? '')
        : vectorValuesOf(
            index,
            vector.map((at) => numberIn(fields[at] ?? null)),
          ),
    scalars: Object.fromEntries(cells),
  }
}
