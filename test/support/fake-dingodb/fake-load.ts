import type { FakeRegion } from './regions'

/** Log entries that arrive at a steady rate since `sinceMs`, and how rarely the stores report them. */
export interface FakeLoad {
  readonly sinceMs: number
  readonly reportEveryMs: number
  readonly perSecond: (region: FakeRegion) => number
}

/** Most regions are idle or nearly so; a few neighbours are busy, and single ones are hot. */
export function skewedLoad(sinceMs: number, reportEveryMs = 18_000): FakeLoad {
  const perSecond = ({ id }: FakeRegion) => {
    if (id % 4_999 === 2_020 || id === 80_010) return 900
    if (id % 3_001 >= 1_500 && id % 3_001 < 1_540) return 40
    return id % 7 === 0 ? 1 + (id % 3) : 0
  }
  return { sinceMs, reportEveryMs, perSecond }
}

/** When a store made its last report. Each has its own times. */
export const reportTimeOf = ({ reportEveryMs }: FakeLoad, storeId: number, nowMs: number): number =>
  Math.floor(nowMs - ((nowMs + storeId * 7_100) % reportEveryMs))

/** The entries that a region has got until a time. */
export const entriesOf = (load: FakeLoad, region: FakeRegion, atMs: number): bigint =>
  BigInt(Math.floor((load.perSecond(region) * Math.max(0, atMs - load.sinceMs)) / 1_000))
