// A log-structured merge tree: memtable, write-ahead logs, sorted tables in levels, snapshots by sequence number.
import { crc32 } from 'node:zlib'

const MEMTABLE_BYTES = 2 << 20
const BLOCK_BYTES = 4096
const TABLE_BYTES = 2 << 20
const CACHE_BYTES = 8 << 20
const LEVELS = 7
const LEVEL0_TABLES = 4
const LEVEL0_STOP = 12
const LEVEL1_BYTES = 8 << 20
const LEVEL_FACTOR = 8
const PAGE_BYTES = 1 << 20
const BLOOM_BITS = 10
const BLOOM_PROBES = 6
const LOG_MAGIC = 0x4c4f4731
const TABLE_MAGIC = 0x53535432
const TOMBSTONE = 0xffffffff

const damaged = (path, what) => new Error(`${path} is damaged: ${what}`)
const view = (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

// Internal keys are strings with one character for each byte: the column family, a zero byte, the caller's key.
const prefixOf = (family) => Buffer.from(family).latin1Slice() + '\0'
const keyOf = (family, key) => prefixOf(family) + view(key).latin1Slice()
const endOf = (family) => Buffer.from(family).latin1Slice() + '\x01'

/** The first index in [0, length) for which the test holds, or length. */
function firstIndex(length, test) {
  let low = 0
  let high = length
  while (low < high) {
    const middle = (low + high) >> 1
    if (test(middle)) high = middle
    else low = middle + 1
  }
  return low
}

// ---------------------------------------------------------------- operations

function encodeBatch(batch) {
  const parts = []
  let count = 0
  const add = (text) => {
    const bytes = Buffer.alloc(4 + text.length)
    bytes.writeUInt32LE(text.length)
    bytes.latin1Write(text, 4)
    parts.push(bytes)
  }
  for (const operation of batch) {
    const { kind, columnFamily } = operation
    if (kind === 'delete-range') {
      const { start, end } = operation.range
      const from = start === undefined ? prefixOf(columnFamily) : keyOf(columnFamily, start)
      const to = end === undefined ? endOf(columnFamily) : keyOf(columnFamily, end)
      if (from >= to) continue
      parts.push(Buffer.of(3))
      add(from)
      add(to)
    } else {
      parts.push(Buffer.of(kind === 'put' ? 1 : 2))
      add(keyOf(columnFamily, operation.key))
      if (kind === 'put') {
        const length = Buffer.alloc(4)
        length.writeUInt32LE(operation.value.length)
        parts.push(length, operation.value)
      }
    }
    count++
  }
  return { payload: Buffer.concat(parts), count }
}

function applyBatch(memtable, payload, firstSequence) {
  let sequence = firstSequence
  let at = 0
  const next = () => {
    const length = payload.readUInt32LE(at)
    at += 4 + length
    return payload.subarray(at - length, at)
  }
  while (at < payload.length) {
    const kind = payload[at++]
    const key = next().latin1Slice()
    if (kind === 1) memtable.insert(key, sequence, next())
    else if (kind === 2) memtable.insert(key, sequence, null)
    else memtable.insertRange(key, next().latin1Slice(), sequence)
    sequence++
  }
  return sequence - firstSequence
}

// ---------------------------------------------------------------- memtable

const MAX_HEIGHT = 12

/** A skip list in the order of the keys, the newest version of a key first. */
class Memtable {
  head = { next: new Array(MAX_HEIGHT).fill(undefined) }
  ranges = []
  bytes = 0
  #random = 0x2545f491

  /** The last node before this place. */
  before(key, sequence, path) {
    let node = this.head
    for (let level = MAX_HEIGHT - 1; level >= 0; level--) {
      for (;;) {
        const next = node.next[level]
        if (next === undefined || next.key > key || (next.key === key && next.sequence <= sequence)) break
        node = next
      }
      if (path !== undefined) path[level] = node
    }
    return node
  }

  seek(key, sequence) {
    return this.before(key, sequence).next[0]
  }

  insert(key, sequence, value) {
    const path = new Array(MAX_HEIGHT)
    this.before(key, sequence, path)
    let height = 1
    this.#random ^= this.#random << 13
    this.#random ^= this.#random >>> 17
    this.#random ^= this.#random << 5
    for (let bits = this.#random >>> 2; (bits & 3) === 0 && height < MAX_HEIGHT; bits >>>= 2) height++
    const node = { key, sequence, value, next: new Array(height) }
    for (let level = 0; level < height; level++) {
      node.next[level] = path[level].next[level]
      path[level].next[level] = node
    }
    this.bytes += key.length + (value?.length ?? 0) + 64
  }

  insertRange(start, end, sequence) {
    this.ranges.push({ start, end, sequence })
    this.bytes += start.length + end.length + 1024
  }

  get empty() {
    return this.head.next[0] === undefined && this.ranges.length === 0
  }
}

/** Of each key, the newest version that is visible at a sequence number. */
class MemtableCursor {
  constructor(memtable, sequence, reverse) {
    Object.assign(this, { memtable, sequence, reverse, entry: undefined })
  }
  seek(place) {
    if (this.reverse) this.#backward(place)
    else this.#forward(this.memtable.seek(place, Infinity))
  }
  next() {
    const { key, next } = this.entry
    if (this.reverse) this.#backward(key)
    else this.#forward(next[0]?.key === key ? this.memtable.seek(key, -1) : next[0])
  }
  #forward(node) {
    while (node !== undefined && node.sequence > this.sequence) {
      // An older version of this key, or the next key.
      node = this.memtable.seek(node.key, this.sequence)
    }
    this.entry = node
  }
  #backward(key) {
    for (;;) {
      const node = this.memtable.before(key, Infinity)
      if (node === this.memtable.head) return (this.entry = undefined)
      const visible = this.memtable.seek(node.key, this.sequence)
      if (visible?.key === node.key) return (this.entry = visible)
      key = node.key
    }
  }
}

