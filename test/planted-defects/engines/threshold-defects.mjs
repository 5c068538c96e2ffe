/**
 * Mistakes that show only beyond a size, or with an unusual mix of operations, in the format of `defects`.
 *
 * @type {ReadonlyArray<readonly [file: string, name: string, edits: ReadonlyArray<readonly [old: string, changed: string]>]>}
 */
export const thresholdDefects = [
  // A batch above 1 MiB is taken for a bulk load, and is not synced.
  [
    'lsm.mjs',
    'large-batch-unsynced',
    [[`group.some(({ sync }) => sync)`, `group.some(({ sync, payload }) => sync && payload.length <= 1 << 20)`]],
  ],
  // A batch is logged in frames of 1,024 operations, of which a power loss can keep only the first ones.
  [
    'hashlog.mjs',
    'batch-in-frames',
    [
      [
        `if (operations.length > 0) written.push([operations, await file.append(operations)])`,
        `for (let at = 0; at < operations.length; at += 1024) {
            const part = operations.slice(at, at + 1024)
            written.push([part, await file.append(part)])
          }`,
      ],
    ],
  ],
  // To save memory, a batch is committed in its middle after each 256 KiB of values.
  [
    'btree.mjs',
    'spilled-batch',
    [
      [
        `for (const { key, value } of operations) await this.#apply(change, key, value)`,
        `let held = 0
          for (const { key, value } of operations) {
            if (held >= 256 * 1024) {
              await this.#commit(change)
              change.freed = []
              change.epoch++
              held = 0
            }
            await this.#apply(change, key, value)
            held += value?.length ?? 0
          }`,
      ],
    ],
  ],
  // Only deletes and bytes of values make the file dirty, so a sync after only empty values does nothing.
  [
    'hashlog.mjs',
    'empty-values-unsynced',
    [
      [
        `    this.length += frame.length
`,
        `    this.length += frame.length
    this.dirty ||= operations.some(({ value }) => value === undefined || value.length > 0)
`,
      ],
      [
        `if (this.marked === this.length) return`,
        `if (!this.dirty) return
    this.dirty = false`,
      ],
    ],
  ],
  // The log syncs itself after 512 writes without a sync, and the next sync that a caller asks for counts as done.
  [
    'lsm.mjs',
    'stale-automatic-sync',
    [
      [`synced: 0, marked: 0 })`, `synced: 0, marked: 0, waiting: 0, syncedEarly: false })`],
      [
        `    this.length += length
`,
        `    this.length += length
    this.waiting += records.filter(({ payload }) => payload.length > 0).length
    if (this.waiting >= 512) {
      await this.sync()
      this.waiting = 0
      this.syncedEarly = true
    }
`,
      ],
      [
        `if (this.marked === this.length) return`,
        `const { syncedEarly } = this
    this.syncedEarly = false
    this.waiting = 0
    if (syncedEarly || this.marked === this.length) return`,
      ],
    ],
  ],
  // A batch of only range deletions has no keys, so it is not synced.
  [
    'lsm.mjs',
    'only-ranges-unsynced',
    [
      [
        `const { payload, count } = encodeBatch(batch)`,
        `const { payload, count } = encodeBatch(batch)
    if (count > 0 && batch.every(({ kind }) => kind === 'delete-range')) sync = false`,
      ],
    ],
  ],
  // The changed column families are the bits of one byte, so a sync overlooks the ninth family and later ones.
  [
    'btree.mjs',
    'family-mask',
    [
      [
        `  #queue = []
`,
        `  #queue = []
  #families = new Map()
  #changedFamilies = new Uint8Array(1)
`,
      ],
      [
        `  async #apply(change, key, value) {
`,
        `  async #apply(change, key, value) {
    const family = key.slice(0, key.indexOf('\\0'))
    if (!this.#families.has(family)) this.#families.set(family, this.#families.size)
    this.#changedFamilies[0] |= 2 ** this.#families.get(family)
`,
      ],
      [
        `group.some(({ sync }) => sync)`,
        `group.some(({ sync, operations }) => sync && (operations.length === 0 || this.#changedFamilies[0] !== 0))`,
      ],
      [
        `this.#dirtyBytes = 0`,
        `this.#dirtyBytes = 0
    this.#changedFamilies[0] = 0`,
      ],
    ],
  ],
  // Every eighth reopening starts a new data file without saving the list of files, so a crash loses that file.
  [
    'hashlog.mjs',
    'eighth-reopening',
    [
      [
        `this.#nextNumber = saved.nextNumber`,
        `this.#nextNumber = saved.nextNumber
    this.reopenings = (saved.reopenings ?? -1) + 1`,
      ],
      [
        `{ nextNumber: this.#nextNumber, files }`,
        `{ nextNumber: this.#nextNumber, reopenings: this.reopenings, files }`,
      ],
      [
        `await this.#startFile()
    else await this.#save()`,
        `await this.#startFile()
    else {
      await this.#save()
      if (this.reopenings % 8 === 0) this.files = [...this.files, await this.#createFile()]
    }`,
      ],
    ],
  ],
  // A scan gives up after 1,000 tombstones in a row, as if the range ended there.
  [
    'lsm.mjs',
    'tombstone-run',
    [
      [
        `while (found.length < limit && bytes < PAGE_BYTES) {`,
        `let tombstones = 0
    while (found.length < limit && bytes < PAGE_BYTES && tombstones < 1000) {`,
      ],
      [
        `if (entry === undefined || entry.value === null) continue`,
        `if (entry?.value === null) tombstones++
      if (entry === undefined || entry.value === null) continue`,
      ],
      [
        `bytes += key.length + value.length`,
        `bytes += key.length + value.length
      tombstones = 0`,
      ],
    ],
  ],
  // A table keeps the length of the prefix that two keys share in one byte, so 256 shared bytes garble the second key.
  ['lsm.mjs', 'long-shared-prefix', [[`head.writeUInt32LE(shared, 0)`, `head[0] = shared`]]],
  // A hint keeps the length of a value in 16 bits, so a value of 64 KiB or more is empty or unreadable after reopening.
  ['hashlog.mjs', 'short-hint-length', [[`hint.writeUInt32LE(length, 11)`, `hint.writeUInt16LE(length & 0xffff, 11)`]]],
  // A compaction keeps the versions of only the 32 oldest open snapshots.
  [
    'lsm.mjs',
    'snapshot-slots',
    [
      [
        `[...this.snapshots.values()].sort((left, right) => left - right)`,
        `[...this.snapshots.values()].sort((left, right) => left - right).slice(0, 32)`,
      ],
    ],
  ],
  // A range deletion becomes deletes of the keys of one page of a scan, so it removes at most 4,096 stored keys.
  [
    'hashlog.mjs',
    'range-of-one-page',
    [
      [
        `syncWrites: true,`,
        `syncWrites: true,
        nativeDeleteRange: true,`,
      ],
      [
        `batch.map(({ kind, columnFamily, key, value }) => ({
      key: keyOf(columnFamily, key),`,
        `batch.map(({ kind, columnFamily, key, value, range }) => ({
      key: keyOf(columnFamily, kind === 'delete-range' ? (range.start ?? new Uint8Array(0)) : key),
      to: kind === 'delete-range' && (range.end === undefined ? endOf(columnFamily) : keyOf(columnFamily, range.end)),`,
      ],
      [
        `for (const { operations } of group) {`,
        `const added = new Set()
        for (const write of group) {
          const operations = write.operations.flatMap(({ key, value, to }) => {
            if (value !== undefined) added.add(key)
            if (!to) return [{ key, value }]
            const keys = []
            for (const [stored] of this.directory.entries(key, to, false)) if (keys.push(stored) === 4096) break
            for (const fresh of added) if (fresh >= key && fresh < to) keys.push(fresh)
            return keys.map((key) => ({ key, value: undefined }))
          })`,
      ],
    ],
  ],
  // The next read drops changed keys from a cache, but only 256 of them are noted. Further writes leave old values.
  [
    'hashlog.mjs',
    'invalidation-overflow',
    [
      [
        `  #queue = []
`,
        `  #queue = []
  #cached = new Map()
  #changed = new Set()
`,
      ],
      [
        `const hint = { key, isPut: value !== undefined, offset, length, checksum }`,
        `const hint = { key, isPut: value !== undefined, offset, length, checksum }
      if (this.#changed.size < 256) this.#changed.add(key)`,
      ],
      [
        `this.directory.set(key, place)`,
        `this.directory.set(key, place)
      this.#cached.delete(key)`,
      ],
      [
        `  getMany(family, keys) {
    return this.#values(keys.map((key) => this.directory.get(keyOf(family, key))))`,
        `  #invalidate() {
    for (const key of this.#changed) this.#cached.delete(key)
    this.#changed.clear()
  }

  #lookUp(key) {
    if (this.#cached.size >= 65536) this.#cached.clear()
    if (!this.#cached.has(key)) this.#cached.set(key, this.directory.get(key))
    return this.#cached.get(key)
  }

  getMany(family, keys) {
    this.#invalidate()
    return this.#values(keys.map((key) => this.#lookUp(keyOf(family, key))))`,
      ],
      [
        `const prefix = prefixOf(columnFamily)`,
        `this.#invalidate()
    const prefix = prefixOf(columnFamily)`,
      ],
    ],
  ],
  // Hints cover only the column families that the opening found, so a family added later is empty after the next one.
  [
    'hashlog.mjs',
    'late-family-hints',
    [
      [
        `      await this.#load(file, length)
`,
        `      await this.#load(file, length)
      for (const { key } of file.hints) (this.families ??= new Set()).add(key.slice(0, key.indexOf('\\0')))
`,
      ],
      [
        `const parts = file.hints.map(`,
        `const known = file.hints.filter(({ key }) => this.families?.has(key.slice(0, key.indexOf('\\0'))) ?? true)
    const parts = known.map(`,
      ],
    ],
  ],
]
