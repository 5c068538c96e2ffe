import { SandboxError } from '#base/errors/sandbox-error'
import { valueCountError } from '#base/strings/exact-json'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { Dialect } from './dialect'
import { checkRowLength, fileLines } from './file-lines'
import { encodingError, decodeChunks } from './file-text'

/** The JSON of one row, not yet parsed. */
export interface JsonRecord {
  /**
   * The line on which the row begins, from 1. Each row has a greater number than the one before, so in an array on a single
   * line, it is the row's position.
   */
  readonly line: number
  readonly source: string
  /** The reason not to parse the row: it has too many values, or bytes that are not text. */
  readonly error: SandboxError | undefined
}

/**
 * Yields the lines of a JSON lines file, or the elements of a JSON array. Only one row is in memory at a time.
 *
 * @throws SandboxError INVALID_ARGUMENT if a row is too long, the array is not closed, or something follows it
 */
export async function* jsonRecords(
  file: AsyncIterable<Uint8Array>,
  dialect: Dialect,
  onNote?: (note: Text) => void,
): AsyncGenerator<JsonRecord, void, undefined> {
  const { format, encoding } = dialect
  let lastLine = 0
  for await (const { line, source } of format === 'json'
    ? fileLines(file, dialect, onNote)
    : arrayElements(decodeChunks(file, encoding))) {
    if (source.trim() === '') continue
    lastLine = Math.max(line, lastLine + 1)
    yield { line: lastLine, source, error: valueCountError(source) ?? encodingError([source], encoding) }
  }
}

/** Splits an array at its top-level commas. It leaves the parsing to `JSON.parse`, so that an invalid value fails only its row. */
async function* arrayElements(chunks: AsyncIterable<string>) {
  let line = 1
  let depth = 0
  let hasEscapes = false
  let state: 'outside' | 'string' | 'escape' | 'closed' = 'outside'
  let element: { readonly line: number; source: string } | undefined
  for await (const chunk of chunks) {
    let start = 0
    for (let offset = 0; offset < chunk.length; offset++) {
      const character = chunk.charAt(offset)
      if (character === '\n') line += 1
      if (state === 'escape') state = 'string'
      else if (state === 'string') state = character === '"' ? 'outside' : character === '\\' ? 'escape' : 'string'
      else if (character <= ' ') continue
      else if (state === 'closed') throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.afterArray', { line }))
      else if (depth === 0) depth = 1
      else if (depth === 1 && (character === ',' || character === ']')) {
        if (element !== undefined) yield { line: element.line, source: element.source + chunk.slice(start, offset) }
        element = undefined
        if (character === ']') state = 'closed'
      } else {
        if (element === undefined) start = offset
        element ??= { line, source: '' }
        if (character === '"') state = 'string'
        else if (character === '[' || character === '{') depth += 1
        else if ((character === ']' || character === '}') && depth > 1) depth -= 1
      }
    }
    if (element === undefined) continue
    element.source += chunk.slice(start)
    hasEscapes ||= chunk.includes('\\')
    checkRowLength(element.line, element.source.length, hasEscapes)
  }
  if (state !== 'closed')
    throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.openArray', { line: element?.line ?? line }))
}
