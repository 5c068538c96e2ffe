import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { RunContext } from './run'

const MIN_LIMIT_MS = 20_000

/**
 * Starts the time limit of one measurement of `resources`: 20 seconds, or the user's limit if that is longer.
 * @returns a function that says whether time is left. Call it only while the measurement is undecided, because a "no"
 * makes the run incomplete.
 */
export function startMeasurementDeadline(
  { env: { clock }, limitMs = 0, reportGap }: RunContext,
  doing: Text,
): () => boolean {
  const allowedMs = Math.max(MIN_LIMIT_MS, limitMs)
  const deadlineMs = clock.monotonicMs() + allowedMs
  return () => {
    if (clock.monotonicMs() < deadlineMs) return true
    reportGap(text('engines.notMeasuredInTime', { doing, seconds: Math.round(allowedMs / 1000) }))
    return false
  }
}
