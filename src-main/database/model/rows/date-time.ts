import { epochDayToDate, DAY_MS, dateToEpochDay, type Calendar } from './calendar'
import type { TimeZone } from './time-zone'

// Formats and parses DATE, TIME and TIMESTAMP values, which DingoDB stores as milliseconds.

/** 15 October 1582, in days since 1970. Before it, Java uses the Julian calendar for a TIMESTAMP, but not for a DATE. */
const GREGORIAN_START_DAY = -141_427
/** The limit of JavaScript's dates, before and after 1970. */
const MAX_DATE_MS = 8.64e15

/** Returns the time if a `Date` can hold it, or else undefined: it could be stored, but would be read as damaged. */
const withinDateRange = (ms: number): number | undefined => (Math.abs(ms) > MAX_DATE_MS ? undefined : ms)

/** Formats a date as `2024-08-15`. Returns undefined if it is beyond the range of `Date`. */
export function formatSqlDate(ms: number): string | undefined {
  return Math.abs(ms) > MAX_DATE_MS ? undefined : formatDay(Math.floor(ms / DAY_MS), 'gregorian')
}

/** Formats a TIME as `12:34:56.789`, without trailing zeros after the point. */
export function formatSqlTime(ms: number): string {
  const rest = Math.abs(ms)
  const fraction = rest % 1000 === 0 ? '' : `.${zeroPad(rest % 1000, 3)}`.replace(/0+$/, '')
  const minutes = Math.floor(rest / 60_000)
  const seconds = Math.floor(rest / 1000) % 60
  return `${ms < 0 ? '-' : ''}${twoDigits(Math.floor(minutes / 60))}:${twoDigits(minutes % 60)}:${twoDigits(seconds)}${fraction}`
}

/**
 * Formats a TIMESTAMP in a time zone as `2024-08-15 12:34:56`. A time that the clocks repeated gets its offset:
 * `2024-11-03 01:30:00-04:00`. Returns undefined if the time is out of range.
 */
export function formatSqlTimestamp(utcMs: number, timeZone: TimeZone): string | undefined {
  if (Math.abs(utcMs) > MAX_DATE_MS) return undefined
  const offsetMs = timeZone.offsetAt(utcMs)
  const localMs = utcMs + offsetMs
  const day = Math.floor(localMs / DAY_MS)
  const text = `${formatDay(day, day < GREGORIAN_START_DAY ? 'julian' : 'gregorian')} ${formatSqlTime(localMs - day * DAY_MS)}`
  return timeZone.offsetsOfLocal(localMs).length > 1 ? text + formatOffset(offsetMs) : text
}

/** Adds the zone's offset to a timestamp that has none, so that it means the same everywhere: `2024-08-15 12:34:56+08:00`. */
export function withOffset(text: string, timeZone: TimeZone): string {
  if (OFFSET_PATTERN.test(text)) return text
  if (timeZone.fixedOffsetMs !== undefined) return text + formatOffset(timeZone.fixedOffsetMs)
  const utcMs = parseSqlTimestamp(text, timeZone)
  return utcMs === undefined ? text : text + formatOffset(timeZone.offsetAt(utcMs))
}

/** Parses a DATE to ms since 1970, or returns undefined if the text is not a date. */
export function parseSqlDate(text: string): number | undefined {
  const day = parseDay(text, 'gregorian')
  return day && withinDateRange(day * DAY_MS)
}

/** Parses a TIME, with or without seconds, to ms. Returns undefined if the text is not a time. */
export function parseSqlTime(text: string): number | undefined {
  const [, sign, hours, minutes, seconds = '0', fraction = ''] =
    /^(-?)(\d{2,3}):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,3})0*)?)?$/.exec(text) ?? []
  if (hours === undefined) return undefined
  const ms = (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000 + Number(fraction.padEnd(3, '0'))
  return sign === '-' && ms > 0 ? -ms : ms
}

const OFFSET_PATTERN = /(?<=:\d\d(?:\.\d+)?) ?(?:Z|([+-])(\d\d):([0-5]\d)(?::([0-5]\d))?)$/

/** Splits a text into its local time and its offset (empty if none), such as `2024-11-03 01:30:00` and `-04:00`. */
export function splitOffset(text: string): readonly [localTime: string, offset: string] {
  const offset = OFFSET_PATTERN.exec(text)?.[0] ?? ''
  return [text.slice(0, text.length - offset.length), offset]
}

