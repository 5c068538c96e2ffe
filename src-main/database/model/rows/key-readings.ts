import { SandboxError } from '#base/errors/sandbox-error'
import { encodeKeyPrefix } from './encode-row'
import type { CodecVersion, RowFormat } from './row-columns'

/** Matches one value of a list, with the comma after it. A text in quotes can contain commas and quotes. */
const LISTED_VALUE = /(?!$) *(?:"(.*?)" *(?:,|$)|([^,]*),?)/gsy

/**
 * Returns the values of the first key columns that a text can mean, the likelier reading first. The text is one value,
 * or a list in the form in which keys are shown: `"berlin", 7`.
 */
function readingsOf({ keyColumns }: RowFormat, text: string): ReadonlyArray<readonly string[]> {
  if (keyColumns.length === 1) return [[text]]
  const values = [...text.matchAll(LISTED_VALUE)].map(([, quoted, plain = '']) => quoted ?? plain.trim())
  if (values.length === 0 || values.length > keyColumns.length || !/^"|,/.test(text)) return [[text]]
  return text.startsWith('"') ? [values, [text]] : [[text], values]
}

/**
 * Encodes each reading of a typed key that fits the key columns.
 * @throws SandboxError INVALID_ARGUMENT if none fits, with the reason of the reading that has the most values
 */
export function encodeReadings(
  format: RowFormat,
  text: string,
  encode: (values: readonly string[]) => readonly Uint8Array[],
): readonly Uint8Array[] {
  let failure: unknown
  const keys = readingsOf(format, text).flatMap((values) => {
    try {
      return encode(values)
    } catch (thrown) {
      if (!SandboxError.is(thrown, 'INVALID_ARGUMENT')) throw thrown
      if (failure === undefined || values.length > 1) failure = thrown
      return []
    }
  })
  if (keys.length === 0) throw failure
  return keys
}

/** Returns the boundary before the first row whose key has the typed values. @throws SandboxError INVALID_ARGUMENT */
export const rowBoundary = (format: RowFormat, text: string, codecVersion: CodecVersion): Uint8Array =>
  encodeReadings(format, text, (values) => [encodeKeyPrefix(format, values, codecVersion)])[0] as Uint8Array
