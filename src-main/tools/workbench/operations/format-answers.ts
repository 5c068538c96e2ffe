import type { KeyValue } from '#base/bytes/bytes'
import type { OperationResult } from '#database/raw-engines/operations/operation'
import { bytesLiteral, formatOperationResult } from '#database/raw-engines/operations/operation-text'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { isSameAnswer } from './same-answer'

/** Longer answers are reduced to the part that differs. */
const MAX_SHOWN_ENTRIES = 50
const MAX_FULL_VALUE_BYTES = 64
const EXCERPT_BYTES = 16

export interface FormattedAnswers {
  readonly expected: string
  readonly actual: string
}

/** Formats an expected and an actual answer. Long answers are reduced to the part where they differ. */
export function formatAnswers(expected: OperationResult, actual: OperationResult): FormattedAnswers {
  const expectedEntries: Entries = expected ?? []
  const actualEntries: Entries = actual ?? []
  const [prefixLength, suffixLength] = omittedEntries(expectedEntries, actualEntries)
  const expectedPart = expectedEntries.slice(prefixLength, expectedEntries.length - suffixLength)
  const actualPart = actualEntries.slice(prefixLength, actualEntries.length - suffixLength)
  return {
    expected: expected === undefined ? '' : formatPart(expectedPart, actualPart),
    actual: actual === undefined ? '' : formatPart(actualPart, expectedPart),
  }
}

/**
 * Names the first key at which two answers differ, if they have several, and says what {@link formatAnswers} leaves out.
 * @param keys the keys of a get
 */
export function describeDifference(
  expected: OperationResult,
  actual: OperationResult,
  keys: readonly Uint8Array[],
): readonly Text[] {
  const answers: readonly [Entries, Entries] = [expected ?? [], actual ?? []]
  if (answers.every(({ length }) => length <= 1)) return []
  const [at] = commonPrefixAndSuffix(...answers)
  const keysAt = answers.map((answer) => answer[at]).flatMap((entry) => (entry && 'key' in entry ? [entry.key] : []))
  // Of two different keys, a scan in either direction has met the missing or surplus one first.
  const key =
    keys[at] ?? keysAt.find((each, side) => !answers[1 - side]?.some((entry) => hasKey(entry, each))) ?? keysAt[0]
  const wrongKey = key === undefined ? [] : [text('engines.wrongKey', { key: bytesLiteral(key) })]
  return [...wrongKey, ...describeOmitted(...answers)]
}

/** Says how many equal rows {@link formatAnswers} leaves out, if it does. */
export function describeOmitted(expected: Entries, actual: Entries): readonly Text[] {
  const [before, after] = omittedEntries(expected, actual)
  return before + after === 0 ? [] : [text('engines.omittedRows', { before, after })]
}

const hasKey = (entry: Entry, key: Uint8Array) =>
  entry !== undefined && 'key' in entry && Buffer.compare(entry.key, key) === 0

/** Formats an answer, or only the beginning of a long one. */
export const formatBeginning = (answer: OperationResult): string => (answer === undefined ? '' : formatPart(answer, []))

type Entry = Uint8Array | KeyValue | undefined
type Entries = readonly Entry[]

/** Returns how many entries at the beginning and at the end of two answers are not shown. */
const omittedEntries = (expected: Entries, actual: Entries): readonly [number, number] =>
  Math.max(expected.length, actual.length) > MAX_SHOWN_ENTRIES ? commonPrefixAndSuffix(expected, actual) : [0, 0]

/** Returns how many entries are equal at the beginning and at the end of two answers. */
function commonPrefixAndSuffix(expectedEntries: Entries, actualEntries: Entries): readonly [number, number] {
  const shorter = Math.min(expectedEntries.length, actualEntries.length)
  const isSame = (left: Entry, right: Entry) => isSameAnswer([left] as OperationResult, [right] as OperationResult)
  let prefixLength = 0
  while (prefixLength < shorter && isSame(expectedEntries[prefixLength], actualEntries[prefixLength])) prefixLength += 1
  let last = 0
  while (last < shorter - prefixLength && isSame(expectedEntries.at(-1 - last), actualEntries.at(-1 - last))) last += 1
  return [prefixLength, last]
}

function formatPart(part: Entries, otherPart: Entries): string {
  const shown = part
    .slice(0, MAX_SHOWN_ENTRIES)
    .map((entry, index) =>
      entry !== undefined && 'key' in entry
        ? { key: entry.key, value: abbreviateBytes(entry.value, valueOf(otherPart[index])) }
        : entry && abbreviateBytes(entry, valueOf(otherPart[index])),
    )
  const more = part.length - shown.length
  return formatOperationResult(shown as OperationResult) + (more > 0 ? ` … ${more.toLocaleString('en')} more` : '')
}

const valueOf = (entry: Entry): Uint8Array | undefined => (entry !== undefined && 'key' in entry ? entry.value : entry)

/** Whether all bytes are equal. A loop would be too slow, because each shrinking attempt checks megabytes. */
export const isOneRepeatedByte = (value: Uint8Array): boolean =>
  Buffer.compare(value.subarray(1), value.subarray(0, -1)) === 0

/** Abbreviates a long value, as in `...k3j4h5k2...70000-bytes`, to show where it first differs from `otherValue`. */
export function abbreviateBytes(value: Uint8Array, otherValue: Uint8Array | undefined): Uint8Array {
  if (value.length <= MAX_FULL_VALUE_BYTES || isOneRepeatedByte(value)) return value
  let from = 0
  if (otherValue !== undefined) while (from < value.length && value[from] === otherValue[from]) from += 1
  from = from === value.length ? 0 : from
  const excerptOf = (bytes: Uint8Array) => Buffer.from(bytes.subarray(from, from + EXCERPT_BYTES))
  // Both values get the same notation, so that the reader can compare them.
  const isText = [value, otherValue ?? value].every((bytes) => /^\w*$/.test(excerptOf(bytes).toString('latin1')))
  const excerpt = excerptOf(value).toString(isText ? 'latin1' : 'hex')
  return Buffer.from(`${from > 0 ? '...' : ''}${excerpt}...${value.length}-bytes`)
}
