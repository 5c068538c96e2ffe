import { visibleText } from '#base/strings/visible-text'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { partsOfValue } from '#tools/simulation/cluster/clients/client-values'

const MAX_LITERAL_LENGTH = 40

/** Formats an untrusted key or value of a run for display: on one line, and truncated if it is long. */
export function formatLiteral(literal: string): string {
  const characters = Array.from(literal)
  const isLong = characters.length > MAX_LITERAL_LENGTH
  return visibleText(isLong ? `${characters.slice(0, MAX_LITERAL_LENGTH).join('')}…` : literal) || '""'
}

/** Formats a value of a run. It spells out one like `"2 of 300 bytes"`, which would read as a part of 300 bytes. */
export function formatValue(value: string): TextValue {
  const { beginning, length } = partsOfValue(value)
  if (length === 0) return formatLiteral(value)
  return text('story.longValue', { value: formatLiteral(beginning), count: Math.max(length, beginning.length) })
}

/** Rounds a number to three significant digits, or to a whole number from 100 on. */
export const formatRounded = (value: number): string =>
  String(value < 100 ? Number(value.toPrecision(3)) : Math.round(value))

/** Formats a duration as `250 ms` or `1.5 s`, which reads the same in all languages. */
export const formatDuration = (ms: number): string =>
  ms < 1_000 ? `${formatRounded(ms)} ms` : `${formatRounded(ms / 1_000)} s`

/**
 * Joins clauses (`story.list`) or names (`story.items`) with localized commas; Chinese has one for each.
 * `story.words` joins with spaces.
 */
export const commaList = (
  parts: readonly TextValue[],
  id: 'story.list' | 'story.items' | 'story.words' = 'story.list',
): TextValue => (parts.length === 0 ? '' : parts.reduce((first, second) => text(id, { first, second })))
