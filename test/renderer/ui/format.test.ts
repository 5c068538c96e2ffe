import { describe, expect, it } from 'vitest'
import {
  formatBytes,
  formatCharacter,
  formatCount,
  formatDateTime,
  formatDay,
  formatDurationMs,
  formatExactAge,
  formatMeasurement,
  formatList,
  formatMoment,
  formatPercentage,
  formatTime,
  formatZonedTime,
} from '#renderer/ui/format'

describe('numbers', () => {
  it.each([
    [0, '0 B'],
    [1023, '1,023 B'],
    [1024, '1.00 KiB'],
    [1280, '1.25 KiB'],
    [64 * 1024 * 1024, '64.0 MiB'],
    [1024 * 1024 - 1, '1.00 MiB'],
    [500 * 1024 ** 3, '500 GiB'],
  ])('formats %i bytes as %s', (bytes, text) => {
    expect(formatBytes(bytes, 'en')).toBe(text)
  })

  it.each([
    [0, '0 ms'],
    [0.42, '0.42 ms'],
    [820, '820 ms'],
    [999.7, '1.00 s'],
    [12_340, '12.3 s'],
    [185_000, '3 min 5 s'],
    [59_990, '1 min 0 s'],
    [7_800_000, '2 h 10 min'],
  ])('formats %d ms as %s', (durationMs, text) => {
    expect(formatDurationMs(durationMs, 'en')).toBe(text)
  })

  it('gives ages in the units of the language', () => {
    const ages = (locale: string) => [7_000, 67_000, 7_800_000].map((ageMs) => formatExactAge(ageMs, locale))
    expect(ages('en')).toEqual(['7 s', '1 min 7 s', '2 h 10 min'])
    expect(ages('zh-CN')).toEqual(['7 秒', '1 分 7 秒', '2 小时 10 分钟'])
  })

  it('formats numbers with separators, units and significant digits', () => {
    expect(formatCount(100_000, 'en')).toBe('100,000')
    expect(formatMeasurement(0, 'en')).toBe('0')
    expect(formatMeasurement(12.345, 'en')).toBe('12.3')
    expect(formatMeasurement(0.0047, 'en')).toBe('0.005')
    expect(formatPercentage(0.1234, 'zh-CN')).toBe('12.3 %')
    expect(formatTime(0, 'en')).toMatch(/^\d\d:\d\d:\d\d$/)
  })
})

describe('bytes', () => {
  it('shows ASCII characters, and dots for other bytes', () => {
    expect([0x41, 0x20, 0x00, 0x7f].map(formatCharacter)).toEqual(['A', ' ', '·', '·'])
  })
})

it.each([2 ** 63, -(2 ** 63), Infinity, NaN])('shows a dash for %d, which is not a date', (atMs) => {
  for (const format of [formatTime, formatMoment, formatDateTime, formatZonedTime]) {
    expect(format(atMs, 'en')).toBe('–')
  }
  expect(formatDurationMs(Infinity - atMs, 'en')).toBe('–')
})

it('separates the words of a Chinese list from numbers and Latin names', () => {
  expect(formatList(['20001', '20002', '20003'], 'zh-CN')).toBe('20001、20002 和 20003')
  expect(formatList(['1', '2'], 'zh-CN', 'disjunction')).toBe('1 或 2')
  expect(formatList(['日志', 'S1'], 'zh-CN')).toBe('日志和 S1')
  expect(formatList(['a和b', '快照'], 'zh-CN')).toBe('a和b 和快照')
  expect(formatList(['S1', 'S2'], 'en')).toBe('S1 and S2')
})

it.each([
  ['2026-11-22', '14:02:07'],
  ['2026-11-21', 'yesterday'],
  ['2025-11-22', 'November 22'],
  ['2025-11-21', 'November 21'],
])('formats a time on %s as "%s" if today is 2026-11-22', (day, text) => {
  expect(formatDay(Date.parse(`${day}T14:02:07`), Date.parse('2026-11-22T18:00:00'), 'en')).toBe(text)
})
