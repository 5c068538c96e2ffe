// An append-only log of several files with a directory of all keys in memory, hint files for a fast start, and merges.
import { crc32 } from 'node:zlib'

const FILE_BYTES = 4 << 20
/** Written operations between two looks at whether a merge pays off. */
const MERGE_WRITES = 10_000
/** Merges if at least this share of the closed files is garbage. */
const MERGE_GARBAGE = 0.5
const MERGE_FRAME_BYTES = 256 * 1024
const RESULT_BYTES = 1 << 20
const CHUNK_KEYS = 512
const FRAME_MAGIC = 0x484c4f47
const FRAME_HEADER = 24

const damaged = (path, what) => new Error(`${path} is damaged: ${what}`)
const view = (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

// Keys are strings with one character for each byte: the column family, a zero byte, the caller's key.
const prefixOf = (family) => Buffer.from(family).latin1Slice() + '\0'
const keyOf = (family, key) => prefixOf(family) + view(key).latin1Slice()
const endOf = (family) => Buffer.from(family).latin1Slice() + '\x01'

// ---------------------------------------------------------------- directory of keys

/** A sorted map: chunks of sorted keys with the places of their values. */
class KeyDirectory {
  size = 0
  #chunks = [{ keys: [], places: [] }]

  /** The last chunk that starts at or before the key. */
  #chunkOf(key) {
    let low = 0
    let high = this.#chunks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (this.#chunks[middle].keys[0] <= key) low = middle
      else high = middle - 1
    }
    return low
  }

  #position({ keys }, key) {
    let low = 0
    let high = keys.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (keys[middle] < key) low = middle + 1
      else high = middle
    }
    return low
  }

  get(key) {
    const chunk = this.#chunks[this.#chunkOf(key)]
    const at = this.#position(chunk, key)
    return chunk.keys[at] === key ? chunk.places[at] : undefined
  }

  /** Returns the old place. */
  set(key, place) {
    const index = this.#chunkOf(key)
    const chunk = this.#chunks[index]
    const at = this.#position(chunk, key)
    if (chunk.keys[at] === key) {
      const old = chunk.places[at]
      chunk.places[at] = place
      return old
    }
    chunk.keys.splice(at, 0, key)
    chunk.places.splice(at, 0, place)
    this.size++
    if (chunk.keys.length > CHUNK_KEYS) {
      const half = chunk.keys.length >> 1
      this.#chunks.splice(index + 1, 0, { keys: chunk.keys.splice(half), places: chunk.places.splice(half) })
    }
    return undefined
  }

  delete(key) {
    const index = this.#chunkOf(key)
    const chunk = this.#chunks[index]
    const at = this.#position(chunk, key)
    if (chunk.keys[at] !== key) return undefined
    const [old] = chunk.places.splice(at, 1)
    chunk.keys.splice(at, 1)
    this.size--
    if (chunk.keys.length === 0 && this.#chunks.length > 1) this.#chunks.splice(index, 1)
    return old
  }

  /** The entries of a range in either direction. Do not change the directory meanwhile. */
  *entries(from, to, reverse) {
    const step = reverse ? -1 : 1
    let index = this.#chunkOf(reverse ? to : from)
    let at = this.#position(this.#chunks[index], reverse ? to : from) - (reverse ? 1 : 0)
    for (; index >= 0 && index < this.#chunks.length; index += step) {
      const { keys, places } = this.#chunks[index]
      for (; at >= 0 && at < keys.length; at += step) {
        const key = keys[at]
        if (reverse ? key < from : key >= to) return
        yield [key, places[at]]
      }
      at = reverse ? (this.#chunks[index - 1]?.keys.length ?? 0) - 1 : 0
    }
  }
}

// ---------------------------------------------------------------- frames
//
// A frame is one batch: magic, checksum, length, number of operations, durable length of the file before it, operations.
// An operation is: kind, length of the key, length and checksum of the value, key, value.

const OPERATION_HEADER = 13

function encodeFrame(operations, synced) {
  const parts = [Buffer.alloc(FRAME_HEADER)]
  const places = []
  let length = 0
  for (const { key, value } of operations) {
    const head = Buffer.alloc(OPERATION_HEADER + key.length)
    head[0] = value === undefined ? 2 : 1
    head.writeUInt32LE(key.length, 1)
    head.writeUInt32LE(value?.length ?? 0, 5)
    head.writeUInt32LE(value === undefined ? 0 : crc32(value), 9)
    head.latin1Write(key, OPERATION_HEADER)
    parts.push(head)
    length += head.length
    places.push({ offset: FRAME_HEADER + length, length: value?.length ?? 0, checksum: head.readUInt32LE(9) })
    if (value === undefined || value.length === 0) continue
    parts.push(value)
    length += value.length
  }
  const [header] = parts
  header.writeUInt32LE(FRAME_MAGIC, 0)
  header.writeUInt32LE(length, 8)
  header.writeUInt32LE(operations.length, 12)
  header.writeUIntLE(synced, 16, 6)
  let checksum = crc32(header.subarray(8))
  for (const part of parts.slice(1)) checksum = crc32(part, checksum)
  header.writeUInt32LE(checksum, 4)
  return { parts, places, length: FRAME_HEADER + length }
}

function frameAt(bytes, at) {
  if (at + FRAME_HEADER > bytes.length || bytes.readUInt32LE(at) !== FRAME_MAGIC) return undefined
  const end = at + FRAME_HEADER + bytes.readUInt32LE(at + 8)
  if (end > bytes.length || crc32(bytes.subarray(at + 8, end)) !== bytes.readUInt32LE(at + 4)) return undefined
  return { start: at + FRAME_HEADER, end, count: bytes.readUInt32LE(at + 12), synced: bytes.readUIntLE(at + 16, 6) }
}

/** The operations of a file, without values. Returns the length of what is readable. */
function* readFrames(bytes) {
  let at = 0
  for (let frame; (frame = frameAt(bytes, at)) !== undefined; at = frame.end) {
    let position = frame.start
    for (let left = frame.count; left > 0; left--) {
      const [keyLength, length, checksum] = [1, 5, 9].map((offset) => bytes.readUInt32LE(position + offset))
      const isPut = bytes[position] === 1
      position += OPERATION_HEADER + keyLength
      yield { key: bytes.latin1Slice(position - keyLength, position), isPut, offset: position, length, checksum }
      position += length
    }
  }
  return at
}

// ---------------------------------------------------------------- database

class DataFile {
  length = 0
  synced = 0
  marked = 0
  /** Of values and keys that are still needed. */
  live = 0
  readers = 0
  obsolete = false
  /** The operations, for the hint file. */
  hints = []

  constructor(number, file) {
    Object.assign(this, { number, file })
  }

  async append(operations) {
    const frame = encodeFrame(operations, this.synced)
    const start = this.length
    await this.file.writeMany(start, frame.parts)
    this.length += frame.length
    return frame.places.map(({ offset, length, checksum }) => ({
      file: this,
      offset: start + offset,
      length,
      checksum,
    }))
  }

  async sync() {
    const { length } = this
    if (this.synced === length) return
    await this.file.sync()
    this.synced = Math.max(this.synced, length)
  }

  /** Also says in the file what is durable, so that later damage is not taken for a crash. */
  async syncAndMark() {
    if (this.marked === this.length) return
    await this.sync()
    const { parts, length } = encodeFrame([], this.synced)
    await this.file.writeMany(this.length, parts)
    this.length += length
    this.marked = this.length
  }
}

class Database {
  directory = new KeyDirectory()
  /** In the order in which they were written. The last one is open for writing. */
  files = []
  #nextNumber = 1
  #writesSinceMerge = 0
  #queue = []
  #writing = false
  #failure = undefined
  #writeFailure = undefined
  #merging = undefined
  #manifest = Promise.resolve()

  constructor(disk, path) {
    Object.assign(this, { disk, root: path })
  }

  path(number, kind) {
    return `${this.root}/${String(number).padStart(8, '0')}.${kind}`
  }

  // ---- opening and closing

  async open() {
    this.lock = await this.disk.lock(this.root)
    try {
      await this.#recover()
    } catch (error) {
      await this.#release()
      throw error
    }
  }

  async #recover() {
    const { disk, root } = this
    const names = (await disk.list(root)).map(({ name }) => name).filter((name) => /^\d+\.(data|hint)$/.test(name))
    let saved = { nextNumber: 1, files: [] }
    if ((await disk.status(`${root}/FILES`)) !== undefined) {
      const bytes = view(await disk.readFile(`${root}/FILES`))
      if (bytes.length < 4 || crc32(bytes.subarray(4)) !== bytes.readUInt32LE(0))
        throw damaged(`${root}/FILES`, 'checksum')
      saved = JSON.parse(bytes.subarray(4).toString())
    } else if (names.length > 0) throw damaged(`${root}/FILES`, 'it is missing')
    else await this.#save()
    this.#nextNumber = saved.nextNumber
    const used = new Set()
    for (const { number, length } of saved.files) {
      const path = this.path(number, 'data')
      if ((await disk.status(path)) === undefined) throw damaged(path, 'it is missing')
      if (length === undefined) await this.#repair(path)
      const file = new DataFile(number, await disk.open(path, { mode: 'open' }))
      this.files.push(file)
      await this.#load(file, length)
      used.add(`${number}`)
    }
    for (const name of names) if (!used.has(`${parseInt(name)}`)) await disk.remove(`${root}/${name}`)
    for (const file of this.files.slice(0, -1)) {
      if (!file.hasHints) await this.#writeHints(file)
      file.hints = []
    }
    // Continue with the last file, so that many short runs do not leave many files.
    const last = this.files.at(-1)
    if (last === undefined || last.length >= FILE_BYTES) await this.#startFile()
    else await this.#save()
  }

  /** A crash can have damaged the end of a file that was not closed. */
  async #repair(path) {
    const bytes = view(await this.disk.readFile(path))
    let readable = 0
    for (let frame; (frame = frameAt(bytes, readable)) !== undefined;) readable = frame.end
    const magic = Buffer.alloc(4)
    magic.writeUInt32LE(FRAME_MAGIC)
    for (let later = bytes.indexOf(magic, readable); later >= 0; later = bytes.indexOf(magic, later + 1)) {
      if (frameAt(bytes, later)?.synced > readable) throw damaged(path, `the frame at ${readable} was durable`)
    }
    // Written again, because a sync could have failed.
    await this.disk.replaceFile(path, bytes.subarray(0, readable))
  }

  async #load(file, length) {
    const hints = length === undefined ? undefined : await this.#readHints(file, length)
    if (hints !== undefined) {
      if ((await file.file.size()) !== length) throw damaged(file.file.path, 'a wrong length')
      for (const hint of hints) this.#place(file, hint)
      file.hints = hints
      file.hasHints = true
      file.length = file.synced = length
      return
    }
    const bytes = view(await this.disk.readFile(file.file.path))
    const frames = readFrames(bytes)
    let next = frames.next()
    for (; !next.done; next = frames.next()) {
      this.#place(file, next.value)
      file.hints.push(next.value)
    }
    const readable = next.value
    if (length !== undefined && readable !== length)
      throw damaged(file.file.path, `${readable} of ${length} bytes are readable`)
    file.length = file.synced = readable
  }

  #place(file, { key, isPut, offset, length, checksum }) {
    const old = isPut ? this.directory.set(key, { file, offset, length, checksum }) : this.directory.delete(key)
    if (old !== undefined) old.file.live -= old.length + key.length + OPERATION_HEADER
    if (isPut) file.live += length + key.length + OPERATION_HEADER
  }

  async close() {
    await this.#merging
    try {
      if (this.#writeFailure !== undefined) throw this.#writeFailure
      const last = this.files.at(-1)
      await last.sync()
      last.closed = true
      await this.#writeHints(last)
      await this.#save()
    } finally {
      await this.#release()
    }
  }

  async #release() {
    for (const { file } of this.files) await file.close().catch(() => undefined)
    await this.lock.release()
  }

  // ---- files

  /** Saves which files belong to the database, in their order. */
  #save() {
    const save = this.#manifest.then(() => {
      const files = this.files.map((file) => ({
        number: file.number,
        length: file === this.files.at(-1) && !file.closed ? undefined : file.length,
      }))
      const content = Buffer.from(JSON.stringify({ nextNumber: this.#nextNumber, files }))
      const checksum = Buffer.alloc(4)
      checksum.writeUInt32LE(crc32(content))
      return this.disk.replaceFile(`${this.root}/FILES`, Buffer.concat([checksum, content]))
    })
    this.#manifest = save.catch(() => undefined)
    return save
  }

  async #createFile() {
    const number = this.#nextNumber++
    const file = await this.disk.open(this.path(number, 'data'), { mode: 'create' })
    await this.disk.syncDirectory(this.root)
    return new DataFile(number, file)
  }

  async #startFile() {
    const last = this.files.at(-1)
    await last?.sync()
    const file = await this.#createFile()
    this.files = [...this.files, file]
    await this.#save()
    if (last === undefined) return
    await this.#writeHints(last)
    last.hints = []
  }

  async #writeHints(file) {
    const parts = file.hints.map(({ key, isPut, offset, length, checksum }) => {
      const hint = Buffer.alloc(19 + key.length)
      hint[0] = isPut ? 1 : 2
      hint.writeUInt32LE(key.length, 1)
      hint.writeUIntLE(offset, 5, 6)
      hint.writeUInt32LE(length, 11)
      hint.writeUInt32LE(checksum, 15)
      hint.latin1Write(key, 19)
      return hint
    })
    const content = Buffer.concat(parts)
    const header = Buffer.alloc(10)
    header.writeUIntLE(file.length, 4, 6)
    header.writeUInt32LE(crc32(content, crc32(header.subarray(4))), 0)
    await this.disk.replaceFile(this.path(file.number, 'hint'), Buffer.concat([header, content]))
  }

  /** Undefined if the file has no hints that can be used. */
  async #readHints(file, length) {
    const path = this.path(file.number, 'hint')
    if ((await this.disk.status(path)) === undefined) return undefined
    const bytes = view(await this.disk.readFile(path))
    if (bytes.length < 10 || crc32(bytes.subarray(4)) !== bytes.readUInt32LE(0)) return undefined
    if (bytes.readUIntLE(4, 6) !== length) return undefined
    const hints = []
    for (let at = 10; at < bytes.length;) {
      const keyLength = bytes.readUInt32LE(at + 1)
      hints.push({
        key: bytes.latin1Slice(at + 19, at + 19 + keyLength),
        isPut: bytes[at] === 1,
        offset: bytes.readUIntLE(at + 5, 6),
        length: bytes.readUInt32LE(at + 11),
        checksum: bytes.readUInt32LE(at + 15),
      })
      at += 19 + keyLength
    }
    return hints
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
        if (this.files.at(-1).length >= FILE_BYTES) await this.#startFile()
        const file = this.files.at(-1)
        const written = []
        for (const { operations } of group) {
          if (operations.length > 0) written.push([operations, await file.append(operations)])
        }
        if (group.some(({ sync }) => sync)) await file.syncAndMark()
        for (const [operations, places] of written) this.#apply(file, operations, places)
        for (const { resolve } of group) resolve()
      } catch (error) {
        this.#failure ??= error
        this.#writeFailure ??= error
        for (const { reject } of group) reject(error)
      }
      if (this.#writesSinceMerge >= MERGE_WRITES) this.#considerMerge()
    }
    this.#writing = false
  }

  #apply(file, operations, places) {
    for (const [index, { key, value }] of operations.entries()) {
      const { offset, length, checksum } = places[index]
      const hint = { key, isPut: value !== undefined, offset, length, checksum }
      this.#place(file, hint)
      file.hints.push(hint)
    }
    this.#writesSinceMerge += operations.length
  }

  // ---- merging

  #considerMerge() {
    if (this.#merging !== undefined || this.#failure !== undefined) return
    const closed = this.files.slice(0, -1)
    const bytes = closed.reduce((sum, { length }) => sum + length, 0)
    const live = closed.reduce((sum, file) => sum + file.live, 0)
    this.#writesSinceMerge = 0
    if (bytes < FILE_BYTES / 4 || live > bytes * (1 - MERGE_GARBAGE)) return
    this.merge().catch(() => undefined)
  }

  /** Copies what is needed of all closed files to new ones. All older values of a deleted key are in these files. */
  merge() {
    this.#merging ??= this.#merge()
      .catch((error) => {
        this.#failure ??= error
        throw error
      })
      .finally(() => (this.#merging = undefined))
    return this.#merging
  }

  async #merge() {
    const inputs = this.files.slice(0, -1)
    if (inputs.length === 0) return
    const outputs = []
    const moved = []
    let frame = []
    let bytes = 0
    const flush = async () => {
      if (frame.length === 0) return
      if (outputs.length === 0 || outputs.at(-1).length >= FILE_BYTES) outputs.push(await this.#createFile())
      const output = outputs.at(-1)
      const places = await output.append(frame)
      for (const [index, { key, old }] of frame.entries()) {
        moved.push({ key, old, place: places[index] })
        const { offset, length, checksum } = places[index]
        output.hints.push({ key, isPut: true, offset, length, checksum })
      }
      frame = []
      bytes = 0
    }
    try {
      const merged = new Set(inputs)
      let from = ''
      for (;;) {
        // The directory changes while values are read: continue after the last key.
        const part = []
        for (const [key, place] of this.directory.entries(from, '\xff'.repeat(300), false)) {
          if (part.length === 1000) break
          part.push([key, place])
        }
        if (part.length === 0) break
        from = part.at(-1)[0] + '\0'
        for (const [key, old] of part) {
          if (!merged.has(old.file)) continue
          frame.push({ key, old, value: await this.#value(old) })
          bytes += key.length + old.length
          if (bytes >= MERGE_FRAME_BYTES) await flush()
        }
      }
      await flush()
      // Newer values must be durable before the older ones are removed.
      await this.files.at(-1).sync()
      for (const output of outputs) {
        await output.sync()
        await this.#writeHints(output)
        output.hints = []
      }
    } catch (error) {
      for (const output of outputs) {
        await output.file.close().catch(() => undefined)
        for (const kind of ['data', 'hint'])
          await this.disk.remove(this.path(output.number, kind)).catch(() => undefined)
      }
      throw error
    }
    for (const { key, old, place } of moved) {
      // The key can have a newer value, or none.
      if (this.directory.get(key) !== old) continue
      this.directory.set(key, place)
      place.file.live += place.length + key.length + OPERATION_HEADER
    }
    this.files = [...outputs, ...this.files.slice(inputs.length)]
    await this.#save()
    for (const file of inputs) {
      file.obsolete = true
      await this.#removeUnused(file)
    }
  }

  async #removeUnused(file) {
    if (!file.obsolete || file.readers > 0 || file.removed) return
    file.removed = true
    await file.file.close()
    await this.disk.remove(this.path(file.number, 'data'))
    const hint = this.path(file.number, 'hint')
    if ((await this.disk.status(hint)) !== undefined) await this.disk.remove(hint)
  }

  // ---- reading

  async #value({ file, offset, length, checksum }) {
    if (length === 0) return new Uint8Array(0)
    const bytes = await file.file.read(offset, length)
    if (bytes.length !== length || crc32(bytes) !== checksum) throw damaged(file.file.path, `the value at ${offset}`)
    return bytes
  }

  /** The values of several places. Their files are not removed meanwhile. */
  async #values(places) {
    const files = new Set(places.filter((place) => place !== undefined).map(({ file }) => file))
    for (const file of files) file.readers++
    try {
      const values = []
      for (const place of places) values.push(place === undefined ? undefined : await this.#value(place))
      return values
    } finally {
      for (const file of files) {
        file.readers--
        await this.#removeUnused(file)
      }
    }
  }

  getMany(family, keys) {
    return this.#values(keys.map((key) => this.directory.get(keyOf(family, key))))
  }

  async scan({ columnFamily, start, end, reverse, keysOnly, limit }) {
    const prefix = prefixOf(columnFamily)
    const from = start === undefined ? prefix : keyOf(columnFamily, start)
    const to = end === undefined ? endOf(columnFamily) : keyOf(columnFamily, end)
    const found = []
    let bytes = 0
    for (const [key, place] of this.directory.entries(from, to, reverse)) {
      found.push([key, place])
      bytes += key.length + (keysOnly ? 0 : place.length)
      if (found.length >= limit || bytes >= RESULT_BYTES) break
    }
    const values = keysOnly ? [] : await this.#values(found.map(([, place]) => place))
    return found.map(([key], index) => ({
      key: new Uint8Array(Buffer.from(key.slice(prefix.length), 'latin1')),
      value: values[index] ?? new Uint8Array(0),
    }))
  }
}

export default {
  name: 'hashlog',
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
      },
      get: async (family, key) => (await database.getMany(family, [key]))[0],
      getMany: (family, keys) => database.getMany(family, keys),
      scan: (request) => database.scan(request),
      write: (batch, { sync }) => database.write(batch, sync),
      flush: () => database.write([], true),
      compact: () => database.merge(),
      properties: () => ({ keys: String(database.directory.size), files: String(database.files.length) }),
      close: () => database.close(),
    }
  },
}
