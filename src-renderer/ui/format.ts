import { formatDecimal, formatThreeDigits } from '#base/strings/number-format'
import { isValidWallTime } from '#database/model/keys/timestamp'

export { formatBytes, formatCount, formatMeasurement, formatPercentage } from '#base/strings/number-format'

/** The cached date formats, by kind and locale (`en` or `zh-CN`, as in vue-i18n). */

const formatCache = new Map<string, Intl.DateTimeFormat>()

/** Creating a format is slow. */
function cachedFormat(key: string, createFormat: () => Intl.DateTimeFormat): Intl.DateTimeFormat {
  let format = formatCache.get(key)
  if (format === undefined) formatCache.set(key, (format = createFormat()))
  return format
}

/** Formats a duration, such as `0.42 ms`, `820 ms`, `1.25 s`, `3 min 5 s` or `2 h 10 min`. */
export function formatDurationMs(durationMs: number, locale: string): string {
  if (!Number.isFinite(durationMs)) return NO_TIME
  if (durationMs < 999.5) return `${durationMs === 0 ? '0' : formatThreeDigits(durationMs, locale)} ms`
  if (durationMs < 59_950) return `${formatThreeDigits(durationMs / 1000, locale)} s`
  const seconds = Math.round(durationMs / 1000)
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`
  const minutes = Math.round(seconds / 60)
  return `${formatDecimal(Math.floor(minutes / 60), locale, 0)} h ${minutes % 60} min`
}

/** Formats a time that counts upwards, such as `1.4 s`. From a minute on, it works like {@link formatDurationMs}. */
export function formatSeconds(durationMs: number, locale: string): string {
  return durationMs < 59_950 ? `${formatDecimal(durationMs / 1000, locale, 1)} s` : formatDurationMs(durationMs, locale)
}

const chineseUnits: Readonly<Record<string, string>> = { ms: '毫秒', s: '秒', min: '分钟', h: '小时' }

/** Chinese sentences spell out the units of time. Only measurements keep the symbols. */
function withLocalUnits(time: string, locale: string): string {
  if (!locale.startsWith('zh')) return time
  return time.replace(/[a-z]+/g, (unit) => chineseUnits[unit] ?? unit).replace('分钟 ', '分 ')
}

/** Formats a time like {@link formatDurationMs}, for a sentence. */
export const formatPeriod = (durationMs: number, locale: string): string =>
  withLocalUnits(formatDurationMs(durationMs, locale), locale)

/** Formats an age to the second, such as `4 s` or `3 min 5 s`. */
export const formatExactAge = (ageMs: number, locale: string): string =>
  ageMs < 59_500 ? formatAge(ageMs, locale) : formatPeriod(Math.round(ageMs / 1_000) * 1_000, locale)

/** Formats how long ago something was, such as `12 s` or `3 min`. */
export function formatAge(ageMs: number, locale: string): string {
  const seconds = Math.max(0, Math.round(ageMs / 1000))
  return withLocalUnits(
    seconds < 60 ? `${seconds} s` : `${formatDecimal(Math.floor(seconds / 60), locale, 0)} min`,
    locale,
  )
}

/** The placeholder for an invalid time or duration. */
const NO_TIME = '–'

const formatWallTime = (key: string, atMs: number, createFormat: () => Intl.DateTimeFormat): string =>
  isValidWallTime(atMs) ? cachedFormat(key, createFormat).format(atMs) : NO_TIME

/** Formats a wall time like `14:02:07`. */
export function formatTime(atMs: number, locale: string): string {
  const createFormat = () =>
    new Intl.DateTimeFormat(locale, { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' })
  return formatWallTime(`time ${locale}`, atMs, createFormat)
}

/** Formats a wall time with tenths of a second, like `14:02:07.3`. */
export function formatMoment(atMs: number, locale: string): string {
  return isValidWallTime(atMs) ? `${formatTime(atMs, locale)}.${Math.floor((atMs % 1000) / 100)}` : NO_TIME
}

/** Formats a wall time relative to today: `14:02:07`, `yesterday` or `November 22`. */
export function formatDay(atMs: number, nowMs: number, locale: string): string {
  const { format } = new Intl.DateTimeFormat(locale)
  const isSameDay = (otherMs: number) => format(atMs) === format(otherMs)
  if (isSameDay(nowMs)) return formatTime(atMs, locale)
  if (isSameDay(nowMs - 86_400_000)) return new Intl.RelativeTimeFormat(locale, { numeric: 'auto' }).format(-1, 'day')
  return new Intl.DateTimeFormat(locale, { day: 'numeric', month: 'long' }).format(atMs)
}

/** Formats a wall time like `Nov 22, 2026, 14:02:07`. */
export function formatDateTime(atMs: number, locale: string): string {
  const make = () => new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23' })
  return formatWallTime(`date ${locale}`, atMs, make)
}

/** Formats a wall time like `Nov 22, 2026, 14:02:07 GMT+8`, for comparison with other programs' times. */
export function formatZonedTime(atMs: number, locale: string): string {
  const createFormat = () =>
    new Intl.DateTimeFormat(locale, {
      year: 'numeric',
      month: 'short',
      day: 'numeric',
      hour: '2-digit',
      minute: '2-digit',
      second: '2-digit',
      hourCycle: 'h23',
      timeZoneName: 'short',
    })
  return formatWallTime(`zoned ${locale}`, atMs, createFormat)
}

/** Formats a byte as its ASCII character, or as a dot if it is not printable. */
export function formatCharacter(byte: number): string {
  return byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·'
}

/** Formats a list like `S1, S2 and S3`. In Chinese, spaces set the conjunction off from digits and Latin names: `S1 和 S2`. */
export function formatList(
  items: readonly string[],
  locale: string,
  type: Intl.ListFormatType = 'conjunction',
): string {
  const parts = new Intl.ListFormat(locale, { type }).formatToParts(items)
  const spaceIf = (pattern: RegExp, partIndex: number) => (pattern.test(parts[partIndex]?.value ?? '') ? ' ' : '')
  return parts
    .map(({ type: kind, value }, partIndex) =>
      kind === 'literal' && /\p{Script=Han}/u.test(value)
        ? `${spaceIf(/[!-~]$/, partIndex - 1)}${value}${spaceIf(/^[!-~]/, partIndex + 1)}`
        : value,
    )
    .join('')
}
