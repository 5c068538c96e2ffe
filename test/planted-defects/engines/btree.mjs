// A copy-on-write B+tree in one file: two meta pages, checked pages, a free list, overflow pages, snapshots by root.
import { crc32 } from 'node:zlib'

const PAGE_BYTES = 4096
const CACHE_BYTES = 8 << 20
/** Changes are written when they reach this size, or when they must be durable. */
const DIRTY_BYTES = 4 << 20
/** Longer values have pages of their own. */
const INLINE_BYTES = 1024
const RESULT_BYTES = 1 << 20
const META_BYTES = 60
const META_MAGIC = 0x42545245
const NODE_HEADER = 8
/** Free pages at the end of the file that are truncated together. */
const FREE_AT_END = 256

const damaged = (path, what) => new Error(`${path} is damaged: ${what}`)
const view = (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
const pagesFor = (bytes) => Math.ceil(bytes / PAGE_BYTES)

// Keys are strings with one character for each byte: the column family, a zero byte, the caller's key.
const prefixOf = (family) => Buffer.from(family).latin1Slice() + '\0'
const keyOf = (family, key) => prefixOf(family) + view(key).latin1Slice()
const endOf = (family) => Buffer.from(family).latin1Slice() + '\x01'

/** The first position whose key is not smaller. */
function lowerBound(keys, key) {
  let low = 0
  let high = keys.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (keys[middle] < key) low = middle + 1
    else high = middle
  }
  return low
}

/** The child that can contain a key. Each key of a branch is a lower bound of its child. */
function childOf(node, key) {
  const at = lowerBound(node.keys, key)
  return at < node.keys.length && node.keys[at] === key ? at : Math.max(0, at - 1)
}

// ---------------------------------------------------------------- free pages

/** Sorted runs of free pages. */
class FreePages {
  /** Each is [first page, number of pages]. */
  runs = []

  add(page, count) {
    const { runs } = this
    let at = 0
    let high = runs.length
    while (at < high) {
      const middle = (at + high) >> 1
      if (runs[middle][0] < page) at = middle + 1
      else high = middle
    }
    const before = runs[at - 1]
    const after = runs[at]
    const joinsBefore = before !== undefined && before[0] + before[1] === page
    const joinsAfter = after !== undefined && page + count === after[0]
    if (joinsBefore && joinsAfter) {
      before[1] += count + after[1]
      runs.splice(at, 1)
    } else if (joinsBefore) before[1] += count
    else if (joinsAfter) {
      after[0] = page
      after[1] += count
    } else runs.splice(at, 0, [page, count])
  }

  /** Returns undefined if no run is long enough. */
  take(count) {
    const at = this.runs.findIndex((run) => run[1] >= count)
    if (at < 0) return undefined
    const run = this.runs[at]
    const page = run[0]
    run[0] += count
    run[1] -= count
    if (run[1] === 0) this.runs.splice(at, 1)
    return page
  }

  /** Removes free pages at the end of the file, and returns the new end. */
  trim(end) {
    const last = this.runs.at(-1)
    if (last === undefined || last[0] + last[1] !== end || last[1] < FREE_AT_END) return end
    this.runs.pop()
    return last[0]
  }
}

// ---------------------------------------------------------------- nodes

/** A value with pages of its own. It has `bytes` until it is written. */
class LongValue {
  bytes
  page
  length
  checksum

  constructor(bytes, page, length, checksum) {
    this.bytes = bytes
    this.page = page
    this.length = length
    this.checksum = checksum
  }
}

const valueBytes = (value) => (value instanceof LongValue ? 12 : 4 + value.length)
const entryBytes = (node, index) => 4 + node.keys[index].length + (node.leaf ? 1 + valueBytes(node.items[index]) : 12)

function nodeBytes(node) {
  let bytes = NODE_HEADER
  for (let index = 0; index < node.keys.length; index++) bytes += entryBytes(node, index)
  return bytes
}

