// Reads the table files of LevelDB (doc/table_format.md) and of RocksDB (table/format.cc), formats 2 to 7. A file has
// blocks of entries, an index with the last key of each block, and a footer that leads to the index. Each block has its
// own checksum, so one damaged byte loses one block, and the index says which keys that was.

import { BinaryReader } from '@bufbuild/protobuf/wire'
import { createXXHash3, type IHasher } from 'hash-wasm'
import { decompressLz4Raw, decompressZstd } from 'hyparquet-compressors'
import { snappyUncompressor } from 'hysnappy'
import { keyAfter, noBytes, pooledBytes, type KeyValue } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import type { KeyRange } from '#database/model/key-range'
import { maskedCrc } from './log-file'

const LEVEL_MAGIC = 0xdb4775248b80fb57n
const ROCKS_MAGIC = 0x88e241b785f4cff7n
const LEVEL_FOOTER_BYTES = 48
const ROCKS_FOOTER_BYTES = 53
/** The length of the trailer that ends a block: its kind of compression (u8) and a checksum (u32). */
const TRAILER_BYTES = 5
/** The length of the sequence number and type that follow each key. */
const KEY_SUFFIX_BYTES = 8
/** The largest block, also after decompression, and the most bytes of keys in it. Anybody can write such a file. */
const MAX_BLOCK_BYTES = 256 * 1024 * 1024
const Checksum = { crc32c: 1, xxh3: 4 }
const Compression = { none: 0, snappy: 1, lz4: 4, lz4hc: 5, zstd: 7 }
const IndexType = { twoLevels: 2, withFirstKeys: 3 }

/** The types of entries in tables (db/dbformat.h). */
export const EntryType = { deletion: 0, value: 1, singleDeletion: 7, rangeDeletion: 15 } as const

/** One write of a key. Of several, that with the highest sequence number counts. */
export interface TableEntry extends KeyValue {
  readonly sequence: number
  /** One of {@link EntryType}. The value of a range deletion is the end of its range. */
  readonly type: number
}

/** The place of a block in its file, without its trailer. */
export interface Block {
  readonly start: number
  readonly end: number
}

/** A block of entries, and the keys that it can have. */
export interface DataBlock extends Block {
  readonly range: KeyRange
}

/** The error for bytes of a table that have a wrong checksum, or a format that this reader does not know. */
export class UnreadableBytes extends Error {
  readonly offset: number

  constructor(offset: number, options?: ErrorOptions) {
    super(`unreadable bytes at offset ${offset}`, options)
    this.offset = offset
  }
}

/** The bytes of a file. */
export interface TableSource {
  readonly size: number
  read(position: number, length: number): Promise<Uint8Array>
}

let xxh3: Promise<IHasher> | undefined
let uncompressSnappy: ReturnType<typeof snappyUncompressor> | undefined

/** One table file. All methods throw {@link UnreadableBytes}, and the errors of the source. */
export class TableFile {
  /** The blocks of entries, in the order of their keys. */
  readonly blocks: DataBlock[] = []
  readonly rangeDeletions: TableEntry[] = []
  /** The block that lists the meta blocks. */
  metaIndex: Block = { start: 0, end: 0 }
  /** The blocks that no read needs, such as Bloom filters. */
  readonly unusedBlocks: Block[] = []
  /** The id and name of the column family. LevelDB has only `default`. */
  family = { id: 0, name: 'default' }
  /** Whether the file was ingested. Its entries then have no sequence numbers of their own. */
  isIngested = false
  readonly #source: TableSource
  #hasher: IHasher | undefined
  /** From format 6 on, this number and a block's offset are added to its checksum. */
  #checksumBase = 0

  private constructor(source: TableSource) {
    this.#source = source
  }

