// Finds the key at which to split a region: after a number of bytes or keys, or in the middle. The middle of a large
// range comes from the raw engine's estimates. Otherwise we read the range once. Its size is known only at the end, so
// we note candidate keys on the way, each with the bytes before it. When there are too many, we drop every second one
// and space later ones further apart. The middle is the first candidate with at least half of the bytes before it.

import type { KeyRange } from '#database/model/key-range'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { SplitPosition } from '../engine-reader'
import { firstEntry, NewestVersions, valueBytes } from './newest-versions'
import { decodeVersionKey, encodeRange, isSameUserKey } from './version-codec'
import { estimateStoredBytes, versionLayoutOf } from './version-layout'

/** The number of candidates at which every second one is dropped. */
const MAX_CANDIDATES = 1_024
/** The smallest range whose middle is estimated. Below it, estimates are too rough and reading is quick. */
const MIN_RANGE_BYTES = 8 * 1024 * 1024
/** The share of the range's bytes by which the result may miss the middle. */
const TOLERANCE = 0.01
const MAX_BISECTION_STEPS = 64

interface Candidate {
  readonly key: Uint8Array
  /** The size of all versions before this key. */
  readonly bytesBefore: number
}

/** Returns the key at which to split a range, or undefined if no key divides it. Implements `EngineReader.findSplitKey`. */
export async function findSplitKey(
  engine: RawEngine,
  range: KeyRange,
  { afterBytes, afterKeys }: SplitPosition,
): Promise<Uint8Array | undefined> {
  const estimatedMiddle = afterBytes === 0 && afterKeys === 0 ? await estimateMiddle(engine, range) : undefined
  if (estimatedMiddle !== undefined) return estimatedMiddle
  const { columnFamily } = versionLayoutOf(range)
  const iterator = engine.iterate({ range: encodeRange(range), columnFamily, skipLargeValues: true })
  const versions = new NewestVersions(iterator)
  // The middle is also the fallback for `afterBytes`: long values are not read in full, so a large region may seem to
  // end before that position.
  const mayNeedMiddle = afterKeys === 0
  let candidates: Candidate[] = []
  let candidateSpacingBytes = 1
  let bytesBefore = 0
  let keyCount = 0
  try {
    for (;;) {
      const page = await versions.nextPage()
      if (page.length === 0) break
      for (const version of page) {
        if (versions.isNewest(version)) {
          const isPastPosition =
            (afterBytes > 0 && bytesBefore >= afterBytes) || (afterKeys > 0 && keyCount >= afterKeys)
          if (isPastPosition) return decodeVersionKey(version.key)
          // The first key cannot divide the range.
          if (
            mayNeedMiddle &&
            bytesBefore > 0 &&
            bytesBefore >= (candidates.at(-1)?.bytesBefore ?? 0) + candidateSpacingBytes
          ) {
            candidates.push({ key: version.key, bytesBefore })
          }
          keyCount += 1
        }
        bytesBefore += version.key.length + valueBytes(version)
      }
      if (candidates.length < MAX_CANDIDATES) continue
      candidates = candidates.filter((_, position) => position % 2 === 0)
      candidateSpacingBytes = Math.max(2 * candidateSpacingBytes, Math.floor(bytesBefore / MAX_CANDIDATES))
    }
  } finally {
    await iterator.close()
  }
  const middle = candidates.find((candidate) => 2 * candidate.bytesBefore >= bytesBefore) ?? candidates.at(-1)
  return middle && decodeVersionKey(middle.key)
}

/**
 * Finds the middle of a large range by bisecting the raw engine's size estimates, without reading the range. Returns
 * undefined if the range is small, or if the estimates lead to no key after its first.
 */
async function estimateMiddle(engine: RawEngine, range: KeyRange): Promise<Uint8Array | undefined> {
  const { start, end } = encodeRange(range)
  const totalBytes = await estimateStoredBytes(engine, { start, end })
  if (totalBytes < MIN_RANGE_BYTES) return undefined
  const { columnFamily } = versionLayoutOf(range)
  const firstKeyIn = async (subrange: KeyRange, reverse: boolean) =>
    (await firstEntry(engine, { range: subrange, columnFamily, reverse, keysOnly: true }))?.key
  const firstKey = await firstKeyIn({ start, end }, false)
  if (firstKey === undefined) return undefined

  // Both bounds are stored keys, so that no steps are spent on gaps and common prefixes.
  let lowKey: Uint8Array | undefined = firstKey
  let highKey = await firstKeyIn({ start, end }, true)
  let bytesToMiddle = totalBytes / 2
  for (let step = 0; step < MAX_BISECTION_STEPS && Math.abs(bytesToMiddle) > TOLERANCE * totalBytes; step += 1) {
    if (lowKey === undefined || highKey === undefined || isSameUserKey(lowKey, highKey)) break
    const middleKey = midpointKey(lowKey, highKey)
    const lowerHalfBytes = await estimateStoredBytes(engine, { start: lowKey, end: middleKey })
    if (lowerHalfBytes > bytesToMiddle + TOLERANCE * totalBytes) {
      highKey = await firstKeyIn({ start: lowKey, end: middleKey }, true)
    } else {
      bytesToMiddle -= lowerHalfBytes
      lowKey = await firstKeyIn({ start: middleKey, end }, false)
    }
  }
  return lowKey === undefined || isSameUserKey(lowKey, firstKey) ? undefined : decodeVersionKey(lowKey)
}

/** Returns a byte string about halfway in `(low, high]`. The bounds must be versions of different keys. */
function midpointKey(lowKey: Uint8Array, highKey: Uint8Array): Uint8Array {
  const commonPrefixLength = lowKey.findIndex((byte, position) => byte !== highKey[position])
  // A timestamp follows each key, so both have at least four bytes from this position on.
  const numberOf = (key: Uint8Array) => new DataView(key.buffer, key.byteOffset).getUint32(commonPrefixLength)
  const middleKey = new Uint8Array(commonPrefixLength + 4)
  middleKey.set(lowKey.subarray(0, commonPrefixLength))
  new DataView(middleKey.buffer).setUint32(commonPrefixLength, Math.ceil((numberOf(lowKey) + numberOf(highKey)) / 2))
  return middleKey
}