function encodeNode(node) {
  const bytes = Buffer.alloc(pagesFor(node.bytes) * PAGE_BYTES)
  bytes[0] = node.leaf ? 1 : 2
  bytes.writeUInt32LE(node.keys.length, 4)
  let at = NODE_HEADER
  const number = (value) => (at = bytes.writeUInt32LE(value, at))
  for (const [index, key] of node.keys.entries()) {
    number(key.length)
    at += bytes.latin1Write(key, at)
    const item = node.items[index]
    if (node.leaf) {
      const long = item instanceof LongValue
      bytes[at++] = long ? 1 : 0
      if (long) [item.page, item.length, item.checksum].forEach(number)
      else {
        number(item.length)
        at += item.copy(bytes, at)
      }
    } else [item.page, item.pages, item.checksum].forEach(number)
  }
  return bytes
}

function decodeNode(bytes) {
  const node = { leaf: bytes[0] === 1, keys: [], items: [], epoch: 0, bytes: 0 }
  let at = NODE_HEADER
  const number = () => bytes.readUInt32LE((at += 4) - 4)
  for (let left = bytes.readUInt32LE(4); left > 0; left--) {
    const length = number()
    node.keys.push(bytes.latin1Slice(at, (at += length)))
    if (!node.leaf) node.items.push({ node: undefined, page: number(), pages: number(), checksum: number() })
    else if (bytes[at++] === 1) node.items.push(new LongValue(undefined, number(), number(), number()))
    else {
      const length = number()
      node.items.push(bytes.subarray(at, (at += length)))
    }
  }
  node.bytes = at
  return node
}

const newReference = (node) => ({ node, page: 0, pages: 0, checksum: 0 })

class NodeCache {
  #nodes = new Map()
  #bytes = 0

  get(page) {
    const node = this.#nodes.get(page)
    if (node === undefined) return undefined
    this.#nodes.delete(page)
    this.#nodes.set(page, node)
    return node
  }

  add(page, node) {
    this.delete(page)
    if (node.bytes > CACHE_BYTES / 8) return
    this.#nodes.set(page, node)
    this.#bytes += node.bytes
    for (const oldest of this.#nodes.keys()) {
      if (this.#bytes <= CACHE_BYTES) break
      this.delete(oldest)
    }
  }

  delete(page) {
    const node = this.#nodes.get(page)
    if (node === undefined) return
    this.#nodes.delete(page)
    this.#bytes -= node.bytes
  }
}

// ---------------------------------------------------------------- database

class Database {
  root = newReference({ leaf: true, keys: [], items: [], epoch: 0, bytes: NODE_HEADER })
  /** Increases with each batch. A page that was freed in an epoch is still visible to readers of earlier ones. */
  epoch = 0
  /** The number of the last durable commit. */
  commits = 0
  pageCount = 2
  free = new FreePages()
  /** Pages that a reader or the last commit can still need. */
  pending = []
  freeList = { page: 0, pages: 0, length: 0, checksum: 0 }
  cache = new NodeCache()
  readers = new Map()
  #dirtyBytes = 0
  #queue = []
  #writing = false
  #failure = undefined

  constructor(disk, directory) {
    Object.assign(this, { disk, directory, path: `${directory}/tree.db` })
  }

  async open() {
    this.lock = await this.disk.lock(this.directory)
    try {
      if ((await this.disk.status(this.path)) === undefined) {
        const meta = this.#encodeMeta()
        await this.disk.replaceFile(this.path, Buffer.concat([meta, Buffer.alloc(PAGE_BYTES - meta.length), meta]))
      }
      // The file is new, or a crash interrupted its creation.
      await this.disk.syncDirectory(this.directory)
      this.file = await this.disk.open(this.path, { mode: 'open' })
      await this.#recover()
    } catch (error) {
      await this.file?.close()
      await this.lock.release()
      throw error
    }
  }