  /** Reads the footer and the index of a file whose keys are all in `range`. */
  static async open(source: TableSource, range: KeyRange): Promise<TableFile> {
    const table = new TableFile(source)
    const footer = await source.read(Math.max(0, source.size - ROCKS_FOOTER_BYTES), ROCKS_FOOTER_BYTES)
    const magic = footer.length < LEVEL_FOOTER_BYTES ? 0n : viewOf(footer).getBigUint64(footer.length - 8, true)
    if (magic !== LEVEL_MAGIC && (magic !== ROCKS_MAGIC || footer.length < ROCKS_FOOTER_BYTES))
      throw new UnreadableBytes(Math.max(0, source.size - LEVEL_FOOTER_BYTES))
    const index = magic === LEVEL_MAGIC ? await table.#readLevelIndex(footer) : await table.#readRocksIndex(footer)
    let { start } = range
    for (const [position, { key, ...block }] of index.entries()) {
      const end = position === index.length - 1 ? range.end : keyAfter(key)
      table.blocks.push({ ...block, range: { start, end } })
      // The next block can begin with older writes of the same key, which no read needs.
      start = end
    }
    return table
  }

  /** Returns the entries of a block, by key, and then from the newest to the oldest. */
  readEntries(block: Block): Promise<readonly TableEntry[]> {
    return this.#decode(block, (bytes) => readPairs(bytes, splitInternalKey))
  }

  /** Returns a block with the first byte of its trailer, if its checksum is right. */
  async verify({ start, end }: Block): Promise<Uint8Array> {
    const isInFile = start >= 0 && start <= end && end + TRAILER_BYTES <= this.#source.size
    if (!isInFile || end - start > MAX_BLOCK_BYTES) throw new UnreadableBytes(Math.min(start, this.#source.size))
    const stored = await this.#source.read(start, end - start + TRAILER_BYTES)
    const covered = stored.subarray(0, -4)
    if (this.#checksumOf(covered, start) !== viewOf(stored).getUint32(covered.length, true))
      throw new UnreadableBytes(start)
    return covered
  }

  #checksumOf(bytes: Uint8Array, offset: number): number {
    const context = this.#checksumBase && this.#checksumBase ^ (offset + Math.floor(offset / 2 ** 32))
    if (this.#hasher === undefined) return (maskedCrc(crc32c(bytes)) + context) >>> 0
    const hash = viewOf(this.#hasher.init().update(bytes.subarray(0, -1)).digest('binary')).getUint32(4)
    return ((hash ^ Math.imul(bytes.at(-1) ?? 0, 0x6b9083d9)) + context) >>> 0
  }

  async #decode<Result>(block: Block, parse: (bytes: Uint8Array) => Result): Promise<Result> {
    const stored = await this.verify(block)
    return parseAt(block.start, () => parse(decompress(stored.subarray(0, -1), stored.at(-1))))
  }

  /** The footer has no checksum, but its two blocks must end the file. */
  async #readLevelIndex(tail: Uint8Array): Promise<readonly IndexEntry[]> {
    const footerStart = this.#source.size - LEVEL_FOOTER_BYTES
    const reader = new BinaryReader(tail.subarray(-LEVEL_FOOTER_BYTES))
    this.metaIndex = parseAt(footerStart, () => readHandle(reader))
    const index = parseAt(footerStart, () => readHandle(reader))
    if (this.metaIndex.end + TRAILER_BYTES !== index.start || index.end + TRAILER_BYTES !== footerStart)
      throw new UnreadableBytes(footerStart)
    // LevelDB's meta index lists only a filter, so the entries can be read without it.
    const filters = await this.#readMetaIndex().catch((thrown: unknown) => {
      if (thrown instanceof UnreadableBytes) return new Map([['', this.metaIndex]])
      throw thrown
    })
    for (const each of filters.values()) this.unusedBlocks.push(each)
    return this.#decode(index, (bytes) => readIndex(bytes, { hasUserKeys: false, hasDeltas: false }))
  }

