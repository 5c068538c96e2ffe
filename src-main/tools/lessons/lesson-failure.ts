import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/lab-text'

/** The reason why a lesson failed, in terms that a student understands. */
export type LessonFailure =
  | 'noLeader'
  | 'notCaughtUp'
  | 'notPaused'
  | 'unexpectedOutcome'
  | 'unexpectedValue'
  | 'noFiles'
  | 'otherRun'
  | 'changedByUser'
  | 'notAnswered'
  | 'other'

/** Creates a LESSON_FAILED error. The `cause` goes into its details, for the authors of lessons. */
export function lessonFailed(failure: LessonFailure, cause?: unknown): SandboxError {
  const details = cause === undefined ? {} : { reason: SandboxError.from(cause).message }
  return new SandboxError('LESSON_FAILED', text(`labErrors.${failure}`), { details, cause })
}

const TIMEOUT_CODES: ReadonlySet<string> = new Set<ErrorCode>([
  'CLIENT_TIMED_OUT',
  'CLIENT_OUTCOME_UNKNOWN',
  'RPC_DEADLINE_EXCEEDED',
])

/** Wraps any error as LESSON_FAILED, unless it already is one. */
export function toLessonError(thrown: unknown): SandboxError {
  const error = SandboxError.from(thrown)
  if (error.code === 'LESSON_FAILED') return error
  return lessonFailed(TIMEOUT_CODES.has(error.code) ? 'notAnswered' : 'other', thrown)
}
