/**
 * Mistakes modelled on public bug reports of storage engines, in the format of `defects`.
 *
 * @type {ReadonlyArray<readonly [file: string, name: string, edits: ReadonlyArray<readonly [old: string, changed: string]>]>}
 */
export const reportedDefects = [
  // A read skips a table whose Bloom filter does not have the key, and so misses its range deletions.
  // Like facebook/rocksdb#10513.
  [
    'lsm.mjs',
    'filtered-ranges',
    [
      [
        `        if (key < table.smallest || key >= table.limit) continue
`,
        `        if (key < table.smallest || key >= table.limit || !mayContain(table.filter, key)) continue
`,
      ],
    ],
  ],
  // A compaction does not cut a range deletion at the end of an output table, so it hides newer keys in the next one.
  // Like cockroachdb/pebble#67.
  [
    'lsm.mjs',
    'range-ends',
    [[`kept.push({ start: from, end: to, sequence })`, `kept.push({ start: from, end, sequence })`]],
  ],
  // A read of several keys takes its sequence number before the tables, and a flush in between drops the versions that
  // it needs. Like facebook/rocksdb#1816.
  [
    'lsm.mjs',
    'early-sequence',
    [
      [
        `        return this.read(async (state) => {
          const values = []
          for (const key of internal) values.push(await this.get(state, key, sequenceOf(state)))
`,
        `        return this.read(async (first) => {
          const sequence = sequenceOf(first)
          const values = []
          for (const key of internal) values.push(await this.read((state) => this.get(state, key, sequence)))
`,
      ],
    ],
  ],
  // A flush removes its new table if saving the manifest fails, although the new manifest can already be in place.
  // Like facebook/rocksdb#4990.
  [
    'lsm.mjs',
    'failed-manifest',
    [
      [
        `      return this.#install(0, [], 0, tables)
    })
    this.full = undefined
`,
        `      return this.#install(0, [], 0, tables)
    }).catch(async (error) => {
      // The log still has these writes.
      for (const { path } of tables) await this.disk.remove(path).catch(() => undefined)
      throw error
    })
    this.full = undefined
`,
      ],
    ],
  ],
  // Joining a node with its left neighbour frees the neighbour's page twice, so two nodes can get it later.
  // Like boltdb/bolt#185.
  [
    'btree.mjs',
    'joined-pages',
    [
      [
        `    this.#release(change, node.items[at + 1])
`,
        `    for (const old of node.items.slice(at, at + 2)) this.#release(change, old)
`,
      ],
    ],
  ],
  // Pages that were cut from the end of the file stay in the cache, and are read from there after the file has grown
  // again. Like cberner/redb#1488.
  [
    'btree.mjs',
    'cached-end',
    [
      [
        `      this.pageCount += count
    }
`,
        `      this.pageCount += count
      return page
    }
`,
      ],
      [
        `      else {
        this.cache.add(item.page, item.node)
        item.node = undefined
      }
`,
        `      else item.node = undefined
`,
      ],
    ],
  ],
  // The meta page has only 16 bits for the length of the free list, so a very fragmented file cannot be opened again.
  // Like boltdb/bolt#193.
  [
    'btree.mjs',
    'long-free-list',
    [
      [
        `freeList.pages, freeList.length, freeList.checksum)`,
        `freeList.pages, freeList.length & 0xffff, freeList.checksum)`,
      ],
    ],
  ],
  // A read returns the engine's own array for a long value that is not written yet, so the caller can change the stored
  // value. Like akrylysov/pogreb#20.
  ['btree.mjs', 'returned-values', [[`return new Uint8Array(value.bytes)`, `return value.bytes`]]],
  // Frames that are appended while a merge syncs the file count as durable, so the next sync can be skipped.
  // Like facebook/rocksdb#10560.
  ['hashlog.mjs', 'synced-length', [[`this.synced = Math.max(this.synced, length)`, `this.synced = this.length`]]],
  // A merge removes old values while the writes that replaced them are not durable, so a power loss can take both.
  // Like dgraph-io/badger#926.
  [
    'hashlog.mjs',
    'replaced-values',
    [
      [
        `      // Newer values must be durable before the older ones are removed.
      await this.files.at(-1).sync()
`,
        '',
      ],
    ],
  ],
  // Recovery leaves a torn frame at the end of the log and appends after it, so the next recovery cannot reach the new
  // frames. Like pmcfadin/cqlite#1390.
  [
    'hashlog.mjs',
    'torn-tail',
    [
      [`await this.disk.replaceFile(path, bytes.subarray(0, readable))`, `await this.disk.replaceFile(path, bytes)`],
      [`file.length = file.synced = readable`, `file.length = file.synced = bytes.length`],
    ],
  ],
  // Opening reads the files in the order of their numbers, so the output of a merge overrides later writes to the file
  // that was active. Like basho/bitcask#148.
  [
    'hashlog.mjs',
    'file-order',
    [
      [
        `for (const { number, length } of saved.files) {`,
        `for (const { number, length } of saved.files.sort((left, right) => left.number - right.number)) {`,
      ],
    ],
  ],
  // A cursor takes a block that it cannot read for the end of its table, so scans and merges lose the rest without an
  // error. Like facebook/rocksdb#11782.
  [
    'native-lsm.cpp',
    'read-errors',
    [
      [
        `        block_ = table_->Read(index_);
        at_ = 0;
`,
        `        try {
          block_ = table_->Read(index_);
        } catch (const std::exception&) {
          index_ = table_->BlockCount();
        }
        at_ = 0;
`,
      ],
    ],
  ],
  // After a crash, sequence numbers continue from the first operation of the last batch, so the rest of the batch is
  // hidden and its numbers are used again. Like Log2n-io/Typhon#712.
  [
    'native-lsm.cpp',
    'replayed-sequence',
    [
      [
        `      sequence_ = std::max(sequence_, Apply(record->batch, record->sequence));
`,
        `      Apply(record->batch, record->sequence);
      sequence_ = std::max(sequence_, record->sequence);
`,
      ],
    ],
  ],
  // Two snapshots with the same sequence number share one entry, so releasing one lets a flush or merge drop what the
  // other reads. Like facebook/rocksdb#4727.
  [
    'native-lsm.cpp',
    'twin-snapshots',
    [
      [
        `    snapshots_[++last_snapshot_] = sequence_;
`,
        `    snapshots_[++last_snapshot_] = sequence_;
    pinned_.insert(sequence_);
`,
      ],
      [
        `  void Release(uint32_t snapshot) { snapshots_.erase(snapshot); }
`,
        `  void Release(uint32_t snapshot) {
    if (auto released = snapshots_.extract(snapshot)) pinned_.erase(released.mapped());
  }
`,
      ],
      [
        `    std::vector<uint64_t> snapshots;
    for (const auto& [id, sequence] : snapshots_) snapshots.push_back(sequence);
    std::sort(snapshots.begin(), snapshots.end());
`,
        `    std::vector<uint64_t> snapshots(pinned_.begin(), pinned_.end());
`,
      ],
      [
        `  uint32_t last_snapshot_ = 0;
`,
        `  std::set<uint64_t> pinned_;
  uint32_t last_snapshot_ = 0;
`,
      ],
    ],
  ],
]
