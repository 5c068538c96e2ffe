/**
 * One mistake each: the file of the engine, a name, and texts to replace, which occur exactly once.
 *
 * @type {ReadonlyArray<readonly [file: string, name: string, edits: ReadonlyArray<readonly [old: string, changed: string]>]>}
 */
export const defects = [
  [
    'lsm.mjs',
    'hot-keys',
    [
      [
        `        if (writer !== undefined && writer.bytes >= tableBytes) await finish(key)
`,
        '',
      ],
      [
        `          if (writer === undefined) await create()
          await writer.add(entry)`,
        `          if (writer !== undefined && writer.bytes >= tableBytes) await finish(key)
          if (writer === undefined) await create()
          await writer.add(entry)`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'covered-entries',
    [
      [
        `covering.some(({ sequence }) => sequence > entry.sequence && stripeOf(sequence) === stripe)`,
        `covering.some(({ sequence }) => sequence > entry.sequence)`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'range-compaction',
    [[`this.#merge(level, level === 0 ? tables[0] : inputs, level + 1)`, `this.#merge(level, inputs, level + 1)`]],
  ],
  [
    'lsm.mjs',
    'table-bounds',
    [
      [
        `    for (const { start, end } of ranges) {
      if (smallest === undefined || start < smallest) smallest = start
      if (end > limit) limit = end
    }
`,
        `    if (ranges.length > 0 && (smallest === undefined || ranges[0].start < smallest)) smallest = ranges[0].start
    for (const { end } of ranges) if (end > limit) limit = end
`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'next-log',
    [
      [
        `    // Later logs must not survive a crash without this one.
    const last = this.logs.at(-1)
    try {
      await last.sync()
    } catch (error) {
      this.#logFailure ??= error
      throw error
    }
`,
        '',
      ],
      [
        `      last.final = last.length
      this.logs = [...this.logs, log]`,
        `      this.logs = [...this.logs, log]`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'failed-append',
    [
      [
        `    await this.file.writeMany(this.length, parts)
    this.length += length
`,
        `    try {
      await this.file.writeMany(this.length, parts)
    } catch (error) {
      // Part of the record can be in the file: continue behind it.
      this.length = await this.file.size()
      throw error
    }
    this.length += length
`,
      ],
      [
        `        try {
          const records = group.filter(({ count }) => count > 0)
          if (records.length > 0) await log.append(records)
          if (group`,
        `        const records = group.filter(({ count }) => count > 0)
        if (records.length > 0) await log.append(records)
        try {
          if (group`,
      ],
      [
        `        for (const { resolve } of group) resolve()
      } catch (error) {
        this.#failure ??= error`,
        `        for (const { resolve } of group) resolve()
      } catch (error) {
        this.#failure ??= this.#logFailure`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'backward',
    [
      [
        `    if (this.entry === undefined) await this.#nextBlock()
  }

  /** Returns a promise`,
        `    if (this.entry !== undefined) return
    await this.#nextBlock()
    if (reverse && this.entry !== undefined) await this.next()
  }

  /** Returns a promise`,
      ],
    ],
  ],
  [
    'btree.mjs',
    'file-end',
    [
      [
        `    this.pageCount = this.free.trim(this.pageCount)
`,
        `    const unused = new FreePages()
    unused.runs = this.free.runs.map((run) => [...run])
    for (const freed of stillPending) if (freed.commit < commit) unused.add(freed.page, freed.pages)
    this.pageCount = unused.trim(this.pageCount)
    this.free.runs = this.free.runs.filter(([page]) => page < this.pageCount)
    this.pending = this.pending.filter(({ page }) => page < this.pageCount)
`,
      ],
    ],
  ],
  [
    'btree.mjs',
    'free-list',
    [
      [
        `    const most = this.free.runs.length + this.pending.length
`,
        `    const most = this.free.runs.length
`,
      ],
      [
        `    all.runs = this.free.runs.map((run) => [...run])
    for (const freed of this.pending) all.add(freed.page, freed.pages)
    const bytes`,
        `    all.runs = this.free.runs.map((run) => [...run])
    const bytes`,
      ],
      [
        `  /** After a restart, there are no readers: pending pages are free, too. */
`,
        '',
      ],
    ],
  ],
  [
    'btree.mjs',
    'value-pages',
    [
      [
        `    if (value instanceof LongValue) this.#release(change, { page: value.page, pages: pagesFor(value.length) })
`,
        `    if (!(value instanceof LongValue) || value.page === 0) return
    change.freed.push({ page: value.page, pages: pagesFor(value.length), epoch: 0, commit: this.commits + 1 })
`,
      ],
    ],
  ],
  [
    'btree.mjs',
    'large-values',
    [
      [
        `    await this.#writePages(writes)
    await this.file.sync()
`,
        `    const isLarge = ({ bytes }) => bytes.length > 16 * PAGE_BYTES
    await this.#writePages(writes.filter((write) => !isLarge(write)))
    await this.file.sync()
    await this.#writePages(writes.filter(isLarge))
`,
      ],
    ],
  ],
  [
    'btree.mjs',
    'new-root',
    [
      [
        `      root.keys[0] = ''
`,
        '',
      ],
    ],
  ],
  [
    'hashlog.mjs',
    'chosen-files',
    [
      [
        `    const inputs = this.files.slice(0, -1)
    if`,
        `    const inputs = this.files.slice(0, -1).filter(({ live, length }) => live < length * (1 - MERGE_GARBAGE))
    if`,
      ],
      [
        `    this.files = [...outputs, ...this.files.slice(inputs.length)]
`,
        `    const next = this.files.indexOf(inputs.at(-1)) + 1
    const others = this.files.slice(0, next).filter((file) => !inputs.includes(file))
    this.files = [...others, ...outputs, ...this.files.slice(next)]
`,
      ],
      [
        `Copies what is needed of all closed files to new ones. All older values of a deleted key are in these files.`,
        `Copies what is needed of the closed files with much garbage to new ones.`,
      ],
    ],
  ],
  [
    'hashlog.mjs',
    'moved-keys',
    [
      [
        `      if (this.directory.get(key) !== old) continue
`,
        `      const current = this.directory.get(key)
      if (current !== undefined && current !== old) continue
`,
      ],
      [
        `      // The key can have a newer value, or none.
`,
        `      // The key can have a newer value.
`,
      ],
    ],
  ],
  [
    'hashlog.mjs',
    'unused-files',
    [[`if (!file.obsolete || file.readers > 0 || file.removed) return`, `if (!file.obsolete || file.removed) return`]],
  ],
  [
    'hashlog.mjs',
    'long-batches',
    [
      [
        `  async append(operations) {
    const frame`,
        `  async append(operations) {
    const places = []
    for (let from = 0, to = 0; from < operations.length; from = to) {
      for (let bytes = 0; to < operations.length && bytes < FRAME_BYTES; to++) {
        bytes += operations[to].key.length + (operations[to].value?.length ?? 0)
      }
      places.push(...(await this.#appendFrame(operations.slice(from, to))))
    }
    return places
  }

  async #appendFrame(operations) {
    const frame`,
      ],
      [
        `const RESULT_BYTES = 1 << 20
`,
        `const RESULT_BYTES = 1 << 20
const FRAME_BYTES = 64 * 1024
`,
      ],
      [`// A frame is one batch: magic`, `// A frame is a batch or a part of it: magic`],
    ],
  ],
  [
    'hashlog.mjs',
    'hint-check',
    [
      [
        `header.writeUInt32LE(crc32(content, crc32(header.subarray(4))), 0)`,
        `header.writeUInt32LE(crc32(content.subarray(0, 4086), crc32(header.subarray(4))), 0)`,
      ],
      [
        `if (bytes.length < 10 || crc32(bytes.subarray(4)) !== bytes.readUInt32LE(0)) return undefined`,
        `if (bytes.length < 10 || crc32(bytes.subarray(4, 4096)) !== bytes.readUInt32LE(0)) return undefined`,
      ],
    ],
  ],
  [
    'hashlog.mjs',
    'key-length',
    [
      [`      const hint = Buffer.alloc(19 + key.length)`, `      const hint = Buffer.alloc(17 + key.length)`],
      [
        `      hint.writeUInt32LE(key.length, 1)
      hint.writeUIntLE(offset, 5, 6)
      hint.writeUInt32LE(length, 11)
      hint.writeUInt32LE(checksum, 15)
      hint.latin1Write(key, 19)`,
        `      hint.writeUInt16LE(key.length & 0xffff, 1)
      hint.writeUIntLE(offset, 3, 6)
      hint.writeUInt32LE(length, 9)
      hint.writeUInt32LE(checksum, 13)
      hint.latin1Write(key, 17)`,
      ],
      [
        `      const keyLength = bytes.readUInt32LE(at + 1)
      hints.push({
        key: bytes.latin1Slice(at + 19, at + 19 + keyLength),`,
        `      const keyLength = bytes.readUInt16LE(at + 1)
      hints.push({
        key: bytes.latin1Slice(at + 17, at + 17 + keyLength),`,
      ],
      [
        `        offset: bytes.readUIntLE(at + 5, 6),
        length: bytes.readUInt32LE(at + 11),
        checksum: bytes.readUInt32LE(at + 15),
      })
      at += 19 + keyLength`,
        `        offset: bytes.readUIntLE(at + 3, 6),
        length: bytes.readUInt32LE(at + 9),
        checksum: bytes.readUInt32LE(at + 13),
      })
      at += 17 + keyLength`,
      ],
    ],
  ],
  [
    'native-lsm.cpp',
    'manifest',
    [
      [
        `    if (std::rename((path + ".new").c_str(), path.c_str()) != 0) throw IoError("rename " + path);
    SyncDirectory(directory_);
`,
        `    if (std::rename((path + ".new").c_str(), path.c_str()) != 0) throw IoError("rename " + path);
`,
      ],
    ],
  ],
  [
    'native-lsm.cpp',
    'cache-names',
    [
      [
        `  using Name = std::pair<uint64_t, size_t>;
`,
        `  using Name = uint64_t;
`,
      ],
      [`cache_.Get({number_, index})`, `cache_.Get(NameOf(index))`],
      [`cache_.Add({number_, index}, block)`, `cache_.Add(NameOf(index), block)`],
      [
        `  uint64_t number_;
  File file_;`,
        `  uint64_t NameOf(size_t block) const { return (number_ << 10) + block; }
  uint64_t number_;
  File file_;`,
      ],
    ],
  ],
  [
    'native-lsm.cpp',
    'deleted-keys',
    [
      [
        `        long newer = -1;
`,
        `        // Nothing is older than this table: a deleted key needs no entry.
        if (is_oldest && !versions[0].value) continue;
        long newer = -1;
`,
      ],
    ],
  ],
  [
    'native-lsm.cpp',
    'oldest-table',
    [[`WriteTable(cursors, count == runs_.size())`, `WriteTable(cursors, count >= runs_.size() - 1)`]],
  ],
  [
    'native-lsm.cpp',
    'kept-tables',
    [
      [
        `    for (const auto& run : old) unlink(run->Path().c_str());
`,
        `    // A snapshot can still need them.
    if (!snapshots_.empty()) kept_[last_snapshot_] = old;
    else for (const auto& run : old) unlink(run->Path().c_str());
`,
      ],
      [
        `  void Release(uint32_t snapshot) { snapshots_.erase(snapshot); }
`,
        `  void Release(uint32_t snapshot) {
    snapshots_.erase(snapshot);
    for (const auto& run : kept_[snapshot]) unlink(run->Path().c_str());
    kept_.erase(snapshot);
  }
`,
      ],
      [
        `  uint32_t last_snapshot_ = 0;
`,
        `  uint32_t last_snapshot_ = 0;
  std::map<uint32_t, std::vector<std::shared_ptr<Table>>> kept_;
`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'record-limit',
    [
      [
        `  if (end > bytes.length) return undefined
`,
        `  // A torn header can have any length.
  if (end > bytes.length || end - at > 16 << 20) return undefined
`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'read-ahead',
    [
      [
        `    const bytes = view(await this.file.read(position, length + 4))
`,
        `    // The third block in a row is read together with the next one.
    const { ahead } = this.cache
    this.inRow = index === this.lastRead + 1 ? this.inRow + 1 : 1
    this.lastRead = index
    let bytes = ahead?.position === position && ahead.bytes.length === length + 4 ? ahead.bytes : undefined
    if (bytes === undefined) {
      const next = this.inRow >= 3 ? this.blocks[index + 1] : undefined
      const both = view(await this.file.read(position, length + 4 + (next === undefined ? 0 : next[2] + 4)))
      bytes = both.subarray(0, length + 4)
      if (next !== undefined) this.cache.ahead = { position: next[1], bytes: both.subarray(length + 4) }
    } else this.cache.ahead = undefined
`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'scanned-tables',
    [
      [
        `      scan: (request) => this.read((state) => this.scan(state, request, sequenceOf(state))),
`,
        `      scan: async (request) => (await this.read((state) => this.scan(state, request, sequenceOf(state))))(),
`,
      ],
      [
        `    const found = []
    let bytes = 0
`,
        `    return () => this.#page(cursors, ranges, { from, to, prefix, reverse, keysOnly, limit }, sequence)
  }

  async #page(cursors, ranges, { from, to, prefix, reverse, keysOnly, limit }, sequence) {
    const found = []
    let bytes = 0
`,
      ],
    ],
  ],
  [
    'lsm.mjs',
    'unnamed-log',
    [
      [
        `    const log = await this.#createLog()
    const before = await this.#edit(() => {
      this.logs = [log]
`,
        `    const log = await this.#createLog()
    const [torn] = saved.logs.filter(({ length }) => length === undefined)
    if (tables.length === 0 && torn !== undefined && (await disk.readFile(this.path(torn.number, 'log'))).length > 0) {
      // No write has survived, so the tables are the same.
      this.logs = [log]
      return
    }
    const before = await this.#edit(() => {
      this.logs = [log]
`,
      ],
      [
        `      flush: () => database.write([], true),
`,
        `      flush: () => database.write([], true, true),
`,
      ],
    ],
  ],
]
