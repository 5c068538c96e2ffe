import { bytesToHex } from '../bytes/hex'

const SLICE_LENGTH = 32 * 1024

/** Yields a text, or the hex of bytes, in short slices, so that formatting a long value needs no copy of all of it. */
export function* slicesOf(value: string | Uint8Array): Generator<string, void, undefined> {
  for (let start = 0; start < value.length;) {
    // Half of a surrogate pair could not be encoded.
    const splitsPair = typeof value === 'string' && (value.codePointAt(start + SLICE_LENGTH - 1) ?? 0) > 0xffff
    const end = start + SLICE_LENGTH + Number(splitsPair)
    yield typeof value === 'string' ? value.slice(start, end) : bytesToHex(value.subarray(start, end))
    start = end
  }
}