  async #recover() {
    const metas = []
    for (const slot of [0, 1]) {
      const meta = view(await this.file.read(slot * PAGE_BYTES, META_BYTES))
      if (meta.length < META_BYTES || meta.readUInt32LE(0) !== META_MAGIC) continue
      if (crc32(meta.subarray(0, META_BYTES - 4)) === meta.readUInt32LE(META_BYTES - 4)) metas.push(meta)
    }
    // A crash can damage only the meta page that was being written.
    const meta = metas.sort((left, right) => right.readUIntLE(4, 6) - left.readUIntLE(4, 6))[0]
    if (meta === undefined) throw damaged(this.path, 'no meta page is valid')
    this.commits = meta.readUIntLE(4, 6)
    this.pageCount = meta.readUInt32LE(10)
    const [page, pages, checksum] = [14, 18, 22].map((at) => meta.readUInt32LE(at))
    if (page > 0) this.root = { node: undefined, page, pages, checksum }
    const [listPage, listPages, length, listChecksum] = [26, 30, 34, 38].map((at) => meta.readUInt32LE(at))
    this.freeList = { page: listPage, pages: listPages, length, checksum: listChecksum }
    if (length > 0) {
      const list = await this.#readChecked(listPage, length, listChecksum)
      for (let at = 0; at < length; at += 8) this.free.add(list.readUInt32LE(at), list.readUInt32LE(at + 4))
    }
    // If the last commit failed, its meta page can be readable without being durable.
    await this.#writeMetas()
  }

  /** Writes both meta pages, first the one that is not the newest. */
  async #writeMetas() {
    for (const commit of [this.commits + 1, this.commits]) {
      await this.file.writeDurably((commit % 2) * PAGE_BYTES, this.#encodeMeta())
    }
  }

