import { visibleText } from '#base/strings/visible-text'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'

const MAX_LITERAL_LENGTH = 40

/** Formats an untrusted key or value of a run for display: on one line, and truncated if it is long. */
export function formatLiteral(literal: string): string {
  const characters = Array.from(literal)
  const isLong = characters.length > MAX_LITERAL_LENGTH
  return visibleText(isLong ? `${characters.slice(0, MAX_LITERAL_LENGTH).join('')}…` : literal) || '""'
}

/** Rounds a number to three significant digits, or to a whole number from 100 on. */
export const formatRounded = (value: number): string =>
  String(value < 100 ? Number(value.toPrecision(3)) : Math.round(value))

/** Formats a duration as `250 ms` or `1.5 s`, which reads the same in all languages. */
export const formatDuration = (ms: number): string =>
  ms < 1_000 ? `${formatRounded(ms)} ms` : `${formatRounded(ms / 1_000)} s`

/** Joins clauses (`story.list`) or names (`story.items`) with localized commas; Chinese has one for each. */
export const commaList = (parts: readonly TextValue[], id: 'story.list' | 'story.items' = 'story.list'): TextValue =>
  parts.length === 0 ? '' : parts.reduce((first, second) => text(id, { first, second }))
