import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import { ambiguities } from '#tools/row-files/common/ambiguity'
import { DELIMITERS, dialectFromFileName } from '#tools/row-files/common/detect-dialect'
import type { Dialect, DialectOverrides } from '#tools/row-files/common/dialect'
import { usageError, type Option, type ParsedOptions } from '../options'

const CSV_OPTIONS = ['delimiter', 'skip', ...['header', 'quotes', 'comments'].flatMap((name) => [name, `no-${name}`])]
const formats = ['csv', 'tsv', 'json', 'npy'] as const

/** The options that describe the format of a file. */
export const dialectOptions: readonly Option[] = [
  { name: 'format', placeholder: formats.join('|'), help: 'default: detected from the file name and content' },
  { name: 'null', placeholder: 'WORD', repeatable: true, help: 'read this word as NULL, such as NA' },
  { name: 'delimiter', placeholder: 'CHAR', help: 'the character between fields, or "tab" (default: detected)' },
  { name: 'encoding', placeholder: 'NAME', help: 'the encoding of the file, such as latin1 or gbk (default: utf-8)' },
  {
    name: 'skip',
    placeholder: 'LINES',
    help: 'skip this many lines at the top of CSV (default: detect titles and comments)',
  },
  { name: 'no-header', help: 'the first line of CSV is data, not column names' },
  { name: 'quotes', help: 'quotes enclose fields, even where the lines between them look like rows' },
  { name: 'no-quotes', help: 'quotes are ordinary characters, as in many TSV files' },
  { name: 'comments', help: 'skip all lines of CSV that begin with #' },
  { name: 'no-comments', help: 'lines below the header that begin with # are rows' },
  { name: 'exact', help: "keep the apostrophe of CSV fields such as '=1+1, which exports add for spreadsheets" },
]

/** Refuses `--format sql`, and a file whose name promises SQL unless `--format` says otherwise. @throws SandboxError INVALID_ARGUMENT */
export function refuseSqlFile(path: string, options: ParsedOptions): void {
  const format = options.text('format')
  if (format === undefined ? /\.sql$/i.test(path) : format === 'sql')
    throw usageError('Rows cannot be exported or imported as SQL.', 'Use a .csv or .jsonl file.')
}

/** Reads {@link dialectOptions} and `--header`. @throws SandboxError INVALID_ARGUMENT */
export function readDialectOptions(path: string, options: ParsedOptions): DialectOverrides | 'npy' {
  refuseSqlFile(path, options)
  const explicitFormat = options.choice('format', formats)
  const name = explicitFormat === undefined ? path : `.${explicitFormat}`
  const isNpy = /\.np[yz]$/i.test(name)
  const { format, delimiter, isWorkbook } = dialectFromFileName(name)
  const csvOption = CSV_OPTIONS.find((option) => options.flag(option))
  if (csvOption !== undefined && (isNpy || format === 'json')) throw usageError(`--${csvOption} needs a CSV file.`)
  if (isNpy) return 'npy'
  return {
    format: csvOption === undefined ? format : 'csv',
    delimiter: readDelimiter(options) ?? delimiter,
    skippedLines: options.wholeNumber('skip', 0, Number.MAX_SAFE_INTEGER),
    encoding: options.text('encoding'),
    nullWords: options.texts('null'),
    hasHeader: readYesOrNo(options, 'header'),
    hasQuotes: readYesOrNo(options, 'quotes'),
    skipsComments: readYesOrNo(options, 'comments'),
    isExact: options.flag('exact'),
    isWorkbook,
  }
}

/** Returns true for `--NAME`, false for `--no-NAME`, and undefined without both. */
function readYesOrNo(options: ParsedOptions, name: string): boolean | undefined {
  options.refuseTogether(name, [`no-${name}`])
  return options.flag(`no-${name}`) ? false : options.flag(name) || undefined
}

function readDelimiter(options: ParsedOptions): string | undefined {
  const delimiter = options.text('delimiter')
  if (delimiter === 'tab' || delimiter === '\\t') return DELIMITERS.tab
  if (delimiter === undefined || /^[^"\r\n\ufeff]$/.test(delimiter)) return delimiter
  throw usageError(`--delimiter must be "tab" or one character other than a quote, not "${delimiter}".`)
}

/** Returns the options for what `--create` has detected, and a later import would not detect. */
export function detectedDialectArguments(dialect: Dialect | undefined, options: ParsedOptions): readonly string[] {
  if (dialect === undefined) return []
  const { hasHeader, hasQuotes, skippedLines } = dialect
  const detected = [
    ...(hasHeader ? [] : [['no-header']]),
    ...(hasQuotes === false ? [['no-quotes']] : []),
    // With --no-header, no titles are detected.
    ...(hasHeader || skippedLines === 0 ? [] : [['skip', String(skippedLines)]]),
  ]
  return detected.flatMap(([name = '', ...values]) => (options.flag(name) ? [] : [`--${name}`, ...values]))
}

/** Names the options that settle an error about a file's encoding, or about lines with two readings. Returns other errors unchanged. */
export function withOptionHint(error: SandboxError): SandboxError {
  const { code, message, details } = error
  const ambiguity = ambiguities.find((each) => each === details['ambiguity'])
  if (ambiguity !== undefined && error.text !== undefined && error.advice !== undefined) {
    const lines = { above: Number(details['line']) - 1, otherAbove: Number(details['otherLine']) - 1 }
    return new SandboxError(code, [error.text, text(`rowFiles.addOption.${ambiguity}`, lines)], {
      details,
      cause: error,
    })
  }
  if (details['encoding'] === undefined) return error
  return new SandboxError(code, `${message} For example, add --encoding latin1 or --encoding gbk.`, {
    details,
    cause: error,
  })
}
