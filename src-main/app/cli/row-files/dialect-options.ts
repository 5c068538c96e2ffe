import { MAX_INTEGER, type OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { ambiguities } from '#tools/row-files/common/ambiguity'
import { DELIMITERS, dialectFromFileName } from '#tools/row-files/common/detect-dialect'
import type { Dialect, DialectOverrides } from '#tools/row-files/common/dialect'
import { withHint } from '../command'

const CSV_OPTIONS = [
  'delimiter',
  'skip',
  'header',
  'no-header',
  'quotes',
  'no-quotes',
  'comments',
  'no-comments',
] as const
/** Explains why `--format sql` and a file such as rows.sql are refused. */
export const NO_SQL = 'Rows cannot be exported or imported as SQL. Use a .csv or .jsonl file.'

/** The options that describe the format of a file. */
export const dialectOptions = {
  format: {
    choices: ['csv', 'tsv', 'json', 'npy'],
    refusals: { sql: NO_SQL },
    help: 'default: detected from the file name and content',
  },
  null: { placeholder: 'WORD', repeatable: true, help: 'read this word as NULL, such as NA' },
  delimiter: { placeholder: 'CHAR', help: 'the character between fields, or "tab" (default: detected)' },
  encoding: { placeholder: 'NAME', help: 'the encoding of the file, such as latin1 or gbk (default: utf-8)' },
  skip: {
    placeholder: 'LINES',
    range: [0, MAX_INTEGER],
    help: 'skip this many lines at the top of CSV (default: detect titles and comments)',
  },
  'no-header': { help: 'the first line of CSV is data, not column names' },
  quotes: { help: 'quotes enclose fields, even where the lines between them look like rows' },
  'no-quotes': { help: 'quotes are ordinary characters, as in many TSV files' },
  comments: { help: 'skip all lines of CSV that begin with #' },
  'no-comments': { help: 'lines below the header that begin with # are rows' },
  dates: {
    choices: ['day-first', 'month-first'],
    help: 'how to read dates such as 01/02/2019 (default: as their column shows)',
  },
  exact: { help: "keep the apostrophe of CSV fields such as '=1+1, which exports add for spreadsheets" },
} as const satisfies OptionTable

type DialectOptions = Options<typeof dialectOptions & { header: unknown }>

/** Refuses a file whose name promises SQL unless `--format` says otherwise. @throws SandboxError INVALID_ARGUMENT */
export function refuseSqlFile(path: string, options: { readonly format: string | undefined }): void {
  if (options.format === undefined && /\.sql$/i.test(path)) throw usageError(NO_SQL)
}

/** Reads {@link dialectOptions} and `--header`. @throws SandboxError INVALID_ARGUMENT */
export function readDialectOptions(path: string, options: DialectOptions): DialectOverrides | 'npy' {
  refuseSqlFile(path, options)
  const explicitFormat = options.format
  const name = explicitFormat === undefined ? path : `.${explicitFormat}`
  const isNpy = /\.np[yz]$/i.test(name)
  const { format, delimiter, isWorkbook } = dialectFromFileName(name)
  const csvOption = CSV_OPTIONS.find((option) => options.has(option))
  if (csvOption !== undefined && (isNpy || format === 'json')) throw usageError(`--${csvOption} needs a CSV file.`)
  if (isNpy) return 'npy'
  return {
    format: csvOption === undefined ? format : 'csv',
    delimiter: readDelimiter(options) ?? delimiter,
    skippedLines: options.skip,
    encoding: options.encoding,
    nullWords: options.null,
    hasHeader: readYesOrNo(options, 'header'),
    hasQuotes: readYesOrNo(options, 'quotes'),
    skipsComments: readYesOrNo(options, 'comments'),
    isDayFirst: options.dates && options.dates === 'day-first',
    isExact: options.exact,
    isWorkbook,
  }
}

/** Returns true for `--NAME`, false for `--no-NAME`, and undefined without both. */
function readYesOrNo(options: DialectOptions, name: 'header' | 'quotes' | 'comments'): boolean | undefined {
  options.refuseTogether(name, [`no-${name}`])
  return options[`no-${name}`] ? false : options[name] || undefined
}

function readDelimiter(options: DialectOptions): string | undefined {
  const delimiter = options.delimiter
  if (delimiter === 'tab' || delimiter === '\\t') return DELIMITERS.tab
  if (delimiter === undefined || /^[^"\r\n\ufeff]$/.test(delimiter)) return delimiter
  throw usageError(`--delimiter must be "tab" or one character other than a quote, not "${delimiter}".`)
}

/** Returns the options for what `--create` has detected, and a later import would not detect. */
export function detectedDialectArguments(dialect: Dialect | undefined, options: DialectOptions): readonly string[] {
  if (dialect === undefined) return []
  const { hasHeader, hasQuotes, skippedLines, dayFirstByColumn } = dialect
  const dateOrders = new Set([...dayFirstByColumn.values()].filter((isDayFirst) => isDayFirst !== undefined))
  return [
    ...(hasHeader || options['no-header'] ? [] : ['--no-header']),
    ...(hasQuotes !== false || options['no-quotes'] ? [] : ['--no-quotes']),
    ...(dateOrders.size !== 1 || options.has('dates')
      ? []
      : ['--dates', dateOrders.has(true) ? 'day-first' : 'month-first']),
    // With --no-header, no titles are detected.
    ...(hasHeader || skippedLines === 0 || options.has('skip') ? [] : ['--skip', String(skippedLines)]),
  ]
}

/** Names the options that settle an error about a file's encoding, or about lines with two readings. Returns other errors unchanged. */
export function withOptionHint(error: SandboxError): SandboxError {
  const { code, details } = error
  const ambiguity = ambiguities.find((each) => each === details['ambiguity'])
  if (ambiguity !== undefined && error.text !== undefined && error.advice !== undefined) {
    const hints = {
      start: `Add --skip ${Number(details['line']) - 1} to keep both lines, or --skip ${Number(details['otherLine']) - 1} to begin with the later one. If the file has only one column, add --delimiter ";" instead.`,
      header: 'Add --header or --no-header.',
      quotes: 'Add --quotes if they are one row, or --no-quotes if quotes are ordinary characters.',
      comments: 'Add --comments to skip all lines that begin with #, or --no-comments to import them.',
    }
    return new SandboxError(code, [error.text, hints[ambiguity]], { details, cause: error })
  }
  return details['encoding'] === undefined
    ? error
    : withHint(error, 'For example, add --encoding latin1 or --encoding gbk.')
}
