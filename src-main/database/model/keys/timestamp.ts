export const LOGICAL_BITS = 18n
/** Wall time of timestamp 0, in ms (DingoDB, tso_control.h). */
export const TIMESTAMP_EPOCH_MS = 1_577_808_000_000

/** Returns when the coordinators reserved the timestamp, at most some seconds before its use. */
export function timestampWallMs(ts: bigint): number {
  return Number(ts >> LOGICAL_BITS) + TIMESTAMP_EPOCH_MS
}

export function timestampAt(wallTimeMs: number): bigint {
  return BigInt(Math.max(0, Math.floor(wallTimeMs) - TIMESTAMP_EPOCH_MS)) << LOGICAL_BITS
}

const LATEST_DATE_MS = 8.64e15

/** Whether a time from another machine or a file is a date. Some clients of DingoDB write 2^63-1 for "never". */
export const isDate = (wallTimeMs: number): boolean => Math.abs(wallTimeMs) <= LATEST_DATE_MS

/** Wall time as in DingoDB's records, in UTC: `2026-01-31 23:59:59.123`; `unknown` if it is not a date. */
export function wallTimeText(wallTimeMs: number): string {
  if (!isDate(wallTimeMs)) return 'unknown'
  // eslint-disable-next-line no-restricted-globals -- does not read the clock
  return new Date(wallTimeMs).toISOString().replace('T', ' ').replace('Z', '')
}

/**
 * Reads {@link wallTimeText}, with or without milliseconds, in ms; undefined for another format. DingoDB does not pad the
 * milliseconds, so `.7` means 7 ms (helper.cc).
 */
export function parseWallTime(text: string): number | undefined {
  const [, day = '', time = '', ms = '0'] = /^(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)(?:\.(\d{1,3}))?/.exec(text) ?? []
  // eslint-disable-next-line no-restricted-globals -- does not read the clock
  const wallTimeMs = Date.parse(`${day}T${time}Z`) + Number(ms)
  return Number.isNaN(wallTimeMs) ? undefined : wallTimeMs
}