  async #readRocksIndex(footer: Uint8Array): Promise<readonly IndexEntry[]> {
    const footerStart = this.#source.size - ROCKS_FOOTER_BYTES
    const view = viewOf(footer)
    const format = view.getUint32(ROCKS_FOOTER_BYTES - 12, true)
    if (footer[0] === Checksum.xxh3) this.#hasher = await (xxh3 ??= createXXHash3())
    else if (footer[0] !== Checksum.crc32c) throw new UnreadableBytes(footerStart)
    let index: Block | undefined
    if (format < 6) {
      const reader = new BinaryReader(footer.subarray(1))
      this.metaIndex = parseAt(footerStart, () => readHandle(reader))
      index = parseAt(footerStart, () => readHandle(reader))
    } else {
      this.#checksumBase = view.getUint32(9, true)
      const withoutChecksum = new Uint8Array(footer).fill(0, 5, 9)
      if (this.#checksumOf(withoutChecksum, footerStart) !== view.getUint32(5, true))
        throw new UnreadableBytes(footerStart)
      const end = footerStart - TRAILER_BYTES
      this.metaIndex = { start: end - view.getUint32(13, true), end }
    }
    const metaBlocks = await this.#readMetaIndex()
    const take = (name: string) => {
      const block = metaBlocks.get(name)
      metaBlocks.delete(name)
      return block
    }
    index ??= take('rocksdb.index')
    const properties = take('rocksdb.properties')
    const deletions = take('rocksdb.range_del')
    if (index === undefined || properties === undefined) throw new UnreadableBytes(this.metaIndex.start)
    for (const each of metaBlocks.values()) this.unusedBlocks.push(each)
    for (const each of deletions ? await this.readEntries(deletions) : []) this.rangeDeletions.push(each)
    const { indexType, ...encoding } = await this.#decode(properties, (bytes) => this.#readProperties(bytes))
    if (indexType === IndexType.withFirstKeys) throw new UnreadableBytes(index.start)
    const readPart = (part: Block) => this.#decode(part, (bytes) => readIndex(bytes, encoding))
    const topLevel = await readPart(index)
    if (indexType !== IndexType.twoLevels) return topLevel
    const parts: Array<readonly IndexEntry[]> = []
    for (const part of topLevel) parts.push(await readPart(part))
    return parts.flat()
  }

  #readMetaIndex(): Promise<Map<string, Block>> {
    return this.#decode(this.metaIndex, (bytes) => readNamed(bytes, (value) => readHandle(new BinaryReader(value))))
  }

  #readProperties(bytes: Uint8Array): IndexEncoding & { readonly indexType: number | undefined } {
    const properties = readNamed(bytes, (value) => value)
    const valueOf = (name: string) => properties.get(`rocksdb.${name}`)
    const id = new BinaryReader(valueOf('column.family.id') ?? Uint8Array.of(0)).uint32()
    this.family = { id, name: new TextDecoder().decode(valueOf('column.family.name')) }
    this.isIngested = valueOf('external_sst_file.version') !== undefined
    return {
      hasUserKeys: valueOf('index.key.is.user.key')?.[0] === 1,
      hasDeltas: valueOf('index.value.is.delta.encoded')?.[0] === 1,
      indexType: valueOf('block.based.table.index.type')?.[0],
    }
  }
}

/** Splits a stored key into the user's key, the sequence number and the type. @throws RangeError if it is too short */
export function splitInternalKey(stored: Uint8Array, value: Uint8Array = noBytes): TableEntry {
  const length = stored.length - KEY_SUFFIX_BYTES
  if (length < 0) throw new RangeError('The key has no sequence number.')
  let sequence = 0
  for (let at = stored.length - 1; at > length; at -= 1) sequence = sequence * 256 + (stored[at] as number)
  return { key: stored.subarray(0, length), value, sequence, type: stored[length] as number }
}

/** Runs a parser. Bytes with a right checksum can still be malformed, because the file may be forged. */
function parseAt<Result>(offset: number, parse: () => Result): Result {
  try {
    return parse()
  } catch (cause) {
    throw new UnreadableBytes(offset, { cause })
  }
}

function decompress(stored: Uint8Array, compression: number | undefined): Uint8Array {
  if (compression === Compression.none) return stored
  const reader = new BinaryReader(stored)
  const length = reader.uint32()
  if (length > MAX_BLOCK_BYTES) throw new RangeError('The block is too large.')
  if (compression === Compression.snappy) return (uncompressSnappy ??= snappyUncompressor())(stored, length)
  const payload = stored.subarray(reader.pos)
  // The library compares its output with a number. Without `valueOf`, that turns all its bytes into a string.
  if (compression === Compression.zstd)
    return decompressZstd(payload, Object.assign(new Uint8Array(length), { valueOf: () => 0 }))
  if (compression === Compression.lz4 || compression === Compression.lz4hc) return decompressLz4Raw(payload, length)
  throw new RangeError('The compression is unknown.')
}