/** All versions, to write a table. */
class MemtableContent {
  constructor(memtable) {
    this.entry = memtable.head.next[0]
  }
  next() {
    this.entry = this.entry.next[0]
  }
}

// ---------------------------------------------------------------- write-ahead log

const LOG_HEADER = 24

class Log {
  constructor(number, file) {
    Object.assign(this, { number, file, length: 0, synced: 0, marked: 0 })
  }

  async append(records) {
    const parts = []
    let length = 0
    for (const { payload, sequence } of records) {
      const header = Buffer.alloc(LOG_HEADER)
      header.writeUInt32LE(LOG_MAGIC, 0)
      header.writeUInt32LE(payload.length, 8)
      header.writeUIntLE(sequence, 12, 6)
      header.writeUIntLE(this.synced, 18, 6)
      header.writeUInt32LE(crc32(payload, crc32(header.subarray(8))), 4)
      parts.push(header, payload)
      length += LOG_HEADER + payload.length
    }
    await this.file.writeMany(this.length, parts)
    this.length += length
  }

  async sync() {
    if (this.synced === this.length) return
    const { length } = this
    await this.file.sync()
    this.synced = length
  }

  /** Also says in the log what is durable, so that later damage is not taken for a crash. */
  async syncAndMark() {
    if (this.marked === this.length) return
    await this.sync()
    await this.append([{ payload: Buffer.alloc(0), sequence: 0 }])
    this.marked = this.length
  }
}

function logRecord(bytes, at) {
  if (at + LOG_HEADER > bytes.length || bytes.readUInt32LE(at) !== LOG_MAGIC) return undefined
  const end = at + LOG_HEADER + bytes.readUInt32LE(at + 8)
  if (end > bytes.length) return undefined
  const payload = bytes.subarray(at + LOG_HEADER, end)
  if (crc32(payload, crc32(bytes.subarray(at + 8, at + LOG_HEADER))) !== bytes.readUInt32LE(at + 4)) return undefined
  return { payload, end, sequence: bytes.readUIntLE(at + 12, 6), synced: bytes.readUIntLE(at + 18, 6) }
}

/** @param length of a log that was closed; otherwise, a crash can have damaged what was not durable */
function* readLog(path, bytes, length) {
  let at = 0
  for (let record; (record = logRecord(bytes, at)) !== undefined; at = record.end) yield record
  if (length !== undefined) {
    if (at !== length) throw damaged(path, `${at} of ${length} bytes are readable`)
    return
  }
  const magic = Buffer.alloc(4)
  magic.writeUInt32LE(LOG_MAGIC)
  for (let later = bytes.indexOf(magic, at); later >= 0; later = bytes.indexOf(magic, later + 1)) {
    if (logRecord(bytes, later)?.synced > at) throw damaged(path, `the record at ${at} was durable`)
  }
}

// ---------------------------------------------------------------- tables

function bloomHashes(key) {
  let hash = 0x811c9dc5
  for (let index = 0; index < key.length; index++) hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193)
  hash ^= hash >>> 15
  return [hash >>> 0, (Math.imul(hash, 0x9e3779b1) | 1) >>> 0]
}

function buildFilter(hashes) {
  const filter = Buffer.alloc(Math.max(8, Math.ceil((hashes.length * BLOOM_BITS) / 8)))
  const bits = filter.length * 8
  for (const [first, step] of hashes) {
    for (let probe = 0; probe < BLOOM_PROBES; probe++) {
      const bit = (first + probe * step) % bits
      filter[bit >> 3] |= 1 << (bit & 7)
    }
  }
  return filter
}

function mayContain(filter, key) {
  const [first, step] = bloomHashes(key)
  const bits = filter.length * 8
  for (let probe = 0; probe < BLOOM_PROBES; probe++) {
    const bit = (first + probe * step) % bits
    if ((filter[bit >> 3] & (1 << (bit & 7))) === 0) return false
  }
  return true
}

