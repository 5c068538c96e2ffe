import { MEBIBYTE } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/text'
import type { Dialect } from './dialect'
import { checkRowLength } from './file-lines'
import { gunzipIfPacked } from './gunzip'

const BASE_LINES = 2_000_000
/** Rows that differ take about two packed bytes each, even if they only count upwards. Copies take next to nothing. */
const LINES_PER_PACKED_BYTE = 2
/** The longest row fits, however well it compresses. */
const BASE_MEBIBYTES = 420
/** Tables compress three to thirty times. */
const MAX_RATIO = 100
const BACKSLASH = 0x5c
const CLOSING_BRACKET = 0x5d

/**
 * Unpacks a whole gzip file, because its checksum is at the end. By then, an import would have written the damaged rows.
 *
 * @throws SandboxError INVALID_ARGUMENT if the file is damaged, has an endless row, repeats its lines millions of times, or unpacks to far too much
 */
export async function checkGzip(file: AsyncIterable<Uint8Array>, { format, newline }: Dialect): Promise<void> {
  let packedBytes = 0
  async function* countPacked(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of file) {
      packedBytes += chunk.length
      yield chunk
    }
  }
  // An array can be on a single line. Its rows are objects, or lists of numbers.
  const isArray = format === 'json-array'
  const rowEnd = (isArray ? '}' : newline).charCodeAt(0)
  let bytes = 0
  let lines = 0
  let rowBytes = 0
  let hasEscapes = false
  for await (const chunk of gunzipIfPacked(countPacked())) {
    const ends = countOf(rowEnd, chunk)
    lines += ends
    rowBytes = ends > 0 || (isArray && chunk.includes(CLOSING_BRACKET)) ? 0 : rowBytes + chunk.length
    hasEscapes ||= format !== 'csv' && chunk.includes(BACKSLASH)
    checkRowLength(lines + 1, rowBytes, hasEscapes)
    bytes += chunk.length
    if (bytes > BASE_MEBIBYTES * MEBIBYTE + MAX_RATIO * packedBytes)
      throw new SandboxError(
        'INVALID_ARGUMENT',
        text('rowFiles.repeatedBytes', { size: BASE_MEBIBYTES, ratio: MAX_RATIO }),
      )
    if (lines <= BASE_LINES + LINES_PER_PACKED_BYTE * packedBytes) continue
    const limits = { lines: BASE_LINES, perByte: LINES_PER_PACKED_BYTE }
    throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.repeatedLines', limits))
  }
}

function countOf(byte: number, chunk: Uint8Array): number {
  let count = 0
  for (let at = chunk.indexOf(byte); at >= 0; at = chunk.indexOf(byte, at + 1)) count += 1
  return count
}