function readHandle(reader: BinaryReader): Block {
  const start = Number(reader.uint64())
  return { start, end: start + Number(reader.uint64()) }
}

/**
 * Visits the entries of a block (table/block_builder.cc). Each key leaves out the bytes that it shares with the one
 * before. The entries are followed by restart points and their count.
 * @param visit reads the entry's value from the reader. `valueLength` is 0 without `hasValueLengths`.
 */
function visitEntries(
  bytes: Uint8Array,
  hasValueLengths: boolean,
  visit: (key: Uint8Array, reader: BinaryReader, valueLength: number, sharedLength: number) => void,
): void {
  const restartCount = viewOf(bytes).getUint32(bytes.length - 4, true)
  // LevelDB reads a block without restart points as empty.
  if (restartCount === 0) return
  const end = bytes.length - 4 * (restartCount + 1)
  if (end < 0) throw new RangeError('The block has too many restart points.')
  const reader = new BinaryReader(bytes.subarray(0, end))
  let key: Uint8Array = noBytes
  let keyBytes = 0
  while (reader.pos < end) {
    const sharedLength = reader.uint32()
    const ownLength = reader.uint32()
    const valueLength = hasValueLengths ? reader.uint32() : 0
    keyBytes += sharedLength
    if (sharedLength > key.length || reader.pos + ownLength + valueLength > end || keyBytes > MAX_BLOCK_BYTES)
      throw new RangeError('An entry does not fit into its block.')
    // Keys are short, so loops copy them faster than views of their two parts would.
    const previousKey = key
    const ownOffset = reader.pos - sharedLength
    key = pooledBytes(sharedLength + ownLength)
    for (let at = 0; at < sharedLength; at += 1) key[at] = previousKey[at] as number
    for (let at = sharedLength; at < key.length; at += 1) key[at] = bytes[ownOffset + at] as number
    reader.pos += ownLength
    visit(key, reader, valueLength, sharedLength)
  }
}

function readPairs<Pair>(bytes: Uint8Array, toPair: (key: Uint8Array, value: Uint8Array) => Pair): readonly Pair[] {
  const pairs: Pair[] = []
  visitEntries(bytes, true, (key, reader, length) => {
    pairs.push(toPair(key, length === 0 ? noBytes : bytes.subarray(reader.pos, (reader.pos += length))))
  })
  return pairs
}

const readNamed = <Value>(bytes: Uint8Array, parse: (value: Uint8Array) => Value): Map<string, Value> =>
  new Map(readPairs(bytes, (key, value) => [new TextDecoder().decode(key), parse(value)]))

/** A block, and a key that is at or after its last one. */
type IndexEntry = Block & { readonly key: Uint8Array }

interface IndexEncoding {
  /** Whether the keys have no sequence numbers. */
  readonly hasUserKeys: boolean
  /** Whether an entry that shares bytes of its key has only the change of the block's size. */
  readonly hasDeltas: boolean
}

function readIndex(bytes: Uint8Array, { hasUserKeys, hasDeltas }: IndexEncoding): readonly IndexEntry[] {
  const entries: IndexEntry[] = []
  visitEntries(bytes, !hasDeltas, (stored, reader, _valueLength, sharedLength) => {
    const key = hasUserKeys ? stored : splitInternalKey(stored).key
    const last = entries.at(-1)
    const start = last === undefined ? 0 : last.end + TRAILER_BYTES
    const isDelta = hasDeltas && sharedLength > 0 && last !== undefined
    const block = isDelta ? { start, end: start + last.end - last.start + Number(reader.sint64()) } : readHandle(reader)
    if (block.start < start || block.end < block.start) throw new RangeError('The blocks are not in order.')
    entries.push({ key, ...block })
  })
  return entries
}

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
