import { BinaryReader } from '@bufbuild/protobuf/wire'

const Element = { literal: 0, shortCopy: 1, copy: 2 }
/** The length from which the tag of a literal only says how many of the next bytes hold the length. */
const LONG_LITERAL = 60

/** Decompresses bytes in the raw format of Snappy (its format_description.txt). They must have passed a checksum. */
export function decompressSnappy(input: Uint8Array): Uint8Array {
  const reader = new BinaryReader(input)
  const take = (length: number) => input.subarray(reader.pos, (reader.pos += length))
  const readNumber = (length: number) => take(length).reduceRight((number, byte) => number * 256 + byte, 0)
  const output = new Uint8Array(reader.uint32())
  let written = 0
  while (reader.pos < reader.len) {
    const tag = readNumber(1)
    const element = tag & 3
    const bits = tag >> 2
    if (element === Element.literal) {
      const literal = take(1 + (bits < LONG_LITERAL ? bits : readNumber(bits - LONG_LITERAL + 1)))
      output.set(literal, written)
      written += literal.length
      continue
    }
    const isShort = element === Element.shortCopy
    const end = written + (isShort ? (bits & 7) + 4 : bits + 1)
    const distance = isShort ? (bits >> 3) * 256 + readNumber(1) : readNumber(element === Element.copy ? 2 : 4)
    // A copy can overlap its own output.
    for (; written < end; written += 1) output[written] = output[written - distance] as number
  }
  return output
}
