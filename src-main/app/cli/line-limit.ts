import { MEBIBYTE } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'

const MAX_LINE_CHARACTERS = 64 * MEBIBYTE

/** Checks the length of a line from standard input, or of its beginning. @throws SandboxError INVALID_ARGUMENT */
export function checkLineLength({ length }: string): void {
  if (length > MAX_LINE_CHARACTERS)
    throw new SandboxError('INVALID_ARGUMENT', `The line has more than ${MAX_LINE_CHARACTERS} characters. Shorten it.`)
}
