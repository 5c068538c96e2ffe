// LevelDB's binding verifies no checksums. Reads return damaged values, and a compaction copies them to a new file with
// right checksums. So a node verifies the table files itself. The format is in LevelDB's doc/table_format.md.

import { BinaryReader } from '@bufbuild/protobuf/wire'
import { snappyUncompress } from 'hysnappy'
import { concatBytes, keyAfter, noBytes, type KeyValue } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import type { KeyRange } from '#database/model/key-range'
import { maskedCrc } from './log-file'

const FOOTER_BYTES = 48
const MAGIC = 0xdb4775248b80fb57n
/** The length of the trailer that ends a block: its kind of compression (0 or 1) and a checksum (u32). */
const TRAILER_BYTES = 5
/** The length of the sequence number and type that LevelDB appends to each key. */
const KEY_SUFFIX_BYTES = 8
/** The fields of an edit in a MANIFEST that are more than one number (db/version_edit.cc). */
const Tag = { comparator: 1, compactPointer: 5, deletedFile: 6, newFile: 7 }

/** The place of a block in its file, without its trailer. */
interface Block {
  readonly start: number
  readonly end: number
}

/** The damage in one table file. */
export interface TableDamage {
  readonly offset: number
  /** The file with empty blocks in place of the damaged ones, and the keys that they covered. It needs an intact index. */
  readonly salvage?: { readonly bytes: Uint8Array; readonly lostRanges: readonly KeyRange[] }
}

/** Returns the key range of each table file that is in use after the edits of a MANIFEST, by the name of the file. */
export function liveTables(edits: readonly Uint8Array[]): ReadonlyMap<string, KeyRange> {
  const tables = new Map<string, KeyRange>()
  for (const edit of edits) {
    const reader = new BinaryReader(edit)
    const readName = () => `${String(reader.uint64()).padStart(6, '0')}.ldb`
    while (reader.pos < reader.len) {
      const tag = reader.uint32()
      // All other fields begin with a number, such as a level.
      if (tag !== Tag.comparator) reader.uint64()
      if (tag === Tag.comparator || tag === Tag.compactPointer) reader.bytes()
      if (tag === Tag.deletedFile) tables.delete(readName())
      if (tag !== Tag.newFile) continue
      const name = readName()
      // The size of the file comes before its smallest and largest key.
      reader.uint64()
      tables.set(name, { start: userKey(reader.bytes()), end: keyAfter(userKey(reader.bytes())) })
    }
  }
  return tables
}

/** Verifies all blocks of a table file whose keys are in `range`. It returns undefined if they are intact. */
export function findTableDamage(file: Uint8Array, range: KeyRange): TableDamage | undefined {
  const footer = readFooter(file)
  if (footer === undefined) return { offset: Math.max(0, file.length - FOOTER_BYTES) }
  const { index, metaIndex } = footer
  const isDamaged = (block: Block) => checksumOf(file, block) !== viewOf(file).getUint32(block.end + 1, true)
  if (isDamaged(index)) return { offset: index.start }

  const blocks: Block[] = []
  const lostRanges: KeyRange[] = []
  const entries = readEntries(file, index)
  let { start } = range
  for (const entry of entries) {
    // The key in the index is between two blocks, and both can have versions of it.
    const separator = userKey(entry.key)
    if (isDamaged(blockOf(entry))) {
      blocks.push(blockOf(entry))
      lostRanges.push({ start, end: entry === entries.at(-1) ? range.end : keyAfter(separator) })
    }
    start = separator
  }
  // A damaged Bloom filter hides keys. With an empty meta index, LevelDB reads without the filter.
  if (isDamaged(metaIndex) || readEntries(file, metaIndex).map(blockOf).some(isDamaged)) blocks.push(metaIndex)
  return blocks[0] && { offset: blocks[0].start, salvage: { bytes: withEmptyBlocks(file, blocks), lostRanges } }
}

/** Reads the footer, or returns undefined if it is damaged. It has no checksum, but its blocks must end the file. */
function readFooter(file: Uint8Array): { readonly metaIndex: Block; readonly index: Block } | undefined {
  const start = file.length - FOOTER_BYTES
  if (start < 0 || viewOf(file).getBigUint64(file.length - 8, true) !== MAGIC) return undefined
  const reader = new BinaryReader(file.subarray(start))
  try {
    const metaIndex = readHandle(reader)
    const index = readHandle(reader)
    const areAtEnd = metaIndex.end + TRAILER_BYTES === index.start && index.end + TRAILER_BYTES === start
    return areAtEnd ? { metaIndex, index } : undefined
  } catch {
    // The bytes are not varints.
    return undefined
  }
}

function readHandle(reader: BinaryReader): Block {
  const start = reader.uint32()
  return { start, end: start + reader.uint32() }
}

/** Decodes an intact block (table/block_builder.cc). Its entries are followed by restart points and their count. */
function readEntries(file: Uint8Array, { start, end }: Block): readonly KeyValue[] {
  const stored = file.subarray(start, end)
  const bytes = file[end] === 0 ? stored : snappyUncompress(stored, new BinaryReader(stored).uint32())
  const restartCount = viewOf(bytes).getUint32(bytes.length - 4, true)
  if (restartCount === 0) return []
  const reader = new BinaryReader(bytes.subarray(0, -4 * (restartCount + 1)))
  const take = (length: number) => bytes.subarray(reader.pos, (reader.pos += length))
  const entries: KeyValue[] = []
  while (reader.pos < reader.len) {
    const sharedLength = reader.uint32()
    const keyLength = reader.uint32()
    const valueLength = reader.uint32()
    const prefix = entries.at(-1)?.key.subarray(0, sharedLength) ?? noBytes
    entries.push({ key: concatBytes(prefix, take(keyLength)), value: take(valueLength) })
  }
  return entries
}

/** Returns a copy of a file with zeros in some blocks. LevelDB reads a block without restart points as empty. */
function withEmptyBlocks(file: Uint8Array, blocks: readonly Block[]): Uint8Array {
  const copy = new Uint8Array(file)
  for (const block of blocks) {
    copy.fill(0, block.start, block.end + 1)
    viewOf(copy).setUint32(block.end + 1, checksumOf(copy, block), true)
  }
  return copy
}

const blockOf = ({ value }: KeyValue): Block => readHandle(new BinaryReader(value))
const checksumOf = (file: Uint8Array, { start, end }: Block): number => maskedCrc(crc32c(file, 0, start, end + 1))
const userKey = (internalKey: Uint8Array): Uint8Array => internalKey.subarray(0, -KEY_SUFFIX_BYTES)
const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
