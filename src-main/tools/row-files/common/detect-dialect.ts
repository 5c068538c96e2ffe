import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { isWellFormed } from '#base/strings/well-formed-text'
import { text } from '#locales/tools/text'
import { checkGzip } from './check-gzip'
import type { ScannedRecord } from './csv-scanner'
import type { Dialect, DialectOverrides } from './dialect'
import { formatOfFile } from './file-table'
import { decodeChunks, type PeekableFile } from './file-text'
import { gunzipIfPacked } from './gunzip'
import { inferShape, parseSample } from './infer-shape'

/** The delimiters that are detected. If several fit equally well, the first one wins, because it is the rarest within values. */
export const DELIMITERS = { tab: '\t', semicolon: ';', comma: ',', bar: '|' } as const

/** The magic numbers of gzip, ZIP, zstd, XLS, xz, Parquet, PNG, PDF and bzip2. */
const BINARY_FORMATS = /^(?:1f8b|504b0304|28b52ffd|d0cf11e0|fd377a58|5041523115|89504e47|255044462d|425a683.31)/

const SAMPLE_LINES = 100
const MAX_SAMPLE_CHARACTERS = 256 * 1024

/**
 * Completes a dialect from the first lines of a file.
 *
 * @param expectedColumns the names that the first line is expected to have, if the table exists
 * @throws SandboxError INVALID_ARGUMENT for an unknown encoding, a binary or damaged file, JSON that is not a list of rows,
 *   or a table that could begin in two lines; the errors of the file
 */
export async function detectDialect(
  file: PeekableFile,
  overrides: DialectOverrides,
  expectedColumns: readonly string[] = [],
): Promise<Dialect> {
  const { dialect, ambiguity } = await inspectFile(file, overrides, expectedColumns)
  if (ambiguity !== undefined) throw ambiguity
  return dialect
}

