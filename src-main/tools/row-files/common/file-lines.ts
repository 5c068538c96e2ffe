import { MEBIBYTE } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { Dialect } from './dialect'
import { decodeChunks } from './file-text'

/**
 * The limit in characters. Without it, a missing closing quote would load the whole file into memory. A row can have
 * 64 MiB, which `scan --json` prints both in hex and as text.
 */
const MAX_ROW_LENGTH = 200 * MEBIBYTE

/**
 * Checks the length of the row that begins on `line`.
 * @param hasEscapes whether the file is JSON with backslashes, which writes a byte with up to six characters
 * @throws SandboxError INVALID_ARGUMENT if it is too long
 */
export function checkRowLength(line: number, length: number, hasEscapes = false): void {
  const maxLength = hasEscapes ? 2 * MAX_ROW_LENGTH : MAX_ROW_LENGTH
  if (length <= maxLength) return
  throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.endlessRow', { line, size: maxLength / MEBIBYTE }))
}

/**
 * Yields the lines of a file with their numbers, from 1. A line keeps the CR of a CRLF.
 * @param onNote receives a warning if the last line has no line break, which may be the only sign of a cut-off file
 * @throws SandboxError INVALID_ARGUMENT if a line is too long
 */
export async function* fileLines(
  file: AsyncIterable<Uint8Array>,
  { encoding, newline }: Dialect,
  onNote?: (note: Text) => void,
) {
  let line = 1
  let partialLine = ''
  let hasEscapes = false
  for await (const chunk of decodeChunks(file, encoding)) {
    const lines = chunk.split(newline)
    lines[0] = partialLine + (lines[0] ?? '')
    partialLine = lines.pop() ?? ''
    for (const source of lines) yield { line: line++, source, hasLineBreak: true }
    hasEscapes ||= chunk.includes('\\')
    checkRowLength(line, partialLine.length, hasEscapes)
  }
  if (partialLine === '') return
  onNote?.(text('rowFiles.noLineBreak', { line }))
  yield { line, source: partialLine, hasLineBreak: false }
}
