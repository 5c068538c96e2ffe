import { usageError } from '#app/options/parse-options'
import { noBytes } from '#base/bytes/bytes'
import { decodeInput } from '#base/strings/input-text'
import { printableLine } from '#base/strings/visible-text'
import { expectWellFormed } from '#base/strings/well-formed-text'
import { english } from '#locales/app/text'
import { typedKeys, typedRowKeys } from '#tools/inspection/keys/typed-key'
import { fullName } from '#tools/operations/find-table'
import { expectPairFits } from '#tools/operations/rows'
import { rowJsonAdvice } from '#tools/row-files/common/cell-json'
import type { RowPair } from '#tools/row-files/row-files'
import type { CommandContext, Output } from '../command'
import { parseBytesArgument, readByteArguments, type KeyOptions, type UserKeyCodec } from './byte-arguments'

/** Whether the key is given as raw bytes, even if the table has columns. */
export const hasRawKey = (options: KeyOptions): boolean =>
  options.hex || options['key-file'] !== undefined || options.positionals.includes('-')

/**
 * Reads the argument KEY, or the values of the key columns.
 * @returns a function that encodes them for a table, as one key for each codec version that a row can have
 * @throws SandboxError INVALID_ARGUMENT, as does the returned function
 */
export async function readKeyArguments(
  options: KeyOptions,
  context: CommandContext,
): Promise<(codec: UserKeyCodec) => readonly Uint8Array[]> {
  if (options.table === undefined || hasRawKey(options)) {
    const keys = await readByteArguments(options, context, 'KEY')
    return () => keys
  }
  if (options.positionals.length === 0) options.expectPositionals('KEY')
  return ({ table }) => {
    if (table?.rows !== undefined && options.positionals.length > 1) return typedRowKeys(table, options.positionals)
    return keysOfArgument(table, options.expectPositionals('KEY')[0] ?? '', options, context.output)
  }
}

/** Returns the keys that one argument can mean, without the table's prefix. @throws SandboxError INVALID_ARGUMENT */
export function keysOfArgument(
  table: UserKeyCodec['table'],
  argument: string,
  options: KeyOptions,
  output: Output,
): readonly Uint8Array[] {
  const bytes = parseBytesArgument('KEY', argument, options, output)
  return table === undefined || options.hex ? [bytes] : typedKeys(table, argument)
}

/** Reads the argument ROW, or returns undefined if the arguments are KEY and VALUE. */
export async function readRowArgument(options: KeyOptions, context: CommandContext): Promise<string | undefined> {
  const argumentCount = options.positionals.length + (options['value-file'] === undefined ? 0 : 1)
  const mayBeRow = options.table !== undefined && options['key-file'] === undefined && argumentCount === 1
  if (!mayBeRow || options.hex) return undefined
  const [row = noBytes] = await readByteArguments(options, context, 'ROW')
  return expectWellFormed(decodeInput(row))
}

/**
 * Reads the arguments KEY and VALUE, or ROW for a table with columns.
 * @param rowArgument the result of {@link readRowArgument}, because standard input can be read only once
 * @returns a function that encodes them for a table, without its prefix. If the table has columns, it accepts only
 * rows.
 * @throws SandboxError INVALID_ARGUMENT, as does the returned function
 */
export async function readPairArguments(
  options: KeyOptions,
  context: CommandContext,
  rowArgument?: string,
): Promise<(codec: UserKeyCodec) => RowPair> {
  const row = rowArgument ?? (await readRowArgument(options, context))
  if (row !== undefined) {
    // Only a row needs the JSON parser and the code for columns.
    const { pairOfRow } = await import('#tools/row-files/row-files')
    const { cellsOfJson } = await import('#tools/row-files/common/row-json')
    const { LossyValueReporter } = await import('#tools/row-files/common/lossy-value-reporter')
    const lossReporter = new LossyValueReporter((note) => context.output.note(printableLine(english(note))))
    return ({ table }) => {
      if (table?.rows === undefined) throw usageError(`VALUE is missing.`)
      const cells = cellsOfJson(table.rows, fullName(table), row)
      const pair = pairOfRow(table, cells)
      lossReporter.checkRow(table.rows, cells)
      return pair
    }
  }
  const [key = noBytes, value = noBytes] = await readByteArguments(options, context, 'KEY', 'VALUE')
  return ({ table }) => {
    expectPairFits(table, { key, value }, table?.rows && rowJsonAdvice(table.rows))
    return { keys: [key], value }
  }
}
