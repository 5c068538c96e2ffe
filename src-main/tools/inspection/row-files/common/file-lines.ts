import { SandboxError } from '../../../../base/errors/sandbox-error'
import { text } from '../../../../words/tools/text'

/**
 * The limit for a row, in characters. Without a limit, a missing closing quote would load the whole file into memory.
 */
const LONGEST_ROW = 64 * 1024 * 1024

/** @param line where the row begins @throws SandboxError INVALID_ARGUMENT if the row has too many characters */
export function checkRowLength(line: number, length: number): void {
  if (length > LONGEST_ROW) throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.endlessRow', { line }))
}

/**
 * The lines of a file with their numbers, from 1. A line keeps the CR of a CRLF.
 *
 * @throws SandboxError INVALID_ARGUMENT if the file is not UTF-8, or a line is too long
 */
export async function* fileLines(file: AsyncIterable<Uint8Array>) {
  let line = 1
  let rest = ''
  for await (const part of fileTexts(file)) {
    const lines = part.split('\n')
    lines[0] = rest + (lines[0] ?? '')
    rest = lines.pop() ?? ''
    for (const words of lines) yield { line: line++, words }
    checkRowLength(line, rest.length)
  }
  if (rest !== '') yield { line, words: rest }
}

/** Leaves out the byte order mark. */
async function* fileTexts(file: AsyncIterable<Uint8Array>): AsyncGenerator<string, void, undefined> {
  const decoder = new TextDecoder('utf-8', { fatal: true })
  const decode = (bytes?: Uint8Array) => {
    try {
      return bytes === undefined ? decoder.decode() : decoder.decode(bytes, { stream: true })
    } catch {
      throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.notUtf8'), { advice: text('advice.saveAsUtf8') })
    }
  }
  for await (const bytes of file) yield decode(bytes)
  yield decode()
}