  #encodeMeta() {
    const meta = Buffer.alloc(META_BYTES)
    meta.writeUInt32LE(META_MAGIC, 0)
    meta.writeUIntLE(this.commits, 4, 6)
    const { root, freeList } = this
    const numbers = [this.pageCount, root.page, root.pages, root.checksum]
    numbers.push(freeList.page, freeList.pages, freeList.length, freeList.checksum)
    for (const [index, value] of numbers.entries()) meta.writeUInt32LE(value, 10 + 4 * index)
    meta.writeUInt32LE(crc32(meta.subarray(0, META_BYTES - 4)), META_BYTES - 4)
    return meta
  }

  async close() {
    try {
      await this.write([], true)
      await this.#writeMetas()
    } finally {
      await this.file.close()
      await this.lock.release()
    }
  }

  // ---- pages

  async #readChecked(page, length, checksum) {
    const bytes = view(await this.file.read(page * PAGE_BYTES, length))
    if (bytes.length !== length || crc32(bytes) !== checksum) throw damaged(this.path, `page ${page}`)
    return bytes
  }

  /** The node, or a promise of it. */
  #load(reference) {
    return reference.node ?? this.cache.get(reference.page) ?? this.#read(reference)
  }

  async #read({ page, pages, checksum }) {
    const node = decodeNode(await this.#readChecked(page, pages * PAGE_BYTES, checksum))
    this.cache.add(page, node)
    return node
  }

  #allocate(count) {
    let page = this.free.take(count)
    if (page === undefined) {
      page = this.pageCount
      this.pageCount += count
    }
    for (let index = 0; index < count; index++) this.cache.delete(page + index)
    return page
  }

  // ---- writing

  write(batch, sync) {
    const operations = batch.map(({ kind, columnFamily, key, value }) => ({
      key: keyOf(columnFamily, key),
      value: kind === 'put' ? Buffer.from(value) : undefined,
    }))
    return new Promise((resolve, reject) => {
      this.#queue.push({ operations, sync, resolve, reject })
      if (!this.#writing) void this.#drain()
    })
  }

  async #drain() {
    this.#writing = true
    while (this.#queue.length > 0) {
      const group = this.#queue.splice(0, 64)
      try {
        if (this.#failure !== undefined) throw this.#failure
        const change = { root: this.root, epoch: this.epoch, freed: [] }
        for (const { operations } of group) {
          change.epoch++
          for (const { key, value } of operations) await this.#apply(change, key, value)
        }
        if (group.some(({ sync }) => sync) || this.#dirtyBytes >= DIRTY_BYTES) await this.#commit(change)
        else this.pending.push(...change.freed)
        this.root = change.root
        this.epoch = change.epoch
        for (const { resolve } of group) resolve()
      } catch (error) {
        // Only the next opening knows what the file contains.
        this.#failure ??= error
        for (const { reject } of group) reject(error)
      }
    }
    this.#writing = false
  }

  async #apply(change, key, value) {
    if (value === undefined) {
      if ((await this.#find(change.root, key)) === undefined) return
      change.root = await this.#delete(change, change.root, key)
      while (!change.root.node.leaf && change.root.node.items.length === 1) {
        const [child] = change.root.node.items
        await this.#own(change, child).then((own) => (change.root = own))
      }
      return
    }
    const item = value.length > INLINE_BYTES ? new LongValue(value, 0, value.length, 0) : value
    this.#dirtyBytes += value.length
    let parts = await this.#put(change, change.root, key, item)
    while (parts.length > 1) {
      const root = {
        leaf: false,
        keys: parts.map(([key]) => key),
        items: parts.map(([, part]) => part),
        epoch: change.epoch,
      }
      root.keys[0] = ''
      root.bytes = nodeBytes(root)
      parts = this.#split(change, newReference(root))
    }
    change.root = parts[0][1]
  }

  #release(change, { page, pages }) {
    if (page > 0) change.freed.push({ page, pages, epoch: change.epoch, commit: this.commits + 1 })
  }

  #releaseValue(change, value) {
    if (value instanceof LongValue) this.#release(change, { page: value.page, pages: pagesFor(value.length) })
  }

  /** A copy of the node that this batch can change. */
  async #own(change, reference) {
    const node = await this.#load(reference)
    if (node.epoch === change.epoch) return reference
    this.#release(change, reference)
    if (reference.page > 0) this.#dirtyBytes += PAGE_BYTES
    return newReference({ ...node, keys: [...node.keys], items: [...node.items], epoch: change.epoch })
  }

  /** Returns what replaces the node: one or several nodes with their first keys. */
  async #put(change, reference, key, item) {
    const own = await this.#own(change, reference)
    const { node } = own
    if (node.leaf) {
      const at = lowerBound(node.keys, key)
      if (node.keys[at] === key) {
        this.#releaseValue(change, node.items[at])
        node.bytes += valueBytes(item) - valueBytes(node.items[at])
        node.items[at] = item
      } else {
        node.keys.splice(at, 0, key)
        node.items.splice(at, 0, item)
        node.bytes += entryBytes(node, at)
      }
    } else {
      const at = childOf(node, key)
      const parts = await this.#put(change, node.items[at], key, item)
      if (parts.length === 1) node.items[at] = parts[0][1]
      else this.#replace(node, at, 1, parts)
    }
    return this.#split(change, own)
  }

  /** Replaces children. The first one keeps its key. */
  #replace(node, at, count, parts) {
    const first = node.keys[at]
    node.keys.splice(at, count, ...parts.map(([key], index) => (index === 0 ? first : key)))
    node.items.splice(at, count, ...parts.map(([, part]) => part))
    node.bytes = nodeBytes(node)
  }

  #split(change, reference) {
    const { node } = reference
    if (node.bytes <= PAGE_BYTES || node.keys.length < 4) return [[node.keys[0], reference]]
    let at = 0
    for (let bytes = NODE_HEADER; bytes < node.bytes / 2; at++) bytes += entryBytes(node, at)
    at = Math.min(Math.max(at, 2), node.keys.length - 2)
    const right = { leaf: node.leaf, keys: node.keys.splice(at), items: node.items.splice(at), epoch: change.epoch }
    right.bytes = nodeBytes(right)
    node.bytes = nodeBytes(node)
    return [...this.#split(change, reference), ...this.#split(change, newReference(right))]
  }

  async #delete(change, reference, key) {
    const own = await this.#own(change, reference)
    const { node } = own
    if (node.leaf) {
      const at = lowerBound(node.keys, key)
      this.#releaseValue(change, node.items[at])
      node.bytes -= entryBytes(node, at)
      node.keys.splice(at, 1)
      node.items.splice(at, 1)
      return own
    }
    const at = childOf(node, key)
    const child = await this.#delete(change, node.items[at], key)
    node.items[at] = child
    const isSmall = child.node.bytes < PAGE_BYTES / 4 || child.node.keys.length < 2
    if (isSmall && node.items.length > 1) await this.#join(change, node, at === 0 ? 0 : at - 1)
    return own
  }

  /** Joins two neighbours. If they do not fit in a page, it distributes their entries again. */
  async #join(change, node, at) {
    const left = await this.#own(change, node.items[at])
    const right = await this.#load(node.items[at + 1])
    const keys = [...right.keys]
    if (!right.leaf) keys[0] = node.keys[at + 1]
    // The batch may have created the right node.
    this.#release(change, node.items[at + 1])
    left.node.keys.push(...keys)
    left.node.items.push(...right.items)
    left.node.bytes = nodeBytes(left.node)
    this.#replace(node, at, 2, this.#split(change, left))
  }

  // ---- commits

  async #commit(change) {
    const { root } = change
    if (root.page > 0 && change.freed.length === 0 && this.#dirtyBytes === 0) return
    const commit = this.commits + 1
    const oldest = Math.min(this.epoch, ...this.readers.values())
    const stillPending = []
    for (const freed of this.pending) {
      if (freed.commit < commit && freed.epoch <= oldest) this.free.add(freed.page, freed.pages)
      else stillPending.push(freed)
    }
    this.pending = [...stillPending, ...change.freed]
    this.pageCount = this.free.trim(this.pageCount)

    const writes = []
    const written = []
    this.#writeNode(root, writes, written)
    if (this.freeList.page > 0) this.pending.push({ ...this.freeList, epoch: 0, commit })
    const list = this.#writeFreeList(writes)
    await this.#writePages(writes)
    await this.file.sync()

    const before = { root: this.root, freeList: this.freeList }
    Object.assign(this, { root, freeList: list, commits: commit })
    try {
      await this.file.writeDurably((commit % 2) * PAGE_BYTES, this.#encodeMeta())
    } catch (error) {
      Object.assign(this, before)
      throw error
    }
    // The other meta page becomes durable before it is overwritten. Until then, damage of one of them loses nothing.
    await this.file.write(((commit + 1) % 2) * PAGE_BYTES, this.#encodeMeta())
    for (const item of written) {
      if (item instanceof LongValue) item.bytes = undefined
      else {
        this.cache.add(item.page, item.node)
        item.node = undefined
      }
    }
    this.#dirtyBytes = 0
    const end = this.pageCount * PAGE_BYTES
    if ((await this.file.size()) >= end + FREE_AT_END * PAGE_BYTES) await this.file.truncate(end)
  }

  /** Children first, because a node contains their pages and checksums. */
  #writeNode(reference, writes, written) {
    if (reference.page > 0) return
    const { node } = reference
    for (const item of node.items) {
      if (!node.leaf) this.#writeNode(item, writes, written)
      else if (item instanceof LongValue && item.page === 0) {
        item.page = this.#allocate(pagesFor(item.length))
        item.checksum = crc32(item.bytes)
        writes.push({ page: item.page, bytes: item.bytes })
        written.push(item)
      }
    }
    const bytes = encodeNode(node)
    reference.pages = bytes.length / PAGE_BYTES
    reference.page = this.#allocate(reference.pages)
    reference.checksum = crc32(bytes)
    writes.push({ page: reference.page, bytes })
    written.push(reference)
  }

  /** After a restart, there are no readers: pending pages are free, too. */
  #writeFreeList(writes) {
    const most = this.free.runs.length + this.pending.length
    if (most === 0) return { page: 0, pages: 0, length: 0, checksum: 0 }
    const pages = pagesFor(most * 8)
    const page = this.#allocate(pages)
    const all = new FreePages()
    all.runs = this.free.runs.map((run) => [...run])
    for (const freed of this.pending) all.add(freed.page, freed.pages)
    const bytes = Buffer.alloc(all.runs.length * 8)
    for (const [index, [first, count]] of all.runs.entries()) {
      bytes.writeUInt32LE(first, index * 8)
      bytes.writeUInt32LE(count, index * 8 + 4)
    }
    writes.push({ page, bytes })
    return { page, pages, length: bytes.length, checksum: crc32(bytes) }
  }

  async #writePages(writes) {
    writes.sort((left, right) => left.page - right.page)
    for (let index = 0; index < writes.length;) {
      const { page } = writes[index]
      const parts = []
      let bytes = 0
      for (; index < writes.length && writes[index].page * PAGE_BYTES === page * PAGE_BYTES + bytes; index++) {
        const part = writes[index].bytes
        const padding = pagesFor(part.length) * PAGE_BYTES - part.length
        parts.push(part)
        if (padding > 0) parts.push(Buffer.alloc(padding))
        bytes += part.length + padding
      }
      await this.file.writeMany(page * PAGE_BYTES, parts)
    }
  }

  // ---- reading

  async #find(root, key) {
    let node = this.#load(root)
    if (node instanceof Promise) node = await node
    while (!node.leaf) {
      node = this.#load(node.items[childOf(node, key)])
      if (node instanceof Promise) node = await node
    }
    const at = lowerBound(node.keys, key)
    return node.keys[at] === key ? node.items[at] : undefined
  }

  async #content(value) {
    if (!(value instanceof LongValue)) return new Uint8Array(value)
    if (value.bytes !== undefined) return new Uint8Array(value.bytes)
    return new Uint8Array(await this.#readChecked(value.page, value.length, value.checksum))
  }

  async #collect(reference, request, page) {
    const node = await this.#load(reference)
    const { from, to, reverse, limit, keysOnly, prefix } = request
    const first = node.leaf ? lowerBound(node.keys, from) : childOf(node, from)
    const last = node.leaf ? lowerBound(node.keys, to) - 1 : childOf(node, to)
    for (let step = 0; step <= last - first; step++) {
      if (page.entries.length >= limit || page.bytes >= RESULT_BYTES) return
      const at = reverse ? last - step : first + step
      if (node.leaf) {
        const key = node.keys[at].slice(prefix)
        const value = keysOnly ? new Uint8Array(0) : await this.#content(node.items[at])
        page.entries.push({ key: new Uint8Array(Buffer.from(key, 'latin1')), value })
        page.bytes += key.length + value.length
      } else await this.#collect(node.items[at], request, page)
    }
  }

  /** Keeps the pages of the current root until it is released. */
  hold() {
    const id = Symbol()
    this.readers.set(id, this.epoch)
    return { root: this.root, release: () => void this.readers.delete(id) }
  }

  async #get(root, key) {
    const value = await this.#find(root, key)
    return value === undefined ? undefined : this.#content(value)
  }

  /** @param hold returns the root to read, and how to release it */
  reads(hold) {
    const read = async (job) => {
      const { root, release } = hold()
      try {
        return await job(root)
      } finally {
        release()
      }
    }
    return {
      get: (family, key) => {
        const internal = keyOf(family, key)
        return read((root) => this.#get(root, internal))
      },
      getMany: (family, keys) => {
        const internal = keys.map((key) => keyOf(family, key))
        return read(async (root) => {
          const values = []
          for (const key of internal) values.push(await this.#get(root, key))
          return values
        })
      },
      scan: ({ columnFamily, start, end, reverse, keysOnly, limit }) => {
        const request = {
          from: start === undefined ? prefixOf(columnFamily) : keyOf(columnFamily, start),
          to: end === undefined ? endOf(columnFamily) : keyOf(columnFamily, end),
          prefix: prefixOf(columnFamily).length,
          reverse,
          keysOnly,
          limit,
        }
        const page = { entries: [], bytes: 0 }
        return read((root) => this.#collect(root, request, page)).then(() => page.entries)
      },
    }
  }
}

export default {
  name: 'btree',
  async open({ directory, disk }) {
    const database = new Database(disk, directory)
    await database.open()
    return {
      capabilities: {
        verifiesReads: true,
        reportsDamagedLog: true,
        persistent: true,
        survivesProcessDeath: false,
        syncWrites: true,
      },
      ...database.reads(() => database.hold()),
      write: (batch, { sync }) => database.write(batch, sync),
      flush: () => database.write([], true),
      snapshot() {
        const { root, release } = database.hold()
        return { ...database.reads(() => ({ root, release: () => undefined })), close: release }
      },
      properties: () => ({
        commits: String(database.commits),
        pages: String(database.pageCount),
        free: String(database.free.runs.reduce((sum, [, count]) => sum + count, 0)),
      }),
      close: () => database.close(),
    }
  },
}
