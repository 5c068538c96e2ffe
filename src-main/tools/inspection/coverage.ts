import { SandboxError } from '#base/errors/sandbox-error'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { Coverage } from './diagnosis/common/checks'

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