async function inspectFile(file: PeekableFile, overrides: DialectOverrides, expectedColumns: readonly string[] = []) {
  if (overrides.isWorkbook === true) throw invalidFileError('workbook')
  const leadingHex = await readLeadingHex(gunzipIfPacked(file.peek()))
  if (BINARY_FORMATS.test(leadingHex)) throw invalidFileError('notText')
  const encoding = encodingFromBom(leadingHex) ?? normalizeEncoding(overrides.encoding ?? 'utf-8')
  // Without a byte order mark, ASCII in UTF-16 is also valid UTF-8, with a NUL beside each character.
  if (encoding === 'utf-8' && /^(?:..)?00..00/.test(leadingHex)) throw invalidFileError('unmarkedUtf16')
  const sample = await readSample(file, encoding, overrides.skippedLines)
  const isTar = sample.startsWith('\0ustar', 256)
  if (isTar || (sample.includes('\0') && !isWellFormed(sample))) throw invalidFileError('notText')
  const isJson = overrides.format === undefined ? /^\s*(?:\[\s*)?\{\s*"/.test(sample) : overrides.format !== 'csv'
  const isArray = /^\s*\[\s*(?:[[{]|\]\s*$)/.test(sample)
  // Otherwise, each line of an indented document would be refused as a row.
  if (isJson && !isArray && /^\s*(?:[[{]|\{.*[[{])\s*\n/.test(sample)) throw invalidFileError('notJsonRows')
  const newline = !isJson && /\r*\n|\r/.exec(sample.replace(/"[^"]*"/g, ''))?.[0] === '\r' ? '\r' : '\n'
  const { hasQuotes, skipsComments, hasHeader = true, isExact = false, nullWords = [] } = overrides
  const lines = isJson ? [] : sample.split(newline).map((line) => line.replace(/\r{1,2}$/, ''))
  const { shape, ambiguity } = inferShape(lines.join('\n'), {
    delimiters: overrides.delimiter === undefined ? Object.values(DELIMITERS) : [overrides.delimiter],
    hasQuotes,
    hasHeader,
    skippedLines: overrides.skippedLines,
    names: hasHeader ? expectedColumns : [],
  })
  const format = isJson ? (isArray ? 'json-array' : 'json') : 'csv'
  const dialect: Dialect = {
    format,
    encoding,
    newline,
    ...shape,
    hasQuotes,
    skipsComments,
    hasHeader,
    isDayFirst: overrides.isDayFirst,
    dayFirstByColumn: overrides.dayFirstByColumn ?? new Map(),
    isExact,
    nullWords,
  }
  if ((await readLeadingHex(file.peek())).startsWith('1f8b')) await checkGzip(file.peek(), dialect)
  return { dialect, ambiguity, lines }
}

/**
 * Returns the first records of a CSV file, and the number of lines above its table, or -1 if that is unclear. Returns undefined for JSON.
 * @throws SandboxError the errors of {@link detectDialect}
 */
export async function readFirstLines(
  file: PeekableFile,
  overrides: DialectOverrides,
  expectedColumns?: readonly string[],
) {
  const { dialect, ambiguity, lines } = await inspectFile(file, overrides, expectedColumns)
  const { format, delimiter, skippedLines } = dialect
  if (format !== 'csv') return undefined
  const parseFirst = (source: string) => parseSample(source, { ...dialect, skippedLines: 0 })[0]
  const shownLines = lines.slice(0, skippedLines + SAMPLE_LINES)
  const rows: Array<{ linesAbove: number; fields: ScannedRecord['fields'] }> = []
  for (let linesAbove = 0; linesAbove < shownLines.length;) {
    let record = parseFirst(shownLines[linesAbove] ?? '')
    // Only well-formed quotes within the table join lines, because an open quote in a title would hide the header.
    if (record?.hasWrongQuotes === true && linesAbove >= skippedLines) {
      const joined = parseFirst(shownLines.slice(linesAbove).join('\n'))
      if (joined?.line === 1 && !joined.hasWrongQuotes) record = joined
    }
    if (record !== undefined) rows.push({ linesAbove, fields: record.fields })
    linesAbove += record?.lastLine ?? 1
  }
  const first = ambiguity === undefined ? rows.find(({ linesAbove }) => linesAbove >= skippedLines) : undefined
  return { rows, delimiter, skippedLines: first?.linesAbove ?? -1 }
}

const invalidFileError = (reason: 'notText' | 'workbook' | 'notJsonRows' | 'unmarkedUtf16') =>
  new SandboxError('INVALID_ARGUMENT', text(`rowFiles.${reason}`))

/** Returns a file's first five or more bytes in hex: enough for a byte order mark or a magic number. */
async function readLeadingHex(file: AsyncIterable<Uint8Array>): Promise<string> {
  let hex = ''
  for await (const chunk of file) {
    hex += bytesToHex(chunk.subarray(0, 5))
    if (hex.length >= 10) break
  }
  return hex
}

const BYTE_ORDER_MARKS = { 'utf-8': 'efbbbf', 'utf-16le': 'fffe', 'utf-16be': 'feff' }

const encodingFromBom = (leadingHex: string): string | undefined =>
  Object.entries(BYTE_ORDER_MARKS).find(([, mark]) => leadingHex.startsWith(mark))?.[0]

function normalizeEncoding(encoding: string): string {
  try {
    // Python calls Latin-1 `latin-1`, a name that the Encoding Standard lacks.
    return new TextDecoder(encoding.replace(/^latin-1$/i, 'latin1')).encoding
  } catch (thrown) {
    throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.unknownEncoding', { encoding }), { cause: thrown })
  }
}

/**
 * Reads the comments at the top of a file and 100 more lines. Chunk sizes do not matter, so a pipe gets the same dialect
 * as a file.
 */
async function readSample(file: PeekableFile, encoding: string, skippedLines = 0): Promise<string> {
  let sample = ''
  for await (const chunk of decodeChunks(file.peek(), encoding)) {
    sample = (sample + chunk).slice(0, MAX_SAMPLE_CHARACTERS)
    const lines = chunk.includes('\n') ? sample.split('\n') : []
    const commentCount = lines.findIndex((line) => !/^(?:#|\r?$)/.test(line))
    const lineCount = Math.max(commentCount, skippedLines) + SAMPLE_LINES
    if (commentCount >= 0 && lines.length > lineCount) return lines.slice(0, lineCount).join('\n')
    if (sample.length === MAX_SAMPLE_CHARACTERS) break
  }
  return sample
}

/** Infers what it can of a dialect from a file's extension. For a name like `rows.txt`, the content decides. */
export function dialectFromFileName(name: string): DialectOverrides {
  if (/\.(?:xls[xmb]?|ods|numbers)$/i.test(name)) return { isWorkbook: true }
  const format = formatOfFile(name.replace(/\.gz$/i, ''))
  // A single column shows no delimiter, and its values may have commas.
  return format === 'tsv' ? { format: 'csv', delimiter: DELIMITERS.tab } : { format }
}
