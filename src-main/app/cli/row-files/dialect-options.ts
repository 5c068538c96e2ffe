import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import {
  DELIMITERS,
  dialectFromFileName,
  type Dialect,
  type DialectOverrides,
} from '#tools/inspection/row-files/common/dialect'
import { usageError, type Option, type ParsedOptions } from '../options'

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
  { name: 'no-quotes', help: 'quotes are ordinary characters, as in many TSV files' },
]

/** Refuses `--format sql`, and a file whose name promises SQL unless `--format` says otherwise. @throws SandboxError INVALID_ARGUMENT */
export function refuseSqlFile(path: string, options: ParsedOptions): void {
  const format = options.text('format')
  if (format === undefined ? /\.sql$/i.test(path) : format === 'sql')
    throw usageError(text('commandErrors.sqlFile'), text('commandErrors.sqlFileAdvice'))
}

/** Reads {@link dialectOptions} and `--header`. @throws SandboxError INVALID_ARGUMENT */
export function readDialectOptions(path: string, options: ParsedOptions): DialectOverrides | 'npy' {
  refuseSqlFile(path, options)
  const explicitFormat = options.choice('format', formats)
  const name = explicitFormat === undefined ? path : `.${explicitFormat}`
  options.refuseTogether('header', ['no-header'])
  const isNpy = /\.np[yz]$/i.test(name)
  const { format, delimiter } = dialectFromFileName(name)
  const csvOption = ['delimiter', 'skip', 'header', 'no-header', 'no-quotes'].find((option) => options.flag(option))
  if (csvOption !== undefined && (isNpy || format === 'json'))
    throw usageError(text('commandErrors.needsCsv', { csvOption }))
  if (isNpy) return 'npy'
  return {
    format: csvOption === undefined ? format : 'csv',
    delimiter: readDelimiter(options) ?? delimiter,
    skippedLines: options.wholeNumber('skip', 0, Number.MAX_SAFE_INTEGER),
    encoding: options.text('encoding'),
    nullWords: options.texts('null'),
    hasHeader: options.flag('no-header') ? false : options.flag('header') || undefined,
    hasQuotes: options.flag('no-quotes') ? false : undefined,
  }
}

function readDelimiter(options: ParsedOptions): string | undefined {
  const delimiter = options.text('delimiter')
  if (delimiter === 'tab' || delimiter === '\\t') return DELIMITERS.tab
  if (delimiter === undefined || /^[^"\r\n\ufeff]$/.test(delimiter)) return delimiter
  throw usageError(text('commandErrors.invalidDelimiter', { delimiter }))
}

/** Returns the options for what `--create` has detected, and a later import would not detect. */
export function detectedDialectArguments(dialect: Dialect | undefined, options: ParsedOptions): readonly string[] {
  if (dialect === undefined) return []
  const { hasHeader, hasQuotes, skippedLines } = dialect
  const detected = [
    ...(hasHeader ? [] : [['no-header']]),
    ...(hasQuotes ? [] : [['no-quotes']]),
    // With --no-header, no titles are detected.
    ...(hasHeader || skippedLines === 0 ? [] : [['skip', String(skippedLines)]]),
  ]
  return detected.flatMap(([name = '', ...values]) => (options.flag(name) ? [] : [`--${name}`, ...values]))
}

/** Adds a hint about `--encoding` to the error for bytes that are not text. Returns other errors unchanged. */
export function withEncodingHint(error: SandboxError): SandboxError {
  const { code, message, details } = error
  if (details['encoding'] === undefined) return error
  return new SandboxError(code, text('commandErrors.addEncoding', { message }), {
    details,
    cause: error,
  })
}
