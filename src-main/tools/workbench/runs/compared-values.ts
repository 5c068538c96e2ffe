import { bytesLiteral } from '#database/raw-engines/operations/operation-text'
import { formatAnswers, abbreviateBytes } from '../operations/format-answers'

const MAX_SHOWN_ITEMS = 6

/**
 * Formats the values of a failed assertion in the notation of docs/reference/file-formats.md. Long lists begin at
 * their first difference.
 */
export function formatComparedValues(
  expected: unknown,
  actual: unknown,
): { readonly expected: string; readonly actual: string } {
  if (expected instanceof Uint8Array && actual instanceof Uint8Array) return formatAnswers([expected], [actual])
  if (!isList(expected) || !isList(actual)) return { expected: formatValue(expected), actual: formatValue(actual) }
  const expectedItems = expected.map(formatValue)
  const actualItems = actual.map(formatValue)
  const isLong = Math.max(expectedItems.length, actualItems.length) > MAX_SHOWN_ITEMS
  const firstDifferenceIndex = expectedItems.findIndex((item, index) => item !== actualItems[index])
  const startIndex = isLong ? (firstDifferenceIndex < 0 ? expectedItems.length : firstDifferenceIndex) : 0
  return { expected: formatList(expectedItems, startIndex), actual: formatList(actualItems, startIndex) }
}

function formatList(values: readonly string[], startIndex: number): string {
  if (values.length === 0) return 'nothing'
  const shown = values.slice(startIndex, startIndex + MAX_SHOWN_ITEMS)
  return [startIndex > 0 ? '…' : [], shown, startIndex + MAX_SHOWN_ITEMS < values.length ? '…' : []].flat().join(' ')
}

const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value)

function formatValue(value: unknown): string {
  if (value === undefined) return 'nothing'
  if (value instanceof Uint8Array) return bytesLiteral(abbreviateBytes(value, undefined))
  // The tests read keys and values as text, and pairs as `key=value`.
  if (typeof value === 'string')
    return value
      .split(/=(.*)/s, 2)
      .map((part) => bytesLiteral(abbreviateBytes(Buffer.from(part), undefined)))
      .join('=')
  if (isList(value)) return `(${value.map(formatValue).join(' ')})`
  if (typeof value !== 'object' || value === null) return String(value)
  return `(${Object.entries(value)
    .map(([name, item]) => `${name}: ${formatValue(item)}`)
    .join(', ')})`
}
