import { bytesToHex } from '#base/bytes/hex'
import { bytesOfInput, problemOfForm, typeableText } from '#renderer/ui/fields/typed-bytes'

export type ValueFormat = 'text' | 'hex' | 'file'

/** The state of the input for a row's value. */
export interface ValueForm {
  readonly format: ValueFormat
  readonly text: string
  /** The chosen file, for the format `file`. If it is too large, `bytes` has only its beginning. */
  readonly file?: { readonly name: string; readonly size?: number; readonly bytes: Uint8Array } | undefined
  /** The original bytes, which are kept until the user types. */
  readonly filled?: Uint8Array | undefined
}

export const EMPTY_VALUE_FORM: ValueForm = { format: 'text', text: '' }

/** The reason why an entered value is invalid. */
export type ValueProblem = 'notHex' | 'notText' | 'noFile' | 'tooLong'

/** The largest value that one request may write. */
export const MAX_VALUE_BYTES = 8 * 1024 * 1024

/** The maximum size of a value that can be edited as text. Text areas are slow with larger ones. */
export const MAX_EDITED_BYTES = 64 * 1024

export type ParsedValue =
  | { readonly bytes: Uint8Array; readonly problem?: undefined }
  | { readonly problem: ValueProblem; readonly bytes?: undefined }

/** Fills the form with a value: as text if it can be typed, otherwise as hex. */
export function formOfValue(value: Uint8Array): ValueForm {
  const form: ValueForm = { ...EMPTY_VALUE_FORM, filled: value }
  return withFormat(form, textOfValue(value) === undefined ? 'hex' : 'text')
}

/** Switches the input's format. Typed text keeps its characters, and an untouched value its bytes. Binary data stays hex. */
export function withFormat(form: ValueForm, format: ValueFormat): ValueForm {
  const { filled } = form
  if (filled === undefined || format === 'file') return { ...form, format }
  const text = format === 'text' ? textOfValue(filled) : undefined
  return text === undefined ? { ...form, format: 'hex', text: bytesToHex(filled) } : { ...form, format, text }
}

const textOfValue = (value: Uint8Array) => typeableText(value, /[\\\n\t]/g)

/** Converts the input to bytes, or returns why it is invalid. */
export function parseValue(form: ValueForm): ParsedValue {
  const parsedValue = bytesOf(form)
  if (parsedValue.bytes !== undefined && parsedValue.bytes.length > MAX_VALUE_BYTES) return { problem: 'tooLong' }
  return parsedValue
}

function bytesOf({ format, text, file, filled }: ValueForm): ParsedValue {
  if (format === 'file') return file === undefined ? { problem: 'noFile' } : { bytes: file.bytes }
  const bytes = bytesOfInput({ form: format, text, filled })
  return bytes === undefined ? { problem: problemOfForm(format) } : { bytes }
}
