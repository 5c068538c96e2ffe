import type { ExpiringPair } from '../model/expiring-pair'

/** A pair that a scan yields. */
export interface ScannedPair extends ExpiringPair {
  /** In a scan with `onlyCounts`, the number of rows before this one that the store has counted, and not sent. */
  readonly omittedRows?: number | undefined
}

/** The options that all scans of pairs have. */
export interface PairOptions {
  /** Whether to leave the values empty. */
  readonly keysOnly?: boolean | undefined
  /**
   * With `keysOnly` and without `limit`, whether the stores may count rows instead of sending them; see {@link countRows}.
   * Only our stores do.
   */
  readonly onlyCounts?: boolean | undefined
  /** The maximum number of pairs to return. The default is no limit. */
  readonly limit?: number | undefined
}

/** Whether the requests of a scan ask the stores to count. */
export const asksToCount = ({ onlyCounts = false, limit = Infinity }: PairOptions): boolean =>
  onlyCounts && limit === Infinity

/** Returns the number of rows that the pairs of a scan represent. */
export const countRows = (pairs: readonly ScannedPair[]): number =>
  pairs.reduce((sum, { omittedRows = 0 }) => sum + omittedRows, pairs.length)

/** The fields of a scan's response that hold its pairs. Only our stores send those named `sandbox`. */
interface PairFields {
  readonly kvs: readonly ExpiringPair[]
  readonly sandbox?: readonly bigint[]
  readonly responseInfo?: { readonly sandbox: bigint } | undefined
}

/** Returns the pairs of a response, with their expiry and the rows that were only counted. */
export function pairsOf({ kvs, sandbox: expiries = [], responseInfo }: PairFields): readonly ScannedPair[] {
  const omittedRows = Number(responseInfo?.sandbox ?? 0n)
  if (omittedRows > 0 && kvs[0] !== undefined) return kvs.with(0, { ...kvs[0], omittedRows } as ScannedPair)
  if (expiries.length === 0) return kvs
  return kvs.map(({ key, value }, at) => ({ key, value, expiresAtMs: Number(expiries[at] ?? 0n) || undefined }))
}
