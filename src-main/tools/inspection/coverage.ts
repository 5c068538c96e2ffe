import { SandboxError } from '#base/errors/sandbox-error'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'

/**
 * How much of a check's evidence was read. Code that gathers evidence must return it, because an empty list of problems
 * proves nothing by itself.
 * - `complete`: all of it.
 * - `unsupported`: the cluster's software has no call for it, so trying again cannot help.
 * - `skipped`: the caller has left it out on purpose, as a quick check does.
 * - A text: the reason why some or all of it is missing.
 */
export type Coverage = 'complete' | 'unsupported' | 'skipped' | Text

/** Returns the coverage of evidence that has several parts: that of the first part with the worst one. */
export const worstCoverage = (parts: readonly Coverage[]): Coverage =>
  parts.find((part) => typeof part === 'object') ??
  (['skipped', 'unsupported'] as const).find((coverage) => parts.includes(coverage)) ??
  'complete'

/** An error's message can be untrusted text from another machine. */
const MAX_MESSAGE_LENGTH = 300

/** Returns the reason why a check is incomplete after an error. Only the text after its first sentence can quote keys. */
export function failureReason(
  error: Pick<SandboxError, 'code' | 'message'> & Partial<Pick<SandboxError, 'text'>>,
): Text {
  if (error.code === 'NOT_SAVED') return text('overview.checks.notSaved', {})
  const message = error.message.slice(0, MAX_MESSAGE_LENGTH)
  return text('overview.checks.failed', { error: message === error.message ? (error.text ?? message) : message })
}

/**
 * Returns the coverage of a check whose call has failed, for use in `catch`.
 * @throws the same error if it is CANCELLED, CLIENT_CLOSED or INTERNAL
 */
export function failureCoverage(thrown: unknown): Coverage {
  const error = SandboxError.from(thrown)
  if (['CANCELLED', 'CLIENT_CLOSED', 'INTERNAL'].includes(error.code)) throw thrown
  return isUnknownMethod(error) ? 'unsupported' : failureReason(error)
}

/**
 * Turns a failed call into undefined, for use in `catch`. Use it only for details: the evidence of a check needs
 * {@link failureCoverage}.
 */
export function ignoreCallFailure(thrown: unknown): undefined {
  if (['CANCELLED', 'CLIENT_CLOSED', 'INTERNAL'].includes(SandboxError.from(thrown).code)) throw thrown
}
