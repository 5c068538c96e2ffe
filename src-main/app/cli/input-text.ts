// Text from outside keeps a mark where its bytes were not UTF-8. The mark is a lone surrogate, which no valid input
// contains. So only the command that would use it is refused, by `expectWellFormed`.

const REPLACEMENT = '\uFFFD'
const REPLACEMENT_BYTES = '\xef\xbf\xbd'
const MARK = '\uDFFD'
/** The first bytes of a character whose others are still to come. */
const unfinished = /(?:[\xc2-\xf4]|[\xe0-\xf4][\x80-\xbf]|[\xf0-\xf4][\x80-\xbf]{2})$/

/** Marks each U+FFFD as invalid. Node and npx replace the invalid bytes of arguments by it before this program sees them. */
export const markReplaced = (text: string): string => text.replaceAll(REPLACEMENT, MARK)

/** @param bytes one character for each byte */
const decodeMarked = (bytes: string): string =>
  bytes
    .split(REPLACEMENT_BYTES)
    .map((part) => markReplaced(Buffer.from(part, 'latin1').toString()))
    .join(REPLACEMENT)

/** Decodes UTF-8 that arrives in parts, with a lone surrogate for each invalid sequence. It skips a byte order mark. */
export class InputDecoder {
  #rest = ''
  #hasBegun = false

  decode(chunk: Uint8Array): string {
    const bytes = this.#rest + Buffer.from(chunk).toString('latin1')
    this.#rest = unfinished.exec(bytes.slice(-3))?.[0] ?? ''
    const text = decodeMarked(bytes.slice(0, bytes.length - this.#rest.length))
    if (this.#hasBegun) return text
    this.#hasBegun = text !== ''
    return text.replace(/^\uFEFF/, '')
  }

  /** Returns a mark if the input has ended inside a character. */
  end(): string {
    return decodeMarked(this.#rest)
  }
}

/** Decodes a whole input, as {@link InputDecoder} does. */
export function decodeInput(bytes: Uint8Array): string {
  const decoder = new InputDecoder()
  return decoder.decode(bytes) + decoder.end()
}
