// Parses scalar values that are given as text without a type, as in CSV.
import type { ScalarTypeName } from '#database/model/vector-index'
import type { ScalarItem } from '#database/model/vector-row'
import { parseScalarNumber, scalarCellJson } from './vector-json'

const JSON_NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?$/i

/** One way to write the values of a type. It fits a text only if the parsed value would be written back the same. */
interface Notation {
  readonly type: ScalarTypeName
  readonly fits: (literal: string) => boolean
}

const isInt64 = (literal: string): boolean =>
  /^(?:0|-?[1-9]\d{0,18})$/.test(literal) && BigInt.asIntN(64, BigInt(literal)) === BigInt(literal)

const NOTATIONS: readonly Notation[] = [
  { type: 'INT64', fits: isInt64 },
  // In a column of decimals, spreadsheets write a whole number as 2, and Python as 2.0.
  { type: 'DOUBLE', fits: (literal) => JSON_NUMBER.test(literal) && String(Number(literal)) === literal },
  { type: 'DOUBLE', fits: (literal) => scalarCellJson(Number(literal)) === literal && JSON_NUMBER.test(literal) },
  { type: 'BOOL', fits: (literal) => literal === 'true' || literal === 'false' },
  { type: 'BOOL', fits: (literal) => literal === 'True' || literal === 'False' },
]

/** Infers one type for all values of a column: STRING, unless another type would write them all back unchanged. */
export class ScalarTypeInference {
  #candidates = NOTATIONS

  get type(): ScalarTypeName {
    return this.#candidates[0]?.type ?? 'STRING'
  }

  /** Narrows the candidate types by one value. A quoted value is always a string. */
  add(literal: string, isQuoted: boolean): void {
    this.#candidates = isQuoted ? [] : this.#candidates.filter(({ fits }) => fits(literal))
  }
}

/** Infers the type of an unquoted value, as if it were the only one in its column. */
export const inferScalarType = (literal: string): ScalarTypeName =>
  NOTATIONS.find(({ fits }) => fits(literal))?.type ?? 'STRING'

/**
 * Parses a text as a value of `type`. A text that does not fit stays a string, which the client then refuses.
 * @param key the name of the value, for errors
 * @throws SandboxError INVALID_ARGUMENT for a number that is out of range
 */
export function parseScalarText(key: string, literal: string, type: ScalarTypeName): ScalarItem {
  if (type === 'STRING' || type === 'DATETIME') return literal
  if (/^(?:[Tt]rue|[Ff]alse)$/.test(literal)) return literal.toLowerCase() === 'true'
  if (!JSON_NUMBER.test(literal)) return literal
  const number = parseScalarNumber(key, literal)
  return type === 'DOUBLE' ? Number(number) : number
}