const ENTRY_HEADER = 18

class TableWriter {
  entries = 0
  stale = 0
  #parts = []
  #partBytes = 0
  #position = 0
  #block = []
  #blockBytes = 0
  #lastKey = ''
  #index = []
  #hashes = []

  constructor(disk, path, number, file) {
    Object.assign(this, { disk, path, number, file, firstKey: undefined })
  }

  get bytes() {
    return this.#position + this.#blockBytes
  }

  async add({ key, sequence, value }) {
    const again = key === this.#lastKey && this.entries > 0
    if (this.#blockBytes >= BLOCK_BYTES) await this.#endBlock()
    let shared = 0
    if (this.#block.length > 0) {
      const most = Math.min(key.length, this.#lastKey.length)
      while (shared < most && key.charCodeAt(shared) === this.#lastKey.charCodeAt(shared)) shared++
    }
    const head = Buffer.alloc(ENTRY_HEADER + key.length - shared)
    head.writeUInt32LE(shared, 0)
    head.writeUInt32LE(key.length - shared, 4)
    head.writeUInt32LE(value === null ? TOMBSTONE : value.length, 8)
    head.writeUIntLE(sequence, 12, 6)
    head.latin1Write(key.slice(shared), ENTRY_HEADER)
    this.#block.push(head)
    if (value !== null) this.#block.push(value)
    this.#blockBytes += head.length + (value?.length ?? 0)
    this.firstKey ??= key
    if (!again) this.#hashes.push(bloomHashes(key))
    if (again || value === null) this.stale++
    this.#lastKey = key
    this.entries++
  }

  async #endBlock() {
    const block = Buffer.concat(this.#block)
    const checksum = Buffer.alloc(4)
    checksum.writeUInt32LE(crc32(block))
    this.#index.push([this.#lastKey, this.#position, block.length])
    this.#parts.push(block, checksum)
    this.#position += block.length + 4
    this.#partBytes += block.length + 4
    this.#block = []
    this.#blockBytes = 0
    if (this.#partBytes >= 256 * 1024) await this.#write()
  }

  async #write() {
    const parts = this.#parts
    const position = this.#position - this.#partBytes
    this.#parts = []
    this.#partBytes = 0
    await this.file.writeMany(position, parts)
  }

  /** Returns what the manifest says of the table. */
  async finish(ranges) {
    if (this.#block.length > 0) await this.#endBlock()
    if (this.#parts.length > 0) await this.#write()
    const index = Buffer.from(JSON.stringify({ blocks: this.#index, ranges }))
    const filter = buildFilter(this.#hashes)
    const footer = Buffer.alloc(24)
    footer.writeUIntLE(this.#position, 0, 6)
    footer.writeUInt32LE(index.length, 6)
    footer.writeUInt32LE(filter.length, 10)
    footer.writeUInt32LE(crc32(footer.subarray(0, 14), crc32(filter, crc32(index))), 14)
    footer.writeUInt32LE(TABLE_MAGIC, 18)
    await this.file.writeMany(this.#position, [index, filter, footer])
    await this.file.sync()
    await this.file.close()
    let smallest = this.firstKey
    let limit = this.entries > 0 ? this.#lastKey + '\0' : ''
    for (const { start, end } of ranges) {
      if (smallest === undefined || start < smallest) smallest = start
      if (end > limit) limit = end
    }
    const size = this.#position + index.length + filter.length + footer.length
    return { number: this.number, size, smallest, limit, stale: this.stale + ranges.length }
  }

  async abandon() {
    await this.file.close().catch(() => undefined)
    await this.disk.remove(this.path).catch(() => undefined)
  }
}

class BlockCache {
  #blocks = new Map()
  #bytes = 0

  get(name) {
    const block = this.#blocks.get(name)
    if (block === undefined) return undefined
    this.#blocks.delete(name)
    this.#blocks.set(name, block)
    return block.entries
  }

  add(name, entries, bytes) {
    if (bytes > CACHE_BYTES / 8 || this.#blocks.has(name)) return
    this.#blocks.set(name, { entries, bytes })
    this.#bytes += bytes
    for (const [oldest, block] of this.#blocks) {
      if (this.#bytes <= CACHE_BYTES) break
      this.#blocks.delete(oldest)
      this.#bytes -= block.bytes
    }
  }
}

class Table {
  references = 0

  static async open(disk, path, about, cache) {
    const file = await disk.open(path, { mode: 'open' })
    try {
      const size = await file.size()
      if (size !== about.size) throw damaged(path, `it has ${size} instead of ${about.size} bytes`)
      const footer = view(await file.read(size - 24, 24))
      if (footer.length !== 24 || footer.readUInt32LE(18) !== TABLE_MAGIC) throw damaged(path, 'no footer')
      const position = footer.readUIntLE(0, 6)
      const rest = view(await file.read(position, size - 24 - position))
      const indexLength = footer.readUInt32LE(6)
      if (rest.length !== indexLength + footer.readUInt32LE(10)) throw damaged(path, 'a wrong footer')
      if (crc32(footer.subarray(0, 14), crc32(rest)) !== footer.readUInt32LE(14)) throw damaged(path, 'a wrong index')
      const { blocks, ranges } = JSON.parse(rest.subarray(0, indexLength).toString())
      return Object.assign(new Table(), about, {
        file,
        path,
        cache,
        blocks,
        ranges,
        filter: rest.subarray(indexLength),
      })
    } catch (error) {
      await file.close()
      throw error
    }
  }

  /** The entries of a block, or a promise of them. */
  block(index) {
    return this.cache.get(`${this.number}/${index}`) ?? this.#read(index)
  }

  async #read(index) {
    const [, position, length] = this.blocks[index]
    const bytes = view(await this.file.read(position, length + 4))
    if (bytes.length !== length + 4 || crc32(bytes.subarray(0, length)) !== bytes.readUInt32LE(length)) {
      throw damaged(this.path, `the block at ${position}`)
    }
    const entries = []
    let key = ''
    for (let at = 0; at < length;) {
      const rest = bytes.readUInt32LE(at + 4)
      const valueLength = bytes.readUInt32LE(at + 8)
      const sequence = bytes.readUIntLE(at + 12, 6)
      key = key.slice(0, bytes.readUInt32LE(at)) + bytes.latin1Slice(at + ENTRY_HEADER, at + ENTRY_HEADER + rest)
      at += ENTRY_HEADER + rest
      const value = valueLength === TOMBSTONE ? null : bytes.subarray(at, at + valueLength)
      at += value?.length ?? 0
      entries.push({ key, sequence, value })
    }
    this.cache.add(`${this.number}/${index}`, entries, length + entries.length * 100)
    return entries
  }

  blockOf(key) {
    return firstIndex(this.blocks.length, (index) => this.blocks[index][0] >= key)
  }

  /** The newest version that is visible at a sequence number. */
  async get(key, sequence) {
    if (!mayContain(this.filter, key)) return undefined
    // The versions of a key can continue in the next block.
    for (let block = this.blockOf(key); block < this.blocks.length; block++) {
      const entries = await this.block(block)
      const at = firstIndex(entries.length, (index) => {
        const entry = entries[index]
        return entry.key > key || (entry.key === key && entry.sequence <= sequence)
      })
      if (at < entries.length) return entries[at].key === key ? entries[at] : undefined
    }
    return undefined
  }
}

/** All versions in tables that do not overlap. */
class TablesCursor {
  entry = undefined
  #table = 0
  #block = 0
  #entries = []
  #at = 0

  constructor(tables, reverse) {
    Object.assign(this, { tables, reverse })
  }

  /** Forward, to the first entry from this key on; in reverse, to the last one before it. */
  async seek(key) {
    const { tables, reverse } = this
    if (reverse) this.#table = firstIndex(tables.length, (index) => tables[index].smallest >= key) - 1
    else this.#table = firstIndex(tables.length, (index) => tables[index].limit > key)
    const table = tables[this.#table]
    if (table === undefined) return
    this.#block = table.blockOf(key)
    if (reverse && this.#block === table.blocks.length) this.#block--
    if (table.blocks[this.#block] !== undefined) {
      this.#entries = await table.block(this.#block)
      const first = firstIndex(this.#entries.length, (index) => this.#entries[index].key >= key)
      this.#at = reverse ? first - 1 : first
      this.entry = this.#entries[this.#at]
    }
    if (this.entry === undefined) await this.#nextBlock()
  }

  /** Returns a promise if it must read a block. */
  next() {
    this.#at += this.reverse ? -1 : 1
    this.entry = this.#entries[this.#at]
    return this.entry === undefined ? this.#nextBlock() : undefined
  }

  async #nextBlock() {
    const step = this.reverse ? -1 : 1
    this.#block += step
    while (this.tables[this.#table]?.blocks[this.#block] === undefined) {
      this.#table += step
      const table = this.tables[this.#table]
      if (table === undefined) return
      this.#block = this.reverse ? table.blocks.length - 1 : 0
    }
    this.#entries = await this.tables[this.#table].block(this.#block)
    this.#at = this.reverse ? this.#entries.length - 1 : 0
    this.entry = this.#entries[this.#at]
  }
}

/** All versions of the next key, the newest first. */
async function nextKey(cursors, reverse) {
  let key
  for (const { entry } of cursors) {
    if (entry !== undefined && (key === undefined || (reverse ? entry.key > key : entry.key < key))) key = entry.key
  }
  if (key === undefined) return undefined
  const versions = []
  for (const cursor of cursors) {
    while (cursor.entry?.key === key) {
      versions.push(cursor.entry)
      const loading = cursor.next()
      if (loading !== undefined) await loading
    }
  }
  if (versions.length > 1) versions.sort((left, right) => right.sequence - left.sequence)
  return versions
}

// ---------------------------------------------------------------- database

class Database {
  memtable = new Memtable()
  /** Full, and being written to a table. */
  full = undefined
  sequence = 0
  snapshots = new Map()
  levels = { tables: Array.from({ length: LEVELS }, () => []), readers: 0 }
  logs = []
  nextNumber = 1
  cache = new BlockCache()
  pointers = new Array(LEVELS).fill('')
  #queue = []
  #writing = false
  #failure = undefined
  #logFailure = undefined
  #manifest = Promise.resolve()
  #jobs = Promise.resolve()
  #background = undefined
  #closing = false

  constructor(disk, directory) {
    Object.assign(this, { disk, directory })
  }

  path(number, kind) {
    return `${this.directory}/${String(number).padStart(6, '0')}.${kind}`
  }

  // ---- opening and closing

  async open() {
    this.lock = await this.disk.lock(this.directory)
    try {
      await this.#recover()
    } catch (error) {
      await this.#release()
      throw error
    }
  }

  async #recover() {
    const { disk, directory } = this
    const path = `${directory}/MANIFEST`
    const names = (await disk.list(directory)).map(({ name }) => name).filter((name) => /^\d+\.(log|table)$/.test(name))
    if ((await disk.status(path)) === undefined) {
      if (names.length > 0) throw damaged(path, 'it is missing')
      await this.#edit(() => undefined)
    }
    const bytes = view(await disk.readFile(path))
    if (bytes.length < 4 || crc32(bytes.subarray(4)) !== bytes.readUInt32LE(0)) throw damaged(path, 'a wrong checksum')
    const saved = JSON.parse(bytes.subarray(4).toString())
    this.nextNumber = saved.nextNumber
    this.sequence = saved.sequence
    const used = new Set()
    for (const [level, tables] of saved.levels.entries()) {
      for (const about of tables) {
        const path = this.path(about.number, 'table')
        if ((await disk.status(path)) === undefined) throw damaged(path, 'it is missing')
        const table = await Table.open(disk, path, about, this.cache)
        table.references = 1
        this.levels.tables[level].push(table)
        used.add(`${path}`)
      }
    }
    for (const { number } of saved.logs) used.add(this.path(number, 'log'))
    // A crash can leave a table that was not finished. Its number is used again.
    for (const name of names) if (!used.has(`${directory}/${name}`)) await disk.remove(`${directory}/${name}`)
    const tables = []
    for (const { number, length } of saved.logs) {
      const path = this.path(number, 'log')
      if ((await disk.status(path)) === undefined) throw damaged(path, 'it is missing')
      for (const { payload, sequence } of readLog(path, view(await disk.readFile(path)), length)) {
        this.sequence = Math.max(this.sequence, sequence - 1 + applyBatch(this.memtable, payload, sequence))
        if (this.memtable.bytes < MEMTABLE_BYTES) continue
        tables.unshift(...(await this.#writeMemtable(this.memtable)))
        this.memtable = new Memtable()
      }
    }
    if (!this.memtable.empty) tables.unshift(...(await this.#writeMemtable(this.memtable)))
    this.memtable = new Memtable()
    const log = await this.#createLog()
    const before = await this.#edit(() => {
      this.logs = [log]
      return this.#install(0, [], 0, tables)
    })
    await this.#retire(before)
    for (const { number } of saved.logs) await disk.remove(this.path(number, 'log'))
    this.#schedule()
  }

  async close() {
    this.#closing = true
    await this.#background
    await this.#jobs
    try {
      if (this.#logFailure !== undefined) throw this.#logFailure
      await this.logs.at(-1).sync()
      await this.#edit(() => (this.logs.at(-1).final = this.logs.at(-1).length))
    } finally {
      await this.#release()
    }
  }

  async #release() {
    for (const { file } of this.logs) await file.close().catch(() => undefined)
    for (const table of this.levels.tables.flat()) await table.file.close().catch(() => undefined)
    await this.lock.release()
  }

  // ---- manifest

  /** Changes the tables and logs, and saves them. Edits run one after another. */
  #edit(change) {
    const edit = this.#manifest.then(async () => {
      const obsolete = change()
      const saved = {
        nextNumber: this.nextNumber,
        sequence: this.sequence,
        logs: this.logs.map(({ number, final }) => ({ number, length: final })),
        levels: this.levels.tables.map((tables) =>
          tables.map(({ number, size, smallest, limit, stale }) => ({ number, size, smallest, limit, stale })),
        ),
      }
      const content = Buffer.from(JSON.stringify(saved))
      const checksum = Buffer.alloc(4)
      checksum.writeUInt32LE(crc32(content))
      await this.disk.replaceFile(`${this.directory}/MANIFEST`, Buffer.concat([checksum, content]))
      return obsolete
    })
    this.#manifest = edit.catch((error) => {
      this.#failure ??= error
    })
    return edit
  }

  /** Replaces tables. Returns the old state, which is released after the manifest is saved. */
  #install(level, removed, target, added) {
    const before = this.levels
    const tables = before.tables.map((old) => old.filter((table) => !removed.includes(table)))
    if (target === 0) tables[0] = [...added, ...tables[0]]
    else tables[target] = [...tables[target], ...added].sort((left, right) => (left.smallest < right.smallest ? -1 : 1))
    for (const table of tables.flat()) table.references++
    this.levels = { tables, readers: 0 }
    return before
  }

  /** The manifest does not name this state any more. */
  #retire(levels) {
    levels.retired = true
    return this.#releaseLevels(levels)
  }

  async #releaseLevels(levels) {
    if (!levels.retired || levels.readers > 0 || levels.released) return
    levels.released = true
    for (const table of levels.tables.flat()) {
      if (--table.references > 0) continue
      await table.file.close()
      await this.disk.remove(table.path)
    }
  }

  async #createLog() {
    const number = this.nextNumber++
    const file = await this.disk.open(this.path(number, 'log'), { mode: 'create' })
    await this.disk.syncDirectory(this.directory)
    return new Log(number, file)
  }

  // ---- writing

  /** @param rotate starts a new memtable before */
  write(batch, sync, rotate = false) {
    const { payload, count } = encodeBatch(batch)
    return new Promise((resolve, reject) => {
      this.#queue.push({ payload, count, sync, rotate, resolve, reject })
      if (!this.#writing) void this.#drain()
    })
  }

  async #drain() {
    this.#writing = true
    while (this.#queue.length > 0) {
      const group = this.#queue.splice(0, 256)
      try {
        if (this.#failure !== undefined) throw this.#failure
        const rotate = group.some((write) => write.rotate) && !this.memtable.empty
        if (rotate || this.memtable.bytes >= MEMTABLE_BYTES) await this.#makeRoom()
        const log = this.logs.at(-1)
        let { sequence } = this
        for (const write of group) {
          write.sequence = sequence + 1
          sequence += write.count
        }
        try {
          const records = group.filter(({ count }) => count > 0)
          if (records.length > 0) await log.append(records)
          if (group.some(({ sync }) => sync)) await log.syncAndMark()
        } catch (error) {
          this.#logFailure ??= error
          throw error
        }
        for (const write of group) applyBatch(this.memtable, write.payload, write.sequence)
        this.sequence = sequence
        for (const { resolve } of group) resolve()
      } catch (error) {
        this.#failure ??= error
        for (const { reject } of group) reject(error)
      }
    }
    this.#writing = false
  }

  async #makeRoom() {
    while (this.full !== undefined || this.levels.tables[0].length >= LEVEL0_STOP) {
      this.#schedule()
      await this.#background
      if (this.#failure !== undefined) throw this.#failure
    }
    // Later logs must not survive a crash without this one.
    const last = this.logs.at(-1)
    try {
      await last.sync()
    } catch (error) {
      this.#logFailure ??= error
      throw error
    }
    const log = await this.#createLog()
    await this.#edit(() => {
      last.final = last.length
      this.logs = [...this.logs, log]
    })
    this.full = this.memtable
    this.memtable = new Memtable()
    this.#schedule()
  }

  // ---- work in the background

  #schedule() {
    this.#background ??= this.#work()
      .catch((error) => {
        this.#failure ??= error
      })
      .finally(() => (this.#background = undefined))
  }

  async #work() {
    for (;;) {
      if (this.#failure !== undefined || this.#closing) return
      const worked = await this.#exclusively(async () => {
        if (this.full !== undefined) return this.#flushFull()
        const { level, inputs } = this.#pick()
        if (inputs.length > 0) await this.#merge(level, inputs, level + 1)
        return inputs.length > 0
      })
      if (!worked) return
    }
  }

  #exclusively(job) {
    const result = this.#jobs.then(job)
    this.#jobs = result.catch(() => undefined)
    return result
  }

  async #flushFull() {
    const tables = await this.#writeMemtable(this.full)
    const [log, ...rest] = this.logs
    const before = await this.#edit(() => {
      this.logs = this.logs.slice(1)
      return this.#install(0, [], 0, tables)
    })
    this.full = undefined
    await log.file.close()
    await this.disk.remove(this.path(log.number, 'log'))
    await this.#retire(before)
    return rest.length > 0
  }

  #writeMemtable(memtable) {
    return this.#writeTables([new MemtableContent(memtable)], memtable.ranges, () => false, Infinity)
  }

  #pick() {
    const { tables } = this.levels
    let best = { score: 1, level: 0, inputs: [] }
    for (let level = 0, limit = LEVEL1_BYTES / LEVEL_FACTOR; level < LEVELS - 1; level++, limit *= LEVEL_FACTOR) {
      const bytes = tables[level].reduce((sum, { size }) => sum + size, 0)
      const score = level === 0 ? tables[0].length / LEVEL0_TABLES : bytes / limit
      if (score < best.score || tables[level].length === 0) continue
      const next = tables[level].find(({ smallest }) => smallest > this.pointers[level]) ?? tables[level][0]
      best = { score, level, inputs: level === 0 ? tables[0] : [next] }
    }
    if (best.level > 0 && best.inputs.length > 0) this.pointers[best.level] = best.inputs[0].smallest
    return best
  }

  /** Merges tables of one level into the next one, or rewrites them in their level. */
  async #merge(level, inputs, target) {
    const { tables } = this.levels
    const overlapping = (start, limit) => (table) => table.smallest < limit && table.limit > start
    const start = inputs.reduce((least, { smallest }) => (smallest < least ? smallest : least), inputs[0].smallest)
    const limit = inputs.reduce((most, table) => (table.limit > most ? table.limit : most), '')
    const below = target === level ? [] : tables[target].filter(overlapping(start, limit))
    let outputs = inputs
    if (level === 0 || target === level || below.length > 0) {
      const sources = level === 0 ? inputs.map((table) => [table]) : [inputs]
      const cursors = [...sources, below].map((tables) => new TablesCursor(tables, false))
      for (const cursor of cursors) await cursor.seek('')
      const ranges = [...inputs, ...below].flatMap((table) => table.ranges)
      const deeper = tables.slice(target + 1).flat()
      const isLowest = (from, to) => !deeper.some(overlapping(from, to))
      outputs = await this.#writeTables(cursors, ranges, isLowest, TABLE_BYTES)
    }
    const before = await this.#edit(() => this.#install(level, [...inputs, ...below], target, outputs))
    await this.#retire(before)
  }