/**
 * Parses a TIMESTAMP to ms since 1970 in UTC. The time of day is optional, and is local unless an offset such as
 * `+08:00` follows. Returns undefined for an invalid text, or for one with a {@link localTimeProblem}.
 */
export function parseSqlTimestamp(text: string, timeZone: TimeZone): number | undefined {
  const [offsetText, sign, hours = 0, minutes = 0, seconds = 0] = OFFSET_PATTERN.exec(text) ?? []
  const localMs = parseLocalTime(offsetText === undefined ? text : text.slice(0, -offsetText.length))
  if (localMs === undefined) return undefined
  const input = (sign === '-' ? -1000 : 1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds))
  const [offsetMs, ...otherOffsets] = offsetText === undefined ? timeZone.offsetsOfLocal(localMs) : [input]
  return offsetMs === undefined || otherOffsets.length > 0 ? undefined : withinDateRange(localMs - offsetMs)
}

/** The reason why a local time is not a single instant: the clocks skipped it, or repeated it so that it needs an offset. */
export interface LocalTimeProblem {
  readonly kind: 'skipped' | 'repeated'
  /** The time with each possible offset, the earlier one first. */
  readonly choices: readonly string[]
}

/** Reports whether the clocks skipped or repeated a local time. Returns undefined for a normal or invalid time. */
export function localTimeProblem(text: string, timeZone: TimeZone): LocalTimeProblem | undefined {
  const localMs = parseLocalTime(text)
  const offsets = localMs === undefined ? undefined : timeZone.offsetsOfLocal(localMs)
  if (offsets === undefined || offsets.length === 1) return undefined
  // An offset can only follow a time of day.
  const textWithTime = text.includes(':') ? text : `${text} 00:00`
  const choices = offsets.map((offset) => textWithTime + formatOffset(offset))
  return { kind: choices.length === 0 ? 'skipped' : 'repeated', choices }
}

/** Parses a local time as if it were UTC, and returns it in ms. */
function parseLocalTime(text: string): number | undefined {
  const [date = '', time = '00:00', ...more] = text.split(/[ T]/)
  // The days from 5 to 14 October 1582 do not exist.
  const day =
    parseDay(date, 'julian', (epochDay) => epochDay < GREGORIAN_START_DAY) ??
    parseDay(date, 'gregorian', (epochDay) => epochDay >= GREGORIAN_START_DAY)
  const timeMs = parseSqlTime(time)
  if (day === undefined || timeMs === undefined || timeMs < 0 || timeMs >= DAY_MS || more.length > 0) return undefined
  return day * DAY_MS + timeMs
}

/** Formats a UTC offset, such as `-04:00`. Some historical offsets also have seconds. */
function formatOffset(offsetMs: number): string {
  const time = formatSqlTime(Math.abs(offsetMs))
  return (offsetMs < 0 ? '-' : '+') + (time.endsWith(':00') ? time.slice(0, -3) : time)
}

/**
 * Parses `2012-01-31` or `2012/1/31` to days since 1970, or returns undefined if the calendar has no such date. The
 * year must come first, so that day and month are unambiguous.
 */
function parseDay(input: string, calendar: Calendar, isPossible = (_day: number) => true): number | undefined {
  const text = /^\d{4}\/\d\d?\/\d\d?$/.test(input)
    ? input
        .split('/')
        .map((part) => part.padStart(2, '0'))
        .join('-')
    : input
  const parts = /^(?!-0000)(-?(?:[1-9]\d?)?\d{4})-(\d\d)-(\d\d)$/.exec(text)
  if (parts === null) return undefined
  const date = { year: Number(parts[1]), month: Number(parts[2]), day: Number(parts[3]) }
  const day = dateToEpochDay(date, calendar)
  // A day that does not exist, such as 30 February, comes back as another one.
  const found = epochDayToDate(day, calendar)
  return found.month === date.month && found.day === date.day && isPossible(day) ? day : undefined
}

const zeroPad = (value: number, length: number) => String(value).padStart(length, '0')

const TWO_DIGITS = Array.from({ length: 60 }, (_, value) => zeroPad(value, 2))
const twoDigits = (value: number): string => TWO_DIGITS[value] ?? String(value)

function formatDay(daysSince1970: number, calendar: Calendar): string {
  const { year, month, day } = epochDayToDate(daysSince1970, calendar)
  return `${year < 0 ? '-' : ''}${zeroPad(Math.abs(year), 4)}-${twoDigits(month)}-${twoDigits(day)}`
}
