// Narrows a scan by the conditions on its key. The ranges may include rows that do not match, because the filter tests
// every row anyway. They must never exclude one that does, in whichever form DingoDB's programs have written its key.

import { compareBytes, endOfPrefix, keyAfter, largerKey, noBytes, smallerKey } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeExactly } from '#base/strings/well-formed-text'
import { DAY_MS } from '#database/model/rows/calendar'
import type { Cell } from '#database/model/rows/cells'
import { encodeKeyPrefix } from '#database/model/rows/encode-row'
import type { CodecVersion, RowFormat } from '#database/model/rows/row-columns'
import { toStoredValue } from '#database/model/rows/stored-value'
import type { Condition } from './common/conditions'

/** A range of a table's own keys. Without `end`, it reaches the end of the table. */
export interface UserKeyRange {
  readonly start: Uint8Array
  readonly end: Uint8Array | undefined
}

/** A condition with the index of its column. */
export type ColumnCondition = Condition & { readonly index: number }

const hasLowerBound = ({ operator }: Condition): boolean => operator === '=' || operator.startsWith('>')
const hasUpperBound = ({ operator }: Condition): boolean => operator === '=' || operator.startsWith('<')

/** Narrows a range to the keys from `start` up to `end`, where these are known. */
const narrow = (range: UserKeyRange, start: Uint8Array | undefined, end: Uint8Array | undefined): UserKeyRange => ({
  start: largerKey(range.start, start ?? noBytes),
  end: range.end && end ? smallerKey(range.end, end) : (range.end ?? end),
})

/** Returns the range of a table without columns in which the keys can meet these conditions. */
export function rangeOfPairs(keyConditions: readonly Condition[]): UserKeyRange {
  let range: UserKeyRange = { start: noBytes, end: undefined }
  for (const condition of keyConditions) {
    const key = encodeExactly(condition.value)
    range = narrow(
      range,
      hasLowerBound(condition) ? key : undefined,
      hasUpperBound(condition) ? keyAfter(key) : undefined,
    )
  }
  return range
}

/** Returns the ranges in which rows can meet the conditions, in order and without overlap. A table can mix both codecs. */
export function rangesOfRows(format: RowFormat, conditions: readonly ColumnCondition[]): readonly UserKeyRange[] {
  const [first, second] = ([1, 2] as const)
    .map((version) => rangeOfVersion(format, conditions, version))
    .filter(({ start, end }) => end === undefined || compareBytes(start, end) < 0)
    .sort((left, right) => compareBytes(left.start, right.start))
  if (first === undefined || second === undefined) return first === undefined ? [] : [first]
  if (first.end !== undefined && compareBytes(first.end, second.start) < 0) return [first, second]
  return [{ start: first.start, end: first.end && second.end && largerKey(first.end, second.end) }]
}

/** Follows the key columns for as long as the conditions allow only one stored value for each. */
function rangeOfVersion(
  format: RowFormat,
  conditions: readonly ColumnCondition[],
  version: CodecVersion,
): UserKeyRange {
  const fixedValues: Cell[] = []
  const prefixWith = (value: Cell | undefined) => {
    try {
      return value === undefined
        ? undefined
        : encodeKeyPrefix({ ...format, hasStoredValues: true }, [...fixedValues, value], version)
    } catch (thrown) {
      // A value that no key can have, such as a DECIMAL with too many digits, gives no bound.
      if (SandboxError.is(thrown, 'INVALID_ARGUMENT')) return undefined
      throw thrown
    }
  }
  let range: UserKeyRange = { start: noBytes, end: undefined }
  for (const index of format.keyColumns) {
    let onlyValue: Cell | undefined
    for (const condition of conditions.filter((each) => each.index === index)) {
      const [low, high] = storedBounds(format, condition, version)
      const lastPrefix = prefixWith(high)
      range = narrow(range, prefixWith(low), lastPrefix && endOfPrefix(lastPrefix))
      if (low === high && lastPrefix !== undefined) onlyValue = low
    }
    if (onlyValue === undefined) break
    fixedValues.push(onlyValue)
  }
  return range
}

/** Returns the least and the greatest stored value that can meet a condition, where these are known. */
function storedBounds(
  format: RowFormat,
  condition: ColumnCondition,
  version: CodecVersion,
): readonly [low: Cell | undefined, high: Cell | undefined] {
  const { index, value } = condition
  const kind = format.types[index]?.kind
  if (kind === undefined || !(hasLowerBound(condition) || hasUpperBound(condition))) return [undefined, undefined]
  // These keys have the number as a text, which begins with a sign, a point or a digit.
  if (kind === 'decimal' && version === 1) return ['+', ':']
  let low: Cell | undefined = toStoredValue(value, kind, format)
  let high = low
  if (Number.isNaN(low)) low = high = undefined
  else if (kind === 'date' && low !== undefined) high = Number(low) + DAY_MS - 1
  // Negative zero equals zero, but has another key.
  else if (low === 0) low = high = 0
  if (format.columns[index]?.sqlType === 'CHAR') {
    // Blanks can follow the value. "!" sorts after them, but so would they after a control character.
    const trimmed = value.replace(/ +$/, '')
    low = encodeExactly(trimmed)
    high = /\p{Cc}/u.test(trimmed) ? undefined : encodeExactly(`${trimmed}!`)
  }
  return [hasLowerBound(condition) ? low : undefined, hasUpperBound(condition) ? high : undefined]
}
