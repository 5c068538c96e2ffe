import { SandboxError } from '#base/errors/sandbox-error'
import { formatSourceLine, userLinesOf } from '#base/user-source'
import type { Sentences, TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'

/** Returns the engine's own message from an error, with its line, but without the advice that is meant for users of a cluster. */
export function engineErrorReason(thrown: unknown): TextValue {
  const error = SandboxError.from(thrown)
  const cause = error.cause instanceof Error ? error.cause : error
  const reason = SandboxError.is(cause) ? cause.fullText : text('engineErrors.quoted', { text: cause.message })
  const [line] = userLinesOf(cause)
  return line === undefined ? reason : text('engines.atLine', { reason, line: formatSourceLine(line) })
}

const textIdsWithoutPath = {
  'engineErrors.notOpened': 'engines.notOpenedHere',
  'engineErrors.failed': 'engines.failedTo',
} as const
const hasPath = (id: string): id is keyof typeof textIdsWithoutPath => Object.hasOwn(textIdsWithoutPath, id)

/** Returns the variant of an error text that omits the engine's directory, which is temporary and means nothing to the user. */
export const withoutDirectory = <ErrorText extends Sentences>(errorText: ErrorText): ErrorText =>
  'id' in errorText && hasPath(errorText.id) ? { ...errorText, id: textIdsWithoutPath[errorText.id] } : errorText

/** Returns the full message of an error, without its advice and without the engine's directory. */
export function describeEngineError(thrown: unknown): TextValue {
  const { text: errorText, message } = SandboxError.from(thrown)
  return errorText === undefined ? message : withoutDirectory(errorText)
}
