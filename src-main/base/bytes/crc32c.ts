/** The reflected polynomial of CRC-32C (Castagnoli), the usual checksum of write-ahead logs. */

const POLYNOMIAL = 0x82f63b78

/**
 * Returns the unsigned CRC-32C of `bytes[start..end)`. To continue a checksum, pass it as `previousCrc`:
 * `crc32c(b, crc32c(a))` covers `a` and `b`.
 */
export const crc32c = makeCrc32c()

/**
 * Returns a function that combines the checksums of two parts, the second of which has `secondLength` bytes. It is
 * expensive to create, but cheap to call.
 */
export function crc32cCombiner(secondLength: number): (firstCrc: number, secondCrc: number) => number {
  const table = makeShiftTable(secondLength)
  return (firstCrc, secondCrc) => (shift(table, firstCrc) ^ secondCrc) >>> 0
}

/** Returns the offset of a byte in which one flipped bit would make the checksum right, or undefined if there is none. */
export function findFlippedByte(bytes: Uint8Array, isExpectedCrc: (crc: number) => boolean): number | undefined {
  const crc = crc32c(bytes)
  for (let bit = bytes.length * 8 - 1, effect = 1; bit >= 0; bit -= 1) {
    effect = effect & 1 ? (effect >>> 1) ^ POLYNOMIAL : effect >>> 1
    if (isExpectedCrc((crc ^ effect) >>> 0)) return bit >>> 3
  }
  return undefined
}

/** Whether another value in one byte would give the expected checksum. By chance, that holds for 1 in 2^24 per byte. */
export function isOneByteAway(bytes: Uint8Array, expectedCrc: number): boolean {
  // Run the difference of the checksums backwards, until it is the difference of one byte.
  let difference = (crc32c(bytes) ^ expectedCrc) >>> 0
  for (let bit = 1; bit <= bytes.length * 8 && difference !== 0; bit += 1) {
    difference = (difference >>> 31 ? ((difference ^ POLYNOMIAL) << 1) | 1 : difference << 1) >>> 0
    if (bit % 8 === 0 && difference < 256) return true
  }
  return false
}

/**
 * Builds the table that advances a checksum past `zeroByteCount` zero bytes. `[p * 256 + b]` is the effect of its byte
 * `b` at position `p`.
 */
function makeShiftTable(zeroByteCount: number): Int32Array {
  const table = new Int32Array(4 * 256)
  // Build by doubling, which is fast: every thread builds these tables when it starts.
  const halfTable = zeroByteCount > 1 ? makeShiftTable(zeroByteCount >>> 1) : undefined
  const oddSteps = (zeroByteCount & 1) * 8
  for (let bit = 0; bit < 32; bit += 1) {
    const start = (bit >>> 3) * 256
    const value = 1 << (bit & 7)
    let crc = halfTable === undefined ? 1 << bit : shift(halfTable, shift(halfTable, 1 << bit))
    for (let step = 0; step < oddSteps; step += 1) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1
    // CRC is linear: combine the effects of single bits with XOR.
    for (let below = 0; below < value; below += 1) table[start + value + below] = crc ^ (table[start + below] as number)
  }
  return table
}

function shift(table: Int32Array, crc: number): number {
  return (
    (table[crc & 0xff] as number) ^
    (table[256 + ((crc >>> 8) & 0xff)] as number) ^
    (table[512 + ((crc >>> 16) & 0xff)] as number) ^
    (table[768 + (crc >>> 24)] as number)
  )
}

/**
 * Builds {@link crc32c}. Its constants are local, because bundlers turn those of a module into variables, which made
 * the loops 50% slower.
 */
function makeCrc32c() {
  const SLICES = 8
  /** The size of each half of a block. The halves are interleaved, because the steps within one depend on each other. */
  const HALF_BLOCK_BYTES = 512
  const BLOCK_BYTES = 2 * HALF_BLOCK_BYTES
  /** The table that advances the checksum of the first half past the second half. */
  const halfBlockShift = makeShiftTable(HALF_BLOCK_BYTES)

  /** The slicing-by-8 table. `[s * 256 + b]` is the effect of byte `b`, `s` bytes before the end of a step. */
  const table = new Int32Array(SLICES * 256)
  for (let slice = 0; slice < SLICES; slice += 1) table.set(makeShiftTable(slice + 1).subarray(0, 256), slice * 256)

  // The casts are safe: all indexes are within bounds.

  const crcOfTwoWords = (firstWord: number, secondWord: number): number =>
    (table[1792 + (firstWord & 0xff)] as number) ^
    (table[1536 + ((firstWord >>> 8) & 0xff)] as number) ^
    (table[1280 + ((firstWord >>> 16) & 0xff)] as number) ^
    (table[1024 + (firstWord >>> 24)] as number) ^
    (table[768 + (secondWord & 0xff)] as number) ^
    (table[512 + ((secondWord >>> 8) & 0xff)] as number) ^
    (table[256 + ((secondWord >>> 16) & 0xff)] as number) ^
    (table[secondWord >>> 24] as number)

  const crcOfBlock = (view: DataView, blockStart: number, initialCrc: number): number => {
    let crc = initialCrc
    let secondCrc = 0
    let secondOffset = blockStart + HALF_BLOCK_BYTES
    for (let firstOffset = blockStart, end = secondOffset; firstOffset < end; firstOffset += 8, secondOffset += 8) {
      crc = crcOfTwoWords(view.getInt32(firstOffset, true) ^ crc, view.getInt32(firstOffset + 4, true))
      secondCrc = crcOfTwoWords(view.getInt32(secondOffset, true) ^ secondCrc, view.getInt32(secondOffset + 4, true))
    }
    return shift(halfBlockShift, crc) ^ secondCrc
  }

  const wordAt = (bytes: Uint8Array, offset: number): number =>
    (bytes[offset] as number) |
    ((bytes[offset + 1] as number) << 8) |
    ((bytes[offset + 2] as number) << 16) |
    ((bytes[offset + 3] as number) << 24)

  const crcOfBytes = (bytes: Uint8Array, initialCrc: number, start: number, end: number): number => {
    let crc = initialCrc
    let offset = start
    for (const lastStep = end - 8; offset <= lastStep; offset += 8) {
      crc = crcOfTwoWords(crc ^ wordAt(bytes, offset), wordAt(bytes, offset + 4))
    }
    for (; offset < end; offset += 1) crc = (crc >>> 8) ^ (table[(crc ^ (bytes[offset] as number)) & 0xff] as number)
    return crc
  }

  return (bytes: Uint8Array, previousCrc = 0, start = 0, end = bytes.length): number => {
    let crc = ~previousCrc
    let offset = start
    if (end - start >= BLOCK_BYTES) {
      const view = new DataView(bytes.buffer, bytes.byteOffset, end)
      for (; offset + BLOCK_BYTES <= end; offset += BLOCK_BYTES) crc = crcOfBlock(view, offset, crc)
    }
    return ~crcOfBytes(bytes, crc, offset, end) >>> 0
  }
}
