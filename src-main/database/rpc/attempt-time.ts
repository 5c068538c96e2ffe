// The last attempt before a deadline gets only the leftover time. Its timeout would blame a healthy node, and hide why
// the earlier attempts failed. So a loop that waits for something does not begin such an attempt. A loop that looks for
// a leader does, because the attempt may well succeed, and reports the earlier failure if it does not.

import { SandboxError } from '#base/errors/sandbox-error'

/** The factor by which an attempt on healthy nodes can be slower than the previous one. */
const SLOWDOWN_FACTOR = 3
/** The time within which even a healthy node nearby may fail to respond. */
const MIN_ATTEMPT_MS = 100
const MAX_ATTEMPT_MS = 2_000

/** Returns the time that an attempt needs, in ms, if the previous one took `previousMs`. */
export const neededAttemptMs = (previousMs: number): number =>
  Math.min(MAX_ATTEMPT_MS, Math.max(MIN_ATTEMPT_MS, SLOWDOWN_FACTOR * previousMs))

/** Whether a call has timed out with less time than it needed, if the previous response took `previousMs`. */
export const wasCutShort = (failure: unknown, previousMs: number): boolean =>
  SandboxError.is(failure, 'RPC_DEADLINE_EXCEEDED') && Number(failure.details.timeoutMs) < neededAttemptMs(previousMs)
