import { heatFinding } from './common/heat-finding'
import type { HeatTotals, HeatSummary } from './common/heat-map'

/**
 * The period by which a current load is judged: long enough to even out noise and recognize appends, short enough to
 * follow a new load.
 */
export const RECENT_HEAT_MS = 10_000
const PERIOD_GROWTH_FACTOR = 3
/** The share of its average rate below which a load's recent rate means that it has ended. */
const MIN_RECENT_RATE = 0.5

/**
 * Returns the shortest period at the end of a window that has enough load to classify, or else the whole window.
 * @param recentMs the length of the first period to try
 * @param totalsSince returns the totals from a time to the end of the window
 */
export async function findRecentPeriod(
  wholeWindow: Omit<HeatSummary, 'isCurrent'>,
  recentMs: number,
  totalsSince: (fromMs: number) => Promise<HeatTotals>,
): Promise<HeatSummary> {
  const { toMs } = wholeWindow
  let recentRate: number | undefined
  for (let spanMs = recentMs; ; spanMs *= PERIOD_GROWTH_FACTOR) {
    const isWholeWindow = toMs - spanMs <= wholeWindow.fromMs
    const fromMs = isWholeWindow ? wholeWindow.fromMs : toMs - spanMs
    const totals = isWholeWindow ? wholeWindow.totals : await totalsSince(fromMs)
    const rate = totals.count / Math.max(1, toMs - fromMs)
    recentRate ??= rate
    if (isWholeWindow || heatFinding(totals).kind !== 'too-little') {
      return { fromMs, toMs, totals, isCurrent: recentRate >= rate * MIN_RECENT_RATE }
    }
  }
}
