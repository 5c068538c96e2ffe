import { keyAfter, pooledBytes } from '#base/bytes/bytes'
import { shortHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyBounds, KeyRange } from '#database/model/key-range'
import {
  encodedKeyLength,
  encodeKey,
  writeKey,
  GROUP_BYTES,
  ENCODED_GROUP_BYTES,
  FULL_GROUP_MARKER,
} from '#database/model/keys/memcomparable'
import { text } from '#locales/database/text'

export { encodedKeyLength, encodeKey, writeKey }

// Encodes MVCC versions in DingoDB's format. The stored key is the memcomparable user key and its inverted timestamp,
// so that newer versions sort first. The stored value is the user value, the expiry time if there is a TTL (eight
// bytes, wall time in ms), and a flag.

const PUT_FLAG = 0
const PUT_WITH_TTL_FLAG = 1
const DELETE_FLAG = 2
const EXPIRY_BYTES = 8

const TWO_TO_32 = 2 ** 32

/** The length of the timestamp that follows an encoded key. */
export const TIMESTAMP_BYTES = 8

/** Returns the length of the stored key for a user key of the given length. */
export const versionKeyLength = (userKeyLength: number): number => encodedKeyLength(userKeyLength) + TIMESTAMP_BYTES

/**
 * The scratch buffer for timestamps. A view of the key itself would be slow: V8 moves a small array off the heap when
 * its `buffer` is accessed.
 */
const scratchBytes = new Uint8Array(TIMESTAMP_BYTES)
const scratch = new DataView(scratchBytes.buffer)

/** Writes the stored key of a version into `target`, and returns the position after it. `ts` is in `[0, 2^63)`. */
export function writeVersionKey(target: Uint8Array, offset: number, userKey: Uint8Array, ts: bigint): number {
  const end = writeKey(target, offset, userKey)
  scratch.setBigUint64(0, ~ts)
  target.set(scratchBytes, end)
  return end + TIMESTAMP_BYTES
}

/** Returns the stored key of a key's version at `ts`, which is in `[0, 2^63)`. */
export function encodeVersionKey(userKey: Uint8Array, ts: bigint): Uint8Array {
  const encodedKey = pooledBytes(versionKeyLength(userKey.length))
  writeVersionKey(encodedKey, 0, userKey, ts)
  return encodedKey
}

/** Returns the range that holds a key's versions up to `ts`, newest first, or all its versions without `ts`. */
export function versionRange(userKey: Uint8Array, ts: bigint | undefined): KeyRange {
  const length = encodedKeyLength(userKey.length)
  // The end is one byte longer than the oldest possible version, so that the range includes it.
  const end = new Uint8Array(length + TIMESTAMP_BYTES + 1)
  writeKey(end, 0, userKey)
  end.fill(0xff, length)
  return { start: ts === undefined ? end.slice(0, length) : encodeVersionKey(userKey, ts), end }
}

/** Converts a range of user keys to the range of stored keys that holds all their versions. */
export function encodeRange({ start, end }: KeyRange): KeyRange {
  return { start: encodeKey(start), end: encodeKey(end) }
}

/**
 * Returns the user key of a stored version.
 * @throws SandboxError ENGINE_CORRUPTION for an invalid key
 */
export function decodeVersionKey(storedKey: Uint8Array): Uint8Array {
  return decodeKey(storedKey, storedKey.length - TIMESTAMP_BYTES)
}

/**
 * Decodes the memcomparable key in the first `length` bytes.
 * @throws SandboxError ENGINE_CORRUPTION for an invalid key
 */
export function decodeKey(encoded: Uint8Array, length = encoded.length): Uint8Array {
  if (length < ENCODED_GROUP_BYTES || length % ENCODED_GROUP_BYTES !== 0) throw corruptKeyError(encoded)
  const padding = FULL_GROUP_MARKER - (encoded[length - 1] as number)
  if (padding < 1 || padding > GROUP_BYTES) throw corruptKeyError(encoded)
  const userKey = new Uint8Array((length / ENCODED_GROUP_BYTES) * GROUP_BYTES - padding)
  let writeOffset = 0
  for (let from = 0; from < length; from += ENCODED_GROUP_BYTES) {
    const count = Math.min(GROUP_BYTES, userKey.length - writeOffset)
    for (let byte = 0; byte < count; byte += 1) userKey[writeOffset + byte] = encoded[from + byte] as number
    for (let byte = count; byte < GROUP_BYTES; byte += 1) if (encoded[from + byte] !== 0) throw corruptKeyError(encoded)
    if (from + ENCODED_GROUP_BYTES < length && encoded[from + GROUP_BYTES] !== FULL_GROUP_MARKER)
      throw corruptKeyError(encoded)
    writeOffset += count
  }
  return userKey
}

/**
 * Returns the timestamp at the end of a stored key.
 * @throws SandboxError ENGINE_CORRUPTION if the key is too short
 */
export function versionTimestamp(storedKey: Uint8Array): bigint {
  const offset = storedKey.length - TIMESTAMP_BYTES
  if (offset < 0) throw corruptKeyError(storedKey)
  for (let byte = 0; byte < TIMESTAMP_BYTES; byte += 1) scratch.setUint8(byte, ~(storedKey[offset + byte] as number))
  return scratch.getBigUint64(0)
}

