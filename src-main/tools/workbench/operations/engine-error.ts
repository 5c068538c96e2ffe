import { SandboxError } from '#base/errors/sandbox-error'
import { formatSourceLine, isInPackage, userLinesOf } from '#base/user-source'
import type { Sentences, TextValue } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'

const errorsOfEngines = new WeakSet<object>()

/** Records that an error has come out of the engine. Its code does not show that, because an engine passes on the errors of our disk. */
export function blameEngine(error: Error): Error {
  errorsOfEngines.add(error)
  return error
}

/** Whether an error is the engine's, and so a finding, rather than a failure of the test. */
export function isEngineError(thrown: unknown): boolean {
  if (SandboxError.is(thrown) && thrown.code.startsWith('ENGINE_')) return true
  return thrown instanceof Error && (errorsOfEngines.has(thrown) || errorsOfEngines.has(thrown.cause as object))
}

/** Adds the user's line of an error or of its cause to a reason, unless that already names it. */
function atUserLine(reason: TextValue, error: Error): TextValue {
  const [line] = [...userLinesOf(error.cause), ...userLinesOf(error)].sort(
    (left, right) => Number(isInPackage(left)) - Number(isInPackage(right)),
  )
  if (line === undefined || english(reason).includes(formatSourceLine(line))) return reason
  return text('engines.atLine', { reason, line: formatSourceLine(line) })
}

/** Returns the engine's own message from an error, with its line, but without the advice that is meant for users of a cluster. */
export function engineErrorReason(thrown: unknown): TextValue {
  const error = SandboxError.from(thrown)
  const cause = error.cause instanceof Error ? error.cause : error
  const reason = SandboxError.is(cause) ? cause.fullText : text('engineErrors.quoted', { text: cause.message })
  return atUserLine(reason, error)
}

const textIdsWithoutPath = {
  'engineErrors.notOpened': 'engines.notOpenedHere',
  'engineErrors.failed': 'engines.failedTo',
} as const
const hasPath = (id: string): id is keyof typeof textIdsWithoutPath => Object.hasOwn(textIdsWithoutPath, id)

/** Returns the variant of an error text that omits the engine's directory, which is temporary and means nothing to the user. */
export const withoutDirectory = <ErrorText extends Sentences>(errorText: ErrorText): ErrorText =>
  'id' in errorText && hasPath(errorText.id) ? { ...errorText, id: textIdsWithoutPath[errorText.id] } : errorText

/** Returns the full message of an error with its line, without its advice and without the engine's directory. */
export function describeEngineError(thrown: unknown): TextValue {
  const error = SandboxError.from(thrown)
  return atUserLine(error.text === undefined ? error.message : withoutDirectory(error.text), error)
}
