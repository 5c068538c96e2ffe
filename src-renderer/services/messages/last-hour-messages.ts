import type { Text } from '#locales/text'
import { text } from '#renderer/locales/text'
import { eventText } from '#tools/inspection/last-hour/common/hour-event-text'
import { isChangeFinding, type HourEvent } from '#tools/inspection/last-hour/common/last-hour'

/** The steps to which durations can be rounded, in seconds. */
const ROUNDING_STEPS = [5, 10, 30, 60, 300, 600, 3_600]
/** The uncertainty above which a duration is given as a range, if it also exceeds half of the minimum duration. */
const MAX_UNCERTAINTY_MS = 30_000

/**
 * Whether a failure was still observed shortly before `nowMs`. A lasting one may not be: while the cluster is
 * unreachable, only the connection is checked.
 */
export const isStillSeen = ({ isLasting, lastMs }: HourEvent, nowMs: number): boolean =>
  isLasting && nowMs - lastMs <= MAX_UNCERTAINTY_MS

/** Describes an event with its duration, as exactly as that is known. `nowMs` is the end of the recorded hour. */
export function eventLabel(event: HourEvent, nowMs: number): Text {
  const description = eventText(event)
  const took = isChangeFinding(event) ? undefined : durationText(event, isStillSeen(event, nowMs))
  return took === undefined ? description : text('overview.hour.for', { words: description, took })
}

/** Describes a failure's duration, which is known only within the polls before and after it: as a bound, range or estimate. */
function durationText({ afterMs, fromMs, lastMs, toMs }: HourEvent, isLasting: boolean): Text | undefined {
  const minMs = lastMs - fromMs
  if (afterMs === undefined || toMs === undefined) {
    if (minMs < 5_000) return undefined
    // The failure began before watching did, so the watched time says nothing about its age.
    if (isLasting && afterMs === undefined) return text('overview.hour.beforeWatching', {})
    const time = roundedDurationText(minMs, 0, Math.floor)
    return isLasting ? text('overview.hour.soFar', { time }) : text('overview.hour.atLeast', { time })
  }
  const maxMs = toMs - afterMs
  const most = roundedDurationText(maxMs, 0, Math.ceil)
  if (minMs < 5_000) return text('overview.hour.atMost', { time: most })
  const spreadMs = maxMs - minMs
  if (spreadMs > Math.max(MAX_UNCERTAINTY_MS, minMs / 2)) {
    return text('overview.hour.between', { least: roundedDurationText(minMs, 0, Math.floor), most })
  }
  return text('overview.hour.about', { time: roundedDurationText(minMs + spreadMs / 2, spreadMs / 3, Math.round) })
}

/** Rounds a duration in steps that are no finer than `errorMs`. Longer durations get coarser steps. */
function roundedDurationText(durationMs: number, errorMs: number, round: (steps: number) => number): Text {
  const minStepSeconds = Math.max(errorMs, Math.min(durationMs / 20, 600_000)) / 1000
  const stepSeconds = ROUNDING_STEPS.find((each) => each >= minStepSeconds) ?? 3_600
  const seconds = Math.max(1, round(durationMs / 1000 / stepSeconds)) * stepSeconds
  const minutes = round(seconds / 60)
  if (seconds < 120) return text('overview.hour.seconds', { count: seconds })
  if (minutes < 180) return text('overview.hour.minutes', { count: minutes })
  return text('overview.hour.hours', { count: round(minutes / 60) })
}