/** Returns a copy of a stored key with another timestamp. */
export function versionKeyAt(storedKey: Uint8Array, ts: bigint): Uint8Array {
  const copy = storedKey.slice()
  scratch.setBigUint64(0, ~ts)
  copy.set(scratchBytes, storedKey.length - TIMESTAMP_BYTES)
  return copy
}

/** Returns a key that sorts after all versions of the same user key, and before the next user key. */
export function keyAfterVersions(storedKey: Uint8Array): Uint8Array {
  return keyAfter(versionKeyAt(storedKey, 0n))
}

/** Whether two stored keys are versions of the same user key. */
export function isSameUserKey(left: Uint8Array, right: Uint8Array): boolean {
  if (left.length !== right.length) return false
  for (let at = left.length - TIMESTAMP_BYTES - 1; at >= 0; at -= 1) if (left[at] !== right[at]) return false
  return true
}

/** Whether both bounds are versions of the same key. */
export function isRangeOfOneKey(range: KeyBounds): range is KeyRange {
  const { start, end } = range
  if (start === undefined || end === undefined) return false
  return start.length % ENCODED_GROUP_BYTES === TIMESTAMP_BYTES && isSameUserKey(start, end)
}

function corruptKeyError(key: Uint8Array): SandboxError {
  const keyHex = shortHex(key)
  return new SandboxError('ENGINE_CORRUPTION', text('dataErrors.dataDamaged', { what: keyHex }), {
    details: { key: keyHex },
  })
}

/** The stored value of a deletion. The array is shared, so never change it. */
export const TOMBSTONE = Uint8Array.of(DELETE_FLAG)

/** The decoded value of a version. */
export interface VersionValue {
  readonly kind: 'put' | 'put-with-ttl' | 'delete'
  /** A view of the stored bytes; empty for a tombstone. */
  readonly value: Uint8Array
  /** The wall time at which the value expires, or undefined if it has no TTL. */
  readonly expiresAtMs: number | undefined
}

/** Returns the number of bytes that {@link writeValue} writes. */
export function storedValueLength(userValueLength: number, expiresAtMs: number | undefined): number {
  return userValueLength + 1 + (expiresAtMs === undefined ? 0 : EXPIRY_BYTES)
}

/** Writes the stored form of a value into `target`, and returns the position after it. */
export function writeValue(target: Uint8Array, at: number, plain: Uint8Array, expiresAtMs: number | undefined): number {
  target.set(plain, at)
  let position = at + plain.length
  if (expiresAtMs === undefined) target[position] = PUT_FLAG
  else {
    const view = new DataView(target.buffer, target.byteOffset + position, EXPIRY_BYTES)
    view.setUint32(0, Math.floor(expiresAtMs / TWO_TO_32))
    view.setUint32(4, expiresAtMs % TWO_TO_32)
    position += EXPIRY_BYTES
    target[position] = PUT_WITH_TTL_FLAG
  }
  return position + 1
}

/** Returns the stored form of a value. */
export function encodeValue(userValue: Uint8Array, expiresAtMs: number | undefined): Uint8Array {
  const storedValue = pooledBytes(storedValueLength(userValue.length, expiresAtMs))
  writeValue(storedValue, 0, userValue, expiresAtMs)
  return storedValue
}

/**
 * Decodes a stored value without copying it.
 * @throws SandboxError ENGINE_CORRUPTION for an invalid value
 */
export function decodeValue(storedValue: Uint8Array): VersionValue {
  const end = storedValue.length - 1
  const flag = storedValue[end]
  if (flag === PUT_FLAG) return { kind: 'put', value: storedValue.subarray(0, end), expiresAtMs: undefined }
  if (flag === DELETE_FLAG) return { kind: 'delete', value: storedValue.subarray(0, 0), expiresAtMs: undefined }
  const offset = end - EXPIRY_BYTES
  if (flag === PUT_WITH_TTL_FLAG && offset >= 0) {
    const view = new DataView(storedValue.buffer, storedValue.byteOffset + offset, EXPIRY_BYTES)
    const expiresAtMs = view.getUint32(0) * TWO_TO_32 + view.getUint32(4)
    return { kind: 'put-with-ttl', value: storedValue.subarray(0, offset), expiresAtMs }
  }
  throw new SandboxError('ENGINE_CORRUPTION', text('dataErrors.dataDamaged', { what: shortHex(storedValue) }), {
    details: { flag: flag ?? null },
  })
}

/** Whether a stored value is a tombstone or has a TTL. All others stay visible until they are overwritten. */
export function isTombstoneOrExpiring(storedValue: Uint8Array): boolean {
  return storedValue[storedValue.length - 1] !== PUT_FLAG
}

/** Returns the user value of a version, or undefined if it is a tombstone or has expired. */
export function visibleValue(storedValue: Uint8Array, nowMs: number): Uint8Array | undefined {
  // A plain put is the most frequent case, and needs no decoding.
  if (storedValue[storedValue.length - 1] === PUT_FLAG) return storedValue.subarray(0, storedValue.length - 1)
  const { kind, value, expiresAtMs } = decodeValue(storedValue)
  if (kind === 'delete') return undefined
  return expiresAtMs !== undefined && expiresAtMs <= nowMs ? undefined : value
}
