import { bytesToHex } from '../bytes/hex'

const SLICE_LENGTH = 32 * 1024

/** Yields a text, or the hex of bytes, in short slices, so that formatting a long value needs no copy of all of it. */
function* slicesOf(value: string | Uint8Array, escape: (slice: string) => string): Generator<string, void, undefined> {
  for (let start = 0; start < value.length;) {
    // Half of a surrogate pair could not be encoded.
    const splitsPair = typeof value === 'string' && (value.codePointAt(start + SLICE_LENGTH - 1) ?? 0) > 0xffff
    const end = start + SLICE_LENGTH + Number(splitsPair)
    yield typeof value === 'string' ? escape(value.slice(start, end)) : bytesToHex(value.subarray(start, end))
    start = end
  }
}

const unchanged = (slice: string): string => slice

/** Collects a text. A long value is formatted only when the text is taken, and then in slices. */
export class SlicedText {
  #parts: Array<Iterable<string>> = []
  #end = ''

  /** Appends a short text. */
  add(text: string): void {
    this.#end += text
  }

  /** Appends a text of any length, or the hex of bytes. `escape` converts each slice of a text. */
  addValue(value: string | Uint8Array, escape = unchanged): void {
    if (value.length <= SLICE_LENGTH) {
      this.#end += typeof value === 'string' ? escape(value) : bytesToHex(value)
      return
    }
    this.#parts.push([this.#end], slicesOf(value, escape))
    this.#end = ''
  }

  /** Yields the text in parts, and empties it. There is only one part unless it has a long value. */
  *take(): Generator<string, void, undefined> {
    const parts = [...this.#parts, [this.#end]]
    this.#parts = []
    this.#end = ''
    for (const part of parts) yield* part
  }

  /** Returns the whole text, and empties it. */
  takeAll(): string {
    return [...this.take()].join('')
  }
}
