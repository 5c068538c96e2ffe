import { MEBIBYTE } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'

const MAX_LINE_CHARACTERS = 64 * MEBIBYTE

/** Checks the length of a line from standard input, or of its beginning. @throws SandboxError INVALID_ARGUMENT */
export function checkLineLength({ length }: string): void {
  if (length > MAX_LINE_CHARACTERS)
    throw new SandboxError('INVALID_ARGUMENT', text('commandErrors.longLine', { max: MAX_LINE_CHARACTERS }))
}
