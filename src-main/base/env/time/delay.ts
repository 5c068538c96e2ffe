import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'

/** The longest delay of a timer, 100 years. A longer one is a bug in the caller. */
export const MAX_DELAY_MS = 3_155_760_000_000

/** Throws SandboxError INVALID_ARGUMENT unless the delay is from 0 to {@link MAX_DELAY_MS}. */
export function checkDelay(delayMs: number): void {
  if (delayMs >= 0 && delayMs <= MAX_DELAY_MS) return
  throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.timerDelay', { max: MAX_DELAY_MS, delayMs }))
}

/** Throws SandboxError INVALID_ARGUMENT unless the period is above 0 and at most {@link MAX_DELAY_MS}. */
export function checkPeriod(periodMs: number): void {
  if (periodMs > 0 && periodMs <= MAX_DELAY_MS) return
  throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.timerPeriod', { max: MAX_DELAY_MS, periodMs }))
}