  async #writeTables(cursors, ranges, isLowest, tableBytes) {
    const snapshots = [...this.snapshots.values()].sort((left, right) => left - right)
    // Versions in the same stripe are seen by the same snapshots: only the newest one matters.
    const stripeOf = (sequence) => firstIndex(snapshots.length, (index) => snapshots[index] >= sequence)
    const outputs = []
    let writer
    let lower = ''
    const create = async () => {
      const number = this.nextNumber++
      const path = this.path(number, 'table')
      writer = new TableWriter(this.disk, path, number, await this.disk.open(path, { mode: 'create' }))
    }
    const finish = async (upper) => {
      const kept = []
      for (const { start, end, sequence } of ranges) {
        const from = start > lower ? start : lower
        const to = upper === undefined || end < upper ? end : upper
        if (from >= to || (stripeOf(sequence) === 0 && isLowest(from, to))) continue
        kept.push({ start: from, end: to, sequence })
      }
      lower = upper
      if (writer === undefined && kept.length === 0) return
      if (writer === undefined) await create()
      const about = await writer.finish(kept)
      outputs.push(await Table.open(this.disk, writer.path, about, this.cache))
      writer = undefined
    }
    try {
      for (let versions; (versions = await nextKey(cursors, false)) !== undefined;) {
        const { key } = versions[0]
        if (writer !== undefined && writer.bytes >= tableBytes) await finish(key)
        const covering = ranges.filter(({ start, end }) => start <= key && key < end)
        let newer = -1
        for (const entry of versions) {
          const stripe = stripeOf(entry.sequence)
          if (stripe === newer) continue
          newer = stripe
          if (covering.some(({ sequence }) => sequence > entry.sequence && stripeOf(sequence) === stripe)) continue
          if (entry.value === null && stripe === 0 && isLowest(key, key + '\0')) continue
          if (writer === undefined) await create()
          await writer.add(entry)
        }
      }
      await finish(undefined)
      await this.disk.syncDirectory(this.directory)
      return outputs
    } catch (error) {
      await writer?.abandon()
      for (const { file, path } of outputs) {
        await file.close().catch(() => undefined)
        await this.disk.remove(path).catch(() => undefined)
      }
      throw error
    }
  }

  async compact(start, end) {
    await this.write([], false, true)
    while (this.full !== undefined) {
      this.#schedule()
      await this.#background
      if (this.#failure !== undefined) throw this.#failure
    }
    await this.#exclusively(async () => {
      for (let level = 0; level < LEVELS - 1; level++) {
        const { tables } = this.levels
        const inputs = tables[level].filter(({ smallest, limit }) => smallest < end && limit > start)
        if (inputs.length === 0) continue
        const isDeepest = level > 0 && tables.slice(level + 1).every((deeper) => deeper.length === 0)
        if (!isDeepest) await this.#merge(level, level === 0 ? tables[0] : inputs, level + 1)
        else if (inputs.some(({ stale }) => stale > 0)) await this.#merge(level, inputs, level)
        if (isDeepest) return
      }
    })
  }

  // ---- reading

  /** Runs a read on the state of this moment. */
  async read(job) {
    const { levels } = this
    const state = { sequence: this.sequence, memtables: [this.memtable], levels: levels.tables }
    if (this.full !== undefined) state.memtables.push(this.full)
    levels.readers++
    try {
      return await job(state)
    } finally {
      levels.readers--
      await this.#releaseLevels(levels)
    }
  }

  async get({ memtables, levels }, key, sequence) {
    let covered = -1
    const cover = (ranges) => {
      for (const range of ranges) {
        if (range.sequence <= sequence && range.sequence > covered && range.start <= key && key < range.end) {
          covered = range.sequence
        }
      }
    }
    const valueOf = (entry) =>
      entry.value === null || entry.sequence < covered ? undefined : new Uint8Array(entry.value)
    for (const memtable of memtables) {
      cover(memtable.ranges)
      const entry = memtable.seek(key, sequence)
      if (entry?.key === key) return valueOf(entry)
      if (covered >= 0) return undefined
    }
    for (const [level, tables] of levels.entries()) {
      const first = level === 0 ? 0 : firstIndex(tables.length, (index) => tables[index].limit > key)
      for (const table of level === 0 ? tables : tables.slice(first, first + 1)) {
        if (key < table.smallest || key >= table.limit) continue
        cover(table.ranges)
        const entry = await table.get(key, sequence)
        if (entry !== undefined) return valueOf(entry)
        if (covered >= 0) return undefined
      }
    }
    return undefined
  }

  async scan({ memtables, levels }, { columnFamily, start, end, reverse, keysOnly, limit }, sequence) {
    const from = start === undefined ? prefixOf(columnFamily) : keyOf(columnFamily, start)
    const to = end === undefined ? endOf(columnFamily) : keyOf(columnFamily, end)
    const prefix = prefixOf(columnFamily).length
    const near = (table) => table.smallest < to && table.limit > from
    const sources = [...levels[0].map((table) => [table]), ...levels.slice(1)].map((tables) => tables.filter(near))
    const cursors = [
      ...memtables.map((memtable) => new MemtableCursor(memtable, sequence, reverse)),
      ...sources.filter((tables) => tables.length > 0).map((tables) => new TablesCursor(tables, reverse)),
    ]
    for (const cursor of cursors) await cursor.seek(reverse ? to : from)
    const ranges = [...memtables, ...sources.flat()]
      .flatMap((source) => source.ranges)
      .filter((range) => range.sequence <= sequence && range.start < to && range.end > from)
    const found = []
    let bytes = 0
    while (found.length < limit && bytes < PAGE_BYTES) {
      const versions = await nextKey(cursors, reverse)
      if (versions === undefined) break
      const { key } = versions[0]
      if (reverse ? key < from : key >= to) break
      const entry = versions.find((version) => version.sequence <= sequence)
      if (entry === undefined || entry.value === null) continue
      if (ranges.some((range) => range.sequence > entry.sequence && range.start <= key && key < range.end)) continue
      const value = new Uint8Array(keysOnly ? 0 : entry.value)
      found.push({ key: new Uint8Array(Buffer.from(key.slice(prefix), 'latin1')), value })
      bytes += key.length + value.length
    }
    return found
  }

  reads(sequenceOf) {
    return {
      get: (family, key) => {
        const internal = keyOf(family, key)
        return this.read((state) => this.get(state, internal, sequenceOf(state)))
      },
      getMany: (family, keys) => {
        const internal = keys.map((key) => keyOf(family, key))
        return this.read(async (state) => {
          const values = []
          for (const key of internal) values.push(await this.get(state, key, sequenceOf(state)))
          return values
        })
      },
      scan: (request) => this.read((state) => this.scan(state, request, sequenceOf(state))),
    }
  }

  snapshot() {
    const { sequence } = this
    const id = Symbol()
    this.snapshots.set(id, sequence)
    return { ...this.reads(() => sequence), close: () => void this.snapshots.delete(id) }
  }
}

export default {
  name: 'lsm',
  async open({ directory, disk }) {
    const database = new Database(disk, directory)
    await database.open()
    return {
      capabilities: {
        verifiesReads: true,
        reportsDamagedLog: true,
        persistent: true,
        survivesProcessDeath: true,
        syncWrites: true,
        nativeDeleteRange: true,
      },
      ...database.reads(({ sequence }) => sequence),
      write: (batch, { sync }) => database.write(batch, sync),
      flush: () => database.write([], true),
      snapshot: () => database.snapshot(),
      compact: (family, start, end) =>
        database.compact(
          start === undefined ? prefixOf(family) : keyOf(family, start),
          end === undefined ? endOf(family) : keyOf(family, end),
        ),
      properties: () => ({
        sequence: String(database.sequence),
        tables: database.levels.tables.map((tables) => tables.length).join(' '),
      }),
      close: () => database.close(),
    }
  },
}
