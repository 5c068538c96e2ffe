const HEX_BY_BYTE = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))
const MAX_APPENDED_BYTES = 1_024

/** Formats bytes as lower-case hex without separators, such as `7200ea62`. */
export function bytesToHex(bytes: Uint8Array): string {
  // Each appended pair takes 32 bytes until the string is used, so a long text is built as bytes.
  if (bytes.length > MAX_APPENDED_BYTES) {
    const digits = new Uint8Array(2 * bytes.length)
    for (let at = 0; at < digits.length; at++) digits[at] = (HEX_BY_BYTE[bytes[at >> 1] ?? 0] ?? '').charCodeAt(at & 1)
    return new TextDecoder().decode(digits)
  }
  let hex = ''
  for (const byte of bytes) hex += HEX_BY_BYTE[byte] as string
  return hex
}

/** Works like {@link bytesToHex}, but writes `…` for everything after the first `maxBytes` bytes. */
export function shortHex(bytes: Uint8Array, maxBytes = 32): string {
  return bytes.length > maxBytes ? `${bytesToHex(bytes.subarray(0, maxBytes))}…` : bytesToHex(bytes)
}

/** Parses hex, which may have spaces and the prefix `0x`, `\x` or `x`. Returns undefined unless it is whole bytes of hex. */
export function hexToBytes(text: string): Uint8Array<ArrayBuffer> | undefined {
  const digits = text.replace(/\s+/g, '').replace(/^[0\\]?x/i, '')
  if (digits.length % 2 === 1 || /[^0-9a-f]/i.test(digits)) return undefined
  // The low four bits of a digit's code are its value, and those of a letter's code are 9 less.
  const valueAt = (at: number) => (digits.charCodeAt(at) & 15) + 9 * (digits.charCodeAt(at) >> 6)
  return new Uint8Array(digits.length / 2).map((_, at) => 16 * valueAt(2 * at) + valueAt(2 * at + 1))
}
