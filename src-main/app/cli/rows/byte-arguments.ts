import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { looksBinary, truncateUtf8, textOfBytes, visibleText } from '#base/strings/visible-text'
import { encodeExactly } from '#base/strings/well-formed-text'
import type { ClusterClient, TableKeys } from '#database/client/cluster-client'
import { expectNoDocuments } from '#database/client/document-indexes'
import { text } from '#locales/app/text'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { findWritableTable, findVectorTable } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import type { CommandContext, Output } from '../command'
import { schemaOption, type jsonOption, type ReachOptions } from '../options'

export const hexOption = { hex: { help: 'read and print keys and values in hex' } } as const satisfies OptionTable

/** The options of a command that reads keys or values. */
export type KeyOptions = ReachOptions &
  Options<typeof hexOption & typeof jsonOption, Record<'key-file' | 'value-file', { placeholder: 'FILE' }>>

/** The option through which each argument can be read from a file. */
const fileOptions = { KEY: 'key-file', VALUE: 'value-file', ROW: 'value-file' } as const

/**
 * Reads arguments as text, as hex with `--hex`, from a file, or from standard input for `-`.
 * @throws SandboxError INVALID_ARGUMENT
 */
export async function readByteArguments(
  options: KeyOptions,
  context: CommandContext,
  ...names: ReadonlyArray<keyof typeof fileOptions>
): Promise<readonly Uint8Array[]> {
  const fileByName = new Map(names.map((name) => [name, options[fileOptions[name]]]))
  const nameWithFile = names.find((name) => fileByName.get(name) !== undefined)
  if (nameWithFile !== undefined && options.positionals.length === names.length) {
    throw usageError(`${nameWithFile} was given twice, as a word and as a file.`)
  }
  const positionals = [...options.expectPositionals(...names.filter((name) => fileByName.get(name) === undefined))]
  const sources = names.map((name) => {
    const file = fileByName.get(name)
    return { name, file, text: file ?? positionals.shift() ?? '' }
  })
  // Standard input can be read only once.
  if (sources.filter(({ text }) => text === '-').length > 1) {
    throw usageError(`${names.join(' and ')} cannot both be standard input.`)
  }
  const values: Uint8Array[] = []
  for (const { name, file, text } of sources) {
    if (text === '-') values.push(await context.readStandardInput('value'))
    else
      values.push(
        file === undefined
          ? parseBytesArgument(name, text, options, context.output)
          : await context.readFile(file, 'value'),
      )
  }
  return values
}

/**
 * Converts an argument to bytes: from hex with `--hex`, otherwise from text, with a note if that looks like hex.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseBytesArgument(
  argumentName: string,
  argument: string,
  options: Options<typeof jsonOption, typeof hexOption>,
  output: Output,
): Uint8Array {
  if (!options.hex) {
    if (/^[0\\]x(?:[0-9a-f]{2})+$/i.test(argument) && !options.json) {
      output.note(`${argumentName} "${argument}" is read as text. Add --hex if it is hex.`)
    }
    return encodeExactly(argument)
  }
  const bytes = hexToBytes(argument)
  if (bytes === undefined) {
    throw usageError(`${argumentName} "${argument}" is not hex.`, 'Hex needs two digits per byte, for instance 72000a.')
  }
  return bytes
}

/** The options that name the table of a command's keys. */
export const keyOptions = {
  table: {
    placeholder: 'NAME',
    help: 'the table of the keys, as NAME or SCHEMA.NAME; without it they are whole keys of the store, namespace byte included',
  },
  ...schemaOption,
} as const satisfies OptionTable

/** Converts between the user's keys and the store's. */
export interface UserKeyCodec {
  encode(key: Uint8Array): Uint8Array
  decode(key: Uint8Array): Uint8Array
  /** The table's key encoding. Like {@link table}, it is undefined without `--table`. */
  readonly keys: TableKeys | undefined
  readonly table: CatalogueTable | undefined
}

/** Calls {@link findVectorTable} with the name in `--table`, if there is one. */
export async function findSelectedVectorTable(cluster: OperatedCluster, options: ReachOptions) {
  const name = options.table
  return name === undefined ? undefined : findVectorTable(cluster, name, options.schema)
}

/**
 * Returns the key conversion for the table of `--table`. Without that option, keys pass unchanged.
 * @param lookUpTable looks up the table, and so decides whether it may belong to the SQL layer
 * @throws SandboxError CLIENT_NOT_FOUND, INVALID_ARGUMENT, CANCELLED
 */
export async function resolveKeyCodec(
  reader: OperatedCluster,
  options: ReachOptions,
  lookUpTable = findWritableTable,
): Promise<UserKeyCodec> {
  const name = options.table
  if (name === undefined && options.schema !== undefined) throw usageError(`--schema needs --table.`)
  const table = name === undefined ? undefined : await lookUpTable(reader, name, options.schema)
  return keyCodecOf(reader.client, table)
}

/**
 * Returns the key conversion for a table. Without one, keys pass unchanged.
 * @throws SandboxError INVALID_ARGUMENT for a document index
 */
export function keyCodecOf(client: ClusterClient, table: CatalogueTable | undefined): UserKeyCodec {
  if (table === undefined) return { encode: (key) => key, decode: (key) => key, keys: undefined, table }
  expectNoDocuments(table)
  const keys = client.tables.keys(table)
  return { encode: (key) => keys.encode(key), decode: (key) => keys.decode(key) ?? key, keys, table }
}

/** Suggests `--table` if it was omitted and no region contains the key. */
export function explainMissingRegion(thrown: unknown, options: ReachOptions): unknown {
  if (!SandboxError.is(thrown, 'CLIENT_NO_REGION') || options.table !== undefined) return thrown
  const { code, details } = thrown
  const key = text.key(Buffer.from(String(details['key']), 'hex'))
  return new SandboxError(
    code,
    text.inline`No region contains the key ${key}. If it is a key of a table, add --table NAME. Otherwise create a region for it first.`,
    { details, cause: thrown },
  )
}

const PREVIEW_BYTES = 120

/** Works like {@link previewBytes} for a text, without encoding a short one. */
export const previewText = (text: string): string =>
  Buffer.byteLength(text) > PREVIEW_BYTES || looksBinary(text) ? previewBytes(Buffer.from(text)) : visibleText(text)

/** Formats bytes as text on one line, truncated to `maxBytes`. */
export function previewBytes(bytes: Uint8Array, maxBytes = PREVIEW_BYTES): string {
  const text = textOfBytes(truncateUtf8(bytes, maxBytes))
  return bytes.length <= maxBytes ? text : `${text}… (${pluralize(bytes.length, 'byte')})`
}
