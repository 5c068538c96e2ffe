import { SandboxError } from '#base/errors/sandbox-error'
import { InputDecoder } from '#base/strings/input-text'
import { isWellFormed } from '#base/strings/well-formed-text'
import { text } from '#locales/tools/text'
import { gunzipIfPacked } from './gunzip'

/** The limit for the text that a parser gets at once. Regular expressions overflow their stack on megabytes. */
const MAX_CHUNK_BYTES = 64 * 1024

/** A file that can be scanned several times before it is read. Both functions start at its first byte. */
export interface PeekableFile {
  /** Yields the file's bytes without consuming them. */
  peek(): AsyncIterable<Uint8Array>
  /** Yields the file's bytes for the final pass. */
  read(): AsyncIterable<Uint8Array>
}

/**
 * Yields the text of a file in chunks, unpacked and without its byte order mark. It does not stop at an invalid byte, so check each
 * row with {@link encodingError}.
 * @param encoding a name of the WHATWG Encoding Standard, such as `utf-8` or `gbk`
 */
export async function* decodeChunks(
  file: AsyncIterable<Uint8Array>,
  encoding: string,
): AsyncGenerator<string, void, undefined> {
  const decoder = new InputDecoder(encoding)
  for await (const chunk of gunzipIfPacked(file)) {
    for (let at = 0; at < chunk.length; at += MAX_CHUNK_BYTES)
      yield decoder.decode(chunk.subarray(at, at + MAX_CHUNK_BYTES))
  }
  yield decoder.end()
}

/** Returns the error INVALID_ARGUMENT, with the detail `encoding`, if the parts of a row from {@link decodeChunks} had bytes that are not text. */
export function encodingError(row: ReadonlyArray<string | null>, encoding: string): SandboxError | undefined {
  if (row.every((part) => part === null || isWellFormed(part))) return undefined
  return new SandboxError('INVALID_ARGUMENT', text('rowFiles.wrongEncoding', { encoding: encoding.toUpperCase() }), {
    advice: text('rowFiles.nameEncoding'),
    details: { encoding },
  })
}

/** Adds the line to the error of a row, for a mistake that ends the reading of the file. */
export const errorInLine = (line: number, error: SandboxError): SandboxError =>
  new SandboxError(error.code, text('rowFiles.inLine', { line, reason: error.text ?? error.message }), {
    advice: error.advice,
    details: { ...error.details, line },
  })
