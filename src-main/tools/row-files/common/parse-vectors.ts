// Parses ids and vectors as users type or paste them.

import { SandboxError } from '#base/errors/sandbox-error'
import { checkInputSize } from '#base/input-limits'
import { isBinaryIndex, type VectorIndexDefinition } from '#database/model/vector-index'
import { checkVectorRowId, checkVectorRowValues, invalidVectorId, type VectorRow } from '#database/model/vector-row'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { LossyValueReporter } from './lossy-value-reporter'
import { truncateForQuote } from './truncate-for-quote'

const PRINTED_NUMBER = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i

const invalidArgument = (message: Text) => new SandboxError('INVALID_ARGUMENT', message)

/** Parses a decimal vector id, and checks its range. @throws SandboxError INVALID_ARGUMENT */
export function parseVectorId(literal: string): bigint {
  if (!/^\d{1,19}$/.test(literal)) throw invalidVectorId(`"${truncateForQuote(literal)}"`)
  return checkVectorRowId(BigInt(literal))
}

/**
 * Converts numbers to the typed array that an index takes, without checking the dimension.
 * @throws SandboxError INVALID_ARGUMENT if a binary index gets numbers that are not bytes
 */
export function vectorValuesOf(
  index: VectorIndexDefinition,
  numbers: readonly number[],
  lossReporter?: LossyValueReporter,
): VectorRow['values'] {
  if (!isBinaryIndex(index)) {
    lossReporter?.checkVector(numbers)
    return Float32Array.from(numbers)
  }
  if (numbers.every((number) => number === (number & 0xff))) return Uint8Array.from(numbers)
  throw invalidArgument(text('vectorTables.notBytes'))
}

/**
 * Reads a list such as `[0.5, 1]` or `{0.5,1}`, also as Python prints it: `[0.5 1.]` or `[np.float32(0.5), np.float32(1.0)]`.
 *
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseVectorValues(
  index: VectorIndexDefinition,
  input: string,
  lossReporter?: LossyValueReporter,
): VectorRow['values'] {
  checkInputSize('vector', input.length)
  const listBody = /^[[{](.*)[\]}]$/s.exec(input.trim())?.[1] ?? ''
  const items = listBody
    .replaceAll(/np\.\w+\(([^()]*)\)/g, '$1')
    .trim()
    .split(/\s*,\s*|\s+/)
  if (items.includes('...')) throw invalidArgument(text('vectorTables.shortened'))
  if (!items.every((item) => PRINTED_NUMBER.test(item))) throw invalidArgument(text('vectorTables.notAList'))
  return vectorValuesOf(index, items.map(Number), lossReporter)
}

/**
 * Parses pasted numbers: with commas or spaces, with or without brackets, as NumPy prints them, or as PostgreSQL
 * takes them: `'[1,2]'::vector`.
 *
 * @throws SandboxError INVALID_ARGUMENT unless they fit the table
 */
export function parsePastedVector(
  table: Parameters<typeof checkVectorRowValues>[0],
  input: string,
  lossReporter?: LossyValueReporter,
): VectorRow['values'] {
  const strippedInput = input
    .replace(/\b(?:array|tensor|np\.\w+)[([]|dtype=[\w.]+|::[a-z]\w*(?:\(\d+\))?/gi, ' ')
    .replaceAll('−', '-')
  const tokens = strippedInput.split(/[\s,;，[\](){}'"]+/).filter((token) => token !== '')
  if (tokens.includes('...')) throw invalidArgument(text('vectorTables.shortened'))
  const wrong = tokens.find((token) => !PRINTED_NUMBER.test(token))
  if (wrong !== undefined) throw invalidArgument(text('vectorTables.notANumber', { word: truncateForQuote(wrong) }))
  const values = vectorValuesOf(table.index, tokens.map(Number), lossReporter)
  checkVectorRowValues(table, values)
  return values
}
