// DingoDB's memcomparable encoding of bytes (mvcc/codec.cc) writes groups of eight bytes, each followed by a marker
// that says how many are used. Encoded values sort like plain ones, and none is a prefix of another.

/** The number of plain bytes in a group. */
export const GROUP_BYTES = 8
/** The marker byte after a full group. Each byte of padding lowers the marker by one. */
export const FULL_GROUP_MARKER = 0xff
/** The length of a group with its marker. */
export const ENCODED_GROUP_BYTES = GROUP_BYTES + 1

/** Returns the encoded length of a key with `plainLength` bytes. */
export function encodedKeyLength(plainLength: number): number {
  return (Math.floor(plainLength / GROUP_BYTES) + 1) * ENCODED_GROUP_BYTES
}

/** Returns the encoded length without the last group's padding and marker. All keys with the same prefix share these bytes. */
export const unpaddedKeyLength = (plainLength: number): number => plainLength + Math.floor(plainLength / GROUP_BYTES)

/** Writes the encoded key into `target`, and returns the position after it. */
export function writeKey(target: Uint8Array, offset: number, plainKey: Uint8Array): number {
  let position = offset
  let plainOffset = 0
  for (; plainKey.length - plainOffset >= GROUP_BYTES; plainOffset += GROUP_BYTES) {
    for (let byte = 0; byte < GROUP_BYTES; byte += 1) target[position + byte] = plainKey[plainOffset + byte] as number
    target[position + GROUP_BYTES] = FULL_GROUP_MARKER
    position += ENCODED_GROUP_BYTES
  }
  const remainingBytes = plainKey.length - plainOffset
  for (let byte = 0; byte < GROUP_BYTES; byte += 1)
    target[position + byte] = byte < remainingBytes ? (plainKey[plainOffset + byte] as number) : 0
  target[position + GROUP_BYTES] = FULL_GROUP_MARKER - (GROUP_BYTES - remainingBytes)
  return position + ENCODED_GROUP_BYTES
}

/** Returns the memcomparable encoding of a key. */
export function encodeKey(plainKey: Uint8Array): Uint8Array {
  const encoded = new Uint8Array(encodedKeyLength(plainKey.length))
  writeKey(encoded, 0, plainKey)
  return encoded
}

/** Returns the length of the encoded value at a position. It ends with the first group that is not full. */
export function encodedLengthAt(source: Uint8Array, offset: number): number {
  let markerOffset = offset + GROUP_BYTES
  while (source[markerOffset] === FULL_GROUP_MARKER) markerOffset += ENCODED_GROUP_BYTES
  return markerOffset + 1 - offset
}

/** Decodes a memcomparable value, or returns undefined if it is invalid. A short result shares the memory of `encoded`. */
export function decodeMemcomparable(encoded: Uint8Array): Uint8Array | undefined {
  const last = encoded.length - ENCODED_GROUP_BYTES
  const padding = FULL_GROUP_MARKER - (encoded[encoded.length - 1] ?? FULL_GROUP_MARKER)
  if (last < 0 || last % ENCODED_GROUP_BYTES !== 0 || padding < 1 || padding > GROUP_BYTES) return undefined
  const dataEnd = last + GROUP_BYTES - padding
  for (let offset = dataEnd; offset < last + GROUP_BYTES; offset += 1) if (encoded[offset] !== 0) return undefined
  if (last === 0) return encoded.subarray(0, dataEnd)
  const plainKey = new Uint8Array((last / ENCODED_GROUP_BYTES) * GROUP_BYTES + dataEnd - last)
  let plainOffset = 0
  for (let offset = 0; offset < last; offset += ENCODED_GROUP_BYTES, plainOffset += GROUP_BYTES) {
    if (encoded[offset + GROUP_BYTES] !== FULL_GROUP_MARKER) return undefined
    plainKey.set(encoded.subarray(offset, offset + GROUP_BYTES), plainOffset)
  }
  plainKey.set(encoded.subarray(last, dataEnd), plainOffset)
  return plainKey
}
